"""The numbers that a query takes from sequences for the primary keys of its inserts."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import partial
from typing import Final

from themis_server.query.buffers.compact import ABSENT, UuidMap
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import Collection

_BLOCK_MAX: Final = 10_000
_AHEAD_SHARE: Final = 8
"""Operations of one row each, as in a subquery, take one in so many of the numbers used so far in advance."""


class KeyNumbers:
    """Takes numbers in blocks. A row gets the same one in each evaluation, so that the findings apply to it."""

    def __init__(self, store: WritingStore, spill: SpillSpace | None) -> None:
        self._store = store
        self._given = defaultdict[tuple[int, str], UuidMap](partial(UuidMap, spill))
        self._blocks: dict[tuple[str, str], Iterator[int]] = {}
        self._used = Counter[tuple[str, str]]()

    def number(self, collection: Collection, attribute: str, sequence: str, key_bits: int, rows_left: int) -> int:
        """Return the value of an attribute for the row with some key bits. `rows_left` includes that row."""
        given, row = self._given[collection.id, attribute], key_bits.to_bytes(16)
        if (number := given.get(row)) != ABSENT:
            return number
        name = collection.namespace, sequence
        if (number := next(self._blocks.get(name, iter(())), ABSENT)) == ABSENT:
            size = min(max(rows_left, self._used[name] // _AHEAD_SHARE, 1), _BLOCK_MAX)
            number = self._store.commits.take_numbers(collection, sequence, size)
            self._blocks[name] = iter(range(number + 1, number + size))
        self._used[name] += 1
        given.put(row, number)
        return number
