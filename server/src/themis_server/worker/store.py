"""The data as a query in a worker sees it: everything is asked of the node, and pages before they are needed.

worker   ask 1, 2 | read 1 ... ask 3 | read 2 ... ask 4 |
node     1, 2 .............. 3 .............. 4
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import closing
from itertools import chain, islice
from typing import Final, TypeVar

import msgspec

from themis_server.indexes.fulltext.inverted_index import Field
from themis_server.indexes.secondary.entries import Span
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
)
from themis_server.query.values.relevance import RelevanceFormula
from themis_server.worker.backoff import Backoff
from themis_server.worker.channel import Channel
from themis_server.worker.columns import ColumnProvider
from themis_server.worker.fulltext import FullTextProvider, MergedTextIndex, fields_of
from themis_server.worker.messages import (
    CountEntities,
    EndScan,
    Fetch,
    FindCollection,
    FindEntries,
    FindGraph,
    Gather,
    ListCollections,
    Lock,
    Page,
    ReadPage,
    ReadPoints,
    Refresh,
    Request,
    SwapRecord,
    Unlock,
    WriteChanges,
)
from themis_server.worker.snapshot import Snapshot
from themis_server.worker.vectors import VectorProvider

T = TypeVar("T")

_PREFETCH_SHARDS: Final = 2
"""So many shards of a collection are read at a time, each a page ahead."""
_FETCH_BATCH: Final = 250
"""So many entities are asked for at once; what is more goes in several requests, all on their way together."""
_SPANS_MAX: Final = 50
"""In so many spans another node looks at once: that takes its event loop for two milliseconds at most."""
_UUID_BYTES: Final = 16

_collection = msgspec.msgpack.Decoder(Collection | None)
_collections = msgspec.msgpack.Decoder(list[Collection])
_graph = msgspec.msgpack.Decoder(Graph | None)
_page = msgspec.msgpack.Decoder(Page)
_fetched = msgspec.msgpack.Decoder(list[bytes | None])
_gathering = msgspec.msgpack.Decoder(FragmentRows | None)
_entries = msgspec.msgpack.Decoder(bytes | None)
_number = msgspec.msgpack.Decoder(int)
_json = msgspec.msgpack.Decoder(bytes)
_ends = msgspec.msgpack.Decoder(list[WriteOutcome])


class _Points(msgspec.Struct):
    series: list[SeriesPoints]


_points = msgspec.json.Decoder(_Points)


class RemoteScan:
    """Pages of a collection, asked of the node: the first of them are on their way at once."""

    def __init__(self, channel: Channel, collection: int, shards: Sequence[int]) -> None:
        self._channel = channel
        self._collection = collection
        self._shards = iter(shards)
        self._in_flight: deque[tuple[int, int]] = deque()
        for shard in islice(self._shards, _PREFETCH_SHARDS):
            self._request(shard, None)

    def _request(self, shard: int, after: bytes | None) -> None:
        number = self._channel.request(ReadPage(self._channel.next_number(), self._collection, shard, after))
        self._in_flight.append((shard, number))

    def __iter__(self) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Yield pairs of uuid and stored form, many at a time."""
        while self._in_flight:
            shard, number = self._in_flight.popleft()
            page = _page.decode(self._channel.wait_reply(number))
            if page.more:
                self._request(shard, page.pairs[-1][0])
            elif (following := next(self._shards, None)) is not None:
                self._request(following, None)
            if page.pairs:
                yield page.pairs

    def close(self) -> None:
        """Forget what is on its way: nobody wants it."""
        for _, number in self._in_flight:
            self._channel.discard_reply(number)


