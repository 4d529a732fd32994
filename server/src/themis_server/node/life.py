"""The life of a node: start and stop.

directory -> two engines -> groups, each with a machine -> driver thread, peer port
          -> (joining) -> metadata store -> topology -> catalog -> gateway -> handlers -> edge
"""

from __future__ import annotations

import asyncio
import secrets
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server import __version__
from themis_server.admin.cluster import ClusterOperations
from themis_server.admin.join_tokens import JoinTokens
from themis_server.admin.node_status import MetadataSeen, StatusService
from themis_server.api.edge import Edge
from themis_server.clock import SystemClock
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError, disk_full, not_ready, shutting_down
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.cluster_health import ClusterHealth
from themis_server.gateway.dispatcher import Dispatcher, DispatchLimits
from themis_server.gateway.hedge import Hedge
from themis_server.gateway.metadata_group import MetadataGroup
from themis_server.gateway.node_calls import NodeCalls
from themis_server.gateway.routing import METADATA, Routing
from themis_server.gateway.routing_changes import RoutingChanges
from themis_server.gateway.shards import Shards
from themis_server.ids import raft_id
from themis_server.metadata import topology as topologies
from themis_server.metadata.catalog import Catalog
from themis_server.metadata.embedded import EmbeddedStore
from themis_server.metadata.fencing import Fence
from themis_server.metadata.join import METHOD as JOIN
from themis_server.metadata.join import JoinService
from themis_server.metadata.local_cache import CachingStore
from themis_server.metadata.placer.leaders import Transfer
from themis_server.metadata.store import MetadataStore
from themis_server.metadata.topology import KEY, NodeReport, Topology, TopologyView
from themis_server.metadata.topology import Node as Entry
from themis_server.metadata.topology_manager import load_or_create
from themis_server.node import descriptors
from themis_server.node.attendance import Attendance
from themis_server.node.belonging import Belonging
from themis_server.node.building import build
from themis_server.node.cluster_gauges import ClusterSources
from themis_server.node.external import check_kind, close, external_store, seen_of
from themis_server.node.gauges import Gauges
from themis_server.node.hosting import Groups, Hosting
from themis_server.node.joining import join, receive_metadata
from themis_server.node.knowledge import Knowledge, Part
from themis_server.node.leaders import Leaders
from themis_server.node.observing import DriverObserver
from themis_server.node.peering import Doorman, PeerPort, addresses_of, bind
from themis_server.node.reloading import reload
from themis_server.node.replicating import Replicating
from themis_server.node.serving import Parts, client_tls, serve
from themis_server.node.stores import LocalNotes, open_stores
from themis_server.node.survey import Surveyor
from themis_server.node.tasks import end_all, without_end
from themis_server.node.tidying import tidy
from themis_server.node.upkeep import Upkeep
from themis_server.node.wayback import keep, let_go
from themis_server.node.wellness import Wellness
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import LogHandler, get_logger
from themis_server.observability.looplag import PeriodicTask
from themis_server.observability.monitors import Monitors
from themis_server.replication.driver import Driver
from themis_server.replication.group import Group
from themis_server.replication.log import Log
from themis_server.replication.snapshot.recover import recover
from themis_server.replication.views import GroupStatus
from themis_server.shard import rules, service
from themis_server.shard.indexing import Indexing
from themis_server.shard.local import LocalHost
from themis_server.shard.replica import Replica
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import meta
from themis_server.statemachine.command import UnreadableEntry
from themis_server.storage.directory import DataDirectoryError
from themis_server.storage.engine import EngineError

_HOUSEKEEPING_S: Final = 1.0
_COMMAND_HEAD_BYTES: Final = 1 << 20
"""What a command is larger by than the batch it carries, at most."""
_log = get_logger(__name__)


