"""Queries: POST /query/aql and its kin."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Final, TypeVar

import msgspec

from themis_server._generated import models
from themis_server.api.answer import Answer
from themis_server.api.asking import Asking
from themis_server.api.call import Call
from themis_server.api.codec import decode_body
from themis_server.api.routes import Handler
from themis_server.config import Query as Settings
from themis_server.coordinator.cluster_queries import ClusterQueries, QueryListing
from themis_server.coordinator.query_info import QueryInfo
from themis_server.coordinator.query_manager import QueryManager
from themis_server.gateway import session

T = TypeVar("T")

_MS_PER_S: Final = 1000

_encode = msgspec.json.Encoder().encode
_following = msgspec.json.Decoder(models.QueryNext)


class QueryHandlers:
    """Serves queries."""

    def __init__(
        self, here: QueryManager, everywhere: ClusterQueries, settings: Settings, *, strict_json: bool
    ) -> None:
        self._here = here
        self._everywhere = everywhere
        self._asking = Asking(settings, here.statements, strict_json=strict_json)
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "queryAql": self.ask,
            "queryNext": self.next,
            "queryClose": self.close,
            "queryExplain": self.explain,
            "queryRunning": self.running,
            "queryStop": self.stop,
            "querySlow": self.slow,
            "queryLanguage": self.language,
        }

    async def ask(self, call: Call) -> Answer:
        """Run a query, and answer its first rows."""
        call.query()
        raw, token = await call.body(), call.header_list(session.HEADER)
        key = call.idempotency_key()
        asked, first = self._asking.asked(raw, token), None
        if key is None:
            first = self._here.try_inline(asked)
        else:
            asked = msgspec.structs.replace(asked, idempotency_key=key)
        if first is None:
            with call.holding(raw):
                first = await call.while_wanted(self._here.run(asked))
        head = f"{session.HEADER}: {first.session}\r\n" if first.session else ""
        if first.is_replay:
            head += "Idempotency-Replayed: true\r\n"
        return Answer(200, first.body, head)

    async def next(self, call: Call) -> Answer:
        """Answer the rows that a cursor leads to."""
        call.query()
        (cursor,) = call.path_values()
        raw = await call.body()
        wanted = decode_body(_following, raw, strict=self._strict_json) if raw else models.QueryNext()
        after, rows_max = _or(wanted.after, None), _or(wanted.batch_size, None)
        return Answer(200, await call.while_wanted(self._everywhere.next(cursor, after, rows_max)))

    async def close(self, call: Call) -> Answer:
        """End the query of a cursor."""
        call.query()
        (cursor,) = call.path_values()
        closed = await self._everywhere.close(cursor)
        return Answer(200, _encode(models.QueryStopped(query_id=closed.query_id, stopped=closed.stopped)))

    async def explain(self, call: Call) -> Answer:
        """Say how a query would be carried out."""
        call.query()
        raw = await call.body()
        asked = self._asking.read(raw, call.header_list(session.HEADER), explains=True)
        with call.holding(raw):
            return Answer(200, (await call.while_wanted(self._here.run(asked))).body)

    # Operating

    async def running(self, call: Call) -> Answer:
        """List the queries that run."""
        call.query()
        return _listed(await self._everywhere.running())

    async def slow(self, call: Call) -> Answer:
        """List the latest queries that took long."""
        call.query()
        return _listed(await self._everywhere.slow())

    async def stop(self, call: Call) -> Answer:
        """Stop a query."""
        call.query()
        (query_id,) = call.path_values()
        stopped = await self._everywhere.stop(query_id)
        return Answer(200, _encode(models.QueryStopped(query_id=query_id, stopped=stopped.stopped)))

    async def language(self, call: Call) -> Answer:
        """Answer the words of the language."""
        call.query()
        return Answer(200, await self._here.language())


def _or(given: T | msgspec.UnsetType, default: T) -> T:
    """Return what was given, or what holds without it."""
    return default if isinstance(given, msgspec.UnsetType) else given


def _listed(everyone: QueryListing) -> Answer:
    items = [_info(query) for query in everyone.queries]
    return Answer(200, _encode(models.QueryList(items=items, missing=everyone.missing)))


def _info(query: QueryInfo) -> models.QueryInfo:
    return models.QueryInfo(
        query_id=query.query_id,
        node_id=query.node_id,
        namespace=query.namespace,
        query=query.query,
        started_at=datetime.fromtimestamp(query.started_ms / _MS_PER_S, UTC),
        running_s=round(query.running_s, 3),
        state=query.state,
        rows=query.rows,
    )
