"""Reads .xlsx workbooks as rows of string cells, using the displayed form where it carries more information.

Text that merely looks like a number or a date is told apart from the real thing by a hint for its column.

A workbook written by `themis export`, and not saved by another program since, is read by its cell types instead. The
sheet is read once and held compressed in memory; it has at most about a million rows.
"""

from __future__ import annotations

import math
import re
import zlib
from collections import defaultdict
from collections.abc import Iterable, Iterator
from datetime import date, datetime, time, timedelta
from itertools import islice
from typing import Any, Final, Literal, TypeAlias
from xml.etree.ElementTree import ParseError

from themis_cli import exact_json
from themis_cli.files.cells import CellKind
from themis_cli.files.columns import ColumnHint
from themis_cli.files.errors import Ambiguity, AmbiguityResolver, AmbiguousInputError, Choice, FileError, NoRowsError
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.number_formats import as_code, is_duration, shows_time
from themis_cli.files.numbers import detect_format, format_unambiguously
from themis_cli.files.reader import RowReader, batched
from themis_cli.files.records import TypedTableReader
from themis_cli.files.source import InputFile
from themis_cli.files.spreadsheetml import JSON_FORMAT, Cell, Package, Worksheet
from themis_cli.files.table import TableReader
from themis_cli.formulas import escape_formula

__all__ = ["CREATOR", "SHEET", "open_workbook"]

CREATOR: Final = "themis export"
"""The author of exported workbooks."""
SHEET: Final = "workbook, sheet "
"""What precedes the title of the sheet in the description of its reader."""

_SAMPLE_ROWS: Final = 50
_TEXT_FORMAT: Final = "@"
_TRAILING_ZERO: Final = re.compile(r"[0-9]+\.[0-9]*0")
_BARE_DIGITS: Final = re.compile(r"[+-]?[0-9]+(?:[.,][0-9]+)?(?:[eE][+-]?[0-9]+)?")
_INFERRED: Final[frozenset[CellKind]] = frozenset(("number", "date", "boolean", "json"))

_Origin: TypeAlias = Literal["value", "duration", "code", "declared text", "amount", "text"]
"""What a cell is. A code, such as 01067 or the text 1.10, has digits that a number would lose.

An amount is text that a spreadsheet has failed to parse, such as 1.000,25 or $5.
"""


def open_workbook(source: InputFile, options: ImportOptions, resolve: AmbiguityResolver) -> RowReader:
    """Open a workbook's table. Raises AmbiguousInputError if several sheets qualify, and FileError."""
    merged: list[tuple[int, int, int]] = []
    try:
        with source.open() as stream:
            package = Package(stream, source.name)
            sheet = _select_sheet(package, source.name, options.sheet, resolve)
            description, rows = SHEET + sheet.title, package.rows(sheet, merged)
            is_exported = package.properties.get("creator") == CREATOR and not package.properties.get("lastModifiedBy")
            if is_exported and not options.overrides_types:
                names = [str(cell.value) for cell in next(rows, list[Cell]())]
                records = _CompressedRows(_records(names, rows))
                return TypedTableReader(
                    description, lambda: ((number, document) for number, document in records), names
                )
            table = _Sheet(description, rows, merged)
    except (ParseError, LookupError, ValueError, OverflowError) as error:
        raise FileError(f"{source.name} is a corrupt workbook: {error}") from None
    return TableReader(table, source.name, options, resolve)


class _CompressedRows:
    """Rows, compressed in memory."""

    def __init__(self, rows: Iterable[Any]) -> None:
        self._chunks = [zlib.compress(exact_json.encode(chunk), 1) for chunk in batched(rows)]

    def __iter__(self) -> Iterator[Any]:
        for chunk in self._chunks:
            yield from exact_json.decode(zlib.decompress(chunk))


class _Sheet:
    """A `Sheet` backed by a worksheet. The value of a merged range is repeated in each of its rows."""

    is_grid = True

    def __init__(self, description: str, rows: Iterable[list[Cell]], merged: list[tuple[int, int, int]]) -> None:
        """`merged` is filled while the rows are read."""
        self.description = description
        self._last_rows = defaultdict[int, dict[_Origin, int]](dict)
        """By column, the last row with each origin."""
        self._texts = _CompressedRows(self._formatted(row, number) for number, row in enumerate(rows, start=1))
        self._merged: dict[int, list[tuple[int, int]]] = {}
        for index, first, last in merged:
            self._merged.setdefault(first, []).append((index, last))

    def _formatted(self, row: list[Cell], number: int) -> list[str]:
        texts = [""] * len(row)
        for index, cell in enumerate(row):
            if cell.value is not None and cell.value != "":
                texts[index], origin = _format_cell(cell)
                self._last_rows[index][origin] = number
        return texts

    def hint(self, index: int, first_row: int) -> ColumnHint:
        def origins(last_rows: dict[_Origin, int]) -> set[_Origin]:
            return {origin for origin, row in last_rows.items() if row >= first_row}

        own = origins(self._last_rows.get(index, {}))
        if "duration" in own:
            return ColumnHint(notes=("durations are stored as seconds",))
        if "amount" in own:
            return ColumnHint()
        if "value" in own:  # text among values was meant as one
            return ColumnHint(frozenset(["number"] if "code" in own else []))
        if "declared text" in own:
            return ColumnHint(_INFERRED)
        # Some programs write nothing but text, so that its type says nothing.
        has_types = any(origins(column) & {"value", "duration"} for column in self._last_rows.values())
        return ColumnHint(frozenset(["number"] if has_types or "code" in own else []))

    def rows(self) -> Iterator[list[str]]:
        below: dict[int, tuple[int, str]] = {}
        for number, cells in enumerate(self._texts, start=1):
            below = {index: found for index, found in below.items() if number <= found[0]}
            for index, (_, text) in below.items():
                cells.extend([""] * (index + 1 - len(cells)))
                cells[index] = text
            for index, last in self._merged.get(number, ()):
                if index < len(cells):
                    below[index] = (last, cells[index])
            yield cells


