"""Builds the services that report on a node's encryption and rotate its keys."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass
from functools import partial

from themis_server.admin.audit.recorder import Recorder
from themis_server.admin.encryption.cluster import ClusterEncryption, LocalEncryption
from themis_server.admin.encryption.rewriting import FileOwners
from themis_server.admin.encryption.rotation import DataKeyRotations, KeyRotator, PlaintextNode
from themis_server.api.handlers.encryption import EncryptionHandlers
from themis_server.jobs.registry import JobRegistry
from themis_server.node.wiring.components import Components
from themis_server.peer import Handler
from themis_server.worker.bulk.pool import BulkPool
from themis_server.worker.pool import WorkerPool


@dataclass(frozen=True)
class KeyManagement:
    """The HTTP handlers, peer methods and background jobs of encryption at rest."""

    handlers: EncryptionHandlers
    methods: Mapping[str, Handler]
    jobs: Mapping[str, Callable[[], Awaitable[None]]]


def build_key_management(
    components: Components, workers: WorkerPool, audit: Recorder, registry: JobRegistry
) -> KeyManagement:
    """Build them, also for a plaintext node."""
    config, jobs, rotator = components.config, {}, None
    local: LocalEncryption = PlaintextNode(config)
    if components.keyring is not None:
        owners = FileOwners(
            databases=components.databases,
            audit_chains=list(audit.chains.values()),
            replace_workers=partial(_replace_workers, workers, components.bulk_pool),
        )
        local = rotator = KeyRotator(config, components.keyring, owners, components.clock, components.instruments)
        jobs["key-upkeep"] = rotator.maintain
    registry.register(DataKeyRotations(rotator))
    cluster = ClusterEncryption(config.node.id, local, components.topology, components.node_calls)
    return KeyManagement(EncryptionHandlers(cluster, strict_json=config.limits.strict_json), cluster.handlers(), jobs)


async def _replace_workers(queries: WorkerPool, bulk: BulkPool) -> None:
    await queries.replace_workers()
    await bulk.replace_workers()
