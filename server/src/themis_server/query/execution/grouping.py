"""The hash table of a COLLECT, which spills.

Whenever memory is full, the groups are written as a sorted run and the table starts empty. The merge of the runs brings
the pieces of each group together, in the order of their rows. After the first run, values are spilled as they are and
not accumulated, so that every aggregate sees the same values in the same order as in memory.

A group is a list; `codegen.aggregation` describes it.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import chain
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES, sets
from themis_server.query.execution.aggregation import COUNTS, BatchAggregator
from themis_server.query.execution.distinct import DistinctCounter
from themis_server.query.execution.row_buffer import RowBuffer
from themis_server.query.execution.rows import order_rows
from themis_server.query.run import Run
from themis_server.query.spill.space import FIRST_CHECK, MemoryWatch
from themis_server.query.values.arrays import keys_of

_PIECE_VALUES: Final = 1000
"""A group with more buffered or distinct values is written, or sent by a fragment, in several pieces."""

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
    """The groups of one execution of a COLLECT. Generated code fills `table` and calls `check`."""

    __slots__ = ("_layout", "_rows", "_run", "_spilled", "_watch", "table")

    def __init__(self, run: Run, layout: GroupLayout) -> None:
        self._run = run
        self._layout = layout
        self._watch = MemoryWatch(run.spill)
        self._rows = FIRST_CHECK
        self._spilled: RowBuffer | None = None
        self.table: dict[Any, Group] = {}

    def check(self) -> int:
        """Spill if memory is full. Return after how many more rows to call again."""
        if self._watch.is_full(self._rows):
            self._spill()
            self._rows = 0
        before, self._rows = self._rows, self._watch.check_at
        return self._rows - before

    def _spill(self) -> None:
        layout = self._layout
        if self._spilled is None:
            self._spilled = RowBuffer(self._run, (False,) * layout.columns)
            if layout.aggregator is not None:
                layout.aggregator.set_flushing(False)
        self._spilled.rows += self.table.values()
        self.table.clear()
        self._spilled.spill(layout.pieces)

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
        return self._take_sorted() if self._spilled is None else self._combine(self._merged_runs(self._spilled))

    def _merged_runs(self, spilled: RowBuffer) -> Iterator[list[Group]]:
        self._spill()
        if self._layout.aggregator is not None:
            self._layout.aggregator.set_flushing(True)
        return spilled.batches()

    def _combine(self, batches: Iterable[list[Group]]) -> Iterator[Group]:
        columns, combine = self._layout.columns, self._layout.combine
        group: Group | None = None
        previous: Any = object()
        for batch in batches:
            keys = [keys_of([piece[at] for piece in batch]) for at in range(columns)] or [[None] * len(batch)]
            for key, piece in zip(keys[0] if len(keys) == 1 else zip(*keys, strict=True), batch, strict=True):
                if group is not None and key == previous:
                    combine(group, piece)
                    continue
                if group is not None:
                    yield group
                group, previous = piece, key
        if group is not None:
            yield group
