"""Builds what a node needs in a cluster with a standby site, on either side."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from functools import partial

from themis_server.clock import Clock
from themis_server.gateway.metadata_group import MetadataGroup
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.shards.standby import StandbySites
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.node.replicas.replication import ReplicationService
from themis_server.node.standby import barrier, primary_guard
from themis_server.node.standby.barrier import BarrierFollower
from themis_server.node.standby.lag import StandbyLagMeter
from themis_server.node.standby.primary_guard import PrimaryGuard
from themis_server.node.standby.promotion import Promoter
from themis_server.node.storage.stores import Stores
from themis_server.observability.instruments import Instruments
from themis_server.shard.replicas import Replicas
from themis_server.storage.promotion_files import PromotionFiles


class SiteComponents:
    """The guard and the standby barrier of a primary node, and the lag and the promotion of a standby node."""

    def __init__(
        self,
        stores: Stores,
        replication: ReplicationService,
        view: CurrentTopology,
        catalog: Catalog,
        metadata: MetadataGroup,
        store: MetadataStore,
        replicas: Replicas,
        calls: NodeCalls,
        clock: Clock,
        instruments: Instruments,
    ) -> None:
        self.restart = restart = asyncio.Event()
        """Set when the node must be stopped and started again, to take part in the promotion of its site."""
        me, thread, files = stores.identity.node_id, replication.thread, PromotionFiles(stores.directory.path)
        self.guard = PrimaryGuard(me, view, calls, clock, metadata.linearize)
        local = stores.local
        self.meter = StandbyLagMeter(me, view, clock, lambda: thread.views, thread.refresh, instruments.cluster, local)
        self.standby = StandbySites(view, store, partial(barrier.confirm, calls))
        barriers = BarrierFollower(me, view, store, lambda: replicas.by_group, local)
        promoter = Promoter(
            me, files, view, catalog, local, calls, clock, self.guard, self.meter, barriers, restart.set
        )
        replication.pending.shard_rejection = self.guard.refusal
        self.handlers = {primary_guard.METHOD: self.guard.handle, barrier.METHOD: barriers.handle, **promoter.handlers}
        self.tasks: dict[str, Callable[[], Awaitable[None]]] = {
            "primary-guard": self.guard.run,
            "standby-barrier": barriers.run,
            "standby-lag": self.meter.run,
            "promotion": promoter.run,
        }
