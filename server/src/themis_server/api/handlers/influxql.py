"""The two statements of InfluxQL that clients of InfluxDB 1 send before they write."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final
from urllib.parse import parse_qsl

import orjson

from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.agents import check_database, for_influxdb
from themis_server.api.messages.response import Response
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.request.access import AccessControl
from themis_server.metadata.catalog.conflicts import retry_conflicts
from themis_server.metadata.catalog.records import NamespaceOptions

_SHOW: Final = re.compile(r"SHOW\s+DATABASES", re.IGNORECASE)
_CREATE: Final = re.compile(r'CREATE\s+DATABASE\s+(?:"([^"]*)"|(\w+))', re.IGNORECASE)


class InfluxqlHandlers:
    """Serves InfluxDB's `/query`, where a database is a namespace."""

    def __init__(
        self, catalog_sync: CatalogSync, access: AccessControl, clock: Clock, *, auto_create_collections: bool
    ) -> None:
        self._catalog_sync = catalog_sync
        self._access = access
        self._clock = clock
        self._options = NamespaceOptions(auto_create_collections)

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"showInfluxdbDatabases": self.show, "runInfluxdbStatement": self.run}

    async def show(self, call: Call) -> Response:
        """Run a read-only statement."""
        return await self._show(call, _trimmed(str(call.query().get("q", ""))))

    async def run(self, call: Call) -> Response:
        """Run the statement in the form or in the URL."""
        query = call.query()
        form = dict(parse_qsl((await call.body()).decode(errors="replace")))
        statement = _trimmed(form.get("q") or str(query.get("q", "")))
        create = _CREATE.fullmatch(statement)
        if create is None:
            return await self._show(call, statement)
        name = create[2] or create[1]
        check_database(name, "q")
        call.namespaces, call.details = (name,), {"name": name}
        await self._catalog_sync.confirm(name)
        try:
            if name not in self._catalog_sync.catalog.namespaces:
                create_namespace = self._catalog_sync.catalog.create_namespace
                await retry_conflicts(lambda: create_namespace(name, self._options, self._clock.unix_ms()))
        except ThemisServerError as error:
            if error.code != ErrorCode.NAMESPACE_EXISTS:  # another agent was faster
                raise
        return Response(200, b'{"results":[{"statement_id":0}]}')

    async def _show(self, call: Call, statement: str) -> Response:
        if not _SHOW.fullmatch(statement):
            detail = (
                f"{statement[:80]!r} is not supported: the only InfluxQL statements are SHOW DATABASES and, by POST "
                "and without WITH, CREATE DATABASE; query points with /timeseries/query or AQL, and set a "
                "collection's points_retention_days for retention"
            )
            raise for_influxdb(ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="q"))
        await self._catalog_sync.confirm_all()
        names = [
            [name]
            for name in sorted(self._catalog_sync.catalog.namespaces)
            if self._access.allows(call.principal, "use", name)
        ]
        series = {"name": "databases", "columns": ["name"], "values": names}
        return Response(200, orjson.dumps({"results": [{"statement_id": 0, "series": [series]}]}))


def _trimmed(statement: str) -> str:
    return statement.strip().removesuffix(";").rstrip()
