"""Builds the quotas and the audit log of a node."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from typing import Final

from themis_server.admin.audit.cluster import ClusterAudit
from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.stale_scopes import revoke_stale_scopes
from themis_server.api.access.auditor import Auditor
from themis_server.api.calls.metering import Meter
from themis_server.api.handlers.audit import AuditHandlers
from themis_server.api.handlers.quotas import QuotaHandlers
from themis_server.errors import ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.facade import Gateway
from themis_server.gateway.quotas.meter import QuotaMeter
from themis_server.node.wiring.components import Components
from themis_server.observability.log import get_logger
from themis_server.peer import Handler
from themis_server.shard.reads.index_sizes import IndexSizes
from themis_server.shard.reads.point_sizes import PointSizes

_SCOPES_WAIT_S: Final = 2.0
_log = get_logger(__name__).limited()


@dataclass(frozen=True)
class Governance:
    """The parts of quotas and auditing above the gateway."""

    meter: Meter
    auditor: Auditor
    recorder: Recorder
    handlers: tuple[QuotaHandlers, AuditHandlers]
    methods: Mapping[str, Handler]
    jobs: Mapping[str, Callable[[], Awaitable[None]]]
    wait_for_scopes: Callable[[], Awaitable[None]]
    """Waits until stale scopes are revoked; only briefly, since a node also starts without the metadata."""


def build_governance(components: Components, gateway: Gateway, changes: CatalogChanges) -> Governance:
    """Build the measurement of quotas, the audit log, and their handlers."""
    config, clock, calls = components.config, components.clock, components.node_calls
    points, indexes = PointSizes(components.take_view, clock), IndexSizes(components.take_view, clock)
    usage = QuotaMeter(
        gateway.routing, components.catalog, gateway.request_quotas, points, indexes, components.cluster_health, calls
    )
    gateway.storage_quotas.meter = usage
    directory, keys = config.node.data_path / "audit", components.keyring.keys if components.keyring else None
    recorder = Recorder(directory, config.audit.log_bytes_max, clock, components.instruments, keys)
    audit = ClusterAudit(config.node.id, recorder, components.topology, calls)
    revoked = asyncio.Event()

    async def wait_for_scopes() -> None:
        if any([token.scope.namespaces for token in gateway.access.records.tokens.values()]):
            with suppress(TimeoutError):
                await asyncio.wait_for(revoked.wait(), _SCOPES_WAIT_S)

    async def revoke_scopes_once() -> None:
        try:
            await revoke_stale_scopes(components.catalog, recorder.chains["administration"].files)
        except ThemisServerError as error:
            _log.warning("access.scopes.unchecked", why=str(error))
        else:
            revoked.set()
            await asyncio.Event().wait()  # a job that returns is run again

    return Governance(
        Meter(gateway.request_quotas, components.instruments.quota_refusals),
        Auditor(recorder, gateway.access, config.audit, clock),
        recorder,
        (QuotaHandlers(gateway, changes, usage, strict_json=config.limits.strict_json), AuditHandlers(gateway, audit)),
        usage.handlers() | audit.handlers(),
        {"audit": recorder.run, "stale-scopes": revoke_scopes_once},
        wait_for_scopes,
    )
