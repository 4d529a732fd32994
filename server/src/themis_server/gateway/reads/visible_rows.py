"""Reads the rows of a collection that a restricted caller sees, in uuid order: by the policy's index, or by a scan."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from functools import partial
from typing import Final, NamedTuple

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.provenance import Provenance
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.gateway.routing import rerouting
from themis_server.gateway.shards.operations import Shards
from themis_server.indexes.secondary.entries import Span
from themis_server.query.policies.compiled import CompiledRestriction
from themis_server.query.policies.index_ranges import PolicyRange, policy_ranges
from themis_server.shard.protocol.wire import LookupPart
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.pages import Pair
from themis_server.storage.placement import placement_text

STEP_MAX: Final = 1000
"""So many documents take the event loop a few milliseconds."""
_GROWTH: Final = 4
_SPANS_MAX: Final = 50
_UNORDERED_ENTRIES_MAX: Final = 2000
"""In one shard. Entries that are not in uuid order must all be read for each step."""
_FETCHED_BYTES_MAX: Final = 8 << 20


class Page(NamedTuple):
    """Pairs of (uuid, stored form), and the uuid after which the next page begins; None on the last page."""

    entities: list[Pair]
    next_after: bytes | None
    provenance: Provenance
    dropped: bool = False
    """The page is empty because some shard has dropped the collection."""


class VisibleRows:
    """One pass over a collection. `scan` reads a page of all its rows."""

    def __init__(
        self,
        shards: Shards,
        handle: CollectionHandle,
        rows: CompiledRestriction,
        scan: Callable[[CollectionHandle, bytes | None, int], Awaitable[Page]],
    ) -> None:
        self._shards = shards
        self._handle = handle
        self._rows = rows
        self._scan = scan
        self._ranges = policy_ranges(rows, handle.collection.declared_indexes)
        self.provenance = Provenance(shards.routing.me)
        self.is_dropped = False

    async def after(self, after: bytes | None, wanted: int, now_s: Callable[[], float]) -> AsyncGenerator[list[Pair]]:
        """Yield the visible rows in steps, the first for about `wanted`; raises `ThemisServerError`."""
        size = min(wanted, STEP_MAX)
        while True:
            page = await self._by_index(self._ranges, after, size) if self._ranges else None
            if page is None:
                self._ranges = None
                page = await self._scan(self._handle, after, size)
            self.provenance.merge(page.provenance)
            self.is_dropped = page.dropped
            yield self._rows.visible_pairs(page.entities)
            if (after := page.next_after) is None:
                return
            if now_s() >= self._handle.context.deadline_s:
                raise _too_slow(self._handle.collection.name)
            size = min(size * _GROWTH, STEP_MAX)
            await asyncio.sleep(0)

    def shard_of(self, uuid: bytes) -> str:
        """Return the shard that has a row."""
        shard_map = self._shards.routing.shard_map_for(self._handle.context.consistency)
        return shard_map.shard_of(placement_text(self._handle.collection.id, uuid_from_bytes(uuid)))

    async def _by_index(self, ranges: Sequence[PolicyRange], after: bytes | None, size: int) -> Page | None:
        """Return the next rows in the ranges; None if only a scan can find them."""
        provenance = Provenance(self._shards.routing.me)
        if len(ranges) > _SPANS_MAX or (found := await self._uuids(ranges, after, size, provenance)) is None:
            return None
        uuids, has_more = found
        wanted: dict[str, list[bytes]] = {}
        for uuid in uuids:
            wanted.setdefault(self.shard_of(uuid), []).append(uuid)
        prefix = self._handle.collection.id.to_bytes(4)
        places = {shard_id: prefix + prefix.join(some) for shard_id, some in wanted.items()}
        stored: dict[bytes, bytes | None] = {}
        fetched = await self._shards.read_many(places, self._handle.context.consistency, _FETCHED_BYTES_MAX)
        for shard_id, result in fetched.items():
            if result.error is not None or result.dropped:  # a scan takes smaller steps, or reports it
                return None
            if result.served is not None:
                provenance.add(result.served)
            stored.update(zip(wanted[shard_id], result.values, strict=True))
        pairs = [(uuid, value) for uuid in uuids if (value := stored[uuid]) is not None]
        return Page(pairs, uuids[-1] if has_more else None, provenance)

    async def _uuids(
        self, ranges: Sequence[PolicyRange], after: bytes | None, size: int, provenance: Provenance
    ) -> tuple[list[bytes], bool] | None:
        """Return up to `size` uuids in order, and whether more may follow."""
        routing, collection = self._shards.routing, self._handle.collection.id
        consistency = self._handle.context.consistency
        places = routing.placements(routing.shard_map_for(consistency), [collection])
        found: set[bytes] = set()
        for index, is_ordered in {(one.number, one.is_one_entry) for one in ranges}:
            spans = [one.span for one in ranges if (one.number, one.is_one_entry) == (index, is_ordered)]
            if is_ordered and after is not None:
                spans = [Span(start + after + b"\0", end) for start, end in spans]
            count = size + 1 if is_ordered else _UNORDERED_ENTRIES_MAX // len(spans)
            part = partial(
                LookupPart, collection=collection, index=index, spans=(*spans,), count_max=count, by_span=True
            )
            parts = [(place, part(place.group, consistency.session.get(place.shard_id, 0))) for place in places]
            try:
                results = await self._shards.index_lookup(parts, consistency)
            except ThemisServerError as error:
                if rerouting.has_moved(error):
                    return None
                raise
            for result, served in results:
                provenance.add(served)
                if result.by_span is None:
                    return None
                for joined in result.by_span:
                    if not is_ordered and len(joined) == count * UUID_BYTES:
                        return None
                    found.update([joined[at : at + UUID_BYTES] for at in range(0, len(joined), UUID_BYTES)])
        uuids = sorted(found if after is None else [uuid for uuid in found if uuid > after])
        return uuids[:size], len(uuids) > size


def _too_slow(collection: str) -> ThemisServerError:
    detail = (
        f"the rows of {collection!r} that the caller's roles admit were not found within limits.request_timeout_s; "
        "use a query, or ask an admin for an index that serves the roles' `where`"
    )
    return ThemisServerError(ErrorCode.QUERY_LIMIT, detail)
