"""Entry points of the query engine: execute or explain a statement against a store."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from random import Random
from typing import Any, Final, cast

import msgspec

from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.cost.plan_estimates import estimate_scans
from themis_server.query.distributed.search_tasks import TASK_TEXT, run_task
from themis_server.query.distributed.searches import ClusterSearch
from themis_server.query.distributed.short_reads import may_be_short, short_or_split
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.profiling import Profiler
from themis_server.query.executors.open_transaction import record_reads, reporting_reads
from themis_server.query.executors.validated import validated_rows
from themis_server.query.executors.writes import WriteExecutor, replay_result
from themis_server.query.explain import ExplainedStep, explain_steps, format_plan, number_steps
from themis_server.query.index_advisor import IndexSuggestion, suggest_indexes
from themis_server.query.optimizer import searchable_collections
from themis_server.query.parameterization import parameterize
from themis_server.query.parser import parse
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.planner.steps import Block
from themis_server.query.planning import CACHED_CHARACTERS_MAX, Plan, Statement, plan_query
from themis_server.query.policies.compiled import with_auth
from themis_server.query.policies.store import is_filtered, restrict
from themis_server.query.routing import PredictedRouting, ShardedStore, targets_of
from themis_server.query.routing_advisor import RoutingSuggestion, suggest_routing
from themis_server.query.row_shape import RowShape, shape_of
from themis_server.query.run import Run, Stats
from themis_server.query.scatter.probes import ProbingStore
from themis_server.query.scatter.store import ScatterStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.statistics import StatisticsSource
from themis_server.query.store import Store
from themis_server.query.vector_check import check_searches, checked_rows
from themis_server.query.writes.journal import SEED_BITS, Journal, describe_request
from themis_server.query.writes.search_warnings import IN_SNAPSHOT, warn_of_scan

__all__ = ["Explanation", "QueryExecution", "Statement", "Stats", "execute_query", "explain"]

_PROBE_CACHE_BYTES: Final = 64 << 20
_PROBE_CACHE_SHARE: Final = 8
"""The results of probes get at most this fraction of the memory limit."""


class QueryExecution:
    """A running query. Rows are produced lazily, and msgspec can encode each as JSON.

    Iterating `rows` may raise `QueryError`. The warnings in `run` and the counters in `stats` grow until `rows` ends.
    """

    def __init__(
        self,
        rows: Iterator[Any],
        run: Run,
        stats: Stats,
        *,
        changes_data: bool,
        can_inline: bool = False,
        reads: tuple[int, ...] | None = None,
        explain: Callable[[], Explanation] | None = None,
        pattern: AccessPattern = AccessPattern.SET,
        reads_several: bool = True,
    ) -> None:
        self.reads_several = reads_several
        self.pattern = pattern
        self.rows = rows
        self.run = run
        self.stats = stats
        self.changes_data = changes_data
        """Whether the query writes. If so, all writes complete before the first row."""
        self.can_inline = can_inline
        """Whether it can be interrupted, and so may run on the node's event loop."""
        self.reads = reads
        """Ids of the collections that fully determine the result; None if it is not deterministic."""
        self.explain = explain
        """Returns the plan with each step's statistics so far. Set only when profiling."""


class Explanation(msgspec.Struct):
    """The result of EXPLAIN: the plan as text and as steps, the rules applied, and the collections used.

    `warnings` are (number, message) pairs.
    """

    text: str
    steps: list[ExplainedStep]
    rules: list[str]
    read: list[str]
    written: list[str]
    warnings: list[tuple[int, str]]
    routing: PredictedRouting | None = None
    suggested_indexes: list[IndexSuggestion] = []
    row_shape: RowShape | None = None
    suggested_routing: RoutingSuggestion | None = None


def execute_query(
    statement: Statement, store: Store, *, now_ms: int, random: Random, spill: SpillSpace | None = None
) -> QueryExecution:
    """Plan a query and start it; raises `QueryError`."""
    run = _new_run(statement, store, now_ms, random, spill)
    if statement.is_fragment and statement.text == TASK_TEXT:
        return QueryExecution(run_task(run, statement.params), run, run.stats, changes_data=False)
    journal = _open_journal(statement, run)
    if journal is not None and journal.record.result is not None:
        return QueryExecution(replay_result(journal, run), run, run.stats, changes_data=True)
    given, statement = statement, _with_auth(statement, run)
    if statement.validates_reads:
        record_reads(run, statement.transaction)
    if statement.parameterizes:
        statement = _parameterized(statement, run)
    with reporting_reads(run, statement.transaction):
        plan = plan_query(statement, run)
    if statement.validates_reads and plan.writes.allows_phantoms:
        statement = msgspec.structs.replace(given, validates_reads=False)
        return execute_query(statement, store, now_ms=now_ms, random=random, spill=spill)
    if statement.is_snapshot and not statement.is_fragment:
        for collection in searchable_collections(plan.block):
            warn_of_scan(run, IN_SNAPSHOT, collection, run.unrestricted.count(collection))
    profiler = Profiler(number_steps(plan.block)) if statement.profile else None

    def compiler(block: Block) -> Callable[[], Iterator[Any]]:
        return partial(plan.compile_variant(block, profiler, run), run, statement.params)

    def read() -> Iterator[Any]:
        if statement.scatters and profiler is None and may_be_short(plan.block):
            return short_or_split(statement, run, compiler(plan.block))
        return compiler(plan.block)()

    changes_data = bool(plan.writes.collections)
    if statement.validates_reads:
        rows = validated_rows(statement, run, plan, profiler, journal)
    elif changes_data:
        check_searches(run, plan.vector_searches, statement.params)
        rows = WriteExecutor(run, plan, compiler, journal, in_batches=statement.in_batches).rows()
    elif plan.vector_searches:
        rows = checked_rows(read, run, plan.vector_searches, statement.params)
    else:
        rows = read()
    if profiler is not None:
        explain_profile = _explainer(statement, plan, run, store, profiler)
        return QueryExecution(
            rows,
            run,
            run.stats,
            changes_data=changes_data,
            explain=explain_profile,
            pattern=plan.pattern,
            reads_several=plan.reads_several,
        )
    return QueryExecution(
        rows,
        run,
        run.stats,
        changes_data=changes_data,
        can_inline=plan.can_inline,
        reads=plan.depends_on,
        pattern=plan.pattern,
        reads_several=plan.reads_several,
    )


