"""The uncommitted writes of a query of any size. Like a `WriteBuffer`, it shows them to the query's later reads.

Each row's write is retained, and is known by its number. Documents and their index spill to disk.
"""

from __future__ import annotations

import re
from array import array
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Final, NamedTuple

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.lru import LruCache
from themis_server.query.constraint_values import constrained_values, signature
from themis_server.query.constraints import Constraints, Document
from themis_server.query.execution.overlay import Overlay
from themis_server.query.execution.write_buffer import Findings, needs_revisions
from themis_server.query.parts.compact import ABSENT, KeyTable, Vector
from themis_server.query.spill.file import SpillFile
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import (
    Collection,
    Mutation,
    Operation,
    TransactionLimits,
    WriteOutcome,
    WriteStatus,
    WritingStore,
)
from themis_server.storage import values

PLACEHOLDER_PREFIXES: Final = range(8 * 10**9, 9 * 10**9)
UUID_BYTES: Final = 16
_NUMBER_DIGITS: Final = 9
_BLOCK_BYTES: Final = 16 << 10
_RECORD_BYTES: Final = 64
_CACHED_BLOCKS: Final = 8
_MEMORY_SHARE: Final = 16
"""Blocks stay in memory up to one part in so many of the query's limit."""

decode_document: Final = msgspec.json.Decoder(Document).decode


