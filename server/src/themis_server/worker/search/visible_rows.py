"""The rows of a search index that a restricted caller sees. A search treats all others as deleted.

The policies are evaluated once for each distinct combination of the attributes that they read, which a column file has;
without one, on each document. Masks are kept with the state of the index, which every write to the collection replaces.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache
from math import inf
from typing import Any, Final, Generic, NamedTuple, TypeVar

import numpy as np
from cachetools import LRUCache

from themis_server.indexes.fulltext.inverted_index import IntArray
from themis_server.indexes.paths import attributes_of, path_name
from themis_server.indexes.secondary.entries import KEY
from themis_server.indexes.segments import Part, RowMask, Rows, key_list
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.policies.compiled import compile_policies, compile_restriction
from themis_server.security.restrictions import Restriction
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import KeyReader, values_at
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.search.match_columns import columns_of
from themis_server.worker.search.row_mask import FindColumns
from themis_server.worker.search.segment_reader import CurrentParts, mask_cache

T = TypeVar("T")

PartsWith = Callable[[str], Sequence[Part[T]]]
"""Returns the visible rows of an index in which a path is visible too; for "", all visible rows."""

_TEST_COST: Final = 100
"""Evaluating the policies once costs as much as masking so many rows."""


def policy_columns(restriction: Restriction | None) -> tuple[str, ...]:
    """Return the columns that decide what is visible; none if that takes the documents."""
    fields = () if restriction is None else compile_policies(restriction.policies).read_fields
    return () if KEY in fields else tuple([path_name([field]) for field in fields])


def visible_parts(
    parts: CurrentParts[T],
    restriction: Restriction | None,
    columns: FindColumns,
    view: KeyReader,
    rows_max: float = inf,
) -> PartsWith[T]:
    """Narrow an index, lazily. `columns` and `view` must show the same state as `parts`.

    The result raises `NeedsWorker` if it takes more work than masking `rows_max` rows.
    """
    if restriction is None:
        return lambda _: parts
    return cache(_VisibleRows(parts, restriction, columns, view, rows_max).parts)


class _VisibleRows(Generic[T]):
    def __init__(
        self,
        parts: CurrentParts[T],
        restriction: Restriction,
        columns: FindColumns,
        view: KeyReader,
        rows_max: float,
    ) -> None:
        self._parts = parts
        self._restriction = restriction
        self._compiled = compile_restriction(restriction)
        self._columns = columns
        self._view = view
        self._rows_max = rows_max

    def parts(self, path: str) -> Sequence[Part[T]]:
        policies = self._compiled.policies
        needed = policies.hidden_fields and path and policies.hidden_fields.intersection(attributes_of(path))
        if not needed and policies.shows_all_rows:
            return self._parts
        key = self._compiled.read_digest, needed or frozenset[str]()
        if (mask := self._parts.masks.get(key)) is None:
            mask = self._mask(key[1])
            _remember(self._parts.masks, key, mask)
        found, first = [], 0
        for segment, _ in self._parts:
            found.append(Part(segment, mask[first : (first := first + len(segment))]))
        return found

    def _mask(self, needed: frozenset[str]) -> RowMask:
        """Return which rows are live and show some attributes. They are numbered through all segments."""
        sizes = [len(part.segment) for part in self._parts]
        self._afford(sum(sizes))
        mask = np.zeros(sum(sizes), np.bool_)
        fields, names = self._compiled.policies.read_fields, policy_columns(self._restriction)

        def shows(hidden: frozenset[str] | None) -> bool:
            return hidden is not None and hidden.isdisjoint(needed)

        def admits(values: Sequence[Any]) -> bool:
            return shows(self._compiled.hidden_fields_given(dict(zip(fields, values, strict=True))))

        if not any([needed.isdisjoint(rule.hide) for rule in self._compiled.policies.readers]):
            return mask
        file = self._columns(names, True) if names else None
        if fields and file is None:
            self._afford(_TEST_COST * len(mask))
        for part, first in zip(self._parts, np.cumsum([0, *sizes]), strict=False):
            rows = part.live_rows()
            if not fields:
                mask[rows + first] = admits(())
            elif file is None:
                mask[rows + first] = self._in_documents(part, rows, shows)
            else:
                mask[rows + first] = self._in_columns(file, part, rows, needed, admits)
        return mask

    def _in_documents(self, part: Part[T], rows: Rows, shows: Callable[[frozenset[str] | None], bool]) -> RowMask:
        keys, hidden_fields = key_list(part.segment.keys_at(rows)), self._compiled.hidden_fields
        pairs = zip(keys, values_at(self._view, keys), strict=True)
        verdicts = (stored is not None and shows(hidden_fields(key[-UUID_BYTES:], stored)) for key, stored in pairs)
        return np.fromiter(verdicts, np.bool_, len(keys))

    def _in_columns(
        self,
        file: MergedColumns,
        part: Part[T],
        rows: Rows,
        needed: frozenset[str],
        admits: Callable[[Sequence[Any]], bool],
    ) -> RowMask:
        combinations = file.derived(("combinations", *file.names), lambda: _combinations(file))
        known, key = file.derived("verdicts", mask_cache), (self._compiled.read_digest, needed)
        if (verdicts := known.get(key)) is None:
            self._afford(_TEST_COST * len(combinations.values))
            verdicts = np.fromiter(map(admits, combinations.values), np.bool_, len(combinations.values))
            _remember(known, key, verdicts)
        _, file_rows, recent = columns_of(file, [part.segment], rows)
        found, is_recent = np.empty(len(rows), np.bool_), file_rows < 0
        found[is_recent] = list(map(admits, recent))
        found[~is_recent] = verdicts.take(combinations.numbers.take(file_rows[~is_recent]))
        return found

    def _afford(self, rows: int) -> None:
        if rows > self._rows_max:
            raise NeedsWorker


def _remember(cache: LRUCache[Any, RowMask], key: object, mask: RowMask) -> None:
    if cache.getsizeof(mask) <= cache.maxsize:
        cache[key] = mask


class _Combinations(NamedTuple):
    """The distinct rows of some columns."""

    numbers: IntArray
    """For each row of the file, the position of its values."""
    values: Sequence[Sequence[Any]]


def _combinations(file: MergedColumns) -> _Combinations:
    first, *others = columns = list(map(file.dictionary_column, file.names))
    if not others:
        return _Combinations(first.numbers, list(zip(first.values)))
    numbers = first.numbers.astype(np.int64)
    for column in others:
        combined = numbers * len(column.values) + column.numbers
        _, firsts, numbers = np.unique(combined, return_index=True, return_inverse=True)
    return _Combinations(numbers, list(zip(*[one.values[one.numbers[firsts]] for one in columns], strict=True)))
