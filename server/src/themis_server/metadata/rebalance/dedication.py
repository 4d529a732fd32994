"""Moves of one tenant, and shards that are reserved for one. Pure."""

from __future__ import annotations

from collections.abc import Container, Mapping
from functools import partial

from themis_server.metadata.rebalance.planner import Transfer
from themis_server.metadata.rebalance.tenants import slot_ranges
from themis_server.metadata.topology import shard_changes, transitions
from themis_server.metadata.topology.model import Topology, shard_id
from themis_server.metadata.topology.shard_changes import dedicate, refused, require_shard
from themis_server.storage.hash_ranges import HashRanges
from themis_server.storage.placement import slot_key


def release_vacant(topology: Topology, owned: Mapping[int, HashRanges], slots: Container[int]) -> Topology:
    """End the reservations whose tenant was dropped, converted or moved, or never arrived. No move may be pending."""
    vacant = [
        partial(dedicate, group=shard.group, slot=None)
        for shard in topology.shards_in_service
        if shard.dedicated is not None
        and (shard.dedicated not in slots or slot_key(shard.dedicated) not in owned[shard.group])
    ]
    return transitions.together(topology, vacant)


def require_shared(topology: Topology, name: str) -> int:
    """Return the group of a shard that is not reserved; raises shard_not_found or placement_refused."""
    shard = require_shard(topology, name)
    if shard.dedicated is not None:
        raise refused(
            f"{name} is dedicated to one namespace; release it first: themis-admin namespace move NAME --no-dedicated"
        )
    return shard.group


def move_tenant(
    topology: Topology,
    owned: Mapping[int, HashRanges],
    slot: int,
    shard: str | None,
    healthy: Container[str],
    *,
    dedicated: bool,
) -> tuple[Topology, list[Transfer]]:
    """Plan the move of a slot to a shard. Without one it stays, unless it needs a new shard to be alone.

    Raises:
        ThemisServerError: shard_not_found, placement_refused.
    """
    ranges = slot_ranges([slot])
    source = target = next(group for group in owned if slot_key(slot) in owned[group])
    if shard is not None and shard != shard_id(source):
        target = require_shared(topology, shard)
    added = 0
    if dedicated and owned[target] - ranges:
        if shard is not None:
            raise refused(
                f"{shard} owns other keys, so it cannot be dedicated; name an empty shard, or none for a new one"
            )
        target, added = shard_changes.next_group(topology), 1
    changes = [
        partial(shard_changes.add_many, count=added, healthy=healthy),
        partial(dedicate, group=target, slot=slot if dedicated else None),
    ]
    return transitions.together(topology, changes), [] if source == target else [Transfer(source, target, ranges)]