def _parameterized(statement: Statement, run: Run) -> Statement:
    """Return a statement with bind parameters for its literals, if it is so simple that their values cannot matter."""
    text, params = parameterize(statement.text, statement.params)
    if text is statement.text or len(text) > CACHED_CHARACTERS_MAX:
        return statement
    generic = msgspec.structs.replace(statement, text=text, params=params)
    try:
        plan = plan_query(generic, run.for_planning())
    except QueryError:
        return statement  # planning it reports the error at its own position
    return generic if plan.is_simple else statement


def _open_journal(statement: Statement, run: Run) -> Journal | None:
    """Return the journal for the statement's idempotency key. Options may differ between retries."""
    if statement.idempotency_key is None:
        return None
    request = describe_request(run.store.namespace, statement.text, statement.params)
    request_id = statement.request_id or run.random.getrandbits(SEED_BITS)
    return Journal(
        cast("WritingStore", run.unrestricted),
        statement.idempotency_key,
        request,
        request_id=request_id,
        now_ms=run.now_ms,
    )


def explain(
    statement: Statement, store: Store, *, now_ms: int, random: Random, spill: SpillSpace | None = None
) -> Explanation:
    """Return the plan of a query. With `statement.profile`, also run it and count the rows of each step.

    Raises:
        QueryError: the query is invalid, or it is profiled and writes.
    """
    run = _new_run(statement, store, now_ms, random, spill)
    statement = _with_auth(statement, run)
    plan = plan_query(statement, run)
    if not statement.profile:
        return _explainer(statement, plan, run, store, None)()
    if plan.writes.collections:
        raise QueryError(Number.BAD_PARAMETER, "cannot profile a query that writes; explain it without profile")
    profiler = None if statement.warm_up else Profiler(number_steps(plan.block))
    program = plan.compile_variant(plan.block, profiler, run)
    for _ in program(run, statement.params):
        pass
    return _explainer(statement, plan, run, store, profiler)()


def _new_run(statement: Statement, store: Store, now_ms: int, random: Random, spill: SpillSpace | None) -> Run:
    statistics = store.statistics if isinstance(store, StatisticsSource) else None
    search = None
    if statement.scatters:
        assert isinstance(store, ProbingStore)
        room = _PROBE_CACHE_BYTES if spill is None else spill.memory_bytes_max // _PROBE_CACHE_SHARE
        if store.fragment_count > 1 and not statement.is_snapshot:
            search = ClusterSearch(store)
        store = ScatterStore(store, store.probe, min(room, _PROBE_CACHE_BYTES), search=search)
    run = Run(
        store,
        now_ms=now_ms,
        random=random,
        fails_on_warning=statement.fail_on_warning,
        warnings_max=statement.max_warning_count,
        spill=spill,
        statistics=statistics,
        checks_encodings=True,
    )
    if search is not None:
        search.stats = run.stats
    if statement.only_advises:
        run.restrictions = statement.restrictions
    elif statement.restrictions is not None:
        restrict(run, statement.restrictions)
    return run


def _with_auth(statement: Statement, run: Run) -> Statement:
    if run.restrictions is None:
        return statement
    return msgspec.structs.replace(statement, params=with_auth(statement.params, run.restrictions))


def _explainer(
    statement: Statement, plan: Plan, run: Run, store: Store, profiler: Profiler | None
) -> Callable[[], Explanation]:
    """Return a function that explains a plan, with its measurements so far."""
    if run.wrap_store is not None and any([is_filtered(run, one) for one in plan.collections.values() if one]):
        # Estimates and advice go by hidden data. The node needs only to know whether the statement writes.
        return partial(Explanation, "", [], [], plan.read, sorted(plan.writes.collections), [])
    is_shown = not (statement.is_fragment or statement.warm_up)
    suggested = suggest_indexes(statement, run) if is_shown else []
    estimates = estimate_scans(plan.block, run, statement.params) if is_shown else {}
    has_shape = is_shown and not statement.is_script
    shape = shape_of(parse(statement.text), statement.params, [*plan.collections]) if has_shape else None

    def explanation() -> Explanation:
        count, routing, remedy = store.count, None, None
        if isinstance(store, ShardedStore):
            targets = targets_of(plan.block, run, statement.params)
            count, routing = store.estimate_count, store.predict_routing(plan.pattern, targets)
            remedy = suggest_routing(statement, run, store, routing) if is_shown else None
        steps = explain_steps(plan.block, count, estimates, profiler, reads_used_attributes=plan.reads_used_attributes)
        warnings = [(int(number), detail) for number, detail in run.warnings]
        text, written = format_plan(steps, routing, suggested, remedy), sorted(plan.writes.collections)
        return Explanation(text, steps, plan.rules, plan.read, written, warnings, routing, suggested, shape, remedy)

    return explanation
