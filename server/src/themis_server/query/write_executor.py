"""Executes write queries with optimistic concurrency control.

Each write is conditional on the document version that the query read (`execution.tracking_store`). After a conflict the
query is re-evaluated: for the unwritten documents only (`execution.remainder`), or else entirely, without repeating
committed writes (`execution.write_log`). With an idempotency key, a retry resumes the earlier request in the same way
(`execution.journal`).
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Iterator
from copy import copy
from random import Random
from typing import Any, Final, NamedTuple

import msgspec

from themis_server.query.errors import Number, QueryError, ReplayedError
from themis_server.query.execution.journal import RECORD_BYTES_MAX, Journal, Result, SupersededError, compress_rows
from themis_server.query.execution.remainder import Remainder
from themis_server.query.execution.tracking_store import ContentionError, TrackingStore
from themis_server.query.execution.write_log import WriteLog
from themis_server.query.execution.writer import Conflict
from themis_server.query.planner.write_analysis import WriteSummary
from themis_server.query.run import Run, Stats
from themis_server.query.store import WritingStore

SEED_BITS: Final = 63
_encode: Final = msgspec.json.Encoder(decimal_format="number").encode
_decode_rows: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode


class _Checkpoint(NamedTuple):
    """The state of a run from which an evaluation resumes."""

    seed: int
    stats: Stats
    warnings: list[tuple[Number, str]]
    warning_count: int


def replay_result(result: Result, run: Run) -> Iterator[Any]:
    """Return the recorded rows of an earlier request with the same idempotency key, or raise its error."""
    run.is_replay = True
    _copy_stats(run.stats, result.stats)
    run.warnings = [(Number(number), detail) for number, detail in result.warnings]
    if result.error is not None:
        number, detail, at = result.error
        raise ReplayedError(Number(number), detail, at, result.stats.writes_executed)
    if result.rows is None:
        detail = (
            "the query completed under this Idempotency-Key, but its rows were not stored: they exceed "
            f"{RECORD_BYTES_MAX >> 20} MiB compressed. Read the written documents with another query"
        )
        raise ReplayedError(Number.RESOURCE_LIMIT, detail, None, result.stats.writes_executed)
    return iter(_decode_rows(zlib.decompress(result.rows)))


class WriteExecutor:
    """Executes one request for a write query."""

    def __init__(
        self,
        run: Run,
        store: WritingStore,
        writes: WriteSummary,
        program: Callable[[], Iterator[Any]],
        journal: Journal | None,
    ) -> None:
        """`program` evaluates the query once, in `run`."""
        self._run = run
        self._store = store
        self._writes = writes
        self._program = program
        self._journal = journal
        independent = None if writes.independent is None else writes.independent.collection
        retains = writes.collections != {independent} or journal is not None
        self._log = WriteLog(store, journal, retains=retains, independent=independent)
        self._seed = run.random.getrandbits(SEED_BITS)
        self._planning_warnings = list(run.warnings)
        self._checkpoint: _Checkpoint | None = None

    def rows(self) -> Iterator[Any]:
        """Apply all writes, then yield the rows, so that abandoning the result cancels no write."""
        if self._writes.exclusive:
            self._store.lock(self._writes.exclusive)
        journal = self._journal
        rows = iter(self._evaluate()) if journal is None else self._run_with_journal(journal)
        if self._writes.exclusive:
            self._store.unlock()
        yield from rows

    def _run_with_journal(self, journal: Journal) -> Iterator[Any]:
        while journal.record.result is None:
            if journal.is_owned_by_another:
                self._wait_for_owner(journal)
                continue
            self._seed, self._run.now_ms = journal.record.seed, journal.record.now_ms
            try:
                return iter(self._evaluate_and_record(journal))
            except SupersededError:
                continue
        return replay_result(journal.record.result, self._run)

    def _wait_for_owner(self, journal: Journal) -> None:
        if not self._store.back_off():
            raise QueryError(
                Number.LOCKED,
                "an earlier request with this Idempotency-Key is still running or was interrupted, and is too large to "
                "resume; this request wrote nothing. Retry later, or check what was written",
            )
        journal.reload()

    def _evaluate_and_record(self, journal: Journal) -> list[Any]:
        """Evaluate the query, and record the outcome in the journal before returning it."""
        run = self._run
        try:
            rows = self._evaluate()
        except QueryError as error:
            if not isinstance(error, ContentionError):  # a retry may succeed
                failure = int(error.number), error.detail, error.at
                journal.finish(Result(Stats(writes_executed=self._log.written), [], error=failure))
            raise
        warnings = [(int(number), detail) for number, detail in run.warnings]
        journal.finish(Result(run.stats, warnings, compress_rows(_encode(rows))))
        return rows

    def _evaluate(self) -> list[Any]:
        run, independent = self._run, self._writes.independent
        remainder = None if independent is None else Remainder(*independent, self._pass_checkpoint)
        self._rewind()
        while True:
            store = run.store = TrackingStore(self._store, self._writes.collections, self._log, remainder)
            run.clear_shared()
            try:
                rows = list(self._program())
            except Conflict:
                store.back_off()
                if remainder is None:
                    self._rewind()
                elif not remainder.is_open:  # the conflict is in a later operation
                    self._log.rewind(remainder.collection)
                    remainder.repeat()
                continue
            self._log.check_replayed()
            return rows

    def _rewind(self) -> None:
        """Reset the run to its state before the first evaluation."""
        self._log.rewind()
        self._checkpoint = None
        self._restore(_Checkpoint(self._seed, Stats(), self._planning_warnings, len(self._planning_warnings)))

    def _pass_checkpoint(self) -> None:
        """Resume from the same state after the independent write, however many attempts it took."""
        run = self._run
        if self._checkpoint is None:
            self._checkpoint = _Checkpoint(self._seed + 1, copy(run.stats), run.warnings, run.warning_count)
        self._restore(self._checkpoint)

    def _restore(self, checkpoint: _Checkpoint) -> None:
        run = self._run
        run.random = Random(checkpoint.seed)
        run.warnings, run.warning_count = list(checkpoint.warnings), checkpoint.warning_count
        _copy_stats(run.stats, checkpoint.stats)


def _copy_stats(stats: Stats, to: Stats) -> None:
    for name, value in msgspec.structs.asdict(to).items():
        setattr(stats, name, value)
