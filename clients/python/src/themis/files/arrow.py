"""Converts Arrow record batches to JSON documents."""

from __future__ import annotations

import base64
import math
from collections.abc import Callable
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from typing import Any, Final, TypeAlias
from uuid import UUID

import msgspec

from themis.exact_float import ExactFloat
from themis.files.column_types import JSON, NULLS, SPARSE, flags_of
from themis.files.dates import from_nanoseconds
from themis.files.reader import is_list, is_object

__all__ = ["ConversionCallback", "batch_to_documents", "to_json_value"]

ConversionCallback: TypeAlias = Callable[[str, str], None]
"""Called for each lossy conversion, with the kind of conversion and a message about the value."""

ScalarReader: TypeAlias = Callable[[Any], list[Any]]
"""Returns the values of an array that is not nested."""

_NANOSECONDS: Final = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
_INTEGERS: Final = range(-(1 << 63), 1 << 64)


def batch_to_documents(
    pyarrow: Any,
    batch: Any,
    report: ConversionCallback,
    *,
    digits: int | None = None,
    scalars: ScalarReader | None = None,
) -> list[dict[str, Any]]:
    """Convert a batch to documents, omitting nulls. `digits` fixes the number of fractional digits of timestamps.

    `scalars` replaces the conversion of values to JSON types; JSON columns then keep all digits too.
    """
    documents: list[dict[str, Any]] = [{} for _ in range(batch.num_rows)]
    for field, column in zip(batch.schema, batch.columns, strict=True):
        flags, name = flags_of(field), field.name
        converter = _Converter(pyarrow, name, report, is_sparse=SPARSE in flags, digits=digits, scalars=scalars)
        for document, value in zip(documents, converter.values(column), strict=True):
            if value is not None:
                document[name] = converter.decode(value) if JSON in flags else value
            elif NULLS in flags:
                document[name] = None
    return documents


class _Converter:
    """Converts a column by its Arrow type, level by level: Python's own types lack nanoseconds and distant years."""

    def __init__(
        self,
        pyarrow: Any,
        name: str,
        report: ConversionCallback,
        *,
        is_sparse: bool,
        digits: int | None,
        scalars: ScalarReader | None,
    ) -> None:
        self.decode = msgspec.json.Decoder(float_hook=None if scalars is None else Decimal).decode
        self._scalars = scalars
        self._digits = digits
        self._pyarrow, self._types, self._is_sparse = pyarrow, pyarrow.types, is_sparse
        self._report: ConversionCallback = lambda kind, message: report(f"{name} {kind}", f"{name}: {message}")

    def values(self, array: Any) -> list[Any]:
        types, type_ = self._types, array.type
        if isinstance(type_, self._pyarrow.BaseExtensionType):
            return self._extension(array)
        if types.is_dictionary(type_):
            return self.values(array.dictionary_decode())
        if types.is_struct(type_):
            return self._structs(array)
        if types.is_map(type_):
            entries = self._pyarrow.list_(self._pyarrow.struct([type_.key_field, type_.item_field]))
            return [None if pairs is None else _mapping(pairs) for pairs in self.values(array.cast(entries))]
        if types.is_nested(type_) and hasattr(array, "value_lengths"):
            items = iter(self.values(array.flatten()))
            lengths = array.value_lengths().to_pylist()
            return [None if length is None else [next(items) for _ in range(length)] for length in lengths]
        if self._scalars is not None:
            return self._scalars(array)
        if types.is_temporal(type_) and not types.is_interval(type_):
            counts = array.view(self._pyarrow.int64() if type_.bit_width == 64 else self._pyarrow.int32()).to_pylist()
            convert = self._temporal(type_)
            return [None if count is None else convert(count) for count in counts]
        values: list[Any] = array.to_pylist()
        if types.is_integer(type_) or types.is_string(type_) or types.is_boolean(type_):
            return values
        return [to_json_value(value, self._report) for value in values]

    def _extension(self, array: Any) -> list[Any]:
        name = array.type.extension_name
        if name == "arrow.uuid":
            return [None if data is None else str(UUID(bytes=data)) for data in array.storage.to_pylist()]
        if name == "arrow.json":
            return [None if text is None else self.decode(text) for text in array.storage.to_pylist()]
        return self.values(array.storage if name != "arrow.bool8" else array.storage.cast(self._pyarrow.bool_()))

    def _structs(self, array: Any) -> list[Any]:
        members = [(field.name, self.values(child)) for field, child in zip(array.type, array.flatten(), strict=True)]
        return [
            {name: values[at] for name, values in members if not self._is_sparse or values[at] is not None}
            if is_valid
            else None
            for at, is_valid in enumerate(array.is_valid().to_pylist())
        ]

    def _temporal(self, type_: Any) -> Callable[[int], Any]:
        types = self._types
        if types.is_date(type_):
            step = _NANOSECONDS["ms"] if types.is_date64(type_) else 86_400 * _NANOSECONDS["s"]
            return lambda count: from_nanoseconds(count * step).partition("T")[0]
        step = _NANOSECONDS[type_.unit]
        if types.is_duration(type_):
            return lambda count: count * step / _NANOSECONDS["s"]

        def moment(count: int) -> str:
            text = from_nanoseconds(count * step)
            whole, _, fraction = text.partition(".")
            if self._digits and types.is_timestamp(type_):
                return f"{whole}.{fraction.ljust(9, '0')[: self._digits]}"
            fraction = fraction.rstrip("0") if type_.unit == "ns" else fraction[:6]
            return f"{whole}.{fraction}" if fraction.strip("0") else whole

        if types.is_time(type_):
            # Some writers store durations, and 24:00:00, as times of day.
            return lambda count: f"{count * step // (3600 * _NANOSECONDS['s']):02}{moment(count).partition('T')[2][2:]}"
        return lambda count: moment(count) + ("Z" if type_.tz else "")


