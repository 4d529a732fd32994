"""How the outcome of a peer call maps to a shard result, a rejection or a lost response."""

from __future__ import annotations

from collections.abc import Callable

import pytest

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.peer.errors import PeerBusy, PeerLost, PeerRefused, PeerUnreachable
from themis_server.peer.identity import PeerAddress
from themis_server.shard.errors import Reason, Rejected, ResponseLost
from themis_server.shard.protocol.wire import DropPart, DropResult, ShardRequest, ShardResponse, encode
from themis_server.shard.remote import RemoteHost

ASK = ShardRequest(1, 500, (DropPart(1, (2,)), DropPart(2, (2,))))


class FakeCalls:
    def __init__(self, answer: Callable[[], bytes]) -> None:
        self._answer = answer
        self.timeout_s = 0.0

    async def call(self, to: PeerAddress, method: str, payload: bytes, *, timeout_s: float) -> bytes:
        assert (to.node_id, method, payload) == ("node-2", "shard.drop", encode(ASK))
        self.timeout_s = timeout_s
        return self._answer()


def host(answer: Callable[[], bytes]) -> RemoteHost:
    return RemoteHost(PeerAddress("node-2", 2, "127.0.0.1", 1), FakeCalls(answer))


def failing(error: Exception) -> RemoteHost:
    def fail() -> bytes:
        raise error

    return host(fail)


async def test_the_patience_of_the_caller_crosses_the_wire() -> None:
    line = FakeCalls(lambda: encode(ShardResponse([DropResult(), DropResult()])))

    assert await RemoteHost(PeerAddress("node-2", 2, "127.0.0.1", 1), line).drop(ASK) == [DropResult(), DropResult()]
    assert 0.5 < line.timeout_s < 0.7


@pytest.mark.parametrize(
    "error",
    [
        PeerUnreachable("no route"),
        PeerBusy("too many calls"),
        PeerRefused("shutting_down", "going", {}),
        PeerRefused("not_ready", "coming", {}),
    ],
)
async def test_an_undelivered_call_may_be_retried_elsewhere(error: Exception) -> None:
    with pytest.raises(Rejected) as raised:
        await failing(error).drop(ASK)

    assert (raised.value.reason, raised.value.code) == (Reason.UNREACHABLE, ErrorCode.NODE_UNREACHABLE)


@pytest.mark.parametrize(
    "error",
    [PeerLost("silence"), PeerRefused("internal", "a bug", {}), PeerRefused("from_the_future", "what", {})],
)
async def test_a_possibly_delivered_call_has_an_unknown_outcome(error: Exception) -> None:
    with pytest.raises(ResponseLost):
        await failing(error).drop(ASK)


@pytest.mark.parametrize(
    "answer", [b"", b"\xc1", b"noise", encode(ShardResponse([DropResult()])), encode(ShardResponse([DropResult()] * 3))]
)
async def test_an_answer_that_is_none_leaves_the_outcome_unknown(answer: bytes) -> None:
    with pytest.raises(ResponseLost):
        await host(lambda: answer).drop(ASK)


async def test_a_request_that_was_unfit_is_an_error_and_not_repeated() -> None:
    with pytest.raises(ThemisServerError) as raised:
        await failing(PeerRefused("invalid_body", "unfit", {"limit": 3})).drop(ASK)

    assert not isinstance(raised.value, Rejected)
    assert (raised.value.code, raised.value.fields) == (ErrorCode.INVALID_BODY, {"limit": 3})
