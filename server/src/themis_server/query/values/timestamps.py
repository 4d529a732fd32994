"""The warnings for two spellings of a time that are compared with each other.

Timestamps are strings, and `00.000000000Z` is less than `00.000Z`. The date functions return three digits, and the
SDKs write nine only where three would lose some, which matters within a millisecond.
A time without a zone is less than the same time with `Z`, and a date is less than its midnight.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any, Final

from themis_server.query.errors import Number, WarningSink
from themis_server.query.values.text_encodings import OTHER_TIME_PRODUCTS, other_time_lengths, reject_misordered_time

_TIMESTAMP: Final = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}(?:\d{6})?Z?", re.ASCII)
_DATE: Final = re.compile(r"\d{4}-\d\d-\d\d", re.ASCII)
_DATE_END: Final = 10
_MILLISECONDS_END: Final = 23
_MIDNIGHT: Final = "T00:00:00.000"
_NO_FINER_DIGITS: Final = "000000"
_SHORT: Final = (23, 24)
_LONG: Final = (29, 30)
"""The lengths without and with a zone."""
_OTHER_LENGTHS: Final = {length: tuple({*_SHORT, *_LONG} - {length}) for length in _SHORT + _LONG}
TIMESTAMP_LENGTHS: Final = frozenset((_DATE_END, *_SHORT, *_LONG))
MIXED_LENGTHS: Final = frozenset(
    [one * other for one in _OTHER_LENGTHS for other in _OTHER_LENGTHS[one]] + [_DATE_END * one for one in _SHORT]
)
"""The products of the lengths of two strings that are worth checking."""
ORDERED_LENGTHS: Final = MIXED_LENGTHS | OTHER_TIME_PRODUCTS
"""The same for `check_time_order`."""


def other_lengths(value: Any) -> tuple[int, ...]:
    """Return the lengths of a timestamp's other spellings; none if the value is not a timestamp."""
    if value.__class__ is not str or len(value) not in _OTHER_LENGTHS or not _TIMESTAMP.fullmatch(value):
        return ()
    return (*_OTHER_LENGTHS[len(value)], _DATE_END) if _is_midnight(value) else _OTHER_LENGTHS[len(value)]


def is_date(value: Any) -> bool:
    """Whether a value is a date without a time."""
    return value.__class__ is str and len(value) == _DATE_END and _DATE.fullmatch(value) is not None


def other_or_midnight_lengths(value: Any) -> tuple[int, ...]:
    """Like `other_lengths`, and for a date those of its midnight, which `==`, `<=` and `>` get wrong."""
    if value.__class__ is not str or len(value) not in TIMESTAMP_LENGTHS:
        return ()
    return _SHORT if is_date(value) else other_lengths(value)


def checked_lengths(operator: str, constant: Any) -> frozenset[int]:
    """Return the lengths of the strings whose comparison with a constant needs a check."""
    if constant.__class__ is not str or len(constant) < _DATE_END:
        return frozenset()
    spellings = other_lengths(constant) if operator in ("<", ">=") else other_or_midnight_lengths(constant)
    return frozenset(spellings) if operator in ("==", "!=") else other_time_lengths(constant).union(spellings)


def midnights(date: str) -> tuple[str, str]:
    """Return the start of a day without and with a zone."""
    return f"{date}{_MIDNIGHT}", f"{date}{_MIDNIGHT}Z"


def split_instant(value: Any) -> tuple[str, str] | None:
    """Return the text of a timestamp in UTC up to its milliseconds, and six more digits; None for any other value."""
    if not other_lengths(value) or value[-1] != "Z":
        return None
    return value[:_MILLISECONDS_END], value[_MILLISECONDS_END:-1] or _NO_FINER_DIGITS


def check_time_order(run: WarningSink, left: Any, right: Any) -> None:
    """Like `check_timestamps`, for the operands of a comparison, which fails at a time in another encoding."""
    if run.checks_encodings and left.__class__ is right.__class__ is str:
        reject_misordered_time(left, right)
    check_timestamps(run, left, right)


def check_timestamps(run: WarningSink, left: Any, right: Any) -> None:
    """Warn, once for each query, if the spellings of two times may make `left < right` or `left >= right` wrong."""
    if left.__class__ is not str or right.__class__ is not str or len(left) * len(right) not in MIXED_LENGTHS:
        return
    if len(left) == _DATE_END:
        if right.startswith(left):
            _check_date(run, left, right)
        return
    short, long = (left, right) if len(left) < len(right) else (right, left)
    if len(long) - len(short) == 1:
        if long.startswith(short):
            _check_zone(run, short, long, is_wrong=left is short)
    elif long[:_MILLISECONDS_END] + "Z" == short or _is_padded(long):
        _check_digits(run, short, long)


