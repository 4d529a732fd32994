"""Series as they are answered: JSON with columns."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import Any

import numpy as np
import orjson

from themis_server.models.timeseries.points import Column, Series
from themis_server.models.timeseries.times import NANOSECONDS, Unit


def as_json(found: Sequence[Series], unit: Unit) -> bytes:
    """Return series as JSON."""
    factor = NANOSECONDS[unit]

    @lru_cache(1)  # windows are mostly those of the series before
    def times(raw: bytes) -> orjson.Fragment:
        return orjson.Fragment(orjson.dumps(np.frombuffer(raw, np.int64) // factor, option=orjson.OPT_SERIALIZE_NUMPY))

    series = [
        {
            "tags": one.tags,
            "time": times(one.points.times.tobytes()),
            "values": {name: _shown(column) for name, column in one.points.fields.items()},
        }
        for one in found
    ]
    return orjson.dumps({"series": series}, option=orjson.OPT_SERIALIZE_NUMPY)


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