class StagedWrite(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The write of one row."""

    change: Mutation
    completed: bytes
    """The document with its defaults; empty if it gets none."""
    before: bytes | None
    """For a document's first write, the stored value, if constraints or a later evaluation need it."""

    @property
    def document(self) -> bytes | None:
        """What will be stored."""
        return self.completed or self.change.document

    @property
    def base_version(self) -> int:
        """For a document's first write, the committed version that it replaces."""
        assert self.change.versions
        return self.change.versions[0]


RowWrites = Sequence[tuple[int, int, Mutation]]
"""The writes to one document, each with its source row (`ABSENT` if untracked) and its `PendingWrite.number`."""

_encode_block: Final = msgspec.msgpack.Encoder().encode
_decode_block: Final = msgspec.msgpack.Decoder(list[StagedWrite]).decode


class Revisions:
    """The versions of staged writes, over all evaluations of a query. Until its commit a write has a placeholder."""

    def __init__(self, prefix: int, spill: SpillSpace | None) -> None:
        self.versions = Vector(spill, "q")
        self.first_placeholder: int = prefix * 10**_NUMBER_DIGITS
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
    """What the evaluations of a query share."""

    store: WritingStore
    limits: TransactionLimits
    collections: Sequence[Collection]
    """The written ones, in the order of their operations. Each has one, and is known by its position here."""
    constraints: Sequence[Constraints]
    may_cascade_to_own: bool
    """Whether a cascade could reach a document that the query writes."""
    findings: Findings
    revisions: Revisions
    spill: SpillSpace | None
    on_progress: Callable[[int], None]
    """Is told the number of writes so far."""


class _Records:
    """An append-only list of writes, in blocks."""

    def __init__(self, spill: SpillSpace | None) -> None:
        self._spill = spill
        self._held: list[bytes] = []
        self._size = 0
        self._file: SpillFile | None = None
        self._starts = array("i", [0])
        self._tail: list[StagedWrite] = []
        self._tail_bytes = 0
        self._cache: LruCache[int, list[StagedWrite]] = LruCache(_CACHED_BLOCKS)

    def append(self, write: StagedWrite) -> None:
        self._tail.append(write)
        self._tail_bytes += _RECORD_BYTES + len(write.document or b"") + len(write.before or b"")
        if self._tail_bytes < _BLOCK_BYTES:
            return
        block = _encode_block(self._tail)
        self._starts.append(self._starts[-1] + len(self._tail))
        self._tail, self._tail_bytes = [], 0
        self._size += len(block)
        if self._spill is None or self._size * _MEMORY_SHARE <= self._spill.memory_bytes_max:
            self._held.append(block)
            return
        if self._file is None:
            self._file = SpillFile(self._spill)
        self._file.append(block)

    def __getitem__(self, number: int) -> StagedWrite:
        at = bisect_right(self._starts, number) - 1
        block = self._tail if at == len(self._starts) - 1 else self._cache.get(at)
        if block is None:
            held, file = self._held, self._file
            block = _decode_block(held[at] if file is None or at < len(held) else file.read(at - len(held)))
            self._cache.put(at, block)
        return block[number - self._starts[at]]


class _Images(Mapping[bytes, bytes | None]):
    """The stored values that a collection's written documents will have."""

    def __init__(self, records: _Records, latest: KeyTable, first_placeholder: int) -> None:
        self._records = records
        self._latest = latest
        self._first_placeholder = first_placeholder

    def __len__(self) -> int:
        return len(self._latest)

    def __iter__(self) -> Iterator[bytes]:
        return (self._records[number].change.uuid for number in self._latest.values)

    def __contains__(self, uuid: object) -> bool:
        return isinstance(uuid, bytes) and self._latest.get(uuid) != ABSENT

    def __getitem__(self, uuid: bytes) -> bytes | None:
        if (number := self._latest.get(uuid)) == ABSENT:
            raise KeyError(uuid)
        write, version = self._records[number], self._first_placeholder + number
        return None if write.document is None else values.pack(version, write.document, write.change.name)


class BeforeImages:
    """What a query's committed writes to a collection have replaced, so that it can be evaluated as it was."""

    def __init__(self) -> None:
        self.images: dict[bytes, bytes | None] = {}
        self.removed: set[bytes] = set()
        self._excluded: set[bytes] = set()

    def retain(self, write: StagedWrite) -> None:
        """Record an evaluation's first write to a document, which is committed."""
        if (uuid := write.change.uuid) not in self._excluded:
            self.images.setdefault(uuid, write.before)
            if write.document is None:
                self.removed.add(uuid)

    def exclude(self, uuids: Iterable[bytes]) -> None:
        """Show documents as they are from now on, if they were written and must be written again."""
        for uuid in self.images.keys() & uuids:
            del self.images[uuid]
            self._excluded.add(uuid)


class StagingArea:
    """The writes of one evaluation. Its arrays are indexed by the number of a write."""

    def __init__(self, context: StagingContext, rewound: Mapping[str, BeforeImages], *, is_dry_run: bool) -> None:
        """The `rewound` collections show their before-images until their operation begins."""
        self.context = context
        self.writes = _Records(context.spill)
        self.source = Vector(context.spill)
        self.input_order = Vector(context.spill)
        """Sorts writes as their input rows were before the grouping by document; ties are already in that order."""
        self._first_input = self._last_input = 0
        self.collection = Vector(context.spill, "H")
        self.previous = Vector(context.spill)
        """The write before it to the same document, or `ABSENT`."""
        self.size = Vector(context.spill)
        self.revision_holders, self.held_revisions = Vector(context.spill), Vector(context.spill)
        """Pairs of writes, of which the first stores the revision of the second."""
        self.stores_revisions = False
        self.blocked: set[int] = set()
        """Writes that store the revision of a write that an earlier evaluation has postponed."""
        self.latest = [KeyTable(context.spill, UUID_BYTES) for _ in context.collections]
        """For each collection, the last write by uuid."""
        self.stale: dict[tuple[int, bytes], list[int]] = {}
        """The source rows of each (collection, uuid) that has changed since it was read."""
        self.contested: set[int] = set()
        """Inserts whose key another row would take, with other constrained values, if they were skipped."""
        self.first_revision = len(context.revisions.versions)
        self.overlays: dict[str, Overlay] = {}
        self.growth = Counter[str]()
        self.rewound = {name: before for name, before in rewound.items() if before.images}
        self._retains_before = [
            one.name in rewound or constraints.exist
            for one, constraints in zip(context.collections, context.constraints, strict=True)
        ]
        self._is_dry_run = is_dry_run
        self._first_placeholder = context.revisions.first_placeholder + self.first_revision
        self._ranks: dict[int, int] = {}
        """The order in which the collections were first written."""
        self._numbers = {one.name: number for number, one in enumerate(context.collections)}
        for name, before in self.rewound.items():
            self.overlays[name] = Overlay(context.store.namespace, before.images)
            self.growth[name] = sum([(uuid in before.removed) - (not one) for uuid, one in before.images.items()])

    def __len__(self) -> int:
        return len(self.source)

    # For writers

    def begin_operation(self, name: str) -> None:
        """Show a collection as it is from now on. A subquery's operation begins again for each outer row."""
        self._first_input = self._last_input
        if self.rewound.pop(name, None) is not None:
            del self.overlays[name], self.growth[name]

    def created(self, name: str) -> Collection | None:
        """Return a collection that does not exist yet, if it has staged writes."""
        return self.context.collections[self._numbers[name]] if name in self.overlays else None

    def mark_stale(self, name: str, uuid: bytes, sources: Iterable[int]) -> None:
        """Record that the document of some source rows has changed since the query read it."""
        self.stale.setdefault((self._numbers[name], uuid), []).extend(sources)

    def record_duplicate(self, name: str, uuid: bytes, document: Document) -> None:
        """Record what a row would have inserted if its document did not exist."""
        number = self._numbers[name]
        constrained = self.context.constraints[number].fields
        if constrained and (write := self.latest[number].get(uuid)) != ABSENT:
            first = decode_document(self.writes[write].change.document or b"{}")
            if any([signature(first, fields) != signature(document, fields) for fields in constrained]):
                self.contested.add(write)

    def write(
        self, collection: Collection, rows: Sequence[RowWrites], before: Sequence[bytes | None]
    ) -> list[WriteOutcome]:
        """Stage the writes of distinct documents, given with their stored values; raises `NotAtomic`."""
        context, number = self.context, self._numbers[collection.name]
        self._ranks.setdefault(number, len(self._ranks))
        if collection.name not in self.overlays:
            images = _Images(self.writes, self.latest[number], self._first_placeholder)
            self.overlays[collection.name] = Overlay(collection.namespace, images)
        changes = [writes[-1][-1] for writes in rows]
        failures = [self._failure(collection, change) for change in changes]
        completed: dict[bytes, bytes] = {}
        if collection.id > 0 and (collection.has_schema or context.findings.has_new_schema):
            puts = [one for one, failed in zip(changes, failures, strict=True) if one.document and not failed]
            documents = context.store.apply_schema(collection, puts) if puts else ()
            completed = dict(zip([put.uuid for put in puts], documents, strict=True))
        outcomes = [
            failed or self._add(number, writes, stored, completed.get(change.uuid, b""))
            for writes, change, stored, failed in zip(rows, changes, before, failures, strict=True)
        ]
        context.on_progress(len(self))
        return outcomes

    def _failure(self, collection: Collection, change: Mutation) -> WriteOutcome | None:
        context, document = self.context, change.document or b""
        if len(document) > context.limits.document_bytes_max:
            return WriteOutcome(WriteStatus.TOO_LARGE, 0)
        if refusals := context.findings.refusals:
            refusal = refusals.get(((collection.namespace, collection.name, change.uuid), hash(change.document)))
            if refusal is not None:
                return WriteOutcome(WriteStatus.REFUSED, 0, refusal=refusal)
        return None

    def _store_revisions(self, write: int, change: Mutation) -> None:
        """Record the placeholders in a document; raises `NotAtomic` if a commit cannot replace them."""
        revisions, collection, document = self.context.revisions, self.collection[write], change.document or b""
        if revisions.pattern.search(change.name.encode()):
            raise needs_revisions()
        if not (held := revisions.pattern.findall(document)):
            return
        if revisions.pattern.search(constrained_values(document, self.context.constraints[collection].fields)):
            raise needs_revisions()
        self.stores_revisions = True
        for number in map(int, held):
            if (other := number - self.first_revision) < 0:
                if not revisions.versions[number]:
                    self.blocked.add(write)
            elif self._ranks[self.collection[other]] < self._ranks[collection]:
                self.revision_holders.append(write)
                self.held_revisions.append(other)
            else:
                raise needs_revisions()

    def _add(self, collection: int, writes: RowWrites, before: bytes | None, completed: bytes) -> WriteOutcome:
        name, last = self.context.collections[collection].name, writes[-1][-1]
        version, overlay = self._first_placeholder + len(self.source) + len(writes) - 1, self.overlays[name]
        if overlay.is_indexed:
            overlay.reindex(last.uuid, last.document and values.pack(version, completed or last.document))
        self.growth[name] += (last.document is not None) - (before is not None)
        for source, input_row, change in writes:
            number = len(self.source)
            previous = self.latest[collection].put(change.uuid, number)
            if source == ABSENT:  # each document then stands alone
                source = number if previous == ABSENT else self.source[previous]
            retains = previous == ABSENT and self._retains_before[collection]
            write = StagedWrite(change, completed if change is last else b"", before if retains else None)
            self.writes.append(write)
            self.source.append(source)
            self.input_order.append(position := self._first_input + input_row)
            self._last_input = max(self._last_input, position)
            self.collection.append(collection)
            self.previous.append(previous)
            self.size.append(len(write.document or b""))
            if not self._is_dry_run:
                self._store_revisions(number, change)
        return WriteOutcome(WriteStatus.WRITTEN, version, completed)

    # For the commit

    def describe(self, write: int) -> str:
        """Return the `_id` of a write's document."""
        staged = self.writes[write]
        name = staged.change.name or (values.name_of(staged.before) if staged.before else "")
        return f"{self.context.collections[self.collection[write]].name}/{name or uuid_from_bytes(staged.change.uuid)}"

    def history(self, write: int) -> list[int]:
        """Return the writes to a document, from its first up to this one."""
        writes = [write]
        while (write := self.previous[write]) != ABSENT:
            writes.append(write)
        return writes[::-1]

    def operation(self, writes: Sequence[int]) -> Operation:
        """Return the net effect of consecutive writes to a document. Its earlier ones must be committed."""
        last = self.writes[writes[-1]]
        first, previous = last if len(writes) == 1 else self.writes[writes[0]], self.previous[writes[0]]
        versions, number, change = self.context.revisions.versions, self.collection[writes[0]], last.change
        version = first.base_version if previous == ABSENT else versions[self.first_revision + previous]
        if (document := last.document) is None:
            return Operation(number, "delete", change.uuid, version)
        return Operation(number, "put", change.uuid, version, document, change.name, first.change.is_update)

    def with_revisions(self, operation: Operation, writes: Sequence[int]) -> Operation:
        """Prepare the net effect of writes for a commit, which replaces the placeholders of its own operations."""
        return msgspec.structs.replace(
            operation,
            document=self.context.revisions.fill_committed(operation.document),
            placeholders=tuple([self._first_placeholder + write for write in writes]),
        )
