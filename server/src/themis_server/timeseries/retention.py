"""Computes the cutoff of a retention period and applies it to points."""

from __future__ import annotations

from itertools import compress
from typing import Final

from themis_server.timeseries.rows import DAY_NS, RawPoints, bucket_of, start_of
from themis_server.timeseries.times import TIME_MIN

_NS_PER_MS: Final = 1_000_000


def retained_from(days: int, now_ms: int) -> int:
    """Return the earliest time that a retention of `days` (0: unlimited) keeps. Points expire in whole UTC days."""
    return start_of(bucket_of(now_ms * _NS_PER_MS - days * DAY_NS)) if days else TIME_MIN


def complete_from(days: int, expired_ms: int | None, now_ms: int) -> int:
    """Return the time from which no points have expired, under `days` or an earlier retention (`expired_ms`)."""
    earlier = TIME_MIN if expired_ms is None else start_of(bucket_of(expired_ms * _NS_PER_MS))
    return max(retained_from(days, now_ms), earlier)


def drop_expired(points: RawPoints, earliest: int) -> RawPoints:
    """Drop the points before `earliest`."""
    if min(points.times, default=earliest) >= earliest:
        return points
    keep = [time >= earliest for time in points.times]
    return RawPoints(
        list(compress(points.times, keep)),
        points.fields,
        [list(compress(column, keep)) for column in points.values],
        {index: list(compress(mask, keep)) for index, mask in points.present.items()},
    )
