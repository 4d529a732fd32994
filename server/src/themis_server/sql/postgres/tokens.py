"""Splits SQL into tokens and statements. It accepts any text, and leaves syntax errors to others."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, NamedTuple

_TOKEN: Final = re.compile(
    r"""
      (?P<space>      [ \t\n\r\f\v]+ | --[^\n\r]* )
    | (?P<comment>    /\* )
    | (?P<escaped>    [eE]'(?:[^'\\]|\\.|'')*+' | \$(?P<tag>(?:[^\W\d]\w*)?)\$.*?(?:\$(?P=tag)\$|\Z) )
    | (?P<string>     '(?:[^']|'')*+' )
    | (?P<quoted>     "(?:[^"]|"")*+" )
    | (?P<unclosed>   (?:[eE]?'|").* )
    | (?P<parameter>  \$[0-9]{1,5}(?![0-9]) )
    | (?P<number>     [0-9]+(?:\.[0-9]+)? )
    | (?P<word>       [A-Za-z_\x80-\U0010ffff][A-Za-z0-9_$\x80-\U0010ffff]* )
    | (?P<symbol>     :: | !?~[~*]* | . )
    """,
    re.VERBOSE | re.DOTALL,
)
_COMMENT_MARK: Final = re.compile(r"/\*|\*/")
_ESCAPE: Final = re.compile(
    rb"''|\\(?:([0-7]{1,3})|x([0-9a-fA-F]{1,2})|(u[0-9a-fA-F]{4}|U00[0-9a-fA-F]{6})|(.))", re.DOTALL
)
_CONTROLS: Final = {b"b": b"\b", b"f": b"\f", b"n": b"\n", b"r": b"\r", b"t": b"\t"}
_SCHEMA: Final = re.compile(r'"((?:[^"]|"")*)"|[^\s,]+')


class Token(NamedTuple):
    """A part of a text. Its `kind` is the name of a group in the pattern above."""

    kind: str
    text: str
    start: int

    @property
    def end(self) -> int:
        """The offset after it."""
        return self.start + len(self.text)

    @property
    def key(self) -> str:
        """What to compare with a keyword or a symbol."""
        return self.text.lower()

    @property
    def value(self) -> str:
        """The name or the string that it stands for. Raises `ValueError`."""
        if self.kind == "escaped":
            return _dollar_quoted(self.text) if self.text[0] == "$" else _unescaped(self.text[2:-1])
        if self.kind in ("string", "quoted"):
            return self.text[1:-1].replace(self.text[0] * 2, self.text[0])
        return self.text.encode().lower().decode()  # PostgreSQL folds only ASCII


def _dollar_quoted(text: str) -> str:
    tag = text[: text.index("$", 1) + 1]
    if not (rest := text.removeprefix(tag)).endswith(tag):
        raise ValueError("the string is not closed")
    return rest.removesuffix(tag)


def _unescaped(text: str) -> str:
    def meaning(match: re.Match[bytes]) -> bytes:
        octal, byte, code, other = match.groups()
        if octal or byte:
            return bytes([int(octal, 8) & 255 if octal else int(byte, 16)])
        return chr(int(code[1:], 16)).encode() if code else _CONTROLS.get(other, other or b"'")

    if "\0" in (value := _ESCAPE.sub(meaning, text.encode()).decode()):
        raise ValueError("a string cannot have a zero byte")
    return value


def schemas_of(search_path: str) -> list[str]:
    """Return the names in a value of the setting search_path."""
    return [name for found in _SCHEMA.finditer(search_path) if (name := _schema(found))]


def _schema(found: re.Match[str]) -> str:
    return found[0].lower() if found[1] is None else found[1].replace('""', '"')


def tokens_of(text: str) -> Iterator[Token]:
    """Yield all tokens but spaces and comments."""
    at = 0
    while match := _TOKEN.match(text, at):
        kind, start, at = str(match.lastgroup), at, match.end()
        if kind == "comment":
            if (at := _comment_end(text, at)) < 0:
                yield Token("unclosed", text[start:], start)
                return
        elif kind != "space":
            yield Token(kind, match[0], start)


def _comment_end(text: str, at: int) -> int:
    depth = 1
    for mark in _COMMENT_MARK.finditer(text, at):
        depth += 1 if mark[0] == "/*" else -1
        if not depth:
            return mark.end()
    return -1


def statements_of(text: str) -> list[list[Token]]:
    """Return the tokens of each statement that is not empty."""
    statements: list[list[Token]] = [[]]
    for token in tokens_of(text):
        if token.text == ";":
            statements.append([])
        else:
            statements[-1].append(token)
    return [one for one in statements if one]
