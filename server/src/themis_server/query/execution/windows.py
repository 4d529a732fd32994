"""WINDOW: aggregates over the neighbours of each row, by position or by value."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.frame import new_frame
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.rows import Row, in_order
from themis_server.query.functions.date_arithmetic import date_add, date_subtract
from themis_server.query.run import Run
from themis_server.query.values.calendar import parse_date

UNBOUNDED: Final = "unbounded"
_NUMBERS: Final = (int, float)

Ends = Callable[[int], tuple[int, int]]
"""From the position of a row to that of its first neighbour, and behind its last. Neither ever goes back."""


def by_position(
    run: Run, rows: list[Row], aggregates: Sequence[str], preceding: int | str, following: int | str
) -> Iterator[Row]:
    """Yield each row (values to aggregate, ...rest) as (aggregates, ...rest), over rows before and behind it."""
    count = len(rows)
    before = count if isinstance(preceding, str) else preceding
    behind = count if isinstance(following, str) else following
    return _framed(run, rows, aggregates, lambda at: (max(at - before, 0), min(at + behind + 1, count)))


def by_value(run: Run, rows: list[Row], aggregates: Sequence[str], preceding: Any, following: Any) -> Iterator[Row]:
    """Yield each row (place, values to aggregate, ...rest) as (aggregates, ...rest), over rows whose places are near.

    A place is a number, or with a duration as a bound a date. Rows come in the order of their places; those without a
    place come first, with null for each aggregate.
    """
    measure = _Measure(run, preceding, following)
    placed: list[Row] = []
    for row in rows:
        place = measure.place(row[0])
        if place is None:
            yield (*[None] * len(aggregates), *row[1 + len(aggregates) :])
        else:
            placed.append((place, *row[1:]))
    in_order(run, placed, (False,))
    places = [row[0] for row in placed]
    count = len(placed)
    first = last = 0

    def ends(at: int) -> tuple[int, int]:
        nonlocal first, last
        low, high = measure.reach(places[at])
        while first < count and low is not None and places[first] < low:
            first += 1
        while last < count and (high is None or places[last] <= high):
            last += 1
        last = max(last, first)  # a negative bound may leave the window empty
        return first, last

    yield from _framed(run, [row[1:] for row in placed], aggregates, ends)


def _framed(run: Run, rows: list[Row], aggregates: Sequence[str], ends: Ends) -> Iterator[Row]:
    frames = [new_frame(AGGREGATES[name]) for name in aggregates]
    width = len(frames)
    low = high = 0
    for at, row in enumerate(rows):
        first, last = ends(at)
        for joining in rows[high:last]:
            for frame, value in zip(frames, joining, strict=False):
                frame.push(run, value)
        for _ in range(first - low):
            for frame in frames:
                frame.pop(run)
        low, high = first, max(last, high)
        yield (*[frame.result(run) for frame in frames], *row[width:])


class _Measure:
    """How far the window of a row reaches: in numbers, or in time."""

    def __init__(self, run: Run, preceding: Any, following: Any) -> None:
        self._run = run
        self._in_time = any(bound.__class__ is str and bound != UNBOUNDED for bound in (preceding, following))
        self._preceding = self._checked(preceding)
        self._following = self._checked(following)

    def _checked(self, bound: Any) -> Any:
        if bound == UNBOUNDED or bound == 0:
            return bound
        if bound.__class__ not in _NUMBERS if not self._in_time else date_add(self._run, 0, bound) is None:
            raise QueryError(
                Number.BAD_PARAMETER, 'WINDOW: bounds are numbers, or durations such as "PT30M", or "unbounded"'
            )
        return bound

    def place(self, value: Any) -> float | None:
        """Return where a row stands; None, with a warning, if its value is no place."""
        if self._in_time:
            moment = parse_date(value)
            if moment is None:
                self._run.warn(Number.INVALID_DATE_VALUE, "WINDOW: the value of a row is no date")
            return moment
        if value.__class__ in _NUMBERS:
            place: float = value
            return place
        self._run.warn(Number.INVALID_ARITHMETIC_VALUE, "WINDOW: the value of a row is no number")
        return None

    def reach(self, place: float) -> tuple[float | None, float | None]:
        """Return the least and the greatest place in the window of a row; None where it has no end."""
        return self._moved(place, self._preceding, -1), self._moved(place, self._following, 1)

    def _moved(self, place: float, bound: Any, sign: int) -> float | None:
        if bound == UNBOUNDED:
            return None
        if bound == 0:
            return place
        if not self._in_time:
            return place + sign * bound  # type: ignore[no-any-return]
        return parse_date((date_subtract if sign < 0 else date_add)(self._run, place, bound))
