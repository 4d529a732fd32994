"""Reads a replica's time-series points as stored rows, filtered to the requested series."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.shard.protocol.wire import POINTS_KEY_BYTES, PointsPart
from themis_server.statemachine.commands.command import PointRow
from themis_server.statemachine.contents.points import DELETED
from themis_server.storage import keys
from themis_server.storage.engine import BatchReader, Reader, require_short_scan
from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.rows import MULTI_SERIES, CorruptPoints, check, filter_row

_SEEK_SERIES_MAX: Final = 50
"""Up to this many series are looked up individually; for more, buckets are scanned."""
_SLICE_ROWS: Final = 16
"""After this many rows, such a scan seeks the next wanted series."""
_COLLECTION_MAX: Final = 0xFFFF_FFFF


class PointPage(NamedTuple):
    """Rows with their key suffixes, whether there may be more, and the tombstones as (series, version)."""

    rows: list[tuple[bytes, bytes]]
    more: bool
    deleted: list[tuple[bytes, int]]


def read(engine: BatchReader, part: PointsPart) -> PointPage:
    """Return the next rows of the wanted series, at least one if any exist. Raises `TooManyTombstones`."""
    require_short_scan(engine, *keys.points_range(part.group, part.collection))
    wanted = frozenset([part.series[at : at + UUID_BYTES] for at in range(0, len(part.series), UUID_BYTES)])
    rows: list[tuple[bytes, bytes]] = []
    size, more = 0, False
    for key, stored in _scan(engine, part, wanted):
        suffix = key[-POINTS_KEY_BYTES:]
        series = suffix[4 : 4 + UUID_BYTES]
        row = stored
        if wanted:
            row = filter_row(stored, wanted) if series == MULTI_SERIES else stored if series in wanted else b""
        if row:
            rows.append((suffix, row))
            size += len(row)
            if size >= part.bytes_max:
                more = True
                break
    # Read the tombstones last: a reader that sees a point written after a deletion must also see that deletion.
    return PointPage(rows, more, list(_deleted(engine, part, wanted)))


def _scan(engine: Reader, part: PointsPart, wanted: frozenset[bytes]) -> Iterator[tuple[bytes, bytes]]:
    group, collection = part.group, part.collection
    prefix = keys.points_range(group, collection)[0]
    begin = prefix + part.after + b"\0" if part.after else b""
    if not wanted or len(wanted) > _SEEK_SERIES_MAX:
        start = keys.points(group, collection, part.first, MULTI_SERIES, 0)
        start, end = max(start, begin), keys.points(group, collection, part.last + 1, MULTI_SERIES, 0)
        yield from _skip_scan(engine, part, wanted, start, end) if wanted else engine.scan(start, end)
        return
    for bucket in buckets(engine, part):
        for series in (MULTI_SERIES, *sorted(wanted)):
            start = keys.points(group, collection, bucket, series, 0)
            end = keys.after_prefix(start[:-8])
            if begin < end:
                yield from engine.scan(max(start, begin), end)


def _skip_scan(
    engine: Reader, part: PointsPart, wanted: frozenset[bytes], start: bytes, end: bytes
) -> Iterator[tuple[bytes, bytes]]:
    ordered = [MULTI_SERIES, *sorted(wanted)]
    while start < end:
        last = None
        for last, stored in engine.scan(start, end, _SLICE_ROWS):
            yield last, stored
        if last is None:
            return
        suffix = last[-POINTS_KEY_BYTES:]
        bucket, series = int.from_bytes(suffix[:4]), suffix[4 : 4 + UUID_BYTES]
        at = bisect_left(ordered, series)
        following = (bucket, ordered[at]) if at < len(ordered) else (bucket + 1, MULTI_SERIES)
        start = max(last + b"\0", keys.points(part.group, part.collection, *following, 0))


def buckets(engine: Reader, part: PointsPart) -> Iterator[int]:
    """Yield the buckets that have points."""
    bucket, end = part.first, keys.points(part.group, part.collection, part.last + 1, MULTI_SERIES, 0)
    if part.after:
        bucket = max(bucket, int.from_bytes(part.after[:4]))
    while True:
        start = keys.points(part.group, part.collection, bucket, MULTI_SERIES, 0)
        found = next(iter(engine.scan(start, end, 1)), None) if start < end else None
        if found is None:
            return
        bucket = int.from_bytes(found[0][-POINTS_KEY_BYTES:][:4])
        yield bucket
        bucket += 1


def _deleted(engine: Reader, part: PointsPart, wanted: frozenset[bytes]) -> Iterator[tuple[bytes, int]]:
    if 0 < len(wanted) <= _SEEK_SERIES_MAX:
        for series in wanted:
            if (stored := engine.get(keys.points(part.group, part.collection, DELETED, series, 0))) is not None:
                yield series, int.from_bytes(stored)
        return
    start = keys.points(part.group, part.collection, DELETED, MULTI_SERIES, 0)
    for key, version in engine.scan(start, keys.points(part.group, part.collection, DELETED + 1, MULTI_SERIES, 0)):
        series = key[-POINTS_KEY_BYTES:][4 : 4 + UUID_BYTES]
        if not wanted or series in wanted:
            yield series, int.from_bytes(version)


def check_rows(rows: Sequence[PointRow]) -> None:
    """Reject points from another node that would be unreadable once stored."""
    for row in rows:
        if not 0 <= row.collection <= _COLLECTION_MAX or not DELETED < row.bucket <= _COLLECTION_MAX:
            raise ThemisServerError(ErrorCode.INTERNAL, "another node sent points with an invalid collection or bucket")
        try:
            check(row.row)
        except (CorruptPoints, ValueError) as error:
            raise ThemisServerError(ErrorCode.INTERNAL, f"another node sent invalid points: {error}") from error
