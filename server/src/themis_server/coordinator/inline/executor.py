"""Inline execution: short queries run on the event loop, which is cheaper than a round trip to a worker.

A plan runs here within a budget; if it has to wait for data, it starts again afterwards.

An attempt has no effect: its writes are committed only once it has all its rows. So whatever abandons it, such as the
budget, an error or a refused commit, a worker can start the query afresh. A commit that may have succeeded ends it.
"""

from __future__ import annotations

import asyncio
import traceback
from collections.abc import Awaitable, Callable
from contextlib import closing
from functools import partial
from random import SystemRandom
from typing import Final

import msgspec

from themis_server.admission.token_bucket import TokenBucket
from themis_server.clock import Clock
from themis_server.coordinator.failures import FracturedRead
from themis_server.coordinator.inline.attempt import InlineAttempt, InlineExecution
from themis_server.coordinator.inline.commit import InlineCommitter, Uncommitted
from themis_server.coordinator.inline.points import PointsRequiredError, read_short
from themis_server.coordinator.inline.prepared import PreparedStatements
from themis_server.coordinator.inline.reader import CachedCursor
from themis_server.coordinator.inline.scatter import ProbeError, evaluate_in_rounds, select_inline
from themis_server.coordinator.inline.scheduler import InlineScheduler
from themis_server.coordinator.inline.statements import InlineScore, StatementCache
from themis_server.coordinator.inline.store import (
    ROUTED_LOOKUPS_MAX,
    InlineSources,
    InlineStore,
    LookupRequiredError,
    NeedsFetch,
    Prefetched,
    ViewOutdated,
)
from themis_server.coordinator.inline.time_slice import SliceExpired, TimeSlice
from themis_server.coordinator.inline.vectors import NeedsSetup
from themis_server.coordinator.request import QueryRequest, ReadMode
from themis_server.coordinator.result_cache import RUNTIME_MIN_S
from themis_server.errors import ThemisServerError
from themis_server.gateway.reads.read_session import BarrierRequired, ReadSession
from themis_server.indexes.secondary.routes import RoutedLookup
from themis_server.metadata.catalog.schema_calls import InlineCostError
from themis_server.observability.log import get_logger
from themis_server.query.commit.retries import Conflict, NotAtomic, RestartError
from themis_server.query.cost.choices import LastChoices
from themis_server.query.engine import QueryExecution
from themis_server.query.errors import QueryError
from themis_server.query.execution.direct_write import DirectWrite, NotDirectError
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.planning import PLAN_CACHE_SIZE
from themis_server.query.run import Run
from themis_server.query.scatter.store import LongReadError, ScatterStore, SpeculationLimitError
from themis_server.query.store import Collection
from themis_server.shard.consistency.read_guard import Level
from themis_server.shard.reads.scatter import LocalReader
from themis_server.storage.errors import EngineError
from themis_server.worker.api_models import query_extra
from themis_server.worker.protocol.messages import Rows

PARAMS_BYTES_MAX: Final = 64 << 10
RESULT_BYTES_MAX: Final = 256 << 10
_ATTEMPTS_MAX: Final = 4
_FRACTURES_MAX: Final = 3
"""After this many a worker takes over, which can fall back on a snapshot."""
_NEW_STATEMENTS_PER_S: Final = 20
_NEW_STATEMENTS_BURST: Final = PLAN_CACHE_SIZE
_PLAIN_EXTRA: Final = (
    b'{"warnings":[],"stats":{"writes_executed":%d,"writes_ignored":%d,"documents_scanned":%d,'
    b'"documents_looked_up":%d,"execution_time_s":%.6f,"memory_bytes_max":0}}'
)
"""The usual `QueryExtra`, as a template: building and encoding the model costs as much as reading a document."""
_OVER_BUDGET: Final = (
    NeedsWorker,
    InlineCostError,
    SliceExpired,
    NotAtomic,
    EngineError,
    RecursionError,
    LongReadError,
    RestartError,
    SpeculationLimitError,
)
_FOR_A_WORKER_TO_REPORT: Final = (QueryError, ThemisServerError, Conflict)
_SEED_BITS: Final = 128
_RANDOM: Final = SystemRandom()
"""Shared by all callers, so it must not be predictable."""

