"""The write set of a query of any size, with the lineage by which it is divided into parts.

Each row's write is retained, and is known by its number. Documents and their index spill to disk.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from math import inf
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import replace

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.compact import ABSENT, Vector
from themis_server.query.buffers.records import Records
from themis_server.query.commit.constraints import Constraints, Document
from themis_server.query.commit.message import Commit
from themis_server.query.commit.retries import needs_revisions
from themis_server.query.commit.writing_store import WriteInspector
from themis_server.query.indexing.constraint_values import signature
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.transactions.read_set import ReadSet
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.missed_searches import MissedSearch, Validation
from themis_server.query.writes.pending_write import PendingWrite
from themis_server.query.writes.write_set import BufferedWrites, WrittenCollection
from themis_server.storage import exact_json, values
from themis_server.storage.writes import Write

PLACEHOLDER_PREFIXES: Final = range(8 * 10**9, 9 * 10**9)
KEY_BYTES: Final = 20
_NUMBER_DIGITS: Final = 9

decode_document: Final = exact_json.decoder(Document)


class _Origin(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """What a record was made from."""

    is_update: bool
    submitted: bytes
    """The document without its defaults; empty if it has got none."""
    before: bytes | None
    search: MissedSearch | None


_decode_writes: Final = msgspec.msgpack.Decoder(list[Write]).decode
_decode_origins: Final = msgspec.msgpack.Decoder(list[_Origin]).decode


class Revisions:
    """The versions of staged writes, over all evaluations of a query. Until its commit a write has a placeholder."""

    def __init__(self, prefix: int, spill: SpillSpace | None) -> None:
        self.versions = Vector(spill, "q")
        self.prefix = prefix
        self.pattern = re.compile(rb"%d(\d{%d})" % (prefix, _NUMBER_DIGITS))

    def fill_committed(self, json: bytes) -> bytes:
        """Like `resolve`, but leave the placeholders of uncommitted writes."""
        return self.pattern.sub(lambda one: b"%d" % (self.versions[int(one[1])] or int(one[0])), json)

    def resolve(self, json: bytes) -> bytes:
        """Replace placeholders with committed versions."""
        versions = self.versions
        return self.pattern.sub(
            lambda one: b"%d" % versions[int(one[1])] if int(one[1]) < len(versions) else one[0], json
        )


class StagingContext(NamedTuple):
    """What the staged evaluations of a query share, besides its `WriteContext`."""

    inspector: WriteInspector | ReadSet
    """Tells what constraints require, and records that if the query is serializable."""
    collections: list[Collection]
    """The written ones, in the order of their first operations. Each is known by its position here."""
    constraints: list[Constraints]
    may_cascade_to_own: bool
    """Whether a cascade could reach a document that the query writes."""
    revisions: Revisions
    spill: SpillSpace | None
    on_progress: Callable[[int], None]
    """Is told the number of writes so far."""


class BeforeImages:
    """What a query's committed writes to a collection have replaced, so that it can be evaluated as it was."""

    def __init__(self) -> None:
        self.images: dict[bytes, bytes | None] = {}
        self.removed: set[bytes] = set()
        self._excluded: set[bytes] = set()

    def retain(self, write: Write, before: bytes | None) -> None:
        """Record an evaluation's first write to a document, which is committed."""
        if (uuid := write.uuid) not in self._excluded:
            self.images.setdefault(uuid, before)
            if not write.document:
                self.removed.add(uuid)

    def exclude(self, uuids: Iterable[bytes]) -> None:
        """Show documents as they are from now on, if they were written and must be written again."""
        for uuid in self.images.keys() & uuids:
            del self.images[uuid]
            self._excluded.add(uuid)


