"""Duplicate elimination that spills, for RETURN DISTINCT and COUNT_DISTINCT.

Values stream through a hash set until memory is full. New values are then deferred: one external sort brings equal ones
together by their hashes, and a second restores the order in which they first came.
"""

from __future__ import annotations

from collections.abc import Iterator
from operator import itemgetter
from typing import Any

from themis_native import KeySet
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.run import Run
from themis_server.query.spill.space import FIRST_CHECK, MemoryWatch
from themis_server.query.values.arrays import key_of
from themis_server.query.values.canonical import Form, converter


class DistinctValues:
    """The values seen so far. The caller adds each to `seen`, and passes on the new ones that `admit` accepts."""

    __slots__ = ("_convert", "_count", "_deferred", "_run", "_watch", "seen")

    def __init__(self, run: Run, form: Form = ()) -> None:
        self._convert = converter(form) if form else None
        self._run = run
        self._watch = MemoryWatch(run.spill)
        self._deferred: RowBuffer | None = None
        self._count = 0
        self.seen = KeySet()

    def canonical(self, value: Any) -> Any:
        """Return what `seen` holds for a value that may have references."""
        return value if self._convert is None else self._convert(value, self._run.store.namespace)

    def admit(self, value: Any) -> int:
        """Take an unseen value. Return 0 if it was deferred, or else the size of `seen` at which to ask again."""
        if self._deferred is None:
            if not self._watch.is_full(len(self.seen)):
                return self._watch.check_at
            self._deferred = RowBuffer(self._run, (False,))
            self.seen.freeze()
            return len(self.seen)
        self._count += 1
        self._deferred.append((hash(key_of(self.canonical(value))), self._count, value))
        return 0

    def deferred(self) -> Iterator[Any]:
        """Return the distinct deferred values in order. No value may be added afterwards."""
        if self._deferred is None:
            return iter(())
        self.seen.clear()
        firsts = RowBuffer(self._run, (False,)).extend(self.first_occurrences())
        self._deferred = None
        return map(itemgetter(1), firsts)

    def first_occurrences(self) -> Iterator[tuple[int, Any]]:
        """Yield the distinct deferred values with their positions, in no particular order."""
        previous = first = None
        keys: set[Any] | None = None
        for code, position, value in self._deferred or ():
            if code != previous:
                previous, first, keys = code, value, None
            else:
                keys = keys or {key_of(self.canonical(first))}
                if (key := key_of(self.canonical(value))) in keys:
                    continue
                keys.add(key)
            yield position, value


class DistinctCounter:
    """An accumulator of COUNT_DISTINCT for a group of any size."""

    def __init__(self, run: Run, values: list[Any]) -> None:
        self._values = DistinctValues(run)
        self._check_at = FIRST_CHECK
        self.merge(run, values)

    def add(self, run: Run, value: Any) -> None:
        """Add the value of one row."""
        seen = self._values.seen
        if seen.add(value) and len(seen) >= self._check_at:
            self._check_at = self._values.admit(value)

    def merge(self, run: Run, partial: list[Any]) -> None:
        """Add the values of another accumulator."""
        for value in partial:
            self.add(run, value)

    def result(self, run: Run) -> int:
        """Return the number of distinct values."""
        return len(self._values.seen) + sum(1 for _ in self._values.first_occurrences())
