"""A hash index over the committed documents of a collection, which follows its change feed.

With it, each part of a large UPSERT reads only what was written since the previous part.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from itertools import chain
from typing import Any

from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection
from themis_server.query.writes.example_index import ExampleIndex
from themis_server.storage.pages import Pair

ExampleOf = Callable[[bytes, bytes], list[Any]]
"""Returns the example that a uuid and a stored value match."""


class CommittedExamples:
    """It is built at its first use, and again if the feed cannot be continued."""

    def __init__(
        self, store: WritingStore, collection: Collection, example_of: ExampleOf, spill: SpillSpace | None
    ) -> None:
        self._store = store
        self._collection = collection
        self._example_of = example_of
        self._spill = spill
        self._index = ExampleIndex(spill, None)
        self._position = b""

    def matches(self, fingerprints: Iterable[bytes]) -> list[Pair]:
        """Return the documents that match some examples, after every write that was acknowledged before the call."""
        while self._advance():
            pass
        uuids = list(chain.from_iterable(map(self._index.matches, fingerprints)))
        found = self._store.fetch(self._collection, uuids)
        return [(uuid, stored) for uuid, stored in zip(uuids, found, strict=True) if stored is not None]

    def _advance(self) -> bool:
        """Apply a page of changes; return whether there are more."""
        changes = self._store.commits.changes(self._collection, self._position)
        documents: Iterable[tuple[bytes, bytes | None]] | None = changes.documents
        if documents is None:
            self._index = ExampleIndex(self._spill, None)
            documents = chain.from_iterable(self._store.scan(self._collection))
        for uuid, stored in documents:
            self._index.put(uuid, None if stored is None else self._example_of(uuid, stored))
        self._position = changes.position
        return changes.has_more
