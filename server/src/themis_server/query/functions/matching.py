"""String matching.

Regular expressions use ICU syntax. In a query, a backslash must be doubled: `"\\\\d+"` is `\\d+`.
"""

from __future__ import annotations

import re
from typing import Any, Final

from regex import Match, Pattern

from themis_server.query.errors import Number
from themis_server.query.functions.arguments import to_integer, warn_invalid
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values import patterns
from themis_server.query.values.casts import to_bool, to_string
from themis_server.query.values.patterns import InvalidPattern, call_with_timeout, compile_regex, is_found
from themis_server.query.values.strings import CHARACTERS_MAX, check_length

_REFERENCE: Final = re.compile(r"\\(.)|\$(?:(\d+)|\{([A-Za-z][A-Za-z0-9]*)\})", re.DOTALL)


@function("CONTAINS", examples={'CONTAINS("foobarbaz", "bar")': "true", 'CONTAINS("foobarbaz", "bar", true)': "3"})
def contains(run: Run, text: Any, search: Any, returns_index: Any = False) -> Any:
    """Return whether a string contains another or, with `returns_index`, its position (-1 if absent)."""
    text = text if text.__class__ is str else to_string(text)
    search = search if search.__class__ is str else to_string(search)
    return text.find(search) if to_bool(returns_index) else search in text


@function("FIND_FIRST", examples={'FIND_FIRST("foobarbaz", "ba")': "3", 'FIND_FIRST("foobarbaz", "ba", 4)': "6"})
def find_first(run: Run, text: Any, search: Any, start: Any = None, end: Any = None) -> Any:
    """Return the position of the first occurrence of a substring, or -1.

    `start` and `end` are the first and last position to search.
    """
    text, first, stop = _range(text, start, end)
    return -1 if first < 0 else text.find(to_string(search), first, stop)


@function("FIND_LAST", examples={'FIND_LAST("foobarbaz", "ba")': "6", 'FIND_LAST("foobarbaz", "ba", 0, 4)': "3"})
def find_last(run: Run, text: Any, search: Any, start: Any = None, end: Any = None) -> Any:
    """Return the position of the last occurrence of a substring, or -1.

    `start` and `end` are the first and last position to search.
    """
    text, first, stop = _range(text, start, end)
    return -1 if first < 0 else text.rfind(to_string(search), first, stop)


def _range(text: Any, start: Any, end: Any) -> tuple[str, int, int]:
    """Return the string and the range [first, end) to search; `first` is -1 if it is empty."""
    text = text if text.__class__ is str else to_string(text)
    first = to_integer(start)
    if end is None:
        return text, first, len(text)
    stop = to_integer(end) + 1
    return text, first if 0 < stop > first else -1, stop


@function(
    "STARTS_WITH",
    examples={
        'STARTS_WITH("foobar", "foo")': "true",
        'STARTS_WITH("foobar", ["bar", "foo"])': "true",
        'STARTS_WITH("foobar", ["f", "foo", "bar"], 3)': "false",
    },
)
def starts_with(run: Run, text: Any, prefix: Any, matches_min: Any = 1) -> Any:
    """Return whether a string starts with a prefix, or with at least `matches_min` of an array of prefixes."""
    if text.__class__ is str and prefix.__class__ is str:
        return text.startswith(prefix)
    if text.__class__ is not str:
        return warn_invalid(run, "STARTS_WITH", "the first argument must be a string")
    if prefix.__class__ is not list or any(each.__class__ is not str for each in prefix):
        return warn_invalid(run, "STARTS_WITH", "the prefix must be a string or an array of strings")
    return sum(map(text.startswith, prefix)) >= to_integer(matches_min)


@function(
    "LIKE",
    examples={
        'LIKE("carrot", "ca%t")': "true",
        'LIKE("carrot", "ca_t")': "false",
        'LIKE("CART", "ca_t", true)': "true",
    },
)
def like(run: Run, text: Any, pattern: Any, ignores_case: Any = False) -> Any:
    """Return whether a whole string matches a pattern in which `%` is any string and `_` any character.

    A backslash escapes them.
    """
    return patterns.like(
        text if text.__class__ is str else to_string(text),
        pattern if pattern.__class__ is str else to_string(pattern),
        ignores_case is not False and to_bool(ignores_case),
    )


@function(
    "REGEX_TEST",
    examples={
        'REGEX_TEST("the quick brown fox", "the.*fox")': "true",
        'REGEX_TEST("the quick brown fox", "^(quick|slow)")': "false",
        'REGEX_TEST("The fox", "^the", true)': "true",
    },
)
def regex_test(run: Run, text: Any, expression: Any, ignores_case: Any = False) -> Any:
    """Return whether a regular expression matches anywhere in a string."""
    pattern = compile_regex(
        expression if expression.__class__ is str else to_string(expression),
        ignores_case is not False and to_bool(ignores_case),
    )
    if isinstance(pattern, InvalidPattern):
        _warn_invalid_regex(run, "REGEX_TEST", pattern)
        return False
    return is_found(pattern, text if text.__class__ is str else to_string(text))


