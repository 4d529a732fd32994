"""LIKE patterns and ICU regular expressions, for both functions and operators.

Compiled patterns are cached. No pattern can use unbounded memory; `set_match_timeout` bounds time.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Any, Final, NamedTuple, TypeVar

import regex

from themis_server.query.errors import Number, QueryError
from themis_server.query.values.icu import InvalidRegex, from_icu

_ResultT = TypeVar("_ResultT")

PATTERN_CACHE_SIZE: Final = 256
CACHED_LENGTH_MAX: Final = 1_000
"""Longer patterns are not cached, to bound memory."""
_seconds_max: float | None = 1.0


def set_match_timeout(seconds: float | None) -> None:
    """Set this process's time limit for one regular expression match.

    Use None in a process that can be killed when a query times out: matching is twice as fast without a limit.
    """
    global _seconds_max
    _seconds_max = seconds


# LIKE


def like(text: str, pattern: str, ignores_case: bool = False) -> bool:
    r"""Whether a pattern matches a whole string: `%` is any string, `_` any character, `\%` and `\_` are literal."""
    if len(pattern) > CACHED_LENGTH_MAX:
        return bool(_like_matcher.__wrapped__(pattern, ignores_case)(text))
    return bool(_like_matcher(pattern, ignores_case)(text))


@lru_cache(PATTERN_CACHE_SIZE)
def _like_matcher(pattern: str, ignores_case: bool) -> Callable[[str], object]:
    """Compile a LIKE pattern to a predicate, using a `str` method where one suffices."""
    pieces = [[""]]
    """The literals of the pattern, split at `%` and then at `_`."""
    at = 0
    while at < len(pattern):
        character = pattern[at]
        if character == "\\" and pattern[at + 1 : at + 2] in ("%", "_", "\\"):
            at += 1
            pieces[-1][-1] += pattern[at]
        elif character == "%":
            pieces.append([""])
        elif character == "_":
            pieces[-1].append("")
        else:
            pieces[-1][-1] += character
        at += 1
    if not ignores_case and all(len(piece) == 1 for piece in pieces):
        match [piece[0] for piece in pieces]:
            case [whole]:
                return lambda text: text == whole
            case ["", ""]:
                return lambda text: True
            case [start, ""]:
                return lambda text: text.startswith(start)
            case ["", end]:
                return lambda text: text.endswith(end)
            case ["", part, ""]:
                return lambda text: part in text
    first, *others = [".".join(map(re.escape, piece)) for piece in pieces]
    source = first
    if others:
        # The leftmost match of a piece is always good enough, so no backtracking is needed.
        source += "".join(f"(?>.*?{piece})" for piece in others[:-1]) + f".*{others[-1]}"
    return re.compile(source + r"\Z", re.DOTALL | re.IGNORECASE if ignores_case else re.DOTALL).match


# Regular expressions


class InvalidPattern(NamedTuple):
    """The reason why a regular expression is invalid."""

    reason: str


def compile_regex(expression: str, ignores_case: bool = False) -> regex.Pattern[str] | InvalidPattern:
    """Return the compiled regular expression, or the reason why it is invalid."""
    if len(expression) > CACHED_LENGTH_MAX:
        return _compile_regex.__wrapped__(expression, ignores_case)
    return _compile_regex(expression, ignores_case)


@lru_cache(PATTERN_CACHE_SIZE)
def _compile_regex(expression: str, ignores_case: bool) -> regex.Pattern[str] | InvalidPattern:
    try:
        return regex.compile(from_icu(expression), regex.V1 | regex.IGNORECASE if ignores_case else regex.V1)
    except InvalidRegex as problem:
        return InvalidPattern(str(problem))
    except regex.error as problem:
        return InvalidPattern(str(problem).partition(" at position ")[0])
    except RecursionError:
        return InvalidPattern("its groups are nested too deeply")


def is_found(expression: regex.Pattern[str], text: str) -> bool:
    """Whether a regular expression matches anywhere in a string; raises as `call_with_timeout` does."""
    if _seconds_max is None:
        return expression.search(text) is not None
    return call_with_timeout(expression.search, text) is not None


def call_with_timeout(method: Callable[..., _ResultT], *arguments: Any) -> _ResultT:
    """Call a method of a compiled regular expression under the match timeout.

    Raises:
        QueryError: the timeout was exceeded.
    """
    if _seconds_max is None:
        return method(*arguments)
    try:
        return method(*arguments, timeout=_seconds_max)
    except TimeoutError:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"a regular expression took more than {_seconds_max:g} s on one string; "
            "simplify it, especially nested repetitions",
        ) from None
