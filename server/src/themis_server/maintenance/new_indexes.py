"""Tells the first build of an index from a rebuild, since only the first may be canceled by dropping the index.

The catalog does not record that a local, vector or full-text index was ever ready. So a build counts as the first only
if this node has just seen the index created, and has not completed its own part since. The job's record keeps the
answer. In doubt, as after a crash that left no record, it counts as a rebuild.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from themis_server.clock import Clock
from themis_server.metadata.catalog.catalog import Catalog, Collection
from themis_server.metadata.catalog.records import IndexRecord
from themis_server.metadata.ddl.indexes import indexes_of

_NEW_FOR_MS: Final = 60_000
"""Enough for the build to begin and get its record. A node that learns of an index later may have been cut off."""


class NewIndexes:
    """`is_built_here` says whether this node has completed its part of an index. Event loop only."""

    def __init__(self, catalog: Catalog, is_built_here: Callable[[int, IndexRecord], bool], clock: Clock) -> None:
        self._catalog = catalog
        self._is_built_here = is_built_here
        self._now_ms = clock.unix_ms
        self._oldest_ms = clock.unix_ms()
        self._seen: dict[tuple[int, int], int] = {}
        """When the recent indexes were created, by collection id and number."""
        self._unbuilt: dict[tuple[int, int], IndexRecord] = {}

    def observe(self, collection: Collection) -> None:
        """Note the indexes of a collection that has changed."""
        for index in indexes_of(self._catalog, collection):
            key = collection.id, index.number
            is_recent = key not in self._seen and index.created_ms >= self._oldest_ms
            if is_recent:
                self._seen[key] = index.created_ms
            if (is_recent and not collection.record.staged_for) or key in self._unbuilt:
                self._unbuilt[key] = index

    def refresh(self) -> None:
        """Forget the indexes that are built, or no longer recent."""
        self._oldest_ms = max(self._oldest_ms, self._now_ms() - _NEW_FOR_MS)
        self._seen = {key: created_ms for key, created_ms in self._seen.items() if created_ms >= self._oldest_ms}
        self._unbuilt = {
            key: index
            for key, index in self._unbuilt.items()
            if key in self._seen and key[0] in self._catalog.by_id and not self._is_built_here(key[0], index)
        }

    def is_first_build(self, collection_id: int, number: int) -> bool:
        """Whether a build of an index that begins now is certainly its first."""
        return (collection_id, number) in self._unbuilt