def _select_sheet(package: Package, name: str, requested: str | None, resolve: AmbiguityResolver) -> Worksheet:
    """Select the sheet to import."""
    sheets = {sheet.title: sheet for sheet in package.sheets}
    if requested is not None:
        if requested not in sheets:
            raise FileError(f"{name} has no sheet {requested}. Available: {', '.join(sheets)}")
        return sheets[requested]
    tables = [title for title, sheet in sheets.items() if sheet.is_visible]
    if len(tables) > 1:
        sizes = {title: _size(package, sheets[title]) for title in tables}
        tables = [title for title, (rows, width) in sizes.items() if rows > 1 and width > 1]
        tables = tables or [title for title, (rows, _) in sizes.items() if rows]
    if not tables:
        raise NoRowsError(f"{name} is empty")
    if len(tables) == 1:
        return sheets[tables[0]]
    ambiguity = Ambiguity(
        f"{name} has {len(tables)} sheets with tables.",
        [Choice("import this sheet", "sheet", title) for title in tables],
    )
    return sheets[resolve(AmbiguousInputError(ambiguity)).value]


def _size(package: Package, sheet: Worksheet) -> tuple[int, int]:
    """Return the number of non-empty rows in a sample of the sheet, and their maximum width."""
    rows = islice(filter(None, package.rows(sheet, strict=False)), _SAMPLE_ROWS)
    counts = [sum(cell.value not in (None, "") for cell in row) for row in rows]
    return sum(map(bool, counts)), max(counts, default=0)


def _records(names: list[str], rows: Iterator[list[Cell]]) -> Iterator[tuple[int, dict[str, Any]]]:
    """The rows of an exported sheet, each with its number."""
    for number, row in enumerate(rows, start=2):
        document = {
            names[index]: exact_json.decode(cell.value)
            if cell.format == JSON_FORMAT and isinstance(cell.value, str)
            else cell.value
            for index, cell in enumerate(row)
            if cell.value is not None
        }
        yield number, document


def _format_cell(cell: Cell) -> tuple[str, _Origin]:
    value, form = cell
    if isinstance(value, str):
        # A leading apostrophe is literal in a workbook; escape it so that it survives unescaping.
        return escape_formula(value) if value[0] == "'" else value, _origin_of(value.strip(), form)
    if isinstance(value, bool):
        return "true" if value else "false", "value"
    if isinstance(value, int | float):
        code = as_code(int(value), form) if _is_integer(value) else None
        return (_format_number(value), "value") if code is None else (code, "code")
    if isinstance(value, timedelta):
        return (
            (_format_number(value.total_seconds()), "duration") if is_duration(form) else (_format_time(value), "value")
        )
    if isinstance(value, datetime):
        return _format_datetime(value, has_time=shows_time(form)), "value"
    return value.isoformat() if isinstance(value, date | time) else str(value), "value"


def _origin_of(text: str, form: str) -> _Origin:
    if _TRAILING_ZERO.fullmatch(text):
        return "code"
    if form == _TEXT_FORMAT:
        return "declared text"
    return "amount" if not _BARE_DIGITS.fullmatch(text) and detect_format(text) is not None else "text"


def _is_integer(value: float) -> bool:
    return isinstance(value, int) or (value.is_integer() and abs(value) < 1 << 63)


def _format_number(value: float) -> str:
    if not math.isfinite(value):
        return "#NUM!"
    return str(int(value)) if _is_integer(value) else format_unambiguously(value)


def _format_time(value: timedelta) -> str:
    """Like `time.isoformat`, also for 24:00 and beyond, and for a negative difference."""
    hours, rest = divmod(abs(value), timedelta(hours=1))
    return f"{'-' if value.days < 0 else ''}{hours:02}{str(rest).removeprefix('0')}"


def _format_datetime(value: datetime, *, has_time: bool) -> str:
    # Times are stored as fractions of a day, with a small rounding error.
    value = (value + timedelta(microseconds=500)).replace(microsecond=0) if value.microsecond % 1000 else value
    if not has_time and not (value.hour or value.minute or value.second):
        return value.date().isoformat()
    return value.isoformat(timespec="milliseconds" if value.microsecond else "seconds")
