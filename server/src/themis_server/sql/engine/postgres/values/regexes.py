"""Translates PostgreSQL's regular expressions for RE2, which DuckDB has, and for Python.

PostgreSQL finds the longest match, and they find the first. Both are the same if a pattern has no choices, which are
alternatives and repeated groups. With choices, Python tries each end of a match.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

from themis_server.sql.engine.postgres.values.errors import Refused, excerpt, require, unsupported

LENGTH_MAX: Final = 10_000

_REPEATS_MAX: Final = 255
_DEPTH_MAX: Final = 50
_CLASSES: Final = {
    "alpha": "A-Za-z",
    "upper": "A-Z",
    "lower": "a-z",
    "digit": "0-9",
    "xdigit": "0-9A-Fa-f",
    "alnum": "0-9A-Za-z",
    "word": "0-9A-Za-z_",
    "space": r"\t-\r ",
    "blank": r"\t ",
    "punct": r"!-/:-@\[-`{-~",
}
_SHORTHANDS: Final = {"d": _CLASSES["digit"], "s": _CLASSES["space"], "w": _CLASSES["word"]}
_CONTROLS: Final = {"t": "\t", "n": "\n", "r": "\r", "f": "\f", "v": "\v"}
_END: Final = "\0"
"""Stands for the end of the text, which each engine spells in its own way. No text holds it."""
_ANCHORS: Final = {"^": r"\A", r"\A": r"\A", "$": _END, r"\Z": _END, r"\y": r"\b"}
_TOKEN: Final = re.compile(r"\[\^?\]?(?:\[:\w+:\]|\\.|[^\]\\])*+\]|\(\?.|\\.|\{\d[^}]*\}?\??|[*+?]\??|.", re.S)
_MEMBER: Final = re.compile(r"\[:(\w+):\]|\\([dsw])|(\\.|.)(?:-(\\.|.))?", re.S)


@dataclass
class _Group:
    opening: str
    branches: list[list[_Piece]] = field(default_factory=lambda: [[]])


@dataclass
class _Piece:
    atom: str | _Group
    repeat: str = ""


class Regex:
    """A pattern with the flags of PostgreSQL's functions."""

    def __init__(self, pattern: str, flags: str) -> None:
        self._shown = f"the regular expression {excerpt(pattern)}"
        require(len(pattern) <= LENGTH_MAX, f"a regular expression of over {LENGTH_MAX} characters", "split it")
        if pattern.startswith("(?i)"):
            pattern, flags = pattern[4:], f"{flags}i"
        if unknown := set(flags) - set("bceimnpqstwx"):
            raise Refused(f'invalid regular expression option: "{min(unknown)}"', "22023")
        require(set(flags) <= set("cist") and not pattern.startswith("***"), f"{self._shown} with these options")
        self._mode = "(?si)" if flags.rfind("i") > flags.rfind("c") else "(?s)"
        self._root = _parse(pattern)
        self.re2 = self._spelled(r"\z")
        self._variants: dict[tuple[str, bool], re.Pattern[str]] = {}
        self._first = self._variant(r"\Z", False)
        self.groups = self._first.groups
        pieces = [piece for piece, _ in _pieces(self._root)]
        self._has_choices = len(self._root.branches) > 1 or any(map(_is_choice, pieces))
        self._laziness = {len(one.repeat) > 1 and one.repeat[-1] == "?" for one in pieces if one.repeat}
        self.is_plain = not self._has_choices and len(self._laziness) < 2
        """Whether the first match is PostgreSQL's."""
        self.can_be_empty = all(one.repeat[:2] in ("*", "?", "*?", "??", "{0") or not _is_solid(one) for one in pieces)

    def _spelled(self, end: str, *, is_reversed: bool = False) -> str:
        return self._mode + _spelled(self._root, is_reversed).replace(_END, end)

    def is_in(self, text: str) -> bool:
        """Tell whether a text has a match."""
        return self._first.search(text) is not None

    def matches(self, text: str, start: int = 0, *, with_groups: bool = False) -> Iterator[re.Match[str]]:
        """Yield the matches that do not overlap."""
        if not self.is_plain:
            self._require_decidable(with_groups=with_groups and self.groups > 0)
        while start <= len(text) and (found := self._first.search(text, start)):
            if not self.is_plain:
                found = self._longest(found, with_groups=with_groups)
            yield found
            start = found.end() + (found.end() == found.start())

    def _require_decidable(self, *, with_groups: bool) -> None:
        is_decidable = True not in self._laziness and r"\b" not in self.re2
        for piece, parents in _pieces(self._root) if with_groups else ():
            is_repeated = piece.repeat not in ("", "?") and isinstance(piece.atom, _Group)
            is_decidable &= not (_is_choice(piece) and parents) and not (is_repeated and _captures(piece))
        require(is_decidable, f"extracting with {self._shown}", "use no lazy repeats, or no nested choices")

    def _longest(self, first: re.Match[str], *, with_groups: bool) -> re.Match[str]:
        text, start = first.string, first.start()
        for end in range(len(text), first.end() - 1, -1):
            anchor = r"\Z" if end == len(text) else "(?!)"
            if found := self._variant(anchor, False).fullmatch(text, start, end):
                other = self._variant(anchor, True).fullmatch(text, start, end) if with_groups else found
                require(
                    other and _captured(other) == _captured(found),
                    f"{self._shown}, whose alternatives overlap,",
                    "part them",
                )
                return found
        return first

    def _variant(self, end: str, is_reversed: bool) -> re.Pattern[str]:
        if (end, is_reversed) not in self._variants:
            spelled = self._spelled(end, is_reversed=is_reversed)
            self._variants[end, is_reversed] = re.compile(spelled.replace(r"\b", r"(?a:\b)"))
        return self._variants[end, is_reversed]


