"""Executes a query that writes, under the first commit policy that can take it.

A query is one transaction: a small one, or else it starts again as a large one. With `in_batches` it writes in parts
instead: staged, or streamed if its writes do not depend on each other or if it needs their revisions.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Any

from themis_server.query.commit.retries import ContentionError, NotAtomic, with_retries
from themis_server.query.errors import Number, QueryError, RefusedWriteError, ReplayedError, UnsupportedError
from themis_server.query.executors.input_progress import InputProgress
from themis_server.query.parts.executor import Compiler, StagedPolicy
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
        self._not_atomic: NotAtomic | None = None
        """Why a small transaction cannot take the query, once that is known."""
        self._run = run
        self._context = WriteContext(run, plan.writes)
        self._store = store = self._context.store
        self._in_batches = in_batches or store.transaction_limits is None
        self._block = plan.default_block or plan.block
        """The plan for writing in parts, whose source rows are those of the loop that is written first."""
        self._writes = writes = plan.writes
        self._compiler = compiler
        self._program = compiler(plan.block)
        self._parts: StagedPolicy | None = None
        self._journal = journal
        independent = None if writes.independent is None else writes.independent.collection
        retains = writes.collections != {independent} or journal is not None
        self._log = WriteLog(store, journal, retains=retains, independent=independent, spill=run.spill)
        self._start = Checkpoint(run.random.getrandbits(SECRET_BITS), Stats(), list(run.warnings), len(run.warnings))

    def rows(self) -> Iterator[Any]:
        """Apply all writes, then yield the rows, so that abandoning the result cancels no write."""
        yield from self.execute()

    def execute(self) -> Iterable[Any]:
        """Apply all writes, and return the rows."""
        if self._writes.exclusive:
            self._store.commits.lock(self._writes.exclusive)
        if self._run.spill is not None:
            self._run.spill.only_removes = all([change.kind == "remove" for change in modifications(self._block)])
        journal = self._journal
        try:
            rows = iter(self._execute()) if journal is None else self._run_with_journal(journal)
        except NotAtomic as why:
            batches = "" if self._run.recorder else ", or set in_batches to commit each operation by itself"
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
            self._start, self._run.now_ms = self._start._replace(seed=journal.random_seed), journal.record.now_ms
            try:
                return iter(self._execute_and_record(journal))
            except SupersededError:
                continue
        return replay_result(journal, self._run)

    def _wait_for_owner(self, journal: Journal) -> None:
        if not self._store.commits.back_off():
            raise QueryError(
                Number.LOCKED,
                "an earlier request with this Idempotency-Key is still running or was interrupted, and is too large to "
                "resume; this request wrote nothing. Retry later, or check what was written",
            )
        journal.reload()

    def _execute_and_record(self, journal: Journal) -> Iterable[Any]:
        """Execute the query, and record the outcome in the journal before returning it."""
        run = self._run
        try:
            rows = self._execute()
        except QueryError as error:
            if not isinstance(error, ContentionError):  # a retry may succeed
                failure = int(error.number), error.detail, error.at
                refusal = error.refusal if isinstance(error, RefusedWriteError) else None
                written = self._log.written + (0 if self._parts is None else self._parts.written)
                journal.finish(Result(Stats(writes_executed=written), [], error=failure, refusal=refusal))
            raise
        if run.stats.writes_in_parts:  # otherwise the commit has recorded it
            journal.finish(streamed_result(run, rows))
        return rows

    def _execute(self) -> Iterable[Any]:
        """Write atomically, unless the query is too large for a small transaction and has asked for batches."""
        run = self._run
        if self._journal is not None and self._journal.is_begun:
            resumed = NotAtomic(Number.RESOURCE_LIMIT, "resumed an earlier request that wrote in batches", "")
            self._not_atomic = self._not_atomic or resumed
        if self._not_atomic is None:
            try:
                return self._write_atomically(AtomicPolicy(self._context, lambda: list(self._evaluate(self._program))))
            except NotAtomic as why:
                if not self._in_batches and why.number is not Number.RESOURCE_LIMIT:
                    raise
                self._not_atomic = why.with_traceback(None)  # which would retain the evaluation's rows
        if not (self._in_batches or (self._journal is not None and self._journal.is_begun)):
            return self._write_atomically(LargePolicy(self._context, partial(self._evaluate, self._program)))
        rows = self._write_in_parts(self._not_atomic)
        run.stats.writes_in_parts = True
        report_escalated(self._context)
        return rows

    def _write_atomically(self, policy: AtomicPolicy) -> Iterable[Any]:
        self._count_input()
        try:
            return policy.execute(self._journal, lambda: self._staging().find_offenders())
        finally:
            self._run.read_from(self._store)
            self._run.on_key_reads = None

    def _count_input(self) -> None:
        """Let the input of the next evaluation earn time, unless it may be that of a runaway join."""
        if self._run.spill is not None and not fans_out(self._block):
            self._run.on_write_input = InputProgress(self._store).report

    def _evaluate(self, program: Callable[[], Iterator[Any]]) -> Iterator[Any]:
        self._start.restore(self._run)
        return program()

    def _staging(self) -> StagedPolicy:
        def compiler(block: Block) -> Callable[[], Iterator[Any]]:
            return partial(self._evaluate, self._compiler(block))

        self._parts = self._parts or StagedPolicy(self._context, self._block, compiler)
        return self._parts

    def _write_in_parts(self, why: NotAtomic) -> Iterable[Any]:
        journal = self._journal
        is_resumed = journal is not None and journal.is_begun
        if self._store.transaction_limits is None or is_resumed or not (parts := self._staging()).is_needed():
            return self._stream()
        self._count_input()
        if why.number is Number.RESOURCE_LIMIT:
            try:
                rows = parts.execute((lambda: None) if journal is None else journal.take_ownership)
            except NotAtomic as other:
                why = self._not_atomic = other.with_traceback(None)
            else:
                return self._stream() if rows is None else rows
        # Each operation must commit before the next one has its revisions.
        moves_data = any([earlier.kind == "remove" for _, earlier in overwritten_inputs(self._block)])
        if moves_data:
            raise UnsupportedError(
                f"the query moves data, which it can only do in transactions, but {why.reason}; nothing was written, "
                f"so {why.remedy}"
            )
        parts.dry_run()
        return self._stream()

    def _stream(self) -> Iterable[Any]:
        self._count_input()
        policy = StreamedPolicy(self._context, self._compiler(self._block), self._start, self._log)
        return with_retries(self._store, policy.attempt)
