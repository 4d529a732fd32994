"""One evaluation of an inline query: in one time slice, or in several for a script that yields between statements."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from time import monotonic
from typing import Any, Final

import msgspec

from themis_server.coordinator.inline.commit import InlineCommitter
from themis_server.coordinator.inline.points import ReadPages
from themis_server.coordinator.inline.prepared import PreparedStatements
from themis_server.coordinator.inline.reader import ReadBudget
from themis_server.coordinator.inline.scheduler import InlineScheduler
from themis_server.coordinator.inline.statements import InlineScore
from themis_server.coordinator.inline.store import InlineSources, InlineStore, Prefetched, ViewOutdated
from themis_server.coordinator.inline.time_slice import TimeSlice
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.result_cache import RUNTIME_MIN_S
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.cost.choices import LastChoices
from themis_server.query.distributed.search_tasks import TASK_PLAN, TASK_TEXT
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.executors.open_transaction import record_reads
from themis_server.query.inline_engine import Evaluation, Suspension, evaluate
from themis_server.query.planning import Plan
from themis_server.query.policies.store import restrict
from themis_server.query.run import Run
from themis_server.query.values.randomness import SecretRandom
from themis_server.storage.exact_json import decode_object

_TRANSACTION_SLICES: Final = 3
"""For an atomic statement, or one of a transaction: conflicts would build up while a worker starts it again."""
_OVERTIME_SLICES: Final = 3
_USUAL_OVERTIME_SLICES: Final = 1
"""A statement that usually needs more belongs in a worker, where it delays no other."""
_YIELD_AFTER_SLICES: Final = 2
"""Most scripts end sooner. One that yields is more likely to conflict."""
_YIELDS_MAX: Final = 8


class InlineExecution(msgspec.Struct):
    """What the attempts of one request share."""

    request: QueryRequest
    reads: ReadSession
    history: InlineScore
    committer: InlineCommitter
    scheduler: InlineScheduler
    is_queued: bool
    """False: it never waits for the scheduler."""
    sources: InlineSources
    prepared: PreparedStatements
    time_slice: TimeSlice
    result_bytes_max: int
    prefetched: Prefetched = {}
    looked_up: dict[tuple[int, RoutedLookup], RoutedMatches | None] = {}
    read_points: ReadPages | None = None

    def store(self) -> InlineStore:
        """Return a store with a new read budget."""
        request = self.request
        return InlineStore(
            request.namespace,
            self.sources,
            request,
            self.reads,
            self.prefetched,
            ReadBudget(self.time_slice),
            self.committer,
            self.history.needs_barrier,
            self.looked_up,
            self.read_points,
        )


class InlineAttempt:
    """An evaluation, which has no effect."""

    plan: Plan
    evaluation: Evaluation
    execution_s = 0.0
    cost_s = 0.0
    """Without waits for a core, if it took long: on a busy node they would make every result seem worth caching."""
    is_long = False
    """Whether it has blocked the event loop for longer than a statement should as a rule."""
    repeats_choices = False
    """Whether it has reused the last plan without estimates, under a tighter read budget."""
    _resume: Callable[[], Evaluation] | None = None
    """Set while a script is suspended."""
    _yields = 0
    _generation = 0

    def __init__(self, execution: InlineExecution, store: InlineStore, run: Run, last: LastChoices, seed: int) -> None:
        self._execution = execution
        self.store = store
        self.run = run
        self._last = last
        self._seed = seed

    async def evaluate(self) -> InlineAttempt:
        """Compute all rows; raises what the query or its store does, or `SliceExpired`."""
        execution = self._execution
        scheduler = execution.scheduler
        try:
            # The members of a batch share their requests to other nodes, so one that makes any stays with it.
            if not execution.is_queued or (scheduler.open_batch() and self.run.scatter is None):
                with execution.time_slice:
                    self._step()
                if self.store.speculative:
                    await scheduler.submit(execution.request.namespace, lambda: None)
            else:
                await scheduler.submit(execution.request.namespace, self._step)
            while self._resume:
                await scheduler.submit(execution.request.namespace, self._step)
        finally:
            if self._resume:
                self._close()
        return self

    def _step(self) -> None:
        """Evaluate for one time slice."""
        execution, store, run, resume = self._execution, self.store, self.run, self._resume
        request, time_slice = execution.request, execution.time_slice
        slices = _TRANSACTION_SLICES if request.validates_reads else 1
        self._resume = None
        try:
            time_slice.begin(slices, _OVERTIME_SLICES if execution.history.score else _USUAL_OVERTIME_SLICES)
            if resume is None:
                params = self._prepare()
            elif self._generation != execution.sources.gateway.catalog_sync.catalog.generation:
                raise ViewOutdated
            time_slice.start_counting()
            started_s = monotonic()
            self.evaluation = (
                resume()
                if resume
                else evaluate(
                    self.plan,
                    run,
                    params,
                    rows_max=request.rows_max,
                    bytes_max=execution.result_bytes_max,
                    admits_direct=execution.committer.admits,
                    expects_taken_keys=execution.committer.has_met_taken_key,
                    transaction=request.transaction,
                )
            )
            time_slice.is_active = False
            store.stamp_view()
        except Suspension as suspension:
            self._resume, self._generation = (
                suspension.resume,
                execution.sources.gateway.catalog_sync.catalog.generation,
            )
            store.suspend()
        finally:
            time_slice.is_active = False
            if self._resume is None:
                self._close()
        self.execution_s += (cost_s := monotonic() - started_s)
        if cost_s >= RUNTIME_MIN_S:
            cost_s = time_slice.counted_s()
            self.is_long |= cost_s > (slices + _USUAL_OVERTIME_SLICES) * time_slice.length_s
        self.cost_s += cost_s

    def _close(self) -> None:
        self.run.should_yield = None  # a reference cycle
        self.store.close()

    def _prepare(self) -> Mapping[str, Any]:
        """Choose the plan, and return its bind parameters."""
        execution, store, run = self._execution, self.store, self.run
        request = execution.request
        # Nothing is awaited from here to the last name that it resolves, or else the catalog is compared.
        restrictions = execution.reads.restrictions = execution.sources.gateway.access.restrictions(request.principal)
        if restrictions is not None:
            restrict(run, restrictions)
        if request.fragment_shards and request.text == TASK_TEXT:
            if request.transaction is not None:
                raise NeedsWorker  # a task reports no reads, which a statement of a transaction does here
            self.plan = TASK_PLAN
            return decode_object(request.params)
        if self._last.space is not None and run.scatter is None:
            self.repeats_choices, store.budget.reads_max = True, execution.history.reads_max
        if request.validates_reads:
            record_reads(run, request.transaction)
        plan, params = execution.prepared.bind(request, execution.reads, store, run, self._last)
        if not plan.can_inline or (request.validates_reads and plan.writes.allows_phantoms):
            raise NeedsWorker
        if plan.reads_several:
            if run.scatter is not None and store.reads_one_state:
                raise NeedsWorker  # each round of probes would see another state
            store.reads_several = True
            execution.reads.reads_several = request.is_stamped or request.reads_whole
        if self._seed and plan.depends_on is None:
            run.random = run.key_random = SecretRandom(self._seed)
        if request.is_script and execution.is_queued:
            run.should_yield = self._should_yield
        self.plan = plan
        return params

    def _should_yield(self) -> bool:
        if self._yields == _YIELDS_MAX or not self._execution.time_slice.try_renew(_YIELD_AFTER_SLICES):
            return False
        self._yields += 1
        return True
