"""Converts the Arrow record batches of a Parquet file to JSON documents."""

from __future__ import annotations

import base64
import math
from collections.abc import Callable
from decimal import Decimal
from typing import Any, Final, TypeAlias

from themis._codec.arrow_documents import batch_to_documents
from themis._codec.exact_float import ExactFloat, parse_float
from themis_cli import exact_json
from themis_cli.files.dates import from_nanoseconds

__all__ = ["read_batch"]

_Report: TypeAlias = Callable[[str, str], None]
"""Called for each lossy conversion, with its kind and a message about the value."""

_NANOSECONDS: Final = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
_INTEGERS: Final = range(-(1 << 63), 1 << 64)


def read_batch(pyarrow: Any, batch: Any, report: _Report) -> list[dict[str, Any]]:
    """Convert a batch to documents, omitting nulls."""
    types = pyarrow.types

    def scalars(name: str, array: Any) -> list[Any]:
        type_ = array.type
        if types.is_temporal(type_) and not types.is_interval(type_):
            counts = array.view(pyarrow.int64() if type_.bit_width == 64 else pyarrow.int32()).to_pylist()
            convert = _temporal(types, type_)
            return [None if count is None else convert(count) for count in counts]
        values: list[Any] = array.to_pylist()
        if types.is_integer(type_) or types.is_string(type_) or types.is_boolean(type_):
            return values
        return [_json_value(value, name, report) for value in values]

    return batch_to_documents(pyarrow, batch, scalars, exact_json.decode)


def _temporal(types: Any, type_: Any) -> Callable[[int], Any]:
    if types.is_date(type_):
        step = _NANOSECONDS["ms"] if types.is_date64(type_) else 86_400 * _NANOSECONDS["s"]
        return lambda count: from_nanoseconds(count * step).partition("T")[0]
    step = _NANOSECONDS[type_.unit]
    if types.is_duration(type_):
        return lambda count: parse_float(f"{Decimal(count * step).scaleb(-9):f}")

    def moment(count: int) -> str:
        whole, _, fraction = from_nanoseconds(count * step).partition(".")
        fraction = fraction.rstrip("0") if type_.unit == "ns" else fraction[:6]
        return f"{whole}.{fraction}" if fraction.strip("0") else whole

    def time_of_day(count: int) -> str:
        # Some writers store durations, and 24:00:00, as times of day.
        hours, rest = count * step // (3600 * _NANOSECONDS["s"]), from_nanoseconds(count * step).partition("T")[2][2:]
        return f"{hours:02}{rest.removesuffix('000').removesuffix('.000000')}"

    return time_of_day if types.is_time(type_) else lambda count: moment(count) + ("Z" if type_.tz else "")


def _json_value(value: Any, name: str, report: _Report) -> Any:
    if isinstance(value, float):
        if math.isinf(value):
            report(f"{name} infinite", f"{name}: {value} is stored as a missing value because JSON has no infinity")
        elif math.isnan(value):
            report(f"{name} NaN", f"{name}: NaN is treated as a missing value")
        return value if math.isfinite(value) else None
    if isinstance(value, Decimal):
        if value == value.to_integral_value():
            return int(value) if int(value) in _INTEGERS else ExactFloat(f"{int(value)}e0")
        return ExactFloat(f"{value:f}")
    if isinstance(value, bytes):
        try:
            return value.decode()
        except UnicodeDecodeError:
            report(f"{name} binary", f"{name}: bytes that are not UTF-8 are stored in base64")
            return base64.b64encode(value).decode()
    return _json_value(value.item(), name, report) if hasattr(value, "item") else value  # numpy's half floats
