"""The endpoints that drop a namespace, and drop or truncate a collection. Each is a write in the history."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Final, TypeVar

import msgspec
from msgspec.structs import replace

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import collection_model, run_idempotent
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.ddl.collection_changes import CollectionChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.history.drops import PURGED
from themis_server.gateway.request.idempotency_keys import origin_of
from themis_server.gateway.resolution.resolver import QualifiedName
from themis_server.metadata.catalog.catalog import Collection, TransactionExtras
from themis_server.metadata.catalog.drops import DropKind
from themis_server.metadata.ddl.retention import Retention
from themis_server.statemachine.commands.pools import KeyOrigin
from themis_server.undo.replays import write_undone

_Result = TypeVar("_Result", models.Dropped, models.Collection)
_Change = Callable[[ResponseRecorder], Awaitable[tuple[int, bytes]]]


class _Written(msgspec.Struct, frozen=True):
    write_id: str = ""


_encode: Final = msgspec.json.Encoder().encode
_decode_written: Final = msgspec.json.Decoder(_Written).decode


class DropHandlers:
    """Serves dropNamespace, dropCollection and truncateCollection."""

    def __init__(self, gateway: Gateway, changes: CatalogChanges, collections: CollectionChanges) -> None:
        self._gateway = gateway
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._collections = collections

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "dropNamespace": self.drop_namespace,
            "dropCollection": self.drop_collection,
            "truncateCollection": self.truncate_collection,
        }

    async def drop_namespace(self, call: Call) -> Response:
        """Drop a namespace; with `force`, also its collections."""
        (name,), force, drops = call.path_values(), bool(call.query()["force"]), self._gateway.drops

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            if call.query()["purge"] and name not in self._catalog.namespaces:
                tenant = await drops.tenant_for(call.principal, name)
                await drops.purge(self._catalog.drops.of(tenant), PURGED)
                return 200, _encode(models.Dropped(dropped=name, not_retained=PURGED))
            if name in self._catalog.namespaces and name in self._gateway.access.oidc_namespaces:
                raise ThemisServerError(
                    ErrorCode.REQUIRED_BY_CONSTRAINT,
                    f"the namespace {name!r} cannot be dropped: the groups that oidc.grants gives a role in it would "
                    "have that role in the next namespace of this name; remove them from the setting on every node "
                    "first, or drop only its collections",
                )
            collections = list(self._catalog.collections.get(name, {}).values()) if force else []
            retention = await self._decide(call, "drop_namespace", collections)
            outcome = 200, _encode(_described(models.Dropped(dropped=name), retention))
            await self._changes.drop_namespace(name, force=force, extras=record_outcome(outcome), retention=retention)
            return outcome

        return await self._once(call, drop)

    async def drop_collection(self, call: Call) -> Response:
        """Drop a collection."""
        namespace, name = call.path_values()

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            if call.query()["purge"] and name not in self._catalog.collections.get(namespace, {}):
                drops = self._catalog.drops.of(self._gateway.access.namespace_id(namespace))
                if alone := [one for one in drops if [member.name for member in one.record.dropped] == [name]]:
                    await self._gateway.drops.purge(alone, PURGED)
                    return 200, _encode(models.Dropped(dropped=name, not_retained=PURGED))
            retention = await self._decide(call, "drop", [self._catalog.collection(namespace, name)])
            outcome = 200, _encode(_described(models.Dropped(dropped=name), retention))
            await self._changes.drop_collection(namespace, name, record_outcome(outcome), retention)
            return outcome

        return await self._once(call, drop)

    async def truncate_collection(self, call: Call) -> Response:
        """Remove all entities of a collection."""
        name = QualifiedName(*call.path_values())

        async def truncate(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            retention, body = await self._decide(call, "truncate", [self._catalog.collection(*name)]), b""

            def extras(empty: Collection) -> TransactionExtras:
                nonlocal body
                body = _encode(_described(collection_model(*name, empty.record), retention))
                return record_outcome((200, body))

            await self._collections.truncate(name, call.principal, extras, retention)
            return 200, body

        response = await self._once(call, truncate)
        await self._collections.finish(name, is_rename=False)
        return response

    async def _decide(self, call: Call, kind: DropKind, collections: Sequence[Collection]) -> Retention:
        namespace, query = call.path_values()[0], call.query()
        self._catalog.namespace(namespace)
        tag, tenant = call.write_tag(call.idempotency_key(), call.path), self._gateway.access.namespace_id(namespace)
        retention = await self._gateway.drops.prepare(tag, kind, tenant, collections, purges=bool(query["purge"]))
        if retention.refusal and query["undoable"]:
            detail = f"nothing was changed, because it could not be undone: {retention.refusal}"
            raise ThemisServerError(ErrorCode.HISTORY_UNAVAILABLE, detail)
        return retention

    async def _once(self, call: Call, change: _Change) -> Response:
        """Commit a drop at most once. A replayed request finishes it too: the first may not have."""
        query = call.query()
        if query["purge"] and query["undoable"]:
            detail = "what is purged cannot be undone; leave out purge or undoable"
            raise ThemisServerError(ErrorCode.INVALID_PARAMETER, detail, parameter="undoable")
        request = b" ".join([name.encode() for name in ("force", "purge") if query.get(name)])
        response = await run_idempotent(self._changes, call, request, change)
        if write_id := _decode_written(response.body).write_id:
            if response.head and origin_of(call.idempotency_key()) != KeyOrigin.GENERATED:  # a replay
                self._require_in_force(call.path_values()[0], bytes.fromhex(write_id))
            await self._gateway.drops.finish(call.path_values()[0], bytes.fromhex(write_id))
            call.details = {"written_as": write_id}
            response.head += f"Themis-Write-Id: {write_id}\r\n"
        return response

    def _require_in_force(self, namespace: str, write_id: bytes) -> None:
        records = [one.record for one in self._catalog.drops.named(namespace) if one.record.write_id == write_id]
        if back := [one.name for record in records for one in record.dropped if one.id in self._catalog.by_id]:
            raise write_undone(f"an undo or a revert has brought back {back[0]}")


def _described(result: _Result, retention: Retention) -> _Result:
    write_id = None if retention.draft is None else retention.draft.write_id.hex()
    return replace(result, write_id=write_id, not_retained=retention.refusal or None)
