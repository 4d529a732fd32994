"""Downsampling: window aggregates of one collection, written as points of another.

A written window replaces the stored one. So only complete windows are read, only aggregates that need no points outside
their window are allowed, and a window that retention has cut into replaces nothing.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import AsyncIterator, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

import msgspec
import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.resolution.resolver import Action, QualifiedName, Resolver
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.writer import BeyondRetention, PointWriter
from themis_server.timeseries.aggregates import COUNTER_FUNCTIONS
from themis_server.timeseries.grids import InvalidWindow, Step, parse_window_size, window_start
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.retention import complete_from
from themis_server.timeseries.tags import InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, iso_text

_POINTS: Final = 20_000
"""Points per append; partitioning them blocks the event loop."""
_NS_PER_MS: Final = 1_000_000


class Downsampler:
    """Appends the result of a query to another collection."""

    def __init__(self, resolver: Resolver, executor: SeriesExecutor, writer: PointWriter, clock: Clock) -> None:
        self._resolver = resolver
        self._executor = executor
        self._writer = writer
        self._clock = clock

    async def run(self, context: RequestContext, request: SeriesRequest, into: str) -> int:
        """Return how many points were written; raises `ThemisServerError`."""
        context = msgspec.structs.replace(context, deadline_s=math.inf)  # reading may outlast the request timeout
        every = window_size_of(request, into)
        try:
            start = TIME_MIN if request.start == TIME_MIN else window_start(every, request.start)
            end = TIME_MAX if request.end == TIME_MAX else window_start(every, request.end)
            if start == end:
                return 0
            last_window = window_start(every, max(start, min(end - 1, self._clock.unix_ms() * _NS_PER_MS)))
        except InvalidWindow as error:
            raise _invalid(str(error), "/every") from None
        written, expired = 0, None
        async for portion in self.portions(context, replace(request, start=start, end=end), into, last_window):
            try:
                written += await self._writer.append(context, request.namespace, into, portion)
            except BeyondRetention as error:  # the other portions are still written
                expired = error
        if expired is not None:
            raise expired
        return written

    async def portions(
        self, context: RequestContext, request: SeriesRequest, into: str, last_window: int = TIME_MAX
    ) -> AsyncIterator[list[Series]]:
        """Yield what to append for a request of whole windows.

        Raises:
            ThemisServerError: also if retention keeps the window that starts at `last_window` from being updated.
        """
        async for found in self._windows(context, request, window_size_of(request, into)):
            for portion in _portions(await self._writable(context, request, into, found, last_window)):
                yield portion

    async def _windows(
        self, context: RequestContext, request: SeriesRequest, every: Step
    ) -> AsyncIterator[list[Series]]:
        """Yield the result of a request, divided by time as far as the memory limit requires."""
        parts = [replace(request, may_grow=False)]
        while parts:
            part = parts.pop()
            try:
                found, _ = await self._executor.run(context, part)
            except ThemisServerError as error:
                if error.code != ErrorCode.QUERY_LIMIT or part.may_grow:
                    raise
                if (middle := _middle(every, await self._executor.stored_times(context, part))) is None:
                    parts.append(replace(part, may_grow=True))
                else:
                    parts += [replace(part, start=middle), replace(part, end=middle)]
            else:
                yield found

    async def _writable(
        self, context: RequestContext, request: SeriesRequest, into: str, found: Sequence[Series], last_window: int
    ) -> Iterable[Series]:
        """Return the windows without those that retention has cut into and that are already stored."""
        windows = await asyncio.to_thread(_with_string_tags, found, request.by)
        # Read after the points, so that it covers whatever retention removed meanwhile.
        name = QualifiedName(request.namespace, request.collection)
        source = (await self._resolver.resolve(context, name, Action.READ)).collection.record
        earliest = complete_from(source.options.points_retention_days, source.points_expired_ms, self._clock.unix_ms())
        first = min([int(series.points.times[0]) for series in windows.values()], default=earliest)
        if first >= earliest:
            return windows.values()
        stored = await self._stored(
            context, SeriesRequest(namespace=request.namespace, collection=into, tags={}, start=first, end=earliest)
        )
        new, any_stored = await asyncio.to_thread(_without_stored, windows, stored)
        if any_stored and last_window < earliest:
            raise _invalid(
                f"the window of {iso_text(last_window)} cannot be brought up to date, as the retention of "
                f"{request.collection!r} has left points only from {iso_text(earliest)} on; downsample to windows that "
                "are shorter than what it keeps, and make the longer ones of those",
                "/every",
            )
        return new

    async def _stored(self, context: RequestContext, request: SeriesRequest) -> list[Series]:
        try:
            return (await self._executor.run(context, request))[0]
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND:
                raise
            return []


def window_size_of(request: SeriesRequest, into: str) -> Step:
    """Return the size of a request's windows; raises invalid_body if its result cannot be stored."""
    if into == request.collection:
        raise _invalid("into must name another collection than the source", "/into")
    if grown := [name for name in request.aggregates if name in COUNTER_FUNCTIONS]:
        detail = f"{grown[0]} depends on the previous window: downsample with last, and query {grown[0]} on the result"
        raise _invalid(detail, "/aggregates")
    try:
        return parse_window_size(request.every or "", request.zone)
    except InvalidWindow as error:
        raise _invalid(str(error), "/every") from None


