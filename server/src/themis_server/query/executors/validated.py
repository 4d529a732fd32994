"""Executes a statement whose reads are validated in a worker, which can start it again as often as that takes."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Any, Final

from themis_server.query.commit.retries import Conflict, RestartError
from themis_server.query.errors import Refusal, RefusedWriteError
from themis_server.query.execution.profiling import Profiler
from themis_server.query.executors.open_transaction import begin_planning, evaluate_statement, reporting_reads
from themis_server.query.executors.writes import WriteExecutor
from themis_server.query.planner.steps import Block
from themis_server.query.planning import Plan, Statement, plan_query
from themis_server.query.run import Run, Stats
from themis_server.query.vector_check import check_searches
from themis_server.query.writes.atomic import decode_rows
from themis_server.query.writes.context import copy_stats
from themis_server.query.writes.journal import Journal

_CONFLICTS_MAX: Final = 3
"""After these the client runs its transaction again, and can then make a reservation."""


def validated_rows(
    statement: Statement, run: Run, plan: Plan, profiler: Profiler | None, journal: Journal | None
) -> Iterator[Any]:
    """Yield the rows once all are computed; for an atomic statement, once it has committed."""
    recorder, first, conflicts = run.recorder, plan, 0
    assert recorder is not None
    with reporting_reads(run, statement.transaction):
        while True:
            try:
                rows = _attempt(statement, run, plan, profiler if plan is first else None, journal)
                break
            except RestartError:
                if plan.writes.exclusive:
                    recorder.store.commits.unlock()
            except Conflict:
                conflicts += 1
                if conflicts == _CONFLICTS_MAX or not recorder.store.commits.back_off():
                    detail = "documents kept changing while the statement read them; run the transaction again"
                    raise RefusedWriteError(Refusal("transaction_conflict", detail, {})) from None
            copy_stats(run.stats, Stats())
            run.warnings, run.warning_count = [], 0
            run.clear_shared()
            begin_planning(run)
            plan = plan_query(statement, run)
    yield from rows


def _attempt(
    statement: Statement, run: Run, plan: Plan, profiler: Profiler | None, journal: Journal | None
) -> Iterable[Any]:
    def compiler(block: Block) -> Callable[[], Iterator[Any]]:
        return partial(plan.compile_variant(block, profiler, run), run, statement.params)

    check_searches(run, plan.vector_searches, statement.params)
    if statement.transaction is None:
        return WriteExecutor(run, plan, compiler, journal).execute()
    program = compiler(plan.block)
    return decode_rows(evaluate_statement(plan, run, statement.transaction, lambda: list(program())))
