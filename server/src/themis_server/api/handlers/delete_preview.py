"""The endpoint that counts the cascades of a delete before it is made."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.gateway.transactions.cascades.preview import preview_delete
from themis_server.query.documents.scan import uuid_of

_request: Final = msgspec.json.Decoder(models.DeletePreviewRequest)


class DeletePreviewHandlers:
    """Serves previewDelete."""

    def __init__(self, gateway: Gateway, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"previewDelete": self.preview}

    async def preview(self, call: Call) -> Response:
        """Count the children of some documents, by collection and action."""
        call.query()
        gateway, name = self._gateway, QualifiedName(*call.path_values())
        keys = decode_body(_request, await call.body(), strict=self._strict_json).keys
        collection = (await gateway.resolve(name, Action.READ, principal=call.principal, enforces=True)).collection
        await gateway.catalog_sync.confirm_if_available()
        uuids, viewer = list(filter(None, map(uuid_of, keys))), gateway.viewer_of(call.principal)
        found = await call.cancel_on_disconnect(preview_delete(gateway.constraint_inspector, collection, uuids, viewer))
        collections = gateway.catalog_sync.catalog.by_id
        effects = [
            models.DeleteEffect(collection=collections[number].name, on_delete=action, documents=count)  # type: ignore[arg-type]
            for (number, action), count in sorted(found.documents.items())
            if number in collections
        ]
        return Response(200, msgspec.json.encode(models.DeletePreview(effects=effects, is_complete=found.is_complete)))
