"""The commit policy of a large transaction: evaluate the query, hand its write set to the node in pieces, and commit.

It is `AtomicPolicy` without the limits of one log entry. After a conflict it locks whole collections, because a long
evaluation would otherwise meet another.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from itertools import islice
from typing import Any, Final

import msgspec
from msgspec.structs import replace

from themis_server.query.buffers.compact import Vector
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.message import Commit, LargeStep
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.retries import Conflict, RestartError, back_off, revision_cycle
from themis_server.query.errors import QueryError
from themis_server.query.store import Collection, CommitResult, CommitStatus
from themis_server.query.writes.atomic import AtomicPolicy, PendingCommit, encode_row
from themis_server.query.writes.atomic_writes import ROUNDS_MAX
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.journal import Journal, streamed_result
from themis_server.query.writes.large_writes import LargeWrites
from themis_server.query.writes.placeholders import LARGE_PREFIXES, numbers_in, with_revisions
from themis_server.query.writes.tracking_store import begin_evaluation
from themis_server.storage.writes import REPLACED_BYTES_MAX, Write

PIECE_WRITES: Final = 2000
PIECE_BYTES: Final = 2 << 20
_SPILL_AT: Final = 0.3
"""Operators spill from this share of the memory limit, which leaves the rest for the index of the writes."""
_READ_BYTES: Final = 1024
"""Of the memory limit for each read by key that is validated by itself. Further ones escalate their collection."""
_LOCK_READS_AFTER: Final = 2
_UNSTAGED: Final = -1


class LargePolicy(AtomicPolicy):
    """Commits one query."""

    _writes: LargeWrites
    _rows: RowBuffer
    """As JSON, with placeholders for revisions."""
    _is_open = False
    _opened: Container[int] = ()
    """The numbers of the collections that the open transaction may write."""

    def __init__(self, context: WriteContext, program: Callable[[], Iterable[Any]]) -> None:
        run, spill = context.run, context.run.spill
        super().__init__(context, program, keys_max=None if spill is None else spill.memory_bytes_max // _READ_BYTES)
        self._prefix = run.key_random.choice(LARGE_PREFIXES)
        if spill is not None:
            spill.spill_at = _SPILL_AT

    def stage(self) -> PendingCommit:
        """Evaluate the query once. Its commit has only the reads, and its rows are kept apart."""
        context = self._context
        self._writes = writes = LargeWrites(context, self._prefix, self._reads, is_locked=bool(self._conflicts))
        begin_evaluation(context.run, context.store, self._reads, writes)
        limit = writes.limits.row_bytes_max
        try:
            self._rows = RowBuffer(context.run).extend(encode_row(row, limit) for row in self._program())
        except QueryError:
            writes.other_reads()  # the error may be an effect of outdated reads
            raise
        finally:
            context.run.clear_shared()
        reads = writes.other_reads()
        if self._reads.needs_restart:
            raise RestartError
        return PendingCommit(Commit({}, (), reads=reads), writes.prefix, b"")

    def _lock(self, journal: Journal | None) -> None:
        store, reads = self._context.store, self._reads
        written = [one for name in sorted(self._context.summary.collections) if (one := store.collection(name))]
        read = [log.collection for log in reads.logs.values()] if self._conflicts >= _LOCK_READS_AFTER else []
        locked = {one.id: one for one in (*read, *written) if one.id > 0 and one.namespace == store.namespace}
        existing = {one.id: one for one in written if one.id > 0}
        while existing and self._open(existing, journal, locked) is not CommitStatus.COMMITTED:
            back_off(store)
        if self._context.summary.has_upsert and not reads.is_serializable:
            reads.validate_whole(written)

    def _open(
        self, written: dict[int, Collection], journal: Journal | None, locked: Iterable[int] = ()
    ) -> CommitStatus:
        receipt = None if journal is None else journal.empty_receipt()
        status = self._send(Commit(written, (), receipt=receipt, step=LargeStep.OPEN, locked=list(locked))).status
        self._is_open, self._opened = status is CommitStatus.COMMITTED, written
        return status

    def _unlock(self) -> None:
        if self._is_open:
            self._is_open = False
            self._send(Commit({}, (), step=LargeStep.ABORT))

    def _require_current(self, reads: StatementReads) -> None:
        if self._conflicts < _LOCK_READS_AFTER:  # otherwise all that it has read was locked
            self._unlock()  # another transaction validates them
            super()._require_current(reads)

    def _commit(
        self, staged: PendingCommit, journal: Journal | None, find_offenders: Callable[[], bool]
    ) -> Iterable[msgspec.Raw] | None:
        writes, reads, run = self._writes, staged.commit.reads, self._context.run
        assert reads is not None
        written = {one.number: one.collection for one in writes.collections.values() if one.latest}
        if not written:  # another writer has done the work, or every row is skipped
            self._unlock()
            commit = Commit({}, (), reads=reads or None) if self._reads.is_serializable else Commit({}, ())
            order, versions = Vector(run.spill), Vector(run.spill, "q")
            result = CommitResult(CommitStatus.COMMITTED)
        else:
            result = CommitResult(CommitStatus.COMMITTED)
            if min(written) <= 0:  # a commit that fails must leave no new collection behind
                order, versions, result = self._stage(written, journal, is_dry_run=True)
            if result.status is CommitStatus.COMMITTED:
                order, versions, result = self._stage(written, journal)
            if result.status is CommitStatus.COMMITTED:
                result = self._send_checks(reads)
            commit = Commit({}, (), reads=reads or None, step=LargeStep.COMMIT)
        rows = _ResultRows(self._rows, writes.prefix, versions)
        if result.status is CommitStatus.COMMITTED:
            receipt = None if journal is None else journal.receipt(streamed_result(run, rows))
            if written or receipt or commit.reads:
                result = self._send(replace(commit, receipt=receipt))
        self._is_open = False
        if result.status is CommitStatus.COMMITTED:
            run.stats.writes_cascaded += result.cascaded
            return rows
        if result.refusals and self._reads.is_serializable:
            self._require_current(reads)
        refusals = {order[at]: refusal for at, refusal in result.refusals.items()}
        self._recover(replace(result, refusals=refusals), journal, find_offenders)
        return None

    def _stage(
        self, written: dict[int, Collection], journal: Journal | None, *, is_dry_run: bool = False
    ) -> tuple[Vector, Vector, CommitResult]:
        """Return the writes in the order in which they were staged, their versions, and how that has ended.

        A dry run stages only those of existing collections, checks their constraints, and ends its transaction.
        """
        opened = {number: one for number, one in written.items() if number > 0 or not is_dry_run}
        if any([number not in self._opened for number in opened]):  # another writer has created it since the lock
            self._unlock()
        if opened and not self._is_open and self._open(opened, journal) is not CommitStatus.COMMITTED:
            raise Conflict
        spill = self._context.run.spill
        order, versions = Vector(spill), Vector(spill, "q").pad(len(self._writes.writes), _UNSTAGED)
        result = self._send_pieces(order, versions, is_dry_run=is_dry_run)
        if result is None and is_dry_run and self._is_open:
            result, self._is_open = self._send(Commit({}, (), step=LargeStep.COMMIT, is_dry_run=True)), False
        return order, versions, result or CommitResult(CommitStatus.COMMITTED)

    def _send_pieces(self, order: Vector, versions: Vector, *, is_dry_run: bool) -> CommitResult | None:
        """Stage each document after those whose revisions it holds. Return the result of a piece that fails."""
        due: Iterable[int] = range(len(versions))
        for _ in range(ROUNDS_MAX):
            postponed = Vector(self._context.run.spill)
            for numbers, piece in self._pieces(due, versions, postponed):
                staged = numbers
                if is_dry_run:
                    staged = [one for one, write in zip(numbers, piece.writes, strict=True) if write.collection > 0]
                    for number in numbers:
                        versions[number] = number + 1  # distinct, as a unique index on revisions needs
                order.extend(staged)
                if (result := self._send(replace(piece, is_dry_run=is_dry_run))).status is not CommitStatus.COMMITTED:
                    return result
                for number, version in zip(staged, result.versions, strict=True):
                    versions[number] = version
            if not (due := postponed):
                return None
        raise revision_cycle(ROUNDS_MAX)

    def _pieces(self, due: Iterable[int], versions: Vector, postponed: Vector) -> Iterator[tuple[list[int], Commit]]:
        writes, prefix, first = self._writes, self._writes.prefix, self._writes.first_placeholder
        writes_max, bytes_max = min(PIECE_WRITES, writes.limits.writes_max), min(PIECE_BYTES, writes.limits.bytes_max)
        numbers, records, updates, size, replaced = list[int](), list[Write](), list[int](), 0, 0
        for number in due:
            entry = writes.writes.entry(number)
            record = entry.write
            if writes.stores_revisions and prefix in record.document:
                if any([versions[held - first] == _UNSTAGED for held in numbers_in(record.document, prefix)]):
                    postponed.append(number)
                    continue
                record = replace(record, document=with_revisions(record.document, prefix, versions))
            if entry.is_update:
                updates.append(len(records))
            numbers.append(number)
            records.append(record)
            size, replaced = size + len(record.document), replaced + entry.replaced_bytes
            if len(records) == writes_max or size >= bytes_max or replaced >= REPLACED_BYTES_MAX:
                yield numbers, self._piece(records, updates)
                numbers, records, updates, size, replaced = [], [], [], 0, 0
        if records:
            yield numbers, self._piece(records, updates)

    def _piece(self, records: Sequence[Write], updates: Sequence[int] = ()) -> Commit:
        writes = self._writes
        piece = Commit(writes.by_number(), records, updates, is_observed=writes.is_observed)
        return replace(piece, step=LargeStep.PIECE, has_deletes=writes.has_deletes)

    def _send_checks(self, reads: StatementReads) -> CommitResult:
        """Take the reads by key out of the last step, in which only those of a serializable query fit."""
        checks = iter(()) if self._reads.is_serializable else self._writes.take_checks(reads.collections)
        result = CommitResult(CommitStatus.COMMITTED)
        size = min(PIECE_WRITES, self._writes.limits.writes_max)
        while result.status is CommitStatus.COMMITTED and (some := list(islice(checks, size))):
            result = self._send(self._piece(some))
        reads.collections[:] = filter(None, reads.collections)
        return result


class _ResultRows:
    """Rows with their committed revisions. They can be read several times."""

    def __init__(self, rows: RowBuffer, prefix: bytes, versions: Vector) -> None:
        self._rows = rows
        self._prefix = prefix
        self._versions = versions

    def __iter__(self) -> Iterator[msgspec.Raw]:
        return (msgspec.Raw(with_revisions(row, self._prefix, self._versions)) for row in self._rows)
