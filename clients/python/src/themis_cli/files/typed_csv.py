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
from collections.abc import Iterator, Sequence
from itertools import compress, repeat
from operator import is_, itemgetter
from typing import Any, Final

from themis_cli import exact_json
from themis_cli.files.cells import classify_cell
from themis_cli.files.errors import FileError
from themis_cli.files.numbers import format_all_unambiguously, format_unambiguously
from themis_cli.files.reader import FIELD, KEY, TIME, RejectedRow, batched, documents_of
from themis_cli.files.records import TypedTableReader
from themis_cli.files.shortcuts import Shortcut, decode_numbers, parse_column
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
_STRING_START: Final = r"(?=\w)(?!(?:true|false|[0-9][0-9.,eE+-]*+(?<!-[0-9][0-9]-[0-9][0-9]))\Z)"
"""Begins a string that cannot be taken for a literal, JSON or a formula."""
_SHORTCUTS: Final = (
    Shortcut(re.compile(rf"{_STRING_START}.*", re.DOTALL)),
    # The shortest digits of a double: at most 15, and no trailing zero.
    Shortcut(
        re.compile(r"(?!.{17})(?:0|-?[1-9][0-9]*|-?(?:[1-9][0-9]*[.,]|0[.,](?!0000))[0-9]*[1-9])"), decode_numbers
    ),
)
_encode: Final = exact_json.encode


class Dialect:
    """Writes and splits lines with one separator and decimal mark; cells with one of `also_quoted` get quotes."""

    def __init__(self, separator: str, decimal: str = ".", *, also_quoted: str = "") -> None:
        self._separator, self._decimal = separator, decimal
        mark = re.escape(separator)
        special = f'{mark}{re.escape(also_quoted)}"\r\n'
        self._special = re.compile(f"[{special}]")
        self._verbatim = Shortcut(re.compile(f"{_STRING_START}[^{special}]*+"))
        self._cell = re.compile(f'("[^"]*+(?:""[^"]*+)*+"|[^{mark}"]*+){mark}')
        self._cells = re.compile(f"(?:{self._cell.pattern})*")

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

    def lines(self, columns: Sequence[Sequence[Any]], *, typed: bool) -> str:
        """Format the rows of some columns; None is an empty cell."""
        cells = [self._format_column(values, typed) for values in columns]
        return "".join(map(self._line, zip(*cells, strict=True)))

    def split(self, line: str) -> list[str] | None:
        """The cells of a line, with their quotes; None if a quote is out of place."""
        if '"' not in line:
            return line.split(self._separator)
        line += self._separator
        return self._cell.findall(line) if self._cells.fullmatch(line) else None

    def _line(self, cells: Sequence[str]) -> str:
        return (self._separator.join(cells) or '""') + "\r\n"

    def _format_column(self, values: Sequence[Any], typed: bool) -> list[str]:
        types = list(map(type, values))
        if len(distinct := set(types)) == 1:
            return self._format_alike(values, typed)
        cells = {
            type_: iter(self._format_alike(list(compress(values, map(is_, types, repeat(type_)))), typed))
            for type_ in distinct
        }
        return list(map(next, map(cells.__getitem__, types)))

    def _format_alike(self, values: Sequence[Any], typed: bool) -> list[str]:
        """Format values of one type."""
        if values[0] is None:
            return [""] * len(values)
        if isinstance(values[0], str):
            return parse_column(values, lambda text: self._format_string(text, typed), [self._verbatim])
        if isinstance(values[0], float):
            text = _UNSIGNED_EXPONENT.sub("e+", format_all_unambiguously(values)).replace(".", self._decimal)
        else:
            text = b"\n".join(map(_encode, values)).decode()
        cells = text.split("\n")
        return list(map(self._quoted_if_needed, cells)) if self._special.search("".join(cells)) else cells

    def _format_string(self, value: str, typed: bool) -> str:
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
    for chunk in batched(enumerate(lines, start=2)):
        numbers: list[int] = []
        rows: list[list[str]] = []
        rejects: list[RejectedRow] = []
        for number, line in chunk:
            cells = dialect.split(line)
            if cells is None:
                rejects.append(RejectedRow(number, 'misplaced quote; write a quote in a cell as ""', line))
            elif len(cells) == len(names) and any(cells):
                numbers.append(number)
                rows.append(cells)
            elif any(cells):
                reason = f"the row has {len(cells)} cells, but there are {len(names)} columns"
                rejects.append(RejectedRow(number, reason, line))
        columns = [parse_column(cells, _value, _SHORTCUTS) for cells in zip(*rows, strict=True)]
        records: list[tuple[int, dict[str, Any]] | RejectedRow] = [*rejects]
        records += zip(numbers, documents_of(names, columns) if rows else (), strict=True)
        yield from sorted(records, key=itemgetter(0))


def _lines(source: InputFile) -> Iterator[str]:
    """Yield the records without line endings; a quoted line break does not end a record."""
    parts: list[str] = []
    quotes = chars = 0
    with io.TextIOWrapper(source.open(), encoding="utf-8-sig", newline="") as text:
        for line in text:
            if not parts and '"' not in line:
                yield line.rstrip("\r\n")
                continue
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
    if not cell:
        return None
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
