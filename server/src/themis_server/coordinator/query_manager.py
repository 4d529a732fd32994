"""The coordinator's entry point: runs a query inline, from the result cache or on a worker, and tracks it."""

from __future__ import annotations

import asyncio
import math
import secrets
from collections import Counter
from collections.abc import Coroutine, Sequence, Set
from contextlib import nullcontext
from functools import partial
from typing import Any, Final, NamedTuple, Protocol, TypeVar

import msgspec
from cachetools import LRUCache

from themis_server.admission.fair_share import Tenant, has_room
from themis_server.clock import Clock
from themis_server.coordinator import failures
from themis_server.coordinator.inline.executor import InlineExecutor
from themis_server.coordinator.inline.statements import InlineScore, StatementCache, statement_key
from themis_server.coordinator.inline.store import InlineSources
from themis_server.coordinator.inline.time_slice import TimeSlice
from themis_server.coordinator.inline.vectors import InlineVectorSearch
from themis_server.coordinator.monitoring.finished import FinishedQueries
from themis_server.coordinator.monitoring.query_access import may_stop, rights_revoked
from themis_server.coordinator.monitoring.query_info import TEXT_MAX, QueryInfo, describe
from themis_server.coordinator.monitoring.query_metrics import QueryMetrics
from themis_server.coordinator.monitoring.slow_log import SlowQueryLog
from themis_server.coordinator.monitoring.slow_statements import SlowStatements
from themis_server.coordinator.monitoring.tracked import TrackedQuery
from themis_server.coordinator.read_modes import ReadModes
from themis_server.coordinator.request import QueryLimits, QueryRequest, ReadMode
from themis_server.coordinator.response import ResultBatch, encode_response
from themis_server.coordinator.result_cache import RUNTIME_MIN_S, CacheLookup, ResultCache
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.data_service import DataServices, QueryDataService
from themis_server.coordinator.workers.fragments import FragmentRunner
from themis_server.coordinator.workers.query_routing import measure
from themis_server.coordinator.workers.running_query import QueryServices, RunningQuery
from themis_server.coordinator.writes.atomic_requests import serializable
from themis_server.errors import (
    ErrorCode,
    ThemisServerError,
    namespace_converted,
    not_ready,
    shutting_down,
    too_many_requests,
)
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.request import session
from themis_server.gateway.request.access import unsupported_under_restriction
from themis_server.gateway.request.bindings import is_collection_replaced
from themis_server.gateway.request.collection_usage import tracking
from themis_server.ids import RequestIds
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.observability.confidential import user_text
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.query.policies.compiled import compile_policies
from themis_server.security.rights import Principal
from themis_server.shard.snapshots.views import VIEWS_MAX
from themis_server.worker.connection import WorkerLost
from themis_server.worker.pool import WorkerPool
from themis_server.worker.protocol.messages import LanguageDescription, Rows

T = TypeVar("T")

_TOKEN_BYTES: Final = 8
_WARM_AFTER_S: Final = 3.0
_MEMORY_EVERY_S: Final = 0.25
_INDEX_BUILD_S: Final = 3600.0
_FAILED_BUILDS_MAX: Final = 100
_RESTARTS_MAX: Final = 4
_QUIET_QUERIES_MAX: Final = 2
_log = get_logger(__name__)


class Cursor(NamedTuple):
    """A parsed cursor: the node, the query's token, and the batch number."""

    node_id: str
    token: str
    number: int


def parse_cursor(text: str) -> Cursor:
    """Parse a cursor; raises cursor_not_found if it is malformed."""
    node_id, _, rest = text.rpartition("-")
    node_id, _, token = node_id.rpartition("-")
    if not node_id or not token or not rest.isdecimal() or not rest.isascii() or len(rest) > _TOKEN_BYTES:
        raise failures.cursor_not_found("it was not issued by this cluster")
    return Cursor(node_id, token, int(rest))


class FirstResponse(msgspec.Struct, frozen=True, gc=False):
    """The first batch of a query, and the session token of the shard versions that it has read."""

    body: bytes
    session: str
    is_replay: bool = False
    namespaces: Set[NamespaceId] | None = None
    """Where its rows come from, which grows as it runs; None if no worker ran it."""
    began_ms: int = 0
    """For a replay, the Unix time at which the first request began; 0 if unknown."""


