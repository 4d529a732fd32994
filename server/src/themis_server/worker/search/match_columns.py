"""The attributes of a search's matches as dictionary codes: for testing, sorting and counting without documents."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, Final, NamedTuple
from weakref import WeakKeyDictionary

import numpy as np
import numpy.typing as npt

from themis_server.indexes.fulltext.inverted_index import IntArray, count_distinct
from themis_server.indexes.fulltext.postings import contains
from themis_server.indexes.segments import RowMask, Rows, Segment, keys_of, split_rows
from themis_server.query.store import ColumnBatch, Comparisons, Grouping, Predicate
from themis_server.query.values.dictionaries import INDIVIDUAL, Elements, ValueOrder
from themis_server.worker.reads.columns import MergedColumns

_CHANGED: Final = -1
_UNKNOWN: Final = -2
_TESTS_PER_OPERAND: Final = 16
"""With fewer distinct values than this for each operand, testing all is faster than finding their classes."""
_SPARSE_FACTOR: Final = 16
"""Codes are sorted, and not counted in an array, if the dictionary has this many times more."""


class Column(NamedTuple):
    """One attribute of some rows."""

    codes: IntArray
    name: str
    file: MergedColumns
    values: npt.NDArray[np.object_]
    """The file's dictionary."""
    recent: Sequence[Any]
    """The values of the codes beyond it, which documents written since have."""

    def values_of(self, codes: IntArray) -> list[Any]:
        """Decode codes."""
        values, size = self.values, len(self.values)
        if not self.recent:
            return list(values[codes])
        return [values[code] if code < size else self.recent[code - size] for code in codes.tolist()]

    def _order(self) -> ValueOrder:
        return self.file.derived(("order", self.name), lambda: ValueOrder(self.values.tolist()))

    def _elements(self) -> Elements:
        return self.file.derived(("elements", self.name), lambda: Elements(self.values.tolist()))

    def ranks(self) -> npt.NDArray[Any]:
        """Return a number for each row that sorts as its value does."""
        order = self._order()
        return (np.append(order.ranks, order.ranks_among(self.recent)) if self.recent else order.ranks)[self.codes]

    def has_arrays(self) -> bool:
        """Whether the dictionary has any."""
        return self.file.derived(("arrays", self.name), lambda: list in set(map(type, self.values)))

    def counted(self) -> tuple[IntArray, IntArray]:
        """Return the distinct codes, and their counts."""
        if len(self.values) > _SPARSE_FACTOR * len(self.codes):
            return count_distinct(self.codes.astype(np.int64))
        counts = np.bincount(self.codes)
        return (codes := counts.nonzero()[0]), counts[codes]

    def passing(self, test: Predicate) -> RowMask:
        """Return which rows pass a test. It sees only values that they have, and of `Comparisons` one of each class."""
        codes, passes = self.counted()[0], np.zeros(len(self.values) + len(self.recent), np.bool_)
        if isinstance(test, Comparisons):
            operands, test = test.operands, test.test
            if len(codes) > _TESTS_PER_OPERAND * (len(operands) + 1):
                classes = np.append(self._classes(operands), np.full(len(self.recent), INDIVIDUAL))[codes]
                is_shared = classes != INDIVIDUAL
                shared, classes, codes = codes[is_shared], classes[is_shared], codes[~is_shared]
                members = np.full(classes.max(initial=0) + 1, -1)
                members[classes] = shared
                verdicts = members >= 0
                verdicts[verdicts] = self._verdicts(test, members[verdicts])
                passes[shared] = verdicts[classes]
        passes[codes] = self._verdicts(test, codes)
        return passes.take(self.codes)

    def _classes(self, operands: Sequence[Any]) -> IntArray:
        found = self._elements().classes(operands) if self.has_arrays() else None
        return self._order().classes(operands) if found is None else found

    def _verdicts(self, test: Predicate, codes: IntArray) -> RowMask:
        return np.fromiter(map(bool, map(test, self.values_of(codes))), np.bool_, len(codes))

    def counted_elements(self) -> list[Sequence[Any]]:
        """Return values and their counts, where an array of one element may stand for all arrays that have it."""
        size, elements = len(self.values), self._elements()
        counts = np.bincount(self.codes, minlength=size + len(self.recent))
        by_element, recent = elements.counts(counts[:size]), counts[size:].nonzero()[0]
        found = by_element.nonzero()[0]
        values = [[elements.values[code]] for code in found.tolist()] + self.values_of(recent + size)
        return [values, by_element[found].tolist() + [1] * len(recent)]


