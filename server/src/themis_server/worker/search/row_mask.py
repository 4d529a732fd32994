"""The row mask of a text or vector search: which rows of its index can pass the filters that follow it."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any, Final, NamedTuple, TypeVar

import numpy as np

from themis_server.indexes.segments import Keys, Part, Segment, key_array
from themis_server.query.execution.index_scan import SELECTIVITY_MAX
from themis_server.query.store import SearchFilter, TextQuery
from themis_server.storage.keys import UUID_BYTES
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.reads.secondary_indexes import IndexReader

T = TypeVar("T")

_UNTESTED_MAX: Final = 64
"""A search that ends within so many documents needs no column file."""
_FIRST_BATCH: Final = 32

FindColumns = Callable[[tuple[str, ...], bool], MergedColumns | None]
"""Implements `SearchMask.columns`."""


class MaskSources(NamedTuple):
    """What a search can consult in place of documents. Each gives None if it cannot tell."""

    columns: FindColumns = lambda *_: None
    indexes: IndexReader | None = None
    collection: int = 0
    matches: Callable[[TextQuery], Keys | None] = lambda _: None
    """Returns the keys of the matches of a text query."""


class SearchMask:
    """Keys, index ranges and words restrict the rows before they are ranked. Predicates are tested on column files."""

    def __init__(self, where: SearchFilter, sources: MaskSources | None = None, *, is_shared: bool = False) -> None:
        self._where = where
        self._sources = sources or MaskSources()
        self._columns: dict[tuple[str, ...], MergedColumns | None] = {}
        # Every node of a shared search would read that many, and a long page will hardly end within them.
        self._untested_max = 0 if is_shared or 2 * where.limit > _UNTESTED_MAX else _UNTESTED_MAX
        self._selected = 0
        self._test: Callable[[Keys], Keys] | None = None

    def columns(self, names: tuple[str, ...], *, may_wait: bool = False) -> MergedColumns | None:
        """Return the columns of some paths; None if there is no file. `may_wait`: even for a large one to be built."""
        if names not in self._columns:
            self._columns[names] = self._sources.columns(names, may_wait)
        return self._columns[names]

    def needs_test(self, documents: int) -> bool:
        """Whether reading so many is worth a column file."""
        return documents > self._untested_max and bool(self._where.predicates)

    def restricted(self, parts: Sequence[Part[T]]) -> Sequence[Part[T]]:
        """Return the parts with only the rows that the keys, index ranges and words of the filter allow."""
        where, (_, indexes, collection, matches) = self._where, self._sources
        if where.uuids is not None:
            uuids = sorted(where.uuids)
            prefixes = sorted({prefix for part in parts for prefix in _shard_prefixes(part.segment)})
            parts = _among(parts, key_array(b"".join([prefix.join([b"", *uuids]) for prefix in prefixes])))
        listed = indexes.lookup_keys(collection, where.ranges, SELECTIVITY_MAX) if where.ranges and indexes else None
        if listed is not None:
            parts = _among(parts, key_array(b"".join(listed)))
        if where.words is not None and (matching := matches(where.words)) is not None:
            parts = _among(parts, matching)
        return parts

    def select(self, keys: Keys) -> Keys:
        """Return those of some sorted storage keys whose entities may satisfy the predicates."""
        self._selected += len(keys)
        if not self.needs_test(self._selected):
            return keys
        if self._test is None:
            columns = self.columns(self._where.names)
            self._test = (lambda given: given) if columns is None else columns.key_filter(self._where.predicates)
        return self._test(keys)

    def selected(self, keys: Keys) -> Iterator[Keys]:
        """Like `select`, in batches that grow, since the caller may stop early."""
        start, size = 0, _FIRST_BATCH
        while start < len(keys):
            yield self.select(keys[start : start + size])
            start, size = start + size, 2 * size


def _among(parts: Sequence[Part[T]], keys: Keys) -> list[Part[T]]:
    found = []
    for segment, live in parts:
        listed = np.zeros(len(segment), np.bool_)
        listed[segment.rows_of(keys)] = True
        found.append(Part(segment, listed if live is None else listed & live))
    return found


def _shard_prefixes(segment: Segment[Any]) -> Iterator[bytes]:
    at = 0
    while at < len(segment):
        prefix = segment.keys[at : at + 1].tobytes()[:-UUID_BYTES]
        yield prefix
        at = int(segment.keys.searchsorted(key_array(prefix + b"\xff" * UUID_BYTES), "right")[0])
