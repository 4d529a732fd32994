"""Builds the request-serving stack: the gateway, the query and file services, and the HTTP handlers on top."""

from __future__ import annotations

import asyncio
import socket
import ssl
from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from themis_server.admin.cluster import ClusterOperations
from themis_server.admission.controller import AdmissionController
from themis_server.admission.fair_share import FairSemaphore
from themis_server.api.calls.placement import PlacementHints
from themis_server.api.edge import Edge
from themis_server.api.handlers.admin import AdminHandlers
from themis_server.api.handlers.agents import AgentHandlers
from themis_server.api.handlers.backups import BackupHandlers
from themis_server.api.handlers.batch import BatchHandlers
from themis_server.api.handlers.catalog import CatalogHandlers
from themis_server.api.handlers.changes import ChangeHandlers
from themis_server.api.handlers.cluster import ClusterHandlers
from themis_server.api.handlers.delete_preview import DeletePreviewHandlers
from themis_server.api.handlers.detached_queries import DetachedQueryHandlers
from themis_server.api.handlers.documents import DocumentHandlers
from themis_server.api.handlers.downsampling_rules import DownsamplingRuleHandlers
from themis_server.api.handlers.entity import EntityHandlers
from themis_server.api.handlers.exports import ExportHandlers
from themis_server.api.handlers.graph import GraphHandlers
from themis_server.api.handlers.history_copy import CopyHandlers
from themis_server.api.handlers.history_records import HistoryHandlers
from themis_server.api.handlers.history_undo import UndoHandlers
from themis_server.api.handlers.imports import ImportHandlers
from themis_server.api.handlers.indexes import IndexHandlers
from themis_server.api.handlers.influxql import InfluxqlHandlers
from themis_server.api.handlers.jobs import JobHandlers
from themis_server.api.handlers.loads import LoadHandlers
from themis_server.api.handlers.query import QueryHandlers
from themis_server.api.handlers.query_settlement import SettlementHandlers
from themis_server.api.handlers.saved_queries import SavedQueryHandlers
from themis_server.api.handlers.saved_query_rows import SavedQueryRowHandlers
from themis_server.api.handlers.search import SearchHandlers
from themis_server.api.handlers.sql import SqlHandlers
from themis_server.api.handlers.system import SystemHandlers
from themis_server.api.handlers.timeseries import TimeSeriesHandlers
from themis_server.api.handlers.transaction_queries import TransactionQueryHandlers
from themis_server.api.handlers.transactions import TransactionHandlers
from themis_server.api.handlers.vector import VectorHandlers
from themis_server.api.messages.codec import DocumentRules, check_document
from themis_server.api.parsers.document_requests import DocumentRequestParser
from themis_server.api.postgres.port import PostgresPort
from themis_server.backup.backup_job import BackupJobs
from themis_server.backup.drop_retention import ScheduledDropRetention
from themis_server.backup.fallback import name_backup
from themis_server.backup.restore import Restorer
from themis_server.backup.schedule import BackupSchedule
from themis_server.config import Config, Http
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.detached.service import DetachedQueries
from themis_server.coordinator.documents.runner import DocumentRunner
from themis_server.coordinator.documents.sequences import Sequences
from themis_server.coordinator.documents.updater import DocumentUpdater
from themis_server.coordinator.endpoints.generated_queries import GeneratedQueries
from themis_server.coordinator.endpoints.graph_search import GraphSearch
from themis_server.coordinator.endpoints.saved_queries import SavedQueryRunner
from themis_server.coordinator.endpoints.search_index_status import DeclaredIndexes, SearchIndexStatus
from themis_server.coordinator.endpoints.vector_search import VectorSearch
from themis_server.coordinator.forwarding import ForwardedQueries, QueryForwarder
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryLimits
from themis_server.coordinator.search.runner import SearchRunner
from themis_server.coordinator.workers.data_service import DataServices
from themis_server.coordinator.workers.index_verifier import IndexVerifier
from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.coordinator.writes.locks import LockManager
from themis_server.derived.recovery import DerivedFileRecovery
from themis_server.derived.registry import DerivedFileRegistry
from themis_server.derived.search_indexes import KindSettings, SearchIndexes
from themis_server.derived.segment_jobs import WorkerJobRunner
from themis_server.errors import StartRefusedError
from themis_server.files.children import ChildLauncher
from themis_server.files.exports import Exports
from themis_server.files.import_job import ImportResources
from themis_server.files.imports import Imports
from themis_server.files.piece_ingestion import PieceIngestion
from themis_server.files.spool import Spool
from themis_server.files.staging import ImportJobs
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.ddl.collection_changes import CollectionChanges
from themis_server.gateway.documents.commands import WriteLimits
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.point_recorder import PointRecorder
from themis_server.gateway.request.write_tag import WriteTag
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesExecutor
from themis_server.gateway.series.reader import PointReader
from themis_server.gateway.series.writer import PointWriter
from themis_server.gateway.shards.local_state import LocalShards, LocalState
from themis_server.gateway.snapshots.manager import Snapshots
from themis_server.indexes.fulltext import analyzers
from themis_server.jobs.ownership import Membership
from themis_server.jobs.registry import JobRegistry
from themis_server.maintenance.constraint_recovery import ConstraintRecovery
from themis_server.maintenance.downsampling.resumer import DownsamplingResumer
from themis_server.maintenance.downsampling.run import RunServices
from themis_server.maintenance.drop_retention import DropRetention
from themis_server.maintenance.expiry import ExpiryWriter
from themis_server.maintenance.history_retention import HistoryRetention
from themis_server.node.background.erasures import ErasureFollower
from themis_server.node.membership.upgrade_gate import gated
from themis_server.node.monitors.job_metrics import watch_jobs
from themis_server.node.monitors.symptoms import report_symptoms
from themis_server.node.monitors.transaction_metrics import watch_transactions
from themis_server.node.wiring.access import AccessServices, build_access
from themis_server.node.wiring.admission import AdmissionService
from themis_server.node.wiring.components import Components
from themis_server.node.wiring.conversion import build_conversions
from themis_server.node.wiring.governance import build_governance
from themis_server.node.wiring.key_management import build_key_management
from themis_server.node.wiring.resharding import build_resharding
from themis_server.node.wiring.schema_changes import build_schema_handlers
from themis_server.node.wiring.shard_jobs import build_shard_jobs
from themis_server.node.wiring.sql import build_postgres_port, build_sql
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.portability import machine_memory_bytes
from themis_server.security.client_port import client_port
from themis_server.security.data_keys import DataKeys
from themis_server.security.pem import TlsFilesError
from themis_server.security.rights import Principal
from themis_server.sql.sessions import SqlSessions
from themis_server.undo.copies import Copies
from themis_server.undo.service import Undos
from themis_server.worker.decrypted_copies import DecryptedCopies
from themis_server.worker.pool import WorkerPool

