"""Findings about quorums, nodes and the placement of replicas."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence, Set
from typing import NamedTuple

from themis_server.admin.health.finding import Finding, counted, format_groups, format_names
from themis_server.gateway.routing.cluster_health import NodeHealth
from themis_server.gateway.routing.replica_selection import METADATA
from themis_server.ids import machine_of
from themis_server.metadata.topology.failure_domains import FailureDomains
from themis_server.metadata.topology.model import Topology


class Quorums(NamedTuple):
    """The groups that requests need, by how many of their voters answer.

    Leases and leaders cannot tell that, because they are frozen once the metadata has lost its own quorum.
    """

    lost: list[str]
    """No majority answers."""
    brittle: list[str]
    """A voter does not answer, and the loss of another would end the majority."""
    absent: list[str]
    """The voters of the lost groups that do not answer."""

    @classmethod
    def of(cls, voters: Mapping[str, frozenset[str]], answering: Set[str]) -> Quorums:
        """Count the answers among each group's voters."""
        spare = {name: len(held & answering) - (len(held) // 2 + 1) for name, held in voters.items()}
        lost = [name for name in voters if spare[name] < 0]
        brittle = [name for name in voters if spare[name] == 0 and voters[name] - answering]
        return cls(lost, brittle, sorted({node_id for name in lost for node_id in voters[name] - answering}))


def quorum_findings(quorums: Quorums, leaderless: Sequence[str], unwritable_reason: str | None) -> Iterator[Finding]:
    """Yield which requests fail."""
    if quorums.lost:
        shards = [name for name in quorums.lost if name != METADATA]
        failing = [
            *([f"writes and strong reads fail in {format_groups(shards, 'shard')}"] if shards else []),
            *(["nobody can log in, or change collections, users or nodes"] if METADATA in quorums.lost else []),
        ]
        yield Finding(
            "failing",
            f"no quorum without {format_names(quorums.absent)}: {', and '.join(failing)}",
            "start those nodes with their data directories, or repair the network; if they are lost for good, follow "
            "docs/operate/quorum-loss.md",
        )
    if electing := [name for name in leaderless if name not in quorums.lost]:
        yield Finding(
            "failing",
            f"{format_groups(electing, 'shard')} without a leader: writes and strong reads wait for an election",
            "if this lasts, read the logs of their nodes",
        )
    if unwritable_reason is not None and METADATA not in quorums.lost:
        yield Finding(
            "failing",
            f"the metadata cannot be changed: {unwritable_reason}",
            "logins and changes of collections, users and nodes fail until its store is available",
        )


def node_findings(
    nodes: Mapping[str, NodeHealth], silent_ms: Mapping[str, int | None], *, can_replace: bool
) -> Iterator[Finding]:
    """Yield the nodes that are not healthy; `silent_ms` has those that do not answer, and since when."""
    for node_id, state in nodes.items():
        why, since_ms = "; ".join(state.reasons) or "no reason reported", silent_ms.get(node_id)
        if state.health == "down":
            remedy = f"start it; if its data is lost, run `themis-admin replace-node {machine_of(node_id)}`"
            yield Finding("at_risk", f"node {node_id} is down: {why}", remedy if can_replace else "start it", since_ms)
        elif node_id in silent_ms:
            problem = f"node {node_id} does not answer: it is stopped, stuck or cut off"
            yield Finding("at_risk", problem, "check its process and the network", since_ms)
        elif state.health == "degraded":
            yield Finding("at_risk", f"node {node_id} is degraded: {why}")


def placement_findings(topology: Topology, moving: Sequence[str], lagging: Sequence[str]) -> Iterator[Finding]:
    """Yield where replicas are too few, on their way, or far behind."""
    staying = [node.node_id for node in topology.nodes if node.kind == "data" and node.state != "leaving"]
    eligible = len(set(map(machine_of, staying)))
    if eligible < topology.voters_expected:
        unit = "node" if eligible == len(staying) else "machine"
        problem = (
            f"the replication factor is {topology.replicas}, but only {counted(eligible, unit)} can hold a replica"
        )
        yield Finding("at_risk", problem, f"add {unit}s")
    under_replicated = [
        shard.shard_id for shard in topology.shards if len(shard.voters) < min(eligible, topology.replicas)
    ]
    single_copy = [shard.shard_id for shard in topology.shards if len(shard.replicas) == 1 < topology.voters_expected]
    if single_copy:
        groups = format_groups(single_copy, "shard")
        yield Finding("at_risk", f"{groups} with a single copy: one disk failure loses the data")
    if under_replicated and under_replicated != single_copy:
        groups = format_groups(under_replicated, "shard")
        yield Finding("at_risk", f"{groups} with fewer replicas than the replication factor")
    if moving:
        yield Finding("at_risk", f"{format_groups(moving, 'group')} with replica moves in progress")
    if lagging:
        problem = f"{format_groups(lagging, 'group')} with a voter that is far behind"
        yield Finding("at_risk", problem, "stop no other node until it has caught up")


def spread_findings(domains: FailureDomains, voters: Mapping[str, frozenset[str]]) -> Iterator[Finding]:
    """Yield the groups that survive less than the nodes allow. Having too few racks is a choice, not a problem."""
    best = {size: domains.best_survival(size) for size in set(map(len, voters.values()))}
    if exposed := [name for name, held in voters.items() if domains.survival(held) < best[len(held)]]:
        yield Finding(
            "at_risk",
            f"{format_groups(exposed, 'group')} with too many voters in one rack or datacenter to survive its loss",
            "they are spread out while all nodes are healthy",
        )
