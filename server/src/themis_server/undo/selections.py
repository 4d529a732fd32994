"""The records that a job takes back: those of one write, or those between two restore points."""

from __future__ import annotations

from collections.abc import AsyncIterator
from typing import Final, NamedTuple, Protocol

from themis_server.gateway.history.reader import HistoryReader
from themis_server.query.buffers.compact import ABSENT, KeyTable
from themis_server.statemachine.history.history_format import Record
from themis_server.undo.report import Period, Task
from themis_server.undo.row_filter import RowFilter
from themis_server.undo.write_ids import undo_id

_KEY_BYTES: Final = 20


class Change(NamedTuple):
    """The first selected record of a document. If it still has `revision` (0: it is absent), nobody has edited it."""

    first: Record
    revision: int


class Selection(Protocol):
    """Some records, which stay the same however often they are read."""

    row_filter: RowFilter | None

    def selects(self, record: Record) -> bool:
        """Whether a record is among them."""
        ...

    def changes(self) -> AsyncIterator[list[Change]]:
        """Yield each of their documents once; raises history_unavailable."""
        ...


def selection_of(history: HistoryReader, task: Task) -> Selection:
    """Return what a task takes back."""
    return _OfWrite(history, task.target) if task.period is None else _OfPeriod(history, task.collections, task.period)


class _OfWrite:
    row_filter: RowFilter | None = None

    def __init__(self, history: HistoryReader, write_id: bytes) -> None:
        self._history = history
        self._write_id = write_id

    def selects(self, record: Record) -> bool:
        return record.write_id == self._write_id

    async def changes(self) -> AsyncIterator[list[Change]]:
        seen = KeyTable(None, _KEY_BYTES)
        async for records in self._history.of_write(self._write_id):
            yield [
                Change(record, record.revision)
                for record in records
                if seen.put(record.collection.to_bytes(4) + record.uuid, 0) == ABSENT
            ]


class _OfPeriod:
    def __init__(self, history: HistoryReader, collections: list[int], period: Period) -> None:
        self.row_filter = RowFilter(period.where) if period.where else None
        self._history = history
        self._collections = collections
        self._period = period

    def selects(self, record: Record) -> bool:
        return self._period.until.contains(record) and not self._period.point.contains(record)

    async def changes(self) -> AsyncIterator[list[Change]]:
        for collection in self._collections:
            found: list[Change] = []
            async for records in self._history.of_collection(collection, self._period.point.since):
                for record in filter(self.selects, records):
                    if found and found[-1].first.uuid == record.uuid:
                        found[-1] = Change(found[-1].first, record.revision)
                    else:
                        found.append(Change(record, record.revision))
                yield found[:-1]  # the next page may have more records of the last
                del found[:-1]
            yield found


class UndoIds(NamedTuple):
    """The ids of a write's undos."""

    written: list[bytes]
    in_force: list[bytes]
    """Those that have not been undone themselves."""
    following: bytes
    """For its next undo."""


async def undos_of(history: HistoryReader, write_id: bytes) -> UndoIds:
    """Find the undos of a write."""
    written, in_force = list[bytes](), list[bytes]()
    while await history.summary(candidate := undo_id(write_id, len(written))) is not None:
        written.append(candidate)
        if not (await undos_of(history, candidate)).in_force:
            in_force.append(candidate)
    return UndoIds(written, in_force, candidate)
