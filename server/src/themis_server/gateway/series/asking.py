"""Questions to time series: which points there are, or what they come to by windows of time."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.context import RequestContext
from themis_server.gateway.provenance import Provenance
from themis_server.gateway.series.reading import Reading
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
class Asked:
    """A question. Times are in nanoseconds; no fields: all, no aggregates: the points as they are."""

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


class Asking:
    """Answers them."""

    def __init__(self, reading: Reading) -> None:
        self._reading = reading

    async def ask(self, context: RequestContext, asked: Asked) -> tuple[list[Series], Provenance]:
        """Return the series that have points; raises `ThemisServerError`."""
        _check(asked)
        try:
            for name in asked.aggregates:
                aggregates.check(name)
            parse_zone(asked.zone)
            every = None if asked.every is None else parse_window_size(asked.every, asked.zone)
            needed = range_extensions(asked.fields, asked.aggregates, every, asked.fill)
            found, sources = await self._reading.read(
                context, asked.namespace, asked.collection, asked.tags, asked.start, asked.end, needed
            )
            return await asyncio.to_thread(_answered, found, asked, every), sources
        except InvalidWindow as error:
            raise _unfit(str(error), "") from None


def _check(asked: Asked) -> None:
    """Refuse what says nothing without aggregates, and what cannot be, before anything is read."""
    if asked.start >= asked.end:
        raise _unfit("the time ends before it begins", "/to")
    if not asked.aggregates:
        for name, is_given in (("every", asked.every), ("fill", asked.fill != "none"), ("by", asked.by is not None)):
            if is_given:
                raise _unfit(f"{name} is for aggregates: say which", f"/{name}")


def _answered(found: Sequence[Series], asked: Asked, every: WindowSize) -> list[Series]:
    series = [_with_fields(one, asked.fields) for one in found] if asked.fields else list(found)
    if not asked.aggregates:
        return [one for one in series if len(one.points.times)]
    columns = [(name, column) for one in series for name, column in one.points.fields.items()]
    if not columns:
        return []
    fields = dict.fromkeys([name for name, _ in columns])
    # Each series is answered with the columns of all. Those that are named are few.
    if not asked.fields and len(series) * len(fields) - len(columns) > MISSING_FIELDS_MAX:
        raise _unfit(
            f"the {len(series):,} series have {len(fields):,} different fields, and together may lack at most "
            f"{MISSING_FIELDS_MAX:,} of each other's: select fewer by fields or tags",
            "/fields",
        )
    numbers = {name for name, column in columns if numeric(column) is not None}
    every_pair = {
        f"{field}_{function}": Aggregate(function, field) for field in fields for function in asked.aggregates
    }
    # Fields without numbers are left out of averages, unless they were named or nothing else is there: that is refused.
    wanted = {
        title: aggregate
        for title, aggregate in every_pair.items()
        if aggregate.field in numbers or not aggregates.needs_numbers(aggregate.function) or asked.fields
    }
    start, end = None if asked.start == TIME_MIN else asked.start, None if asked.end == TIME_MAX else asked.end
    return aggregate_windows(series, WindowQuery(wanted or every_pair, every, start, end, asked.fill, asked.by))


def _with_fields(series: Series, wanted: Sequence[str]) -> Series:
    """Return a series with some of its fields, and the points that have any of them."""
    fields = {name: series.points.fields[name] for name in wanted if name in series.points.fields}
    if not fields:
        return Series(series.tags, Points(series.points.times[:0], {}))
    return Series(series.tags, Points(series.points.times, fields))


def _unfit(detail: str, pointer: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer=pointer)
