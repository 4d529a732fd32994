"""JSON, however its values follow each other: one a line, in an array, or one after another.

A file is read piece by piece, so it may be larger than memory; a single record may not be.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Callable, Iterator
from decimal import Decimal, InvalidOperation
from typing import Any, Final, NamedTuple

from themis.files import extended_json
from themis.files.encoding import Encoding, pieces
from themis.files.opening import Input
from themis.files.piece import KEY, ROWS, Piece, Reject, is_list, is_object
from themis.files.records import members_of
from themis.files.trouble import Ask, Choice, Question, Unclear, Unreadable
from themis.files.wishes import Wishes

__all__ = ["JsonRows"]

_RECORD_CHARS_MAX: Final = 64 << 20
_PIECE_CHARS_MAX: Final = 4 << 20
_SAMPLE: Final = 1000
_BLANKS: Final = re.compile(r"(?:[ \t\r\n\x1e\ufeff]+|(?://|```)[^\r\n]*)*+")
"""What may stand between records: blanks, comment lines, and the fences of Markdown."""
_NEXT_LINE: Final = re.compile(r"\n(?=[ \t]*[{\[])")
_CUT_OFF_CHARS: Final = 16
"""An error so near to the end of what was read may be gone with the next piece."""
_DIGITS_KEPT: Final = 17


class _Record(NamedTuple):
    """A value and its length; `fault` says why there is none."""

    value: Any
    chars: int
    fault: str = ""


def _constant(name: str) -> float | None:
    """NaN is how programs write that there is no number."""
    return None if name == "NaN" else math.copysign(math.inf, -1 if name.startswith("-") else 1)


def _is_exact(text: str, value: float) -> bool:
    try:
        return Decimal(text) == Decimal(repr(value))
    except InvalidOperation:  # its exponent is beyond what even Decimal has
        return False


def _floats(rounded: Callable[[str], None]) -> Callable[[str], float]:
    """What makes numbers of texts, and tells of those that lose digits."""

    def read(text: str) -> float:
        value = float(text)
        if len(text) > _DIGITS_KEPT and not _is_exact(text, value):
            rounded(text)
        return value

    return read


class JsonRows:
    """A file of JSON, understood: see `Rows`. Raises Unclear and Unreadable.

    That of a dump is as it has to be: it may be empty, and a single record is no wrapping.
    """

    def __init__(self, source: Input, encoding: Encoding, wishes: Wishes, ask: Ask, *, is_dump: bool = False) -> None:
        self._source, self._encoding = source, encoding
        self._path = _path(wishes.records)
        self.about = f"JSON, {encoding.name}"
        self.count: int | None = None
        self.notes: list[str] = []
        self._has_rounded = self._has_converted = False
        self._is_dump = is_dump
        sample = self._sample()
        if not is_dump and wishes.records is None and len(sample) == 1 and (question := _lists(sample[0])):
            self._path = _path(ask(Unclear(question)).value)
            sample = self._sample()
        if not sample and not is_dump:
            raise Unreadable(f"{source.name} has no records")
        self.members = members_of(record for record in sample if is_object(record))

    def pieces(self) -> Iterator[Piece]:
        """See `Rows`."""
        piece, chars = Piece([], [], []), 0
        for number, record in enumerate(self._records(), start=1):
            if not record.fault and is_object(record.value):
                piece.rows.append(number)
                piece.documents.append(record.value)
            else:
                piece.rejects.append(
                    Reject(number, record.fault or "a document is a JSON object, { ... }", record.value)
                )
            chars += record.chars
            if len(piece.documents) >= ROWS or chars >= _PIECE_CHARS_MAX:
                yield piece
                piece, chars = Piece([], [], []), 0
        if piece.documents or piece.rejects:
            yield piece

    def _sample(self) -> list[Any]:
        found: list[Any] = []
        for record in self._records():
            if record.fault:
                if not found:
                    raise Unreadable(f"{self._source.name}, {record.fault}")
                break
            found.append(record.value)
            if len(found) == _SAMPLE:
                break
        return found

    def _records(self) -> Iterator[_Record]:
        reader = _Reader(pieces(self._source, self._encoding), self._source.name, self._rounded, self._converted)
        return reader.records(self._path)

    def _converted(self, record: Any) -> Any:
        """A record without MongoDB's types; tells of the first that has some."""
        if self._is_dump or not is_object(record) or not extended_json.applies_to(record):
            return record
        converted = {name: extended_json.plain(value) for name, value in record.items()}
        if not self._has_converted and converted != record:
            self._has_converted = True
            name = next(name for name in record if converted[name] != record[name])
            self.notes.append(f"MongoDB's types become texts and numbers, {name} first")
        return converted

    def _rounded(self, text: str) -> None:
        """Tell of the first number that has more digits than are kept."""
        if not self._has_rounded:
            self._has_rounded = True
            self.notes.append(f"numbers are rounded to {_DIGITS_KEPT} digits, {text} first; as texts they keep all")


