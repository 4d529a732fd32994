"""The status and transfer methods that a node serves to its peers."""

from __future__ import annotations

import pytest

from server.tests.unit.clustered import RAFT, Clustered
from themis_server.admin import node_status
from themis_server.admin.node_status import TransferReply, TransferRequest
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.identity import Identity

CALLER = Identity("themis", "node-2", RAFT["node-2"], "0" * 32, 1, "0.2.0")


async def no_metrics() -> bytes:
    return b"{}"


@pytest.fixture
def cluster() -> Clustered:
    return Clustered()


async def test_the_status_round_trips_through_the_wire_encoding(cluster: Clustered) -> None:
    service = cluster.machines["node-1"].service
    cluster.clock.advance(12.5)

    told = await service.handlers(no_metrics)[node_status.STATUS](CALLER, node_status.encode_status_request(None))

    said = node_status.decode_status(told)
    assert (said.node_id, said.epoch, said.uptime_s, said.disk_free_bytes) == ("node-1", 42, 12.5, 1 << 30)
    assert said.by_group() == cluster.machines["node-1"].groups


@pytest.mark.parametrize(("asked", "answered"), [((1,), [1]), ((1, 99), [1]), ((), [])])
async def test_only_the_requested_groups_are_returned(
    cluster: Clustered, asked: tuple[int, ...], answered: list[int]
) -> None:
    said = await cluster.machines["node-1"].service.status(asked)

    assert [facts.group for facts in said.groups] == answered


@pytest.mark.parametrize("method", [node_status.STATUS, node_status.TRANSFER])
@pytest.mark.parametrize("payload", [b"", b"\xc1", b"\x93\x01\x02\x03", b"\x81\xa6groups\xa1x", b"\xff" * 100])
async def test_a_malformed_call_is_rejected(cluster: Clustered, method: str, payload: bytes) -> None:
    handler = cluster.machines["node-1"].service.handlers(no_metrics)[method]

    with pytest.raises(ThemisServerError) as raised:
        await handler(CALLER, payload)

    assert raised.value.code == ErrorCode.INVALID_BODY


async def test_a_follower_returns_the_leader_as_a_hint(cluster: Clustered) -> None:
    service = cluster.machines["node-3"].service

    assert await service.transfer(TransferRequest(2, (RAFT["node-1"],))) == TransferReply("not_leader", RAFT["node-2"])
    assert await service.transfer(TransferRequest(99, (RAFT["node-1"],))) == TransferReply("not_leader", 0)


async def test_a_transfer_without_an_eligible_voter_is_rejected(cluster: Clustered) -> None:
    reply = await cluster.machines["node-1"].service.transfer(TransferRequest(1, (RAFT["reader-1"], 77)))

    assert reply.outcome == "refused"


async def test_an_incomplete_transfer_times_out(cluster: Clustered) -> None:
    machine = cluster.machines["node-1"]

    async def begun(group: int, to: int) -> None:
        cluster.clock.advance(node_status.TRANSFER_WAIT_S)

    machine.service._transfer = begun

    reply = await machine.service.transfer(TransferRequest(1, (RAFT["node-2"],)))

    assert reply.outcome == "refused"
    assert "did not take over" in reply.detail