class WorkerWaiter(Protocol):
    """Awaits the part of a query that may take long."""

    async def __call__(self, work: Coroutine[Any, Any, T], /) -> T:
        """Return the result of `work`, or cancel it."""
        ...


class QueryManager:
    """Runs and tracks the queries of this node. Event loop only."""

    def __init__(
        self,
        me: str,
        workers: WorkerPool,
        data: DataServices,
        limits: QueryLimits,
        clock: Clock,
        instruments: Instruments,
    ) -> None:
        self._node_id = me
        self._workers = workers
        self._data = data
        self.access = data.gateway.access
        self._modes = ReadModes(clock)
        self._quotas = data.gateway.request_quotas.limits
        self._limits = limits
        self._clock = clock
        self._slow = SlowQueryLog()
        self._slow_s = limits.slow_s or math.inf
        self.slow_statements = SlowStatements(data.gateway.catalog_sync.catalog, self._explain_for_advice)
        self._advising_token = ""
        """Of the latest EXPLAIN for an index suggestion, which is neither listed nor counted."""
        admission = AdmissionQueue(running_max=limits.running_max, waiting_max=limits.waiting_max, wait_s=limits.wait_s)
        self._metrics = QueryMetrics(instruments, admission, self._all, lambda: len(workers.all))
        self._active: dict[str, RunningQuery] = {}
        self._tracked: dict[str, TrackedQuery] = {}
        """The active SQL statements."""
        self._in_flight = dict[object, QueryRequest](), dict[object, QueryRequest]()
        """The fragments, and the whole queries, that await their first batch."""
        self._finished = FinishedQueries()
        self._results = ResultCache(data.gateway, limits.result_cache_bytes_max)
        self.statements = StatementCache(self.access.restrictions)
        vectors = InlineVectorSearch(data.search_indexes, data.columns)
        sources = InlineSources(
            data.gateway, data.check_document, data.cache, vectors, data.search_indexes, data.series, limits
        )
        self._inline = InlineExecutor(self.statements, sources, self._read_barrier, TimeSlice(limits.inline_s), clock)
        self._language: bytes | None = None
        self._ids = RequestIds()
        """Ids for queries that have no cursor, and so need no secret token."""
        self.is_closing = False
        self._memory_monitor: asyncio.Task[None] | None = None
        self._warm_up_task: asyncio.Task[None] | None = None
        self._index_build: asyncio.Task[None] | None = None
        self._failed_builds = LRUCache[str, None](_FAILED_BUILDS_MAX)
        """Recent query texts whose index build failed; they are not retried."""
        self._timer = asyncio.get_running_loop().call_later(_WARM_AFTER_S, self._schedule_warm_up)
        self.runner: FragmentRunner | None = None
        """Runs fragments on any node. It depends on this object, so it is set after construction."""
        self._services = QueryServices(me, workers, admission, limits, clock, self.can_open_cursor, self._on_finished)

    def _schedule_warm_up(self) -> None:
        if self._limits.prefork:
            self._warm_up_task = asyncio.create_task(self._warm_up(), name="query-fork-server")

    async def _warm_up(self) -> None:
        """Start the fork server, so that the first query does not wait for it."""
        try:
            await self._workers.start()
        except OSError as error:  # queries will report this too
            _log.warning("query.fork_server.failed", why=str(error))

    # Client operations

    async def run(
        self, request: QueryRequest, await_worker: WorkerWaiter | None = None, rounds: int = 0
    ) -> FirstResponse:
        """Run a query and return its first batch; raises `ThemisServerError`.

        `rounds` are the round trips that brought it to this node. A query that has written nothing starts again, within
        its time limit, if one of its collections is replaced, or if it meets a part of a transaction.
        """
        started_s, restarts = self._clock.monotonic_s(), 0
        in_flight, key = self._in_flight[not request.fragment_shards], object()
        if request.atomic and not (request.explain or request.fragment_shards):
            request = serializable(request, self._data.gateway)
        request = self._modes.first(request.identified())
        while True:
            in_flight[key] = request
            try:
                return await self._attempt(request, await_worker, rounds, started_s)
            except failures.FracturedRead as fracture:
                request = self._after_fracture(request, fracture)
                continue
            except ThemisServerError as error:
                is_late = restarts == _RESTARTS_MAX or self._clock.monotonic_s() - started_s >= request.runtime_s
                if is_late or not may_restart(request, error):
                    raise
            finally:
                del in_flight[key]
            restarts += 1
            await self._data.gateway.resolver.await_current()

    def _after_fracture(self, request: QueryRequest, fracture: failures.FracturedRead) -> QueryRequest:
        request = self._modes.after(request, fracture)
        self._metrics.count_restart(request.read_mode)
        return request

    async def _attempt(
        self,
        request: QueryRequest,
        await_worker: WorkerWaiter | None,
        rounds: int,
        started_s: float,
        may_wait: bool = True,
    ) -> FirstResponse:
        if self.is_closing:
            raise shutting_down()
        history = self._inline.history(request) or await self._first_history(request)
        reads, cached = self._reads(request), None
        if rounds:
            reads.trace.complete(rounds)
        if history is not None:
            if history.execution_s >= RUNTIME_MIN_S and request.idempotency_key is None:
                cached = await self._look_up(request, reads)
            if cached is None or cached.rows is None:
                run = self._run_in_quota if self._quotas and not request.fragment_shards else self._inline.execute
                with reads.trace:
                    rows = await run(request, reads, history)
                if rows is not None:
                    self._metrics.count_inline()
                    if cached is not None:
                        self._results.store(request, cached, rows, history.execution_s)
                    token, elapsed_s = self._ids.next(), self._clock.monotonic_s() - started_s
                    if elapsed_s >= self._slow_s and not request.fragment_shards:
                        self._record_slow_inline(request, token, rows, elapsed_s)
                    return self._complete_response(request, token, rows, reads)
        reads.bindings.ids = dict(request.bindings)  # the worker starts afresh
        on_worker = partial(self._run_on_worker, request, reads, cached, started_s)
        if may_wait and history is not None and history.setup is not None and history.setup.is_pending:
            retry = partial(self._attempt, request, None, rounds, started_s, may_wait=False)
            work = history.setup.share(request.runtime_s, on_worker, retry)
        else:
            work = on_worker()
        return await (work if await_worker is None else await_worker(work))

    async def _first_history(self, request: QueryRequest) -> InlineScore | None:
        """Decide where a new statement runs. It may never recur, so on a quiet node a worker plans it.

        Otherwise it is prepared here, once: each worker would plan it again, and wait for a busy core. Nor is the
        fork server started for it, which costs far more than planning.
        """
        if not (self._limits.prefork or self._workers.is_started):
            return self._inline.admit(request)
        await asyncio.sleep(0)  # for the requests that have arrived with it
        in_flight = self._in_flight[not request.fragment_shards].values()
        is_quiet = len(in_flight) <= _QUIET_QUERIES_MAX and len(set(map(statement_key, in_flight))) == len(in_flight)
        return None if is_quiet else self._inline.admit(request)

    async def register(self, request: QueryRequest) -> RunningQuery:
        """Return a detached query, or one for `tables`, for the caller to start or stop; raises `ThemisServerError`."""
        request = serializable(request, self._data.gateway, may_restart=False) if request.atomic else request
        return await self._start_detached(self._modes.first(request.identified()))

    async def restart(self, query: RunningQuery) -> RunningQuery:
        """Like `register`, in place of a query that `is_fractured` before its first rows."""
        request = msgspec.structs.replace(query.request, query_id=query.query_id)
        return await self._start_detached(self._after_fracture(request, _fracture_of(query)))

    async def _start_detached(self, request: QueryRequest) -> RunningQuery:
        if self.is_closing:
            raise shutting_down()
        token = secrets.token_hex(_TOKEN_BYTES)
        if request.is_snapshot and request.consistency.snapshot is None:
            query = await self._start_in_snapshot(request, token)
        else:
            query = self._start(request, token, self._reads(request))
        query.is_detached = not request.tables
        return query

    async def _look_up(self, request: QueryRequest, reads: ReadSession) -> CacheLookup:
        with reads.trace:
            return await self._results.look_up(request, reads.provenance)

    async def _run_in_quota(self, request: QueryRequest, reads: ReadSession, history: InlineScore) -> Rows | None:
        quotas = self._data.gateway.request_quotas
        with quotas.query(request.principal, request.namespace) as is_limited:
            # Queries that merely wait for their batch would exhaust a quota of concurrent ones.
            return await self._inline.execute(request, reads, history, is_queued=not is_limited)

    def _reads(self, request: QueryRequest) -> ReadSession:
        gateway = self._data.gateway
        slot = None if request.fragment_shards else gateway.slot_for(request.principal, request.namespace)
        reads = gateway.read_session(
            request.consistency, request.table_epoch, request.principal, slot, request.write_tag()
        )
        reads.restrictions = self.access.restrictions(request.principal)
        if request.bindings:
            reads.bindings.ids.update(request.bindings)
        return reads

    async def _run_on_worker(
        self, request: QueryRequest, reads: ReadSession, cached: CacheLookup | None, started_s: float
    ) -> FirstResponse:
        if self.is_closing:
            raise shutting_down()
        token, spent_s = secrets.token_hex(_TOKEN_BYTES), self._clock.monotonic_s() - started_s
        if request.needs_one_state and not request.is_snapshot:
            return await self._run_in_one_state(request, token, reads, spent_s)
        if request.is_snapshot and request.consistency.snapshot is None:
            return await self._run_in_snapshot(request, token, reads.trace.completed)
        if request.idempotency_key is not None:  # a cached result would skip the check of its earlier use
            query, batch = await self._first_batch(request, token, reads, spent_s)
            self._inline.register(request, query.complete_result)
            return FirstResponse(batch.body, await self._session_of(query), query.is_replay, began_ms=query.began_ms)
        if cached is None:
            cached = await self._look_up(request, reads)
        if cached.rows is not None:
            self._metrics.count_cached()
            return self._complete_response(request, token, cached.rows, reads)
        query, batch = await self._first_batch(request, token, reads, spent_s)
        self._inline.register(request, query.complete_result)
        self.statements.record_worker(request, query.documents_read)
        self._results.store(request, cached, query.complete_result, query.execution_s)
        return FirstResponse(batch.body, session.render(reads.provenance.session), namespaces=query.data.namespaces)

    async def _first_batch(
        self, request: QueryRequest, token: str, reads: ReadSession, spent_s: float = 0.0
    ) -> tuple[RunningQuery, ResultBatch]:
        """Start a query. Unless it has written, it starts again without damaged files."""
        query = self._start(request, token, reads)
        try:
            return query, await self._await_first(query, spent_s)
        except ThemisServerError as error:
            if error.code != ErrorCode.DATA_DAMAGED or query.data.wrote or self.is_closing:
                raise
        again = self._start(request, secrets.token_hex(_TOKEN_BYTES), reads)
        again.data.reads_files = False
        return again, await self._await_first(again, query.execution_s)

    async def _await_first(self, query: RunningQuery, spent_s: float = 0.0) -> ResultBatch:
        try:
            batch = await query.first(spent_s)
        except ThemisServerError as error:
            if query.data.is_fractured and error.code == ErrorCode.SNAPSHOT_LOST:
                raise _fracture_of(query) from None
            raise
        self._data.gateway.request_quotas.end_query(query.token)  # an idle cursor is not a running query
        return batch

    async def _run_in_one_state(
        self, request: QueryRequest, token: str, reads: ReadSession, spent_s: float
    ) -> FirstResponse:
        """Run an atomic read as a plain query, which needs only its namespace's shards; or else in a snapshot."""
        query = self._start(request, token, reads)
        try:
            batch = await self._await_first(query, spent_s)
        except ThemisServerError as error:
            if not query.data.needs_snapshot and error.code != ErrorCode.DATA_DAMAGED:
                raise
            return await self._run_in_snapshot(request, secrets.token_hex(_TOKEN_BYTES), reads.trace.completed)
        self._inline.register(request, query.complete_result)
        return FirstResponse(batch.body, await self._session_of(query), namespaces=query.data.namespaces)

    async def _run_in_snapshot(self, request: QueryRequest, token: str, rounds: int) -> FirstResponse:
        query = await self._start_in_snapshot(request, token)
        query.data.reads.trace.complete(rounds)
        batch = await self._await_first(query)
        self._inline.register(request, query.complete_result)
        return FirstResponse(batch.body, await self._session_of(query), namespaces=query.data.namespaces)

    async def _start_in_snapshot(self, request: QueryRequest, token: str) -> RunningQuery:
        """Register a query on a new snapshot. It cannot write, so an idempotency key has nothing to protect."""
        snapshots = self._data.gateway.snapshots
        if request.read_mode is ReadMode.SNAPSHOT:
            snapshots = snapshots.implicit()
        else:
            self._require_snapshot_share(self.access.tenant_of(request.principal, request.namespace))
        lease = await snapshots.acquire(request.awaited)
        if self.is_closing:
            lease.release()
            raise shutting_down()
        request = msgspec.structs.replace(
            request, consistency=lease.snapshot.consistency, use_cache=False, idempotency_key=None
        )
        try:
            query = self._start(request, token, self._reads(request))
        except ThemisServerError:
            lease.release()
            raise
        query.data.lease = lease
        return query

    def require_visible_plan(self, request: QueryRequest, what: str, used: Sequence[str] = ()) -> None:
        """Raise forbidden if rows or fields are hidden from a caller; it names one of the `used` collections first."""
        restrictions = self.access.restrictions(request.principal)
        restricted = () if restrictions is None else restrictions.collections
        for one in sorted(restricted, key=lambda one: one.collection not in used):
            if one.namespace == request.namespace and not compile_policies(one.policies).shows_everything:
                error = unsupported_under_restriction(one.collection, what)
                raise self.access.refuse(request.principal, "read_all", request.namespace, error)

    def _start(self, request: QueryRequest, token: str, reads: ReadSession) -> RunningQuery:
        if request.profile:
            self.require_visible_plan(request, "a profile")
        query = RunningQuery(request, token, QueryDataService(self._data, request, reads, self.runner), self._services)
        if not request.fragment_shards:
            if not request.tables:
                self._data.gateway.request_quotas.begin_query(token, request.principal, request.namespace)
            query.tenant = self.access.tenant_of(request.principal, request.namespace)
        self._active[query.token] = query
        self._watch_memory()
        return query

    def _watch_memory(self) -> None:
        if self._memory_monitor is None:
            self._memory_monitor = asyncio.create_task(self._monitor_memory(), name="query-memory")

    def track(self, query: TrackedQuery) -> None:
        """List, limit, stop and page a query that runs elsewhere, until `untrack`; raises `ThemisServerError`."""
        if self.is_closing:
            raise shutting_down()
        self._tracked[query.token] = query
        self._watch_memory()

    def untrack(self, query: TrackedQuery, documents_read: int) -> None:
        """Count such a query as finished."""
        del self._tracked[query.token]
        self._count_finished(query, documents_read)
        self.retain(query)

    def retain(self, query: TrackedQuery) -> None:
        """Keep the last batch of such a query for a client that has lost it, if the query has finished."""
        if not query.is_active:
            self._finished.add(query)

    def _all(self) -> list[TrackedQuery]:
        return [*self._active.values(), *self._tracked.values()]

    def _at(self, cursor: Cursor) -> TrackedQuery | None:
        return self._active.get(cursor.token) or self._tracked.get(cursor.token) or self._finished.get(cursor.token)

    async def _session_of(self, query: RunningQuery) -> str:
        """Return a session token that includes the query's writes, even if an earlier request made them."""
        if query.is_replay:
            await query.data.reads.include_latest()
        return session.render(query.data.reads.provenance.session)

    async def _read_barrier(self, reads: ReadSession, request: QueryRequest) -> bool:
        """Run a read barrier on the local replicas; return whether they cover every shard of the query."""
        shards = request.fragment_shards or [place.group for place in reads.placements()]
        timeout_s = min(self._data.timeout_s, request.runtime_s)
        return await reads.await_local_barriers(self._data.local_state, shards, timeout_s) == len(shards)

    def _complete_response(self, request: QueryRequest, token: str, rows: Rows, reads: ReadSession) -> FirstResponse:
        strategy, routing = measure(rows.pattern, reads)
        if not request.fragment_shards:
            self._metrics.strategies[strategy].inc()
        body = encode_response(request, self._id_of(request, token), rows, None, routing, reads)
        return FirstResponse(body, session.render(reads.provenance.session))

    def _id_of(self, request: QueryRequest, token: str) -> str:
        return request.query_id or f"{self._node_id}-{token}"

    async def next(self, cursor: Cursor, after: int | None, rows_max: int | None, principal: Principal) -> ResultBatch:
        """Return the batch at a cursor of this node; raises `ThemisServerError`. Another user's looks absent."""
        query = self._at(cursor)
        if query is None or not self.access.owns(principal, query.request.principal):
            raise failures.cursor_not_found()
        if not self.access.still_reads(principal, query.data.namespaces, query.data.rights_digest):
            await self.access.catch_up()
            if not self.access.still_reads(principal, query.data.namespaces, query.data.rights_digest):
                raise rights_revoked()
        request, quotas = query.request, self._data.gateway.request_quotas
        # A fetch is not refused: the admission queue holds it back while its tenant is at the quota.
        with nullcontext() if request.fragment_shards else quotas.query(principal, request.namespace, may_refuse=False):
            return await query.next(cursor.number, after, rows_max)

    def renew(self, token: str) -> None:
        """Restart the idle timeout of a local query, unless it has ended."""
        if (query := self._active.get(token)) is not None:
            query.renew()

    def close_cursor(self, cursor: Cursor, principal: Principal) -> tuple[str, bool]:
        """Close a cursor of this node; return the query's id, and whether it was still active."""
        query = self._at(cursor)
        if query is None or not self.access.owns(principal, query.request.principal):
            return f"{self._node_id}-{cursor.token}", False
        self._finished.remove(cursor.token)
        return query.query_id, query.stop(failures.cursor_not_found("it was closed"), "ended")

    def stop(self, query_id: str, principal: Principal, *, of_others: bool) -> bool:
        """Stop the local queries with an id that `may_stop` allows; return False if there are none."""
        found = [
            query
            for query in self._all()
            if query.query_id == query_id and may_stop(self.access, principal, self._info(query), of_others=of_others)
        ]
        return any([query.stop(failures.stopped()) for query in found])

    async def stop_revoked(self) -> None:
        """Stop each query whose caller loses a namespace that it has read, or gets other roles, until canceled."""
        while True:
            await asyncio.wait([self.access.records.next_change()])
            for query in self._all():
                data = query.data
                if not self.access.still_reads(query.request.principal, data.namespaces, data.rights_digest):
                    query.stop(rights_revoked())

    async def language(self) -> bytes:
        """Return the description of AQL: a `QueryLanguage` as JSON."""
        if self._language is None:
            if self.is_closing:
                raise shutting_down()
            self._language = await self._describe_language()
        return self._language

    async def _describe_language(self) -> bytes:
        worker = await self._workers.acquire()
        try:
            outcome = await worker.describe()
        except WorkerLost:
            self._workers.kill(worker)
            raise not_ready("the worker process exited while it described the language; retry") from None
        except BaseException:
            self._workers.kill(worker)
            raise
        self._workers.release(worker)
        assert isinstance(outcome, LanguageDescription)
        return outcome.json

    def running(self) -> list[QueryInfo]:
        """Return the active queries, oldest first."""
        return [self._info(query) for query in self._all() if self._is_listed(query)]

    def slow(self) -> list[QueryInfo]:
        """Return the recent slow queries, newest first."""
        return self._slow.latest()

    def _is_listed(self, query: TrackedQuery) -> bool:
        return not (query.request.fragment_shards or query.request.tables) and query.token != self._advising_token

    def _record_slow(self, info: QueryInfo, request: QueryRequest, documents_read: int) -> None:
        self._slow.record(info)
        if not request.explain:
            self.slow_statements.record(info, request, documents_read, self.access.restrictions(request.principal))

    def _record_slow_inline(self, request: QueryRequest, token: str, rows: Rows, elapsed_s: float) -> None:
        info = QueryInfo(
            self._id_of(request, token),
            self._node_id,
            request.namespace,
            request.text[:TEXT_MAX],
            self._clock.unix_ms() - round(elapsed_s * 1000),
            elapsed_s,
            "ended",
            rows.rows,
            request.principal,
            self.access.namespace_id(request.namespace).created_ms,
        )
        self._record_slow(info, request, rows.documents_read)

    async def _explain_for_advice(self, request: QueryRequest) -> bytes:
        if self.is_closing:
            raise shutting_down()
        query = self._start_in_background(request)
        self._advising_token = query.token
        return (await query.first()).body

    def _info(self, query: TrackedQuery) -> QueryInfo:
        return describe(query, self._node_id, self._clock.monotonic_s())

    # Cleanup and background work

    def can_open_cursor(self, tenant: Tenant) -> bool:
        """Whether the cursor limit allows a tenant another one."""
        cursors = [query for query in self._all() if query.has_cursor and not query.request.fragment_shards]
        return has_room(tenant, Counter([query.tenant for query in cursors]), self._limits.cursors_max)

    def _require_snapshot_share(self, tenant: Tenant) -> None:
        cursors = [
            query for query in self._active.values() if (query.has_cursor or query.is_detached) and query.data.lease
        ]
        if tenant.is_limited and not has_room(tenant, Counter([query.tenant for query in cursors]), VIEWS_MAX):
            raise too_many_requests(f"too many open snapshots ({tenant.describe_limit(VIEWS_MAX)}); close a cursor")

    def _on_finished(self, query: RunningQuery) -> None:
        del self._active[query.token]
        self._data.gateway.request_quotas.end_query(query.token)
        if self._is_listed(query) and not query.request.is_index_build and (query.last or not query.data.is_fractured):
            self._count_finished(query, query.documents_read)
        self._finished.add(query)
        columns, request = query.data.columns, query.request
        if query.has_timed_out and not (request.is_index_build or request.fragment_shards or request.tables):
            # It may never end, so the rerun keeps its time limit. The build outlives that.
            needs_build, runtime_s = columns.wants_build or columns.gave_up, request.runtime_s
        else:
            needs_build, runtime_s = query.state == "ended" and columns.wants_build, _INDEX_BUILD_S
        has_failed = request.text in self._failed_builds
        if needs_build and not has_failed and self._index_build is None and not self.is_closing:
            self._index_build = asyncio.create_task(self._build_indexes(request, runtime_s), name="query-index-build")

    def _count_finished(self, query: TrackedQuery, documents_read: int) -> None:
        if query.execution_s >= self._slow_s:
            self._record_slow(self._info(query), query.request, documents_read)
        self._metrics.count_finished(query)

    def _start_in_background(self, request: QueryRequest) -> RunningQuery:
        """Register a query that no client waits for, and that no quota counts."""
        token = secrets.token_hex(_TOKEN_BYTES)
        with tracking(None):
            data = QueryDataService(self._data, request, self._reads(request), self.runner)
        query = self._active[token] = RunningQuery(request, token, data, self._services)
        return query

    async def _build_indexes(self, request: QueryRequest, runtime_s: float) -> None:
        """Rerun a query only to build the derived files that it reads.

        It runs as an explain with profiling, which never changes data.
        """
        request = msgspec.structs.replace(
            request, runtime_s=runtime_s, query_id="", rows_max=1, explain=True, profile=True, is_index_build=True
        )
        query = self._start_in_background(request)
        try:
            await query.first()
            query.stop(failures.stopped(), "ended")
        except ThemisServerError as error:
            if query.has_timed_out and query.data.is_building:
                return
            self._failed_builds[request.text] = None
            if not self.is_closing:
                _log.warning("query.preparing.failed", code=error.code, why=user_text(error.detail))
        finally:
            self._index_build = None

    async def _monitor_memory(self) -> None:
        """While queries are active, stop the largest whenever their total memory exceeds the limit."""
        try:
            while queries := self._all():
                usage = {query: query.memory_bytes() for query in queries}
                if sum(usage.values()) > self._limits.memory_total_bytes_max:
                    largest = max(usage, key=lambda query: usage[query])
                    largest.stop(failures.node_out_of_memory(self._limits.memory_total_bytes_max), "failed")
                await asyncio.sleep(_MEMORY_EVERY_S)
        finally:
            self._memory_monitor = None

    async def close(self, grace_s: float) -> None:
        """Reject new queries, stop idle ones now and the others after `grace_s`, then stop the workers."""
        self.is_closing = True
        self._timer.cancel()
        error = failures.stopped("the node is shutting down")
        deadline_s = self._clock.monotonic_s() + grace_s
        while queries := self._all():
            is_late = self._clock.monotonic_s() >= deadline_s
            for query in queries:
                if is_late or query.state == "idle":
                    query.stop(error)
            await asyncio.sleep(0.01)
        await self._workers.close()


def _fracture_of(query: RunningQuery) -> failures.FracturedRead:
    data = query.data
    return failures.FracturedRead(
        data.reads,
        query.execution_s,
        is_certain_to_recur=data.has_unbounded_reads,
        has_searched=data.has_searched,
        awaited=data.awaited,
    )


def may_restart(request: QueryRequest, error: ThemisServerError) -> bool:
    """Whether a query failed before any write, because a name has come to denote another collection."""
    if error.code == ErrorCode.NAMESPACE_CONVERTING:
        return error.detail == namespace_converted(request.namespace).detail and not request.fragment_shards
    return is_collection_replaced(error) and not request.bindings
