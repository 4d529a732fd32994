"""What answers requests: the gateway over local and remote shards, and the handlers of the HTTP edge above it."""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from themis_server.admin.cluster import ClusterOperations, MetadataState
from themis_server.admin.join_tokens import JoinTokens
from themis_server.admin.node_status import StatusService
from themis_server.api.codec import DocumentRules, check_document
from themis_server.api.edge import Edge
from themis_server.api.handlers.admin import AdminHandlers
from themis_server.api.handlers.agents import AgentHandlers
from themis_server.api.handlers.batch import BatchHandlers
from themis_server.api.handlers.catalog import CatalogHandlers
from themis_server.api.handlers.cluster import ClusterHandlers
from themis_server.api.handlers.entity import EntityHandlers
from themis_server.api.handlers.exports import ExportHandlers
from themis_server.api.handlers.graph import GraphHandlers
from themis_server.api.handlers.imports import ImportHandlers
from themis_server.api.handlers.indexes import IndexHandlers
from themis_server.api.handlers.influxql import InfluxqlHandlers
from themis_server.api.handlers.query import QueryHandlers
from themis_server.api.handlers.saved_queries import SavedQueryHandlers
from themis_server.api.handlers.schemas import SchemaHandlers
from themis_server.api.handlers.system import SystemHandlers
from themis_server.api.handlers.timeseries import TimeSeriesHandlers
from themis_server.api.handlers.vector import VectorHandlers
from themis_server.cache.entities import EntityCache
from themis_server.clock import Clock
from themis_server.config import Config, Http
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.data_service import DataServices
from themis_server.coordinator.generated_queries import GeneratedQueries
from themis_server.coordinator.graph_search import GraphSearch
from themis_server.coordinator.index_verifier import IndexVerifier
from themis_server.coordinator.locks import LockManager
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.query_writer import QueryWriter
from themis_server.coordinator.request import QueryLimits
from themis_server.coordinator.vector_search import VectorSearch
from themis_server.derived.recovery import DerivedFileRecovery
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.errors import StartRefusedError
from themis_server.files.children import ChildLauncher
from themis_server.files.exports import Exports
from themis_server.files.import_job import ImportResources
from themis_server.files.imports import Imports
from themis_server.files.spool import Spool
from themis_server.gateway.catalog import CatalogChanges
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.cluster_health import ClusterHealth
from themis_server.gateway.commands import WriteLimits
from themis_server.gateway.facade import Gateway
from themis_server.gateway.node_calls import NodeCalls
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter
from themis_server.gateway.shards import Shards
from themis_server.gateway.snapshot import LocalState, StateDatabase, intact_shards
from themis_server.indexes.fulltext import analyzers
from themis_server.metadata.catalog import Catalog
from themis_server.metadata.store import MetadataStore
from themis_server.metadata.topology import TopologyView
from themis_server.metadata.topology_manager import TopologyManager
from themis_server.observability.instruments import Instruments
from themis_server.observability.log import get_logger
from themis_server.observability.monitors import Monitors
from themis_server.peer import Handler
from themis_server.replication.views import GroupStatus
from themis_server.security.client_port import client_port
from themis_server.security.pem import TlsFilesError
from themis_server.worker.pool import WorkerPool

_seldom = get_logger(__name__).limited()
_PART_BYTES_MAX: Final = 512 << 10
_KEPT_WORKER_BYTES_MAX: Final = 256 << 20
"""A worker that holds more than this after a query ends, and another is forked when it is needed."""


@dataclass(frozen=True, kw_only=True)
class Parts:
    """What is there when serving begins."""

    config: Config
    clock: Clock
    topology: TopologyView
    shards: Shards
    catalog: Catalog
    freshness: CatalogSync
    store: MetadataStore
    keeper: TopologyManager
    standing: ClusterHealth
    status: StatusService
    groups: Callable[[], Awaitable[Sequence[GroupStatus]]]
    node_calls: NodeCalls
    tokens: JoinTokens
    coordinator: Callable[[], str | None]
    metadata: Callable[[], MetadataState]
    why_not_ready: Callable[[], str | None]
    instruments: Instruments
    monitors: Monitors
    state: StateDatabase
    cache: EntityCache


