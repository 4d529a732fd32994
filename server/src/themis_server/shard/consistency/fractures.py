"""Detects fractured reads: reads of one statement that together show only a part of a transaction.

Every read of a shard has a `ReadStamp`. A transaction has a version in each of its shards: that of its intent, or in
the home shard that of its commit. The reads are whole if, in every shard that was read, each floor is above that
shard's entry in each vector. The argument is in docs/internals/atomic-reads.md.

Source: Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", 2014.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import lru_cache
from itertools import chain

from themis_server.statemachine.state.index_dependencies import decode_vector
from themis_server.statemachine.transactions.read_stamps import ReadStamp


class FractureDetector:
    """Accumulates the stamps of one statement's strong reads. Pure: no clock, no waiting, no storage."""

    def __init__(self, ranges_since: Mapping[int, int], *, rereads: bool) -> None:
        """Begin a statement.

        Args:
            ranges_since: of a shard map that was known before the first read began.
            rereads: whether it may read a document twice, so that even a write of one document could show in part.
        """
        self._ranges_since = ranges_since
        self._rereads = rereads
        self._floors: dict[int, int] = {}
        self._vectors: set[bytes] = set()
        self._reads: dict[tuple[int, int], tuple[int, int]] = {}
        """By shard and collection: the lowest floor, and the last write that any read may show."""
        self._is_fractured = False

    def accepts(self, stamps: Iterable[ReadStamp]) -> bool:
        """Add stamps; return whether all reads so far are whole."""
        floors, reads = self._floors, self._reads
        for stamp in stamps:
            group, floor = stamp.group, stamp.floor
            if floor < floors.setdefault(group, floor):
                floors[group] = floor
            self._vectors.update(stamp.vectors)
            if stamp.epoch > self._ranges_since.get(group, 0):  # rows move without their vectors
                self._is_fractured = True
            for collection, written in stamp.writes if self._rereads else ():
                lowest = floor
                if (earlier := reads.get((group, collection))) is not None:
                    lowest, written = min(floor, earlier[0]), max(written, earlier[1])
                    self._is_fractured |= written >= lowest
                reads[group, collection] = lowest, written
        if self._vectors and not self._is_fractured:
            required = _highest(frozenset(self._vectors))
            self._is_fractured = any([floor <= required.get(group, 0) for group, floor in floors.items()])
        return not self._is_fractured


@lru_cache(256)
def _highest(vectors: frozenset[bytes]) -> Mapping[int, int]:
    """Between two transactions all statements on some collections meet the same vectors."""
    return dict(sorted(chain.from_iterable(map(decode_vector, vectors))))
