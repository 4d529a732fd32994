"""The endpoints that list the writes in a namespace's history, and erase a document or a drop from it."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Annotated, Final

import msgspec

from themis_server._generated import models
from themis_server._generated.urn import uuid_to_bytes
from themis_server.api.calls.call import Call, QueryValue
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.document_requests import parse_key
from themis_server.api.results.catalog import time_of
from themis_server.api.results.listed_drops import listed_drops, merged_page
from themis_server.errors import ErrorCode, ThemisServerError, collection_not_found
from themis_server.gateway.ddl.retained_erasure import erase_retained, retained_as
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.drops import PURGED
from themis_server.gateway.history.labels import is_bookkeeping
from themis_server.gateway.history.listing import NEWEST, Place, list_writes
from themis_server.gateway.history.reader import WriteSummary
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.shard.protocol.history_wire import WriteFilter
from themis_server.statemachine import version as versions
from themis_server.undo.erased_reports import erase_from_reports

_CURSOR_DIGITS: Final = 18
"""In hex: 14 for a version, and 4 for a shard."""
_erase_request: Final = msgspec.json.Decoder(models.EraseRequest)
_purge_request: Final = msgspec.json.Decoder(models.PurgeRequest)
_encode: Final = msgspec.json.Encoder().encode


class HistoryHandlers:
    """Serves listWrites, eraseHistory and purgeDrop."""

    def __init__(self, gateway: Gateway, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"listWrites": self.list, "eraseHistory": self.erase, "purgeDrop": self.purge}

    async def list(self, call: Call) -> Response:
        """List the writes to a namespace, newest first."""
        query, (namespace,), gateway = call.query(), call.path_values(), self._gateway
        since, until = _version(query, "since", 0), _version(query, "until", versions.VERSION_MAX + 1)
        below = _place(str(query["page"])) if "page" in query else NEWEST
        await gateway.drops.tenant_for(call.principal, namespace)
        catalog, drops = gateway.catalog_sync.catalog, gateway.drops.reachable(call.principal, namespace)
        name = str(query["collection"]) if "collection" in query else None
        live = catalog.collections.get(namespace, {}).values()
        names = {one.id: one.name for one in live if one.name == name or not is_bookkeeping(one)}
        chosen = [number for number, one in names.items() if name in (None, one)]
        if name and not chosen and name not in [one.name for drop in drops for one in drop.record.dropped]:
            raise collection_not_found(namespace, name)
        wanted = WriteFilter(frozenset(chosen), int(query["min_documents"]), since, max(until - 1, 0))
        page = await list_writes(gateway.history, wanted, int(query["limit"]), below)
        writes = [(write.found_at, self._model(write, names)) for write in page.writes]
        items, end = merged_page(
            writes, listed_drops(catalog, drops, wanted, name), below, page.end, int(query["limit"])
        )
        listed = models.WritePage(
            items=items,
            next_page=None if end is None else "{:014x}{:04x}".format(*end),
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
            statement=write.statement or None,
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
        uuid = uuid_to_bytes((key := parse_key(body.key)).uuid)
        tenant, catalog = await gateway.drops.tenant_for(call.principal, namespace), gateway.catalog_sync.catalog
        collections = retained_as(catalog, tenant, body.collection)
        found = [await erase_retained(gateway, one, uuid) for one in collections]
        if not found or body.collection in catalog.collections.get(namespace, {}):
            name = QualifiedName(namespace, body.collection)
            handle = await gateway.resolve(name, Action.ALTER, principal=call.principal)
            found.append(await gateway.erase_history(handle.collection.id, uuid))
            collections.append(handle.collection)
        for collection in collections:
            await erase_from_reports(gateway, collection, key)
        return Response(200, _encode(models.Erasure(found=any(found))))

    async def purge(self, call: Call) -> Response:
        """Remove what a drop retains."""
        call.query()
        (namespace,), drops = call.path_values(), self._gateway.drops
        write_id = decode_body(_purge_request, await call.body(), strict=self._strict_json).write_id
        await drops.tenant_for(call.principal, namespace)
        found = [one for one in drops.reachable(call.principal, namespace) if one.record.write_id.hex() == write_id]
        if not found:
            detail = f"the history of {namespace} has no drop {write_id}; `themis-admin history list` shows the ids"
            raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, detail)
        was_retained = await drops.purge(found, PURGED)
        await drops.finish(namespace, bytes.fromhex(write_id))
        return Response(200, _encode(models.Erasure(found=was_retained)))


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
