"""Adds a standby site to a local cluster."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from tools.cluster import forming, process
from tools.cluster.state import ClusterState, NodeState
from tools.waiting import wait_for

_COMPLETE_TIMEOUT_S = 120.0


def add_site(
    cluster: ClusterState,
    datacenter: str,
    names: Iterable[str],
    through: NodeState,
    prepare: Callable[[NodeState], None] = lambda node: None,
) -> list[NodeState]:
    """Start nodes of a datacenter, and wait until each has all shards. `prepare` gets each before it starts."""
    token, added = forming.join_token(through), []
    for name in names:
        node = forming.newcomer(cluster, name, token, {"node.datacenter": datacenter, "cluster.join": through.peer})
        node.settings.pop("peer.advertise", None)
        prepare(node)
        cluster.nodes.append(node)
        process.spawn(node)
        added.append(node)
    for node in added:
        process.wait_ready(node)
    wait_complete(added)
    return added


def wait_complete(standby: Iterable[NodeState]) -> None:
    """Wait until standby nodes have a current copy of all shards."""
    for node in standby:
        wait_for(lambda: 0 < lag_s(node) < 2, f"{node.id} to be current", _COMPLETE_TIMEOUT_S, process.POLL_S)  # noqa: B023


def lag_s(node: NodeState) -> float:
    """Return the lag that a node exports."""
    lines = process.ask(node, "GET", "/metrics")[1].decode().splitlines()
    return next(float(line.split()[1]) for line in lines if line.startswith("themis_standby_lag_seconds "))
