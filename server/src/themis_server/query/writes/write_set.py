"""The writes of one evaluation of a query, which its later reads see.

A record is conditional on the version that it replaces, and goes to the commit as it is. Each commit policy extends
the write set by how it keeps a record: in memory, on disk, or not at all because it is sent at once.
"""

from __future__ import annotations

import sys
from abc import ABC, abstractmethod
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from functools import partial
from operator import attrgetter
from random import Random
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.query.buffers.compact import ABSENT, UuidMap
from themis_server.query.buffers.records import Records
from themis_server.query.commit.constraints import Constraints
from themis_server.query.commit.retries import needs_revisions, too_many_writes
from themis_server.query.indexing.constraint_values import constrained_values
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.store import Collection, WriteOutcome, WriteStatus
from themis_server.query.transactions.overlay import Overlay
from themis_server.query.values.randomness import SecretRandom
from themis_server.query.writes.context import WriteContext
from themis_server.query.writes.key_numbers import KeyNumbers
from themis_server.query.writes.large_documents import LargeDocuments
from themis_server.query.writes.missed_searches import SearchValidator
from themis_server.query.writes.pending_write import Document, PendingWrite
from themis_server.query.writes.placeholders import first_placeholder, numbers_in
from themis_server.query.writes.remainder import Remainder
from themis_server.query.writes.seen_versions import SeenVersions
from themis_server.storage import values
from themis_server.storage.writes import Write

_uuid_of: Final = attrgetter("uuid")
_version_of: Final = attrgetter("version")


class WrittenCollection(msgspec.Struct):
    """A collection of a write set."""

    collection: Collection
    position: int
    number: int
    """Its `Write.collection`: the id, or a negative number if it does not exist yet."""
    latest: UuidMap
    """The number of each document's last record."""
    constraints: Constraints | None = None
    key_random: Random | None = None
    search_validator: SearchValidator | None = None


class _Images(Mapping[bytes, bytes | None]):
    """The stored values that a collection's written documents will have."""

    def __init__(self, records: list[Write] | Records[Write], latest: UuidMap, first_placeholder: int) -> None:
        self._records = records
        self._latest = latest
        self._first_placeholder = first_placeholder

    def __len__(self) -> int:
        return len(self._latest)

    def __iter__(self) -> Iterator[bytes]:
        return (self._records[number].uuid for number in self._latest.values)

    def __contains__(self, uuid: object) -> bool:
        return isinstance(uuid, bytes) and self._latest.get(uuid) != ABSENT

    def __getitem__(self, uuid: bytes) -> bytes | None:
        if (number := self._latest.get(uuid)) == ABSENT:
            raise KeyError(uuid)
        return _image(self._records[number], self._first_placeholder + number)


def _image(record: Write, version: int) -> bytes | None:
    return values.pack(version, record.document, record.name) if record.document else None


def entity_keys(documents: Iterable[tuple[int, bytes]]) -> list[bytes]:
    """Return the keys to lock for pairs of `Write.collection` and uuid. A collection that does not exist has none."""
    return [number.to_bytes(4) + uuid for number, uuid in dict.fromkeys(documents) if number > 0]


