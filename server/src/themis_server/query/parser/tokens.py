"""The lexer: splits query text into tokens.

A token's kind is a reserved word in upper case (`FOR`), an operator (`<=`; AND and OR are `&&` and `||`), or one of
`name`, `quoted` (a name in backticks), `text` (a string), `number`, `bind`, `collection` and `end`.
"""

from __future__ import annotations

import re
from typing import Final, NamedTuple

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.keywords import RESERVED_WORDS
from themis_server.query.parser.lexer_errors import invalid_character, malformed_number
from themis_server.query.parser.literals import number, radix_number, unescape

# Possessive quantifiers and alternatives with distinct first characters keep matching linear on any input. (Possessive
# groups fail in early releases of Python 3.11.)
TOKEN: Final = re.compile(
    r"""
    [ \t\r\n]*+ (?: (?: //[^\n]*+ | /\*[^*]*+\*++(?:[^/*][^*]*+\*++)*/ ) [ \t\r\n]*+ )*
    (?: (?P<name> [A-Za-z][A-Za-z0-9_]*+ | (?:\$|_++)[A-Za-z][A-Za-z0-9_]*+ )
      | (?P<operator> [-+*%()\[\]{},?] | \.(?![.0-9]) | \.\.\.? | [=!]~ | [=!<>]=? | ::? | && | \|\| | /(?!\*) )
      | (?P<text> "[^"\\]*+(?:\\.[^"\\]*+)*" | '[^'\\]*+(?:\\.[^'\\]*+)*' )
      | (?P<number> (?: (?:0|[1-9][0-9]*+)(?:\.[0-9]++)? | \.[0-9]++ ) (?:[eE][-+]?[0-9]++)?
                    (?! [A-Za-z0-9_] | \.(?!\.) ) )
      | (?P<bind> @_*+[A-Za-z0-9][A-Za-z0-9_]*+ )
      | (?P<collection> @@_*+[A-Za-z0-9][A-Za-z0-9_]*+ )
      | (?P<quoted> `[^`\\]*+(?:\\.[^`\\]*+)*` | ´[^´\\]*+(?:\\.[^´\\]*+)*´ )
      | (?P<radix> 0 (?: [xX][0-9A-Fa-f]++ | [bB][01]++ ) (?! [A-Za-z0-9_] | \.(?!\.) ) )
      | (?P<malformed> \.?[0-9][A-Za-z0-9_.]*+ )
      | (?P<end> \Z )
      | (?P<unreadable> . )
    )
    """,
    re.VERBOSE | re.DOTALL,
)

_KINDS: Final = {word: word for word in RESERVED_WORDS} | {"AND": "&&", "OR": "||"}


class Tokens(NamedTuple):
    """The tokens of a query as parallel lists; the last token is always `end`."""

    kinds: list[str]
    values: list[str | int | float]
    """The value of each string, number and name; for other tokens, their source text."""
    offsets: list[int]
    """The offset of each token; `end` is directly after the last one."""


def tokenize(text: str, *, is_script: bool = False) -> Tokens:
    """Split a query into tokens. In a script, a semicolon is an operator.

    Raises:
        QueryError: the query is empty or contains an invalid token.
    """
    kinds: list[str] = []
    values: list[str | int | float] = []
    offsets: list[int] = []
    for match in TOKEN.finditer(text):
        group = match.lastgroup
        word = match[match.lastindex or 0]
        at = match.end() - len(word)
        value: str | int | float = word
        if group == "name":
            kind = _KINDS.get(word.upper(), group)
        elif group == "operator" or (is_script and word == ";"):
            kind = word
        elif group == "text" or group == "quoted":
            kind, value = group, unescape(word[1:-1], at + 1)
        elif group == "number":
            kind, value = group, number(word)
        elif group == "bind":
            kind, value = group, word[1:]
        elif group == "collection":
            kind, value = group, word[2:]
        elif group == "radix":
            kind, value = "number", radix_number(word, at)
        elif group == "end" or (word == ";" and _ends_at(text, at)):
            offsets.append(match.start())
            break
        else:
            raise malformed_number(word, at) if group == "malformed" else invalid_character(text, at)
        kinds.append(kind)
        values.append(value)
        offsets.append(at)
    if not kinds:
        raise QueryError(Number.EMPTY, "the query is empty", 0)
    kinds.append("end")
    values.append("")
    return Tokens(kinds, values, offsets)


def _ends_at(text: str, at: int) -> bool:
    """Whether nothing but semicolons, blanks and comments follows."""
    return all(match.lastgroup == "end" or match["unreadable"] == ";" for match in TOKEN.finditer(text, at))
