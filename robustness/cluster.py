"""The cluster under test: real processes that can be killed, paused and restarted.

It uses and maintains the state file of `./themis cluster` (tools.cluster), so that command finds restarted nodes.
Overrides that a fault adds for one start (a wrapper, variables, settings) are not saved there, and last until the node
is started without them.
"""

from __future__ import annotations

import signal
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

from robustness import processes
from robustness.network import Network
from robustness.probe import TIMEOUT_S, ask
from robustness.undo import Action, Undo
from themis.placement import TokenTable
from tools.cluster import process, running
from tools.cluster.state import ClusterError, ClusterState, NodeState
from tools.waiting import wait_for

_LOG_TAIL: Final = 1500


class StartFailed(Exception):
    """A node exited before it was ready; the message has the tail of its log."""


@dataclass(frozen=True)
class StartOverrides:
    """Additions to a node's usual start command."""

    wrapper: tuple[str, ...] = ()
    environment: Mapping[str, str] = field(default_factory=dict)
    settings: Mapping[str, str] = field(default_factory=dict)

    def combined_with(self, other: StartOverrides) -> StartOverrides:
        """Combine two sets of overrides, with this one's wrapper outermost."""
        return StartOverrides(
            (*self.wrapper, *other.wrapper),
            {**self.environment, **other.environment},
            {**self.settings, **other.settings},
        )


PLAIN: Final = StartOverrides()


class Node:
    """One node of the cluster."""

    def __init__(self, state: NodeState, undo: Undo) -> None:
        self.state = state
        self.always = PLAIN
        """The overrides for every start, such as the network namespace."""
        self.starts = 0
        self._undo = undo
        self._log_from = 0
        self._kill_ticket = 0
        self._pause_ticket = 0

    @property
    def id(self) -> str:
        """Its name."""
        return self.state.id

    @property
    def endpoint(self) -> str:
        """URL of its client port."""
        return self.state.endpoint

    @property
    def host(self) -> str:
        """The address that it listens on."""
        return self.state.client_host

    @property
    def peer_port(self) -> int:
        """The port that other nodes reach it at."""
        return int(self.state.peer.rpartition(":")[2])

    @property
    def pid(self) -> int:
        """Its process ID; 0 while it is not running."""
        return self.state.pid

    @property
    def data(self) -> Path:
        """Its data directory."""
        return Path(self.state.data)

    @property
    def log(self) -> Path:
        """Its log file."""
        return Path(self.state.log)

    @property
    def running(self) -> bool:
        """Whether its process exists, even if paused."""
        return process.alive(self.state)

    def kill(self) -> None:
        """Kill the node and wait until it has exited."""
        self.send_stop_signal(signal.SIGKILL)
        if not process.wait_gone(self.state):
            raise TimeoutError(f"{self.id} did not exit after SIGKILL")
        self._forget()

    def send_stop_signal(self, number: signal.Signals) -> None:
        """Send a terminating signal without waiting."""
        if self.running:
            process.send(self.state, number)

    def stop(self, timeout_s: float = process.STOP_TIMEOUT_S) -> bool:
        """Ask it to stop and wait until it has; kill it and return False if it does not in time."""
        self.send_stop_signal(signal.SIGTERM)  # A second one changes nothing.
        if process.wait_gone(self.state, timeout_s):
            self._forget()
            return True
        self.kill()
        return False

    def pause(self) -> None:
        """Pause the node and wait until all threads have stopped. `resume` or this program's exit continues it."""
        self._pause_ticket = self._undo.push(Action.resume(self.pid))
        processes.pause(self.pid)

    def resume(self) -> None:
        """Resume a paused node."""
        processes.resume(self.pid)
        self._undo.drop(self._pause_ticket)

    def spawn(self, extra: StartOverrides = PLAIN) -> None:
        """Start it, and do not wait for it."""
        added = self.always.combined_with(extra)
        usual = (self.state.wrapper, self.state.environment, self.state.settings)
        self._log_from = self.log_size
        try:
            self.state.wrapper = [*added.wrapper, *usual[0]]
            self.state.environment = {**usual[1], **added.environment}
            self.state.settings = {**usual[2], **added.settings}
            process.spawn(self.state)
        finally:
            self.state.wrapper, self.state.environment, self.state.settings = usual
        self.starts += 1
        self._kill_ticket = self._undo.push(Action.kill(self.pid))

    def start(self, extra: StartOverrides = PLAIN, timeout_s: float = process.READY_TIMEOUT_S) -> None:
        """Start it and wait until it takes requests; raises `StartFailed`."""
        self.spawn(extra)
        self.wait_ready(timeout_s)

    def wait_ready(self, timeout_s: float = process.READY_TIMEOUT_S) -> None:
        """Wait until the node is ready; raises `StartFailed` if it exits or the wait times out."""
        try:
            process.wait_started(self.state, self.ready, timeout_s)
        except process.ExitedError:
            self._forget()
            raise StartFailed(f"{self.id} exited: {self.read_log()[-_LOG_TAIL:]}") from None
        except TimeoutError as error:
            raise StartFailed(str(error)) from None

    def ready(self) -> bool:
        """Whether its readiness check passes."""
        return ask(self.endpoint, "/health/ready")[0] == 200

    @property
    def log_size(self) -> int:
        """How much it has logged so far, in bytes."""
        return self.log.stat().st_size if self.log.exists() else 0

    def read_log(self, since: int | None = None) -> str:
        """Return its log from an offset, or since its last start."""
        if not self.log.exists():
            return ""
        with self.log.open("rb") as stream:
            stream.seek(self._log_from if since is None else since)
            return stream.read().decode(errors="replace")

    def detach(self) -> None:
        """Detach the node, so that it outlives this program."""
        self._undo.drop(self._kill_ticket)

    def _forget(self) -> None:
        self._undo.drop(self._kill_ticket)


