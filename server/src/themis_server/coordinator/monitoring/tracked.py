"""What the query manager needs of a query to list, limit, stop and page it, whatever its language."""

from __future__ import annotations

from collections.abc import Set
from typing import Protocol

from themis_server.admission.fair_share import Tenant
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.response import ResultBatch
from themis_server.coordinator.workers.running_query import State
from themis_server.errors import ThemisServerError
from themis_server.metadata.catalog.records import NamespaceId
from themis_server.query.routing import Strategy


class QueryReads(Protocol):
    """What a query has read."""

    namespace_id: NamespaceId

    @property
    def rights_digest(self) -> str:
        """What its caller could see."""

    @property
    def namespaces(self) -> Set[NamespaceId]:
        """Where its rows come from."""


class TrackedQuery(Protocol):
    """A `RunningQuery`, which describes the members, or a SQL statement."""

    request: QueryRequest
    token: str
    query_id: str
    tenant: Tenant
    state: State
    rows: int
    started_ms: int
    started_s: float
    last: ResultBatch | None
    strategy: Strategy | None

    @property
    def data(self) -> QueryReads:
        """What it has read."""

    @property
    def execution_s(self) -> float:
        """The execution time so far."""

    @property
    def is_active(self) -> bool:
        """Whether it may still produce new rows."""

    @property
    def has_cursor(self) -> bool:
        """Whether a client holds an open cursor."""

    def memory_bytes(self) -> int:
        """Return the memory that its process uses."""

    async def next(self, number: int, after: int | None, rows_max: int | None) -> ResultBatch:
        """Return the next batch, or the last one again."""

    def stop(self, error: ThemisServerError, state: State = "stopped") -> bool:
        """Stop it; return False if it had already ended."""
