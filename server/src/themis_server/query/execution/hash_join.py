"""The build side of a hash join.

A table that outgrows memory is partitioned by hash into small blocks on disk, and a probe reads the block of its key.
Unlike in a Grace join, the probe side is not partitioned: its rows keep their order and keep streaming, and a
subquery can probe once for each outer row.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.execution.row_buffer import RowBuffer
from themis_server.query.execution.scan import Read, SemiJoinFilter, scan_collection
from themis_server.query.run import Run
from themis_server.query.spill.rows import RowFile
from themis_server.query.spill.space import MemoryWatch, SpillSpace
from themis_server.query.store import Collection, Predicate

Table = dict[Any, list[Any]]
Fill = Callable[[Table, Iterable[Any]], None]
"""Inserts entities into a table under their join keys."""
_Entry = tuple[int, Any, list[Any]]
"""The hash of a key, the key, and entities that have it."""

_PARTITION_BYTES: Final = 512
"""A probe decodes a whole partition; each partition takes 16 bytes of memory."""
_BUCKET_MAX: Final = 32
"""The entities of a frequent key are written in slices of this many, and may span partitions."""
_SPILL_KEYS: Final = 32_768
"""Keys per run. Their entries take memory while the table is still full."""


class SpilledTable:
    """A hash table on disk."""

    def __init__(self, space: SpillSpace, entries: Iterable[_Entry]) -> None:
        """Write entries, which are ordered by hash."""
        self._file = RowFile(space, _PARTITION_BYTES)
        self._last_hashes = array("q", (block[-1][0] for block in self._file.write_blocks(_coalesced(entries))))

    def get(self, key: Any, default: tuple[()]) -> Iterable[Any]:
        """Return the entities with a key, in scan order, like `dict.get`."""
        code, last_hashes = hash(key), self._last_hashes
        first = bisect_left(last_hashes, code)
        if first == len(last_hashes):
            return default
        found = self._read(first, key)
        if last_hashes[first] != code:
            return found
        following = range(first + 1, min(bisect_right(last_hashes, code, first) + 1, len(last_hashes)))
        return chain(found, chain.from_iterable(self._read(number, key) for number in following))

    def _read(self, number: int, key: Any) -> list[Any]:
        found = []
        for _, other, entities in self._file.read(number):
            if other == key:
                found += entities
        return found


def _coalesced(entries: Iterable[_Entry]) -> Iterator[_Entry]:
    """Join the small buckets that one key has in several runs."""
    last: _Entry | None = None
    for entry in entries:
        if last is not None and last[1] == entry[1] and len(last[2]) < _BUCKET_MAX:
            last[2].extend(entry[2])
            continue
        if last is not None:
            yield last
        last = entry
    if last is not None:
        yield last


class HashTable:
    """A collection by join key, built on the first probe."""

    __slots__ = ("_collection", "_fill", "_predicates", "_read", "_run", "_semi_joins", "_table")

    def __init__(
        self,
        run: Run,
        collection: Collection,
        read: Read,
        fill: Fill,
        predicates: Sequence[tuple[int, Predicate]] = (),
        semi_joins: Sequence[SemiJoinFilter] = (),
    ) -> None:
        """`predicates` and `semi_joins` are passed to `scan_collection`."""
        self._run = run
        self._collection = collection
        self._read = read
        self._fill = fill
        self._predicates = predicates
        self._semi_joins = semi_joins
        self._table: Table | SpilledTable | None = None

    def __call__(self) -> Table | SpilledTable:
        """Return the entities by their keys."""
        if self._table is None:
            self._table = self._build()
        return self._table

    def _build(self) -> Table | SpilledTable:
        run = self._run
        entities = iter(scan_collection(run, self._collection, self._read, self._predicates, self._semi_joins))
        table: Table = {}
        watch, spilled, count = MemoryWatch(run.spill), RowBuffer(run, (False,)), 0
        while batch := list(islice(entities, watch.check_at - count)):
            self._fill(table, batch)
            count += len(batch)
            if watch.is_full(count):
                _spill(table, spilled)
                count = 0
        if run.spill is None or not spilled.is_spilled:
            return table
        _spill(table, spilled)
        return SpilledTable(run.spill, spilled)


def _spill(table: Table, spilled: RowBuffer) -> None:
    keys = iter(table)
    while batch := list(islice(keys, _SPILL_KEYS)):
        spilled.rows += _entries(table, batch)
        spilled.spill()
    table.clear()


def _entries(table: Table, keys: list[Any]) -> Iterator[_Entry]:
    for key in keys:
        code, bucket = hash(key), table[key]
        if len(bucket) <= _BUCKET_MAX:
            yield code, key, bucket
        else:
            for start in range(0, len(bucket), _BUCKET_MAX):
                yield code, key, bucket[start : start + _BUCKET_MAX]
