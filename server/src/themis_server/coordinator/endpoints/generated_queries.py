"""Runs AQL that the server generates for the graph and vector search endpoints."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from themis_server.config import Query as Settings
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.request import QueryRequest
from themis_server.security.rights import Principal
from themis_server.storage import exact_json

_BATCH_ROWS: Final = 100_000
_IDLE_TTL_S: Final = 60


class _Batch(msgspec.Struct):
    """The members of a `QueryResult` that are needed here."""

    results: list[Any]
    cursor: str | None = None


_decode_batch: Final = exact_json.decoder(_Batch)


class GeneratedQueries:
    """Runs a generated query and collects its complete result."""

    def __init__(self, forwarder: QueryForwarder, cluster: ClusterQueries, settings: Settings) -> None:
        self._forwarder = forwarder
        self._cluster = cluster
        self._settings = settings

    async def rows(
        self, principal: Principal, text: str, params: Mapping[str, Any], namespace: str, *, prefer_inline: bool = False
    ) -> list[Any]:
        """Return all rows of a query. User input belongs in `params` only. Raises `ThemisServerError`."""
        settings = self._settings
        request = QueryRequest(
            text=text,
            params=exact_json.encode(params),
            namespace=namespace,
            rows_max=_BATCH_ROWS,
            runtime_s=settings.runtime_max_s,
            memory_bytes_max=settings.memory_bytes_max,
            idle_ttl_s=_IDLE_TTL_S,
            use_cache=True,
            prefer_inline=prefer_inline,
            principal=principal,
        )
        batch = _decode_batch((await self._forwarder.run(request)).body)
        rows = batch.results
        while batch.cursor is not None:
            batch = _decode_batch(await self._cluster.next(batch.cursor, None, None, principal))
            rows += batch.results
        return rows
