"""Draws tables of plain text."""

from __future__ import annotations

from collections.abc import Sequence
from io import StringIO
from typing import Final, NamedTuple

from themis_cli.terminal.text import escape_controls, width

__all__ = ["COLUMN_MIN", "GAP", "Column", "draw", "format_table"]

GAP: Final = 2
COLUMN_MIN: Final = 12
"""Columns are never truncated below this width."""


class Column(NamedTuple):
    """A column of escaped text, which `right` aligns to the right."""

    head: str
    cells: list[str]
    right: bool = False

    @property
    def width(self) -> int:
        """The width that shows all of it."""
        return max(map(width, [self.head, *self.cells]))


def format_table(heads: Sequence[str], rows: Sequence[Sequence[str]], screen_columns: int) -> list[str]:
    """Return the lines of a table of a few columns, of which the last is cut. The cells need not be escaped."""
    columns = [Column(head, [escape_controls(row[at]) for row in rows]) for at, head in enumerate(heads)]
    widths = [column.width for column in columns[:-1]]
    return draw(columns, [*widths, max(screen_columns - sum(widths) - GAP * len(widths), COLUMN_MIN)])


def draw(columns: Sequence[Column], widths: Sequence[int]) -> list[str]:
    """Return the lines of a table: the heads, a rule, and one for each row. Cells are cut to the widths."""
    from rich.console import Console
    from rich.table import Table
    from rich.text import Text

    table = Table.grid(padding=(0, GAP))
    for column, size in zip(columns, widths, strict=True):
        table.add_column(width=size, justify="right" if column.right else "left", no_wrap=True, overflow="ellipsis")
    # One text for a whole column is many times faster than one for each cell. A `Text` is never read as markup.
    rules = ["-" * min(size, column.width) for column, size in zip(columns, widths, strict=True)]
    table.add_row(*[Text("\n".join([one.head, rule, *one.cells])) for one, rule in zip(columns, rules, strict=True)])
    console = Console(file=StringIO(), width=sum(widths) + GAP * len(widths), height=1, legacy_windows=False)
    return ["".join(segment.text for segment in line).rstrip() for line in console.render_lines(table, pad=False)]
