"""Normalizes a statement for listings: values become `?`; comments, layout and the case of keywords do not count."""

from __future__ import annotations

import re
from typing import Final, NamedTuple

from themis_server.query.parser.keywords import RESERVED_WORDS
from themis_server.query.parser.tokens import TOKEN

_VALUES: Final = ("text", "number", "radix", "bind")
_VALUE: Final = ""
"""The token of any value; `?` is also an operator."""
_OPERAND_ENDS: Final = ("name", "quoted", ")", "]", "}", _VALUE)
_COLLECTION: Final = re.compile(r"`[A-Za-z0-9_.-]+`")


class _Token(NamedTuple):
    kind: str
    text: str
    follows_blank: bool


def normalize(text: str, *, hides_quoted: bool = False) -> tuple[str, list[str]]:
    """Return any text as it is shown, and the tokens that identify it. An array of values counts as one value.

    With `hides_quoted`, so do subscripts and names in quotes, which may be data, except the names of collections.
    """
    out = [_Token("start", "", False)] * 3
    for match in TOKEN.finditer(text):
        kind, word = match.lastgroup or "", match[match.lastindex or 0]
        if word == ";":
            kind = "operator"
        if kind in ("end", "unreadable"):
            break
        follows_blank = len(match[0]) > len(word)
        if kind == "operator" or (kind == "name" and word.upper() in RESERVED_WORDS and out[-1].kind != "."):
            kind = word = word.upper()
        if hides_quoted and kind == "quoted" and not (out[-1].kind in ("IN", "INTO") and _COLLECTION.fullmatch(word)):
            kind = "text"
        if kind in _VALUES or kind in ("TRUE", "FALSE"):
            if out[-1].kind == "-" and out[-2].kind not in _OPERAND_ENDS:
                follows_blank = out.pop().follows_blank
            is_accessor = out[-1].kind == "." or (out[-1].kind == "[" and out[-2].kind in _OPERAND_ENDS)
            kind = "name" if is_accessor and not hides_quoted else _VALUE
        elif kind == ":" and not hides_quoted and out[-1].kind == _VALUE and out[-2].kind in ("{", ","):
            out[-1] = out[-1]._replace(kind="name")
        elif kind == "]" and (start := _array_start(out)) and out[start - 1].kind not in _OPERAND_ENDS:
            kind, follows_blank = _VALUE, out[start].follows_blank
            del out[start:]
        out.append(_Token(kind, word, follows_blank))
    while out[-1].kind == ";":
        out.pop()
    shown = "".join([" " * one.follows_blank + ("?" if one.kind == _VALUE else one.text) for one in out])
    return shown.strip(), [one.kind and one.text for one in out]


def _array_start(tokens: list[_Token]) -> int:
    """Return where the array of values begins that the tokens end with; 0 if there is none."""
    at = len(tokens) - 1
    while tokens[at].kind in (_VALUE, ","):
        at -= 1
    return at if tokens[at].kind == "[" else 0
