"""The endpoints that list the writes in a namespace's history, and erase a document from it."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Annotated, Final

import msgspec

from themis_server._generated import models
from themis_server._generated.urn import uuid_to_bytes
from themis_server.api.call import Call, QueryValue
from themis_server.api.catalog import time_of
from themis_server.api.codec import decode_body
from themis_server.api.document_requests import parse_key
from themis_server.api.response import Response
from themis_server.api.routes import Handler
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.listing import NEWEST, Place, list_writes
from themis_server.gateway.history.reader import WriteSummary
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.shard.protocol.history_wire import WriteFilter
from themis_server.statemachine import version as versions

_CURSOR_DIGITS: Final = 18
"""In hex: 14 for a version, and 4 for a shard."""
_erase_request: Final = msgspec.json.Decoder(models.EraseRequest)
_encode: Final = msgspec.json.Encoder().encode


class HistoryHandlers:
    """Serves listWrites and eraseHistory."""

    def __init__(self, gateway: Gateway, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"listWrites": self.list, "eraseHistory": self.erase}

    async def list(self, call: Call) -> Response:
        """List the writes to a namespace, newest first."""
        query, (namespace,), gateway = call.query(), call.path_values(), self._gateway
        since, until = _version(query, "since", 0), _version(query, "until", versions.VERSION_MAX + 1)
        below = _place(str(query["page"])) if "page" in query else NEWEST
        await gateway.catalog_sync.confirm_all()
        catalog = gateway.catalog_sync.catalog
        catalog.namespace(namespace)
        names = {one.id: one.name for one in catalog.collections.get(namespace, {}).values()}
        chosen = [catalog.collection(namespace, str(query["collection"])).id] if "collection" in query else names
        wanted = WriteFilter(frozenset(chosen), int(query["min_documents"]), since, max(until - 1, 0))
        page = await list_writes(gateway.history, wanted, int(query["limit"]), below)
        listed = models.WritePage(
            items=[self._model(write, names) for write in page.writes],
            next_page=None if page.end is None else "{:014x}{:04x}".format(*page.end),
            complete_since=None if page.complete_since_ms is None else time_of(page.complete_since_ms),
        )
        return Response(200, _encode(listed))

    def _model(self, write: WriteSummary, names: Mapping[int, str]) -> models.HistoryWrite:
        """Describe a write's part in one namespace, whose admin must not learn of the others."""
        shown = sorted([(names[number], *counts) for number, counts in write.counts.items() if number in names])
        has_all = write.counts.keys() <= self._gateway.catalog_sync.catalog.by_id.keys()
        return models.HistoryWrite(
            write_id=write.id.hex(),
            time=time_of(write.time_ms),
            user=write.user or None,
            collections=[
                models.WriteCounts(collection=name, inserted=inserted, updated=updated, deleted=deleted)
                for name, inserted, updated, deleted in shown
            ],
            complete=has_all and not (write.is_trimmed or write.unrecorded),
        )

    async def erase(self, call: Call) -> Response:
        """Erase the earlier revisions of a document."""
        call.query()
        (namespace,), gateway = call.path_values(), self._gateway
        body = decode_body(_erase_request, await call.body(), strict=self._strict_json)
        uuid = uuid_to_bytes(parse_key(body.key).uuid)
        handle = await gateway.resolve(
            QualifiedName(namespace, body.collection), Action.ALTER, principal=call.principal
        )
        return Response(200, _encode(models.Erasure(found=await gateway.erase_history(handle.collection.id, uuid))))


def _version(query: Mapping[str, QueryValue], name: str, default: int) -> int:
    """Return the first version at the time in a parameter."""
    if name not in query:
        return default
    try:
        time = msgspec.convert(query[name], Annotated[datetime, msgspec.Meta(tz=True)])
    except msgspec.ValidationError:
        detail = f"{query[name]!r} is not a time with a zone, such as 2026-11-23T08:00:00Z"
        raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter=name) from None
    return versions.from_unix_ms(round(time.timestamp() * 1000))


def _place(cursor: str) -> Place:
    if len(cursor) == _CURSOR_DIGITS and not cursor.strip("0123456789abcdef"):
        place = int(cursor[:-4], 16), int(cursor[-4:], 16)
        if place[0] <= versions.VERSION_MAX:
            return place
    detail = "the page is not one of this listing; start again without it"
    raise ThemisServerError(ErrorCode.INVALID_CURSOR, detail, parameter="page")