@dataclass(frozen=True)
class Serving:
    """What serves: the edge for clients, methods for other nodes, the changes of the catalog, queries and imports."""

    edge: Edge
    changes: CatalogChanges
    operations: ClusterOperations
    methods: Mapping[str, Handler]
    queries: QueryManager
    imports: Imports
    lasting: Sequence[DerivedFileRecovery]

    async def end_work(self, grace_s: float) -> None:
        """End imports at once, and queries after `grace_s`; note the files that they keep for the next run."""
        await self.imports.close()
        await asyncio.gather(*[lasting.close() for lasting in self.lasting], self.queries.close(grace_s))


def serve(parts: Parts) -> Serving:
    """Make what answers requests."""
    config, clock = parts.config, parts.clock
    limits = config.limits
    me = config.node.id
    write_limits = WriteLimits(
        limits.body_bytes_max,
        config.idempotency.retention_s * 1000,
        config.idempotency.records_max,
        command_bytes_max=config.raft.entry_bytes_max // 2,
        atomic_bytes_max=limits.batch_bytes_max,
    )
    gateway = Gateway(
        parts.freshness,
        parts.shards,
        clock,
        write_limits,
        response_bytes_max=limits.batch_response_bytes_max,
        request_timeout_s=limits.request_timeout_s,
    )
    changes = CatalogChanges(
        parts.freshness, parts.store, parts.shards, clock, retention_ms=config.idempotency.retention_s * 1000
    )
    rules = DocumentRules(limits.json_depth_max, limits.strict_json)
    operations = ClusterOperations(
        me,
        parts.standing,
        parts.status,
        parts.node_calls,
        parts.keeper,
        coordinator=parts.coordinator,
        metadata=parts.metadata,
    )
    reading = PointReader(gateway, parts.shards)
    asking = SeriesExecutor(reading)
    data = _data_of_queries(parts, gateway, rules, asking)
    workers = WorkerPool(
        config.node.data_path, idle_max=config.query.workers_idle_max, keep_bytes_max=_KEPT_WORKER_BYTES_MAX
    )
    queries = QueryManager(me, workers, data, _query_limits(config), clock, parts.instruments)
    everywhere = ClusterQueries(me, queries, parts.standing, parts.node_calls)
    verifying = IndexVerifier(
        me, workers, data, parts.standing, parts.node_calls, memory_bytes_max=config.query.memory_bytes_max
    )
    queries.runner = everywhere
    questions = GeneratedQueries(queries, everywhere, config.query)
    admin = AdminHandlers(
        me,
        parts.topology,
        parts.catalog,
        gateway.scanner,
        parts.groups,
        parts.standing,
        parts.node_calls,
        parts.instruments,
        parts.monitors,
        clock,
    )
    dropped = parts.instruments.points_dropped
    appending = PointWriter(gateway, clock, dropped.labels("retention"))

    def admit(sock: socket.socket) -> None:
        edge.admit(sock)  # it is made last, of all handlers

    exports, imports = _files(parts, queries, admit)
    families = (
        EntityHandlers(gateway, rules),
        BatchHandlers(gateway, rules, limits),
        CatalogHandlers(
            gateway,
            changes,
            clock,
            auto_create_collections=config.catalog.auto_create_collections,
            strict_json=limits.strict_json,
        ),
        IndexHandlers(gateway, changes, verifying, clock, strict_json=limits.strict_json),
        SchemaHandlers(gateway, changes, clock, strict_json=limits.strict_json),
        SystemHandlers(parts.topology, parts.standing, parts.why_not_ready, parts.instruments),
        admin,
        QueryHandlers(queries, everywhere, config.query, strict_json=limits.strict_json),
        GraphHandlers(
            parts.freshness,
            changes,
            GraphSearch(gateway, questions),
            clock,
            strict_json=limits.strict_json,
        ),
        SavedQueryHandlers(parts.freshness, changes, clock, strict_json=limits.strict_json),
        ExportHandlers(exports, gateway, lambda: _endpoint(parts), clock, config),
        ImportHandlers(imports, strict_json=limits.strict_json),
        VectorHandlers(VectorSearch(gateway, questions), strict_json=limits.strict_json),
        TimeSeriesHandlers(
            gateway,
            appending,
            asking,
            Downsampler(gateway.resolver, asking, appending, clock),
            clock,
            strict_json=limits.strict_json,
        ),
        AgentHandlers(gateway, appending, reading, clock, dropped),
        InfluxqlHandlers(parts.freshness, clock, auto_create_collections=config.catalog.auto_create_collections),
        ClusterHandlers(me, config.node.cluster, operations, parts.tokens, strict_json=limits.strict_json),
    )
    handlers = {operation: handler for family in families for operation, handler in family.handlers().items()}
    edge = Edge(config, handlers, parts.instruments, parts.topology)
    methods = {
        **parts.status.handlers(metrics=admin.local_metrics),
        **everywhere.handlers(),
        **verifying.handlers(),
        **admin.methods(),
        **imports.handlers(),
    }
    return Serving(edge, changes, operations, methods, queries, imports, _lasting(parts, data))


