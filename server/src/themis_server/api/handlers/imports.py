"""POST /imports and its kin."""

from __future__ import annotations

from collections.abc import Mapping
from time import perf_counter
from typing import Literal, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.codec import decode_body
from themis_server.api.routes import Handler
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

    async def create(self, call: Call) -> Answer:
        """Make an import."""
        request = await self._body(call, _to_create)
        if not request.size:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"{request.file_name} is empty", pointer="/size")
        return Answer(201, msgspec.json.encode(await self._imports.create(request.file_name, request.size)))

    async def get(self, call: Call) -> Answer:
        """Tell how far it is."""
        wait_s, began_s = int(call.query()["max_wait_ms"]) / 1000, perf_counter()
        answer = await self._ask(call, GetStatus(wait_s))
        answer.waited_s = min(perf_counter() - began_s, wait_s)
        return answer

    async def delete(self, call: Call) -> Answer:
        """Delete it."""
        call.query()
        return await self._ask(call, StopImport(deletes=True))

    async def send_part(self, call: Call) -> Answer:
        """Keep a part of its file."""
        return await self._ask(call, UploadPart(await self._body(call, _part)))

    async def preview(self, call: Call) -> Answer:
        """Begin a preview."""
        request = await self._body(call, _to_preview)
        return await self._ask(call, StartImport(_checked(request.options)), 202)

    async def start(self, call: Call) -> Answer:
        """Begin to store its rows."""
        request = await self._body(call, _to_start)
        wish = StartImport(_checked(request.options), or_default(request.namespace, "default"), request.collection)
        return await self._ask(call, wish, 202)

    async def cancel(self, call: Call) -> Answer:
        """Stop what it does."""
        call.query()
        return await self._ask(call, StopImport(deletes=False))

    async def rejects(self, call: Call) -> Answer:
        """List the rows that it has not stored."""
        query = call.query()
        return await self._ask(call, ListRejects(str(query.get("cursor", "0")), int(query["limit"])))

    async def _body(self, call: Call, decoder: msgspec.json.Decoder[T]) -> T:
        call.query()
        return decode_body(decoder, await call.body(), strict=self._strict_json)

    async def _ask(self, call: Call, wish: Command, status: int = 200) -> Answer:
        (import_id,) = call.path_values()
        return Answer(status, await self._imports.execute(import_id, wish))


def _checked(sent: models.ImportSettings | msgspec.UnsetType) -> models.ImportSettings:
    """Return options of which also that holds which their schema cannot say."""
    options = or_default(sent, models.ImportSettings())
    if (options.edge_from is msgspec.UNSET) != (options.edge_to is msgspec.UNSET):
        raise ThemisServerError(ErrorCode.INVALID_BODY, "edge_from and edge_to go together", pointer="/options")
    try:
        types = _types.decode(or_default(options.types, msgspec.Raw(b"{}")))
    except (msgspec.MsgspecError, UnicodeDecodeError):
        detail = "types says of columns that they are text, number, fraction, boolean, date or json"
        raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/options/types") from None
    # Written anew: an order is one line, and is compared with the one before.
    return msgspec.structs.replace(options, types=msgspec.Raw(msgspec.json.encode(types, order="sorted")))
