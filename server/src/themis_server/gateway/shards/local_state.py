"""Decides which shards a query may read directly from this node's RocksDB files."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import Final, NamedTuple, Protocol

from themis_server.derived.registry import WatchableEngine
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.provenance import ServedBy
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.observability.log import get_logger
from themis_server.shard.consistency.barriers import wait_for_barriers
from themis_server.shard.consistency.read_guard import Level, ReadGrant, ReadRequirement, is_state_intact
from themis_server.shard.node_guard import INSTALL_BITS, generation
from themis_server.shard.replica import BARRIER_WAIT_S, Replica
from themis_server.storage.damage import DamageAlarm
from themis_server.storage.engine import BatchReader, Reader
from themis_server.storage.errors import EngineError
from themis_server.storage.ownership import FIRST_EPOCH
from themis_server.storage.placement import slot_of
from themis_server.storage.table_files import TableFiles
from themis_server.worker.protocol.messages import SnapshotInfo

_FLUSHED_BYTES_MIN: Final = 16 << 20
_FLUSH_EVERY_S: Final = 10.0
_log = get_logger(__name__).limited()


class StateDatabase(WatchableEngine, Reader, Protocol):
    """The node's state database (see `storage.rocks.RocksEngine`)."""

    damage: DamageAlarm

    def sequence_number(self) -> int:
        """Return the sequence number of the last write."""
        ...

    def table_bytes(self) -> int:
        """Return the size of the SST files."""
        ...

    def table_files(self) -> TableFiles:
        """Return their key ranges and sizes."""
        ...

    @property
    def unflushed_bytes(self) -> int:
        """The size of the memtables."""
        ...

    def flush(self) -> None:
        """Flush the memtables. Slow; releases the GIL."""
        ...


class LocalView(NamedTuple):
    """This node's state, for a read of all shards that the read guard has passed."""

    engine: BatchReader
    shards: Sequence[tuple[int, int]]
    """The Raft group of each shard, and the `generation` of its state."""


def intact_shards(replicas: Iterable[Replica]) -> dict[int, int]:
    """Return the `generation` by Raft group, for those replicas whose state is complete."""
    return {
        one.group: generation(installs, one.view.ownership_ahead.epoch)
        for one in replicas
        if is_state_intact(one.view, installs := one.view.installs)
    }


class LocalState:
    """Finds the local replicas that may serve a query. Runs on the event loop."""

    def __init__(self, me: str, state: StateDatabase) -> None:
        self._me = me
        self._state = state
        self._flushed_s = -_FLUSH_EVERY_S
        self._flushing: asyncio.Task[None] | None = None

    async def readable(
        self, wanted: Iterable[tuple[Replica, ReadRequirement]], timeout_s: float
    ) -> dict[Replica, ServedBy]:
        """Return the replicas that pass the read guard, after read barriers where needed."""
        found: dict[Replica, ServedBy] = {}
        waiting: list[tuple[Replica, ReadRequirement, asyncio.Future[None]]] = []

        def take(replica: Replica, need: ReadRequirement, proof: asyncio.Future[None] | None) -> None:
            try:
                done = replica.read_now(_nothing, need) if proof is None else replica.read_after(proof, _nothing, need)
                if done is None:
                    # A follower needs its leader for a barrier; if that is slow, its pages go through the dispatcher.
                    wait_s = None if replica.view.is_leader and need.level == Level.STRONG else BARRIER_WAIT_S
                    waiting.append((replica, need, replica.begin_barrier(need, must_lead=False, timeout_s=wait_s)))
                else:
                    found[replica] = self._served(replica, done[1])
            except ThemisServerError:
                pass  # its pages will go through the dispatcher instead

        for replica, need in wanted:
            take(replica, need, None)
        if waiting:
            proven, waiting = waiting, []
            await wait_for_barriers([proof for *_, proof in proven], timeout_s)
            for replica, need, proof in proven:
                take(replica, need, proof)
        return found

    def _served(self, replica: Replica, served: ReadGrant) -> ServedBy:
        return ServedBy(self._me, replica.shard_id, served.role, served.lag_ms, served.version)

    def sequence_number(self) -> int:
        """Return the sequence number of the last write; raises `EngineError`."""
        return self._state.sequence_number()

    def table_bytes(self) -> int:
        """Return the size of the SST files."""
        return self._state.table_bytes()

    @property
    def is_damaged(self) -> bool:
        """Whether the files await a repair. Only reads through the gateway can fall back on another replica."""
        return self._state.damage.cause is not None

    def flush_if_large(self) -> None:
        """Flush large memtables, because every worker would replay them into its own memory."""
        now_s = asyncio.get_running_loop().time()
        if now_s - self._flushed_s >= _FLUSH_EVERY_S and self._state.unflushed_bytes >= _FLUSHED_BYTES_MIN:
            self._flushed_s = now_s
            self._flushing = asyncio.create_task(self._flush(self._state.flush), name="query-flush")

    async def _flush(self, flush: Callable[[], None]) -> None:
        try:
            await asyncio.to_thread(flush)
        except EngineError as error:
            _log.warning("query.flush.failed", why=str(error))


class LocalShards:
    """This node's replicas as they are, however far they lag: what its search indexes cover."""

    def __init__(self, state: LocalState, routing: Routing) -> None:
        self._state = state
        self._routing = routing

    def generations(self, collection: int | None = None) -> dict[int, int]:
        """Return the `generation` of each intact shard, or of those that can have the entities of a collection."""
        replicas = self._routing.replicas.by_shard
        if collection is None or slot_of(collection) is None:
            return intact_shards(replicas.values())
        owners = self._routing.topology.shard_map.shards_of([collection])
        return intact_shards([replicas[owner] for owner in owners if owner in replicas])

    def carry_over(self, collection: int, generations: Mapping[int, int]) -> Mapping[int, int]:
        """Return earlier generations, renewed for the shards where only rows of other collections have moved."""
        renewed = dict(generations)
        for group, number in generations.items():
            moves, installs = divmod(number, 1 << INSTALL_BITS)
            if (replica := self._routing.replicas.by_group.get(group)) is not None:
                owned = replica.view.ownership_ahead
                if owned.is_unmoved(collection, moves + FIRST_EPOCH):
                    renewed[group] = generation(installs, owned.epoch)
        return renewed

    def snapshot_info(self, generations: Mapping[int, int]) -> SnapshotInfo:
        """Describe a snapshot of those shards that still have their generation."""
        self._state.flush_if_large()
        try:
            sequence_number = self._state.sequence_number()
        except EngineError as error:  # it may need to write to a full disk
            _log.warning("query.files.unavailable", why=str(error))
            return SnapshotInfo(0, {})
        intact = dict(generations.items() & self.generations().items())
        since = {shard: (number >> INSTALL_BITS) + FIRST_EPOCH for shard, number in intact.items()}
        return SnapshotInfo(sequence_number, intact, ranges_since=since, table_bytes=self._state.table_bytes())


def _nothing() -> None:
    """Read nothing: the worker reads the files once the guard has passed."""
