"""Workbooks (.xlsx) as rows of cells, written as a careful typist would: what a cell shows, where that says more.

A workbook that `themis export` wrote, and no other program has saved since, is taken by the types of its cells. A
workbook is read once and kept packed in memory: a sheet has a million rows at most.
"""

from __future__ import annotations

import math
import re
import zlib
from collections.abc import Iterable, Iterator
from datetime import date, datetime, timedelta
from itertools import islice
from typing import Any, Final
from unicodedata import normalize
from xml.etree.ElementTree import ParseError

import msgspec

from themis.files.formulas import defused
from themis.files.numbers import unmistakable
from themis.files.opening import Input
from themis.files.piece import Rows, chunks
from themis.files.records import TypedTable
from themis.files.spreadsheetml import Cell, Package, Worksheet
from themis.files.table import Table
from themis.files.trouble import Ask, Choice, Question, Unclear, Unreadable
from themis.files.wishes import Wishes

__all__ = ["CREATOR", "JSON_FORMAT", "workbook"]

CREATOR: Final = "themis export"
"""The author of exported workbooks."""
JSON_FORMAT: Final = "General;-General;General;@"
"""The number format, which shows a text as it is, of exported cells that hold a value as JSON."""

_SAMPLE_ROWS: Final = 50
_LEADING_ZEROS: Final = re.compile(r"0{2,}")


def workbook(source: Input, wishes: Wishes, ask: Ask) -> Rows:
    """The table of a workbook; raises Unclear if several sheets may be meant, and Unreadable."""
    merged: list[tuple[int, int, int]] = []
    try:
        with source.open() as stream:
            package = Package(stream, source.name)
            sheet = _chosen(package, source.name, wishes.sheet, ask)
            about, rows = f"workbook, sheet {sheet.title}", package.rows(sheet, merged)
            is_exported = package.properties.get("creator") == CREATOR and not package.properties.get("lastModifiedBy")
            if is_exported and not wishes.overrides_types:
                records = _Packed(_records(rows))
                return TypedTable(about, lambda: ((number, document) for number, document in records))
            texts = _Packed([_text(cell) for cell in row] for row in rows)
    except (ParseError, LookupError, ValueError, OverflowError) as error:
        raise Unreadable(f"{source.name} is a damaged workbook: {error}") from None
    return Table(_Sheet(about, texts, merged), source.name, wishes, ask)


class _Packed:
    """Rows, compressed in memory."""

    def __init__(self, rows: Iterable[Any]) -> None:
        self._chunks = [zlib.compress(msgspec.json.encode(chunk), 1) for chunk in chunks(rows)]

    def __iter__(self) -> Iterator[Any]:
        for chunk in self._chunks:
            yield from msgspec.json.decode(zlib.decompress(chunk))


class _Sheet:
    """See `Sheet`. The value of a merged range stands in each of its rows."""

    is_grid = True

    def __init__(self, about: str, texts: _Packed, merged: list[tuple[int, int, int]]) -> None:
        self.about, self._texts = about, texts
        self._merged: dict[int, list[tuple[int, int]]] = {}
        for place, first, last in merged:
            self._merged.setdefault(first, []).append((place, last))

    def rows(self) -> Iterator[list[str]]:
        below: dict[int, tuple[int, str]] = {}
        for number, cells in enumerate(self._texts, start=1):
            below = {place: found for place, found in below.items() if number <= found[0]}
            for place, (_, text) in below.items():
                cells.extend([""] * (place + 1 - len(cells)))
                cells[place] = text
            for place, last in self._merged.get(number, ()):
                if place < len(cells):
                    below[place] = (last, cells[place])
            yield cells


def _chosen(package: Package, name: str, wished: str | None, ask: Ask) -> Worksheet:
    """The sheet that has the table."""
    sheets = {sheet.title: sheet for sheet in package.sheets}
    if wished is not None:
        if wished not in sheets:
            raise Unreadable(f"{name} has no sheet {wished}. There are: {', '.join(sheets)}")
        return sheets[wished]
    tables = [title for title, sheet in sheets.items() if sheet.is_visible]
    if len(tables) > 1:
        sizes = {title: _size(package, sheets[title]) for title in tables}
        tables = [title for title, (rows, width) in sizes.items() if rows > 1 and width > 1]
        tables = tables or [title for title, (rows, _) in sizes.items() if rows]
    if not tables:
        raise Unreadable(f"{name} is empty")
    if len(tables) == 1:
        return sheets[tables[0]]
    question = Question(
        f"{name} has {len(tables)} sheets with tables.", [Choice("this one", "sheet", title) for title in tables]
    )
    return sheets[ask(Unclear(question)).value]


def _size(package: Package, sheet: Worksheet) -> tuple[int, int]:
    """How many of the first rows have cells, and how many cells at most."""
    rows = islice(filter(None, package.rows(sheet, strict=False)), _SAMPLE_ROWS)
    counts = [sum(cell.value not in (None, "") for cell in row) for row in rows]
    return sum(map(bool, counts)), max(counts, default=0)


def _records(rows: Iterator[list[Cell]]) -> Iterator[tuple[int, dict[str, Any]]]:
    """The rows of an exported sheet, each with its number."""
    names = [str(cell.value) for cell in next(rows, list[Cell]())]
    for number, row in enumerate(rows, start=2):
        document = {
            names[place]: msgspec.json.decode(cell.value) if cell.format == JSON_FORMAT else cell.value
            for place, cell in enumerate(row)
            if cell.value is not None
        }
        yield number, document


def _text(cell: Cell) -> str:
    value = cell.value
    if value is None:
        return ""
    if isinstance(value, str):
        text = value if value.isascii() else normalize("NFC", value)
        # Here an apostrophe is one: no other stands for it.
        return defused(text) if text.startswith("'") else text
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int | float):
        return _number(value, cell.format)
    if isinstance(value, datetime):
        return _moment(value, has_time="h" in cell.format.lower())
    return value.isoformat() if isinstance(value, date) else str(value)


def _number(value: float, form: str) -> str:
    if not math.isfinite(value):
        return "#NUM!"
    if isinstance(value, int) or (value.is_integer() and abs(value) < 1 << 63):
        text = str(int(value))
        # A postcode that is stored as a number is shown with its zeros.
        return text.zfill(len(form)) if _LEADING_ZEROS.fullmatch(form) else text
    return unmistakable(value)


def _moment(value: datetime, *, has_time: bool) -> str:
    # Days are stored as fractions, which miss a second by a little.
    value = (value + timedelta(microseconds=500)).replace(microsecond=0) if value.microsecond % 1000 else value
    if not has_time and not (value.hour or value.minute or value.second):
        return value.date().isoformat()
    return value.isoformat(timespec="milliseconds" if value.microsecond else "seconds")
