"""Keeps the tables that workers have made, each with the versions that its collection had before.

So a statement needs no worker while nothing is written, and gets the rows of other nodes and of a restricted caller
without reading them again.
"""

from __future__ import annotations

from collections import OrderedDict
from collections.abc import Mapping
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

from themis_server.derived import manifest
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.worker.protocol.table_messages import PreparedTable, WantedTable

Versions: TypeAlias = tuple[tuple[str, int], ...]
"""Each shard, with its last write to a collection."""

_ENTRIES_MAX: Final = 1024
_BUDGET_SHARE: Final = 2
"""It takes at most this fraction of the budget from the column and table files."""


class TableKey(NamedTuple):
    """All that a table depends on, apart from the documents."""

    collection: int
    wanted: WantedTable
    restriction: bytes | None
    """The `read_digest`, which is equal for callers from whom the same is hidden."""


class CachedTable(NamedTuple):
    """A table. Any of its files may be gone, which leaves its columns."""

    versions: Versions
    table: PreparedTable


class TableCache:
    """Owns the files of its tables, apart from table files. Event loop only."""

    def __init__(self, registry: DerivedFileRegistry) -> None:
        self._registry = registry
        self._tables = OrderedDict[TableKey, CachedTable]()
        self._files = OrderedDict[TableKey, Mapping[Path, int]]()
        """With their sizes. Both have the least recently used first."""
        self._bytes = 0
        self.erasures = 0
        """Counts the calls of `erase`. A table that was begun before one must not be cached."""

    def get(self, key: TableKey) -> CachedTable | None:
        """Return the last table with a key."""
        for entries in (self._tables, self._files):
            if key in entries:
                entries.move_to_end(key)
        return self._tables.get(key)

    def put(self, key: TableKey, cached: CachedTable, files: Mapping[Path, int]) -> None:
        """Replace a table, and take over some files."""
        self._delete_files(key)
        self._tables[key], self._files[key] = cached, files
        self._bytes += (size := sum(files.values()))
        if size > (bytes_max := self._registry.bytes_max // _BUDGET_SHARE):
            self._delete_files(key)
        while self._bytes > bytes_max:
            self._delete_files(next(iter(self._files)))
        if len(self._tables) > _ENTRIES_MAX:
            self._delete_files(self._tables.popitem(last=False)[0])
        self._registry.set_aside(self._bytes)

    def erase(self, collection: int) -> None:
        """Delete the tables of a collection."""
        self.erasures += 1
        for key in [key for key in self._tables if key.collection == collection]:
            del self._tables[key]
            self._delete_files(key)
        self._registry.set_aside(self._bytes)

    def clear(self) -> None:
        """Delete all."""
        while self._tables:
            self._delete_files(self._tables.popitem()[0])
        self._registry.set_aside(0)

    def _delete_files(self, key: TableKey) -> None:
        files = self._files.pop(key, {})
        self._bytes -= sum(files.values())
        manifest.unlink(files)
