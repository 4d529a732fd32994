"""Saved query endpoints: list, save and drop."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.saved_query_access import SavedQueryAccess
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import page_by_name, run_idempotent, time_of
from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder, within_namespace
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.registry import Entry
from themis_server.metadata.catalog.saved_queries import QueryRecord
from themis_server.metadata.stores.protocol import Delete, Put

_QUERIES_MAX: Final = 1000
OWNED_MAX: Final = 100
_VIEW: Final = "table"
_encode: Final = msgspec.json.Encoder().encode
_to_save: Final = msgspec.json.Decoder(models.QueryToSave)

QueryCheck = Callable[[Call, str, QueryRecord], Awaitable[None]]
"""Raises if a query of a namespace must not be saved."""


class SavedQueryHandlers:
    """Serves saved queries."""

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, clock: Clock, check: QueryCheck, *, strict_json: bool
    ) -> None:
        self._check = check
        self._catalog_sync = gateway.catalog_sync
        self._access = gateway.access
        self._quotas = gateway.storage_quotas
        self._changes = changes
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"listSavedQueries": self.list, "saveQuery": self.save, "dropSavedQuery": self.drop}

    async def list(self, call: Call) -> Response:
        """List the saved queries of a namespace by name."""
        (namespace,) = call.path_values()
        await self._catalog_sync.confirm_all()
        catalog = self._catalog_sync.catalog
        catalog.namespace(namespace)
        caller, stored = self._caller(call, namespace), dict(catalog.queries.in_namespace(namespace))
        seen = await asyncio.to_thread(lambda: {name: one for name, one in stored.items() if caller.sees(one.record)})
        return page_by_name(call, f"queries/{namespace}", seen, _saved_query_model)

    def _caller(self, call: Call, namespace: str) -> SavedQueryAccess:
        return SavedQueryAccess(self._access, self._catalog_sync.catalog, call.principal, namespace)

    async def save(self, call: Call) -> Response:
        """Save a query, replacing any with the same name."""
        call.query()
        namespace, name = call.path_values()
        raw = await call.body()
        body = decode_body(_to_save, raw, strict=self._strict_json)
        wanted = QueryRecord(
            title=name if body.title is msgspec.UNSET else body.title,
            text=body.query,
            params="{}" if body.params is msgspec.UNSET else bytes(body.params).decode(),
            view=_VIEW if body.view is msgspec.UNSET else body.view,
            changed_ms=self._clock.unix_ms(),
            is_sql=body.language == "sql",
        )

        async def save(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            catalog = self._catalog_sync.catalog
            guard = within_namespace(catalog, namespace)
            existing = catalog.queries.in_namespace(namespace)
            if name not in existing and len(existing) >= _QUERIES_MAX:
                detail = f"namespace {namespace!r} has too many saved queries (limit {_QUERIES_MAX:,})"
                raise ThemisServerError(ErrorCode.SAVED_QUERY_LIMIT, detail, limit=_QUERIES_MAX)
            key = catalog.queries.key(namespace, name)
            old, before = (existing[name].record, existing[name].revision) if name in existing else (None, 0)
            caller = self._caller(call, namespace)
            if old is not None:
                caller.check_change(name, old)
            elif sum([caller.owns(one.record) for one in existing.values()]) >= OWNED_MAX:
                detail = f"the caller has too many saved queries (limit {OWNED_MAX}); drop one"
                raise ThemisServerError(ErrorCode.SAVED_QUERY_LIMIT, detail, limit=OWNED_MAX)
            if not wanted.is_sql and (old is None or (old.text, old.params) != (wanted.text, wanted.params)):
                await self._check(call, namespace, wanted)
            version = 0 if old is None else old.changed_ms
            if body.if_version not in (msgspec.UNSET, version):
                raise _changed(name, version)
            # The time is also the version, so it must grow whatever the clocks say.
            record = msgspec.structs.replace(wanted, changed_ms=max(wanted.changed_ms, version + 1))
            if not caller.is_writer:
                record = msgspec.structs.replace(record, owner=call.principal.user, owner_id=call.principal.user_id)
            outcome = (200, _encode(_saved_query_model(Entry(namespace, name, record, 0))))
            async with self._quotas.admit_definition(namespace, record, old):
                await catalog.commit({key: before}, [Put(key, _encode(record))], record_outcome(outcome).joined(guard))
            return outcome

        return await run_idempotent(self._changes, call, raw, save)

    async def drop(self, call: Call) -> Response:
        """Drop a saved query."""
        call.query()
        namespace, name = call.path_values()

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            catalog = self._catalog_sync.catalog
            catalog.namespace(namespace)
            found, caller = catalog.queries.get(namespace, name), self._caller(call, namespace)
            if not caller.sees(found.record):
                raise catalog.queries.not_found(namespace, name)
            caller.check_change(name, found.record)
            key, outcome = catalog.queries.key(namespace, name), (200, _encode(models.Dropped(dropped=name)))
            await catalog.commit({key: found.revision}, [Delete(key)], record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, b"", drop)


def _changed(name: str, version: int) -> ThemisServerError:
    state = f"is at version {version}" if version else "does not exist"
    detail = f"the saved query {name!r} {state}, which if_version does not allow; read it again"
    return ThemisServerError(ErrorCode.PRECONDITION_FAILED, detail, version=version or None)


def _saved_query_model(saved: Entry[QueryRecord]) -> models.SavedQuery:
    record = saved.record
    return models.SavedQuery(
        name=saved.name,
        title=record.title,
        query=record.text,
        params=msgspec.Raw(record.params.encode()),
        view=record.view,  # type: ignore[arg-type]
        language="sql" if record.is_sql else None,
        changed_at=time_of(record.changed_ms),
        version=record.changed_ms,
        owner=record.owner or None,
    )
