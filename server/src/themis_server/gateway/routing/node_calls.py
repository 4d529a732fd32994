"""RPCs to other nodes of the topology, and tracking of which are unreachable."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable
from typing import Final, Literal, NamedTuple, Protocol, TypeVar

import msgspec

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology.model import Node
from themis_server.peer.errors import PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.identity import PeerAddress

T = TypeVar("T")

STATUS_TIMEOUT_S: Final = 2.0
"""Timeout of a status request; a cluster-wide request waits for the slowest node."""


class Peers(Protocol):
    """The peer RPC client."""

    async def call(
        self,
        to: PeerAddress,
        method: str,
        payload: bytes,
        *,
        timeout_s: float,
        lane: Literal["calls", "bulk"] = "calls",
    ) -> bytes:
        """Return the response; raises the errors of `peer.errors`."""
        ...


class Unreachable(NamedTuple):
    """A node that did not respond."""

    node_id: str
    since_ms: int | None
    """Since when, in Unix milliseconds; None if unknown."""


class NodeCalls:
    """Calls nodes, and records which do not respond."""

    def __init__(self, peers: Peers | None, clock: Clock) -> None:
        """`peers` is None on a node without a peer port, where every call fails."""
        self._peers = peers
        self._clock = clock
        self._lost_ms: dict[str, int] = {}

    def mark_reachable(self, node_id: str) -> None:
        """Mark a node as reachable."""
        self._lost_ms.pop(node_id, None)

    def mark_unreachable(self, node_id: str) -> None:
        """Mark a node as unreachable, keeping the time of the first failure."""
        self._lost_ms.setdefault(node_id, self._clock.unix_ms())

    def forget(self, known: Iterable[str]) -> None:
        """Forget all nodes but those `known`."""
        keep = set(known)
        self._lost_ms = {node_id: since_ms for node_id, since_ms in self._lost_ms.items() if node_id in keep}

    def unreachable(self, node_id: str) -> Unreachable:
        """Return since when a node has been unreachable."""
        return Unreachable(node_id, self._lost_ms.get(node_id))

    async def call(
        self, node: Node, method: str, payload: bytes, *, timeout_s: float, lane: Literal["calls", "bulk"] = "calls"
    ) -> bytes:
        """Call a node and return its response.

        Raises:
            ThemisServerError: node_unreachable (nothing happened), outcome_unknown, or the node's error.
        """
        if self._peers is None:
            raise _unreachable(node, "this node has no peer port")
        try:
            address = PeerAddress.of(node.node_id, node.peer, node.raft_id)
        except ValueError as error:
            raise _unreachable(node, f"its peer port is not known: {error}") from None
        try:
            answer = await self._peers.call(address, method, payload, timeout_s=timeout_s, lane=lane)
        except PeerUnreachable as error:
            self.mark_unreachable(node.node_id)
            raise _unreachable(node, str(error)) from None
        except PeerLost as error:
            self.mark_unreachable(node.node_id)
            raise ThemisServerError(
                ErrorCode.OUTCOME_UNKNOWN, f"{node.node_id} received the request and has not answered: {error}"
            ) from None
        except PeerRefused as error:
            self.mark_reachable(node.node_id)
            known = error.as_error()
            if known is None:
                raise ThemisServerError(ErrorCode.INTERNAL, f"{node.node_id} answered {error}") from None
            raise known from None
        self.mark_reachable(node.node_id)
        return answer

    async def read(self, node: Node, method: str, payload: bytes, *, timeout_s: float = STATUS_TIMEOUT_S) -> bytes:
        """Make a read-only call and return its response.

        Raises:
            ThemisServerError: node_unreachable, or the node's error.
        """
        try:
            return await self.call(node, method, payload, timeout_s=timeout_s)
        except ThemisServerError as error:
            if error.code == ErrorCode.OUTCOME_UNKNOWN:  # a read has no outcome to be in doubt about
                raise _unreachable(node, error.detail) from None
            raise

    async def read_each(
        self,
        nodes: Iterable[Node],
        method: str,
        payload: bytes,
        decode: Callable[[bytes], T],
        *,
        timeout_s: float = STATUS_TIMEOUT_S,
    ) -> dict[str, T | None]:
        """Make a read-only call to several nodes; None for one that fails or sends an undecodable response."""
        targets = list(nodes)

        async def ask(node: Node) -> T | None:
            try:
                return decode(await self.read(node, method, payload, timeout_s=timeout_s))
            except (ThemisServerError, msgspec.MsgspecError):
                self.mark_unreachable(node.node_id)
                return None

        responses = await asyncio.gather(*[ask(node) for node in targets])
        return {node.node_id: answer for node, answer in zip(targets, responses, strict=True)}


def _unreachable(node: Node, reason: str) -> ThemisServerError:
    return ThemisServerError(
        ErrorCode.NODE_UNREACHABLE, f"the node {node.node_id} cannot be reached: {reason}", retry_after_s=1
    )
