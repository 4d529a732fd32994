"""Writes command output to standard output."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Sequence

__all__ = ["format_table", "print_text"]


def format_table(headers: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Return aligned columns of plain text. No line is wrapped or cut, since programs read it too."""
    from rich.console import Console  # not above: a node's start imports this module
    from rich.table import Table
    from rich.text import Text

    table = Table.grid(padding=(0, 2))
    for row in (headers, *rows):
        table.add_row(*map(Text, row))
    lines = Console(width=sys.maxsize, height=1).render_lines(table, pad=False)
    return "\n".join(["".join([segment.text for segment in line]).rstrip() for line in lines])


def print_text(text: str) -> int:
    """Print `text` and return exit code 0; a closed pipe (`| head`) is not an error."""
    try:
        sys.stdout.write(text)
        sys.stdout.flush()
    except BrokenPipeError:
        # Python flushes once more at exit and would complain then.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
    return 0
