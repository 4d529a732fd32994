"""The groups of a COLLECT: hash aggregation, and sort aggregation where a hash table is too large.

Whenever memory is full, the groups are written as sorted runs and the table starts empty. The merge of the runs brings
the pieces of each group together, in the order of their rows. After the first run, values are kept as they are and not
accumulated, so that every aggregate sees the same values in the same order as in one table.

A table of many groups with few rows each saves little, and misses the processor's cache at every row. It is bypassed:
each row goes to the runs as a piece of its own. If the groups turn out to have many rows, they return to the table.

A group is a list; `codegen.aggregation` describes it.
"""

from __future__ import annotations

import pickle
import sys
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Any, Final

from themis_server.query.aggregates import AGGREGATES, keeps_values, sets
from themis_server.query.aggregates.numbers import numbers_in, warn_not_numeric
from themis_server.query.aggregates.percentiles import Ranked
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.buffers.rows import drain, order_rows
from themis_server.query.buffers.sorted_runs import SortedRuns
from themis_server.query.execution.aggregation import COUNTS, BatchAggregator
from themis_server.query.execution.distinct import DistinctCounter
from themis_server.query.run import Run
from themis_server.query.spill.space import FIRST_CHECK, MemoryWatch
from themis_server.query.values.arrays import keys_of

_PIECE_VALUES: Final = 1000
_PIECE_BYTES: Final = 32 << 10
"""A group with more buffered or distinct values is written, or sent by a fragment, in several pieces."""
_FEW_VALUES: Final = 16
"""The size of so few values is not measured."""
_CACHED_GROUPS: Final = 8192
"""A table of up to so many groups fits the processor's cache, and is never bypassed."""
_DENSE_ROWS: Final = 16
"""With so many rows per group, the table takes less memory than the packed rows."""
_GROUP_BYTES: Final = 2048
"""Groups return to the table only if the memory limit has this much for each."""

Group = list[Any]


def is_packable(direct: Sequence[str]) -> bool:
    """Whether a group of one row, with these unbuffered aggregates, has only values and no accumulators."""
    return all(name in COUNTS for name in direct)


