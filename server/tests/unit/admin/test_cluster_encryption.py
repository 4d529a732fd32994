"""The status and a rotation in a cluster whose nodes are plaintext, down or silent."""

from __future__ import annotations

from pathlib import Path

import msgspec

from themis_server import __version__, config
from themis_server._generated import models
from themis_server.admin.encryption.cluster import ClusterEncryption
from themis_server.admin.encryption.rotation import PlaintextNode
from themis_server.clock import SystemClock
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.metadata.topology.model import CurrentTopology, Node, Shard, Topology
from themis_server.peer.errors import PeerLost, PeerUnreachable
from themis_server.peer.identity import PeerAddress


class Peers:
    def __init__(self) -> None:
        self.called: list[str] = []

    async def call(self, to: PeerAddress, method: str, payload: bytes, **_: object) -> bytes:
        self.called.append(to.node_id)
        if to.node_id != "good":
            raise {"down": PeerUnreachable, "silent": PeerLost}[to.node_id]("no answer")
        if method == "encryption.status":
            return msgspec.msgpack.encode(models.NodeEncryption(node_id="good", state="encrypted"))
        kind = msgspec.msgpack.decode(payload)["kind"]
        return msgspec.msgpack.encode(models.NodeKeyRotation(node_id="good", outcome="rotated", detail=kind))


def cluster(path: Path, peers: Peers) -> ClusterEncryption:
    nodes = [
        Node(name, number, "", "", "", "up", __version__, "127.0.0.1:1")
        for number, name in enumerate(("me", "good", "down", "silent"), 1)
    ]
    view = CurrentTopology(Topology(1, tuple(nodes), (Shard("shard_001", 1, ()),), (("0" * 16, "shard_001"),)))
    local = PlaintextNode(config.Config(node=config.Node(id="me", data_dir=str(path))))
    return ClusterEncryption("me", local, view, NodeCalls(peers, SystemClock()))


async def test_the_status_names_every_node(tmp_path: Path) -> None:
    status = await cluster(tmp_path, Peers()).status()

    assert not status.complete
    assert {node.node_id: node.state for node in status.items} == {
        "me": "plaintext",
        "good": "encrypted",
        "down": "unreachable",
        "silent": "unreachable",
    }


async def test_a_rotation_tells_a_failure_from_an_unknown_outcome(tmp_path: Path) -> None:
    peers = Peers()

    result = await cluster(tmp_path, peers).rotate("master", None)

    assert (result.complete, sorted(peers.called)) == (False, ["down", "good", "silent"])
    assert {node.node_id: node.outcome for node in result.items} == {
        "me": "failed",
        "good": "rotated",
        "down": "failed",
        "silent": "unknown",
    }


async def test_a_rotation_on_one_node_asks_no_other(tmp_path: Path) -> None:
    peers = Peers()

    result = await cluster(tmp_path, peers).rotate("data", "good")

    assert (result.complete, [node.detail for node in result.items], peers.called) == (True, ["data"], ["good"])
