"""What people see of an import: what a file becomes, how far it is, and what came of it."""

from __future__ import annotations

import json
import shutil
import sys
import time
from collections.abc import Callable
from typing import Any, Final, TextIO

from themis.files.loading import Counts
from themis.files.piece import Member, Rows
from themis.shell.layout import table
from themis.shell.text import visible

__all__ = ["Progress", "plan", "summary"]

_REDRAW_S: Final = 0.2
_PLAIN_LINE_S: Final = 5.0
_EXAMPLE_CHARS: Final = 40


def plan(name: str, rows: Rows) -> str:
    """What a file becomes: each member with its type and three examples, and what is left out."""
    columns = shutil.get_terminal_size((120, 24)).columns
    lines = [f"{name}: {_head(rows)}"]
    if rows.members:
        cells = [[member.name, member.type, _examples(member)] for member in rows.members]
        lines += ["", *table(["member", "type", "examples"], cells, columns)]
    notes = [f"{member.name}: {note}" for member in rows.members for note in member.notes]
    return "\n".join([*lines, *([""] if notes or rows.notes else []), *map(visible, notes), *_left_out(rows)])


def _head(rows: Rows) -> str:
    return rows.about if rows.count is None else f"{rows.about}, {rows.count:,} rows"


def _left_out(rows: Rows) -> list[str]:
    return [visible(f"Left out: {note}" if note.startswith("row ") else note) for note in rows.notes]


def _examples(member: Member) -> str:
    """Values, with how they are written where that is something else."""
    found: list[str] = []
    for text, value in member.examples:
        stored = value if isinstance(value, str) else json.dumps(value, ensure_ascii=False)
        shown = stored if _is_same(text, value) else f"{text} → {stored}"
        found.append(shown if len(shown) <= _EXAMPLE_CHARS else f"{shown[:_EXAMPLE_CHARS]}…")
    return " · ".join(found)


def _is_same(text: str, value: Any) -> bool:
    """Whether a value is written as anybody would write it."""
    try:
        return text == value or (not isinstance(value, str) and json.loads(text) == value)
    except ValueError:
        return False


def summary(name: str, counts: Counts, took_s: float) -> str:
    """What became of the rows of a file, in one line."""
    parts = [f"{counts.written:,} stored"]
    if counts.unchanged:
        parts.append(f"{counts.unchanged:,} were there already")
    if counts.skipped:
        parts.append(f"{counts.skipped:,} skipped, for their keys were taken")
    if counts.rejected:
        parts.append(f"{counts.rejected:,} rejected")
    return f"{name}: {counts.total():,} rows in {took_s:.1f} s: {', '.join(parts)}"


class Progress:
    """A line that tells how far a file is: drawn anew at a terminal, else written every few seconds."""

    def __init__(self, name: str, share: Callable[[], float] | None, out: TextIO | None = None) -> None:
        self._out: Any = out or sys.stderr
        self._is_live = self._out.isatty()
        self._name, self._share = name, share
        self._begun = self._drawn = time.monotonic()
        self._before: int | None = None

    def __call__(self, total: int) -> None:
        """Tell that so many rows are done, if it is time to."""
        now = time.monotonic()
        if self._before is None:
            self._before = total  # of an import that broke off
        if now - self._drawn < (_REDRAW_S if self._is_live else _PLAIN_LINE_S):
            return
        self._drawn = now
        rate = (total - self._before) / (now - self._begun)
        share = "" if self._share is None else f"{self._share():.0%}, "
        line = f"{self._name}: {share}{total:,} rows, {rate:,.0f} a second"
        self._out.write(f"\r\x1b[K{line}" if self._is_live else f"{line}\n")
        self._out.flush()

    def end(self) -> None:
        """Leave an empty line to others."""
        if self._is_live:
            self._out.write("\r\x1b[K")
            self._out.flush()
