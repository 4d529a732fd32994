"""Console output of an import: the dry-run preview, the progress line and the summary."""

from __future__ import annotations

import json
import shutil
import sys
import time
from collections.abc import Callable
from typing import Any, Final, TextIO

from themis_cli.files.loading import ImportCounts
from themis_cli.files.reader import ColumnPreview, RowReader
from themis_cli.files.timestamps import preview_stored
from themis_cli.shell.layout import format_table
from themis_cli.terminal.text import escape_controls

__all__ = ["Progress", "format_preview", "format_summary"]

_REDRAW_S: Final = 0.2
_PLAIN_LINE_S: Final = 5.0
_EXAMPLE_CHARS: Final = 40


def format_preview(name: str, rows: RowReader) -> str:
    """Format the dry-run preview: each column with its type and three examples, then what is skipped."""
    columns = shutil.get_terminal_size((120, 24)).columns
    lines = [f"{name}: {_head(rows)}"]
    if rows.columns:
        cells = [[column.name, column.type, _examples(column)] for column in preview_stored(rows)]
        lines += ["", *format_table(["member", "type", "examples"], cells, columns)]
    notes = [f"{column.name}: {note}" for column in rows.columns for note in column.notes]
    return "\n".join(
        [*lines, *([""] if notes or rows.notes else []), *map(escape_controls, notes), *_format_notes(rows)]
    )


def _head(rows: RowReader) -> str:
    return rows.description if rows.count is None else f"{rows.description}, {rows.count:,} rows"


def _format_notes(rows: RowReader) -> list[str]:
    return [escape_controls(f"Left out: {note}" if note.startswith("row ") else note) for note in rows.notes]


def _examples(column: ColumnPreview) -> str:
    """Format the example values, with the raw text where it differs from the stored value."""
    found: list[str] = []
    for text, value in column.examples:
        stored = (
            value
            if isinstance(value, str)
            else repr(value)
            if isinstance(value, float)
            else json.dumps(value, ensure_ascii=False)
        )
        parts = [stored] if _is_same(text, value) else [text, stored]
        found.append(" → ".join(one if len(one) <= _EXAMPLE_CHARS else f"{one[:_EXAMPLE_CHARS]}…" for one in parts))
    return " · ".join(found)


def _is_same(text: str, value: Any) -> bool:
    """Whether the raw text is the plain spelling of the value."""
    try:
        return text == value or (not isinstance(value, str) and json.loads(text) == value)
    except ValueError:
        return False


def format_summary(name: str, counts: ImportCounts, elapsed_s: float) -> str:
    """Format the one-line summary of an imported file."""
    parts = [f"{counts.written:,} stored"]
    if counts.unchanged:
        parts.append(f"{counts.unchanged:,} unchanged")
    if counts.skipped:
        parts.append(f"{counts.skipped:,} skipped as duplicate keys")
    if counts.rejected:
        parts.append(f"{counts.rejected:,} rejected")
    return f"{name}: {counts.total():,} rows in {elapsed_s:.1f} s: {', '.join(parts)}"


class Progress:
    """A progress line: redrawn in place on a terminal, otherwise printed every few seconds."""

    def __init__(self, name: str, share: Callable[[], float] | None, out: TextIO | None = None) -> None:
        self._out: Any = out or sys.stderr
        self._is_live = self._out.isatty()
        self._name, self._share = name, share
        self._started = self._drawn = time.monotonic()
        self._before: int | None = None

    def __call__(self, total: int) -> None:
        """Report `total` rows as done; rate-limited."""
        now = time.monotonic()
        if self._before is None:
            self._before = total  # rows done before an interruption
        if now - self._drawn < (_REDRAW_S if self._is_live else _PLAIN_LINE_S):
            return
        self._drawn = now
        rate = (total - self._before) / (now - self._started)
        share = "" if self._share is None else f"{self._share():.0%}, "
        line = f"{self._name}: {share}{total:,} rows, {rate:,.0f} rows/s"
        self._out.write(f"\r\x1b[K{line}" if self._is_live else f"{line}\n")
        self._out.flush()

    def end(self) -> None:
        """Clear the progress line."""
        if self._is_live:
            self._out.write("\r\x1b[K")
            self._out.flush()