class NodeStore:
    """A `query.store.WritingStore` over the data of a node; what the node refuses ends the query (`Denial`)."""

    def __init__(
        self,
        channel: Channel,
        namespace: str,
        shards: Sequence[int],
        look: Callable[[], Snapshot | None],
        columns: ColumnProvider | None = None,
        vectors: VectorProvider | None = None,
        words: FullTextProvider | None = None,
        *,
        places: int = 1,
        has_all: bool = False,
        runtime_s: float = math.inf,
    ) -> None:
        """Prepare.

        Args:
            channel: leads to the node.
            namespace: where collections are looked for.
            shards: the numbers of the shards to read.
            look: returns what can be read from files as it is now, None if nothing can.
            columns: finds columns of a collection as of what was looked at; None: none may be used.
            vectors: finds entities by their vectors; None: that may not be done.
            words: finds the words of texts; None: they may not be used.
            places: in how many nodes the part of the query that works next to the data would run.
            has_all: whether this node has a replica of every shard.
            runtime_s: how long the query may take from now on.
        """
        self._backoff = Backoff(runtime_s)
        self.namespace = namespace
        self.fragment_count = places
        self.has_all_data = has_all
        self._channel = channel
        self._shards = shards
        self._open_snapshot = look
        self._columns = columns
        self._vectors = vectors
        self._fulltext = words
        self._scanned_attributes: dict[int, Sequence[str]] = {}
        """The attributes for which a collection is scanned."""
        self._snapshot: Snapshot | None = None
        self._has_snapshot = False
        self._collections: dict[tuple[str, str], Collection | None] = {}

    def gather(self) -> Iterator[FragmentRows]:
        """Yield the rows of the parts that run next to the data, as they come."""
        while (found := _gathering.decode(self._call(Gather(self._channel.next_number())))) is not None:
            yield found

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection by its name: one query is told the same each time."""
        key = (namespace or self.namespace, name)
        if key not in self._collections:
            number = self._channel.next_number()
            self._collections[key] = _collection.decode(self._call(FindCollection(number, *key)))
        return self._collections[key]

    def collections(self) -> Sequence[Collection]:
        """All collections of the namespace, by name."""
        return _collections.decode(self._call(ListCollections(self._channel.next_number(), self.namespace)))

    def graph(self, name: str) -> Graph | None:
        """Find a graph by its name."""
        found: Graph | None = _graph.decode(self._call(FindGraph(self._channel.next_number(), self.namespace, name)))
        return found

    def scan(self, collection: Collection) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Read a collection piece by piece."""
        return self._report_scan(collection, self._scan(collection, Snapshot.scan, lambda pairs: pairs))

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Read the stored forms alone."""
        found = self._scan(collection, Snapshot.scan_values, lambda pairs: [stored for _, stored in pairs])
        return self._report_scan(collection, found)

    def _report_scan(self, collection: Collection, pieces: Iterator[Sequence[T]]) -> Iterator[Sequence[T]]:
        """Pass on what is read, and tell at the end for which attributes it was, if columns could have had them."""
        rows = 0
        for piece in pieces:
            rows += len(piece)
            yield piece
        names = self._scanned_attributes.pop(collection.id, None)
        if names is not None and self._columns is not None:
            self._columns.report_scan(collection.id, names, rows)

    def _get_snapshot(self) -> Snapshot | None:
        if not self._has_snapshot:
            self._snapshot, self._has_snapshot = self._open_snapshot(), True
        return self._snapshot

    def _complete_snapshot(self, collection: Collection) -> Snapshot | None:
        """Return the files if they have all of a collection, as every fast path needs; None: it has to be scanned.

        A dropped collection looks empty in them. Only a scan finds out what has its name now.
        """
        view = self._get_snapshot()
        if view is None or not view.shards.issuperset(self._shards) or view.is_dropped(collection.id):
            return None
        return view

    def _scan(
        self,
        collection: Collection,
        here: Callable[[Snapshot, int, int], Iterator[Sequence[T]]],
        there: Callable[[Sequence[tuple[bytes, bytes]]], Sequence[T]],
    ) -> Iterator[Sequence[T]]:
        """Read a collection, `here` from files and what comes from `there`, through the node."""
        view, found = self._get_snapshot(), False
        shards = frozenset[int]() if view is None else view.shards
        elsewhere = [shard for shard in self._shards if shard not in shards]
        while True:
            with closing(RemoteScan(self._channel, collection.id, elsewhere)) as pages:
                files = [] if view is None else [here(view, collection.id, shard) for shard in sorted(view.shards)]
                for piece in chain.from_iterable(files):
                    found = True
                    yield piece
                for pairs in pages:
                    found = True
                    yield there(pairs)
            if not elsewhere and view is not None and not view.is_dropped(collection.id):
                return
            instead = _collection.decode(self._call(EndScan(self._channel.next_number(), collection, found)))
            if instead is None:
                return
            collection = instead

    def columns(self, collection: Collection, names: Sequence[str]) -> Columns | None:
        """Return attributes of a collection that are in memory, or that are worth to be brought there."""
        view = self._complete_snapshot(collection)
        if self._columns is None or view is None:
            return None
        found = self._columns.find(collection.id, names, view)
        if found is None:
            self._scanned_attributes[collection.id] = names
        return found

    def index_scan(
        self, collection: Collection, index: int, spans: Sequence[Span], part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities with entries of an index in some spans; None if they have to be looked for."""
        view = self._get_snapshot()
        here = frozenset[int]() if view is None else view.shards
        elsewhere = tuple([shard for shard in self._shards if shard not in here])
        if view is not None and not elsewhere:
            read = view.indexes.lookup_covered if covered else view.indexes.lookup
            return read(collection.id, index, spans, part_max)
        if self.has_all_data:  # it soon has them again
            return None
        near = [] if view is None else view.indexes.lookup_keys(collection.id, index, spans, part_max)
        if near is None:
            return None
        channel, asked = self._channel, []
        for start in range(0, len(spans), _SPANS_MAX):
            some = tuple(spans[start : start + _SPANS_MAX])
            asked.append(channel.request(FindEntries(channel.next_number(), collection.id, index, some, elsewhere)))
        far = [_entries.decode(channel.wait_reply(number)) for number in asked]
        known = [some for some in far if some is not None]
        return self._merge_by_uuid(view, collection, near, b"".join(known)) if len(known) == len(far) else None

    def _merge_by_uuid(
        self, view: Snapshot | None, collection: Collection, near: Sequence[bytes], far: bytes
    ) -> Iterator[Sequence[tuple[bytes, bytes]]]:
        """Read entities of this node, by their keys, and of others, by their uuids, in the order of all uuids."""
        keys = {key[-_UUID_BYTES:]: key for key in near}
        uuids = sorted({*keys, *[far[at : at + _UUID_BYTES] for at in range(0, len(far), _UUID_BYTES)]})
        for start in range(0, len(uuids), _FETCH_BATCH):
            some = uuids[start : start + _FETCH_BATCH]
            apart = [uuid for uuid in some if uuid not in keys]
            found = {uuid: stored for uuid, stored in zip(apart, self.fetch(collection, apart), strict=True) if stored}
            if view is not None:
                for pairs in view.indexes.fetch([keys[uuid] for uuid in some if uuid in keys]):
                    found.update(pairs)
            yield [(uuid, found[uuid]) for uuid in some if uuid in found]

    def index_lookup(
        self, collection: Collection, index: int, entry: Span
    ) -> Iterator[Sequence[tuple[bytes, bytes]]] | None:
        """Read the entities with one entry of an index, as they are taken; None if that cannot be said."""
        view = self._complete_snapshot(collection)
        return None if view is None else view.indexes.scan_equal(collection.id, index, entry)

    def ordered_index_scan(
        self, collection: Collection, index: int, span: Span, *, descends: bool, fixed_bytes: int
    ) -> Iterator[Iterable[tuple[bytes, bytes]] | None] | None:
        """Read the entities of a span in the order of their entries; None if that cannot be said."""
        view = self._complete_snapshot(collection)
        if view is None:
            return None
        return view.indexes.scan_ordered(collection.id, index, span, descends=descends, fixed_bytes=fixed_bytes)

    def vector_search(
        self, collection: Collection, near: VectorQuery
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read entities in the order of how near their vectors are to one; None if that cannot be said."""
        if self._vectors is None:
            return None
        if not self._has_snapshot:
            self._vectors.watch(collection.id, near)
        view = self._complete_snapshot(collection)
        return None if view is None else self._vectors.pages(collection.id, near, view, self._columns)

    def term_statistics(self, collection: Collection, attribute: str, analyzer: str) -> TermStatistics | None:
        """Return which words an attribute has; None if that is not known without reading the collection."""
        field = Field(attribute, analyzer)
        found = self._fulltext_index(collection, [field])
        return None if found is None else found.counts(field)

    def fulltext_search(
        self, collection: Collection, wanted: TextQuery, formula: RelevanceFormula | None, worths: Sequence[TermWeight]
    ) -> Iterator[Iterable[tuple[bytes, bytes]]] | None:
        """Read the entities whose texts have some words; None if it is cheaper to read the collection."""
        fields = [*fields_of(wanted), *[Field(worth.attribute, worth.analyzer) for worth in worths]]
        found = self._fulltext_index(collection, list(dict.fromkeys(fields)))
        return None if found is None else found.pages(wanted, formula, worths)

    def _fulltext_index(self, collection: Collection, fields: Sequence[Field]) -> MergedTextIndex | None:
        if self._fulltext is None:
            return None
        if not self._has_snapshot:
            self._fulltext.watch(collection.id, fields)
        view = self._complete_snapshot(collection)
        return None if view is None else self._fulltext.find(collection.id, fields, view)

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids."""
        channel = self._channel

        def ask(some: Sequence[bytes]) -> tuple[Sequence[bytes], int]:
            return some, channel.request(Fetch(channel.next_number(), collection, b"".join(some)))

        asked = [ask(uuids[start : start + _FETCH_BATCH]) for start in range(0, len(uuids), _FETCH_BATCH)]
        found: list[bytes | None] = []
        for some, number in asked:
            part = _fetched.decode(channel.wait_reply(number))
            while len(part) < len(some):  # they were too large for one answer
                part += _fetched.decode(channel.wait_reply(ask(some[len(part) :])[1]))
            found += part
        return found

    def fetch_as_scanned(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by their uuids: from the files, if the query reads those already."""
        view = self._snapshot if self._has_snapshot and uuids else None
        found = None if view is None else view.fetch(collection.id, uuids)
        return self.fetch(collection, uuids) if found is None else found

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        return _number.decode(self._call(CountEntities(self._channel.next_number(), collection)))

    def points(self, collection: Collection, wanted: SeriesQuery) -> Sequence[SeriesPoints]:
        """Read points of time series."""
        answer = _json.decode(self._call(ReadPoints(self._channel.next_number(), collection, wanted)))
        return _points.decode(answer).series

    def write(
        self, collection: Collection, changes: Sequence[Mutation], *, atomic: bool, key: str | None = None
    ) -> Sequence[WriteOutcome]:
        """Make changes, in order."""
        self._has_snapshot = False  # what is read from here on includes what is written
        if not collection.id:
            self._collections.clear()  # it is there from now on
        number = self._channel.next_number()
        ends = _ends.decode(self._call(WriteChanges(number, collection, tuple(changes), atomic, key)))
        if any(ended.status is WriteStatus.WRITTEN for ended in ends):
            self._backoff.reset()
        return ends

    def back_off(self) -> bool:
        """Wait a while after a conflict; False if the time is nearly up."""
        if not self._backoff.wait():
            return False
        self._refresh()
        return True

    def swap_record(self, key: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        """Compare and swap the record of an idempotency key."""
        return _json.decode(self._call(SwapRecord(self._channel.next_number(), key, fingerprint, expected, wanted)))

    def lock(self, collections: Sequence[str]) -> None:
        """Wait for the exclusive locks of collections."""
        self._call(Lock(self._channel.next_number(), self.namespace, tuple(collections)))
        self._refresh()

    def unlock(self) -> None:
        """Release them."""
        self._call(Unlock(self._channel.next_number()))

    def _refresh(self) -> None:
        self._has_snapshot = False
        self._collections = {name: found for name, found in self._collections.items() if found is not None}
        self._call(Refresh(self._channel.next_number()))

    def _call(self, request: Request) -> msgspec.Raw:
        raw: msgspec.Raw = self._channel.wait_reply(self._channel.request(request))
        return raw
