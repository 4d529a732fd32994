"""The literal text with which all matches of a pattern begin."""

from __future__ import annotations

import re
import sys
from itertools import accumulate
from typing import Final

_LIKE_LITERAL: Final = re.compile(r"(?:\\[%_\\]|[^%_])*")
_LIKE_ESCAPE: Final = re.compile(r"\\([%_\\])")
_REGEX_LITERAL: Final = re.compile(r"(?:\^|\\A)((?:(?:[^][\\^$.*+?(){}]|\\[ -/:-@[-`{-~])(?![*?{]|\\[QE]))*)")
_REGEX_ESCAPE: Final = re.compile(r"\\(.)")
_OTHER_CASES: Final = {"i": "\u0130\u0131", "k": "\u212a", "s": "\u017f"}
"""The characters beyond ASCII that match an ASCII letter when case is ignored."""


def like_prefix(pattern: str) -> tuple[str, bool]:
    """Return the text before the first wildcard of a LIKE pattern, and whether that is the whole pattern."""
    found = _LIKE_LITERAL.match(pattern)
    assert found is not None
    return _LIKE_ESCAPE.sub(r"\1", found[0]), found.end() == len(pattern)


def regex_prefix(expression: str) -> str:
    """Return the prefix of an anchored regular expression. One with alternatives or flags has none."""
    found = None if "(?" in expression or _has_alternatives(expression) else _REGEX_LITERAL.match(expression)
    return "" if found is None else _REGEX_ESCAPE.sub(r"\1", found[1])


def _has_alternatives(expression: str) -> bool:
    """Whether there may be a `|` outside all groups. Sets and escapes can hide parentheses."""
    if "[" in expression or "\\" in expression:
        return "|" in expression
    depths = accumulate([(character == "(") - (character == ")") for character in expression])
    return ("|", 0) in zip(expression, depths, strict=True)


def case_variants(prefix: str, count_max: int) -> list[str]:
    """Return the spellings of a prefix that LIKE accepts if it ignores case, cut where they become too many."""
    variants = [""]
    for character in prefix:
        cases = {character.lower(), character.upper(), *_OTHER_CASES.get(character.lower(), "")}
        if not character.isascii() or len(variants) * len(cases) > count_max:
            break
        variants = [start + case for start in variants for case in cases]
    return variants


def successor(prefix: str) -> str | None:
    """Return the least string above all strings with a prefix, if there is one."""
    stem = prefix.rstrip(chr(sys.maxunicode))
    return stem[:-1] + chr(ord(stem[-1]) + 1) if stem else None
