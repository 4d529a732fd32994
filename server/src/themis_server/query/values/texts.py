"""Texts as a query may make them: none is longer than `CHARACTERS_MAX`, so that one call cannot fill the memory."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import islice
from typing import Final

from themis_server.query.errors import Number, QueryError

CHARACTERS_MAX: Final = 16 << 20
_FEW: Final = 8
"""So many texts together are small enough to be looked at afterwards."""
_KEPT_CHARACTERS_MAX: Final = 1_000
"""Patterns for longer texts are compiled at each use: those kept must not fill the memory."""


def check_length(function: str, characters: int) -> None:
    """Refuse to make a text of more than `CHARACTERS_MAX` characters.

    Raises:
        QueryError: it would have more.
    """
    if characters > CHARACTERS_MAX:
        raise QueryError(
            Number.RESOURCE_LIMIT,
            f"{function}: this text would have {characters:,} characters, at most {CHARACTERS_MAX:,} may be",
        )


def joined(function: str, separator: str, texts: Sequence[str]) -> str:
    """Return texts as one, with a separator between them.

    Raises:
        QueryError: it would be too long.
    """
    if len(texts) > _FEW:
        check_length(function, sum(map(len, texts)) + len(separator) * (len(texts) - 1))
    made = separator.join(texts)
    if len(made) > CHARACTERS_MAX:
        check_length(function, len(made))
    return made


def replaced(function: str, text: str, sought: str, put: str, limit: int | None = None) -> str:
    """Return a text with another one in place of one that is looked for, `limit` times at most.

    Raises:
        QueryError: the result would be too long.
    """
    places = len(text) // len(sought)
    growth = len(put) - len(sought)
    if len(text) + growth * places > CHARACTERS_MAX:
        places = text.count(sought)
        check_length(function, len(text) + growth * (places if limit is None else min(limit, places)))
    return text.replace(sought, put, -1 if limit is None else min(limit, places))


def all_replaced(function: str, text: str, replacements: Mapping[str, str], limit: int | None = None) -> str:
    """Return a text with others in place of some, in one pass: what was put in is not looked at again.

    Args:
        function: the function to name in an error.
        text: what to look through.
        replacements: for each text to look for, what comes in its place; of two that begin at the same character the
            first one counts.
        limit: how many places are changed at most.

    Raises:
        QueryError: the result would be too long.
    """
    if limit == 0:
        return text
    pattern = any_of(tuple(replacements))
    places = len(text) // min(map(len, replacements))
    if len(text) + places * max(map(len, replacements.values())) > CHARACTERS_MAX:
        found = [match[0] for match in islice(pattern.finditer(text), limit)]
        check_length(function, len(text) + sum([len(replacements[sought]) - len(sought) for sought in found]))
    return pattern.sub(lambda match: replacements[match[0]], text, min(limit or 0, places))


def any_of(texts: tuple[str, ...]) -> re.Pattern[str]:
    """Return a pattern that matches each of some texts, the first ones first."""
    return (_any_of if sum(map(len, texts)) <= _KEPT_CHARACTERS_MAX else _any_of.__wrapped__)(texts)


@lru_cache(256)
def _any_of(texts: tuple[str, ...]) -> re.Pattern[str]:
    return re.compile("|".join(map(re.escape, texts)))
