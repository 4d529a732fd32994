"""Finalizing an upgrade, and the advice to do so."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from themis_server import __version__
from themis_server.admin.health.finding import Finding, format_names
from themis_server.errors import not_ready
from themis_server.metadata.topology import releases, transitions
from themis_server.metadata.topology.model import NodeReport, Topology


def finalize(topology: Topology) -> Topology:
    """Raise the cluster's release to this node's; raises not_ready while any node runs an older one."""
    if older := [node for node in topology.nodes if not releases.at_least(node.version, __version__)]:
        named = ", ".join(f"{node.node_id} runs {node.version}" for node in older)
        raise not_ready(
            f"the upgrade to {__version__} cannot be finalized: {named}; upgrade or remove them", retry_after_s=60
        )
    return transitions.raise_release(topology)


def release_findings(topology: Topology) -> Iterator[Finding]:
    """Yield a notice while the nodes run different releases."""
    by_release: dict[str, list[str]] = {}
    for node in topology.nodes:
        if node.version:
            by_release.setdefault(node.version, []).append(node.node_id)
    if len(by_release) > 1:
        releases = "; ".join(f"{release} on {format_names(names)}" for release, names in by_release.items())
        yield Finding("notice", f"an upgrade is not finished: {releases}", "upgrade the remaining nodes")


def recommendations(topology: Topology, reports: Iterable[NodeReport]) -> Iterator[str]:
    """Yield what an operator should do, although nothing is wrong."""
    finalized = transitions.raise_release(topology)
    if finalized is not topology and any(report.holds_upgrade for report in reports):
        yield (
            f"all nodes run {finalized.release}, and can still return to {topology.release}; to use its new features, "
            "run `themis-admin upgrade finalize`"
        )