class WriteSet(ABC):
    """What the write sets of all commit policies share: the collections, and what is known of their documents."""

    rows_max = sys.maxsize
    """With more documents in one operation, the evaluation is certain not to commit."""
    before_images_room: float = 0
    """For how many bytes of the replaced documents it has a use."""
    keeps_steps = False
    """Whether it needs the effect of each row on a document, and not only their net effect."""
    checked_prefix = b""
    """Its `Run.placeholder_prefix`. Empty if it has real revisions, or will not be committed."""
    remainder: Remainder | None = None
    large_documents: LargeDocuments | None = None
    """Set if it heeds the size of what its writes replace."""
    validates_own_reads = False
    """Whether the documents that it replaces are too many for the read set. Their records validate them anyway."""
    spills = False
    """Whether it keeps its records on disk when memory is short."""

    def __init__(self, context: WriteContext) -> None:
        run, store = context.run, context.store
        self.store = store
        self.fetch = store.fetch
        """Reads the committed documents of a written collection."""
        self.names = context.summary.collections
        """Of the collections that the plan writes."""
        self.findings = context.findings
        self.limits = context.limits
        self.collections: dict[tuple[str, str], WrittenCollection] = {}
        """By namespace and name."""
        self._overlays: dict[str, Overlay] = {}
        self.seen = defaultdict[str, SeenVersions](partial(SeenVersions, run.spill))
        self._run = run
        self._query = context

    @property
    def validates_searches(self) -> bool:
        """Whether the inserts of an UPSERT need their searches. A serializable query validates all reads anyway."""
        return self._run.recorder is None and not self._query.summary.allows_phantoms

    def may_have_large_documents(self, *, is_input_spilled: bool) -> bool:
        """Whether batches should begin short, and grow only as far as the size of their documents allows."""
        return is_input_spilled or bool(self.large_documents)

    def too_many_rows(self) -> Exception:
        """Return the exception for more than `rows_max` documents."""
        return too_many_writes(self.rows_max)

    def target(self, collection: Collection) -> WrittenCollection:
        """Return the entry of a collection, which is added if necessary."""
        if (found := self.collections.get(name := (collection.namespace, collection.name))) is None:
            position = len(self.collections)
            number = collection.id if collection.id > 0 else -1 - position
            found = self.collections[name] = WrittenCollection(collection, position, number, UuidMap(self._run.spill))
        return found

    def overlay(self, name: str) -> Overlay | None:
        """Return the documents that the query sees in place of a collection's stored ones, if any."""
        return self._overlays.get(name)

    def begin_operation(self, collection: Collection) -> WrittenCollection:
        """Return the entry of a collection that is about to be written."""
        return self.target(collection)

    def key_bits(self, target: WrittenCollection) -> int:
        """Return the random bits of a new key."""
        return self._run.key_random.getrandbits(128)

    @property
    def key_numbers(self) -> KeyNumbers:
        """The source of the numbers in new keys."""
        return self._query.key_numbers

    def earlier_key(self, target: WrittenCollection, document: Document) -> tuple[bytes, str] | None:
        """Return the key that an earlier evaluation has generated for such a document, and committed."""
        return None

    def needs_read(self, target: WrittenCollection, insert: PendingWrite, options: ModifyOptions) -> bool:
        """Whether to look up the key of an insert, instead of leaving it to the commit to find it taken."""
        return insert.conflicts > 0

    def scanned_versions(self, name: str) -> SeenVersions | None:
        """Return the versions on which the removals from a collection may rely, without reading their documents again.

        Only the commit then notices a change. Another operation could fail of it before, so there must be none.
        """
        is_only_operation = self._query.summary.independent is not None and len(self.names) == 1
        if not is_only_operation or self.before_images_room > 0 or self._run.recorder is not None:
            return None
        return self.seen.get(name)

    def outdated(self, target: WrittenCollection, batch: Sequence[PendingWrite]) -> set[bytes]:
        """Return the documents of which the query has read another version than the one that they replace."""
        if (seen := self.seen.get(target.collection.name)) is None:
            return set()
        changed = seen.outdated(list(map(_uuid_of, batch)), list(map(_version_of, batch)))
        return {uuid for uuid in changed if target.latest.get(uuid) == ABSENT}

    def record_duplicate(self, target: WrittenCollection, uuid: bytes, document: Document) -> None:
        """Record what a row would have inserted if its document did not exist."""
        return

    @abstractmethod
    def mark_stale(self, target: WrittenCollection, first: PendingWrite) -> None:
        """Record that a document is `outdated`; may raise `Conflict`."""

    @abstractmethod
    def write(
        self, target: WrittenCollection, collection: Collection, batch: Sequence[PendingWrite], options: ModifyOptions
    ) -> Sequence[WriteOutcome]:
        """Add the records of distinct documents; raises `NotAtomic`."""


