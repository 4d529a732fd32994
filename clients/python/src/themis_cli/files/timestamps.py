"""Gives imported timestamps the encoding of the SDKs, so that they compare by time."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any, Final

from themis_cli.files import dates
from themis_cli.files.extended_json import applies_to
from themis_cli.files.json_values import JsonReader
from themis_cli.files.parquet import ParquetReader
from themis_cli.files.reader import TAG, TIME, ColumnPreview, RowReader, is_list, is_object
from themis_cli.files.table import TableReader

__all__ = ["TimestampEncoder", "encode_timestamp", "fraction_text", "preview_stored"]

_TIMESTAMP: Final = re.compile(
    r"[0-9]{4}-[0-9]{2}-[0-9]{2}[T ][0-9]{2}:[0-9]{2}(?::[0-9]{2}(?:\.[0-9]+)?)?(?:Z| ?[+-][0-9]{2}(?::?[0-9]{2})?)?"
)
_WHOLE_SECONDS_CHARS: Final = len("2024-01-31T12:00:00Z")
_IDENTIFIERS: Final = ("_key", "_id", "_from", "_to", TIME)
_MAY_HOLD_TIMES: Final = frozenset((str, list, dict))


def fraction_text(digits: str, *, has_nine_digits: bool = False) -> str:
    """Return the fraction of a second with its point: three digits, or nine if three would lose some."""
    width = 9 if has_nine_digits or digits[3:9].strip("0") else 3
    return f".{digits.ljust(width, '0')[:width]}"


def encode_timestamp(text: str, *, has_nine_digits: bool = False) -> str | None:
    """Encode an ISO 8601 timestamp, in UTC if it has an offset. None for other text."""
    if len(text) <= _WHOLE_SECONDS_CHARS and not has_nine_digits and dates.PLAIN_TIME.pattern.fullmatch(text):
        return f"{text[:10]}T{text[11:19]}.000{text[19:]}"
    if not _TIMESTAMP.fullmatch(text):
        return None
    try:
        canonical = dates.to_iso(text, "ymd")
    except (ValueError, OverflowError):
        return None
    seconds, _, fraction = canonical.removesuffix("Z").partition(".")
    return f"{seconds}{fraction_text(fraction, has_nine_digits=has_nine_digits)}{'Z' if canonical[-1] == 'Z' else ''}"


class TimestampEncoder:
    """Encodes the timestamps of a file: in columns of that type, and anywhere in JSON, which has no such type.

    Keys, the times and tags of points, and the JSON records that ThemisDB or ArangoDB exported stay as they are.
    """

    def __init__(self, rows: RowReader) -> None:
        self._columns = [column.name for column in rows.columns if _has_timestamps(rows, column)]
        self._json_texts = rows.texts if isinstance(rows, JsonReader) else None

    def attributes(self, document: dict[str, Any]) -> list[str]:
        """Return the attributes of a row that may have timestamps to encode."""
        if self._json_texts is None:
            return self._columns
        if not applies_to(document) or TIME in document:
            return []
        return [name for name in document if name not in self._json_texts and name not in _IDENTIFIERS]

    @staticmethod
    def encode(document: dict[str, Any], attributes: Iterable[str]) -> None:
        """Encode the timestamps in these attributes, at any depth."""
        for name in attributes:
            if type(value := document.get(name)) in _MAY_HOLD_TIMES:
                document[name] = _encode(value)


def preview_stored(rows: RowReader) -> list[ColumnPreview]:
    """Return the columns of a file with their examples as they are stored."""
    first = {column.name: column.examples[0][1] for column in rows.columns if column.examples}
    timed = TimestampEncoder(rows).attributes(first)
    return [
        column._replace(examples=[(text, _encode(value)) for text, value in column.examples])
        if column.name in timed
        else column
        for column in rows.columns
    ]


def _has_timestamps(rows: RowReader, column: ColumnPreview) -> bool:
    if column.name in _IDENTIFIERS or column.name.startswith(TAG):
        return False
    if isinstance(rows, ParquetReader):
        return "timestamp[" in column.type
    return isinstance(rows, TableReader) and column.type in ("date", "json")


def _encode(value: Any) -> Any:
    if isinstance(value, str):
        return encode_timestamp(value) or value
    if is_list(value):
        return value if _MAY_HOLD_TIMES.isdisjoint(map(type, value)) else [_encode(item) for item in value]
    return {name: _encode(member) for name, member in value.items()} if is_object(value) else value
