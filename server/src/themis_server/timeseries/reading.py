"""Reassembles the points of each series from a shard's stored rows and blocks."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, Protocol

from themis_server.timeseries.blocks import decode_block
from themis_server.timeseries.columns import narrow_column
from themis_server.timeseries.merging import merge_points, within
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import MULTI_SERIES, UUID_BYTES, decode_rows

_BUCKET_BYTES: Final = 4


class ShardScan(Protocol):
    """The result of scanning a shard: keys (bucket:4 series:16 version:8) with rows, and series tombstones."""

    @property
    def rows(self) -> list[tuple[bytes, bytes]]:
        """In key order."""
        ...

    @property
    def deleted(self) -> list[tuple[bytes, int]]:
        """Deleted series, and the version up to which their points are deleted."""
        ...


def assemble_series(shards: Iterable[ShardScan], start: int, end: int) -> dict[bytes, Points]:
    """Return the points with start <= time < end of each series that has any."""
    found: dict[bytes, Points] = {}
    for stored in shards:
        deleted = dict(stored.deleted)
        buckets: dict[bytes, list[tuple[bytes, bytes]]] = {}
        for key, row in stored.rows:
            buckets.setdefault(key[:_BUCKET_BYTES], []).append((key[_BUCKET_BYTES:], row))
        pieces: dict[bytes, list[Points]] = {}
        for rows in buckets.values():
            for series, points in read_bucket(rows, deleted).items():
                pieces.setdefault(series, []).append(points)
        for series, parts in pieces.items():
            points = within(merge_points(parts), start, end)
            if len(points.times):
                fields = {name: narrow_column(column) for name, column in points.fields.items()}
                found[series] = Points(points.times, fields)
    return found


def read_bucket(rows: Sequence[tuple[bytes, bytes]], deleted: dict[bytes, int]) -> dict[bytes, Points]:
    """Return the points of each series in a bucket, given its keys (series:16 version:8) and rows.

    Uncompressed rows are newer than blocks, so they are merged last.
    """
    pieces: dict[bytes, list[Points]] = {}
    uncompressed: list[tuple[int, bytes]] = []
    for key, row in rows:
        series, version = key[:UUID_BYTES], int.from_bytes(key[UUID_BYTES:])
        if series == MULTI_SERIES:
            uncompressed.append((version, row))
        elif version > deleted.get(series, -1):
            pieces.setdefault(series, []).append(decode_block(row))
    for series, points in decode_rows(uncompressed, deleted).items():
        pieces.setdefault(series, []).append(points)
    return {series: merge_points(parts) for series, parts in pieces.items()}
