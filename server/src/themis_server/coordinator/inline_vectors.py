"""Vector search on the event loop, in the segments and column files that workers have built."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

from themis_server.derived.registry import DerivedFileRegistry, ShardInstalls
from themis_server.derived.search_indexes import SearchIndexes
from themis_server.gateway.local_state import LocalView
from themis_server.indexes.vector.vector_segment import vector_name
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import KeyReader, Pair
from themis_server.worker.columns import MergedColumns, Passing
from themis_server.worker.neighbor_search import NeighborSearch
from themis_server.worker.open_files import OpenColumnFiles

_NUMBERS_MAX: Final = 16_000_000
"""The budget of multiplications: about two milliseconds, which is what handing a search to a worker costs."""
_FILTERED_MAX: Final = 200_000
_VALUES_BYTES_MAX: Final = 64 << 10
_CHANGED_MAX: Final = 500
"""With more entities, dictionary bytes or changes since the column file, a pre-filter takes too long here."""


class InlineVectorSearch:
    """Searches existing indexes within a small budget. Event loop only."""

    def __init__(self, indexes: SearchIndexes, columns: DerivedFileRegistry) -> None:
        self._indexes = indexes
        self._column_registry = columns
        self._columns = OpenColumnFiles(columns.derived_files)

    def nearest(self, collection: int, near: VectorQuery, local: LocalView) -> Iterator[Iterator[Pair]] | None:
        """Return pages of entities, nearest first and read lazily; raises `BudgetExceeded`.

        None if a worker must search: there is no index, or too much has changed since the last search.
        """
        engine, shards, passing = local.engine, tuple(sorted(local.shards)), None
        names = (vector_name(near.attribute, len(near.target)),)
        try:
            parts = self._indexes.read_now("vectors", collection, names, shards, engine)
            if parts is not None and near.predicates and sum([len(one.segment) for one in parts]) <= _FILTERED_MAX:
                passing = self._prefilter(collection, near, shards, engine)
        except OSError:
            return None
        if parts is None or (near.predicates and passing is None):
            return None
        return NeighborSearch(parts, passing, _NUMBERS_MAX).pages(near, engine)

    def _prefilter(self, collection: int, near: VectorQuery, shards: ShardInstalls, view: KeyReader) -> Passing | None:
        registry, names = self._column_registry, tuple(dict.fromkeys([name for name, _ in near.predicates]))
        found = registry.find(collection, names, shards, registry.marks())
        if found is not None and found.build_attributes:
            registry.postpone_build(found.path)
            return None
        if found is None or len(found.changed) > _CHANGED_MAX:
            return None
        columns = self._columns.open(found.path)
        if sum(map(columns.values_bytes, names)) > _VALUES_BYTES_MAX:
            return None
        return MergedColumns(columns, names, found.changed, collection, view).prefilter(near.predicates)
