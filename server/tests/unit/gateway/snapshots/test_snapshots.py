"""Snapshots of all shards: consistent cuts, bounded holds, and the life of the views."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager

import orjson
import pytest

from server.tests.unit.inprocess import InProcess, prefix, refused, urn, uuid
from server.tests.unit.inprocess_cluster import NUMBERS, InProcessCluster, document, get, leads_all, put
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server._generated.urn import split_urn, uuid_to_bytes
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND, RequestContext
from themis_server.gateway.snapshots.pacing import Pacer
from themis_server.gateway.snapshots.snapshot import Snapshot
from themis_server.shard.background import changefeed
from themis_server.shard.consistency.read_guard import Consistency, Level
from themis_server.shard.errors import Rejected
from themis_server.shard.proposals.write_hold import WriteHold
from themis_server.shard.protocol.snapshot_wire import Capture, Hold, SnapshotResult, SnapshotStep
from themis_server.shard.remote import SNAPSHOT
from themis_server.shard.snapshots import views as snapshot_views
from themis_server.shard.snapshots.views import SnapshotViews
from themis_server.statemachine.commands.command import WriteOp
from themis_server.storage import values
from themis_server.timeseries.reading import read_bucket

ID = b"1" * 16


@asynccontextmanager
async def spread() -> AsyncIterator[tuple[InProcessCluster, list[InProcess]]]:
    """A cluster with all entities, in which node n leads group n, and node 1 also group 4."""
    async with InProcessCluster() as cluster:
        await leads_all(cluster)
        nodes = list(cluster.nodes.values())
        for group in (2, 3):
            await cluster.move(group, nodes[group - 1])
        for node in nodes:
            node.pending.hold.max_s = 10
        yield cluster, nodes


def number_in(cluster: InProcessCluster, group: int) -> int:
    return next(number for number in NUMBERS if cluster.group_of(number) == group)


async def read(node: InProcess, snapshot: Snapshot, *numbers: int) -> list[int]:
    """Return the attribute `n` of entities in a snapshot."""
    found, _ = await node.batches.read(RequestContext(snapshot.consistency), [urn(number) for number in numbers])
    return [orjson.loads(values.document_of(stored)).get("n", 0) for _, stored, _ in found]


def before_capture(node: InProcess, work: Callable[[], object]) -> None:
    """Delay the next capture of a node until `work` is done, as a slow network would."""
    execute = node.views.execute

    async def delayed(snapshot: bytes, step: SnapshotStep) -> SnapshotResult:
        if isinstance(step, Capture):
            node.views.execute = execute
            await work()
        return await execute(snapshot, step)

    node.views.execute = delayed


# What a snapshot has


@pytest.mark.medium
async def test_every_read_of_a_snapshot_has_the_writes_before_it_and_none_after():
    async with spread() as (_, nodes):
        node = nodes[1]
        await put(nodes[0], 1, b'{"n":1}')
        users = await node.collection(prefix().text)
        async with node.gateway.snapshots.open() as snapshot:
            await put(nodes[2], 1, b'{"n":2}')
            await put(nodes[2], 99)
            for number in NUMBERS[1:]:
                await node.entities.write(BACKGROUND, WriteOp.DELETE, *split_urn(urn(number)), b"", None, None)
            expected = [uuid_to_bytes(uuid(number)) for number in NUMBERS]
            assert await read(node, snapshot, *NUMBERS) == [1] + [0] * 39
            for reader in nodes:
                assert document(await get(reader, 1, snapshot.consistency)) == b'{"n":1}'
                assert document(await get(reader, 99, snapshot.consistency)) is None
                page = await reader.scanner.page(reader.handle(users, snapshot.consistency), None, 100)
                assert [key for key, _ in page.entities] == expected
            assert await snapshot.count(users.id) == len(NUMBERS)
            pages = [page for shard_id in snapshot.versions async for page in snapshot.entities(users.id, shard_id)]
            assert sorted(key for page in pages for key, _ in page) == expected
            missing, found = await snapshot.get(users.id, [uuid_to_bytes(uuid(99)), expected[0]])
            assert (missing, values.document_of(found)) == (None, b'{"n":1}')


async def test_the_events_between_two_snapshots_name_what_changed_until_they_are_trimmed():
    async with InProcess() as node:
        await put(node, 1)
        async with node.gateway.snapshots.open() as first:
            pass
        written = await put(node, 1)
        async with node.gateway.snapshots.open() as second:
            await put(node, 2)
            pages = [page for shard, since in first.versions.items() async for page in second.events(shard, since)]
        assert [(version, event.uuid) for page in pages for version, event in page] == [
            (written.version, uuid_to_bytes(uuid(1)))
        ]
        await changefeed.trim(node.replicas.by_shard.values(), node.clock.unix_ms() + 1000)
        shard_id = node.router.shard_of(uuid(1))
        async with node.gateway.snapshots.open() as third:
            assert not third.has_events(shard_id, first.versions[shard_id])
            assert third.has_events(shard_id, third.versions[shard_id])


async def test_the_points_of_a_snapshot_are_those_appended_before_it():
    async with SeriesNode() as node:
        await node.write("cpu", {"host": "a"}, [1, 2 * DAY_MS], n=[1, 2])
        cpu = await node.collection(prefix("cpu", model="timeseries").text)
        async with node.gateway.snapshots.open() as snapshot:
            await node.write("cpu", {"host": "a"}, [3], n=[3])
            await node.pack()
            pages = [page for shard_id in snapshot.versions async for page in snapshot.points(cpu.id, shard_id)]
        days = [read_bucket([(key[4:], row)], {}) for page in pages for key, row in page.rows]
        assert [time for day in days for _, points in day for time in points.times] == [
            1_000_000,
            2 * DAY_MS * 1_000_000,
        ]


async def test_a_read_that_asks_for_a_snapshot_without_opening_one_is_refused():
    async with InProcess() as node:
        await put(node, 1)
        await refused(get(node, 1, Consistency(Level.SNAPSHOT)), ErrorCode.INVALID_PARAMETER)


# Causal order


async def overtaken(cluster: InProcessCluster, nodes: list[InProcess]) -> list[int]:
    """Write to group 2 after its capture, then to group 3 before its capture; return what a snapshot has of both."""
    early, late = number_in(cluster, 2), number_in(cluster, 3)
    writes: list[asyncio.Task[object]] = []

    async def write_both() -> None:
        await cluster.until(lambda: nodes[1].views.count > 0)
        await put(nodes[1], early, b'{"n":1}')
        writes.append(asyncio.create_task(put(nodes[2], late, b'{"n":1}')))
        applied = nodes[2].driver.views[3].applied
        await cluster.until(lambda: nodes[2].pending.count > 0 or nodes[2].driver.views[3].applied > applied)
        if not nodes[2].pending.hold.holders:
            await writes[0]

    before_capture(nodes[2], write_both)
    async with nodes[0].gateway.snapshots.open() as snapshot:
        await asyncio.gather(*writes)
        return await read(nodes[0], snapshot, early, late)


async def test_a_later_write_cannot_overtake_an_earlier_one():
    async with spread() as (cluster, nodes):
        assert await overtaken(cluster, nodes) in ([0, 0], [1, 1])


async def test_without_the_hold_it_would(monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(WriteHold, "defer", lambda self, propose: propose())
    async with spread() as (cluster, nodes):
        assert await overtaken(cluster, nodes) == [0, 1]


async def test_a_round_is_repeated_if_a_hold_expired_before_the_capture():
    async with spread() as (cluster, nodes):
        early, late = number_in(cluster, 2), number_in(cluster, 3)
        nodes[2].pending.hold.max_s = 0.05

        async def pause() -> None:
            await cluster.until(lambda: nodes[1].views.count > 0)
            await put(nodes[1], early, b'{"n":1}')
            await put(nodes[2], late, b'{"n":1}')
            nodes[2].pending.hold.max_s = 10

        before_capture(nodes[2], pause)
        async with nodes[0].gateway.snapshots.open() as snapshot:
            assert await read(nodes[0], snapshot, early, late) == [1, 1]


@pytest.mark.parametrize("checks_terms", [True, False])
async def test_a_leader_that_lost_and_regained_its_shard_does_not_capture(
    monkeypatch: pytest.MonkeyPatch, checks_terms: bool
):
    if not checks_terms:
        describe = snapshot_views._describe
        monkeypatch.setattr(
            snapshot_views, "_describe", lambda storage, replica, _: describe(storage, replica, 1 << 30)
        )
    async with spread() as (cluster, nodes):
        early, late = number_in(cluster, 2), number_in(cluster, 3)

        async def write_elsewhere() -> None:
            await cluster.until(lambda: nodes[1].views.count > 0)
            await put(nodes[1], early, b'{"n":1}')
            await cluster.move(3, nodes[1])
            await put(nodes[1], late, b'{"n":1}')
            await cluster.move(3, nodes[2])

        before_capture(nodes[2], write_elsewhere)
        async with nodes[0].gateway.snapshots.open() as snapshot:
            assert await read(nodes[0], snapshot, early, late) == ([1, 1] if checks_terms else [0, 1])


@pytest.mark.parametrize("has_barrier", [True, False])
async def test_a_deposed_leader_that_does_not_know_it_does_not_capture(
    monkeypatch: pytest.MonkeyPatch, has_barrier: bool
):
    async def nothing(*_: object) -> None:
        pass

    if not has_barrier:
        monkeypatch.setattr(SnapshotViews, "_apply_committed", nothing)
    async with spread() as (cluster, nodes):
        old = nodes[2]
        old.held = True
        await cluster.settled(old.me.node_id)
        await put(nodes[0], number_in(cluster, 3), b'{"n":1}')
        old.pending.hold.max_s = 0.05
        await old.views.execute(ID, Hold("node-1", (3,)))
        (result,) = await asyncio.gather(old.views.execute(ID, Capture()), return_exceptions=True)
        assert isinstance(result, Rejected) == has_barrier


@pytest.mark.medium
async def test_a_writer_that_goes_round_the_shards_is_seen_in_order_while_leaders_move():
    async with spread() as (cluster, nodes):
        numbers = [number_in(cluster, group) for group in (1, 2, 3, 4)]
        acknowledged = 0

        async def write() -> None:
            nonlocal acknowledged
            for count in itertools.count(1):
                await put(nodes[count % 3], numbers[count % 4], b'{"n":%d}' % count, f"write-{count}")
                acknowledged = count

        async def check(node: InProcess) -> None:
            while acknowledged < 150:
                at_least = acknowledged
                async with node.gateway.snapshots.open() as snapshot:
                    seen = await read(node, snapshot, *numbers)
                last = max(seen)
                assert last >= at_least
                assert sorted(seen) == [max(count, 0) for count in range(last - 3, last + 1)]

        async def move() -> None:
            for step in range(1, 5):
                await cluster.until(lambda step=step: acknowledged >= 25 * step)
                await cluster.move(step, nodes[step % 3])

        writer = asyncio.create_task(write())
        try:
            async with asyncio.timeout(30):
                await asyncio.gather(move(), *map(check, nodes))
        finally:
            writer.cancel()


# Writes go on


async def test_a_hold_whose_origin_died_expires_however_many_others_join_it():
    async with InProcess() as node:
        await put(node, 1)
        node.pending.hold.max_s = 0.02
        await node.views.execute(ID, Hold("gone", (1,)))
        write = asyncio.create_task(put(node, 1))
        async with asyncio.timeout(10):
            for joined in itertools.count():
                node.pending.hold.acquire(b"%d" % joined)
                if (await asyncio.wait([write], timeout=0.001))[0]:
                    break
        await refused(node.views.execute(ID, Capture()), ErrorCode.NO_LEADER)


async def test_no_write_is_held_for_a_dead_node():
    async with spread() as (cluster, nodes):
        holds: list[float] = []
        nodes[0].pending.hold.on_end = holds.append
        cluster.cut.add("node-3")
        async with nodes[0].gateway.snapshots.open() as snapshot:
            assert len(await read(nodes[0], snapshot, *NUMBERS)) == len(NUMBERS)
        assert len(holds) == 1
        assert ("node-3", SNAPSHOT) not in cluster.wires["node-1"].calls


@pytest.mark.parametrize(("round_s", "origins"), [(0.002, 1), (0.002, 9), (0.5, 1), (0.5, 3)])
def test_endless_rounds_of_all_nodes_hold_writes_for_a_quarter_of_the_time(round_s: float, origins: int):
    pacer, now_s, held_s = Pacer(), 0.0, 0.0
    while now_s < 300:
        now_s += pacer.delay_s(now_s)
        pacer.charge(now_s, now_s + round_s, origins)
        now_s, held_s = now_s + round_s, held_s + round_s
    assert held_s * origins / now_s == pytest.approx(0.25, abs=0.01)
    assert pacer.delay_s(now_s + 10) == 0


async def test_waiting_requests_share_a_round_and_the_last_of_them_releases_it():
    async with spread() as (cluster, nodes):
        leases = await asyncio.gather(*[nodes[0].gateway.snapshots.acquire() for _ in range(100)])
        assert [node.views.count for node in nodes] == [1, 1, 1]
        for lease in leases[1:]:
            lease.release()
        assert await read(nodes[0], leases[0].snapshot, *NUMBERS) == [0] * len(NUMBERS)
        leases[0].release()
        await cluster.until(lambda: not any(node.views.count for node in nodes))


# The life of the views


async def test_views_live_while_their_origin_renews_them_and_expire_after_it():
    async with spread() as (cluster, nodes):
        nodes[0].gateway.snapshots.renewal_s = 0.001
        async with nodes[0].gateway.snapshots.open() as snapshot:
            expiry = nodes[1].views._views[snapshot.consistency.snapshot.id]
            first = expiry.expiry
            await cluster.until(first.cancelled)
            for node in nodes:
                node.views.idle_s = 0.01
            await read(nodes[0], snapshot, *NUMBERS[:1])
            await nodes[0].gateway.snapshots.close()
            await asyncio.gather(read(nodes[0], snapshot, *NUMBERS), return_exceptions=True)
            await cluster.until(lambda: not any(node.views.count for node in nodes))
            await refused(read(nodes[0], snapshot, 1), ErrorCode.SNAPSHOT_LOST)


@pytest.mark.medium
async def test_a_snapshot_survives_a_leader_change_but_not_the_loss_of_a_node():
    async with InProcessCluster(leader_wait_s=0.3) as cluster:
        keeper = await leads_all(cluster)
        node = cluster.nodes["node-2"]
        async with node.gateway.snapshots.open() as snapshot:
            await cluster.move(cluster.group_of(1), node)
            await put(node, 1, b'{"n":1}')
            assert await read(node, snapshot, 1) == [0]
            cluster.cut.add(keeper.me.node_id)
            error = await refused(read(node, snapshot, 1), ErrorCode.SNAPSHOT_LOST)
            assert "node-1" in error.detail


async def test_the_number_of_open_snapshots_is_limited():
    async with InProcess() as node:
        snapshots = node.gateway.snapshots
        leases = [await snapshots.acquire() for _ in range(snapshot_views.VIEWS_MAX)]
        error = await refused(snapshots.acquire(), ErrorCode.TOO_MANY_REQUESTS)
        assert error.fields["limit"] == len(leases)
        await put(node, 1)