class BufferedWrites(WriteSet):
    """A write set that holds its records until the evaluation has ended."""

    writes: list[Write] | Records[Write]
    is_observed = True
    """Whether the rest of the query may see the effect of a write, and so needs the defaults of schemas."""

    def __init__(self, context: WriteContext, prefix: int) -> None:
        """`prefix` is that of the placeholders."""
        super().__init__(context)
        self.prefix = self.checked_prefix = b"%d" % prefix
        self.first_placeholder = first_placeholder(prefix)
        self.stale: dict[tuple[int, bytes], None] = {}
        """The documents that have changed since they were read, as (number of the collection, uuid)."""

    def key_bits(self, target: WrittenCollection) -> int:
        """Return the same bits in each evaluation, so that the findings apply to the same documents."""
        if target.key_random is None:
            target.key_random = SecretRandom(f"{self.findings.key_seed} keys of {target.collection.name}")
        return target.key_random.getrandbits(128)

    def mark_stale(self, target: WrittenCollection, first: PendingWrite) -> None:
        """The evaluation goes on, to find all documents that the next one should lock."""
        self.stale[target.number, first.uuid] = None

    def write(
        self, target: WrittenCollection, collection: Collection, batch: Sequence[PendingWrite], options: ModifyOptions
    ) -> Sequence[WriteOutcome]:
        """Add the records that the commit is not known to refuse, with the defaults of their schema."""
        if (overlay := self._overlays.get(collection.name)) is None:
            images = _Images(self.writes, target.latest, self.first_placeholder)
            overlay = self._overlays[collection.name] = Overlay(collection.namespace, images)
        failures, defaults = self._failures(collection, batch), {}
        if self.is_observed and collection.id > 0 and (collection.has_schema or self.findings.has_new_schema):
            puts = [one.record for one in batch if one.record and one.record.document and one.uuid not in failures]
            defaults = self._apply_schema(collection, puts, {one.uuid for one in batch if one.is_update})
        outcomes, is_indexed = [], overlay.is_indexed
        for pending in batch:
            record, uuid = pending.record, pending.uuid
            assert record is not None
            if uuid in failures:
                outcomes.append(failures[uuid])
                continue
            if completed := defaults.get(uuid, b""):
                record = replace(record, document=completed)
            if is_indexed:
                overlay.reindex(uuid, _image(record, self.first_placeholder))
            overlay.growth += (not pending.version) - (not record.document)
            version = self.first_placeholder + self._add(target, pending, record)
            outcomes.append(WriteOutcome(WriteStatus.WRITTEN, version, completed))
        return outcomes

    def _failures(self, collection: Collection, batch: Sequence[PendingWrite]) -> dict[bytes, WriteOutcome]:
        failures, refusals = {}, self.findings.refusals
        for pending in batch:
            assert pending.record is not None
            if len(document := pending.record.document) > self.limits.document_bytes_max:
                failures[pending.uuid] = WriteOutcome(WriteStatus.TOO_LARGE, 0)
            elif refusals and (refusal := refusals.get((collection.name, pending.uuid, hash(document)))):
                failures[pending.uuid] = WriteOutcome(WriteStatus.REFUSED, 0, refusal=refusal)
        return failures

    def _apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> dict[bytes, bytes]:
        """Validate documents, and return by uuid those that get defaults."""
        documents = self.store.inspector.apply_schema(collection, puts, updates) if puts else ()
        return {put.uuid: document for put, document in zip(puts, documents, strict=True) if document}

    @abstractmethod
    def _add(self, target: WrittenCollection, pending: PendingWrite, record: Write) -> int:
        """Keep the record of a write, which has its defaults by now, and return its number."""

    def _holds_revisions(self, target: WrittenCollection, record: Write) -> bool:
        """Whether a record holds the placeholders of new revisions.

        Raises:
            NotAtomic: a commit cannot replace them.
        """
        if numbers_in(record.name.encode(), self.prefix):
            raise needs_revisions()
        if not numbers_in(record.document, self.prefix):
            return False
        if target.constraints is None:
            (target.constraints,) = self.store.inspector.constraints([target.collection])
        if numbers_in(constrained_values(record.document, target.constraints.fields), self.prefix):
            raise needs_revisions()
        return True

    def by_number(self) -> dict[int, Collection]:
        """Return the collections as a `Commit` has them."""
        return {target.number: target.collection for target in self.collections.values()}
