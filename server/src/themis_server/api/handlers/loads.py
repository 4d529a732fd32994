"""POST .../collections/{collection}/load: sorted runs into the staging collection of a schema change."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Final

import msgspec

from themis_server._generated.models import LoadRequest, LoadResult
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.files.piece_ingestion import PieceIngestion
from themis_server.files.piece_runs import read_request
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.metadata.catalog.schema_changes import conflict

_request: Final = msgspec.json.Decoder(LoadRequest)


class LoadHandlers:
    """Serves loads."""

    def __init__(self, gateway: Gateway, pieces: PieceIngestion, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._pieces = pieces
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"loadEntities": self.load}

    async def load(self, call: Call) -> Response:
        """Ingest what can be, and list the rest."""
        call.query()
        name, body = QualifiedName(*call.path_values()), await call.body()
        request = decode_body(_request, body, strict=self._strict_json, by_item=True)
        count, expected_bytes = len(request.items), request.expected_bytes
        handle = await self._gateway.resolve(name, Action.ALTER, principal=call.principal)
        # Runs have no change events, which the feeds and backups of any other collection need.
        if not self._is_loading(handle.collection.id):
            await self._gateway.catalog_sync.confirm_all()
        if not self._is_loading(handle.collection.id):
            raise conflict(f"{name.collection} is not the staging collection of a loading schema change; use batchPut")
        if expected_bytes is not msgspec.UNSET:
            await self._pieces.expect(name.namespace, expected_bytes)
        ingested = await self._pieces.ingest(handle, partial(read_request, body), len(body))
        remaining = [] if len(ingested) == count else sorted(set(range(count)).difference(ingested))
        return Response(200, msgspec.json.encode(LoadResult(remaining=remaining)))

    def _is_loading(self, collection: int) -> bool:
        records = [change.record for change in self._gateway.catalog_sync.catalog.schema_changes.active.values()]
        return any(
            [one.id == collection for record in records if record.state == "loading" for one in record.collections]
        )
