"""Time series."""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sequence
from decimal import Decimal
from itertools import chain, count, repeat
from typing import Any, Final, TypeAlias

import msgspec

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.arguments import warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import SeriesPoints, SeriesQuery
from themis_server.storage import exact_json
from themis_server.timeseries.bounds import FieldBounds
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


_FLOAT_MAX: Final = sys.float_info.max
_TAGS: Final = dict[str, str | tuple[str, ...]]
_NO_WINDOWS: Final = _Windows()
_Page: TypeAlias = Sequence[SeriesPoints]
LoopHints: TypeAlias = tuple[bool, Sequence[tuple[str, str, Any]]] | None
"""Those of `Function.iterate`; None if the call is not the source of a loop."""


def _iterate_points(
    run: Run, may_end_early: bool, comparisons: Sequence[tuple[str, str, Any]], *arguments: Any
) -> Iterable[dict[str, Any]] | None:
    return evaluate_points(run, (may_end_early, comparisons), *arguments)


def _bounds(comparisons: Sequence[tuple[str, str, Any]]) -> Iterator[FieldBounds]:
    for name, operator, value in comparisons:
        if name != "time" and operator != "!=" and value.__class__ in (int, float) and abs(value) <= _FLOAT_MAX:
            low = -_FLOAT_MAX if "<" in operator else float(value)
            yield FieldBounds(name, low, _FLOAT_MAX if ">" in operator else float(value))


def _rows(run: Run, pages: Iterable[_Page]) -> Iterator[dict[str, Any]]:
    builder = _RowBuilder(run)
    for page in pages:
        builder.add_names(page)
        yield from builder.rows(page)


@function("POINTS", pure=False, collections=(0,), iterate=_iterate_points)
def points(run: Run, collection: Any, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None) -> Any:
    """Return the time series points from `start` up to but excluding `end`, as objects of time, tags and values.

    Times are milliseconds or date strings; null means unbounded. `tags` selects series: each value is a string or an
    array of alternatives. `windows` may have `every`, `aggregates`, `fields`, `by`, `fill`, `zone` and `unit`, as in
    the SDKs' `query_points`. Points are grouped by series and sorted by `time`, which is in milliseconds, with a
    fraction if it is finer. A tag with the name of a field gets a suffix (`user_1`), as does a tag or field called
    `time`. An infinite value is null, with a warning.
    """
    return evaluate_points(run, None, collection, start, end, tags, windows)


def evaluate_points(run: Run, hints: LoopHints, collection: Any, *arguments: Any) -> Iterable[dict[str, Any]] | None:
    """Return the result of a call; None after a warning about its arguments."""
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        run.warn(Number.COLLECTION_NOT_FOUND, f"POINTS: collection {collection} not found")
        return None
    if isinstance(query := points_query(run, hints, *arguments), str):
        warn_invalid(run, "POINTS", query)
        return None
    return points_result(run, hints, run.store.points(found, query))


def points_query(
    run: Run, hints: LoopHints, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None
) -> SeriesQuery | str:
    """Return the query of a call, or what is wrong with its arguments."""
    try:
        tag_filter = msgspec.convert(tags or {}, _TAGS)
        options = _NO_WINDOWS if windows is None else msgspec.convert(exact_json.rounded(windows) or {}, _Windows)
        first = TIME_MIN if start is None else parse_query_time(start, options.unit, run.now_ms)
        stop = TIME_MAX if end is None else parse_query_time(end, options.unit, run.now_ms)
    except (msgspec.ValidationError, InvalidTime) as error:
        return str(error)
    may_end_early, comparisons = hints or (False, ())
    return SeriesQuery(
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
        may_end_early,
        # Under a LIMIT, filling a page with matches could read far beyond the last one that is needed.
        () if may_end_early else tuple(_bounds(comparisons)),
    )


def points_result(run: Run, hints: LoopHints, pages: Iterable[_Page]) -> Iterable[dict[str, Any]]:
    """Return the rows of some pages: for a loop an iterator, which reads them as it goes, and otherwise an array."""
    return _rows(run, pages) if hints else list(_rows(run, [list(chain.from_iterable(pages))]))


