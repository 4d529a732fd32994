"""Detects a number that is stored as a string and ordered against a number.

AQL orders by type first, so `"9" > 100` is true, which is rarely intended. It fails a read that does not test the type
(`ordering_checks.reads`), and a write that depends on it. Otherwise it causes a warning. A decimal such as `"9.99"` or
an ISO 8601 duration fails every such comparison: see `values.text_encodings`.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Iterable, Mapping, Sequence
from decimal import Decimal
from functools import partial
from typing import Any, Final, NamedTuple, Protocol

from themis_server.indexes.secondary.entries import Index, Span
from themis_server.query.comparisons.intervals import Bound, spans_of
from themis_server.query.errors import MisorderedError, Number
from themis_server.query.run import Run
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.values.casts import is_numeric_text, to_number
from themis_server.query.values.order import compare
from themis_server.query.values.text_encodings import reject_text_number, reject_text_timestamp
from themis_server.schema.durations import duration_seconds
from themis_server.storage.time_keys import is_time

_CHARACTERS_SHOWN: Final = 40
_PLAIN_DECIMAL: Final = re.compile(r"-?(0|[1-9][0-9]*)(\.[0-9]+)?")
_NUMERIC_STRINGS: Final = (("+", ":"), ("P-", "PT:"))
"""Bounds of the strings that begin with a sign, a point or a digit, and of the other durations."""
_ALL_NUMBERS: Final = (True, "")
"""The values right below and right above all numbers."""
_DIGIT_STRINGS: Final = (("00000", "0000:"), ("00010", "1899:"), ("21000", "9998:"), ("99990", "9999:"))
"""Bounds of the strings of digits, without those among the times of the years 1, 1900 to 2099 and 9999."""


def _holds_number(text: str) -> bool:
    return is_numeric_text(text) or duration_seconds(text) is not None


def check_ordering(run: Run, left: Any, right: Any) -> None:
    """Fail, or warn once for each query, if one value is a number and the other one a string that holds a number."""
    text, number = (left, right) if left.__class__ is str else (right, left)
    if text.__class__ is not str or number.__class__ not in NUMBERS:
        return
    if run.rejects_strings:
        raise MisorderedError(Number.INVALID_ARITHMETIC_VALUE, describe_mismatch(text, number))
    if _holds_number(text):
        if run.checks_encodings:
            reject_text_number(text, number)
            if run.rejects_mismatch:
                detail = f"{describe_mismatch(text, number)}, or leave out strings with IS_NUMBER() before comparing"
                raise MisorderedError(Number.INVALID_ARITHMETIC_VALUE, detail)
        _warn_of_mismatch(run, text, number)


def _warn_of_mismatch(run: Run, text: str, number: Any) -> None:
    if not run.orders_by_value:
        run.mismatch = text, number
    run.shared(check_ordering, lambda: run.advise(Number.INVALID_ARITHMETIC_VALUE, describe_mismatch(text, number)))


def check_sorting(run: Run, values: Iterable[Any]) -> tuple[Any, Any]:
    """Warn if the values of a sort key have numbers and numeric strings among them; return the first of each."""
    number = text = None
    for value in values:
        if number is None and value.__class__ in NUMBERS:
            number = value
        elif text is None and value.__class__ is str and _holds_number(value):
            text = value
        if number is not None and text is not None:
            _warn_of_mismatch(run, text, number)
            break
    return number, text


def describe_mismatch(text: str, number: object) -> str:
    """Return the problem and its remedy."""
    if isinstance(number, str):
        return (
            f'the decimals "{text[:_CHARACTERS_SHOWN]}" and "{number[:_CHARACTERS_SHOWN]}" are strings, and are '
            "ordered as text; use TO_NUMBER() on both, or store decimals as numbers with `themis convert`"
        )
    if is_time(text):
        return (
            f'the time "{text}" is ordered against the number {number} by its type, not by its value; '
            "convert the number with TO_TIME(), or the time with DATE_TIMESTAMP()"
        )
    other = "a range of numbers" if number == sys.float_info.max else f"the number {number}"
    kind = "decimal" if is_numeric_text(text) else "duration"
    return (
        f'the string "{text[:_CHARACTERS_SHOWN]}" is ordered against {other} by its type, not by its value; if the '
        "query gives it, give a number instead, and if it is stored, store it "
        f"as a number with `themis convert COLLECTION --{kind} ATTRIBUTE`"
        + (", or compare its TO_NUMBER()" if kind == "decimal" else "")
    )


def compare_operands(run: Run, left: Any, right: Any) -> int:
    """Like `compare`, for the operands of an ordering comparison. It records a numeric string that meets a number."""
    by_type = compare(left, right)
    text, number = (left, right) if left.__class__ is str else (right, left)
    if run.orders_by_value and _are_decimal_strings(left, right):
        order = int(Decimal(left).compare(Decimal(right)))
        if order != by_type:
            run.mismatch = left, right
        return order
    if text.__class__ is not str or number.__class__ not in NUMBERS:
        return by_type
    if is_time(text):  # the unit of the number is unknown, so no write may depend on their order
        run.mismatch = text, number
        return -by_type if run.orders_by_value else by_type
    if not _holds_number(text):
        return by_type
    order = compare(to_number(left), to_number(right)) if run.orders_by_value else by_type
    if order != by_type or not run.orders_by_value:  # an error should name values for which the two orders differ
        run.mismatch = text, number
    return order


def _are_decimal_strings(left: Any, right: Any) -> bool:
    """Without a decimal point, strings of digits are more likely keys or codes."""
    are_plain = all([one.__class__ is str and _PLAIN_DECIMAL.fullmatch(one) for one in (left, right)])
    return are_plain and ("." in left or "." in right)


class RowChecker(Protocol):
    """The part of an `OrderingCheck` that the optimizer does not see."""

    @property
    def has_scans(self) -> bool:
        """Whether a document that a scan leaves out may cause the write, as in a test for absence."""
        ...

    def has_decimal_bound(self, params: Mapping[str, Any]) -> bool:
        """Whether a comparison has a numeric string for a bound, as an SDK sends a decimal."""
        ...

    def start(self, run: Run, params: Mapping[str, Any]) -> Callable[[list[Any]], None]:
        """Return a function that takes the inputs of a row, and may raise `QueryError`."""
        ...


class LazyCheck:
    """An `OrderingCheck` in one evaluation of a plan, started on first use."""

    def __init__(self, checker: RowChecker, run: Run, params: Mapping[str, Any]) -> None:
        run.seeks_mismatch |= checker.has_scans
        self.has_decimal_bound = checker.has_decimal_bound(params)
        """Two strings are compared without setting `Run.mismatch`, so every row then needs the check."""
        self._start = partial(checker.start, run, params)
        self._check: Callable[[list[Any]], None] | None = None

    def __call__(self, inputs: list[Any]) -> None:
        """Check a row; raises `QueryError`."""
        self._check = self._check or self._start()
        self._check(inputs)


class TypeMismatch(NamedTuple):
    """A bound, and the ranges of the values that may warn or fail when they are compared with it."""

    bound: Any
    ranges: tuple[tuple[Any, Any], ...]

    @property
    def are_strings(self) -> bool:
        """Whether those values are all strings."""
        return self.ranges[0] is not _ALL_NUMBERS

    def check(self, run: Run, value: Any) -> None:
        """Warn, or raise `MisorderedError`, as the comparison of a value with the bound does."""
        if not is_time(self.bound):
            check_ordering(run, value, self.bound)
        elif value.__class__ is str and value.isdigit():
            reject_text_timestamp(value)

    def spans(self, index: Index, equal: Sequence[Sequence[Any]]) -> list[Span] | None:
        """Return where an index has such values; None if it cannot tell."""
        found: list[Span] = []
        for low, high in self.ranges:
            if (some := spans_of(index, equal, Bound(low), Bound(high))) is None:
                return None
            found += some
        return list(dict.fromkeys(found))


def mismatches(low: Bound | None, high: Bound | None) -> list[TypeMismatch]:
    """Return the values to warn of when they are compared with one of the two bounds of a range."""
    first, second = low and _mismatch_of(low), high and _mismatch_of(high)
    if first and second and first.ranges != second.ranges:
        return [first, second]
    return [found] if (found := second or first) else []


def _mismatch_of(bound: Bound) -> TypeMismatch | None:
    if not bound.warns:
        return time_mismatch(bound.time) if bound.time else None
    if (value := bound.value).__class__ in NUMBERS:
        return TypeMismatch(value, _NUMERIC_STRINGS)
    return TypeMismatch(value, (_ALL_NUMBERS,)) if value.__class__ is str and _holds_number(value) else None


def excluded_mismatch(low: Bound | None, high: Bound | None) -> TypeMismatch | None:
    """Return the values to warn of that an index range with these bounds leaves out."""
    if time := (low and low.time) or (high and high.time):
        return time_mismatch(time)
    if high is not None and high.warns and high.value.__class__ in NUMBERS:
        return TypeMismatch(high.value, _NUMERIC_STRINGS)
    if low is not None and low.warns and low.value.__class__ in NUMBERS and high is not None and high.value == "":
        return TypeMismatch(low.value, _NUMERIC_STRINGS)  # a later IS_NUMBER has ended the range
    if low is not None and low.warns and low.value.__class__ is str and _holds_number(low.value):
        return TypeMismatch(low.value, (_ALL_NUMBERS,))
    return None


def time_mismatch(time: str) -> TypeMismatch:
    """Return the strings of digits that fail a comparison with a time, as far as few ranges hold them."""
    year = time[:4]
    return TypeMismatch(time, (*_DIGIT_STRINGS, *([(f"{year}0", f"{year}:")] if "19" < year < "21" else [])))