_log = get_logger(__name__).limited()
_PART_BYTES_MAX: Final = 512 << 10


@dataclass(frozen=True)
class Services:
    """The built services: the HTTP server, peer methods, catalog changes, queries and imports."""

    edge: Edge
    changes: CatalogChanges
    operations: ClusterOperations
    methods: Mapping[str, Handler]
    queries: QueryManager
    detached_queries: DetachedQueries
    imports: Imports
    feeds: ChangeHandlers
    derived_files: Sequence[DerivedFileRecovery | SearchIndexes]
    snapshots: Snapshots
    jobs: Mapping[str, Callable[[], Awaitable[None]]]
    """Background jobs that run as long as the node, by name."""
    wait_for_scopes: Callable[[], Awaitable[None]]
    expiry: ExpiryWriter
    access: AccessServices
    admission: AdmissionController
    release_files: Callable[[], None]
    """Lets go of the files that queries keep of deleted data."""
    has_moves: Callable[[], bool]
    registry: JobRegistry
    history_retention: HistoryRetention
    sql: SqlSessions
    postgres: PostgresPort

    async def stop_work(self, grace_s: float) -> None:
        """Stop feeds and imports now and queries after `grace_s`; save the manifests of the derived files."""
        self.feeds.close()
        await self.imports.close()
        await asyncio.gather(*[recovery.close() for recovery in self.derived_files], self.queries.close(grace_s))
        await self.sql.close()
        await self.snapshots.close()