class MatchColumns(NamedTuple):
    """Some attributes of some rows of an index."""

    file: MergedColumns
    file_rows: IntArray
    """For each row, its number in the column file; or, if it was written since, the complement of one in `recent`."""
    recent: Sequence[Sequence[Any]]

    def where(self, selected: RowMask | Rows) -> MatchColumns:
        """Return those of fewer rows."""
        return self._replace(file_rows=self.file_rows[selected])

    def column(self, name: str) -> Column:
        """Return one attribute."""
        (stored, values), rows = self.file.dictionary_column(name), self.file_rows
        if not self.recent:
            return Column(stored.take(rows), name, self.file, values, ())
        codes, is_stored, at = len(values) + ~rows.astype(np.int64), rows >= 0, self.file.names.index(name)
        codes[is_stored] = stored.take(rows[is_stored])
        return Column(codes, name, self.file, values, [row[at] for row in self.recent])

    def counted(self, grouping: Grouping) -> ColumnBatch:
        """Return the distinct rows of some attributes, with their counts as a last column."""
        first, *others = columns = list(map(self.column, grouping.names))
        if grouping.by_element and first.has_arrays():
            return ColumnBatch(len(first.codes), first.counted_elements())
        if not others:
            codes, counts = first.counted()
            return ColumnBatch(len(first.codes), [first.values_of(codes), counts.tolist()])
        groups = first.codes.astype(np.int64)
        for column in others:
            combined = groups * (len(column.values) + len(column.recent)) + column.codes
            _, firsts, groups = np.unique(combined, return_index=True, return_inverse=True)
        values = [column.values_of(column.codes[firsts]) for column in columns]
        return ColumnBatch(len(groups), [*values, np.bincount(groups).tolist()])


def columns_of(file: MergedColumns, segments: Sequence[Segment[Any]], rows: Rows) -> MatchColumns:
    """Return the attributes of ascending rows, numbered through some segments. It reads the recently written ones."""
    pieces = [_file_rows(file, segment, own) for segment, own in split_rows(segments, rows)]
    file_rows = pieces[0] if len(pieces) == 1 else np.concatenate([np.empty(0, np.int32), *pieces])
    changed = (file_rows == _CHANGED).nonzero()[0]
    file_rows[changed] = ~np.arange(len(changed))
    return MatchColumns(file, file_rows, file.read(keys_of(segments, rows[changed])) if len(changed) else ())


def _file_rows(file: MergedColumns, segment: Segment[Any], rows: Rows) -> IntArray:
    """Each row of a segment is looked up in a file only once, by the first search that matches it."""
    by_segment = file.derived("segment rows", WeakKeyDictionary[Segment[Any], IntArray])
    if (known := by_segment.get(segment)) is None:
        known = by_segment[segment] = file.lasting(lambda: np.full(len(segment), _UNKNOWN, np.int32))
    found = known.take(rows)
    if len(unknown := (found == _UNKNOWN).nonzero()[0]):
        keys = segment.keys_at(rows[unknown])
        unknown = unknown[order := keys.argsort(kind="stable")]
        found[unknown] = known[rows[unknown]] = file.rows_of(keys[order])
    if len(file.changed):
        changed = segment.rows_of(file.changed)
        found[rows.searchsorted(changed[contains(rows, changed)])] = _CHANGED
    return found
