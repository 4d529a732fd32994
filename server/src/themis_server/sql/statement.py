"""One SQL statement under the limits of queries. It has the states of `RunningQuery`, and is tracked like one."""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable, Mapping, Set
from dataclasses import dataclass
from typing import Final

import msgspec

from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.monitoring.query_access import rights_revoked
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryLimits, QueryRequest
from themis_server.coordinator.response import ResultBatch, repeated_batch
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.running_query import ACTIVE_STATES, State
from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.errors import ThemisServerError
from themis_server.gateway.quotas.requests import RequestQuotas
from themis_server.gateway.request.collection_usage import tracking, usage_of
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.query.routing import Strategy
from themis_server.security.rights import ALL
from themis_server.sql import errors
from themis_server.sql.messages import Batch, Execute, Format, SqlError
from themis_server.sql.pool import Caller, PooledProcess, ProcessPool
from themis_server.sql.processes import SqlProcess
from themis_server.sql.tables.fixed_state import FixedState, FixedTables
from themis_server.sql.tables.service import SqlTables, StatementTables, TableScope

_TOKEN_BYTES: Final = 8
_SPILL_EVERY_S: Final = 0.1
_IDLE_SPILL_EVERY_S: Final = 1.0
_NO_STATS: Final = dict.fromkeys(
    ("writes_executed", "writes_ignored", "documents_scanned", "documents_looked_up", "memory_bytes_max"), 0
)


@dataclass(frozen=True)
class StatementServices:
    """What the statements of a node share."""

    node_id: str
    queries: QueryManager
    tables: SqlTables
    pool: ProcessPool
    admission: AdmissionQueue
    """Not that of AQL, in which a statement waits for its tables while it holds its slot here."""
    quotas: RequestQuotas
    spill: SpillQuota
    limits: QueryLimits
    clock: Clock


@dataclass
class _Reads:
    namespace_id: NamespaceId
    tables: StatementTables

    @property
    def rights_digest(self) -> str:
        return self.tables.rights_digest

    @property
    def namespaces(self) -> Set[NamespaceId]:
        return self.tables.namespaces


def scope_of(request: QueryRequest) -> TableScope:
    """Return whose tables a request reads."""
    return TableScope(
        principal=request.principal,
        namespace=request.namespace,
        consistency=request.consistency,
        runtime_s=request.runtime_s,
        memory_bytes_max=request.memory_bytes_max,
    )


