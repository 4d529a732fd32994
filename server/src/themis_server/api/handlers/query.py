"""AQL endpoints: run and explain queries, fetch from cursors, list and stop running queries."""

from __future__ import annotations

from collections.abc import Coroutine, Mapping
from contextlib import closing
from datetime import UTC, datetime
from functools import partial
from typing import Any, Final, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.parsers.query_requests import INLINE_BYTES_MAX, QueryRequestParser
from themis_server.api.results.replays import check_replayed_query
from themis_server.config import Query as Settings
from themis_server.coordinator.cluster_queries import ClusterQueries, QueryListing
from themis_server.coordinator.forwarding import QueryForwarder
from themis_server.coordinator.monitoring.query_info import QueryInfo
from themis_server.coordinator.monitoring.slow_statements import SlowStatement
from themis_server.coordinator.query_manager import FirstResponse, QueryManager
from themis_server.coordinator.request import QueryRequest
from themis_server.gateway.facade import Gateway
from themis_server.gateway.request import session
from themis_server.statemachine.commands.pools import KeyOrigin

T = TypeVar("T")

_MS_PER_S: Final = 1000

_encode = msgspec.json.Encoder().encode
_next_request = msgspec.json.Decoder(models.QueryNext)


class _PlanText(msgspec.Struct):
    text: str
    collections: list[models.QueryCollection]


class QueryHandlers:
    """Serves queries."""

    def __init__(
        self,
        gateway: Gateway,
        local: QueryManager,
        forwarder: QueryForwarder,
        cluster: ClusterQueries,
        settings: Settings,
        *,
        strict_json: bool,
    ) -> None:
        self._gateway = gateway
        self._local = local
        self._forwarder = forwarder
        self._cluster = cluster
        self.parser = QueryRequestParser(settings, local.statements, strict_json=strict_json)
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "queryAql": self.run,
            "queryNext": self.next,
            "queryClose": self.close,
            "queryExplain": self.explain,
            "queryRunning": self.running,
            "queryStop": self.stop,
            "querySlow": self.slow,
            "queryLanguage": self.language,
        }

    async def run(self, call: Call) -> Response:
        """Run a query and return its first batch of rows."""
        call.query()
        raw, token = await call.body(), call.header_list(session.HEADER)
        key = call.idempotency_key()
        if len(raw) <= INLINE_BYTES_MAX:
            request = self.parser.parse(raw, token)
        else:
            request = await self.parser.run(call, raw, partial(QueryRequestParser.parse, raw=raw, token=token))
        request = msgspec.structs.replace(
            request,
            principal=call.principal,
            idempotency_key=key and str(key),
            former_key=key and key.former,
            key_origin=key.origin if key else KeyOrigin.CALLER,
        )
        call.use_for_query(request.namespace)
        first = await self._forwarder.run(request, partial(await_worker, call, raw))
        if first.is_replay:
            await check_replayed_query(self._gateway, request, first)
        return query_response(first)

    async def respond(self, call: Call, raw: bytes, request: QueryRequest) -> Response:
        """Run a query that was parsed from the body `raw`."""
        first = await self._forwarder.run(request, partial(await_worker, call, raw))
        if first.is_replay:
            await check_replayed_query(self._gateway, request, first)
        return query_response(first)

    async def next(self, call: Call) -> Response:
        """Return the next batch of a cursor."""
        call.query()
        (cursor,) = call.path_values()
        raw = await call.body()
        body = decode_body(_next_request, raw, strict=self._strict_json) if raw else models.QueryNext()
        after, rows_max = _or(body.after, None), _or(body.batch_size, None)
        return Response(
            200, await call.cancel_on_disconnect(self._cluster.next(cursor, after, rows_max, call.principal))
        )

    async def close(self, call: Call) -> Response:
        """Close a cursor and end its query."""
        call.query()
        (cursor,) = call.path_values()
        closed = await self._cluster.close(cursor, call.principal)
        return Response(200, _encode(models.QueryStopped(query_id=closed.query_id, stopped=closed.stopped)))

    async def explain(self, call: Call) -> Response:
        """Return the execution plan of a query."""
        call.query()
        raw, token = await call.body(), call.header_list(session.HEADER)
        parse = partial(QueryRequestParser.parse_uncached, raw=raw, token=token, explain=True)
        request = await self.parser.run(call, raw, parse)
        request = msgspec.structs.replace(request, principal=call.principal)
        call.use_for_query(request.namespace)
        with call.reserve_body(raw):
            body = (await call.cancel_on_disconnect(self._forwarder.run(request))).body
        if not (plan := msgspec.json.decode(body, type=_PlanText)).text:  # the engine withholds it
            self._local.require_visible_plan(request, "EXPLAIN", [one.name for one in plan.collections])
        return Response(200, body)

    # Monitoring

    async def running(self, call: Call) -> Response:
        """List the running queries."""
        call.query()
        return _list_response(await self._cluster.running(call.principal))

    async def slow(self, call: Call) -> Response:
        """List recent slow queries."""
        call.query()
        return _list_response(await self._cluster.slow(call.principal))

    async def stop(self, call: Call) -> Response:
        """Stop a query."""
        call.query()
        (query_id,) = call.path_values()
        stopped = await self._cluster.stop(query_id, call.principal)
        return Response(200, _encode(models.QueryStopped(query_id=query_id, stopped=stopped.stopped)))

    async def language(self, call: Call) -> Response:
        """Return the description of the query language."""
        call.query()
        return Response(200, await self._local.language())


