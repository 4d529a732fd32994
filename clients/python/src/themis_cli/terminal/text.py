"""Terminal text utilities: display width, truncation, padding and escaping of control characters."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from typing import Final
from unicodedata import combining, east_asian_width

__all__ = ["escape_controls", "pad", "truncate", "width"]

# Control characters can move the cursor or change colors and the title; bidirectional overrides can disguise text; some
# programs treat the two Unicode separators as line breaks. Lone surrogates cannot be encoded as UTF-8.
_UNSAFE: Final = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")
_SHORT: Final = {"\n": "\\n", "\r": "\\r", "\t": "\\t"}
_ELLIPSIS: Final = "…"


def _plain_width(text: str) -> int:
    return sum(0 if combining(char) else 2 if east_asian_width(char) in "FW" else 1 for char in text)


def _measures() -> tuple[Callable[[str], int], Callable[[str], Iterable[str]]]:
    """Return the functions that measure display width and split text into graphemes."""
    try:
        from wcwidth import iter_graphemes, wcswidth
    except ImportError:  # without the `shell` extra: correct except for multi-codepoint emoji
        return _plain_width, iter
    return wcswidth, iter_graphemes


_width, _graphemes = _measures()


def escape_controls(text: str, *, keep: str = "") -> str:
    """Replace control characters, except those in `keep`, with JSON escapes."""
    return _UNSAFE.sub(lambda found: found[0] if found[0] in keep else _escaped(found[0]), text)


def _escaped(char: str) -> str:
    return _SHORT.get(char) or f"\\u{ord(char):04x}"


def width(text: str) -> int:
    """Return the display width of escaped text, in columns."""
    if text.isascii():
        return len(text)
    return max(_width(text), 0)


def truncate(text: str, columns: int) -> str:
    """Truncate escaped text to a display width, with an ellipsis."""
    if width(text) <= columns:
        return text
    prefix, available = "", columns - width(_ELLIPSIS)
    for grapheme in _graphemes(text):
        available -= width(grapheme)
        if available < 0:
            break
        prefix += grapheme
    return prefix + _ELLIPSIS


def pad(text: str, columns: int, *, right: bool = False) -> str:
    """Pad escaped text to a display width; `right` aligns it to the right."""
    blanks = " " * (columns - width(text))
    return blanks + text if right else text + blanks
