"""Asks every node about its encryption.

Peer methods (MessagePack; fields may be added, with defaults):

    encryption.status    no payload; returns a `NodeEncryption`
"""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.admin.encryption.status import cluster_status
from themis_server.errors import ThemisServerError
from themis_server.gateway.node_calls import NodeCalls
from themis_server.metadata import releases
from themis_server.metadata.topology import Node, TopologyView
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

STATUS: Final = "encryption.status"
_FIRST_RELEASE: Final = "0.4"
_TIMEOUT_S: Final = 8.0
"""Below the ten seconds that clients wait for an attempt."""


class ClusterEncryption:
    """Encryption at rest on all nodes. Event loop only."""

    def __init__(
        self, me: str, local: Callable[[], Awaitable[models.NodeEncryption]], topology: TopologyView, calls: NodeCalls
    ) -> None:
        self._me = me
        self._local = local
        self._topology = topology
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def serve_status(_: Identity, _payload: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._local())

        return {STATUS: serve_status}

    async def status(self) -> models.EncryptionStatus:
        """Describe every node, also those that do not respond."""
        others = [node for node in self._topology.current.nodes if node.node_id != self._me]
        nodes = await asyncio.gather(self._local(), *map(self._status_of, others))
        return cluster_status(sorted(nodes, key=lambda node: node.node_id))

    async def _status_of(self, node: Node) -> models.NodeEncryption:
        if problem := _why_unsupported(node):
            return models.NodeEncryption(node_id=node.node_id, state="unsupported", problem=problem)
        try:
            response = await self._calls.read(node, STATUS, b"", timeout_s=_TIMEOUT_S)
        except ThemisServerError as error:
            return models.NodeEncryption(node_id=node.node_id, state="unreachable", problem=error.detail)
        return msgspec.msgpack.decode(response, type=models.NodeEncryption)


def _why_unsupported(node: Node) -> str | None:
    if releases.at_least(node.version, _FIRST_RELEASE):
        return None
    return f"it runs release {node.version}, and encryption needs {_FIRST_RELEASE}"
