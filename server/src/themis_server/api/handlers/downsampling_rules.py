"""Downsampling rule endpoints: list, create and drop."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec
from msgspec import UNSET
from msgspec.structs import replace

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import page_by_name, run_idempotent, time_of
from themis_server.clock import Clock
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.facade import Gateway
from themis_server.gateway.series.downsampling import window_size_of
from themis_server.maintenance.downsampling import rules
from themis_server.maintenance.downsampling.progress import Progress, load_progress
from themis_server.maintenance.downsampling.resumer import job_of
from themis_server.metadata.catalog.catalog import Collection
from themis_server.metadata.catalog.records import DownsamplingRule
from themis_server.metadata.stores.protocol import MetadataStore

_encode: Final = msgspec.json.Encoder().encode
_to_create: Final = msgspec.json.Decoder(models.DownsamplingRuleToCreate)


class DownsamplingRuleHandlers:
    """Serves downsampling rules."""

    def __init__(
        self, gateway: Gateway, changes: CatalogChanges, store: MetadataStore, clock: Clock, *, strict_json: bool
    ) -> None:
        self._access = gateway.access
        self._catalog_sync = gateway.catalog_sync
        self._quotas = gateway.storage_quotas
        self._changes = changes
        self._store = store
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listDownsamplingRules": self.list,
            "createDownsamplingRule": self.create,
            "dropDownsamplingRule": self.drop,
        }

    async def list(self, call: Call) -> Response:
        """List the rules of a namespace by their targets."""
        (namespace,) = call.path_values()
        await self._catalog_sync.confirm_all()
        catalog = self._catalog_sync.catalog
        catalog.namespace(namespace)
        found = {
            name: self._model(target, (await load_progress(self._store, target))[0])
            for name, target in dict(catalog.collections.get(namespace, {})).items()
            if (rule := target.record.downsampling) is not None
            and self._access.sees(call.principal, namespace, name, rule.source)
        }
        return page_by_name(call, f"downsampling/{namespace}", found, lambda model: model)

    async def create(self, call: Call) -> Response:
        """Create a rule, or change the interval of the same one."""
        call.query()
        (namespace,) = call.path_values()
        raw = await call.body()
        body = decode_body(_to_create, raw, strict=self._strict_json)
        by, zone = None if body.by is UNSET else tuple(body.by), "UTC" if body.zone is UNSET else body.zone
        rule = DownsamplingRule(body.collection, body.every, tuple(body.aggregates), by, zone, 0, self._clock.unix_ms())
        every = window_size_of(rules.request_of(namespace, rule), body.into)
        interval_s = rules.default_interval_s(every) if body.interval_s is UNSET else body.interval_s
        rule = replace(rule, interval_s=interval_s)

        async def create(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            await self._quotas.require_room(namespace, 1)  # its runs could write nothing
            target = await rules.prepare(self._catalog_sync.catalog, namespace, body.into, rule)
            outcome = 200, _encode(self._model(target, Progress(rule.created_ms)))
            await rules.store(self._catalog_sync.catalog, target, record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, raw, create)

    async def drop(self, call: Call) -> Response:
        """Drop a rule."""
        call.query()
        namespace, into = call.path_values()

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            outcome = 200, _encode(models.Dropped(dropped=into))
            await rules.drop(self._catalog_sync.catalog, namespace, into, record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, b"", drop)

    def _model(self, target: Collection, progress: Progress) -> models.DownsamplingRule:
        rule = target.record.downsampling
        assert rule is not None
        return models.DownsamplingRule(
            collection=rule.source,
            into=target.name,
            every=rule.every,
            aggregates=[*rule.aggregates],
            by=None if rule.by is None else [*rule.by],
            zone=rule.zone,
            interval_s=rule.interval_s,
            job_id=job_of(target, rule).id,
            created_at=time_of(rule.created_ms),
            last_run_at=time_of(progress.began_ms) if progress.began_ms else None,
            lag_s=max(self._clock.unix_ms() - progress.complete_ms, 0) // 1000 if progress.complete_ms else None,
            last_error=progress.error or None,
        )
