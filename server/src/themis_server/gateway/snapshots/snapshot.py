"""An open snapshot of all shards, and its reads shard by shard, as a backup needs them."""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterable, Sequence
from typing import Final

import msgspec

from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.topology.model import Topology
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.shard.consistency.read_guard import Consistency, Level, SnapshotRef
from themis_server.shard.protocol.snapshot_wire import CapturedShard
from themis_server.shard.protocol.wire import PointsPart, PointsResult
from themis_server.statemachine.contents import events
from themis_server.storage.placement import placement_key
from themis_server.timeseries.rows import bucket_of
from themis_server.timeseries.times import TIME_MAX, TIME_MIN

_PAGE_ITEMS: Final = 400
"""A page blocks the event loop. Larger ones delay requests so much that admission control throttles a backup."""
_PAGE_BYTES: Final = 1 << 20
_UNLIMITED: Final = 1 << 62


class Snapshot:
    """One state of all shards. Collections are given by id; one that did not exist in it is empty.

    Every read raises snapshot_lost if a node with a part of it restarted or is unreachable.
    """

    def __init__(
        self,
        ref: SnapshotRef,
        captured: Iterable[CapturedShard],
        topology: Topology,
        shard_map: ShardMap,
        shards: Shards,
        unsettled: frozenset[int],
    ) -> None:
        self.unsettled = unsettled
        """The collections that a large transaction was being applied to. They can be read only by key."""
        self.topology = topology
        self.shard_map = shard_map
        """Which shard has which keys in the snapshot, whatever has moved since."""
        self._shards = shards
        self._captured = {shard_name(shard.group): shard for shard in sorted(captured, key=lambda shard: shard.group)}
        self.consistency = Consistency(Level.SNAPSHOT, snapshot=ref)
        """Any read of the gateway with this consistency reads the snapshot."""
        self.versions = {shard_id: shard.version for shard_id, shard in self._captured.items()}
        """The last version of every shard that has or had keys. Whatever the snapshot lacks has an event above it."""

    def ranges_since(self, shard_id: str) -> int:
        """Return the epoch that last changed the key ranges of a shard; 0 if it has none."""
        return self.shard_map.ranges_since.get(self._captured[shard_id].group, 0)

    async def count(self, collection: int) -> int:
        """Return how many entities a collection has."""
        return (await self.counts([collection]))[collection]

    async def counts(self, collections: Sequence[int]) -> dict[int, int]:
        """Return how many entities each of some collections has."""
        found = dict.fromkeys(collections, 0)
        for start in range(0, len(collections), _PAGE_ITEMS):
            page = collections[start : start + _PAGE_ITEMS]
            for _, counted in self._shards.responses(await self._shards.count(page, self.consistency)):
                for collection, count in zip(page, counted.counts, strict=True):
                    found[collection] += count
        return found

    async def entities(
        self, collection: int, shard_id: str, after: bytes | None = None
    ) -> AsyncIterator[list[tuple[bytes, bytes]]]:
        """Yield a shard's entities above the uuid `after` in uuid order, as pages of (uuid, stored form)."""
        place, more = self._shards.routing.placement_for(self.consistency, shard_id), True
        while more:
            wanted = PageRequest(place, collection, after, _PAGE_ITEMS, _PAGE_BYTES)
            ((page, _),) = await self._shards.pages([wanted], self.consistency)
            more = page.more
            if page.pairs:
                after = page.pairs[-1][0]
                yield page.pairs

    async def points(self, collection: int, shard_id: str) -> AsyncIterator[PointsResult]:
        """Yield a shard's stored rows of points in key order, in pages; each lists all its deleted series."""
        place = self._shards.routing.placement_for(self.consistency, shard_id)
        part = PointsPart(place.group, 0, collection, b"", bucket_of(TIME_MIN), bucket_of(TIME_MAX), b"", _PAGE_BYTES)
        while True:
            ((page, _),) = await self._shards.points([(place, part)], self.consistency)
            if page.rows:
                yield page
            if not page.more:
                return
            part = msgspec.structs.replace(part, after=page.rows[-1][0])

    async def get(self, collection: int, uuids: Sequence[bytes]) -> list[bytes | None]:
        """Return the stored forms of entities, None for a missing one. The caller bounds their number."""
        owners = [self.shard_map.owner(placement_key(collection, uuid)) for uuid in uuids]
        wanted: dict[str, list[bytes]] = {}
        for shard_id, uuid in zip(owners, uuids, strict=True):
            wanted.setdefault(shard_id, []).append(collection.to_bytes(4) + uuid)
        places = {shard_id: b"".join(entity_keys) for shard_id, entity_keys in wanted.items()}
        fetched = await self._shards.read_many(places, self.consistency, _UNLIMITED)
        for result in fetched.values():
            if result.error is not None:
                raise result.error
        found = {shard_id: iter(result.values) for shard_id, result in fetched.items()}
        return [next(found[shard_id]) for shard_id in owners]

    def has_events(self, shard_id: str, since: int) -> bool:
        """Whether all events of a shard above version `since` are retained, and the shard has reached that version."""
        shard = self._captured[shard_id]
        return shard.horizon - 1 <= since <= shard.version

    def horizon(self, shard_id: str) -> int:
        """Return the version from which the events of a shard are retained."""
        return self._captured[shard_id].horizon

    async def event_versions(self, shard_id: str, since: int) -> list[int]:
        """Return the versions of the next page of a shard's events above `since`, up to its last version."""
        page = await self._shards.snapshot_events(shard_id, since, self.consistency)
        return [version for version, _ in page if version <= self.versions[shard_id]]

    async def events(self, shard_id: str, since: int) -> AsyncIterator[list[tuple[int, events.Event]]]:
        """Yield a shard's events above version `since` in order, as pages of (version, event).

        The last may be above `versions`: those of transactions that are committed but not yet resolved in the shard.

        Raises:
            ValueError: some are missing; check `has_events` first.
        """
        if not self.has_events(shard_id, since):
            raise ValueError(f"{shard_id} does not have all events above version {since}")
        while page := await self._shards.snapshot_events(shard_id, since, self.consistency):
            since = page[-1][0]
            yield [(version, events.decode(event)) for version, event in page]
