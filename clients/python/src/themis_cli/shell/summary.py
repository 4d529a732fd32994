"""The footer printed after a query's rows: warnings, row count and elapsed time."""

from __future__ import annotations

from themis_cli.shell.cursor import QueryCursor
from themis_cli.terminal.text import escape_controls

__all__ = ["format_elapsed", "format_row_count", "format_summary", "format_warnings"]


def format_summary(cursor: QueryCursor) -> str:
    """Format the complete footer."""
    written = cursor.stats.writes_executed if cursor.stats is not None else 0
    parts = [format_row_count(cursor)] if cursor.consumed or not written else []
    parts += [f"{written:,} written"] if written else []
    return "\n".join([*format_warnings(cursor), f"{', '.join(parts)}, {format_elapsed(cursor)}"])


def format_warnings(cursor: QueryCursor) -> list[str]:
    """Format the query's warnings, one per line."""
    return [escape_controls(f"Warning: {warning}") for warning in cursor.warnings]


def format_row_count(cursor: QueryCursor) -> str:
    """Format the number of rows consumed."""
    return "1 row" if cursor.consumed == 1 else f"{cursor.consumed:,} rows"


def format_elapsed(cursor: QueryCursor) -> str:
    """Format the time spent waiting for rows, in milliseconds up to a minute."""
    waited_s = cursor.waited_s
    return f"{waited_s * 1000:.0f} ms" if waited_s < 60 else f"{waited_s:.1f} s"
