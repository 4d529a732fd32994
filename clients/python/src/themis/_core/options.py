"""Client options and argument validation."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, field
from numbers import Real
from typing import Final, Literal, TypeAlias, TypeVar
from uuid import UUID

import msgspec

from themis._base.patterns import rule_of
from themis._generated.models import Model, QueryRequest
from themis.errors import ConfigurationError
from themis.hooks import Hooks
from themis.retry import RetryBudget, RetryPolicy
from themis.transport.message import Endpoint
from themis.urn import MODELS

__all__ = [
    "STRONG",
    "Consistency",
    "IdempotencyKey",
    "Options",
    "ReadOptions",
    "Token",
    "check_choice",
    "check_header_value",
    "check_name",
    "check_text",
]

Consistency: TypeAlias = Literal["strong", "bounded", "eventual", "snapshot"]
"""Read consistency: `strong` (the default), at most `max_lag_ms` behind (`bounded`), any lag (`eventual`), or strong
with all shards in one state (`snapshot`).
"""

Token: TypeAlias = str | Callable[[], str] | Callable[[], Awaitable[str]]
"""A bearer token, or a callback that returns one. It is called once, and again after a 401."""

IdempotencyKey: TypeAlias = str | UUID | Literal[False] | None
"""A key of your own, False for none, None for what the client does by default (it makes one per call)."""

_T = TypeVar("_T", bound=str)

_ANY_QUERY: Final = QueryRequest(query="")


class DefaultTimeout(int):
    """A number of seconds that the caller has not chosen."""


TIMEOUT_S_DEFAULT: Final = DefaultTimeout(30)
TIMEOUT_S_MAX: Final = 86_400.0
LAG_MS_MAX: Final = 3_600_000

DEFAULT_URL: Final = "http://127.0.0.1:8080"
URL_VARIABLES: Final = ("THEMIS_URL", "THEMIS_ENDPOINT")
"""Environment variables with default endpoints (comma-separated); the first that is set wins."""

_NAME: Final = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}")
_WITHOUT_SNAPSHOT: Final = frozenset(
    {"graphTraverse", "graphPaths", "vectorSearch", "queryPoints", "createExport", "exportCollection"}
)
"""Reads of several shards that take no consistency level."""
_VISIBLE: Final = re.compile(r"[!-~]+")


class ReadOptions(msgspec.Struct, frozen=True):
    """The consistency of a read. Raises ConfigurationError for an invalid combination."""

    consistency: Consistency | None = None
    max_lag_ms: int | None = None

    def __post_init__(self) -> None:
        if self.consistency not in (None, "strong", "bounded", "eventual", "snapshot"):
            raise ConfigurationError(
                f"consistency must be strong, bounded, eventual or snapshot, not {self.consistency!r}"
            )
        if self.max_lag_ms is not None:
            if self.consistency != "bounded":
                raise ConfigurationError("max_lag_ms requires consistency='bounded'")
            if not 0 <= self.max_lag_ms <= LAG_MS_MAX:
                raise ConfigurationError(f"max_lag_ms must be 0 to {LAG_MS_MAX}, not {self.max_lag_ms}")

    def override(self, consistency: Consistency | None, max_lag_ms: int | None) -> ReadOptions:
        """Return these defaults overridden by a call's arguments."""
        wanted = self.consistency if consistency is None else consistency
        lag_ms = self.max_lag_ms if max_lag_ms is None and wanted == "bounded" else max_lag_ms
        return ReadOptions(wanted, lag_ms)

    @property
    def any_replica(self) -> bool:
        """Whether a follower may serve the read. A bound of zero requires the leader."""
        return self.consistency == "eventual" or (self.consistency == "bounded" and self.max_lag_ms != 0)

    @property
    def is_snapshot(self) -> bool:
        """Whether all shards must be read in one state, which takes a single request."""
        return self.consistency == "snapshot"

    def check_operation(self, operation_id: str) -> None:
        """Raise ConfigurationError if an operation would give a weaker guarantee than this."""
        if self.is_snapshot and operation_id in _WITHOUT_SNAPSHOT:
            raise ConfigurationError(
                f"{operation_id} cannot read with consistency 'snapshot'; use an AQL query, or another consistency"
            )

    def parameters(self) -> list[str]:
        """As query parameters."""
        found: list[str] = []
        if self.consistency is not None:
            found.append(f"consistency={self.consistency}")
        if self.max_lag_ms is not None:
            found.append(f"max_lag_ms={self.max_lag_ms}")
        return found

    def to_strong_target(self, target: str) -> str:
        """Rewrite a target that ends in these parameters as a strong read."""
        return target.removesuffix("&".join(self.parameters())) + "consistency=strong"


STRONG: Final = ReadOptions()
"""The default read options."""