class SqlStatement:
    """Read it with `first` and `fetch`, or as HTTP does, with `respond` and `next`. Event loop only.

    All four raise `ThemisServerError`.
    """

    def __init__(
        self, request: QueryRequest, execute: Execute, services: StatementServices, fixed: FixedState | None = None
    ) -> None:
        """`request` has the caller, the namespace and the limits. In a transaction it reads a `fixed` state."""
        access, scope = services.queries.access, scope_of(request)
        tables = services.tables.source(scope) if fixed is None else FixedTables(services.tables, scope, fixed)
        self.request = request
        self.token = secrets.token_hex(_TOKEN_BYTES)
        self.query_id = request.query_id or f"{services.node_id}-{self.token}"
        self.data = _Reads(access.namespace_id(request.namespace), tables)
        self.tenant = access.tenant_of(request.principal, request.namespace)
        self.state: State = "waiting"
        self.rows = 0
        self.started_ms = services.clock.unix_ms()
        self.started_s = services.clock.monotonic_s()
        self.last: ResultBatch | None = None
        self.strategy: Strategy | None = None
        self._execute = execute
        self._services = services
        self._usage = usage_of(request.principal)
        self._pooled: PooledProcess | None = None
        self._is_tracked = self._has_rows = False
        self._executed_s = 0.0
        self._executing_since_s: float | None = None
        self._memory_bytes_max = self._spilled_bytes = 0
        self._interrupt: asyncio.Timeout | None = None
        """Set while a batch is computed."""
        self._expiry: asyncio.TimerHandle | None = None
        self._spill_watch: asyncio.Task[None] | None = None
        self._pending: asyncio.Task[ResultBatch] | None = None
        self._error: ThemisServerError | None = None
        self._stopped_as: State | None = None

    @property
    def execution_s(self) -> float:
        """The execution time so far, including a batch in progress."""
        since_s = self._executing_since_s
        return self._executed_s + (0 if since_s is None else self._services.clock.monotonic_s() - since_s)

    @property
    def is_active(self) -> bool:
        """Whether it may still produce new rows."""
        return self.state in ACTIVE_STATES

    @property
    def has_cursor(self) -> bool:
        """Whether its client has some of the rows, and may fetch more."""
        return self.is_active and self._has_rows

    def memory_bytes(self) -> int:
        """Return the memory that its process uses."""
        used = 0 if self._pooled is None else self._pooled.memory_bytes()
        self._memory_bytes_max = max(self._memory_bytes_max, used)
        return used

    # Batches

    async def first(self) -> Batch:
        """Start it, and return its first rows. Cancellation stops it."""
        if self._error is not None:
            raise self._error
        request, services = self.request, self._services
        with tracking(self._usage), services.quotas.query(request.principal, request.namespace):
            services.queries.track(self)
            self._is_tracked = True
            return await self._compute(lambda process: process.execute(self._execute, self.data.tables))

    async def fetch(self, rows_max: int) -> Batch:
        """Return the next rows. Cancellation stops it."""
        with self._services.quotas.query(self.request.principal, self.request.namespace, may_refuse=False):
            return await self._fetch(rows_max)

    async def _fetch(self, rows_max: int) -> Batch:
        if self.state != "idle":
            raise self._error or failures.cursor_not_found()
        return await self._compute(lambda process: process.fetch(rows_max))

    # Responses

    async def respond(self) -> ResultBatch:
        """Like `first`, as a `QueryResult`."""
        return self._encode(await self.first())

    async def next(self, number: int, after: int | None, rows_max: int | None) -> ResultBatch:
        """See `RunningQuery.next`. The batch is computed even if its client leaves, who may come back for it."""
        if self._error is not None:
            raise self._error
        if (repeated := repeated_batch(self.last, number, after)) is not None:
            self._await_client()
            return repeated
        if self._pending is None:
            self._pending = asyncio.create_task(self._next(rows_max or self.request.rows_max), name="sql-batch")
            self._pending.add_done_callback(lambda task: task.cancelled() or task.exception())
        return await asyncio.shield(self._pending)

    async def _next(self, rows_max: int) -> ResultBatch:
        try:
            return self._encode(await self._fetch(rows_max))
        finally:
            self._pending = None

    def _encode(self, batch: Batch) -> ResultBatch:
        number = 1 if self.last is None else self.last.number + 1
        cursor = None if batch.is_last else f"{self._services.node_id}-{self.token}-{number + 1}"
        body = _encode_response(self.query_id, batch, self._execute.format, cursor, self._stats())
        self.last = ResultBatch(body, number, self.rows - batch.rows, batch.rows)
        self._services.queries.retain(self)
        return self.last

    def _stats(self) -> dict[str, float]:
        """The counters are only for a caller from whom nothing is hidden."""
        stats = {"execution_time_s": round(self.execution_s, 6)}
        if self._services.queries.access.allows(self.request.principal, "read_all", self.request.namespace):
            stats |= {"documents_scanned": self.data.tables.documents_read, "memory_bytes_max": self._memory_bytes_max}
            if self._spilled_bytes:
                stats["spilled_bytes"] = self._spilled_bytes
        return stats

    # Execution

    async def _compute(self, work: Callable[[SqlProcess], Awaitable[Batch]]) -> Batch:
        """Return a batch. Any other outcome ends the statement."""
        self._cancel_expiry()
        self.state = "waiting"
        try:
            async with asyncio.timeout(None) as self._interrupt, self._services.admission.slot(self.tenant):
                batch = await self._run(work)
            self._interrupt = None
            self._accept(batch)
        except asyncio.CancelledError:
            self._finish("stopped", failures.stopped("the client disconnected"))
            raise
        except Exception as error:
            self._finish("failed", self._error or self._error_of(error))
            assert self._error is not None
            raise self._error from None
        return batch

    async def _run(self, work: Callable[[SqlProcess], Awaitable[Batch]]) -> Batch:
        if self._error is not None:
            raise self._error
        assert self._interrupt is not None
        loop = asyncio.get_running_loop()
        self.state = "running"
        pooled = self._pooled or await self._acquire()
        if self._error is None:
            self._interrupt.reschedule(loop.time() + self.request.runtime_s - self._executed_s)
        self._executing_since_s = self._services.clock.monotonic_s()
        timer = None
        if pooled.directory is not None and self._spill_watch is None:
            timer = loop.call_later(_SPILL_EVERY_S - self._executed_s, self._start_spill_watch, pooled)
        try:
            return await work(pooled.process)
        finally:
            self._executed_s, self._executing_since_s = self.execution_s, None
            if timer is not None:
                timer.cancel()

    async def _acquire(self) -> PooledProcess:
        request, access = self.request, self._services.queries.access
        caller = Caller(request.principal, self.data.rights_digest, self.data.namespace_id, request.memory_bytes_max)
        self._pooled = pooled = await self._services.pool.acquire(caller)
        if pooled.process.unconfined and not access.admits(request.principal, "admin", ALL):
            raise access.refuse(request.principal, "admin", ALL, errors.unconfined(pooled.process.unconfined))
        return pooled

    def _accept(self, batch: Batch) -> None:
        """Account for a batch, unless the caller may not have it."""
        queries, limits = self._services.queries, self._services.limits
        if self._error is not None:
            raise self._error
        if not self._still_reads():
            raise rights_revoked()
        if len(batch.data) > limits.row_bytes_max:
            raise failures.row_too_large(len(batch.data), limits.row_bytes_max)
        if not (batch.is_last or self._has_rows or queries.can_open_cursor(self.tenant)):
            raise failures.too_many_cursors(self.tenant.describe_limit(limits.cursors_max))
        self.rows += batch.rows
        self._has_rows = True
        if batch.is_last:
            self._finish("ended")
        else:
            self.state = "idle"
            self._await_client()

    def _still_reads(self) -> bool:
        return self._services.queries.access.still_reads(
            self.request.principal, self.data.namespaces, self.data.rights_digest
        )

    def _error_of(self, error: Exception) -> ThemisServerError:
        if isinstance(error, SqlError):
            if not self._still_reads():  # the engine's message may quote a value, or miss a table for this reason
                return rights_revoked()
            may_spill = self._pooled is not None and self._pooled.directory is not None
            return errors.from_failure(error.failure, self.request, self.query_id, may_spill=may_spill)
        if isinstance(error, TimeoutError):
            return failures.timed_out(self.request)
        return error if isinstance(error, ThemisServerError) else failures.unexpected(error, self.query_id)

    def _start_spill_watch(self, pooled: PooledProcess) -> None:
        self._spill_watch = asyncio.create_task(self._watch_spill(pooled), name="sql-spill")

    async def _watch_spill(self, pooled: PooledProcess) -> None:
        """Charge its temporary files to the node's budget. DuckDB cannot ask before it writes them."""
        try:
            while True:
                if held_bytes := await asyncio.to_thread(pooled.spilled_bytes):
                    self._spilled_bytes = max(self._spilled_bytes, held_bytes)
                    self._services.spill.reserve(self, held_bytes, self._spilled_bytes)
                await asyncio.sleep(_SPILL_EVERY_S if self.state == "running" else _IDLE_SPILL_EVERY_S)
        except ThemisServerError as error:
            self.stop(error, "failed")
        except (OSError, RecursionError) as error:
            self.stop(failures.unexpected(error, self.query_id), "failed")

    # Finishing

    def stop(self, error: ThemisServerError, state: State = "stopped") -> bool:
        """Stop it in any state; its reader gets `error`. Return False if it had already ended."""
        if not self.is_active or self._error is not None:
            return False
        self._error = error
        if self._interrupt is None:
            self._finish(state)
        else:
            self._stopped_as = state
            if not self._interrupt.expired():
                self._interrupt.reschedule(0)
        return True

    def close(self) -> None:
        """End it, because its client wants no more rows."""
        self.stop(failures.cursor_not_found("it was closed"), "ended")

    def _await_client(self) -> None:
        if self.state == "idle":
            self._cancel_expiry()
            ttl_s = self.request.idle_ttl_s
            self._expiry = asyncio.get_running_loop().call_later(
                ttl_s, lambda: self.stop(failures.cursor_expired(ttl_s), "ended")
            )

    def _cancel_expiry(self) -> None:
        if self._expiry is not None:
            self._expiry.cancel()
            self._expiry = None

    def _finish(self, state: State, error: ThemisServerError | None = None) -> None:
        """Enter a final state. No call of its process is under way."""
        services = self._services
        self.state, self._error, self._interrupt = self._stopped_as or state, self._error or error, None
        self._cancel_expiry()
        if self._spill_watch is not None:
            self._spill_watch.cancel()
        if (pooled := self._pooled) is not None:
            access = services.queries.access
            if self._spilled_bytes or pooled.caller.rights_digest != access.rights_digest(self.request.principal):
                pooled.process.kill()
            services.pool.release(pooled, self.memory_bytes())
            self._pooled = None
        services.spill.release(self)
        self._execute = msgspec.structs.replace(self._execute, parameters=(), postgres=None)
        if self._is_tracked:
            services.queries.untrack(self, self.data.tables.documents_read)


def _encode_response(
    query_id: str, batch: Batch, encoding: Format, cursor: str | None, stats: Mapping[str, float]
) -> bytes:
    """Return a `QueryResult` as JSON. Rows are copied unparsed."""
    result: dict[str, object] = {"query_id": query_id, "columns": batch.columns}
    if cursor is not None:
        result["cursor"] = cursor
    if encoding == "arrow":
        result |= {"results": (), "arrow": {"rows": batch.rows, "data": batch.data}}
    else:
        result["results"] = msgspec.Raw(b"[%b]" % batch.data)
    result["extra"] = {"warnings": (), "stats": {**_NO_STATS, **stats}}
    return msgspec.json.encode(result)
