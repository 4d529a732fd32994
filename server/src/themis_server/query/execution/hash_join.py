"""A hash join. If its table outgrows memory, `spilled_table` takes over."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, Final

from themis_server.query.buffers.rows import Row
from themis_server.query.buffers.sorted_runs import SortedRuns
from themis_server.query.documents.scan import Read, SemiJoinFilter, scan_collection
from themis_server.query.execution.speculation import UNKNOWN_KEY
from themis_server.query.execution.spilled_table import Entry, SpilledTable, entries_of
from themis_server.query.run import Run
from themis_server.query.spill.space import MemoryWatch
from themis_server.query.store import Collection, Predicate

_PACKED_KEYS: Final = 1024

Table = dict[Any, list[Any]]
Fill = Callable[[Table, Iterable[Any]], None]
"""Inserts entities into a table under their join keys."""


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

    def join(self, rows: Iterator[tuple[Any, Row]], *, may_end_early: bool = False) -> Iterator[tuple[Any, Row]]:
        """Map each (key, row) to (entities, row), in order. Rows without a match may be omitted.

        Unless the caller `may_end_early`, any number of rows may be read ahead.
        """
        first = next(rows, None)
        if first is None:
            return iter(())
        table, rows = self(), chain([first], rows)
        if isinstance(table, SpilledTable) and not may_end_early:
            return table.join(rows)
        get = table.get
        return ((found, row) for key, row in rows if (found := get(key, ())))

    def candidates(self, key: Any) -> Iterable[Any]:
        """Return the entities that may match, if keys can be `UNKNOWN_KEY`. The caller applies all filters again."""
        if key == UNKNOWN_KEY:
            return scan_collection(self._run, self._collection, self._read)
        table = self()
        return [*table.get(key, ()), *table.get(UNKNOWN_KEY, ())]

    def _build(self) -> Table | SpilledTable:
        run = self._run
        entities = iter(
            scan_collection(run, self._collection, self._read, self._predicates, self._semi_joins, reads_all=True)
        )
        table: Table = {}
        spilled: SortedRuns | None = None
        watch, count = MemoryWatch(run.spill), 0
        while batch := list(islice(entities, watch.check_at - count)):
            self._fill(table, batch)
            count += len(batch)
            if watch.is_full(count):
                assert run.spill is not None
                spilled, count = spilled or SortedRuns(run.spill, (False,)), 0
                spilled.spill(_take_entries(table))
        if run.spill is None or spilled is None:
            return table
        spilled.spill(_take_entries(table))
        return SpilledTable(run.spill, spilled, spilled.spilled_bytes)


def _take_entries(table: Table) -> Iterator[Entry]:
    """Pack the table in batches, freeing it meanwhile."""
    keys, buckets = list(table), list(table.values())
    table.clear()
    while keys:
        yield from entries_of(keys[-_PACKED_KEYS:], buckets[-_PACKED_KEYS:])
        del keys[-_PACKED_KEYS:], buckets[-_PACKED_KEYS:]
