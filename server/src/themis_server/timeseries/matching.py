"""Prometheus-style label matchers, which select series by their tags."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Final, Literal

import re2

Operator = Literal["=", "!=", "=~", "!~"]

_LENGTH_MAX: Final = 10_000
_CHEAP_CHARACTERS_MAX: Final = 1000


class InvalidMatcher(ValueError):
    """A matcher is invalid."""


@dataclass(frozen=True, slots=True)
class Matcher:
    """A condition on one tag; a missing tag is treated as the empty string."""

    tag: str
    operator: Operator
    value: str
    """For =~ and !~, a regular expression that must match the whole value."""


def compile_matchers(matchers: Sequence[Matcher]) -> Callable[[Mapping[str, str]], bool]:
    """Compile matchers into a predicate over tags that requires all of them.

    Regular expressions use RE2, which matches in linear time.

    Raises:
        InvalidMatcher: a regular expression is invalid.
    """
    checks = [(matcher.tag, _check(matcher)) for matcher in matchers]
    return lambda tags: all(check(tags.get(tag, "")) for tag, check in checks)


def is_cheap(matchers: Sequence[Matcher]) -> bool:
    """Whether they compile quickly. With a count and a Unicode class, ten characters take a tenth of a second."""
    patterns = "|".join([matcher.value for matcher in matchers if "~" in matcher.operator])
    return (
        len(patterns) + len(matchers) <= _CHEAP_CHARACTERS_MAX and "{" not in patterns and "\\p" not in patterns.lower()
    )


def match_all(matchers: Sequence[Matcher], series: Sequence[Mapping[str, str]]) -> list[bool]:
    """Return whether the tags of each series satisfy the matchers; raises `InvalidMatcher`."""
    return list(map(compile_matchers(matchers), series))


def _check(matcher: Matcher) -> Callable[[str], bool]:
    wanted = matcher.value
    if matcher.operator == "=":
        return lambda value: value == wanted
    if matcher.operator == "!=":
        return lambda value: value != wanted
    if len(wanted) > _LENGTH_MAX:
        raise InvalidMatcher(f"the regular expression has more than {_LENGTH_MAX} characters")
    options = re2.Options()
    options.dot_nl = True  # as in Prometheus 3
    options.never_capture = True
    options.log_errors = False
    try:
        pattern = re2.compile(wanted, options)
    except re2.error as error:
        reason = error.args[0].decode(errors="replace")[:200]
        raise InvalidMatcher(f"{wanted[:64]!r} is not a valid RE2 regular expression: {reason}") from None
    negative = matcher.operator == "!~"
    return cache(lambda value: (pattern.fullmatch(value) is None) == negative)
