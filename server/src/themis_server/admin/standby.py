"""How complete and current the standby sites are, from what their nodes report."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple

from themis_server.admin.health.finding import Finding
from themis_server.admin.node_status import STANDBY_LAG_MAX_S, NodeStatus
from themis_server.metadata.topology import sites
from themis_server.metadata.topology.failure_domains import voters_by_group
from themis_server.metadata.topology.model import Topology


class StandbySite(NamedTuple):
    """A standby site."""

    datacenter: str
    nodes: int
    is_complete: bool
    """Whether it could be promoted now: a majority answers, and one of them has a copy of all data."""
    lag_s: float | None
    """That of its most current node; None if none is known to have a copy of all data."""


def standby_sites(topology: Topology, statuses: Mapping[str, NodeStatus | None]) -> list[StandbySite]:
    """Return the standby sites, in the order of their names."""
    found = []
    for datacenter, nodes in sorted(sites.standby_sites(topology).items()):
        answers = {node.node_id: status for node in nodes if (status := statuses.get(node.node_id)) is not None}
        lags = [status.standby.seconds for status in answers.values() if status.standby is not None]
        lag_s = min((seconds for seconds in lags if seconds is not None), default=None)
        found.append(
            StandbySite(datacenter, len(nodes), lag_s is not None and sites.may_promote(nodes, answers), lag_s)
        )
    return found


def is_primary_silent(topology: Topology, statuses: Mapping[str, NodeStatus | None]) -> bool:
    """Return whether no node of the primary site answers, nor a voter that has yet to move there."""
    silent = {node_id for node_id, status in statuses.items() if status is None}
    return sites.is_primary_lost(topology, silent) and all(one <= silent for one in voters_by_group(topology).values())


def primary_findings(topology: Topology, statuses: Mapping[str, NodeStatus | None]) -> Iterator[Finding]:
    """Yield why the primary site does not serve."""
    if is_primary_silent(topology, statuses):
        yield Finding(
            "failing",
            f"no node of the primary site {topology.primary} answers",
            "if it is lost, make sure that it stays down, and run `themis-server recover promote` on a standby node",
        )
    if refusals := {node_id: status.refusal for node_id, status in statuses.items() if status and status.refusal}:
        yield Finding("failing", f"requests are refused by {', '.join(refusals)}: {next(iter(refusals.values()))}")


def standby_findings(topology: Topology, standby: Iterable[StandbySite]) -> Iterator[Finding]:
    """Yield what would make a promotion fail or lose much."""
    outside = {node.node_id for node in topology.nodes if node.is_standby}
    if outside and (count := sum(bool(voters & outside) for voters in voters_by_group(topology).values())):
        problem = f"the switch to {topology.primary} is under way: {count} groups still have voters at another site"
        yield Finding("at_risk", problem)
    for site in standby:
        if site.lag_s is None:
            problem = "is incomplete: none of its nodes is known to have all shards"
        elif not site.is_complete:
            problem = "cannot be promoted: that needs a majority of its nodes"
        elif site.lag_s > STANDBY_LAG_MAX_S:
            problem = f"lags by {site.lag_s:.0f} s: a promotion would lose those writes"
        else:
            continue
        yield Finding("at_risk", f"the standby {site.datacenter} {problem}", "check its nodes and the link to them")
        yield Finding(
            "at_risk", f"moves, restores and the removal of dropped data wait for the standby {site.datacenter}"
        )
