"""A feed that starts at a time has every change since, and no part of an earlier transaction."""

import asyncio

import pytest

from server.tests.unit.gateway.feed.test_change_images import set_images
from server.tests.unit.gateway.feed.test_feed import drain, read
from server.tests.unit.gateway.history.test_history_reader import NAMES, write
from server.tests.unit.gateway.history.test_restore_points import RETENTION_S, mark, recorder_of
from server.tests.unit.gateway.references import Shop
from server.tests.unit.inprocess import InProcess, refused
from server.tests.unit.moving import moving
from themis_server.errors import ErrorCode
from themis_server.gateway.history.points import format_time
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.statemachine.commands.command import Commit


async def keys_since(node, time_ms):
    return sorted({key for _, key in (await drain(node, format_time(time_ms), limit=5))[0]})


@pytest.mark.medium
@pytest.mark.parametrize("images_from", [0, 2, None])
async def test_it_has_the_changes_after_the_time_also_across_moves(images_from):
    async with InProcess() as node, moving(node) as control:
        recorder, times, groups = recorder_of(node), [], [NAMES[at : at + 6] for at in range(0, 24, 6)]
        await write(node, {"first": {}})
        for number, names in enumerate(groups):
            if number == images_from:
                await set_images(Shop(node), "users")
            await write(node, {name: {} for name in names})
            await node.shards.await_intents()
            times.append(await mark(node, recorder))
            if number == 1:
                for source in 1, 3:
                    await control.move(source, 2, 1)
        for number, time_ms in enumerate(times):
            assert await keys_since(node, time_ms) == sorted(name for names in groups[number + 1 :] for name in names)
        assert len(await keys_since(node, 0)) == len(NAMES) + 1


@pytest.mark.parametrize("has_images", [False, True])
async def test_a_transaction_that_is_undecided_at_the_point_arrives_whole(has_images, monkeypatch):
    async with InProcess() as node:
        recorder, transact, times = recorder_of(node), node.shards.transact, []
        await write(node, {"first": {}})
        if has_images:
            await set_images(Shop(node), "users")
        await write(node, {"second": {}})
        await node.shards.await_intents()

        async def marking(commands, *more):
            if any(isinstance(command, Commit) for _, command in commands):
                times.append(await mark(node, recorder))
            return await transact(commands, *more)

        monkeypatch.setattr(node.shards, "transact", marking)
        await asyncio.wait_for(write(node, {name: {} for name in NAMES}), 60)
        monkeypatch.undo()
        assert await keys_since(node, times[0]) == sorted(NAMES)


async def test_a_collection_that_a_fast_clock_has_dated_starts_at_the_time_too():
    async with InProcess() as node:
        recorder, now_ms = recorder_of(node), node.clock.unix_ms()
        node.clock.set_unix_ms(now_ms + 600_000)
        await write(node, {"fast": {}})
        await mark(node, recorder)
        node.clock.set_unix_ms(now_ms + 10_000)
        await write(node, {"corrected": {}})
        time_ms = await mark(node, recorder)
        await write(node, {"later": {}})
        assert await keys_since(node, time_ms) == ["later"]


async def test_a_time_that_would_leave_a_gap_is_refused():
    async with InProcess() as node:
        recorder = recorder_of(node)
        await write(node, {"a": {}})
        time_ms = await mark(node, recorder)
        assert not (await drain(node, format_time(time_ms).replace("Z", " 00:00")))[0]
        for faulty in "2025-01-01T00:00:00", "2025-13-01T00:00:00Z", format_time(time_ms + 3_600_000):
            await refused(read(node, faulty), ErrorCode.INVALID_POSITION)
        node.clock.advance(RETENTION_S)
        assert "too long ago" in (await refused(read(node, format_time(time_ms)), ErrorCode.POSITION_EXPIRED)).detail
        node.clock.set_unix_ms(time_ms - 500)
        await node.changes.drop_collection("app", "users", NO_EXTRAS)
        await write(node, {"a": {}})
        assert "replaced" in (await refused(read(node, format_time(time_ms)), ErrorCode.POSITION_EXPIRED)).detail
