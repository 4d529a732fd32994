"""Decides whether, and how, a stopped node's cached metadata can be written back to a restored etcd.

Every node rejects a rolled-back store (`fencing`), but the changes since the backup are not lost: each node caches the
last topology and catalog it saw. The node with the newest state writes them back, with an epoch and revisions above any
that a node has seen, after which all nodes accept the store again.

Revisions and epochs are comparable only within one history. A node that missed the lost changes may have followed the
restored store to higher ones, and is still the older one.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

import msgspec

from themis_server.metadata.catalog import access, catalog
from themis_server.metadata.catalog.barrier import CHANGED
from themis_server.metadata.catalog.collection_ids import COUNTERS, skip_ids
from themis_server.metadata.stores.high_water_mark import MARKERS, WRITTEN_BACK, HighWaterMark, StoreMarks
from themis_server.metadata.stores.local_cache import LocalCache, fingerprint, load_listing
from themis_server.metadata.stores.protocol import Delete, Listing, Put
from themis_server.metadata.topology import fencing
from themis_server.metadata.topology.model import KEY, Topology, encode

EPOCHS_SKIPPED: Final = 1000
"""Used when a node that may have newer state was excluded."""
REVISIONS_SKIPPED: Final = 1000
"""Added to the highest revision that a node reports, since it may see more before the write-back."""


class CachedMetadata(NamedTuple):
    """The metadata cached by this node.

    Args:
        topology: The topology.
        catalog: The catalog, by key.
        revision: The highest store revision it has seen.
        last_change: The revision of the last change of this cluster that it has seen.
        marker: The revision of its marker.
        catalog_revision: The revision of the last change in its catalog.
    """

    topology: Topology
    catalog: Mapping[str, bytes]
    revision: int
    last_change: int
    marker: int = 0
    catalog_revision: int = 0

    def is_behind(self, other: PeerState) -> bool:
        """Return whether another node has newer state than this one.

        A later change counts only if the catalogs differ; most changes do not touch the catalog.
        """
        if other.epoch is None or other.epoch > self.topology.epoch:
            return True
        if other.catalog == fingerprint(self.catalog):
            return False
        if other.catalog_revision not in (0, self.catalog_revision):  # a node's copy may lag behind its mark
            return other.catalog_revision > self.catalog_revision
        return other.last_change > self.last_change


class PeerState(NamedTuple):
    """The state reported by another node; `epoch` is None if it did not respond."""

    node_id: str
    epoch: int | None = None
    revision: int = 0
    last_change: int = 0
    catalog: str = ""
    marker: int = 0
    catalog_revision: int = 0


class StoreState(NamedTuple):
    """The contents of the store; `topology` is None if it has none."""

    topology: Topology | None
    topology_revision: int
    catalog: Listing
    revision: int
    last_change: int
    markers: Mapping[str, int] = {}

    def lacks(self, node_id: str, node: CachedMetadata | PeerState) -> bool:
        """Return whether a node has seen changes that the store does not have."""
        seen = HighWaterMark(node.revision, node.last_change, node.marker)
        return StoreMarks(self.revision, self.last_change, self.markers).lacks(node_id, seen)


def load_cached(local: LocalCache, seen: HighWaterMark) -> CachedMetadata | None:
    """Return a node's cached metadata, or None if it has never seen a topology; `seen` is its high-water mark."""
    topology = fencing.Fence(local).seen
    if topology is None or not topology.tokens:
        return None
    listing = load_listing(local, catalog.ROOT)
    values = {} if listing is None else {key: value.data for key, value in listing.values.items()}
    return CachedMetadata(topology, values, *seen, catalog_revision=0 if listing is None else listing.changed_at)


