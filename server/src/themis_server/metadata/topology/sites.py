"""The primary datacenter and its standby sites. Pure, like the transitions of `transitions`.

While a topology names a primary, only the nodes of that datacenter hold voters. A data node elsewhere is a standby
node: a read replica that turns into a data node again when its datacenter becomes the primary (`docs/adr/0066`).
"""

from __future__ import annotations

from collections.abc import Collection, Container

from msgspec.structs import replace

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.ids import machine_of
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.model import Node, Topology


def set_primary(topology: Topology, datacenter: str, down: Container[str] = ()) -> Topology:
    """Make a datacenter the primary; the placer then moves the voters there. Empty lets all datacenters vote.

    Raises:
        ThemisServerError: placement_refused.
    """
    if datacenter == topology.primary:
        return topology
    if datacenter and (reason := _refusal(topology, datacenter, down)):
        raise ThemisServerError(ErrorCode.PLACEMENT_REFUSED, reason)
    return replace(with_primary(topology, datacenter), epoch=topology.epoch + 1)


def with_primary(topology: Topology, datacenter: str) -> Topology:
    """Return a topology of the same epoch with another primary, and the kinds of nodes that follow from that."""
    nodes = tuple(transitions.with_site_role(node, datacenter) for node in topology.nodes)
    return replace(topology, primary=datacenter, nodes=nodes)


def is_primary_lost(topology: Topology, lost: Container[str]) -> bool:
    """Return whether there is a primary, and all its data nodes are among the `lost` ones."""
    return bool(topology.primary) and all(node.node_id in lost for node in topology.nodes if node.kind == "data")


def standby_sites(topology: Topology) -> dict[str, list[Node]]:
    """Return the standby nodes that have started, by datacenter."""
    sites: dict[str, list[Node]] = {}
    for node in topology.nodes:
        if node.is_standby and node.state != "joining":
            sites.setdefault(node.datacenter, []).append(node)
    return sites


def holds_all_shards(node: Node) -> bool:
    """Return whether a node should have a learner of every shard. On a standby machine, only the first process does."""
    is_further_process = node.is_standby and machine_of(node.node_id) != node.node_id
    return node.kind == "read_replica" and node.state == "up" and not is_further_process


def may_promote(site: Collection[Node], taking_part: Container[str]) -> bool:
    """Return whether enough nodes of a standby site take part in its promotion: a majority."""
    return 2 * sum(node.node_id in taking_part for node in site) > len(site)


def is_known_unpromoted(site: Collection[Node], unpromoted: Container[str]) -> bool:
    """Return whether so many nodes of a standby site took part in no promotion that it cannot have had one."""
    return not may_promote(site, {node.node_id for node in site if node.node_id not in unpromoted})


def taking_part(site: Collection[Node], answering: Container[str]) -> set[str]:
    """Return the nodes that count for a promotion. Only a machine's first process knows the barriers it passed."""
    return {node.node_id for node in site if node.node_id in answering and machine_of(node.node_id) in answering}


def meets_every_promotion(site: Collection[Node], machines: Container[str]) -> bool:
    """Return whether a site cannot be promoted without one of some machines."""
    return is_known_unpromoted(site, {node.node_id for node in site if machine_of(node.node_id) in machines})


def _refusal(topology: Topology, datacenter: str, down: Container[str]) -> str:
    if not topology.metadata:
        return "a standby site needs the embedded metadata store: the metadata in etcd would be lost with its site"
    nodes = [node for node in with_primary(topology, datacenter).nodes if transitions.may_hold_voters(node)]
    if not nodes:
        known = ", ".join(sorted({node.datacenter for node in topology.nodes}))
        return f"datacenter {datacenter!r} has no data node that is up (the cluster has {known}); see node.datacenter"
    if absent := [node.node_id for node in nodes if node.node_id in down]:
        return f"{datacenter} cannot become the primary while {', '.join(absent)} is down: start or remove it"
    return ""
