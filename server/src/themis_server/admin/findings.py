"""The problems of nodes and replicas that the cluster's status reports, as sentences for an operator. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from themis_server.gateway.routing.cluster_health import Health, NodeHealth
from themis_server.ids import machine_of
from themis_server.metadata.topology.failure_domains import FailureDomains
from themis_server.metadata.topology.model import Topology


def cluster_findings(
    topology: Topology,
    unwritable_reason: str | None,
    nodes: Mapping[str, NodeHealth],
    unresponsive: Sequence[str],
    shards: Mapping[str, Health],
    unsettled: Sequence[str],
    lagging: Sequence[str],
) -> Iterable[str]:
    """Yield the problems that need an operator's attention, most severe first."""
    down = [shard_id for shard_id, health in shards.items() if health == "down"]
    if down:
        yield f"{format_groups(down, 'shard')} without a leader: writes wait, reads from other replicas continue"
    if unwritable_reason is not None:
        yield f"the metadata cannot be changed: {unwritable_reason}"
    for severity in ("down", "degraded"):
        for node_id, state in nodes.items():
            if state.health == severity:
                yield f"node {node_id} is {severity}: {'; '.join(state.reasons) or 'no reason reported'}"
    for node_id in unresponsive:
        yield f"node {node_id} does not answer: it is stopped, stuck or cut off"
    staying = [node.node_id for node in topology.nodes if node.kind == "data" and node.state != "leaving"]
    eligible = len(set(map(machine_of, staying)))
    if eligible < topology.voters_expected:
        unit = "node" if eligible == len(staying) else "machine"
        count = f"{eligible} {unit}{'' if eligible == 1 else 's'}"
        yield f"the replication factor is {topology.replicas}, but only {count} can hold a replica: add {unit}s"
    under_replicated = [
        shard.shard_id for shard in topology.shards if len(shard.voters) < min(eligible, topology.replicas)
    ]
    single_copy = [shard.shard_id for shard in topology.shards if len(shard.replicas) == 1 < topology.voters_expected]
    if single_copy:
        yield f"{format_groups(single_copy, 'shard')} with a single copy: one disk failure loses the data"
    if under_replicated and under_replicated != single_copy:
        yield f"{format_groups(under_replicated, 'shard')} with fewer replicas than the replication factor"
    if unsettled:
        yield f"{format_groups(unsettled, 'group')} with replica moves in progress"
    if lagging:
        groups = format_groups(lagging, "group")
        yield f"{groups} with a voter that is far behind: stop no other node until it has caught up"


def spread_findings(domains: FailureDomains, voters: Mapping[str, frozenset[str]]) -> list[str]:
    """Report the groups that survive less than the nodes allow. Having too few racks is a choice, not a problem."""
    best = {size: domains.best_survival(size) for size in set(map(len, voters.values()))}
    exposed = [name for name, held in voters.items() if domains.survival(held) < best[len(held)]]
    if not exposed:
        return []
    return [
        f"{format_groups(exposed, 'group')} with too many voters in one rack or datacenter to survive its loss: "
        "they are spread out while all nodes are healthy"
    ]


def format_groups(shard_ids: Iterable[str], kind: str) -> str:
    """Return how many groups there are, and the first few."""
    names = list(shard_ids)
    shown = ", ".join(names[:5]) + (", ..." if len(names) > 5 else "")
    return f"{len(names)} {kind}{'' if len(names) == 1 else 's'} ({shown})"