def build_services(components: Components) -> Services:
    """Build the services and the HTTP server."""
    config, clock = components.config, components.clock
    limits = config.limits
    me = config.node.id
    write_limits = WriteLimits(
        limits.body_bytes_max,
        config.idempotency.retention_ms,
        config.idempotency.generated_records_max,
        command_bytes_max=config.raft.entry_bytes_max // 2,
        atomic_bytes_max=limits.batch_bytes_max,
        caller_keys_max=config.idempotency.records_max,
        keeps_history=config.history.retention_s > 0,
    )
    gateway = Gateway(
        components.catalog_sync,
        components.shards,
        clock,
        write_limits,
        jobs=_build_job_registry(components),
        ingestion=components.ingestion,
        response_bytes_max=limits.batch_response_bytes_max,
        request_timeout_s=limits.request_timeout_s,
        default_placement=config.catalog.default_placement,
    )
    watch_transactions(gateway, components.instruments)
    watch_jobs(gateway.jobs, components.instruments, clock)
    admission = AdmissionService(components, lambda: edge.job_requests)
    schedule = None
    if config.backup.destination:
        schedule = BackupSchedule(
            me, config.backup, gateway, components.metadata_store, clock, components.instruments, components.keyring
        )
        schedule.retention_clock = components.retention_clock
    broadcast = CatalogBroadcast(gateway, components.node_calls)
    gateway.pending_fences.notify_nodes = broadcast.await_nodes
    retention = ScheduledDropRetention(gateway, components.metadata_store, broadcast, schedule, clock)
    changes = CatalogChanges(
        components.catalog_sync,
        components.metadata_store,
        components.shards,
        clock,
        hide=gateway.pending_fences.hide,
        retention_ms=config.idempotency.retention_ms,
        drops=retention,
    )
    gateway.restore_points.retention_ms = config.history.retention_s * 1000
    gateway.restore_points.retention_clock = gateway.jobs.retention_clock = components.retention_clock
    gateway.restore_points.name_backup = partial(name_backup, components.metadata_store, config.backup.destination)
    gateway.drops.remove_data = changes.finish_drops
    history_retention = _build_history_retention(components)
    retained = DropRetention(
        gateway,
        components.node_calls,
        history_retention,
        components.state_database.table_files,
        components.state_database.damage,
    )
    constraints = ConstraintRecovery(gateway, components.local_cache, changes.remove_dropped)
    components.status_service.constraints = lambda: constraints.report
    rules = DocumentRules(limits.json_depth_max, limits.strict_json)
    operations = ClusterOperations(
        me,
        components.cluster_health,
        components.status_service,
        components.node_calls,
        components.topology_manager,
        clock,
        controller=components.controller_id,
        metadata=components.metadata_state,
        paused_blockers=gateway.jobs.paused_blockers,
    )
    reading = PointReader(
        gateway, components.shards, config.query.memory_bytes_max, config.query.memory_total_bytes_max
    )
    asking = SeriesExecutor(reading)
    workers = WorkerPool(
        config.node.data_path,
        idle_max=config.query.workers_idle_max,
        keep_bytes_max=config.query.workers_idle_bytes_max // 2,
        copies=_decrypted_copies(components),
        on_damage=components.state_database.damage.report,
    )
    data = _build_query_data(components, gateway, rules, asking, workers)
    search_status = SearchIndexStatus(
        me, data.search_indexes, components.catalog, components.cluster_health, components.node_calls
    )
    shard_jobs = build_shard_jobs(components, gateway, changes, search_status)
    queries = QueryManager(me, workers, data, _query_limits(config), clock, components.instruments)
    cluster_queries = ClusterQueries(me, queries, components.cluster_health, components.node_calls)
    verifier = IndexVerifier(
        me,
        workers,
        data,
        components.cluster_health,
        components.node_calls,
        memory_bytes_max=config.query.memory_bytes_max,
    )
    queries.runner = cluster_queries
    sql = build_sql(components, queries, data, workers, _query_limits(config))
    detached_queries = DetachedQueries(queries, data, components.node_calls, clock)
    forwarder = QueryForwarder(queries, gateway, components.node_calls, clock)
    updater = DocumentUpdater(gateway, lambda document: check_document(document, rules))
    sequences = Sequences(gateway, updater, clock)
    gateway.writes.commands.take_numbers = sequences.take
    generated_queries = GeneratedQueries(forwarder, cluster_queries, config.query)
    admin = AdminHandlers(
        me,
        components.topology,
        components.catalog,
        gateway.scanner,
        components.group_statuses,
        components.cluster_health,
        components.node_calls,
        components.instruments,
        components.monitors,
        clock,
    )
    dropped = components.instruments.points_dropped
    appending = PointWriter(gateway, components.retention_clock, dropped.labels("retention"))
    downsampler = Downsampler(gateway, asking, appending, clock)
    rule_runs = RunServices(gateway, components.shards, components.metadata_store, downsampler, appending, clock)
    gateway.jobs.register(DownsamplingResumer(rule_runs))

    def admit(sock: socket.socket, principal: Principal, write: WriteTag) -> None:
        edge.admit(sock, principal, write)  # `edge` is created last, from all handlers

    pieces = PieceIngestion(gateway, partial(check_document, rules=rules))
    loads = ImportJobs(gateway, changes, components.metadata_store, pieces)
    exports, imports = _build_file_services(components, queries, loads, admit)
    feeds = ChangeHandlers(gateway.feeds, gateway.access)
    resharding = build_resharding(components, gateway)
    conversions = build_conversions(components, gateway, changes, queries, search_status.of)
    access = build_access(config, gateway, components.node_calls, clock, components.retention_clock)
    governance = build_governance(components, gateway, changes)
    key_management = build_key_management(components, workers, governance.recorder, gateway.jobs)
    families = (
        key_management.handlers,
        *governance.handlers,
        resharding.handlers,
        conversions.handlers,
        access.handlers,
        access.role_handlers,
        access.oidc_handlers,
        feeds,
        JobHandlers(gateway),
        HistoryHandlers(gateway, strict_json=limits.strict_json),
        CopyHandlers(Copies(gateway, changes, components.metadata_store, clock), strict_json=limits.strict_json),
        UndoHandlers(gateway, Undos(gateway), strict_json=limits.strict_json),
        EntityHandlers(gateway, rules),
        BatchHandlers(gateway, rules, limits),
        LoadHandlers(gateway, pieces, strict_json=limits.strict_json),
        TransactionHandlers(gateway, rules, limits),
        CatalogHandlers(
            gateway,
            changes,
            CollectionChanges(gateway, changes, broadcast, search_status.of),
            clock,
            auto_create_collections=config.catalog.auto_create_collections,
            strict_json=limits.strict_json,
        ),
        indexes := IndexHandlers(
            gateway, changes, verifier, shard_jobs.builds, search_status, clock, strict_json=limits.strict_json
        ),
        *build_schema_handlers(components, gateway, changes, search_status.of, indexes),
        SystemHandlers(
            components.topology,
            components.cluster_health,
            components.why_not_ready,
            components.instruments,
            components.why_not_caught_up,
        ),
        admin,
        aql := QueryHandlers(
            gateway, queries, forwarder, cluster_queries, config.query, strict_json=limits.strict_json
        ),
        statements := SqlHandlers(sql, aql.parser, strict_json=limits.strict_json),
        DetachedQueryHandlers(gateway, detached_queries, aql.parser),
        SettlementHandlers(gateway, aql.parser),
        DeletePreviewHandlers(gateway, strict_json=limits.strict_json),
        documents := DocumentHandlers(
            gateway,
            DocumentRequestParser(aql.parser, rules),
            DocumentRunner(gateway, forwarder, cluster_queries, updater, clock, limits.batch_response_bytes_max),
            sequences,
        ),
        SearchHandlers(
            documents.parser,
            SearchRunner(gateway, forwarder),
            strict_json=limits.strict_json,
        ),
        TransactionQueryHandlers(gateway, aql, documents, rules, limits),
        GraphHandlers(
            gateway,
            changes,
            GraphSearch(gateway, generated_queries),
            clock,
            strict_json=limits.strict_json,
        ),
        saved := SavedQueryRowHandlers(gateway, SavedQueryRunner(forwarder, cluster_queries), aql.parser, statements),
        SavedQueryHandlers(gateway, changes, clock, saved.require_attributes, strict_json=limits.strict_json),
        ExportHandlers(exports, statements, detached_queries, gateway, lambda: _endpoint(components), clock, config),
        ImportHandlers(imports, strict_json=limits.strict_json),
        VectorHandlers(VectorSearch(gateway, generated_queries), strict_json=limits.strict_json),
        TimeSeriesHandlers(gateway, appending, asking, downsampler, clock, strict_json=limits.strict_json),
        DownsamplingRuleHandlers(gateway, changes, components.metadata_store, clock, strict_json=limits.strict_json),
        AgentHandlers(gateway, appending, reading, clock, dropped),
        InfluxqlHandlers(
            components.catalog_sync,
            gateway.access,
            clock,
            auto_create_collections=config.catalog.auto_create_collections,
        ),
        BackupHandlers(
            gateway,
            BackupJobs(gateway.jobs) if schedule is None else schedule.jobs,
            Restorer(gateway, changes, components.metadata_store, clock, config.backup),
            components.metadata_store,
            config,
            clock,
            components.keyring,
            lambda: _endpoint(components),
        ),
        ClusterHandlers(me, config.node.cluster, operations, components.join_tokens, strict_json=limits.strict_json),
    )
    report_symptoms(components.status_service, me, components.monitors.history, governance.recorder, schedule, clock)
    handlers = {operation: handler for family in families for operation, handler in family.handlers().items()}
    edge = Edge(
        config,
        handlers,
        components.instruments,
        components.topology,
        access.gate,
        governance.meter,
        governance.auditor,
        PlacementHints(gateway),
    )

    def discard_rows(collection: int) -> None:
        detached_queries.erase(collection)
        sql.erase(collection)

    erasures = ErasureFollower(gateway.routing, components.node_calls, discard_rows, data.columns.updated.set)
    gateway.eraser.notify_nodes = erasures.notify_nodes
    methods = {
        **erasures.handlers(),
        **components.status_service.handlers(metrics=admin.local_metrics),
        **cluster_queries.handlers(),
        **detached_queries.handlers(),
        **ForwardedQueries(queries, gateway).handlers(),
        **verifier.handlers(),
        **search_status.handlers(),
        **admin.methods(),
        **imports.handlers(),
        **broadcast.handlers(),
        **retained.handlers(),
        **resharding.methods,
        **admission.handlers(),
        **conversions.drain.handlers(),
        **access.refusals.handlers(),
        **governance.methods,
        **key_management.methods,
    }
    jobs: dict[str, Callable[[], Awaitable[None]]] = {
        "jobs": gateway.jobs.run,
        **resharding.jobs,
        "min-version": partial(conversions.versions.restore, components.catalog),
        "erasures": erasures.run,
        "revoked-queries": queries.stop_revoked,
        "token-sweep": partial(access.credentials.sweep, lambda: components.controller_id() == me),
        "drop-retention": partial(retention.run, changes.finish_drops),
        "retained-drops": retained.run,
        "import-sweep": imports.sweep,
        "import-namespaces": imports.follow_namespaces,
        **shard_jobs.tasks,
        "constraint-recovery": constraints.run_once,
        "restore-points": PointRecorder(components.shards, components.catalog, gateway.restore_points, clock).run,
        "intent-recovery": gateway.transaction_recovery.resolve_intents,
        "transaction-expiry": gateway.transaction_recovery.expire_records,
    }
    if schedule is not None:
        jobs["backups"] = schedule.run
    jobs = {
        **gated(components.topology, jobs),
        "catalog-lease": gateway.catalog_lease.run,
        **access.jobs,
        **key_management.jobs,
        "admission": admission.run,
        **governance.jobs,
    }
    columns = DerivedFileRecovery(
        data.columns, components.state_database, _local_shards(components, data.local_state).generations
    )
    expiry = ExpiryWriter(gateway, clock, components.instruments.ttl_refused)

    def release_files() -> None:
        columns.remove_obsolete()
        workers.retire_workers()
        sql.release_files()

    return Services(
        edge,
        changes,
        operations,
        methods,
        queries,
        detached_queries,
        imports,
        feeds,
        [columns, data.search_indexes],
        gateway.snapshots,
        jobs,
        governance.wait_for_scopes,
        expiry,
        access,
        gateway.routing.local_host.admission,
        release_files,
        lambda: any(move.is_active for move in components.topology.current.moves),
        gateway.jobs,
        history_retention,
        sql,
        build_postgres_port(components, edge, gateway.access, access.authenticator, sql, governance.meter),
    )


