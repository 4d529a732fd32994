"""Opens snapshots for requests: waiting requests share a round, and rounds are paced so that writes cannot starve."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Collection, Coroutine, Sequence
from contextlib import asynccontextmanager, suppress
from typing import Any, Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.rerouting import repeat_after_moves
from themis_server.gateway.routing.router import Router
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.snapshots.pacing import Pacer
from themis_server.gateway.snapshots.rounds import Round, notify, places_of_all
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.metadata.topology.model import Topology
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.shard.consistency.read_guard import STRONG, Consistency, Level
from themis_server.shard.errors import Rejected
from themis_server.shard.protocol.snapshot_wire import Release, Renew
from themis_server.shard.snapshots.views import VIEW_IDLE_S
from themis_server.storage.placement import slot_key

_RETRY_S: Final = 0.02
_RENEWALS: Final = 4


class Lease:
    """One request's use of a snapshot. The views are discarded when all its leases are released."""

    def __init__(self, snapshot: Snapshot, leases: set[Lease], unused: asyncio.Event) -> None:
        self.snapshot = snapshot
        self._leases = leases
        self._unused = unused
        leases.add(self)

    def release(self) -> None:
        """Stop using the snapshot. Idempotent."""
        self._leases.discard(self)
        if not self._leases:
            self._unused.set()


