"""Shows where in a query an error is."""

from __future__ import annotations

from typing import Final
from unicodedata import east_asian_width

__all__ = ["source_excerpt"]

_SHOWN_CHARS: Final = 100


def source_excerpt(text: str, line: int, column: int) -> str:
    """Return a line of the text with a caret under one character; empty if the position is out of range."""
    lines = text.split("\n")
    if not (1 <= line <= len(lines) and 1 <= column <= len(lines[line - 1]) + 1):
        return ""
    shown = lines[line - 1].rstrip("\r")
    start = max(column - 1 - _SHOWN_CHARS // 2, 0)
    before = shown[start : column - 1]
    # Pad with whitespace of the same display width.
    under = "".join("\t" if char == "\t" else "\u3000" if east_asian_width(char) in "FW" else " " for char in before)
    return f"  {shown[start : start + _SHOWN_CHARS]}\n  {under}^ line {line}, column {column}"
