"""Reads the rows of points that a replica has gained since a version.

Compaction gives a block a version no lower than those of its points, so it hides none of them.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.shard.protocol.wire import POINTS_KEY_BYTES, PointsPart
from themis_server.shard.reads.points import PointPage, buckets
from themis_server.shard.replica import Replica
from themis_server.storage import keys
from themis_server.storage.engine import require_short_scan
from themis_server.storage.keys import UUID_BYTES
from themis_server.timeseries.rows import MULTI_SERIES

_ROW_BYTES: Final = 256
_DAY_BYTES: Final = 4096
"""What visiting a row and a day count for in the size of a page, which thus bounds the time that it takes."""
_LAST_SERIES: Final = b"\xff" * UUID_BYTES
_LAST_VERSION: Final = (1 << 64) - 1


def read(replica: Replica, part: PointsPart, since: int) -> PointPage:
    """Return the next rows with a version above `since`, for a strong read. Raises `TooManyTombstones`."""
    require_short_scan(replica.engine, *keys.points_range(part.group, part.collection))
    rows: list[tuple[bytes, bytes]] = []
    size = 0
    for key, row in _candidates(replica, part, since):
        is_new = bool(row) and int.from_bytes(key[-8:]) > since
        size += len(row) + _ROW_BYTES if row else _DAY_BYTES
        if is_new or size >= part.bytes_max:
            rows.append((key[-POINTS_KEY_BYTES:], row if is_new else b""))
        if size >= part.bytes_max:
            return PointPage(rows, True, [])
    return PointPage(rows, False, [])


def _candidates(replica: Replica, part: PointsPart, since: int) -> Iterator[tuple[bytes, bytes]]:
    """Yield the rows that may be new, and an empty one at the end of each day."""
    engine, group, collection, versions = replica.engine, part.group, part.collection, replica.block_versions
    if is_leader := replica.view.is_leader:
        versions.observe(replica.view.term, replica.ownership.epoch, replica.version)
    begin = keys.points_range(group, collection)[0] + part.after + b"\0" if part.after else b""
    for bucket in buckets(engine, part):
        first = keys.points(group, collection, bucket, MULTI_SERIES, since + 1)
        blocks, end = keys.after_prefix(first[:-8]), keys.points(group, collection, bucket, _LAST_SERIES, _LAST_VERSION)
        if begin < blocks:
            yield from engine.scan(max(first, begin), blocks)
        if begin < end:
            if not is_leader or versions.newest(collection, bucket) > since:
                yield from engine.scan(max(blocks, begin), end)
            yield end, b""
