"""The endpoint that runs SQL. Its cursors are served like those of AQL."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.query import await_worker, query_response
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.coordinator.query_manager import FirstResponse
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.request import session
from themis_server.sql.messages import Execute, JsonParameters
from themis_server.sql.sessions import SqlSessions
from themis_server.sql.statement import SqlStatement

_decoder: Final = msgspec.json.Decoder(models.SqlRequest)


class SqlHandlers:
    """Serves querySql."""

    def __init__(self, sessions: SqlSessions, parser: QueryRequestParser, *, strict_json: bool) -> None:
        self._sessions = sessions
        self._parser = parser
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"querySql": self.run}

    async def run(self, call: Call) -> Response:
        """Run a statement and return its first batch of rows."""
        call.query()
        raw = await call.body()
        body = decode_body(_decoder, raw, strict=self._strict_json)
        statement = self.statement(call, body, call.header_list(session.HEADER))
        call.use_for_query(statement.request.namespace)
        batch = await await_worker(call, raw, statement.respond())
        return query_response(FirstResponse(batch.body, statement.data.tables.session))

    async def start(self, request: QueryRequest) -> FirstResponse:
        """Run the text of a request as SQL, with its parameters and under its limits."""
        execute = Execute(request.text, JsonParameters(request.params), rows_max=request.rows_max)
        statement = self._sessions.statement(request, execute)
        return FirstResponse((await statement.respond()).body, "", namespaces=statement.data.namespaces)

    def statement(self, call: Call, body: models.SqlRequest, token: str | None) -> SqlStatement:
        """Return the statement of a request, which has not started; `token` is the session token, if any."""
        query = models.QueryRequest(
            query=body.query,
            namespace=body.namespace,
            batch_size=body.batch_size,
            query_id=body.query_id,
            options=models.QueryOptions(**msgspec.structs.asdict(body.options or models.SqlOptions())),
        )
        request = self._parser.from_model(query, b"", token)
        parameters = JsonParameters(bytes(body.params or b""), bytes(body.param_types or b""))
        execute = Execute(body.query, parameters, body.format or "json", request.rows_max)
        return self._sessions.statement(msgspec.structs.replace(request, principal=call.principal), execute)
