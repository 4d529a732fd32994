"""Finds the restore point for a target, or refuses the target and names the backup to use."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping, Sequence, Set
from contextlib import asynccontextmanager
from datetime import UTC, datetime
from typing import Final, NamedTuple, TypeVar

from msgspec.structs import replace

from themis_server.clock import Clock, RetentionClock
from themis_server.errors import ErrorCode, ThemisServerError, not_ready
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.history.catalog_names import decode_names
from themis_server.gateway.history.cuts import Cutter
from themis_server.gateway.history.labels import is_recorded
from themis_server.gateway.history.point_search import PointSearch, ask
from themis_server.gateway.history.reader import HistoryReader
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.snapshots.rounds import places_of_all
from themis_server.metadata.catalog.collection import SEQUENCES, Collection
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.shard.errors import Rejected
from themis_server.shard.protocol.snapshot_wire import DiscardPoints
from themis_server.statemachine.history.restore_points import RestorePoint

T = TypeVar("T")

NO_BACKUP: Final = "there is no backup either"
_SKEW_MS: Final = 60_000
"""A later target is from a wrong clock."""
_ATTEMPTS: Final = 20
_RETRY_S: Final = 0.05
_NAMES_SHOWN: Final = 5
_NEXT_POINT_MS: Final = 2000
"""By then a point has the collections that a write has created."""
_ENDED: Final = "dropped, truncated, converted or replaced"


class Target(NamedTuple):
    """A time in Unix milliseconds, or the moment before the write with an id."""

    time_ms: int | None = None
    before: bytes = b""


class Reached(NamedTuple):
    """The last point before a target, the collections that can be taken back to it, and which were left out."""

    point: RestorePoint
    collections: list[Collection]
    notes: list[str]
    dropped: Mapping[int, str]
    """The retained collections that have to come back first: by id, their names at the point."""


def format_time(time_ms: int) -> str:
    """Return a time as messages show it."""
    return datetime.fromtimestamp(time_ms / 1000, UTC).isoformat(timespec="milliseconds").replace("+00:00", "Z")


async def _no_backup(_: int | None) -> str:
    return NO_BACKUP


class RestorePoints:
    """The stored points of all shards. No method checks access. Event loop only."""

    def __init__(self, shards: Shards, catalog_sync: CatalogSync, history: HistoryReader, clock: Clock) -> None:
        self._shards = shards
        self._catalog_sync = catalog_sync
        self._history = history
        self._clock = clock
        self.retention_ms = 0
        """That of the history. With 0 no points are taken."""
        self.retention_clock = RetentionClock(clock)
        self.is_recovering: Callable[[], bool] = lambda: False
        """Whether the points from before a recovery from quorum loss, or a promotion, may still be stored."""
        self.name_backup: Callable[[int | None], Awaitable[str]] = _no_backup
        """Returns a clause about the backup that has the state of a time."""

    async def now(self) -> RestorePoint:
        """Return a point with all writes so far, which is not stored; raises if a shard is unavailable."""
        return replace(await _repeated(Cutter(self._shards).cut), time_ms=self._clock.unix_ms())

    async def reach(
        self, target: Target, namespace: str, names: Sequence[str] | None = None, tenant: NamespaceId | None = None
    ) -> Reached:
        """Return the last point before a target, for some collections of a namespace or for all.

        With the `tenant`, which may have been dropped itself, the collections that its drops retain count too.

        Raises:
            ThemisServerError: history_unavailable, unless the history can take each of them back to that point.
        """
        time_ms, first = target.time_ms, dict[int, int]()
        await self._catalog_sync.confirm_all()
        catalog = self._catalog_sync.catalog
        owner = tenant or NamespaceId(namespace, catalog.namespace(namespace).record.created_ms)
        records = [one.record for one in catalog.drops.of(owner)]
        own = {one.id for one in catalog.collections.get(namespace, {}).values()}
        own |= {one.id for record in records for one in record.dropped}
        drops = [one for one in records if one.write_id == target.before]
        if drops and await self._history.summary(target.before) is not None:  # it has written documents too
            drops = []
        if drops:
            time_ms = drops[0].time_ms - 1
        elif time_ms is None:
            time_ms, first = await self._beginning(target.before, namespace, own)
        async with self.naming_backup(time_ms):
            point, ids = await self.find(time_ms, namespace, first)
            if point.time_ms <= owner.created_ms and own.isdisjoint(ids.values()):  # they are an earlier tenant's
                ids = {}
            ended = {one.name: one.id for record in drops for one in record.dropped}
            ids = {name: number for name, number in ids.items() if number not in ended.values()} | ended
            retained = {number for number in own if tenant and number in catalog.drops.retained}
            reached = self._select(point, ids, namespace, names, retained)
            # Before its own drop, a collection had all its writes, also those since the point.
            exact = set(ended.values()).intersection(reached.dropped)
            reached = reached._replace(collections=[one for one in reached.collections if one.id not in exact])
            for collection in reached.collections:
                await self._history.require_reach(collection.id, point.since)
        return reached

    async def find(
        self, time_ms: int, namespace: str, first: Mapping[int, int] | None = None
    ) -> tuple[RestorePoint, dict[str, int]]:
        """Return the last point up to a time, with the ids of a namespace's collections then.

        With the `first` version of a write in each of its shards, return the last point before those instead.

        Raises:
            ThemisServerError: history_unavailable, without the backup's name.
        """
        if self.is_recovering():
            raise not_ready("the recovery from quorum loss has not yet discarded the earlier restore points")
        now_ms = self._clock.unix_ms()
        if not first and time_ms > now_ms + _SKEW_MS:
            detail = f"{format_time(time_ms)} is in the future: it is {format_time(now_ms)}; check the time zone"
            raise ThemisServerError(ErrorCode.BAD_REQUEST, detail)
        if not first and time_ms < now_ms - self.retention_ms:
            kept = f"the history keeps {self.retention_ms // 1000:,} s (history.retention_s)"
            raise _unavailable(f"{format_time(max(time_ms, 0))} is too long ago: {kept}")

        async def search() -> tuple[RestorePoint, bytes] | None:
            leaders = await self._shards.leaders(places_of_all(self._shards.routing))
            return await PointSearch(self._shards.routing, leaders, time_ms, first or {}, now_ms).run()

        if (found := await _repeated(search)) is None:
            raise _unavailable(
                f"the history has no restore point before {format_time(time_ms)}: it began later, has been trimmed, "
                "or was cut off by a recovery from quorum loss or a promotion"
            )
        point, names = found
        if set(self._shards.routing.topology.current.deleted_shards).difference(point.retired):
            raise _unavailable(f"a shard was removed after {format_time(point.time_ms)}, and its history with it")
        return point, decode_names(names).get(namespace, {})

    async def discard(self) -> None:
        """Delete all points, because some shards have lost writes that others have; raises if one is unavailable."""

        async def attempt() -> None:
            leaders = await self._shards.leaders(places_of_all(self._shards.routing))
            for group, node_id in leaders.items():
                await ask(self._shards.routing, node_id, DiscardPoints(group))

        await _repeated(attempt)

    async def describe_loss(self, namespace: str, collections: Sequence[int], time_ms: int) -> str:
        """Say which of the collections of a time are gone. Only the points around it still have their names."""
        lost, names = set(collections).difference(self._catalog_sync.catalog.by_id), dict[int, str]()
        if hint := self._undrop_hint(namespace, lost):
            retained = self._catalog_sync.catalog.drops.retained
            return f"{_listed(sorted([retained[one].member.name for one in lost]))} has been {_ENDED} since{hint}"
        for when_ms in (time_ms, time_ms + _NEXT_POINT_MS):
            try:
                _, ids = await self.find(when_ms, namespace)
            except ThemisServerError:  # the loss is the error to report
                continue
            names |= {number: name for name, number in ids.items() if number in lost}
        return f"{_listed(sorted(names.values())) if names else 'one of the collections'} has been {_ENDED} since"

    async def refusal(self, why: str, time_ms: int | None) -> ThemisServerError:
        """Return the error for a state that the history cannot reach, which names the backup to use."""
        return _unavailable(f"{why}; {await self.name_backup(time_ms)}")

    @asynccontextmanager
    async def naming_backup(self, time_ms: int | None) -> AsyncIterator[None]:
        """Turn history_unavailable from the block into a `refusal`."""
        try:
            yield
        except ThemisServerError as error:
            if error.code != ErrorCode.HISTORY_UNAVAILABLE:
                raise
            raise await self.refusal(error.detail, time_ms) from None

    def _undrop_hint(self, namespace: str, lost: Iterable[int]) -> str:
        """Return a clause with the command that brings back one of some collections, if drops retain them all."""
        found = list(map(self._catalog_sync.catalog.drops.retained.get, lost))
        records = [one.drop.record for one in found if one is not None and one.drop.record.namespace == namespace]
        if not records or len(records) < len(found):
            return ""
        last = max(records, key=lambda one: one.version)
        return f"; first take that back with `themis-admin history undo {namespace} {last.write_id.hex()}`"

    async def _beginning(self, write_id: bytes, namespace: str, own: Set[int]) -> tuple[int, dict[int, int]]:
        """Return when a write began, and the version in each shard below which nothing of it can have committed."""
        first: dict[int, int] = {}
        time_ms, collections = None, set[int]()
        async with self.naming_backup(None):
            async for page in self._history.of_write(write_id):
                for record in page:
                    version = record.intent or record.version
                    first[record.shard] = min(first.get(record.shard, version), version)
                    collections.add(record.collection)
                    time_ms = record.time_ms if time_ms is None else min(time_ms, record.time_ms)
        if time_ms is None or collections.isdisjoint(own):
            why = f"the history of {namespace} has no write {write_id.hex()}: it is too old, or its collection is gone"
            raise await self.refusal(why, None)
        return time_ms, first

    def _select(
        self, point: RestorePoint, ids: dict[str, int], namespace: str, names: Sequence[str] | None, retained: Set[int]
    ) -> Reached:
        catalog, when = self._catalog_sync.catalog, f"the restore point of {format_time(point.time_ms)}"
        live = {name: one for name, one in catalog.collections.get(namespace, {}).items() if not one.record.staged_for}
        kept = {one.id for one in live.values()}.intersection(ids.values())
        asked = ids if names is None else [name for name in names if name not in live or live[name].id not in kept]
        gone = [name for name in asked if name in ids and ids[name] not in kept]
        if lost := [name for name in gone if ids[name] not in retained]:
            hint = self._undrop_hint(namespace, [ids[name] for name in lost])
            raise _unavailable(f"{_listed(lost)} in {namespace} has been {_ENDED} since {when}{hint}")
        # A sequence must never go back.
        back = [
            catalog.drops.retained[ids[name]].collection() for name in gone if name != SEQUENCES or name not in live
        ]
        if names is None:
            chosen = [one for one in live.values() if one.id in kept or one.name not in gone]
        else:
            chosen = [catalog.collection(namespace, name) for name in names if name not in gone]
        younger = [one.name for one in chosen if one.id not in kept]
        unrecorded = [one.name for one in chosen if one.id in kept and not is_recorded(one)]
        reasons = [(younger, f"did not exist at {when}"), (unrecorded, "has no history")]
        notes = []
        for left, why in reasons:
            if left and names is not None:
                raise _unavailable(f"{_listed(left)} in {namespace} {why}")
            if shown := [name for name in left if name != SEQUENCES]:
                notes.append(f"{_listed(shown)} {why}, and is left out")
        if unchanged := [one.name for one in back if not is_recorded(one) and one.name != SEQUENCES]:
            notes.append(f"{_listed(unchanged)} has no history, and comes back as it was at its drop")
        collections = list(filter(is_recorded, [*[one for one in chosen if one.id in kept], *back]))
        if not (collections or back):
            raise _unavailable(f"{namespace} had no collection with a history at {when}")
        returning = {one.id for one in back}
        return Reached(point, collections, notes, {ids[name]: name for name in gone if ids[name] in returning})


async def _repeated(attempt: Callable[[], Awaitable[T]]) -> T:
    """Repeat an attempt that a change of leaders or ranges may overtake."""
    for _ in range(_ATTEMPTS - 1):
        try:
            return await attempt()
        except Rejected:
            await asyncio.sleep(_RETRY_S)
    return await attempt()


def _unavailable(detail: str) -> ThemisServerError:
    return ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, detail)


def _listed(names: Sequence[str]) -> str:
    more = f" and {len(names) - _NAMES_SHOWN:,} more" if len(names) > _NAMES_SHOWN else ""
    return (
        f"{'each of the collections' if len(names) > 1 else 'the collection'} {', '.join(names[:_NAMES_SHOWN])}{more}"
    )
