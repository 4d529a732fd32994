"""Time series queries: raw points, or aggregates over time windows."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.context import RequestContext
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.series.reader import PointReader
from themis_server.timeseries import aggregates
from themis_server.timeseries.columns import numeric
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.grids import InvalidWindow, WindowSize, parse_window_size, parse_zone
from themis_server.timeseries.lookback import range_extensions
from themis_server.timeseries.points import Points, Series
from themis_server.timeseries.times import TIME_MAX, TIME_MIN
from themis_server.timeseries.windows import Aggregate, WindowQuery, aggregate_windows

MISSING_FIELDS_MAX: Final = 2_000_000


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
    zone: str = "UTC"


class SeriesExecutor:
    """Runs time series queries."""

    def __init__(self, reader: PointReader) -> None:
        self._reader = reader

    async def run(self, context: RequestContext, request: SeriesRequest) -> tuple[list[Series], Provenance]:
        """Return the series that have points; raises `ThemisServerError`."""
        _check(request)
        try:
            for name in request.aggregates:
                aggregates.check(name)
            parse_zone(request.zone)
            every = None if request.every is None else parse_window_size(request.every, request.zone)
            needed = range_extensions(request.fields, request.aggregates, every, request.fill)
            found, provenance = await self._reader.read(
                context, request.namespace, request.collection, request.tags, request.start, request.end, needed
            )
            return await asyncio.to_thread(_evaluate, found, request, every), provenance
        except InvalidWindow as error:
            raise _invalid(str(error), "") from None


def _check(request: SeriesRequest) -> None:
    """Reject an empty time range, and options that need aggregates, before anything is read."""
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


def _evaluate(found: Sequence[Series], request: SeriesRequest, every: WindowSize) -> list[Series]:
    series = [_with_fields(item, request.fields) for item in found] if request.fields else list(found)
    if not request.aggregates:
        return [item for item in series if len(item.points.times)]
    columns = [(name, column) for item in series for name, column in item.points.fields.items()]
    if not columns:
        return []
    fields = dict.fromkeys([name for name, _ in columns])
    # Every series gets the columns of all, so unnamed fields need a limit.
    if not request.fields and len(series) * len(fields) - len(columns) > MISSING_FIELDS_MAX:
        raise _invalid(
            f"the {len(series):,} series have {len(fields):,} different fields, and together may lack at most "
            f"{MISSING_FIELDS_MAX:,} of each other's: select fewer by fields or tags",
            "/fields",
        )
    numbers = {name for name, column in columns if numeric(column) is not None}
    every_pair = {
        f"{field}_{function}": Aggregate(function, field) for field in fields for function in request.aggregates
    }
    # Numeric aggregates skip non-numeric fields, unless these were named or are the only ones: that is an error.
    wanted = {
        title: aggregate
        for title, aggregate in every_pair.items()
        if aggregate.field in numbers or not aggregates.needs_numbers(aggregate.function) or request.fields
    }
    start, end = None if request.start == TIME_MIN else request.start, None if request.end == TIME_MAX else request.end
    return aggregate_windows(series, WindowQuery(wanted or every_pair, every, start, end, request.fill, request.by))


def _with_fields(series: Series, wanted: Sequence[str]) -> Series:
    """Return a series with some of its fields, and the points that have any of them."""
    fields = {name: series.points.fields[name] for name in wanted if name in series.points.fields}
    if not fields:
        return Series(series.tags, Points(series.points.times[:0], {}))
    return Series(series.tags, Points(series.points.times, fields))


def _invalid(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
