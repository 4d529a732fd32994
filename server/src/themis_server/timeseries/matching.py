"""Which series are meant: conditions on tags, as Prometheus has them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Final, Literal

import re2

Operator = Literal["=", "!=", "=~", "!~"]

_LENGTH_MAX: Final = 10_000


class BadMatcher(ValueError):
    """A condition that cannot be checked; the text says why."""


@dataclass(frozen=True, slots=True)
class Matcher:
    """One condition; a tag that a series does not have is the empty text."""

    tag: str
    operator: Operator
    value: str
    """For =~ and !~ a regular expression that the whole tag has to fit."""


def matching(matchers: Sequence[Matcher]) -> Callable[[Mapping[str, str]], bool]:
    """Return what tells whether tags fit all conditions.

    Regular expressions are RE2's, which match in linear time.

    Raises:
        BadMatcher: a regular expression is none.
    """
    checks = [(matcher.tag, _check(matcher)) for matcher in matchers]
    return lambda tags: all(check(tags.get(tag, "")) for tag, check in checks)


def _check(matcher: Matcher) -> Callable[[str], bool]:
    wanted = matcher.value
    if matcher.operator == "=":
        return lambda value: value == wanted
    if matcher.operator == "!=":
        return lambda value: value != wanted
    if len(wanted) > _LENGTH_MAX:
        raise BadMatcher(f"the regular expression has more than {_LENGTH_MAX} characters")
    options = re2.Options()
    options.dot_nl = True  # as in Prometheus 3
    options.never_capture = True
    options.log_errors = False
    try:
        pattern = re2.compile(wanted, options)
    except re2.error as error:
        reason = error.args[0].decode(errors="replace")[:200]
        raise BadMatcher(f"{wanted[:64]!r} is no regular expression of RE2: {reason}") from None
    negative = matcher.operator == "!~"
    return cache(lambda value: (pattern.fullmatch(value) is None) == negative)
