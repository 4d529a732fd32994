"""The endpoints that convert a namespace to another placement, and show how far that is."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import time_of
from themis_server.conversion.records import ConversionRecords, Progress
from themis_server.conversion.resumer import conversion_job_id
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway

_setting: Final = msgspec.json.Decoder(models.PlacementSetting)


class ConversionHandlers:
    """Serves conversions."""

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, records: ConversionRecords, *, strict_json: bool
    ) -> None:
        self._gateway = gateway
        self._changes = changes
        self._records = records
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {"getPlacement": self.get, "setPlacement": self.start, "cancelConversion": self.cancel}

    async def get(self, call: Call) -> Response:
        """Show the placement of a namespace."""
        call.query()
        (name,) = call.path_values()
        await self._gateway.catalog_sync.confirm(name)
        return await self._describe(name)

    async def start(self, call: Call) -> Response:
        """Start a conversion."""
        call.query()
        (name,) = call.path_values()
        body = decode_body(_setting, await call.body(), strict=self._strict_json)
        await self._change(partial(self._records.start, name, body.placement))
        return await self._describe(name)

    async def cancel(self, call: Call) -> Response:
        """Cancel a conversion."""
        call.query()
        (name,) = call.path_values()
        await self._change(partial(self._records.cancel, name))
        return await self._describe(name)

    async def _change(self, apply: Callable[[], Awaitable[None]]) -> None:
        async def change(_: ResponseRecorder) -> tuple[int, bytes]:
            await apply()
            return 200, b""

        await self._changes.once(None, b"", change)

    async def _describe(self, name: str) -> Response:
        record, view = self._gateway.catalog_sync.catalog.namespace(name).record, self._gateway.routing.topology
        shard = None if record.slot is None else view.current.shard(self._gateway.placement.shard_of(record.slot))
        status = models.PlacementStatus(
            namespace=name,
            placement="hashed" if record.slot is None else "colocated",
            shard=None if shard is None else shard.shard_id,
            dedicated=shard is not None and shard.dedicated == record.slot,
            state="idle",
            copied_entities=0,
            total_entities=0,
        )
        if (conversion := record.conversion) is not None:
            progress = await self._records.progress(name) if conversion.is_active else Progress()
            job = self._gateway.jobs.cached(conversion_job_id(name, conversion)) if conversion.is_active else None
            delay = job.error if job is not None and job.node else ""
            status = msgspec.structs.replace(
                status,
                state=conversion.state,
                target="hashed" if conversion.slot is None else "colocated",
                copied_entities=conversion.entities or progress.copied,
                total_entities=conversion.entities or progress.total,
                error=conversion.error or delay or None,
                started_at=time_of(conversion.started_ms),
                ended_at=time_of(conversion.ended_ms) if conversion.ended_ms else None,
            )
        return Response(200, msgspec.json.encode(status))
