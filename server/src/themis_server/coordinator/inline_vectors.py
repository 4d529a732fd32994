"""Vector search on the event loop, in the vector and column files that workers have built."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from themis_server.derived.registry import DerivedFileRegistry, ShardInstalls
from themis_server.gateway.local_state import LocalView
from themis_server.indexes.columnar.column_file import ColumnFile
from themis_server.indexes.vector.vector_file import VectorFile, VectorReader
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import Pair
from themis_server.worker.columns import MergedColumns
from themis_server.worker.neighbor_search import NeighborSearch
from themis_server.worker.open_files import OpenFiles
from themis_server.worker.vectors import vector_file_names

_NUMBERS_MAX: Final = 2_000_000
"""The budget of multiplications: about half a millisecond."""
_FILTERED_MAX: Final = 200_000
_VALUES_BYTES_MAX: Final = 64 << 10
"""With more entities or dictionary bytes than these, preparing a pre-filter takes too long for the event loop."""
_CHANGED_MAX: Final = 100


class InlineVectorSearch:
    """Searches existing files within a small budget. Event loop only."""

    def __init__(self, vectors: DerivedFileRegistry, columns: DerivedFileRegistry) -> None:
        self._vector_registry = vectors
        self._column_registry = columns
        self._vectors = OpenFiles(VectorFile)
        self._columns = OpenFiles(ColumnFile)

    def nearest(self, collection: int, near: VectorQuery, local: LocalView) -> Iterator[Iterator[Pair]] | None:
        """Return pages of entities, nearest first and read lazily; raises `BudgetExceeded`.

        None if a worker must search: there is no file, or too much has changed since it was built.
        """
        try:
            search = self._search(collection, near, local)
        except OSError:
            return None
        return None if search is None else search.pages(near)

    def _search(self, collection: int, near: VectorQuery, local: LocalView) -> NeighborSearch | None:
        """Return a search of all shards with a small budget; None if a worker must run it.

        Raises:
            OSError: a file cannot be opened.
        """
        engine, shards = local.engine, tuple(sorted(local.shards))
        file = _find_file(self._vector_registry, collection, vector_file_names(near), shards)
        if file is None:
            return None
        path, changed = file
        vectors, prefilter = self._vectors.open(path), None
        if near.predicates:
            names = tuple(dict.fromkeys([name for name, _ in near.predicates]))
            file = (
                None
                if len(vectors.uuids) > _FILTERED_MAX
                else _find_file(self._column_registry, collection, names, shards)
            )
            if file is None:
                return None
            columns = self._columns.open(file[0])
            if sum(map(columns.values_bytes, names)) > _VALUES_BYTES_MAX:
                return None
            prefilter = MergedColumns(columns, names, file[1], collection, engine).prefilter(near.predicates, vectors)
        reader = VectorReader(near.attribute, len(near.target))
        return NeighborSearch(vectors, changed, collection, engine, reader, passing=prefilter, numbers_max=_NUMBERS_MAX)


def _find_file(
    registry: DerivedFileRegistry, collection: int, names: Sequence[str], shards: ShardInstalls
) -> tuple[str, list[bytes]] | None:
    """Return a file's path and the keys written since it was built; None if there is none, or too many keys."""
    found = registry.find(collection, names, shards, registry.marks())
    if found is not None and found.build_attributes:
        registry.postpone_build(found.path)
        return None
    return None if found is None or len(found.changed) > _CHANGED_MAX else (found.path, found.changed)
