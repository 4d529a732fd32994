"""String operations that enforce `CHARACTERS_MAX`, so that one call cannot exhaust memory."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import islice
from typing import Final

from themis_server.query.errors import Number, QueryError

CHARACTERS_MAX: Final = 16 << 20
_UNCHECKED_JOIN_MAX: Final = 8
"""Up to this many strings are joined first and checked afterwards."""
_CACHED_LENGTH_MAX: Final = 1_000
"""Patterns for longer strings are not cached, to bound memory."""


def check_length(function: str, characters: int) -> None:
    """Raise `QueryError` if a string would have more than `CHARACTERS_MAX` characters."""
    if characters > CHARACTERS_MAX:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"{function}: the string would have {characters:,} characters (limit {CHARACTERS_MAX:,})",
        )


def join_checked(function: str, separator: str, texts: Sequence[str]) -> str:
    """Join strings with a separator; raises `QueryError` if the result is too long."""
    if len(texts) > _UNCHECKED_JOIN_MAX:
        check_length(function, sum(map(len, texts)) + len(separator) * (len(texts) - 1))
    result = separator.join(texts)
    if len(result) > CHARACTERS_MAX:
        check_length(function, len(result))
    return result


def checked_concatenation(text: str) -> str:
    """Return the result of a CONCAT of a few strings; raises `QueryError` if it is too long."""
    if len(text) > CHARACTERS_MAX:
        check_length("CONCAT", len(text))
    return text


def replace_checked(function: str, text: str, search: str, replacement: str, limit: int | None = None) -> str:
    """Replace at most `limit` occurrences of a string; raises `QueryError` if the result is too long."""
    occurrences = len(text) // len(search)
    growth = len(replacement) - len(search)
    if len(text) + growth * occurrences > CHARACTERS_MAX:
        occurrences = text.count(search)
        check_length(function, len(text) + growth * (occurrences if limit is None else min(limit, occurrences)))
    return text.replace(search, replacement, -1 if limit is None else min(limit, occurrences))


def replace_many(function: str, text: str, replacements: Mapping[str, str], limit: int | None = None) -> str:
    """Replace several strings in one pass; replacements are not rescanned.

    Args:
        function: the function to name in an error.
        text: the string to search.
        replacements: search string to replacement; of two that match at one position, the first wins.
        limit: the maximum number of replacements.

    Raises:
        QueryError: the result would be too long.
    """
    if limit == 0:
        return text
    pattern = any_of(tuple(replacements))
    occurrences = len(text) // min(map(len, replacements))
    if len(text) + occurrences * max(map(len, replacements.values())) > CHARACTERS_MAX:
        found = [match[0] for match in islice(pattern.finditer(text), limit)]
        check_length(function, len(text) + sum([len(replacements[search]) - len(search) for search in found]))
    return pattern.sub(lambda match: replacements[match[0]], text, min(limit or 0, occurrences))


def any_of(texts: tuple[str, ...]) -> re.Pattern[str]:
    """Return a pattern that matches any of `texts`, preferring earlier ones."""
    return (_any_of if sum(map(len, texts)) <= _CACHED_LENGTH_MAX else _any_of.__wrapped__)(texts)


@lru_cache(256)
def _any_of(texts: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(map(re.escape, texts)))
