"""Evaluates a query without waiting and without effect: writes are returned, not made."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from itertools import chain
from typing import Any

import msgspec

from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.execution.direct_write import DirectWrite, NotDirectError, staged_writes
from themis_server.query.execution.scripts import SUSPENDED
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.executors.open_transaction import evaluate_statement
from themis_server.query.planner.steps import Modify
from themis_server.query.planning import Plan
from themis_server.query.run import Run
from themis_server.query.vector_check import check_searches, checked_rows
from themis_server.query.writes.atomic import AtomicPolicy, PendingCommit, encode_rows
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.tracking_store import begin_evaluation


class Evaluation(msgspec.Struct):
    """The rows of a query as comma-separated JSON, and the commit that they depend on, if any."""

    json: bytes
    rows: int
    commit: PendingCommit | DirectWrite | None = None


class Suspension(Exception):
    """A script has yielded between two statements."""

    resume: Callable[[], Evaluation]
    """Continues it, and may raise this again."""


def evaluate(
    plan: Plan,
    run: Run,
    params: Mapping[str, Any],
    *,
    rows_max: int,
    bytes_max: int,
    admits_direct: Callable[[Modify], bool] = lambda _: False,
    expects_taken_keys: bool = False,
    transaction: OpenTransaction | None = None,
) -> Evaluation:
    """Compute all rows; raises `NeedsWorker` if there are too many, or whatever the query raises.

    A write that is planned as direct takes that path if `admits_direct` agrees; it may raise `NotDirectError`.
    With `Run.should_yield`, it may raise `Suspension`.
    """
    if transaction is not None or plan.writes.collections:
        return _stage(plan, run, params, rows_max, bytes_max, admits_direct, expects_taken_keys, transaction)
    if plan.vector_searches:
        run.should_yield = None  # the check consumes the rows
        rows = checked_rows(partial(plan.program, run, params), run, plan.vector_searches, params)
    elif run.should_yield:
        return _read_script(plan.program(run, params), rows_max, bytes_max)
    else:
        rows = plan.program(run, params)
    encoded = _encode(rows, rows_max, bytes_max)
    return Evaluation(b",".join(encoded), len(encoded))


def _read_script(program: Iterator[Any], rows_max: int, bytes_max: int) -> Evaluation:
    try:
        encoded = _encode(_continued(program), rows_max, bytes_max)
    except Suspension as suspension:
        suspension.resume = partial(_read_script, program, rows_max, bytes_max)
        raise
    return Evaluation(b",".join(encoded), len(encoded))


def _continued(program: Iterator[Any]) -> Iterator[Any]:
    """Run the statements of a script, and return its rows; raises `Suspension`."""
    for first in program:
        if first is SUSPENDED:
            raise Suspension
        return chain([first], program)
    return program


def _stage(
    plan: Plan,
    run: Run,
    params: Mapping[str, Any],
    rows_max: int,
    bytes_max: int,
    admits_direct: Callable[[Modify], bool],
    expects_taken_keys: bool,
    transaction: OpenTransaction | None,
) -> Evaluation:
    encoded: list[bytes] = []
    program: Iterator[Any] | None = None

    def evaluate_rows() -> list[Any]:
        nonlocal program
        if run.should_yield:
            rows = _continued(program := program or plan.program(run, params))
        else:
            rows = plan.program(run, params)
        encoded.extend(_encode(rows, rows_max, bytes_max))
        return list(map(msgspec.Raw, encoded))

    if transaction is not None:
        check_searches(run, plan.vector_searches, params)
        return Evaluation(evaluate_statement(plan, run, transaction, evaluate_rows)[1:-1], len(encoded))
    for step in () if plan.writes.computes_with_revisions else plan.block.steps:
        if isinstance(step, Modify) and step.is_direct and admits_direct(step):
            if run.recorder is not None:
                begin_evaluation(run, run.recorder.store, run.recorder, None)
            encoded = _encode(plan.program(run, params), rows_max, bytes_max)
            if run.recorder is not None and run.recorder.reads():
                raise NotDirectError
            return Evaluation(b",".join(encoded), len(encoded), *staged_writes(run))
    if plan.writes.exclusive:
        raise NeedsWorker
    context = WriteContext(run, plan.writes)
    context.findings.has_conflicted = expects_taken_keys
    policy = AtomicPolicy(context, evaluate_rows)
    check_searches(run, plan.vector_searches, params)
    return _staged(policy.stage, policy, encoded)


def _staged(step: Callable[[], PendingCommit], policy: AtomicPolicy, encoded: list[bytes]) -> Evaluation:
    try:
        staged = step()
    except Suspension as suspension:
        suspension.resume = partial(_staged, policy.resume, policy, encoded)
        raise
    return Evaluation(staged.rows[1:-1], len(encoded), staged if staged.commit.writes or staged.commit.reads else None)


def _encode(rows: Iterable[Any], rows_max: int, room: int) -> list[bytes]:
    encoded = []
    for row in map(encode_rows, rows):
        encoded.append(row)
        room -= len(row)
        if room <= 0 or len(encoded) > rows_max:
            raise NeedsWorker
    return encoded
