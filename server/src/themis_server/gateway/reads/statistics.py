"""Planner statistics, read on demand from this node's replicas and scaled up to all shards.

Documents are placed by hash, so any shard is a random part of its collection. An estimate needs no consistency, and
therefore no read guard and no message. Nothing is done for a write, and nothing is stored: samples stay in memory.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from itertools import chain
from typing import Final, NamedTuple

import msgspec
from cachetools import LRUCache

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.reads.sampling import ANY_REPLICA
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.routing.trace import untraced
from themis_server.gateway.shards.operations import Shards
from themis_server.indexes.secondary.entries import IndexRanges
from themis_server.indexes.secondary.lookup import has_complete, shard_keys
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.statistics import RangeEstimate, Sample
from themis_server.query.store import Collection
from themis_server.shard.replica import Replica
from themis_server.statemachine.contents import collection_stats
from themis_server.storage import keys
from themis_server.storage.errors import CorruptionError, TooManyTombstones
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair, bytes_of
from themis_server.storage.placement import placement_key

SAMPLE_SIZE: Final = 256
SAMPLE_AGE_MAX_S: Final = 2.0
"""How long a sample is used although its collection was written."""
DIVE_ENTRIES_MAX: Final = 128
_SAMPLE_BYTES_MAX: Final = 512 << 10
_DOCUMENT_BYTES_MAX: Final = 64 << 10
"""A larger document is not sampled: decoding it would block the event loop."""
_CACHE_BYTES: Final = 32 << 20
_PAIR_BYTES: Final = 200
_GROWTH_MAX: Final = 0.1
_SHARDS_MAX: Final = 8
_DIVE_SPANS_MAX: Final = 16
_UUID_END: Final = 1 << 128
_DENSITY_MAX: Final = 16
"""Uuids that are this many times closer together than random ones are taken to be ordered by time."""


class _CachedSample(NamedTuple):
    sample: Sample
    documents: float
    version: int
    taken_s: float


class _LocalPart(NamedTuple):
    """The replicas that stand for a collection, and the factor from them to all of it."""

    replicas: list[Replica]
    groups: tuple[int, ...]
    scale: float


class StatisticsService:
    """The samples of a node by collection id, which is never reused. Event loop only."""

    def __init__(self, shards: Shards, clock: Clock) -> None:
        self._shards = shards
        self._now_s = clock.monotonic_s
        self._samples = LRUCache[int, _CachedSample](_CACHE_BYTES, getsizeof=_weight)

    def for_query(self, shard_map: ShardMap) -> QueryStatistics:
        """Return the statistics of a query that reads under a shard map."""
        return QueryStatistics(self._shards, shard_map, self._samples, self._now_s)


class QueryStatistics(msgspec.Struct, eq=False):
    """A `query.statistics.Statistics`. It never waits, and raises `NeedsWorker` for what only `load` can provide."""

    _shards: Shards
    _shard_map: ShardMap
    _samples: LRUCache[int, _CachedSample]
    _now_s: Callable[[], float]
    _parts: dict[int, _LocalPart] = {}
    _remote: dict[int, _CachedSample] = {}

    async def load(self, collection: Collection) -> None:
        """Fetch the size and a sample of a collection of which this node has no shard."""
        if not self._part(collection).replicas and collection.id not in self._remote:
            self._remote[collection.id] = self._recent(collection) or await self._fetch(collection)

    async def _fetch(self, collection: Collection) -> _CachedSample:
        shards = self._shards
        places = shards.routing.placements(self._shard_map, [collection.id])[:_SHARDS_MAX]
        share = SAMPLE_SIZE // len(places), _SAMPLE_BYTES_MAX // len(places)
        try:
            with untraced():
                counts = list(shards.responses(await shards.count([collection.id], ANY_REPLICA)))
                pages = await shards.pages(
                    [PageRequest(one, collection.id, None, *share) for one in places], ANY_REPLICA
                )
        except ThemisServerError:  # the query reports it, if it needs that shard
            counts, pages = [], []
        documents = sum([counted.counts[0] for _, counted in counts])
        return self._remember(collection, [pair for page, _ in pages for pair in page.pairs], documents, 0)

    def documents(self, collection: Collection) -> float:
        """Estimate the number of documents."""
        return self._state(collection)[0] if self._part(collection).replicas else self._loaded(collection).documents

    def incomplete_indexes(self, collection: Collection) -> list[int]:
        """Return the numbers of the indexes that a local replica is still building."""
        replicas, groups, _ = self._part(collection)
        try:
            stored = replicas[0].storage.multi_get(shard_keys(groups, collection.id, 0)[0]) if replicas else ()
        except CorruptionError:
            return []
        return [one.number for one in collection.indexes if not has_complete(tuple(stored), one.number)]

    def sample(self, collection: Collection) -> Sample:
        """Return a sample; a new one if the collection has changed enough, or some time ago."""
        if not (replicas := self._part(collection).replicas):
            return self._loaded(collection).sample
        (documents, version), cached = self._state(collection), self._samples.get(collection.id)
        is_similar = cached is not None and math.isclose(documents, cached.documents, rel_tol=_GROWTH_MAX)
        if cached is not None and is_similar and (cached.version == version or self._recent(collection)):
            return cached.sample
        count = SAMPLE_SIZE if documents <= SAMPLE_SIZE else SAMPLE_SIZE // len(replicas)
        try:
            parts = [_sample_of(one, collection.id, count, _SAMPLE_BYTES_MAX // len(replicas)) for one in replicas]
        except CorruptionError:  # the query may read another replica
            parts = []
        except TooManyTombstones:  # the last sample serves until they are compacted
            return Sample([]) if cached is None else cached.sample
        return self._remember(collection, list(chain.from_iterable(parts)), documents, version).sample

    def index_entries(self, collection: Collection, ranges: IndexRanges) -> RangeEstimate:
        """Count entries shard by shard, and extrapolate from the shards that were finished."""
        replicas, groups, scale = self._part(collection)
        spans = [(shard_keys(groups, collection.id, index)[1], span) for index, some in ranges for span in some]
        if not replicas or not spans:
            return RangeEstimate(0, is_lower_bound=bool(spans))
        chosen = spans[:: math.ceil(len(spans) / _DIVE_SPANS_MAX)]
        scale *= len(spans) / len(chosen)
        wanted = [(each[at] + start, each[at] + end) for at in range(len(groups)) for each, (start, end) in chosen]
        try:
            found = replicas[0].storage.keys_within(wanted, DIVE_ENTRIES_MAX)
        except (CorruptionError, TooManyTombstones):
            return RangeEstimate(0, is_lower_bound=True)
        if len(found) < DIVE_ENTRIES_MAX:
            return RangeEstimate(len(found) * scale)
        finished = next(at for at, (start, end) in enumerate(wanted) if start <= found[-1] < end) // len(chosen)
        if not finished:
            return RangeEstimate(len(found) * scale * len(groups), is_lower_bound=True)
        unfinished = min(wanted[finished * len(chosen) :])[0]
        return RangeEstimate(max(sum(map(unfinished.__gt__, found)) * len(groups) / finished, len(found)) * scale)

    def shard_of(self, collection: int, uuid: bytes) -> int:
        """Return the shard number of an entity."""
        return self._shard_map.groups[self._shard_map.owner(placement_key(collection, uuid))]

    def _part(self, collection: Collection) -> _LocalPart:
        if (part := self._parts.get(collection.id)) is None:
            local, shard_map = self._shards.routing.replicas.by_group, self._shard_map
            owners = sorted([shard_map.groups[one] for one in shard_map.shards_of([collection.id])])
            groups = tuple([group for group in owners if group in local][:_SHARDS_MAX])
            part = _LocalPart([local[group] for group in groups], groups, len(owners) / max(len(groups), 1))
            self._parts[collection.id] = part
        return part

    def _state(self, collection: Collection) -> tuple[float, int]:
        """Return the number of documents, and a number that grows with every write."""
        replicas, groups, scale = self._part(collection)
        try:
            stored = replicas[0].storage.multi_get([keys.count(group, collection.id) for group in groups])
        except CorruptionError:
            return 0, 0
        found = list(map(collection_stats.decode, stored))
        return scale * sum([one.entities for one in found]), sum([one.version for one in found])

    def _recent(self, collection: Collection) -> _CachedSample | None:
        cached = self._samples.get(collection.id)
        return cached if cached is not None and self._now_s() - cached.taken_s <= SAMPLE_AGE_MAX_S else None

    def _loaded(self, collection: Collection) -> _CachedSample:
        if (cached := self._remote.get(collection.id) or self._recent(collection)) is None:
            raise NeedsWorker
        return cached

    def _remember(self, collection: Collection, pairs: Sequence[Pair], documents: float, version: int) -> _CachedSample:
        sample = Sample([pair for pair in pairs if len(pair[1]) <= _DOCUMENT_BYTES_MAX])
        self._samples[collection.id] = cached = _CachedSample(sample, documents, version, self._now_s())
        return cached


def _weight(cached: _CachedSample) -> int:
    return bytes_of(cached.sample.pairs) + _PAIR_BYTES * (len(cached.sample.pairs) + SAMPLE_SIZE // _SHARDS_MAX)


def _sample_of(replica: Replica, collection: int, count: int, bytes_max: int) -> list[Pair]:
    """Hashed and random uuids make the first documents a random sample. Others are sampled at even distances."""
    first, has_more = replica.page(collection, None, count, bytes_max)
    if not has_more or len(first) < 2:
        return first
    start = int.from_bytes(first[0][0])
    width = int.from_bytes(first[-1][0]) - start
    if width * _DENSITY_MAX * replica.stats(collection).entities > _UUID_END * len(first):
        return first

    def after(position: int) -> list[Pair]:
        return replica.page(collection, min(position, _UUID_END - 1).to_bytes(UUID_BYTES), 1, bytes_max)[0]

    while beyond := after(start + width):
        width = (int.from_bytes(beyond[0][0]) - start) * 3 // 2
    spread: dict[bytes, bytes] = {}
    for step in range(len(first)):
        spread.update(found := after(start + width * step // len(first)))
        if (bytes_max := bytes_max - bytes_of(found)) <= 0:
            break
    return list(spread.items()) if 2 * len(spread) > len(first) else first