def check_equality(run: WarningSink, left: Any, right: Any) -> None:
    """Like `check_timestamps`, for `==`. Two spellings never match, so their times need not be the same."""
    if left.__class__ is not str or right.__class__ is not str or len(left) * len(right) not in MIXED_LENGTHS:
        return
    short, long = (left, right) if len(left) < len(right) else (right, left)
    if len(short) == _DATE_END:
        _check_date(run, short, long)
    elif _is_padded(long) and len(short) in _SHORT:
        _check_digits(run, short, long)
    elif short.endswith("Z") != long.endswith("Z"):
        _check_zone(run, short, long, is_wrong=long[:-1] == short)


def _is_padded(long: str) -> bool:
    return long.startswith(_NO_FINER_DIGITS, _MILLISECONDS_END)


def _is_midnight(text: str) -> bool:
    return len(text) in _SHORT and text.startswith(_MIDNIGHT, _DATE_END)


def check_membership(run: WarningSink, value: Any, array: Any) -> None:
    """Check `value IN array` by the ends of the array, so that the cost does not depend on its length."""
    if array.__class__ is list and array:
        check_equality(run, value, array[0])
        check_equality(run, value, array[-1])


def check_sort_column(run: WarningSink, sample: Any, values: Iterable[Any]) -> None:
    """Check the sorted values of a sort key, if a sample of them is a timestamp."""
    if lengths := other_lengths(sample):
        column = list(values)
        for at in [at for at, value in enumerate(column) if value.__class__ is str and len(value) in lengths]:
            for neighbor in column[max(at - 1, 0) : at + 2]:
                check_timestamps(run, column[at], neighbor)


def other_spellings(value: Any) -> tuple[str, ...]:
    """Return a timestamp with the other number of digits, with or without its zone, and as a date if it is midnight."""
    if value.__class__ is not str or len(value) not in TIMESTAMP_LENGTHS:
        return ()
    if not other_lengths(value):
        return midnights(value) if is_date(value) else ()
    local, zone = (value[:-1], "Z") if value[-1] == "Z" else (value, "")
    other_digits = local + _NO_FINER_DIGITS if len(value) in _SHORT else local[:_MILLISECONDS_END]
    spellings = other_digits + zone, local if zone else f"{local}Z"
    return (*spellings, value[:_DATE_END]) if _is_midnight(value) else spellings


def misordered_ranges(bound: Any, *, with_prefixes: bool) -> tuple[tuple[str, str], ...]:
    """Return the ranges of the other spellings that may be on the wrong side of a bound, in ascending order.

    The bound's prefixes, which lack its zone or its time of day, are on the wrong side only for `>=` and `<`.
    """
    if not (spellings := other_spellings(bound)) or len(bound) == _DATE_END:
        return ()
    if len(bound) in _LONG:
        return tuple([(other, other) for other in sorted(spellings) if with_prefixes or other != bound[:-1]])
    start = bound[:_MILLISECONDS_END]
    first = bound[:_DATE_END] if _is_midnight(bound) else start
    if bound != start:  # one range, since each costs a seek
        return ((first if with_prefixes else f"{start}0", f"{start}:"),)
    later = f"{start}0", f"{start}Z"
    return ((first, first), later) if with_prefixes and first != start else (later,)


def _check_digits(run: WarningSink, short: str, long: str) -> None:
    if other_lengths(short) and other_lengths(long):
        run.shared(check_timestamps, lambda: _warn_of_digits(run, short, long))


def _check_zone(run: WarningSink, one: str, other: str, *, is_wrong: bool) -> None:
    """Here and for dates, a comparison that has the right result fails no query."""
    if (is_wrong or not run.fails_on_warning) and other_lengths(one) and other_lengths(other):
        local, instant = (other, one) if one.endswith("Z") else (one, other)
        detail = (
            f'the time "{local}" has no zone and is compared as a string with "{instant}", so equal times differ; '
            'remove the zone with RTRIM(time, "Z"), or compare their DATE_TIMESTAMP()'
        )
        run.shared(_check_zone, lambda: run.warn(Number.INVALID_DATE_VALUE, detail))


def _check_date(run: WarningSink, date: str, timestamp: str) -> None:
    is_due = timestamp.startswith(date) or not run.fails_on_warning
    if is_due and _is_midnight(timestamp) and other_lengths(timestamp) and _DATE.fullmatch(date):
        detail = (
            f'the date "{date}" is compared as a string with "{timestamp}", and is less than its own midnight; '
            "take the date with LEFT(time, 10), or compare their DATE_TIMESTAMP()"
        )
        run.shared(_check_date, lambda: run.warn(Number.INVALID_DATE_VALUE, detail))


def _warn_of_digits(run: WarningSink, short: str, long: str) -> None:
    if not _is_padded(long):
        run.warn(
            Number.INVALID_DATE_VALUE,
            f'the timestamp "{long}" is later than "{short}" but less as a string; to order the times within a '
            'millisecond, compare their RTRIM(time, "Z")',
        )
        return
    run.warn(
        Number.INVALID_DATE_VALUE,
        f'the timestamp "{long}" has nine fractional digits and is compared as a string with '
        f'"{short}", which has three, so equal times differ; rewrite it with `themis convert COLLECTION '
        "--datetime ATTRIBUTE`, or compare their DATE_TIMESTAMP()",
    )