@function(
    "REGEX_MATCHES",
    examples={
        r'REGEX_MATCHES("jane@example.com", "^(\\w+)@(\\w+)")': '["jane@example", "jane", "example"]',
        'REGEX_MATCHES("jane", "@")': "null",
    },
)
def regex_matches(run: Run, text: Any, expression: Any, ignores_case: Any = False) -> Any:
    """Return the first match of a regular expression, followed by its capture groups; null if there is none."""
    pattern = compile_regex(to_string(expression), to_bool(ignores_case))
    if isinstance(pattern, InvalidPattern):
        return _warn_invalid_regex(run, "REGEX_MATCHES", pattern)
    found = call_with_timeout(pattern.search, to_string(text))
    return None if found is None else [found[0], *[group or "" for group in found.groups()]]


@function(
    "REGEX_SPLIT",
    examples={
        r'REGEX_SPLIT("hypertext language, programming", "[\\s,]+")': '["hypertext", "language", "programming"]',
        'REGEX_SPLIT("Capture the article", "(the)")': '["Capture ", "the", " article"]',
        'REGEX_SPLIT("a1b2c3d", "[0-9]", false, 2)': '["a", "b"]',
    },
)
def regex_split(run: Run, text: Any, expression: Any, ignores_case: Any = False, limit: Any = None) -> Any:
    """Split a string at the matches of a regular expression; capture groups are included in the result.

    `limit` returns only the first parts.
    """
    pattern = compile_regex(to_string(expression), to_bool(ignores_case))
    if isinstance(pattern, InvalidPattern):
        return _warn_invalid_regex(run, "REGEX_SPLIT", pattern)
    count = None if limit is None else to_integer(limit)
    if count is not None and count < 0:
        return warn_invalid(run, "REGEX_SPLIT", f"the limit must not be negative, got {count}")
    return [part or "" for part in call_with_timeout(pattern.split, to_string(text))[:count]]


@function(
    "REGEX_REPLACE",
    examples={
        'REGEX_REPLACE("An Avocado", "a", "_")': '"An Avoc_do"',
        'REGEX_REPLACE("An Avocado", "a", "_", true)': '"_n _voc_do"',
        r'REGEX_REPLACE("Jane Doe", "(\\w+) (\\w+)", "$2, $1")': '"Doe, Jane"',
    },
)
def regex_replace(run: Run, text: Any, expression: Any, replacement: Any, ignores_case: Any = False) -> Any:
    """Replace every match of a regular expression.

    In the replacement, `$1` is the first capture group and `\\\\$` a dollar sign.
    """
    pattern = compile_regex(to_string(expression), to_bool(ignores_case))
    if isinstance(pattern, InvalidPattern):
        return _warn_invalid_regex(run, "REGEX_REPLACE", pattern)
    text, template = to_string(text), to_string(replacement)
    if "$" not in template and "\\" not in template and (len(text) + 1) * len(template) <= CHARACTERS_MAX:
        return call_with_timeout(pattern.sub, template, text)
    return call_with_timeout(pattern.sub, _Replacement(template, pattern), text)


class _Replacement:
    """Expands a replacement template for each match, enforcing the string length limit."""

    __slots__ = ("_characters", "_parts")

    def __init__(self, template: str, expression: Pattern[str]) -> None:
        self._characters = 0
        self._parts: list[str | int] = []
        """Literals and group numbers."""
        at = 0
        for found in _REFERENCE.finditer(template):
            self._parts.append(template[at : found.start()])
            at = found.end()
            escaped, number, name = found.groups()
            if escaped is not None:
                self._parts.append(escaped)
                continue
            # Take the longest digit prefix that names a group; if there is none, the dollar sign is literal.
            while number and int(number) > expression.groups:
                number = number[:-1]
                at -= 1
            group = int(number) if number else expression.groupindex.get(name)
            if group is None:
                at = found.start() + 1
            self._parts.append("$" if group is None else group)
        self._parts.append(template[at:])

    def __call__(self, match: Match[str]) -> str:
        result = "".join([part if isinstance(part, str) else match[part] or "" for part in self._parts])
        self._characters += len(result)
        check_length("REGEX_REPLACE", self._characters)
        return result


def _warn_invalid_regex(run: Run, function: str, expression: InvalidPattern) -> Any:
    return warn_invalid(run, function, f"invalid regular expression: {expression.reason}", Number.INVALID_REGEX)
