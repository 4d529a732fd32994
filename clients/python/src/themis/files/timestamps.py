"""Gives the timestamps of a file one of the SDKs' formats, so that they compare by time."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any, Final

from themis.files import dates
from themis.files.reader import TAG, TIME, RowChunk, RowReader, is_list, is_object
from themis.files.records import TypedTableReader
from themis.files.table import TableReader
from themis.formats import DatetimeFormat, ValueFormats

__all__ = ["TimestampFormatter", "with_digits"]

_TIMESTAMP: Final = re.compile(
    r"[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:\.[0-9]+)?)?(?:Z| ?[+-][0-9]{2}(?::?[0-9]{2})?)?"
)
_IDENTIFIERS: Final = ("_key", "_id", "_from", "_to", TIME)


def with_digits(text: str, digits: int) -> str | None:
    """Write an ISO 8601 timestamp with so many fractional digits, in UTC if it has an offset. None for other text."""
    if not _TIMESTAMP.fullmatch(text):
        return None
    try:
        canonical = dates.to_iso(text, "ymd")
    except (ValueError, OverflowError):
        return None
    seconds, _, fraction = canonical.removesuffix("Z").partition(".")
    return f"{seconds}.{fraction.ljust(digits, '0')[:digits]}{'Z' if canonical.endswith('Z') else ''}"


class TimestampFormatter:
    """Applies `--datetimes` to a file. Keys, points' times and tags, and a table's text columns stay as they are."""

    def __init__(self, rows: RowReader, datetimes: DatetimeFormat | None) -> None:
        self._rows, self._digits = rows, ValueFormats(datetimes).fraction_digits
        self._advises = datetimes is None and not isinstance(rows, TypedTableReader)
        texts = [column.name for column in rows.columns if column.type == "text" and isinstance(rows, TableReader)]
        self._exempt = {*_IDENTIFIERS, *texts, *(column.name for column in rows.columns if column.name.startswith(TAG))}

    def update_preview(self) -> None:
        """Show the format in the examples. Without the option, name the columns whose first rows need it."""
        first = next(self._rows.chunks(), RowChunk([], [], [])).documents if self._advises else []
        for at, column in enumerate(self._rows.columns):
            if column.name in self._exempt:
                continue
            values = [document.get(column.name) for document in first]
            if self._digits is not None:
                examples = [(text, _format(value, self._digits)) for text, value in column.examples]
                self._rows.columns[at] = column._replace(examples=examples)
            elif _format(values, 3) != values:
                note = "to compare its times with each other and with those of the SDKs, pass --datetimes milliseconds"
                self._rows.columns[at] = column._replace(notes=(*column.notes, note))

    def apply(self, chunks: Iterable[RowChunk]) -> Iterator[RowChunk]:
        """Yield the chunks with their timestamps in the format."""
        for chunk in chunks:
            if self._digits is not None:
                for document in chunk.documents:
                    for name in document.keys() - self._exempt:
                        document[name] = _format(document[name], self._digits)
            yield chunk


def _format(value: Any, digits: int) -> Any:
    if isinstance(value, str):
        return with_digits(value, digits) or value
    if is_list(value):
        return [_format(item, digits) for item in value]
    return {name: _format(member, digits) for name, member in value.items()} if is_object(value) else value
