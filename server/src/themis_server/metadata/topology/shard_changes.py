"""Topology transitions that add, pin and remove shards. Pure, like those of `transitions`.

    add -> in service --retire--> retired --delete--> (its number is never used again)
                    ^-----reinstate---'

A retired shard owns no keys and is hidden from clients and operators. Its Raft group stays, because change feeds and
incremental backups still read its events, and write intents elsewhere may need its transaction records.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Container
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology import moves, transitions
from themis_server.metadata.topology.model import Shard, Topology, shard_id

SHARDS_MAX: Final = 2048


def require_shard(topology: Topology, name: str) -> Shard:
    """Return a shard that is in service; raises shard_not_found."""
    shard = topology.shard(name)
    if shard is None or shard.retired:
        raise ThemisServerError(ErrorCode.SHARD_NOT_FOUND, f"there is no shard {name!r}")
    return shard


def next_group(topology: Topology) -> int:
    """Return the lowest number that no shard has or had."""
    used = {*topology.deleted_shards, *[shard.group for shard in topology.shards]}
    return next(group for group in range(1, len(used) + 2) if group not in used)


def group_of(name: str) -> int:
    """Return the number in the id of a new shard; raises placement_refused."""
    digits = name.removeprefix("shard_")
    if not (digits.isascii() and digits.isdecimal() and shard_id(int(digits)) == name):
        raise refused(f"a shard id is 'shard_' and a number of at least three digits, such as shard_009, not {name!r}")
    return int(digits)


def choose_node(topology: Topology, healthy: Container[str], node_id: str | None, datacenter: str | None) -> str:
    """Return the node for a shard: the named one, or the healthy one with the fewest voters.

    Raises:
        ThemisServerError: node_not_found; placement_refused if it is in another datacenter, or there is none.
    """
    if node_id is not None:
        node = topology.node(node_id)
        if node is None:
            raise transitions.node_not_found(node_id)
        if datacenter not in (None, node.datacenter):
            raise refused(f"{node_id} is in datacenter {node.datacenter!r}, not {datacenter!r}; see node.datacenter")
        if node_id not in healthy or not transitions.may_hold_voters(node):
            raise refused(
                f"{node_id} is down, not up yet, leaving or a read replica; a shard needs a running data node"
            )
        return node_id
    held = _expected_voters(topology)
    candidates = [
        node.node_id
        for node in topology.nodes
        if transitions.may_hold_voters(node) and node.node_id in healthy and datacenter in (None, node.datacenter)
    ]
    if not candidates:
        known = ", ".join(sorted({node.datacenter for node in topology.nodes}))
        where = "" if datacenter is None else f" in datacenter {datacenter!r} (the cluster has {known})"
        raise refused(f"no data node is running{where}")
    founded = Counter([shard.founder for shard in topology.shards])
    return min(candidates, key=lambda candidate: (held[candidate], founded[candidate], candidate))


def _expected_voters(topology: Topology) -> Counter[str]:
    """Count voters by node. A shard that has only its founder will grow to that node's copyset."""
    copysets = {node_id: copyset for copyset in topology.copysets for node_id in copyset}
    return Counter([node_id for shard in topology.shards for node_id in copysets.get(shard.founder, shard.voters)])


def add(topology: Topology, group: int, node_id: str, *, pinned: bool) -> Topology:
    """Add a shard on a node; raises as `moves.add_shard`, and placement_refused at the limit."""
    if len(topology.shards) >= SHARDS_MAX:
        detail = f"a cluster has at most {SHARDS_MAX:,} shards, including removed ones that are not deleted yet"
        raise ThemisServerError(ErrorCode.PLACEMENT_REFUSED, detail, limit=SHARDS_MAX)
    added = partial(moves.add_shard, group=group, node_id=node_id)
    return transitions.together(topology, [added, partial(pin, group=group, node_id=node_id if pinned else "")])


def add_many(
    topology: Topology, count: int, healthy: Container[str], node_id: str | None = None, datacenter: str | None = None
) -> Topology:
    """Add shards with the next unused numbers; they are pinned if a node or datacenter is given."""

    def add_one(known: Topology) -> Topology:
        node = choose_node(known, healthy, node_id, datacenter)
        return add(known, next_group(known), node, pinned=bool(node_id or datacenter))

    return transitions.together(topology, [add_one] * count)


def pin(topology: Topology, group: int, node_id: str) -> Topology:
    """Have the placer keep a voter and the leader of a shard on a node; an empty `node_id` ends that."""
    return _with_shard(topology, replace(require_shard(topology, shard_id(group)), pinned=node_id))


def dedicate(topology: Topology, group: int, slot: int | None) -> Topology:
    """Reserve a shard for the namespace in a slot; None ends that."""
    return _with_shard(topology, replace(require_shard(topology, shard_id(group)), dedicated=slot))


def retire(topology: Topology, group: int) -> Topology:
    """Take a shard out of service. One that has never owned keys is deleted at once, so it needs no leader.

    Raises:
        ThemisServerError: shard_not_found; placement_refused if it owns keys or takes part in a move.
    """
    shard = require_shard(topology, shard_id(group))
    if shard.shard_id in topology.owners:
        raise refused(f"{shard.shard_id} still owns keys")
    if any(move.is_active and group in (move.source, move.target) for move in topology.moves):
        raise refused(f"{shard.shard_id} takes part in a move; wait for it to end")
    if shard.has_initial_ranges:
        return _without(topology, shard)
    return _with_shard(topology, replace(shard, retired=topology.epoch + 1, pinned="", dedicated=None))


def reinstate(topology: Topology, group: int) -> Topology:
    """Put a shard back into service if it is retired; raises placement_refused if it has been deleted."""
    shard = topology.shard(shard_id(group))
    if shard is None:
        raise refused(f"{shard_id(group)} has been deleted for good; add a shard and rebalance instead")
    return _with_shard(topology, replace(shard, retired=0))


def delete(topology: Topology, retired: Shard) -> Topology:
    """Delete a retired shard and its replicas, unless it has been reinstated since."""
    shard = topology.shard(retired.shard_id)
    if shard is None or not shard.retired or shard.retired != retired.retired:
        return topology
    return _without(topology, shard)


def refused(detail: str) -> ThemisServerError:
    """Return a placement_refused error."""
    return ThemisServerError(ErrorCode.PLACEMENT_REFUSED, detail)


def _with_shard(topology: Topology, shard: Shard) -> Topology:
    shards = tuple([shard if other.group == shard.group else other for other in topology.shards])
    return topology if shards == topology.shards else replace(topology, epoch=topology.epoch + 1, shards=shards)


def _without(topology: Topology, shard: Shard) -> Topology:
    return replace(
        topology,
        epoch=topology.epoch + 1,
        shards=tuple([other for other in topology.shards if other.group != shard.group]),
        deleted_shards=(*topology.deleted_shards, shard.group),
        deleted_ranges_since=(*topology.deleted_ranges_since, (shard.group, shard.ranges_since)),
    )
