"""The hash table of a COLLECT, which spills.

Whenever memory is full, the groups are written as a sorted run and the table starts empty. The merge of the runs brings
the pieces of each group together, in the order of their rows. After the first run, values are spilled as they are and
not accumulated, so that every aggregate sees the same values in the same order as in memory.

If the rows of a group are few and far apart, nearly every row would become a piece. The rest of the input is then
partitioned by hash, and grouped one partition at a time, which keeps the order of each group's rows.

A group is a list; `codegen.aggregation` describes it.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, compress, count
from operator import eq, itemgetter
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES, sets
from themis_server.query.execution.aggregation import COUNTS, BatchAggregator
from themis_server.query.execution.distinct import DistinctCounter
from themis_server.query.execution.row_buffer import RowBuffer
from themis_server.query.execution.rows import order_rows
from themis_server.query.run import Run
from themis_server.query.spill.rows import PartitionedFile
from themis_server.query.spill.space import FIRST_CHECK, MemoryWatch
from themis_server.query.values.arrays import keys_of

_PIECE_VALUES: Final = 1000
"""A group with more buffered or distinct values is written, or sent by a fragment, in several pieces."""
_SPARSE: Final = 0.75
"""With more groups per row a large table saves little. It then holds only one run, and fits the processor's cache."""
_PARTITIONED_MIN: Final = 1 / 16
_PARTITIONED_MAX: Final = 0.98
"""The groups per row in the first full table at which partitioning pays.

With fewer, the pieces are much smaller than the input. With more, keys hardly repeat, and a group is one piece anyway.
"""
PARTITIONS: Final = 61
"""A prime, because an integer is its own hash."""
_PARTITION_BUFFER_ROWS: Final = 128 * PARTITIONS
_PARTITION_BLOCK_BYTES: Final = 16 << 10

Group = list[Any]


class GroupLayout:
    """Splits and combines the groups of one COLLECT."""

    def __init__(
        self, run: Run, columns: int, direct: Sequence[str], aggregator: BatchAggregator | None, *, has_into: bool
    ) -> None:
        """A group has `columns` keys, then the `direct` aggregates, then the state of the `aggregator`, then INTO."""
        self._run = run
        self.columns = columns
        self.aggregator = aggregator
        self._direct = dict(enumerate(direct, columns))
        self._buffer_at = columns + len(direct)
        self._has_into = has_into
        names = self._direct if aggregator is None else dict(enumerate(aggregator.names))
        self._sets = {at: name for at, name in names.items() if name in sets.ALL}
        """The aggregates over distinct values, by their positions among a group's accumulators."""

    def _accumulators(self, group: Group) -> list[Any] | None:
        return group if self.aggregator is None else group[self._buffer_at + 1]

    def pieces(self, groups: Iterable[Group]) -> Iterable[Group]:
        """Return groups of bounded size, but for INTO and PUSH, that together equal the given ones."""
        if self.aggregator is None and not self._sets:
            return groups
        return self._split(groups)

    def _split(self, groups: Iterable[Group]) -> Iterator[Group]:
        buffer_at, aggregator = self._buffer_at, self.aggregator
        for group in groups:
            large = self._take_large_sets(group) if self._sets else ()
            buffer: list[Any] = []
            if aggregator is not None and (large or len(group[buffer_at]) > _PIECE_VALUES):
                buffer, group[buffer_at] = group[buffer_at], []
            yield group
            for at, values in large:
                for start in range(0, len(values), _PIECE_VALUES):
                    accumulators = piece = self._empty(group)
                    if aggregator is not None:
                        accumulators = piece[buffer_at + 1] = aggregator.new_accumulators()
                    accumulators[at].merge(self._run, values[start : start + _PIECE_VALUES])
                    yield piece
            for start in range(0, len(buffer), _PIECE_VALUES):
                piece = self._empty(group)
                piece[buffer_at] = buffer[start : start + _PIECE_VALUES]
                yield piece

    def _take_large_sets(self, group: Group) -> list[tuple[int, list[Any]]]:
        found, accumulators = [], self._accumulators(group)
        for at, name in self._sets.items():
            if accumulators is not None and accumulators[at].size > _PIECE_VALUES:
                found.append((at, accumulators[at].partial()))
                accumulators[at] = AGGREGATES[name]()
        return found

    def _empty(self, group: Group) -> Group:
        piece = [
            *group[: self.columns],
            *[0 if name in COUNTS else AGGREGATES[name]() for name in self._direct.values()],
        ]
        if self.aggregator is not None:
            piece += [[], None]
        return [*piece, []] if self._has_into else piece

    def combine(self, group: Group, later: Group) -> None:
        """Add a later piece to a group."""
        run, buffer_at = self._run, self._buffer_at
        for at, name in self._direct.items():
            if name in COUNTS:
                group[at] += later[at]
            else:
                group[at].merge(run, later[at].partial())
        if self.aggregator is not None:
            if later[buffer_at + 1] is not None:
                for at in self._sets:
                    group[buffer_at + 1][at].merge(run, later[buffer_at + 1][at].partial())
            group[buffer_at] += later[buffer_at]
            if len(group[buffer_at]) > _PIECE_VALUES:
                self.aggregator.flush(group)
        if self._has_into:
            group[-1] += later[-1]
        if self._sets and (accumulators := self._accumulators(group)) is not None:
            for at, name in self._sets.items():
                one = accumulators[at]
                if name in sets.COUNTING and not isinstance(one, DistinctCounter) and one.size > _PIECE_VALUES:
                    accumulators[at] = DistinctCounter(run, one.partial())


