"""Which points a retention period keeps."""

from __future__ import annotations

from itertools import compress
from typing import Final

from themis_server.timeseries.rows import DAY_NS, Given, bucket_of, start_of
from themis_server.timeseries.times import TIME_MIN

_NS_PER_MS: Final = 1_000_000


def retained_from(days: int, now_ms: int) -> int:
    """Return the earliest time that a retention of `days` (0: none) keeps. Points go in whole days of UTC."""
    return start_of(bucket_of(now_ms * _NS_PER_MS - days * DAY_NS)) if days else TIME_MIN


def complete_from(days: int, expired_ms: int | None, now_ms: int) -> int:
    """Return from when on neither the retention of `days` nor an earlier one, up to `expired_ms`, removed points."""
    earlier = TIME_MIN if expired_ms is None else start_of(bucket_of(expired_ms * _NS_PER_MS))
    return max(retained_from(days, now_ms), earlier)


def retained(points: Given, earliest: int) -> Given:
    """Return the points from a time on."""
    if min(points.times, default=earliest) >= earliest:
        return points
    keep = [time >= earliest for time in points.times]
    return Given(
        list(compress(points.times, keep)),
        points.fields,
        [list(compress(column, keep)) for column in points.values],
        {place: list(compress(has, keep)) for place, has in points.present.items()},
    )
