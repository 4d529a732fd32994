"""Appends time-series points, as flows: converts rows or columns to series and splits them into requests."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Context, Decimal
from math import inf
from typing import Any, Final, TypeAlias, cast

from themis._codec.arrays import as_builtin
from themis._codec.exact_float import parse_float
from themis._core.core import Core
from themis._core.flow import Flow
from themis._core.options import check_name
from themis._flows.arguments import namespace_of
from themis._flows.calls import call_operation
from themis._generated.models import PointsAppended, PointsToAppend, SeriesFound, SeriesToAppend, TimeUnit
from themis.errors import ConfigurationError

__all__ = ["Points", "Tags", "append", "decode_series", "resolve_collection_arguments", "split_arguments"]

Points: TypeAlias = Mapping[str, Any] | Iterable[Mapping[str, Any]] | list[SeriesFound]
"""Columns (`{"time": [...], "usage": [...]}`), or rows (`[{"time": ..., "usage": ...}]`), or whole series."""
Tags: TypeAlias = Mapping[str, str] | Sequence[str] | None
"""The tags of the series, or the names of those members of each point that are its tags."""

_TIME: Final = "time"
_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_MICROSECOND: Final = timedelta(microseconds=1)
_NANOSECONDS: Final[dict[str, int]] = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
_VALUES_MAX: Final = 250_000
"""Values per request, including timestamps: about 4 MiB."""
_POINTS_MAX: Final = 50_000
_TIME_DIGITS_MAX: Final = 19
_INFINITIES: Final = {inf: "Infinity", -inf: "-Infinity"}

_Columns: TypeAlias = dict[str, list[Any]]


def resolve_collection_arguments(
    names: Sequence[Any], namespace: str | None, collection: str | None
) -> tuple[str | None, str]:
    """Resolve a call's namespace and collection, each given once, by position or by keyword."""
    match (*names, namespace, collection):
        case (_, str(name)) | (str(name), _, None):
            return namespace, name
        case (str(space), str(name), None, None):
            return space, name
        case _:
            raise ConfigurationError("pass a collection, or a namespace and a collection, each only once")


def split_arguments(given: Sequence[Any], points: Points | None) -> tuple[Sequence[Any], Points]:
    """Split the positional arguments into names and points. Points come last unless given by keyword."""
    if points is not None:
        return given, points
    if not given or given[-1] is None or isinstance(given[-1], str):
        raise ConfigurationError("no points given: pass them after the collection, or as points=")
    return given[:-1], given[-1]


def append(
    core: Core,
    collection: str,
    points: Points,
    tags: Tags,
    unit: TimeUnit | None,
    namespace: str | None,
    timeout_s: float | None,
) -> Flow[int]:
    """Append points in as many requests as needed. Returns the number appended."""
    check_name(collection, "collection")
    space = namespace_of(core, namespace)
    began, appended = core.clock(), 0
    try:
        for series in _requests(_timed_series(points, tags), unit or "ms"):
            body = PointsToAppend(collection=collection, series=series, unit=unit, namespace=space)
            result = yield from call_operation(core, "appendPoints", PointsAppended, timeout_s, body=body, began=began)
            appended += result.points
    except Exception as error:
        if appended:
            error.add_note(
                f"the first {appended:,} points, counted series by series, were appended; "
                "this error is about the request that follows them"
            )
        raise
    return appended


def _timed_series(points: Points, tags: Tags) -> list[tuple[dict[str, str], list[Any], _Columns]]:
    """The tags, times and fields of each series."""
    if isinstance(points, list) and points and isinstance(points[0], SeriesFound):
        if tags is not None:
            raise ConfigurationError("these series already have tags: omit tags=")
        return [(series.tags, series.time, series.values) for series in cast("list[SeriesFound]", points)]
    found = _series(cast("Iterable[Mapping[str, Any]]", points), tags)
    return [(series_tags, columns.pop(_TIME), columns) for series_tags, columns in found]


def _series(
    points: Mapping[str, Any] | Iterable[Mapping[str, Any]], tags: Tags
) -> list[tuple[dict[str, str], _Columns]]:
    """Points as columns, series by series."""
    names = () if tags is None or isinstance(tags, Mapping) else tuple(tags)
    if isinstance(tags, str):
        raise ConfigurationError(f"tags must be a mapping or a list of names, not the string {tags!r}")
    if not names:
        given = dict(tags) if isinstance(tags, Mapping) else {}
        return [
            (
                given,
                _from_columns(cast("Mapping[str, Any]", points)) if isinstance(points, Mapping) else _from_rows(points),
            )
        ]
    rows: Iterable[Mapping[str, Any]]
    if isinstance(points, Mapping):
        columns = _from_columns(cast("Mapping[str, Any]", points))
        rows = [dict(zip(columns, values, strict=True)) for values in zip(*columns.values(), strict=True)]
    else:
        rows = points
    groups: dict[tuple[Any, ...], list[dict[str, Any]]] = {}
    for row in rows:
        found = groups.setdefault(tuple([row.get(name) for name in names]), [])
        found.append({name: value for name, value in row.items() if name not in names})
    return [
        ({name: value for name, value in zip(names, key, strict=True) if value is not None}, _from_rows(subset))
        for key, subset in groups.items()
    ]


