"""Streaming reader for JSON Lines, JSON arrays and concatenated JSON values.

The file may be larger than memory; a single record may not.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterator
from typing import Any, Final, NamedTuple

from themis_cli import exact_json
from themis_cli.files import extended_json
from themis_cli.files.encoding import Encoding, read_text_chunks
from themis_cli.files.errors import Ambiguity, AmbiguityResolver, AmbiguousInputError, Choice, FileError, NoRowsError
from themis_cli.files.import_options import ImportOptions, find_column
from themis_cli.files.reader import CHUNK_ROWS, KEY, RejectedRow, RowChunk, is_list, is_object
from themis_cli.files.records import preview_columns
from themis_cli.files.source import InputFile

__all__ = ["JsonReader"]

_RECORD_CHARS_MAX: Final = 64 << 20
_CHUNK_CHARS_MAX: Final = 4 << 20
_SAMPLE: Final = 1000
_BLANKS: Final = re.compile(r"(?:[ \t\r\n\x1e\ufeff]+|(?://|```)[^\r\n]*)*+")
"""Allowed between records: whitespace, comment lines and Markdown code fences."""
_NEXT_LINE: Final = re.compile(r"\n(?=[ \t]*[{\[])")
_NAN_NOTE: Final = "NaN is stored as null, because JSON has no such number"
_CUT_OFF_CHARS: Final = 16
"""A parse error this close to the end of the buffer may be caused by the chunk boundary."""


class _Record(NamedTuple):
    """A parsed value and its length in characters, or the `error` that prevented parsing."""

    value: Any
    chars: int
    error: str = ""


class JsonReader:
    """A `RowReader` for JSON files. Raises AmbiguousInputError and FileError.

    With `is_dump`, the file may be empty and a single record is never treated as a wrapper around a list.
    """

    def __init__(
        self,
        source: InputFile,
        encoding: Encoding,
        options: ImportOptions,
        resolve: AmbiguityResolver,
        *,
        is_dump: bool = False,
    ) -> None:
        self._source, self._encoding = source, encoding
        self._path = _path(options.records)
        self.description = f"JSON, {encoding.name}"
        self.count: int | None = None
        self.notes: list[str] = []
        self._has_converted = False
        self._is_dump = is_dump
        sample = self._sample()
        if (
            not is_dump
            and options.records is None
            and len(sample) == 1
            and (ambiguity := _wrapper_ambiguity(sample[0]))
        ):
            self._path = _path(resolve(AmbiguousInputError(ambiguity)).value)
            sample = self._sample()
        if not sample and not is_dump:
            raise NoRowsError(f"{source.name} has no records")
        self.records_name = ".".join(self._path)
        """The member that holds the records; empty for the whole file."""
        self.columns = preview_columns(record for record in sample if is_object(record))
        names = [column.name for column in self.columns]
        self.texts = {find_column(name, names) for name, type_ in options.types.items() if type_ == "text"}
        """The attributes whose strings are not timestamps."""

    def chunks(self) -> Iterator[RowChunk]:
        """See `RowReader`."""
        chunk, chars = RowChunk([], [], []), 0
        for number, record in enumerate(self._records(), start=1):
            if not record.error and is_object(record.value):
                chunk.rows.append(number)
                chunk.documents.append(record.value)
            else:
                chunk.rejects.append(
                    RejectedRow(number, record.error or "a document must be a JSON object, { ... }", record.value)
                )
            chars += record.chars
            if len(chunk.documents) >= CHUNK_ROWS or chars >= _CHUNK_CHARS_MAX:
                yield chunk
                chunk, chars = RowChunk([], [], []), 0
        if chunk.documents or chunk.rejects:
            yield chunk

    def _sample(self) -> list[Any]:
        found: list[Any] = []
        for record in self._records():
            if record.error:
                if not found:
                    raise FileError(f"{self._source.name}, {record.error}")
                break
            found.append(record.value)
            if len(found) == _SAMPLE:
                break
        return found

    def _records(self) -> Iterator[_Record]:
        chunks = read_text_chunks(self._source, self._encoding)
        return _StreamParser(chunks, self._source.name, self._convert, self._constant).records(self._path)

    def _constant(self, name: str) -> float | None:
        """Parse NaN, which programs write for a missing number, as null, and Infinity as a float."""
        if name != "NaN":
            return float(name)
        if _NAN_NOTE not in self.notes:
            self.notes.append(_NAN_NOTE)
        return None

    def _convert(self, record: Any) -> Any:
        """Convert MongoDB Extended JSON in a record, and add a note for the first such record."""
        if self._is_dump or not is_object(record) or not extended_json.applies_to(record):
            return record
        converted = {name: extended_json.to_plain_json(value) for name, value in record.items()}
        if not self._has_converted and converted != record:
            self._has_converted = True
            name = next(name for name in record if converted[name] != record[name])
            self.notes.append(f"MongoDB types are converted to strings and numbers, first in {name}")
        return converted


class _StreamParser:
    """Incrementally parses JSON values from chunks of text."""

    def __init__(
        self, chunks: Iterator[str], name: str, convert: Callable[[Any], Any], constant: Callable[[str], Any]
    ) -> None:
        self._chunks, self._name, self._convert = chunks, name, convert
        self._decode: Callable[[str, int], tuple[Any, int]] = json.JSONDecoder(
            parse_constant=constant, parse_float=exact_json.parse_fraction
        ).raw_decode
        self._text, self._at = "", 0
        self._line = 1  # line number at the start of the buffer

    def records(self, path: list[str]) -> Iterator[_Record]:
        """Yield all top-level values or, given a path, the items of the array at that path."""
        for name in path:
            self._enter(name)
        if path:
            if self._next() != "[":
                raise self._error(f"{'.'.join(path)} is not an array")
            yield from self._items()
            return
        while self._next() == "[":  # concatenated files have several arrays
            yield from self._items()
        yield from self._sequence()

    def _items(self) -> Iterator[_Record]:
        """The values of the array that comes next."""
        self._at += 1
        while self._next() != "]":  # tolerates a trailing comma
            yield self._value()
            mark = self._next()
            self._at += 1
            if mark == "]":
                return
            if mark != ",":
                raise self._error("the array is not closed" if not mark else f"a comma is missing before {mark}")
        self._at += 1

    def _sequence(self) -> Iterator[_Record]:
        while self._next():
            try:
                yield self._value()
            except FileError as error:
                start = self._at
                # With one record per line, parsing can resume at the next line.
                while (end := _NEXT_LINE.search(self._text, start)) is None and self._fill():
                    start = 0
                self._at = end.end() if end else len(self._text)
                yield _Record(
                    self._text[start : self._at].strip()[:1000], 0, str(error).removeprefix(f"{self._name}, ")
                )

    def _enter(self, name: str) -> None:
        """Go to the value of a member of the object that comes next."""
        if self._next() != "{":
            raise self._error(f"there is no member {name}")
        self._at += 1
        while self._next() == '"':
            member = self._value().value
            if self._next() != ":":
                raise self._error("a colon is missing")
            self._at += 1
            if member == name:
                return
            self._value()
            if self._next() == ",":
                self._at += 1
        raise self._error(f"there is no member {name}")

    def _value(self) -> _Record:
        self._next()
        while True:
            start = self._at
            try:
                value, end = self._decode(self._text, start)
            except json.JSONDecodeError as error:
                is_cut_off = error.msg.startswith("Unterminated") or error.pos >= len(self._text) - _CUT_OFF_CHARS
                if len(self._text) - start > _RECORD_CHARS_MAX:
                    raise self._error(
                        "a record is too long; use --records NAME to select the member that holds the records"
                    ) from None
                if is_cut_off and self._fill():
                    continue
                raise self._error(error.msg, error.pos - start + self._at) from None
            except RecursionError:
                raise self._error("the value is nested too deeply") from None
            except ValueError:
                raise self._error("a number has thousands of digits") from None
            # A number may continue in the next chunk.
            if end == len(self._text) and self._text[start] not in '{["' and self._fill():
                continue
            self._at = end
            if '"$' in self._text[start:end]:
                value = self._convert(value)
            return _Record(value, end - start)

    def _next(self) -> str:
        """Peek at the next non-whitespace character; empty at the end of the input."""
        while True:
            found = _BLANKS.match(self._text, self._at)
            self._at = found.end() if found else self._at
            if self._at < len(self._text):
                return self._text[self._at]
            if not self._fill():
                return ""

    def _fill(self) -> bool:
        """Drop consumed text and read more, at least doubling the buffer for a long record."""
        self._line += self._text.count("\n", 0, self._at)
        remainder = self._text[self._at :]
        found: list[str] = []
        size = 0
        while size <= len(remainder) and (chunk := next(self._chunks, "")):
            found.append(chunk)
            size += len(chunk)
        self._text, self._at = remainder + "".join(found), 0
        return size > 0

    def _error(self, message: str, at: int | None = None) -> FileError:
        at = self._at if at is None else at
        line = self._line + self._text.count("\n", 0, at)
        shown = self._text[max(at - 20, 0) : at + 20].strip()
        return FileError(f"{self._name}, line {line}: {message}" + (f", near {shown!r}" if shown else ""))


def _path(records: str | None) -> list[str]:
    return [] if records in (None, ".") else str(records).split(".")


def _wrapper_ambiguity(value: Any) -> Ambiguity | None:
    """Return an ambiguity if the file's only record may be a wrapper around a list of records."""
    if not is_object(value) or KEY in value:
        return None
    lists = {
        name: member for name, member in value.items() if is_list(member) and member and all(map(is_object, member))
    }
    if len(lists) != 1:
        return None
    name, items = next(iter(lists.items()))
    return Ambiguity(
        f"The file has one object, with a list of objects in {name}.",
        [
            Choice(f"import each of those {len(items):,} objects as a document", "records", name),
            Choice("import the whole object as one document", "records", "."),
        ],
    )
