"""The seed side of the join protocol: a new node presents a join token to any member and is added to the topology.

    joiner --cluster.join (token, identity)--> seed: token? cluster? release? name free? -> topology, epoch + 1
           <-- the topology that includes it --

Joining is idempotent, so the joiner retries when it gets no response. Its certificate has already authenticated its
node and cluster names; the token, or the cluster secret in its place, shows that an operator authorized the join.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from typing import Final, Literal, TypeAlias

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.ids import raft_id
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import Node, Topology
from themis_server.metadata.topology.releases import compatible
from themis_server.peer import Identity

METHOD: Final = "cluster.join"

StoreKind: TypeAlias = Literal["embedded", "etcd"]


class JoinRequest(msgspec.Struct, frozen=True):
    """A node's request to join.

    Args:
        token: The join token.
        cluster: The name of the cluster to join.
        node: The node's topology entry.
        metadata: The kind of metadata store it is configured for.
        is_plaintext: Whether it has no master key.
        allows_plaintext: Its `encryption.allow_plaintext`.
    """

    token: str
    cluster: str
    node: Node
    metadata: StoreKind = "embedded"
    is_plaintext: bool = False
    allows_plaintext: bool = False

    def encoded(self) -> bytes:
        """Return the wire encoding."""
        return msgspec.msgpack.encode(self)


class JoinResponse(msgspec.Struct, frozen=True):
    """The stored encoding of the topology that includes the new node; it initializes the node's fence."""

    topology: bytes

    def encoded(self) -> bytes:
        """Return the wire encoding."""
        return msgspec.msgpack.encode(self)

    def decoded(self) -> Topology:
        """Return the topology."""
        return topologies.decode(self.topology)


_request_decoder = msgspec.msgpack.Decoder(JoinRequest)
_response_decoder = msgspec.msgpack.Decoder(JoinResponse)


class JoinService:
    """Admits nodes to the cluster; `handle` serves `cluster.join`. Event loop only.

    Args:
        topology_manager: Changes the topology.
        cluster: The cluster's name.
        release: The release of this node.
        metadata: The kind of metadata store that the cluster uses.
        check: Validates a join token; raises join_token_invalid.
        check_encryption: Raises if the node would weaken encryption at rest.
    """

    def __init__(
        self,
        topology_manager: TopologyManager,
        cluster: str,
        release: str,
        metadata: StoreKind,
        check: Callable[[str], Awaitable[None]],
        check_encryption: Callable[[JoinRequest], Awaitable[None]],
    ) -> None:
        self._topology_manager = topology_manager
        self._cluster = cluster
        self._release = release
        self._metadata = metadata
        self._check = check
        self._check_encryption = check_encryption

    async def handle(self, caller: Identity, payload: bytes) -> bytes:
        """Admit the caller and return an encoded `JoinResponse`.

        Raises:
            ThemisServerError: bad_request if the request is malformed or describes another node; wrong_cluster,
                version_unsupported, join_token_invalid, duplicate_node, node_removed; any error of a topology change.
        """
        try:
            request = _request_decoder.decode(payload)
        except msgspec.MsgspecError as error:
            raise ThemisServerError(ErrorCode.BAD_REQUEST, f"cannot decode the join request: {error}") from error
        self._validate(caller, request)
        await self._check(request.token)
        await self._check_encryption(request)
        topology = await self._topology_manager.change(lambda current: transitions.admit(current, request.node))
        return JoinResponse(topologies.encode(topology)).encoded()

    def _validate(self, caller: Identity, request: JoinRequest) -> None:
        node = request.node
        if request.cluster != self._cluster:
            raise ThemisServerError(
                ErrorCode.WRONG_CLUSTER, f"this is a node of cluster {self._cluster!r}, not of {request.cluster!r}"
            )
        if (caller.node_id, caller.raft_id, caller.instance) != (node.node_id, node.raft_id, node.instance):
            raise ThemisServerError(
                ErrorCode.BAD_REQUEST,
                f"{caller.node_id!r} sent a join request for {node.node_id!r}; a node can only join as itself",
            )
        if (
            node.raft_id not in (raft_id(node.node_id), raft_id(node.node_id, node.instance))
            or not node.instance
            or not node.peer
        ):
            raise ThemisServerError(
                ErrorCode.BAD_REQUEST, f"the entry of {node.node_id!r} lacks its raft id, its instance or its peer port"
            )
        if not compatible(self._release, node.version):
            raise ThemisServerError(
                ErrorCode.VERSION_UNSUPPORTED,
                f"{node.node_id} runs release {node.version}, this cluster {self._release}; only adjacent minor "
                "releases are compatible",
            )
        if request.metadata != self._metadata:
            raise ThemisServerError(
                ErrorCode.WRONG_CLUSTER,
                f"this cluster keeps its metadata in {self._metadata}, {node.node_id} is set up for {request.metadata}",
            )


def decode_response(payload: bytes) -> JoinResponse:
    """Decode the response of `cluster.join`; raises `msgspec.MsgspecError`."""
    return _response_decoder.decode(payload)
