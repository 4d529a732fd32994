"""The fragments of a distributed query live as long as the query, however slowly its rows are read."""

from __future__ import annotations

import asyncio

import pytest

from themis_server.coordinator.request import QueryRequest
from themis_server.coordinator.workers import fragments
from themis_server.coordinator.workers.fragments import FirstBatch, Fragments
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.request.provenance import Provenance

_BODY = b'{"results":[[1]],"extra":{"warnings":[],"stats":{"documents_scanned":0}},"cursor":"node-2-a-2"}'


class _EndlessFragment:
    """A `Runner` whose one part always has more rows."""

    def __init__(self) -> None:
        self.renewed: asyncio.Queue[str] = asyncio.Queue()
        self.ended = asyncio.Event()

    async def begin_fragment(self, node_id: str, asked: QueryRequest) -> FirstBatch:
        return FirstBatch(_BODY, {})

    async def next(self, text: str, after: int | None, rows_max: int | None, principal: object) -> bytes:
        return _BODY

    async def renew_fragment(self, text: str) -> None:
        self.renewed.put_nowait(text)

    async def end_fragment(self, text: str) -> None:
        self.ended.set()


async def test_a_fragment_is_renewed_only_while_its_rows_are_queued(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(fragments, "_IDLE_TTL_MIN_S", 0)
    asked = QueryRequest(
        text="", params=b"{}", namespace="app", rows_max=1, runtime_s=1, memory_bytes_max=1, idle_ttl_s=0.01
    )
    runner, before = _EndlessFragment(), asyncio.all_tasks()
    running = Fragments("node-1", asked, {"node-2": (1,)}, runner, Provenance("node-1"))

    async with asyncio.timeout(30):
        await running.next()
        assert [await runner.renewed.get() for _ in range(3)] == ["node-2-a-2"] * 3
        tasks = asyncio.all_tasks() - before
        running.close()
        await asyncio.wait(tasks)

    assert runner.ended.is_set()


async def test_closing_fails_the_call_that_waits_for_rows() -> None:
    begun = asyncio.Event()

    class Silent(_EndlessFragment):
        async def begin_fragment(self, node_id: str, asked: QueryRequest) -> FirstBatch:
            begun.set()
            return await asyncio.Future()

    asked = QueryRequest(
        text="", params=b"{}", namespace="app", rows_max=1, runtime_s=1, memory_bytes_max=1, idle_ttl_s=1
    )
    running = Fragments("node-1", asked, {"node-2": (1,)}, Silent(), Provenance("node-1"))

    async with asyncio.timeout(30):
        waiting = asyncio.create_task(running.next())
        await begun.wait()
        running.close()
        with pytest.raises(ThemisServerError) as raised:
            await waiting

    assert raised.value.code == ErrorCode.QUERY_STOPPED