class Snapshots:
    """Opens snapshots of all shards. Event loop only."""

    def __init__(self, router: Router, shards: Shards, *, timeout_s: float) -> None:
        """A request waits at most `timeout_s` for its snapshot, apart from the wait for large transactions."""
        self._router = router
        self._shards = shards
        self._timeout_s = timeout_s
        self.renewal_s = VIEW_IDLE_S / _RENEWALS
        self._waiting: list[asyncio.Future[Lease]] = []
        self._is_running = False
        self._tasks: set[asyncio.Task[None]] = set()
        self._pacer = Pacer()
        self._obstacle = ""
        """Why the last round failed, if it did."""
        self._is_for_worker = False
        self._implicit: Snapshots | None = None
        self._slot: int | None = None
        self._collections: Sequence[int] = ()

    def implicit(self, slot: int | None = None, collections: Sequence[int] = ()) -> Snapshots:
        """Return a source of snapshots for a read that has not asked for one, and so must not fail on their limit.

        With a `slot` they have only its shard, and depend on no other. `collections` are those in the slot.
        """
        if slot is None and self._implicit is not None:
            return self._implicit
        source = Snapshots(self._router, self._shards, timeout_s=self._timeout_s)
        source._tasks, source._pacer = self._tasks, self._pacer
        source._is_for_worker, source._slot, source._collections = True, slot, collections
        if slot is None:
            self._implicit = source  # its reads share their rounds
        return source

    @asynccontextmanager
    async def open(self, scanned: Collection[int] | None = None) -> AsyncIterator[Snapshot]:
        """Open a snapshot for the duration of the block, however long that is; see `acquire`."""
        lease = await self.acquire(scanned)
        try:
            yield lease.snapshot
        finally:
            lease.release()

    @asynccontextmanager
    async def for_reads(self, requested: Consistency, scanned: Collection[int] = ()) -> AsyncIterator[Consistency]:
        """Yield the consistency to read with: that of a new snapshot if one is requested, else `requested`."""
        if requested.level != Level.SNAPSHOT or requested.snapshot is not None:
            yield requested
            return
        async with self.open(scanned) as snapshot:
            yield snapshot.consistency

    async def acquire(self, scanned: Collection[int] | None = None) -> Lease:
        """Return a snapshot that has every write acknowledged before this call. The caller must release it.

        It waits for large transactions in the `scanned` collections, by default in all. Others may be `unsettled`.

        Raises:
            ThemisServerError: a shard is unavailable, or too many snapshots are open.
        """
        while True:
            lease = await self._next_lease()
            unsettled = lease.snapshot.unsettled
            if not (awaited := unsettled if scanned is None else unsettled.intersection(scanned)):
                return lease
            lease.release()
            for job in await self._shards.count(sorted(awaited), STRONG):
                if job.error is not None and job.error.code != ErrorCode.LOCK_TIMEOUT:
                    raise job.error

    async def _next_lease(self) -> Lease:
        waiter: asyncio.Future[Lease] = asyncio.get_running_loop().create_future()
        self._waiting.append(waiter)
        if not self._is_running:
            self._is_running = True
            self._spawn(self._serve_waiting(), "snapshot-rounds")
        try:
            await asyncio.wait([waiter], timeout=self._timeout_s)
        except asyncio.CancelledError:
            if not waiter.cancel() and waiter.exception() is None:
                waiter.result().release()
            raise
        if waiter.cancel():
            raise ThemisServerError(
                ErrorCode.NO_LEADER,
                f"no snapshot could be taken in {self._timeout_s:g} s: {self._obstacle or 'the nodes are slow'}; retry",
                retry_after_s=1,
            )
        return waiter.result()

    async def close(self) -> None:
        """Stop taking and renewing snapshots, at shutdown. Views on other nodes expire."""
        tasks = list(self._tasks)
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    def _spawn(self, work: Coroutine[Any, Any, None], name: str) -> None:
        task = asyncio.create_task(work, name=name)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _serve_waiting(self) -> None:
        try:
            while any(not waiter.done() for waiter in self._waiting):
                await asyncio.sleep(self._pacer.delay_s(asyncio.get_running_loop().time()))
                # A round serves only requests that began before it did.
                waiters, self._waiting = self._waiting, []
                try:
                    await self._run_round(waiters)
                except Rejected as error:
                    self._obstacle = error.detail
                    self._waiting += [waiter for waiter in waiters if not waiter.done()]
                    await asyncio.sleep(_RETRY_S)
                except Exception as error:  # every error has to reach the requests
                    for waiter in waiters:
                        if not waiter.done():
                            waiter.set_exception(error)
        finally:
            self._is_running = False

    async def _run_round(self, waiters: list[asyncio.Future[Lease]]) -> None:
        shards, now_s = self._shards, asyncio.get_running_loop().time
        # Dead nodes, elections and cutovers are waited for here, where no write is held.
        topology, shard_map, leaders = await repeat_after_moves(self._find_leaders)
        current, began_s = Round(shards.routing, leaders, topology, is_for_worker=self._is_for_worker), now_s()
        leases: set[Lease] = set()
        unused = asyncio.Event()
        try:
            try:
                await current.hold()
                captured, intents = await current.capture()
            finally:
                origins = current.origins or len(shards.routing.topology.current.nodes)
                self._pacer.charge(began_s, now_s(), origins)
            unsettled = await current.settle(intents)
            self._obstacle = ""
            snapshot = Snapshot(current.ref, captured, topology, shard_map, shards, unsettled)
            for waiter in waiters:
                if not waiter.done():
                    waiter.set_result(Lease(snapshot, leases, unused))
        finally:
            if not leases:
                unused.set()
            self._spawn(self._keep_alive(current, unused), "snapshot-renewal")

    async def _find_leaders(self) -> tuple[Topology, ShardMap, dict[int, str]]:
        routing = self._shards.routing
        topology, shard_map = routing.topology.current, routing.topology.shard_map
        if self._slot is not None:
            # The commit record of an intent may be in another shard, so those that exist by now are waited for.
            place = routing.placement(shard_map.owner(slot_key(self._slot)))
            return topology, shard_map, await self._shards.leaders([place], self._collections)
        return topology, shard_map, await self._shards.leaders(places_of_all(routing))

    async def _keep_alive(self, current: Round, unused: asyncio.Event) -> None:
        while not unused.is_set():
            with suppress(TimeoutError):
                await asyncio.wait_for(unused.wait(), self.renewal_s)
            if not unused.is_set():
                await notify(self._shards.routing, current.ref, Renew())
        await notify(self._shards.routing, current.ref, Release())
