"""The commit policy that sends each batch as it is written, and so needs neither memory nor disk for its writes.

After a conflict the query is evaluated again: for the unwritten documents only (`remainder`), or else entirely,
without repeating committed writes (`write_log`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import copy
from functools import partial
from typing import Any, Final

from themis_server.query.buffers.compact import ABSENT
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.message import Atomicity, Commit
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.retries import Conflict
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.store import Collection, WriteOutcome, WriteStatus
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.writes.context import Checkpoint, WriteContext
from themis_server.query.writes.missed_searches import SearchValidator, validate_part
from themis_server.query.writes.pending_write import Document, PendingWrite
from themis_server.query.writes.remainder import Remainder
from themis_server.query.writes.tracking_store import begin_evaluation
from themis_server.query.writes.write_log import BATCH_MAX, WriteLog
from themis_server.query.writes.write_set import WriteSet, WrittenCollection, entity_keys
from themis_server.storage import exact_json
from themis_server.storage.writes import Write, WriteOp

_ATOMIC_TRIES: Final = 32
"""After this many conflicts a batch is no longer written atomically, or one hot document would block the rest forever.
The remainder of several batches is non-atomic at once, since its grouping is arbitrary anyway.
"""
_RESERVE_EVERY: Final = 3
"""After each so many conflicts a batch is reserved and sent as a transaction, for which it may be too large."""
_POSTPONED_MAX: Final = 10 * BATCH_MAX
"""Likewise after this many postponed documents, which are held in memory: one conflict postpones a shard's batch."""


