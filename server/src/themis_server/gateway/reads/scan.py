"""Reads that span all shards of a collection: counts, versions, and pages merged in key order."""

from __future__ import annotations

import heapq
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import aclosing
from typing import TypeVar

from themis_server.gateway.documents.commands import rules_too_old
from themis_server.gateway.reads.visible_rows import STEP_MAX, Page, VisibleRows
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import CollectionHandle, Resolver
from themis_server.gateway.routing.node_calls import STATUS_TIMEOUT_S
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.shards.index_progress import build_progress
from themis_server.gateway.shards.job_results import served_by
from themis_server.gateway.shards.operations import Shards
from themis_server.indexes.secondary.range_reads import DIGEST_MASK, version_digest
from themis_server.metadata.catalog.catalog import Collection
from themis_server.query.policies.compiled import read_filter
from themis_server.shard.consistency.read_guard import STRONG, Consistency
from themis_server.storage.pages import Pair

__all__ = ["Page", "Scanner"]

T = TypeVar("T")

_ITEM_BYTES = 256
"""The most that a listed item adds to its document."""
_SHARE_BYTES_MAX = 8 << 20
_SHARE_ITEMS_MIN = 8


class _Stream:
    """One shard's input to the merge, fetched in pieces."""

    __slots__ = ("at", "more", "pairs", "place", "position")

    def __init__(self, place: Placement, after: bytes | None) -> None:
        self.place = place
        self.position = after
        self.pairs: list[tuple[bytes, bytes]] = []
        self.at = 0
        self.more = True

    def take(self, pairs: list[tuple[bytes, bytes]], more: bool) -> None:
        """Continue with the next piece."""
        self.pairs, self.at, self.more = pairs, 0, more
        if pairs:
            self.position = pairs[-1][0]