class _Reader:
    """Takes values off the beginning of a text that comes in pieces."""

    def __init__(
        self, pieces: Iterator[str], name: str, rounded: Callable[[str], None], convert: Callable[[Any], Any]
    ) -> None:
        self._pieces, self._name, self._convert = pieces, name, convert
        self._decode: Callable[[str, int], tuple[Any, int]] = json.JSONDecoder(
            parse_constant=_constant, parse_float=_floats(rounded)
        ).raw_decode
        self._text, self._at = "", 0
        self._line = 1  # that in which the text begins

    def records(self, path: list[str]) -> Iterator[_Record]:
        """All values; with a path, those of the array that it leads to."""
        for name in path:
            self._enter(name)
        if path:
            if self._next() != "[":
                raise self._error(f"{'.'.join(path)} is no list")
            yield from self._items()
            return
        while self._next() == "[":  # files that were joined have several
            yield from self._items()
        yield from self._sequence()

    def _items(self) -> Iterator[_Record]:
        """The values of the array that comes next."""
        self._at += 1
        while self._next() != "]":  # also after a comma behind the last, as people leave it
            yield self._value()
            mark = self._next()
            self._at += 1
            if mark == "]":
                return
            if mark != ",":
                raise self._error("the list ends too early" if not mark else f"a comma is missing before {mark}")
        self._at += 1

    def _sequence(self) -> Iterator[_Record]:
        while self._next():
            try:
                yield self._value()
            except Unreadable as error:
                begun = self._at
                # Where each line is a record of its own, the others can be read.
                while (end := _NEXT_LINE.search(self._text, begun)) is None and self._fill():
                    begun = 0
                self._at = end.end() if end else len(self._text)
                yield _Record(
                    self._text[begun : self._at].strip()[:1000], 0, str(error).removeprefix(f"{self._name}, ")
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
            begun = self._at
            try:
                value, end = self._decode(self._text, begun)
            except json.JSONDecodeError as error:
                is_cut_off = error.msg.startswith("Unterminated") or error.pos >= len(self._text) - _CUT_OFF_CHARS
                if len(self._text) - begun > _RECORD_CHARS_MAX:
                    raise self._error(
                        "a record is too long; --records NAME says in which member the records are"
                    ) from None
                if is_cut_off and self._fill():
                    continue
                raise self._error(error.msg, error.pos - begun + self._at) from None
            except RecursionError:
                raise self._error("it is nested too deeply") from None
            except ValueError:
                raise self._error("a number has thousands of digits") from None
            # A number may go on in the next piece.
            if end == len(self._text) and self._text[begun] not in '{["' and self._fill():
                continue
            self._at = end
            if '"$' in self._text[begun:end]:
                value = self._convert(value)
            return _Record(value, end - begun)

    def _next(self) -> str:
        """The next character that is no blank; empty at the end."""
        while True:
            found = _BLANKS.match(self._text, self._at)
            self._at = found.end() if found else self._at
            if self._at < len(self._text):
                return self._text[self._at]
            if not self._fill():
                return ""

    def _fill(self) -> bool:
        """Read on; what is done with is forgotten. With a long record, as much again as there is."""
        self._line += self._text.count("\n", 0, self._at)
        kept = self._text[self._at :]
        found: list[str] = []
        size = 0
        while size <= len(kept) and (piece := next(self._pieces, "")):
            found.append(piece)
            size += len(piece)
        self._text, self._at = kept + "".join(found), 0
        return size > 0

    def _error(self, what: str, at: int | None = None) -> Unreadable:
        at = self._at if at is None else at
        line = self._line + self._text.count("\n", 0, at)
        shown = self._text[max(at - 20, 0) : at + 20].strip()
        return Unreadable(f"{self._name}, line {line}: {what}" + (f", near {shown!r}" if shown else ""))


def _path(records: str | None) -> list[str]:
    return [] if records in (None, ".") else str(records).split(".")


def _lists(value: Any) -> Question | None:
    """Whether a single record may be a wrapping around many."""
    if not is_object(value) or KEY in value:
        return None
    lists = {
        name: member for name, member in value.items() if is_list(member) and member and all(map(is_object, member))
    }
    if len(lists) != 1:
        return None
    name, items = next(iter(lists.items()))
    return Question(
        f"The file has one object, with a list of objects in {name}.",
        [
            Choice(f"each of those {len(items):,} is a document", "records", name),
            Choice("all of it is one document", "records", "."),
        ],
    )
