"""Points as JSON has them: when they are, and of which type the values of each field are together."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final

import numpy as np

from themis_server.storage.attributes import read_samples
from themis_server.timeseries.columns import DTYPES, KINDS_BY_TYPE, Kind
from themis_server.timeseries.rows import Given, Samples
from themis_server.timeseries.times import NANOSECONDS, TIME_MAX, TIME_MIN, Unit, nanoseconds

_NAME_MAX: Final = 1000
_BLANKS: Final[dict[int, Any]] = {Kind.FLOAT: 0.0, Kind.INTEGER: 0, Kind.BOOLEAN: False, Kind.TEXT: ""}


class InvalidValues(ValueError):
    """These cannot be the values of a field; the text says why."""

    def __init__(self, detail: str, field: str) -> None:
        super().__init__(detail)
        self.field = field


def given(times: Sequence[Any], unit: Unit, columns: Mapping[str, list[Any]]) -> Given:
    """Return points of a series; raises `InvalidTime` and `InvalidValues`."""
    found, count = nanoseconds(times, unit), len(times)
    fields: list[tuple[str, int]] = []
    values: list[Sequence[Any]] = []
    present: dict[int, Sequence[bool]] = {}
    for name, column in columns.items():
        if not 0 < len(name) <= _NAME_MAX:
            raise InvalidValues(f"the name of a field has 1 to {_NAME_MAX} characters", name[:_NAME_MAX])
        if len(column) != count:
            raise InvalidValues(f"there are {len(column)} values for {count} times", name)
        kind = KINDS_BY_TYPE.get(type(column[0])) if count == 1 else None
        if kind is None:
            known = _of_one_type(name, column)
            if known is None:
                continue
            kind, column, has = known
            if has is not None:
                present[len(fields)] = has
        fields.append((name, kind))
        values.append(column)
    return Given(found, tuple(fields), values, present)


def with_infinities(columns: Mapping[str, list[Any]], names: Sequence[str]) -> dict[str, list[Any]]:
    """Return columns in which the named ones have numbers for "Infinity" and "-Infinity"; raises `InvalidValues`."""
    decoded = dict(columns)
    for name in dict.fromkeys(names):
        if name not in columns:
            raise InvalidValues(f"infinite_fields names {name[:64]!r}, which has no values", name[:_NAME_MAX])
        decoded[name] = [float(value) if value in ("Infinity", "-Infinity") else value for value in columns[name]]
    return decoded


def samples(series: bytes, unit: Unit, count_max: int) -> tuple[list[bytes], Samples] | None:
    """Return the tags of many series as JSON and the one point of each, given the valid JSON of them all.

    None if it is only one, or they are too many or not alike, and have to be looked at apart.
    """
    found = read_samples(series, count_max)
    if found is None or len(found[0]) == 1:
        return None
    (tags, moments, columns), factor = found, NANOSECONDS[unit]
    if not TIME_MIN <= min(moments) * factor <= max(moments) * factor <= TIME_MAX:
        return None
    fields, values = [], []
    for name, column in columns:
        types = set(map(type, column))
        kind = KINDS_BY_TYPE.get(types.pop()) if len(types) == 1 else None
        if kind is None or not 0 < len(name) <= _NAME_MAX:
            return None
        fields.append((name, kind))
        values.append(np.array(column, DTYPES[kind]))
    return tags, Samples(np.array(moments, np.int64) * factor, tuple(fields), values)


def _of_one_type(name: str, values: list[Any]) -> tuple[int, list[Any], list[bool] | None] | None:
    """Return the type of values, them, and which are there (None: all); None if none is."""
    types = set(map(type, values))
    has = None
    if type(None) in types:
        types.discard(type(None))
        has = [value is not None for value in values]
    if not types:
        return None
    if types == {int, float}:
        kind = Kind.FLOAT
    else:
        known = KINDS_BY_TYPE.get(next(iter(types))) if len(types) == 1 else None
        if known is None:
            raise InvalidValues(
                "values are numbers, texts or booleans, all of one kind, and null where there is none", name
            )
        kind = known
    if has is None:
        return kind, values, None
    blank = _BLANKS[kind]
    return kind, [blank if value is None else value for value in values], has