def _files(parts: Parts, queries: QueryManager, admit: Callable[[socket.socket], None]) -> tuple[Exports, Imports]:
    """Make what exports and imports."""
    config, files = parts.config, parts.config.files
    spool = Spool(config.node.data_path / "spool", config.storage.disk_reserve_bytes)
    children = ChildLauncher(spool, files.memory_bytes_max, admit)
    part_bytes = min(_PART_BYTES_MAX, config.limits.body_bytes_max // 2)  # in base64 a part is a third longer
    means = ImportResources(
        spool, children, asyncio.Semaphore(files.imports_running_max), part_bytes, files.runtime_max_s
    )
    imports = Imports(config.node.id, parts.topology, parts.node_calls, means, files)
    return Exports(queries, children, spool, files), imports


def _endpoint(parts: Parts) -> str:
    """Return the URL under which clients reach this node."""
    node = parts.topology.current.node(parts.config.node.id)
    return parts.config.http.endpoint() if node is None else node.endpoint


def _data_of_queries(parts: Parts, gateway: Gateway, rules: DocumentRules, asking: SeriesExecutor) -> DataServices:
    """Make what queries read and write."""
    config, limits, query = parts.config, parts.config.limits, parts.config.query
    kept = config.node.data_path
    return DataServices(
        gateway,
        QueryWriter(gateway, lambda document: check_document(document, rules)),
        LocalState(config.node.id, parts.state),
        parts.cache,
        DerivedFileRegistry(parts.state, kept / "columns", query.columns_bytes_max),
        {
            "vectors": DerivedFileRegistry(
                parts.state, kept / "vectors", query.vectors_bytes_max, file_per_attribute=True
            ),
            "words": DerivedFileRegistry(parts.state, kept / "words", query.words_bytes_max),
        },
        asking,
        limits.request_timeout_s,
        LockManager(gateway.records.swap),
    )


def _lasting(parts: Parts, data: DataServices) -> list[DerivedFileRecovery]:
    """Take up the files that queries of an earlier run have made."""

    def installs() -> dict[int, int]:
        return intact_shards(parts.shards.routing.replicas.by_shard.values())

    return [
        DerivedFileRecovery(data.columns, parts.state, installs),
        DerivedFileRecovery(data.derived["vectors"], parts.state, installs),
        DerivedFileRecovery(data.derived["words"], parts.state, installs, made_by=analyzers.VERSION),
    ]


def _query_limits(config: Config) -> QueryLimits:
    """Return what queries may take of the node."""
    limits, query = config.limits, config.query
    return QueryLimits(
        running_max=query.running_max,
        waiting_max=query.waiting_max,
        cursors_max=query.cursors_max,
        wait_s=limits.request_timeout_s,
        batch_bytes_max=query.answer_bytes_max,
        row_bytes_max=limits.batch_response_bytes_max,
        memory_total_bytes_max=query.memory_total_bytes_max,
        result_cache_bytes_max=query.remembered_bytes_max,
        slow_s=query.slow_s,
    )


def client_tls(http: Http) -> ssl.SSLContext | None:
    """Return the TLS context of the client port, None without TLS; raises `StartRefusedError`."""
    if not http.tls:
        return None
    try:
        return client_port(http, lambda reason: _seldom.warning("http.tls_failed", reason=reason))
    except TlsFilesError as error:
        raise StartRefusedError(str(error)) from error
