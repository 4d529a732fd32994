"""The options of COPY, and its rows: each DataRow of a query becomes one CopyData message, as PostgreSQL sends it."""

from __future__ import annotations

import re
import struct
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from typing import Final, NamedTuple, TypeAlias

from themis_server.api.postgres import settings
from themis_server.api.postgres.errors import INVALID_VALUE, SYNTAX, UNSUPPORTED, PostgresError
from themis_server.api.postgres.messages import HEADER, message

Option: TypeAlias = tuple[str, str | tuple[str, ...] | None]
"""A name, and a value or some columns."""

ALL_COLUMNS: Final[tuple[str, ...]] = ()
_OPTIONS: Final = {
    "binary": {"format", "encoding"},
    "text": {"format", "encoding", "header", "delimiter", "null"},
    "csv": {"format", "encoding", "header", "delimiter", "null", "quote", "escape", "force_quote"},
}
_OF_COPY_FROM: Final = ("freeze", "force_not_null", "force_null")
_IN_ESCAPES: Final = b"\\.abcdefghijklmnopqrstuvwxyz0123456789"
_CONTROLS: Final = {b"\b": b"b", b"\f": b"f", b"\n": b"n", b"\r": b"r", b"\t": b"t", b"\v": b"v"}
_END_MARKER: Final = b"\\."
_SIGNATURE: Final = b"PGCOPY\n\xff\r\n\0" + bytes(8)
"""With no flags and no extension."""
_TRAILER: Final = b"\xff\xff"
_LENGTH: Final = struct.Struct(">i")
_COUNT_BYTES: Final = 2
_PIECE_BYTES: Final = 16 << 10
"""What the event loop converts in a millisecond or two."""


class CopyFormat(NamedTuple):
    """Options that agree with each other."""

    name: str
    has_header: bool
    delimiter: bytes
    null: bytes
    quote: bytes
    escape: bytes
    forced: tuple[str, ...] | None
    """The columns of FORCE_QUOTE."""


def distinct(columns: Sequence[str]) -> Sequence[str]:
    """Return some columns, of which none may be repeated. Raises `PostgresError`."""
    if repeated := [name for name, count in Counter(columns).items() if count > 1]:
        raise PostgresError("42701", f'column "{repeated[0][:64]}" specified more than once')
    return columns


def format_of(options: Sequence[Option]) -> CopyFormat:
    """Check the options of a COPY. Raises `PostgresError`."""
    if len(given := dict(options)) < len(options):
        raise PostgresError(SYNTAX, "conflicting or redundant options")

    def text(option: str, default: str) -> str:
        if not isinstance(value := given.get(option, default), str):
            raise PostgresError(SYNTAX, f"the COPY option {option} needs a string")
        return value

    if (name := text("format", "text")) not in _OPTIONS:
        raise PostgresError(INVALID_VALUE, f'COPY format "{name[:64]}" not recognized; use text, csv or binary')
    if not (has_header := _has_header(given.get("header", "off"))):
        given.pop("header", None)
    for option in [one for one in given if one not in _OPTIONS[name]]:
        if option not in (*_OPTIONS["csv"], *_OF_COPY_FROM):
            raise PostgresError(SYNTAX, f'option "{option[:64]}" not recognized')
        state = SYNTAX if option in ("delimiter", "null") else UNSUPPORTED
        raise PostgresError(state, f"COPY TO in the format {name} has no option {option}")
    settings.checked("client_encoding", text("encoding", "UTF8"))
    if not isinstance(forced := given.get("force_quote", ()), tuple):
        raise PostgresError(INVALID_VALUE, "the COPY option force_quote takes a list of columns, or *")
    distinct(forced)
    delimiter, null = (",", "") if name == "csv" else ("\t", r"\N")
    quote = text("quote", '"')
    marks = [one.encode() for one in (text("delimiter", delimiter), text("null", null), quote, text("escape", quote))]
    found = CopyFormat(
        name, has_header, marks[0], marks[1], marks[2], marks[3], forced if "force_quote" in given else None
    )
    _require_unambiguous(found)
    return found


def _has_header(value: str | tuple[str, ...] | None) -> bool:
    if value == "match":
        raise PostgresError(UNSUPPORTED, 'cannot use "match" with HEADER in COPY TO')
    if (word := "on" if value is None else str(value).lower()) not in ("true", "on", "1", "false", "off", "0"):
        raise PostgresError(SYNTAX, "the COPY option header takes true or false")
    return word in ("true", "on", "1")


