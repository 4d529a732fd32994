"""The reads of one query, and the consistency that each needs.

A strong query passes one read barrier per shard. After that the session holds the shard's version, so any replica that
has reached it can serve the query's further reads.

Its scans keep the shard map that it began with, so each key is in exactly one of them however ranges move meanwhile.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Sequence
from functools import lru_cache
from typing import Final, TypeVar

from themis_server._generated.urn import uuid_from_bytes
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found
from themis_server.gateway import rerouting
from themis_server.gateway.context import RequestContext
from themis_server.gateway.local_state import LocalState, LocalView, generation, intact_shards
from themis_server.gateway.provenance import Provenance, ServedBy
from themis_server.gateway.rerouting import PageRequest
from themis_server.gateway.resolve import Action, QualifiedName, Resolver
from themis_server.gateway.router import Router
from themis_server.gateway.routing import Placement
from themis_server.gateway.scan import Scanner
from themis_server.gateway.shards import Shards
from themis_server.indexes.secondary.entries import Span
from themis_server.metadata import catalog
from themis_server.metadata.shard_map import ShardMap
from themis_server.metadata.topology import shard_id as shard_name
from themis_server.query.store import Collection
from themis_server.shard.errors import Rejected
from themis_server.shard.read_guard import (
    STRONG,
    Consistency,
    Level,
    ReadRequirement,
    ReadStart,
    is_strong,
    requirement_for,
)
from themis_server.shard.replica import Replica, owned_rows
from themis_server.shard.wire import LookupPart

T = TypeVar("T")

UUID_BYTES: Final = 16
_FETCHED_BYTES_MAX: Final = 8 << 20
_collection: Final = lru_cache(1024)(Collection)
"""Interned, so that comparing two collections is an identity check."""


class BarrierRequired(Exception):
    """The local replicas can serve the read after a read barrier: see `await_local_barriers`."""


class ReadSession:
    """Reads data for one query, and tracks the version of each shard that it has seen."""

    def __init__(
        self,
        context: RequestContext,
        resolver: Resolver,
        router: Router,
        shards: Shards,
        listing: Scanner,
        shard_map: ShardMap,
    ) -> None:
        requested = context.consistency
        self.context = context
        self.shard_map = shard_map
        self._resolver = resolver
        self._listing = listing
        self._snapshot: tuple[Replica, ...] = ()
        self._router = router
        self._shards = shards
        self._requested = requested
        self._is_strong = is_strong(requested)
        self.session = dict(requested.session)
        """The versions that later reads must include."""
        self._synced: set[str] = set()
        self._awaited_intents: set[str] = set()
        """The shards in which it has waited for all write intents. Later ones belong to concurrent transactions."""
        self.provenance = Provenance(shards.routing.me)
        """Which replicas served the query, and the versions for the client's session token."""

    def placements(self) -> list[Placement]:
        """Return the shards that its scans read."""
        return self._shards.routing.placements(self.shard_map)

    def _placement(self, group: int) -> Placement:
        return self._shards.routing.placement_in(self.shard_map, shard_name(group))

    def consistency(self, *shard_ids: str) -> Consistency:
        """Return the consistency that the next read of some shards needs."""
        if self._is_strong and not self._synced.issuperset(shard_ids):
            return self._requested
        level = Level.EVENTUAL if self._is_strong else self._requested.level
        return self._requested._replace(level=level, session=self.session)

    def refresh(self) -> None:
        """Make all later reads include every write acknowledged so far, whatever the requested level."""
        self._requested, self._is_strong = STRONG, True
        self._synced.clear()
        self._awaited_intents.clear()

    def observe(self, served: ServedBy) -> None:
        """Record a response."""
        self.provenance.add(served)
        if self._is_strong:
            self._synced.add(served.shard_id)
            if served.version > self.session.get(served.shard_id, 0):
                self.session[served.shard_id] = served.version

    def fetch_local(self, collection: Collection, uuids: Sequence[bytes]) -> list[bytes] | None:
        """Return entities if all exist and local replicas can serve them without waiting; else None."""
        found: list[bytes] = []
        for uuid in uuids:
            shard_id = self._router.shard_of(uuid_from_bytes(uuid))
            need = requirement_for(shard_id, self.consistency(shard_id))
            if shard_id in self._awaited_intents:
                need = need._replace(collections=())
            hit = self._shards.get_local(shard_id, collection.id, uuid, need)
            if hit is None:
                return None
            found.append(hit[0])
            self.observe(hit[1])
        return found

    def read_local(self, collection: Collection, read_all: Callable[[LocalView], T | None]) -> T | None:
        """Run `read_all` over local replicas of all shards under the read guard; None if this node cannot serve it.

        Raises:
            BarrierRequired: it can after a read barrier.
        """
        replicas = self._shards.routing.local_replicas()
        if replicas is None:
            return None
        begun: list[tuple[Replica, ReadRequirement, ReadStart]] = []
        same = None if self.session or self._synced else requirement_for("", self._requested)
        ranges_since = self._shards.routing.topology.shard_map.ranges_since
        for replica in replicas:
            need = same or requirement_for(replica.shard_id, self.consistency(replica.shard_id))
            before = replica.begin_read(need)
            if before is None:
                raise BarrierRequired
            if before.ownership.epoch != ranges_since[replica.group]:
                return None
            if before.intents:
                need = need._replace(collections=() if replica.shard_id in self._awaited_intents else (collection.id,))
            begun.append((replica, need, before))
        view = LocalView(
            owned_rows(
                replicas[0].storage,
                [(one.group, at.ownership) for one, _, at in begun if at.ownership.has_foreign_rows],
            ),
            tuple([(one.group, generation(at.installs, at.ownership.epoch)) for one, _, at in begun]),
        )
        found, seen = read_all(view), list[ServedBy]()
        try:
            for replica, need, before in begun:
                read = replica.end_read(need, before)
                if read is None:
                    raise BarrierRequired
                seen.append(
                    ServedBy(self.provenance.local_node_id, replica.shard_id, read.role, read.lag_ms, read.version)
                )
        except Rejected:
            return None
        if self._resolver.may_be_stale and any([one.is_dropped(collection.id) for one in replicas]):
            return None  # this node's catalog has not seen the drop yet
        if found is not None:
            for served in seen:
                self.observe(served)
        return found

    async def await_local_barriers(self, local_state: LocalState, shards: Container[int], timeout_s: float) -> int:
        """Wait until this node's replicas of some shards are fresh enough to be read; return how many are."""
        routing = self._shards.routing
        wanted = [
            (
                replica,
                requirement_for(place.shard_id, self.consistency(place.shard_id))._replace(
                    ranges_since=place.ranges_since
                ),
            )
            for place in self.placements()
            if place.group in shards
            and (replica := routing.replicas.by_group.get(place.group)) is not None
            and not routing.has_moved(place)
        ]
        found = await local_state.readable(wanted, timeout_s)
        for served in found.values():
            self.observe(served)
            self._awaited_intents.add(served.shard_id)
        self._snapshot = tuple(found)
        return len(found)

    def snapshot_shards(self) -> dict[int, int]:
        """Return those replicas of the last `await_local_barriers` whose state is complete, as `intact_shards` does."""
        return intact_shards(self._snapshot)

    def snapshot_key(self) -> tuple[tuple[int, int], ...]:
        """Return the group and the `generation` of each of those replicas, complete or not."""
        since = self.shard_map.ranges_since
        return tuple(sorted([(one.group, generation(one.view.installs, since[one.group])) for one in self._snapshot]))

    def find_cached(self, namespace: str, name: str) -> Collection | None:
        """Resolve a collection without waiting; None if this node's catalog does not have it."""
        handle = self._resolver.resolve_cached(self.context, QualifiedName(namespace, name), Action.READ)
        return None if handle is None else query_collection(handle.collection)

    async def scan_page(
        self, collection: int, group: int, after: bytes | None, count_max: int, bytes_max: int
    ) -> tuple[list[tuple[bytes, bytes]], bool]:
        """Return the next entities of one shard in uuid order, and whether there may be more."""
        place = self._placement(group)
        wanted = PageRequest(place, collection, after, count_max, bytes_max)
        ((page, served),) = await self._shards.pages([wanted], self.consistency(place.shard_id))
        self.observe(served)
        return page.pairs, page.more

    async def end_scan(self, collection: Collection, groups: Sequence[int], *, found_any: bool) -> Collection | None:
        """Check that a scan did not end early because its collection was dropped; return the one to scan instead.

        Raises:
            ThemisServerError: collection_not_found, if there is none, or the scan has already produced rows.
        """
        current = self._shards.routing.shard_map_for(self._requested)
        shard_ids = [shard_name(group) for group in groups] if current is self.shard_map else list(current.groups)
        if not await self._listing.is_dropped(collection.id, self.consistency(*shard_ids), shard_ids):
            return None
        if found_any:
            raise collection_not_found(collection.namespace, collection.name)
        return await self.replacement(collection)

    async def index_lookup(
        self, collection: int, groups: Sequence[int], index: int, spans: Sequence[Span], count_max: int
    ) -> bytes | None:
        """Return the uuids in some ranges of an index; None if a scan must do instead.

        That is so if a shard lacks the index, has more than `count_max` entries, or has other ranges by now.
        """
        places = list(map(self._placement, groups))
        if self._requested.snapshot is None and any(map(self._shards.routing.has_moved, places)):
            return None
        consistency = self.consistency(*[place.shard_id for place in places])
        seen = consistency.session
        wanted = [
            (place, LookupPart(place.group, seen.get(place.shard_id, 0), collection, index, tuple(spans), count_max))
            for place in places
        ]
        try:
            results = await self._shards.index_lookup(wanted, consistency)
        except ThemisServerError as error:
            if rerouting.has_moved(error):
                return None
            raise
        uuids = []
        for found, served in results:
            if found.uuids is None:
                return None
            self.observe(served)
            uuids.append(found.uuids)
        return b"".join(uuids)

    async def count(self, collection: Collection, groups: Sequence[int]) -> int:
        """Return how many entities a collection has."""
        total = 0
        for job, counted in self._shards.responses(
            await self._shards.count([collection.id], self.consistency_of_all())
        ):
            total += counted.counts[0]
            self.observe(ServedBy(job.node_id, job.place.shard_id, counted.role, counted.lag_ms, counted.version))
        if not total and (replacement := await self.end_scan(collection, groups, found_any=False)):
            return await self.count(replacement, groups)
        return total

    def consistency_of_all(self) -> Consistency:
        """Return the consistency that the next read of every shard needs."""
        return self.consistency(*[place.shard_id for place in self._shards.routing.placements()])

    def advance(self, provenance: Provenance) -> None:
        """Make later reads include the versions that another read or a write has seen."""
        self._awaited_intents.clear()
        for shard_id, version in provenance.session.items():
            self.session[shard_id] = max(version, self.session.get(shard_id, 0))

    async def include_latest(self) -> None:
        """Advance the client's session to the current version of every reachable shard."""
        for job in await self._shards.count((), STRONG):
            if job.response is not None:
                self.provenance.add_write(job.node_id, job.place.shard_id, job.response.version)

    async def fetch(self, collection: Collection, uuids: bytes) -> list[bytes | None]:
        """Return entities in the requested order, fewer if they are too large; raises `ThemisServerError`."""
        values, dropped = await self._read(collection, uuids)
        if dropped and (replacement := await self.replacement(collection)) is not None:
            values, _ = await self._read(replacement, uuids)
        return values

    async def _read(self, collection: Collection, uuids: bytes) -> tuple[list[bytes | None], bool]:
        """Return entities, and whether the collection was dropped."""
        shard_of = self._shards.routing.shard_map_for(self._requested).table.shard_for_uuid
        prefix = collection.id.to_bytes(4)
        wanted: dict[str, list[bytes]] = {}
        order: list[str] = []
        for at in range(0, len(uuids), UUID_BYTES):
            uuid = uuids[at : at + UUID_BYTES]
            shard = shard_of(uuid_from_bytes(uuid))
            wanted.setdefault(shard, []).append(prefix + uuid)
            order.append(shard)
        places = {shard: b"".join(keys) for shard, keys in wanted.items()}
        fetched = await self._shards.read_many(places, self.consistency(*wanted), _FETCHED_BYTES_MAX)
        for result in fetched.values():
            if result.served is not None:
                self.observe(result.served)
        found = {shard: iter(result.values) for shard, result in fetched.items()}
        values: list[bytes | None] = []
        nothing = object()
        for shard in order:
            value = next(found[shard], nothing)
            if value is nothing:  # the answer is full, or the shard cannot be read
                error = fetched[shard].error
                if error is not None and (error.code != ErrorCode.BATCH_RESPONSE_LIMIT or not values):
                    raise error
                break
            values.append(value)  # type: ignore[arg-type]
        return values, any(collection.id in result.dropped for result in fetched.values())

    async def replacement(self, collection: Collection) -> Collection | None:
        """Return the collection that has the name of one that a shard says was dropped; None if it is that one yet.

        Raises:
            ThemisServerError: there is none.
        """
        handle = await self._resolver.resolve(
            self.context, QualifiedName(collection.namespace, collection.name), Action.READ
        )
        current = await self._resolver.replacement(handle) if handle.collection.id == collection.id else handle
        return None if current is None else query_collection(current.collection)


def _key(found: catalog.Collection) -> tuple[str, ...]:
    """Return what keys are made of, if that is for the query to do."""
    return () if found.schema is None or found.schema.generates_keys else found.schema.primary_key


def query_collection(found: catalog.Collection, *, finds_rows: bool = True) -> Collection:
    """Return a collection as queries know it; `finds_rows`: by its primary key, where that leads to all rows."""
    schema = found.schema
    row = schema.primary_key if finds_rows and schema is not None and schema.all_conform else ()
    model, has_schema = found.record.model, schema is not None and schema.is_enforced
    return _collection(found.id, found.name, found.namespace, model, found.indexes, _key(found), row, has_schema)
