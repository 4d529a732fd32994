"""What to say of characters that are no token: mostly habits from other languages, and what text editors put in."""

from __future__ import annotations

import unicodedata
from typing import Final

from themis_server.query.errors import Number, QueryError

SHOWN_MAX: Final = 40
"""So many characters of a query are repeated in a message."""

_CHARACTERS: Final = {
    '"': 'this text has no end: a " is missing',
    "'": "this text has no end: a ' is missing",
    "`": "this quoted name has no end: a ` is missing",
    "´": "this quoted name has no end: a ´ is missing",
    "/": "this comment has no end: */ is missing",
    "@": "behind @ stands the name of a bind parameter: letters, digits and _",
    ";": "one query is sent at a time: a semicolon may only stand at its end",
    "#": "a comment begins with //",
    "&": "the operator is && or AND; bits are combined by BIT_AND(a, b)",
    "|": "the operator is || or OR; bits are combined by BIT_OR(a, b)",
    "^": "a power is POW(base, exponent); bits are combined by BIT_XOR(a, b)",
    "~": "a regular expression is matched by =~; bits are turned round by BIT_NEGATE(number, bits)",
    "$": "$ begins a name only if a letter follows; a value from outside is a bind parameter: @name",
    "_": "behind the _ at the start of a name stands a letter; other names stand in backticks: `_1`",
    "\\": "a backslash has a meaning only within texts",
}
_QUOTES: Final = "“”„‟«»‘’‚‛"


def unreadable(text: str, at: int) -> QueryError:
    """Say that no token begins with the character at an offset."""
    character = text[at]
    if character in _CHARACTERS:
        detail = _CHARACTERS[character]
    elif character in _QUOTES:
        detail = f"{character} is a typographic quotation mark: texts stand in \" or '"
    elif character.isalpha():
        detail = f"a name with {character} in it stands in backticks: `{_word_around(text, at)}`"
    elif character.isspace() or not character.isprintable():
        detail = f"an invisible character stands here, U+{ord(character):04X}: replace it with a blank"
    else:
        detail = f"{character} means nothing in AQL outside of texts"
    return QueryError(Number.PARSE, detail, at)


def malformed_number(word: str, at: int) -> QueryError:
    """Say what is wrong with something that begins as a number does."""
    shown = shortened(word)
    if word[0] == ".":
        detail = f"{shown} is no number: members of an array are reached by array[0]"
    elif word.endswith(".") and word[:-1].isdigit():
        detail = f"{shown} ends in a point: digits are missing behind it"
    elif word[0] == "0" and word[:2].isdigit():
        detail = f"{shown} begins with a zero: leave that out, or put the whole in quotes if it is a date or a code"
    else:
        detail = f"{shown} is neither a number nor a name: texts stand in quotes, such names in backticks"
    return QueryError(Number.PARSE, detail, at)


def shortened(text: str) -> str:
    """Cut off what is too long for a message."""
    return text if len(text) <= SHOWN_MAX else f"{text[:SHOWN_MAX]}..."


def _word_around(text: str, at: int) -> str:
    start, end = at, at
    while start and at - start < SHOWN_MAX and _is_of_word(text[start - 1]):
        start -= 1
    while end < len(text) and end - at < SHOWN_MAX and _is_of_word(text[end]):
        end += 1
    return text[start:end]


def _is_of_word(character: str) -> bool:
    return character.isalnum() or character == "_" or unicodedata.combining(character) > 0
