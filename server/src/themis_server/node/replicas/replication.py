"""Wires up a node's replication: the Raft driver on its thread, snapshot transfers, and delivery of results.

event loop -> pending proposals -> DriverThread -> Driver -> deliver -> event loop: watchers, then proposers
"""

from __future__ import annotations

import asyncio
import os
import secrets
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Final, Protocol

from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.gateway.routing.replica_selection import METADATA
from themis_server.metadata.topology.model import NodeReport, Topology, shard_id
from themis_server.node.membership.peer_port import PeerPort
from themis_server.node.replicas.driver_observer import DriverObserver
from themis_server.node.replicas.manager import GroupFactory
from themis_server.node.storage.replica_room import ReplicaRoom
from themis_server.node.storage.stores import Stores
from themis_server.observability.confidential import describe_error, is_hiding
from themis_server.observability.log import get_logger, write_final_message
from themis_server.peer import PeerAddress
from themis_server.replication.driver import Driver
from themis_server.replication.group import Group
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.log import Log
from themis_server.replication.outcome import Completion
from themis_server.replication.snapshot.destroy import destroy
from themis_server.replication.snapshot.transfer import SnapshotTransfers, TransferLimits
from themis_server.replication.thread import DriverThread
from themis_server.replication.views import GroupStatus
from themis_server.replication.work import DriverLimits
from themis_server.shard.consistency.confirmation import TERMS, LeaderConfirmer
from themis_server.shard.ingestion.context import IngestionContext
from themis_server.shard.ingestion.service import IngestionService
from themis_server.shard.proposals.disk_room import DiskRoom
from themis_server.shard.proposals.pending import PendingRequests
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import meta
from themis_server.storage.rocks_ingestion import CROWDED_FILES

_FATAL_EXIT: Final = 70
_FLUSH_AHEAD_BYTES: Final = 8 << 20
_log = get_logger(__name__)


class MetadataListener(Protocol):
    """Receives what the local metadata replica has applied; implemented by `EmbeddedStore`."""

    def publish(self, changes: list[meta.MetadataChange]) -> None:
        """Publish applied changes, in order."""
        ...

    def on_snapshot_installed(self) -> None:
        """Handle a snapshot that replaced the whole state."""
        ...


