"""The endpoints that set quotas, and show them with their usage."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway
from themis_server.gateway.quotas.meter import QuotaMeter
from themis_server.gateway.resolution.resolver import Action, QualifiedName
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.keys import namespace_key
from themis_server.metadata.catalog.quotas import counted_names
from themis_server.metadata.catalog.records import Quota
from themis_server.metadata.stores.protocol import Put
from themis_server.security.rights import ALL

_UNLIMITED: Final = Quota()
_encode: Final = msgspec.json.Encoder().encode
_setting: Final = msgspec.json.Decoder(models.QuotaSetting)


class QuotaHandlers:
    """Serves quotas."""

    def __init__(self, gateway: Gateway, changes: CatalogChanges, meter: QuotaMeter, *, strict_json: bool) -> None:
        self._gateway = gateway
        self._access = gateway.access
        self._catalog_sync = gateway.catalog_sync
        self._catalog = gateway.catalog_sync.catalog
        self._changes = changes
        self._meter = meter
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listQuotas": self.list_quotas,
            "getQuota": self.get_quota,
            "setQuota": self.set_quota,
            "clearQuota": self.clear_quota,
            "getCollectionSize": self.collection_size,
        }

    async def collection_size(self, call: Call) -> Response:
        """Show what one collection adds to the usage."""
        call.query()
        name = QualifiedName(*call.path_values())
        handle = await self._gateway.resolve(name, Action.DESCRIBE, principal=call.principal)
        size, is_complete = await self._meter.collection_size(handle.collection)
        return Response(200, _encode(models.CollectionSize(stored_bytes=size, complete=is_complete)))

    async def list_quotas(self, call: Call) -> Response:
        """List the quotas that the caller may see."""
        call.query()
        await self._catalog_sync.confirm_all()
        names = [
            name
            for name in sorted(self._catalog.quotas)
            if self._operates(call) or self._access.allows(call.principal, "read_all", name)
        ]
        return Response(200, _encode(models.QuotaList(items=await self._describe(names) if names else [])))

    async def get_quota(self, call: Call) -> Response:
        """Show the quota and the usage of a namespace."""
        call.query()
        (name,) = call.path_values()
        await self._catalog_sync.confirm_all()
        if not self._operates(call):
            self._access.check(call.principal, "read_all", name)
        self._catalog.namespace(name)
        return Response(200, _encode((await self._describe([name]))[0]))

    async def set_quota(self, call: Call) -> Response:
        """Change some limits of a namespace."""
        call.query()
        (name,) = call.path_values()
        body = decode_body(_setting, await call.body(), strict=self._strict_json)
        limits: dict[str, int | None] = msgspec.to_builtins(msgspec.structs.replace(body, remove=msgspec.UNSET))
        removed = set[str](body.remove or ())
        if both := sorted(limits.keys() & removed):
            detail = f"{both[0]} is both set and removed; leave out one of them"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/remove")
        await self._store(name, {**limits, **dict.fromkeys(removed)})
        return Response(200, _encode((await self._describe([name]))[0]))

    async def clear_quota(self, call: Call) -> Response:
        """Remove the limits of a namespace."""
        call.query()
        (name,) = call.path_values()
        await self._store(name, msgspec.structs.asdict(_UNLIMITED))
        return Response(200, _encode(models.Dropped(dropped=name)))

    def _operates(self, call: Call) -> bool:
        return self._access.allows(call.principal, "operator", ALL)

    async def _store(self, name: str, limits: Mapping[str, int | None]) -> None:
        async def change(_: ResponseRecorder) -> tuple[int, bytes]:
            old, key = self._catalog.namespace(name), namespace_key(name)
            quota = msgspec.structs.replace(old.record.quota or _UNLIMITED, **limits)
            record = msgspec.structs.replace(old.record, quota=None if quota == _UNLIMITED else quota)
            await self._catalog.commit({key: old.revision}, [Put(key, _encode(record))], NO_EXTRAS)
            return 200, b""

        await self._changes.once(None, b"", change)

    async def _describe(self, names: Sequence[str]) -> list[models.Quota]:
        quotas = []
        for name, usage in (await self._meter.measure(names)).items():
            quota = self._catalog.quotas.get(name)
            collections = self._catalog.collections.get(name, {}).values()
            used = models.QuotaUsage(
                stored_bytes=sum(filter(None, usage.stored_bytes.values())),
                collections=len(counted_names([(one.name, one.record) for one in collections])),
                requests_per_s=None if quota is None else usage.requests,
                concurrent_queries=usage.queries,
            )
            limits = models.QuotaLimits(**msgspec.structs.asdict(quota or _UNLIMITED))
            quotas.append(models.Quota(namespace=name, limits=limits, usage=used, missing=usage.missing))
        return quotas
