"""The /imports endpoints: upload a file in parts, preview it and load it."""

from __future__ import annotations

from collections.abc import Mapping
from time import perf_counter
from typing import Literal, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.imports import Command, GetStatus, Imports, ListRejects, StartImport, StopImport, UploadPart
from themis_server.files.messages import or_default

T = TypeVar("T")

_to_create = msgspec.json.Decoder(models.ImportToCreate)
_part = msgspec.json.Decoder(models.ImportPart)
_to_preview = msgspec.json.Decoder(models.ImportToPreview)
_to_start = msgspec.json.Decoder(models.ImportToStart)
_types = msgspec.json.Decoder(dict[str, Literal["text", "number", "fraction", "boolean", "date", "json"]])


class ImportHandlers:
    """Serves imports."""

    def __init__(self, imports: Imports, *, strict_json: bool) -> None:
        self._imports = imports
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "createImport": self.create,
            "getImport": self.get,
            "deleteImport": self.delete,
            "sendImportPart": self.send_part,
            "previewImport": self.preview,
            "startImport": self.start,
            "cancelImport": self.cancel,
            "listImportRejects": self.rejects,
        }

    async def create(self, call: Call) -> Response:
        """Create an import."""
        request = await self._body(call, _to_create)
        if not request.size and request.allow_empty is not True:
            raise ThemisServerError(
                ErrorCode.INVALID_BODY,
                f"{request.file_name} is empty; set allow_empty if that is right",
                pointer="/size",
            )
        return Response(201, msgspec.json.encode(await self._imports.create(request, call.principal)))

    async def get(self, call: Call) -> Response:
        """Return an import's status, optionally long-polling."""
        wait_s, began_s = int(call.query()["max_wait_ms"]) / 1000, perf_counter()
        response = await call.while_permitted(self._execute(call, GetStatus(wait_s)))
        response.waited_s = min(perf_counter() - began_s, wait_s)
        return response

    async def delete(self, call: Call) -> Response:
        """Delete an import."""
        call.query()
        return await self._execute(call, StopImport(deletes=True))

    async def send_part(self, call: Call) -> Response:
        """Store a part of the file."""
        return await self._execute(call, UploadPart(await self._body(call, _part)))

    async def preview(self, call: Call) -> Response:
        """Start a preview."""
        request = await self._body(call, _to_preview)
        return await self._execute(call, StartImport(_validate_options(request.options)), 202)

    async def start(self, call: Call) -> Response:
        """Start loading the rows."""
        request = await self._body(call, _to_start)
        command = StartImport(
            _validate_options(request.options), or_default(request.namespace, "default"), request.collection
        )
        call.use(command.namespace)
        return await self._execute(call, command, 202)

    async def cancel(self, call: Call) -> Response:
        """Cancel the running preview or load."""
        call.query()
        return await self._execute(call, StopImport(deletes=False))

    async def rejects(self, call: Call) -> Response:
        """List the rejected rows."""
        query = call.query()
        return await self._execute(call, ListRejects(str(query.get("cursor", "0")), int(query["limit"])))

    async def _body(self, call: Call, decoder: msgspec.json.Decoder[T]) -> T:
        call.query()
        return decode_body(decoder, await call.body(), strict=self._strict_json)

    async def _execute(self, call: Call, command: Command, status: int = 200) -> Response:
        (import_id,) = call.path_values()
        return Response(status, await self._imports.execute(import_id, command, call.principal))


def _validate_options(sent: models.ImportSettings | msgspec.UnsetType) -> models.ImportSettings:
    """Validate the constraints on options that their JSON Schema cannot express."""
    options = or_default(sent, models.ImportSettings())
    if (options.edge_from is msgspec.UNSET) != (options.edge_to is msgspec.UNSET):
        raise ThemisServerError(
            ErrorCode.INVALID_BODY, "edge_from and edge_to must be given together", pointer="/options"
        )
    try:
        types = _types.decode(or_default(options.types, msgspec.Raw(b"{}")))
    except (msgspec.MsgspecError, UnicodeDecodeError):
        detail = "types must map column names to text, number, fraction, boolean, date or json"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/options/types") from None
    # Re-encode canonically: a task must be a single line, and is compared with the previous one.
    return msgspec.structs.replace(options, types=msgspec.Raw(msgspec.json.encode(types, order="sorted")))