class Node:
    """A running node. Make it, `start` it, wait, `stop` it; all on one event loop."""

    def __init__(self, config: Config) -> None:
        self.config = config
        self.port = 0
        self._me = raft_id(config.node.id)
        self._clock = SystemClock()
        self._instruments = Instruments(__version__)
        self._monitors = Monitors(self._instruments, self._clock, config.node.data_path / "history")
        self._handed_over = False
        self._why_not_ready: str | None = "the node is starting"
        self._tasks: list[asyncio.Task[None]] = []
        self._edge: Edge | None = None
        self._port: PeerPort | None = None
        self._estranged: str | None = None
        self.dismissed = asyncio.Event()
        """Set when the cluster does not have this node any more: it has to be stopped."""
        self._begun: list[Callable[[], Awaitable[None]]] = []
        """What ends that which runs already, should the start be refused."""
        self._surveyor = Surveyor()

    def watch_log(self, handler: LogHandler) -> None:
        """Show in the metrics how many log lines were lost."""
        self._instruments.watch_log(handler)

    async def start(self) -> None:
        """Recover what is on disk and serve; raises `StartRefusedError` with a message for the operator."""
        client_tls(self.config.http)  # whoever named the wrong files hears of it at once
        listener = bind(self.config.http.host, self.config.http.port)
        try:
            self.port = listener.getsockname()[1]
            self.endpoint = self.config.http.endpoint(self.port)
            try:
                await self._open()
                self._stores.directory.confirm()
                await self._learn()
            except (DataDirectoryError, EngineError, UnreadableEntry) as error:
                raise StartRefusedError(str(error)) from error
            except ThemisServerError as error:
                raise StartRefusedError(f"the node's metadata cannot be used: {error.detail}") from error
            self._edge = self._serve()
            try:
                self._edge.listen(listener, client_tls(self.config.http), connections_max=self._shares.connections)
            except OSError as error:  # somebody who bound the port at the same time was faster
                raise StartRefusedError(f"cannot listen on {self.endpoint}: {error.strerror or error}") from error
        except BaseException:
            listener.close()
            await self._give_up()
            raise
        self._housekeeper = PeriodicTask("housekeeping", _HOUSEKEEPING_S, self._housekeep)
        self._housekeeper.start()
        self._monitors.start()
        self._attendance.start()
        self._why_not_ready = None
        self._instruments.ready.set(1)
        _log.info(
            "node.ready",
            endpoint=self.endpoint,
            peer=self._port.address if self._port else None,
            node=self.config.node.id,
            shards=len(self._replicas.by_shard),
            epoch=self._view.epoch,
            data=str(self.config.node.data_path),
        )

    def reload(self, read: Callable[[], Config]) -> None:
        """Take up what has changed; `read` reads the configuration anew."""
        reload(self.config, read, self._edge, self._port)

    async def _give_up(self) -> None:
        """Stop what runs already: the start was refused."""
        await end_all(self._tasks)
        for end in reversed(self._begun):
            await end()

    async def stop(self) -> None:
        """Give what it leads to others, answer what was accepted, then close everything in the reverse order."""
        assert self._edge is not None
        self._why_not_ready = "stopping"
        self._instruments.ready.set(0)
        _log.info("node.stopping")
        self._view.release()
        await self._knowledge.leave()
        thread = self._replicating.thread
        # While it still serves: a request for a group that has gone elsewhere is forwarded there.
        await asyncio.to_thread(thread.hand_over)
        self._handed_over = True
        await self._end_work(self.config.limits.drain_timeout_s / 2)
        await self._edge.close()
        await end_all(self._tasks)
        await self._knowledge.stop()
        await self._housekeeper.stop()
        await self._monitors.stop()
        if self._port is not None:
            await self._port.close_calls(self.config.peer.call_timeout_s)
        await self._attendance.stop()
        await asyncio.to_thread(thread.stop)
        if self._replicating.snapshots is not None:
            await self._replicating.snapshots.close()
        await self._close_store()
        self._stores.close(self._instruments)
        _log.info("node.stopped")

    # Parts, in the order of starting

    async def _open(self) -> None:
        """Open the databases and begin to replicate what is in them."""
        config = self.config
        files = config.storage.max_open_files
        self._shares = descriptors.divide(descriptors.raise_limit(files), files)
        self._stores = open_stores(config, self._clock, self._instruments, max_open_files=self._shares.files)
        recovered = recover(self._stores.log, self._stores.state)
        if recovered.installed or recovered.removed or recovered.discarded:
            _log.info(
                "snapshots.recovered",
                installed=list(recovered.installed),
                removed=list(recovered.removed),
                discarded=len(recovered.discarded),
            )
        self._fence = Fence(LocalNotes(self._stores.state))
        log = Log(self._stores.log)
        check_kind(config, self._fence.seen, log.groups())
        self._doorman = Doorman(config, self._stores.identity, self._fence.seen)
        keep(self._stores, self._fence.seen)
        if config.peer.enabled:
            self._port = PeerPort(config, self._doorman)
            self._port.calls.start()
            self._port.look_at_certificate(self._clock.unix_ms())
        self._groups = Groups(log, self._stores.state, self._me, config.raft)
        first = self._groups.recovered()
        self._is_new = not first and self._fence.seen is None
        self._external: MetadataStore | None = external_store(config, LocalNotes(self._stores.state))
        if self._is_new and not config.cluster.join:
            first = await self._found()
        self._observer = DriverObserver(self._instruments)
        self._replicating = Replicating(
            config, self._clock, self._stores, log, self._groups, first, self._observer, self._port
        )
        self._replicating.pending.why_refused = self._why_writes_are_refused
        self._replicating.start()
        self._attendance = Attendance(self._replicating.thread)
        self._begun.append(lambda: asyncio.to_thread(self._replicating.thread.stop))
        if self._port is not None:
            self._replicating.thread.on_stop(self._port.close_streams)

    async def _found(self) -> list[Group]:
        """Return the groups of a new cluster; none if there is one in the external store already."""
        identity = self._stores.identity
        if self._external is None:
            return self._groups.founding(range(identity.shards + 1))
        if await self._external.get(KEY) is None:
            return self._groups.founding(range(1, identity.shards + 1))
        return []

    async def _learn(self) -> None:
        """Find out about the cluster: join it if this node is new to it, and follow it from now on."""
        config, clock, thread = self.config, self._clock, self._replicating.thread
        identity, limits = self._stores.identity, config.limits
        self._view = TopologyView(self._fence.seen or self._beginning())
        self._replicas = Replicas()
        host = LocalHost(
            self._replicas,
            self._view,
            clock,
            command_bytes_max=limits.batch_bytes_max + _COMMAND_HEAD_BYTES,
            idempotency_retention_ms=config.idempotency.retention_s * 1000,
        )
        self._news = RoutingChanges()
        self._leaders = Leaders(thread)
        calls = self._port.calls if self._port else None
        # Each part may add an entity to an answer that is as large as it may be, and that has to fit a frame.
        parts_max = max(1, (config.peer.frame_bytes_max - limits.batch_response_bytes_max) // limits.body_bytes_max)
        routing = Routing(
            config.node.id,
            self._view,
            self._replicas,
            host,
            calls,
            leader_of=self._leaders.leader_of,
            is_down=self._is_down,
            is_silent=thread.driver.is_silent,
            is_blind=lambda: self._observer.stalls,
        )
        self._reach = Dispatcher(
            routing,
            self._news,
            clock,
            DispatchLimits(config.cluster.leader_wait_s, limits.request_timeout_s, parts_max),
            Hedge(enabled=config.cluster.hedge_reads),
        )
        self._metadata_group = MetadataGroup(routing, self._reach, patience_s=config.cluster.leader_wait_s)
        self._shards = Shards(routing, self._reach, clock)
        self._store = self._make_store()
        self._node_calls = NodeCalls(calls, clock)
        self._tokens = JoinTokens(self._store, clock)
        self._catalog = Catalog(
            self._catalog_store(),
            auto_create_namespaces=config.catalog.auto_create_namespaces,
            auto_create_collections=config.catalog.auto_create_collections,
        )
        self._wellness = Wellness(config.node.id, self._stores.space, self._observer, thread)
        self._hosting = Hosting(thread, self._groups, config.node.id, self._serve_replicas)
        self._knowledge = Knowledge(
            config,
            clock,
            self._store,
            self._catalog,
            self._view,
            self._fence,
            Part(
                me=self._entry,
                report=self._report,
                leads_metadata=lambda: self._leads(meta.GROUP),
                metadata_led=self._hears_metadata,
                informed=lambda: self._hears_metadata() and not self._doorman.is_behind,
                transfer=self._transfer,
                follow=self._follow,
                ask=self._node_calls.read,
                dial=self._dial,
                find=lambda node_id, peer: self._port.find(node_id, peer, thread) if self._port else None,
            ),
        )
        counters = () if self._port is None else (self._port.counters, self._port.stream_counters)
        self._belonging = Belonging(config.node.id, self._view, self._knowledge.keeper, counters, clock)
        self._status = StatusService(
            config.node.id,
            self._me,
            epoch=lambda: self._view.epoch,
            groups=self._group_statuses,
            view=lambda group: thread.views.get(group),
            transfer=self._transfer_here,
            disk_free_bytes=lambda: self._stores.space.free_bytes,
            clock=clock,
            metadata_seen=lambda: seen_of(self._external, self._remembering) if self._external else MetadataSeen(),
        )
        self._serve_replicas()
        if self._port is not None:
            self._port.heard, self._port.lost = self._node_calls.mark_reachable, self._node_calls.mark_unreachable
            joining = JoinService(
                self._knowledge.keeper, config.node.cluster, __version__, config.metadata.store, self._tokens.check
            )
            self._port.handlers |= {**service.handlers(host), **self._knowledge.handlers, JOIN: joining.handle}
            if self._replicating.snapshots is not None:
                self._port.handlers |= self._replicating.snapshots.handlers()
                self._replicating.address = lambda node: addresses_of(self._view.current).get(node)
            await self._port.open(thread)
            if self._is_new and config.cluster.join:
                await self._join()
            else:
                self._port.take(self._view.current, thread)
                if self._fence.seen is not None:
                    await self._receive_metadata()  # it was stopped after it had been admitted
        self._begin("leaders", self._leaders.follow(self._news.announce))
        topology = await load_or_create(
            self._store,
            self._entry(),
            identity.shards,
            identity.virtual_nodes,
            replicas=config.shards.replicas,
            cluster=secrets.token_hex(8),
            embedded=self._external is None,
            fence=self._fence,
        )
        self._view.update(topology)
        if (why := self._belonging.dismissed()) is not None:
            raise StartRefusedError(why)
        await self._follow(topology)
        await rules.begin(self._replicas.by_group.values(), self._view)
        self._begun.append(self._knowledge.stop)
        await self._knowledge.start()
        self._standing = ClusterHealth(
            config.node.id, self._view, self._leaders.leader, lambda: self._knowledge.nodes.reports, self._report
        )

    def _beginning(self) -> Topology:
        """Return what the topology of a cluster of this node alone would be: what it goes by until it knows better."""
        identity = self._stores.identity
        alone = topologies.initial(
            self._entry(),
            identity.shards,
            identity.virtual_nodes,
            replicas=self.config.shards.replicas,
            embedded=self._external is None,
        )
        return msgspec.structs.replace(alone, epoch=0)

    def _make_store(self) -> MetadataStore:
        if self._external is not None:
            return self._external
        store = EmbeddedStore(self._stores.state, self._metadata_group.change, self._metadata_group.linearize)
        self._replicating.tell(store)
        return store

    def _catalog_store(self) -> MetadataStore:
        if self._external is None:
            return self._store
        self._remembering = CachingStore(self._store, LocalNotes(self._stores.state), "/catalog/")
        return self._remembering

    async def _close_store(self) -> None:
        if self._external is not None:
            self._remembering.flush()
            await close(self._external)

    async def _join(self) -> None:
        """Be admitted, and wait for the metadata to arrive."""
        assert self._port is not None
        answer = await join(self.config, self._port.calls, self._entry())
        topology = self._fence.admit(answer.topology)
        assert topology is not None, "a new fence admits anything"
        self._view.update(topology)
        await self._follow(topology)
        await self._receive_metadata()

    async def _receive_metadata(self) -> None:
        """Wait until the metadata has arrived here, if it is kept in the cluster and was never here before."""
        if self._external is not None or self._metadata_at() > 1:
            return
        await self._follow(self._view.current)
        await receive_metadata(
            lambda: self._metadata_at() > 1, self._belonging.dismissed, self._knowledge.find_back, self._entry().peer
        )

    def _metadata_at(self) -> int:
        view = self._replicating.thread.views.get(meta.GROUP)
        return 0 if view is None else view.applied

    def _serve(self) -> Edge:
        freshness = CatalogSync(
            self._catalog,
            (lambda: self._metadata_group.is_alone) if self._external is None else (lambda: False),
            self._clock,
        )
        serving = serve(
            Parts(
                config=self.config,
                clock=self._clock,
                topology=self._view,
                shards=self._shards,
                catalog=self._catalog,
                freshness=freshness,
                store=self._store,
                keeper=self._knowledge.keeper,
                standing=self._standing,
                status=self._status,
                groups=self._group_statuses,
                node_calls=self._node_calls,
                tokens=self._tokens,
                coordinator=lambda: self._knowledge.coordinator_id,
                metadata=self._knowledge.state,
                why_not_ready=lambda: self._why_not_ready or self._estranged,
                instruments=self._instruments,
                monitors=self._monitors,
                state=self._stores.state,
                cache=self._stores.cache,
            )
        )
        self._operations: ClusterOperations = serving.operations
        self._end_work = serving.end_work
        if self._port is not None:
            self._port.handlers |= serving.methods
        self._gauges = self._make_gauges()
        self._begin("catalog-tidy", tidy(serving.changes, lambda: self._knowledge.coordinates))
        self._begin("lag-watch", self._surveyor.watch(self._replicating.thread))
        upkeep = Upkeep(self._replicas, self._view, self._catalog, self._clock, self._stores.state, self.config.storage)
        works = upkeep.tasks() | {"import-sweep": serving.imports.sweep}
        indexing = Indexing(self._replicas, self._catalog, self._groups.step_sizes)
        works["indexing"] = partial(build, indexing, self._clock)
        for name, work in works.items():
            self._begin(name, without_end(name, work))
        return serving.edge

    def _make_gauges(self) -> Gauges:
        thread = self._replicating.thread
        return Gauges(
            self._instruments,
            self._observer,
            self._stores,
            self._replicating,
            ClusterSources(
                me=self._me,
                topology=lambda: self._view.current,
                views=lambda: thread.views,
                survey=lambda: self._surveyor.last,
                raft=lambda: thread.driver.counters,
                reach=self._reach,
                port=self._port,
                snapshots=self._replicating.snapshots,
                health=lambda node_id: self._knowledge.nodes.health(node_id),
                degraded=lambda: self._report().health == "degraded",
                coordinates=lambda: self._knowledge.coordinates,
                refused=lambda: self._fence.rejection,
                clock=self._clock,
            ),
        )

    # What the parts ask and tell

    def _entry(self) -> Entry:
        """Return what the topology shall say of this node."""
        node = self.config.node
        return Entry(
            node_id=node.id,
            raft_id=self._me,
            endpoint=self.endpoint,
            datacenter=node.datacenter,
            rack=node.rack,
            state="up",
            version=__version__,
            peer=self._port.address if self._port else "",
            instance=self._stores.identity.instance,
            kind=node.kind,
        )

    def _report(self) -> NodeReport:
        """Return what this node has to say of itself now."""
        reasons = self._wellness.complaints()
        if self._knowledge.keeper.fence.rejection:
            reasons.append(self._knowledge.keeper.fence.rejection)
        led = [view for view in list(self._replicating.thread.views.values()) if view.is_leader]
        return NodeReport(
            node_id=self.config.node.id,
            instance=self._stores.identity.instance,
            health="degraded" if reasons else "healthy",
            reasons=tuple(reasons),
            led=tuple(sorted(view.group for view in led)),
            unsettled=tuple(sorted(view.group for view in led if not view.settled)),
            lagging=self._surveyor.last.lagging,
            disk_free_bytes=self._stores.space.free_bytes,
            version=__version__,
            epoch=self._hosting.witnessed(view.group for view in led),
            full=self._wellness.full,
            in_force={view.group: members for view in led if (members := view.interim_members) is not None},
        )

    async def _follow(self, topology: Topology) -> None:
        """Bring replicas, peers and routes in line with a topology."""
        self._dial(topology)
        self._news.announce()
        await self._hosting.follow(topology, self._knowledge.nodes.reports)

    def _dial(self, topology: Topology) -> None:
        """Speak to the nodes of a topology from now on, unless this node was told of a newer one."""
        if self._doorman.is_past(topology):
            return
        self._doorman.topology = topology
        if self._port is not None:
            self._port.take(topology, self._replicating.thread)

    def _serve_replicas(self) -> None:
        """Serve the replicas that are here, and no others."""
        views, pending = self._replicating.thread.views, self._replicating.pending
        for group in frozenset(self._replicas.by_group) - frozenset(views):
            self._replicas.remove(group)
        for group in sorted(frozenset(views) - frozenset(self._replicas.by_group)):
            name = METADATA if group == meta.GROUP else topologies.shard_id(group)
            self._replicas.add(
                Replica(
                    name,
                    group,
                    self._stores.cache,
                    pending,
                    views[group],
                    self._clock,
                    self._me,
                    lambda: self._view.table_epoch,
                )
            )

    def _is_down(self, node_id: str) -> bool:
        return self._knowledge.nodes.health(node_id) == "down"

    def _hears_metadata(self) -> bool:
        return self._leaders.leader(meta.GROUP) is not None

    def _leads(self, group: int) -> bool:
        view = self._replicating.thread.views.get(group)
        return view is not None and view.is_leader

    async def _group_statuses(self) -> Sequence[GroupStatus]:
        return await asyncio.wrap_future(self._replicating.thread.inspect(Driver.status))

    async def _transfer_here(self, group: int, to: int) -> None:
        await asyncio.wrap_future(self._replicating.thread.call(lambda driver: driver.transfer_leader(group, to)))

    async def _transfer(self, transfer: Transfer) -> None:
        await self._operations.transfer_leader(topologies.shard_id(transfer.group), transfer.target)

    def _why_writes_are_refused(self) -> ThemisServerError | None:
        space = self._stores.space
        if self._wellness.full:
            return disk_full(space.free_bytes, space.reserve_bytes)
        if self._estranged is not None:
            return not_ready(self._estranged)
        return shutting_down() if self._handed_over and (self._edge is None or not self._edge.in_flight) else None

    def _housekeep(self) -> None:
        self._gauges.take()
        if not self._handed_over:
            self._wellness.look(self._knowledge.nodes.reports.values())
        if self._stores.space.is_low():
            let_go(self._stores.directory.path)
        if self._port is not None:
            self._port.look_at_certificate(self._clock.unix_ms())
        why = self._belonging.dismissed()
        if why is not None and not self.dismissed.is_set():
            _log.error("node.dismissed", why=why)
            self._why_not_ready = why
            self.dismissed.set()
        self._estranged = self._belonging.estranged()
        self._instruments.ready.set(0 if self._why_not_ready or self._estranged else 1)

    def _begin(self, name: str, work: object) -> None:
        self._tasks.append(asyncio.create_task(work, name=name))  # type: ignore[arg-type]
