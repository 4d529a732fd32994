"""The events whose cost in availability is measured. Each ends when the cluster has fully recovered."""

from __future__ import annotations

import asyncio
import shutil
import subprocess
import time
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from robustness import network_setup
from robustness.cluster import Cluster, Node
from robustness.faults import Fault, FaultContext, Requirement, blocking
from robustness.faults.links import BadLinks
from robustness.faults.registry import all_faults
from robustness.proxy.rules import Rule
from themis_server.security.master_keys import create_key_file
from tools import tree
from tools.cluster.state import ClusterError
from tools.waiting import wait_for

UPGRADE: Final = "upgrade"
_HOLD_S: Final = 15.0
"""Longer than a node's lease and an SDK's attempt."""
_DOWN_S: Final = 3.0
_RECOVERY_S_MAX: Final = 120


@dataclass(frozen=True, slots=True)
class Event:
    """Something that happens to a cluster under load."""

    name: str
    about: str
    play: Callable[[FaultContext], Awaitable[float]]
    """Returns the recovery time: the seconds from the end of the fault until all replicas are up to date."""
    needs: Sequence[Requirement] = ()
    prepare: Callable[[FaultContext], None] | None = None
    """Runs before the load begins."""
    repeats: int = 1
    is_planned: bool = False
    """Whether a single missed request fails the run."""


def all_events() -> dict[str, Event]:
    """Return the events in the order in which they must run: the upgrade first, and those that add proxies last."""
    faults = all_faults()
    kill, freeze, slow, deaf = (
        faults[name] for name in ("kill-leader", "pause-leader", "fsync-slow", "partition-deaf")
    )
    zones = BadLinks("zones", "30 ms each way between three zones", Rule(delay_ms=30))
    events = [
        Event(UPGRADE, "rolling upgrade from the previous release", _restart_in_turn, is_planned=True),
        Event("restart", "rolling restart", _restart_in_turn, is_planned=True),
        Event("kill", "kill -9 of the node with most leaders", partial(_inject, kill, hold_s=_DOWN_S), repeats=3),
        Event("lost-volume", "a node loses its volume and is replaced", _lose_volume, prepare=_adopt_seeds),
        Event("freeze", f"a node is silent for {_HOLD_S:g} s, as in a power failure", partial(_inject, freeze)),
        Event("slow-disk", f"a node's syncs take 400 ms for {_HOLD_S:g} s", partial(_inject, slow), slow.needs),
        Event(
            "partition",
            f"a node receives nothing from its peers for {_HOLD_S:g} s",
            partial(_inject, deaf),
            deaf.needs,
            network_setup.enter_namespaces,
        ),
        Event(zones.name, zones.about, partial(_inject, zones), zones.needs, network_setup.insert_proxies),
    ]
    return {event.name: event for event in events}


def wait_recovered(cluster: Cluster) -> None:
    """Wait as the manual tells operators to; raises `ClusterError` if the cluster does not recover."""
    _admin(next(iter(cluster.nodes.values())), "status", "--wait", f"--timeout={_RECOVERY_S_MAX}")


async def _inject(fault: Fault, context: FaultContext, hold_s: float = _HOLD_S) -> float:
    await fault.start(context)
    await asyncio.sleep(hold_s)
    ended_s = time.monotonic()
    await fault.stop(context)
    return await _recovery_s(context, ended_s)


async def _restart_in_turn(context: FaultContext) -> float:
    longest_s = 0.0
    for node in context.cluster.nodes.values():
        if not await blocking(node.stop):
            raise ClusterError(f"{node.id} did not stop after SIGTERM")
        stopped_s = time.monotonic()
        node.state.program = ""  # this tree's release
        await blocking(node.start)
        longest_s = max(longest_s, await _recovery_s(context, stopped_s))
    return longest_s


def _adopt_seeds(context: FaultContext) -> None:
    """Replace the join tokens of a local cluster, so that a node can come back under its name."""
    cluster = context.cluster
    secret = cluster.directory / "cluster-secret"
    create_key_file(secret)
    seeds = ",".join(node.state.peer for node in cluster.nodes.values())
    cluster.stop_all()
    for node in cluster.nodes.values():
        kept = {name: value for name, value in node.state.settings.items() if not name.startswith("cluster.join")}
        node.state.settings = kept | {"cluster.seeds": seeds, "cluster.secret_file": str(secret)}
    cluster.start_all()


async def _lose_volume(context: FaultContext) -> float:
    lost = await context.leader()
    survivor = next(node for node in context.cluster.nodes.values() if node is not lost)
    context.note(f"{lost.id} loses its volume", lost)
    await blocking(lost.kill)
    await blocking(shutil.rmtree, lost.data)
    lost_s = time.monotonic()
    await blocking(lost.spawn)
    await blocking(wait_for, lambda: "node.waiting" in lost.read_log(), f"{lost.id} to wait", _RECOVERY_S_MAX)
    await blocking(_admin, survivor, "replace-node", lost.id, "--wait", f"--timeout={_RECOVERY_S_MAX}")
    await blocking(lost.wait_ready)
    return await _recovery_s(context, lost_s)


async def _recovery_s(context: FaultContext, since_s: float) -> float:
    await blocking(wait_recovered, context.cluster)
    return time.monotonic() - since_s


def _admin(node: Node, *arguments: str) -> None:
    command = [str(tree.VENV / "bin" / "themis-admin"), *arguments, f"--endpoint={node.endpoint}"]
    ended = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if ended.returncode:
        raise ClusterError(f"themis-admin {' '.join(arguments)} failed: {ended.stdout}{ended.stderr}")
