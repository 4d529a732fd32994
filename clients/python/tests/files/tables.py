"""One table, saved as various programs and locales would save it.

`CsvStyle` holds the ways in which programs differ, and `saved` writes a table in a style. `PROGRAMS` has the styles of
well-known programs, and `CHANGES` has manual edits, each a single style option or a change to the rows.
"""

from __future__ import annotations

import csv
import io
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import date
from typing import Any, Final

COLUMNS: Final = ("id", "name", "zip", "born", "height", "balance", "active", "note")
PEOPLE: Final[list[dict[str, Any]]] = [
    {"id": 1, "name": "Jürgen Groß", "zip": "01067", "born": date(1990, 12, 31), "height": 1.75, "balance": -12.5}
    | {"active": True, "note": "likes tea, and cake"},
    {"id": 2, "name": "Zoë Müller", "zip": "53111", "born": date(1985, 2, 3), "height": 1.8, "balance": 1034.75}
    | {"active": False, "note": 'says "no"; often'},
    {"id": 3, "name": "José Núñez", "zip": "28001", "born": date(2001, 7, 15), "height": 1.68, "balance": 0}
    | {"active": True},
    {"id": 4, "name": "Élodie Lefèvre", "zip": "69001", "born": date(1978, 11, 23), "height": 1.595}
    | {"balance": -2500.5, "active": False, "note": "two\nlines"},
    {"id": 5, "name": "Ann Lee", "zip": "10115", "born": date(1999, 2, 28), "height": 1.755, "balance": 1234567.25}
    | {"active": True, "note": "C:\\temp"},
]


def documents(rows: list[dict[str, Any]] = PEOPLE) -> list[dict[str, Any]]:
    """The documents that a correct import produces."""
    return [
        {name: value.isoformat() if isinstance(value, date) else value for name, value in row.items()} for row in rows
    ]


@dataclass(frozen=True)
class CsvStyle:
    """The ways in which programs differ when they save a table as text."""

    separator: str = ","
    encoding: str = "utf-8"
    newline: str = "\r\n"
    quoting: Any = csv.QUOTE_MINIMAL
    escape: str | None = None
    decimal: str = "."
    thousands: str = ""
    date: str = "{d.year}-{d.month:02}-{d.day:02}"
    yes: str = "true"
    no: str = "false"
    empty: str = ""
    negative: str = "-{}"
    before: tuple[str, ...] = ()
    behind: tuple[str, ...] = ()


def cells(row: dict[str, Any], habits: CsvStyle) -> list[str]:
    """A row as text."""
    return [_cell(row.get(name), habits) for name in COLUMNS]


def _cell(value: Any, habits: CsvStyle) -> str:
    if value is None:
        return habits.empty
    if isinstance(value, bool):
        return habits.yes if value else habits.no
    if isinstance(value, date):
        return habits.date.format(d=value, month=value.strftime("%b"))
    if isinstance(value, int | float):
        grouped = f"{abs(value):,}".replace(",", "_").replace(".", habits.decimal).replace("_", habits.thousands)
        return habits.negative.format(grouped) if value < 0 else grouped
    return str(value)


def saved(habits: CsvStyle, rows: list[list[str]] | None = None) -> bytes:
    """The table as a file."""
    if rows is None:
        rows = [list(COLUMNS), *(cells(row, habits) for row in PEOPLE)]
    out = io.StringIO(newline="")
    writer = csv.writer(
        out,
        delimiter=habits.separator,
        quoting=habits.quoting,
        lineterminator=habits.newline,
        escapechar=habits.escape,
        doublequote=habits.escape is None,
    )
    writer.writerows(rows)
    around = [habits.newline.join([*lines, ""]) if lines else "" for lines in (habits.before, habits.behind)]
    return f"{around[0]}{out.getvalue()}{around[1]}".encode(habits.encoding)


_WINDOWS: Final = CsvStyle(encoding="cp1252")
_GERMAN: Final = replace(
    _WINDOWS, separator=";", decimal=",", date="{d.day:02}.{d.month:02}.{d.year}", yes="WAHR", no="FALSCH"
)
_FRENCH: Final = replace(_GERMAN, date="{d.day:02}/{d.month:02}/{d.year}", yes="VRAI", no="FAUX")
_AMERICAN: Final = replace(_WINDOWS, date="{d.month}/{d.day}/{d.year}", yes="TRUE", no="FALSE")

