"""Loads vertex and edge documents for result rows in batches, through a bounded cache."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Final, Generic, TypeVar

from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES, DocumentReader, decoder
from themis_server.query.documents.references import resolve_reference
from themis_server.query.documents.scan import known_keys, load_by_uuid
from themis_server.query.graph.edge_documents import DocumentProjection, SizedDocument
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.pages import page_capacity
from themis_server.storage.references import UUID_CHARACTERS

KeyT = TypeVar("KeyT")

Read = Callable[[Iterable[KeyT]], Iterable[tuple[KeyT, SizedDocument]]]
"""Yields the documents for some keys, in any order."""

_CACHE_BYTES_MAX: Final = 32 << 20
_CACHE_ENTRIES_MAX: Final = 1 << 17
"""Entries are limited too: small documents take ten times their stored size as Python objects."""
_LOOKUPS_MAX: Final = 2000
"""After this many lookups, a collection of at most `_FULL_SCAN_FACTOR` times as many documents is loaded entirely."""
_FULL_SCAN_FACTOR: Final = 100


class DocumentCache(Generic[KeyT]):
    """Documents by key. Cleared when full, not by LRU, so that all documents of one batch stay available together."""

    def __init__(self, read: Read[KeyT]) -> None:
        self._read = read
        self._cached: dict[KeyT, Any] = {}
        self._bytes = 0

    @property
    def batch_size(self) -> int:
        """How many documents to request at once, estimated from the size of the cached ones."""
        return page_capacity(len(self._cached), self._bytes)

    def load(self, keys: Iterable[KeyT]) -> Mapping[KeyT, Any]:
        """Return a mapping with at least these keys (null for missing documents), valid until the next call."""
        wanted = dict.fromkeys(keys)
        is_full = self._bytes > _CACHE_BYTES_MAX or len(self._cached) > _CACHE_ENTRIES_MAX
        if is_full and not wanted.keys() <= self._cached.keys():
            self._cached.clear()
            self._bytes = 0
        for key, (document, size) in self._read([key for key in wanted if key not in self._cached]):
            self._cached[key] = document
            self._bytes += size
        return self._cached


def vertex_cache(run: Run, projection: DocumentProjection) -> DocumentCache[str]:
    """Return a cache of vertex documents by reference."""
    return DocumentCache(_VertexLoader(run, projection).read)


class _VertexLoader:
    def __init__(self, run: Run, projection: DocumentProjection) -> None:
        self._run = run
        self._projection = projection
        self._collections: dict[str, _CollectionLoader | None] = {}

    def read(self, references: Iterable[str]) -> Iterator[tuple[str, SizedDocument]]:
        wanted: dict[str, list[str]] = {}
        for reference in references:
            wanted.setdefault(reference[:-UUID_CHARACTERS], []).append(reference)
        for collection, group in wanted.items():
            stored = self._stored(collection, group[0])
            if stored is None:
                yield from ((reference, (None, 0)) for reference in group)
                continue
            make = self._maker(stored.documents)
            uuids = [uuid_to_bytes(reference[-UUID_CHARACTERS:]) for reference in group]
            for reference, uuid, value in zip(group, uuids, stored.of(uuids), strict=True):
                yield reference, (None, 0) if value is None else (make(uuid, value), len(value))

    def _maker(self, documents: DocumentReader) -> Callable[[bytes, bytes], Any]:
        """Return what makes a vertex of its uuid and stored value. For ids alone, it parses nothing."""
        if not isinstance(names := self._projection, tuple):
            return documents.text if names == "text" else documents.whole
        fields = [name for name in names if name not in SYSTEM_ATTRIBUTES]
        read, known = decoder(fields) if fields else None, known_keys(self._run)
        is_named, prefix = len(fields) < len(names), documents.id_prefix
        if len(known) > _CACHE_ENTRIES_MAX:
            known.clear()

        def make(uuid: bytes, stored: bytes) -> dict[str, Any]:
            vertex = {} if read is None else dict(zip(fields, read(stored), strict=True))
            if is_named:
                vertex["_key"] = key = documents.key(uuid, stored)
                vertex["_id"], known[key] = prefix + key, uuid
                if "_rev" in names:
                    vertex["_rev"] = documents.rev(uuid, stored)
            return vertex

        return make

    def _stored(self, name: str, reference: str) -> _CollectionLoader | None:
        """Return the loader for a reference's collection; `name` is the reference's prefix."""
        if name not in self._collections:
            location = resolve_reference(self._run, reference)
            self._collections[name] = None if location is None else _CollectionLoader(self._run, location[0])
        return self._collections[name]


class _CollectionLoader:
    """Loads a collection's entities by uuid: by point lookups at first, then from one full scan."""

    def __init__(self, run: Run, collection: Collection) -> None:
        self.documents = DocumentReader(collection)
        self._run = run
        self._collection = collection
        self._looked_up = 0
        self._all: Mapping[bytes, bytes] | None = None

    def of(self, uuids: list[bytes]) -> Iterable[bytes | None]:
        if self._all is None and self._looked_up > _LOOKUPS_MAX:
            if (count := self._run.estimated_count(self._collection)) <= _LOOKUPS_MAX * _FULL_SCAN_FACTOR:
                self._all = load_by_uuid(self._run, self._collection, count)
            self._looked_up = -_LOOKUPS_MAX * _FULL_SCAN_FACTOR
        if self._all is not None:
            return map(self._all.get, uuids)
        self._looked_up += len(uuids)
        self._run.stats.documents_looked_up += len(uuids)
        return self._run.store.fetch_as_scanned(self._collection, uuids)
