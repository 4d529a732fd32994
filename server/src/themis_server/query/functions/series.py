"""Time series."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, count, groupby, repeat
from typing import Any, Final

import msgspec

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import SeriesPoints, SeriesQuery
from themis_server.storage import exact_json
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, InvalidTime, Unit, parse_query_time


class _Windows(msgspec.Struct, forbid_unknown_fields=True):
    """The `windows` argument; see the API operation `queryPoints`."""

    every: str | None = None
    aggregates: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    by: tuple[str, ...] | None = None
    fill: Fill = "none"
    zone: str = "UTC"
    unit: Unit = "ms"


_TAGS: Final = dict[str, str | tuple[str, ...]]


def _iterate_points(run: Run, *arguments: Any) -> Iterator[dict[str, Any]] | None:
    pages = _pages(run, *arguments)
    return None if pages is None else chain.from_iterable(map(_RowBuilder(run).rows, pages))


@function("POINTS", pure=False, collections=(0,), iterate=_iterate_points)
def points(run: Run, collection: Any, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None) -> Any:
    """Return the time series points from `start` up to but excluding `end`, as objects of time, tags and values.

    Times are milliseconds or date strings; null means unbounded. `tags` selects series: each value is a string or an
    array of alternatives. `windows` may have `every`, `aggregates`, `fields`, `by`, `fill`, `zone` and `unit`, as in
    the SDKs' `query_points`. Points are grouped by series and sorted by time. A tag with the name of a field gets a
    suffix (`user_1`), as does a tag or field called `time`. An infinite value is null, with a warning.
    """
    pages = _pages(run, collection, start, end, tags, windows)
    return None if pages is None else list(_RowBuilder(run).rows(list(chain.from_iterable(pages))))


def _pages(
    run: Run, collection: Any, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None
) -> Iterator[Sequence[SeriesPoints]] | None:
    """Return the pages of a call; None after a warning about its arguments."""
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        run.warn(Number.COLLECTION_NOT_FOUND, f"POINTS: collection {collection} not found")
        return None
    try:
        tag_filter = msgspec.convert(tags or {}, _TAGS)
        options = msgspec.convert(exact_json.rounded(windows) or {}, _Windows)
        first, stop = [
            limit if time is None else parse_query_time(time, options.unit, run.now_ms)
            for time, limit in ((start, TIME_MIN), (end, TIME_MAX))
        ]
    except (msgspec.ValidationError, InvalidTime) as error:
        warn_invalid(run, "POINTS", str(error))
        return None
    request = SeriesQuery(
        {name: (value,) if isinstance(value, str) else value for name, value in tag_filter.items()},
        first,
        stop,
        options.fields,
        options.every,
        options.aggregates,
        options.fill,
        options.by,
        options.zone,
        options.unit,
    )
    return run.store.points(found, request)


class _RowBuilder:
    """Turns pages into rows. Their attributes follow from the fields and tags up to the end of their page."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._fields: dict[str, None] = {}
        self._tags: dict[str, None] = {}
        self._field_names: dict[str, str] = {}
        self._tag_names: dict[str, str] = {}
        self._series: dict[str, Any] | None = None
        """The tags of the current series, which may span pages."""
        self._own: dict[str, None] = {}
        self._infinite: set[str] = set()

    def rows(self, page: Sequence[SeriesPoints]) -> Iterator[dict[str, Any]]:
        """Yield the rows of the next page."""
        self._name_attributes(page)
        for tags, same in groupby(page, lambda series: series.tags):
            pieces = list(same)
            if tags != self._series:
                self._series, self._own, self._infinite = tags, {}, set()
            self._own |= dict.fromkeys(name for piece in pieces for name in piece.values)
            names = [*[self._field_names.get(name, name) for name in self._own], "time"]
            for piece in pieces:
                labels = {self._tag_names.get(name, name): value for name, value in piece.tags.items()}
                values = self._finite_values(piece)
                columns = [values.get(name) or repeat(None, len(piece.time)) for name in self._own]
                times = piece.time if piece.time_ns is None else map(int, piece.time_ns)
                for row in zip(*columns, times, strict=True):
                    yield labels | dict(zip(names, row, strict=True))

    def _name_attributes(self, page: Sequence[SeriesPoints]) -> None:
        self._fields |= dict.fromkeys(name for series in page for name in series.values)
        self._tags |= dict.fromkeys(name for series in page for name in series.tags)
        taken = {"time", *self._fields, *self._tags}
        self._field_names = _renamed([name for name in self._fields if name == "time"], taken)
        self._tag_names = _renamed([name for name in self._tags if name == "time" or name in self._fields], taken)

    def _finite_values(self, series: SeriesPoints) -> dict[str, list[Any]]:
        values = dict(series.values)
        for name in series.infinite_fields:
            if name not in self._infinite:
                self._infinite.add(name)
                detail = f"POINTS: {name[:64]!r} has infinite values, which are null in AQL"
                self._run.warn(Number.NUMBER_OUT_OF_RANGE, detail)
            values[name] = [None if value in ("Infinity", "-Infinity") else value for value in values[name]]
        return values


def _renamed(names: Iterable[str], taken: set[str]) -> dict[str, str]:
    """Give each name the first free suffix `_1`, `_2`, ..., as InfluxQL does; the new names are added to `taken`."""
    renamed = {}
    for name in names:
        renamed[name] = next(free for number in count(1) if (free := f"{name}_{number}") not in taken)
        taken.add(renamed[name])
    return renamed
