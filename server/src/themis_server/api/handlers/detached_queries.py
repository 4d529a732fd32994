"""Endpoints of detached queries: start one, and get its status and rows."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.problems import item_error
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.api.results.catalog import time_of
from themis_server.coordinator.detached.service import DetachedQueries
from themis_server.coordinator.detached.status import DetachedStatus
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.undo.replays import Replay, require_in_force

_OFFSET_DIGITS_MAX: Final = 15
_encode: Final = msgspec.json.Encoder().encode


class DetachedQueryHandlers:
    """Serves detached queries."""

    def __init__(self, gateway: Gateway, queries: DetachedQueries, parser: QueryRequestParser) -> None:
        self._gateway = gateway
        self._queries = queries
        self._parser = parser

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "startQuery": self.start,
            "listDetachedQueries": self.list,
            "getDetachedQuery": self.get,
            "listDetachedQueryRows": self.rows,
        }

    async def start(self, call: Call) -> Response:
        """Start a query, and return without waiting for it."""
        call.query()
        raw, key = await call.body(), call.idempotency_key()
        request = await self._parser.run(call, raw, partial(QueryRequestParser.parse_detached, raw=raw))
        call.use_for_query(request.namespace)
        status, is_replay = await self._queries.start(msgspec.structs.replace(request, principal=call.principal), key)
        if is_replay and status.write_id:
            replay = Replay(key, bytes.fromhex(status.write_id), (request.namespace,), {}, status.info.started_ms)
            await require_in_force(self._gateway, replay)
        return Response(202, _encode(_model(status)), "Idempotency-Replayed: true\r\n" if is_replay else "")

    async def list(self, call: Call) -> Response:
        """List the queries that the caller may see."""
        call.query()
        found, missing = await self._queries.listing(call.principal)
        return Response(200, _encode(models.DetachedQueryList(items=list(map(_model, found)), missing=missing)))

    async def get(self, call: Call) -> Response:
        """Return the status of a query."""
        call.query()
        (query_id,) = call.path_values()
        return Response(200, _encode(_model(await self._queries.status(query_id, call.principal))))

    async def rows(self, call: Call) -> Response:
        """Return a page of rows. Its cursor is the number of the next row."""
        query, (query_id,) = call.query(), call.path_values()
        limit, cursor = query["limit"], str(query.get("cursor", 0))
        assert isinstance(limit, int)
        if not (cursor.isascii() and cursor.isdecimal() and len(cursor) <= _OFFSET_DIGITS_MAX):
            detail = "the cursor is not from a page of these rows; start again without it"
            raise ThemisServerError(ErrorCode.INVALID_CURSOR, detail, parameter="cursor")
        rows, count = await self._queries.rows(query_id, int(cursor), limit, call.principal)
        end = int(cursor) + len(rows)
        more = b',"cursor":"%d"' % end if end < count else b""
        return Response(200, b'{"items":[%b]%b}' % (b",".join(rows), more))


def _model(status: DetachedStatus) -> models.DetachedQuery:
    info = status.info
    return models.DetachedQuery(
        query_id=info.query_id,
        node_id=info.node_id,
        namespace=info.namespace,
        query=info.query,
        started_at=time_of(info.started_ms),
        running_s=round(info.running_s, 3),
        state=status.state,
        documents_read=status.documents_read,
        writes_executed=status.writes_executed,
        writes_cascaded=status.writes_cascaded or None,
        write_id=status.write_id or None,
        rows=info.rows,
        warnings=[models.QueryWarning(code=code, message=message) for code, message in status.warnings],
        error=None if status.error is None else item_error(ThemisServerError(*status.error), with_key=False),
    )
