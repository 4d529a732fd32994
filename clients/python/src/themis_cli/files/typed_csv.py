"""Typed CSV: preserves value types while remaining ordinary RFC 4180 for other readers.

An unquoted cell is a number, true, false, or else a string; a quoted cell is a string, or a JSON array or object. A
string that would be mistaken for JSON or a formula is prefixed with an apostrophe. The file's signature is a needlessly
quoted `"_key"` or `"_time"` as the first name, while other names are quoted only when needed. Saving the file in a
spreadsheet drops the signature along with the quotes that carry the types.
"""

from __future__ import annotations

import io
import math
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any, Final

from themis_cli import exact_json
from themis_cli.files.cells import classify_cell
from themis_cli.files.errors import FileError
from themis_cli.files.numbers import format_unambiguously
from themis_cli.files.reader import FIELD, KEY, TIME, RejectedRow
from themis_cli.files.records import TypedTableReader
from themis_cli.files.source import InputFile
from themis_cli.formulas import escape_formula, unescape_formula

__all__ = ["Dialect", "open_typed_csv"]

_SIGNATURE: Final = re.compile(rf'(?:\xef\xbb\xbf)?"(?:{KEY}|{TIME})"([\x00-\x7f]|$)'.encode())
_HEAD_BYTES: Final = 16
_RECORD_CHARS_MAX: Final = 64 << 20
_INTEGER: Final = re.compile(r"-?(?:0|[1-9][0-9]{0,19})")
_FRACTION: Final = re.compile(r"-?(?:0|[1-9][0-9]*)(?:[.,][0-9]+(?:[eE][+-]?[0-9]+)?|[eE][+-][0-9]+)")
_UNSIGNED_EXPONENT: Final = re.compile(r"[eE](?=[0-9])")
_BOOLEANS: Final = {"true": True, "false": False}
_encode: Final = exact_json.encode


class Dialect:
    """Writes and splits lines with one separator and decimal mark; cells with one of `also_quoted` get quotes."""

    def __init__(self, separator: str, decimal: str = ".", *, also_quoted: str = "") -> None:
        self._separator, self._decimal = separator, decimal
        mark = re.escape(separator)
        self._special = re.compile(f'[{mark}{re.escape(also_quoted)}"\r\n]')
        self._cell = re.compile(f'("[^"]*+(?:""[^"]*+)*+"|[^{mark}"]*+)(?:{mark}|(\\Z))')

    def keeps_types(self, names: Sequence[str]) -> bool:
        """Whether a table with these columns can be typed. It cannot if the separator may occur in a number."""
        in_numbers = self._separator.isalnum() or self._separator in f"+-{self._decimal}"
        first = names[0] if names else None
        is_marked = first == KEY or (first == TIME and any(name.startswith(FIELD) for name in names))
        return is_marked and self._separator.isascii() and not in_numbers

    def header(self, names: Sequence[str]) -> str:
        """Format the header line."""
        cells = [self._quoted_if_needed(escape_formula(name)) for name in names]
        if self.keeps_types(names):
            cells[0] = _quoted(names[0])
        return self._line(cells)

    def row(self, values: Iterable[Any], *, typed: bool) -> str:
        """A line of values; None is an empty cell."""
        return self._line([self._format_cell(value, typed) for value in values])

    def split(self, line: str) -> list[str] | None:
        """The cells of a line, with their quotes; None if a quote is out of place."""
        if '"' not in line:
            return line.split(self._separator)
        cells: list[str] = []
        at = 0
        while found := self._cell.match(line, at):
            cells.append(found[1])
            if found[2] is not None:
                return cells
            at = found.end()
        return None

    def _line(self, cells: list[str]) -> str:
        return (self._separator.join(cells) or '""') + "\r\n"

    def _format_cell(self, value: Any, typed: bool) -> str:
        if value is None:
            return ""
        if isinstance(value, float):
            return self._quoted_if_needed(
                _UNSIGNED_EXPONENT.sub("e+", format_unambiguously(value)).replace(".", self._decimal)
            )
        if not isinstance(value, str):
            return self._quoted_if_needed(_encode(value).decode())
        if typed and _is_json(value.lstrip("'")):
            return self._quoted_if_needed(f"'{value}")
        text = escape_formula(value)
        return _quoted(text) if not text or (typed and _literal(text) is not None) else self._quoted_if_needed(text)

    def _quoted_if_needed(self, text: str) -> str:
        return _quoted(text) if self._special.search(text) else text