def _from_columns(points: Mapping[str, Any]) -> _Columns:
    if _TIME not in points:
        raise ConfigurationError("points must have a column `time`")
    columns = {name: _column(values) for name, values in points.items()}
    for name, values in columns.items():
        if len(values) != len(columns[_TIME]):
            raise ConfigurationError(f"there are {len(values)} values of {name} for {len(columns[_TIME])} times")
    return columns


def _column(values: Any) -> list[Any]:
    converted = as_builtin(values)
    return list(map(as_builtin, values)) if converted is values else converted


def _from_rows(points: Iterable[Mapping[str, Any]]) -> _Columns:
    rows = list(points)
    names = dict.fromkeys([_TIME])
    for row in rows:
        if _TIME not in row:
            raise ConfigurationError("every point must have a `time`")
        names.update(dict.fromkeys(row))
    return {name: [as_builtin(row.get(name)) for row in rows] for name in names}


def _requests(
    series: Iterable[tuple[dict[str, str], list[Any], _Columns]], unit: str
) -> Iterator[list[SeriesToAppend]]:
    """Split series into request-sized portions."""
    portion: list[SeriesToAppend] = []
    points = values = 0
    for tags, moments, columns in series:
        times = [_time(time, unit) for time in moments]
        step = max(min(_VALUES_MAX // (len(columns) + 1), _POINTS_MAX), 1)
        for start in range(0, len(times), step):
            subset = times[start : start + step]
            size = len(subset) * (len(columns) + 1)
            if portion and (values + size > _VALUES_MAX or points + len(subset) > _POINTS_MAX):
                yield portion
                portion, points, values = [], 0, 0
            cut = {name: _without_decimals(column[start : start + step]) for name, column in columns.items()}
            portion.append(_encode_series(tags, subset, cut))
            points, values = points + len(subset), values + size
    if portion:
        yield portion


def _without_decimals(column: list[Any]) -> list[Any]:
    """Points hold doubles and 64-bit integers, and also the NaN and infinities that a document's decimal cannot be."""
    if not any(issubclass(kind, Decimal) for kind in set(map(type, column))):
        return column
    return [_as_number(value) if isinstance(value, Decimal) else value for value in column]


def _as_number(value: Decimal) -> float:
    return int(value) if value.as_tuple().exponent == 0 and -(2**63) <= value < 2**63 else float(value)


def _encode_series(tags: dict[str, str], times: list[Any], columns: _Columns) -> SeriesToAppend:
    """Encode a series, writing infinities as strings because JSON has no numbers for them."""
    infinite = {
        name: [_INFINITIES[value] if _is_infinite(value) else value for value in column]
        for name, column in columns.items()
        if any(map(_is_infinite, column))
    }
    return SeriesToAppend(tags=tags, time=times, values=columns | infinite, infinite_fields=list(infinite) or None)


def _is_infinite(value: object) -> bool:
    return isinstance(value, float) and value in _INFINITIES


def decode_series(found: list[SeriesFound]) -> list[SeriesFound]:
    """Decode what the numbers of JSON cannot carry: the last digits of times, and infinities."""
    return [
        SeriesFound(
            tags=series.tags,
            time=_decode_times(series),
            values=series.values
            | {
                name: [float(value) if value in _INFINITIES.values() else value for value in series.values[name]]
                for name in series.infinite_fields or ()
            },
        )
        for series in found
    ]


def _decode_times(series: SeriesFound) -> list[float]:
    if series.time_ns is not None:
        return list(map(int, series.time_ns))
    if series.time_fraction is None:
        return series.time
    add = Context(prec=_TIME_DIGITS_MAX).add  # the program's own context may round
    return [
        parse_float(f"{add(int(whole), Decimal(repr(fraction))):f}") if fraction else whole
        for whole, fraction in zip(series.time, series.time_fraction, strict=True)
    ]


def _time(time: Any, unit: str) -> Any:
    """Convert a datetime to a number, which parses ten times faster than a string. Naive datetimes are UTC."""
    if not isinstance(time, datetime):
        return time
    moment = time if time.tzinfo is not None else time.replace(tzinfo=UTC)
    nanosecond: int = getattr(moment, "nanosecond", 0)  # of a pandas Timestamp
    nanoseconds = (moment - _EPOCH) // _MICROSECOND * 1000 + nanosecond
    whole, rest = divmod(nanoseconds, _NANOSECONDS[unit])
    if nanosecond and rest:
        return moment.isoformat()  # a float is too coarse for it
    return nanoseconds / _NANOSECONDS[unit] if rest else whole
