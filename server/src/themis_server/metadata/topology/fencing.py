"""Rollback protection: rejects a metadata store whose topology is older than one this node has already seen.

A store rolls back when it is restored from a backup or when the wrong one is configured. Acting on it would assign
shards to nodes that dropped them long ago. The node therefore persists the last topology it saw and rejects an older
epoch, the same epoch with different contents, another cluster's topology, or a missing one. It then reports itself
degraded and rejects topology changes; reads and writes of data continue.
"""

from __future__ import annotations

from typing import Final

import msgspec
from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.local_cache import InMemoryCache, LocalCache
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import Topology
from themis_server.storage.errors import DiskFull

NAME: Final = "topology"
OLDER: Final = "metadata store is older than this node has seen"


class Fence:
    """Holds the last topology seen and checks the store against it.

    Args:
        local: Persists the topology across restarts, in its stored encoding; in memory if omitted.

    `rejection` explains to an operator why the store is rejected, and is empty otherwise.
    """

    def __init__(self, local: LocalCache | None = None) -> None:
        self._local: LocalCache = InMemoryCache() if local is None else local
        saved = self._local.load(NAME)
        self.seen: Topology | None = None if saved is None else topologies.decode(saved)
        self.rejection = ""

    def admit(self, data: bytes) -> Topology | None:
        """Validate, persist and return a topology read from the store; return None and set `rejection` if invalid.

        Raises:
            ThemisServerError: internal if the data is not a topology; metadata_unavailable if the disk is too full to
                persist it, in which case it is not accepted.
        """
        topology = self._read(data)
        reason = self._rejection_reason(topology)
        if reason:
            self.rejection = reason
            return None
        self.rejection = ""
        if topology != self.seen:
            try:
                self._local.save(NAME, topologies.encode(topology))
            except DiskFull as full:
                raise ThemisServerError(
                    ErrorCode.METADATA_UNAVAILABLE,
                    f"this node cannot persist the topology of epoch {topology.epoch}: {full}",
                ) from full
            self.seen = topology
        return topology

    def would_reject(self, data: bytes | None) -> bool:
        """Return whether this topology, or its absence, would be rejected; raises internal like `admit`."""
        return self.seen is not None if data is None else bool(self._rejection_reason(self._read(data)))

    def mark_missing(self) -> None:
        """Record that the store has no topology, which is a rollback if this node has seen one."""
        if self.seen is not None:
            self.rejection = f"{OLDER}: it has no topology, this node has seen epoch {self.seen.epoch}"

    def mark_outdated(self, detail: str) -> None:
        """Record that the store itself detected a rollback."""
        self.rejection = detail if OLDER in detail else f"{OLDER}: {detail}"

    def check(self) -> None:
        """Raise metadata_outdated while the store is rejected."""
        if self.rejection:
            raise outdated(self.rejection)

    def _read(self, data: bytes) -> Topology:
        try:
            topology = topologies.decode(data)
        except msgspec.MsgspecError as error:
            raise ThemisServerError(
                ErrorCode.INTERNAL, f"the topology in the metadata store cannot be decoded: {error}"
            ) from error
        if self.seen is not None and not releases.at_least(topology.release, self.seen.release):
            # The release never decreases: the writer runs a release that predates the field and omitted it.
            topology = replace(topology, release=self.seen.release)
        return topology

    def _rejection_reason(self, topology: Topology) -> str:
        seen = self.seen
        if seen is None:
            return ""
        if seen.cluster and topology.cluster and topology.cluster != seen.cluster:
            return f"metadata store belongs to another cluster: {topology.cluster}, this node belongs to {seen.cluster}"
        if topology.epoch < seen.epoch:
            return f"{OLDER}: its topology has epoch {topology.epoch}, this node has seen {seen.epoch}"
        # Release 0.3 drops packed tokens from its copy if it is started once more, before it refuses to run.
        if topology.epoch == seen.epoch and seen.tokens and topology != seen:
            return f"{OLDER}: its topology of epoch {topology.epoch} differs from the one this node has seen"
        return ""


def outdated(detail: str) -> ThemisServerError:
    """Return a metadata_outdated error."""
    return ThemisServerError(ErrorCode.METADATA_OUTDATED, detail)
