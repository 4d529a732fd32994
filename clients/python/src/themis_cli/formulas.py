"""Guards against CSV formula injection by prefixing an apostrophe on export and removing it on import."""

from __future__ import annotations

import re
from typing import Final

__all__ = ["escape_formula", "unescape_formula"]

_FORMULA: Final = re.compile(r"'*[=+\-@\t\r\n＝＋－＠]")
"""Matches the start of a spreadsheet formula, including one that is already escaped."""


def escape_formula(text: str) -> str:
    """Escape a string so that a spreadsheet does not evaluate it."""
    return f"'{text}" if _FORMULA.match(text) else text


def unescape_formula(text: str) -> str:
    """Reverse `escape_formula`."""
    return text[1:] if text.startswith("'") and _FORMULA.match(text) else text
