"""Restore points: when they are taken, what they cost, and which targets they refuse."""

import asyncio
import contextlib

import orjson
import pytest

from server.tests.unit.gateway.history.test_history_reader import NAMES, close, collect, maintain, users, write
from server.tests.unit.gateway.snapshots.test_snapshots import number_in, spread
from server.tests.unit.inprocess import SHARDS, InProcess, prefix, refused
from server.tests.unit.inprocess_cluster import put
from server.tests.unit.moving import moving
from themis_server.errors import ErrorCode
from themis_server.gateway.history.point_recorder import PointRecorder
from themis_server.gateway.history.points import Target
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.shard.errors import Rejected
from themis_server.shard.protocol.snapshot_wire import Hold
from themis_server.statemachine.commands.history import TrimHistory
from themis_server.statemachine.history import restore_points
from themis_server.storage import keys, values

UNAVAILABLE = ErrorCode.HISTORY_UNAVAILABLE
RETENTION_S = 3600


def recorder_of(node):
    node.gateway.restore_points.retention_ms = RETENTION_S * 1000
    return PointRecorder(node.shards, node.catalog, node.gateway.restore_points, node._time)


async def mark(node, recorder):
    """Store a point, and return a time between the writes before it and those after it."""
    assert await recorder.run_once()
    node.clock.advance(1)
    time_ms = node.clock.unix_ms()
    node.clock.advance(1)
    return time_ms


async def changed_since(node, point):
    """Return what the documents that have changed were at a point."""
    found = {}
    for record in await collect(node.gateway.history.of_collection(await users(node), point.since)):
        if not point.contains(record):
            found.setdefault(record.name, record.before and orjson.loads(values.document_of(record.before)))
    return found


def stored(node):
    return sum(len(restore_points.scan_points(node.state, group, b"", 100)) for group in range(1, SHARDS + 1))


@pytest.mark.medium
async def test_a_target_gets_the_last_point_before_it():
    async with InProcess() as node, moving(node) as control:
        recorder, reach, times, writes = recorder_of(node), node.gateway.restore_points.reach, [], []
        for number in range(4):
            writes.append(await write(node, {name: {"n": number} for name in NAMES}))
            if number == 1:
                await control.move(1, 2, 2)
            times.append(await mark(node, recorder))
        for number in range(3):
            for target in Target(times[number]), Target(before=writes[number + 1]):
                point, (collection,), notes, _ = await reach(target, "app")
                assert await changed_since(node, point) == {name: {"n": number} for name in NAMES}
                assert (collection.name, notes) == ("users", [])
        assert not await changed_since(node, (await reach(Target(times[-1]), "app")).point)
        assert not await changed_since(node, await node.gateway.restore_points.now())
        assert "no restore point" in (await refused(reach(Target(before=writes[0]), "app"), UNAVAILABLE)).detail
        assert "has no write" in (await refused(reach(Target(before=b"12345678"), "app"), UNAVAILABLE)).detail
        await refused(reach(Target(times[-1] + 3_600_000), "app"), ErrorCode.BAD_REQUEST)
        node.clock.set_unix_ms(times[0] - 3_600_000)
        assert await changed_since(node, (await reach(Target(before=writes[1]), "app")).point)


async def test_a_point_serves_from_its_last_write_on_however_long_the_database_is_idle():
    async with InProcess() as node:
        recorder, reach = recorder_of(node), node.gateway.restore_points.reach
        await write(node, {"a": {"n": 1}})
        written_ms = node.clock.unix_ms()
        node.clock.advance(0.9)
        await mark(node, recorder)
        assert (await reach(Target(written_ms), "app")).point.time_ms == written_ms
        applied = [view.applied for view in node.driver.views.values()]
        node.clock.advance(3 * RETENTION_S)
        await recorder.trim()
        assert not await recorder.run_once()
        assert [view.applied for view in node.driver.views.values()] == applied
        await close(node)
        await maintain(node, TrimHistory)
        bad = await write(node, {"a": {"n": 2}})
        assert await changed_since(node, (await reach(Target(before=bad), "app")).point) == {"a": {"n": 1}}


async def test_old_points_are_trimmed_and_their_targets_name_the_backup():
    async with InProcess() as node:
        recorder, points, times = recorder_of(node), node.gateway.restore_points, []
        points.name_backup = lambda time_ms: asyncio.sleep(0, f"use the backup before {time_ms}")
        for number in range(5):
            await write(node, {"a": {"n": number}}, collection="users" if number < 4 else "other")
            await write(node, {"a": {}}, collection=f"c{number}")
            times.append(await mark(node, recorder))
            node.clock.advance(RETENTION_S / 2.5)
        await recorder.trim()
        assert stored(node) == len(list(node.state.scan(*keys.catalog_names_range(1)))) == 3
        error = await refused(points.reach(Target(times[2]), "app"), UNAVAILABLE)
        assert error.detail.endswith(f"(history.retention_s); use the backup before {times[2]}")
        await points.reach(Target(times[3]), "app")
        await close(node)
        await maintain(node, TrimHistory)
        error = await refused(points.reach(Target(times[3]), "app"), UNAVAILABLE)
        assert "no longer reaches back" in error.detail
        assert error.detail.endswith(f"use the backup before {times[3]}")


