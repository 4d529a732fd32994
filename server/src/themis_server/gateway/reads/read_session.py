"""The reads of one query, and the consistency that each needs.

A strong query passes one read barrier per shard. After that the session holds the shard's version, so any replica that
has reached it can serve the query's further reads.

Its scans keep the shard map that it began with, so each key is in exactly one of them however ranges move meanwhile.
In a colocated namespace "all shards" are the one that owns its slot.
"""

from __future__ import annotations

import copy
from collections.abc import Container, Sequence, Set
from functools import lru_cache
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.request.bindings import Bindings
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.provenance import Provenance, ServedBy, advance_session
from themis_server.gateway.resolution.resolver import Action, QualifiedName, Resolver
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.routing.router import Router
from themis_server.gateway.routing.trace import RoutingTrace
from themis_server.gateway.shards.job_results import served_by
from themis_server.gateway.shards.local_state import LocalState, intact_shards
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.scatter import Scatter, ScatterRead
from themis_server.indexes.secondary.entries import Span
from themis_server.metadata.catalog import catalog
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.query.policies.compiled import filtered_namespaces, row_filter
from themis_server.query.scatter.probes import Matches, ShardProbe
from themis_server.query.store import Collection
from themis_server.security.restrictions import Restrictions
from themis_server.shard.consistency.fractures import FractureDetector
from themis_server.shard.consistency.read_guard import (
    STRONG,
    Consistency,
    Level,
    ReadRequirement,
    Verdict,
    blocking_intents,
    requirement_for,
    stamp_of,
)
from themis_server.shard.node_guard import NodeGuard, generation
from themis_server.shard.protocol.wire import LookupPart
from themis_server.shard.replica import BARRIER_WAIT_S, Replica, owned_rows
from themis_server.shard.snapshots.intents import intent_floors
from themis_server.statemachine.state.intents import Intent
from themis_server.statemachine.transactions.read_stamps import ReadStamp, live_stamp
from themis_server.storage.engine import BatchReader
from themis_server.storage.errors import CorruptionError
from themis_server.storage.keys import UUID_BYTES
from themis_server.storage.placement import (
    colocated_id,
    placement_key,
    slot_key,
    slot_of,
    slot_text,
)

_SYNCED_WAIT_S: Final = 1.0
"""For write intents after a barrier. A busy node needs that long, but an unrelated one may be stuck for longer."""
_FETCHED_BYTES_MAX: Final = 8 << 20
_STRONG_READ: Final = ReadRequirement(collections=())
_collection: Final = lru_cache(1 << 14)(Collection)
"""Interned, so that comparing two collections is an identity check."""


SpeculativeRead = tuple[int, Collection, bytes, bytes | None]
"""The group, collection, uuid and stored form of an entity that was read before its barrier."""


class BarrierRequired(Exception):
    """The local replicas can serve the read after a read barrier: see `await_local_barriers`."""


class LocalRead(msgspec.Struct, frozen=True):
    """Local replicas that were fresh enough before their state was read."""

    guard: NodeGuard
    applied: list[int]
    intents: Sequence[tuple[str, ReadRequirement, Sequence[Intent]]]
    """The shards that had write intents, each with what the read needed of it."""

    def owned_rows(self, state: BatchReader) -> BatchReader:
        """Return a reader that hides the rows which they store but do not own."""
        return owned_rows(state, self.guard.moving)

    def may_have_intents(self, collection: int, uuids: Sequence[bytes]) -> bool:
        """Whether a view that was taken since may have write intents in a collection, or on some of its entities."""
        known = [one for _, _, intents in self.intents for one in intents if collection in one.collections]
        if known and uuids:
            wanted = [collection.to_bytes(4) + uuid for uuid in uuids]
            known = [one for one in known if one.may_write(wanted)]
        return any([one.written or one.is_sealed for one in known]) or self.guard.has_passed(self.applied)

    def stamps(self, collections: Set[int]) -> list[ReadStamp] | None:
        """Return the stamps of a view that was taken since; None if only the view itself can tell them."""
        if any([not one.collections.isdisjoint(collections) for _, _, intents in self.intents for one in intents]):
            return None
        since = self.guard.ranges_since
        stamps = [
            live_stamp(replica.group, since[replica.group], applied + 1, vectors, collections)
            for replica, applied in zip(self.guard.replicas, self.applied, strict=True)
            if (vectors := replica.view.commit_vectors) is not None
        ]
        return None if self.guard.has_passed(self.applied) else stamps

    def intent_floors(self) -> dict[int, int]:
        """Return the lowest version that such an intent can have, for the shards that may have one."""
        known = {shard_id: [one.version for one in intents if one.writes] for shard_id, _, intents in self.intents}
        return {
            replica.group: floor
            for replica, applied in zip(self.guard.replicas, self.applied, strict=True)
            if (floor := min([applied + 1, *known.get(replica.shard_id, ())])) <= replica.view.version_ahead
        }


