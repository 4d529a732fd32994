"""The I/O-free part of both clients: options, the session, and copies with different options."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from copy import copy
from typing import Any, Self, TypeVar

import msgspec

from themis._base.write_info import OnWrite
from themis._core.acting import acting_header
from themis._core.core import Core
from themis._core.options import Consistency, check_name, check_timeout
from themis._generated.models import Model, QueryOptimizer, QueryOptions
from themis.errors import ConfigurationError

__all__ = ["ClientState"]

_T = TypeVar("_T", bound=msgspec.Struct)


class ClientState:
    """The part of `ThemisClient` and `AsyncThemisClient` that needs no server."""

    _core: Core

    @property
    def endpoints(self) -> list[str]:
        """The endpoints that the client was made with."""
        return [endpoint.url for endpoint in self._core.options.endpoints]

    @property
    def namespace(self) -> str:
        """The default namespace."""
        return self._core.options.namespace

    @property
    def timeout(self) -> float:
        """The default time limit of a call in seconds, including its retries."""
        return self._core.options.timeout_s

    @property
    def max_retries(self) -> int:
        """How often a call is retried after its first attempt."""
        return self._core.options.retry.retries_max

    @property
    def parallel(self) -> int:
        """How many requests of a batch, or batches of `put_many`, are in flight at once."""
        return self._core.options.parallel

    def with_options(
        self,
        *,
        timeout: float | None = None,
        namespace: str | None = None,
        model: Model | None = None,
        consistency: Consistency | None = None,
        max_lag_ms: int | None = None,
        batch_size: int | None = None,
        query_id: str | None = None,
        query_idempotency_key: str | None = None,
        full_count: bool | None = None,
        count: bool | None = None,
        profile: bool | None = None,
        stream: bool | None = None,
        max_runtime_ms: int | None = None,
        memory_limit: int | None = None,
        atomic: bool | None = None,
        in_batches: bool | None = None,
        fail_on_warning: bool | None = None,
        max_warning_count: int | None = None,
        cache: bool | None = None,
        idle_ttl_s: int | None = None,
        optimizer_rules: Sequence[str] | None = None,
        on_write: OnWrite = None,
    ) -> Self:
        """Return a lightweight copy with different options. It shares connections, topology and session.

        Options that are not given are inherited. Closing either client closes both.

        Args:
            timeout: Seconds per call, including retries and waits.
            namespace: The default namespace of collections.
            model: The model assumed for IDs such as `users/alice`, and that of a collection that a handle creates.
            consistency: The consistency of reads and queries.
            max_lag_ms: With bounded consistency, the maximum replica lag in milliseconds.
            batch_size: Maximum rows per response.
            query_id: An ID for queries, so that `stop_query` can stop them before they respond.
            query_idempotency_key: Identifies one write query; rerunning it with this key writes nothing twice.
            full_count: Whether `stats.full_count` reports the row count without the last LIMIT.
            count: Whether to compute and count all rows before returning the first.
            profile: Whether to measure each step; the result's `plan` holds the measurements.
            stream: Whether rows are computed as they are fetched.
            max_runtime_ms: The query's execution time limit in milliseconds.
            memory_limit: The query's memory limit in bytes.
            atomic: Whether a query is strictly serializable.
            in_batches: Whether a large query commits batch by batch. A failure leaves the earlier batches written.
            fail_on_warning: Whether a warning fails the query.
            max_warning_count: Maximum number of warnings reported.
            cache: Whether to use the result cache, which is valid until data that the query read changes.
            idle_ttl_s: Seconds after which an idle cursor expires.
            optimizer_rules: `-name` disables an optimizer rule and `+name` enables it; `-all` and `+all` apply to all.
            on_write: Called with the `WriteInfo` of each write that the server acknowledges, before its call returns.
        """
        options, read = self._core.options, self._core.options.read
        if consistency is not None or max_lag_ms is not None:
            read = read.override(consistency, max_lag_ms)
        if isinstance(optimizer_rules, str):
            raise ConfigurationError("optimizer_rules must be a list, such as ['-all']")
        query_options = {
            "full_count": full_count,
            "count": count,
            "profile": profile,
            "stream": stream,
            "max_runtime_ms": max_runtime_ms,
            "memory_limit": memory_limit,
            "atomic": atomic,
            "in_batches": in_batches,
            "fail_on_warning": fail_on_warning,
            "max_warning_count": max_warning_count,
            "cache": cache,
            "idle_ttl_s": idle_ttl_s,
            "optimizer": None if optimizer_rules is None else QueryOptimizer(rules=list(optimizer_rules)),
        }
        template = _with_changes(options.query, {"batch_size": batch_size, "query_id": query_id})
        other = copy(self)
        other._core = self._core.with_options(
            timeout_s=options.timeout_s if timeout is None else check_timeout(timeout),
            has_default_timeout=options.has_default_timeout and timeout is None,
            namespace=options.namespace if namespace is None else check_name(namespace, "namespace"),
            model=options.model if model is None else model,
            read=read,
            query_idempotency_key=(
                options.query_idempotency_key if query_idempotency_key is None else query_idempotency_key
            ),
            query=_with_changes(
                template, {"options": _with_changes(template.options or QueryOptions(), query_options)}
            ),
        ).reporting_to(on_write)
        return other

    def acting_as(
        self, role: str | Sequence[str], attributes: Mapping[str, Any] | None = None, /, *, user: str, **more: Any
    ) -> Self:
        """Return a copy that acts for an end user, as `Database.acting_as` does. Closing either client closes both.

        Args:
            role: A role of the namespace, or several. The client's user needs each with `--act-as`, or is an admin.
            attributes: Attributes of the end user: any JSON values, which policies read as `@auth.NAME`.
            user: Identifies the end user, as `@auth.user`. It need not be a user of the cluster.
            more: Further attributes.
        """
        other = copy(self)
        other._core = self._core.acting_as(acting_header(self.namespace, role, user, {**(attributes or {}), **more}))
        return other

    # The session

    @property
    def session_token(self) -> str:
        """The versions this client has seen, as a token for another client's `merge_session`; empty if none."""
        return "" if self._core.session is None else self._core.session.token()

    def merge_session(self, token: str) -> None:
        """Make reads also reflect what another client has seen. Raises ConfigurationError for an invalid token."""
        if self._core.session is None:
            raise ConfigurationError("this client keeps no session (sessions=False)")
        self._core.session.merge(token)

    def forget_session(self) -> None:
        """Reset the session, for example after the cluster was restored from a backup."""
        if self._core.session is not None:
            self._core.session.forget()


def _with_changes(settings: _T, changes: dict[str, Any]) -> _T:
    """Return a copy of `settings` with the changes that are not None."""
    return msgspec.structs.replace(settings, **{name: value for name, value in changes.items() if value is not None})
