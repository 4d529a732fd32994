"""What is shown of a query, here and to other nodes. Never the values of its parameters."""

from __future__ import annotations

from typing import Final

import msgspec

from themis_server.coordinator.running_query import RunningQuery, State

TEXT_MAX: Final = 4096


class QueryInfo(msgspec.Struct, frozen=True):
    """A query that runs, or ran. `running_s` is since when, or how long it worked."""

    query_id: str
    node_id: str
    namespace: str
    query: str
    started_ms: int
    running_s: float
    state: State
    rows: int


def describe(query: RunningQuery, node_id: str, now_s: float) -> QueryInfo:
    """Return what is shown of a query."""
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
    )