def open_typed_csv(source: InputFile, separator: str | None) -> TypedTableReader | None:
    """Open a typed CSV file. Returns None if it lacks the signature or uses a different separator."""
    with source.open() as stream:
        signature = _SIGNATURE.match(stream.read(_HEAD_BYTES))
    if signature is None:
        return None
    found = signature[1].decode().strip('\r\n"') or separator or ","
    if separator not in (None, found) or len(found) != 1:
        return None
    dialect = Dialect(found)
    try:
        header = next(_lines(source))
        names = [unescape_formula(_unquoted(cell)) for cell in dialect.split(header) or ()]
        if not dialect.keeps_types(names) or dialect.header(names) != f"{header}\r\n" or len(set(names)) < len(names):
            return None
        return TypedTableReader("CSV", lambda: _records(source, dialect, names), names)
    except UnicodeDecodeError:  # an editor has saved it in another encoding
        return None


def _records(
    source: InputFile, dialect: Dialect, names: list[str]
) -> Iterator[tuple[int, dict[str, Any]] | RejectedRow]:
    lines = _lines(source)
    next(lines)
    for number, line in enumerate(lines, start=2):
        cells = dialect.split(line)
        if cells is None:
            yield RejectedRow(number, 'misplaced quote; write a quote in a cell as ""', line)
        elif len(cells) == len(names) and any(cells):
            yield number, {name: _value(cell) for name, cell in zip(names, cells, strict=True) if cell}
        elif any(cells):
            yield RejectedRow(number, f"the row has {len(cells)} cells, but there are {len(names)} columns", line)


def _lines(source: InputFile) -> Iterator[str]:
    """Yield the records without line endings; a quoted line break does not end a record."""
    parts: list[str] = []
    quotes = chars = 0
    with io.TextIOWrapper(source.open(), encoding="utf-8-sig", newline="") as text:
        for line in text:
            parts.append(line)
            quotes, chars = quotes + line.count('"'), chars + len(line)
            if quotes % 2 == 0:
                yield "".join(parts).rstrip("\r\n")
                parts, chars = [], 0
            elif chars > _RECORD_CHARS_MAX:
                break
    if parts:
        raise FileError(f"{source.name}: unterminated quoted cell near {parts[0][:40]!r}")


def _value(cell: str) -> Any:
    if (literal := _literal(cell)) is not None:
        return literal
    text = _unquoted(cell)
    if _is_json(text.lstrip("'")):
        return text[1:] if text.startswith("'") else exact_json.decode(text)
    return unescape_formula(text)


def _literal(cell: str) -> bool | int | float | None:
    """Parse an unquoted cell as a number or boolean, if it is one."""
    if _INTEGER.fullmatch(cell):
        return int(cell)
    if _FRACTION.fullmatch(cell) and math.isfinite(number := float(digits := cell.replace(",", "."))):
        return number if format_unambiguously(number) == digits else exact_json.parse_fraction(digits)
    return _BOOLEANS.get(cell)


def _is_json(text: str) -> bool:
    return text.startswith(("[", "{")) and classify_cell(text).kind == "json"


def _quoted(text: str) -> str:
    return '"' + text.replace('"', '""') + '"'


def _unquoted(cell: str) -> str:
    return cell[1:-1].replace('""', '"') if cell.startswith('"') else cell
