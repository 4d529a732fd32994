"""Executes a query that writes, under the first commit policy that can take it.

A query is one transaction: a small one, or else it starts again as a large one. With `in_batches` it is streamed
instead, if it is too large for a small one and its writes are independent, or if it needs their new revisions.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, partial
from typing import Any, Final

from themis_server.query.commit.retries import ContentionError, NotAtomic, with_retries
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.constraint_check.check import ConstraintCheck
from themis_server.query.errors import Number, QueryError, RefusedWriteError, ReplayedError, UnsupportedError
from themis_server.query.planner.steps import Block
from themis_server.query.planner.write_analysis import fans_out, modifications
from themis_server.query.planner.write_inputs import overwritten_inputs
from themis_server.query.planning import Plan
from themis_server.query.run import Run, Stats
from themis_server.query.values.randomness import SECRET_BITS
from themis_server.query.writes.atomic import AtomicPolicy, decode_rows
from themis_server.query.writes.context import Checkpoint, WriteContext, copy_stats
from themis_server.query.writes.journal import (
    Journal,
    Result,
    SupersededError,
    streamed_result,
    why_no_rows,
)
from themis_server.query.writes.large import LargePolicy
from themis_server.query.writes.missed_searches import report_escalated
from themis_server.query.writes.placeholders import with_revisions
from themis_server.query.writes.streamed import StreamedPolicy
from themis_server.query.writes.write_log import WriteLog

Compiler = Callable[[Block], Callable[[], Iterator[Any]]]
"""Given a variant of the query's plan, returns a function that evaluates it from the start."""

_PROGRESS_STEP_ROWS: Final = 1000
_PROGRESS_ROWS_MAX: Final = 50_000_000
"""Beyond this only documents that are read earn time, so that the limit still ends a loop like `FOR i IN 1..1e12`."""


def replay_result(journal: Journal, run: Run) -> Iterator[Any]:
    """Return the recorded rows of an earlier request with the same idempotency key, or raise its error."""
    result = journal.record.result
    assert result is not None
    run.is_replay, run.now_ms = True, journal.record.now_ms
    copy_stats(run.stats, result.stats)
    run.warnings = [(Number(number), detail) for number, detail in result.warnings]
    if result.error is not None:
        number, detail, at = result.error
        raise ReplayedError(Number(number), detail, at, result.stats.writes_executed, result.refusal)
    if result.rows is None:
        detail = (
            f"the query completed under this Idempotency-Key, but {why_no_rows(result)}. Read the written documents "
            "with another query"
        )
        raise ReplayedError(Number.RESOURCE_LIMIT, detail, None, result.stats.writes_executed)
    json = zlib.decompress(result.rows)
    if result.placeholder_prefix:
        json = with_revisions(json, result.placeholder_prefix, journal.recorded_versions())
    return iter(decode_rows(json))


class _InputProgress:
    """Renews the default time limit while a write collects its input, which may come from no collection.

    Each way of writing has its own. An evaluation that is repeated after a conflict earns nothing.
    """

    def __init__(self, store: WritingStore) -> None:
        self._store = store
        self._reported = 0

    def report(self, rows: int) -> None:
        """Record the number of rows so far."""
        if self._reported + _PROGRESS_STEP_ROWS <= rows <= _PROGRESS_ROWS_MAX:
            self._reported = rows
            self._store.commits.extend_time_limit(1)  # which leaves at least the whole limit


