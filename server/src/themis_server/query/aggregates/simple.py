"""COUNT, PUSH, MIN, MAX and the bitwise aggregates."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from operator import and_, or_, xor
from typing import Any, Final

from themis_server.query.aggregates.protocols import AggregateTable
from themis_server.query.errors import Number
from themis_server.query.run import Run
from themis_server.query.values.numbers import bits_of
from themis_server.query.values.order import compare
from themis_server.storage.time_keys import time_key


class _Count:
    """How many rows there were, whatever their values."""

    __slots__ = ("_rows",)

    def __init__(self) -> None:
        self._rows = 0

    def add(self, run: Run, value: Any) -> None:
        self._rows += 1

    def remove(self, run: Run, value: Any) -> None:
        self._rows -= 1

    def partial(self) -> Any:
        return self._rows

    def merge(self, run: Run, partial: Any) -> None:
        self._rows += partial

    def result(self, run: Run) -> Any:
        return self._rows


class _Push:
    """All values, in the order of the rows."""

    __slots__ = ("_values",)

    def __init__(self) -> None:
        self._values: list[Any] = []

    def add(self, run: Run, value: Any) -> None:
        self._values.append(value)

    def remove(self, run: Run, value: Any) -> None:
        del self._values[0]

    def partial(self) -> Any:
        return self._values

    def merge(self, run: Run, partial: Any) -> None:
        self._values += partial

    def result(self, run: Run) -> Any:
        return self._values.copy()


class _Extreme:
    """MIN or MAX, ignoring nulls."""

    __slots__ = ("_best", "_key", "_kind", "_sign")

    def __init__(self, sign: int) -> None:
        """Start with `sign` -1 for MIN or 1 for MAX."""
        self._sign = sign
        self._best: Any = None
        self._key: Any = None
        self._kind: type | None = None
        """The type of the current extreme, if Python compares that type as AQL does."""

    def add(self, run: Run, value: Any) -> None:
        if (kind := value.__class__) is self._kind:
            key = time_key(value) if kind is str else value
            if key > self._key if self._sign > 0 else key < self._key:
                self._best, self._key = value, key
        elif value is not None and (self._best is None or compare(value, self._best) == self._sign):
            self._best, self._key = value, time_key(value)
            self._kind = kind if kind in (int, float, str) else None

    def partial(self) -> Any:
        return self._best

    def merge(self, run: Run, partial: Any) -> None:
        self.add(run, partial)

    def result(self, run: Run) -> Any:
        return self._best


class _Bits:
    """A bitwise aggregate. Nulls are ignored; any other non-integer makes the result null."""

    __slots__ = ("_bits", "_combine", "_is_invalid", "_name")

    def __init__(self, name: str, combine: Callable[[int, int], int]) -> None:
        self._name = name
        self._combine = combine
        self._bits: int | None = None
        self._is_invalid = False

    def add(self, run: Run, value: Any) -> None:
        if value is None:
            return
        bits = bits_of(value)
        if bits is None:
            self._is_invalid = True
        else:
            self._bits = bits if self._bits is None else self._combine(self._bits, bits)

    def partial(self) -> Any:
        return False if self._is_invalid else self._bits

    def merge(self, run: Run, partial: Any) -> None:
        self.add(run, partial)

    def result(self, run: Run) -> Any:
        if self._is_invalid:
            return run.warn(
                Number.FUNCTION_ARGUMENT_TYPE_MISMATCH, f"{self._name}: a value is not an unsigned 32-bit integer"
            )
        return self._bits


NAMES: Final[AggregateTable] = {
    ("LENGTH", "COUNT"): _Count,
    ("PUSH",): _Push,
    ("MIN",): partial(_Extreme, -1),
    ("MAX",): partial(_Extreme, 1),
    ("BIT_AND",): partial(_Bits, "BIT_AND", and_),
    ("BIT_OR",): partial(_Bits, "BIT_OR", or_),
    ("BIT_XOR",): partial(_Bits, "BIT_XOR", xor),
}
