"""Executes WINDOW: sliding aggregates over a frame of rows (as in SQL's ROWS) or of values (RANGE).

The input may spill. It is read twice at once, at the current row and at the end of the frame, so memory holds only the
values in the frame, and none if the frame begins at the first row.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from itertools import dropwhile, islice
from math import floor, inf
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.frame import Frame, new_frame
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.buffers.rows import Row
from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.date_arithmetic import date_add, date_subtract
from themis_server.query.run import Run
from themis_server.query.values.calendar import parse_date
from themis_server.query.values.numbers import ARITHMETIC, calculate
from themis_server.query.values.times import milliseconds_of
from themis_server.storage.time_keys import is_time

UNBOUNDED: Final = "unbounded"
_NUMBERS: Final = (int, float)


def rows_window(
    run: Run, rows: RowBuffer, aggregates: Sequence[str], preceding: int | str, following: int | str
) -> Iterator[Row]:
    """Map each row (values to aggregate, ...rest) to (aggregates, ...rest), over a frame of row counts."""
    before = len(rows) if isinstance(preceding, str) else preceding
    after = len(rows) if isinstance(following, str) else following
    frames, ahead, width = _frames(aggregates, preceding), iter(rows), len(aggregates)
    for at, row in enumerate(rows):
        for entering in islice(ahead, 1 if at else min(after + 1, len(rows))):
            for frame, value in zip(frames, entering, strict=False):
                frame.push(run, value)
        if at > before:
            for frame in frames:
                frame.pop(run)
        yield (*[frame.result(run) for frame in frames], *row[width:])


def range_window(run: Run, rows: RowBuffer, aggregates: Sequence[str], preceding: Any, following: Any) -> Iterator[Row]:
    """Map each row (key, values to aggregate, ...rest) to (aggregates, ...rest), over a frame of nearby keys.

    A key is a number, or a date if a bound is a duration. Rows come in key order; those without a valid key come first,
    with null for each aggregate.
    """
    extent, keyed, rest = _RangeFrame(run, preceding, following), RowBuffer(run, (False,)), 1 + len(aggregates)
    for row in rows:
        key = extent.key(row[0])
        if key is None:
            yield (*[None] * len(aggregates), *row[rest:])
        else:
            keyed.append((key, *row[1:]))
    keys = deque[float](maxlen=0 if preceding == UNBOUNDED else None)
    last_low = last_high = inf
    for row in keyed:
        low, high = extent.bounds(row[0])
        # A frame in months may move back: a month after 30 January at noon is later than one after 31 January.
        if low < last_low or high < last_high:
            frames, ahead = _frames(aggregates, preceding), _from_key(keyed, low)
            entering = next(ahead, None)
            keys.clear()
        last_low, last_high = low, high
        # With a negative bound, a row may enter only to leave at once.
        while entering is not None and (entering[0] <= high or entering[0] < low):
            keys.append(entering[0])
            for frame, value in zip(frames, entering[1:rest], strict=True):
                frame.push(run, value)
            entering = next(ahead, None)
        while keys and keys[0] < low:
            keys.popleft()
            for frame in frames:
                frame.pop(run)
        yield (*[frame.result(run) for frame in frames], *row[rest:])


def _from_key(rows: RowBuffer, low: float) -> Iterator[Row]:
    return dropwhile(lambda row: row[0] < low, rows)


def _frames(aggregates: Sequence[str], preceding: Any) -> list[Frame]:
    return [new_frame(AGGREGATES[name], only_grows=preceding == UNBOUNDED) for name in aggregates]


class _RangeFrame:
    """The bounds of a range frame: numbers or durations."""

    def __init__(self, run: Run, preceding: Any, following: Any) -> None:
        self._run = run
        self._is_temporal = any(bound.__class__ is str and bound != UNBOUNDED for bound in (preceding, following))
        self._preceding = self._check_bound(preceding)
        self._following = self._check_bound(following)

    def _check_bound(self, bound: Any) -> Any:
        if bound == UNBOUNDED or bound == 0:
            return bound
        if bound.__class__ not in _NUMBERS if not self._is_temporal else date_add(self._run, 0, bound) is None:
            raise QueryError(
                Number.BAD_PARAMETER, 'WINDOW: bounds must be numbers, durations such as "PT30M", or "unbounded"'
            )
        return bound

    def key(self, value: Any) -> float | None:
        """Convert a value to a frame key; None, with a warning, if it has the wrong type."""
        if self._is_temporal:
            moment = parse_date(value)
            if moment is None:
                self._run.warn(Number.INVALID_DATE_VALUE, "WINDOW: the value of a row is not a date")
                return None
            return milliseconds_of(value) if is_time(value) else value if value.__class__ in _NUMBERS else moment
        if value.__class__ in _NUMBERS:
            key: float = value
            return key
        self._run.warn(Number.INVALID_ARITHMETIC_VALUE, "WINDOW: the value of a row is not a number")
        return None

    def bounds(self, key: float) -> tuple[float, float]:
        """Return the lowest and highest key in a row's frame."""
        return self._offset(key, self._preceding, -1), self._offset(key, self._following, 1)

    def _offset(self, key: float, bound: Any, sign: int) -> float:
        if bound == UNBOUNDED:
            return sign * inf
        if bound == 0:
            return key
        if not self._is_temporal:
            return calculate(ARITHMETIC.add if sign > 0 else ARITHMETIC.subtract, key, bound)
        whole = floor(key)
        if (moved := parse_date((date_subtract if sign < 0 else date_add)(self._run, whole, bound))) is None:
            return sign * inf
        return moved if whole == key else calculate(ARITHMETIC.add, key, moved - whole)