class WriteExecutor:
    """Executes one request for a write query."""

    def __init__(
        self,
        run: Run,
        plan: Plan,
        compiler: Compiler,
        journal: Journal | None,
        *,
        in_batches: bool = False,
    ) -> None:
        """The programs of the `compiler` evaluate the query in `run`."""
        self._run = run
        self._context = WriteContext(run, plan.writes)
        self._store = store = self._context.store
        self._in_batches = in_batches
        self._block = plan.default_block or plan.block
        """The plan for streaming, whose loops are in the order of the text."""
        self._changes = list(modifications(self._block))
        self._writes = writes = plan.writes
        self._compiler = compiler
        self._program = compiler(plan.block)
        self._journal = journal
        independent = None if writes.independent is None else writes.independent.collection
        self._log = WriteLog(store, journal, retains=writes.collections != {independent}, spill=run.spill)
        self._start = Checkpoint(run.random.getrandbits(SECRET_BITS), Stats(), list(run.warnings), len(run.warnings))

    def rows(self) -> Iterator[Any]:
        """Apply all writes, then yield the rows, so that abandoning the result cancels no write."""
        yield from self.execute()

    def execute(self) -> Iterable[Any]:
        """Apply all writes, and return the rows."""
        if self._writes.exclusive:
            self._store.commits.lock(self._writes.exclusive)
        if self._run.spill is not None:
            self._run.spill.only_removes = all([change.kind == "remove" for change in self._changes])
        journal = self._journal
        try:
            rows = iter(self._execute()) if journal is None else self._run_with_journal(journal)
        except NotAtomic as why:
            batches = (
                ""
                if self._run.recorder or self._in_batches
                else ", or set in_batches to commit each operation by itself"
            )
            detail = f"the query {why.reason}; nothing was written, so {why.remedy}{batches}"
            raise UnsupportedError(detail) from None
        if self._writes.exclusive:
            self._store.commits.unlock()
        return rows

    def _run_with_journal(self, journal: Journal) -> Iterator[Any]:
        while journal.record.result is None:
            if journal.is_owned_by_another:
                self._wait_for_owner(journal)
                continue
            try:
                return iter(self._execute_and_record(journal))
            except SupersededError:
                continue
        return replay_result(journal, self._run)

    def _wait_for_owner(self, journal: Journal) -> None:
        if not self._store.commits.back_off():
            raise QueryError(
                Number.LOCKED,
                "an earlier request with this Idempotency-Key writes in batches, and is still running or was "
                "interrupted; this request wrote nothing. Retry later, or check what was written",
            )
        journal.reload()

    def _execute_and_record(self, journal: Journal) -> Iterable[Any]:
        """Execute the query, and record the outcome in the journal before returning it."""
        run = self._run
        try:
            rows = self._execute()
        except QueryError as error:
            if journal.is_owner or not isinstance(error, ContentionError):  # otherwise a retry may succeed
                failure = int(error.number), error.detail, error.at
                refusal = error.refusal if isinstance(error, RefusedWriteError) else None
                journal.finish(Result(Stats(writes_executed=self._log.written), [], error=failure, refusal=refusal))
            raise
        if run.stats.writes_in_parts:  # otherwise the commit has recorded it
            journal.finish(streamed_result(run, rows))
        return rows

    def _execute(self) -> Iterable[Any]:
        # An owner was started again before its first write. No transaction could create the record any more.
        if self._journal is not None and self._journal.is_owner:
            return self._stream()
        try:
            return self._write_atomically(AtomicPolicy(self._context, lambda: list(self._evaluate(self._program))))
        except NotAtomic as error:
            why = error.with_traceback(None)  # which would retain the evaluation's rows
        if self._in_batches and self._has_independent_writes():
            return self._stream()
        if why.number is Number.RESOURCE_LIMIT:
            try:
                return self._write_atomically(LargePolicy(self._context, partial(self._evaluate, self._program)))
            except NotAtomic as error:
                why = error.with_traceback(None)
        if not self._in_batches or why.number is Number.RESOURCE_LIMIT:
            raise why
        return self._stream_for_revisions(why)

    def _has_independent_writes(self) -> bool:
        """Whether each row of the outermost loop writes one document, in an order that no constraint depends on."""
        self._count_input()
        return len(self._changes) == 1 and not fans_out(self._block) and self._check.allows_any_order()

    def _write_atomically(self, policy: AtomicPolicy) -> Iterable[Any]:
        self._count_input()
        try:
            return policy.execute(self._journal, lambda: self._check.find_offenders())
        finally:
            self._run.read_from(self._store)
            self._run.on_key_reads = None

    def _count_input(self) -> None:
        """Let the input of the next evaluation earn time, unless it may be that of a runaway join."""
        if self._run.spill is not None and not fans_out(self._block):
            self._run.on_write_input = _InputProgress(self._store).report

    def _evaluate(self, program: Callable[[], Iterator[Any]]) -> Iterator[Any]:
        self._start.restore(self._run)
        return program()

    @cached_property
    def _check(self) -> ConstraintCheck:
        return ConstraintCheck(self._context, self._changes, partial(self._evaluate, self._compiler(self._block)))

    def _stream_for_revisions(self, why: NotAtomic) -> Iterable[Any]:
        """Commit each operation before the next one, which then has its revisions."""
        if any([earlier.kind == "remove" for _, earlier in overwritten_inputs(self._block)]):
            raise UnsupportedError(
                f"the query moves data, which it can only do in transactions, but {why.reason}; nothing was written, "
                f"so {why.remedy}"
            )
        self._count_input()
        self._check.dry_run()
        return self._stream()

    def _stream(self) -> Iterable[Any]:
        self._count_input()
        policy = StreamedPolicy(self._context, self._compiler(self._block), self._start, self._log)
        rows = with_retries(self._store, policy.attempt)
        self._run.stats.writes_in_parts = True
        report_escalated(self._context)
        return rows
