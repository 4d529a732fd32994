"""Under a backup schedule, a drop removes names at once, and data only once a backup has it.

Until then the shards do not report the collection as dropped, which is how a node with a stale catalog would notice.
So the drop fences off the writes of such nodes, and waits until all that it can reach have seen it.

    /backups/schedulers/{node}   exists while that node has a destination, so that the others retain their drops too
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from contextlib import suppress
from typing import Final

from themis_server.backup import drops
from themis_server.backup.definitions import Drop, describe_drop
from themis_server.backup.schedule import BackupSchedule, request_backup
from themis_server.backup.schedule_state import schedule_state
from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import NO_EXTRAS, TransactionExtras
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.observability.log import get_logger
from themis_server.polling import poll

_SCHEDULERS: Final = "/backups/schedulers/"
_BACKUPS_PER_MINUTE: Final = 10
"""Beyond this, drops do not bring a backup forward: a tenant must not keep the cluster busy with backups."""
_MINUTE_MS: Final = 60_000
_WAIT_S: Final = 3.0
_POLL_S: Final = 0.02
_EVERY_S: Final = 2.0

_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class ScheduledDropRetention:
    """The `DropRetention` of a node. Event loop only."""

    def __init__(
        self,
        gateway: Gateway,
        store: MetadataStore,
        broadcast: CatalogBroadcast,
        schedule: BackupSchedule | None,
        clock: Clock,
        wait_s: float = _WAIT_S,
    ) -> None:
        """`schedule` is None if this node has no destination. A drop waits up to `wait_s` for its backup."""
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._store = store
        self._broadcast = broadcast
        self._schedule = schedule
        self._clock = clock
        self._wait_s = wait_s

    async def drop(
        self, namespace: str, name: str | None, begin: Callable[[TransactionExtras], Awaitable[list[int]]]
    ) -> list[int]:
        """Drop a collection, or without a name a namespace, by calling `begin`; return the ids to remove now."""
        is_wanted = await self.is_scheduled()
        # No await between this description and the revisions that `begin` compares.
        drop = describe_drop(self._catalog, namespace, name, self._clock.unix_ms()) if is_wanted else None
        if drop is None:
            return await begin(NO_EXTRAS)
        ids = await begin(TransactionExtras(puts=(drops.record_of(drop),)))
        try:
            await self._broadcast.await_nodes()
            return ids if await self._back_up(drop) else []
        except ThemisServerError as error:  # the drop has succeeded, and `run` takes over
            _log.warning("backup.delayed", why=str(error))
            return []

    async def retained_ids(self) -> set[int]:
        """Return the ids of the dropped collections whose data must stay; release them if the schedule has ended."""
        waiting = await drops.retained(self._store)
        if waiting and not await self.is_scheduled():
            _log.warning("backup.drops.abandoned", drops=len(waiting), why="no node has a backup.destination")
            await drops.release(self._store, waiting)
            return set()
        return {one.record.id for drop, _ in waiting for one in drop.definitions.collections}

    async def run(self, finish_drops: Callable[[], Awaitable[None]]) -> None:
        """Request backups for the drops that wait, and finish those that are released, until canceled."""
        is_registered, known = False, set[str]()
        while True:
            try:
                if not is_registered:
                    await self.register()
                    is_registered = True
                if self._schedule is not None:
                    waiting = set((await self._store.list(drops.ROOT)).values)
                    if known - waiting:
                        await finish_drops()
                    if known := waiting:
                        await self._request_backup()
            except ThemisServerError as error:
                _log.info("backup.drops.postponed", why=str(error))
            await asyncio.sleep(_EVERY_S)

    async def register(self) -> None:
        """Tell the other nodes whether this one takes backups."""
        key = _SCHEDULERS + self._gateway.routing.me
        if (await self._store.get(key) is None) != (self._schedule is None):
            await (self._store.delete(key) if self._schedule is None else self._store.put(key, b"{}"))

    async def is_scheduled(self) -> bool:
        """Whether some node takes scheduled backups that include drops."""
        topology, me = self._gateway.routing.topology.current, self._gateway.routing.me
        if self._schedule is not None:
            return True
        registered = (await self._store.list(_SCHEDULERS)).values
        return any([_SCHEDULERS + node.node_id in registered for node in topology.nodes if node.node_id != me])

    async def _back_up(self, drop: Drop) -> bool:
        """Return whether a backup has a drop, after a short wait if one can begin now."""
        key = drops.key_of(drop.id)
        if (stored := await self._store.get(key)) is None:
            return True
        await drops.fence(self._gateway, [drops.RetainedDrop(drop, stored.revision)])
        if await self._request_backup():
            with suppress(TimeoutError):
                async with asyncio.timeout(self._wait_s):
                    await poll(lambda: self._store.get(key), _POLL_S, until=lambda record: record is None)
                    return True
        return False

    async def _request_backup(self) -> bool:
        """Bring the next backup forward, unless a long one is running, the last has failed, or many were just taken."""
        (state, _), now_ms = await schedule_state(self._store), self._clock.unix_ms()
        recent = sum([abs(now_ms - one.began_ms) < _MINUTE_MS for one in state.recent])
        has_just_begun = not state.failure and now_ms - state.attempted_ms < _WAIT_S * 1000
        is_ready = state.succeeded_ms == state.attempted_ms or has_just_begun
        if self._schedule is None or not is_ready or recent >= _BACKUPS_PER_MINUTE:
            return False
        await request_backup(self._store)
        self._schedule.wake()
        return True
