"""A transaction whose statements see one state. It is listed, limited and stopped as an open cursor is."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Iterator, Set
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import Final

from themis_server.coordinator import failures
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.response import ResultBatch
from themis_server.coordinator.workers.running_query import State
from themis_server.errors import ThemisServerError, too_many_requests
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.query.routing import Strategy
from themis_server.sql.statement import StatementServices, scope_of
from themis_server.sql.tables.fixed_state import FixedState, state_lost

_TOKEN_BYTES: Final = 8


@dataclass
class _Reads:
    namespace_id: NamespaceId
    rights_digest: str

    @property
    def namespaces(self) -> Set[NamespaceId]:
        return {self.namespace_id}


class SqlTransaction:
    """A `TrackedQuery` without rows. Event loop only."""

    rows = 0
    execution_s = 0.0
    last: ResultBatch | None = None
    strategy: Strategy | None = None

    def __init__(self, request: QueryRequest, services: StatementServices) -> None:
        """`request` has the caller, the namespace, and for how long the transaction may be idle."""
        access = services.queries.access
        self.request = request
        self.token = secrets.token_hex(_TOKEN_BYTES)
        self.query_id = f"{services.node_id}-{self.token}"
        self.data = _Reads(access.namespace_id(request.namespace), access.rights_digest(request.principal))
        self.tenant = access.tenant_of(request.principal, request.namespace)
        self.state: State = "idle"
        self.started_ms = services.clock.unix_ms()
        self.started_s = self._used_s = services.clock.monotonic_s()
        self._services = services
        self._fixed: FixedState | None = None
        self._error: ThemisServerError | None = None
        self._is_in_use = False
        self._ended = asyncio.Event()

    @property
    def is_active(self) -> bool:
        """Whether it holds its state."""
        return not self._ended.is_set()

    has_cursor = is_active

    @property
    def fixed(self) -> FixedState:
        """Its state. Raises the error that has ended it."""
        if self._error is not None:
            raise self._error
        assert self._fixed is not None
        return self._fixed

    async def begin(self) -> None:
        """Take the present state, after which the caller must `hold` it. Raises `ThemisServerError`."""
        queries, limit = self._services.queries, self._services.limits.cursors_max
        if not queries.can_open_cursor(self.tenant):
            limited = f"{self.tenant.describe_limit(limit)}, query.cursors_max"
            raise too_many_requests(f"too many open cursors and transactions ({limited}); end one")
        queries.track(self)
        try:
            self._fixed = await FixedState.take(self._services.tables.gateway, scope_of(self.request))
        except BaseException:
            self.stop(failures.stopped(), "failed")
            raise

    async def hold(self) -> None:
        """Keep the snapshot until the transaction ends, or has been idle for too long."""
        gateway, ttl_s = self._services.tables.gateway, self.request.idle_ttl_s
        assert self._fixed is not None
        while self.is_active:
            with suppress(TimeoutError):
                await asyncio.wait_for(self._ended.wait(), min(gateway.snapshots.renewal_s, ttl_s))
            if not self._is_in_use and self._services.clock.monotonic_s() - self._used_s >= ttl_s:
                self.stop(state_lost(f"the transaction was idle for {ttl_s:g} s"), "ended")
            if self.is_active:
                with suppress(ThemisServerError):  # the first read that needs the snapshot reports its loss
                    await gateway.pinned_snapshots.use(self._fixed.snapshot)
        await gateway.pinned_snapshots.close(self._fixed.snapshot)

    @contextmanager
    def in_use(self) -> Iterator[None]:
        """Keep it from being idle while a statement works."""
        self._is_in_use = True
        try:
            yield
        finally:
            self._is_in_use, self._used_s = False, self._services.clock.monotonic_s()

    def erase(self, collection: int) -> None:
        """End it if its state may have a document that has been erased from a collection."""
        if self._fixed is None or collection in [one.id for one in self._fixed.definitions.values()]:
            self.stop(state_lost("a document has been erased"), "failed")

    def close(self) -> None:
        """End it, as its client asks."""
        self.stop(failures.stopped("the transaction has ended"), "ended")

    def stop(self, error: ThemisServerError, state: State = "stopped") -> bool:
        """End it; its next statement gets `error`. Return False if it had already ended."""
        if not self.is_active:
            return False
        self.state, self._error = state, error
        self._ended.set()
        if self._fixed is not None:
            self._fixed.end(error)
        self._services.queries.untrack(self, 0)
        return True

    def memory_bytes(self) -> int:
        """Return 0: it has no process."""
        return 0

    async def next(self, number: int, after: int | None, rows_max: int | None) -> ResultBatch:
        """Refuse: it has no rows."""
        raise failures.cursor_not_found()
