"""The write set of a large transaction: the net record of each document, on disk if memory is short."""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from typing import Final

import msgspec

from themis_server.query.buffers.compact import Vector
from themis_server.query.buffers.records import Records
from themis_server.query.commit.message import too_large_statement
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.commit.retries import Conflict
from themis_server.query.errors import Refusal, RefusedWriteError
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection
from themis_server.query.writes.atomic_writes import AtomicWrites, net_write
from themis_server.query.writes.context import WriteContext, WriteId
from themis_server.query.writes.pending_write import PendingWrite
from themis_server.query.writes.write_set import BufferedWrites, WrittenCollection
from themis_server.storage.writes import Write, WriteOp

_PROGRESS_STEP: Final = 1000


class Entry(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The net write of a document."""

    write: Write
    is_update: bool
    submitted: int
    """The hash of its JSON without defaults."""
    replaced_bytes: int


_decode_entries: Final = msgspec.msgpack.Decoder(list[Entry]).decode


class SpilledWrites:
    """The entries by the number of their document. A later write of a document is appended, and supersedes its last."""

    def __init__(self, spill: SpillSpace | None) -> None:
        self._entries = Records(spill, _decode_entries)
        self._positions = Vector(spill)
        self._count = 0

    def __len__(self) -> int:
        return len(self._positions)

    def __getitem__(self, number: int) -> Write:
        return self.entry(number).write

    def __iter__(self) -> Iterator[Write]:
        return map(self.__getitem__, range(len(self)))

    def entry(self, number: int) -> Entry:
        """Return the last entry of a document."""
        return self._entries[self._positions[number]]

    def put(self, number: int, entry: Entry) -> None:
        """Set the entry of a known document, or of the next new one."""
        self._entries.append(entry, len(entry.write.document))
        if number == len(self._positions):
            self._positions.append(self._count)
        else:
            self._positions[number] = self._count
        self._count += 1


class LargeWrites(AtomicWrites):
    """The writes of one evaluation. Adding one raises transaction_too_large beyond the limits of a statement."""

    writes: SpilledWrites  # type: ignore[assignment]
    spills = True
    has_deletes = False
    stores_revisions = False

    def __init__(self, context: WriteContext, prefix: int, reads: ReadSet, *, is_locked: bool) -> None:
        """`is_locked`: the written collections are locked, and their reads escalated."""
        super().__init__(context, prefix, reads)
        self.writes = SpilledWrites(context.run.spill)
        self.rows_max, self._room_bytes = self.limits.large_writes_max, self.limits.large_bytes_max
        self.validates_own_reads = not reads.is_serializable
        self._is_locked = is_locked

    @property
    def validates_searches(self) -> bool:
        """Escalation validates any number of searches."""
        return super().validates_searches and not self._is_locked

    def may_have_large_documents(self, *, is_input_spilled: bool) -> bool:
        """A few short batches cost it little."""
        return True

    def too_many_rows(self) -> Exception:
        """Return the error for more than `rows_max` documents."""
        return self._too_large(is_count=True)

    def _too_large(self, *, is_count: bool) -> RefusedWriteError:
        detail, limit = too_large_statement(self.rows_max, self.limits.large_bytes_max, is_count=is_count)
        return RefusedWriteError(Refusal("transaction_too_large", detail, {"limit": limit}))

    def _apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> dict[bytes, bytes]:
        return BufferedWrites._apply_schema(self, collection, puts, updates)  # which retains no document

    def _add(self, target: WrittenCollection, pending: PendingWrite, record: Write) -> int:
        assert pending.record is not None
        assert self.large_documents is not None
        if pending.search is not None:
            raise Conflict  # the next evaluation has the locks
        if self.prefix in record.document or self.prefix in record.name.encode():
            self.stores_revisions |= self._holds_revisions(target, record)
        is_update, replaced = pending.is_update, self.large_documents.size_of(pending)
        if (number := target.latest.setdefault(record.uuid, count := len(self.writes))) != count:
            earlier = self.writes.entry(number)
            self._room_bytes += len(earlier.write.document)
            record, replaced = net_write(earlier.write, record), earlier.replaced_bytes
            is_update &= earlier.is_update or self.is_observed
        elif number == self.rows_max:
            raise self.too_many_rows()
        elif not number % _PROGRESS_STEP:
            self._query.report_progress(number)
        self.writes.put(number, Entry(record, is_update, hash(pending.record.document), replaced))
        self.has_deletes |= record.op == WriteOp.DELETE
        self._room_bytes -= len(record.document)
        if self._room_bytes < 0:
            raise self._too_large(is_count=False)
        return number

    def write_id(self, number: int) -> WriteId:
        """Identify the last write that went into a record."""
        entry = self.writes.entry(number)
        return self.by_number()[entry.write.collection].name, entry.write.uuid, entry.submitted
