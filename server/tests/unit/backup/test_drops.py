"""Under a schedule, whatever was acknowledged before a drop can be restored."""

from __future__ import annotations

import asyncio
import itertools
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from server.tests.unit.api.handlers.test_catalog import run_operation
from server.tests.unit.backup.test_moves import Node as MovingNode
from server.tests.unit.backup.transfer import back_up, documents, restore
from server.tests.unit.inprocess import RETENTION_MS, InProcess, prefix, refused
from server.tests.unit.inprocess_cluster import InProcessCluster, put
from server.tests.unit.series_node import SeriesNode
from server.tests.unit.undo.dropping import Dropping
from themis_server.backup.chains import Chains
from themis_server.backup.drop_retention import ScheduledDropRetention
from themis_server.backup.drops import retained
from themis_server.backup.errors import BackupError
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import BackupSchedule, request_backup
from themis_server.backup.selection import Selection, locate
from themis_server.backup.verification import verify_backups
from themis_server.config import Backup
from themis_server.errors import ErrorCode
from themis_server.gateway.ddl.catalog import CatalogChanges
from themis_server.gateway.ddl.catalog_broadcast import CatalogBroadcast
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.resolution.resolver import Action
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.gateway.series.writer import PointWriter
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.observability.instruments import Instruments

pytestmark = pytest.mark.medium

USERS = Selection("app/users")


def _retain(node: InProcess, schedule: BackupSchedule | None, wait_s: float = 0, peers=None) -> ScheduledDropRetention:
    broadcast = CatalogBroadcast(node.gateway, NodeCalls(peers, node.clock))
    retention = ScheduledDropRetention(node.gateway, node.store, broadcast, schedule, node.clock, wait_s)
    node.gateway.pending_fences.notify_nodes = broadcast.await_nodes
    node.handlers = {**node.handlers, **broadcast.handlers()}
    node.changes = CatalogChanges(
        node.catalog_sync,
        node.store,
        node.shards,
        node.clock,
        hide=node.gateway.pending_fences.hide,
        retention_ms=RETENTION_MS,
        drops=retention,
    )
    return retention


def _schedule(node: InProcess, folder: Path, wait_s: float = 0) -> BackupSchedule:
    config = Backup(destination=str(folder), interval_s=3600)
    schedule = BackupSchedule(node.me.node_id, config, node.gateway, node.store, node.clock, Instruments("test"))
    _retain(node, schedule, wait_s)
    return schedule


@asynccontextmanager
async def _restored(folder: Path, selection: Selection) -> AsyncIterator[SeriesNode]:
    repository = open_repository(str(folder))
    backups = repository.finished()
    assert not any(verify_backups(repository, backups).values())
    async with SeriesNode() as target:
        await restore(
            target, repository, repository.manifest(locate(repository, backups, backups[-1], selection)), selection
        )
        yield target


@pytest.mark.parametrize("whole_namespace", [False, True])
async def test_the_last_writes_survive_a_drop_a_crash_and_later_backups(whole_namespace: bool, tmp_path: Path) -> None:
    async with SeriesNode() as node:
        await put(node, 1)
        await node.write("cpu", {"host": "a"}, [1], v=[1])
        await _schedule(node, tmp_path).run_once()
        await put(node, 2, b'{"late":1}')
        await node.write("cpu", {"host": "a"}, [2], v=[2])
        points = await node.find("cpu")
        if whole_namespace:
            await node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)
        else:
            for name in ("users", "cpu"):
                await node.changes.drop_collection("app", name, NO_EXTRAS)
        await node.crash()
        schedule = _schedule(node, tmp_path)
        await node.changes.finish_drops()
        await schedule.run_once()
        await node.changes.finish_drops()
        assert not await node.catalog.unfinished_drops()
        await node.collection("urn:themis:document:other:rows:", Action.CREATE_OR_WRITE)
        node.clock.advance(3600)
        await schedule.run_once()
    async with _restored(tmp_path, Selection(namespace="app") if whole_namespace else USERS) as target:
        assert await documents(target) == {1: b"{}", 2: b'{"late":1}'}
    async with _restored(tmp_path, Selection("app/cpu")) as target:
        assert await target.find("cpu") == points


