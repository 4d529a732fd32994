"""The cells of an .xlsx file (ECMA-376, transitional and strict), streamed from its XML.

Only values, number formats and merged ranges are read, so nothing else in a file can make it unreadable. Elements are
matched by their local names. ADR 0039 says why no library does this.
"""

from __future__ import annotations

import posixpath
import re
import zipfile
from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import lru_cache
from typing import IO, Any, Final, NamedTuple
from urllib.parse import unquote
from xml.etree.ElementTree import Element, iterparse

from themis._codec.exact_float import parse_float
from themis_cli.files.errors import FileError, import_optional
from themis_cli.files.number_formats import is_duration, is_time_of_day

__all__ = ["COLUMNS_MAX", "JSON_FORMAT", "ROWS_MAX", "Cell", "Package", "Worksheet", "escape_xstring", "is_workbook"]

ROWS_MAX: Final = 1_048_576
COLUMNS_MAX: Final = 16_384
JSON_FORMAT: Final = "General;-General;General;@"
"""Marks the cells of an export that hold JSON, or more digits than a double. It displays values unchanged."""
_WORKBOOK: Final = re.compile(r"xl/workbook[^/]*\.xml")
_REFERENCE: Final = re.compile(r"\$?([A-Za-z]{1,3})\$?([0-9]+)")
_ESCAPE: Final = re.compile(r"_x([0-9A-Fa-f]{4})_")
_TO_ESCAPE: Final = re.compile(r"[\x00-\x08\x0b-\x1f\ufffe\uffff]|_(?=x[0-9A-Fa-f]{4})")
_INTEGER: Final = re.compile(r"-?[0-9]{1,20}")
_EPOCHS: Final = {False: datetime(1899, 12, 30), True: datetime(1904, 1, 1)}
_DAY_MS: Final = 86_400_000
_TIME_DAYS_MAX: Final = 366
"""A smaller number that is shown as a time has no date: it is 14:30, or 24:00 for the end of a shift."""
_LOCAL_DATES: Final = dict.fromkeys([*range(27, 32), 36, *range(50, 59)], "yyyy-mm-dd") | dict.fromkeys(
    range(32, 36), "h:mm:ss"
)
"""The built-in formats of East Asian locales."""


class Cell(NamedTuple):
    """A value, None if there is none, and its number format. A duration or a time of day is a timedelta."""

    value: Any
    format: str = "General"


class Worksheet(NamedTuple):
    """A sheet, and the part of the package that has its cells."""

    title: str
    is_visible: bool
    part: str


_EMPTY: Final = Cell(None)
_NOT_CALCULATED: Final = Cell("=")


def is_workbook(archive: zipfile.ZipFile) -> bool:
    """Whether an archive is an .xlsx file."""
    return any(_WORKBOOK.fullmatch(_part_name(name)) for name in archive.namelist())


def escape_xstring(text: str) -> str:
    """A text as ST_Xstring: characters that XML cannot hold become _xHHHH_."""
    return _TO_ESCAPE.sub(lambda found: f"_x{ord(found[0]):04X}_", text)