async def test_no_collection_is_left_out_unnoticed():
    async with InProcess() as node:
        recorder, reach = recorder_of(node), node.gateway.restore_points.reach
        for name in "users", "dropped", "replaced":
            await write(node, {"a": {}}, collection=name)
        await node.catalog.create_collection(prefix("plain"), CollectionOptions(history=False), 0, lambda _: NO_EXTRAS)
        await node.catalog.create_collection(prefix("x"), CollectionOptions(), 0, lambda _: NO_EXTRAS, staged_for="y")
        target = Target(await mark(node, recorder))
        await write(node, {"a": {}}, collection="young")
        _, collections, notes, _ = await reach(target, "app")
        assert {one.name for one in collections} == {"users", "dropped", "replaced"}
        assert [note.split()[2:5] for note in notes] == [["young", "did", "not"], ["plain", "has", "no"]]
        for name in "dropped", "replaced":
            await node.changes.drop_collection("app", name, NO_EXTRAS)
        await write(node, {"a": {}}, collection="replaced")
        node.clock.advance(1)
        later = Target(await mark(node, recorder))
        for names, why in [
            (None, "dropped, replaced in app has been dropped"),
            (["dropped"], "has been dropped"),
            (["users", "replaced"], "replaced in app has been dropped"),
            (["young"], "did not exist"),
            (["plain"], "has no history"),
        ]:
            error = await refused(reach(target, "app", names), UNAVAILABLE)
            assert why in error.detail
            assert error.detail.endswith("there is no backup either")
        await refused(reach(target, "app", ["never"]), ErrorCode.COLLECTION_NOT_FOUND)
        assert len((await reach(target, "app", ["users"])).collections) == 1
        assert len((await reach(later, "app")).collections) == 3


async def test_a_recovery_discards_all_points():
    async with InProcess() as node:
        recorder, points = recorder_of(node), node.gateway.restore_points
        await write(node, {"a": {}})
        target = Target(await mark(node, recorder))
        node.gateway.unique.is_recovering = True
        await refused(points.reach(target, "app"), ErrorCode.NOT_READY)
        node.clock.advance(10)
        await points.discard()
        assert not await recorder.run_once()
        node.gateway.unique.is_recovering = False
        later = Target(await mark(node, recorder))
        assert "quorum loss" in (await refused(points.reach(target, "app"), UNAVAILABLE)).detail
        await points.reach(later, "app")


async def stores(recorder):
    """Return whether a recorder stores a point, however many rounds a slow host makes it take."""
    async with asyncio.timeout(60):
        while True:
            try:
                return await recorder.run_once()
            except Rejected:
                await asyncio.sleep(0.01)


@pytest.mark.medium
async def test_one_round_covers_all_nodes_and_idle_ones_send_nothing():
    async with spread() as (cluster, nodes):
        recorders = list(map(recorder_of, nodes))
        await asyncio.gather(*[node.catalog.confirm_all() for node in nodes])
        assert await stores(recorders[0])
        calls = [len(wire.calls) for wire in cluster.wires.values()]
        assert not any([await recorder.run_once() for recorder in recorders])
        assert [len(wire.calls) for wire in cluster.wires.values()] == calls
        await put(nodes[0], number_in(cluster, 3))
        assert [await stores(recorder) for recorder in recorders] == [False, False, True]
        assert not any(node.views.count for node in nodes)


@pytest.mark.medium
async def test_a_slow_node_holds_no_write_of_another_and_pauses_if_it_holds_its_own():
    async with spread() as (cluster, nodes):
        recorder, slow, execute = recorder_of(nodes[0]), nodes[2], nodes[2].views.execute
        holding, waiting = [], []

        async def delayed(snapshot, step):
            result = await execute(snapshot, step)
            if isinstance(step, Hold):
                await asyncio.sleep(0.15)
                holding.append([bool(node.pending.hold.holders) for node in nodes])
            return result

        slow.views.execute = delayed
        for _ in range(20):
            await put(nodes[0], number_in(cluster, 1))
            assert await stores(recorder)
            if holding[-1] == [False, False, True]:
                break
        assert holding[-1] == [False, False, True]
        assert not slow.views.point_rounds.pause_s

        async def with_a_write(snapshot, step):
            result = await execute(snapshot, step)
            if isinstance(step, Hold):
                waiting.append(asyncio.create_task(put(slow, number_in(cluster, 3))))
                await asyncio.sleep(0.2)
            return result

        slow.views.execute = with_a_write
        await put(nodes[0], number_in(cluster, 1))
        with contextlib.suppress(Rejected):
            await recorder.run_once()
        await waiting[0]
        assert slow.views.point_rounds.pause_s > 1
        await put(nodes[0], number_in(cluster, 1))
        with pytest.raises(Rejected, match="recently held"):
            await recorder_of(nodes[0]).run_once()
