"""Writes the rows of a committed move again if a recovery from quorum loss has left its target without them.

The source's copy is then the only one, and would be purged next. An entity that the target has is newer, and stays.
"""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from itertools import groupby
from typing import Final

from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading.bulk_loader import BulkLoader
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action, CollectionHandle
from themis_server.maintenance.moves.range_scan import RangeScan
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import indexes
from themis_server.metadata.topology.model import Move
from themis_server.statemachine.contents.points import DELETED
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys, values
from themis_server.storage.engine import ReadView
from themis_server.storage.hash_ranges import HashRanges
from themis_server.timeseries.rows import MULTI_SERIES, filter_row, series_of

_PAGE_ROWS: Final = 500
_PAGE_BYTES: Final = 512 << 10
_BUCKET: Final = slice(-28, -24)
_VERSION: Final = slice(-8, None)


async def salvage(gateway: Gateway, move: Move, source: ReadView) -> None:
    """Write what the source still has of the ranges. Idempotent; raises `ThemisServerError`."""
    await gateway.catalog_sync.confirm_all()
    catalog, loader, name = gateway.catalog_sync.catalog, BulkLoader(gateway, keeps_existing=True), f"move {move.id}"
    written = set[int]()
    async for handle, rows in _pages(gateway, move, source, move_rows.ENTITY):
        await loader.load(handle, name, (), values.unpack_all([(key[move_rows.UUID], row) for key, row in rows]), ())
        written.add(handle.collection.id)
    for wants_blocks in (True, False):  # rows of several series override blocks, but sort before them
        async for handle, rows in _pages(gateway, move, source, move_rows.POINTS):
            points = [
                (int.from_bytes(key[_BUCKET]), key[move_rows.SERIES], alive)
                for key, row in rows
                if wants_blocks != (key[move_rows.SERIES] == MULTI_SERIES)
                and (alive := _live_points(source, move.source, key, row))
            ]
            await loader.load(handle, f"{name} {rows[0][0].hex()}", (), (), points)
    for collection in filter(None, map(catalog.by_id.get, written)):
        for index in indexes.indexes_of(catalog, collection):
            if index.hidden_ids:
                await indexes.rebuild(catalog, collection, index, name, lambda _: NO_EXTRAS)


async def _pages(
    gateway: Gateway, move: Move, source: ReadView, kind: bytes
) -> AsyncIterator[tuple[CollectionHandle, list[tuple[bytes, bytes]]]]:
    """Yield the rows of one kind, without those of hidden collections, which the recovery rebuilds."""
    catalog, scan = gateway.catalog_sync.catalog, RangeScan(move.source, HashRanges(move.ranges))
    cursor: bytes | None = b""
    while cursor is not None:
        rows, cursor, _ = scan.read(source, (kind,), cursor, _PAGE_ROWS, _PAGE_BYTES)
        for number, run in groupby(rows, lambda row: move_rows.collection_of(row[0])):
            if (collection := catalog.by_id.get(number)) is not None:
                handle = CollectionHandle(
                    BACKGROUND, collection.prefix.text, Action.WRITE, collection, catalog.revision
                )
                yield handle, [(key, row) for key, row in run if row is not None]
        await asyncio.sleep(0)


def _live_points(source: ReadView, shard: int, key: bytes, row: bytes) -> bytes:
    """Return a row without the points of series that were deleted or purged."""
    collection = move_rows.collection_of(key)

    def is_alive(series: bytes) -> bool:
        deleted_at = source.get(keys.points(shard, collection, DELETED, series, 0)) or b""
        return deleted_at < key[_VERSION] and source.get(keys.entity_prefix(shard, collection) + series) is not None

    if int.from_bytes(key[_BUCKET]) == DELETED:
        return b""
    if key[move_rows.SERIES] == MULTI_SERIES:
        return filter_row(row, frozenset(filter(is_alive, series_of(row))))
    return row if is_alive(key[move_rows.SERIES]) else b""