@dataclass(frozen=True, slots=True)
class Options:
    """The validated options of a client.

    `query` is the template for query requests, without the text and parameters.
    """

    endpoints: tuple[Endpoint, ...]
    namespace: str
    timeout_s: float
    retry: RetryPolicy
    budget: RetryBudget
    hooks: Sequence[Hooks]
    token: Token | None = field(repr=False)
    idempotency_keys: bool
    refresh_interval_s: float
    user_agent: str
    parallel: int
    read: ReadOptions = STRONG
    datacenter: str | None = None
    rack: str | None = None
    sessions: bool = True
    model: Model | None = None
    discover: bool = True
    query: QueryRequest = _ANY_QUERY
    query_idempotency_key: str | None = None
    has_default_timeout: bool = False
    has_default_budget: bool = False

    def __post_init__(self) -> None:
        check_name(self.namespace, "namespace")
        check_timeout(self.timeout_s)
        if self.query_idempotency_key is not None:
            check_idempotency_key(self.query_idempotency_key)
        if self.parallel < 1:
            raise ConfigurationError("parallel must be at least 1")
        if self.refresh_interval_s <= 0:
            raise ConfigurationError("refresh_interval must be positive")
        check_header_value(self.user_agent, "user_agent")
        if self.datacenter is not None:
            check_name(self.datacenter, "datacenter")
        if self.rack is not None:
            check_name(self.rack, "rack")
            if self.datacenter is None:
                raise ConfigurationError("rack requires datacenter")
        if self.model is not None:
            check_choice(self.model, "model", MODELS)
        if isinstance(self.token, str):
            check_token(self.token)


def parse_endpoints(endpoints: str | Sequence[str] | None) -> tuple[Endpoint, ...]:
    """The endpoints as the user wrote them, or the environment has them; raises ConfigurationError."""
    origin = ""
    if endpoints is None:
        variable = next((name for name in URL_VARIABLES if os.environ.get(name, "").strip()), None)
        endpoints = DEFAULT_URL if variable is None else os.environ[variable]
        origin = "" if variable is None else f"{variable}: "
    if isinstance(endpoints, str):
        # Strip quotes left by env files that no shell has parsed.
        endpoints = [url for part in endpoints.split(",") if (url := part.strip(" \t\r\n'\""))]
    if not endpoints:
        raise ConfigurationError(f"at least one endpoint is needed, such as {DEFAULT_URL!r}")
    try:
        return tuple(Endpoint.parse(endpoint) for endpoint in endpoints)
    except ValueError as error:
        raise ConfigurationError(f"{origin}{error}") from None


def environment_token() -> str | None:
    """The token in THEMIS_TOKEN, if any; raises ConfigurationError."""
    token = os.environ.get("THEMIS_TOKEN", "").strip()
    if token and not _VISIBLE.fullmatch(token):
        raise ConfigurationError("THEMIS_TOKEN must be a single token, without spaces or line breaks")
    return token or None


def check_name(name: str, what: str) -> str:
    """A namespace or collection name, unchanged; raises ConfigurationError."""
    if not _NAME.fullmatch(name):
        raise ConfigurationError(
            f"{name!r} is not a valid {what}: 1 to 63 letters, digits, _ . and -, the first not one of . and -"
        )
    return name


def check_text(value: str, what: str, pattern: str) -> str:
    """Validate a string against a pattern and return it. Raises ConfigurationError."""
    if not re.fullmatch(pattern, value):
        raise ConfigurationError(f"{what} must be {rule_of(pattern)}, not {value!r:.80}")
    return value


def check_choice(value: _T, what: str, choices: Sequence[str]) -> _T:
    """One of several words, unchanged; raises ConfigurationError."""
    if value not in choices:
        raise ConfigurationError(f"the {what} must be one of {', '.join(choices)}, not {value!r}")
    return value


def check_timeout(timeout_s: float, what: str = "timeout") -> float:
    """A time limit in seconds, unchanged; raises ConfigurationError."""
    if not isinstance(timeout_s, (float, int, Real)):  # pyright: ignore[reportUnnecessaryIsInstance]
        raise ConfigurationError(f"{what} must be a number of seconds, not {timeout_s!r:.80}")
    if not 0 < timeout_s <= TIMEOUT_S_MAX or math.isnan(timeout_s):
        raise ConfigurationError(f"{what} must be more than 0 and at most {TIMEOUT_S_MAX:.0f} seconds, not {timeout_s}")
    return timeout_s


def check_token(token: str) -> str:
    """A bearer token, unchanged; raises ConfigurationError, which does not repeat it."""
    if not _VISIBLE.fullmatch(token):
        raise ConfigurationError("a token must be one or more visible ASCII characters")
    return token


def check_header_value(value: str, what: str) -> str:
    """What goes into a header, unchanged; raises ConfigurationError."""
    if not value or not value.isascii() or not value.isprintable():
        raise ConfigurationError(f"{what} must be printable ASCII")
    return value


def check_idempotency_key(key: str | UUID) -> str:
    """An idempotency key, as text; raises ConfigurationError."""
    key = str(key)
    if len(key) > 255 or not _VISIBLE.fullmatch(key):
        raise ConfigurationError("an idempotency key must be 1 to 255 visible ASCII characters")
    return key
