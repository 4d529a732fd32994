"""Builds the components that add, remove, rebalance and verify shards."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import NamedTuple

from themis_server.admin.rebalance.automatic import AutomaticRebalancer
from themis_server.admin.rebalance.monitor import RebalanceMonitor
from themis_server.admin.rebalance.operations import RebalanceOperations
from themis_server.admin.rebalance.records import RebalanceRecords
from themis_server.admin.rebalance.resumer import RebalanceResumer
from themis_server.admin.rebalance.status import ProgressReader
from themis_server.api.handlers.rebalance import RebalanceHandlers
from themis_server.gateway.facade import Gateway
from themis_server.maintenance.moves.salvage import salvage
from themis_server.maintenance.moves.service import MoveService
from themis_server.maintenance.moves.workers import MoveWorkers
from themis_server.maintenance.node_usage import Disk, NodeUsage
from themis_server.maintenance.point_usage import PointUsage
from themis_server.maintenance.shard_reaper import ShardReaper
from themis_server.maintenance.shard_usage import UsageMeter
from themis_server.maintenance.verify.replicas import ReplicaScans
from themis_server.maintenance.verify.verifier import ShardVerifier
from themis_server.metadata.rebalance.policy import Settings
from themis_server.node.monitors.shard_sizes import ShardSizes
from themis_server.node.wiring.components import Components
from themis_server.peer import Handler


class Resharding(NamedTuple):
    """The HTTP handlers, peer methods and background jobs."""

    handlers: RebalanceHandlers
    methods: Mapping[str, Handler]
    jobs: Mapping[str, Callable[[], Awaitable[None]]]


def build_resharding(components: Components, gateway: Gateway) -> Resharding:
    """Build and connect them."""
    config, clock, health, calls = components.config, components.clock, components.cluster_health, components.node_calls

    def is_elected() -> bool:
        return components.controller_id() == config.node.id

    workers = MoveWorkers(components.ingestion, clock)
    moves = MoveService(components.shards, components.topology_manager.change, components.take_view, clock, workers)
    moves.salvage = partial(salvage, gateway)
    moves.on_cutover = components.instruments.cutover_seconds.observe
    records = RebalanceRecords(components.metadata_store, components.topology_manager)
    points = PointUsage(gateway.routing, calls, components.take_view)
    usage = UsageMeter(components.shards, gateway.router, components.catalog, health, calls, points)
    operations = RebalanceOperations(records, usage, health, clock)
    progress = ProgressReader(health, moves.progress, clock)
    monitor = RebalanceMonitor(records, progress, clock, components.instruments, is_elected)
    cluster = config.cluster
    settings = Settings(cluster.auto_split, cluster.split_bytes, cluster.split_cpu, cluster.split_after_s)

    def free_bytes() -> int:
        report = health.report(config.node.id)
        return 0 if report is None else max(report.disk_free_bytes - config.storage.disk_reserve_bytes, 0)

    disk = Disk(free_bytes, components.state_database.table_files)
    node_usage = NodeUsage(gateway.routing, gateway.router, components.catalog, calls, disk, clock)
    automatic = AutomaticRebalancer(
        settings,
        operations,
        records,
        node_usage,
        health,
        components.catalog,
        clock,
        config.node.id,
        components.controller_id,
    )
    gateway.before_bulk_load = automatic.before_bulk_load
    gateway.jobs.register(RebalanceResumer(operations, records, progress, components.topology, monitor.report))
    reaper = ShardReaper(components.shards, health, calls, components.topology_manager, is_elected)
    scans = ReplicaScans(
        gateway.routing, components.catalog, calls, partial(components.bulk_pool.pin, "verify"), components.write_hold
    )
    verifier = ShardVerifier(scans, records.topology, health, components.catalog)
    sizes = ShardSizes(
        gateway.routing.replicas, components.topology, components.catalog, components.instruments.shard_bytes
    )
    return Resharding(
        RebalanceHandlers(
            operations, records, progress, verifier, gateway.catalog_sync, strict_json=config.limits.strict_json
        ),
        {**usage.handlers(), **node_usage.handlers(), **reaper.handlers(), **scans.handlers()},
        {
            "moves": moves.run,
            "rebalance-watch": records.follow,
            "rebalance-monitor": monitor.run_once,
            "automatic-rebalance": automatic.run_once,
            "load-sampling": usage.run,
            "usage-sampling": partial(node_usage.run, cluster.split_after_s),
            "shard-sizes": sizes.run,
            "shard-deletion": reaper.run,
        },
    )
