"""The regular expressions of the API, in words for error messages. One definition for the server and the SDKs."""

from __future__ import annotations

from typing import Final

__all__ = ["USER_NAME", "rule_of"]

USER_NAME: Final = "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}([A-Za-z0-9_.+'-]{0,63}@[A-Za-z0-9.-]{1,127})?"

_RULES: Final = {
    "[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}": "1 to 63 letters, digits, _ . and -, the first not one of . and -",
    USER_NAME: "an e-mail address, or 1 to 63 letters, digits, _ . and -, the first not . or -",
    "[A-Za-z0-9_][A-Za-z0-9._-]*": "letters, digits, _ . and -, the first not one of . and -",
    "[A-Za-z0-9._-]+": "letters, digits, _ . and - only",
    "[A-Za-z0-9_=-]+": "letters, digits, _ = and - only",
    "[a-z][a-z0-9_]{0,63}": "1 to 64 lower-case letters, digits and _, the first a letter",
    "[!-~]+": "visible ASCII characters only",
    "[0-9a-f]{16}": "16 hexadecimal digits in lower case",
    "[0-9a-f]{32}": "32 hexadecimal digits in lower case",
    "[0-9a-f]{1,64}": "1 to 64 hexadecimal digits in lower case",
    "[1-9][0-9]{0,4}[mhd]": "a number of minutes, hours or days, such as 15m, 6h or 7d",
    "(day|month|year)-first": "day-first, month-first or year-first",
    "[.,]": "a point or a comma",
    r"[,;|\t]": "a comma, a semicolon, a bar or a tab",
    r"(\*|[A-Za-z0-9_][A-Za-z0-9_.-]{0,62})": "the name of a namespace, or * for all",
    "all": "the word all",
    "[^,]+(,[^,]+)*": "names separated by commas",
}


def rule_of(pattern: str) -> str:
    """What a pattern allows, as the end of "it must be ..."; the pattern may have the anchors of any dialect."""
    bare = pattern.removeprefix("^").removesuffix("$").removesuffix(r"\Z")
    return _RULES.get(bare, f"of the form {pattern}")
