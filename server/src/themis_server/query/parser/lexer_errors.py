"""Builds errors for characters that start no token: mostly habits from other languages, or inserted by editors."""

from __future__ import annotations

import unicodedata
from typing import Final

from themis_server.query.errors import Number, QueryError

EXCERPT_MAX: Final = 40
"""The most characters of the query that a message quotes."""

_CHARACTERS: Final = {
    '"': 'unterminated string: the closing " is missing',
    "'": "unterminated string: the closing ' is missing",
    "`": "unterminated quoted name: the closing ` is missing",
    "´": "unterminated quoted name: the closing ´ is missing",
    "/": "unterminated comment: */ is missing",
    "@": "@ must be followed by a bind parameter name of letters, digits and _",
    ";": "send one query at a time: a semicolon is allowed only at the end, or between the statements of a script",
    "#": "comments start with //",
    "&": "use && or AND; for bits, use BIT_AND(a, b)",
    "|": "use || or OR; for bits, use BIT_OR(a, b)",
    "^": "use POW(base, exponent); for bits, use BIT_XOR(a, b)",
    "~": "use =~ to match a regular expression; for bits, use BIT_NEGATE(number, bits)",
    "$": "a leading $ must be followed by a letter; bind parameters are written @name",
    "_": "a leading _ must be followed by a letter; quote other names in backticks: `_1`",
    "\\": "a backslash is allowed only inside strings",
}
_QUOTES: Final = "“”„‟«»‘’‚‛"


def invalid_character(text: str, at: int) -> QueryError:
    """Return the error for a character that starts no token."""
    character = text[at]
    if character in _CHARACTERS:
        detail = _CHARACTERS[character]
    elif character in _QUOTES:
        detail = f"{character} is a typographic quotation mark: quote strings with \" or '"
    elif character.isalpha():
        detail = f"a name containing {character} must be in backticks: `{_word_around(text, at)}`"
    elif character.isspace() or not character.isprintable():
        detail = f"invisible character U+{ord(character):04X}: replace it with a space"
    else:
        detail = f"{character} is allowed only inside strings"
    return QueryError(Number.PARSE, detail, at)


def malformed_number(word: str, at: int) -> QueryError:
    """Return the error for a malformed number."""
    excerpt = truncate(word)
    if word[0] == ".":
        detail = f"{excerpt} is not a number: access array elements with array[0]"
    elif word.endswith(".") and word[:-1].isdigit():
        detail = f"{excerpt} has no digits after the decimal point"
    elif word[0] == "0" and word[:2].isdigit():
        detail = f"{excerpt} has a leading zero: remove it, or put the value in quotes if it is a date or a code"
    else:
        detail = f"{excerpt} is neither a number nor a name: put a string in quotes, or a name in backticks"
    return QueryError(Number.PARSE, detail, at)


def truncate(text: str) -> str:
    """Truncate text for a message."""
    return text if len(text) <= EXCERPT_MAX else f"{text[:EXCERPT_MAX]}..."


def _word_around(text: str, at: int) -> str:
    start, end = at, at
    while start and at - start < EXCERPT_MAX and _is_word_character(text[start - 1]):
        start -= 1
    while end < len(text) and end - at < EXCERPT_MAX and _is_word_character(text[end]):
        end += 1
    return text[start:end]


def _is_word_character(character: str) -> bool:
    return character.isalnum() or character == "_" or unicodedata.combining(character) > 0
