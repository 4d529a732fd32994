"""The search operator: it matches a text once, masks the matches once, and gives their page and all their counts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import chain
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.fulltext.postings import contains
from themis_server.indexes.paths import ENTITY_NAME
from themis_server.indexes.segments import RowMask, Rows, first_rows, key_list, keys_of, sorted_keys
from themis_server.query.store import ColumnBatch, Comparisons, SortKey, TextMatches, TextOrder, TextSearch
from themis_server.query.values.dictionaries import ValueOrder
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair, entities_at, paged
from themis_server.worker.search.fulltext import FloatArray, MergedTextIndex
from themis_server.worker.search.match_columns import MatchColumns, columns_of
from themis_server.worker.search.row_mask import SearchMask

_MATCHED_FRACTION_MAX: Final = 0.1
"""If a larger fraction of the collection must be read, a full scan is faster."""
_COUNTED_FRACTION_MAX: Final = 0.02
_SURPLUS_MAX: Final = 32
"""Reading so many documents more than are wanted is cheaper than sorting them by a column file."""
_GROWTH: Final = 2
_BATCH_MIN: Final = 8
"""For every batch but the first, which is enough unless a filter rejects some."""


def search_text(index: MergedTextIndex, search: TextSearch, mask: SearchMask) -> TextMatches:
    """Implement `query.store.Searcher.fulltext_search`."""
    return _Operator(index, search, mask).run()


class _Operator:
    def __init__(self, index: MergedTextIndex, search: TextSearch, mask: SearchMask) -> None:
        self._index = index
        self._search = search
        self._mask = mask
        self._rows = index.matching(search.query)
        """The matches that may pass the filters and have not been returned, in ascending order."""
        self._scores: FloatArray | None = None
        self._is_tested = not search.where.predicates
        """Whether all `_rows` satisfy the predicates."""

    def run(self) -> TextMatches:
        search, mask, order = self._search, self._mask, self._search.order
        counted = [name for grouping in search.groupings for name in grouping.names]
        columns = None
        if search.groupings or (order is not None and (order.group or order.keys[0].path)):
            columns = self._apply_predicates(*counted)
        counts = self._counts(columns) if self._is_tested and search.where.uuids is None else None
        if not search.wants_hits:
            return TextMatches(None, {}, counts)
        if len(self._rows) and not (self._is_tested and search.where.has_all_filters):
            self._keep(self._listed())
        if order is not None:
            scores: dict[bytes, float] = {}
            is_index_cheaper = order.has_index and self._is_long() and not self._can_order(order)
            return TextMatches(None if is_index_cheaper else self._ordered(order, scores), scores, counts)
        if self._is_long() and self._is_tested:
            return TextMatches(None, {}, counts)
        keys = sorted_keys(self._index.segments, self._rows)
        batches = (entities_at(self._index.view, key_list(some)) for some in mask.selected(keys))
        return TextMatches(paged(chain.from_iterable(batches)), {}, counts)

    def _is_long(self) -> bool:
        return len(self._rows) > _MATCHED_FRACTION_MAX * self._index.row_count

    # The mask

    def _columns(self, rows: Rows, *names: str) -> MatchColumns | None:
        # Counting reads and tokenizes every match otherwise, which soon costs more than building the file.
        may_wait = bool(self._search.groupings) and len(rows) > _COUNTED_FRACTION_MAX * self._index.row_count
        file = self._mask.columns(tuple(dict.fromkeys(names)), may_wait=may_wait)
        return None if file is None else columns_of(file, self._index.segments, rows)

    def _keep(self, selected: RowMask | Rows | None) -> None:
        if selected is not None:
            self._rows = self._rows[selected]
            self._scores = None if self._scores is None else self._scores[selected]

    def _listed(self) -> RowMask | None:
        """Return which matches have one of the filter's keys, and an entry in its index ranges."""
        parts = self._mask.restricted(self._index.parts)
        return None if parts is self._index.parts else contains(self._index.live_rows(parts), self._rows)

    def _apply_predicates(self, *others: str) -> MatchColumns | None:
        """Drop the matches that fail a predicate, if there is a column file; return it with some other attributes."""
        where = self._search.where
        self._is_tested |= not len(self._rows)
        if not len(self._rows) or not (names := (*where.names, *others)):
            return None
        if (columns := self._columns(self._rows, *names)) is None:
            return None
        for name, test in where.predicates:
            self._keep(passes := columns.column(name).passing(test).nonzero()[0])
            columns = columns.where(passes)
        self._is_tested = True
        return columns

    def _counts(self, columns: MatchColumns | None) -> list[list[ColumnBatch]] | None:
        found, total = list[list[ColumnBatch]](), len(self._rows)
        for grouping in self._search.groupings:
            if not total or not grouping.names:
                found.append([ColumnBatch(total, [[total]])] if total else [])
            elif columns is None:
                return None
            else:
                found.append([columns.counted(grouping)])
        return found

    # The order

    def _can_order(self, order: TextOrder) -> bool:
        """Whether the first key divides the matches, or they are so few that it need not."""
        path, is_few = order.keys[0].path, len(self._rows) <= self._search.where.limit + _SURPLUS_MAX
        return path is None or is_few or self._mask.columns((path,)) is not None

    def _ordered(self, order: TextOrder, scores: dict[bytes, float]) -> Iterator[Iterable[Pair]]:
        """Yield ever larger batches of the first matches that are left, and record their scores."""
        index, size, returned = self._index, max(self._search.where.limit, 1), 0
        if order.formula is not None and len(self._rows):
            self._scores = index.scores(self._rows, order.formula, order.weights)
        if order.group and self._is_tested and len(self._rows):
            self._keep(self._leaders(order, order.group))
        while len(self._rows):
            if not self._is_tested and self._mask.needs_test(returned + size) and self._apply_predicates():
                size = max(self._search.where.limit, 1)
                continue
            batch = self._first(order, size)
            keys = key_list(keys_of(index.segments, self._rows[batch]))
            own = [0.0] * len(keys) if self._scores is None else self._scores[batch].tolist()
            scores.update(zip([key[-UUID_BYTES:] for key in keys], own, strict=True))
            yield entities_at(index.view, sorted(keys))
            is_left = np.ones(len(self._rows), np.bool_)
            is_left[batch] = False
            self._keep(is_left)
            size, returned = max(_GROWTH * size, _BATCH_MIN), returned + len(batch)

    def _first(self, order: TextOrder, count: int) -> Rows:
        """Return the ascending positions of the first `count` matches; of more, if that spares splitting a tie."""
        found, tied = list[Rows](), np.arange(len(self._rows))
        for key in order.keys:
            is_few = len(tied) <= count + (_SURPLUS_MAX if key.path else 0)
            if is_few or (ranks := self._ranks(key, tied)) is None:
                break
            # Partitioning is slow if most are equal, as in a blank search.
            if (last := ranks.min()) < ranks.max():
                last = np.partition(ranks, count - 1)[count - 1]
                found.append(tied[ranks < last])
                tied, count = tied[ranks == last], count - len(found[-1])
        else:
            if order.is_complete and len(tied) > count:
                tied = self._rows.searchsorted(first_rows(self._index.segments, self._rows[tied], count))
        return np.sort(np.concatenate([*found, tied]))

    def _ranks(self, key: SortKey, positions: Rows) -> npt.NDArray[Any] | None:
        """Return numbers that ascend in the order of a key; None if that takes reading the documents."""
        if key.path is None:
            assert self._scores is not None
            ranks: npt.NDArray[Any] = self._scores[positions]
        elif (columns := self._columns(rows := self._rows[positions], key.path)) is None:
            return None
        elif key.path == ENTITY_NAME:
            column, keys = columns.column(key.path), key_list(keys_of(self._index.segments, rows))
            names = zip(column.values_of(column.codes), keys, strict=True)
            ranks = ValueOrder([name or uuid_from_bytes(one[-UUID_BYTES:]) for name, one in names]).ranks
        else:
            ranks = columns.column(key.path).ranks()
        return -ranks if key.descending else ranks

    def _leaders(self, order: TextOrder, group: str) -> RowMask | None:
        """Return which matches are the first of their group, or have none; None if that is unknown."""
        columns, everything = self._columns(self._rows, group), np.arange(len(self._rows))
        ranks = [one for key in order.keys if (one := self._ranks(key, everything)) is not None]
        if columns is None or len(ranks) < len(order.keys):
            return None
        in_order = keys_of(self._index.segments, self._rows).argsort(kind="stable")
        in_order = in_order[np.lexsort([one[in_order] for one in reversed(ranks)])]
        column = columns.column(group)
        is_leader = column.passing(Comparisons(lambda value: value is None, ()))
        is_leader[in_order[np.unique(column.ranks()[in_order], return_index=True)[1]]] = True
        return is_leader
