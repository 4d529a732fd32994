"""Executes WINDOW: sliding aggregates over a frame of rows (as in SQL's ROWS) or of values (RANGE)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.frame import new_frame
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.rows import Row, sort_rows
from themis_server.query.functions.date_arithmetic import date_add, date_subtract
from themis_server.query.run import Run
from themis_server.query.values.calendar import parse_date

UNBOUNDED: Final = "unbounded"
_NUMBERS: Final = (int, float)

FrameBounds = Callable[[int], tuple[int, int]]
"""Maps a row's position to the start and exclusive end of its frame. Both are monotonic."""


def rows_window(
    run: Run, rows: list[Row], aggregates: Sequence[str], preceding: int | str, following: int | str
) -> Iterator[Row]:
    """Map each row (values to aggregate, ...rest) to (aggregates, ...rest), over a frame of row counts."""
    count = len(rows)
    before = count if isinstance(preceding, str) else preceding
    after = count if isinstance(following, str) else following
    return _slide(run, rows, aggregates, lambda at: (max(at - before, 0), min(at + after + 1, count)))


def range_window(run: Run, rows: list[Row], aggregates: Sequence[str], preceding: Any, following: Any) -> Iterator[Row]:
    """Map each row (key, values to aggregate, ...rest) to (aggregates, ...rest), over a frame of nearby keys.

    A key is a number, or a date if a bound is a duration. Rows come in key order; those without a valid key come first,
    with null for each aggregate.
    """
    frame = _RangeFrame(run, preceding, following)
    keyed: list[Row] = []
    for row in rows:
        key = frame.key(row[0])
        if key is None:
            yield (*[None] * len(aggregates), *row[1 + len(aggregates) :])
        else:
            keyed.append((key, *row[1:]))
    sort_rows(run, keyed, (False,))
    keys = [row[0] for row in keyed]
    count = len(keyed)
    first = last = 0

    def ends(at: int) -> tuple[int, int]:
        nonlocal first, last
        low, high = frame.bounds(keys[at])
        while first < count and low is not None and keys[first] < low:
            first += 1
        while last < count and (high is None or keys[last] <= high):
            last += 1
        last = max(last, first)  # a negative bound may leave the window empty
        return first, last

    yield from _slide(run, [row[1:] for row in keyed], aggregates, ends)


def _slide(run: Run, rows: list[Row], aggregates: Sequence[str], ends: FrameBounds) -> Iterator[Row]:
    frames = [new_frame(AGGREGATES[name]) for name in aggregates]
    width = len(frames)
    low = high = 0
    for at, row in enumerate(rows):
        first, last = ends(at)
        for entering in rows[high:last]:
            for frame, value in zip(frames, entering, strict=False):
                frame.push(run, value)
        for _ in range(first - low):
            for frame in frames:
                frame.pop(run)
        low, high = first, max(last, high)
        yield (*[frame.result(run) for frame in frames], *row[width:])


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
            return moment
        if value.__class__ in _NUMBERS:
            key: float = value
            return key
        self._run.warn(Number.INVALID_ARITHMETIC_VALUE, "WINDOW: the value of a row is not a number")
        return None

    def bounds(self, key: float) -> tuple[float | None, float | None]:
        """Return the lowest and highest key in a row's frame; None for an unbounded side."""
        return self._offset(key, self._preceding, -1), self._offset(key, self._following, 1)

    def _offset(self, key: float, bound: Any, sign: int) -> float | None:
        if bound == UNBOUNDED:
            return None
        if bound == 0:
            return key
        if not self._is_temporal:
            return key + sign * bound  # type: ignore[no-any-return]
        return parse_date((date_subtract if sign < 0 else date_add)(self._run, key, bound))
