"""Builds the core of a client from its options."""

from __future__ import annotations

from collections.abc import Sequence

from themis import __version__
from themis._core.core import Core
from themis._core.login import PasswordLogin
from themis._core.options import (
    Consistency,
    DefaultTimeout,
    Options,
    ReadOptions,
    Token,
    environment_token,
    parse_endpoints,
)
from themis._generated.models import Model
from themis.errors import ConfigurationError
from themis.hooks import Hooks
from themis.retry import RetryBudget, RetryPolicy

__all__ = ["build_core"]


def build_core(
    endpoints: str | Sequence[str] | None,
    namespace: str,
    timeout: float,
    max_retries: int,
    *,
    token: Token | None,
    hooks: Sequence[Hooks],
    retry: RetryPolicy | None,
    retry_budget: RetryBudget | None,
    idempotency_keys: bool,
    refresh_interval: float,
    user_agent: str | None,
    parallel: int,
    user: str | None = None,
    password: str | None = None,
    consistency: Consistency | None = None,
    max_lag_ms: int | None = None,
    datacenter: str | None = None,
    rack: str | None = None,
    sessions: bool = True,
    model: Model | None = None,
    discover: bool = True,
) -> Core:
    """The core of a client; raises ConfigurationError."""
    login = None if user is None and password is None else PasswordLogin(user, password)
    if login is not None and token is not None:
        raise ConfigurationError("give either token, or user and password")
    return Core(
        Options(
            endpoints=parse_endpoints(endpoints),
            namespace=namespace,
            timeout_s=timeout,
            has_default_timeout=isinstance(timeout, DefaultTimeout),
            retry=retry if retry is not None else RetryPolicy(retries_max=max_retries),
            budget=retry_budget if retry_budget is not None else RetryBudget(),
            has_default_budget=retry_budget is None,
            hooks=tuple(hooks),
            token=environment_token() if token is None and login is None else token,
            idempotency_keys=idempotency_keys,
            refresh_interval_s=refresh_interval,
            user_agent=f"themis-python/{__version__}" + (f" {user_agent}" if user_agent else ""),
            parallel=parallel,
            read=ReadOptions(consistency, max_lag_ms),
            datacenter=datacenter,
            rack=rack,
            sessions=sessions,
            model=model,
            discover=discover,
        ),
        login=login,
    )
