"""Fails a comparison that would misorder a decimal, duration or time which is stored as text in another encoding.

The SDKs store decimals and durations as numbers, and times in UTC with a fixed width. `"5.00"`, `"PT9S"` and
`"2026-03-01T21:00:00+09:00"` do not sort among those, and `themis convert` rewrites them. A string of digits alone may
as well be a key or a code, so `comparisons.numeric_strings` handles it.
"""

from __future__ import annotations

import re
from datetime import datetime, timedelta
from typing import Any, Final

from themis_server.query.errors import MisorderedError, Number
from themis_server.schema.durations import duration_seconds

_CHARACTERS_SHOWN: Final = 40
_DECIMAL: Final = re.compile(r"-?\d+(\.\d+|(\.\d+)?E[+-]\d+)", re.ASCII)
_SECOND: Final = r"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)"
_BOUND: Final = re.compile(_SECOND + r"\.(\d{3,9})([Z:\[]?)", re.ASCII)
"""A time as the SDKs and the date functions write it, or with the endings that `filters.instants` gives it."""
_TIME: Final = re.compile(_SECOND + r"(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d|)", re.ASCII)
_SECOND_END: Final = 19
_UTC: Final = ("", "Z", "+00:00", "-00:00")
_OFFSET_MAX: Final = timedelta(hours=14, seconds=1)
_DIGITS_WRITTEN: Final = (3, 9)
_WRITTEN_LENGTHS: Final = (23, 24, 30)
_OTHER_LENGTHS: Final = frozenset(range(_SECOND_END, 36)).difference(_WRITTEN_LENGTHS)
OTHER_TIME_PRODUCTS: Final = frozenset([one * other for one in _WRITTEN_LENGTHS for other in _OTHER_LENGTHS])
"""The products of the lengths of two strings that are worth `reject_misordered_time`."""


def other_time_lengths(bound: Any) -> frozenset[int]:
    """Return the lengths of the strings that `reject_misordered_time` may reject against a bound."""
    return _OTHER_LENGTHS if bound.__class__ is str and _BOUND.fullmatch(bound) else frozenset()


def with_any_offset(low: Any, high: Any) -> tuple[str, str] | None:
    """Return the texts between which the times of a range lie in any zone; None unless its bounds are times."""
    start, end = _shifted(low, -_OFFSET_MAX), _shifted(high, _OFFSET_MAX)
    return (start or "0000", end or "9999:") if start or end else None


def _shifted(bound: Any, by: timedelta) -> str | None:
    try:
        return (datetime.fromisoformat(bound[:_SECOND_END]) + by).isoformat() if other_time_lengths(bound) else None
    except (ValueError, OverflowError):  # no such time
        return None


def reject_text_number(text: str, number: object) -> None:
    """Raise `MisorderedError` if a string that is ordered against a number is a decimal or a duration."""
    if _DECIMAL.fullmatch(text):
        kind, alternative = "decimal", ", or compare its TO_NUMBER()"
    elif duration_seconds(text) is not None:
        kind, alternative = "duration", ""
    else:
        return
    raise MisorderedError(
        Number.INVALID_ARITHMETIC_VALUE,
        f'the {kind} "{text[:_CHARACTERS_SHOWN]}" is a string, so it cannot be ordered against the number {number}. '
        f"Store it as a number with `themis convert COLLECTION --{kind} ATTRIBUTE`{alternative}",
    )


def reject_misordered_time(left: str, right: str) -> None:
    """Raise `MisorderedError` if `left < right` may be wrong because one of two times has another encoding."""
    if left[:_SECOND_END] != right[:_SECOND_END] and left[-3:-2] != ":" != right[-3:-2]:
        return  # neither has an offset, and their seconds decide
    for text, other in ((left, right), (right, left)):
        if (time := _TIME.fullmatch(text)) is None or (bound := _BOUND.fullmatch(other)) is None:
            continue
        if time[3] in ("", "Z") and len(time[2] or "") in _DIGITS_WRITTEN:
            continue
        is_less = _position(time) < _position(bound) if text is left else _position(bound) < _position(time)
        if time[3] not in _UTC or is_less != (left < right):
            raise MisorderedError(
                Number.INVALID_DATE_VALUE,
                f'the time "{text}" is not in UTC with three or nine fractional digits, so its text cannot be ordered '
                "against times that are. Rewrite it with `themis convert COLLECTION --datetime ATTRIBUTE`, or compare "
                "its DATE_TIMESTAMP()",
            )


def _position(time: re.Match[str]) -> tuple[str, str, bool]:
    """Return a sort key, in which the endings `:` and `[` come right after their digits."""
    return time[1], (time[2] or "").ljust(9, "0"), time[3] in (":", "[")