def _mapping(entries: list[dict[str, Any]]) -> Any:
    """A map as an object; as a list of pairs if a key occurs twice."""
    pairs = [list(entry.values()) for entry in entries]
    found = {
        key if isinstance(key, str) else msgspec.json.encode(key).decode().strip('"'): value for key, value in pairs
    }
    return found if len(found) == len(pairs) else pairs


def to_json_value(value: Any, report: ConversionCallback) -> Any:
    """Convert a Python value to its JSON equivalent."""
    if isinstance(value, str | int):
        return value
    if isinstance(value, float):
        if math.isinf(value):
            report("infinite", f"{value} is stored as a missing value because JSON has no infinity")
        return value if math.isfinite(value) else None
    if isinstance(value, datetime):
        if value != value:  # NaT of pandas
            return None
        return (
            value.isoformat() if value.tzinfo is None else f"{value.astimezone(UTC).replace(tzinfo=None).isoformat()}Z"
        )
    if isinstance(value, date | time):
        return value.isoformat()
    if isinstance(value, Decimal):
        return _decimal(value)
    if isinstance(value, bytes):
        try:
            return value.decode()
        except UnicodeDecodeError:
            report("binary", "bytes that are not UTF-8 are stored in base64")
            return base64.b64encode(value).decode()
    if isinstance(value, timedelta):
        return value.total_seconds()
    if is_object(value):
        return {name: to_json_value(member, report) for name, member in value.items()}
    items: Any = value
    if is_list(value) or isinstance(value, tuple):
        return [to_json_value(item, report) for item in items]
    if hasattr(value, "tolist"):  # of numpy
        if getattr(value.dtype, "kind", "") == "M":  # tolist makes integers of nanoseconds
            return _without_nat(value.astype(str).tolist())
        return to_json_value(value.tolist(), report)
    return value


def _without_nat(texts: Any) -> Any:
    return [_without_nat(text) for text in texts] if is_list(texts) else None if texts == "NaT" else texts


def _decimal(value: Decimal) -> int | float | None:
    if not value.is_finite():
        return None
    if value == value.to_integral_value():
        return int(value) if int(value) in _INTEGERS else ExactFloat(f"{int(value)}e0")
    return ExactFloat(f"{value:f}")
