"""The endpoints of encryption at rest."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from themis_server._generated import models
from themis_server.admin.encryption.cluster import ClusterEncryption
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response

_rotation = msgspec.json.Decoder(models.KeyRotationRequest)


class EncryptionHandlers:
    """Serves the status of encryption, and key rotations."""

    def __init__(self, encryption: ClusterEncryption, *, strict_json: bool) -> None:
        self._encryption = encryption
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"adminEncryptionStatus": self.status, "adminRotateKey": self.rotate}

    async def status(self, call: Call) -> Response:
        """Return the coverage and the keys of every node."""
        call.query()
        return Response(200, msgspec.json.encode(await self._encryption.status()))

    async def rotate(self, call: Call) -> Response:
        """Rotate a key on one node or all; the audit log records the outcomes."""
        call.query()
        request = decode_body(_rotation, await call.body(), strict=self._strict_json)
        result = await self._encryption.rotate(request.kind, request.node_id or None)
        call.details = {
            outcome: ", ".join([node.node_id for node in result.items if node.outcome == outcome])
            for outcome in sorted({node.outcome for node in result.items})
        }
        return Response(200, msgspec.json.encode(result))
