"""Aggregates over groups: the values of rows wait, and are taken many at a time."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES
from themis_server.query.aggregates.fast_path import FAST_PATHS
from themis_server.query.aggregates.protocols import BatchAggregate
from themis_server.query.run import Run

_ROWS_MAX: Final = 200_000
"""About so many rows may wait in all groups together."""
_WAITING_MIN: Final = 32
_WAITING_MOST: Final = 1000


class Totals:
    """Several aggregates of each group. A group is a list: at a place rows wait, and behind it is what is known."""

    __slots__ = ("_groups", "_makes", "_place", "_quick", "_run", "_takes_many", "waiting_max")

    def __init__(self, run: Run, names: Sequence[str], place: int) -> None:
        """Prepare; a row is the value of the aggregate, or a tuple if there are several."""
        self._run = run
        self._place = place
        self._makes = [AGGREGATES[name] for name in names]
        self._quick = [FAST_PATHS.get(name) for name in names]
        self._takes_many = [isinstance(make(), BatchAggregate) for make in self._makes]
        self._groups = 0
        self.waiting_max = _WAITING_MIN
        """A group in which more rows wait is to be settled."""

    def begin(self) -> list[Any]:
        """Return where the rows of another group wait."""
        self._groups += 1
        self.waiting_max = max(min(_ROWS_MAX // self._groups, _WAITING_MOST), _WAITING_MIN)
        return []

    def settle(self, group: list[Any]) -> None:
        """Take the rows that wait."""
        place, run = self._place, self._run
        if group[place + 1] is None:
            group[place + 1] = [make() for make in self._makes]
        for aggregate, takes_many, values in zip(group[place + 1], self._takes_many, self._columns(group), strict=True):
            if takes_many:
                aggregate.add_all(values)
            else:
                for value in values:
                    aggregate.add(run, value)
        group[place].clear()

    def results(self, group: list[Any]) -> list[Any]:
        """Return the aggregates of a group."""
        if group[self._place + 1] is None:
            found = [
                None if quick is None else quick(values)
                for quick, values in zip(self._quick, self._columns(group), strict=True)
            ]
            if None not in found:
                return found
        if group[self._place]:
            self.settle(group)
        return [aggregate.result(self._run) for aggregate in group[self._place + 1] or self._empty()]

    def partials(self, group: list[Any]) -> list[Any]:
        """Return what is known of a group, for another place."""
        if group[self._place]:
            self.settle(group)
        return [aggregate.partial() for aggregate in group[self._place + 1] or self._empty()]

    def _empty(self) -> list[Any]:
        return [make() for make in self._makes]

    def _columns(self, group: list[Any]) -> list[Sequence[Any]]:
        """Return the values of the rows that wait, for each aggregate."""
        rows = group[self._place]
        if len(self._makes) == 1:
            return [rows]
        return list(zip(*rows, strict=True)) or [() for _ in self._makes]
