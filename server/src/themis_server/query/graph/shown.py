"""Documents of vertices and edges for rows: read many at a time, and kept while they are few."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Final, Generic, TypeVar

from themis_server._generated.urn import uuid_to_bytes
from themis_server.query.execution.documents import DocumentReader
from themis_server.query.execution.references import resolve_reference
from themis_server.query.execution.scan import by_uuid
from themis_server.query.graph.edge_documents import Sized
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.storage.pages import page_capacity
from themis_server.storage.references import UUID_CHARACTERS

KeyT = TypeVar("KeyT")

Read = Callable[[Iterable[KeyT]], Iterable[tuple[KeyT, Sized]]]
"""Yields the documents with some keys, in any order."""

_KEPT_BYTES_MAX: Final = 32 << 20
_KEPT_MAX: Final = 1 << 17
"""Small documents take ten times more as objects than they do stored."""
_LOOK_UPS_MAX: Final = 2000
"""After so many look-ups a collection of no more than a hundred times as many documents is read as a whole."""
_WHOLE_FACTOR: Final = 100


class Shown(Generic[KeyT]):
    """Documents by their keys, as rows show them."""

    def __init__(self, read: Read[KeyT]) -> None:
        self._read = read
        self._kept: dict[KeyT, Any] = {}
        self._bytes = 0

    @property
    def at_once(self) -> int:
        """How many may be asked for together, by the size of those that are kept."""
        return page_capacity(len(self._kept), self._bytes)

    def of(self, keys: Iterable[KeyT]) -> Mapping[KeyT, Any]:
        """Return the documents of at least these keys, null for what is not there. It changes with the next call."""
        wanted = dict.fromkeys(keys)
        is_full = self._bytes > _KEPT_BYTES_MAX or len(self._kept) > _KEPT_MAX
        if is_full and not wanted.keys() <= self._kept.keys():
            self._kept.clear()
            self._bytes = 0
        for key, (document, size) in self._read([key for key in wanted if key not in self._kept]):
            self._kept[key] = document
            self._bytes += size
        return self._kept


def vertices(run: Run, *, as_text: bool) -> Shown[str]:
    """Return documents by references; `as_text`: they only go into the answer."""
    return Shown(_Vertices(run, as_text=as_text).read)


class _Vertices:
    def __init__(self, run: Run, *, as_text: bool) -> None:
        self._run = run
        self._as_text = as_text
        self._collections: dict[str, _Stored | None] = {}

    def read(self, references: Iterable[str]) -> Iterator[tuple[str, Sized]]:
        wanted: dict[str, list[str]] = {}
        for reference in references:
            wanted.setdefault(reference[:-UUID_CHARACTERS], []).append(reference)
        for collection, mine in wanted.items():
            stored = self._stored(collection, mine[0])
            if stored is None:
                yield from ((reference, (None, 0)) for reference in mine)
                continue
            make = stored.documents.text if self._as_text else stored.documents.whole
            uuids = [uuid_to_bytes(reference[-UUID_CHARACTERS:]) for reference in mine]
            for reference, uuid, one in zip(mine, uuids, stored.of(uuids), strict=True):
                yield reference, (None, 0) if one is None else (make(uuid, one), len(one))

    def _stored(self, name: str, reference: str) -> _Stored | None:
        """Return the collection of a reference; `name` is what stands before the uuid in it."""
        if name not in self._collections:
            place = resolve_reference(self._run, reference)
            self._collections[name] = None if place is None else _Stored(self._run, place[0])
        return self._collections[name]


class _Stored:
    """Entities of one collection by their uuids: the few that are asked for, or all of it once they are many."""

    def __init__(self, run: Run, collection: Collection) -> None:
        self.documents = DocumentReader(collection)
        self._run = run
        self._collection = collection
        self._looked_up = 0
        self._all: Mapping[bytes, bytes] | None = None

    def of(self, uuids: list[bytes]) -> Iterable[bytes | None]:
        if self._all is None and self._looked_up > _LOOK_UPS_MAX:
            if (count := self._run.store.count(self._collection)) <= _LOOK_UPS_MAX * _WHOLE_FACTOR:
                self._all = by_uuid(self._run, self._collection, count)
            self._looked_up = -_LOOK_UPS_MAX * _WHOLE_FACTOR
        if self._all is not None:
            return map(self._all.get, uuids)
        self._looked_up += len(uuids)
        self._run.stats.documents_looked_up += len(uuids)
        return self._run.store.fetch_as_scanned(self._collection, uuids)