def _middle(every: Step, times: tuple[int, int] | None) -> int | None:
    """Return the start of a window that divides a time range; None if it is within one window."""
    if times is None:
        return None
    first, end = times
    starts = window_start(every, (first + end) // 2), window_start(every, end - 1)
    return next((start for start in starts if start > first), None)


def _with_string_tags(found: Sequence[Series], by: Sequence[str] | None) -> dict[bytes, Series]:
    """Key series by their tags as strings; the document of a series may hold any value."""
    windows: dict[bytes, Series] = {}
    for series in found:
        tags = _string_tags(series.tags, by or ())
        try:
            key = identify_series(tags).document
        except InvalidTags as error:
            raise _invalid(f"{error}; name the tags to keep in by", "/by") from None
        if key in windows:
            detail = f"two series would both have the tags {key.decode()[:200]}; say in by what tells series apart"
            raise _invalid(detail, "/by")
        windows[key] = Series(tags, series.points)
    return windows


def _string_tags(document: Mapping[str, Any], by: Sequence[str]) -> dict[str, str]:
    return {
        name: value if isinstance(value, str) else orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()
        for name, value in document.items()
        if isinstance(value, str) or name in by
    }


def _without_stored(windows: Mapping[bytes, Series], stored: Sequence[Series]) -> tuple[list[Series], bool]:
    """Return windows without the values that are already stored, and whether there were any."""
    new, any_stored = dict(windows), False
    for old in stored:
        key = orjson.dumps(_string_tags(old.tags, ()), option=orjson.OPT_SORT_KEYS)
        if key not in new:
            continue
        points = new[key].points
        fields, is_left = {}, np.zeros(len(points.times), bool)
        for name, column in points.fields.items():
            is_stored = np.isin(points.times, _times_of(old.points, name))
            present = ~is_stored if column.present is None else column.present & ~is_stored
            fields[name] = Column(column.values, present)
            is_left |= present
            any_stored |= bool(is_stored.any())
        new[key] = Series(new[key].tags, take_points(Points(points.times, fields), is_left))
    return list(new.values()), any_stored


def _times_of(points: Points, field: str) -> NDArray[np.int64]:
    column = points.fields.get(field)
    if column is None:
        return points.times[:0]
    return points.times if column.present is None else points.times[column.present]


def _portions(found: Iterable[Series]) -> Iterator[list[Series]]:
    portion, count = list[Series](), 0
    for series in found:
        portion.append(series)
        count += len(series.points.times)
        if count >= _POINTS:
            yield portion
            portion, count = [], 0
    if portion:
        yield portion


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