@dataclass(frozen=True)
class Comparison:
    """Compares this node's cached metadata with the store and the other nodes.

    Args:
        cached: What would be written back.
        stored: The contents of the store.
        others: The other nodes of the topology.
        without: The nodes that the operator excludes.
        me: This node.
    """

    cached: CachedMetadata
    stored: StoreState
    others: Sequence[PeerState]
    without: frozenset[str]
    me: str = ""

    @property
    def responders(self) -> list[PeerState]:
        """The other nodes that responded."""
        return [other for other in self.others if other.epoch is not None]

    @property
    def needed(self) -> bool:
        """Whether any node would reject the store in its current state."""
        stored, epoch = self.stored, self.cached.topology.epoch
        if stored.topology is None or stored.topology.epoch < epoch:
            return True
        return stored.lacks(self.me, self.cached) or any(stored.lacks(one.node_id, one) for one in self.responders)

    def rejection_reason(self) -> str:
        """Return why the write-back is unsafe; empty if it is safe."""
        local_copy, stored = self.cached.topology, self.stored.topology
        if stored is not None and stored.cluster and local_copy.cluster and stored.cluster != local_copy.cluster:
            return f"the store belongs to another cluster: {stored.cluster}, this node belongs to {local_copy.cluster}"
        is_ahead = self.stored.lacks(self.me, self.cached)
        followers = [one for one in self.responders if is_ahead and not self.stored.lacks(one.node_id, one)]
        if stored is not None and stored.epoch > local_copy.epoch and not (followers or (is_ahead and self.without)):
            return f"the store's topology has epoch {stored.epoch}, which is newer than this node's {local_copy.epoch}"
        unknown = self.without - {other.node_id for other in self.others}
        if unknown:
            return f"the topology has no other node {', '.join(sorted(unknown))}"
        for other in self.others:
            if other.node_id in self.without:
                continue
            if other.epoch is None:
                return (
                    f"{other.node_id} is not responding and may have newer metadata: start it, or exclude it "
                    f"(--without {other.node_id}) if it is lost"
                )
            if other in followers:
                if diverged := self._diverged_keys():
                    return (
                        f"{other.node_id} has used the restored etcd, where {len(diverged)} entries have "
                        f"changed since, such as {diverged[0]}: discard those changes with --without {other.node_id}, "
                        f"or write back from there with --without {self.me}"
                    )
            elif self.cached.is_behind(other) or (not is_ahead and self.stored.lacks(other.node_id, other)):
                return f"{other.node_id} has newer metadata: start this node, stop that one, and write back from there"
        return ""

    def _diverged_keys(self) -> list[str]:
        """Return the definitions, users and placement that the store has changed in a history of its own."""
        cached, ignored = self.cached, (*COUNTERS, CHANGED, access.TOKENS, access.TOKEN_KEY, access.CHANGED)
        keys = [
            key
            for key, value in self.stored.catalog.values.items()
            if value.revision > cached.catalog_revision
            and value.data != cached.catalog.get(key)
            and not key.startswith(ignored)
        ]
        own, stored = cached.topology, self.stored.topology or cached.topology
        placements = [(one.tokens, [shard.voters for shard in one.shards]) for one in (own, stored)]
        return [KEY, *keys] if stored.epoch >= own.epoch and placements[0] != placements[1] else keys

    @property
    def revision(self) -> int:
        """The revision to which the store is advanced before anything is written."""
        seen = max([self.cached.revision, *(other.revision for other in self.responders)])
        return max(seen + REVISIONS_SKIPPED, self.stored.revision)

    def topology(self) -> Topology:
        """Return the topology to write: this node's, with a higher epoch."""
        local_copy = self.cached.topology
        responded = {other.node_id for other in self.responders}
        all_responded = all(other.node_id in responded for other in self.others)
        stored = self.stored.topology or local_copy
        highest = max([local_copy.epoch, stored.epoch, *(other.epoch or 0 for other in self.others)])
        return msgspec.structs.replace(local_copy, epoch=highest + (1 if all_responded else EPOCHS_SKIPPED))

    def catalog(self) -> list[Put | Delete]:
        """Return the operations that make the stored catalog equal to the cached one."""
        stored = self.stored.catalog.values
        desired = dict(self.cached.catalog)
        for key, value in stored.items():
            if key.startswith(COUNTERS):
                desired[key] = max(desired.get(key, value.data), value.data, key=int)
        desired |= skip_ids(desired.get)
        desired.pop(CHANGED, None)  # see `completion`
        puts: list[Put | Delete] = [Put(key, data) for key, data in sorted(desired.items())]
        return [*puts, *(Delete(key) for key in sorted(stored.keys() - desired.keys() - {CHANGED}))]

    def completion(self) -> list[Put]:
        """Return the last transaction, after which every node accepts the store and loads it anew."""
        topology = self.topology()
        markers = [Put(MARKERS + node.node_id, b"") for node in topology.nodes]
        return [Put(KEY, encode(topology)), Put(CHANGED, b"{}"), Put(WRITTEN_BACK, b""), *markers]

    def differences(self) -> tuple[int, int, int]:
        """Return how many catalog entries are missing from the store, differ, and exist only in the store."""
        ignored = (*COUNTERS, CHANGED)
        stored = {key: value.data for key, value in self.stored.catalog.values.items() if not key.startswith(ignored)}
        local_copy = {key: data for key, data in self.cached.catalog.items() if not key.startswith(ignored)}
        others = sum(stored[key] != local_copy[key] for key in stored.keys() & local_copy.keys())
        return len(local_copy.keys() - stored.keys()), others, len(stored.keys() - local_copy.keys())
