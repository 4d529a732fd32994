"""Formats errors for the terminal: what happened, where, and what to do about it."""

from __future__ import annotations

import shutil
from textwrap import wrap
from typing import Final

from themis import ApiError, QueryError, ThemisError, TransportError
from themis_cli.terminal.text import escape_controls, truncate, width

__all__ = ["UsageError", "format_error"]

_INDENT: Final = "  "


class UsageError(Exception):
    """An unknown or misplaced command, or an invalid argument. The message shows the correct usage."""


def format_error(error: ThemisError) -> str:
    """Format an error. A query error includes the offending line, with a caret under the position."""
    columns = shutil.get_terminal_size().columns
    if isinstance(error, TransportError) and error.kind == "connect":
        reason = error.message.partition(f"cannot connect to {error.endpoint}: ")[2] or error.message
        text = f"Cannot connect to {error.endpoint} ({reason}). Check that the node is running, or pass --url."
    elif isinstance(error, ApiError):
        text = f"Error: {error.detail or error.title or error.code}"
    else:
        text = f"Error: {error}"
    lines = wrap(escape_controls(text), columns, break_long_words=False, break_on_hyphens=False)
    if isinstance(error, QueryError):
        lines += _source_excerpt(error, columns)
        if error.writes_executed:
            lines.append(f"Documents written before the failure: {error.writes_executed:,}.")
    return "\n".join([*lines, *map(escape_controls, getattr(error, "__notes__", ()))])


def _source_excerpt(error: QueryError, columns: int) -> list[str]:
    """Return the offending line, shortened to fit, and a caret under the error position."""
    lines = error.query.split("\n")
    if error.line is None or error.column is None or error.line > len(lines):
        return []
    line = lines[error.line - 1]
    before, after = escape_controls(line[: error.column - 1]), escape_controls(line[error.column - 1 :])
    # If the line is too long, keep as much as fits to the left of the caret.
    available = columns - len(_INDENT) - min(width(after), columns // 3)
    if width(before) > available:
        before = "…" + before[-(available - 1) :]
        while width(before) > available:
            before = "…" + before[2:]
    where = f"line {error.line}" if len(lines) > 1 else ""
    return [
        f"{_INDENT}{truncate(before + after, columns - len(_INDENT))}",
        f"{_INDENT}{' ' * width(before)}^ {where}".rstrip(),
    ]