class Package:
    """An open .xlsx file. Damaged content raises ParseError, LookupError or ValueError.

    Attributes:
        sheets: Its worksheets.
        properties: Its core properties, such as `creator`.
    """

    def __init__(self, stream: IO[bytes], name: str) -> None:
        self._numbers = import_optional("openpyxl.styles.numbers", "xlsx", f"{name} is a workbook, which")
        self._dates = import_optional("openpyxl.utils.datetime", "xlsx", name)
        self._archive, self._name = zipfile.ZipFile(stream), name
        self._parts = {_part_name(part): part for part in self._archive.namelist()}
        book = min(part for part in self._parts if _WORKBOOK.fullmatch(part))
        related = self._relationships(book)
        by_type = dict(related.values())
        self.sheets: list[Worksheet] = []
        for sheet in self._elements(book, "sheet"):
            id_ = next((value for key, value in sheet.items() if _local(key) == "id"), "")
            type_, part = related.get(id_, ("", ""))
            if type_ == "worksheet":
                title = _unescape_xstring(sheet.attrib["name"])
                self.sheets.append(Worksheet(title, sheet.get("state", "visible") == "visible", part))
        is_1904 = any(element.get("date1904") in ("1", "true") for element in self._elements(book, "workbookPr"))
        self._epoch = _EPOCHS[is_1904]
        self._strings = [_string(item) for item in self._elements(by_type.get("sharedStrings", ""), "si")]
        self._formats = self._number_formats(by_type.get("styles", ""))
        self._date_formats = {form for form in set(self._formats) if self._numbers.is_date_format(form)}
        self._duration_formats = set(filter(is_duration, self._formats))
        core = self._elements("docprops/core.xml", "coreProperties")
        self.properties = {_local(child.tag): child.text for root in core for child in root}

    def rows(
        self, sheet: Worksheet, merged: list[tuple[int, int, int]] | None = None, *, strict: bool = True
    ) -> Iterator[list[Cell]]:
        """Yield all rows of a sheet, including empty ones.

        Args:
            sheet: The sheet to read.
            merged: Receives (0-based column, first row, last row) of each merged range, after the last row.
            strict: Whether a formula that was never calculated raises FileError.
        """
        if sheet.part not in self._parts:
            raise ValueError(f"the cells of sheet {sheet.title} are missing")
        count = 0
        for element in self._elements(sheet.part, "row", "mergeCell"):
            if _local(element.tag) == "mergeCell":
                corners = _REFERENCE.findall(element.attrib["ref"])
                if merged is not None:
                    merged.append((_column_index(corners[0][0]), int(corners[0][1]), int(corners[-1][1])))
                continue
            number = int(element.get("r", count + 1))
            if not count < number <= ROWS_MAX:
                raise ValueError(f"row {number} follows row {count}")
            for _ in range(count + 1, number):
                yield []
            count = number
            yield self._row(element, number, strict=strict)

    def _row(self, row: Element, number: int, *, strict: bool) -> list[Cell]:
        cells: list[Cell] = []
        index = -1
        for element in row:
            if _local(element.tag) != "c":
                continue
            reference = element.get("r")
            index = _column_index(reference.rstrip("0123456789")) if reference else index + 1
            cell = self._cell(element)
            if cell is _NOT_CALCULATED and strict:
                raise FileError(
                    f"{self._name}: cell {reference or f'{index + 1} of row {number}'} has a formula without a result. "
                    "Open the workbook in a spreadsheet program and save it again"
                )
            if cell.value is not None:
                cells += [_EMPTY] * (index + 1 - len(cells))
                cells[index] = cell
        return cells

    def _cell(self, element: Element) -> Cell:
        type_, style = element.get("t", "n"), int(element.get("s") or 0)
        form = self._formats[style] if style < len(self._formats) else _EMPTY.format
        children = {_local(child.tag): child for child in element}
        if type_ == "inlineStr" and "v" not in children:
            return Cell(_string(children["is"]) if "is" in children else "", form)
        text = children["v"].text or "" if "v" in children else None
        if type_ in ("str", "inlineStr") and text is not None:
            return Cell(_unescape_xstring(text), form)
        if text and text.strip():
            return Cell(self._value(text.strip(), type_, form), form)
        return _NOT_CALCULATED if "f" in children else _EMPTY

    def _value(self, text: str, type_: str, form: str) -> Any:
        if type_ == "s":
            return self._strings[int(text)]
        if type_ == "b":
            return text in ("1", "true")
        if type_ == "d":
            return self._dates.from_ISO8601(text) if len(text) <= len("hh:mm:ss.fff") else datetime.fromisoformat(text)
        if type_ != "n":
            return text
        number = int(text) if _INTEGER.fullmatch(text) else parse_float(text) if form == JSON_FORMAT else float(text)
        if form not in self._date_formats and form not in self._duration_formats:
            return number
        try:
            if form in self._duration_formats or (is_time_of_day(form) and number < _TIME_DAYS_MAX):
                return timedelta(milliseconds=round(number * _DAY_MS))
            return self._dates.from_excel(number, self._epoch)
        except (OverflowError, ValueError):  # out of range for a date, despite its format
            return number

    def _number_formats(self, part: str) -> list[str]:
        """The number format of each cell style."""
        codes: dict[int, str] = self._numbers.BUILTIN_FORMATS | _LOCAL_DATES
        ids: list[int] = []
        for group in self._elements(part, "numFmts", "cellXfs"):
            if _local(group.tag) == "numFmts":
                codes |= {int(element.attrib["numFmtId"]): element.get("formatCode", "") for element in group}
            else:
                ids = [int(style.get("numFmtId", 0)) for style in group]
        return [codes.get(id_, _EMPTY.format) for id_ in ids]

    def _relationships(self, part: str) -> dict[str, tuple[str, str]]:
        """Map each relationship ID of a part to the type and name of its target."""
        folder, name = posixpath.split(part)
        return {
            element.attrib["Id"]: (
                element.attrib["Type"].rpartition("/")[2],
                _part_name(posixpath.join(folder, _slashed(element.attrib["Target"]))),
            )
            for element in self._elements(f"{folder}/_rels/{name}.rels", "Relationship")
        }

    def _elements(self, part: str, *names: str) -> Iterator[Element]:
        """The elements of these names in a part, if it exists; each is dropped from the tree afterwards."""
        if part not in self._parts:
            return
        with self._archive.open(self._parts[part]) as xml:
            parents: list[Element] = []
            for event, element in iterparse(xml, ("start", "end")):
                if event == "start":
                    parents.append(element)
                    continue
                parents.pop()
                if _local(element.tag) in names:
                    yield element
                    if parents:
                        del parents[-1][:]


def _slashed(name: str) -> str:
    return unquote(name).replace("\\", "/")


def _part_name(name: str) -> str:
    """Part names are compared without regard to case."""
    return posixpath.normpath(_slashed(name)).lstrip("/").lower()


@lru_cache(maxsize=256)
def _local(tag: str) -> str:
    return tag.rpartition("}")[2]


@lru_cache(maxsize=COLUMNS_MAX)
def _column_index(letters: str) -> int:
    """Convert column letters to a 0-based index."""
    number = 0
    for letter in letters.strip("$").upper():
        number = number * 26 + ord(letter) - ord("A") + 1
    if not 0 < number <= COLUMNS_MAX:
        raise ValueError(f"there is no column {letters}")
    return number - 1


def _string(item: Element) -> str:
    """The text of a string item: plain or in runs, without its phonetic guide."""
    pieces = [piece for child in item for piece in (child if _local(child.tag) == "r" else [child])]
    return "".join(_unescape_xstring(piece.text or "") for piece in pieces if _local(piece.tag) == "t")


def _unescape_xstring(text: str) -> str:
    if "_x" not in text:
        return text
    units = _ESCAPE.sub(lambda found: chr(int(found[1], 16)), text)
    return units.encode("utf-16", "surrogatepass").decode("utf-16", "replace")
