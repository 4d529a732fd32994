"""The warning for a timestamp with nine fractional digits that is compared with one that has three.

Timestamps are strings, and `00.000000000Z` is less than `00.000Z`. The SDKs' `sortable` format has nine digits, and the
date functions return three. `connect` writes nine only where three would lose some, which matters within a millisecond.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any, Final

from themis_server.query.errors import Number

if TYPE_CHECKING:
    from themis_server.query.run import Run

_TIMESTAMP: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(?:\d{6})?Z?", re.ASCII)
_MILLISECONDS_END: Final = 23
_NO_FINER_DIGITS: Final = "000000"
_SHORT: Final = (23, 24)
_LONG: Final = (29, 30)
"""The lengths without and with a zone."""
TIMESTAMP_LENGTHS: Final = frozenset(_SHORT + _LONG)
MIXED_LENGTHS: Final = frozenset({short + long for short in _SHORT for long in _LONG})
"""The total lengths of two strings that are worth checking."""


def other_lengths(value: Any) -> tuple[int, ...]:
    """Return the lengths of timestamps in the other format; none if the value is not a timestamp."""
    if value.__class__ is not str or len(value) not in TIMESTAMP_LENGTHS or not _TIMESTAMP.fullmatch(value):
        return ()
    return _LONG if len(value) in _SHORT else _SHORT


def split_instant(value: Any) -> tuple[str, str] | None:
    """Return the text of a timestamp in UTC up to its milliseconds, and six more digits; None for any other value."""
    if not other_lengths(value) or value[-1] != "Z":
        return None
    return value[:_MILLISECONDS_END], value[_MILLISECONDS_END:-1] or _NO_FINER_DIGITS


def check_timestamps(run: Run, left: Any, right: Any) -> None:
    """Warn, once for each query, if two values are timestamps whose formats may make them compare wrongly."""
    if left.__class__ is not str or right.__class__ is not str or len(left) + len(right) not in MIXED_LENGTHS:
        return
    short, long = (left, right) if len(left) < len(right) else (right, left)
    shares_millisecond = long[:_MILLISECONDS_END] + "Z" == short
    if (shares_millisecond or _is_padded(long)) and other_lengths(short) and other_lengths(long):
        run.shared(check_timestamps, lambda: _warn(run, short, long))


def check_equality(run: Run, left: Any, right: Any) -> None:
    """Like `check_timestamps`, for `==`, which only a padded timestamp can get wrong."""
    if left.__class__ is str and right.__class__ is str and (_is_padded(left) or _is_padded(right)):
        check_timestamps(run, left, right)


def _is_padded(long: str) -> bool:
    return long.startswith(_NO_FINER_DIGITS, _MILLISECONDS_END)


def check_membership(run: Run, value: Any, array: Any) -> None:
    """Check `value IN array` by the ends of the array, so that the cost does not depend on its length."""
    if array.__class__ is list and array:
        check_equality(run, value, array[0])
        check_equality(run, value, array[-1])


def check_sort_column(run: Run, sample: Any, values: Iterable[Any]) -> None:
    """Check the sorted values of a sort key, if a sample of them is a timestamp."""
    if lengths := other_lengths(sample):
        column = list(values)
        for at in [at for at, value in enumerate(column) if value.__class__ is str and len(value) in lengths]:
            for neighbor in column[max(at - 1, 0) : at + 2]:
                check_timestamps(run, column[at], neighbor)


def counterpart(value: Any) -> str | None:
    """Return the start of a timestamp's millisecond in the other format; None for any other value."""
    if not other_lengths(value):
        return None
    return f"{value[:_MILLISECONDS_END]}{'000000' if len(value) in _SHORT else ''}{'Z' if value[-1] == 'Z' else ''}"


def misordered_range(bound: Any) -> tuple[str, str] | None:
    """Return the range of the other format's timestamps that may be on the wrong side of a bound."""
    if (other := counterpart(bound)) is None:
        return None
    start = bound[:_MILLISECONDS_END]
    return (f"{start}0", f"{start}:") if len(bound) in _SHORT else (other, other)


def _warn(run: Run, short: str, long: str) -> None:
    if not _is_padded(long):
        run.warn(
            Number.INVALID_DATE_VALUE,
            f'the timestamp "{long}" is later than "{short}" but less as a string; to order the times within a '
            'millisecond, compare their RTRIM(time, "Z")',
        )
        return
    run.warn(
        Number.INVALID_DATE_VALUE,
        f'the timestamp "{long}" has nine fractional digits (datetimes="sortable") and is compared as a string with '
        f'"{short}", which has three, so equal times differ; write both with connect or datetimes="milliseconds", '
        "or compare their DATE_TIMESTAMP()",
    )
