"""Series as they are answered: JSON with columns."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

import numpy as np
import orjson

from themis_server.models.timeseries.points import Column, Series
from themis_server.models.timeseries.times import NANOSECONDS, Unit

_NUMPY: Final = orjson.OPT_SERIALIZE_NUMPY


def as_json(found: Sequence[Series], unit: Unit) -> bytes:
    """Return series as JSON."""
    factor = NANOSECONDS[unit]
    series, before, times = [], b"", orjson.Fragment(b"[]")
    for one in found:
        if (raw := one.points.times.tobytes()) != before:  # windows are mostly those of the series before
            before, times = raw, orjson.Fragment(orjson.dumps(one.points.times // factor, option=_NUMPY))
        values = {name: _shown(column) for name, column in one.points.fields.items()}
        series.append({"tags": one.tags, "time": times, "values": values})
    return orjson.dumps({"series": series}, option=_NUMPY)


def _shown(column: Column) -> Any:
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
