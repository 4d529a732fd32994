"""Stored points of a shard, put together again for each series."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, Protocol

from themis_server.timeseries.blocks import unpacked
from themis_server.timeseries.columns import narrowed
from themis_server.timeseries.merging import merged, within
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import MANY, UUID_BYTES, by_series

_BUCKET_BYTES: Final = 4


class Stored(Protocol):
    """What was read of a shard: places (bucket:4 series:16 version:8) with rows, and which series went when."""

    @property
    def rows(self) -> list[tuple[bytes, bytes]]:
        """In the order of their places."""
        ...

    @property
    def deleted(self) -> list[tuple[bytes, int]]:
        """Series, and up to which version their points went with them."""
        ...


def together(shards: Iterable[Stored], start: int, end: int) -> dict[bytes, Points]:
    """Return the points with start <= time < end of each series that has any."""
    found: dict[bytes, Points] = {}
    for stored in shards:
        deleted = dict(stored.deleted)
        buckets: dict[bytes, list[tuple[bytes, bytes]]] = {}
        for place, row in stored.rows:
            buckets.setdefault(place[:_BUCKET_BYTES], []).append((place[_BUCKET_BYTES:], row))
        pieces: dict[bytes, list[Points]] = {}
        for rows in buckets.values():
            for series, points in of_bucket(rows, deleted).items():
                pieces.setdefault(series, []).append(points)
        for series, parts in pieces.items():
            points = within(merged(parts), start, end)
            if len(points.times):
                fields = {name: narrowed(column) for name, column in points.fields.items()}
                found[series] = Points(points.times, fields)
    return found


def of_bucket(rows: Sequence[tuple[bytes, bytes]], deleted: dict[bytes, int]) -> dict[bytes, Points]:
    """Return the points of each series in a bucket, given by places (series:16 version:8) and rows.

    What is still as it came is newer than what was packed, and so comes last.
    """
    pieces: dict[bytes, list[Points]] = {}
    loose: list[tuple[int, bytes]] = []
    for place, row in rows:
        series, version = place[:UUID_BYTES], int.from_bytes(place[UUID_BYTES:])
        if series == MANY:
            loose.append((version, row))
        elif version > deleted.get(series, -1):
            pieces.setdefault(series, []).append(unpacked(row))
    for series, points in by_series(loose, deleted).items():
        pieces.setdefault(series, []).append(points)
    return {series: merged(parts) for series, parts in pieces.items()}
