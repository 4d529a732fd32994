"""Edges as documents, by their numbers: everything that was stored, or only what rows use of it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final, Literal, TypeAlias

from themis_server.query.execution.documents import DocumentReader
from themis_server.query.run import Run
from themis_server.query.store import Collection

Shown: TypeAlias = tuple[str, ...] | Literal["whole", "text"]
"""What rows use of edges: some attributes, all of each, or only its text for an answer."""

Sized: TypeAlias = tuple[Any, int]
"""A document, null if it is not there any more, and about how many bytes it takes."""

UUID_BYTES: Final = 16
_VALUE_BYTES: Final = 64
_KEPT_BYTES_MAX: Final = 16 << 20
"""Documents of so many bytes are kept as they are read; others are read again when a row shows them."""


class SomeAttributes:
    """Attributes of all edges, name by name."""

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names
        self._columns: list[list[Any]] = [[] for _ in names]

    def take(self, columns: Iterable[Sequence[Any]]) -> None:
        """Keep those of further edges."""
        for kept, column in zip(self._columns, columns, strict=True):
            kept += column

    def of(self, edges: Sequence[int]) -> Iterator[Sized]:
        """Yield edges with nothing but these attributes."""
        size = _VALUE_BYTES * (1 + len(self.names))
        for edge in edges:
            yield {name: column[edge] for name, column in zip(self.names, self._columns, strict=True)}, size


class WholeDocuments:
    """What was stored of all edges, or where it is found again."""

    names: Sequence[str] = ()

    def __init__(self, run: Run, collection: Collection, *, as_text: bool) -> None:
        self._run = run
        self._collection = collection
        documents = DocumentReader(collection)
        self._make = documents.text if as_text else documents.whole
        self.uuids = bytearray()
        """Of all edges, as they came."""
        self._stored: list[bytes] | None = []
        self._bytes = 0

    def pages(self) -> Iterator[Sequence[bytes]]:
        """Read the collection, and yield what is stored in it."""
        for pairs in self._run.store.scan(self._collection):
            stored = [one for _, one in pairs]
            self.uuids += b"".join([uuid for uuid, _ in pairs])
            self._bytes += sum(map(len, stored))
            if self._bytes > _KEPT_BYTES_MAX:
                self._stored = None
            elif self._stored is not None:
                self._stored += stored
            yield stored

    def of(self, edges: Sequence[int]) -> Iterator[Sized]:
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
