"""Aggregates over distinct values."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any, Final

from themis_server.query.aggregates.protocols import AggregateTable
from themis_server.query.run import Run
from themis_server.query.values.arrays import key_of, ordered


class _Distinct:
    """Accumulates distinct values, including null. Which of several equal values is returned is unspecified."""

    __slots__ = ("_finish", "_times", "_values")

    def __init__(self, finish: Callable[[list[Any]], Any]) -> None:
        self._finish = finish
        self._times: dict[Any, int] = {}
        self._values: dict[Any, Any] = {}
        """The values that are not their own keys."""

    @property
    def size(self) -> int:
        return len(self._times)

    def add(self, run: Run, value: Any) -> None:
        key = key_of(value)
        self._times[key] = self._times.get(key, 0) + 1
        if key is not value:
            self._values[key] = value

    def remove(self, run: Run, value: Any) -> None:
        key = key_of(value)
        self._times[key] -= 1
        if not self._times[key]:
            del self._times[key]
            self._values.pop(key, None)

    def partial(self) -> Any:
        return [self._values.get(key, key) for key in self._times]

    def merge(self, run: Run, partial: Any) -> None:
        for value in partial:
            self.add(run, value)

    def result(self, run: Run) -> Any:
        return self._finish(self.partial())


COUNTING: Final = ("COUNT_DISTINCT", "COUNT_UNIQUE")
NAMES: Final[AggregateTable] = {
    ("UNIQUE",): partial(_Distinct, list),
    ("SORTED_UNIQUE",): partial(_Distinct, ordered),
    COUNTING: partial(_Distinct, len),
}
ALL: Final = frozenset([name for names in NAMES for name in names])
