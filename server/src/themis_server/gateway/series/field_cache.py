"""Caches the field names of each series, so that a search for latest values knows when it has found them all.

The first search of a collection lists the names in all its rows. Later ones read only the rows that are new.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from cachetools import LRUCache

from themis_server.gateway.series.changes import PAGE_BYTES, ShardPosition, new_rows
from themis_server.gateway.series.workload import Workload
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Collection
from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.blocks import block_fields
from themis_server.timeseries.rows import MULTI_SERIES, fields_by_series, start_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

BYTES_MAX: Final = 32 << 20
"""Of all collections."""
_ENTRY_BYTES: Final = 1024
_SERIES_BYTES: Final = 120
_SET_BYTES: Final = 300
_NAME_BYTES: Final = 120
_NO_NAMES: Final = frozenset[str]()


class StoredFields(NamedTuple):
    """What a collection has, or has had: neither deletion nor expiry removes anything. Immutable."""

    names: Mapping[bytes, frozenset[str]]
    """Of each series that has points."""
    times: tuple[int, int]
    """A range that covers all points."""
    positions: Mapping[str, ShardPosition]
    size_bytes: int


_NOTHING: Final = StoredFields({}, (TIME_MAX, TIME_MIN), {}, _ENTRY_BYTES)


class FieldCache:
    """The `StoredFields` of some collections. Event loop only."""

    def __init__(self) -> None:
        self._known = LRUCache[tuple[int, int], StoredFields | None](
            BYTES_MAX, getsizeof=lambda known: _ENTRY_BYTES if known is None else known.size_bytes
        )
        """By collection and topology epoch: after a recovery, versions may repeat. None if they are too large."""

    async def fields(self, shards: Shards, collection: Collection, workload: Workload) -> StoredFields | None:
        """Return those of a collection by a strong read, or None if they are too large; raises as `new_rows`."""
        key = collection.id, shards.routing.topology.current.epoch
        if (known := self._known.get(key, _NOTHING)) is None:
            return None
        update = _Update(known)
        positions: dict[str, ShardPosition] = {}
        async for page in new_rows(shards, collection, known.positions, positions):
            if rows := [(suffix, row) for suffix, row in page.rows if row]:
                workload.add_stored(rows)
                await workload.run(update.add, rows)
            if update.size_bytes > BYTES_MAX:
                self._known[key] = None
                return None
            if page.more:
                workload.add_scanned(PAGE_BYTES)
                await asyncio.sleep(0)  # a local shard answers without yielding
        self._known[key] = current = update.result(positions)
        return current


class _Update:
    """Adds rows to a copy, since other queries may be using the original."""

    def __init__(self, known: StoredFields) -> None:
        self._known = known
        self._changed: dict[bytes, frozenset[str]] = {}
        self._shared: dict[frozenset[str], frozenset[str]] = {}
        """Most series have the same names as others."""
        self._times = known.times
        self.size_bytes = known.size_bytes

    def add(self, rows: Sequence[tuple[bytes, bytes]]) -> None:
        first, last = [int.from_bytes(rows[at][0][:4]) for at in (0, -1)]
        self._times = min(self._times[0], start_of(first)), max(self._times[1], start_of(last + 1))
        for series, names in _names_in(rows):
            before = self._changed.get(series, self._known.names.get(series))
            if before is None or not before.issuperset(names):
                after = (before or _NO_NAMES).union(names)
                if after not in self._shared:
                    self.size_bytes += _SET_BYTES + sum([_NAME_BYTES + len(name) for name in after])
                self._changed[series] = self._shared.setdefault(after, after)
                self.size_bytes += _SERIES_BYTES if before is None else 0

    def result(self, positions: Mapping[str, ShardPosition]) -> StoredFields:
        names = {**self._known.names, **self._changed} if self._changed else self._known.names
        times = max(self._times[0], TIME_MIN), min(self._times[1], TIME_MAX)
        return StoredFields(names, times, positions, self.size_bytes)


def _names_in(rows: Sequence[tuple[bytes, bytes]]) -> Iterator[tuple[bytes, Sequence[str]]]:
    uncompressed = []
    for key, row in rows:
        if (series := key[4 : 4 + UUID_BYTES]) == MULTI_SERIES:
            uncompressed.append(row)
        else:
            yield series, block_fields(row)
    yield from fields_by_series(uncompressed)
