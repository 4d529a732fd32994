"""Data frames as documents: a row each, without what is null in it."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from typing import Any, Protocol, runtime_checkable

from themis.files.arrow import documents_of, plain
from themis.files.piece import ROWS
from themis.frames import load

__all__ = ["Frame", "documents"]


@runtime_checkable
class Frame(Protocol):
    """A table of pandas, Polars or Arrow, by the interface that all of them have."""

    def __arrow_c_stream__(self, requested_schema: object | None = None) -> object:
        """See the PyCapsule interface of Arrow."""
        ...


def documents(frame: Frame) -> Iterator[dict[str, Any]]:
    """The rows of a frame."""
    return _of_pandas(frame) if type(frame).__module__.partition(".")[0] == "pandas" else _of_arrow(frame)


def _of_arrow(frame: Frame) -> Iterator[dict[str, Any]]:
    pyarrow = load("pyarrow")
    reader = pyarrow.RecordBatchReader.from_stream(frame)
    for batch in reader:
        for start in range(0, batch.num_rows, ROWS):
            yield from documents_of(pyarrow, batch.slice(start, ROWS))


def _of_pandas(frame: Any) -> Iterator[dict[str, Any]]:
    """Not by way of Arrow, which takes no column of several types."""
    nothing = load("pandas").NA
    if any(name is not None for name in frame.index.names):
        frame = frame.reset_index()

    def is_missing(value: Any) -> bool:
        # NaN and NaT are not what they are.
        return value is None or value is nothing or (isinstance(value, float | datetime) and value != value)

    for start in range(0, len(frame), ROWS):
        for row in frame.iloc[start : start + ROWS].to_dict("records"):
            yield {str(name): plain(value) for name, value in row.items() if not is_missing(value)}
