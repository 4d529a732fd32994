"""Reads a collection's change feed: one batch of changes after a position.

    "start"    take each shard's version -> list the entities up to it, in uuid order -> events
    "now"      take each shard's version                                              -> events
    a time     take each shard's version at a restore point                        -> events
    position   continue with its listing, if it has one                               -> events

Reads are strong, so a node that is cut off fails instead of reporting that nothing has changed.

When ranges move, their events stay behind, and their entities go on with greater versions in the next shard. So events
are merged by version, from reads under one shard map. A cursor with an earlier epoch than its shard's ranges has a move
ahead of it: nothing may overtake that shard's unread events.

Collections with change images are read by `images`.
"""

from __future__ import annotations

import heapq
import math
from collections.abc import Iterable, Mapping, Sequence
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.admission.fair_share import NO_TENANT, Tenant
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found, forbidden, shutting_down
from themis_server.gateway.features import Feature, is_enabled
from themis_server.gateway.feed import position as positions
from themis_server.gateway.feed.batch import BATCH_BYTES_MAX, WORK_S, Batch, BatchBuilder, ChangeFilter
from themis_server.gateway.feed.change_logs import ChangeLogs, logs_of
from themis_server.gateway.feed.gaps import StaleCollectionError, check_gaps
from themis_server.gateway.feed.images import ImageReader
from themis_server.gateway.feed.position import LogCursor, Position, invalid_position, position_expired
from themis_server.gateway.feed.signatures import Signatures, unsigned
from themis_server.gateway.feed.start_time import StartTimes, parse_time
from themis_server.gateway.feed.tail import read_changes
from themis_server.gateway.feed.view import UNENCRYPTED, EncryptedPart, FeedRestrictions, open_position
from themis_server.gateway.feed.watcher import WriteWatcher
from themis_server.gateway.history.labels import is_recorded
from themis_server.gateway.history.points import RestorePoints
from themis_server.gateway.history.reader import HistoryReader
from themis_server.gateway.reads.scan import Scanner
from themis_server.gateway.request.access import AccessControl
from themis_server.gateway.request.context import RequestContext
from themis_server.gateway.request.token_cipher import TokenCipher
from themis_server.gateway.resolution.resolver import Action, CollectionHandle, QualifiedName, Resolver
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.shards.schemas import SchemaMonitor, misordered_bound
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.topology.model import shard_id
from themis_server.query.commit.writing_store import Changes
from themis_server.security.rights import NOBODY, Principal
from themis_server.shard.consistency.read_guard import STRONG
from themis_server.shard.protocol.wire import FeedCursor, FeedItem, FeedPart, FeedResult
from themis_server.storage import values
from themis_server.storage.placement import placement_key

START: Final = "start"
NOW: Final = "now"
_SHARE_ITEMS_MIN: Final = 8
_SHARE_BYTES_MIN: Final = 8 << 10
"""A listing gets only as far as the shortest share, so with one entity per shard each round would yield one."""
COLLECTIONS_MAX: Final = 64
"""Of one feed."""

_Places = Mapping[int, Placement]
"""Shards by group, all as of one shard map."""


