"""The endpoints of encryption at rest."""

from __future__ import annotations

from collections.abc import Mapping

import msgspec

from themis_server.admin.encryption.cluster import ClusterEncryption
from themis_server.api.call import Call
from themis_server.api.response import Response
from themis_server.api.routes import Handler


class EncryptionHandlers:
    """Serves the status of encryption."""

    def __init__(self, encryption: ClusterEncryption) -> None:
        self._encryption = encryption

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"adminEncryptionStatus": self.status}

    async def status(self, call: Call) -> Response:
        """Return the coverage and the keys of every node."""
        call.query()
        return Response(200, msgspec.json.encode(await self._encryption.status()))