@pytest.mark.parametrize("by_restore", [False, True])
async def test_the_last_writes_survive_a_truncate_or_an_overwrite(by_restore: bool, tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with InProcess() as node:
        await put(node, 1)
        await _schedule(node, tmp_path).run_once()
        await put(node, 2)
        if by_restore:
            await restore(node, repository, repository.manifest(repository.finished()[0]), overwrite=True)
        else:
            await run_operation(node, "truncateCollection", "app", "users")
        await put(node, 3)
        await node.crash()
        schedule = _schedule(node, tmp_path)
        await node.changes.finish_drops()
        node.clock.advance(3600)
        await schedule.run_once()
        await node.changes.finish_drops()
        assert not await node.catalog.unfinished_drops()
    for selection, numbers in ((USERS._replace(dropped=True), {1, 2}), (USERS, {1, 3} if by_restore else {3})):
        async with _restored(tmp_path, selection) as target:
            assert set(await documents(target)) == numbers


async def test_dropped_data_moves_with_its_ranges(tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with MovingNode() as node, MovingNode() as target:
        schedule = _schedule(node, tmp_path)
        await node.change(40)
        await schedule.run_once()
        await node.change(40)
        await node.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)
        for source in (1, 2):
            await node.move(source, 3)
        await schedule.run_once()
        await restore(target, repository, repository.manifest(repository.finished()[-1]), Selection(namespace="app"))
        await target.check(node.model)


async def test_each_collection_that_had_a_name_can_be_chosen(tmp_path: Path) -> None:
    async with InProcess() as node:
        schedule, start_ms = _schedule(node, tmp_path), node.clock.unix_ms()
        for number in (1, 2):
            await put(node, number)
            await node.changes.drop_collection("app", "users", NO_EXTRAS)
            node.clock.advance(1)
        await put(node, 3)
        await schedule.run_once()
    dropped = USERS._replace(dropped=True)
    for selection, number in (
        (Selection(), 3),
        (USERS, 3),
        (dropped, 2),
        (dropped._replace(dropped_until_ms=start_ms), 1),
    ):
        async with _restored(tmp_path, selection) as target:
            assert (list(await documents(target)), len(target.catalog.by_id)) == ([number], 1)


async def test_a_drop_waits_for_its_backup_and_then_frees_the_data(tmp_path: Path) -> None:
    async with InProcess() as node:
        running = asyncio.create_task(_schedule(node, tmp_path, wait_s=60).run())
        await put(node, 1)
        await node.changes.drop_collection("app", "users", NO_EXTRAS)
        assert not await node.catalog.unfinished_drops()
        running.cancel()
        await asyncio.wait([running])


async def test_data_stays_while_backups_fail_and_goes_when_the_schedule_ends(tmp_path: Path) -> None:
    (blocked := tmp_path / "blocked").write_text("a file where the folder should be")
    manual = open_repository(str(tmp_path / "manual"))
    async with InProcess() as node:
        schedule, notes = _schedule(node, blocked), list[str]()
        await put(node, 1)
        early = await back_up(node, manual)
        await put(node, 2)
        await node.changes.drop_collection("app", "users", NO_EXTRAS)
        await schedule.run_once()
        await node.changes.finish_drops()
        await back_up(node, manual)
        await restore(node, manual, early, USERS, notes=notes)
        assert "no scheduled backup has its last writes" in str(notes)
        _retain(node, None)
        await node.changes.finish_drops()
        assert not await node.catalog.unfinished_drops()
    async with _restored(tmp_path / "manual", USERS) as target:
        assert list(await documents(target)) == [1, 2]


async def test_drops_cause_a_limited_number_of_backups(tmp_path: Path) -> None:
    async with InProcess() as node:
        schedule = _schedule(node, tmp_path)
        for number in range(12):
            await put(node, number)
            await node.changes.drop_collection("app", "users", NO_EXTRAS)
            await schedule.run_once()
            node.clock.advance(1)
    assert len(open_repository(str(tmp_path)).finished()) == 10


async def test_without_a_schedule_the_error_names_the_last_backup_with_the_collection(tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with InProcess() as node:
        await put(node, 1)
        last = await back_up(node, repository)
        await node.changes.drop_collection("app", "users", NO_EXTRAS)
        newest = await back_up(node, repository)
    with pytest.raises(BackupError, match=f"--backup {last.id}"):
        locate(repository, repository.finished(), newest.backup_id, USERS)


async def test_points_from_a_stale_catalog_go_to_the_next_collection(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with SeriesNode() as node:
        _schedule(node, tmp_path)
        writer = PointWriter(node.gateway, node.clock, node.expired)  # it remembers that the series exists
        monkeypatch.setattr(node, "appending", lambda: writer)
        await node.write("cpu", {"host": "a"}, [1], v=[1])
        resolve = node.resolver.resolve_cached
        stale = [resolve(BACKGROUND, node.catalog.collection("app", "cpu").prefix.text, Action.CREATE_OR_WRITE)]
        await node.changes.drop_collection("app", "cpu", NO_EXTRAS)
        await refused(node.find("cpu"), ErrorCode.COLLECTION_NOT_FOUND)
        monkeypatch.setattr(
            node.resolver, "resolve_cached", lambda *given, **named: stale.pop() if stale else resolve(*given, **named)
        )
        await node.write("cpu", {"host": "a"}, [2], v=[2])
        assert [series["time"] for series in await node.find("cpu")] == [[2]]


@pytest.mark.parametrize("operation", ["dropCollection", "truncateCollection"])
async def test_concurrent_writes_are_in_the_backup_or_in_the_next_collection(operation: str, tmp_path: Path) -> None:
    """Only one node has a destination, and another one drops."""
    acknowledged, numbers, stop = list[int](), itertools.count(), asyncio.Event()

    async def write(node: InProcess) -> None:
        while not stop.is_set():
            await put(node, number := next(numbers))
            acknowledged.append(number)

    async with InProcessCluster() as cluster:
        first, second, _ = nodes = list(cluster.nodes.values())
        schedule = _schedule(first, tmp_path)
        for name, node in cluster.nodes.items():
            await _retain(node, schedule if node is first else None, peers=cluster.wires[name]).register()
        writers = asyncio.gather(*map(write, nodes))
        await cluster.until(lambda: len(acknowledged) > 10)
        before, old = set(acknowledged), second.catalog.collection("app", "users").id
        await run_operation(second, operation, "app", "users")
        assert not [node for node in nodes if old in node.catalog.by_id]
        stop.set()
        await writers
        await put(first, last := next(numbers))
        await second.changes.finish_drops()
        await schedule.run_once()
        live = await documents(first)
    async with _restored(tmp_path, USERS._replace(dropped=True)) as target:
        dropped = await documents(target)
    assert before <= dropped.keys()
    assert sorted([*dropped, *live]) == sorted([*acknowledged, last])


@pytest.mark.parametrize("take_away", ["drop", "truncate", "drop_namespace"])
@pytest.mark.parametrize("backups_meanwhile", [0, 1, 2])
async def test_a_collection_that_an_undo_brings_back_is_whole_in_the_next_backup(
    tmp_path: Path, take_away: str, backups_meanwhile: int
) -> None:
    async with InProcess() as node:
        schedule = _schedule(node, tmp_path)
        db = Dropping(node)

        async def take_backup() -> None:
            node.clock.advance(1)
            await request_backup(node.store)
            await schedule.run_once()

        await node.catalog.ensure(prefix("rows", "other"), 1)
        await put(node, 1)
        await take_backup()
        await put(node, 2)
        write_id = await getattr(db, take_away)(*["users"] * (take_away != "drop_namespace"))
        for _ in range(backups_meanwhile):
            await take_backup()
            await node.changes.finish_drops()
        await db.undrop(write_id)
        await put(node, 3)
        await take_backup()
        assert await retained(node.store) == []
    repository = open_repository(str(tmp_path))
    assert repository.manifest(repository.finished()[-1]).is_sparse
    async with _restored(tmp_path, Selection()) as target:
        assert list(await documents(target)) == [1, 2, 3]


async def test_a_drop_that_is_repeated_during_its_backup_waits_for_the_next(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with InProcess() as node:
        schedule, extend = _schedule(node, tmp_path), Chains.extend
        db = Dropping(node)
        await put(node, 1)
        write_id = await db.drop("users")

        async def drop_again(*arguments):
            monkeypatch.undo()
            await db.undrop(write_id)
            await put(node, 2)
            await db.drop("users")
            return await extend(*arguments)

        monkeypatch.setattr(Chains, "extend", drop_again)
        await schedule.run_once()
        node.clock.advance(3600)
        await schedule.run_once()
    async with _restored(tmp_path, USERS) as target:
        assert list(await documents(target)) == [1, 2]
