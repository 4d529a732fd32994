"""The nodes of a scripted cluster, as ports that can start and stop listening."""

from __future__ import annotations

import asyncio
import socket
import ssl

from themis_conformance.plan import FaultPlan, NodePlan, ServerPlan
from themis_conformance.ring import Ring
from themis_conformance.scripted.exchange import Backend, Exchange
from themis_conformance.scripted.service import Service
from themis_conformance.scripted.topology import ClusterTopology
from themis_conformance.wire.acceptor import Acceptor
from themis_conformance.wire.faults import Faults
from themis_conformance.wire.log import WireLog

__all__ = ["ScriptedCluster"]

_HOST = "127.0.0.1"
_BACKLOG = 256
# Linux takes one more than the queue it is told to keep, others a few.
_SILENCE = 8


class _Node:
    """A port of our own: bound for as long as the cluster lives, listened at while the node is up."""

    def __init__(self) -> None:
        self.socket = _bound(0)
        self.port: int = self.socket.getsockname()[1]
        self.listening = False
        self.crowd: list[socket.socket] = []

    def fall_silent(self) -> None:
        """Keep whoever connects waiting: a port whose queue is full answers no more."""
        self.socket.listen(0)
        for _ in range(_SILENCE):
            waiting = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
            waiting.setblocking(False)
            waiting.connect_ex((_HOST, self.port))
            self.crowd.append(waiting)

    def close(self) -> None:
        """Give the port back."""
        for waiting in (*self.crowd, self.socket):
            waiting.close()


def _bound(port: int) -> socket.socket:
    made = socket.socket(socket.AF_INET, socket.SOCK_STREAM)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    made.bind((_HOST, port))
    made.setblocking(False)
    return made


class ScriptedCluster:
    """A cluster, from `start` to `stop`. An async context manager.

    Args:
        plan: What it is at the beginning.
        tls: To serve https with.
    """

    def __init__(self, plan: ServerPlan, tls: ssl.SSLContext | None = None) -> None:
        self.plan = plan
        self._acceptor = Acceptor(self._serve, tls)
        self._nodes = [_Node() for _ in range(plan.nodes)]
        scheme = "https" if tls is not None else "http"
        self.urls = [f"{scheme}://{_HOST}:{node.port}" for node in self._nodes]
        self.log = WireLog()
        self.defects: list[Exception] = []
        self._backend = self._filled(plan)

    async def __aenter__(self) -> ScriptedCluster:
        self.start()
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.stop()

    def _filled(self, plan: ServerPlan) -> Backend:
        shape = ClusterTopology.of(plan, self.urls)
        return Backend(Service(plan, shape), shape, Faults(plan.faults), self.log)

    # Life

    def fill(self, plan: ServerPlan) -> None:
        """Begin with another plan of the same size: one that could be read only when the ports were known."""
        if (plan.nodes, plan.shards) != (self.plan.nodes, self.plan.shards):
            raise ValueError("a cluster does not change its size")
        self.plan = plan
        self._backend = self._filled(plan)

    def start(self) -> None:
        """Listen at the ports of all nodes that are not down."""
        for number in range(len(self._nodes)):
            if number in self.plan.silent:
                self._nodes[number].fall_silent()
            elif number not in self.plan.down:
                self.start_node(number)

    async def stop(self) -> None:
        """Close everything."""
        for node in self._nodes:
            self._deaf(node)
            node.close()
        await self._acceptor.end_connections()

    def start_node(self, number: int) -> None:
        """Listen, at the port the node always had."""
        node = self._nodes[number]
        if not node.listening:
            node.socket.listen(_BACKLOG)
            node.listening = True
            self._acceptor.listen(number, node.socket)

    async def stop_node(self, number: int) -> None:
        """Close the port and its connections; whoever connects is refused."""
        node = self._nodes[number]
        if node.listening:
            self._deaf(node)
            node.socket.close()
            # Bound again at once: nobody else may get the port while the node is away.
            node.socket = _bound(node.port)
        await self._acceptor.end_connections(number)

    def _deaf(self, node: _Node) -> None:
        if node.listening:
            self._acceptor.ignore(node.socket)
            node.listening = False

    async def drop_connections(self) -> None:
        """Close what is open, and go on listening."""
        await self._acceptor.end_connections()

    async def _serve(self, number: int, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.log.connections += 1
        exchange = Exchange(self._backend, number, self.log.connections, reader, writer)
        try:
            await exchange.serve()
        except (ConnectionError, asyncio.IncompleteReadError, asyncio.LimitOverrunError, ssl.SSLError):
            pass  # the other side went away, or does not speak HTTP: its own affair
        except Exception as error:
            # A defect of this package. The case must not pass or fail for it as if an SDK were to blame.
            self.defects.append(error)

    # What a case changes while it runs

    @property
    def ring(self) -> Ring:
        """Who owns which uuid."""
        return self._backend.shape.ring

    @property
    def listening(self) -> list[str]:
        """The URLs of the nodes that are up."""
        return [url for url, node in zip(self.urls, self._nodes, strict=True) if node.listening]

    @property
    def committed(self) -> dict[str, int]:
        """How often a write to each URN (or path of the catalogue) took effect."""
        return self._backend.service.store.committed

    def versions(self) -> dict[str, int]:
        """The version of every entity, by URN."""
        return {
            f"urn:themis:{collection.model}:{namespace.name}:{collection.name}:{uuid}": entity.version
            for namespace in self._backend.service.store.namespaces.values()
            for collection in namespace.collections.values()
            for uuid, entity in collection.entities.items()
        }

    def set_epoch(self, epoch: int) -> None:
        """A new epoch, in the topology and in the headers of answers."""
        self._backend.shape.set_epoch(epoch)

    def set_answer_epoch(self, epoch: int | None) -> None:
        """Another epoch in the headers only; None for the truth."""
        self._backend.shape.answer_epoch = epoch

    def add_shard(self, shard: str, leader: int) -> None:
        """A new shard that owns nothing."""
        self._backend.shape.add_shard(shard, leader)

    def set_packing(self, packing: bool) -> None:
        """Whether the token table is sent packed on request."""
        self._backend.shape.packing = packing

    def lead(self, shard: str, number: int | None) -> None:
        """A shard gets another leader, in a new term, or none."""
        self._backend.shape.lead(shard, number)

    def claim(self, node: int, shard: str, leader: int | None, term: int) -> None:
        """A node believes, and says in its topology, that another one leads a shard."""
        if shard not in self._backend.shape.leaders:
            raise KeyError(shard)
        self._backend.shape.claims[node, shard] = (leader, term)

    def label(self, node: int, label: NodePlan) -> None:
        """Something else is said of a node."""
        self._backend.shape.nodes[node] = label

    def label_of(self, node: int) -> NodePlan:
        """What is said of a node."""
        return self._backend.shape.nodes[node]

    def hold(self, node: int) -> None:
        """The replicas of a node stand still from now on."""
        self._backend.shape.held[node] = self._backend.service.store.last_version

    def release(self, node: int) -> None:
        """They go on, and have everything."""
        self._backend.shape.held.pop(node, None)

    def term_of(self, shard: str) -> int:
        """The term of a shard's leader."""
        return self._backend.shape.terms[shard]

    def set_tokens(self, tokens: tuple[str, ...] | None) -> None:
        """Other tokens are accepted; None: none is asked for."""
        self._backend.service.tokens = tokens

    def add_fault(self, fault: FaultPlan) -> None:
        """Something more goes wrong."""
        self._backend.faults.add(fault)

    def clear_faults(self) -> None:
        """Nothing goes wrong any more."""
        self._backend.faults.clear()
