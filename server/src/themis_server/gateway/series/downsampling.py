"""What points come to by windows of time, kept as the points of another collection.

What is written of a window replaces what was there. So only whole windows are read, only such aggregates are kept as
need nothing from outside of theirs, and a window that retention has cut into replaces nothing.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, Final

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.context import RequestContext
from themis_server.gateway.resolve import Action, QualifiedName, Resolver
from themis_server.gateway.series.appending import Appending, BeyondRetention
from themis_server.gateway.series.asking import Asked, Asking
from themis_server.timeseries.aggregates import COUNTER_FUNCTIONS
from themis_server.timeseries.grids import InvalidWindow, parse_window_size, window_start
from themis_server.timeseries.merging import take_points
from themis_server.timeseries.points import Column, Points, Series
from themis_server.timeseries.retention import complete_from
from themis_server.timeseries.tags import InvalidTags, identify_series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, iso_text

_POINTS: Final = 20_000
"""About so many are appended at once: nothing else is served while they are sorted into their shards."""
_NS_PER_MS: Final = 1_000_000


class Downsampling:
    """Appends the result of a query to another collection."""

    def __init__(self, resolver: Resolver, asking: Asking, appending: Appending, clock: Clock) -> None:
        self._resolver = resolver
        self._asking = asking
        self._appending = appending
        self._clock = clock

    async def run(self, context: RequestContext, asked: Asked, into: str) -> int:
        """Return how many points were written; raises `ThemisServerError`."""
        if into == asked.collection:
            raise _invalid("windows are kept in another collection", "/into")
        if grown := [name for name in asked.aggregates if name in COUNTER_FUNCTIONS]:
            detail = f"{grown[0]} depends on the window before: keep last, and ask that for its {grown[0]}"
            raise _invalid(detail, "/aggregates")
        try:
            every = parse_window_size(asked.every or "", asked.zone)
            start = TIME_MIN if asked.start == TIME_MIN else window_start(every, asked.start)
            end = TIME_MAX if asked.end == TIME_MAX else window_start(every, asked.end)
            if start == end:
                return 0
            last_window = window_start(every, max(start, min(end - 1, self._clock.unix_ms() * _NS_PER_MS)))
        except InvalidWindow as error:
            raise _invalid(str(error), "/every") from None
        found, _ = await self._asking.ask(context, replace(asked, start=start, end=end))
        windows = await asyncio.to_thread(_with_text_tags, found, asked.by)
        # Looked at after the reading: whatever retention has removed meanwhile is before this time.
        name = QualifiedName(asked.namespace, asked.collection)
        source = (await self._resolver.resolve(context, name, Action.READ)).collection.record
        earliest = complete_from(source.options.points_retention_days, source.points_expired_ms, self._clock.unix_ms())
        first = min([int(series.points.times[0]) for series in windows.values()], default=earliest)
        if first >= earliest:
            return await self._append(context, asked.namespace, into, windows.values())
        kept = await self._kept(
            context, Asked(namespace=asked.namespace, collection=into, tags={}, start=first, end=earliest)
        )
        new, is_any_kept = await asyncio.to_thread(_without_kept, windows, kept)
        if is_any_kept and last_window < earliest:
            raise _invalid(
                f"the window of {iso_text(last_window)} cannot be brought up to date, as the retention of "
                f"{asked.collection!r} has left points only from {iso_text(earliest)} on; downsample to windows that "
                "are shorter than what it keeps, and make the longer ones of those",
                "/every",
            )
        return await self._append(context, asked.namespace, into, new)

    async def _kept(self, context: RequestContext, asked: Asked) -> list[Series]:
        try:
            return (await self._asking.ask(context, asked))[0]
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_NOT_FOUND:
                raise
            return []

    async def _append(self, context: RequestContext, namespace: str, into: str, windows: Iterable[Series]) -> int:
        written, expired = 0, None
        for portion in _portions(windows):
            try:
                written += await self._appending.append(context, namespace, into, portion)
            except BeyondRetention as error:  # the other portions are written all the same
                expired = error
        if expired is not None:
            raise expired
        return written


def _with_text_tags(found: Sequence[Series], by: Sequence[str] | None) -> dict[bytes, Series]:
    """Return series by their tags. The document of a series may have been given any value, but tags are texts."""
    windows: dict[bytes, Series] = {}
    for series in found:
        tags = _text_tags(series.tags, by or ())
        try:
            key = identify_series(tags).document
        except InvalidTags as error:
            raise _invalid(f"{error}; name the tags to keep in by", "/by") from None
        if key in windows:
            detail = f"two series would both have the tags {key.decode()[:200]}; say in by what tells series apart"
            raise _invalid(detail, "/by")
        windows[key] = Series(tags, series.points)
    return windows


def _text_tags(document: Mapping[str, Any], by: Sequence[str]) -> dict[str, str]:
    return {
        name: value if isinstance(value, str) else orjson.dumps(value, option=orjson.OPT_SORT_KEYS).decode()
        for name, value in document.items()
        if isinstance(value, str) or name in by
    }


def _without_kept(windows: Mapping[bytes, Series], kept: Sequence[Series]) -> tuple[list[Series], bool]:
    """Return windows without the values that are kept already, and whether there were any."""
    new, is_any_kept = dict(windows), False
    for old in kept:
        key = orjson.dumps(_text_tags(old.tags, ()), option=orjson.OPT_SORT_KEYS)
        if key not in new:
            continue
        points = new[key].points
        fields, is_left = {}, np.zeros(len(points.times), bool)
        for name, column in points.fields.items():
            is_kept = np.isin(points.times, _times_of(old.points, name))
            present = ~is_kept if column.present is None else column.present & ~is_kept
            fields[name] = Column(column.values, present)
            is_left |= present
            is_any_kept |= bool(is_kept.any())
        new[key] = Series(new[key].tags, take_points(Points(points.times, fields), is_left))
    return list(new.values()), is_any_kept


def _times_of(points: Points, field: str) -> NDArray[np.int64]:
    column = points.fields.get(field)
    if column is None:
        return points.times[:0]
    return points.times if column.present is None else points.times[column.present]


def _portions(found: Iterable[Series]) -> Iterator[list[Series]]:
    some, count = list[Series](), 0
    for series in found:
        some.append(series)
        count += len(series.points.times)
        if count >= _POINTS:
            yield some
            some, count = [], 0
    if some:
        yield some


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
