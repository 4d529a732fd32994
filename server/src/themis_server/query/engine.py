"""The door of the package: a question in, rows out."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from random import Random
from typing import Any

import msgspec

from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.journal import Journal
from themis_server.query.execution.profiling import Profiler
from themis_server.query.explain import ExplainedStep, explain_steps, format_plan, number_steps
from themis_server.query.planning import Plan, Statement, plan_query
from themis_server.query.run import Run, Stats
from themis_server.query.store import Store, WritingStore
from themis_server.query.vector_check import check_searches, checked_rows
from themis_server.query.write_executor import SEED_BITS, WriteExecutor, replay_result

__all__ = ["Explanation", "QueryExecution", "Statement", "Stats", "execute_query", "explain"]


class QueryExecution:
    """A query that runs: its rows come as they are taken, each something that msgspec encodes as JSON.

    `rows` raises `QueryError`; `run` has the warnings, `stats` what was done, and both grow until the rows have ended.
    """

    def __init__(
        self,
        rows: Iterator[Any],
        run: Run,
        stats: Stats,
        *,
        changes_data: bool,
        is_brief: bool = False,
        reads: tuple[int, ...] | None = None,
        explain: Callable[[], Explanation] | None = None,
    ) -> None:
        self.rows = rows
        self.run = run
        self.stats = stats
        self.changes_data = changes_data
        """Whether it writes: then the first row comes when everything is written."""
        self.can_inline = is_brief
        """Whether it is done so soon that a node may run it itself, whatever the values of its parameters."""
        self.reads = reads
        """The ids of the collections that the rows follow from, and nothing else; None if they may differ next time."""
        self.explain = explain
        """Returns the plan with what each step has done so far, if that is measured."""


class Explanation(msgspec.Struct):
    """How a query is carried out: its steps as text and as values, the rules that made it, the collections it uses.

    `warnings` are numbers with texts.
    """

    text: str
    steps: list[ExplainedStep]
    rules: list[str]
    read: list[str]
    written: list[str]
    warnings: list[tuple[int, str]]


def execute_query(question: Statement, store: Store, *, now_ms: int, random: Random) -> QueryExecution:
    """Plan a query and begin it; raises `QueryError`."""
    run = _run_of(question, store, now_ms, random)
    journal = _journal_of(question, run)
    if journal is not None and journal.record.result is not None:
        return QueryExecution(replay_result(journal.record.result, run), run, run.stats, changes_data=True)
    plan = plan_query(question, run)
    measures = Profiler(number_steps(plan.block)) if question.profile else None
    program = partial(plan.program if measures is None else plan.profiled_program(measures), run, question.params)
    changes_data = bool(plan.writes.collections)
    if changes_data:
        check_searches(run, plan.vector_searches, question.params)
        rows = _written(plan, run, program, journal)
    elif plan.vector_searches:
        rows = checked_rows(program, run, plan.vector_searches, question.params)
    else:
        rows = program()
    if measures is not None:
        told = partial(_explanation, plan, run, measures)
        return QueryExecution(rows, run, run.stats, changes_data=changes_data, explain=told)
    return QueryExecution(
        rows,
        run,
        run.stats,
        changes_data=changes_data,
        is_brief=plan.can_inline,
        reads=plan.depends_on,
    )


def _journal_of(question: Statement, run: Run) -> Journal | None:
    """Return the journal of a question's idempotency key. Options may differ from one request to the next."""
    if question.idempotency_key is None:
        return None
    assert isinstance(run.store, WritingStore)
    request = msgspec.json.encode([run.store.namespace, question.text, question.params], order="sorted")
    seed = run.random.getrandbits(SEED_BITS)
    return Journal(run.store, question.idempotency_key, request, seed=seed, now_ms=run.now_ms)


def _written(plan: Plan, run: Run, program: Callable[[], Iterator[Any]], journal: Journal | None) -> Iterator[Any]:
    assert isinstance(run.store, WritingStore)
    yield from WriteExecutor(run, run.store, plan.writes, program, journal).rows()


def explain(question: Statement, store: Store, *, now_ms: int, random: Random) -> Explanation:
    """Return how a query would be carried out; with `question.profile` it is, and its rows are counted.

    Raises:
        QueryError: it cannot be carried out, or it is to be measured and changes data.
    """
    run = _run_of(question, store, now_ms, random)
    plan = plan_query(question, run)
    if not question.profile:
        return _explanation(plan, run, None)
    if plan.writes.collections:
        raise QueryError(
            Number.BAD_PARAMETER, "a query that changes data is not run to explain it: ask without profile"
        )
    measures = None if question.warm_up else Profiler(number_steps(plan.block))
    program = plan.program if measures is None else plan.profiled_program(measures)
    for _ in program(run, question.params):
        pass
    return _explanation(plan, run, measures)


def _run_of(question: Statement, store: Store, now_ms: int, random: Random) -> Run:
    return Run(
        store,
        now_ms=now_ms,
        random=random,
        fails_on_warning=question.fail_on_warning,
        warnings_max=question.max_warning_count,
    )


def _explanation(plan: Plan, run: Run, measures: Profiler | None) -> Explanation:
    steps = explain_steps(plan.block, run.store, measures)
    warnings = [(int(number), detail) for number, detail in run.warnings]
    return Explanation(format_plan(steps), steps, plan.rules, plan.read, sorted(plan.writes.collections), warnings)