_encode: Final = msgspec.json.Encoder().encode
_log = get_logger(__name__).limited()

Barrier = Callable[[ReadSession, QueryRequest], Awaitable[bool]]
"""Runs a read barrier on the local replicas of a query's shards; returns whether all have passed it."""


class InlineExecutor:
    """Runs short queries. Event loop only."""

    def __init__(
        self, statements: StatementCache, sources: InlineSources, barrier: Barrier, time_slice: TimeSlice, clock: Clock
    ) -> None:
        self._statements = statements
        self._prepared = PreparedStatements(sources.gateway)
        self._sources = sources
        self._barrier = barrier
        self._time_slice = time_slice
        self._scheduler = InlineScheduler(time_slice)
        self._clock = clock
        self._new_statements = TokenBucket(_NEW_STATEMENTS_PER_S, _NEW_STATEMENTS_BURST, clock.monotonic_s())
        limits = sources.limits
        self._is_enabled = limits.inline_s > 0
        self._statistics = sources.gateway.statistics
        self._bytes_max = min(RESULT_BYTES_MAX, limits.batch_bytes_max, limits.row_bytes_max)
        select = partial(select_inline, time_slice) if limits.inline_s else None
        sources.gateway.routing.local_host.scatter_server.reader = LocalReader(
            partial(CachedCursor, sources.cache), select
        )

    def register(self, request: QueryRequest, rows: Rows | None) -> None:
        """Record that a worker has run a query; `rows` is None unless they fitted one batch."""
        if rows is not None and rows.can_run_inline and _may_run(request):
            self._statements.allow_inline(request)

    def history(self, request: QueryRequest) -> InlineScore | None:
        """Return how earlier attempts have ended; None if the query must not be attempted."""
        return self._statements.history(request) if self._is_enabled and _may_run(request) else None

    def admit(self, request: QueryRequest) -> InlineScore | None:
        """Like `history`, also for a statement that no worker has run. Planning those is limited to a rate."""
        is_new = self._is_enabled and _may_run(request) and self.history(request) is None
        if is_new and self._new_statements.try_take(self._clock.monotonic_s()):
            self._statements.allow_inline(request)
        return self.history(request)

    async def execute(
        self,
        request: QueryRequest,
        reads: ReadSession,
        history: InlineScore,
        committer: InlineCommitter | None = None,
        is_queued: bool = True,
    ) -> Rows | None:
        """Return the complete result; None if nothing was written and the query needs a worker.

        After a conflict it starts again with the same `committer`. Unless `is_queued`, it bypasses the scheduler.

        Raises:
            ThemisServerError: documents cannot be read, or the commit failed.
            FracturedRead: it must start again, in another session.
        """
        if not (history.score or committer or request.prefer_inline) and history.skip():
            return None
        deadline_s = self._clock.monotonic_s() + request.runtime_s
        committer = committer or InlineCommitter(self._sources.gateway, self._sources.check_document, request, reads)
        execution = InlineExecution(
            request,
            reads,
            history,
            committer,
            self._scheduler,
            is_queued,
            self._sources,
            self._prepared,
            self._time_slice,
            self._bytes_max,
        )
        reads.start_over()
        if history.needs_barrier:
            await reads.sync_local_replicas(request.fragment_shards)
        for _ in range(_ATTEMPTS_MAX):
            try:
                if reads.scatters and not request.fragment_shards:
                    attempt = await self._scattered_attempt(execution, deadline_s)
                else:
                    attempt = await self._local_attempt(execution, deadline_s)
            except ProbeError as failure:
                raise failure.error from None
            except NeedsFetch as missing:
                if await _prefetch(missing, reads, execution.prefetched):
                    continue
                break
            except BarrierRequired:
                history.needs_barrier = True
                if await self._barrier(reads, request):
                    continue
                return None
            except ViewOutdated:
                continue
            except NotDirectError:
                committer.allows_direct = False
                continue
            except NeedsSetup:
                if history.request_setup():
                    return None
                break
            except _OVER_BUDGET:
                break
            except _FOR_A_WORKER_TO_REPORT:
                return None
            except Exception as error:  # the message is omitted: it may contain bind parameters or document values
                _log.error(
                    "query.failed", trace="".join([*traceback.format_tb(error.__traceback__), repr(type(error))])
                )
                break
            if attempt.store.speculative and not await reads.confirm(attempt.store.speculative):
                continue
            if reads.reads_several:
                reads.provenance.stamps += attempt.store.stamps
                if request.reads_whole and reads.may_fracture and not reads.is_whole():
                    raise FracturedRead(reads)
            history.record_success(attempt.cost_s, attempt.is_long)
            if (
                attempt.cost_s >= RUNTIME_MIN_S
                and (own := self._statements.own_history(request, history)) is not history
            ):
                own.record_success(attempt.cost_s, attempt.is_long)
            if attempt.evaluation.commit is None and request.idempotency_key is None:
                return _rows(attempt, attempt.evaluation.json)
            committed = await committer.commit(attempt.evaluation, attempt.plan, attempt.run)
            if isinstance(committed, bytes):
                history.needs_barrier &= not isinstance(attempt.evaluation.commit, DirectWrite)
                return _rows(attempt, committed)
            if committed is Uncommitted.CONFLICTED:
                with closing(committer.transaction):
                    again = msgspec.structs.replace(request, runtime_s=deadline_s - self._clock.monotonic_s())
                    return (
                        await self.execute(again, reads, history, committer, is_queued) if again.runtime_s > 0 else None
                    )
            execution.prefetched.clear()
            execution.looked_up.clear()
            execution.read_points = None
            reads.start_over()
            if committed is Uncommitted.NEEDS_WORKER or self._clock.monotonic_s() >= deadline_s:
                return None
        self._statements.record_failure(request, history)
        return None

    async def _local_attempt(self, execution: InlineExecution, deadline_s: float) -> InlineAttempt:
        """Estimates cost as much as a short query. So repeat the last plan, unless it then reads far more."""
        history = execution.history
        last, now_ms = history.last_choices, execution.request.now_ms or self._clock.unix_ms()
        while True:
            attempt = self._attempt(execution, execution.store(), now_ms, last)
            try:
                await attempt.evaluate()
            except LookupRequiredError as required:
                await self._look_up(execution, required.collection, required.lookup)
            except PointsRequiredError as required:
                await self._read_points(execution, required, deadline_s)
            except NeedsWorker:
                last.space = None
                if not attempt.repeats_choices:
                    raise
            else:
                if last.space is not None:
                    history.record_reads(attempt.plan, attempt.store.budget.reads, is_repeated=attempt.repeats_choices)
                return attempt

    async def _look_up(self, execution: InlineExecution, collection: Collection, lookup: RoutedLookup) -> None:
        """Make a routed lookup for the next evaluation."""
        # With local replicas, one barrier for the node costs less than a request each for claim and holder.
        execution.history.needs_barrier |= lookup.route.is_unique and execution.reads.has_local_replicas
        if len(execution.looked_up) > ROUTED_LOOKUPS_MAX:
            raise NeedsWorker
        found = await self._sources.gateway.routed.lookup(execution.reads, collection, lookup)
        execution.looked_up[collection.id, lookup] = found
        if found is not None and lookup.route.is_unique:  # a write reads its document again
            execution.prefetched.update({(collection.id, uuid): stored for uuid, stored in found.pairs})

    async def _read_points(self, execution: InlineExecution, required: PointsRequiredError, deadline_s: float) -> None:
        """Read points for the next evaluation."""
        try:
            async with asyncio.timeout(deadline_s - self._clock.monotonic_s()):
                execution.read_points = await read_short(
                    self._sources.series, execution.request, execution.reads, required, execution.read_points or {}
                )
        except TimeoutError:
            raise NeedsWorker from None  # which reports that the time is up

    async def _scattered_attempt(self, execution: InlineExecution, deadline_s: float) -> InlineAttempt:
        """Every evaluation gets the same time and random numbers, so that it asks for what the last one lacked."""
        base, reads = execution.store(), execution.reads
        now_ms, seed = self._clock.unix_ms(), _RANDOM.getrandbits(_SEED_BITS)
        last = LastChoices()

        async def evaluate_on(scatter: ScatterStore) -> InlineAttempt:
            guesses = scatter.guesses
            while True:
                try:
                    return await self._attempt(execution, base, now_ms, last, scatter, seed).evaluate()
                except PointsRequiredError as required:
                    if scatter.guesses > guesses:  # its arguments may be wrong, so the missing probes come first
                        raise NeedsWorker from None
                    await self._read_points(execution, required, deadline_s)
                    base.read_points = execution.read_points

        try:
            async with asyncio.timeout(deadline_s - self._clock.monotonic_s()):
                return await evaluate_in_rounds(evaluate_on, base, reads, self._sources.gateway.routed)
        except TimeoutError:
            raise NeedsWorker from None  # which reports that the time is up

    def _attempt(
        self,
        execution: InlineExecution,
        store: InlineStore,
        now_ms: int,
        last: LastChoices,
        scatter: ScatterStore | None = None,
        seed: int = 0,
    ) -> InlineAttempt:
        request = execution.request
        run = Run(
            scatter or store,
            now_ms=now_ms,
            random=_RANDOM,
            fails_on_warning=request.fail_on_warning,
            warnings_max=request.max_warning_count,
            statistics=self._statistics.for_query(execution.reads.shard_map),
            checks_encodings=True,
            inline_store=store,
        )
        return InlineAttempt(execution, store, run, last, seed)


