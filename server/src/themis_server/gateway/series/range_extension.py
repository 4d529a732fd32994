"""Finds the points outside a time range that its windows depend on, searching outwards in growing steps."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final, TypeAlias

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.timeseries.lookback import RangeExtension
from themis_server.timeseries.merging import merge_points
from themis_server.timeseries.points import Points
from themis_server.timeseries.rows import DAY_NS, bucket_of, start_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

Fetch: TypeAlias = Callable[[Sequence[bytes], tuple[int, int], int], Awaitable[tuple[dict[bytes, Points], int]]]
"""Reads series between two times; returns their points and the bytes read, or raises query_limit above a limit."""

_GROWTH: Final = 4
_STEP_BYTES: Final = 8 << 20
"""A step of several days that exceeds this is repeated with fewer days."""
_DISCOVERY_BYTES: Final = 1 << 20
"""Without named fields, this much is searched for fields that the nearest points lack."""
_NO_POINTS: Final = merge_points([])


async def surrounding(
    fetch: Fetch,
    context: RangeExtension,
    series: Sequence[bytes],
    inside: Mapping[bytes, Points],
    times: tuple[int, int],
    day_bytes_max: int,
) -> dict[bytes, Points]:
    """Return the points that `context` needs of each series, given those `inside` of the time range `times`."""
    reached, limit = (times[0], TIME_MIN) if context.is_before else (times[1], TIME_MAX)
    searched = list(series if context.step is not None else inside)
    discovery_bytes = _DISCOVERY_BYTES if context.step is not None and not context.fields else 0
    found: dict[bytes, Points] = {}
    days = 1
    while searched and reached != limit:
        if context.is_before:
            span = max(start_of(bucket_of(reached - 1)) - (days - 1) * DAY_NS, limit), reached
        else:
            span = reached, min(start_of(bucket_of(reached)) + days * DAY_NS, limit)
        try:
            more, size = await fetch(searched, span, day_bytes_max if days == 1 else _STEP_BYTES)
        except ThemisServerError as error:
            if error.code != ErrorCode.QUERY_LIMIT or days == 1:
                raise
            days //= _GROWTH
            continue
        reached = span[0] if context.is_before else span[1]
        incomplete = await asyncio.to_thread(_take, context, searched, inside, found, more, reached)
        discovery_bytes -= size
        if discovery_bytes <= 0:
            searched = incomplete
        if size * _GROWTH <= _STEP_BYTES:
            days *= _GROWTH
    return found


def _take(
    context: RangeExtension,
    series: Sequence[bytes],
    inside: Mapping[bytes, Points],
    found: dict[bytes, Points],
    more: Mapping[bytes, Points],
    reached: int,
) -> list[bytes]:
    """Add what is needed of `more` to `found`; return the series that may need points from further out."""
    incomplete = []
    for uuid in series:
        outside = merge_points([more.get(uuid, _NO_POINTS), found.get(uuid, _NO_POINTS)])
        needed, is_complete = context.trim(inside.get(uuid), outside, reached)
        if len(needed.times):
            found[uuid] = needed
        if not is_complete:
            incomplete.append(uuid)
    return incomplete


def extended(points: Mapping[bytes, Points], outside: Mapping[bytes, Points]) -> dict[bytes, Points]:
    """Return the points of each series together with those around them."""
    pieces = {uuid: [points.get(uuid, _NO_POINTS), more] for uuid, more in outside.items()}
    return {**points, **{uuid: merge_points(both) for uuid, both in pieces.items()}}
