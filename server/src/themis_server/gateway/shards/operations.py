"""Location-transparent shard operations: read, write, page, count and drop, wherever the replicas are.

A local replica is used directly, without a message or a task. Everything else goes through the dispatcher.
"""

from __future__ import annotations

import asyncio
import math
from collections import deque
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Final, TypeVar

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, batch_response_limit, ranges_moved
from themis_server.gateway.coalescing import Coalescer
from themis_server.gateway.request import session
from themis_server.gateway.request.provenance import ServedBy
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.dispatcher import Dispatcher, Job, Operation
from themis_server.gateway.routing.replica_selection import Placement, Routing
from themis_server.gateway.routing.rerouting import PageRequest
from themis_server.gateway.routing.trace import current_trace
from themis_server.gateway.shards import calls as shard_calls
from themis_server.gateway.shards.job_results import (
    merge_served,
    require_complete,
    response_of,
    served_by,
    write_result,
)
from themis_server.gateway.shards.standby import NoStandby, Standby
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.shard.consistency.read_guard import (
    ROLES,
    STRONG,
    Consistency,
    Level,
    ReadGrant,
    ReadRequirement,
    dependencies_of,
    requirement_for,
)
from themis_server.shard.errors import Rejected
from themis_server.shard.local import StoredPage, read_page
from themis_server.shard.protocol.history_wire import HistoryPart, HistoryResult
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.protocol.scatter_wire import ProbePart
from themis_server.shard.protocol.snapshot_wire import ReadEvents, SnapshotResult, SnapshotStep
from themis_server.shard.protocol.wire import (
    COLLECTIONS_MAX,
    ENTITY_KEY_BYTES,
    CountPart,
    CountResult,
    DropPart,
    DropResult,
    Failure,
    FeedPart,
    FeedResult,
    LookupPart,
    LookupResult,
    MutatePart,
    PagePart,
    PageResult,
    PointsPart,
    PointsResult,
    ProbeResult,
    ReadPart,
    ReadResult,
    ReadResultT,
    ShardRequest,
    WriteResult,
    add_lag,
)
from themis_server.shard.replica import Replica
from themis_server.statemachine.commands.command import (
    Commit,
    KeyReused,
    Mutate,
    MutateResult,
    StepResult,
    TransactionCommand,
    encode_command,
)
from themis_server.statemachine.commands.history import DropHistory
from themis_server.statemachine.commands.moves import MoveCommand, MoveResult
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.storage.errors import CorruptionError, TooManyTombstones
from themis_server.storage.ownership import FIRST_EPOCH
from themis_server.storage.pages import values_within
from themis_server.storage.placement import entity_placement

P = TypeVar("P")
R = TypeVar("R")

_READ_BYTES_MAX: Final = 8 << 20
"""The size limit of one response from another node; the remainder is requested again."""


class Entity(msgspec.Struct, frozen=True, gc=False):
    """A stored form (None if absent), the serving replica, and whether the shard has dropped the collection."""

    stored: bytes | None
    served: ServedBy
    dropped: bool
    dependencies: VersionVector = ()


@dataclass
class ShardValues:
    """One shard's values in request order, up to `error` if there is one."""

    values: list[bytes | None] = field(default_factory=list)
    served: ServedBy | None = None
    dropped: set[int] = field(default_factory=set)
    dependencies: VersionVector = ()
    error: ThemisServerError | None = None