class Cluster:
    """A running cluster together with what faults have done to its nodes and its network.

    Attributes:
        nodes: By node id, in the order of the file.
        disposable: Whether the data may be lost when this program crashes: true for temporary clusters.
        network: The nodes' network namespaces, if any.
        tenants: The placement key of each colocated namespace under load. Faults aim at the shard of the first.
    """

    def __init__(self, state: ClusterState, undo: Undo, *, disposable: bool = False) -> None:
        """Adopt a cluster. A disposable one is ended with this program."""
        self._running = running.Cluster(state)
        self.disposable = disposable
        self.replication_factor = state.replicas
        self.network: Network | None = None
        self.tenants: dict[str, str] = {}
        self.nodes = {node.id: Node(node, undo) for node in state.nodes}
        if disposable:
            for node in self.nodes.values():
                if node.running:
                    undo.push(Action.kill(node.pid))

    @property
    def directory(self) -> Path:
        """Where the state file and the data are."""
        return Path(self._running.state.dir)

    @property
    def endpoints(self) -> list[str]:
        """The URLs of all nodes."""
        return self._running.endpoints

    def save(self) -> None:
        """Write the process ids into the state file, so that other programs find the nodes."""
        self._running.state.save()

    # Status

    def topology(self) -> dict[str, Any] | None:
        """Return the topology from the first node that responds; None if none does."""
        try:
            return self._running.topology(timeout_s=TIMEOUT_S)
        except ClusterError:
            return None

    def table(self, namespace: str) -> TokenTable:
        """Return a table that maps the uuids of a namespace to shards; raises `TimeoutError` if no node answers."""
        table = TokenTable.from_wire(wait_for(self.topology, "a node to return the topology", 20)["tokens"])
        return TokenTable([(0, table.shard_for_uuid(self.tenants[namespace]))]) if namespace in self.tenants else table

    def tenant_replicas(self) -> list[Node]:
        """Return the nodes with the first tenant's shard, its leader first; raises `TimeoutError` if it gets none."""
        (shard_id,) = self.table(next(iter(self.tenants))).shard_ids()
        found: list[str] = []

        def has_leader() -> bool:
            for shard in (self.topology() or {}).get("shards", ()):
                if shard["shard_id"] == shard_id and shard.get("leader"):
                    found.extend([shard["leader"], *[replica["node_id"] for replica in shard["replicas"]]])
            return bool(found)

        wait_for(has_leader, f"a leader of {shard_id}", 60)
        return [self.nodes[node_id] for node_id in dict.fromkeys(found)]

    def leaders(self, asked: Sequence[str] = ()) -> dict[str, str | None]:
        """Return the leader of each shard as one of the nodes `asked` (default: any) sees it; empty if none does."""
        try:
            return self._running.leaders(*map(self._running.node, asked), timeout_s=TIMEOUT_S)
        except ClusterError:
            return {}

    def busiest(self) -> Node:
        """Return the node that leads the tenant's shard, or else most shards."""
        if self.tenants:
            return self.tenant_replicas()[0]
        return self.nodes[max(self.nodes, key=list(self.leaders().values()).count)]

    def wait_settled(self, timeout_s: float = 60.0) -> None:
        """Wait until every node is ready and every shard has a live leader; raises `TimeoutError`."""

        def settled() -> bool:
            if not all(node.running and node.ready() for node in self.nodes.values()):
                return False
            leaders = self.leaders()
            return bool(leaders) and all(leader in self.nodes for leader in leaders.values())

        wait_for(settled, "all nodes to be ready and all shards to have a leader", timeout_s)

    # Operations on all nodes

    def start_all(self, timeout_s: float = 60.0) -> None:
        """Start all stopped nodes concurrently, and wait until all are ready."""
        for node in self.nodes.values():
            if not node.running:
                node.spawn()
        for node in self.nodes.values():
            node.wait_ready(timeout_s)
        self.save()

    def stop_all(self) -> None:
        """Stop all nodes gracefully and concurrently, since none would remain to take over leadership."""
        stopping = [node for node in self.nodes.values() if node.running]
        for node in stopping:
            node.send_stop_signal(signal.SIGTERM)
        for node in stopping:
            node.stop()

    def move_into(self, network: Network) -> None:
        """Stop all nodes and start them again, each in its namespace, with the addresses that they have.

        This thread moves to the clients' namespace, from where it reaches them.
        """
        self.stop_all()
        network.enter()
        self.network = network
        for node in self.nodes.values():
            # A node cannot tell who owns a socket in another namespace, and only root can enter these.
            wrapper, settings = tuple(network.command(node.id, ())), {"http.allow_open": "true"}
            node.always = StartOverrides(wrapper=wrapper, settings=settings)
        self.start_all()

    def move_out(self) -> None:
        """Undo `move_into`."""
        if self.network is None:
            return
        self.stop_all()
        self.network.close()
        self.network = None
        for node in self.nodes.values():
            node.always = PLAIN
        self.start_all()

    def detach(self) -> None:
        """Detach the nodes, so that they outlive this program on the host's network."""
        self.move_out()
        for node in self.nodes.values():
            node.detach()
        self.save()
