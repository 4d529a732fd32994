"""Time series."""

from __future__ import annotations

from typing import Any, Final

import msgspec

from themis_server.models.timeseries.fills import Fill
from themis_server.models.timeseries.times import TIME_MAX, TIME_MIN, InvalidTime, asked_time
from themis_server.query.errors import Number
from themis_server.query.functions.arguments import refuse
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.store import PointsWanted


class _Windows(msgspec.Struct, forbid_unknown_fields=True):
    """What is said of windows; see `queryPoints`."""

    every: str | None = None
    aggregates: tuple[str, ...] = ()
    fields: tuple[str, ...] = ()
    by: tuple[str, ...] | None = None
    fill: Fill = "none"
    zone: str = "UTC"


_TAGS: Final = dict[str, str | tuple[str, ...]]


@function("POINTS", pure=False, collections=(0,))
def points(run: Run, collection: Any, start: Any = None, end: Any = None, tags: Any = None, windows: Any = None) -> Any:
    """Returns the points of time series from `start` on and before `end`, each an object of its time, tags and values.

    Times are numbers of milliseconds or texts; null: no limit. `tags` are those that the series must have, each a text
    or an array of several. `windows` may have `every`, `aggregates`, `fields`, `by`, `fill` and `zone`, as
    `query_points` of the SDKs has them. The points of a series come together, in the order of their times.
    """
    found = run.store.collection(collection) if collection.__class__ is str else None
    if found is None:
        return run.warn(Number.COLLECTION_NOT_FOUND, f"POINTS: there is no collection {collection}")
    try:
        wanted = msgspec.convert(tags or {}, _TAGS)
        more = msgspec.convert(windows or {}, _Windows)
        first, behind = [
            limit if time is None else asked_time(time, "ms", run.now_ms)
            for time, limit in ((start, TIME_MIN), (end, TIME_MAX))
        ]
    except (msgspec.ValidationError, InvalidTime) as error:
        return refuse(run, "POINTS", str(error))
    asked = PointsWanted(
        {name: (value,) if isinstance(value, str) else value for name, value in wanted.items()},
        first,
        behind,
        more.fields,
        more.every,
        more.aggregates,
        more.fill,
        more.by,
        more.zone,
    )
    return [
        {**series.tags, **dict(zip(series.values, values, strict=True)), "time": time}
        for series in run.store.points(found, asked)
        for time, values in zip(series.time, _rows(series.values, len(series.time)), strict=True)
    ]


def _rows(columns: dict[str, list[Any]], count: int) -> Any:
    return zip(*columns.values(), strict=True) if columns else [()] * count
