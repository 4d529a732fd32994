"""Builds the SQL of a node."""

from __future__ import annotations

from themis_server.api.access.authentication import Authenticator
from themis_server.api.calls.metering import Meter
from themis_server.api.edge import Edge
from themis_server.api.postgres.login import Logins
from themis_server.api.postgres.port import PostgresPort
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryLimits
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.coordinator.workers.data_service import DataServices
from themis_server.gateway.request.access import AccessControl
from themis_server.node.wiring.components import Components
from themis_server.sql.pool import ProcessPool
from themis_server.sql.sessions import SqlSessions
from themis_server.sql.statement import StatementServices
from themis_server.sql.tables.service import SqlTables
from themis_server.worker.pool import WorkerPool


def build_sql(
    components: Components, queries: QueryManager, data: DataServices, workers: WorkerPool, limits: QueryLimits
) -> SqlSessions:
    """Build the sessions. No process starts before the first statement."""
    config = components.config
    services = StatementServices(
        config.node.id,
        queries,
        SqlTables(queries, data.gateway, data.columns, workers.copies, data.series.reader),
        # DuckDB's temporary files are plaintext.
        ProcessPool(config.query, config.node.data_path, may_spill=components.keyring is None),
        AdmissionQueue(running_max=limits.running_max, waiting_max=limits.waiting_max, wait_s=limits.wait_s),
        data.gateway.request_quotas,
        data.spill,
        limits,
        components.clock,
    )
    return SqlSessions(services, config.query, audits_reads=config.audit.data_access == "all")


def build_postgres_port(
    components: Components,
    edge: Edge,
    access: AccessControl,
    authenticator: Authenticator,
    sql: SqlSessions,
    meter: Meter,
) -> PostgresPort:
    """Build the port, which does nothing until it listens."""
    config, catalog = components.config, components.catalog
    logins = Logins(config.http, access, authenticator, lambda name: name in catalog.namespaces)
    return PostgresPort(edge, logins, sql, config.limits, meter, components.instruments)