class ReadSession(msgspec.Struct, eq=False):
    """Reads data for one query, and tracks the version of each shard that it has seen."""

    _resolver: Resolver
    _router: Router
    _shards: Shards
    _listing: Scanner
    _scatter: Scatter
    context: RequestContext
    bindings: Bindings
    _requested: Consistency
    is_strong: bool
    session: dict[str, int]
    """The versions that later reads must include."""
    provenance: Provenance
    """Which replicas served the query, and the versions for the client's session token."""
    trace: RoutingTrace
    shard_map: ShardMap
    slot: int | None

    restrictions: Restrictions | None = None
    """Those that the store of its query applies. Without any, it resolves no restricted collection."""
    is_namespace_local: bool = False
    """Whether the query is in a colocated namespace, and has resolved no collection outside its slot."""
    reads_several: bool = False
    """Whether it has read, or will read, more than one read of one shard can answer."""
    _detector: FractureDetector | None = None
    _home: str | None = None
    _snapshot: tuple[Replica, ...] = ()
    _synced: set[str] = set()
    _speculates: bool = True
    _awaited_intents: set[str] = set()
    """The shards in which it has waited for all write intents. Later ones belong to concurrent transactions."""

    def __post_init__(self) -> None:
        if self.slot is not None:
            self._home, self.is_namespace_local = self.shard_map.shard_of(slot_text(self.slot)), True

    @property
    def reads_one_state(self) -> bool:
        """Whether its shards share an order of writes, so that a query must see one state of them."""
        return self.slot is not None or len(self._shards.routing.topology.current.nodes) == 1

    @property
    def may_fracture(self) -> bool:
        """Whether no single view of storage is sure to show it whole transactions."""
        return not (self.reads_one_state if self.slot is None else self.is_namespace_local)

    @property
    def hides_data(self) -> bool:
        """Whether rows or fields are hidden from its caller, who then must not learn how much work it took."""
        return self.restrictions is not None and bool(filtered_namespaces(self.restrictions.collections))

    def action_on(self, name: QualifiedName) -> Action:
        """Return for what a query resolves a collection. It may write one of which it sees nothing."""
        rows = None if self.restrictions is None else row_filter(self.restrictions, *name)
        return Action.READ if rows is None or rows.policies.readers else Action.WRITE

    def take_stamps(self) -> list[ReadStamp]:
        """Return the stamps of its reads since the last call."""
        stamps = self.provenance.stamps.copy()
        self.provenance.stamps.clear()
        return stamps

    def is_whole(self) -> bool:
        """Whether its reads since `start_over` show only whole transactions."""
        if self._detector is None:
            self._detector = FractureDetector(self.shard_map.ranges_since, rereads=True)
        return self._detector.accepts(self.take_stamps())

    def start_over(self) -> None:
        """Forget the reads so far, on which the result will not depend."""
        self._detector = None
        self.provenance.stamps.clear()

    def route_by(self, shard_map: ShardMap) -> None:
        """Change to a newer shard map, while no scan is under way."""
        self.shard_map = shard_map
        self._home = None if self.slot is None else shard_map.owner(slot_key(self.slot))
        self.refresh()

    def latest(self) -> ReadSession:
        """Return a session of the same query whose reads include every write acknowledged so far."""
        other = copy.copy(self)
        other.session, other._synced, other._awaited_intents = {}, set(), set()
        other.refresh()
        return other

    def placements(self) -> list[Placement]:
        """Return the shards that its scans read."""
        if self._home is not None:
            return [self._shards.routing.placement_in(self.shard_map, self._home)]
        return self._shards.routing.placements(self.shard_map)

    def covers(self, collection: int) -> bool:
        """Whether `placements` has all of a collection. A URN can name one in another namespace."""
        return self.slot is None or slot_of(collection) == self.slot

    def groups_of(self, collection: int) -> list[int]:
        """Return the Raft groups of the shards that can have entities of a collection."""
        return [self.shard_map.groups[shard_id] for shard_id in self.shard_map.shards_of([collection])]

    def note_resolved(self, collection: int) -> None:
        """Record that the query uses a collection."""
        self.is_namespace_local &= self.covers(collection)

    def _placement(self, group: int) -> Placement:
        return self._shards.routing.placement_in(self.shard_map, shard_name(group))

    def consistency(self, *shard_ids: str) -> Consistency:
        """Return the consistency that the next read of some shards needs."""
        if self.is_strong and not self._synced.issuperset(shard_ids):
            return self._requested
        level = Level.EVENTUAL if self.is_strong else self._requested.level
        return self._requested._replace(level=level, session=self.session)

    def refresh(self) -> None:
        """Make all later reads include every write acknowledged so far, whatever the requested level."""
        self._requested, self.is_strong = STRONG, True
        self._synced.clear()
        self._awaited_intents.clear()

    def observe(self, served: ServedBy) -> None:
        """Record a response."""
        self.provenance.add(served)
        if self.is_strong:
            self._synced.add(served.shard_id)
            if served.version > self.session.get(served.shard_id, 0):
                self.session[served.shard_id] = served.version

    def fetch_local(
        self,
        collection: Collection,
        uuids: Sequence[bytes],
        speculative: list[SpeculativeRead] | None = None,
        stamps: list[ReadStamp] | None = None,
    ) -> list[bytes | None] | None:
        """Return entities, with None for missing ones, if local replicas can serve them without waiting; else None.

        With `speculative`, reads that lack only a barrier are made anyway and added to it, for `confirm`. The stamps
        of the others go to `stamps`, if the query may yet abandon them.
        """
        routing, number = self._shards.routing, collection.id
        shard_map = routing.topology.shard_map
        found: list[bytes | None] = []
        for uuid in uuids:
            shard_id = self._router.owner(placement_key(number, uuid))
            if (guard := routing.replicas.guard(shard_map.ranges_since, (shard_map.groups[shard_id],))) is None:
                return None
            (replica,) = guard.replicas
            if not (is_fresh := self._is_fresh(guard)):
                if speculative is None or not self._may_speculate(shard_id):
                    return None
            elif replica.view.intents:
                need = self._local_need(shard_id)._replace(entity_keys=number.to_bytes(4) + uuid)
                blocking = blocking_intents(replica.view.intents, need)
                if any([one.is_large or shard_id not in self._awaited_intents for one in blocking]):
                    return None
            before = replica.capture_start() if is_fresh and self.reads_several else None
            try:
                found.append(stored := replica.get(number, uuid))
            except CorruptionError:
                return None
            if not is_fresh:
                assert speculative is not None
                speculative.append((replica.group, collection, uuid, stored))
            elif (stored is None and replica.is_dropped(number)) or not self.end_local_read(guard):
                return None
            elif dependencies := replica.view.index_dependencies.get(number):
                self.provenance.add_dependencies(dependencies)
            if before is not None:
                read = ReadRequirement(collections=(number,), entity_keys=number.to_bytes(4) + uuid)
                (self.provenance.stamps if stamps is None else stamps).append(
                    stamp_of(replica.group, replica.view, read, before)
                )
        return found

    def _may_speculate(self, shard_id: str) -> bool:
        return self.is_strong and shard_id not in self._synced and self._speculates and self.has_local_replicas

    async def confirm(self, speculative: Sequence[SpeculativeRead]) -> bool:
        """Pass one barrier for the shards of some speculative reads; return whether their results still hold."""
        self._speculates = False
        await self.sync_local_replicas(tuple({group for group, *_ in speculative}))
        return all([self.fetch_local(collection, [uuid]) == [stored] for _, collection, uuid, stored in speculative])

    @property
    def has_local_replicas(self) -> bool:
        """Whether this node has a replica of every shard."""
        routing = self._shards.routing
        if self._home is not None:
            return self._home in routing.replicas.by_shard
        return routing.replicas.by_shard.keys() >= routing.topology.shard_map.groups.keys()

    def _guard(self, groups: tuple[int, ...]) -> NodeGuard | None:
        """Return the guard of some shards, or of all; None if this node cannot read them."""
        routing, shard_map = self._shards.routing, self.shard_map
        if shard_map is not routing.topology.shard_map or self._requested.snapshot is not None:
            return None
        if self._home is not None and not groups:
            groups = (shard_map.groups[self._home],)
        return routing.replicas.guard(shard_map.ranges_since, groups)

    async def sync_local_replicas(self, groups: tuple[int, ...] = ()) -> None:
        """Pass the barrier that a strong `begin_local_read` would ask for. It still asks for a shard that fails."""
        if not self.is_strong or (guard := self._guard(groups)) is None or guard.is_current():
            return
        replicas = [one for one in guard.replicas if not one.is_current]
        failures = await guard.replicas[0].barrier.join([one.group for one in replicas], BARRIER_WAIT_S)
        if guard.is_intact():
            versions = {one.shard_id: one.view.version for one in replicas if one.group not in failures}
            self._synced.update(versions)
            advance_session(self.session, versions)

    def begin_local_read(self, groups: tuple[int, ...] = ()) -> LocalRead | None:
        """Begin to read the local replicas of some shards, or of all; None if this node cannot serve that.

        The caller then takes a point-in-time view of the state, and calls `end_local_read`.

        Raises:
            BarrierRequired: it can after a read barrier.
        """
        if (guard := self._guard(groups)) is None:
            return None
        if not self._is_fresh(guard):
            raise BarrierRequired
        return LocalRead(
            guard, guard.applied(), [(shard_id, self._local_need(shard_id), some) for shard_id, some in guard.intents()]
        )

    def _is_fresh(self, guard: NodeGuard) -> bool:
        """Whether some replicas satisfy the level and the session from now on."""
        if self.is_strong:
            if guard.is_current():
                return True
            if self._synced.issuperset(guard.shard_ids):
                return guard.has_reached(self.session)
        elif self._requested.level != Level.SNAPSHOT and guard.is_current():
            return guard.has_reached(self.session)
        for replica in guard.replicas:
            if not self.is_strong:  # a strong query has its own barrier, and gains nothing from periodic ones
                replica.keep_fresh()
            before = replica.begin_read(need := self._local_need(replica.shard_id))
            if before is None or isinstance(replica.check_read(need, before), Verdict):
                return False
        return True

    def _local_need(self, shard_id: str) -> ReadRequirement:
        """Return what the next read of a shard needs, apart from waiting for write intents."""
        if self.is_strong:
            is_synced = shard_id in self._synced
            return ReadRequirement(Level.EVENTUAL, 0, self.session.get(shard_id, 0), ()) if is_synced else _STRONG_READ
        return requirement_for(shard_id, self.consistency(shard_id))._replace(collections=())

    def end_local_read(self, guard: NodeGuard) -> bool:
        """Record a read of fresh replicas; return False if their state was replaced or their ranges have changed."""
        if not guard.is_intact():
            return False
        self.provenance.add_local(versions := guard.versions())
        if self._synced:  # otherwise later reads are strong again, or need not be monotonic
            advance_session(self.session, versions)
        return True

    def may_read_local(self, read: LocalRead, collection: Collection, uuids: Sequence[bytes] = ()) -> bool:
        """Whether a collection, or some entities, may be read in the view; raises `BarrierRequired` for intents."""
        if self.slot is not None and not self.covers(collection.id):
            return False
        for shard_id, need, intents in read.intents:
            wanted = b"".join([collection.id.to_bytes(4) + uuid for uuid in uuids])
            blocking = blocking_intents(intents, need._replace(collections=(collection.id,)))
            if any([one.is_large for one in blocking]):  # a view shows no staged rows
                return False
            if shard_id not in self._awaited_intents and blocking_intents(
                blocking, need._replace(collections=(collection.id,), entity_keys=wanted)
            ):
                raise BarrierRequired
        # This node's catalog may not have seen a drop yet.
        return not (self._resolver.may_be_stale and any([one.is_dropped(collection.id) for one in read.guard.replicas]))

    async def await_local_barriers(
        self, local_state: LocalState, shards: Container[int], timeout_s: float, large: Set[int] = frozenset()
    ) -> int:
        """Wait until this node's replicas of some shards are fresh enough to be read; return how many are.

        `large` is as in `ReadRequirement`.
        """
        routing = self._shards.routing
        wanted = [
            (
                replica,
                requirement_for(place.shard_id, self.consistency(place.shard_id))._replace(
                    ranges_since=place.ranges_since, large=large
                ),
            )
            for place in self.placements()
            if place.group in shards
            and (replica := routing.replicas.by_group.get(place.group)) is not None
            and not routing.has_moved(place)
        ]
        if large and self.is_strong:  # a barrier would give up on it, and the query would have to read pages
            await self._await_applied([replica for replica, _ in wanted], large, timeout_s)
        if not self.is_strong:
            timeout_s = min(timeout_s, BARRIER_WAIT_S)
        elif self._synced:
            timeout_s = min(timeout_s, _SYNCED_WAIT_S)
        found = await local_state.readable(wanted, timeout_s)
        for served in found.values():
            self.observe(served)
            self._awaited_intents.add(served.shard_id)
        self._snapshot = tuple(found)
        return len(found)

    async def _await_applied(self, replicas: Sequence[Replica], collections: Set[int], timeout_s: float) -> None:
        if sealed := [one for one in replicas if one.view.intents and _is_sealed(one, collections)]:
            await sealed[0].applied.watch(lambda: not any(_is_sealed(one, collections) for one in sealed), timeout_s)

    def meets_large_transaction(self, collections: Set[int]) -> bool:
        """Whether this node knows of one that is being applied to some collections."""
        replicas = self._shards.routing.replicas.by_shard.values()
        return any([_is_sealed(one, collections) for one in replicas if one.view.intents])

    def snapshot_shards(self) -> dict[int, int]:
        """Return those replicas of the last `await_local_barriers` whose state is complete, as `intact_shards` does."""
        return intact_shards(self._snapshot)

    def snapshot_floors(self) -> dict[int, int]:
        """Return the `intent_floors` of those replicas."""
        return intent_floors(self._snapshot)

    def observe_snapshot(self) -> None:
        """Advance the client's session to whatever a view of those replicas can have seen by now."""
        self.provenance.add_dependencies(tuple([(one.group, one.view.version_ahead) for one in self._snapshot]))

    def snapshot_key(self) -> tuple[tuple[int, int], ...]:
        """Return the group and the `generation` of each of those replicas, complete or not."""
        since = self.shard_map.ranges_since
        return tuple(sorted([(one.group, generation(one.view.installs, since[one.group])) for one in self._snapshot]))

    def find_cached(self, namespace: str, name: str, *, finds_rows: bool = True) -> Collection | None:
        """Resolve a collection without waiting; None if this node's catalog does not have it."""
        qualified, enforces = QualifiedName(namespace, name), self.restrictions is not None
        handle = self._resolver.resolve_cached(self.context, qualified, self.action_on(qualified), enforces=enforces)
        if self.is_namespace_local and handle is not None:
            self.note_resolved(handle.collection.id)
        return None if handle is None else query_collection(handle.collection, finds_rows=finds_rows)

    async def scan_page(
        self, collection: int, group: int, after: bytes | None, count_max: int, bytes_max: int
    ) -> tuple[list[tuple[bytes, bytes]], bool]:
        """Return the next entities of one shard in uuid order, and whether there may be more."""
        place = self._placement(group)
        wanted = PageRequest(place, collection, after, count_max, bytes_max)
        ((page, served),) = await self._shards.pages([wanted], self.consistency(place.shard_id))
        self.observe(served)
        return page.pairs, page.more

    async def end_scan(self, collection: Collection, groups: Sequence[int]) -> None:
        """Raise `ThemisServerError` if a scan may have ended early because its collection was dropped."""
        current = self._shards.routing.shard_map_for(self._requested)
        is_as_scanned = current is self.shard_map and slot_of(collection.id) is None and self.slot is None
        shard_ids = list(map(shard_name, groups)) if is_as_scanned else current.shards_of([collection.id])
        if await self._listing.is_dropped(collection.id, self.consistency(*shard_ids), shard_ids):
            raise await self._dropped_error(collection)

    @property
    def scatters(self) -> bool:
        """Whether it reads indexes by probes, because this node's state does not suffice."""
        return self._requested.snapshot is not None or not self.has_local_replicas

    @property
    def has_synced_all(self) -> bool:
        """Whether it is strong, and has passed the read barrier of every shard."""
        return self._synced.issuperset(self.shard_map.groups)

    async def scatter(self, probes: Sequence[ShardProbe], shard_ids: tuple[str, ...], bytes_max: int) -> list[Matches]:
        """Run probes in some shards, with one request to each node; raises `ThemisServerError`."""
        consistency = self.consistency(*shard_ids)
        self.reads_several |= len(shard_ids) > 1
        stamps = self.provenance.stamps
        read = ScatterRead(self.shard_map, shard_ids, consistency, self.is_strong, self.observe, self.trace, stamps)
        results = await self._scatter.probe(read, probes, bytes_max)
        self.provenance.add_dependencies(tuple([one for found in results for one in found.dependencies]), shard_ids)
        return results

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
        total, dropped = 0, False
        for job, counted in self._shards.responses(
            await self._shards.count([collection.id], self.consistency_of(collection.id), is_stamped=True)
        ):
            total, dropped = total + counted.counts[0], dropped or counted.dropped
            self.observe(served_by(job, counted))
        if dropped or not total:
            await self.end_scan(collection, groups)
        return total

    def consistency_of(self, collection: int) -> Consistency:
        """Return the consistency that the next read of a whole collection needs."""
        return self.consistency(*self._shards.routing.topology.shard_map.shards_of([collection]))

    def advance(self, provenance: Provenance) -> None:
        """Make later reads include the versions that another read or a write has seen."""
        self._awaited_intents.clear()
        advance_session(self.session, provenance.session)

    async def include_latest(self) -> None:
        """Advance the client's session to the current version of every reachable shard that the query can write."""
        for job in await self._shards.count(() if self.slot is None else [colocated_id(self.slot, 0)], STRONG):
            if job.response is not None:
                self.provenance.add_write(job.node_id, job.place.shard_id, job.response.version)

    async def fetch(self, collection: Collection, uuids: bytes) -> list[bytes | None]:
        """Return entities in the requested order, fewer if they are too large; raises `ThemisServerError`."""
        values, dropped = await self.read(collection.id, uuids)
        if dropped:
            raise await self._dropped_error(collection)
        return values

    async def read(self, collection: int, uuids: bytes) -> tuple[list[bytes | None], bool]:
        """Like `fetch` for any collection id, also a hidden one; return whether it was dropped, too."""
        owner = self._shards.routing.shard_map_for(self._requested).owner
        prefix = collection.to_bytes(4)
        wanted: dict[str, list[bytes]] = {}
        order: list[str] = []
        for at in range(0, len(uuids), UUID_BYTES):
            uuid = uuids[at : at + UUID_BYTES]
            shard = owner(placement_key(collection, uuid))
            wanted.setdefault(shard, []).append(prefix + uuid)
            order.append(shard)
        places = {shard: b"".join(keys) for shard, keys in wanted.items()}
        fetched = await self._shards.read_many(places, self.consistency(*wanted), _FETCHED_BYTES_MAX)
        for result in fetched.values():
            if result.served is not None:
                self.observe(result.served)
                self.provenance.add_dependencies(result.dependencies)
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
        return values, any(collection in result.dropped for result in fetched.values())

    async def _dropped_error(self, collection: Collection) -> ThemisServerError:
        await self._resolver.await_current()
        return self._resolver.replaced_error(QualifiedName(collection.namespace, collection.name), collection.id)


