"""Which clusters admit a node without a master key."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from server.tests.unit.inprocess import ME, InProcess, refused
from themis_server._generated import models
from themis_server.admin.encryption.admission import PlaintextGuard
from themis_server.errors import ErrorCode
from themis_server.metadata.membership.join import JoinRequest
from themis_server.metadata.topology.model import CurrentTopology, Node, Topology


def _request(name: str, *, is_plaintext: bool = True, is_allowed: bool = False) -> JoinRequest:
    return JoinRequest("", "", replace(ME, node_id=name, instance=name), "embedded", is_plaintext, is_allowed)


def _guard(node: InProcess, seed: str, **states: str) -> PlaintextGuard:
    async def status_of(member: Node) -> models.NodeEncryption:
        return models.NodeEncryption(node_id=member.node_id, state=states[member.node_id])

    topology: Topology = replace(node.topology.current, nodes=tuple(_request(name).node for name in states))
    return PlaintextGuard(
        seed, CurrentTopology(topology), node.store, status_of, is_encrypted=states[seed] == "encrypted"
    )


@pytest.mark.parametrize("other", ["encrypted", "partial", "unreachable"])
async def test_an_encrypted_cluster_admits_only_nodes_with_a_key(other: str) -> None:
    async with InProcess() as node:
        guard = _guard(node, "a", a="encrypted", b=other)
        await refused(guard.check(_request("new")), ErrorCode.WRONG_CLUSTER)
        await guard.check(_request("new", is_plaintext=False))


@pytest.mark.parametrize("seed", "ab")
async def test_a_plaintext_member_opens_the_cluster_unless_it_was_an_exception(seed: str) -> None:
    async with InProcess() as node:
        mixed = _guard(node, seed, a="encrypted", b="plaintext")
        await mixed.check(_request("new"))
        await _guard(node, "a", a="encrypted").check(_request("b", is_allowed=True))
        await refused(mixed.check(_request("new")), ErrorCode.WRONG_CLUSTER)
        await mixed.check(_request("b"))  # a repeated request
        await _guard(node, "b", b="plaintext").check(_request("new"))  # the encrypted nodes are gone
