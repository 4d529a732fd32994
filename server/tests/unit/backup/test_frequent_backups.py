"""A schedule of seconds: idle intervals, long chains, and increments beside a full backup."""

import argparse
import asyncio
import threading
from datetime import UTC, datetime
from unittest.mock import Mock

import pytest

from server.tests.unit.backup.transfer import documents, restore
from server.tests.unit.inprocess import InProcess, prefix
from server.tests.unit.inprocess_cluster import put
from themis_server.backup import chains, schedule
from themis_server.backup.fallback import name_backup
from themis_server.backup.folder import FolderStorage
from themis_server.backup.history import find_histories
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import BackupSchedule
from themis_server.backup.schedule_state import schedule_state
from themis_server.backup.stream import End
from themis_server.backup.verification import verify_backups
from themis_server.backup.writer import BackupWriter
from themis_server.cli.admin.backup_choice import choose_backup
from themis_server.cli.admin.client import AdminError
from themis_server.config import Backup
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of


def schedule_of(node, folder, metrics=None, **settings):
    config = Backup(destination=str(folder), **settings)
    return BackupSchedule("node-1", config, node.gateway, node.store, node.clock, metrics or Instruments("test"))


async def tick(node, *schedules):
    for one in schedules:
        await one.run_once()
    node.clock.advance(Backup().interval_s)


def choose(repository, node, time_ms):
    to = datetime.fromtimestamp(time_ms / 1000, UTC)
    options = argparse.Namespace(history=None, new_name=None, dropped=False, accept_gap=False, to=to)
    histories = find_histories(repository, repository.finished())
    return choose_backup(repository, histories, options, list, node.clock.unix_ms())


async def restored(repository, backup):
    async with InProcess() as target:
        await restore(target, repository, repository.manifest(backup))
        return await documents(target)


@pytest.mark.medium
async def test_an_idle_schedule_writes_and_lists_nothing_and_leaves_no_gap(tmp_path, monkeypatch):
    repository, metrics = open_repository(str(tmp_path)), Instruments("test")
    async with InProcess() as node:
        schedules = [schedule_of(node, tmp_path, metrics), schedule_of(node, tmp_path)]
        assert await name_backup(node.store, str(tmp_path), 0) == "there is no backup either"
        await put(node, 1)
        await tick(node, *schedules)
        applied = [view.applied for view in node.driver.views.values()]
        with monkeypatch.context() as patched:
            for method in "names", "read", "write":
                patched.setattr(FolderStorage, method, Mock(side_effect=AssertionError))
            for _ in range(30):
                idle_ms = node.clock.unix_ms()
                await tick(node, *schedules)
        assert [view.applied for view in node.driver.views.values()] == applied
        assert value_of(metrics.backup_last_success) == idle_ms / 1000
        await node.catalog.create_collection(prefix("new"), CollectionOptions(), 0, lambda _: NO_EXTRAS)
        await tick(node, *schedules)
        first, second = repository.finished()
        assert choose(repository, node, idle_ms) == first
        with pytest.raises(AdminError, match="--accept-gap"):
            choose(repository, node, second.created_ms + 61_000)
        assert f"--backup {first}`" in await name_backup(node.store, str(tmp_path), idle_ms)
        assert f"--backup {second}`" in await name_backup(node.store, "", node.clock.unix_ms())
        assert "no backup that old" in await name_backup(node.store, str(tmp_path), first.created_ms - 1)
        node.clock.advance(Backup().full_interval_s)
        await tick(node, *schedules)
    assert [repository.manifest(one).parent is None for one in repository.finished()] == [True, False, True]


@pytest.mark.medium
async def test_a_restore_skips_most_of_a_long_chain_and_few_increments_list_it(tmp_path, monkeypatch):
    for module in chains, schedule:
        monkeypatch.setattr(module, "ANCHOR_STEPS", 4)
    repository, listed, names = open_repository(str(tmp_path)), [], FolderStorage.names
    monkeypatch.setattr(FolderStorage, "names", lambda self, folder: listed.append(folder) or names(self, folder))
    async with InProcess() as node:
        taker, states = schedule_of(node, tmp_path), []
        for number in range(14):
            await put(node, number % 5, b'{"n":%d}' % number)
            states.append(await documents(node))
            await tick(node, taker)
    assert listed.count("manifests") == 2 * 3  # each minute, to check and to expire
    backups = repository.finished()
    assert [len(list(repository.chain(one))) for one in backups] == [1, 2, 3, 4, 2, 3, 4, 5, 3, 4, 5, 6, 4, 5]
    assert not any(verify_backups(repository, backups).values())
    for position in 4, 7, 13:
        assert await restored(repository, backups[position]) == states[position]


@pytest.mark.medium
@pytest.mark.parametrize("pause_s", [0, 100])
async def test_increments_go_on_during_a_full_backup(pause_s, tmp_path, monkeypatch):
    repository, at_end, may_end, add = (
        open_repository(str(tmp_path)),
        threading.Event(),
        threading.Event(),
        BackupWriter.add,
    )

    def held_add(writer, frame):
        if isinstance(frame, End) and frame.manifest.parent is None:
            at_end.set()
            assert may_end.wait(60)
        add(writer, frame)

    monkeypatch.setattr(schedule, "_BUSY_S", 0.01)
    async with InProcess() as node, asyncio.timeout(60):
        taker = schedule_of(node, tmp_path, full_interval_s=1000)
        await put(node, 0)
        await tick(node, taker)
        node.clock.advance(1000)
        monkeypatch.setattr(BackupWriter, "add", held_add)
        full = asyncio.create_task(taker.run_once())
        assert await asyncio.to_thread(at_end.wait, 60)
        for number in 1, 2:
            await put(node, number)
            node.clock.advance(10)
            while len((await schedule_state(node.store))[0].recent) <= number:
                await asyncio.sleep(0.01)
        assert len(await restored(repository, choose(repository, node, node.clock.unix_ms()))) == 3
        may_end.set()
        await full
        assert len(await restored(repository, choose(repository, node, node.clock.unix_ms()))) == 3
        await put(node, 3)
        node.clock.advance(10 + pause_s)
        await tick(node, taker)
        assert not (await schedule_state(node.store))[0].failure
        (history,) = find_histories(repository, repository.finished())
    old, new = history.backups[0].chain, history.head.chain
    assert [one.chain for one in history.backups] == [old, new, old, old, new] != [old] * 5
    assert len(await restored(repository, history.head)) == 4
    assert not any(verify_backups(repository, history.backups).values())


@pytest.mark.medium
async def test_increments_go_on_while_old_backups_are_deleted(tmp_path, monkeypatch):
    has_begun, may_end = threading.Event(), threading.Event()

    def expire(*_):
        has_begun.set()
        assert may_end.wait(60)
        return []

    monkeypatch.setattr(schedule, "_BUSY_S", 0.01)
    monkeypatch.setattr(schedule.Retention, "expire", expire)
    async with InProcess() as node, asyncio.timeout(60):
        await put(node, 0)
        first = asyncio.create_task(schedule_of(node, tmp_path).run_once())
        assert await asyncio.to_thread(has_begun.wait, 60)
        await put(node, 1)
        node.clock.advance(10)
        while len((await schedule_state(node.store))[0].recent) < 2:
            await asyncio.sleep(0.01)
        may_end.set()
        await first
        state, _ = await schedule_state(node.store)
    assert (state.failure, [one.is_full for one in state.recent]) == ("", [False, True])
