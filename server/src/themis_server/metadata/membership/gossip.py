"""Exchanges the topology between peers, so that a node returning from downtime can reconnect to the metadata group.

A node learns the topology from its metadata replica, but needs the topology to know which peers to dial and trust. If a
node that joined during its downtime now leads the metadata, it would reject that leader as unknown. Two mechanisms
break the cycle. Pull: a node that hears from no leader, or has rejected a peer claiming a newer epoch, requests a newer
topology from the members it knows. Push: if those members have changed address, the metadata leader, if it is one of
them, reaches the node by sending its topology to every node without a report. Either way the node uses the result only
to dial and accept peers; the active topology still comes from the metadata.

A node whose known members have all left the cluster cannot authenticate the new ones and must rejoin.
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from typing import Final

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import CurrentTopology, Node, Topology
from themis_server.peer import Handler, Identity

METHOD: Final = "cluster.topology"
"""The payload is a topology."""
NEWER: Final = "cluster.newer"
"""The payload is an epoch in decimal digits; the response is a newer topology, or empty."""
_EVERY_S: Final = 1.0


class TopologyGossip:
    """Pushes and pulls topologies, and serves both methods. Event loop only.

    Args:
        me: The id of this node.
        view: This node's view of the topology.
        is_leader: Returns whether this node leads the metadata.
        is_current: Returns whether it hears from the metadata leader and no peer claims a newer epoch.
        absent: Returns the nodes of a topology to push to.
        call: Calls a peer method; raises a `ThemisServerError`.
        dial: Registers the nodes of a topology as peers.

    `handlers` are the peer methods; only members may call them.
    """

    def __init__(
        self,
        me: str,
        view: CurrentTopology,
        is_leader: Callable[[], bool],
        is_current: Callable[[], bool],
        absent: Callable[[Topology], Iterable[str]],
        call: Callable[[Node, str, bytes], Awaitable[bytes]],
        dial: Callable[[Topology], None],
    ) -> None:
        self._me = me
        self._view = view
        self._is_leader = is_leader
        self._is_current = is_current
        self._absent = absent
        self._call = call
        self._dial = dial
        self.handlers: Mapping[str, Handler] = {METHOD: self._handle_push, NEWER: self._handle_pull}

    async def run(self) -> None:
        """Push and pull periodically until canceled."""
        while True:
            await self.push()
            await self.pull()
            await asyncio.sleep(_EVERY_S)

    async def push(self) -> None:
        """Send the topology to every absent node if this node leads the metadata; ignore unreachable ones."""
        if not self._is_leader():
            return
        topology = self._view.current
        nodes = [node for node in map(topology.node, sorted(self._absent(topology))) if node is not None]
        if nodes:
            data = topologies.encode(topology)
            await asyncio.gather(*(self._push_to(node, data) for node in nodes))

    async def _push_to(self, node: Node, data: bytes) -> None:
        with suppress(ThemisServerError):
            await self._call(node, METHOD, data)

    async def pull(self) -> None:
        """Request a newer topology from each member in turn, if this node may have missed one.

        All members are tried, since the first with a newer topology may itself lack the newest.
        """
        if self._is_current():
            return
        current = self._view.current
        for node in current.nodes:
            if node.node_id != self._me:
                with suppress(ThemisServerError):
                    newer = await self._call(node, NEWER, b"%d" % current.epoch)
                    if newer:
                        self._apply(node.node_id, newer)

    async def _handle_push(self, caller: Identity, payload: bytes) -> bytes:
        self._apply(caller.node_id, payload)
        return b""

    async def _handle_pull(self, caller: Identity, payload: bytes) -> bytes:
        if not payload.isdigit():
            raise ThemisServerError(
                ErrorCode.BAD_REQUEST, f"{caller.node_id} requested a newer topology without a valid epoch"
            )
        current = self._view.current
        return topologies.encode(current) if current.epoch > int(payload) else b""

    def _apply(self, member: str, data: bytes) -> None:
        """Register the peers of a newer topology of this cluster; raises bad_request if it cannot be decoded."""
        try:
            received = topologies.decode(data)
        except msgspec.MsgspecError as error:
            message = f"cannot decode the topology sent by {member}: {error}"
            raise ThemisServerError(ErrorCode.BAD_REQUEST, message) from error
        current = self._view.current
        if received.epoch > current.epoch and received.cluster == current.cluster:
            self._dial(received)