class GroupTable:
    """The groups of one execution of a COLLECT.

    Generated code adds each row to `table` or, once there are any, to one of the `partitions`, and calls `check`.
    At the end of its input it adds the `deferred` rows to the table.
    """

    __slots__ = ("_deferred", "_layout", "_rows", "_rows_max", "_run", "_spilled", "_watch", "partitions", "table")

    def __init__(self, run: Run, layout: GroupLayout) -> None:
        self._run = run
        self._layout = layout
        self._watch = MemoryWatch(run.spill)
        self._rows = FIRST_CHECK
        self._rows_max = sys.maxsize
        self._spilled: RowBuffer | None = None
        self._deferred: PartitionedFile | None = None
        self.table: dict[Any, Group] = {}
        self.partitions: list[list[Any]] = []

    def check(self) -> int:
        """Spill if memory is full. Return after how many more rows to call again."""
        if self._rows >= self._rows_max or self._watch.is_full(self._rows):
            self._rows, self._rows_max = 0, self._free_memory()
            self._watch.restart()
        before, self._rows = self._rows, min(self._watch.check_at, self._rows_max)
        return self._rows - before

    def _free_memory(self) -> int:
        """Write the groups or the buffered rows. Return the most rows to take before the next time."""
        if self._deferred is not None:
            self._deferred.flush()
            return _PARTITION_BUFFER_ROWS
        is_first, groups_per_row = self._spilled is None, len(self.table) / self._rows
        run_rows = self._spill().run_rows
        if is_first and self._layout.columns and _PARTITIONED_MIN < groups_per_row < _PARTITIONED_MAX:
            assert self._run.spill is not None
            self._deferred = PartitionedFile(self._run.spill, _PARTITION_BLOCK_BYTES, PARTITIONS)
            self.partitions += self._deferred.buffers
            return _PARTITION_BUFFER_ROWS
        return run_rows if groups_per_row > _SPARSE else sys.maxsize

    def deferred(self) -> Iterator[Iterator[Any]]:
        """Yield the rows of each partition. Each starts with an empty table, to be checked at `FIRST_CHECK` rows."""
        file, self._deferred = self._deferred, None
        if file is None:
            return
        file.flush()
        for partition in range(PARTITIONS):
            self._spill()
            self._rows, self._rows_max = FIRST_CHECK, sys.maxsize
            self._watch.restart()
            yield file.read(partition)

    def _spill(self) -> RowBuffer:
        layout = self._layout
        if self._spilled is None:
            self._spilled = RowBuffer(self._run, (False,) * layout.columns)
            if layout.aggregator is not None:
                layout.aggregator.set_flushing(False)
        self._spilled.rows += self.table.values()
        self.table.clear()
        self._spilled.spill(layout.pieces)
        return self._spilled

    def _take_sorted(self) -> list[Group]:
        groups = list(self.table.values())
        self.table.clear()
        order_rows(groups, (False,) * self._layout.columns)
        return groups

    def partial_groups(self) -> Iterable[Group]:
        """Return the groups in key order, possibly in several pieces each: the final stage merges them anyway."""
        if self._spilled is None:
            return self._layout.pieces(self._take_sorted())
        return chain.from_iterable(self._merged_runs(self._spilled))

    def groups(self) -> Iterable[Group]:
        """Return the groups in key order."""
        if self._spilled is None:
            return self._take_sorted()
        return chain.from_iterable(self._combine(self._merged_runs(self._spilled)))

    def _merged_runs(self, spilled: RowBuffer) -> Iterator[list[Group]]:
        self._spill()
        if self._layout.aggregator is not None:
            self._layout.aggregator.set_flushing(True)
        return spilled.batches()

    def _combine(self, batches: Iterable[list[Group]]) -> Iterator[Iterable[Group]]:
        """Combine the pieces of each group. The last group of a batch may go on in the next."""
        columns, combine = self._layout.columns, self._layout.combine
        last: list[Group] = []
        for batch in filter(None, batches):
            batch[:0] = last
            parts = [keys_of(list(map(itemgetter(at), batch))) for at in range(columns)] or [[None] * len(batch)]
            keys = parts[0] if len(parts) == 1 else list(zip(*parts, strict=True))
            first = previous = 0
            # Only pieces with the key of their predecessor need work; they are emptied.
            for at in compress(count(1), map(eq, keys, keys[1:])):
                if at - 1 != previous:
                    first = at - 1
                combine(batch[first], batch[at])
                batch[at], previous = [], at
            groups = list(filter(None, batch))
            last = [groups.pop()]
            yield groups
        yield last