PROGRAMS: Final = {
    "Excel, United States": _AMERICAN,
    "Excel, United States, CSV UTF-8": replace(_AMERICAN, encoding="utf-8-sig"),
    "Excel, United States, Unicode text": replace(_AMERICAN, encoding="utf-16", separator="\t"),
    "Excel, United States, with thousands": replace(_AMERICAN, thousands=",", negative="({})"),
    "Excel, Germany": _GERMAN,
    "Excel, Germany, CSV UTF-8": replace(_GERMAN, encoding="utf-8-sig"),
    "Excel, Germany, Unicode text": replace(_GERMAN, encoding="utf-16", separator="\t"),
    "Excel, Germany, with thousands": replace(_GERMAN, thousands="."),
    "Excel, France": _FRENCH,
    "Excel, France, with thousands": replace(_FRENCH, encoding="utf-8-sig", thousands="\u202f"),
    "Excel, Switzerland": replace(_GERMAN, decimal=".", thousands="'"),
    "Excel, Spain": replace(_FRENCH, yes="VERDADERO", no="FALSO"),
    "Excel, Mac, of old": replace(_GERMAN, encoding="mac-roman", newline="\r", quoting=csv.QUOTE_ALL),
    "Excel, MS-DOS": replace(_GERMAN, encoding="cp850"),
    "LibreOffice": CsvStyle(newline="\n", quoting=csv.QUOTE_ALL, yes="TRUE", no="FALSE"),
    "LibreOffice, Germany": replace(
        _GERMAN, encoding="utf-8", newline="\n", date="{d.day:02}.{d.month:02}.{d.year:02}"
    ),
    "Numbers, Germany": replace(_GERMAN, encoding="utf-8", date="{d.day}. {month} {d.year}"),
    "Numbers, United States": replace(_AMERICAN, encoding="utf-8", date="{month} {d.day}, {d.year}"),
    "Google Sheets": replace(_AMERICAN, encoding="utf-8"),
    "pandas": CsvStyle(newline="\n", yes="True", no="False"),
    "R": CsvStyle(newline="\n", yes="TRUE", no="FALSE", empty="NA"),
    "PostgreSQL": CsvStyle(newline="\n", yes="t", no="f"),
    "MySQL": CsvStyle(newline="\n", separator="\t", quoting=csv.QUOTE_ALL, escape="\\", empty="\\N"),
    "SAP": replace(_GERMAN, thousands=".", negative="{}-", encoding="utf-16"),
    "SQL Server": CsvStyle(encoding="utf-16", empty="NULL", date="{d.year}-{d.month:02}-{d.day:02} 00:00:00.000"),
}

Rows = list[list[Any]]
Change = Callable[[Rows, CsvStyle], Rows]


def _written(column: int, text: str) -> Change:
    def change(rows: Rows, _: CsvStyle) -> Rows:
        cells = [[text.format(cell) if at == column else cell for at, cell in enumerate(row)] for row in rows[1:]]
        return [rows[0], *cells]

    return change


def _total(rows: Rows, habits: CsvStyle) -> Rows:
    sums = {name: sum(row.get(name, 0) for row in PEOPLE) for name in ("height", "balance")}
    return [*rows, ["Total", *(_cell(sums[name], habits) if name in sums else "" for name in COLUMNS[1:])]]


CHANGES: Final[dict[str, Change]] = {
    "as it is": lambda rows, _: rows,
    "a title": lambda rows, _: [["People of 2024", *[""] * 7], [""] * 8, *rows],
    "titles without cells": lambda rows, _: [["People"], ["Exported by", "Ann"], [], *rows],
    "empty rows between": lambda rows, _: [*rows[:3], [""] * 8, [], *rows[3:]],
    "empty rows below": lambda rows, _: [*rows, *[[""] * 8] * 5],
    "an empty column": lambda rows, _: [[*row, ""] for row in rows],
    "an empty column on the left": lambda rows, _: [["", *row] for row in rows],
    "blanks around cells": lambda rows, _: [[f" {cell} " for cell in row] for row in rows],
    "a remark below": lambda rows, _: [*rows, [""] * 8, ["Source: the town hall", *[""] * 7]],
    "names twice": lambda rows, _: [*rows[:4], rows[0], *rows[4:]],
    "short rows": lambda rows, _: [row[: max(at for at, cell in enumerate(row) if cell) + 1] for row in rows],
    "units below the names": lambda rows, _: [rows[0], ["", "", "", "", "m", "$", "", ""], *rows[1:]],
    "groups above the names": lambda rows, _: [["Person", "", "", "", "Figures", "", "", ""], *rows],
    "a sum below": _total,
    "units in cells": _written(4, "{} m"),
    "currencies in cells": _written(5, "$ {}"),
    "rows in another order": lambda rows, _: [rows[0], *reversed(rows[1:])],
}
