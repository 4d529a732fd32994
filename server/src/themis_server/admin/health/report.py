"""Sums up the findings, and describes which losses of racks and datacenters the cluster survives."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Literal, NamedTuple, TypeAlias, get_args

from themis_server.admin.health.finding import Finding, Severity, counted, format_names, format_time
from themis_server.admin.health.replicas import Quorums
from themis_server.gateway.routing.replica_selection import METADATA
from themis_server.ids import machine_of
from themis_server.metadata.topology.failure_domains import Domain
from themis_server.metadata.topology.model import Topology

State: TypeAlias = Literal["healthy", "degraded", "failing", "down"]


class Loss(NamedTuple):
    """`DomainLoss` in the spec describes the fields."""

    is_survived: bool
    description: str


class HealthReport(NamedTuple):
    """`HealthReport` in the spec describes the fields."""

    state: State
    summary: str
    checked_ms: int
    findings: tuple[Finding, ...]
    losses: tuple[Loss, ...]


def health_report(
    me: str,
    topology: Topology,
    silent: Sequence[str],
    quorums: Quorums,
    findings: Iterable[Finding],
    losses: Mapping[Domain, Sequence[str]],
    now_ms: int,
) -> HealthReport:
    """Return the report of the node `me`, which gets no answer from the `silent` ones."""
    ordered = sorted(dict.fromkeys(findings), key=lambda finding: get_args(Severity).index(finding.severity))
    severities = {finding.severity for finding in ordered}
    unanswered = [f"{me} gets no answer from {format_names(silent)}."] if silent else []
    state: State
    if set(quorums.lost).issuperset(topology.owners):
        state, sentences = "down", ["No quorum.", *unanswered]
    elif "failing" in severities:
        state, sentences = "failing", ["Some requests fail.", *unanswered]
    elif "at_risk" in severities:
        state, sentences = "degraded", ["Degraded, but serving.", *unanswered, *_next_loss(topology, quorums)]
    else:
        state, sentences = "healthy", ["No problems found."]
    # After the loss of a quorum, further losses are beside the point.
    described = () if quorums.lost or len(topology.nodes) == 1 else tuple(describe_losses(losses))
    return HealthReport(state, " ".join(sentences), now_ms, tuple(ordered), described)


def _next_loss(topology: Topology, quorums: Quorums) -> list[str]:
    shards = set(quorums.brittle) - {METADATA}
    if shards.issuperset(topology.owners):
        return ["One more loss can stop it."]
    exposed = [*([counted(len(shards), "shard")] if shards else []), *["the metadata"] * (METADATA in quorums.brittle)]
    return [f"One more loss can stop {' and '.join(exposed)}."] if exposed else []


def describe_losses(losses: Mapping[Domain, Sequence[str]]) -> Iterator[Loss]:
    """Describe the groups that the loss of each domain would stop. A sole datacenter is left out."""
    datacenters = {domain.datacenter: groups for domain, groups in losses.items() if not domain.rack}
    has_several = len(datacenters) > 1
    racks = {
        "/".join(domain) if has_several else domain.rack: groups for domain, groups in losses.items() if domain.rack
    }
    yield from _losses_at("rack", racks)
    if has_several:
        yield from _losses_at("datacenter", datacenters)


def _losses_at(level: str, stopped: Mapping[str, Sequence[str]]) -> Iterator[Loss]:
    if survived := [name for name, groups in stopped.items() if not groups]:
        is_any = len(survived) == len(stopped)
        which = f"any one {level} of {len(stopped)}" if is_any else f"{level} {' or '.join(survived)}"
        yield Loss(True, f"the loss of {which}")
    for name, groups in stopped.items():
        if groups:
            yield Loss(False, f"the loss of {level} {name} stops {format_names(groups)}")


def notes(topology: Topology, repaired_ms: Mapping[str, int]) -> Iterator[Finding]:
    """Yield the machines that run several nodes, and the nodes that have repaired damaged data."""
    for name, count in sorted(Counter([machine_of(node.node_id) for node in topology.nodes]).items()):
        if count > 1:
            yield Finding("notice", f"the machine {name} runs {count} of the nodes")
    for node_id, unix_ms in repaired_ms.items():
        yield Finding("notice", f"{node_id} repaired damaged data at {format_time(unix_ms)}", "check its disk")