class ReplicationService:
    """The replication components of a node. Create on the event loop, then `start`."""

    def __init__(
        self,
        config: Config,
        clock: Clock,
        stores: Stores,
        log: Log,
        groups: GroupFactory,
        first: Iterable[Group],
        observer: DriverObserver,
        port: PeerPort | None,
        replicas: Replicas,
    ) -> None:
        """Connect the components.

        Args:
            config: The node's configuration.
            clock: The clock.
            stores: The opened databases.
            log: The Raft logs.
            groups: Creates state machines and further groups.
            first: The initial groups.
            observer: Receives measurements.
            port: The peer port, if there is one.
            replicas: The registry that `serve_replicas` maintains.
        """
        limits, raft = config.limits, config.raft
        self._stores = stores
        self._reserve_bytes = config.storage.disk_reserve_bytes
        self._replicas = replicas
        self._clock = clock
        self._me = stores.identity.raft_id
        self.groups = groups
        self._loop = asyncio.get_running_loop()
        self._metadata: MetadataListener | None = None
        self.address: Callable[[int], PeerAddress | None] = lambda node: None
        """Returns the address of a node by raft id; set once the topology is known."""
        self.topology: Callable[[], Topology | None] = lambda: None
        self.pending = PendingRequests(
            self._loop,
            proposals_max=limits.proposals_max,
            proposal_bytes_max=limits.proposal_bytes_max,
            timeout_s=limits.request_timeout_s,
        )
        self.pending.is_disk_exhausted = stores.space.is_exhausted
        self.room = self.pending.room = DiskRoom(stores.space)
        self.pending.bulk_turns.pressure = lambda: max(stores.log.write_pressure(), stores.state.write_pressure())
        self.snapshots: SnapshotTransfers | None = None
        transport = None
        if port is not None:
            transport = port.make_streams(lambda: self.thread)
            confirmer = LeaderConfirmer(
                self._me,
                lambda: self.thread.views,
                self.pending.applied,
                port.calls.begin,
                lambda node: self.address(node),
                groups.timing.heartbeat_ticks * groups.timing.tick_s,
            )
            port.handlers[TERMS] = confirmer.serve
            self.pending.barrier.confirm = confirmer.begin
            self.snapshots = SnapshotTransfers(
                stores.log,
                stores.coherent,
                port.calls,
                lambda node: self.address(node),
                clock,
                TransferLimits(
                    raft.snapshot_chunk_bytes,
                    raft.snapshot_bytes_per_s,
                    raft.snapshots_max,
                    config.peer.queue_bytes_max,
                ),
                name_prefix=f"{self._me:x}-{secrets.token_hex(4)}",
                sent=lambda group, to, ok: _submit(self.thread, lambda driver: driver.snapshot_sent(group, to, ok)),
                released=lambda group, manifest: _submit(
                    self.thread, lambda driver: driver.snapshot_released(group, manifest)
                ),
                deliver=lambda group, sender, message, staged: self.thread.snapshot(group, sender, message, staged),
                wanted=lambda group: group in self.thread.views,
                room=lambda: not stores.space.is_low(),
                bulk=stores.bulk,
            )
        ingestions = Ingestions(
            stores.log,
            stores.coherent,
            groups.machine,
            self.snapshots,
            lambda *held: self.ingestion.on_hold(*held),
            raft.log_retain_bytes,
        )
        self.ingestion: IngestionService = self._ingestion_service(ingestions, port)
        driver_limits = DriverLimits(
            entry_bytes_max=raft.entry_bytes_max,
            compact_entries=raft.log_compact_entries,
            compact_bytes=raft.log_compact_bytes,
            retain_bytes=raft.log_retain_bytes,
            retain_shards=raft.log_retain_shards,
            sync=raft.fsync,
        )
        self.thread = DriverThread(
            lambda wait_for_space: Driver(
                log,
                stores.coherent,
                first,
                clock,
                observer,
                driver_limits,
                transport,
                wait_for_space,
                snapshots=self.snapshots,
                machine=groups.machine,
                on_removed=lambda group: _log.info("replica.removed", group=group),
                timing=groups.timing,
                destroy=partial(destroy, stores.log, stores.coherent),
                quarantined=groups.damaged,
                ingestions=ingestions,
                has_room=ReplicaRoom(stores.space, stores.directory.path, clock, self._has_peers).fits,
                spare_bytes=lambda: max(stores.space.free_bytes - stores.space.reserve_bytes, 0),
            ),
            stores.state,
            tick_ms=raft.tick_ms,
            deliver=self._deliver,
            fatal=fatal,
            waiting=lambda: self.pending.count,
        )
        self._observer = observer
        self.pending.connect(self.thread)

    def _ingestion_service(self, ingestions: Ingestions, port: PeerPort | None) -> IngestionService:
        context = IngestionContext(
            self._me,
            self._stores.state,
            self._stores.bulk,
            self._replicas,
            views=lambda: {**self.thread.views, **self.thread.driver.quarantined},
            calls=None if port is None else port.calls,
            address=lambda node: self.address(node),
            topology=lambda: self.topology(),
            executor=ThreadPoolExecutor(2, "run-files"),
            throttle=None if self.snapshots is None else self.snapshots.throttle,
            is_crowded=lambda: self._stores.state.level_0_has(CROWDED_FILES),
            flush_ahead=self._flush_ahead,
            has_room=lambda: not self._stores.space.is_low(),
        )
        return IngestionService(
            context, ingestions, lambda call: asyncio.wrap_future(self.thread.call(call)), secrets.token_hex(8)
        )

    def _has_peers(self) -> bool:
        return (topology := self.topology()) is not None and len(topology.nodes) > 1

    def _flush_ahead(self) -> None:
        if self._stores.state.unflushed_bytes > _FLUSH_AHEAD_BYTES:
            self._stores.state.flush()

    def start(self) -> None:
        """Start the driver; on return, this node leads every group in which it is the only voter."""
        if self.snapshots is not None:
            self.snapshots.start()
        self.thread.start()
        self.ingestion.start()

    def serve_replicas(self) -> None:
        """Update the registry of served replicas to match the driver's groups."""
        views, replicas = self.thread.views, self._replicas
        replicas.quarantined = frozenset(self.thread.driver.quarantined)
        for group, replica in list(replicas.by_group.items()):
            if replica.view is not views.get(group):
                replicas.remove(group)
        for group in sorted(views.keys() - replicas.by_group.keys()):
            name = METADATA if group == meta.GROUP else shard_id(group)
            replicas.add(Replica(name, group, self._stores.cache, self.pending, views[group], self._clock, self._me))

    def update_room(self, topology: Topology, reports: Mapping[str, NodeReport]) -> None:
        """Tell the leaders here how much room this node and the others have."""
        live = [(one.raft_id, reports[one.node_id]) for one in topology.nodes if one.node_id in reports]
        rooms = {node: 0 if report.full else report.disk_free_bytes - self._reserve_bytes for node, report in live}
        self.room.update({node: size for node, size in rooms.items() if node != self._me})

    def set_metadata_listener(self, metadata: MetadataListener) -> None:
        """Set the receiver of the changes that the metadata replica applies."""
        self._metadata = metadata

    def metadata_index(self) -> int:
        """Return the applied index of the local metadata replica; 0 if there is none."""
        view = self.thread.views.get(meta.GROUP)
        return 0 if view is None else view.applied

    def leads(self, group: int) -> bool:
        """Return whether this node leads a group."""
        view = self.thread.views.get(group)
        return view is not None and view.is_leader

    async def group_statuses(self) -> Sequence[GroupStatus]:
        """Fetch the status of all local groups from the driver."""
        return await asyncio.wrap_future(self.thread.inspect(Driver.status))

    async def transfer_leader(self, group: int, to: int) -> None:
        """Start transferring the leadership of a group to the node with raft id `to`."""
        await asyncio.wrap_future(self.thread.call(lambda driver: driver.transfer_leader(group, to)))

    def _deliver(self, completions: list[Completion]) -> None:
        """Pass results to the event loop.

        Metadata watchers see a change before its proposer does.
        """
        changes, replaced = self.groups.collect_changes()
        if meta.GROUP in self.thread.driver.quarantined:
            changes = []  # they may end in the middle of an entry
        if not completions and not changes and not replaced and not self.pending.applied.has_waiters:
            return  # a follower's iteration: no reason to wake the event loop
        self._loop.call_soon_threadsafe(self._settle, changes, replaced, completions)

    def _settle(self, changes: list[meta.MetadataChange], replaced: bool, completions: list[Completion]) -> None:
        self._observer.flush()
        if self.thread.driver.quarantined:
            self.serve_replicas()
        if self._metadata is not None:
            if replaced:
                self._metadata.on_snapshot_installed()
            if changes:
                self._metadata.publish(changes)
        self.pending.settle(completions)


def _submit(thread: DriverThread, step: Callable[[Driver], None]) -> None:
    """Run `step` on the driver's thread without waiting for it; log any exception."""
    thread.call(step).add_done_callback(
        lambda done: None if done.cancelled() or done.exception() is None else _log_step_failure(done.exception())
    )


def _log_step_failure(error: BaseException | None) -> None:
    _log.warning("replication.step.failed", why=describe_error(error) if error else "")


def fatal(error: BaseException) -> None:
    """Exit immediately: after a failed fsync or corruption, no response from this process can be trusted."""
    _log.error("node.fatal", exc=error)
    why = describe_error(error) if is_hiding() else f"{type(error).__name__}: {error}"
    write_final_message(f"themis-server: stopped at once: {why}")
    os._exit(_FATAL_EXIT)
