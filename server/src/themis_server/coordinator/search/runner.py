"""Runs a search as a query, and builds its `SearchResponse`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

import msgspec
from msgspec import Raw
from msgspec.structs import replace

from themis_server.coordinator.documents.array_warning import ArrayWarnings
from themis_server.coordinator.documents.statements import DocumentStatement
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.query_manager import FirstResponse, WorkerWaiter
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.search.defaults import with_defaults
from themis_server.coordinator.search.request import Search
from themis_server.coordinator.search.statement import compile_search
from themis_server.gateway.facade import Gateway
from themis_server.gateway.features import Feature
from themis_server.gateway.resolve import Action
from themis_server.security.rights import Principal


class _Row(msgspec.Struct):
    hits: Raw
    total: int
    facets: Raw = Raw()


class _Extra(msgspec.Struct):
    warnings: list[Any]
    stats: dict[str, Any]


class _Result(msgspec.Struct):
    """The `QueryResult` of a search, whose documents stay unparsed."""

    results: tuple[_Row]
    extra: _Extra


_encode: Final = msgspec.json.Encoder().encode
_decode_result: Final = msgspec.json.Decoder(_Result).decode


class SearchRunner:
    """Runs searches. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, forwarder: QueryForwarder, array_warnings: ArrayWarnings) -> None:
        self._gateway = gateway
        self._forwarder = forwarder
        self._array_warnings = array_warnings

    async def run(
        self,
        search: Search,
        principal: Principal,
        request_of: Callable[[DocumentStatement], QueryRequest],
        waiter: WorkerWaiter,
    ) -> FirstResponse:
        """Run a search; `request_of` adds the caller's consistency and the node's limits to its statement."""
        handle = await self._gateway.resolve(search.selection.collection, Action.READ, principal=principal)
        self._gateway.require(Feature.SEARCH)
        statement = compile_search(with_defaults(search, handle.collection))
        request = replace(request_of(statement), principal=principal)
        first = await self._forwarder.run(request, waiter)
        result = _decode_result(first.body)
        (row,), extra = result.results, result.extra
        if not row.total:
            extra.warnings += await self._array_warnings.after(statement, request, None)
        response = {
            "hits": row.hits,
            "total": row.total,
            **({"facets": row.facets} if search.facets else {}),
            "aql": statement.text,
            "bind_vars": Raw(request.params),
            "warnings": extra.warnings,
            "stats": extra.stats,
        }
        return replace(first, body=_encode(response))
