"""Schema change endpoints: start, commit, get and list."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from time import perf_counter
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.handlers.schema_change_request import RequestParser
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import page_by_name, run_idempotent
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.catalog import TransactionExtras
from themis_server.metadata.catalog.schema_changes import SchemaChange
from themis_server.schema_changes.records import ChangeRecords, Recorder
from themis_server.schema_changes.request import Request
from themis_server.security.rights import Principal

_encode: Final = msgspec.json.Encoder().encode


class SchemaChangeHandlers:
    """Serves schema changes."""

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, records: ChangeRecords, parser: RequestParser
    ) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._records = records
        self._parser = parser

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listSchemaChanges": self.list,
            "startSchemaChange": self.start,
            "getSchemaChange": self.get,
            "commitSchemaChange": self.commit,
        }

    async def list(self, call: Call) -> Response:
        """List the changes of a namespace by id."""
        (namespace,) = call.path_values()
        await self._gateway.catalog_sync.confirm_all()
        self._catalog.namespace(namespace)
        found = self._catalog.schema_changes.records.in_namespace(namespace)
        return page_by_name(call, f"schema-changes/{namespace}", found, _change_model)

    async def start(self, call: Call) -> Response:
        """Begin a change."""
        (namespace,) = call.path_values()

        async def start(request: Request, recorder: Recorder) -> None:
            await self._gateway.resolver.require_namespace(call.principal, namespace)
            await self._records.start(namespace, request, recorder)

        return await self._submit(call, start)

    async def commit(self, call: Call) -> Response:
        """End the loading of a change."""
        return await self._submit(
            call, lambda request, recorder: self._records.end_loading(self._find(call), request, recorder)
        )

    async def _submit(self, call: Call, store: Callable[[Request, Recorder], Awaitable[None]]) -> Response:
        call.query()
        raw = await call.body()
        request = await call.cancel_on_disconnect(self._parse(call.path_values()[0], raw, call.principal))

        async def change(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            body = b""

            def recorder(stored: SchemaChange) -> TransactionExtras:
                nonlocal body
                body = _encode(_change_model(stored))
                return record_outcome((202, body))

            await store(request._replace(user=call.principal.user), recorder)
            return 202, body

        return await run_idempotent(self._changes, call, raw, change)

    async def _parse(self, namespace: str, raw: bytes, principal: Principal) -> Request:
        limit_s = self._gateway.request_timeout_s
        try:
            async with asyncio.timeout(limit_s):
                return await self._parser.parse(namespace, raw, principal)
        except TimeoutError:
            detail = (
                f"compiling the definitions takes more than {limit_s:g} s (limits.request_timeout_s); split the change"
            )
            raise ThemisServerError(ErrorCode.TRANSACTION_TOO_LARGE, detail) from None

    async def get(self, call: Call) -> Response:
        """Describe a change, after waiting for its end."""
        wait_ms = call.query()["max_wait_ms"]
        assert isinstance(wait_ms, int)
        await self._gateway.catalog_sync.confirm_all()
        began_s = perf_counter()
        if wait_ms and self._find(call).record.is_active:
            await call.cancel_on_disconnect(self._await_end(call, wait_ms / 1000))
        return Response(200, _encode(_change_model(self._find(call))), waited_s=perf_counter() - began_s)

    async def _await_end(self, call: Call, timeout_s: float) -> None:
        with suppress(TimeoutError):
            async with asyncio.timeout(timeout_s):
                while self._find(call).record.is_active:
                    await self._catalog.wait_for_revision(self._catalog.revision + 1, 2 * timeout_s)

    def _find(self, call: Call) -> SchemaChange:
        namespace, change_id = call.path_values()
        self._catalog.namespace(namespace)
        return self._catalog.schema_changes.records.get(namespace, change_id)


def _change_model(change: SchemaChange) -> models.SchemaChange:
    record = change.record
    loading = record.collections if record.state == "loading" else ()
    return models.SchemaChange(
        change_id=change.name,
        label=record.label,
        state=record.state,
        staging=[models.StagingCollection(collection=one.name, name=one.staging_name) for one in loading],
        violations=[
            models.ConstraintViolation(**msgspec.structs.asdict(one) | {"keys": list(one.keys)})
            for one in record.violations
        ],
        error=record.error or None,
    )
