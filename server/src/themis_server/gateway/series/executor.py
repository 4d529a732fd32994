"""Time series queries: raw points, or aggregates over time windows."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import chain
from typing import Any, Final, TypeVar

import numpy as np

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.gateway.series.cursor import PointCursor, raw_portions
from themis_server.gateway.series.field_names import FieldNames
from themis_server.gateway.series.latest import fold_latest
from themis_server.gateway.series.range_extension import surrounding
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.source import PointSource
from themis_server.timeseries import aggregates
from themis_server.timeseries.bounds import FieldBounds
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.grids import InvalidWindow, parse_window_size, parse_zone
from themis_server.timeseries.lookback import range_extensions
from themis_server.timeseries.memory import json_bytes_min
from themis_server.timeseries.points import Series
from themis_server.timeseries.reading import Projection
from themis_server.timeseries.tags import TAGS_MAX
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.windows import Aggregate, OpenWindowsTooLarge, WindowAggregation, WindowQuery

T = TypeVar("T")

_PASSES_GROWTH: Final = 4
MISSING_FIELDS_MAX: Final = 2_000_000
AGGREGATES_MAX: Final = 20
FIELDS_MAX: Final = 1000


@dataclass(frozen=True, slots=True, kw_only=True)
class SeriesRequest:
    """A query. Times are in nanoseconds. No fields means all; no aggregates means raw points."""

    namespace: str
    collection: str
    tags: Mapping[str, Sequence[str]]
    start: int = TIME_MIN
    end: int = TIME_MAX
    fields: tuple[str, ...] = ()
    every: str | None = None
    aggregates: tuple[str, ...] = ()
    fill: Fill = "none"
    by: tuple[str, ...] | None = None
    merges_equal_tags: bool = False
    """See `WindowQuery`."""
    zone: str = "UTC"
    memory_bytes_max: int | None = None
    """None: the node's default."""
    may_grow: bool = True
    """Whether it may exceed the default memory limit; see `PointReader.run`."""
    may_end_early: bool = False
    """Whether the reader of a cursor may need only its first pages."""
    bounds: tuple[FieldBounds, ...] = ()
    """A cursor may leave out the points outside them."""
    requires_numbers: bool = True
    """Whether it is an error if the aggregates need numbers and no field has any; else the result is empty."""


class SeriesExecutor:
    """Runs time series queries."""

    def __init__(self, reader: PointReader) -> None:
        self.reader = reader

    async def run(self, context: RequestContext, request: SeriesRequest) -> tuple[list[Series], Provenance]:
        """Return the series that have points; raises `ThemisServerError`."""
        return await self._run(context, request, _evaluate)

    async def run_with_documents(
        self, context: RequestContext, request: SeriesRequest
    ) -> tuple[list[Series], dict[bytes, Mapping[str, Any]]]:
        """Like `run`; also return the documents of the selected series as they were grouped, by their uuids."""
        return (await self._run(context, request, _evaluate_with_documents))[0]

    async def open(self, context: RequestContext, request: SeriesRequest) -> tuple[PointCursor, Provenance]:
        """Like `run`, but raw points are read as their pages are taken. The provenance grows with those reads."""
        return await self._run(context, request, _open_cursor)

    async def stored_times(self, context: RequestContext, request: SeriesRequest) -> tuple[int, int] | None:
        """Return the part of a request's time range that may have points; None if it has none."""
        times = request.start, request.end
        return (await self._run(context, request, lambda _request, _query, source: source.stored_times(times)))[0]

    async def _run(
        self,
        context: RequestContext,
        request: SeriesRequest,
        read: Callable[[SeriesRequest, WindowQuery, PointSource], Awaitable[T]],
    ) -> tuple[T, Provenance]:
        _check(request)
        name = QualifiedName(request.namespace, request.collection)
        try:
            read_source = partial(read, request, _window_query(request))
            return await self.reader.run(
                context, name, request.tags, read_source, request.memory_bytes_max, may_grow=request.may_grow
            )
        except InvalidWindow as error:
            raise _invalid(str(error), "") from None


def check_limits(request: SeriesRequest) -> None:
    """Raise invalid_body for a request with too many names, whether it comes from the API, AQL or a stored rule."""
    for member, names, most in (
        ("aggregates", request.aggregates, AGGREGATES_MAX),
        ("fields", request.fields, FIELDS_MAX),
        ("by", request.by or (), TAGS_MAX),
    ):
        if len(names) > most:
            raise _invalid(f"{member} has {len(names):,} members; name at most {most:,}", f"/{member}")


def _check(request: SeriesRequest) -> None:
    """Reject an empty time range, and options that need aggregates, before anything is read."""
    check_limits(request)
    if request.start >= request.end:
        raise _invalid("the time range is empty: from must be before to", "/to")
    if not request.aggregates:
        for name, is_given in (
            ("every", request.every),
            ("fill", request.fill != "none"),
            ("by", request.by is not None),
        ):
            if is_given:
                raise _invalid(f"{name} requires aggregates: name at least one", f"/{name}")