@lru_cache(maxsize=256)
def regex(pattern: str, flags: str = "") -> Regex:
    """Return a pattern, or refuse it."""
    return Regex(pattern, flags)


def _captured(found: re.Match[str]) -> list[tuple[int, int]]:
    """Return where the groups are, whatever their numbers."""
    return sorted([found.span(at) for at in range(found.re.groups + 1)])


def _invalid(reason: str) -> Refused:
    return Refused(f"invalid regular expression: {reason}", "2201B")


def _parse(pattern: str) -> _Group:
    groups = [_Group("(?:")]
    for token in _with_word_edges(_TOKEN.findall(pattern)):
        branch = groups[-1].branches[-1]
        if token in ("(", "(?:"):
            require(len(groups) < _DEPTH_MAX, f"a regular expression with over {_DEPTH_MAX} nested groups")
            groups.append(_Group(token))
            branch.append(_Piece(groups[-1]))
        elif token == ")":
            if len(groups) == 1:
                raise _invalid("parentheses () not balanced")
            groups.pop()
        elif token == "|":
            groups[-1].branches.append([])
        elif token[0] in "*+?" or (token[0] == "{" and len(token) > 1):
            if not branch or branch[-1].repeat or branch[-1].atom in _ANCHORS.values():
                raise _invalid("quantifier operand invalid")
            branch[-1].repeat = _repeat(token)
        else:
            branch.append(_Piece(_atom(token)))
    if len(groups) > 1:
        raise _invalid("parentheses () not balanced")
    return groups[0]


def _with_word_edges(tokens: list[str]) -> Iterator[str]:
    """Beside a letter or a digit, the start or the end of a word is any edge of one."""
    for before, token, after, repeat in zip(
        ["", *tokens], tokens, [*tokens[1:], ""], [*tokens[2:], "", ""], strict=False
    ):
        letter = before if token == r"\M" else after if token == r"\m" and repeat[:1] not in ("*", "?", "{") else ""
        yield r"\y" if letter.isascii() and letter.isalnum() else token


def _repeat(token: str) -> str:
    if token[0] != "{":
        return token
    found = re.fullmatch(r"\{([0-9]{1,3})(,?)([0-9]{0,3})\}(\??)", token)
    if not found or not int(found[1]) <= int(found[3] or _REPEATS_MAX) <= _REPEATS_MAX or (found[3] and not found[2]):
        raise _invalid("invalid repetition count(s)")
    require(found[2] or not found[4], "a lazy repeat with an exact count", "leave out its ?")
    return f"{{{int(found[1])}{found[2]}{found[3] and int(found[3])}}}{found[4]}"


def _atom(token: str) -> str:
    if token in _ANCHORS or token == ".":
        return _ANCHORS.get(token, token)
    if token in ("[", "\\", "[]", "[^]"):
        raise _invalid("invalid escape \\ sequence" if token == "\\" else "brackets [] not balanced")
    require(not token.startswith("(?"), "a lookaround or an option in a regular expression", "use several conditions")
    if token[0] == "[":
        negation = "^" if token[1] == "^" else ""
        require(
            not re.search(r"\[[.=]|\[:[<>]|[^\\]-[^\]]-.*.\]|(\\[dsw]|:\])-[^\]]", token[1:]),
            f"the set {excerpt(token)}",
        )
        return f"[{negation}{''.join(map(_member, _MEMBER.finditer(token[1 + len(negation) : -1])))}]"
    if token[0] == "\\" and (members := _SHORTHANDS.get(token[1].lower())):
        return f"[{'^' if token[1].isupper() else ''}{members}]"
    return _escaped(_character(token))


def _member(found: re.Match[str]) -> str:
    if found[1] or found[2]:
        return require(_CLASSES.get(found[1]) or _SHORTHANDS.get(found[2]), f"the class {found[0]}", "list its members")
    ends = [_character(one) for one in (found[3], found[4]) if one]
    if ends != sorted(ends):
        raise _invalid("invalid character range")
    return "-".join(map(_escaped, ends))


def _character(token: str) -> str:
    if len(token) > 1 and token[1].isalnum() and token[1] not in _CONTROLS:
        raise unsupported(f"the escape {token} in a regular expression", r"use \d, \s, \w, \y or a set in brackets")
    return _CONTROLS.get(token[1], token[1]) if len(token) > 1 else token


def _escaped(character: str) -> str:
    return character if character.isalnum() or not character.isascii() else f"\\x{ord(character):02x}"


def _pieces(group: _Group, parents: int = 0) -> Iterator[tuple[_Piece, int]]:
    """Yield each piece, and how many groups it shares with other pieces."""
    for branch in group.branches:
        for piece in branch:
            yield piece, parents if len(branch) > 1 or parents > 1 else 0
            if isinstance(piece.atom, _Group):
                yield from _pieces(piece.atom, parents + 1)


def _is_choice(piece: _Piece) -> bool:
    return isinstance(piece.atom, _Group) and (len(piece.atom.branches) > 1 or piece.repeat != "")


def _is_solid(piece: _Piece) -> bool:
    return isinstance(piece.atom, str) and piece.atom not in _ANCHORS.values()


def _captures(piece: _Piece) -> bool:
    group = piece.atom
    return isinstance(group, _Group) and (group.opening == "(" or any(_captures(one) for one, _ in _pieces(group)))


def _spelled(group: _Group, is_reversed: bool) -> str:
    branches = [
        "".join(
            [
                (one.atom if isinstance(one.atom, str) else _spelled(one.atom, is_reversed)) + one.repeat
                for one in branch
            ]
        )
        for branch in group.branches
    ]
    return f"{group.opening}{'|'.join(branches[::-1] if is_reversed else branches)})"