class StreamedWrites(WriteSet):
    """The write set of one evaluation. Its overlays are the before-images of what the log has yet to replay."""

    def __init__(self, context: WriteContext, log: WriteLog, remainder: Remainder | None) -> None:
        super().__init__(context)
        self.remainder = remainder
        self.large_documents = None if remainder is None else remainder.large_documents
        self.before_images_room = log.room
        self._log = log

    def _remainder_of(self, name: str) -> Remainder | None:
        return self.remainder if self.remainder is not None and self.remainder.collection == name else None

    def overlay(self, name: str) -> Overlay | None:
        """Return the before-images of a collection, if any."""
        if name not in self._overlays and (ahead := self._log.unreplayed(name)):
            before = {uuid: writes[0].before for uuid, writes in ahead.items()}
            removed = [uuid for uuid, writes in ahead.items() if not writes[-1].record.document]
            overlay = self._overlays[name] = Overlay(self.store.namespace, before)
            overlay.growth = len(removed) - list(before.values()).count(None)
            # Removed documents have no position in a scan.
            overlay.leading = removed
        return self._overlays.get(name)

    def earlier_key(self, target: WrittenCollection, document: Document) -> tuple[bytes, str] | None:
        """Return the key under which an earlier evaluation has inserted such a document."""
        name = target.collection.name
        if not self._log.unreplayed(name):
            return None
        return self._log.generated_key(name, exact_json.encode(document), is_named=bool(target.collection.primary_key))

    def mark_stale(self, target: WrittenCollection, first: PendingWrite) -> None:
        """Give the write an unsatisfiable precondition, which also aborts the rest of its atomic batch."""
        if self._remainder_of(target.collection.name) is None:
            raise Conflict
        first.record = Write(WriteOp.DELETE, target.number, first.uuid, b"", ())

    def write(
        self, target: WrittenCollection, collection: Collection, batch: Sequence[PendingWrite], options: ModifyOptions
    ) -> Sequence[WriteOutcome]:
        """Commit the records that an earlier evaluation has not."""
        if target.search_validator is None or not any([pending.search for pending in batch]):
            remainder = self._remainder_of(collection.name)
            if remainder is None:
                return self._send(collection, batch, options)
            sent = [self._send(collection, part, options) for part in remainder.large_documents.split(batch)]
            return [outcome for outcomes in sent for outcome in outcomes]
        # These are transactions. Each conflict halves them, so that a hot document soon holds up no other.
        largest = max([len(pending.record.document) for pending in batch if pending.record])
        size = min(BATCH_MAX >> batch[0].conflicts, self.limits.bytes_max // max(largest, 1)) or 1
        parts = [batch[start : start + size] for start in range(0, len(batch), size)]
        return [
            one for part in parts for one in self._send_validated(target.search_validator, collection, part, options)
        ]

    def _send_validated(
        self, validator: SearchValidator, collection: Collection, batch: Sequence[PendingWrite], options: ModifyOptions
    ) -> Sequence[WriteOutcome]:
        """Commit a batch of an UPSERT, without the inserts whose searches have a match by now."""
        committed = self._log.unreplayed(collection.name)
        numbered = dict(enumerate(batch, self._run.stats.writes_executed + 1))
        searches = {at: one.search for at, one in numbered.items() if one.search and one.uuid not in committed}
        if not searches:
            return self._send(collection, batch, options)
        positions = {pending.uuid: at for at, pending in numbered.items()} | dict.fromkeys(committed, 0)
        validate = partial(validator.validate, searches, lambda uuid: positions.get(uuid, ABSENT))
        reads, matches = validate_part(self.store, validate, batch[0].conflicts)
        for at, match in matches.items():
            numbered[at].new_match = match
        rest = [pending for pending in batch if pending.new_match is None]
        outcomes = iter(self._send(collection, rest, options, StatementReads(reads) or None) if rest else ())
        return [WriteOutcome(WriteStatus.CONFLICT, 0) if pending.new_match else next(outcomes) for pending in batch]

    def _send(
        self,
        collection: Collection,
        batch: Sequence[PendingWrite],
        options: ModifyOptions,
        reads: StatementReads | None = None,
    ) -> Sequence[WriteOutcome]:
        records, tries = [pending.record for pending in batch if pending.record], batch[0].conflicts
        if not any([record.expect for record in records]):
            return [WriteOutcome(WriteStatus.CONFLICT, 0)] * len(batch)
        if (remainder := self._remainder_of(collection.name)) is not None:
            is_large = remainder.rows > BATCH_MAX or remainder.postponed > _POSTPONED_MAX
            tries = _ATOMIC_TRIES if is_large else remainder.conflicts
        atomicity = Atomicity.DOCUMENT if options.ignore_errors or tries >= _ATOMIC_TRIES else Atomicity.SHARD
        conflicts = batch[0].conflicts if remainder is None else remainder.conflicts
        if reads is None and _is_reserved_after(conflicts):
            reads = StatementReads([])
        named = Collection(collection.id, collection.name, collection.namespace, collection.model)
        updates = [at for at, pending in enumerate(batch) if pending.is_update]
        commit = Commit({records[0].collection: named}, records, updates, reads=reads, atomicity=atomicity)
        outcomes = self._log.write(commit, [pending.stored for pending in batch])
        if _is_reserved_after(conflicts + 1):
            self._reserve_unwritten(collection, batch, outcomes)
        self.before_images_room = self._log.room
        self._overlays.pop(collection.name, None)
        # An operation with a remainder writes no document twice.
        if remainder is None and (seen := self.seen.get(collection.name)):
            for record, outcome in zip(records, outcomes, strict=True):
                if outcome.status is WriteStatus.WRITTEN:
                    version = outcome.version if record.document else 0
                    seen.record_write(record.uuid, version, is_new=record.expect == (0,))
        return outcomes

    def _reserve_unwritten(
        self, collection: Collection, batch: Sequence[PendingWrite], outcomes: Sequence[WriteOutcome]
    ) -> None:
        lost = (WriteStatus.CONFLICT, WriteStatus.UNDONE)
        if uuids := [one.uuid for one, outcome in zip(batch, outcomes, strict=True) if outcome.status in lost]:
            self.store.commits.lock_documents(entity_keys([(collection.id, uuid) for uuid in uuids]), 0)


def _is_reserved_after(conflicts: int) -> bool:
    return conflicts > 0 and not conflicts % _RESERVE_EVERY


class StreamedPolicy:
    """Commits one query."""

    def __init__(
        self, context: WriteContext, program: Callable[[], Iterator[Any]], start: Checkpoint, log: WriteLog
    ) -> None:
        self._context = context
        self._log = log
        self._program = program
        self._start = start
        independent = context.summary.independent
        self._remainder = None if independent is None else Remainder(context.run, *independent, self._pass_checkpoint)
        self._checkpoint: Checkpoint | None = None
        self._is_retry = False

    def attempt(self) -> Iterable[Any]:
        """Evaluate the query, and return its rows; raises `Conflict`."""
        context, log, remainder = self._context, self._log, self._remainder
        if remainder is None or not self._is_retry:
            log.rewind()
            self._start.restore(context.run)
        elif not remainder.is_open:  # the conflict was in a later operation
            log.rewind(remainder.collection)
            remainder.repeat()
        self._is_retry = True
        writes = StreamedWrites(context, log, remainder)
        begin_evaluation(context.run, context.store, None, writes)
        rows = RowBuffer(context.run).extend(self._program())
        log.check_replayed()
        return rows

    def _pass_checkpoint(self) -> None:
        """Resume from the same state after the independent write, however many attempts it took."""
        run = self._context.run
        if self._checkpoint is None:
            self._checkpoint = Checkpoint(self._start.seed + 1, copy(run.stats), run.warnings, run.warning_count)
        self._checkpoint.restore(run)
