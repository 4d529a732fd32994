"""Finds the types of a collection's fields without reading all its points.

For each class of value that a field has ever had, the cache remembers one such point as a witness. So the cached types
are never too narrow. They are exact if the witnesses that still exist give the same types. Otherwise all points are
read again, so nodes agree however old their caches are.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from typing import Final, NamedTuple, TypeVar

import msgspec
from cachetools import LRUCache

from themis_server.gateway.facade import Gateway
from themis_server.gateway.request.bindings import collection_replaced
from themis_server.gateway.resolution.resolver import CollectionHandle, QualifiedName
from themis_server.gateway.series.changes import ShardPosition, new_rows, present_positions
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.source import PointSource
from themis_server.security.rights import SYSTEM
from themis_server.shard.consistency.read_guard import STRONG, Level, is_strong
from themis_server.timeseries.field_types import PointTypes, Witnesses, add_witnesses, types_of
from themis_server.timeseries.reading import BY_DAY, Chunk, read_bucket, without_removed
from themis_server.timeseries.rows import bucket_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

T = TypeVar("T")

_WITNESSES_MAX: Final = 100_000
"""Of all collections."""
_BUCKET_BYTES: Final = 4


class _Known(NamedTuple):
    """The classes of all points up to some positions. Immutable."""

    witnesses: Witnesses
    positions: Mapping[str, ShardPosition]


class PointTypeCache:
    """Its callers must be allowed to read all points of the collection. Event loop only."""

    def __init__(self, gateway: Gateway, reader: PointReader) -> None:
        self._gateway, self._reader = gateway, reader
        self._known = LRUCache[tuple[int, int], _Known](_WITNESSES_MAX, lambda known: len(known.witnesses) + 1)
        """By collection and topology epoch: after a recovery, versions may repeat."""
        self._scans: dict[tuple[int, int], asyncio.Task[tuple[_Known, int]]] = {}

    async def types(self, handle: CollectionHandle) -> tuple[PointTypes, int]:
        """Return the types, and how many points were read for them. Raises `ThemisServerError`."""
        consistency = handle.context.consistency
        if consistency.level == Level.SNAPSHOT and consistency.snapshot is None:  # the caller has yet to take it
            handle = msgspec.structs.replace(handle, context=self._gateway.context(STRONG, SYSTEM))
        elif not is_strong(consistency):  # only a strong read finds the rows that are new
            witnesses, read = await self._select_all(handle, _classify_all)
            return types_of(witnesses), read
        key, read = (handle.collection.id, self._gateway.routing.topology.current.epoch), 0
        cached = self._known.get(key)
        while True:
            if cached is None:
                is_shared = key in self._scans
                scanned, count = await asyncio.shield(self._scans[key] if is_shared else self._start_scan(key, handle))
                read += count
                if not is_shared:  # it began after the call, so it has seen every earlier write
                    return types_of(scanned.witnesses), read
                cached = scanned
            known, added = await self._reader.run_on(handle, {}, partial(_with_new_rows, cached))
            series = {uuid: dict[str, str]() for _, uuid in known.witnesses.values()}
            found, checked = await self._reader.run_on(handle, series, partial(_revisit, known.witnesses))
            read += added + checked
            if (types := types_of(found)) == types_of(known.witnesses):
                self._keep(key, known)
                return types, read
            cached = None

    def _start_scan(self, key: tuple[int, int], handle: CollectionHandle) -> asyncio.Task[tuple[_Known, int]]:
        """Statements share a scan, and it outlasts their time limits, so that a later one can succeed."""
        self._scans[key] = task = asyncio.create_task(self._scan(key, handle), name="point-types")
        task.add_done_callback(lambda _: task.cancelled() or task.exception())
        return task

    async def _scan(self, key: tuple[int, int], handle: CollectionHandle) -> tuple[_Known, int]:
        """The positions come before the selection, which thus has every series with earlier points."""
        try:
            positions = await self._reader.run_on(handle, {}, lambda one: present_positions(one.shards, one.collection))
            witnesses, read = await self._select_all(handle, _classify_all)
        finally:
            del self._scans[key]
        self._keep(key, known := _Known(witnesses, positions))
        return known, read

    async def _select_all(self, handle: CollectionHandle, read: Callable[[PointSource], Awaitable[T]]) -> T:
        collection = handle.collection

        async def read_same(source: PointSource) -> T:
            if source.collection.id != collection.id:
                raise collection_replaced(collection.name)
            return await read(source)

        context = self._gateway.context(handle.context.consistency, SYSTEM)
        return (await self._reader.run(context, QualifiedName(collection.namespace, collection.name), {}, read_same))[0]

    def _keep(self, key: tuple[int, int], known: _Known) -> None:
        if len(known.witnesses) < _WITNESSES_MAX:
            self._known[key] = known


async def _classify(source: PointSource, series: Sequence[int], times: tuple[int, int], found: Witnesses) -> int:
    """Add the witnesses among some points, and return the number of these."""

    def add(chunk: Chunk) -> int:
        for number, points in chunk.items():
            add_witnesses(found, source.uuids[number], points)
        return sum([len(points.times) for points in chunk.values()])

    return sum([await source.workload.run(add, chunk) async for chunk in source.scan(series, times, BY_DAY)])


async def _classify_all(source: PointSource) -> tuple[Witnesses, int]:
    found: Witnesses = {}
    return found, await _classify(source, source.series, (TIME_MIN, TIME_MAX), found)


async def _revisit(witnesses: Witnesses, source: PointSource) -> tuple[Witnesses, int]:
    """Return the classes that the points of some witnesses have by now."""
    by_day: dict[int, list[tuple[int, bytes]]] = {}
    for witness in set(witnesses.values()):
        by_day.setdefault(bucket_of(witness[0]), []).append(witness)
    found: Witnesses = {}
    read = 0
    for some in by_day.values():
        series = sorted({source.numbers[uuid] for _, uuid in some})
        read += await _classify(source, series, (min(some)[0], max(some)[0] + 1), found)
    return found, read


async def _with_new_rows(known: _Known, source: PointSource) -> tuple[_Known, int]:
    """The new points may since have been overwritten or deleted."""
    witnesses, positions, read = known.witnesses.copy(), dict[str, ShardPosition](), 0

    def add(rows: Sequence[tuple[bytes, bytes]]) -> int:
        count = 0
        for series, stored in read_bucket(rows, {}):
            add_witnesses(witnesses, series, points := without_removed(stored))
            count += len(points.times)
        return count

    async for page in new_rows(source.shards, source.collection, known.positions, positions):
        by_day: dict[bytes, list[tuple[bytes, bytes]]] = {}
        for key, row in page.rows:
            if row:
                by_day.setdefault(key[:_BUCKET_BYTES], []).append((key[_BUCKET_BYTES:], row))
        for rows in by_day.values():
            source.workload.add_decoded(rows, ())
            read += await source.workload.run(add, rows)
        if page.more:
            await asyncio.sleep(0)  # a local shard answers without yielding
    return _Known(witnesses, positions), read