def _require_unambiguous(given: CopyFormat) -> None:
    is_csv, delimiter = given.name == "csv", given.delimiter
    rules = [
        (
            {len(delimiter), len(given.quote), len(given.escape)} != {1},
            UNSUPPORTED,
            "delimiter, quote and escape must each be one byte",
        ),
        (re.search(b"[\r\n]", delimiter + given.null), INVALID_VALUE, "delimiter and null cannot have a line break"),
        (not is_csv and delimiter in _IN_ESCAPES, INVALID_VALUE, "delimiter cannot be a letter, a digit, . or \\"),
        (is_csv and delimiter == given.quote, INVALID_VALUE, "delimiter and quote must be different"),
        (delimiter in given.null, UNSUPPORTED, "delimiter must not appear in the text for null"),
        (is_csv and given.quote in given.null, UNSUPPORTED, "quote must not appear in the text for null"),
    ]
    for is_broken, state, rule in rules:
        if is_broken:
            raise PostgresError(state, f"COPY {rule}")


class CopyOut:
    """Encodes the messages of one COPY."""

    def __init__(self, options: CopyFormat, columns: Sequence[str]) -> None:
        """Raises `PostgresError`."""
        self._options, self._columns = options, columns
        self._is_binary = options.name == "binary"
        self._signature = _SIGNATURE
        """Until it is sent. Drivers expect it in one message with the first row."""
        if missing := [name for name in options.forced or () if name not in columns]:
            raise PostgresError("42703", f'column "{missing[0][:64]}" of force_quote is not in the result')
        forced = columns if options.forced == ALL_COLUMNS else options.forced or ()
        self._plain, quoted = _cell_encoders(options, is_alone=len(columns) == 1)
        self._encoders = [quoted if name in forced else self._plain for name in columns]

    def head(self) -> bytes:
        """Return CopyOutResponse, and the header."""
        count, options = len(self._columns), self._options
        response = message(b"H", self._is_binary.to_bytes(1) + count.to_bytes(2) + self._is_binary.to_bytes(2) * count)
        names = options.delimiter.join([self._plain(name.encode()) for name in self._columns])
        return response + (message(b"d", names + b"\n") if options.has_header else b"")

    def rows(self, data: bytes) -> Iterator[bytes]:
        """Convert some DataRow messages, a small piece at a time."""
        convert, start = self._tuple if self._is_binary else self._line, 0
        while start < len(data):
            piece, piece_end = [], min(start + _PIECE_BYTES, len(data))
            while start < piece_end:
                end = start + 1 + HEADER.unpack_from(data, start)[1]
                piece.append(message(b"d", convert(data[start + HEADER.size : end])))
                start = end
            yield b"".join(piece)

    def tail(self) -> bytes:
        """Return the trailer, and CopyDone."""
        return (message(b"d", self._tuple(_TRAILER)) if self._is_binary else b"") + message(b"c")

    def _tuple(self, row: bytes) -> bytes:
        signature, self._signature = self._signature, b""
        return signature + row

    def _line(self, row: bytes) -> bytes:
        cells, at = [], _COUNT_BYTES
        for encode in self._encoders:
            (size,) = _LENGTH.unpack_from(row, at)
            at += _LENGTH.size
            if size < 0:
                cells.append(self._options.null)
            else:
                cells.append(encode(row[at : at + size]))
                at += size
        return self._options.delimiter.join(cells) + b"\n"


def _cell_encoders(options: CopyFormat, *, is_alone: bool) -> tuple[Callable[[bytes], bytes], Callable[[bytes], bytes]]:
    """Return how a value is written, and how under FORCE_QUOTE."""
    quote, escape = options.quote, options.escape
    is_special = re.compile(b"[%b]" % re.escape(options.delimiter + quote + b"\r\n")).search
    reserved = {options.null, _END_MARKER} if is_alone else {options.null}
    escapes = {one: b"\\" + _CONTROLS.get(one, one) for one in (b"\\", options.delimiter, *_CONTROLS)}
    needs_escape = re.compile(b"[%b]" % re.escape(b"".join(escapes))).search

    def quoted(value: bytes) -> bytes:
        value = value if escape == quote else value.replace(escape, escape * 2)
        return quote + value.replace(quote, escape + quote) + quote

    def in_csv(value: bytes) -> bytes:
        return quoted(value) if is_special(value) or value in reserved else value

    def in_text(value: bytes) -> bytes:
        if needs_escape(value):
            for special, written in escapes.items():  # the backslash comes first
                value = value.replace(special, written)
        return value

    return in_csv if options.name == "csv" else in_text, quoted
