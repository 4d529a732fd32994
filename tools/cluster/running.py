"""A running cluster, as tests, chaos runs and benchmarks see it: its nodes, its leaders, and waits for both."""

from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Iterator
from typing import Any, Final, Self

from tools import credentials
from tools.cluster import forming, process
from tools.cluster.state import ClusterError, ClusterState, NodeState
from tools.waiting import wait_for

_ASK_TIMEOUT_S: Final = 60.0
_BALANCED_TIMEOUT_S: Final = 60.0
_POLL_S: Final = 0.05


class Cluster:
    """The nodes of a state file."""

    def __init__(self, state: ClusterState) -> None:
        self.state = state
        self.nodes = state.nodes

    @classmethod
    @contextlib.contextmanager
    def running(cls, plan: forming.Plan) -> Iterator[Self]:
        """Form a cluster, and kill its processes afterwards. Raises as `forming.form`."""
        cluster = cls(forming.form(plan, lambda _said: None))
        try:
            yield cluster
        finally:
            cluster.close()

    def close(self) -> None:
        """Kill every process."""
        forming.end_all(self.state)

    def node(self, name: str) -> NodeState:
        """Return a node by its name."""
        return self.state.node(name)

    @property
    def pids(self) -> list[int]:
        """The process ids of its running nodes."""
        return [node.pid for node in self.nodes if process.alive(node)]

    @property
    def endpoints(self) -> list[str]:
        """The URLs of its nodes."""
        return [node.endpoint for node in self.nodes]

    @property
    def port(self) -> int:
        """The client port of the first node."""
        return self.nodes[0].client_port

    @property
    def authorization(self) -> str:
        """The header that requests need while it enforces access; otherwise empty."""
        return credentials.authorization().get("Authorization", "")

    @property
    def ca(self) -> str:
        """The file with the CA of the client ports; empty for plain HTTP."""
        return self.nodes[0].client_ca

    # Leaders

    def topology(self, *asked: NodeState, timeout_s: float = _ASK_TIMEOUT_S) -> dict[str, Any]:
        """Return the topology of the first node that responds, by default of all that run; raises `ClusterError`."""
        for node in asked or (node for node in self.nodes if process.alive(node) and not process.paused(node)):
            found: dict[str, Any] | None = process.ask_json(node, "/topology", timeout_s)
            if found is not None:
                return found
        raise ClusterError(f"none of {', '.join(node.id for node in asked or self.nodes)} returned the topology")

    def leaders(self, *asked: NodeState, timeout_s: float = _ASK_TIMEOUT_S) -> dict[str, str | None]:
        """Return the node that leads each shard, or None for a shard without a leader. Asks as `topology`."""
        shards = self.topology(*asked, timeout_s=timeout_s)["shards"]
        return {shard["shard_id"]: shard.get("leader") for shard in shards}

    def whole(self) -> None:
        """Wait until every shard has a leader and all its replicas; raises `TimeoutError`."""
        forming.wait_whole(self.state)

    def balanced(self, stable_s: float = 0.0) -> None:
        """Wait until the leaders are spread evenly and have stayed in place for a time; raises `TimeoutError`."""
        before: dict[str, str | None] = {}
        since_s = time.monotonic()

        def is_balanced() -> bool:
            nonlocal before, since_s
            if (leaders := self.leaders()) != before:
                before, since_s = leaders, time.monotonic()
            counts = [list(leaders.values()).count(node.id) for node in self.nodes]
            is_even = None not in leaders.values() and max(counts) - min(counts) <= 1
            return is_even and time.monotonic() - since_s >= stable_s

        wait_for(is_balanced, "balanced leaders", _BALANCED_TIMEOUT_S, _POLL_S, details=lambda: str(before))

    # Single nodes

    def kill(self, node: NodeState) -> None:
        """End a running node at once; raises `ClusterError`."""
        self._end(node, signal.SIGKILL)

    def stop(self, node: NodeState) -> None:
        """Stop a running node cleanly; raises `ClusterError`."""
        self._end(node, signal.SIGTERM)

    def start(self, node: NodeState) -> None:
        """Start a node, and wait until it takes requests. Raises as `process.wait_ready`."""
        process.spawn(node)
        process.wait_ready(node)

    def _end(self, node: NodeState, number: signal.Signals) -> None:
        process.send(node, number)
        if not process.wait_gone(node):
            raise ClusterError(f"{node.id} did not exit after {number.name}; {process.log_tail(node)}")
