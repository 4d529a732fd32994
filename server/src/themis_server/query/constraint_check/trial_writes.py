"""The write set of a trial evaluation, which is never committed.

Each row's write is retained, and is known by its number. Documents and their index spill to disk.
"""

from __future__ import annotations

from collections.abc import Sequence
from math import inf
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.compact import ABSENT, Vector
from themis_server.query.buffers.records import Records
from themis_server.query.commit.constraints import Constraints, Document
from themis_server.query.commit.message import Commit
from themis_server.query.commit.read_set import ReadSet
from themis_server.query.commit.writing_store import WriteInspector
from themis_server.query.indexing.constraint_values import signature
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.store import Collection
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.pending_write import PendingWrite
from themis_server.query.writes.placeholders import LARGE_PREFIXES
from themis_server.query.writes.write_set import BufferedWrites, WrittenCollection
from themis_server.storage import exact_json, values
from themis_server.storage.writes import Write

decode_document: Final = exact_json.decoder(Document)


class _Origin(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """What a record was made from."""

    is_update: bool
    submitted: bytes
    """The document without its defaults; empty if it has got none."""
    before: bytes | None


_decode_writes: Final = msgspec.msgpack.Decoder(list[Write]).decode
_decode_origins: Final = msgspec.msgpack.Decoder(list[_Origin]).decode


class TrialContext(NamedTuple):
    """What the trial evaluations of a query share, besides its `WriteContext`."""

    inspector: WriteInspector | ReadSet
    """Tells what constraints require, and records that if the query is serializable."""
    collections: list[Collection]
    """The written ones, in the order of their first operations. Each is known by its position here."""
    constraints: list[Constraints]


class TrialWrites(BufferedWrites):
    """The writes of one evaluation. Its arrays are indexed by the number of a write."""

    writes: Records[Write]
    before_images_room = inf
    keeps_steps = True
    spills = True

    def __init__(self, query: WriteContext, context: TrialContext) -> None:
        super().__init__(query, LARGE_PREFIXES[0])
        self.context = context
        self.spill = spill = query.run.spill
        self.checked_prefix = b""
        self.report_progress = query.report_progress
        self.fetch = self.store.fetch_as_scanned  # nothing is committed, so the latest data is no better
        self.writes = Records(spill, _decode_writes)
        self._origins = Records(spill, _decode_origins)
        self.input_order = Vector(spill)
        """Sorts writes as their input rows were before the grouping by document; ties are already in that order."""
        self._first_input = self._last_input = 0
        self.collection = Vector(spill, "H")
        self.previous = Vector(spill)
        """The write before it to the same document, or `ABSENT`."""
        self.size = Vector(spill)
        """Of its JSON; 0 for a removal."""
        self.latest = [self.target(one).latest for one in context.collections]
        """For each collection, the last write by uuid."""
        self.contested: set[int] = set()
        """Inserts whose key another row would take, with other constrained values, if they were skipped."""

    def __len__(self) -> int:
        return len(self.previous)

    # For writers

    def begin_operation(self, collection: Collection) -> WrittenCollection:
        """Return the entry of a collection. A subquery's operation begins again for each outer row."""
        self._first_input, target = self._last_input, self.target(collection)
        if target.position == len(self.latest):  # only a cascade writes it
            self.latest.append(target.latest)
            self.context.collections.append(collection)
            self.context.constraints.extend(self.store.inspector.constraints([collection]))
        return target

    def needs_read(self, target: WrittenCollection, insert: PendingWrite, options: ModifyOptions) -> bool:
        """No commit will notice a taken key."""
        return not insert.has_fresh_key

    def record_duplicate(self, target: WrittenCollection, uuid: bytes, document: Document) -> None:
        """Record what a row would have inserted if its document did not exist."""
        constrained = self.context.constraints[target.position].fields
        if constrained and (write := target.latest.get(uuid)) != ABSENT:
            first = decode_document(self.submitted(write) or b"{}")
            if any([signature(first, fields) != signature(document, fields) for fields in constrained]):
                self.contested.add(write)

    def _add(self, target: WrittenCollection, pending: PendingWrite, record: Write) -> int:
        assert pending.record is not None
        steps, pending.steps = pending.steps or [(pending, pending.record)], ()
        retains = self.context.constraints[target.position].exist
        for row, submitted in steps:
            number, previous = len(self.previous), target.latest.get(record.uuid)
            target.latest.put(record.uuid, number)
            write = record if row is steps[-1][0] else submitted
            origin = _Origin(
                pending.is_update,
                b"" if write.document == submitted.document else submitted.document,
                pending.stored if retains and previous == ABSENT else None,
            )
            self.writes.append(write, len(write.document))
            self._origins.append(origin, len(origin.submitted) + len(origin.before or b""))
            self.input_order.append(position := self._first_input + row.number)
            self._last_input = max(self._last_input, position)
            self.collection.append(target.position)
            self.previous.append(previous)
            self.size.append(len(write.document))
        self.report_progress(number + 1)
        return number

    # For the check

    def before(self, write: int) -> bytes | None:
        """Return the stored value that a document's first write replaces, if its collection has constraints."""
        return self._origins[write].before

    def submitted(self, write: int) -> bytes:
        """Return the JSON of a write without its defaults; empty for a removal."""
        return self._origins[write].submitted or self.writes[write].document

    def describe(self, write: int) -> str:
        """Return the `_id` of a write's document."""
        record, before = self.writes[write], self.before(write)
        name = record.name or (values.name_of(before) if before else "")
        return f"{self.context.collections[self.collection[write]].name}/{name or uuid_from_bytes(record.uuid)}"

    def history(self, write: int) -> list[int]:
        """Return the writes to a document, from its first up to this one."""
        writes = [write]
        while (write := self.previous[write]) != ABSENT:
            writes.append(write)
        return writes[::-1]

    def dry_run_of(self, histories: Sequence[Sequence[int]]) -> Commit:
        """Return the commit that tests the net effect of some documents' writes, each given as its `history`."""
        records = [replace(self.writes[one[-1]], expect=self.writes[one[0]].expect) for one in histories]
        updates = [at for at, one in enumerate(histories) if self._origins[one[0]].is_update]
        return Commit(self.by_number(), records, updates, is_observed=True, is_dry_run=True)
