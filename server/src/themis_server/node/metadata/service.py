"""Runs a node's metadata tasks: the topology and catalog watches, its registration, and the placement controller.

store (embedded or etcd) --> topology manager --> view --> replica manager, peer port
                         --> catalog
                         <-- registration (this node's report), placement controller (on one node)
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Set
from dataclasses import dataclass
from typing import Final

from themis_server.admin.cluster import MetadataState
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.controller import KEY as CONTROLLER_KEY
from themis_server.metadata.controller import PlacementController
from themis_server.metadata.membership.address_change import AddressAnnouncer
from themis_server.metadata.membership.gossip import TopologyGossip
from themis_server.metadata.membership.nodes import NodeReports, Registration
from themis_server.metadata.placer import Settings
from themis_server.metadata.placer.leaders import Transfer
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.metadata.stores.leases import LeaseSweeper
from themis_server.metadata.stores.protocol import Compacted, MetadataStore
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology, Node, NodeReport, Topology
from themis_server.node.membership.catch_up import CatchUp
from themis_server.node.membership.removed_processes import mark_removed
from themis_server.node.membership.upgrade_gate import may_finalize
from themis_server.node.tasks import cancel_all, run_forever
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.replication.thread import DriverThread

_RETRY_S: Final = 0.5
_log = get_logger(__name__)
_warnings = _log.limited(burst=3, interval_s=60.0)


@dataclass(frozen=True, kw_only=True)
class NodeCallbacks:
    """What the metadata service needs from the rest of the node.

    Args:
        me: Returns this node's desired topology entry.
        report: Returns its current report.
        leads_metadata: Returns whether it leads group 0.
        metadata_has_leader: Returns whether a leader of group 0 is known.
        is_current: Returns whether one is known and no rejected peer claims a newer topology.
        transfer: Requests a leadership transfer.
        reconcile: Applies a topology to replicas, peers and routes.
        call: Calls a peer method.
        dial: Registers the nodes of a topology as peers.
        redial: Dials a member at an address other than the one in the topology.
    """

    me: Callable[[], Node]
    report: Callable[[], NodeReport]
    leads_metadata: Callable[[], bool]
    metadata_has_leader: Callable[[], bool]
    is_current: Callable[[], bool]
    transfer: Callable[[Transfer], Awaitable[None]]
    reconcile: Callable[[Topology], Awaitable[None]]
    call: Callable[[Node, str, bytes], Awaitable[bytes]]
    dial: Callable[[Topology], None]
    redial: Callable[[str, str], None]


class MetadataService:
    """Owns the metadata components of one node and their tasks. Event loop only."""

    def __init__(
        self,
        config: Config,
        clock: Clock,
        store: MetadataStore,
        catalog: Catalog,
        view: CurrentTopology,
        fence: Fence,
        callbacks: NodeCallbacks,
    ) -> None:
        """Connect the components; call `start` once the topology is loaded."""
        self._config = config
        self._clock = clock
        self._store = store
        self._view = view
        self._callbacks = callbacks
        self._catalog = catalog
        self._tasks: list[asyncio.Task[None]] = []
        self._reports_changed = asyncio.Event()
        lease_s = config.cluster.node_lease_s
        self.controller_id: str | None = None
        """The node known to run the placement controller."""
        self.topology_manager = TopologyManager(store, view, fence, callbacks.me)
        self.nodes = NodeReports(store, clock, self._changed)
        self._registration = Registration(store, callbacks.report, lease_s, clock)
        self._controller = PlacementController(
            store,
            view,
            self.topology_manager,
            self.nodes,
            config.node.id,
            Settings(
                replace_after_s=config.cluster.replace_after_s,
                moves_max=config.cluster.moves_max,
                voters_max=config.metadata.voters_max,
            ),
            clock,
            lease_s,
            callbacks.transfer,
            lambda: may_finalize(config, view.current, self.nodes.reports.values()),
        )
        self._gossip = TopologyGossip(
            config.node.id,
            view,
            callbacks.leads_metadata,
            callbacks.is_current,
            self._absent,
            callbacks.call,
            callbacks.dial,
        )
        self._announcer = AddressAnnouncer(
            callbacks.me, view, config.cluster.contacts, callbacks.call, callbacks.redial
        )
        self.handlers: Mapping[str, Handler] = {**self._gossip.handlers, **self._announcer.handlers}
        """The peer methods."""
        self._sweeper = (
            LeaseSweeper(store, clock, callbacks.leads_metadata) if isinstance(store, EmbeddedStore) else None
        )

    @property
    def is_controller(self) -> bool:
        """Whether this node runs the placement controller and the other cluster-wide tasks."""
        return self._controller.active

    def state(self) -> MetadataState:
        """Return the kind of metadata store, and why it is not writable, if so."""
        reason = self.topology_manager.fence.rejection
        if not isinstance(self._store, EmbeddedStore):
            reason = reason or self._registration.failure
        elif not reason and not self._callbacks.metadata_has_leader():
            reason = "the metadata has no leader: too few of its voters are reachable"
        return MetadataState(self._config.metadata.store, reason or None)

    def catch_up(self, thread: DriverThread) -> CatchUp:
        """Build the check whether this node has rejoined its cluster."""
        return CatchUp(
            self._config.node.id,
            self._view,
            self._clock,
            views=lambda: thread.views,
            refresh=thread.refresh,
            is_down=lambda node_id: self.nodes.health(node_id) == "down",
            metadata_problem=lambda: (
                self.state().unwritable_reason if self.nodes.loaded else "it is reading the metadata"
            ),
        )

    async def rediscover(self) -> None:
        """Announce this node's address if it is new, and request a newer topology if no metadata leader is known."""
        await self._announcer.announce()
        await self._gossip.pull()

    async def start(self) -> None:
        """Load the catalog and start the background tasks."""
        await self._catalog.load()
        self._spawn("catalog-watch", self._catalog.follow)
        self._spawn("topology-watch", self.topology_manager.follow)
        self._spawn("nodes-watch", self.nodes.follow)
        self._spawn("controller-watch", self._watch_controller)
        self._spawn("reconcile", self._reconcile_loop)
        self._spawn("registration", self._registration.run)
        self._spawn("controller", self._controller.run)
        if self._sweeper is not None:
            self._spawn("lease-sweep", self._sweeper.run)
            self._spawn("topology-gossip", self._gossip.run)
            self._spawn("address-announcer", self._announcer.run)

    async def leave(self) -> None:
        """Release the controller and registration leases at shutdown, so that other nodes need not wait for expiry."""
        await cancel_all(
            [task for task in self._tasks if task.get_name() in ("registration", "controller", "reconcile")]
        )
        try:
            async with asyncio.timeout(1.0):
                await self._controller.stop()
                await self._registration.stop()
        except (TimeoutError, ThemisServerError) as error:
            _log.info("registration.end.failed", why=str(error))

    async def stop(self) -> None:
        """Cancel all tasks."""
        await cancel_all(self._tasks)
        mark_removed(self._config.node.data_path, self._view.current)  # a removal that came just before the stop

    def _spawn(self, name: str, work: Callable[[], Awaitable[None]]) -> None:
        self._tasks.append(asyncio.create_task(run_forever(name, work), name=name))

    def _absent(self, topology: Topology) -> Set[str]:
        return self.nodes.absent_since_s(topology).keys() - {self._config.node.id}

    def _changed(self) -> None:
        self._controller.wake()
        self._reports_changed.set()

    async def _reconcile_loop(self) -> None:
        """Reconcile this node whenever the topology or a report changes."""
        while True:
            self._reports_changed.clear()
            topology = self._view.current
            mark_removed(self._config.node.data_path, topology)
            try:
                await self._callbacks.reconcile(topology)
            except ThemisServerError as error:
                _warnings.warning("duties.failed", why=str(error))
            newer = asyncio.ensure_future(self._view.newer(topology.epoch))
            changed = asyncio.ensure_future(self._reports_changed.wait())
            _done, pending = await asyncio.wait({newer, changed}, timeout=5.0, return_when=asyncio.FIRST_COMPLETED)
            for task in pending:
                task.cancel()

    async def _watch_controller(self) -> None:
        while True:
            try:
                listing = await self._store.list(CONTROLLER_KEY, stale=True)
                value = listing.values.get(CONTROLLER_KEY)
                self.controller_id = None if value is None else value.data.decode()
                async for event in self._store.watch(CONTROLLER_KEY, listing.revision):
                    self.controller_id = None if event.data is None else event.data.decode()
            except Compacted:
                continue
            except ThemisServerError as error:
                _warnings.warning("coordinator.follow.failed", why=str(error))
            await asyncio.sleep(_RETRY_S)
