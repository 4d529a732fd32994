"""What both clients have in common, for it asks nobody: their options, their session, and copies with other options."""

from __future__ import annotations

from collections.abc import Sequence
from copy import copy
from typing import Any, Self, TypeVar

import msgspec

from themis._generated.models import Model, QueryOptimizer, QueryOptions
from themis.core import Core
from themis.errors import ConfigurationError
from themis.formats import DatetimeFormat, DecimalFormat, ValueFormats
from themis.options import Consistency, check_name, check_timeout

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
        """The namespace of calls that name none."""
        return self._core.options.namespace

    @property
    def parallel(self) -> int:
        """How many requests of a batch, or batches of `put_many`, are in flight at once."""
        return self._core.options.parallel

    @property
    def formats(self) -> ValueFormats:
        """How it writes datetimes and decimals."""
        return self._core.options.formats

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
        fail_on_warning: bool | None = None,
        max_warning_count: int | None = None,
        cache: bool | None = None,
        idle_ttl_s: int | None = None,
        optimizer_rules: Sequence[str] | None = None,
        datetimes: DatetimeFormat | None = None,
        decimals: DecimalFormat | None = None,
    ) -> Self:
        """The same client with other options: a light copy that shares connections, topology and session.

        What is not named stays as it is here. Closing either closes both.

        Args:
            timeout: Seconds per call, retries and waits included.
            namespace: Where collections are looked for.
            model: The model of ids such as `users/alice`.
            consistency: How fresh reads must be, queries included.
            max_lag_ms: With bounded consistency: how far behind the leader a replica may be, in milliseconds.
            batch_size: How many rows an answer has at most.
            query_id: An id for queries, by which `stop_query` stops them before they answer.
            query_idempotency_key: Names one query that writes: asked again with this key, it writes nothing twice.
            full_count: Whether `stats.full_count` says how many rows there would be without the last LIMIT.
            count: Whether all rows are computed before the first is answered, to be counted.
            profile: Whether each step is measured; `plan` of the rows says what it took.
            stream: Whether rows are computed as they are fetched.
            max_runtime_ms: After how many milliseconds of work a query is ended.
            memory_limit: How many bytes of memory a query may take.
            fail_on_warning: Whether a warning ends a query as an error.
            max_warning_count: How many warnings are told at most.
            cache: Whether a query may be answered from memory while nothing that it read has changed.
            idle_ttl_s: After how many seconds a query that nobody asks for rows ends.
            optimizer_rules: `-name` switches a rule of the optimiser off and `+name` on, `-all` and `+all` all of them.
            datetimes: How datetimes are written: `sortable` or `original`.
            decimals: How a `Decimal` is written: `text` or `number`.
        """
        options, read = self._core.options, self._core.options.read
        if consistency is not None or max_lag_ms is not None:
            read = read.over(consistency, max_lag_ms)
        if isinstance(optimizer_rules, str):
            raise ConfigurationError("optimizer_rules is a list, such as ['-all']")
        of_queries = {
            "full_count": full_count,
            "count": count,
            "profile": profile,
            "stream": stream,
            "max_runtime_ms": max_runtime_ms,
            "memory_limit": memory_limit,
            "fail_on_warning": fail_on_warning,
            "max_warning_count": max_warning_count,
            "cache": cache,
            "idle_ttl_s": idle_ttl_s,
            "optimizer": None if optimizer_rules is None else QueryOptimizer(rules=list(optimizer_rules)),
        }
        asked = _changed(options.query, {"batch_size": batch_size, "query_id": query_id})
        other = copy(self)
        other._core = self._core.with_options(
            timeout_s=options.timeout_s if timeout is None else check_timeout(timeout),
            namespace=options.namespace if namespace is None else check_name(namespace, "namespace"),
            model=options.model if model is None else model,
            read=read,
            query_idempotency_key=(
                options.query_idempotency_key if query_idempotency_key is None else query_idempotency_key
            ),
            formats=ValueFormats(datetimes or options.formats.datetimes, decimals or options.formats.decimals),
            query=_changed(asked, {"options": _changed(asked.options or QueryOptions(), of_queries)}),
        )
        return other

    # The session

    @property
    def session_token(self) -> str:
        """What this client has seen, as a text for `merge_session` of another one; empty if it has seen nothing."""
        return "" if self._core.session is None else self._core.session.token()

    def merge_session(self, token: str) -> None:
        """Let reads see what another client has seen, too; raises ConfigurationError for what is no token."""
        if self._core.session is None:
            raise ConfigurationError("this client keeps no session (sessions=False)")
        self._core.session.merge(token)

    def forget_session(self) -> None:
        """Begin anew, as if nothing had been seen: for a cluster that was restored from a backup."""
        if self._core.session is not None:
            self._core.session.forget()


def _changed(settings: _T, changes: dict[str, Any]) -> _T:
    """Settings with what is given of the changes."""
    return msgspec.structs.replace(settings, **{name: value for name, value in changes.items() if value is not None})
