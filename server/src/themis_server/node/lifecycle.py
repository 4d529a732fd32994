"""The `Node` class: starts a node's components in dependency order and stops them in reverse.

directory -> two engines -> groups with their state machines -> driver thread, peer port
          -> (join) -> metadata store -> topology -> catalog -> gateway -> handlers -> HTTP server
"""

from __future__ import annotations

import asyncio
import secrets
import socket
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Final

from themis_server import __version__
from themis_server.admin.cluster import ClusterOperations
from themis_server.admin.join_tokens import JoinTokens
from themis_server.admission.probes import LoopProbe
from themis_server.api.edge import Edge
from themis_server.clock import SystemClock
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError, disk_full, not_ready, shutting_down
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.metadata_group import MetadataGroup
from themis_server.gateway.routing.changes import RoutingChanges
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.dispatcher import Dispatcher
from themis_server.gateway.routing.hedge import Hedge
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.routing.replica_selection import Routing
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.placer.leaders import Transfer
from themis_server.metadata.stores.embedded import EmbeddedStore
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.fencing import Fence
from themis_server.metadata.topology.manager import load_or_create
from themis_server.metadata.topology.model import CurrentTopology, NodeReport, Topology
from themis_server.metadata.topology.model import Node as Entry
from themis_server.node.background.catalog_cleanup import clean_catalog
from themis_server.node.background.clock_keeper import ClockKeeper
from themis_server.node.background.maintenance import ShardMaintenance
from themis_server.node.membership import upgrade_gate
from themis_server.node.membership.enrollment import Enrollment
from themis_server.node.membership.join import build_join_service, receive_metadata
from themis_server.node.membership.peer_port import AddressBook, PeerAuthorizer, PeerPort, bind
from themis_server.node.membership.refusals import update_refusal
from themis_server.node.membership.removal import MembershipMonitor
from themis_server.node.membership.topology_entry import placeholder_topology, topology_entry
from themis_server.node.metadata.external_store import (
    EtcdService,
    check_store_kind,
    initial_groups,
    open_external_store,
)
from themis_server.node.metadata.service import MetadataService, NodeCallbacks
from themis_server.node.monitors.cluster_gauges import ClusterSources
from themis_server.node.monitors.gauges import Gauges
from themis_server.node.monitors.health import HealthMonitor
from themis_server.node.monitors.history_file import HistoryFile
from themis_server.node.monitors.reporter import NodeReporter
from themis_server.node.monitors.watchdog import EventLoopWatchdog
from themis_server.node.reload import reload_config
from themis_server.node.replicas.driver_observer import DriverObserver
from themis_server.node.replicas.group_stats import GroupStatsCollector
from themis_server.node.replicas.leaders import LeaderTracker
from themis_server.node.replicas.local_host import local_host
from themis_server.node.replicas.manager import GroupFactory, ReplicaManager
from themis_server.node.replicas.repair import RepairComponents
from themis_server.node.replicas.replication import ReplicationService
from themis_server.node.replicas.request_limits import dispatch_limits
from themis_server.node.standby.promotion_restart import finish_promotion
from themis_server.node.startup.admin_reset import AdminReset
from themis_server.node.startup.first_start import FirstStart, renew_certificate
from themis_server.node.startup.preflight import check_start
from themis_server.node.storage import descriptors
from themis_server.node.storage.rollback_checkpoint import checkpoint_before_upgrade, remove_checkpoints
from themis_server.node.storage.stores import open_stores
from themis_server.node.tasks import cancel_all, run_forever
from themis_server.node.wiring.components import Components
from themis_server.node.wiring.services import build_services, client_tls
from themis_server.node.wiring.site import SiteComponents
from themis_server.node.wiring.storage_jobs import storage_jobs
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import LogHandler, get_logger
from themis_server.observability.looplag import PeriodicTask
from themis_server.observability.monitors import Monitors
from themis_server.portability import machine_memory_bytes
from themis_server.replication.log import Log
from themis_server.security.default_tls import with_defaults
from themis_server.shard import service
from themis_server.shard.background import rules
from themis_server.shard.replicas import Replicas
from themis_server.statemachine import meta
from themis_server.statemachine.commands.command import UnreadableEntry
from themis_server.storage.directory import DataDirectoryError
from themis_server.storage.errors import EngineError

_HOUSEKEEPING_S: Final = 1.0
_POSTGRES_SHARE: Final = 4
"""The PostgreSQL port gets one in so many of the connections that the descriptors allow."""
_log = get_logger(__name__)