class _RowBuilder:
    """Turns pages into rows, whose attributes follow from the fields and tags that it has been given."""

    def __init__(self, run: Run) -> None:
        self._run = run
        self._fields: dict[str, None] = {}
        self._tags: dict[str, None] = {}
        self._field_names: dict[str, str] = {}
        self._tag_names: dict[str, str] = {}
        self._fields_of: dict[str, dict[str, None]] = {}
        """By series, which may span pages."""
        self._infinite: set[tuple[str, str]] = set()
        self._has_rows = False

    def add_names(self, page: _Page) -> None:
        """Note the fields and tags of a page. Raises `QueryError` if that renames an attribute of earlier rows."""
        before = self._attributes() if self._has_rows else {}
        for series in page:
            self._fields_of.setdefault(_identity(series), {}).update(dict.fromkeys(series.values))
            self._fields |= dict.fromkeys(series.values)
            self._tags |= dict.fromkeys(series.tags)
        if "time" not in self._fields and "time" not in self._tags and self._tags.keys().isdisjoint(self._fields):
            return
        taken = {"time", *self._fields, *self._tags}
        self._field_names = _renamed([name for name in self._fields if name == "time"], taken)
        self._tag_names = _renamed([name for name in self._tags if name == "time" or name in self._fields], taken)
        after = self._attributes()
        for (kind, name), attribute in before.items():
            if after[kind, name] != attribute:
                raise QueryError(
                    Number.BAD_PARAMETER,
                    f"POINTS: later points rename the {kind} {name[:64]!r}, which the loop has already returned; "
                    "select the fields with the option fields, or give the tag and the field different names",
                )

    def rows(self, page: _Page) -> Iterator[dict[str, Any]]:
        """Yield the rows of a page whose names were added."""
        for series in page:
            self._has_rows = True
            fields, values = self._fields_of[_identity(series)], self._finite_values(series)
            labels = {self._tag_names.get(name, name): value for name, value in series.tags.items()}
            names = [*[self._field_names.get(name, name) for name in fields], "time"]
            columns = [values.get(name) or repeat(None, len(series.time)) for name in fields]
            rows = zip(*columns, _times(series), strict=True)
            yield from map(labels.__or__, map(dict, map(zip, repeat(names), rows)))

    def _attributes(self) -> dict[tuple[str, str], str]:
        fields = {("field", name): self._field_names.get(name, name) for name in self._fields}
        return fields | {("tag", name): self._tag_names.get(name, name) for name in self._tags}

    def _finite_values(self, series: SeriesPoints) -> dict[str, list[Any]]:
        values = dict(series.values)
        for name in series.infinite_fields:
            if (warned := (_identity(series), name)) not in self._infinite:
                self._infinite.add(warned)
                detail = f"POINTS: {name[:64]!r} has infinite values, which are null in AQL"
                self._run.warn(Number.NUMBER_OUT_OF_RANGE, detail)
            values[name] = [None if value in ("Infinity", "-Infinity") else value for value in values[name]]
        return values


def _times(series: SeriesPoints) -> Iterable[float]:
    if series.time_ns is not None:
        return map(int, series.time_ns)
    if series.time_fraction is None:
        return series.time
    return [
        exact_json.parse_float(f"{whole + Decimal(repr(fraction)):f}") if fraction else whole
        for whole, fraction in zip(series.time, series.time_fraction, strict=True)
    ]


def _identity(series: SeriesPoints) -> str:
    return repr(series.tags)


def _renamed(names: Iterable[str], taken: set[str]) -> dict[str, str]:
    """Give each name the first free suffix `_1`, `_2`, ..., as InfluxQL does; the new names are added to `taken`."""
    renamed = {}
    for name in names:
        renamed[name] = next(free for number in count(1) if (free := f"{name}_{number}") not in taken)
        taken.add(renamed[name])
    return renamed
