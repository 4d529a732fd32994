"""Builds the job registry of a node."""

from __future__ import annotations

from themis_server.jobs.ownership import Membership
from themis_server.jobs.registry import JobRegistry
from themis_server.node.components import Components


def build_registry(components: Components) -> JobRegistry:
    """Build it without kinds; each is registered where it is built."""
    topology = components.topology
    membership = Membership(
        components.config.node.id,
        components.coordinator,
        is_member=lambda node_id: topology.current.node(node_id) is not None,
        is_down=lambda node_id: components.standing.report(node_id) is None,
    )
    pacer = components.shards.routing.pacer
    return JobRegistry(components.store, components.catalog, membership, pacer, components.clock)
