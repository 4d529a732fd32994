"""Versions of documents that a query sees in place of the stored ones."""

from __future__ import annotations

from bisect import bisect_left, insort
from collections.abc import Mapping, Sequence

import msgspec

from themis_server.indexes.secondary.entries import EntryExtractor, Index, Span
from themis_server.storage import values
from themis_server.storage.pages import Pair

_UUID_BYTES = 16


class Overlay:
    """The replaced documents of one collection, with their entries in the indexes that the query uses."""

    def __init__(self, namespace: str, images: Mapping[bytes, bytes | None] | None = None) -> None:
        """The owner of given `images` changes them itself, and calls `reindex` in place of `put`."""
        self._own: dict[bytes, bytes | None] = {}
        self.images = self._own if images is None else images
        """Stored values by uuid; None hides a document."""
        self._namespace = namespace
        self._indexes: dict[int, tuple[EntryExtractor, list[bytes]]] = {}

    def put(self, uuid: bytes, stored: bytes | None) -> None:
        """Replace or hide a document."""
        self.reindex(uuid, stored)
        self._own[uuid] = stored

    @property
    def is_indexed(self) -> bool:
        """Whether the query has used an index."""
        return bool(self._indexes)

    def reindex(self, uuid: bytes, stored: bytes | None) -> None:
        """Update the index entries of a document that is about to change."""
        for extractor, entries in self._indexes.values():
            for entry in _entries(extractor, uuid, self.images.get(uuid)):
                del entries[bisect_left(entries, entry)]
            for entry in _entries(extractor, uuid, stored):
                insort(entries, entry)

    def index_scan(self, index: Index, spans: Sequence[Span]) -> list[Pair]:
        """Return the documents that have entries in some spans of an index."""
        if index.number not in self._indexes:
            extractor = EntryExtractor(index, self._namespace)
            found = [entry for uuid, stored in self.images.items() for entry in _entries(extractor, uuid, stored)]
            self._indexes[index.number] = extractor, sorted(found)
        _, entries = self._indexes[index.number]
        in_spans = [entries[bisect_left(entries, span.start) : bisect_left(entries, span.end)] for span in spans]
        uuids = dict.fromkeys([entry[-_UUID_BYTES:] for chunk in in_spans for entry in chunk])
        return [(uuid, stored) for uuid in uuids if (stored := self.images[uuid]) is not None]


def _entries(extractor: EntryExtractor, uuid: bytes, stored: bytes | None) -> list[bytes]:
    if stored is None:
        return []
    return [entry + uuid for entry in extractor.entries(msgspec.json.decode(values.document_of(stored)))]
