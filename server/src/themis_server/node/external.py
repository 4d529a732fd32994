"""The metadata store outside of the cluster, where one is configured."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from themis_server.admin.node_status import MetadataSeen
from themis_server.config import Config
from themis_server.errors import StartRefusedError
from themis_server.metadata.local_cache import CachingStore, LocalCache
from themis_server.metadata.store import MetadataStore
from themis_server.metadata.topology import Topology
from themis_server.statemachine import meta

if TYPE_CHECKING:
    from themis_server.metadata.etcd import EtcdRewriter, EtcdSettings, EtcdStore


class Etcd:
    """What speaks to the configured etcd. Make it by `etcd_of`."""

    def __init__(self, settings: EtcdSettings, prefix: str) -> None:
        self._settings = settings
        self._prefix = prefix

    def store(self, local: LocalCache) -> EtcdStore:
        """Return the store, with what the node has seen of it."""
        from themis_server.metadata.etcd import EtcdStore

        return EtcdStore(self._settings, self._prefix, local)

    @staticmethod
    def seen_in(local: LocalCache) -> tuple[int, int]:
        """Return how far the node has noted that it saw the store (`EtcdStore.seen`)."""
        from themis_server.metadata.etcd import load_high_water_mark

        return load_high_water_mark(local)

    def rewriting(self) -> EtcdRewriter:
        """Return what changes it while nodes do not believe it."""
        from themis_server.metadata.etcd import EtcdRewriter

        return EtcdRewriter(self._settings, self._prefix)


def check_kind(config: Config, seen: Topology | None, groups: Collection[int]) -> None:
    """Raise `StartRefusedError` if the node's cluster keeps its metadata elsewhere than `metadata.store` says.

    With the other store it would part from its cluster: that one is empty, and `metadata write-back` would fill it.
    The directory tells which it is without a note of its own: only where the metadata is embedded does the topology
    name members of its group, and who founds such a cluster begins with that group.

    Args:
        config: The node's.
        seen: The last topology that it has seen.
        groups: The groups that it has a log of; with none and without a topology it was in no cluster yet.
    """
    if seen is None and not groups:
        return
    kind = "embedded" if meta.GROUP in groups or (seen is not None and seen.metadata) else "etcd"
    if config.metadata.store != kind:
        raise StartRefusedError(
            f"metadata.store is {config.metadata.store}, and the cluster of this node was made with {kind}, which "
            f"cannot be changed later: set it to {kind} again"
        )


def etcd_of(config: Config) -> Etcd | None:
    """Return the configured etcd, None with the embedded store; raises `StartRefusedError` without its driver."""
    settings = config.metadata
    if settings.store != "etcd":
        return None
    try:
        from themis_server.metadata.etcd import EtcdSettings
    except ImportError as error:
        raise StartRefusedError(
            f"metadata.store: etcd needs what the extra of themis-server of that name installs ({error})"
        ) from error
    reached = EtcdSettings(
        settings.etcd_endpoints,
        settings.etcd_ca,
        settings.etcd_cert,
        settings.etcd_key,
        settings.etcd_timeout_s,
    )
    return Etcd(reached, f"{settings.etcd_prefix}{config.node.cluster}")


def external_store(config: Config, local: LocalCache) -> MetadataStore | None:
    """Return the configured store outside of the cluster, None for the embedded one; raises `StartRefusedError`."""
    etcd = etcd_of(config)
    return None if etcd is None else etcd.store(local)


def seen_of(store: MetadataStore, copy: CachingStore) -> MetadataSeen:
    """Return how far this node has seen a store outside of the cluster, of whose catalogue it keeps a copy."""
    revision, last_change = getattr(store, "seen", (0, 0))
    return MetadataSeen(revision, last_change, copy.fingerprint)


async def close(store: MetadataStore) -> None:
    """Close a store outside of the cluster."""
    end = getattr(store, "close", None)
    if end is not None:
        await end()