def _slices(values: list[Any]) -> list[list[Any]]:
    """Split values into pieces, estimating their size from the first and the last."""
    step = min(2 * _PIECE_BYTES // len(pickle.dumps(values[:1] + values[-1:])) + 1, _PIECE_VALUES)
    return [values[start : start + step] for start in range(0, len(values), step)]


class _SpillingRanked:
    """Takes the place of a `Ranked` for a group that may not fit in memory: MEDIAN or PERCENTILE by external sort."""

    def __init__(self, run: Run, first: Ranked) -> None:
        self._wanted = first.wanted
        self._numbers = RowBuffer(run, (False,))
        self._is_invalid = False
        self.add_all(first.partial())

    def add_all(self, values: Sequence[Any]) -> None:
        """Add the values of several rows."""
        numbers, invalid = numbers_in(list(values))
        self._numbers.extend(zip(numbers))
        self._is_invalid |= invalid > 0

    def merge(self, run: Run, partial: list[Any]) -> None:
        """Add the values of another accumulator."""
        self.add_all(partial)

    def result(self, run: Run) -> Any:
        """Return the percentile."""
        if self._is_invalid:
            return warn_not_numeric(run)
        rows = self._numbers
        return self._wanted.of(len(rows), lambda start, end: [number for (number,) in islice(rows, start, end)])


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
        self.has_into = has_into
        self.is_packable = is_packable(direct)
        names = self._direct if aggregator is None else dict(enumerate(aggregator.names))
        self._sets = {at: name for at, name in names.items() if keeps_values(name)}
        """The aggregates that keep values, by their positions among a group's accumulators."""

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
            buffers: list[list[Any]] = []
            if aggregator is not None and (large or len(group[buffer_at]) > _FEW_VALUES):
                buffers = _slices(group[buffer_at])
                group[buffer_at] = [] if large else buffers.pop(0)
            yield group
            for at, slices in large:
                for values in drain(slices):
                    accumulators = piece = self._empty(group)
                    if aggregator is not None:
                        accumulators = piece[buffer_at + 1] = aggregator.new_accumulators()
                    accumulators[at].merge(self._run, values)
                    yield piece
            while buffers:
                piece = self._empty(group)
                piece[buffer_at] = buffers.pop(0)
                yield piece

    def _take_large_sets(self, group: Group) -> list[tuple[int, list[list[Any]]]]:
        found, accumulators = [], self._accumulators(group)
        for at, name in self._sets.items():
            if accumulators is None or accumulators[at].size <= _FEW_VALUES:
                continue
            if len(slices := _slices(accumulators[at].partial())) > 1:
                found.append((at, slices))
                accumulators[at] = AGGREGATES[name]()
        return found

    def _empty(self, group: Group) -> Group:
        piece = [
            *group[: self.columns],
            *[0 if name in COUNTS else AGGREGATES[name]() for name in self._direct.values()],
        ]
        if self.aggregator is not None:
            piece += [[], None]
        return [*piece, []] if self.has_into else piece

    def add(self, group: Group, later: Group) -> None:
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
            if len(group[buffer_at]) > self.aggregator.buffer_max:
                self.aggregator.flush(group)
        if self.has_into:
            group[-1] += later[-1]

    def combine(self, group: Group, later: Group) -> None:
        """Like `add`, for a group that is not spilled again: it may count or sort its values on disk."""
        self.add(group, later)
        if self._sets and (accumulators := self._accumulators(group)) is not None:
            for at, name in self._sets.items():
                one = accumulators[at]
                if name in sets.COUNTING and not isinstance(one, DistinctCounter) and one.size > _FEW_VALUES:
                    accumulators[at] = DistinctCounter(self._run, one.partial())
                elif isinstance(one, Ranked) and one.size > _PIECE_VALUES:
                    accumulators[at] = _SpillingRanked(self._run, one)


class GroupTable:
    """The groups of one execution of a COLLECT.

    Generated code adds each row to `table` or, while that `is_bypassed`, appends it to `pieces`; and it calls `check`.
    """

    def __init__(self, run: Run, layout: GroupLayout) -> None:
        self._space = run.spill
        self._layout = layout
        self._watch = MemoryWatch(run.spill)
        self._rows = FIRST_CHECK
        """The rows since memory was last freed."""
        self._runs: SortedRuns | None = None
        self._may_bypass = layout.is_packable and run.spill is not None
        self._bypassing_rows = 0
        self._count_at = sys.maxsize if layout.has_into else 2 * _DENSE_ROWS * _CACHED_GROUPS
        """After so many bypassing rows the groups are counted. INTO keeps all rows, which are smaller packed."""
        self.table: dict[Any, Group] = {}
        self.pieces: list[Group] = []
        self.is_bypassed = False

    def check(self) -> int:
        """Choose how to aggregate, and spill if memory is full. Return after how many more rows to call again."""
        self._bypassing_rows += len(self.pieces)
        if self._may_bypass and len(self.table) > max(_CACHED_GROUPS, self._rows // _DENSE_ROWS):
            self.pieces += self._take_pieces()
            self.is_bypassed = True
        if self._watch.is_full(self._rows):
            self._sorted_runs().spill(self._take_pieces())
            self._rows, self._may_bypass = 0, self._layout.is_packable
        if self.is_bypassed:
            runs = self._pack()
            if self._bypassing_rows >= self._count_at:
                self._review_bypass(runs)
        before, self._rows = self._rows, self._watch.check_at
        return self._rows - before

    def _review_bypass(self, runs: SortedRuns) -> None:
        assert self._space is not None
        groups = runs.count_keys()
        if groups * _GROUP_BYTES > self._space.memory_bytes_max:
            self._count_at = sys.maxsize
        elif groups * _DENSE_ROWS > self._bypassing_rows:
            self._count_at = 2 * _DENSE_ROWS * groups
        else:
            self._load()

    def _load(self) -> None:
        """Move the groups from the runs to the table, once. If they do not fit after all, it is bypassed again."""
        layout, pieces = self._layout, self._take_runs().take_groups()
        self.is_bypassed = self._may_bypass = False
        self._watch, self._count_at = MemoryWatch(self._space), sys.maxsize
        self._rows = left = FIRST_CHECK
        for piece in pieces:
            keys = keys_of(piece[: layout.columns])
            if self.is_bypassed:
                self.pieces.append(piece)
            elif (group := self.table.setdefault(keys[0] if layout.columns == 1 else tuple(keys), piece)) is not piece:
                layout.add(group, piece)
            left = left - 1 or self.check()
        self._rows -= left

    def _sorted_runs(self) -> SortedRuns:
        if self._runs is None:
            assert self._space is not None
            self._runs = SortedRuns(self._space, (False,) * self._layout.columns)
            if self._layout.aggregator is not None:
                self._layout.aggregator.set_flushing(False)
        return self._runs

    def _take_pieces(self) -> Iterable[Group]:
        return drain(self.pieces) if self.is_bypassed else self._layout.pieces(drain(self._take_table()))

    def _take_table(self) -> list[Group]:
        groups = list(self.table.values())
        self.table.clear()
        return groups

    def _pack(self) -> SortedRuns:
        runs = self._sorted_runs()
        runs.extend(self._take_pieces())
        return runs

    def _take_runs(self) -> SortedRuns:
        runs, self._runs = self._pack(), None
        if self._layout.aggregator is not None:
            self._layout.aggregator.set_flushing(True)
        return runs

    def _take_sorted(self) -> list[Group]:
        groups = self._take_table()
        order_rows(groups, (False,) * self._layout.columns)
        return groups

    def partial_groups(self) -> Iterable[Group]:
        """Return the groups in key order, possibly in several pieces each: the final stage merges them anyway."""
        if self._runs is None:
            return self._layout.pieces(self._take_sorted())
        return self._take_runs().take_groups()

    def groups(self) -> Iterable[Group]:
        """Return the groups in key order."""
        if self._runs is None:
            return self._take_sorted()
        return self._take_runs().take_groups(self._layout.combine)
