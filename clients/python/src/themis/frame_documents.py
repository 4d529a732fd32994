"""Converts data frames to documents: one per row, with nulls omitted."""

from __future__ import annotations

import re
import warnings
from collections.abc import Iterator
from datetime import datetime, time, timedelta
from typing import Any, Final, Protocol, runtime_checkable

from themis.arrays import as_builtin
from themis.files.arrow import ConversionCallback, batch_to_documents, to_json_value
from themis.files.reader import CHUNK_ROWS, is_list, is_object
from themis.frames import load

__all__ = ["Frame", "documents"]

_TIME_TYPE: Final = re.compile(r"\b(timestamp|duration|time32|time64)\[")


@runtime_checkable
class Frame(Protocol):
    """A pandas, Polars or Arrow table, identified by the Arrow stream interface."""

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        """See the PyCapsule interface of Arrow."""
        ...


def documents(frame: Frame, *, digits: int | None = None, lossless: bool = False) -> Iterator[dict[str, Any]]:
    """Yield the rows of a frame; `digits` and `lossless` are those of the client's `ValueFormats`.

    Warns once for each kind of value that JSON cannot represent exactly.
    """
    reported: set[str] = set()

    def report(kind: str, message: str) -> None:
        if kind not in reported:
            reported.add(kind)
            warnings.warn(message, stacklevel=1)

    read = _from_pandas if type(frame).__module__.partition(".")[0] == "pandas" else _from_arrow
    return read(frame, report, digits, lossless)


def _from_arrow(
    frame: Frame, report: ConversionCallback, digits: int | None, lossless: bool
) -> Iterator[dict[str, Any]]:
    pyarrow = load("pyarrow")
    reader = pyarrow.RecordBatchReader.from_stream(frame)
    # These columns are left to the client's encoder.
    times = [field.name for field in reader.schema if lossless and _TIME_TYPE.search(str(field.type))]
    for batch in reader:
        for start in range(0, batch.num_rows, CHUNK_ROWS):
            chunk = batch.slice(start, CHUNK_ROWS)
            if not times:
                yield from batch_to_documents(pyarrow, chunk, report, digits=digits)
                continue
            others = chunk.drop_columns(times)
            rest = iter(batch_to_documents(pyarrow, others, report, digits=digits) if others.num_columns else ())
            for row in chunk.select(times).to_pylist():
                yield {name: value for name, value in row.items() if value is not None} | next(rest, dict[str, Any]())


def _from_pandas(
    frame: Any, report: ConversionCallback, digits: int | None, lossless: bool
) -> Iterator[dict[str, Any]]:
    """Convert directly rather than through Arrow, which rejects mixed-type columns."""
    na = load("pandas").NA
    if any(name is not None for name in frame.index.names):
        frame = frame.reset_index()

    def is_missing(value: Any) -> bool:
        # NaN and NaT are not equal to themselves.
        return value is None or value is na or (isinstance(value, float | datetime) and value != value)

    def convert(value: Any) -> Any:
        """Convert a value, leaving fixed-width datetimes to the client's encoder."""
        if digits is None:
            return to_json_value(value, report)
        value = as_builtin(value, keep_nanoseconds=lossless or digits > 6)
        if is_object(value):
            return {name: convert(member) for name, member in value.items()}
        if is_list(value):
            return [convert(member) for member in value]
        is_left = isinstance(value, (datetime, time, timedelta) if lossless else datetime)
        return value if is_left else to_json_value(value, report)

    for start in range(0, len(frame), CHUNK_ROWS):
        for row in frame.iloc[start : start + CHUNK_ROWS].to_dict("records"):
            yield {str(name): convert(value) for name, value in row.items() if not is_missing(value)}
