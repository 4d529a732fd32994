"""Translates ICU regular expressions to the syntax of the `regex` module.

The two mostly agree. Constructs that differ are rewritten or rejected, since `regex` would read some errors as features
of its own.
"""

from __future__ import annotations

import re
from typing import Final

SIZE_MAX: Final = 50_000
"""The size limit of a regular expression in characters, with counted repetitions expanded."""

_LINE_ENDS: Final = r"\n\x0b\f\r\x85\u2028\u2029"
_ESCAPES: Final = {
    "e": r"\x1b",
    "v": f"[{_LINE_ENDS}]",
    "V": f"[^{_LINE_ENDS}]",
    "z": r"\Z",
    "Z": rf"(?=(?:\r\n|[{_LINE_ENDS}])?\Z)",
    "E": "",
}
"""Escapes that `regex` lacks or interprets differently."""
_SHARED_ESCAPES: Final = frozenset("aAbBdDfGhHnNpPrRsStuUwWxX")
_GROUP: Final = re.compile(r"\?(?:[:=!>]|<[=!]|<[A-Za-z][A-Za-z0-9]*>|[imsxw]*(?:-[imsxw]+)?[:)])")
_REPETITION: Final = re.compile(r"\{(\d+)(?:,\d*)?\}")
_LONG_ESCAPE: Final = re.compile(
    r"x\{([0-9A-Fa-f]{1,6})\}|0([0-7]{1,3})|c(.)|k<([A-Za-z][A-Za-z0-9]*)>|([pPN]\{[^{}]*\})", re.DOTALL
)
_CODE_POINT_MAX: Final = 0x10FFFF


class InvalidRegex(ValueError):
    """The regular expression is invalid; the message gives the reason."""


def from_icu(expression: str) -> str:
    """Translate a regular expression for `regex.V1`.

    Raises:
        InvalidRegex: ICU would reject it, or it is too large.
    """
    return _Translator(expression).read()


class _Translator:
    __slots__ = ("_at", "_has_comments", "_output", "_sizes", "_source")

    def __init__(self, source: str) -> None:
        self._source = source
        self._at = 0
        self._output: list[str] = []
        self._has_comments = False
        """Whether `#` starts a comment, as it does after the flag x."""
        self._sizes = [[0, 0]]
        """Per open group: its size so far, and the size of its last atom, which may be repeated."""

    def read(self) -> str:
        source = self._source
        if len(source) > SIZE_MAX:
            raise InvalidRegex(f"it is longer than {SIZE_MAX:,} characters")
        has_flags = "(?" in source
        while self._at < len(source):
            character = source[self._at]
            self._at += 1
            if character == "\\":
                self._add(self._escape())
            elif character == "[":
                self._add(self._set())
            elif character == "(":
                self._open()
            elif character == ")":
                self._close()
            elif character == "{":
                self._repeat()
            elif character in ".$" or (character == "^" and has_flags):
                # With this flag, line ends are those of ICU, not only \n.
                self._add(f"(?w:{character})")
            elif character in "*+?|^":
                self._output.append(character)
            elif character == "#" and self._has_comments:
                end = source.find("\n", self._at)
                self._at = len(source) if end < 0 else end
            else:
                self._add(character)
        if len(self._sizes) > 1:
            raise InvalidRegex("a parenthesis is not closed")
        return "".join(self._output)

    def _add(self, translated: str, size: int = 1) -> None:
        self._output.append(translated)
        self._grow(size)
        self._sizes[-1][1] = size

    def _grow(self, size: int) -> None:
        self._sizes[-1][0] += size
        if self._sizes[-1][0] > SIZE_MAX:
            raise InvalidRegex(f"it expands to more than {SIZE_MAX:,} characters")

    def _open(self) -> None:
        source, at = self._source, self._at
        if source.startswith("?#", at):
            end = source.find(")", at)
            if end < 0:
                raise InvalidRegex("a comment is not closed")
            self._at = end + 1
            return
        if source.startswith("?", at):
            found = _GROUP.match(source, at)
            if found is None:
                raise InvalidRegex(f"unknown group type (?{source[at + 1 : at + 2]} at position {at - 1}")
            self._at = found.end()
            self._output.append("(" + found[0])
            self._has_comments |= found[0][-1] in ":)" and "x" in found[0].partition("-")[0]
            if found[0].endswith(")"):
                return
        elif source.startswith("*", at):
            raise InvalidRegex(f"nothing to repeat at position {at}")
        else:
            self._output.append("(")
        self._sizes.append([0, 0])

    def _close(self) -> None:
        if len(self._sizes) == 1:
            raise InvalidRegex(f"unmatched closing parenthesis at position {self._at - 1}")
        self._add(")", self._sizes.pop()[0])

    def _repeat(self) -> None:
        found = _REPETITION.match(self._source, self._at - 1)
        if found is None:
            raise InvalidRegex(f"the brace at position {self._at - 1} must be escaped or start a count like {{2,4}}")
        self._at = found.end()
        self._output.append(found[0])
        size, count = self._sizes[-1][1], int(found[1][:9])
        self._grow(size * max(count - 1, 0))
        self._sizes[-1][1] = size * max(count, 1)

    def _set(self) -> str:
        """Read `[...]`, whose opening bracket has been read."""
        source, output = self._source, ["["]
        start = self._at - 1
        for first in "^]":
            if source.startswith(first, self._at):
                output.append("^" if first == "^" else r"\]")
                self._at += 1
        while self._at < len(source):
            character = source[self._at]
            self._at += 1
            if character == "]":
                return "".join(output) + "]"
            if character == "[":
                output.append(self._set())
            elif character == "\\":
                output.append(self._escape())
            else:
                output.append("\\" + character if character in "|~" else character)
        raise InvalidRegex(f"the bracket at position {start} is not closed")

    def _escape(self) -> str:
        """Read what follows a backslash."""
        source, at = self._source, self._at
        if at == len(source):
            raise InvalidRegex("it ends with a backslash")
        character = source[at]
        if character == "Q":
            end = source.find("\\E", at)
            end = len(source) if end < 0 else end
            self._at = end + 2
            return re.escape(source[at + 1 : end])
        found = _LONG_ESCAPE.match(source, at)
        if found is not None:
            self._at = found.end()
            hexadecimal, octal, control, group, named = found.groups()
            if named is not None:
                return "\\" + named
            if group is not None:
                return f"(?P={group})"
            code = int(hexadecimal, 16) if hexadecimal else int(octal, 8) if octal else ord(control) & 0x1F
            if code > _CODE_POINT_MAX:
                raise InvalidRegex(f"invalid code point {code:X}")
            return f"\\U{code:08x}"
        self._at += 1
        if character in _ESCAPES:
            return _ESCAPES[character]
        if character.isascii() and character.isalpha() and character not in _SHARED_ESCAPES:
            raise InvalidRegex(f"unknown escape \\{character} at position {at - 1}")
        return "\\" + character
