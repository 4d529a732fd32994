"""Console output of an import: the dry-run preview and the summary."""

from __future__ import annotations

import json
import shutil
from typing import Any, Final

from themis_cli.files.loading import ImportCounts
from themis_cli.files.reader import ColumnPreview, RowReader
from themis_cli.files.timestamps import preview_stored
from themis_cli.terminal.table import format_table
from themis_cli.terminal.text import escape_controls

__all__ = ["format_preview", "format_summary"]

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
