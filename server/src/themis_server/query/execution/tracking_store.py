"""The store as a query that writes sees it: every read of a collection that it writes is noted with its version.

Columns and index excerpts have no versions, so such a collection is read by whole entities. When the query is evaluated
again, reads show before-images (see `write_log`), or only the documents that are left to do.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection as Names
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import EntryExtractor, Span
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.read_set import ReadSet
from themis_server.query.execution.remainder import Remainder
from themis_server.query.execution.write_log import WriteLog
from themis_server.query.store import (
    Collection,
    Columns,
    FragmentRows,
    Graph,
    Mutation,
    SeriesPoints,
    SeriesQuery,
    TermStatistics,
    TermWeight,
    TextQuery,
    VectorQuery,
    WriteOutcome,
    WriteStatus,
    WritingStore,
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.storage import values
from themis_server.storage.pages import Pair, paged

_FETCHED_MAX: Final = 250


class ContentionError(QueryError):
    """Others have changed the documents of a query again and again, until its time was up."""

    def __init__(self) -> None:
        super().__init__(
            Number.CONFLICT,
            "documents that the query writes were changed by others each time it was evaluated, until its time "
            "(max_runtime_ms) was up",
        )


class TrackingStore:
    """A `query.store.Store` for one evaluation of a query that writes."""

    fragment_count = 1

    def __init__(self, store: WritingStore, written: Names[str], log: WriteLog, remainder: Remainder | None) -> None:
        self.namespace = store.namespace
        self.has_all_data = store.has_all_data
        self.log = log
        self._remainder = remainder
        self._store = store
        self._read_sets = {name: ReadSet() for name in written}
        self._is_tracking = True
        self._entries: dict[tuple[str, int], list[bytes]] = {}

    # For writers

    @contextmanager
    def untracked(self) -> Iterator[None]:
        """Note no reads inside: the caller checks by itself that they still hold when it writes."""
        was_tracking, self._is_tracking = self._is_tracking, False
        try:
            yield
        finally:
            self._is_tracking = was_tracking

    def remainder_of(self, collection: Collection) -> Remainder | None:
        """Return what is left to write of a collection, if its writes are independent."""
        remainder = self._remainder
        return remainder if remainder is not None and remainder.collection == collection.name else None

    def outdated(self, collection: Collection, uuids: Sequence[bytes], versions: Sequence[int]) -> set[bytes]:
        """Return which documents, given with their current versions, the query has read in another one."""
        return self._read_sets[collection.name].outdated(uuids, versions)

    def write(
        self, collection: Collection, changes: Sequence[Mutation], before: Sequence[bytes | None], *, atomic: bool
    ) -> Sequence[WriteOutcome]:
        """Make changes of different documents, given with the stored forms that they replace."""
        ends = self.log.write(collection, changes, before, atomic=atomic)
        read_set = self._read_sets[collection.name]
        for change, stored, ended in zip(changes, before, ends, strict=True):
            if ended.status is WriteStatus.WRITTEN:
                read_set.wrote(change.uuid, 0 if change.document is None else ended.version, is_new=stored is None)
        self._entries.clear()
        return ends

    def back_off(self) -> None:
        """Wait before the next try after a conflict; raises `ContentionError` if there is no time for one."""
        if not self._store.back_off():
            raise ContentionError

    # What differs from the store

    def _is_written(self, collection: Collection) -> bool:
        return collection.name in self._read_sets and collection.namespace == self.namespace

    def _is_altered(self, collection: Collection) -> bool:
        """Whether this evaluation sees other documents than the store and its indexes have."""
        remainder = self.remainder_of(collection)
        return self._is_written(collection) and (
            bool(self.log.ahead(collection.name)) or (remainder is not None and remainder.only is not None)
        )

    def _noted(self, collection: Collection, pages: Iterable[Iterable[Pair]]) -> Iterator[Sequence[Pair]]:
        read_set, remainder = self._read_sets[collection.name], self.remainder_of(collection)
        created, known = read_set.created, len(read_set.created)
        for piece in pages:
            for page in paged(piece):
                if len(created) > known:  # a loop does not meet what it has inserted
                    page = [pair for pair in page if created.get(pair[0], -1) < known]
                if remainder is not None and remainder.done:
                    page = [pair for pair in page if pair[0] not in remainder.done]
                if self._is_tracking:
                    read_set.read([uuid for uuid, _ in page], [values.version_of(stored) for _, stored in page])
                if page:
                    yield page

    def _before_images(self, collection: Collection) -> dict[bytes, bytes | None]:
        return {uuid: writes[0].before for uuid, writes in self.log.ahead(collection.name).items()}

    def _pages(self, collection: Collection) -> Iterator[Iterable[Pair]]:
        remainder, images = self.remainder_of(collection), self._before_images(collection)
        if remainder is not None and remainder.only is not None:
            uuids = list(remainder.only)
            for start in range(0, len(uuids), _FETCHED_MAX):
                some = uuids[start : start + _FETCHED_MAX]
                yield _present(zip(some, self._store.fetch(collection, some), strict=True))
            return
        # A LIMIT has to take again what was written. What was removed has no place in the scan, so it comes first.
        has_limit, ahead = remainder is not None and remainder.has_limit, self.log.ahead(collection.name)
        first = {uuid: image for uuid, image in images.items() if has_limit or ahead[uuid][-1].change.document is None}
        images.update(dict.fromkeys(first))
        yield _present(first.items())
        for page in self._store.scan(collection):
            yield _present([(uuid, images.pop(uuid, stored)) for uuid, stored in page]) if images else page
        yield _present(images.items())

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        """Read a collection piece by piece."""
        if not self._is_written(collection):
            yield from self._store.scan(collection)
            return
        yield from self._noted(collection, self._pages(collection))
        if self._is_tracking:
            self._read_sets[collection.name].complete()

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Read the stored forms alone."""
        if not self._is_written(collection):
            return self._store.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def columns(self, collection: Collection, names: Sequence[str]) -> Columns | None:
        """Return attributes that are known already."""
        return None if self._is_written(collection) else self._store.columns(collection, names)

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with entries in some spans of an index."""
        if not self._is_written(collection):
            return self._store.index_scan(collection, index, spans, part_max, covered=covered)
        if self._is_altered(collection):
            return self._found_before(collection, index, spans, part_max)
        pages = self._store.index_scan(collection, index, spans, part_max)
        return None if pages is None else self._noted(collection, pages)

    def _found_before(
        self, collection: Collection, number: int, spans: Sequence[Span], part_max: float
    ) -> Iterator[Sequence[Pair]] | None:
        """Do as `found`, with before-images in place of what was written."""
        index = next(index for index in collection.indexes if index.number == number)
        ahead = self.log.ahead(collection.name)
        pages = None if index.is_geo or not ahead else self._store.index_scan(collection, number, spans, part_max)
        if pages is None:
            return None
        entries = self._entries.get((collection.name, number))
        if entries is None:
            reader = EntryExtractor(index, self.namespace)
            entries = self._entries[collection.name, number] = sorted(
                entry + uuid
                for uuid, stored in _present(self._before_images(collection).items())
                for entry in reader.entries(msgspec.json.decode(values.document_of(stored)))
            )
        within = [entries[bisect_left(entries, span.start) : bisect_left(entries, span.end)] for span in spans]
        images = {entry[-16:]: ahead[entry[-16:]][0].before for some in within for entry in some}
        others = [pair for page in pages for pair in page if pair[0] not in ahead]
        return self._noted(collection, [_present(images.items()), others])

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with one entry of an index."""
        pages = None if self._is_altered(collection) else self._store.index_lookup(collection, index, entry)
        return self._noted(collection, pages) if pages is not None and self._is_written(collection) else pages

    def ordered_index_scan(
        self, collection: Collection, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of a span in the order of their entries."""
        if self._is_altered(collection):
            return None
        pieces = self._store.ordered_index_scan(collection, index, span, descends=descends, fixed_bytes=fixed_bytes)
        if pieces is None:
            return None
        return (None if piece is None else self._piece(collection, piece) for piece in pieces)

    def vector_search(self, collection: Collection, near: VectorQuery) -> Iterator[Iterable[Pair]] | None:
        """Read entities in the order of how near their vectors are to one."""
        pieces = None if self._is_altered(collection) else self._store.vector_search(collection, near)
        return None if pieces is None else (self._piece(collection, piece) for piece in pieces)

    def fulltext_search(
        self, collection: Collection, wanted: TextQuery, formula: RelevanceFormula | None, worths: Sequence[TermWeight]
    ) -> Iterator[Iterable[Pair]] | None:
        """Read the entities whose texts have some words."""
        pieces = (
            None if self._is_altered(collection) else self._store.fulltext_search(collection, wanted, formula, worths)
        )
        return None if pieces is None else (self._piece(collection, piece) for piece in pieces)

    def _piece(self, collection: Collection, piece: Iterable[Pair]) -> Iterable[Pair]:
        if not self._is_written(collection):
            return piece
        return (pair for page in self._noted(collection, [piece]) for pair in page)

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        found = self._store.fetch(collection, uuids)
        if not self._is_written(collection):
            return found
        if ahead := self.log.ahead(collection.name):
            found = [ahead[uuid][0].before if uuid in ahead else one for uuid, one in zip(uuids, found, strict=True)]
        if (remainder := self.remainder_of(collection)) is not None:
            found = [one if remainder.shows(uuid) else None for uuid, one in zip(uuids, found, strict=True)]
        if self._is_tracking:
            versions = [values.version_of(one) if one else 0 for one in found]
            self._read_sets[collection.name].read(uuids, versions, by_key=True)
        return found

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Do as `fetch`, for which the state that scans see will do."""
        if self._is_written(collection):
            return self.fetch(collection, uuids)
        return self._store.fetch_as_scanned(collection, uuids)

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name. Who finds none has read that none of its documents is there."""
        found = self._store.collection(name, namespace)
        if found is None and self._is_tracking and name in self._read_sets and namespace in (None, self.namespace):
            self._read_sets[name].complete()
        return found

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        ahead = self.log.ahead(collection.name).values() if self._is_written(collection) else ()
        added = sum([(writes[-1].change.document is not None) - (writes[0].before is not None) for writes in ahead])
        return max(self._store.count(collection) - added, 0)

    # What is as in the store

    def gather(self) -> Iterator[FragmentRows]:
        """Refuse: versions that are read elsewhere would not be noted."""
        raise AssertionError("a query that writes is not split")

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return self._store.collections()

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        return self._store.graph(name)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return which words an attribute has."""
        return self._store.term_statistics(collection, attribute, analyzer)

    def points(self, collection: Collection, wanted: SeriesQuery) -> Sequence[SeriesPoints]:
        """Read points of time series."""
        return self._store.points(collection, wanted)


def _present(pairs: Iterable[tuple[bytes, bytes | None]]) -> list[Pair]:
    return [(uuid, stored) for uuid, stored in pairs if stored is not None]
