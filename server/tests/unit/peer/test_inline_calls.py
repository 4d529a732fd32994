"""Calls that need a task on neither side."""

from __future__ import annotations

import asyncio

import pytest

from server.tests.unit.peer.cluster import PeerNode
from themis_server.errors import precondition_failed
from themis_server.peer import Identity, PeerLost, PeerRefused
from themis_server.peer.service import InlineHandler


def respond(_: Identity, payload: bytes) -> bytes:
    if not payload:
        raise precondition_failed(1)
    return payload if asyncio.current_task() is None else b"in a task"


async def forever(_: Identity, payload: bytes) -> bytes:
    await asyncio.Event().wait()
    return payload


async def test_on_an_open_link_a_call_has_every_outcome_without_a_task() -> None:
    async with PeerNode("a", None) as a, PeerNode("b", None) as b:
        b.handlers.update({"test.inline": InlineHandler(respond), "test.forever": forever})
        assert await a.calls.begin(b.address, "test.inline", b"first", 60) == b"first"

        second = a.calls.begin(b.address, "test.inline", b"second", 60)

        assert not isinstance(second, asyncio.Task)
        assert await second == b"second"
        with pytest.raises(PeerRefused, match="precondition_failed"):
            await a.calls.begin(b.address, "test.inline", b"", 60)
        with pytest.raises(PeerLost, match="time"):
            await a.calls.begin(b.address, "test.forever", b"", 0.01)
        unanswered = a.calls.begin(b.address, "test.forever", b"", 60)
        a.calls.stop()
        with pytest.raises(PeerLost, match="stopping"):
            await unanswered
        assert (a.call_counters.calls, a.call_counters.calls_lost) == (5, 2)
