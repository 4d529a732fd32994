"""Time series."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import count
from typing import Any, Final

import msgspec

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import refuse
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import SeriesPoints, SeriesQuery
from themis_server.timeseries.fills import Fill
from themis_server.timeseries.times import TIME_MAX, TIME_MIN, InvalidTime, Unit, parse_query_time


class _Windows(msgspec.Struct, forbid_unknown_fields=True):
    """What is said of windows; see `queryPoints`."""

    every: str | None = None
    aggregates: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    by: tuple[str, ...] | None = None
    fill: Fill = "none"
    zone: str = "UTC"
    unit: Unit = "ms"


_TAGS: Final = dict[str, str | tuple[str, ...]]


@function("POINTS", pure=False, collections=(0,))
def points(run: Run, collection: Any, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None) -> Any:
    """Returns the points of time series from `start` on and before `end`, each an object of its time, tags and values.

    Times are numbers of milliseconds or texts; null: no limit. `tags` are those that the series must have, each a text
    or an array of several. `windows` may have `every`, `aggregates`, `fields`, `by`, `fill`, `zone` and `unit`, as
    `query_points` of the SDKs has them. The points of a series come together, in the order of their times. A tag that
    has the name of a field gets a suffix (`user_1`), and so does a tag or field called `time`. An infinity is null,
    with a warning.
    """
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        return run.warn(Number.COLLECTION_NOT_FOUND, f"POINTS: there is no collection {collection}")
    try:
        wanted = msgspec.convert(tags or {}, _TAGS)
        more = msgspec.convert(windows or {}, _Windows)
        first, behind = [
            limit if time is None else parse_query_time(time, more.unit, run.now_ms)
            for time, limit in ((start, TIME_MIN), (end, TIME_MAX))
        ]
    except (msgspec.ValidationError, InvalidTime) as error:
        return refuse(run, "POINTS", str(error))
    asked = SeriesQuery(
        {name: (value,) if isinstance(value, str) else value for name, value in wanted.items()},
        first,
        behind,
        more.fields,
        more.every,
        more.aggregates,
        more.fill,
        more.by,
        more.zone,
        more.unit,
    )
    return _rows(run, run.store.points(found, asked))


def _rows(run: Run, found: Sequence[SeriesPoints]) -> list[dict[str, Any]]:
    fields = dict.fromkeys(name for series in found for name in series.values)
    tags = dict.fromkeys(name for series in found for name in series.tags)
    taken = {"time", *fields, *tags}
    field_names = _renamed([name for name in fields if name == "time"], taken)
    tag_names = _renamed([name for name in tags if name == "time" or name in fields], taken)
    rows: list[dict[str, Any]] = []
    for series in found:
        labels = {tag_names.get(name, name): value for name, value in series.tags.items()}
        columns = dict(series.values)
        for name in series.infinite_fields:
            run.warn(Number.NUMBER_OUT_OF_RANGE, f"POINTS: {name[:64]!r} has infinite values, which are null in AQL")
            columns[name] = [None if value in ("Infinity", "-Infinity") else value for value in columns[name]]
        names = [*[field_names.get(name, name) for name in columns], "time"]
        times = series.time if series.time_ns is None else map(int, series.time_ns)
        rows += [labels | dict(zip(names, row, strict=True)) for row in zip(*columns.values(), times, strict=True)]
    return rows


def _renamed(names: Iterable[str], taken: set[str]) -> dict[str, str]:
    """Give each name the first free suffix `_1`, `_2`, ..., as InfluxQL does; the new names are added to `taken`."""
    renamed = {}
    for name in names:
        renamed[name] = next(free for number in count(1) if (free := f"{name}_{number}") not in taken)
        taken.add(renamed[name])
    return renamed
