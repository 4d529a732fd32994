"""Time series queries: raw points, or aggregates over time windows."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain
from typing import Any, Final, TypeVar

import numpy as np

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.gateway.series.cursor import PAGE_BYTES, PointCursor, raw_portions
from themis_server.gateway.series.field_names import FieldNames
from themis_server.gateway.series.latest import fold_latest
from themis_server.gateway.series.range_extension import surrounding
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.selection import SPLIT_MAX, split_selection, unite_filters
from themis_server.gateway.series.source import PointSource
from themis_server.timeseries import aggregates
from themis_server.timeseries.bounds import FieldBounds
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.grids import InvalidWindow, parse_window_size, parse_zone
from themis_server.timeseries.lookback import range_extensions
from themis_server.timeseries.memory import MemoryExceeded, json_bytes_min, points_bytes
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
_BATCH_BYTES: Final = 4 << 20
"""The most raw points that a batch reads at once."""
_BATCH_YIELD: Final = 32
_OF_ONE_REQUEST: Final = (ErrorCode.INVALID_BODY, ErrorCode.QUERY_LIMIT)
"""A batch leaves these errors to the request that causes them, which a LIMIT may never reach."""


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
    must_be_short: bool = False
    """Whether to raise `ReadTooLong` rather than compute in a thread; see `Workload`."""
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

    async def select(self, context: RequestContext, request: SeriesRequest) -> tuple[PointSource, Provenance]:
        """Return the series that have the tags of a request, for reading them later."""

        async def selected(_request: SeriesRequest, _query: WindowQuery, source: PointSource) -> PointSource:
            return source

        return await self._run(context, request, selected)

    async def run_batch(
        self, context: RequestContext, requests: Sequence[SeriesRequest]
    ) -> tuple[list[list[Series]], Provenance | None]:
        """Answer the first of some requests for one collection, which share a selection and, if raw, a scan.

        It stops where `unite_filters` does, before one that is invalid or exceeds a page, and after a page in all.
        """
        count, tags = unite_filters([one.tags for one in requests])
        first, alike = requests[0], requests[:count]
        try:
            return await self._run(context, replace(first, tags=tags), lambda _, _query, source: _batch(alike, source))
        except ThemisServerError as error:
            if error.code not in _OF_ONE_REQUEST:
                raise
            return [], None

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
                context,
                name,
                request.tags,
                read_source,
                request.memory_bytes_max,
                may_grow=request.may_grow,
                must_be_short=request.must_be_short,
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
    cursor = PointCursor(
        portions, source.memory_bytes_max, request.bounds, source.workload, may_end_early=request.may_end_early
    )
    await cursor.fill()  # until a page is taken, the read can start over
    if cursor.has_several_pages:
        cursor.announce(await names.ambiguous(cursor.read_ahead, is_all=bool(query.functions) or cursor.is_read))
    return cursor


async def _batch(requests: Sequence[SeriesRequest], source: PointSource) -> list[list[Series]]:
    if len(source.series) > SPLIT_MAX:
        return []
    selections = split_selection(source.uuids, source.tags, [one.tags for one in requests])
    pages: list[list[Series]] = []
    size = 0
    try:
        shared = await _shared_points(requests, selections, source)
        for request, series in zip(requests, selections, strict=False):
            _check(request)
            query, own = _window_query(request), source.narrowed(series)
            if shared is None:
                cursor = await _open_cursor(request, query, own)
            else:
                found = [shared[id(tags)] for tags in own.tags if id(tags) in shared]
                own.workload.add_result(found)
                cursor = PointCursor(
                    _once(found), own.memory_bytes_max, request.bounds, own.workload, may_end_early=False
                )
            page = await cursor.next_page()
            if not cursor.is_finished:
                break
            pages.append(page)
            if (size := size + sum([points_bytes(one.points) for one in page])) >= PAGE_BYTES:
                break
            if shared is None or len(pages) % _BATCH_YIELD == 0:
                await asyncio.sleep(0)
    except (InvalidWindow, MemoryExceeded):
        return pages
    except ThemisServerError as error:
        if error.code not in _OF_ONE_REQUEST:
            raise
    return pages


async def _shared_points(
    requests: Sequence[SeriesRequest], selections: Sequence[Sequence[int]], source: PointSource
) -> dict[int, Series] | None:
    """Return the series of all requests by the `id()` of their tags, if these want the same raw points of each."""
    first = requests[0]
    if first.aggregates or len({(one.start, one.end, one.fields, one.aggregates) for one in requests}) > 1:
        return None
    series, bytes_max = sorted(set().union(*selections)), min(_BATCH_BYTES, source.memory_bytes_max // 2)
    found, _ = await source.collect(series, (first.start, first.end), first.fields, bytes_max)
    return {id(one.tags): one for one in found}


async def _once(portion: Sequence[Series]) -> AsyncIterator[Sequence[Series]]:
    yield portion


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
    source.workload.add_aggregation(query, len(source.series))
    aggregation = await _fold(source, query, times, request.fields)
    outside = [
        (await surrounding(source, extension, aggregation.fields, times), extension.is_before)
        for extension in range_extensions(request.fields, query.functions, query.every, query.fill)
    ]

    def finish() -> list[Series]:
        for points, is_before in outside:
            aggregation.add_outside(points, is_before=is_before)
        return _results(aggregation, request)

    source.workload.add_summarized(aggregation.waiting_fields)
    return await source.workload.run(finish)


async def _fold(
    source: PointSource, query: WindowQuery, times: tuple[int, int], fields: tuple[str, ...]
) -> WindowAggregation:
    """Fold the points of the time range. If percentiles cannot hold a window of every group, groups take turns."""
    passes, run = 1, source.workload.run
    while True:
        aggregation = await run(WindowAggregation, source.tags, query, source.memory_bytes_max)
        if query.every is None and set(query.functions) == {"last"}:
            await fold_latest(source, aggregation, times, fields)
            return aggregation
        group_count = int(aggregation.groups.max()) + 1
        try:
            for turn in range(min(passes, group_count)):
                if turn:
                    await run(aggregation.end_pass)
                series = np.flatnonzero(aggregation.groups % passes == turn).tolist()
                async for chunk in source.scan(series, times, Projection(fields, sink=aggregation)):
                    await run(aggregation.add, chunk)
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
