"""The placer's entry point: plans urgent repairs first, then rebalances with the remaining move budget."""

from __future__ import annotations

from typing import NamedTuple

from themis_server.metadata.placer import replicas
from themis_server.metadata.placer.balance import balance
from themis_server.metadata.placer.cluster_state import ClusterState, Observations, Settings
from themis_server.metadata.placer.draft import Draft
from themis_server.metadata.placer.leaders import Transfer, plan_transfers
from themis_server.metadata.placer.members import plan_members
from themis_server.metadata.placer.primary import move_to_primary
from themis_server.metadata.topology.model import Topology


class Plan(NamedTuple):
    """The next placement step.

    Args:
        topology: The topology of the next epoch; None if nothing changes.
        transfers: The leadership transfers to request.
        reasons: One log line for each changed group.
    """

    topology: Topology | None
    transfers: tuple[Transfer, ...]
    reasons: tuple[str, ...]


def plan(topology: Topology, observed: Observations, now_s: float, settings: Settings) -> Plan:
    """Return the next step toward the ideal placement. Pure.

    Args:
        topology: The current topology.
        observed: The node reports, and since when nodes have been down.
        now_s: The current time, on the clock used in `observed`.
        settings: Limits and delays.
    """
    cluster = ClusterState(topology, observed, now_s, settings)
    draft = Draft(cluster)
    replicas.cancel(draft)
    replicas.redirect(draft)
    move_to_primary(draft)
    replicas.replace_absent(draft)
    replicas.grow(draft)
    replicas.drain(draft)
    replicas.shrink(draft)
    replicas.pin(draft)
    replicas.learners(draft)
    balance(draft)
    plan_members(draft)
    return Plan(draft.topology(), plan_transfers(cluster), tuple(draft.reasons))
