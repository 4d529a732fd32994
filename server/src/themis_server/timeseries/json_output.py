"""Encodes series as the columnar JSON of API responses."""

from __future__ import annotations

from collections.abc import Sequence
from io import BytesIO
from typing import Any, Final

import numpy as np
import orjson
from numpy.typing import NDArray

from themis_server.timeseries.columns import numeric
from themis_server.timeseries.points import Column, Series
from themis_server.timeseries.times import NANOSECONDS, Unit

_NUMPY: Final = orjson.OPT_SERIALIZE_NUMPY
_INFINITIES: Final = {np.inf: "Infinity", -np.inf: "-Infinity"}


def as_json(results: Sequence[Series], unit: Unit) -> bytes:
    """Return series as JSON: `PointsFound` of the specification."""
    body, separator = BytesIO(), b""
    body.write(b'{"series":[')
    before, times = None, dict[str, orjson.Fragment]()
    for item in results:
        if (raw := item.points.times.tobytes()) != before:  # consecutive series usually share their timestamps
            before, times = raw, _times(item.points.times, unit)
        fields = dict(item.points.fields)
        infinite = [name for name, column in fields.items() if _has_infinity(column)]
        values = {name: _with_nulls(column) for name, column in fields.items()}
        for name in infinite:
            values[name] = [_INFINITIES.get(value, value) for value in np.asarray(values[name], object).tolist()]
        members = {"tags": item.tags, **times, "values": values, **({"infinite_fields": infinite} if infinite else {})}
        body.writelines((separator, orjson.dumps(members, option=_NUMPY)))
        separator = b","
    body.write(b"]}")
    return body.getvalue()


def _times(times: NDArray[np.int64], unit: Unit) -> dict[str, orjson.Fragment]:
    """Return the timestamp members. Nanoseconds exceed 2^53, which many JSON parsers round, so they are strings."""
    if unit == "ns":
        return _times(times, "ms") | {"time_ns": orjson.Fragment(orjson.dumps(list(map(str, times.tolist()))))}
    factor = NANOSECONDS[unit]
    whole = times // factor
    members = (
        {"time": whole, "time_fraction": rest / factor} if (rest := times - whole * factor).any() else {"time": whole}
    )
    return {name: orjson.Fragment(orjson.dumps(column, option=_NUMPY)) for name, column in members.items()}


def _has_infinity(column: Column) -> bool:
    numbers = numeric(column)
    if numbers is None or numbers.values.dtype.kind != "f":
        return False
    return bool(np.isinf(numbers.values if numbers.present is None else numbers.values[numbers.present]).any())


def _with_nulls(column: Column) -> Any:
    """Return a column with null where a point has no value."""
    values, present = column.values, column.present
    if values.dtype.kind == "O" or (present is not None and values.dtype.kind != "f"):
        shown = values.tolist()
        return (
            shown
            if present is None
            else [value if has else None for value, has in zip(shown, present.tolist(), strict=True)]
        )
    return np.ascontiguousarray(values if present is None else np.where(present, values, np.nan))
