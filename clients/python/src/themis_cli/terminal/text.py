"""Terminal text utilities: display width, truncation and escaping of control characters."""

from __future__ import annotations

import re
from typing import Final

from rich.cells import cell_len, set_cell_size

__all__ = ["escape_controls", "truncate", "width"]

# Control characters can move the cursor or change colors and the title; bidirectional overrides can disguise text; some
# programs treat the two Unicode separators as line breaks. Lone surrogates cannot be encoded as UTF-8.
_UNSAFE: Final = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")
_SHORT: Final = {"\n": "\\n", "\r": "\\r", "\t": "\\t"}


def escape_controls(text: str, *, keep: str = "") -> str:
    """Replace control characters, except those in `keep`, with JSON escapes."""
    return _UNSAFE.sub(lambda found: found[0] if found[0] in keep else _escaped(found[0]), text)


def _escaped(char: str) -> str:
    return _SHORT.get(char) or f"\\u{ord(char):04x}"


def width(text: str) -> int:
    """Return the display width of escaped text, in columns."""
    return len(text) if text.isascii() else cell_len(text)


def truncate(text: str, columns: int) -> str:
    """Truncate escaped text to a display width, with an ellipsis."""
    return text if width(text) <= columns else f"{set_cell_size(text, columns - 1).rstrip()}…"