def _is_sealed(replica: Replica, collections: Set[int]) -> bool:
    return any([one.is_sealed and not one.collections.isdisjoint(collections) for one in replica.view.intents])


def _key(found: catalog.Collection) -> tuple[str, ...]:
    """Return what keys are made of, if that is for the query to do."""
    return () if found.schema is None or found.schema.generates_keys else found.schema.primary_key


def query_collection(found: catalog.Collection, *, finds_rows: bool = True) -> Collection:
    """Return a collection as queries know it; `finds_rows`: by its routes, and by a primary key that all rows have."""
    schema = found.schema
    row = schema.primary_key if finds_rows and schema is not None and schema.all_conform else ()
    if row and any([index.is_implicit for index in found.unique]):  # the key of a row depends on how it spells a time
        row = ()
    model, has_schema = found.record.model, schema is not None and schema.is_enforced
    routes = found.routes if finds_rows else ()
    fields = () if schema is None else schema.key_fields(all_conform=finds_rows and schema.all_conform)
    described = found.id, found.name, found.namespace, model, found.declared_indexes, _key(found), row, has_schema
    scalars = schema.scalars if routes and schema is not None and schema.all_conform else ()
    outline = schema.outline if finds_rows and schema is not None else ""
    open_outline = schema.open_outline if finds_rows and schema is not None else ""
    if schema is None or not (schema.primary_key or schema.sql_types or scalars or outline):
        return _collection(*described, routes, fields, open_outline=open_outline)
    defaults, types = tuple(schema.key_defaults.items()), tuple(schema.sql_types.items())
    conforms = bool(outline) and schema.all_conform
    declared = schema.key_generators, defaults, types, scalars, outline, conforms, open_outline
    return _collection(*described, routes, fields, *declared)
