"""Loads the pieces of an import or a copy into a staging collection, as sorted runs."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from themis_server.files.piece_runs import Piece, PieceSource, write_piece
from themis_server.gateway.facade import Gateway
from themis_server.gateway.loading.run_loader import RunLoader
from themis_server.gateway.resolution.resolver import CollectionHandle
from themis_server.timeseries.rows import SERIES_MODEL


class PieceIngestion:
    """Event loop only. `check_document` must survive pickling."""

    def __init__(self, gateway: Gateway, check_document: Callable[[bytes], None]) -> None:
        self._gateway = gateway
        self._check_document = check_document
        self._loader = RunLoader(gateway)

    async def expect(self, namespace: str, size_bytes: int) -> None:
        """Have the shards split for a load, unless it goes to one anyway, or a quota may stop it early."""
        gateway = self._gateway
        if namespace not in gateway.catalog_sync.catalog.ids.slots and not gateway.storage_quotas.is_limited(namespace):
            await gateway.before_bulk_load(size_bytes)

    async def ingest(self, handle: CollectionHandle, rows: PieceSource, size_bytes: int) -> list[int]:
        """Ingest what it can of a piece, and return the positions of those rows; raises `ThemisServerError`."""
        collection, schema, writes = handle.collection, handle.collection.schema, self._gateway.writes
        needs_writes = collection.record.model == SERIES_MODEL or writes.constrained.covers(collection)
        if needs_writes or self._gateway.storage_quotas.is_limited(collection.namespace):
            return []
        piece = Piece(
            rows,
            collection.id,
            schema.encoded if schema is not None and schema.is_enforced else None,
            schema is not None and schema.is_edge_schema,
            self._check_document,
            writes.commands.limits.document_bytes_max,
            writes.commands.now_ms(),
        )
        ingested = await self._loader.try_runs(handle, partial(write_piece, piece), size_bytes)
        return [at for positions in ingested for at in positions]