def _build_history_retention(components: Components) -> HistoryRetention:
    def namespace_of(collection_id: int) -> str:
        if (retained := components.catalog.drops.retained.get(collection_id)) is not None:
            return retained.drop.record.namespace
        collection = components.catalog.by_id.get(collection_id)
        return "" if collection is None else collection.namespace

    settings, space = components.config.history, components.disk_space
    retention = HistoryRetention(components.shards, settings, space, components.retention_clock, namespace_of)
    components.instruments.registry.before_scrape(partial(retention.report, components.instruments))
    return retention


def _build_file_services(
    components: Components,
    queries: QueryManager,
    loads: ImportJobs,
    admit: Callable[[socket.socket, Principal, WriteTag], None],
) -> tuple[Exports, Imports]:
    """Build the export and import services."""
    config, files = components.config, components.config.files
    keys = components.keyring.keys.throwaway if components.keyring else None
    spool = Spool(config.node.data_path / "spool", config.storage.disk_reserve_bytes, keys)
    children = ChildLauncher(spool, files.memory_bytes_max, admit)
    part_bytes = min(_PART_BYTES_MAX, config.limits.body_bytes_max // 2)  # in base64 a part is a third longer
    resources = ImportResources(
        spool,
        children,
        FairSemaphore(files.imports_running_max),
        part_bytes,
        files.runtime_max_s,
        loads,
    )
    imports = Imports(config.node.id, components.topology, components.node_calls, resources, files, queries.access)
    return Exports(queries, children, spool, files), imports


def _endpoint(components: Components) -> str:
    """Return the URL under which clients reach this node."""
    node = components.topology.current.node(components.config.node.id)
    return components.config.http.endpoint() if node is None else node.endpoint


def _decrypted_copies(components: Components) -> DecryptedCopies | None:
    """Build the memory for the derived files of an encrypted node."""
    if components.keyring is None:
        return None
    config = components.config
    bytes_max = config.encryption.memory_bytes_max or config.memory.budget_on(machine_memory_bytes())
    copies = DecryptedCopies(components.keyring.keys, bytes_max)
    components.instruments.decrypted_bytes.set_function(copies.used_bytes)
    return copies


def _build_query_data(
    components: Components, gateway: Gateway, rules: DocumentRules, asking: SeriesExecutor, workers: WorkerPool
) -> DataServices:
    """Build the data access for queries."""
    config, limits, query = components.config, components.config.limits, components.config.query
    data_path, local_state = config.node.data_path, LocalState(config.node.id, components.state_database)
    local = _local_shards(components, local_state)
    search_indexes = SearchIndexes(
        components.state_database,
        local,
        WorkerJobRunner(workers, local),
        workers.files,
        data_path,
        {
            "vectors": KindSettings(query.vectors_bytes_max),
            "words": KindSettings(query.fulltext_bytes_max, analyzers.VERSION, combines_fields=True),
        },
        DeclaredIndexes(components.catalog).current,
    )
    return DataServices(
        gateway,
        lambda document: check_document(document, rules),
        local_state,
        components.entity_cache,
        DerivedFileRegistry(
            components.state_database,
            workers.files,
            data_path / "columns",
            query.columns_bytes_max,
            config.storage.disk_reserve_bytes,
        ),
        search_indexes,
        asking,
        limits.request_timeout_s,
        LockManager(gateway.records.swap),
        SpillQuota(query.spill_bytes_max, data_path, config.storage.disk_reserve_bytes, components.instruments),
    )


def _local_shards(components: Components, state: LocalState) -> LocalShards:
    return LocalShards(state, components.shards.routing)


def _query_limits(config: Config) -> QueryLimits:
    """Return the node's resource limits for queries."""
    limits, query = config.limits, config.query
    return QueryLimits(
        running_max=query.running_max,
        waiting_max=query.waiting_max,
        cursors_max=query.cursors_max,
        wait_s=limits.request_timeout_s,
        batch_bytes_max=query.answer_bytes_max,
        row_bytes_max=limits.batch_response_bytes_max,
        memory_total_bytes_max=query.memory_total_bytes_max,
        result_cache_bytes_max=query.result_cache_bytes_max,
        slow_s=query.slow_s,
        inline_s=query.inline_max_s,
        prefork=query.prefork,
    )


def client_tls(http: Http, keys: DataKeys | None = None) -> ssl.SSLContext | None:
    """Return the TLS context of the client port, None without TLS; raises `StartRefusedError`."""
    if not http.tls:
        return None
    try:
        return client_port(http, lambda reason: _log.warning("http.tls_failed", reason=reason), keys)
    except TlsFilesError as error:
        raise StartRefusedError(str(error)) from error


def _build_job_registry(components: Components) -> JobRegistry:
    """Build the registry without kinds of jobs; each is registered where it is built."""
    topology = components.topology
    membership = Membership(
        components.config.node.id,
        components.controller_id,
        is_member=lambda node_id: topology.current.node(node_id) is not None,
        is_down=lambda node_id: components.cluster_health.report(node_id) is None,
    )
    pacer = components.shards.routing.pacer
    return JobRegistry(components.metadata_store, components.catalog, membership, pacer, components.clock)