class Shards:
    """Reads and writes shards. Runs on the event loop."""

    def __init__(self, routing: Routing, dispatcher: Dispatcher, clock: Clock) -> None:
        self.routing = routing
        self._dispatcher = dispatcher
        self._now_s = clock.monotonic_s
        self._replicas = routing.replicas
        self.coalescer = Coalescer[Entity](clock)
        self.standby: Standby = NoStandby()

    def leads(self, shard_id: str) -> bool:
        """Whether this node believes that it leads a shard."""
        replica = self._replicas.by_shard.get(shard_id)
        return replica is not None and replica.view.is_leader

    # Reading entities

    def get_local(
        self, shard_id: str, collection: int, uuid: bytes, need: ReadRequirement
    ) -> tuple[bytes, ServedBy] | None:
        """Return an entity if it exists and this node's replica may serve it without waiting."""
        replica = self._replicas.by_shard.get(shard_id)
        if replica is None or (before := replica.begin_read(need)) is None:
            return None
        if before.intents:
            need = need._replace(entity_keys=collection.to_bytes(4) + uuid)
        try:
            stored = replica.get(collection, uuid)
            served = None if stored is None else replica.end_read(need, before)
        except (Rejected, CorruptionError):
            return None
        if stored is None or served is None:
            return None
        return stored, ServedBy(self.routing.me, shard_id, served.role, served.lag_ms, served.version)

    def peek(self, shard_id: str, collection: int, uuids: Sequence[bytes], bytes_max: int) -> list[bytes | None] | None:
        """Return the first entities, up to a size, as this node's replica has them; None without one.

        They may be stale, so a write that is derived from them must be conditional on their versions.
        """
        if (replica := self._replicas.by_shard.get(shard_id)) is None:
            return None
        try:
            if len(uuids) == 1:
                return [replica.get(collection, uuids[0])]
            prefix = replica.key_prefix(collection)
            return values_within(replica.storage, [prefix + uuid for uuid in uuids], bytes_max)[0]
        except (Rejected, CorruptionError):
            return None

    async def read_one(
        self, shard_id: str, place: bytes, consistency: Consistency, is_stamped: bool = False, may_follow: bool = False
    ) -> Entity:
        """Read one entity, given by 4 bytes of collection id and 16 of uuid.

        With `may_follow`, any replica of fully replicated data serves a strong read, unless its barrier is slow.

        Raises:
            ThemisServerError: no replica that meets the consistency level is reachable.
        """
        if consistency.level_at_floor is not None:
            consistency = session.for_shards(consistency, [shard_id], self._replicas.version)
        need = requirement_for(shard_id, consistency)
        replica = self._replicas.by_shard.get(shard_id)
        may_follow = may_follow and consistency.level == Level.STRONG and self.routing.topology.current.fully_replicated
        if replica is not None and (replica.view.is_leader or need.level != Level.STRONG or may_follow):
            since = self.routing.topology.shard_map.ranges_since.get(replica.group, FIRST_EPOCH)
            need = ReadRequirement(need.level, need.max_lag_ms, need.version, None, place, since, is_stamped)
            get = partial(replica.get, int.from_bytes(place[:4]), place[4:])
            try:
                if need.level == Level.STRONG:
                    read = replica.read if replica.view.is_leader else replica.read_following
                    stored, served = await read(get, need)
                else:
                    done = replica.read_now(get, need)
                    if done is None:
                        return await self.read_remote(shard_id, place, consistency, is_stamped)
                    stored, served = done
            except Rejected:
                return await self.read_remote(shard_id, place, consistency, is_stamped)
            dropped = stored is None and replica.is_dropped(int.from_bytes(place[:4]))
            return Entity(stored, self._served(shard_id, served), dropped, dependencies_of(replica.view, place))
        return await self.read_remote(shard_id, place, consistency, is_stamped)

    async def read_remote(
        self, shard_id: str, place: bytes, consistency: Consistency, is_stamped: bool = False
    ) -> Entity:
        """Read one entity through the dispatcher, which may also choose this node. Concurrent reads share requests."""
        request = partial(self._dispatch_read, shard_id, place, consistency, is_stamped)
        if is_stamped or consistency.level == Level.SNAPSHOT:
            return await request()
        return await self.coalescer.run((shard_id, place, requirement_for(shard_id, consistency)), request)

    async def _dispatch_read(self, shard_id: str, place: bytes, consistency: Consistency, is_stamped: bool) -> Entity:
        job = self._read_job(shard_id, place, consistency, is_stamped)
        operation = replace(shard_calls.reading(shard_calls.read, consistency), is_misrouted=self._has_moved_keys)
        await self._dispatcher.dispatch([job], operation)
        if rerouting.has_moved(job.error):
            return await self._dispatch_read(self._owner(place), place, STRONG, is_stamped)
        read = response_of(job)
        dropped = int.from_bytes(place[:4]) in read.dropped
        return Entity(read.values[0], served_by(job, read), dropped, read.dependencies)

    async def read_many(
        self,
        wanted: Mapping[str, bytes],
        consistency: Consistency,
        bytes_max: int,
        *,
        probes: bool = False,
        staged_by: bytes = b"",
    ) -> dict[str, ShardValues]:
        """Read entities of several shards concurrently, with few requests to each node, even if they move meanwhile.

        Args:
            wanted: shard id -> entities, each given by 4 bytes of collection id and 16 of uuid.
            consistency: the level and the session.
            bytes_max: reading stops once the values total this many bytes.
            probes: ask these very shards, whether or not they own the keys.
            staged_by: see `ReadPart`.
        """
        consistency = session.for_shards(consistency, wanted, self._replicas.version)
        fetched = {shard_id: ShardValues() for shard_id in wanted}
        by_need: dict[tuple[Level, int], list[str]] = {}
        for shard_id in wanted:
            need = requirement_for(shard_id, consistency)
            by_need.setdefault((need.level, need.max_lag_ms), []).append(shard_id)
        bytes_left = bytes_max
        for (level, max_lag_ms), shard_ids in by_need.items():
            left = {shard_id: wanted[shard_id] for shard_id in shard_ids}
            while left:
                jobs = [self._read_job(one, places, consistency, not probes, staged_by) for one, places in left.items()]
                for job in jobs if probes else ():
                    job.place = job.place._replace(ranges_since=0)
                operation = Operation(
                    shard_calls.read,
                    level,
                    max_lag_ms,
                    max(min(bytes_left, _READ_BYTES_MAX), 1),
                    snapshot=consistency.snapshot,
                    is_misrouted=self._has_moved_keys,
                )
                await self._dispatch_reads(jobs, operation)
                left = {}
                for job in jobs:
                    shard_id = job.place.shard_id
                    result = fetched[shard_id]
                    if rerouting.has_moved(job.error):
                        bytes_left -= await self._read_moved(job.part, result, bytes_left)
                        continue
                    if job.error is not None:
                        result.error = job.error
                        continue
                    read = response_of(job)
                    result.values += read.values
                    result.dropped.update(read.dropped)
                    result.dependencies += read.dependencies
                    result.served = merge_served(result.served, served_by(job, read))
                    bytes_left -= sum([len(value) for value in read.values if value is not None])
                    rest = job.part.entity_keys[len(read.values) * ENTITY_KEY_BYTES :]
                    if rest and bytes_left <= 0:
                        result.error = batch_response_limit(bytes_max)
                    elif rest:
                        left[shard_id] = rest
        return fetched

    async def _read_moved(self, moved: ReadPart, result: ShardValues, bytes_max: int) -> int:
        """Read entities from their current owners and append them to `result`; return their size."""
        entity_keys = moved.entity_keys
        owners = [self._owner(key) for key in rerouting.split(entity_keys, ENTITY_KEY_BYTES)]
        wanted: dict[str, list[bytes]] = {}
        for owner, key in zip(owners, rerouting.split(entity_keys, ENTITY_KEY_BYTES), strict=True):
            wanted.setdefault(owner, []).append(key)
        places = {owner: b"".join(keys) for owner, keys in wanted.items()}
        fetched = await self.read_many(places, STRONG, bytes_max, staged_by=moved.staged_by)
        result.dropped.update(*[part.dropped for part in fetched.values()])
        result.dependencies += tuple([one for part in fetched.values() for one in part.dependencies])
        if served := [part.served for part in (result, *fetched.values()) if part.served is not None]:
            result.served = rerouting.served_by_all(served)
        values, known = {owner: deque(part.values) for owner, part in fetched.items()}, len(result.values)
        for owner in owners:
            if not values[owner]:
                result.error = fetched[owner].error
                break
            result.values.append(values[owner].popleft())
        return sum([len(value or b"") for value in result.values[known:]])

    def _owner(self, entity_key: bytes) -> str:
        return self.routing.topology.shard_map.owner(entity_placement(entity_key))

    def _has_moved_keys(self, job: Job[ReadPart, ReadResult]) -> bool:
        keys = rerouting.split(job.part.entity_keys, ENTITY_KEY_BYTES)
        return bool(job.place.ranges_since) and any(self._owner(key) != job.place.shard_id for key in keys)

    def _read_job(
        self, shard_id: str, places: bytes, consistency: Consistency, is_stamped: bool, staged_by: bytes = b""
    ) -> Job[ReadPart, ReadResult]:
        place = self.routing.placement_for(consistency, shard_id)
        return Job(place, ReadPart(place.group, consistency.session.get(shard_id, 0), places, is_stamped, staged_by))

    # Writing

    async def mutate(self, shard_id: str, command: Mutate) -> tuple[MutateResult | KeyReused, str]:
        """Write to one shard; return the result and the node that led.

        Raises:
            ThemisServerError: nothing was written, or (outcome_unknown) it may have been.
        """
        replica = self._replicas.by_shard.get(shard_id)
        doubt: ThemisServerError | None = None
        if replica is not None and replica.view.is_leader:
            if (trace := current_trace()) is not None:
                trace.send(self.routing.me, [shard_id])
            try:
                return await replica.mutate(command), self.routing.me
            except Rejected:
                pass  # nothing happened; the dispatcher finds the new leader
            except ThemisServerError as error:
                if error.code == ErrorCode.OUTCOME_UNKNOWN and command.digest and replica.role != ROLES[0]:
                    doubt = error  # the next leader knows from the key whether it was applied
                elif error.code != ErrorCode.DISK_FULL:  # nothing was written, and another node may lead soon
                    raise
        (result,) = await self.mutate_many([(shard_id, command)])
        if isinstance(result, ThemisServerError):
            raise result if doubt is None else doubt
        return result

    async def mutate_many(
        self, commands: Sequence[tuple[str, Mutate]]
    ) -> list[tuple[MutateResult | KeyReused, str] | ThemisServerError]:
        """Write to several shards concurrently, with few requests to each node; results are in order.

        No entity may be in two commands, because their order is undefined.
        """
        jobs: list[Job[MutatePart, WriteResult]] = []
        for shard_id, command in commands:
            place = self.routing.placement(shard_id)
            jobs.append(Job(place, MutatePart(place.group, encode_command(command))))
        keyed = [job for job, (_, command) in zip(jobs, commands, strict=True) if command.digest]
        others = [job for job, (_, command) in zip(jobs, commands, strict=True) if not command.digest]
        for subset, repeatable in ((keyed, True), (others, False)):
            if subset:
                await self._dispatcher.dispatch(
                    subset, Operation(shard_calls.mutate, read=False, repeatable=repeatable)
                )
        return [write_result(job) for job in jobs]

    async def transact(
        self, commands: Sequence[tuple[int, TransactionCommand]], timeout_s: float = math.inf
    ) -> list[tuple[StepResult, str] | ThemisServerError]:
        """Send transaction commands to Raft groups concurrently; return each result, in order, with the node that led.

        A command whose error is not outcome_unknown had no effect.
        """
        results: dict[int, tuple[StepResult, str] | ThemisServerError] = {}

        async def run_local(at: int, replica: Replica) -> None:
            try:
                results[at] = await replica.transact(commands[at][1]), self.routing.me
            except ThemisServerError as error:
                if isinstance(error, Rejected) or error.code == ErrorCode.DISK_FULL:
                    await run_remote([at])  # nothing happened, and another node may lead soon
                else:
                    results[at] = error

        async def run_remote(positions: list[int]) -> None:
            subset = [commands[at] for at in positions]
            jobs: list[Job[MutatePart, StepResult]] = [
                Job(self.routing.placement(shard_name(group)), MutatePart(group, encode_command(command)))
                for group, command in subset
            ]
            # The caller must learn that a commit is in doubt: it may still succeed after a repeat has failed.
            repeatable = not any([isinstance(command, Commit) for _, command in subset])
            await self._dispatcher.dispatch(
                jobs, Operation(shard_calls.transact, read=False, repeatable=repeatable, timeout_s=timeout_s)
            )
            for at, job in zip(positions, jobs, strict=True):
                results[at] = job.error or (response_of(job), job.node_id)

        replicas = [self._replicas.by_group.get(group) for group, _ in commands]
        led = {at: replica for at, replica in enumerate(replicas) if replica is not None and replica.view.is_leader}
        runs = [run_local(at, replica) for at, replica in led.items()]
        if len(led) < len(commands):
            runs.append(run_remote([at for at in range(len(commands)) if at not in led]))
        await (runs[0] if len(runs) == 1 else asyncio.gather(*runs))
        return [results[at] for at in range(len(commands))]

    async def await_intents(self, collections: Sequence[int] = ()) -> None:
        """Wait until every write intent that exists now, in any shard or in those of some collections, is resolved.

        With `collections`, large transactions in others are not waited for.

        Raises:
            ThemisServerError: some shards cannot be read, or their intents remain; it names them.
        """
        large = tuple(collections) if 0 < len(collections) <= COLLECTIONS_MAX else None
        part = CountPart(1, 0, (), awaits_all_intents=True, large=large)
        require_complete(await self._count_all(part, collections, STRONG))

    async def move(self, group: int, command: MoveCommand, timeout_s: float) -> MoveResult:
        """Send a command of a range move to a Raft group; raises `ThemisServerError`."""
        part = MutatePart(group, encode_command(command))
        job: Job[MutatePart, MoveResult] = Job(self.routing.placement(shard_name(group)), part)
        await self._dispatcher.dispatch([job], Operation(shard_calls.move, read=False, timeout_s=timeout_s))
        return response_of(job)

    async def on_every_shard(
        self, send: Callable[[list[Placement]], Awaitable[None]], collections: Sequence[int] = ()
    ) -> None:
        """Make an idempotent change in every shard that owns keys (with `collections`, theirs), or that is about to.

        A move carries such changes to its target up to its cutover. They are repeated if there was one meanwhile.
        """

        async def attempt() -> None:
            places = self.routing.placements(collections=collections)
            await send(places)
            require_complete(await self._count_in(places, CountPart(1, 0, ()), STRONG, math.inf))

        await rerouting.repeat_after_moves(attempt)

    async def drop_collections(self, collections: Sequence[int], *, owners_only: bool = False) -> None:
        """Remove collections from every shard, or only from those that can serve them.

        Raises:
            ThemisServerError: not every shard has confirmed it; it is safe to retry.
        """

        async def send(places: list[Placement]) -> None:
            jobs = [Job[DropPart, DropResult](place, DropPart(place.group, tuple(collections))) for place in places]
            await self._dispatcher.dispatch(jobs, Operation(shard_calls.drop, read=False))
            require_complete(jobs)

        await self.on_every_shard(send, collections if owners_only else ())
        topology = self.routing.topology
        if not owners_only:
            emptied = [one for one in self.routing.all_placements() if one.shard_id not in topology.shard_map.groups]
            commands = [(place.group, DropHistory(tuple(collections))) for place in emptied]
            for result in await self.transact(commands) if commands else ():
                if isinstance(result, ThemisServerError):
                    raise result

    # Reading across all shards

    async def count(
        self,
        collections: Sequence[int],
        consistency: Consistency,
        *,
        with_indexes: bool = False,
        with_schemas: bool = False,
        in_all_shards: bool = False,
        is_stamped: bool = False,
        timeout_s: float = math.inf,
    ) -> list[Job[CountPart, CountResult]]:
        """Count entities of collections in the shards that can have any; each job has its response or its error."""
        part = CountPart(1, 0, tuple(collections), with_indexes, with_schemas, is_stamped=is_stamped)
        return await self._count_all(part, () if in_all_shards else collections, consistency, timeout_s)

    async def leaders(self, places: Sequence[Placement], collections: Sequence[int] = ()) -> dict[int, str]:
        """Return the node that leads each group, once it has its ranges and intents in `collections` are decided."""
        is_many = len(collections) > COLLECTIONS_MAX
        part = (
            CountPart(1, 0, (), awaits_all_intents=True) if is_many else CountPart(1, 0, tuple(collections), large=())
        )
        jobs = await self._count_in(places, part, STRONG, math.inf)
        return {job.place.group: job.node_id for job, _ in self.responses(jobs)}

    async def _count_all(
        self, part: CountPart, collections: Sequence[int], consistency: Consistency, timeout_s: float = math.inf
    ) -> list[Job[CountPart, CountResult]]:
        for _ in range(rerouting.ATTEMPTS_MAX):
            places = self.routing.placements(self.routing.shard_map_for(consistency), collections)
            jobs = await self._count_in(places, part, consistency, timeout_s)
            if not any(rerouting.has_moved(job.error) for job in jobs):
                break
            consistency = STRONG  # the session says nothing about the new owner
        return jobs

    async def _count_in(
        self, places: Sequence[Placement], part: CountPart, consistency: Consistency, timeout_s: float
    ) -> list[Job[CountPart, CountResult]]:
        seen = consistency.session
        jobs: list[Job[CountPart, CountResult]] = [
            Job(place, msgspec.structs.replace(part, group=place.group, version=seen.get(place.shard_id, 0)))
            for place in places
        ]
        await self._dispatch_reads(jobs, shard_calls.reading(shard_calls.count, consistency, timeout_s))
        return jobs

    @staticmethod
    def responses(jobs: Sequence[Job[P, R]]) -> list[tuple[Job[P, R], R]]:
        """Return jobs with their responses; raises an error that names the shards without one."""
        require_complete(jobs)
        return [(job, response_of(job)) for job in jobs]

    async def pages(self, wanted: Sequence[PageRequest], consistency: Consistency) -> list[tuple[PageResult, ServedBy]]:
        """Read a page from each of several shards, in request order: of the ranges in its placement, wherever they are.

        Raises:
            ThemisServerError: some shards cannot be read; it names them.
        """
        need = requirement_for("", consistency)
        jobs: list[Job[PagePart, PageResult]] = []
        for place, collection, after, limit, bytes_max in wanted:
            version = consistency.session.get(place.shard_id, 0)
            job: Job[PagePart, PageResult] = Job(
                place, PagePart(place.group, version, collection, after, limit, bytes_max)
            )
            jobs.append(job)
            replica = self._replicas.by_shard.get(place.shard_id)
            if need.level == Level.SNAPSHOT:
                continue
            if self.routing.has_moved(place):
                job.error = ranges_moved(place.shard_id, self.routing.topology.table_epoch)
            elif replica is not None and (done := _page_local(replica, job, need)) is not None:
                page, served = done
                job.response = PageResult(served.role, served.lag_ms, served.version, *page, served.stamps)
                job.responded_s, job.node_id = self._now_s(), self.routing.me
        await self._dispatch_reads(
            [job for job in jobs if job.error is None], shard_calls.reading(shard_calls.page, consistency)
        )
        require_complete([job for job in jobs if not rerouting.has_moved(job.error)])
        return [
            (job.response, served_by(job, job.response))
            if job.response is not None
            else await rerouting.moved_page(self.routing, partial(self.pages, consistency=STRONG), request)
            for job, request in zip(jobs, wanted, strict=True)
        ]

    async def points(
        self, wanted: Sequence[tuple[Placement, PointsPart]], consistency: Consistency
    ) -> list[tuple[PointsResult, ServedBy]]:
        """Read points from several shards, in request order.

        Raises:
            ThemisServerError: some shards cannot be read; it names them. With stale_epoch, see `rerouting`.
        """
        return await self._read_all(wanted, consistency, shard_calls.points)

    async def index_lookup(
        self, wanted: Sequence[tuple[Placement, LookupPart]], consistency: Consistency
    ) -> list[tuple[LookupResult, ServedBy]]:
        """Look up an index in several shards, in request order; raises as `points`."""
        return await self._read_all(wanted, consistency, shard_calls.lookup)

    async def probe(
        self, wanted: Sequence[tuple[Placement, ProbePart]], consistency: Consistency
    ) -> list[tuple[ProbeResult, ServedBy]]:
        """Run probes in several shards, in request order; raises as `points`."""
        return await self._read_all(wanted, consistency, shard_calls.probe)

    async def snapshot_events(self, shard_id: str, after: int, consistency: Consistency) -> Sequence[tuple[int, bytes]]:
        """Return the next (version, event) above `after` that a shard has in a snapshot; none after the last."""
        place = self.routing.placement_for(consistency, shard_id)
        job: Job[SnapshotStep, SnapshotResult] = Job(place, ReadEvents(place.group, after))
        await self._dispatcher.dispatch([job], shard_calls.reading(shard_calls.snapshot, consistency))
        return response_of(job).events

    async def feed(self, wanted: Sequence[tuple[Placement, FeedPart]]) -> list[tuple[FeedResult, ServedBy]]:
        """Read the change feed of several shards at their leaders, in request order; raises as `points`."""
        return await self._read_all(wanted, STRONG, shard_calls.feed)

    async def history(self, wanted: Sequence[tuple[Placement, HistoryPart]]) -> list[tuple[HistoryResult, ServedBy]]:
        """Like `feed`, for the history."""
        return await self._read_all(wanted, STRONG, shard_calls.history)

    async def write_fence(self, collection: int) -> int:
        """Return a collection's write fence in the shard that responds first, since others may have no leader."""
        reads = [
            asyncio.create_task(self.feed([(place, FeedPart(place.group, 0, collection, None, 1, 1))]))
            for place in self.routing.placements(collections=[collection])
        ]
        try:
            pending, answered = set(reads), None
            while pending and not answered:
                done, pending = await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)
                answered = [read for read in done if read.exception() is None]
            ((page, _),) = (answered or reads)[0].result()
            return page.fence
        finally:
            for read in reads:
                read.cancel()

    async def _read_all(
        self,
        wanted: Sequence[tuple[Placement, P]],
        consistency: Consistency,
        request: Callable[[ShardHost, ShardRequest[P]], Awaitable[list[ReadResultT | Failure]]],
    ) -> list[tuple[ReadResultT, ServedBy]]:
        jobs: list[Job[P, ReadResultT]] = [Job(place, part) for place, part in wanted]
        await self._dispatch_reads(jobs, shard_calls.reading(request, consistency))
        return [(found, served_by(job, found)) for job, found in self.responses(jobs)]

    async def _dispatch_reads(self, jobs: Sequence[Job[P, ReadResultT]], operation: Operation[P, ReadResultT]) -> None:
        """Dispatch the reads of several shards that have no response yet.

        Early responses age until the last arrives, and report that lag. One that exceeds the staleness bound is
        replaced by a
        strong read, which does not age.
        """
        await self._dispatcher.dispatch([job for job in jobs if job.response is None], operation)
        if operation.level in (Level.STRONG, Level.SNAPSHOT):
            return
        bounded = list(jobs) if operation.level == Level.BOUNDED else []
        while old := [job for job in bounded if self._lag_ms(job) > operation.max_lag_ms]:
            bounded = [job for job in bounded if job not in old]
            for job in old:
                job.response = job.waits_until_s = None
            await self._dispatcher.dispatch(old, replace(operation, level=Level.STRONG))
        now_s = self._now_s()
        for job in jobs:
            if job.response is not None:
                job.response = add_lag(job.response, now_s - job.responded_s)

    def _lag_ms(self, job: Job[P, ReadResultT]) -> int:
        """Return the current lag of a job's response, as far as known."""
        return 0 if job.response is None else add_lag(job.response, self._now_s() - job.responded_s).lag_ms or 0

    def _served(self, shard_id: str, served: ReadGrant) -> ServedBy:
        return ServedBy(self.routing.me, shard_id, served.role, served.lag_ms, served.version, (), served.stamps)


def _page_local(
    replica: Replica, job: Job[PagePart, PageResult], need: ReadRequirement
) -> tuple[StoredPage, ReadGrant] | None:
    """Read a page from the local replica if it can serve it without waiting; else None."""
    part = job.part
    try:
        return replica.read_now(
            lambda: read_page(replica, part),
            need._replace(
                version=part.version,
                collections=(part.collection,),
                ranges_since=job.place.ranges_since,
                is_stamped=True,
            ),
        )
    except (Rejected, TooManyTombstones):
        return None
