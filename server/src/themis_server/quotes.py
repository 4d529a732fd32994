"""Removes the quotes that env files and pasted text leave around a value."""

from __future__ import annotations

from typing import Final

QUOTES: Final = {**dict.fromkeys('"“”„', '"'), **dict.fromkeys("'‘’‚", "'"), "`": "`"}
"""Matching quote characters; typographic ones come from text pasted from documents."""


def strip_quotes(text: str) -> str:
    """Strip surrounding whitespace and matching pairs of quotes."""
    text = text.strip()
    while len(text) > 1 and text[0] in QUOTES and QUOTES[text[0]] == QUOTES.get(text[-1]):
        text = text[1:-1].strip()
    return text
