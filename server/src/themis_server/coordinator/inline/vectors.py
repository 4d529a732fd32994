"""Vector search on the event loop, and the column files of both kinds of search there. Workers build all files."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any, Final

from themis_server.derived.registry import DerivedFileRegistry
from themis_server.derived.search_indexes import SearchIndexes
from themis_server.gateway.shards.local_state import LocalView
from themis_server.indexes.vector.vector_segment import vector_name
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import KeyReader, Pair
from themis_server.worker.reads.columns import MergedColumns
from themis_server.worker.reads.open_files import OpenColumnFiles
from themis_server.worker.search.neighbor_search import PREFILTERED_MIN, NeighborSearch
from themis_server.worker.search.row_mask import SearchMask
from themis_server.worker.search.segment_reader import CurrentParts
from themis_server.worker.search.visible_rows import PartsWith

_NUMBERS_MAX: Final = 16_000_000
"""The budget of multiplications: about two milliseconds, which is what handing a search to a worker costs."""
_FILTERED_MAX: Final = 200_000
_VALUES_BYTES_MAX: Final = 256 << 10
_CHANGED_MAX: Final = 500
"""With more entities, dictionary bytes or changes since the column file, a pre-filter takes too long here."""


class NeedsSetup(NeedsWorker):
    """The query lacks what an execution on a worker may leave behind: a collection, or the files of a search."""


class InlineVectorSearch:
    """Searches existing indexes within a small budget. Event loop only."""

    def __init__(self, indexes: SearchIndexes, columns: DerivedFileRegistry) -> None:
        self._indexes = indexes
        self._column_registry = columns
        self._columns = OpenColumnFiles(columns.derived_files)

    def nearest(
        self,
        collection: int,
        near: VectorQuery,
        local: LocalView,
        mask: SearchMask,
        visible: Callable[[CurrentParts[Any]], PartsWith[Any]] | None,
    ) -> Iterator[Iterator[Pair]] | None:
        """Return pages of entities, nearest first and read lazily; raises `BudgetExceeded` and `NeedsWorker`.

        None if a worker must search: there is no index, or too much has changed since the last search. `visible`
        narrows the index for a restricted caller.
        """
        engine, passing = local.engine, None
        names = (vector_name(near.attribute, len(near.target)),)
        try:
            parts = self._indexes.read_now("vectors", collection, names, tuple(sorted(local.shards)), engine)
        except OSError:
            return None
        if parts is None:
            return None
        if visible is not None:
            parts_with = visible(parts)
            search = NeighborSearch(mask.restricted(parts_with("")), None, _NUMBERS_MAX, parts_with(near.attribute))
            return search.pages(near, engine, mask)
        if near.predicates and (rows := sum([len(one.segment) for one in parts])) >= PREFILTERED_MIN:
            if rows > _FILTERED_MAX:
                return None
            with suppress(NeedsSetup):  # the mask asks again if the search turns out to need the file
                columns = mask.columns(near.where.names)
                passing = None if columns is None else columns.prefilter(near.predicates)
        return NeighborSearch(mask.restricted(parts), passing, _NUMBERS_MAX).pages(near, engine, mask)

    def columns(
        self, collection: int, local: LocalView, view: KeyReader, names: tuple[str, ...], *, is_fragment: bool
    ) -> MergedColumns | None:
        """Return the present columns for a search; None if no worker would have them. Raises `NeedsWorker`."""
        registry, shards = self._column_registry, tuple(sorted(local.shards))
        if (found := registry.find(collection, names, shards, registry.marks())) is None:
            registry.record_search(collection, names, shards, is_fragment=is_fragment)
            if (found := registry.find(collection, names, shards, registry.marks())) is None:
                return None
        if found.build_attributes:
            registry.postpone_build(found.path)
            raise NeedsSetup
        try:
            columns = self._columns.open(found.path)
        except OSError:
            raise NeedsWorker from None
        if len(found.changed) > _CHANGED_MAX or sum(map(columns.values_bytes, names)) > _VALUES_BYTES_MAX:
            raise NeedsWorker
        return MergedColumns(columns, names, found.changed, collection, view)
