"""Registry of all faults by name, and which of them are unavailable on this machine."""

from __future__ import annotations

from collections.abc import Mapping

from robustness import network
from robustness.cluster import Cluster
from robustness.faults import Fault, Requirement, clocks, damage, disks, links, partitions, processes


def all_faults() -> dict[str, Fault]:
    """Return new faults, by name, in the order in which they are tried."""
    faults: list[Fault] = [
        processes.Kill("leader"),
        processes.Kill("follower"),
        processes.KillAll(),
        processes.RollingKill(),
        processes.Restart(),
        processes.Pause("leader"),
        processes.Pause("follower"),
        *partitions.partitions(),
        *links.bad_links(),
        links.StalledLeader(),
        links.ResetLinks(),
        *clocks.wrong_clocks(),
        disks.DiskFull(),
        disks.FsyncError(),
        disks.FsyncSlow(),
        damage.TornTail(),
        damage.FlippedBit(),
    ]
    return {fault.name: fault for fault in faults}


def missing(cluster: Cluster) -> Mapping[Requirement, str]:
    """Return the requirements that this machine does not meet, with the reasons."""
    lacking: dict[Requirement, str] = {}
    if len(cluster.nodes) < 3:
        lacking[Requirement.REPLICAS] = f"{len(cluster.nodes)} of 3 nodes"
    reasons = network.missing()
    hosts = {node.host for node in cluster.nodes.values()}
    if len(hosts) < len(cluster.nodes):
        reasons = [*reasons, "an address for each node (cluster up --hosts each)"]
    if reasons:
        lacking[Requirement.NETWORK] = ", ".join(reasons)
    if len(hosts) < len(cluster.nodes):
        lacking[Requirement.PROXIES] = "an address for each node (cluster up --hosts each)"
    if not disks.strace_works():
        lacking[Requirement.STRACE] = "strace (apt install strace), and the right to trace"
    if clocks.library() is None:
        lacking[Requirement.FAKETIME] = "libfaketime (apt install faketime)"
    if not disks.mounting():
        lacking[Requirement.MOUNT] = "root"
    if not cluster.disposable:
        lacking[Requirement.DISPOSABLE] = "a temporary cluster (omit --data)"
    return lacking
