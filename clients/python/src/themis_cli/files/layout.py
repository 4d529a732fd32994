"""Detects the header row, the column names and the last data row of a sheet.

Hand-made sheets have titles above the table, units below the header and totals at the bottom; generated files have
comments and footers.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from typing import Final, NamedTuple
from unicodedata import normalize

from themis_cli.files.cells import classify_cell
from themis_cli.files.errors import Ambiguity, AmbiguousInputError, Choice, FileError, NoRowsError
from themis_cli.files.import_options import ImportOptions
from themis_cli.files.numbers import UNITS

__all__ = ["Layout", "detect_last_row", "detect_layout", "is_total"]

_COMMENT: Final = re.compile(r"#\s|```|//\s")
_FOOTER: Final = re.compile(r"```|\([0-9]+ rows?\)")
"""The footer of a table copied from Markdown or psql."""
_RULE: Final = re.compile(r"[-–—=:]+")
_YEAR: Final = re.compile(r"(?:1[89]|20|21)[0-9]{2}")
_TOTAL: Final = re.compile(
    r"(?i)(?:grand |sub)?totals?|sums?|summen?|(?:gesamt|end|zwischen)(?:summe)?|insgesamt|total g[ée]n[ée]ral|sommes?"
    r"|totale|totaal|suma|soma|summa|totalt|celkem|razem|average|mean|mittelwert|durchschnitt|moyenne|media|promedio"
)
_NAMES_SHOWN: Final = 3


class Layout(NamedTuple):
    """The first data row (1-based), the column names, and notes on skipped rows.

    `header` is the header's row number if it was detected rather than specified, in which case it may be a data row.
    """

    first: int
    names: list[str]
    notes: tuple[str, ...] = ()
    header: int | None = None


def detect_layout(sample: Sequence[list[str]], name: str, options: ImportOptions) -> Layout:
    """Detect the header in a sheet's first rows. Raises AmbiguousInputError, or FileError if it is empty."""
    rows = [[cell.strip() for cell in row] for row in sample]
    filled = [0 if _is_comment(row) else sum(map(bool, row)) for row in rows]
    if not any(filled):
        raise NoRowsError(f"{name} is empty")
    if options.header == 0:
        first = next(at for at, count in enumerate(filled) if count)
        return Layout(first + 1, [f"column_{index + 1}" for index in range(max(map(len, rows)))])
    if options.header is not None:
        if options.header > len(rows):
            raise FileError(f"{name} has no header in row {options.header}")
        header = options.header - 1
    else:
        header = _detect_header(rows, filled)
    notes = [f"row {at + 1}, above the header: {_preview(rows[at])}" for at in range(header) if any(rows[at])]
    names = rows[header]
    if header and len(set(filter(None, names))) < filled[header] and filled[header - 1] > 1:
        names = _with_groups(rows[header - 1], names)
    first = header + 1
    while first < len(rows) and _is_decoration(rows[first]):
        if any(rows[first]):
            notes.append(f"row {first + 1}, below the header: {_preview(rows[first])}")
        first += 1
    return Layout(first + 1, names, tuple(notes), header + 1 if options.header is None else None)


