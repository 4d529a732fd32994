"""Sizes the steps of a move by their index maintenance, which can block the Raft thread far longer than the rows."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.indexes.secondary import layouts
from themis_server.statemachine.moves import move_rows
from themis_server.storage import keys
from themis_server.storage.engine import Reader

_INTERPRETED_COST: Final = 3
"""Of an index that the native writer cannot maintain. A plain index costs about as much as a row."""


class IndexCosts:
    """What the indexes of a shard add to writing or deleting a row, in rows. For one view of the shard."""

    def __init__(self, reader: Reader, shard: int) -> None:
        self._reader = reader
        self._shard = shard

    def batches(self, row_keys: Sequence[bytes], budget: int) -> Iterator[slice]:
        """Split rows into batches that each stay within a budget or have one row; there is always a batch."""
        start = spent = cost = 0
        prefix = b""
        for at, key in enumerate(row_keys):
            if (current := key[: move_rows.UUID.start]) != prefix:
                prefix, cost = current, self._cost_of(key)
            if cost and spent and spent + cost > budget:
                yield slice(start, at)
                start, spent = at, 0
            spent += cost
        yield slice(start, len(row_keys))

    def highest(self) -> int:
        """Return the cost of the most expensive row, at least 1."""
        return max([1, *[_cost(layout) for _, layout in self._reader.scan(*keys.indexes_range(self._shard))]])

    def _cost_of(self, key: bytes) -> int:
        if not key.startswith(move_rows.ENTITY):
            return 0
        return _cost(self._reader.get(keys.indexes(self._shard, move_rows.collection_of(key))))


def _cost(layout: bytes | None) -> int:
    return sum([1 if built.index.is_plain else _INTERPRETED_COST for built in layouts.decode(layout).built])
