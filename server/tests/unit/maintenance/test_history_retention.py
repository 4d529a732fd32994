"""The limits of the history, and how long it keeps a retired shard."""

import pytest

from server.tests.unit.gateway.history.test_history_reader import GROUPS, NAMES, UNAVAILABLE, collect, users, write
from server.tests.unit.inprocess import InProcess, prefix, refused
from server.tests.unit.moving import moving
from themis_server.clock import RetentionClock
from themis_server.config import History
from themis_server.maintenance.history_retention import HistoryRetention
from themis_server.statemachine.history import history_format
from themis_server.storage import keys

GIB = 1 << 30


class Disk:
    size_bytes, free_bytes, reserve_bytes = 100 * GIB, 50 * GIB, GIB

    def is_low(self):
        return self.free_bytes < self.reserve_bytes


def retention_of(node, disk=None, **settings):
    by_id, clock = node.gateway.catalog_sync.catalog.by_id, RetentionClock(node.clock)
    return HistoryRetention(node.shards, History(**settings), disk or Disk(), clock, lambda one: by_id[one].namespace)


async def write_all(node, text):
    return await write(node, {name: {"text": text} for name in NAMES}, "batch")


def stored_bytes(node):
    return sum([len(key + row) for group in GROUPS for key, row in node.state.scan(*keys.history_range(group))])


async def test_a_write_is_kept_for_the_retention_and_little_longer():
    async with InProcess() as node:
        retention, ids = retention_of(node, retention_s=32), []
        for _ in range(50):
            ids.append(await write(node, {"k0": {}}, "singly"))
            node.clock.advance(1)
            await retention.run_once()
        kept = [one for one in ids if await node.gateway.history.summary(one)]
        assert kept in [ids[-count:] for count in (31, 32, 33, 34)]
        assert 31 <= retention.reach_s <= 36
        assert max([len(history_format.load_segments(node.state, group)) for group in GROUPS]) <= 18


@pytest.mark.medium
async def test_the_oldest_history_is_deleted_beyond_the_limit_of_bytes():
    async with InProcess() as node:
        retention, ids = retention_of(node, bytes_max=100_000), []
        for _ in range(20):
            ids.append(await write_all(node, "x" * 500))
            node.clock.advance(1)
            await retention.run_once()
            assert stored_bytes(node) < 105_000
        assert stored_bytes(node) > 80_000
        assert len(await collect(node.gateway.history.of_write(ids[-5]))) == len(NAMES)
        await refused(collect(node.gateway.history.of_write(ids[0])), UNAVAILABLE)


@pytest.mark.medium
@pytest.mark.parametrize("how", ["alone", "batch", "transaction"])
async def test_a_busy_namespace_loses_its_own_history_and_no_other(how):
    async with InProcess() as node:
        history, clock = node.gateway.history, RetentionClock(node.clock)
        quiet = await write_all(node, "first"), await write(node, {"k0": {}}, "alone")
        number, busy = await users(node), []
        retention = HistoryRetention(
            node.shards, History(bytes_max=100_000), Disk(), clock, lambda one: "quiet" if one == number else "busy"
        )
        for _ in range(100):
            busy.append(await write(node, {"k0": {"text": "x" * 4000}}, how, "boards"))
            node.clock.advance(1)
            await retention.run_once()
            assert retention.size_bytes < 110_000
        assert [len(await collect(history.of_write(one))) for one in quiet] == [len(NAMES), 1]
        assert len(await collect(history.of_collection(number, {}))) == len(NAMES) + 1
        assert len(await collect(history.of_write(busy[-15]))) == 1
        assert (summary := await history.summary(busy[1])) is None or summary.is_trimmed
        await refused(history.require_reach((await node.collection(prefix("boards").text)).id, {}), UNAVAILABLE)
        assert stored_bytes(node) < 110_000
        assert max([len(history_format.load_segments(node.state, group)) for group in GROUPS]) == 1


async def test_a_filling_disk_takes_the_oldest_history_and_a_full_one_all():
    async with InProcess() as node:
        disk, ids = Disk(), []
        retention = retention_of(node, disk, retention_s=160)
        for _ in range(4):
            ids.append(await write_all(node, "x" * 500))
            node.clock.advance(10)
            await retention.run_once()
        disk.free_bytes = 2 * GIB - 10_000
        for _ in range(3):  # until a compaction has had its time, the lack is the same
            await retention.run_once()
        await refused(collect(node.gateway.history.of_write(ids[0])), UNAVAILABLE)
        assert len(await collect(node.gateway.history.of_write(ids[2]))) == len(NAMES)
        disk.free_bytes = GIB - 1
        await retention.run_once()
        assert stored_bytes(node) < 1000
        await refused(collect(node.gateway.history.of_collection(await users(node), {})), UNAVAILABLE)


async def test_a_shard_without_keys_is_needed_until_the_heir_refuses_reads_from_before_the_move():
    async with InProcess() as node, moving(node) as control:
        history, retention = node.gateway.history, retention_of(node, retention_s=16)
        await write_all(node, "")
        node.clock.advance(10)
        await retention.run_once()
        since = {group: node.replicas.by_group[group].version for group in GROUPS}
        await control.move(1, 2)
        for _ in range(2):
            node.clock.advance(7)
            await retention.run_once()
        assert not history_format.load_segments(node.state, 1)
        assert await history.needed_shards() == {1, 2}
        await history.require_reach(await users(node), since)
        node.clock.advance(7)
        await retention.run_once()
        assert not await history.needed_shards()
        await refused(history.require_reach(await users(node), since), UNAVAILABLE)


async def test_a_drop_deletes_the_records_also_in_a_shard_without_keys():
    async with InProcess() as node, moving(node) as control:
        await write_all(node, "secret")
        write_id = await write_all(node, "")
        await control.move(1, 2)
        await node.shards.drop_collections([await users(node)])
        assert not [row for _, row in node.state.scan(b"", b"\xff") if b"secret" in row]
        await refused(collect(node.gateway.history.of_write(write_id)), UNAVAILABLE)
