"""Endpoints that run a saved query by GET, for dashboards and spreadsheets."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Mapping, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.saved_query_access import SavedQueryAccess
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.sql import SqlHandlers
from themis_server.api.messages.codec import check_integers
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import QueryRequestParser
from themis_server.api.results.csv_rows import format_csv
from themis_server.coordinator.endpoints.saved_queries import BATCH_ROWS, Result, SavedQueryRunner
from themis_server.coordinator.request import QueryRequest
from themis_server.errors import ErrorCode, ThemisServerError, forbidden
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.query.errors import Number
from themis_server.security.rights import QueryScope

_PREFIX: Final = "@"
_HEAD: Final = "X-Content-Type-Options: nosniff\r\n"
_WARNINGS_BYTES_MAX: Final = 3000
"""Proxies refuse a response whose headers exceed 4 KiB."""
_STRING: Final = "a string"
_ANY: Final = "a JSON value"
_KINDS: Final = {
    b'"': _STRING,
    b"n": _ANY,
    b"[": "a JSON array",
    b"{": "a JSON object",
    b"t": "true or false",
    b"f": "true or false",
}
"""The kind of a JSON value by its first byte; all others are numbers."""


class SavedQueryRowHandlers:
    """Serves the results of saved queries."""

    def __init__(
        self, gateway: Gateway, runner: SavedQueryRunner, parser: QueryRequestParser, sql: SqlHandlers
    ) -> None:
        self._sql = sql
        self._catalog_sync = gateway.catalog_sync
        self._access = gateway.access
        self._runner = runner
        self._parser = parser

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"getSavedQueryJson": self.as_json, "getSavedQueryCsv": self.as_csv}

    async def as_json(self, call: Call) -> Response:
        """Return the rows and the warnings."""
        return Response(200, msgspec.json.encode(await self._run(call)), _HEAD)

    async def as_csv(self, call: Call) -> Response:
        """Return the rows as a table, and the warnings in a header."""
        result = await self._run(call)
        table = await asyncio.to_thread(format_csv, result.results)
        return Response(200, table, _HEAD + _warnings_header(result.warnings), "text/csv; charset=utf-8")

    async def _run(self, call: Call) -> Result:
        given = {name[1:]: str(text) for name, text in call.query(_PREFIX).items() if name.startswith(_PREFIX)}
        namespace, name = call.path_values()
        await self._catalog_sync.confirm_all()
        catalog = self._catalog_sync.catalog
        catalog.namespace(namespace)
        saved = catalog.queries.in_namespace(namespace).get(name)
        principal = call.principal
        scope = self._access.records.rights(principal).scope.query
        if scope is not None and (refusal := _refusal(scope, name, saved.record if saved else None, given)):
            raise self._access.refuse(principal, "use", namespace, forbidden(refusal))
        record = catalog.queries.get(namespace, name).record
        caller = SavedQueryAccess(self._access, catalog, principal, namespace)
        if scope is None and not caller.sees(record):
            raise catalog.queries.not_found(namespace, name)
        caller.check_run(name, record)
        params = msgspec.Raw(_bind(record, given))
        if record.is_sql:
            body = models.SqlRequest(query=record.text, params=params, namespace=namespace, batch_size=BATCH_ROWS)
            work = self._run_sql(call, body)
        else:
            work = self._runner.run(await self._request(call, namespace, record.text, params))
        return await call.cancel_on_disconnect(call.while_permitted(work))

    async def _request(self, call: Call, namespace: str, text: str, params: msgspec.Raw) -> QueryRequest:
        query = models.QueryRequest(query=text, params=params, namespace=namespace)
        raw = msgspec.json.encode(query)
        parse = partial(QueryRequestParser.from_model, request=query, raw=raw, token=None)
        return msgspec.structs.replace(await self._parser.run(call, raw, parse), principal=call.principal)

    async def require_attributes(self, call: Call, namespace: str, record: QueryRecord) -> None:
        """Refuse a query that names an attribute which a schema rules out. A draft with other errors may be saved."""
        collections = self._catalog_sync.catalog.collections.get(namespace, {}).values()
        if not any([one.schema.outline for one in collections if one.schema is not None]):
            return
        try:
            await self._runner.explain(
                await self._request(call, namespace, record.text, msgspec.Raw(record.params.encode()))
            )
        except ThemisServerError as error:
            if error.fields.get("error_num") == Number.NOT_IN_SCHEMA or error.code == ErrorCode.SCHEMA_VIOLATION:
                raise

    async def _run_sql(self, call: Call, body: models.SqlRequest) -> Result:
        first = await self._sql.statement(call, body, None).respond()
        return await self._runner.collect(first.body, call.principal)


def _warnings_header(warnings: Sequence[models.QueryWarning]) -> str:
    if not warnings:
        return ""
    length = max([len(one.message) for one in warnings])
    while True:
        value = json.dumps([{"code": one.code, "message": one.message[:length]} for one in warnings])
        if len(value) <= _WARNINGS_BYTES_MAX or not length:
            return f"Themis-Warnings: {value}\r\n"
        length //= 2


def _refusal(scope: QueryScope, name: str, record: QueryRecord | None, given: Mapping[str, str]) -> str | None:
    """Return why a query token does not cover a request. The gate has checked its namespace."""
    if name != scope.name:
        return f"this token is only for the saved query {scope.name!r}"
    if record is not None and record.digest != scope.digest:
        return f"the saved query {name!r} has changed since this token was created; create a new token"
    if fixed := sorted(given.keys() - scope.parameters):
        return f"this token may not set @{fixed[0][:64]}; create one that lists it in query_parameters"
    return None


def _bind(record: QueryRecord, given: Mapping[str, str]) -> bytes:
    """Return the bind parameters as JSON. A URL has no types, so each value gets the type of the saved one."""
    values = record.values
    for name, text in given.items():
        if (problem := record.why_not_settable(name)) is not None:
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, problem, parameter=_PREFIX + name[:64])
        kind = _kind_of(values[name])
        if (value := _parse(text, kind)) is None:
            detail = f"@{name} must be {kind}, like its saved value, not {text[:64]!r}"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter=_PREFIX + name[:64])
        values[name] = value
    return msgspec.json.encode(values)


def _parse(text: str, kind: str) -> msgspec.Raw | None:
    try:
        value = msgspec.json.decode(msgspec.json.encode(text) if kind == _STRING else text, type=msgspec.Raw)
        msgspec.json.decode(value)  # for the range of its numbers
        check_integers(b"[%b]" % bytes(value))
    except (ValueError, RecursionError, ThemisServerError):
        return None
    return value if kind in (_ANY, _kind_of(value)) else None


def _kind_of(value: msgspec.Raw) -> str:
    return _KINDS.get(bytes(value)[:1], "a number")
