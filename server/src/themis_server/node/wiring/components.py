"""What a node has started before it builds its services."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass

from themis_server.admin.cluster import MetadataState
from themis_server.admin.encryption.rewriting import Database
from themis_server.admin.join_tokens import JoinTokens
from themis_server.admin.node_status import StatusService
from themis_server.admission.probes import LoopProbe
from themis_server.cache.entities import EntityCache
from themis_server.clock import Clock, RetentionClock
from themis_server.config import Config
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.shards.local_state import StateDatabase
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.stores.local_cache import LocalCache
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.instruments import Instruments
from themis_server.observability.monitors import Monitors
from themis_server.replication.views import GroupStatus
from themis_server.security.keyring import Keyring
from themis_server.shard.background.step_sizes import StepSizes
from themis_server.shard.ingestion.service import IngestionService
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.storage.engine import ReadView
from themis_server.storage.space import DiskSpace
from themis_server.worker.bulk.pool import BulkPool


@dataclass(frozen=True, kw_only=True)
class Components:
    """The components that the services are built on."""

    config: Config
    clock: Clock
    retention_clock: RetentionClock
    """For whatever deletes by age."""
    topology: CurrentTopology
    shards: Shards
    catalog: Catalog
    catalog_sync: CatalogSync
    metadata_store: MetadataStore
    local_cache: LocalCache
    topology_manager: TopologyManager
    cluster_health: ClusterHealth
    status_service: StatusService
    group_statuses: Callable[[], Awaitable[Sequence[GroupStatus]]]
    node_calls: NodeCalls
    join_tokens: JoinTokens
    controller_id: Callable[[], str | None]
    metadata_state: Callable[[], MetadataState]
    why_not_ready: Callable[[], str | None]
    why_not_caught_up: Callable[[], Awaitable[str | None]]
    instruments: Instruments
    monitors: Monitors
    state_database: StateDatabase
    disk_space: DiskSpace
    keyring: Keyring | None
    databases: Mapping[str, Database]
    bulk_pool: BulkPool
    entity_cache: EntityCache
    take_view: Callable[[], ReadView]
    write_hold: WriteHold
    raft_probe: LoopProbe
    step_sizes: StepSizes
    ingestion: IngestionService
