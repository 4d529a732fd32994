"""The nodes of a run, and their faults."""

from __future__ import annotations

import contextlib
import subprocess
import threading
from collections.abc import Iterator, Mapping
from itertools import combinations
from pathlib import Path
from typing import Final, Literal

from robustness.cluster import Cluster, Node, StartOverrides
from robustness.model_based.coverage import Coverage
from robustness.model_based.data import NAMESPACE
from robustness.placement import Placement, create_namespace, verify_placement
from robustness.probe import ask
from robustness.undo import Undo
from tools import ports, tree
from tools.cluster import forming
from tools.cluster.state import ClusterError
from tools.waiting import wait_for

Fault = Literal["kill", "pause", "stop"]

_SHARDS: Final = 6
_METRICS_TIMEOUT_S: Final = 30.0
_ADMIN_TIMEOUT_S: Final = 300.0
_SETTINGS: Final = {"query.runtime_max_s": "120"}
"""Generous timeouts, because timing is not under test and the machine may be busy."""


class Nodes:
    """A cluster, and which of its nodes is down."""

    def __init__(self, cluster: Cluster, coverage: Coverage) -> None:
        self.all = list(cluster.nodes.values())
        self.crashes = 0
        """Counts up when another thread kills a node, and again when that node is back."""
        self._cluster = cluster
        self._coverage = coverage
        self._down: Node | None = None

    def endpoint(self, number: int) -> str:
        """Return the URL of the node with a number, or of the next one if that is down."""
        node = self.all[number % len(self.all)]
        return (self.all[(number + 1) % len(self.all)] if node is self._down else node).endpoint

    def admin(self, number: int, *arguments: str) -> None:
        """Run `themis-admin` against a node; raises `ClusterError`."""
        self.command(number, "themis-admin", *arguments)

    def command(self, number: int, program: str, *arguments: str) -> None:
        """Run one of this tree's commands against a node; raises `ClusterError`."""
        command = [str(tree.VENV / "bin" / program), *arguments, "--endpoint", self.endpoint(number)]
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=_ADMIN_TIMEOUT_S, check=False
        )
        if done.returncode:
            raise ClusterError(f"{program} {' '.join(arguments)} failed: {done.stderr}")

    def restart_all(self, settings: Mapping[str, str]) -> None:
        """Restart every node, with settings that last until its next start."""
        self._cluster.stop_all()
        for node in self.all:
            node.spawn(StartOverrides(settings=settings))
        self._cluster.start_all()
        self._cluster.wait_settled()

    def shard_of(self, uuid: str) -> str:
        """Return the shard that has a UUID of hashed data, or a placement key."""
        return self._cluster.table("").shard_for_uuid(uuid)

    def read_metrics(self) -> None:
        """Add the counters of the running nodes to the coverage: they are lost when a node ends."""
        for node in self.all:
            if node is not self._down:
                self._coverage.add_metrics(ask(node.endpoint, "/metrics", _METRICS_TIMEOUT_S)[1].decode())

    def victim(self, number: int) -> int:
        """Return the node for a fault: that of a random number, but in a colocated namespace its leader."""
        return self.all.index(self._cluster.busiest()) if self._cluster.tenants else number

    def take_down(self, number: int, fault: Fault) -> None:
        """Kill, pause or stop a node."""
        assert self._down is None
        node = self._down = self.all[number % len(self.all)]
        if fault == "kill":
            node.kill()
        elif fault == "pause":
            node.pause()
        else:
            node.stop()

    @contextlib.contextmanager
    def without_another_shard(self) -> Iterator[list[int]]:
        """Kill two of five nodes, so that a shard other than the tenant's has no majority. Yields the other nodes."""
        # While replicas are still moving to the newest nodes, a shard may survive the loss of two.
        wait_for(self._are_replicas_spread, "evenly spread replicas", _ADMIN_TIMEOUT_S)
        groups = self._replica_sets()
        needed = {node.id for node in self._cluster.tenant_replicas()}
        pairs = [set(pair) for group in groups for pair in combinations(sorted(group), 2)]
        victims = next(pair for pair in pairs if not pair <= needed)
        for name in victims:
            self._cluster.nodes[name].kill()
        if (moved := self._replica_sets()) != groups:
            raise ClusterError(f"the replicas moved from {groups} to {moved}, so every shard may have a majority")
        yield [number for number, node in enumerate(self.all) if node.id not in victims]
        self._cluster.start_all()

    def _replica_sets(self) -> list[set[str]]:
        shards = (self._cluster.topology() or {})["shards"]
        return [{replica["node_id"] for replica in shard["replicas"]} for shard in shards]

    def _are_replicas_spread(self) -> bool:
        groups = self._replica_sets()
        counts = [sum(node.id in group for group in groups) for node in self.all]
        return {len(group) for group in groups} == {self._cluster.replication_factor} and max(counts) - min(counts) <= 1

    def heal(self) -> None:
        """Bring back the node that is down, if any, and wait until every shard has a leader."""
        if self._down is not None:
            if self._down.running:
                self._down.resume()
            else:
                self._down.start()
            self._down = None
        self._cluster.wait_settled()

    def logs(self) -> dict[str, str]:
        """Return all that each node has logged."""
        return {node.id: node.read_log(0) for node in self.all}


class SharedNodes(Nodes):
    """Nodes that another thread kills and restarts at any moment."""

    def __init__(self, cluster: Cluster, coverage: Coverage) -> None:
        super().__init__(cluster, coverage)
        self.is_abandoned = False
        """Whether the tester has ended, so that further faults would prove nothing."""
        self._outage = threading.Lock()

    def crash(self, node: Node) -> None:
        """Kill a node and bring it back."""
        with self._outage:
            self.crashes += 1
            self.take_down(self.all.index(node), "kill")
            super().heal()
            self.crashes += 1

    def heal(self) -> None:
        """Wait until the node that is down, if any, is back."""
        with self._outage:
            super().heal()


@contextlib.contextmanager
def started(
    directory: Path,
    count: int,
    program: Path,
    coverage: Coverage,
    settings: Mapping[str, str],
    placement: Placement | None,
) -> Iterator[Nodes]:
    """Form a cluster; afterwards verify the placement of the namespace, if the run has one, and kill the nodes."""
    plan = forming.Plan(
        directory=directory,
        nodes=count,
        shards=_SHARDS,
        base_port=ports.block(),
        settings={**_SETTINGS, **settings},
        program=str(program),
    )
    with Undo() as undo:
        cluster = Cluster(forming.form(plan, lambda _: None), undo, disposable=True)
        if placement == "colocated":  # Otherwise the first write creates it, as in every release.
            create_namespace(cluster, NAMESPACE, placement)
        yield Nodes(cluster, coverage)
        if placement is not None:
            verify_placement(cluster, NAMESPACE, placement)
