"""Bulk writes reach the Raft thread in turns, which last longer when the storage is behind."""

from __future__ import annotations

import asyncio
from collections.abc import Iterable

import pytest

from server.tests.unit.gateway.references import address
from server.tests.unit.inprocess import InProcess
from themis_server.gateway.entities.batch import WriteItem
from themis_server.security.rights import SYSTEM
from themis_server.shard.proposals import bulk_turns
from themis_server.shard.proposals.bulk_turns import TURN_BYTES, BulkTurns
from themis_server.statemachine.commands.command import WriteOp


async def queued(turns: BulkTurns, costs: Iterable[int]) -> list[asyncio.Task[None]]:
    tasks = [asyncio.create_task(turns.admit(cost)) for cost in costs]
    await asyncio.sleep(0)
    return tasks


async def admitted(tasks: list[asyncio.Task[None]]) -> list[int]:
    await asyncio.sleep(0)
    return [at for at, task in enumerate(tasks) if task.done() and not task.cancelled()]


async def test_each_iteration_admits_one_turn_in_order_and_skips_canceled_commands() -> None:
    turns = BulkTurns(asyncio.get_running_loop())
    tasks = await queued(turns, [TURN_BYTES // 2] * 6)
    assert await admitted(tasks) == [0, 1]

    tasks[2].cancel()
    turns.iterated()
    assert await admitted(tasks) == [0, 1, 3, 4]

    turns.iterated()
    assert await admitted(tasks) == [0, 1, 3, 4, 5]


async def test_pressure_prolongs_a_turn_until_it_is_gone() -> None:
    turns = BulkTurns(asyncio.get_running_loop())
    turns.pressure = lambda: 1.0
    tasks = await queued(turns, [TURN_BYTES] * 2)

    turns.iterated()
    assert await admitted(tasks) == [0]

    turns.pressure = lambda: 0.0
    turns.iterated()
    assert await admitted(tasks) == [0, 1]


async def test_overdue_commands_go_together_even_without_an_iteration(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bulk_turns, "TURN_MAX_S", 0.02)
    monkeypatch.setattr(bulk_turns, "WAIT_MAX_S", 0.0)
    tasks = await queued(BulkTurns(asyncio.get_running_loop()), [TURN_BYTES] * 4)

    await tasks[1]

    assert await admitted(tasks) == [0, 1, 2, 3]


async def test_under_pressure_a_small_write_overtakes_a_batch(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(bulk_turns, "TURN_MAX_S", 600.0)
    async with InProcess() as node:

        async def write(count: int) -> None:
            places = [address(f"files/f{number}") for number in range(count)]
            items = [WriteItem(prefix + uuid, b"{}", name=name) for prefix, uuid, name in places]
            results, _, _ = await node.batches.write(node.gateway.context(principal=SYSTEM), WriteOp.PUT, items, None)
            assert [one.error for one in results] == [None] * count

        await write(1)
        turns = node.pending.bulk_turns
        turns.pressure = lambda: 1.0
        await turns.admit(TURN_BYTES)
        batch = asyncio.create_task(write(400))
        for _ in range(20):
            await write(1)
        assert not batch.done()

        turns.pressure = lambda: 0.0
        await write(1)
        await batch
