"""Edge documents by edge number: complete, or projected to the attributes that rows use."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final, Literal, TypeAlias

from themis_server.query.documents.decoding import DocumentReader, FieldReader
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair

DocumentProjection: TypeAlias = tuple[str, ...] | Literal["whole", "text"]
"""What rows use of an edge or a vertex: some attributes, the whole document, or only its JSON for the response."""

SizedDocument: TypeAlias = tuple[Any, int]
"""A document (null if it no longer exists) and its approximate size in bytes."""

_VALUE_BYTES: Final = 64
_RETAINED_BYTES_MAX: Final = 16 << 20
"""Scanned documents are retained up to this size; beyond it they are fetched again on demand."""


def decode_edges(collection: Collection, pairs: Sequence[Pair], projection: DocumentProjection | None) -> list[Any]:
    """Return as much of some stored edges as rows use."""
    if not projection:
        return [{}] * len(pairs)
    if isinstance(projection, tuple):
        return [dict(zip(projection, row, strict=True)) for row in FieldReader(projection)(pairs)]
    documents = DocumentReader(collection)
    make = documents.text if projection == "text" else documents.whole
    return [make(uuid, stored) for uuid, stored in pairs]


class EdgeAttributes:
    """Selected attributes of all edges, as columns."""

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self._columns: list[list[Any]] = [[] for _ in names]

    def extend(self, columns: Iterable[Sequence[Any]]) -> None:
        """Append the attributes of more edges."""
        for retained, column in zip(self._columns, columns, strict=True):
            retained += column

    def of(self, edges: Sequence[int]) -> Iterator[SizedDocument]:
        """Yield edges with nothing but these attributes."""
        size = _VALUE_BYTES * (1 + len(self.names))
        for edge in edges:
            yield {name: column[edge] for name, column in zip(self.names, self._columns, strict=True)}, size


class EdgeDocuments:
    """The stored documents of all edges, or only their uuids if the documents are too large."""

    names: Sequence[str] = ()

    def __init__(self, run: Run, collection: Collection, *, as_text: bool) -> None:
        self._run = run
        self._collection = collection
        documents = DocumentReader(collection)
        self._make = documents.text if as_text else documents.whole
        self.uuids = bytearray()
        """The uuids of all edges, in scan order."""
        self._stored: list[bytes] | None = []
        self._bytes = 0

    def pages(self) -> Iterator[Sequence[bytes]]:
        """Scan the collection and yield pages of stored values."""
        for pairs in self._run.store.scan(self._collection):
            stored = [value for _, value in pairs]
            self.uuids += b"".join([uuid for uuid, _ in pairs])
            self._bytes += sum(map(len, stored))
            if self._bytes > _RETAINED_BYTES_MAX:
                self._stored = None
            elif self._stored is not None:
                self._stored += stored
            yield stored

    def of(self, edges: Sequence[int]) -> Iterator[SizedDocument]:
        """Yield edges as documents."""
        uuids = [bytes(self.uuids[edge * UUID_BYTES : (edge + 1) * UUID_BYTES]) for edge in edges]
        found: Sequence[bytes | None]
        if self._stored is not None:
            found = [self._stored[edge] for edge in edges]
        else:
            self._run.stats.documents_looked_up += len(uuids)
            found = self._run.store.fetch_as_scanned(self._collection, uuids)
        for uuid, stored in zip(uuids, found, strict=True):
            yield (None, 0) if stored is None else (self._make(uuid, stored), len(stored))
