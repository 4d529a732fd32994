"""Runs a saved query for a GET request, which must not write.

The whole result is collected before the response begins, because dashboards take a truncated body for a complete one.
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server._generated import models
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.security.rights import SYSTEM, Principal

ROWS_MAX: Final = 100_000
BYTES_MAX: Final = 16 << 20
BATCH_ROWS: Final = 10_000


class Warnings(msgspec.Struct):
    """A subset of `QueryExtra`."""

    warnings: list[models.QueryWarning] = []

    def add(self, later: Warnings) -> None:
        """Add those of another batch."""
        self.warnings += [one for one in later.warnings if one not in self.warnings]


class Result(Warnings, kw_only=True):
    """Rows as raw JSON, so that numbers keep all their digits."""

    results: list[msgspec.Raw]


class Page(msgspec.Struct):
    """A subset of `QueryResult`, with such rows."""

    query_id: str
    results: list[msgspec.Raw]
    extra: Warnings
    cursor: str | None = None


class _Plan(msgspec.Struct):
    collections: list[models.QueryCollection]


def require_read_only(plan: bytes, subject: str) -> None:
    """Raise query_invalid if an explained query writes."""
    for used in msgspec.json.decode(plan, type=_Plan).collections:
        if used.access == "write":
            detail = f"{subject} only reads, and this query writes to {used.name}"
            raise ThemisServerError(ErrorCode.QUERY_INVALID, detail)


def check_size(amount: int, limit: int, unit: str) -> None:
    """Raise query_limit if a result has outgrown a limit."""
    if amount > limit:
        detail = f"the result has more than {limit:,} {unit}; filter or aggregate it, or use an export"
        raise ThemisServerError(ErrorCode.QUERY_LIMIT, detail, limit=limit)


class SavedQueryRunner:
    """Collects the results of read-only queries."""

    def __init__(self, forwarder: QueryForwarder, cluster: ClusterQueries) -> None:
        self._forwarder = forwarder
        self._cluster = cluster

    async def run(self, request: QueryRequest) -> Result:
        """Return all rows. Raises `ThemisServerError`, also if the query would write or its result is too large."""
        require_read_only(await self.explain(request), "a GET request")
        first = await self._forwarder.run(replace(request, rows_max=BATCH_ROWS))
        return await self.collect(first.body, request.principal)

    async def explain(self, request: QueryRequest) -> bytes:
        """Plan a query without running it. The plan is not for the caller."""
        return (await self._forwarder.run(replace(request, explain=True, use_cache=False))).body

    async def collect(self, body: bytes, principal: Principal) -> Result:
        """Return all rows of a query, given its first response."""
        result, size, cursor = Result(results=[]), 0, None
        try:
            while True:
                batch = msgspec.json.decode(body, type=Page)
                size, cursor = size + len(body), batch.cursor
                result.results += batch.results
                result.add(batch.extra)
                check_size(len(result.results), ROWS_MAX, "rows")
                check_size(size, BYTES_MAX, "bytes")
                if cursor is None:
                    return result
                body = await self._cluster.next(cursor, None, None, principal)
        finally:
            if cursor is not None:
                with suppress(ThemisServerError):  # it has ended with its error, or will expire
                    await self._cluster.close(cursor, SYSTEM)
