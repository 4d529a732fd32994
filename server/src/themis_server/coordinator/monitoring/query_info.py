"""The description of a query in listings and the slow query log. It never includes bind parameter values."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.coordinator.monitoring.tracked import TrackedQuery
from themis_server.coordinator.workers.running_query import State
from themis_server.security.rights import NOBODY, Principal

TEXT_MAX: Final = 4096


class QueryInfo(msgspec.Struct, frozen=True):
    """A running or finished query; sent between nodes. `running_s` is its age, or its execution time once finished."""

    query_id: str
    node_id: str
    namespace: str
    query: str
    started_ms: int
    running_s: float
    state: State
    rows: int
    principal: Principal = NOBODY
    namespace_created_ms: int = 0
    """Of its `NamespaceId`."""
    is_sql: bool = False


def describe(query: TrackedQuery, node_id: str, now_s: float) -> QueryInfo:
    """Return the description of a query."""
    running_s = now_s - query.started_s if query.is_active else query.execution_s
    return QueryInfo(
        query.query_id,
        node_id,
        query.request.namespace,
        query.request.text[:TEXT_MAX],
        query.started_ms,
        running_s,
        query.state,
        query.rows,
        query.request.principal,
        query.data.namespace_id.created_ms,
        query.request.is_sql,
    )
