"""Questions that need no AQL of their caller: each becomes a query whose text the server has written."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

import msgspec

from themis_server.config import Query as Settings
from themis_server.coordinator.cluster_queries import ClusterQueries
from themis_server.coordinator.query_manager import QueryManager
from themis_server.coordinator.request import QueryRequest

_BATCH_ROWS: Final = 100_000
_IDLE_TTL_S: Final = 60


class _Batch(msgspec.Struct):
    """What is needed of an answer to a query."""

    results: list[Any]
    cursor: str | None = None


_batch: Final = msgspec.json.Decoder(_Batch)


class GeneratedQueries:
    """Asks them."""

    def __init__(self, here: QueryManager, everywhere: ClusterQueries, settings: Settings) -> None:
        self._manager = here
        self._cluster = everywhere
        self._settings = settings

    async def rows(self, text: str, params: Mapping[str, Any], namespace: str) -> list[Any]:
        """Return all rows of a query; whatever a caller gives is in `params`. Raises `ThemisServerError`."""
        settings = self._settings
        asked = QueryRequest(
            text=text,
            params=msgspec.json.encode(params),
            namespace=namespace,
            rows_max=_BATCH_ROWS,
            runtime_s=settings.runtime_max_s,
            memory_bytes_max=settings.memory_bytes_max,
            idle_ttl_s=_IDLE_TTL_S,
            use_cache=True,
            is_generated=True,
        )
        part = _batch.decode((await self._manager.run(asked)).body)
        rows = part.results
        while part.cursor is not None:
            part = _batch.decode(await self._cluster.next(part.cursor, None, None))
            rows += part.results
        return rows