class FeedReader:
    """Reads the change feeds of collections. Event loop only."""

    def __init__(
        self,
        resolver: Resolver,
        access: AccessControl,
        router: Router,
        shards: Shards,
        logs: ChangeLogs,
        points: RestorePoints,
        scanner: Scanner,
        cipher: TokenCipher,
        clock: Clock,
        schemas: SchemaMonitor,
    ) -> None:
        self._schemas = schemas
        self._cipher = cipher
        self._resolver = resolver
        self._access = access
        self._shards = shards
        self._now_s = clock.monotonic_s
        self._watcher = WriteWatcher(shards.routing, resolver.is_retained)
        self._logs = logs
        self._times = StartTimes(shards.routing, points, logs)
        self._images = ImageReader(logs, scanner, router, self._watcher, clock)

    def close(self) -> None:
        """Let the waiting reads return, and refuse new ones."""
        self._watcher.close()

    async def read(
        self,
        name: QualifiedName,
        since: str,
        wanted: ChangeFilter,
        limit: int,
        wait_s: float,
        principal: Principal = NOBODY,
        *,
        suffixes: bool = False,
        others: Sequence[str] = (),
    ) -> Batch:
        """Return up to `limit` changes after `since`, waiting up to `wait_s` for the first.

        "now", "start" and a time get only a position, at once. A consumer that repeated "now" would miss changes,
        and one that repeated "start" after handling a listed entity would miss its delete. With `suffixes`, the
        position of a change may be a suffix to that of the previous one (see `position`). `others` are further
        collections of the namespace, which like the first must have change images.

        Raises:
            ThemisServerError: invalid_position, position_expired, change_feed_unavailable; the collection does not
                exist, or a shard cannot be reached.
        """
        if self._watcher.is_closed:
            raise shutting_down()
        names = sorted({name.collection, *others})
        if len(names) > COLLECTIONS_MAX:
            detail = f"the feed has {len(names)} collections (limit {COLLECTIONS_MAX}); split it into several"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="with")
        is_position = since not in (START, NOW) and parse_time(since) is None
        position, part = await open_position(self._cipher, unsigned(since)) if is_position else (None, UNENCRYPTED)
        qualified = [QualifiedName(name.namespace, one) for one in names]
        resolve = partial(self._resolve, RequestContext(principal=principal), qualified, position)
        handles, until_s = await resolve(), self._now_s() + wait_s
        await self._require_attributes(handles, wanted)
        tenant = self._access.tenant_of(principal, name.namespace)
        while True:
            collections = [handle.collection for handle in handles]
            view = FeedRestrictions(handles, reads_namespace=self._access.allows(principal, "read_all", name.namespace))
            signatures = await self._signatures(principal, name.namespace, view, position, part)
            is_trusted = signatures is None or since in (START, NOW) or signatures.is_signed(since)
            wanted = wanted._replace(view=view, with_history=is_trusted)
            _check_filter(wanted, collections)
            try:
                if position is None:
                    if view.hides_writes and since not in (START, NOW):  # it would show what preceded the grant
                        raise forbidden('a feed from a time needs the right to read the whole namespace; use "start"')
                    batch = Batch([], positions.encode(await self._begin(collections, since)), caught_up=since == NOW)
                else:
                    view.resume(part)
                    if view.hides_writes and not is_trusted:
                        raise position_expired("the position was not issued under the caller's roles")
                    has_suffixes = suffixes and not view.hides_writes
                    batch = await self._after(handles, position, wanted, limit, wait_s, tenant, suffixes=has_suffixes)
                if view.hides_writes:
                    return await self._encrypted(batch, view)
                if signatures is not None and (is_trusted or batch.caught_up):
                    return signatures.signed(batch, with_changes=is_trusted)
                return batch
            except StaleCollectionError:
                await self._resolver.await_current()
                handles, wait_s = await resolve(), until_s - self._now_s()
                if [handle.collection for handle in handles] == collections:
                    raise collection_not_found(*name) from None

    async def _signatures(
        self,
        principal: Principal,
        namespace: str,
        view: FeedRestrictions,
        position: Position | None,
        part: EncryptedPart,
    ) -> Signatures | None:
        """Return None if a position needs no signature: encryption proves as much; change images are for readers."""
        if part is not UNENCRYPTED or self._access.allows(principal, "admin", namespace):
            return None
        if position is not None and position.log is not None and not view.hides_writes:
            return None
        if not is_enabled(Feature.SIGNED_POSITIONS, self._shards.routing.topology.current):
            return None
        return Signatures(await self._cipher.derived_key(f"feed of {namespace}".encode()))

    async def _require_attributes(self, handles: Sequence[CollectionHandle], wanted: ChangeFilter) -> None:
        """Refuse a filter with an attribute, or a bound for one, that suits none of the collections."""
        for path, bound in wanted.bounds:
            if all(problems := [misordered_bound(one.collection, one.restriction, path, bound) for one in handles]):
                detail = f"the filter is invalid: {problems[0]}"
                raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="filter")
        for path in wanted.paths:
            found = [await self._schemas.unknown_attribute(one.collection, one.restriction, [path]) for one in handles]
            if all(found):
                detail = f"the filter is invalid: {found[0]}"
                raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="filter")

    async def _after(
        self,
        handles: Sequence[CollectionHandle],
        position: Position,
        wanted: ChangeFilter,
        limit: int,
        wait_s: float,
        tenant: Tenant,
        *,
        suffixes: bool,
    ) -> Batch:
        if position.log is not None:
            return await self._images.read(handles, position.log, wanted, limit, wait_s, tenant)
        if handles[0].collection.log_ids and wanted.view.hides_data:
            raise position_expired("the position is older than the collection's change images")
        builder = BatchBuilder(handles[0].collection, position, wanted, limit, suffixes=suffixes)
        return await (
            self._finish_events(builder) if builder.collection.log_ids else self._fill(builder, wait_s, tenant)
        )

    async def _encrypted(self, batch: Batch, view: FeedRestrictions) -> Batch:
        changes = [replace(one, position=await view.encrypted(self._cipher, one.position)) for one in batch.changes]
        return batch._replace(changes=changes, position=await view.encrypted(self._cipher, batch.position))

    async def tail(self, handle: CollectionHandle, position: bytes) -> Changes:
        """Return a page of the latest writes to a collection, for a query."""
        return await read_changes(self._shards, handle.collection.id, position)

    async def _resolve(
        self, context: RequestContext, names: Sequence[QualifiedName], position: Position | None
    ) -> list[CollectionHandle]:
        """Resolve the collections of a feed, and finish any activation of their logs that was interrupted."""
        is_current = False
        while True:
            handles = [await self._resolver.resolve(context, name, Action.READ, enforces=True) for name in names]
            collections = [handle.collection for handle in handles]
            error = self._foreign_position(context.principal, collections, position) or _refusal(collections, position)
            inactive = [handle.collection for handle in handles if handle.collection.awaits_log]
            if error is None and not inactive:
                return handles
            if not is_current:
                await self._resolver.await_current()
                is_current = True
            elif error is not None:
                raise error
            else:
                await self._logs.activate(inactive[0].id)

    def _foreign_position(
        self, principal: Principal, collections: Sequence[Collection], position: Position | None
    ) -> ThemisServerError | None:
        """Return invalid_position for that of another feed. If that feed was renamed or is gone, it may be this one."""
        namespace, names = _feed_name(collections)
        if position is None or position.has_name(namespace, names):
            return None
        owners = self._resolver.owners((position.collection,) if position.log is None else position.log.logs)
        if not owners or not position.has_name(*_feed_name(owners)):
            return None
        if owners[0].namespace == namespace and not self._access.sees(
            principal, namespace, *[one.name for one in owners]
        ):
            return None
        return invalid_position(f"the position belongs to another collection than {namespace}/{names}")

    async def _begin(self, collections: Sequence[Collection], since: str) -> Position:
        if (time_ms := parse_time(since)) is not None:
            head = partial(rerouting.repeat_after_moves, partial(self._first_position, collections[0], NOW))
            return await self._times.position(collections, time_ms, head) or await self._begin(collections, START)
        if collections[0].log_ids:
            return await self._images.first_position(collections, self._resolver.foreign_keys, lists=since == START)
        return await rerouting.repeat_after_moves(partial(self._first_position, collections[0], since))

    async def _finish_events(self, builder: BatchBuilder) -> Batch:
        """Continue a position from before the collection had change images; after those events it enters the log."""
        batch, log = await self._fill(builder, 0), builder.collection.record.change_log
        if not batch.caught_up:
            return batch
        assert log is not None
        assert log.start is not None
        cursor = LogCursor((log.id,), log.start, events_until=log.events_until)
        return Batch(batch.changes, positions.encode(Position.in_logs([builder.collection], cursor)), caught_up=False)

    async def _first_position(self, collection: Collection, since: str) -> Position:
        deletions, places = len(self._shards.routing.topology.current.deleted_ranges_since), self._places()
        results = await self._read(
            collection, [(place, FeedPart(g, 0, collection.id, None, 1, 1)) for g, place in places.items()]
        )
        return Position.of(collection, [result.end for result in results], deletions, b"" if since == START else None)

    def _places(self) -> dict[int, Placement]:
        """Return the shards that own keys, or have owned some."""
        return {place.group: place for place in self._shards.routing.all_placements()}

    def _align(self, builder: BatchBuilder) -> _Places:
        """Fit a position to the current shards, and return those to read."""
        topology, cursors, places = self._shards.routing.topology.current, builder.cursors, self._places()
        for group, last_epoch in topology.deleted_ranges_since[builder.deletions :]:
            if cursors.get(group, FeedCursor(group, 0)).epoch < last_epoch:
                raise position_expired(f"the position is older than the removal of {shard_id(group)}")
            builder.deletions += 1
        for group in cursors.keys() & topology.deleted_shards:
            del cursors[group]
        has_seen_more_deletions = builder.deletions > len(topology.deleted_ranges_since)
        for group in [shard.group for shard in topology.shards if shard.retired and shard.group in places]:
            if cursors[group].epoch >= places[group].ranges_since if group in cursors else has_seen_more_deletions:
                del places[group]  # it has nothing more to say, and may be gone at any moment
        # A new shard has got its keys from one of the others, so it writes them with greater versions.
        start = min([cursors[group].version for group in places if group in cursors], default=0)
        for group in places.keys() - cursors.keys():
            cursors[group] = FeedCursor(group, start, start)
        return places

    async def _fill(self, builder: BatchBuilder, wait_s: float, tenant: Tenant = NO_TENANT) -> Batch:
        view, cursors = self._shards.routing.topology, builder.cursors
        began_s, waited_s = self._now_s(), 0.0
        behind: set[int] = set()
        read_under: int | None = None

        async def advance() -> None:
            nonlocal behind, read_under
            builder.begin_round()
            topology, table_epoch, places = view.current, view.table_epoch, self._align(builder)
            if builder.after is not None:
                await self._list(builder, places)
                behind = set(places)
            else:
                behind = await self._follow(builder, places, behind if read_under == table_epoch else set(places))
                behind = {group for group in behind if cursors[group].version < builder.version_max}
            read_under = table_epoch
            # Only now: if this node's topology had been stale, a shard would have rejected the read.
            if unknown := cursors.keys() - {shard.group for shard in topology.shards}:
                raise invalid_position(f"the position names shard {min(unknown)}, which this cluster does not have")

        while True:
            was_listing = builder.after is not None
            await rerouting.repeat_after_moves(advance)
            assert read_under is not None
            if builder.is_full or (builder.changes and not was_listing):
                break
            idle_since_s = self._now_s()
            if behind and idle_since_s - began_s - waited_s >= WORK_S:
                break
            if not behind and idle_since_s < began_s + wait_s:
                versions = {group: cursor.version for group, cursor in cursors.items()}
                left_s = began_s + wait_s - idle_since_s
                behind = await self._watcher.wait(builder.collection.id, versions, read_under, left_s, tenant)
                waited_s += self._now_s() - idle_since_s
            if not behind:
                break
        return Batch(builder.changes, builder.position(), not behind, waited_s)

    async def _list(self, builder: BatchBuilder, places: _Places) -> None:
        """Add the next existing entities. Their order does not depend on which shard has them."""
        results = await self._read_shares(builder, list(places.values()))
        end = min([result.items[-1].uuid for result in results if result.more], default=None)
        listed = sorted(
            [(item, one.end.group) for one in results for item in one.items if end is None or item.uuid <= end],
            key=lambda pair: pair[0].uuid,
        )
        taken = listed[: builder.room]
        later = await self._written_later(builder, places, taken)
        builder.view.note_unlisted([version for _, version in later])
        builder.cursors |= {result.end.group: result.end for result in results}
        if await builder.add_listed([item for item, _ in taken if not later or (item.uuid, item.version) not in later]):
            builder.after = end if len(taken) == len(listed) else taken[-1][0].uuid

    async def _written_later(
        self, builder: BatchBuilder, places: _Places, listed: Sequence[tuple[FeedItem, int]]
    ) -> set[tuple[bytes, int]]:
        """Return (uuid, version) of the listed entities that will come with their events."""
        cursors = builder.cursors
        changed = {group for group, place in places.items() if cursors[group].epoch < place.ranges_since}
        # Past every cursor no probe is needed. It would miss a transaction's event, which is newer than its entity.
        newest = max([cursor.version for cursor in cursors.values()])
        later = {
            (item.uuid, item.version)
            for item, group in listed
            if item.version > (newest if group in changed else cursors[group].version)
        }
        # Any of the shards whose ranges have changed may have written the others, and their clocks differ.
        versions = [item.version for item, group in listed if group in changed and item.version <= newest]
        wanted = [
            (places[group], FeedPart(group, 0, builder.collection.id, cursors[group], 1, 1, probes=probes))
            for group in changed
            if (probes := tuple([version for version in versions if version > cursors[group].version]))
        ]
        probed = await self._read(builder.collection, wanted)
        return later | {(item.uuid, item.version) for result in probed for item in result.items}

    async def _follow(self, builder: BatchBuilder, places: _Places, groups: set[int]) -> set[int]:
        """Add the next events of some shards, oldest first; return the groups that have more."""
        results = await self._read_shares(builder, [place for group, place in places.items() if group in groups])
        bound = _safe_version(results, places)
        streams = [[(item, result) for item in result.items if item.version <= bound] for result in results]
        merged = list(heapq.merge(*streams, key=lambda pair: pair[0].version))
        moved = await self._read_moved(builder.collection, [item.uuid for item, _ in merged if item.has_moved])
        left = {result.end.group: len(result.items) for result in results}
        for result in results:
            group = result.end.group
            builder.cursors[group] = _cursor_before(result, left[group], builder.cursors[group].witness)
        superseded = False
        for item, result in merged:
            if builder.is_full or (item.has_moved and item.uuid not in moved):
                break
            group = result.end.group
            left[group] -= 1
            builder.advance(_cursor_before(result, left[group], item.version))
            if item.is_superseded:
                builder.add_superseded(item)
            elif not item.has_moved:
                await builder.add(item)
            elif (stored := await self._revision(builder, item, moved[item.uuid])) is not None:
                await builder.add(replace(item, name=values.name_of(stored), stored=stored))
            else:
                builder.add_superseded(item)
                superseded = True  # perhaps by a write after the read of its shard
        return set(places) if superseded else {one.end.group for one in results if one.more or left[one.end.group]}

    async def _revision(self, builder: BatchBuilder, item: FeedItem, current: bytes | None) -> bytes | None:
        """Return what a put has left of an entity that has moved since; None if that is lost."""
        if current is not None and values.version_of(current) <= item.version:
            return current
        if not builder.with_history:
            return None
        return await HistoryReader(self._shards).overwritten(builder.collection.id, item.uuid, item.version)

    async def _read_moved(self, collection: Collection, uuids: Sequence[bytes]) -> dict[bytes, bytes | None]:
        """Read entities from their owners: as many as fit into a batch, and at least the first."""
        shard_map, number = self._shards.routing.topology.shard_map, collection.id.to_bytes(4)
        by_owner: dict[str, list[bytes]] = {}
        for uuid in dict.fromkeys(uuids):
            by_owner.setdefault(shard_map.owner(placement_key(collection.id, uuid)), []).append(uuid)
        wanted = {owner: b"".join([number + uuid for uuid in owned]) for owner, owned in by_owner.items()}
        found: dict[bytes, bytes | None] = {}
        for owner, read in (await self._shards.read_many(wanted, STRONG, BATCH_BYTES_MAX)).items():
            if read.error is not None and read.error.code != ErrorCode.BATCH_RESPONSE_LIMIT:
                raise read.error
            if read.dropped:
                raise StaleCollectionError
            found.update(zip(by_owner[owner], read.values, strict=False))
        return found

    async def _read_shares(self, builder: BatchBuilder, places: Sequence[Placement]) -> list[FeedResult]:
        """Read each shard for its share of the room in a batch."""
        room, count = builder.room, max(len(places), 1)
        share = min(room, max(room // count + room // 8, _SHARE_ITEMS_MIN))
        share_bytes = BATCH_BYTES_MAX // count
        if count > positions.SHORT_SHARDS_MAX and builder.after is not None:
            share, share_bytes = min(room, _SHARE_ITEMS_MIN), _SHARE_BYTES_MIN
        part = FeedPart(1, 0, builder.collection.id, None, share, share_bytes, builder.after)
        part = replace(part, with_history=builder.with_history)
        return await self._read(
            builder.collection, [(p, replace(part, group=p.group, cursor=builder.cursors[p.group])) for p in places]
        )

    async def _read(self, collection: Collection, wanted: Sequence[tuple[Placement, FeedPart]]) -> list[FeedResult]:
        results = [result for result, _ in await self._shards.feed(wanted)]
        check_gaps(result.gap for result in results)
        await self._logs.require_unchanged(collection, max([result.fence for result in results], default=0))
        return results


def _cursor_before(result: FeedResult, left: int, witness: int) -> FeedCursor:
    """Return the cursor just before the last `left` items, so that it needs no event that is older than they are."""
    if not left:
        return result.end
    following = result.items[-left]
    return FeedCursor(result.end.group, following.version - 1, following.version - 1 - witness, following.epoch)


def _safe_version(results: Iterable[FeedResult], places: _Places) -> float:
    """Return the version up to which no event can overtake an unread one of the same entity in another shard."""
    before_a_move = [one.end.version for one in results if one.end.epoch < places[one.end.group].ranges_since]
    return min(before_a_move, default=math.inf)


def _check_filter(wanted: ChangeFilter, collections: Sequence[Collection]) -> None:
    narrowed = [one for one in collections if wanted.view.hides_rows(one.id)]
    if narrowed and not (narrowed[0].log_ids or is_recorded(narrowed[0])):
        raise forbidden(
            f"the feed of {narrowed[0].name!r} cannot follow a row policy, since a delete has no document to test; "
            "ask an admin to set the collection's option history or change_images"
        )
    if wanted.types == {"leave"} and wanted.condition is None and not narrowed:
        detail = "changes of type leave occur only with a filter; give one, or choose other types"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="types")


def _feed_name(collections: Sequence[Collection]) -> tuple[str, str]:
    return collections[0].namespace, ",".join([one.name for one in collections])


def _refusal(collections: Sequence[Collection], position: Position | None) -> ThemisServerError | None:
    # A rename can change which collection is the first.
    first = next((one for one in collections if position is not None and position.belongs_to(one)), collections[0])
    for collection in collections:
        if (error := _why_unreadable(collection, position if collection is first else None)) is not None:
            return error
    if position is not None and position.log is None and len(collections) > 1:
        return invalid_position("the position belongs to the feed of a single collection")
    if position is not None and position.log is not None and set(position.log.logs) != set(logs_of(collections)):
        return position_expired(
            "the change images after the position are gone: change_images was turned off, a collection was replaced, "
            "or the cluster was recovered"
        )
    if len(collections) > 1 and (plain := [one.name for one in collections if not one.record.options.change_images]):
        detail = f"a feed of several collections needs the option change_images; set it for {', '.join(plain)}"
        return ThemisServerError(ErrorCode.CHANGE_FEED_UNAVAILABLE, detail)
    return None


def _why_unreadable(collection: Collection, position: Position | None) -> ThemisServerError | None:
    name = f"{collection.namespace}/{collection.name}"
    if position is not None and not position.belongs_to(collection):
        if collection.record.converted is not None and position.created_ms == collection.record.created_ms:
            return position_expired(f"the position is older than the conversion of {name} to another placement")
        if collection.record.is_truncated and position.created_ms == collection.record.created_ms:
            return position_expired(f"{name} was truncated after the position")
        return position_expired(
            f"{name} was dropped and created again or otherwise replaced, or the position is from another cluster"
        )
    if collection.record.model == "timeseries":
        detail = f"{name} holds time series, whose points have no change feed; query them by time instead"
        return ThemisServerError(ErrorCode.CHANGE_FEED_UNAVAILABLE, detail)
    if not collection.record.options.change_feed:
        detail = f"the change feed of {name} is turned off; set the collection's option change_feed to true"
        return ThemisServerError(ErrorCode.CHANGE_FEED_UNAVAILABLE, detail)
    return None
