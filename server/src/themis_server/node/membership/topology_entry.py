"""Builds a node's own topology entry, and the placeholder topology that it uses during startup."""

from __future__ import annotations

import msgspec

from themis_server import __version__
from themis_server.config import Config
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Node, Topology
from themis_server.storage.directory import Identity


def topology_entry(config: Config, raft_id: int, *, endpoint: str, peer: str, instance: str) -> Node:
    """Return the desired topology entry of a running node; `peer` is empty without a peer port."""
    node = config.node
    return Node(
        node_id=node.id,
        raft_id=raft_id,
        endpoint=endpoint,
        datacenter=node.datacenter,
        rack=node.rack,
        state="up",
        version=__version__,
        peer=peer,
        instance=instance,
        kind=node.kind,
    )


def placeholder_topology(config: Config, entry: Node, identity: Identity, *, embedded: bool) -> Topology:
    """Return a single-node topology of epoch 0, used until the real one is loaded."""
    topology = topologies.initial(
        entry, identity.shards, identity.virtual_nodes, replicas=config.shards.replicas, embedded=embedded
    )
    return msgspec.structs.replace(topology, epoch=0)
