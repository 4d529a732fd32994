"""The store of a query on a node that lacks some shards. It turns index reads into probes, and caches their results.

Probes are batched by speculative execution: a read that is not cached is recorded and returns nothing, so the code runs
on and shows which other reads it needs. Those are loaded in one round, and the code starts again, one level further.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import islice
from typing import Final, ParamSpec, TypeVar

from cachetools import LRUCache
from msgspec.structs import replace

from themis_server.indexes.secondary.entries import IndexRanges, ScanOrder, Span
from themis_server.indexes.secondary.lookup import MATCHES_ALWAYS_ALLOWED, document_key
from themis_server.indexes.secondary.ordered import in_batches, position_of, representatives
from themis_server.indexes.secondary.routes import RoutedLookup, RoutedMatches
from themis_server.query.commit.writing_store import CommitService, WriteInspector, WritingStore
from themis_server.query.errors import QueryError
from themis_server.query.scatter.probes import (
    NO_MATCHES,
    IndexProbe,
    KeyProbe,
    Matches,
    Probe,
    RoutedProbe,
    ScanProbe,
    Selection,
    Status,
)
from themis_server.query.store import Collection, Searcher, TransactionLimits
from themis_server.storage.pages import STEP, Pair, bytes_of, page_capacity, paged
from themis_server.storage.references import EDGE_ENDPOINTS

P = ParamSpec("P")
T = TypeVar("T")

Source = tuple[int, int]
"""What a read accesses: a collection id, and an index number or `_BY_KEY` or `_WHOLE`."""

_BY_KEY: Final = -1
_WHOLE: Final = -2
_UUID: Final = slice(-16, None)
_MISSES_MAX: Final = 4000
_PASSES_MAX: Final = 64
_STEPS_MAX: Final = 100_000
"""A speculative pass ends after this many rows: without its documents, it may never reach a LIMIT."""
_UNKNOWN_COUNT: Final = 1 << 40
"""The size of a collection while it is not loaded. With it, operators keep using indexes."""
_ENTRY_BYTES: Final = 200
_FIRST_PAGE: Final = 64
_PAGE_MAX: Final = 2000
_STREAMED_MAX: Final = 200
_GROWTH: Final = 8


class LongReadError(Exception):
    """The store is limited to short reads, and the query needs another."""


class SpeculationLimitError(Exception):
    """A speculative pass has gone far enough."""


class _Cache:
    """What has been read since the query last wrote, or asked for the latest data."""

    def __init__(self, size: int) -> None:
        self.results = LRUCache[Probe, Matches](size // 2, getsizeof=_weight)
        self.documents = LRUCache[tuple[int, bytes], bytes](size // 2, getsizeof=_document_weight)
        """Empty for a document that does not exist."""
        self.invalidations = 0

    def invalidate(self) -> None:
        self.results.clear()
        self.documents.clear()
        self.invalidations += 1

    def invalidating(self, method: Callable[P, T]) -> Callable[P, T]:
        def call(*args: P.args, **kwargs: P.kwargs) -> T:
            self.invalidate()
            return method(*args, **kwargs)

        return call


class _InvalidatingCommits:
    """A `CommitService` that empties the cache whenever later reads must see the latest data."""

    def __init__(self, base: CommitService, cache: _Cache) -> None:
        anew = cache.invalidating
        self.commit, self.last_write, self.changes = anew(base.commit), anew(base.last_write), anew(base.changes)
        self.back_off, self.lock, self.lock_documents = anew(base.back_off), anew(base.lock), anew(base.lock_documents)
        self.extend_time_limit, self.swap_record, self.unlock = base.extend_time_limit, base.swap_record, base.unlock
        self.take_numbers = base.take_numbers


class ScatterStore:
    """A `WritingStore` that reads indexes by probes, and leaves the rest to another store."""

    has_all_data = True

    def __init__(
        self,
        base: WritingStore,
        send: Callable[[Sequence[Probe], int], Sequence[Matches]] | None,
        cache_bytes: int,
        fetch_local: Callable[[Collection, Sequence[bytes]], Sequence[bytes | None] | None] = lambda *_: None,
        search: Searcher | None = None,
    ) -> None:
        """Create the store.

        Args:
            base: has the catalog, scans and writes.
            send: runs probes. Without it the store is always speculative, and the caller loads `take_misses`.
            cache_bytes: the memory for results.
            fetch_local: reads documents if that takes no waiting.
            search: reads the search indexes of all nodes, in place of `base`.
        """
        self._base = base
        self._send = send
        self._fetch_local = fetch_local
        self._round_bytes = cache_bytes // 4
        self.cache = _Cache(cache_bytes)
        self._results, self._documents = self.cache.results, self.cache.documents
        self._missed: dict[Probe, None] = {}
        self._missed_keys: dict[Collection, dict[bytes, None]] = {}
        self._first_miss: Source | None = None
        self._ignored: Container[Source] = ()
        self._selection: Selection | None = None
        self._on_rejected: Callable[[int], None] | None = None
        self._namespaces = {None, base.namespace}
        self._large: set[int] = set()
        self._steps = 0
        self.is_speculative = self.is_short = send is None
        self.is_short_until_match = False
        """Whether `is_short` ends with the first lookup that succeeds."""
        self.written: Container[str] = ()
        """The collections that the query writes, whose entities are always read whole."""
        self.reads_versions = False
        """Whether all matches are read whole, as a transaction does. Reading ahead must ask for the same."""
        self.guesses = 0
        """How many reads have returned nothing for lack of a result."""
        self.loaded_bytes = 0
        self.reads = Counter[Source]()
        """Counts the reads that were not speculative."""
        self.namespace, self.fragment_count = base.namespace, base.fragment_count
        self.gather, self.collections, self.graph = base.gather, base.collections, base.graph
        self.points, self.points_batch = base.points, base.points_batch
        searcher = search or base
        self.vector_search, self.fulltext_search = searcher.vector_search, searcher.fulltext_search
        self.term_statistics = searcher.term_statistics

    @property
    def commits(self) -> CommitService:
        """Where its writes go."""
        return _InvalidatingCommits(self._base.commits, self.cache)

    @property
    def inspector(self) -> WriteInspector:
        """What schemas and constraints make of writes."""
        return self._base.inspector

    @property
    def transaction_limits(self) -> TransactionLimits:
        """What the query may write atomically."""
        return self._base.transaction_limits

    def read_anew(self) -> None:
        """Serve no later read from the cache; raises `SpeculationLimitError` in a pass, which has nothing else."""
        if self.is_speculative:
            raise SpeculationLimitError
        self.cache.invalidate()

    # Speculation

    def speculate(self, code: Callable[[], object], ignored: Container[Source] = ()) -> set[Source]:
        """Cache what some code without side effects reads, with one round for each level; return what was loaded."""
        sources: set[Source] = set()
        if self.is_speculative:
            return sources
        assert self._send is not None
        bytes_max = self.loaded_bytes + self._round_bytes
        for _ in range(_PASSES_MAX):
            self.is_speculative, self._ignored = True, ignored
            try:
                with suppress(QueryError, SpeculationLimitError):  # the real execution raises the errors that are real
                    code()
            finally:
                self.is_speculative, self._ignored = False, ()
            if not (probes := self.take_misses()):
                break
            sources.update(map(_source, probes))
            self.add(probes, self._send(probes, self._round_bytes))
            if self.loaded_bytes > bytes_max:  # more would evict what has yet to be used
                break
        return sources

    def step(self) -> None:
        """Count a row of a speculative pass."""
        self._steps += self.is_speculative
        if self._steps > _STEPS_MAX:
            raise SpeculationLimitError

    def take_misses(self) -> list[Probe]:
        """End a speculative pass, and return the probes that it lacked. If there are none, its result is right."""
        probes: list[Probe] = [*self._missed, *[KeyProbe(one, tuple(keys)) for one, keys in self._missed_keys.items()]]
        self._missed, self._missed_keys, self._first_miss, self._steps = {}, {}, None, 0
        return probes

    def add(self, probes: Sequence[Probe], results: Sequence[Matches]) -> None:
        """Cache the results of probes."""
        for probe, found in zip(probes, results, strict=True):
            self.loaded_bytes += _weight(found)
            if isinstance(probe, KeyProbe):
                stored = dict(zip(found.keys, found.values, strict=True))
                self._remember(probe.collection, [(one, stored.get(one, b"")) for one in probe.uuids[: found.count]])
            elif found.status is not Status.DEFERRED:
                try:
                    self._results[probe] = found
                except ValueError:  # it is larger than the cache
                    self._results.pop(probe, None)

    def _remember(self, collection: Collection, pairs: Iterable[Pair]) -> None:
        for uuid, stored in pairs:
            try:
                self._documents[collection.id, uuid] = stored
            except ValueError:  # it is larger than the cache
                self._documents.pop((collection.id, uuid), None)

    def _result(self, probe: Probe, *, is_certain: bool = False) -> Matches:
        """Return the result of a probe. `is_certain`: its values cannot stem from an earlier guess."""
        found, source = self._results.get(probe), _source(probe)
        if source[0] < 0:  # only a transaction has this collection
            return NO_MATCHES
        if not self.is_speculative:
            self.reads[source] += 1
            if found is None:
                assert self._send is not None
                (found,) = self._send([probe], self._round_bytes)
                self.add([probe], [found])
        if found is not None:
            return found
        self.guesses += 1
        # After a guess, another index may be probed with nulls that the real execution would never ask for.
        if source not in self._ignored and (is_certain or self._first_miss in (None, source)):
            self._first_miss = self._first_miss or source
            self._missed[probe] = None
            if len(self._missed) >= _MISSES_MAX:
                raise SpeculationLimitError
        return NO_MATCHES

    @property
    def _may_read_long(self) -> bool:
        return not (self.is_short or self.is_speculative)

    @contextmanager
    def selecting(self, selection: Selection, on_rejected: Callable[[int], None]) -> Iterator[None]:
        """Attach a selection to the index reads that begin in this context."""
        if not self.reads_versions:
            self._selection, self._on_rejected = selection, on_rejected
        try:
            yield
        finally:
            self._selection = self._on_rejected = None

    # Reading by key, and scanning

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        """Find a collection. Reading ahead enters no new namespace, which the user may have no right to."""
        if namespace not in self._namespaces:
            if self.is_speculative and self._send is not None:
                return None
            self._namespaces.add(namespace)
        return self._base.collection(name, namespace)

    def fetch(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        """Read entities by uuid."""
        found = [self._documents.get((collection.id, uuid)) for uuid in uuids]
        missing = [uuid for uuid, stored in zip(uuids, found, strict=True) if stored is None]
        self.reads[collection.id, _BY_KEY] += not self.is_speculative
        fetch = self._fetch_speculatively if self.is_speculative else self._base.fetch
        others = iter(fetch(collection, missing) if missing else ())
        return [next(others) if stored is None else stored or None for stored in found]

    fetch_as_scanned = fetch

    def _fetch_speculatively(self, collection: Collection, uuids: Sequence[bytes]) -> Sequence[bytes | None]:
        if collection.id < 0:
            return [None] * len(uuids)
        if (found := self._fetch_local(collection, uuids)) is not None:
            self._remember(collection, zip(uuids, [stored or b"" for stored in found], strict=True))
            return found
        self.guesses += 1
        if (source := (collection.id, _BY_KEY)) not in self._ignored:
            self._first_miss = self._first_miss or source
            missed = self._missed_keys.setdefault(collection, {})
            missed.update(dict.fromkeys(uuids[:_MISSES_MAX]))
            if len(missed) >= _MISSES_MAX:
                raise SpeculationLimitError
        return [None] * len(uuids)

    def count(self, collection: Collection) -> int:
        """Count the entities of a collection."""
        guesses, found = self.guesses, self._result(ScanProbe(collection.id, is_count=True), is_certain=True)
        if found.status:
            return self._base.count(collection)
        return found.count if guesses == self.guesses else _UNKNOWN_COUNT

    def _small(self, collection: Collection) -> Matches | None:
        """Return a whole collection, if one round can fetch it."""
        if collection.id in self._large or (found := self._result(ScanProbe(collection.id))).status:
            self._large.add(collection.id)
            return None
        return found

    def scan(self, collection: Collection) -> Iterator[Sequence[Pair]]:
        """Read a collection in pages; raises `LongReadError`."""
        if (found := self._small(collection)) is not None:
            return self._pages(collection, found)
        if self._may_read_long:
            return self._base.scan(collection)
        if self.is_speculative and self._send is not None:
            return iter(())
        raise LongReadError

    def scan_values(self, collection: Collection) -> Iterator[Sequence[bytes]]:
        """Like `scan`, without the uuids."""
        if self._may_read_long and self._small(collection) is None:
            return self._base.scan_values(collection)
        return ([stored for _, stored in page] for page in self.scan(collection))

    def columns(self, collection: Collection, names: Sequence[str], *, reads_all: bool = False) -> None:
        """Return None: column files have only local shards."""

    # Reading indexes

    def index_scan(
        self, collection: Collection, ranges: IndexRanges, part_max: float, *, covered: bool = False
    ) -> Iterator[Sequence[Pair]] | None:
        """Read the entities with index entries in some spans; None: scan instead."""
        is_covered = covered and not self.reads_versions and collection.name not in self.written
        probe = IndexProbe(collection.id, _frozen(ranges), None, self._selection, is_covered)
        return self._lookup(collection, probe, part_max)

    def index_lookup(self, collection: Collection, index: int, entry: Span) -> Iterator[Sequence[Pair]] | None:
        """Read the entities in one span, however many; None: scan instead."""
        return self._lookup(collection, IndexProbe(collection.id, ((index, (entry,)),)), 1.0, is_certain=True)

    def routed_lookup(self, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Read a unique or global index; None: read all shards instead."""
        if self.reads_versions and not lookup.is_of_one_claim:
            return None
        is_certain = lookup.route.index.fields[0] in EDGE_ENDPOINTS
        found = self._result(RoutedProbe(collection, lookup), is_certain=is_certain)
        if found.routed is None:
            return None if found.status else RoutedMatches([])
        if lookup.route.is_unique:
            self._delivered(collection, found.routed.pairs)
        return found.routed

    def index_count(self, collection: Collection, index: int, spans: Sequence[Span]) -> int | None:
        """Count the entries in some spans; None: read the entities instead."""
        if collection.name in self.written or (self.reads_versions and self.is_speculative):
            return None
        found = self._short_or_long(IndexProbe(collection.id, ((index, tuple(spans)),), is_count=True), 1.0)
        return None if found.status else found.count

    def _short_or_long(self, probe: IndexProbe, part_max: float, *, is_certain: bool = False) -> Matches:
        found = self._result(probe, is_certain=is_certain)
        if found.status is not Status.TOO_LONG:
            return found
        if probe.order is None or probe.order.surplus_max is None:
            self._large.add(probe.collection)
        if self.is_short or not part_max:
            return found
        return self._result(replace(probe, selection=None, part_max=part_max), is_certain=is_certain)

    def _lookup(
        self, collection: Collection, probe: IndexProbe, part_max: float, *, is_certain: bool = False
    ) -> Iterator[Sequence[Pair]] | None:
        found = self._short_or_long(probe, part_max, is_certain=is_certain)
        if found.status:
            return None
        # Documents that have arrived are used, unless the caller has another index to try.
        is_costly = found.count > MATCHES_ALWAYS_ALLOWED and part_max < 1 and not (part_max and all(found.values))
        if is_costly and (not part_max or found.count > part_max * self.count(collection)):
            return None
        if self.is_short_until_match and not self.is_speculative:
            self.is_short = False
        if self._on_rejected is not None:
            self._on_rejected(found.rejected)
        return self._pages(collection, found)

    def _pages(self, collection: Collection, found: Matches) -> Iterator[Sequence[Pair]]:
        """Yield matches in scan order, and fetch the documents that were left out."""
        pairs, size = iter(sorted(zip(found.keys, found.values, strict=True))), _FIRST_PAGE
        if not all(found.values):
            size = STEP
        while page := [(key[_UUID], stored) for key, stored in islice(pairs, size)]:
            if missing := [uuid for uuid, stored in page if not stored]:
                fetched = iter(self.fetch(collection, missing))
                page = [(uuid, value) for uuid, stored in page if (value := stored or next(fetched))]
            size = min(page_capacity(len(page), bytes_of(page)), _GROWTH * size, _PAGE_MAX)
            yield from paged(self._delivered(collection, page))

    def _delivered(self, collection: Collection, pairs: list[Pair]) -> list[Pair]:
        """A write reads its documents again by key. That needs no round, because its commit checks their versions."""
        if collection.name in self.written or self.reads_versions:
            self._remember(collection, pairs)
        return pairs

    def ordered_index_scan(
        self, collection: Collection, ranges: IndexRanges, order: ScanOrder
    ) -> Iterator[Iterable[Pair] | None] | None:
        """Read the entities of some spans in sort order; None: scan instead."""
        if order.is_streamed and not self.is_short:
            return None
        probe = IndexProbe(collection.id, _frozen(ranges), None, self._selection)
        return self._ordered_batches(collection, probe, order, self._on_rejected)

    def _ordered_batches(
        self, collection: Collection, probe: IndexProbe, order: ScanOrder, on_rejected: Callable[[int], None] | None
    ) -> Iterator[Iterable[Pair] | None]:
        """If the first matches do not suffice, read more from the start.

        Resuming would miss a document that a concurrent write has moved into the part already read.
        """
        sent = order._replace(wanted=_STREAMED_MAX, read_ahead_bytes=0) if order.is_streamed else order
        horizon, seen = b"", set[bytes]()
        # A long probe would exceed a small limit on the batch just as the short one has.
        part_max = float(order.surplus_max is None or order.surplus_max > MATCHES_ALWAYS_ALLOWED)
        while not (found := self._short_or_long(replace(probe, order=sent), part_max)).status:
            if on_rejected is not None:
                on_rejected(found.rejected)
            values, entries = dict(zip(found.keys, found.values, strict=True)), _within_horizon(found, order, seen)
            moved = sum([position <= horizon for position, _ in entries]) if horizon else 0
            if not entries:
                yield ()  # the caller may prefer another index by now
            for batch in in_batches(entries, order.wanted, moved):
                pairs = {key[_UUID]: values[key] for key in sorted(batch, key=document_key)}
                yield self._delivered(collection, list(pairs.items()))
            if found.horizon is None or self._first_miss is not None:  # rows may be lacking only because of guesses
                return
            if order.is_streamed:
                raise LongReadError
            seen.update([key[_UUID] for _, key in entries])
            horizon, examined_max = found.horizon, sent.examined_max and _GROWTH * sent.examined_max
            # Unless the nodes have merely stopped too early, the plan drops many documents.
            wanted = 2 * sent.wanted if len(seen) < order.wanted else _GROWTH * max(sent.wanted, len(seen))
            sent = sent._replace(wanted=wanted, examined_max=examined_max)
        yield None


def _frozen(ranges: IndexRanges) -> tuple[tuple[int, tuple[Span, ...]], ...]:
    return tuple([(index, tuple(spans)) for index, spans in ranges])


def _within_horizon(found: Matches, order: ScanOrder, seen: set[bytes]) -> list[tuple[bytes, bytes]]:
    """Return the new entry keys that no node can undercut, sorted and with their positions."""
    keys = representatives(found.keys, order) if order.ties.skips else found.keys
    entries = sorted([(position_of(key, order), key) for key in keys if key[_UUID] not in seen])
    return entries if found.horizon is None else [entry for entry in entries if entry[0] <= found.horizon]


def _source(probe: Probe) -> Source:
    if isinstance(probe, IndexProbe):
        return probe.collection, probe.ranges[0][0]
    if isinstance(probe, RoutedProbe):
        return probe.collection.id, probe.lookup.route.index.number
    return (probe.collection, _WHOLE) if isinstance(probe, ScanProbe) else (probe.collection.id, _BY_KEY)


def _weight(found: Matches) -> int:
    documents = found.documents
    return sum(map(len, documents)) + _ENTRY_BYTES * (len(documents) + 2)


def _document_weight(stored: bytes) -> int:
    return len(stored) + _ENTRY_BYTES