class StagingArea(BufferedWrites):
    """The writes of one evaluation. Its arrays are indexed by the number of a write."""

    writes: Records[Write]
    before_images_room = inf
    keeps_steps = True

    def __init__(
        self, query: WriteContext, context: StagingContext, rewound: Mapping[str, BeforeImages], *, is_dry_run: bool
    ) -> None:
        """The `rewound` collections show their before-images until their operation begins."""
        super().__init__(query, context.revisions.prefix)
        self.context = context
        # The writes are validated much later anyway, so the snapshot of the scans is as good as the latest data.
        self.fetch = self.store.fetch_as_scanned
        self.writes = Records(context.spill, _decode_writes)
        self._origins = Records(context.spill, _decode_origins)
        self.source = Vector(context.spill)
        self.input_order = Vector(context.spill)
        """Sorts writes as their input rows were before the grouping by document; ties are already in that order."""
        self._first_input = self._last_input = 0
        self.collection = Vector(context.spill, "H")
        self.previous = Vector(context.spill)
        """The write before it to the same document, or `ABSENT`."""
        self.size = Vector(context.spill)
        self.replaced_size = Vector(context.spill)
        self.revision_holders, self.held_revisions = Vector(context.spill), Vector(context.spill)
        """Pairs of writes, of which the first stores the revision of the second."""
        self.stores_revisions = False
        self.blocked: set[int] = set()
        """Writes that store the revision of a write that an earlier evaluation has postponed."""
        self.latest = [self.target(one).latest for one in context.collections]
        """For each collection, the last write by uuid."""
        self.contested: set[int] = set()
        """Inserts whose key another row would take, with other constrained values, if they were skipped."""
        self.first_revision = len(context.revisions.versions)
        self.first_placeholder += self.first_revision
        self._rewound = rewound
        self._is_dry_run = is_dry_run
        self.checked_prefix = b"" if is_dry_run else self.prefix
        self._ranks: dict[int, int] = {}
        """The order in which the collections were first written, by their position."""
        for name, before in rewound.items():
            if before.images:
                overlay = self._overlays[name] = Overlay(self.store.namespace, before.images)
                overlay.growth = sum([(uuid in before.removed) - (not one) for uuid, one in before.images.items()])
                overlay.leading = before.images

    def __len__(self) -> int:
        return len(self.source)

    # For writers

    def begin_operation(self, collection: Collection) -> WrittenCollection:
        """Show a collection as it is from now on. A subquery's operation begins again for each outer row."""
        self._first_input, target = self._last_input, self.target(collection)
        if target.position == len(self.latest):  # only a cascade writes it
            self.latest.append(target.latest)
            self.context.collections.append(collection)
            self.context.constraints.extend(self.store.inspector.constraints([collection]))
        target.constraints = self.context.constraints[target.position]
        if collection.name in self._overlays and self._overlays[collection.name].leading is not None:
            del self._overlays[collection.name]
        return target

    def needs_read(self, target: WrittenCollection, insert: PendingWrite, options: ModifyOptions) -> bool:
        """A taken key must be noticed before the first part commits."""
        return not insert.has_fresh_key

    def record_skipped(self, pending: PendingWrite) -> None:
        """A skipped row counts only once its source row is committed."""
        super().record_skipped(pending)
        if self.sources is not None:
            self.sources.skipped.append(self.source_of(pending))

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
        retains = target.collection.name in self._rewound or self.context.constraints[target.position].exist
        for row, submitted in steps:
            number, previous = len(self.source), target.latest.get(record.uuid)
            target.latest.put(record.uuid, number)
            if (source := self.source_of(row)) == ABSENT:  # each document then stands alone
                source = number if previous == ABSENT else self.source[previous]
            write = record if row is steps[-1][0] else submitted
            origin = _Origin(
                pending.is_update,
                b"" if write.document == submitted.document else submitted.document,
                pending.stored if retains and previous == ABSENT else None,
                row.search,
            )
            self.writes.append(write, len(write.document))
            self._origins.append(
                origin, len(origin.submitted) + len(origin.before or b"") + (row.search.size if row.search else 0)
            )
            self.source.append(source)
            self.input_order.append(position := self._first_input + row.number)
            self._last_input = max(self._last_input, position)
            self.collection.append(target.position)
            self._ranks.setdefault(target.position, len(self._ranks))
            self.previous.append(previous)
            self.size.append(len(write.document))
            self.replaced_size.append(len(pending.stored or b"") if previous == ABSENT else 0)
            if not self._is_dry_run and (self.prefix in write.document or self.prefix in write.name.encode()):
                self._store_revisions(number, self._held_revisions(target, write))
        self.context.on_progress(number + 1)
        return number

    def _store_revisions(self, write: int, held: Iterable[int]) -> None:
        for other in held:
            self.stores_revisions = True
            if other >= 0:
                if self._ranks[self.collection[other]] >= self._ranks[self.collection[write]]:
                    raise needs_revisions()  # this order rules out a cycle in any part
                self.revision_holders.append(write)
                self.held_revisions.append(other)
            elif not self.context.revisions.versions[self.first_revision + other]:
                self.blocked.add(write)

    # For the commit

    def before(self, write: int) -> bytes | None:
        """Return the stored value that a document's first write replaces, if constraints or evaluations need it."""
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

    def part(self, documents: Sequence[Sequence[int]], *, is_dry_run: bool = False) -> Commit:
        """Return the commit of consecutive writes to each of some documents. Their earlier ones must be committed."""
        records, placeholders = list(map(self._net, documents)), {}
        if self.stores_revisions and not is_dry_run:
            records = [replace(one, document=self.context.revisions.fill_committed(one.document)) for one in records]
            placeholders = {self.first_placeholder + one: at for at, writes in enumerate(documents) for one in writes}
        updates = [at for at, writes in enumerate(documents) if self._origins[writes[0]].is_update]
        return Commit(
            self.by_number(), records, updates, placeholders, is_observed=True, is_part=True, is_dry_run=is_dry_run
        )

    def validate_searches(self, writes: Sequence[int]) -> Validation:
        """Check the searches of those writes that are the inserts of an UPSERT."""
        found = Validation([], {})
        for target in self.collections.values():
            if target.search_validator is None:
                continue
            own = [one for one in writes if self.collection[one] == target.position]
            if searches := {one: search for one in own if (search := self._origins[one].search)}:
                reads, matches = target.search_validator.validate(searches, partial(self._first_write, target))
                found = Validation(found.reads + reads, found.matches | matches)
        return found

    def _first_write(self, target: WrittenCollection, uuid: bytes) -> int:
        return ABSENT if (last := target.latest.get(uuid)) == ABSENT else self.history(last)[0]

    def _net(self, writes: Sequence[int]) -> Write:
        last, previous = self.writes[writes[-1]], self.previous[writes[0]]
        if previous != ABSENT:
            return replace(last, expect=(self.context.revisions.versions[self.first_revision + previous],))
        return last if len(writes) == 1 else replace(last, expect=self.writes[writes[0]].expect)
