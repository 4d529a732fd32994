"""Collects the reads of one collection during one evaluation of a statement.

A read that reaches its end has learned that there are no other documents, and becomes a range read. One that stops
early depends only on the documents that it was given and, if it was ordered, on the spans before them.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from operator import itemgetter
from typing import Final

from themis_server.indexes.secondary.range_reads import DIGEST_MASK, IndexSpan, Measure, RangeRead, version_digest
from themis_server.query.commit.ordered_reads import OrderedProgress
from themis_server.query.commit.reads import CollectionReads
from themis_server.query.store import Collection
from themis_server.storage import values

CONTRADICTORY: Final = 1 << 62
"""For a document that was read in two versions. No document has this one."""
_BYTES_PER_READ: Final = 4096
"""Validation loads documents, so large ones count several times."""
_RETAINED_BYTES_MAX: Final = 1 << 20
_stored: Final = itemgetter(1)


@dataclass(eq=False, slots=True)
class OpenRead:
    """A scan of some spans, or without any of the collection, that has not ended."""

    spans: tuple[IndexSpan, ...]
    progress: OrderedProgress | None
    found: set[tuple[bytes, int]] = field(default_factory=set)
    """Uuids with their versions."""
    cost: int = 0


class ReadLog:
    """The reads of one collection."""

    def __init__(self, collection: Collection) -> None:
        self.collection = collection
        self.versions: dict[bytes, int] = {}
        self._in_ranges: set[tuple[bytes, int]] = set()
        self._open: dict[OpenRead, None] = {}
        self.ranges: dict[RangeRead, None] = {}
        self.claims: dict[tuple[int, bytes, bool], None] = {}
        self.cost = 0
        """What it counts towards `READS_MAX`."""
        self.documents: dict[bytes, bytes | None] = {}
        """The first documents that were read. Since the commit validates them, a write need not read them again."""
        self._room_bytes = _RETAINED_BYTES_MAX

    @property
    def is_repeatable(self) -> bool:
        """Whether `documents` has room for all that was read."""
        return self._room_bytes > 0

    def _retain(self, pairs: Sequence[tuple[bytes, bytes | None]]) -> None:
        self._room_bytes -= sum(map(len, filter(None, map(_stored, pairs))))
        self.documents.update(pairs if self._room_bytes > 0 else [one for one in pairs if one[0] in self.documents])

    def add_version(self, uuid: bytes, version: int) -> None:
        """Record the version of a document; 0 if there is none."""
        if (uuid, version) not in self._in_ranges and self.versions.setdefault(uuid, version) != version:
            self.versions[uuid] = CONTRADICTORY

    def add_documents(self, pairs: Sequence[tuple[bytes, bytes | None]]) -> int:
        """Record reads by key, and return their cost."""
        self._retain(pairs)
        known = len(self.versions)
        for uuid, stored in pairs:
            self.add_version(uuid, 0 if stored is None else values.version_of(stored))
        return len(self.versions) - known

    def begin(self, spans: tuple[IndexSpan, ...], progress: OrderedProgress | None = None) -> OpenRead:
        """Record the start of a scan."""
        self._open[read := OpenRead(spans, progress, cost=len(spans))] = None
        return read

    def advance(self, read: OpenRead, page: list[tuple[bytes, bytes]]) -> int:
        """Record the next documents of a scan, and return their cost."""
        self._retain(page)
        read.found.update([(uuid, values.version_of(stored)) for uuid, stored in page])
        cost = len(page) + sum([len(stored) // _BYTES_PER_READ for _, stored in page])
        read.cost += cost
        if read.progress is not None:
            read.progress.add(page)
        return cost

    def end(self, read: OpenRead) -> int:
        """Record that a scan has delivered all its documents. Return its cost if it has repeated another, or 0."""
        del self._open[read]
        known = len(self.ranges)
        self._add_range(read, read.spans)
        return read.cost if len(self.ranges) == known else 0

    def _add_range(self, read: OpenRead, spans: tuple[IndexSpan, ...]) -> None:
        progress = read.progress
        found = read.found if progress is None else {one for one in read.found if progress.is_within(one[0], spans)}
        digest = sum([version_digest(version, uuid) for uuid, version in found]) & DIGEST_MASK
        self.ranges[RangeRead(Measure.DOCUMENTS, digest, len(found), spans)] = None
        self._in_ranges |= found
        for uuid, version in read.found - found:
            self.add_version(uuid, version)

    def reads(self) -> CollectionReads:
        """Return what a commit must validate, if no open scan goes on."""
        collection, extents = self.collection, {}
        for read in self._open:
            extents[read.spans] = True
            if read.progress is not None and (spans := read.progress.completed()):
                self._add_range(read, spans)
            for uuid, version in read.found:
                self.add_version(uuid, version)
        return CollectionReads(
            collection.namespace,
            collection.name,
            collection.id,
            self.versions,
            [*self.claims],
            [*self.ranges],
            [*extents],
        )
