"""Runs a search as a query, and builds its `SearchResponse`."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

import msgspec
from msgspec import Raw
from msgspec.structs import replace

from themis_server.coordinator.documents.statements import DocumentStatement
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.query_manager import FirstResponse, WorkerWaiter
from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.search.defaults import with_defaults
from themis_server.coordinator.search.request import Search
from themis_server.coordinator.search.statement import SAMPLE_SIZE, compile_field_check, compile_search
from themis_server.gateway.facade import Gateway
from themis_server.gateway.resolution.resolver import Action
from themis_server.query.errors import Number
from themis_server.security.rights import Principal


class _Row(msgspec.Struct):
    hits: Raw
    total: int
    facets: Raw = Raw()
    facets_omitted: Raw = Raw()


class _Extra(msgspec.Struct):
    warnings: list[dict[str, Any]]
    stats: dict[str, Any]


class _Result(msgspec.Struct):
    """The `QueryResult` of a search, whose documents stay unparsed."""

    results: tuple[_Row]
    extra: _Extra


_encode: Final = msgspec.json.Encoder().encode
_decode_result: Final = msgspec.json.Decoder(_Result).decode


class SearchRunner:
    """Runs searches. Event loop only; methods raise `ThemisServerError`."""

    def __init__(self, gateway: Gateway, forwarder: QueryForwarder) -> None:
        self._gateway = gateway
        self._forwarder = forwarder

    async def run(
        self,
        search: Search,
        principal: Principal,
        request_of: Callable[[DocumentStatement], QueryRequest],
        waiter: WorkerWaiter,
    ) -> FirstResponse:
        """Run a search; `request_of` adds the caller's consistency and the node's limits to its statement."""
        handle = await self._gateway.resolve(
            search.selection.collection, Action.READ, principal=principal, enforces=True
        )
        search = with_defaults(search, handle.collection)
        paths = [*search.facets.values(), *(search.projection.paths if search.projection else ())]
        await self._gateway.schemas.require_attributes(handle.collection, handle.restriction, paths)
        statement = compile_search(search)
        request = replace(request_of(statement), principal=principal)
        first = await self._forwarder.run(request, waiter, needs_this_release=True)
        result = _decode_result(first.body)
        (row,), extra = result.results, result.extra
        warnings = [one for one in extra.warnings if not _is_about_missing_vector(one)]
        if not row.total and search.has_text:
            # Only now is a mistake likely enough to be worth more reads.
            check = replace(request_of(compile_field_check(search)), principal=principal)
            warnings += await self._field_warnings(search, check, waiter)
        response = {
            "hits": row.hits,
            "total": row.total,
            **({"facets": row.facets, "facets_omitted": row.facets_omitted} if search.facets else {}),
            "aql": statement.text,
            "bind_vars": Raw(request.params),
            "warnings": warnings,
            "stats": extra.stats,
        }
        return replace(first, body=_encode(response))

    async def _field_warnings(self, search: Search, check: QueryRequest, waiter: WorkerWaiter) -> list[dict[str, Any]]:
        if msgspec.json.decode((await self._forwarder.run(check, waiter)).body)["results"] != [False]:
            return []
        names = ", ".join([repr(field.name) for field in search.fields])
        message = f"none of the first {SAMPLE_SIZE} documents has a text in {names}: check the paths in fields"
        return [{"code": Number.BAD_PARAMETER, "message": message}]


def _is_about_missing_vector(warning: dict[str, Any]) -> bool:
    """A document need not have a vector yet. The statement lets it warn, since that makes the query check the path."""
    return bool(warning["message"].startswith("APPROX_NEAR_") and warning["message"].endswith("expected two arrays"))