def _window_query(request: SeriesRequest) -> WindowQuery:
    for name in request.aggregates:
        aggregates.check(name)
    parse_zone(request.zone)
    every = None if request.every is None else parse_window_size(request.every, request.zone)
    start, end = None if request.start == TIME_MIN else request.start, None if request.end == TIME_MAX else request.end
    return WindowQuery(request.aggregates, every, start, end, request.fill, request.by, request.merges_equal_tags)


async def _open_cursor(request: SeriesRequest, query: WindowQuery, source: PointSource) -> PointCursor:
    async def windows() -> AsyncIterator[Sequence[Series]]:
        yield await _evaluate(request, query, source)

    times, fields = (request.start, request.end), request.fields
    names = FieldNames(source, times, fields, is_bounded=request.may_end_early)
    portions = windows() if query.functions else raw_portions(source, times, fields, names)
    cursor = PointCursor(portions, source.memory_bytes_max, request.bounds, may_end_early=request.may_end_early)
    await cursor.fill()  # until a page is taken, the read can start over
    if cursor.has_several_pages:
        cursor.announce(await names.ambiguous(cursor.read_ahead, is_all=bool(query.functions) or cursor.is_read))
    return cursor


async def _evaluate_with_documents(
    request: SeriesRequest, query: WindowQuery, source: PointSource
) -> tuple[list[Series], dict[bytes, Mapping[str, Any]]]:
    return await _evaluate(request, query, source), dict(zip(source.uuids, source.tags, strict=True))


async def _evaluate(request: SeriesRequest, query: WindowQuery, source: PointSource) -> list[Series]:
    times = request.start, request.end
    if not source.series:
        return []
    if not query.functions:
        return (await source.collect(source.series, times, request.fields, source.memory_bytes_max, json_bytes_min))[0]
    aggregation = await _fold(source, query, times, request.fields)
    outside = [
        (await surrounding(source, extension, aggregation.fields, times), extension.is_before)
        for extension in range_extensions(request.fields, query.functions, query.every, query.fill)
    ]

    def finish() -> list[Series]:
        for points, is_before in outside:
            aggregation.add_outside(points, is_before=is_before)
        return _results(aggregation, request)

    return await asyncio.to_thread(finish)


async def _fold(
    source: PointSource, query: WindowQuery, times: tuple[int, int], fields: tuple[str, ...]
) -> WindowAggregation:
    """Fold the points of the time range. If percentiles cannot hold a window of every group, groups take turns."""
    passes = 1
    while True:
        aggregation = await asyncio.to_thread(WindowAggregation, source.tags, query, source.memory_bytes_max)
        if query.every is None and set(query.functions) == {"last"}:
            await fold_latest(source, aggregation, times, fields)
            return aggregation
        group_count = int(aggregation.groups.max()) + 1
        try:
            for turn in range(min(passes, group_count)):
                if turn:
                    await asyncio.to_thread(aggregation.end_pass)
                series = np.flatnonzero(aggregation.groups % passes == turn).tolist()
                async for chunk in source.scan(series, times, Projection(fields)):
                    await asyncio.to_thread(aggregation.add, chunk)
        except OpenWindowsTooLarge:
            if passes >= group_count:
                raise
            passes *= _PASSES_GROWTH
        else:
            return aggregation


def _results(aggregation: WindowAggregation, request: SeriesRequest) -> list[Series]:
    series = {number: own for number, own in sorted(aggregation.fields.items()) if own or not request.fields}
    if not (column_count := sum(map(len, series.values()))):
        return []
    fields = dict.fromkeys(chain.from_iterable(series.values()))
    # Every series gets the columns of all, so unnamed fields need a limit.
    if not request.fields and len(series) * len(fields) - column_count > MISSING_FIELDS_MAX:
        raise _invalid(
            f"the {len(series):,} series have {len(fields):,} different fields, and together may lack at most "
            f"{MISSING_FIELDS_MAX:,} of each other's: select fewer by fields or tags",
            "/fields",
        )
    numbers = {name for own in series.values() for name, has_numbers in own.items() if has_numbers}
    every_pair = {
        f"{field}_{function}": Aggregate(function, field) for field in fields for function in request.aggregates
    }
    # Numeric aggregates skip non-numeric fields, unless these were named or are the only ones: that is an error.
    wanted = {
        title: aggregate
        for title, aggregate in every_pair.items()
        if aggregate.field in numbers or not aggregates.needs_numbers(aggregate.function) or request.fields
    }
    if not wanted and not request.requires_numbers:
        return []
    return aggregation.results(wanted or every_pair, list(series))


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
