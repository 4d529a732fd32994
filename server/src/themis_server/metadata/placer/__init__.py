"""Replica placement and leader balancing, planned from the topology and the node reports.

Computes the next topology and the leadership transfers. Invariants: no step costs a group its quorum, no two of its
voters share a machine, balancing never makes the loss of a rack or datacenter fatal to a group that survived any, and a
shard has one change in progress at a time. Uses no clocks, sockets or stores; `metadata.controller` applies the plan.

    plan: the entry point | cluster_state: the indexed input | draft: the changes collected so far
    replicas, balance: shard replicas | copysets: the groups of nodes that hold the same shards
    members: the metadata group | leaders: leadership transfers | primary: a switch of sites
"""

from themis_server.metadata.placer.cluster_state import Observations, Settings
from themis_server.metadata.placer.plan import Plan, plan

__all__ = ["Observations", "Plan", "Settings", "plan"]