class Scanner:
    """Scans and counts collections. `page` and `count` apply the restriction of a handle."""

    def __init__(self, resolver: Resolver, shards: Shards, now_s: Callable[[], float], *, page_bytes_max: int) -> None:
        self._now_s = now_s
        self._resolver = resolver
        self._shards = shards
        self._page_bytes_max = page_bytes_max

    async def is_dropped(self, collection: int, consistency: Consistency, shard_ids: Iterable[str]) -> bool:
        """Whether any of some shards has dropped a collection; a drop empties them one by one."""
        nil_key = collection.to_bytes(4) + bytes(16)
        fetched = await self._shards.read_many(
            dict.fromkeys(shard_ids, nil_key), consistency, self._page_bytes_max, probes=True
        )
        for result in fetched.values():
            if result.error is not None:
                raise result.error
        return any(result.dropped for result in fetched.values())

    async def follow_drop(
        self, handle: CollectionHandle, read: Callable[[CollectionHandle], Awaitable[T]], is_empty: Callable[[T], bool]
    ) -> T:
        """Read a collection. If it is empty because it was dropped, read what has its name now, or raise not found."""
        result = await read(handle)
        if not is_empty(result) or (not self._resolver.may_be_stale and self._resolver.is_current(handle.collection)):
            return result
        shard_ids = self._shards.routing.shard_map_for(handle.context.consistency).shards_of([handle.collection.id])
        if not await self.is_dropped(handle.collection.id, handle.context.consistency, shard_ids):
            return result
        replacement = await self._resolver.replacement(handle)
        return result if replacement is None else await self.follow_drop(replacement, read, is_empty)

    async def index_progress(self, handle: CollectionHandle) -> Mapping[int, float]:
        """Return the build progress of each index by its number: 1 only if every shard is done."""
        return await build_progress(self._shards, handle.collection)

    async def count(self, handle: CollectionHandle) -> tuple[dict[str, int], Provenance]:
        """Return the entity count of each shard.

        Raises:
            ThemisServerError: some shards are unreachable; it names them.
        """
        return await self.follow_drop(handle, self._count, lambda result: not any(result[0].values()))

    async def _count(self, handle: CollectionHandle) -> tuple[dict[str, int], Provenance]:
        if (rows := read_filter(handle.restriction)) is not None and not rows.policies.shows_all_rows:
            return await self._count_visible(handle, VisibleRows(self._shards, handle, rows, self._page))
        jobs = await self._shards.count([handle.collection.id], handle.context.consistency, is_stamped=True)
        provenance = Provenance(self._shards.routing.me)
        counts: dict[str, int] = {}
        for job, counted in self._shards.responses(jobs):
            counts[job.place.shard_id] = counted.counts[0]
            provenance.add(served_by(job, counted))
        # A drop empties the shards one by one, and a partial count must not pass for the whole.
        if any([counted.dropped for _, counted in self._shards.responses(jobs)]):
            return dict.fromkeys(counts, 0), provenance
        return counts, provenance

    async def _count_visible(self, handle: CollectionHandle, rows: VisibleRows) -> tuple[dict[str, int], Provenance]:
        shard_map = self._shards.routing.shard_map_for(handle.context.consistency)
        counts = dict.fromkeys(shard_map.shards_of([handle.collection.id]), 0)
        async for pairs in rows.after(None, STEP_MAX, self._now_s):
            for shard_id in [rows.shard_of(uuid) for uuid, _ in pairs]:
                counts[shard_id] = counts.get(shard_id, 0) + 1
        return dict.fromkeys(counts, 0) if rows.is_dropped else counts, rows.provenance

    async def versions(
        self, collections: tuple[int, ...], provenance: Provenance, *, is_catalog_confirmed: bool = False
    ) -> tuple[tuple[str, tuple[int, ...]], ...] | None:
        """Return, for each shard, the version of the last write to each collection; None if a shard keeps none.

        Unless the catalog is confirmed, also None if a collection is empty: it may have been dropped and replaced.
        """
        if not collections:
            return ()
        totals, versions = [0] * len(collections), []
        for job, counted in self._shards.responses(await self._shards.count(collections, STRONG)):
            if counted.versions is None or counted.dropped:
                return None
            shard_id = job.place.shard_id
            provenance.add(served_by(job, counted))
            versions.append((shard_id, tuple(counted.versions)))
            totals = [total + count for total, count in zip(totals, counted.counts, strict=True)]
        return tuple(sorted(versions)) if is_catalog_confirmed or all(totals) else None

    async def last_write(self, collection: int) -> int:
        """Return the digest of `Measure.LAST_WRITE` for a collection."""
        digest = 0
        for _, counted in self._shards.responses(await self._shards.count([collection], STRONG)):
            if counted.versions is None:
                raise rules_too_old()
            digest += version_digest(counted.versions[0])
        return digest & DIGEST_MASK

    async def shard_totals(self, collections: Iterable[Collection]) -> dict[str, int | None]:
        """Return each shard's entity count over some collections; None for a shard that does not respond in time."""
        jobs = await self._shards.count(
            [collection.id for collection in collections], STRONG, in_all_shards=True, timeout_s=STATUS_TIMEOUT_S
        )
        return {
            job.place.shard_id: None if job.error is not None or job.response is None else sum(job.response.counts)
            for job in jobs
        }

    async def page(self, handle: CollectionHandle, after: bytes | None, limit: int) -> Page:
        """Return up to `limit` entities in uuid order after `after`; fewer if they exceed the page size.

        Each shard is first read for its share only, so a page of n entities reads about n from storage, not n per
        shard.

        Raises:
            ThemisServerError: some shards are unreachable; it names them. A page never omits entities.
        """
        if (visible := read_filter(handle.restriction)) is None:
            return await self._page(handle, after, limit)
        rows, entities, size = VisibleRows(self._shards, handle, visible, self._page), list[Pair](), 0
        # One row more tells whether a visible one follows. A position is never that of a hidden row.
        async with aclosing(rows.after(after, limit + 1, self._now_s)) as steps:
            async for pairs in steps:
                for pair in pairs:
                    size += len(pair[1]) + _ITEM_BYTES
                    if len(entities) == limit or (size > self._page_bytes_max and entities):
                        return Page(entities, entities[-1][0], rows.provenance)
                    entities.append(pair)
        return Page([] if rows.is_dropped else entities, None, rows.provenance, rows.is_dropped)

    async def _page(self, handle: CollectionHandle, after: bytes | None, limit: int) -> Page:
        provenance = Provenance(self._shards.routing.me)
        collection, consistency = handle.collection, handle.context.consistency
        routing = self._shards.routing
        streams = [
            _Stream(place, after) for place in routing.placements(routing.shard_map_for(consistency), [collection.id])
        ]
        share = max(min(limit // len(streams) + limit // 8, limit), _SHARE_ITEMS_MIN)
        bytes_max = self._page_bytes_max
        share_bytes = min(bytes_max // len(streams), _SHARE_BYTES_MAX)

        async def fill(subset: list[_Stream]) -> bool:
            wanted = [
                PageRequest(stream.place, collection.id, stream.position, share, share_bytes) for stream in subset
            ]
            pages = await self._shards.pages(wanted, consistency)
            for stream, (page, served) in zip(subset, pages, strict=True):
                stream.take(page.pairs, page.more)
                provenance.add(served)
            return not any([page.dropped for page, _ in pages])

        if not await fill(streams):
            return Page([], None, provenance, dropped=True)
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
                return Page(entities, entities[-1][0], provenance)
            entities.append(pair)
            stream.at += 1
            if stream.at == len(stream.pairs) and stream.more:
                if len(entities) == limit:
                    return Page(entities, pair[0], provenance)
                if not await fill([stream]):
                    return Page([], None, provenance, dropped=True)
            if stream.at < len(stream.pairs):
                heapq.heapreplace(heap, (stream.pairs[stream.at][0], index))
            else:
                heapq.heappop(heap)
        return Page(entities, None, provenance)
