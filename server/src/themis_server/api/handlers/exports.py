"""Endpoints that export a query or a collection, and download the resulting file."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from functools import partial
from typing import Any, Final
from urllib.parse import quote

import msgspec
from aiohttp.http import HttpVersion11

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.sql import SqlHandlers
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.clock import Clock
from themis_server.config import Config
from themis_server.coordinator.detached.service import DetachedQueries
from themis_server.coordinator.inline.statements import StatementCache
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.files.export_status import ExportStatus
from themis_server.files.exports import Export, Exports, ExportTarget, losses_of
from themis_server.files.messages import WriteCsv, or_default
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action, QualifiedName

_NOT_IN_NAMES: Final = re.compile(r"[\x00-\x1f\x7f/\\]")
_NOT_PLAIN: Final = re.compile(r"[^A-Za-z0-9 ._-]")
_request = msgspec.json.Decoder(models.ExportRequest)
_collection_request = msgspec.json.Decoder(models.CollectionExportRequest)


class ExportHandlers:
    """Handlers for exports. `endpoint` returns the URL at which clients reach this node."""

    def __init__(
        self,
        exports: Exports,
        sql: SqlHandlers,
        detached: DetachedQueries,
        gateway: Gateway,
        endpoint: Callable[[], str],
        clock: Clock,
        config: Config,
    ) -> None:
        self._exports = exports
        self._sql = sql
        self._detached = detached
        self._gateway = gateway
        self._endpoint = endpoint
        self._clock = clock
        self._wait_s = config.files.export_wait_s
        self._strict_json = config.limits.strict_json
        self._parser = QueryRequestParser(config.query, StatementCache(), strict_json=self._strict_json)

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "createExport": self.create,
            "exportCollection": self.export_collection,
            "exportDetachedQuery": self.export_detached,
            "downloadExport": self.download,
            "getExport": self.get,
            "cancelExport": self.cancel,
        }

    async def create(self, call: Call) -> Response:
        """Start a query and return the download URL for its rows."""
        call.query()
        raw = await call.body()
        request = decode_body(_request, raw, strict=self._strict_json)
        options = models.QueryOptions(memory_limit=request.memory_limit)
        query = models.QueryRequest(
            query=request.query, params=request.params, namespace=request.namespace, options=options
        )
        target = _export_target(request, "export")
        parse = partial(QueryRequestParser.from_model, request=query, raw=raw, token=None)
        parsed = msgspec.structs.replace(await self._parser.run(call, raw, parse), principal=call.principal)
        call.use_for_query(parsed.namespace)
        start = self._sql.start if request.language == "sql" else None
        export = await call.cancel_on_disconnect(self._exports.create(parsed, target, start))
        location = models.FileExport(query_id=export.query_id, **self._address(export))
        return Response(201, msgspec.json.encode(location))

    async def export_collection(self, call: Call) -> Response:
        """Return a download URL for all rows of a collection."""
        call.query()
        namespace, name = call.path_values()
        target = _export_target(decode_body(_collection_request, await call.body(), strict=self._strict_json), name)
        # The rows are listed with the caller's rights.
        collection = (
            await self._gateway.resolve(
                QualifiedName(namespace, name), Action.READ, principal=call.principal, enforces=True
            )
        ).collection
        export = self._exports.create_for_collection(collection, target, call.principal)
        location = models.CollectionExport(notes=losses_of(collection, target), **self._address(export))
        return Response(201, msgspec.json.encode(location))

    async def export_detached(self, call: Call) -> Response:
        """Return a download URL for the stored rows of a detached query."""
        call.query()
        (query_id,) = call.path_values()
        target = _export_target(decode_body(_collection_request, await call.body(), strict=self._strict_json), "export")
        export = await self._exports.create_for_detached(self._detached, query_id, target, call.principal)
        return Response(201, msgspec.json.encode(models.FileExport(query_id=query_id, **self._address(export))))

    async def get(self, call: Call) -> Response:
        """Return the progress or the outcome of an export."""
        return _status_response(self._status(call))

    async def cancel(self, call: Call) -> Response:
        """End an export, unless it has finished."""
        if (status := self._status(call)).cancel is not None:
            status.cancel()
        return _status_response(status)

    def _status(self, call: Call) -> ExportStatus:
        call.query()
        (export_id,) = call.path_values()
        return self._exports.statuses.get(export_id, call.principal)

    def _address(self, export: Export) -> dict[str, Any]:
        path = f"/query/exports/{export.ticket}"
        expires_at = datetime.fromtimestamp(self._clock.unix_ms() / 1000 + self._wait_s, UTC)
        return {
            "path": path,
            "url": self._endpoint() + path,
            "file_name": export.target.name,
            "export_id": export.status.export_id,
            "expires_at": expires_at,
        }

    async def download(self, call: Call) -> Response:
        """Stream the file."""
        call.query()
        (ticket,) = call.path_values()
        if call.request.version < HttpVersion11:
            detail = "a download needs HTTP/1.1, also through proxies: without chunks a truncated file looks complete"
            raise ThemisServerError(ErrorCode.BAD_REQUEST, detail)
        export = self._exports.find(ticket) if call.request.method == "HEAD" else self._exports.take(ticket)
        name = export.target.name
        names = f"filename=\"{_NOT_PLAIN.sub('_', name)}\"; filename*=UTF-8''{quote(name)}"  # RFC 6266
        head = f"Content-Disposition: attachment; {names}\r\nX-Content-Type-Options: nosniff\r\n"
        response = Response(200, head=head, media_type="application/octet-stream")
        response.stream = partial(self._exports.write, export)
        return response


def _status_response(status: ExportStatus) -> Response:
    model = models.ExportStatus(
        export_id=status.export_id,
        state=status.state,
        bytes_sent=status.bytes_sent,
        error=status.error,
        warnings=status.extra.warnings or None,
    )
    return Response(200, msgspec.json.encode(model))


def _export_target(request: models.ExportRequest | models.CollectionExportRequest, stem: str) -> ExportTarget:
    form: models.ExportFormat = or_default(request.format, "ndjson")
    name = _NOT_IN_NAMES.sub("_", or_default(request.file_name, f"{stem}.{form}"))
    return ExportTarget(name, form, WriteCsv(or_default(request.separator, ","), or_default(request.decimal, ".")))
