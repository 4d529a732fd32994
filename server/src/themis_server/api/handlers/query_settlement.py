"""The endpoint that tells what a query has written, after its response was lost."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.coordinator.writes.settlement import settle
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.facade import Gateway
from themis_server.statemachine.commands.pools import KeyOrigin


class SettlementHandlers:
    """Serves settleQuery."""

    def __init__(self, gateway: Gateway, parser: QueryRequestParser) -> None:
        self._gateway = gateway
        self._parser = parser

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"settleQuery": self.settle}

    async def settle(self, call: Call) -> Response:
        """Return the final outcome of a query with an idempotency key."""
        call.query()
        raw, key = await call.body(), call.idempotency_key()
        request = await self._parser.run(call, raw, partial(QueryRequestParser.parse_uncached, raw=raw, token=None))
        call.use(request.namespace)
        await self._gateway.access.require(call.principal, "write_some", request.namespace)
        if key is None:
            detail = "the Idempotency-Key header is missing; send the one that the query had"
            raise ThemisServerError(ErrorCode.INVALID_HEADER, detail, parameter="Idempotency-Key")
        request = msgspec.structs.replace(
            request, principal=call.principal, former_key=key.former, key_origin=KeyOrigin.CALLER
        )
        result, was_recorded = await settle(self._gateway, request, str(key))
        outcome = models.SettledQuery(
            state="unknown" if result is None else "committed" if result.error is None else "aborted",
            writes_executed=0 if result is None else result.stats.writes_executed,
            writes_cascaded=0 if result is None else result.stats.writes_cascaded,
        )
        return Response(200, msgspec.json.encode(outcome), "Idempotency-Replayed: true\r\n" if was_recorded else "")