def detect_last_row(tail: Sequence[tuple[int, list[str]]], width: int) -> tuple[int, tuple[str, ...]]:
    """Find the last data row in the tail of a sheet, and return it with notes on the rows below it.

    Raises AmbiguousInputError for a single-cell row that may be either a footnote or data.
    """
    rows = [(number, [cell.strip() for cell in row]) for number, row in tail]
    counts = [sum(map(bool, row)) for _, row in rows]
    below: list[tuple[int, list[str]]] = []
    end = len(rows)
    while end and (not counts[end - 1] or _FOOTER.fullmatch(_first(rows[end - 1][1]))):
        end -= 1
        below.append(rows[end])
    # Footnotes have one cell and follow an empty row.
    at = end
    while at and counts[at - 1] == 1 and _first(rows[at - 1][1]) and width > 2:
        at -= 1
    if 0 < at < end:
        if not counts[at - 1]:
            below += reversed(rows[at:end])
            end = at
            while end and not counts[end - 1]:
                end -= 1
        elif 1 not in counts[:at]:
            number, row = rows[at]
            raise AmbiguousInputError(
                Ambiguity(
                    f"Row {number} has a single cell: {_preview(row)}.",
                    [
                        Choice("it is a footnote below the table", "last-row", str(number - 1)),
                        Choice("it belongs to the table", "last-row", str(rows[end - 1][0])),
                    ],
                )
            )
    notes = tuple(f"row {number}, below the table: {_preview(row)}" for number, row in reversed(below) if any(row))
    return (rows[end - 1][0] if end else 0), notes


def _first(row: list[str]) -> str:
    return row[0] if row else ""


def is_total(row: Sequence[str]) -> bool:
    """Whether a row looks like a totals row: a word such as "Total", followed by numbers."""
    cells = [cell.strip() for cell in row if cell.strip()]
    return (
        len(cells) > 1
        and _TOTAL.fullmatch(normalize("NFC", cells[0]).rstrip(" :")) is not None
        and all(classify_cell(cell).kind in ("number", "nothing", "error") for cell in cells[1:])
    )


def _is_comment(row: list[str]) -> bool:
    return bool(row) and _COMMENT.match(row[0]) is not None


def _is_decoration(row: list[str]) -> bool:
    """Whether a row below the header holds only units or horizontal rules, or is empty."""
    cells = [cell.strip("()[]") for cell in row if cell]
    return all(_RULE.fullmatch(cell) or UNITS.fullmatch(cell) for cell in cells)


def _detect_header(rows: list[list[str]], filled: list[int]) -> int:
    widths = Counter(count for count in filled if count)
    usual = max(widths, key=lambda count: (widths[count], count))
    full = next(at for at, count in enumerate(filled) if count >= usual)
    below = next((at for at in range(full + 1, len(rows)) if filled[at] and not _is_decoration(rows[at])), None)
    # A header that lacks one name (often that of an index column) looks like a row above the table.
    above = full - 1 if full and 1 < filled[full - 1] == usual - 1 and _is_header(rows[full - 1]) else None
    if _is_header(rows[full]) and (above is None or (below is not None and _differ(rows[full], rows[below]))):
        return full
    if above is not None:
        return above
    raise AmbiguousInputError(
        Ambiguity(
            f"No header row was found: the first row is {_preview(rows[full])}.",
            [
                Choice("there is no header; name the columns column_1, column_2, ...", "header", "0"),
                Choice("this row is the header", "header", str(full + 1)),
            ],
        )
    )


def _is_header(row: list[str]) -> bool:
    """Whether a row could be a header: it holds only text and years."""
    kinds = {classify_cell(cell).kind for cell in row if not _YEAR.fullmatch(cell)}
    return "text" in kinds and kinds.isdisjoint(("number", "code", "date", "json", "error"))


def _differ(names: list[str], values: list[str]) -> bool:
    """Whether some value is of a kind that no name has."""
    return any(
        classify_cell(name).kind == "text" and classify_cell(value).kind not in ("text", "empty")
        for name, value in zip(names, values, strict=False)
    )


def _with_groups(groups: list[str], names: list[str]) -> list[str]:
    """Prefix duplicate column names with the group heading above them."""
    counts, group, found = Counter(names), "", list[str]()
    for index, name in enumerate(names):
        group = (groups[index] if index < len(groups) else "") or group
        found.append(f"{group} {name}" if name and counts[name] > 1 and group else name)
    return found


def _preview(row: Sequence[str]) -> str:
    cells = [cell[:40] for cell in row if cell.strip()]
    return ", ".join(cells[:_NAMES_SHOWN]) + (", ..." if len(cells) > _NAMES_SHOWN else "")
