"""Runs the external metadata store (etcd), if one is configured, importing its optional driver lazily."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Collection
from functools import partial
from typing import TYPE_CHECKING, Final

from themis_server.admin.node_status import MetadataSeen
from themis_server.config import Config
from themis_server.errors import StartRefusedError, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.catalog import catalog
from themis_server.metadata.catalog.barrier import CHANGED
from themis_server.metadata.stores.local_cache import CachingStore, LocalCache
from themis_server.metadata.stores.protocol import MetadataStore
from themis_server.metadata.topology.model import KEY, CurrentTopology, Topology
from themis_server.node.metadata.rollback_guard import RollbackGuard
from themis_server.observability.log import get_logger
from themis_server.statemachine import meta

if TYPE_CHECKING:
    from themis_server.metadata.etcd import EtcdRewriter, EtcdSettings, EtcdStore

_MARKER_S: Final = 0.25
_PEER_CHECK_S: Final = 0.5
_GARBAGE_S: Final = 60.0
_log = get_logger(__name__).limited(burst=3, interval_s=60.0)


class EtcdFactory:
    """Creates clients for the configured etcd. Obtain it from `configured_etcd`."""

    def __init__(self, settings: EtcdSettings, prefix: str) -> None:
        self._settings = settings
        self._prefix = prefix

    def store(self, local: LocalCache, node_id: str) -> EtcdStore:
        """Return the store, with its high-water mark persisted in `local`."""
        from themis_server.metadata.etcd import EtcdStore

        return EtcdStore(
            self._settings,
            self._prefix,
            local,
            node_id=node_id,
            tracked=(CHANGED, KEY),
        )

    def unfenced_store(self) -> EtcdStore:
        """Return the store without a high-water mark, so that it accepts a restored state."""
        from themis_server.metadata.etcd import EtcdStore

        return EtcdStore(self._settings, self._prefix)

    def rewriter(self) -> EtcdRewriter:
        """Return a client that can rewrite the store while the nodes reject it."""
        from themis_server.metadata.etcd import EtcdRewriter

        return EtcdRewriter(self._settings, self._prefix)


class EtcdService:
    """What a running node needs around etcd: the catalog's copy on disk, rollback detection, and cleanup."""

    def __init__(self, me: str, store: EtcdStore, local: LocalCache, view: CurrentTopology, calls: NodeCalls) -> None:
        self._store = store
        self._guard = RollbackGuard(me, store, view, calls)
        self.catalog_store = CachingStore(store, local, catalog.ROOT, self._guard.admit)

    async def check_peers(self) -> None:
        """Compare the store with the running nodes, before this one first uses it."""
        await _attempt(self._guard.check)

    def tasks(self, is_controller: Callable[[], bool]) -> dict[str, Callable[[], Awaitable[None]]]:
        """Return the background tasks by name."""

        async def collect_garbage() -> None:
            if is_controller():
                await self._store.collect_garbage()

        return {
            "etcd-marker": partial(_repeat, self._store.update_marker, _MARKER_S),
            "etcd-peer-check": partial(_repeat, self._guard.check, _PEER_CHECK_S),
            "etcd-garbage": partial(_repeat, collect_garbage, _GARBAGE_S),
        }

    def seen(self) -> MetadataSeen:
        """Return this node's high-water mark, with the state of its cached catalog."""
        mark, copy = self._store.seen, self.catalog_store
        return MetadataSeen(mark.revision, mark.last_change, copy.fingerprint, mark.marker, copy.changed_at)

    async def close(self) -> None:
        """Save the catalog, and close the store."""
        self.catalog_store.flush()
        await self._store.close()


async def _attempt(step: Callable[[], Awaitable[None]]) -> None:
    try:
        await step()
    except ThemisServerError as error:
        _log.info("etcd.task.postponed", why=str(error))


async def _repeat(step: Callable[[], Awaitable[None]], interval_s: float) -> None:
    while True:
        await asyncio.sleep(interval_s)
        await _attempt(step)


def check_store_kind(config: Config, seen: Topology | None, groups: Collection[int]) -> None:
    """Raise `StartRefusedError` if `metadata.store` differs from the kind of store that the node's cluster uses.

    With the other, empty store the node would split from its cluster, and `metadata write-back` would populate it. The
    kind is inferred from the directory: only with embedded metadata does the topology list members of group 0, and the
    founding node starts with that group.

    Args:
        config: The node's configuration.
        seen: The last topology that it has seen.
        groups: The groups that it has a log of; with none and no topology, the node is new.
    """
    if seen is None and not groups:
        return
    kind = "embedded" if meta.GROUP in groups or (seen is not None and seen.metadata) else "etcd"
    if config.metadata.store != kind:
        raise StartRefusedError(
            f"metadata.store is {config.metadata.store}, but this node's cluster was created with {kind}, which "
            f"cannot be changed later: set it to {kind} again"
        )


def configured_etcd(config: Config) -> EtcdFactory | None:
    """Return the configured etcd, None with the embedded store; raises `StartRefusedError` without its driver."""
    settings = config.metadata
    if settings.store != "etcd":
        return None
    try:
        from themis_server.metadata.etcd import EtcdSettings
    except ImportError as error:
        raise StartRefusedError(
            f"metadata.store: etcd requires the extra themis-server[etcd], which is not installed ({error})"
        ) from error
    etcd_settings = EtcdSettings(
        settings.etcd_endpoints,
        settings.etcd_ca,
        settings.etcd_cert,
        settings.etcd_key,
        settings.etcd_timeout_s,
    )
    return EtcdFactory(etcd_settings, f"{settings.etcd_prefix}{config.node.cluster}")


def open_external_store(config: Config, local: LocalCache) -> EtcdStore | None:
    """Return the configured external store, or None for the embedded one; raises `StartRefusedError`."""
    etcd = configured_etcd(config)
    return None if etcd is None else etcd.store(local, config.node.id)


async def initial_groups(external: MetadataStore | None, shards: int) -> range:
    """Return the ids of a new cluster's groups; none if the external store already has a cluster."""
    if external is None:
        return range(shards + 1)
    return range(1, shards + 1) if await external.get(KEY) is None else range(0)
