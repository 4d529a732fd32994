"""Measures the time series points in a shard, for quotas. The collection statistics cover only entities.

A collection is scanned once, and what the leader appends afterwards is added. It is scanned again only after something
else has changed it, and large ones so rarely that all scans together read about `_BYTES_PER_S`. A delete or
a move of series does not wait for that.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Container
from contextlib import suppress
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.observability.log import get_logger
from themis_server.shard.protocol.wire import POINTS_KEY_BYTES
from themis_server.shard.replica import Replica
from themis_server.statemachine.contents.points import DELETED
from themis_server.storage import keys, ownership
from themis_server.storage.engine import Reader, ReadView
from themis_server.storage.errors import EngineError
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.placement import placement_key
from themis_server.timeseries.rows import MULTI_SERIES, series_of

_SMALL_BYTES: Final = 1 << 20
_BYTES_PER_S: Final = 10 << 20

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class _State(NamedTuple):
    """What changes the size of a collection's points, other than appends."""

    term: int
    epoch: int
    series_version: int
    rewrites: int
    series: int


class _Scan(NamedTuple):
    replica: Replica
    state: _State
    size_bytes: int
    appended_bytes: int
    """`Replica.appended_bytes` when the scan began."""
    repeat_at_s: float
    is_large: bool


class PointSizes:
    """The sizes of points in the shards that this node leads. Event loop only."""

    def __init__(self, take_view: Callable[[], ReadView], clock: Clock) -> None:
        self._take_view = take_view
        self._now_s = clock.monotonic_s
        self._scans: dict[tuple[int, int], _Scan] = {}
        self._running: dict[tuple[int, int], asyncio.Task[None]] = {}
        self._slots = asyncio.Semaphore(2)

    def refresh(self, replica: Replica, collection: int) -> asyncio.Task[None] | None:
        """Start a scan if one is due; return the scan in progress, if it is worth waiting for."""
        key = replica.group, collection
        last = self._last(replica, collection)
        state = _state(replica, collection)
        is_urgent = last is not None and (state.series < last.state.series or _has_moved(last, replica, collection))
        is_due = last is None or is_urgent or (last.state != state and self._now_s() >= last.repeat_at_s)
        if is_due and key not in self._running:
            self._running[key] = asyncio.create_task(self._scan(replica, collection), name="point-sizes")
        return None if last is not None and last.is_large and not is_urgent else self._running.get(key)

    def size(self, replica: Replica, collection: int) -> int | None:
        """Return the bytes of a collection's points; None before its first scan has ended."""
        last = self._last(replica, collection)
        return None if last is None else last.size_bytes + replica.appended_bytes[collection] - last.appended_bytes

    def is_outdated(self, replica: Replica, collection: int) -> bool:
        """Whether a move has brought or taken series since the scan that `size` reports."""
        return (last := self._last(replica, collection)) is not None and _has_moved(last, replica, collection)

    def retain(self, groups: Container[int], collections: Container[int]) -> None:
        """Forget all other shards and collections."""
        self._scans = {key: scan for key, scan in self._scans.items() if key[0] in groups and key[1] in collections}

    def _last(self, replica: Replica, collection: int) -> _Scan | None:
        last = self._scans.get((replica.group, collection))
        return last if last is not None and last.replica is replica else None

    async def _scan(self, replica: Replica, collection: int) -> None:
        key = replica.group, collection
        try:
            async with self._slots:
                state, appended_bytes = _state(replica, collection), replica.appended_bytes[collection]
                view = self._take_view()
                try:
                    size_bytes, read_bytes = await asyncio.to_thread(measure, view, *key)
                finally:
                    with suppress(EngineError):
                        view.release()
            is_large = read_bytes > _SMALL_BYTES
            sharing = 1 + sum([scan.is_large for scan in self._scans.values()]) if is_large else 0
            repeat_at_s = self._now_s() + sharing * read_bytes / _BYTES_PER_S
            self._scans[key] = _Scan(replica, state, size_bytes, appended_bytes, repeat_at_s, is_large)
        except EngineError as error:  # the next measurement tries again
            _log.warning("points.measure.failed", shard=replica.shard_id, why=str(error))
        finally:
            del self._running[key]


def _has_moved(last: _Scan, replica: Replica, collection: int) -> bool:
    return not replica.ownership.is_unmoved(collection, last.state.epoch)


def _state(replica: Replica, collection: int) -> _State:
    view, stats = replica.view, replica.stats(collection)
    return _State(view.term, view.ownership.epoch, stats.version, replica.rewrites[collection], stats.entities)


def measure(view: Reader, group: int, collection: int) -> tuple[int, int]:
    """Return the bytes of a collection's points, and those of all its rows: deleted and foreign series do not count."""
    owned = ownership.load(view, group)
    deleted: dict[bytes, int] = {}
    size_bytes = read_bytes = 0

    def is_live(series: bytes, version: int) -> bool:
        return version > deleted.get(series, -1) and (
            not owned.has_foreign_rows or placement_key(collection, series) in owned.ranges
        )

    for key, row in view.scan(*keys.points_range(group, collection)):
        suffix = key[-POINTS_KEY_BYTES:]
        series, version = suffix[4 : 4 + UUID_BYTES], int.from_bytes(suffix[4 + UUID_BYTES :])
        read_bytes += len(row)
        if int.from_bytes(suffix[:4]) == DELETED:  # the first bucket
            deleted[series] = int.from_bytes(row)
        elif not deleted and not owned.has_foreign_rows:
            size_bytes += len(row)
        elif members := series_of(row) if series == MULTI_SERIES else [series]:
            size_bytes += len(row) * sum([is_live(member, version) for member in members]) // len(members)
    return size_bytes, read_bytes
