"""The row mask of a text or vector search: which rows of its index can pass the filters that follow it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Final, TypeVar

import numpy as np

from themis_server.indexes.segments import Keys, Part, Segment, key_array, key_list
from themis_server.query.execution.tie_breakers import tie_order
from themis_server.query.store import SearchFilter
from themis_server.storage.keys import UUID_BYTES
from themis_server.worker.reads.columns import MergedColumns

T = TypeVar("T")

_UNTESTED_MAX: Final = 64
"""A search that ends within so many documents needs no column file."""
_FIRST_BATCH: Final = 32

FindColumns = Callable[[tuple[str, ...]], MergedColumns | None]
"""Returns the columns of some attribute paths; None if there is no file."""


class SearchMask:
    """Keys restrict the rows before they are ranked. Predicates are tested on column files, page by page."""

    def __init__(
        self, where: SearchFilter, find_columns: FindColumns = lambda _: None, *, is_shared: bool = False
    ) -> None:
        self._where = where
        self._find_columns = find_columns
        # Every node of a shared search would read that many, and a long page will hardly end within them.
        self._untested_left = 0 if is_shared or 2 * where.limit > _UNTESTED_MAX else _UNTESTED_MAX
        self._test: Callable[[Keys], Keys] | None = None

    @property
    def has_keys(self) -> bool:
        """Whether `restricted` changes anything."""
        return self._where.uuids is not None

    @property
    def has_predicates(self) -> bool:
        """Whether `select` may drop rows."""
        return bool(self._where.predicates)

    def restricted(self, parts: Sequence[Part[T]]) -> Sequence[Part[T]]:
        """Return the parts with only the rows of the filter's keys."""
        if self._where.uuids is None:
            return parts
        found, uuids = [], sorted(self._where.uuids)
        for segment, live in parts:
            listed = np.zeros(len(segment), np.bool_)
            for prefix in _shard_prefixes(segment):
                listed[segment.rows_of(key_array(prefix.join([b"", *uuids])))] = True
            found.append(Part(segment, listed if live is None else listed & live))
        return found

    def select(self, keys: Keys) -> Keys:
        """Return those of some sorted storage keys whose entities may satisfy the predicates."""
        self._untested_left -= len(keys)
        if self._untested_left >= 0 or not self._where.predicates:
            return keys
        if self._test is None:
            columns = self._find_columns(self._where.names)
            self._test = (lambda given: given) if columns is None else columns.key_filter(self._where.predicates)
        return self._test(keys)

    def selected(self, keys: Keys) -> Iterator[Keys]:
        """Like `select`, in batches that grow, since the caller may stop early."""
        start, size = 0, _FIRST_BATCH
        while start < len(keys):
            yield self.select(keys[start : start + size])
            start, size = start + size, 2 * size

    def rank_ties(self, keys: Keys) -> Iterable[Keys] | None:
        """Select among the sorted keys of entities with one score, the winners first; None if that takes reading."""
        breakers = self._where.tie_breakers
        if not breakers:
            return None if breakers is None else self.selected(keys)
        if (columns := self._find_columns(self._where.tie_paths)) is None:
            return None
        keys = self.select(keys)
        return [keys[tie_order(breakers, columns.values_at(keys), [key[-UUID_BYTES:] for key in key_list(keys)])]]


def _shard_prefixes(segment: Segment[Any]) -> Iterator[bytes]:
    at = 0
    while at < len(segment):
        prefix = segment.keys[at : at + 1].tobytes()[:-UUID_BYTES]
        yield prefix
        at = int(segment.keys.searchsorted(key_array(prefix + b"\xff" * UUID_BYTES), "right")[0])
