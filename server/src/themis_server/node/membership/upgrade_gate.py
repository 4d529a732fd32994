"""Holds a node back while its cluster is more than one release behind it.

A stopped cluster may restart on any later release, but the code has fallbacks only for the previous one. So until all
nodes have started, none serves data or runs tasks that write it.

A cluster that runs the previous release without having finalized it has an equally old `Topology.release`. But it may
still want to roll back, so it is told to finalize first, and is not treated as a cluster that skips a release.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Mapping
from functools import partial
from typing import Final

from themis_server import __version__
from themis_server.config import Config
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.model import CurrentTopology, NodeReport, Topology

RELEASE_MIN: Final = "0.8"
"""The previous release. Its features are used without a gate."""
OPERATIONS: Final = frozenset(
    {
        *("getLive", "getMetrics", "getVersion", "getTopology"),
        *("getLoginMethods", "logIn", "logInWithOidc", "logOut", "whoAmI"),
        *("adminStatus", "adminNodes", "adminNode", "adminShards", "adminDrainNode", "adminRemoveNode"),
    }
)
"""Served meanwhile, so that an operator can find and remove a node that will not return."""

_Task = Callable[[], Awaitable[None]]


def unfinalized(topology: Topology) -> str | None:
    """Return what to do if the upgrade to the previous release was begun and not finalized; otherwise None."""
    begun = [node.node_id for node in topology.nodes if releases.common([node.version]) == RELEASE_MIN]
    if not begun or releases.at_least(topology.release, RELEASE_MIN):
        return None
    return (
        f"the upgrade from {topology.release} to {RELEASE_MIN} has reached {', '.join(begun)}, but is not finalized; "
        f"start all nodes on {RELEASE_MIN}, run `themis-admin upgrade finalize`, and then upgrade to {__version__}"
    )


def reason(topology: Topology) -> str | None:
    """Return why the node must wait; None if it need not."""
    if releases.at_least(topology.release, RELEASE_MIN):
        return None
    if (why := unfinalized(topology)) is not None:  # the node learned it only after its start
        return why
    missing = [node.node_id for node in topology.nodes if not releases.at_least(node.version, RELEASE_MIN)]
    remedy = f"start {', '.join(missing)} on it, or remove those that will not return" if missing else "retry shortly"
    return f"the upgrade skips a release, so all nodes must first run {__version__}; {remedy}"


def may_finalize(config: Config, topology: Topology | None, reports: Iterable[NodeReport] = ()) -> bool:
    """Return whether to finalize an upgrade without an operator. One that skips a release serves nothing until then."""
    if topology is None:
        return True
    if not releases.at_least(topology.release, RELEASE_MIN):
        return unfinalized(topology) is None
    return config.cluster.auto_finalize and not any(report.holds_upgrade for report in reports)


def gated(view: CurrentTopology, tasks: Mapping[str, _Task]) -> dict[str, _Task]:
    """Return background tasks that begin once the node need not wait."""

    async def run(task: _Task) -> None:
        while reason(view.current) is not None:
            await view.newer(view.epoch)
        await task()

    return {name: partial(run, task) for name, task in tasks.items()}