def query_response(first: FirstResponse) -> Response:
    """Return the response with the first batch of a query."""
    head = f"{session.HEADER}: {first.session}\r\n" if first.session else ""
    if first.is_replay:
        head += "Idempotency-Replayed: true\r\n"
    return Response(200, first.body, head)


async def await_worker(call: Call, body: bytes, work: Coroutine[Any, Any, T]) -> T:
    """Await the long part of a query, which ends if its client disconnects."""
    with closing(work), call.reserve_body(body):
        return await call.cancel_on_disconnect(work)


def _or(given: T | msgspec.UnsetType, default: T) -> T:
    """Return `given`, or `default` if it is unset."""
    return default if isinstance(given, msgspec.UnsetType) else given


def _list_response(listing: QueryListing) -> Response:
    items = [_info(query) for query in listing.queries]
    statements = None if listing.statements is None else list(map(_statement, listing.statements))
    return Response(200, _encode(models.QueryList(items=items, missing=listing.missing, statements=statements)))


def _statement(totals: SlowStatement) -> models.SlowStatement:
    return models.SlowStatement(
        namespace=totals.slowest.namespace,
        statement=totals.text,
        calls=totals.calls,
        total_s=round(totals.total_s, 3),
        rows=totals.rows,
        documents_read=totals.documents_read,
        documents_per_row=round(totals.documents_read / (totals.rows or totals.calls), 1),
        last_started_at=datetime.fromtimestamp(totals.last_started_ms / _MS_PER_S, UTC),
        slowest=_info(totals.slowest),
        suggested_indexes=msgspec.convert(totals.suggested_indexes, list[models.IndexSuggestion], from_attributes=True),
        suggested_routing=msgspec.convert(
            totals.suggested_routing, models.RoutingSuggestion | None, from_attributes=True
        ),
    )


def _info(query: QueryInfo) -> models.QueryInfo:
    return models.QueryInfo(
        query_id=query.query_id,
        node_id=query.node_id,
        namespace=query.namespace,
        query=query.query,
        language="sql" if query.is_sql else None,
        started_at=datetime.fromtimestamp(query.started_ms / _MS_PER_S, UTC),
        running_s=round(query.running_s, 3),
        state=query.state,
        rows=query.rows,
    )
