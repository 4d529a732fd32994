"""Converts data frames to documents: one per row, with nulls omitted."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from typing import Any, Final, Protocol, runtime_checkable

import msgspec

from themis._codec.arrays import as_builtin, is_float32
from themis._codec.arrow_documents import batch_to_documents
from themis._codec.float32 import shorten_all
from themis._codec.frame_builder import load
from themis._codec.precise_times import plus_nanoseconds
from themis.errors import EncodingError

__all__ = ["Frame", "documents"]

_NANOSECONDS: Final = {"s": 10**9, "ms": 10**6, "us": 1000, "ns": 1}
_CHUNK_ROWS: Final = 1000
_decode: Final = msgspec.json.Decoder(float_hook=Decimal).decode


@runtime_checkable
class Frame(Protocol):
    """A pandas, Polars or Arrow table, identified by the Arrow stream interface."""

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        """See the PyCapsule interface of Arrow."""
        ...


def documents(frame: Frame) -> Iterator[dict[str, Any]]:
    """Yield the rows of a frame. Raises EncodingError for a value that Python's types cannot hold."""
    return _from_pandas(frame) if type(frame).__module__.partition(".")[0] == "pandas" else _from_arrow(frame)


def _from_arrow(frame: Frame) -> Iterator[dict[str, Any]]:
    pyarrow = load("pyarrow")
    for batch in pyarrow.RecordBatchReader.from_stream(frame):
        for start in range(0, batch.num_rows, _CHUNK_ROWS):
            yield from batch_to_documents(
                pyarrow, batch.slice(start, _CHUNK_ROWS), lambda _, array: _python_values(pyarrow, array), _decode
            )


def _python_values(pyarrow: Any, array: Any) -> list[Any]:
    """Like `to_pylist`, which drops the nanoseconds of a time of day, and needs pandas for the others."""
    types, kind = pyarrow.types, array.type
    if types.is_interval(kind):
        raise EncodingError(f"a column of the type {kind} cannot be encoded: cast it to a duration")
    is_duration, is_time = types.is_duration(kind), types.is_time(kind)
    epoch = datetime(1970, 1, 1, tzinfo=UTC if getattr(kind, "tz", None) else None)

    def convert(count: int) -> Any:
        micros, nanos = divmod(count * _NANOSECONDS[kind.unit], 1000)
        span = timedelta(microseconds=micros)
        if is_time and span.days:
            raise OverflowError(f"{span} is not a time of day")
        return plus_nanoseconds(span if is_duration else (epoch + span).time() if is_time else epoch + span, nanos)

    try:
        if not (is_duration or is_time or types.is_timestamp(kind)):
            return list(as_builtin(array))
        counts = array.view(pyarrow.int64() if kind.bit_width == 64 else pyarrow.int32()).to_pylist()
        return [None if count is None else convert(count) for count in counts]
    except OverflowError as error:
        raise EncodingError(f"a column of the type {kind} cannot be encoded: {error}") from error


def _from_pandas(frame: Any) -> Iterator[dict[str, Any]]:
    """Convert directly rather than through Arrow, which rejects mixed-type columns."""
    na = load("pandas").NA
    if any(name is not None for name in frame.index.names):
        frame = frame.reset_index()

    def is_missing(value: Any) -> bool:
        # NaN and NaT are not equal to themselves.
        return value is None or value is na or (isinstance(value, float | datetime) and value != value)

    def convert(value: Any) -> Any:
        builtin = members = as_builtin(value)
        if isinstance(builtin, dict):
            return {name: convert(member) for name, member in members.items()}
        if isinstance(builtin, list):
            return [convert(member) for member in members]
        return None if is_missing(builtin) else builtin

    singles = [name for name, column in frame.items() if is_float32(column)]
    for start in range(0, len(frame), _CHUNK_ROWS):
        for row in frame.iloc[start : start + _CHUNK_ROWS].to_dict("records"):
            row.update({name: shorten_all(row[name]) for name in singles})
            yield {str(name): convert(value) for name, value in row.items() if not is_missing(value)}
