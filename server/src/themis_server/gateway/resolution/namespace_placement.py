"""Where namespaces live: the slot for a new colocated one, and the shard of an existing one."""

from __future__ import annotations

from typing import Literal, TypeAlias

from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.storage.placement import slot_key

PlacementMode: TypeAlias = Literal["hashed", "colocated"]


class NamespacePlacement:
    """Places namespaces. Event loop only."""

    def __init__(self, catalog: Catalog, topology: CurrentTopology, default: PlacementMode) -> None:
        self._ids = catalog.ids
        self._topology = topology
        self.default = default
        self.slots = catalog.ids.slots
        """The slot of each colocated namespace."""

    def new_slot(self, mode: PlacementMode | None = None) -> int | None:
        """Choose the slot of a new namespace; None if it is hashed. Without a mode, the node's default applies.

        Raises:
            ThemisServerError: not_ready during an upgrade; quota_exceeded if no slot has enough ids left.
        """
        if (mode or self.default) == "hashed":
            return None
        topology, shard_map = self._topology.current, self._topology.shard_map
        shared = [shard for shard in topology.shards_in_service if shard.dedicated is None]
        return self._ids.choose_slot([shard_map.slots(shard.shard_id) for shard in shared])

    def shard_of(self, slot: int) -> str:
        """Return the shard that owns a slot now."""
        return self._topology.shard_map.owner(slot_key(slot))
