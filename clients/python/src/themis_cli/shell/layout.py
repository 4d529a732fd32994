"""Lays out rows for the terminal: as a table (transposed if it has too many columns) or as JSON.

Each layout takes rows and a screen size, and returns the lines and the number of rows they show, at least one.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, Final, NamedTuple, TypeAlias

from themis_cli.shell.documents import format_document
from themis_cli.shell.writers import as_json
from themis_cli.terminal.table import COLUMN_MIN, GAP, Column, draw
from themis_cli.terminal.text import escape_controls, truncate

__all__ = ["UNLIMITED_LINES", "Layout", "Screen", "as_documents", "as_table"]

_TRANSPOSED_COLUMN_MAX: Final = 40
"""Maximum width of a transposed row next to others; a single row uses the full width."""
_CELL_CHARS_MAX: Final = 2000
"""Longer strings are truncated before layout, since no screen could show more."""


UNLIMITED_LINES: Final = 1_000_000_000
"""The screen height used when output is not paged."""


class Screen(NamedTuple):
    """The available terminal size."""

    columns: int
    lines: int


class Page(NamedTuple):
    """Lines, and how many rows they show."""

    lines: list[str]
    rows: int


Layout: TypeAlias = Callable[[Sequence[Any], Screen, int], Page]
"""Maps rows, a screen size and the number of the first row to a page."""


def as_documents(rows: Sequence[Any], screen: Screen, first: int) -> Page:
    """Each row as JSON."""
    lines: list[str] = []
    for count, row in enumerate(rows):
        found = format_document(row, screen.columns)
        if count and len(lines) + len(found) > screen.lines:
            return Page(lines, count)
        lines += found
    return Page(lines, len(rows))


def as_table(rows: Sequence[Any], screen: Screen, first: int) -> Page:
    """Objects as a table, other values each on its line."""
    objects = sum(isinstance(row, dict) for row in rows)
    if objects == 0:
        return _values(rows, screen)
    if objects < len(rows):
        return as_documents(rows, screen, first)
    rows = rows[: max(screen.lines - 2, 1)]
    names = list(dict.fromkeys(name for row in rows for name in row))
    if not names:
        return as_documents(rows, screen, first)
    columns = [_column(name, [row.get(name, _MISSING) for row in rows]) for name in names]
    widths = _fit_widths([column.width for column in columns], screen.columns)
    if widths is None:
        return _transposed(names, rows, screen, first)
    return Page(draw(columns, widths), len(rows))


def _values(rows: Sequence[Any], screen: Screen) -> Page:
    if len(rows) == 1 and isinstance(rows[0], str):
        return Page([escape_controls(rows[0])], 1)
    if any(isinstance(row, list) for row in rows):
        return as_documents(rows, screen, 0)
    rows = rows[: screen.lines]
    return Page([truncate(_cell(row), screen.columns) for row in rows], len(rows))


def _transposed(names: list[str], rows: Sequence[Any], screen: Screen, first: int) -> Page:
    """Transpose: attributes run down and rows across, in as many blocks as fit on the screen."""
    head = Column("", [escape_controls(name) for name in names])
    lines: list[str] = []
    done = 0
    while done < len(rows):
        block, widths = [head], [min(head.width, screen.columns // 2)]
        available = screen.columns - widths[0]
        for row in rows[done:]:
            column = Column(f"row {first + done + len(block) - 1}", [_cell(row.get(name, _MISSING)) for name in names])
            wanted = min(column.width, _TRANSPOSED_COLUMN_MAX)
            if len(block) > 1 and wanted + GAP > available:
                break
            block.append(column)
            widths.append(wanted)
            available -= wanted + GAP
        if len(block) == 2:
            widths[1] = max(screen.columns - widths[0] - GAP, COLUMN_MIN)
        rendered = draw(block, widths)
        if lines and len(lines) + 1 + len(rendered) > screen.lines:
            break
        lines += [*([""] if lines else []), *rendered]
        done += len(block) - 1
    return Page(lines, done)


_MISSING: Final = object()


def _column(name: str, values: list[Any]) -> Column:
    present = [value for value in values if value is not None and value is not _MISSING]
    numbers = bool(present) and all(isinstance(value, int | float) and not isinstance(value, bool) for value in present)
    return Column(escape_controls(name), [_cell(value) for value in values], right=numbers)


def _cell(value: Any) -> str:
    if value is _MISSING:
        return ""
    if isinstance(value, str):
        # Strings are unquoted unless they would look like another value.
        return as_json(value) if value in ("", "null", "true", "false") else escape_controls(value[:_CELL_CHARS_MAX])
    return as_json(value)


def _fit_widths(widths: list[int], columns: int) -> list[int] | None:
    """Shrink the widest columns until the table fits. Returns None if they would become too narrow."""
    available = columns - GAP * (len(widths) - 1)
    if sum(widths) <= available:
        return widths
    # Columns narrower than an equal share leave the remainder to the others.
    for index, natural in enumerate(sorted(widths)):
        share = available // (len(widths) - index)
        if natural > share:
            return [min(width, share) for width in widths] if share >= COLUMN_MIN else None
        available -= natural
    return widths
