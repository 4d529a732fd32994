r"""The keys by which strings compare, so that times follow time whatever their spelling.

A time is a valid ISO 8601 date, alone or with `T` or a space and a time of day. That may have any fractional digits,
and `Z` or an offset; without either it is in UTC. Any other string is its own key, and so is every key.

    2026-03-01T21:00+09:00          2026-03-01T12:00:00.000Z
    2026-03-01T12:00:00.000500Z     2026-03-01T12:00:00.000Z\x015      after its whole millisecond, before the next
    2026-03-01T00:00:00.000Z        2026-03-01                         so that dates are their own keys

Index entries hold these keys, so they are a stored format.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from functools import lru_cache
from typing import Any, Final

from themis_native import is_time, time_key, time_text

__all__ = ["FINER", "has_time", "is_time", "key_bounds", "nearby_dates", "time_key", "time_text"]

FINER: Final = "\x01"
"""Precedes the digits beyond milliseconds in a key."""
_DATE_LENGTH: Final = 10
_DAY_MS: Final = 86_400_000
_DAYS: Final = range(-719_528 * _DAY_MS, 2_932_897 * _DAY_MS, _DAY_MS)
"""The years 0 to 9999."""


def has_time(value: Any) -> bool:
    """Whether a value is a time, or has one at any depth."""
    if isinstance(value, list | dict):
        return any(map(has_time, value if isinstance(value, list) else value.values()))
    return is_time(value)


def nearby_dates(prefix: str) -> list[str]:
    """Return prefixes that cover the keys of all times whose text has a prefix; none if no date begins like it."""
    before, first, end, after = _dates_around(prefix[:_DATE_LENGTH])
    return [] if first == end else list(filter(None, [before, prefix[:_DATE_LENGTH], after]))


def key_bounds(text: str) -> tuple[str, str]:
    """Return the least key of the strings from a text on, and the greatest of those up to it.

    Given a key, they likewise bound the text of the strings from that key on, and of those up to it.
    """
    if not "0" <= text < ":":
        return text, text
    before, _, _, after = _dates_around(text[:_DATE_LENGTH])
    return min(text, before or text), max(text, f"{after or '9999'}~")


@lru_cache(1024)
def _dates_around(head: str) -> tuple[str, int, int, str]:
    """Return the last date below a text, the numbers of the days that begin with it, and the first date above those.

    An offset moves a time by less than a day, so no further.
    """
    first, end = [
        search(_DAYS, head, key=lambda day: _date(day)[: len(head)]) for search in (bisect_left, bisect_right)
    ]
    return _date(_DAYS.start + (first - 1) * _DAY_MS), first, end, _date(_DAYS.start + end * _DAY_MS)


def _date(day: int) -> str:
    return (time_text(day) or "")[:_DATE_LENGTH]
