"""The `query.store.Store` of inline queries: a few documents by key, secondary index or vector index, never a wait."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice
from typing import Final, NamedTuple, NoReturn

from themis_server.cache.entities import EntityCache
from themis_server.coordinator.inline_vectors import InlineVectorSearch
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.local_state import LocalView
from themis_server.gateway.read_session import ReadSession
from themis_server.indexes.secondary.entries import EntrySpan, Span
from themis_server.indexes.secondary.lookup import Pairs, lookup_documents
from themis_server.query.store import Collection, VectorQuery
from themis_server.storage.pages import Pair
from themis_server.worker.neighbor_search import BudgetExceeded

_BUDGET: Final = (32, 32 << 10)
"""The documents and bytes that an inline query may read. They may be parsed while other requests wait."""
_PREFERRED_BUDGET: Final = (128, 512 << 10)
"""The same with `prefer_inline`: those plans copy no document twice. Fits ten vectors of 1,536 dimensions."""
_UUID: Final = slice(-16, None)

Prefetched = dict[tuple[int, bytes], bytes | None]
"""Documents fetched between attempts, by collection id and uuid; None if the document does not exist."""


class NeedsWorker(Exception):
    """The query exceeds the inline budget, or uses an operation that only workers have."""


class NeedsFetch(Exception):
    """The query reads documents that are not available without waiting."""

    def __init__(self, collection: Collection, uuids: Sequence[bytes]) -> None:
        super().__init__()
        self.collection = collection
        self.uuids = uuids


class InlineSources(NamedTuple):
    """What all inline queries of a node read from."""

    cache: EntityCache
    vectors: InlineVectorSearch


class InlineStore:
    """The store of one attempt to run a query inline. Raises `NeedsWorker`, `NeedsFetch` and `BarrierRequired`."""

    fragment_count = 1
    has_all_data = True

    def __init__(
        self, sources: InlineSources, request: QueryRequest, reads: ReadSession, prefetched: Prefetched | None
    ) -> None:
        self.namespace = request.namespace
        self._sources = sources
        self._reads = reads
        self._prefetched = prefetched
        self._documents_left, self._bytes_left = _PREFERRED_BUDGET if request.prefer_inline else _BUDGET

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection in the local catalog."""
        found = self._reads.find_cached(namespace or self.namespace, name)
        if found is None:
            raise NeedsWorker
        return found

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by uuid."""
        found: Sequence[bytes | None] | None
        prefetched = self._prefetched
        if prefetched and all([(collection.id, uuid) in prefetched for uuid in uuids]):
            found = [prefetched[collection.id, uuid] for uuid in uuids]
        else:
            found = self._reads.fetch_local(collection, uuids)
            if found is None:
                raise NeedsFetch(collection, uuids)
        self._charge(found)
        return found

    fetch_as_scanned = fetch

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Pairs]:
        """Read the entities with index entries in `spans`. The keys under a single entry come from the entity cache."""
        cache, count_max = self._sources.cache, self._documents_left

        def read(local: LocalView) -> Pairs | None:
            shards = tuple([group for group, _ in local.shards])
            if len(spans) != 1 or not isinstance(spans[0], EntrySpan):
                return lookup_documents(local.engine, shards, collection.id, index, spans, count_max)
            keys = cache.lookup_entry(shards, collection.id, index, spans[0].start, count_max)
            if keys is None:
                return None
            return [
                (key[_UUID], stored) for key, stored in zip(keys, local.engine.multi_get(keys), strict=True) if stored
            ]

        found = self._reads.read_local(collection, read)
        if found is None:
            raise NeedsWorker
        self._charge([stored for _, stored in found])
        return iter([found])

    def vector_search(self, collection: Collection, query: VectorQuery) -> Iterator[Pairs]:
        """Read entities in order of vector similarity. Each page is a separate guarded read."""
        pages: Iterator[Iterator[Pair]] | None = None
        installs: object = None

        def read_page(local: LocalView) -> list[Pairs] | None:
            """Return a list with the next page, or an empty one at the end."""
            nonlocal pages, installs
            try:
                if pages is None:
                    pages, installs = self._sources.vectors.nearest(collection.id, query, local), local.shards
                if pages is None or installs != local.shards:
                    return None
                return [list(islice(page, self._documents_left + 1)) for page in islice(pages, 1)]
            except BudgetExceeded:
                return None

        while found := self._reads.read_local(collection, read_page):
            self._charge([stored for _, stored in found[0]])
            yield found[0]
        if found is None:
            raise NeedsWorker

    def _charge(self, documents: Sequence[bytes | None]) -> None:
        """Deduct documents from the budget."""
        self._documents_left -= len(documents)
        for stored in documents:
            if stored is not None:
                self._bytes_left -= len(stored)
        if self._documents_left < 0 or self._bytes_left < 0:
            raise NeedsWorker

    def _needs_worker(self, *args: object, **kwargs: object) -> NoReturn:
        raise NeedsWorker

    gather = collections = graph = count = points = _needs_worker
    scan = scan_values = columns = index_lookup = index_union = index_count = ordered_index_scan = _needs_worker
    term_statistics = fulltext_search = _needs_worker
