"""Asks every node about its encryption, or to rotate a key.

Peer methods (MessagePack; fields may be added, with defaults):

    encryption.status    no payload; returns a `NodeEncryption`
    encryption.rotate    a `KeyRotationRequest`; returns a `NodeKeyRotation`
"""

from __future__ import annotations

import asyncio
from typing import Final, Protocol

import msgspec

from themis_server._generated import models
from themis_server.admin.encryption.status import cluster_status
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import CurrentTopology, Node
from themis_server.peer import Handler
from themis_server.peer.identity import Identity

STATUS: Final = "encryption.status"
ROTATE: Final = "encryption.rotate"
_TIMEOUT_S: Final = 8.0
"""Below the ten seconds that clients wait for an attempt."""


class LocalEncryption(Protocol):
    """Encryption at rest on this node."""

    async def status(self) -> models.NodeEncryption:
        """Describe it."""
        ...

    async def rotate(self, kind: models.EncryptionKeyKind) -> models.NodeKeyRotation:
        """Rotate a key, or say why not."""
        ...


class ClusterEncryption:
    """Encryption at rest on all nodes. Event loop only."""

    def __init__(self, me: str, local: LocalEncryption, topology: CurrentTopology, calls: NodeCalls) -> None:
        self._me = me
        self._local = local
        self._topology = topology
        self._calls = calls

    def handlers(self) -> dict[str, Handler]:
        """Return the peer methods."""

        async def serve_status(_: Identity, _payload: bytes) -> bytes:
            return msgspec.msgpack.encode(await self._local.status())

        async def serve_rotate(_: Identity, payload: bytes) -> bytes:
            request = msgspec.msgpack.decode(payload, type=models.KeyRotationRequest)
            return msgspec.msgpack.encode(await self._local.rotate(request.kind))

        return {STATUS: serve_status, ROTATE: serve_rotate}

    async def status(self) -> models.EncryptionStatus:
        """Describe every node, also those that do not respond."""
        others = [node for node in self._topology.current.nodes if node.node_id != self._me]
        nodes = await asyncio.gather(self._local.status(), *[remote_status(self._calls, node) for node in others])
        return cluster_status(sorted(nodes, key=lambda node: node.node_id))

    async def rotate(self, kind: models.EncryptionKeyKind, node_id: str | None) -> models.KeyRotationResult:
        """Rotate a key on one node, or on all; raises node_not_found."""
        nodes = [node for node in self._topology.current.nodes if node_id in (None, node.node_id)]
        if not nodes:
            raise ThemisServerError(ErrorCode.NODE_NOT_FOUND, f"the cluster has no node {node_id or self._me}")
        items = await asyncio.gather(*[self._rotate_on(node, kind) for node in nodes])
        return models.KeyRotationResult(
            complete=all([item.outcome == "rotated" for item in items]),
            items=sorted(items, key=lambda item: item.node_id),
        )

    async def _rotate_on(self, node: Node, kind: models.EncryptionKeyKind) -> models.NodeKeyRotation:
        if node.node_id == self._me:
            return await self._local.rotate(kind)
        payload = msgspec.msgpack.encode(models.KeyRotationRequest(kind=kind))
        try:
            response = await self._calls.call(node, ROTATE, payload, timeout_s=_TIMEOUT_S)
        except ThemisServerError as error:
            outcome: models.KeyRotationOutcome = "failed" if error.code == ErrorCode.NODE_UNREACHABLE else "unknown"
            return models.NodeKeyRotation(node_id=node.node_id, outcome=outcome, detail=error.detail)
        return msgspec.msgpack.decode(response, type=models.NodeKeyRotation)


async def remote_status(calls: NodeCalls, node: Node) -> models.NodeEncryption:
    """Describe another node, also if it does not respond."""
    try:
        response = await calls.read(node, STATUS, b"", timeout_s=_TIMEOUT_S)
    except ThemisServerError as error:
        return models.NodeEncryption(node_id=node.node_id, state="unreachable", problem=error.detail)
    return msgspec.msgpack.decode(response, type=models.NodeEncryption)
