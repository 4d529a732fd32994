"""Counting a collection and paging through it: all shards, merged in key order."""

from __future__ import annotations

import heapq
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import NamedTuple, TypeVar

from themis_server.gateway.indexes import parts_built
from themis_server.gateway.node_calls import ASK_TIMEOUT_S
from themis_server.gateway.provenance import Provenance, ServedBy
from themis_server.gateway.resolve import CollectionHandle, Resolver
from themis_server.gateway.routing import Place
from themis_server.gateway.shards import PageWanted, Shards
from themis_server.metadata.catalog import Collection
from themis_server.shard.read_guard import STRONG, Consistency

T = TypeVar("T")

_ITEM_BYTES = 256
"""What an item of a listing takes beside its document, at most."""
_SHARE_ITEMS_MIN = 8


class Page(NamedTuple):
    """A page of (uuid, stored form), the uuid after which the next one begins (None if there is none), who answered."""

    entities: list[tuple[bytes, bytes]]
    next_after: bytes | None
    sources: Provenance


class _Stream:
    """What one shard has of a page: read in pieces, handed out one by one."""

    __slots__ = ("at", "more", "pairs", "place", "position")

    def __init__(self, place: Place, after: bytes | None) -> None:
        self.place = place
        self.position = after
        self.pairs: list[tuple[bytes, bytes]] = []
        self.at = 0
        self.more = True

    def take(self, pairs: list[tuple[bytes, bytes]], more: bool) -> None:
        """Go on with the next piece."""
        self.pairs, self.at, self.more = pairs, 0, more
        if pairs:
            self.position = pairs[-1][0]


class Listing:
    """Reads that span a whole collection."""

    def __init__(self, resolver: Resolver, shards: Shards, *, page_bytes_max: int) -> None:
        self._resolver = resolver
        self._shards = shards
        self._page_bytes_max = page_bytes_max

    async def is_dropped(self, collection: int, consistency: Consistency, shard_ids: Iterable[str]) -> bool:
        """Whether any of some shards has dropped a collection; a drop empties them one by one."""
        nil_key = collection.to_bytes(4) + bytes(16)
        fetched = await self._shards.read_many(dict.fromkeys(shard_ids, nil_key), consistency, self._page_bytes_max)
        for result in fetched.values():
            if result.error is not None:
                raise result.error
        return any(result.dropped for result in fetched.values())

    async def follow_drop(
        self, handle: CollectionHandle, read: Callable[[CollectionHandle], Awaitable[T]], is_empty: Callable[[T], bool]
    ) -> T:
        """Read a collection. If it is empty because it was dropped, read what has its name now, or raise not found."""
        result = await read(handle)
        if not is_empty(result) or not self._resolver.may_be_stale:
            return result
        shard_ids = [place.shard_id for place in self._shards.routing.places()]
        if not await self.is_dropped(handle.collection.id, handle.context.consistency, shard_ids):
            return result
        replacement = await self._resolver.replacement(handle)
        return result if replacement is None else await self.follow_drop(replacement, read, is_empty)

    async def index_progress(self, handle: CollectionHandle) -> Mapping[int, float]:
        """Return the build progress of each index by its number: 1 only if every shard is done."""
        return await parts_built(self._shards, handle.collection)

    async def count(self, handle: CollectionHandle) -> tuple[dict[str, int], Provenance]:
        """Return how many entities a collection has in each shard, and who said so.

        Raises:
            ThemisServerError: some shards cannot be asked; it names them.
        """
        return await self.follow_drop(handle, self._count, lambda result: not any(result[0].values()))

    async def _count(self, handle: CollectionHandle) -> tuple[dict[str, int], Provenance]:
        jobs = await self._shards.count([handle.collection.id], handle.context.consistency)
        sources = Provenance(self._shards.routing.me)
        counts: dict[str, int] = {}
        for job, counted in self._shards.answered(jobs):
            counts[job.place.shard_id] = counted.counts[0]
            sources.add(ServedBy(job.node_id, job.place.shard_id, counted.role, counted.lag_ms, counted.version))
        return counts, sources

    async def versions(
        self, collections: tuple[int, ...], provenance: Provenance
    ) -> tuple[tuple[str, tuple[int, ...]], ...] | None:
        """Return, for each shard, the version of the last write to each collection; None if a shard keeps none.

        Also None if a collection is empty: it may have been dropped and replaced without this node knowing yet.
        """
        if not collections:
            return ()
        totals, versions = [0] * len(collections), []
        for job, counted in self._shards.answered(await self._shards.count(collections, STRONG)):
            if counted.versions is None:
                return None
            shard_id = job.place.shard_id
            provenance.add(ServedBy(job.node_id, shard_id, counted.role, counted.lag_ms, counted.version))
            versions.append((shard_id, tuple(counted.versions)))
            totals = [total + count for total, count in zip(totals, counted.counts, strict=True)]
        return tuple(sorted(versions)) if all(totals) else None

    async def counts_known(self, collections: Iterable[Collection]) -> dict[str, int | None]:
        """Return how many entities each shard has of all the collections together; None where nobody says it soon."""
        jobs = await self._shards.count([collection.id for collection in collections], STRONG, timeout_s=ASK_TIMEOUT_S)
        return {
            job.place.shard_id: None if job.error is not None or job.answer is None else sum(job.answer.counts)
            for job in jobs
        }

    async def page(self, handle: CollectionHandle, after: bytes | None, limit: int) -> Page:
        """Return up to `limit` entities in uuid order after `after`; fewer, if they exceed the bytes of a page.

        Every shard is asked for a fair share first and for more only if its share is used up, so a page of n entities
        reads about n from storage and not n from each shard.

        Raises:
            ThemisServerError: some shards cannot be read; it names them. Nothing is ever left out of a page.
        """
        sources = Provenance(self._shards.routing.me)
        collection, consistency = handle.collection, handle.context.consistency
        streams = [_Stream(place, after) for place in self._shards.routing.places()]
        share = max(limit // len(streams) + limit // 8, _SHARE_ITEMS_MIN)
        bytes_max = self._page_bytes_max
        share_bytes = bytes_max // len(streams)

        async def fill(some: list[_Stream]) -> None:
            wanted = [PageWanted(stream.place, collection.id, stream.position, share, share_bytes) for stream in some]
            pages = await self._shards.pages(wanted, consistency)
            for stream, (page, served) in zip(some, pages, strict=True):
                stream.take(page.pairs, page.more)
                sources.add(served)

        await fill(streams)
        heap = [(stream.pairs[0][0], index) for index, stream in enumerate(streams) if stream.pairs]
        heapq.heapify(heap)
        entities: list[tuple[bytes, bytes]] = []
        size = 0
        while heap:
            _, index = heap[0]
            stream = streams[index]
            pair = stream.pairs[stream.at]
            size += len(pair[1]) + _ITEM_BYTES
            if len(entities) == limit or (size > bytes_max and entities):
                return Page(entities, entities[-1][0], sources)
            entities.append(pair)
            stream.at += 1
            if stream.at == len(stream.pairs) and stream.more:
                await fill([stream])
            if stream.at < len(stream.pairs):
                heapq.heapreplace(heap, (stream.pairs[stream.at][0], index))
            else:
                heapq.heappop(heap)
        return Page(entities, None, sources)