def _may_run(request: QueryRequest) -> bool:
    if request.explain or request.profile or len(request.params) > PARAMS_BYTES_MAX:
        return False
    if request.read_mode is ReadMode.SNAPSHOT or request.fractures >= _FRACTURES_MAX:
        return False
    if request.consistency.level == Level.SNAPSHOT:
        return request.is_in_read_only_transaction and request.idempotency_key is None
    return request.idempotency_key is None or not (request.transaction or request.fragment_shards)


async def _prefetch(missing: NeedsFetch, reads: ReadSession, prefetched: Prefetched) -> bool:
    """Fetch documents for the next attempt; return False if they are too large."""
    collection, uuids = missing.collection, missing.uuids
    found = await reads.fetch(collection, b"".join(uuids))
    prefetched.update({(collection.id, uuid): stored for uuid, stored in zip(uuids, found, strict=False)})
    return len(found) == len(uuids)


def _rows(attempt: InlineAttempt, json: bytes) -> Rows:
    run, stats, count = attempt.run, attempt.run.stats, attempt.evaluation.rows
    if run.warnings or stats.full_count is not None or stats.writes_cascaded:
        execution = QueryExecution(iter(()), run, stats, changes_data=False)
        extra = _encode(query_extra(execution, attempt.execution_s, 0))
    else:
        shows_work = run.wrap_store is None  # see `query_extra`
        extra = _PLAIN_EXTRA % (
            stats.writes_executed,
            stats.writes_ignored,
            shows_work and stats.documents_scanned,
            shows_work and stats.documents_looked_up,
            attempt.execution_s,
        )
    return Rows(
        json,
        count,
        False,
        extra,
        count,
        reads=attempt.plan.depends_on,
        pattern=attempt.plan.pattern,
        effects=run.effects,
        documents_read=stats.documents_read,
    )
