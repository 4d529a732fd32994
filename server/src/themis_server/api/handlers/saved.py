"""Saved queries: list, save, drop."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.catalogue import once, page_by_name, time_of
from themis_server.api.codec import decode_body
from themis_server.api.routes import Handler
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.metadata.registry import Entry
from themis_server.metadata.saved_queries import QueryRecord
from themis_server.metadata.store import Delete, Put

_QUERIES_MAX: Final = 1000
_VIEW: Final = "table"
_encode: Final = msgspec.json.Encoder().encode
_to_save: Final = msgspec.json.Decoder(models.QueryToSave)


class SavedQueryHandlers:
    """Serves saved queries."""

    def __init__(self, freshness: CatalogSync, changes: CatalogChanges, clock: Clock, *, strict_json: bool) -> None:
        self._freshness = freshness
        self._changes = changes
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"listSavedQueries": self.list, "saveQuery": self.save, "dropSavedQuery": self.drop}

    async def list(self, call: Call) -> Answer:
        """List the saved queries of a namespace by name."""
        (namespace,) = call.path_values()
        await self._freshness.confirm_all()
        catalog = self._freshness.catalog
        catalog.namespace(namespace)
        return page_by_name(call, f"queries/{namespace}", catalog.queries.in_namespace(namespace), _described)

    async def save(self, call: Call) -> Answer:
        """Save a query, in the place of one of the same name if there is one."""
        call.query()
        namespace, name = call.path_values()
        raw = await call.body()
        body = decode_body(_to_save, raw, strict=self._strict_json)
        record = QueryRecord(
            title=name if body.title is msgspec.UNSET else body.title,
            text=body.query,
            params="{}" if body.params is msgspec.UNSET else bytes(body.params).decode(),
            view=_VIEW if body.view is msgspec.UNSET else body.view,
            changed_ms=self._clock.unix_ms(),
        )

        async def save(remembered: ResponseRecorder) -> tuple[int, bytes]:
            catalog = self._freshness.catalog
            catalog.namespace(namespace)
            known = catalog.queries.in_namespace(namespace)
            if name not in known and len(known) >= _QUERIES_MAX:
                detail = f"namespace {namespace!r} has {_QUERIES_MAX:,} saved queries, which is as many as it may"
                raise ThemisServerError(ErrorCode.SAVED_QUERY_LIMIT, detail, limit=_QUERIES_MAX)
            key = catalog.queries.key(namespace, name)
            answer = (200, _encode(_described(Entry(namespace, name, record, 0))))
            before = known[name].revision if name in known else 0
            await catalog.commit({key: before}, [Put(key, _encode(record))], remembered(answer))
            return answer

        return await once(self._changes, call, raw, save)

    async def drop(self, call: Call) -> Answer:
        """Drop a saved query."""
        call.query()
        namespace, name = call.path_values()

        async def drop(remembered: ResponseRecorder) -> tuple[int, bytes]:
            catalog = self._freshness.catalog
            catalog.namespace(namespace)
            found = catalog.queries.get(namespace, name)
            key, answer = catalog.queries.key(namespace, name), (200, _encode(models.Dropped(dropped=name)))
            await catalog.commit({key: found.revision}, [Delete(key)], remembered(answer))
            return answer

        return await once(self._changes, call, b"", drop)


def _described(saved: Entry[QueryRecord]) -> models.SavedQuery:
    record = saved.record
    return models.SavedQuery(
        name=saved.name,
        title=record.title,
        query=record.text,
        params=msgspec.Raw(record.params.encode()),
        view=record.view,  # type: ignore[arg-type]
        changed_at=time_of(record.changed_ms),
    )