class Node:
    """A running node. Create, `start` and `stop` it on one event loop."""

    def __init__(self, config: Config) -> None:
        self.config = config
        self._bound_host, self.port = "", 0
        self._clock = SystemClock()
        self._instruments = Instruments(__version__)
        self._monitors = Monitors(self._instruments, self._clock)
        self._handed_over = False
        self._why_not_ready: str | None = "the node is starting"
        self._tasks: list[asyncio.Task[None]] = []
        self._edge: Edge | None = None
        self._port: PeerPort | None = None
        self._enrollment: Enrollment | None = None
        self._etcd: EtcdService | None = None
        self._split_brain: str | None = None
        self.removed = asyncio.Event()
        """Set when this node was removed from the cluster and must be stopped."""
        self._cleanups: list[Callable[[], Awaitable[None]]] = []
        """Stops the components already started if startup fails."""
        self._group_stats = GroupStatsCollector()

    def watch_log(self, handler: LogHandler) -> None:
        """Export the number of dropped log lines as a metric."""
        self._instruments.watch_log(handler)

    async def start(self) -> None:
        """Recover what is on disk and serve; raises `StartRefusedError` with a message for the operator."""
        client_tls(self.config.http)  # fail early on unusable TLS files
        await finish_promotion(self.config)
        listener = bind(self.config.http.host, self.config.http.port)
        postgres = None
        try:
            if self.config.postgres.port:
                postgres = bind(self.config.http.host, self.config.postgres.port, "--set postgres.port=")
            self._bound_host, self.port = listener.getsockname()[:2]
            self.config = with_defaults(self.config, self._bound_host, self.port)
            self.endpoint = self.config.http.endpoint(self.port)
            try:
                await self._open()
                self._stores.directory.confirm()
                await self._enter_cluster(listener)
            except (DataDirectoryError, EngineError, UnreadableEntry) as error:
                raise StartRefusedError(str(error)) from error
            except ThemisServerError as error:
                raise StartRefusedError(f"the node's metadata cannot be used: {error.detail}") from error
            self._split_brain = await self._membership.await_former_peers()
            await self.site.guard.check()
            self._edge = self._serve()
            self.site.guard.on_checked = self._update_refusal
            self._update_refusal()
            await self._first_start.secure(self._catalog, self._admin, is_alone=len(self._view.current.nodes) == 1)
            self._spawn("admin-reset", run_forever("admin-reset", self._admin.run))
            await self._wait_for_scopes()
            tls = client_tls(self.config.http, self._stores.keys)
            try:
                shared = 0 if postgres is None else self._budget.connections // _POSTGRES_SHARE
                self._edge.listen(listener, tls, connections_max=self._budget.connections - shared)
                if postgres is not None:
                    self._postgres.listen(postgres, connections_max=shared)
            except OSError as error:  # another process bound the port concurrently
                raise StartRefusedError(f"cannot listen on {self.endpoint}: {error.strerror or error}") from error
        except BaseException:
            listener.close()
            if postgres is not None:
                postgres.close()
            await self._abort_start()
            raise
        finally:
            if self._enrollment is not None:
                self._enrollment.release_port()
        self._housekeeper = PeriodicTask("housekeeping", _HOUSEKEEPING_S, self._housekeep)
        self._housekeeper.start()
        self._monitors.start(HistoryFile(self._stores.directory.path, self._stores.keys))
        self._watchdog.start()
        self._why_not_ready = None
        self._instruments.ready.set(0 if self._unready() else 1)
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
        """Reload the configuration, which `read` returns, and apply what can change at run time."""
        edge, keys = self._edge, None if self._edge is None else self._stores.keys
        reload_config(self.config, lambda: with_defaults(read(), self._bound_host, self.port), edge, self._port, keys)

    async def _abort_start(self) -> None:
        """Stop the components already started, after a failed startup."""
        await cancel_all(self._tasks)
        for end in reversed(self._cleanups):
            await end()

    async def stop(self) -> None:
        """Hand over leaderships, finish the accepted requests, then close everything in reverse order."""
        assert self._edge is not None
        self._why_not_ready = "stopping"
        self._instruments.ready.set(0)
        _log.info("node.stopping")
        await self._detached_queries.close()  # while their outcomes can still be written
        await self._registry.flush_briefly()
        self._view.release()
        await self._metadata.leave()
        thread = self._replication.thread
        # Hand over while still serving, so that requests are forwarded to the new leaders.
        await asyncio.to_thread(thread.hand_over)
        self._handed_over = True
        await self._end_work(self.config.limits.drain_timeout_s / 2)
        await self._postgres.close()
        await self._edge.close()
        await cancel_all(self._tasks)
        await self._registry.stop()
        await self._metadata.stop()
        await self._housekeeper.stop()
        await self._monitors.stop()
        if self._port is not None:
            await self._port.close_calls(self.config.peer.call_timeout_s)
        await self._replication.ingestion.close()
        await self._watchdog.stop()
        await asyncio.to_thread(thread.stop)
        if self._replication.snapshots is not None:
            await self._replication.snapshots.close()
        if self._etcd is not None:
            await self._etcd.close()
        self._stores.close(self._instruments)
        _log.info("node.stopped")

    # Startup steps, in order

    async def _open(self) -> None:
        """Open the databases and start replicating their groups."""
        config = self.config
        files, budget_bytes = config.storage.max_open_files, config.memory.budget_on(machine_memory_bytes())
        limit = descriptors.raise_limit(files)
        self._budget = descriptors.divide(limit, files or descriptors.default_files(limit, budget_bytes))
        self._stores = open_stores(
            config,
            self._clock,
            self._instruments,
            max_open_files=self._budget.files,
            check=check_start,
            can_repair=True,
        )
        self._me = self._stores.identity.raft_id
        self._stores.recover_snapshots()
        self._fence = Fence(self._stores.local)
        log = Log(self._stores.log)
        check_store_kind(config, self._fence.seen, log.groups())
        self._authorizer = PeerAuthorizer(config, self._stores.identity, self._fence.seen)
        if upgrade_gate.may_finalize(config, self._fence.seen):  # otherwise the node can go back with its data
            checkpoint_before_upgrade(self._stores, self._fence.seen)
        if config.peer.enabled:
            self._port = PeerPort(config, self._authorizer)
            self._port.calls.start()
            self._port.check_certificate(self._clock.unix_ms())
        self._groups = GroupFactory(log, self._stores.state, self._me, config.raft)
        first = self._groups.recover_all(can_repair=True, is_state_lost=self._stores.state.is_lost)
        for group in first if self._stores.began_short else ():
            group.give_up_history()
        self._is_new = not first and self._fence.seen is None
        local = self._stores.local
        self._external = open_external_store(config, local)
        self._first_start = FirstStart(config, local, self._stores.keys, is_new=self._is_new)
        if self._is_new and not config.cluster.contacts:
            first = self._groups.bootstrap(await initial_groups(self._external, self._stores.identity.shards))
        self._observer = DriverObserver(self._instruments)
        self._replicas = Replicas(on_lag=self._instruments.read_path.replica_lag_seconds.observe)
        self._replication = ReplicationService(
            config, self._clock, self._stores, log, self._groups, first, self._observer, self._port, self._replicas
        )
        self._replication.pending.write_rejection = self._write_rejection
        self._replication.start()
        self._watchdog = EventLoopWatchdog(self._replication.thread)
        self._cleanups.append(lambda: asyncio.to_thread(self._replication.thread.stop))
        self._cleanups.append(self._replication.ingestion.close)
        if self._port is not None:
            self._replication.thread.on_stop(self._port.close_streams)

    async def _enter_cluster(self, listener: socket.socket) -> None:
        """Create the cluster components, join the cluster if this node is new, and start following the metadata."""
        config, clock, thread = self.config, self._clock, self._replication.thread
        stores, identity, metrics = self._stores, self._stores.identity, self._instruments
        self._view = CurrentTopology(
            self._fence.seen or placeholder_topology(config, self._entry(), identity, embedded=self._external is None)
        )
        host = local_host(config, clock, self._view, self._replicas, stores.state, self._replication.pending, metrics)
        if self._replication.snapshots is not None:
            self._replication.snapshots.admission = host.admission
        self._news = RoutingChanges()
        self._leaders = LeaderTracker(thread)
        calls = self._port.calls if self._port else None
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
            reports=lambda: self._metadata.nodes.reports.values(),
        )
        hedge = Hedge(enabled=config.cluster.hedge_reads)
        self._reach = Dispatcher(routing, self._news, clock, dispatch_limits(config), hedge)
        self._metadata_group = MetadataGroup(routing, self._reach, patience_s=config.cluster.leader_wait_s)
        self._shards = Shards(routing, self._reach, clock)
        self._node_calls = NodeCalls(calls, clock)
        self._store = self._make_store()
        self._tokens = JoinTokens(self._store, clock)
        self._catalog = Catalog(
            self._store if self._etcd is None else self._etcd.catalog_store,
            auto_create_namespaces=config.catalog.auto_create_namespaces,
            auto_create_collections=config.catalog.auto_create_collections,
        )
        self._repair = RepairComponents(config, clock, metrics, stores, self._replication, routing, self._node_calls)
        self._health = HealthMonitor(
            config.node.id, self._stores.space, self._observer, thread, self._repair.service.problem
        )
        self._replica_manager = ReplicaManager(thread, self._groups, config.node.id, self._replication.serve_replicas)
        self._reporter = NodeReporter(
            config, stores, self._replication, self._replica_manager, self._health, self._group_stats, self._repair
        )
        self._metadata = MetadataService(
            config,
            clock,
            self._store,
            self._catalog,
            self._view,
            self._fence,
            NodeCallbacks(
                me=self._entry,
                report=self._report,
                leads_metadata=lambda: self._replication.leads(meta.GROUP),
                metadata_has_leader=self._has_metadata_leader,
                is_current=lambda: self._has_metadata_leader() and not self._authorizer.is_behind,
                transfer=self._transfer,
                reconcile=self._reconcile,
                call=self._node_calls.read,
                dial=self._dial,
                redial=lambda node_id, peer: self._port.redial(node_id, peer, thread) if self._port else None,
            ),
        )
        counters = () if self._port is None else (self._port.counters, self._port.stream_counters)
        self._membership = MembershipMonitor(
            config.node.id,
            self._view,
            self._metadata.topology_manager,
            counters,
            clock,
            local=self._stores.local,
            is_empty=lambda: not self._catalog.by_id,
        )
        self._status = self._reporter.status_service(self._view, clock, self._etcd)
        self.site = SiteComponents(
            stores,
            self._replication,
            self._view,
            self._catalog,
            self._metadata_group,
            self._store,
            self._replicas,
            self._node_calls,
            clock,
            metrics,
        )
        self._shards.standby = self.site.standby
        self._status.standby, self._status.refusal = self.site.meter.lag, self.site.guard.refusal
        self._replication.serve_replicas()
        self._replication.topology = lambda: self._view.current
        if self._port is not None:
            self._port.on_connected, self._port.on_disconnected = (
                self._node_calls.mark_reachable,
                self._node_calls.mark_unreachable,
            )
            seed = build_join_service(
                config, self._metadata.topology_manager, self._view, self._store, self._node_calls, self._tokens
            )
            self._enrollment = Enrollment(
                config, self._port.calls, self._authorizer, seed, self._external, self._unready, is_new=self._is_new
            )
            self._port.handlers |= {**service.handlers(host), **self._metadata.handlers, **self._enrollment.handlers}
            self._port.handlers |= self.site.handlers
            if self._replication.snapshots is not None:
                self._port.handlers |= self._replication.snapshots.handlers()
                self._port.handlers |= {**self._repair.handlers, **self._replication.ingestion.handlers()}
                self._replication.address = AddressBook(self._view).get
            await self._port.open(thread)
            if self._is_new and config.cluster.contacts:
                await self._enroll(self._enrollment, listener)
            else:
                self._port.apply_topology(self._view.current, thread)
                if self._fence.seen is not None and meta.GROUP not in thread.driver.quarantined:
                    await self._receive_metadata()  # it may have stopped just after being admitted
        for name, work in self._repair.tasks.items():
            self._spawn(name, run_forever(name, work))
        await self._repair.await_metadata()
        self._spawn("leaders", self._leaders.follow(self._news.announce))
        if self._etcd is not None:
            await self._etcd.check_peers()
        topology = await load_or_create(
            self._store,
            self._entry(),
            identity.shards,
            identity.virtual_nodes,
            replicas=config.shards.replicas,
            cluster=secrets.token_hex(8),
            embedded=self._external is None,
            fence=self._fence,
            may_finalize=upgrade_gate.may_finalize(config, self._fence.seen),
        )
        self._view.update(topology)
        if (why := self._membership.removal_reason()) is not None:
            raise StartRefusedError(why)
        await self._reconcile(topology)
        await rules.activate(self._replicas.by_group.values(), self._view)
        self._cleanups.append(self._metadata.stop)
        await self._metadata.start()
        self._cluster_health = ClusterHealth(
            config.node.id, self._view, self._leaders.leader, lambda: self._metadata.nodes.reports, self._report
        )

    def _make_store(self) -> MetadataStore:
        if self._external is not None:
            me, local = self.config.node.id, self._stores.local
            self._etcd = EtcdService(me, self._external, local, self._view, self._node_calls)
            return self._external
        store = EmbeddedStore(self._stores.state, self._metadata_group.change, self._metadata_group.linearize)
        self._replication.set_metadata_listener(store)
        return store

    async def _enroll(self, enrollment: Enrollment, listener: socket.socket) -> None:
        """Join the cluster and wait for the metadata, or found the cluster when told to."""
        response = await enrollment.enroll(self._entry(), listener, client_tls(self.config.http, self._stores.keys))
        if response is None:
            await self._replica_manager.found(await initial_groups(self._external, self._stores.identity.shards))
            return
        topology = self._fence.admit(response.topology)
        assert topology is not None, "a new fence admits anything"
        self._view.update(topology)
        await self._reconcile(topology)
        await self._receive_metadata()

    async def _receive_metadata(self) -> None:
        """Wait for the embedded metadata if this node has never received it."""
        if self._external is not None or self._replication.metadata_index() > 1:
            return
        await self._reconcile(self._view.current)
        await receive_metadata(
            lambda: self._replication.metadata_index() > 1,
            self._membership.removal_reason,
            self._metadata.rediscover,
            self._entry().peer,
        )

    def _serve(self) -> Edge:
        catalog_sync = CatalogSync(
            self._catalog, lambda: self._external is None and self._metadata_group.is_alone, self._clock
        )
        versions = [one.view.version for one in self._replicas.by_shard.values()]
        keeper = ClockKeeper(
            self.config.node.id, self._clock, self._stores.local, versions, self._view, self._node_calls
        )
        services = build_services(
            Components(
                config=self.config,
                clock=self._clock,
                retention_clock=keeper.retention_clock,
                topology=self._view,
                shards=self._shards,
                catalog=self._catalog,
                catalog_sync=catalog_sync,
                metadata_store=self._store,
                local_cache=self._stores.local,
                topology_manager=self._metadata.topology_manager,
                cluster_health=self._cluster_health,
                status_service=self._status,
                group_statuses=self._replication.group_statuses,
                node_calls=self._node_calls,
                join_tokens=self._tokens,
                controller_id=lambda: self._metadata.controller_id,
                metadata_state=self._metadata.state,
                why_not_ready=lambda: self._unready() or self._repair.why_not_ready(),
                why_not_caught_up=self._metadata.catch_up(self._replication.thread).problem,
                instruments=self._instruments,
                monitors=self._monitors,
                state_database=self._stores.state,
                disk_space=self._stores.space,
                keyring=self._stores.keyring,
                databases={"raft": self._stores.log, "data": self._stores.state},
                bulk_pool=self._stores.bulk,
                entity_cache=self._stores.cache,
                take_view=self._stores.state.snapshot,
                write_hold=self._replication.pending.hold,
                raft_probe=LoopProbe(self._replication.thread.loop, lambda: self._groups.writes),
                step_sizes=self._groups.step_sizes,
                ingestion=self._replication.ingestion,
            )
        )
        self._operations: ClusterOperations = services.operations
        self._end_work, self._wait_for_scopes = services.stop_work, services.wait_for_scopes
        self._detached_queries = services.detached_queries
        self._registry, self._postgres = services.registry, services.postgres
        self._repair.jobs.attach(services.registry)
        self._cleanups.append(self._registry.stop)
        self._admin = AdminReset(self.config.node.data_path, self._stores.keys, services.access.users, self._catalog)
        if self._port is not None:
            self._port.handlers |= {**services.methods, **keeper.handlers()}
            self._port.has_all_handlers = True
        self._gauges = self._make_gauges()
        self._spawn("catalog-tidy", clean_catalog(services.changes, lambda: self._metadata.is_controller))
        self._spawn("lag-watch", self._group_stats.watch(self._replication.thread))
        state, storage = self._stores.state, self.config.storage
        maintenance = ShardMaintenance(
            self._replicas, self._view, self._catalog, keeper.retention_clock, state, storage, services.expiry.delete
        )
        local_jobs = storage_jobs(self._stores, self._catalog, storage, self._clock, self._replication.thread, services)
        jobs = {**upgrade_gate.gated(self._view, maintenance.tasks()), **local_jobs, **services.jobs}
        jobs |= self.site.tasks
        jobs["retention-clock"] = keeper.run
        jobs["certificate-renewal"] = partial(renew_certificate, self.config, self._stores.keys, services.edge)
        if self._etcd is not None:
            jobs |= self._etcd.tasks(lambda: self._metadata.is_controller)
        for name, work in jobs.items():
            self._spawn(name, run_forever(name, work))
        return services.edge

    def _make_gauges(self) -> Gauges:
        thread = self._replication.thread
        return Gauges(
            self._instruments,
            self._observer,
            self._stores,
            self._replication,
            ClusterSources(
                me=self._me,
                topology=lambda: self._view.current,
                views=lambda: thread.views,
                group_stats=lambda: self._group_stats.last,
                raft=lambda: thread.driver.counters,
                requests=self._reach,
                port=self._port,
                snapshots=self._replication.snapshots,
                health=lambda node_id: self._metadata.nodes.health(node_id),
                degraded=lambda: self._report().health == "degraded",
                is_controller=lambda: self._metadata.is_controller,
                metadata_rejection=self._metadata_rejection,
                clock=self._clock,
            ),
            self._shards.coalescer,
        )

    # Callbacks for the components

    def _entry(self) -> Entry:
        """Return this node's desired topology entry."""
        peer, instance = self._port.address if self._port else "", self._stores.identity.instance
        return topology_entry(self.config, self._me, endpoint=self.endpoint, peer=peer, instance=instance)

    def _unready(self) -> str | None:
        why = self._why_not_ready or self._split_brain or upgrade_gate.reason(self._view.current)
        return why or (None if (refusal := self.site.guard.refusal()) is None else refusal.detail)

    def _update_refusal(self) -> None:
        assert self._edge is not None
        update_refusal(self._edge, self._view.current, self._split_brain, self.site.guard.refusal())

    def _report(self) -> NodeReport:
        """Return this node's current report."""
        return self._reporter.report(self._metadata_rejection())

    def _metadata_rejection(self) -> str:
        return self._fence.rejection or ("" if self._external is None else self._external.rejection)

    async def _reconcile(self, topology: Topology) -> None:
        """Apply a topology to replicas, peers and routes."""
        self._dial(topology)
        self._news.announce()
        await self._replica_manager.reconcile(topology, self._metadata.nodes.reports)

    def _dial(self, topology: Topology) -> None:
        """Register the nodes of a topology as peers, unless a newer topology is already known."""
        if self._authorizer.is_outdated(topology):
            return
        self._authorizer.topology = topology
        if self._port is not None:
            self._port.apply_topology(topology, self._replication.thread)

    def _is_down(self, node_id: str) -> bool:
        return self._metadata.nodes.health(node_id) == "down"

    def _has_metadata_leader(self) -> bool:
        return self._leaders.leader(meta.GROUP) is not None

    async def _transfer(self, transfer: Transfer) -> None:
        await self._operations.transfer_leader(topologies.shard_id(transfer.group), transfer.target)

    def _write_rejection(self) -> ThemisServerError | None:
        space = self._stores.space
        if self._health.full:
            return disk_full(space.free_bytes, space.reserve_bytes)
        if self._split_brain is not None:
            return not_ready(self._split_brain)
        return shutting_down() if self._handed_over and (self._edge is None or not self._edge.in_flight) else None

    def _housekeep(self) -> None:
        self._gauges.update()
        self._replication.update_room(self._view.current, self._metadata.nodes.reports)
        if not self._handed_over:
            self._health.check(self._metadata.nodes.reports.values())
        if self._stores.space.is_low():
            remove_checkpoints(self._stores.directory.path)
        if self._port is not None:
            self._port.check_certificate(self._clock.unix_ms())
        why = self._membership.removal_reason()
        if why is not None and not self.removed.is_set():
            _log.error("node.dismissed", why=why)
            self._why_not_ready = why
            self.removed.set()
        self._split_brain = self._membership.split_brain_reason()
        self._update_refusal()
        self._instruments.ready.set(0 if self._unready() or self._repair.why_not_ready() else 1)

    def _spawn(self, name: str, work: object) -> None:
        self._tasks.append(asyncio.create_task(work, name=name))  # type: ignore[arg-type]
