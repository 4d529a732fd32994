"""Scheduled backups, on a clock that the test moves."""

from __future__ import annotations

import asyncio
import threading
from pathlib import Path
from unittest.mock import Mock

import pytest

from server.tests.unit.backup.transfer import back_up
from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import put
from themis_server.backup.repository import open_repository
from themis_server.backup.schedule import (
    BackupProgress,
    BackupSchedule,
    backup_progress,
    is_backup_requested,
    request_backup,
)
from themis_server.backup.schedule_state import schedule_state
from themis_server.backup.stream import End
from themis_server.backup.verification import verify_backups
from themis_server.backup.writer import BackupWriter
from themis_server.config import Backup
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of


def _schedule(
    node: InProcess, folder: Path, name: str = "node-1", full_interval_s: int = 300
) -> tuple[BackupSchedule, Instruments]:
    config = Backup(destination=str(folder), interval_s=100, full_interval_s=full_interval_s, retention_s=400)
    metrics = Instruments("test")
    return BackupSchedule(name, config, node.gateway, node.store, node.clock, metrics), metrics


@pytest.mark.medium
async def test_one_of_several_nodes_takes_each_backup_and_old_chains_expire(tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with InProcess() as node:
        nodes = [_schedule(node, tmp_path, name) for name in ("a", "b", "c")]
        start_ms = node.clock.unix_ms()
        for number in range(17):
            await put(node, number)
            for _ in range(2):
                await asyncio.gather(*[schedule.run_once() for schedule, _ in nodes])
            node.clock.advance(50)
        assert {value_of(metrics.backup_last_success) for _, metrics in nodes} == {start_ms / 1000 + 800}
        state, _ = await schedule_state(node.store)
    kept = {
        (one.created_ms - start_ms) // 1000: repository.manifest(one).parent is None for one in repository.finished()
    }
    assert kept == {300: True, 400: False, 500: False, 600: True, 700: False, 800: False}
    assert len(repository.finished()) == len(kept)
    assert [one.id for one in state.recent] == list(map(str, repository.finished()))[::-1]


@pytest.mark.medium
async def test_the_last_full_backup_stays_listed(tmp_path: Path) -> None:
    async with InProcess() as node:
        schedule, _ = _schedule(node, tmp_path, full_interval_s=86_400)
        for number in range(13):
            await put(node, number)
            await schedule.run_once()
            node.clock.advance(100)
        state, _ = await schedule_state(node.store)
    first, *later = map(str, open_repository(str(tmp_path)).finished())
    assert [one.id for one in state.recent] == [*later[:1:-1], first]
    assert [one.is_full for one in state.recent] == [False] * 10 + [True]


@pytest.mark.medium
async def test_manual_backups_and_what_they_build_on_never_expire(tmp_path: Path) -> None:
    repository, kept = open_repository(str(tmp_path)), []
    async with InProcess() as node:
        schedule, _ = _schedule(node, tmp_path)
        await put(node, 0)
        kept.append((await back_up(node, repository)).backup_id)  # the schedule continues its chain
        for number in range(1, 16):
            await put(node, number)
            node.clock.advance(100)
            await schedule.run_once()
            if number == 4:
                manual = await back_up(node, repository, repository.manifest(repository.finished()[-1]))
                kept += sorted([one.backup_id for one in repository.chain(manual.backup_id)])
    old = [one for one in repository.finished() if one.created_ms < node.clock.unix_ms() - 700_000]

    assert (old, len(kept)) == (kept, 4)
    assert not any(verify_backups(repository, kept).values())


async def test_a_request_brings_one_backup_forward(tmp_path: Path) -> None:
    async with InProcess() as node:
        schedule, _ = _schedule(node, tmp_path)
        await put(node, 1)
        counts = []
        for is_requested in (False, False, True, False):
            if is_requested:
                await request_backup(node.store)
            await schedule.run_once()
            node.clock.advance(1)
            counts.append(len(open_repository(str(tmp_path)).finished()))
    assert counts == [1, 1, 2, 2]


async def test_a_backup_shows_its_progress_while_it_runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    at_end, may_end, add = threading.Event(), threading.Event(), BackupWriter.add

    def held_add(writer, frame):
        if isinstance(frame, End):
            at_end.set()
            assert may_end.wait(60)
        add(writer, frame)

    monkeypatch.setattr(BackupWriter, "add", held_add)
    monkeypatch.setattr("themis_server.backup.schedule._RENEW_S", 0.01)
    async with InProcess() as node, asyncio.timeout(60):
        schedule, _ = _schedule(node, tmp_path)
        monkeypatch.setattr(node.store, "keep_lease", renew := Mock(wraps=node.store.keep_lease))
        for numbers, total in (([1, 2, 3], 3), ([4], None)):
            for number in numbers:
                await put(node, number)
            await request_backup(node.store)
            assert await is_backup_requested(node.store)
            at_end.clear()
            may_end.clear()
            attempt = asyncio.create_task(schedule.run_once())
            assert await asyncio.to_thread(at_end.wait, 60)
            renew.reset_mock()
            while not renew.called:  # the size is noted when the lease is renewed
                await asyncio.sleep(0.01)
            progress = await backup_progress(node.store, node.gateway.jobs)
            assert not await is_backup_requested(node.store)
            may_end.set()
            await attempt
            taken = (await schedule_state(node.store))[0].recent[0]
            assert progress == BackupProgress("node-1", len(numbers), taken.size_bytes, total)
            assert await backup_progress(node.store, node.gateway.jobs) is None


async def test_a_failure_is_counted_and_retried_and_does_not_pass_for_a_backup(tmp_path: Path) -> None:
    blocked = tmp_path / "backups"
    blocked.write_text("a file where the folder should be")
    async with InProcess() as node:
        schedule, metrics = _schedule(node, blocked)
        await put(node, 1)
        await schedule.run_once()
        assert await schedule.run_once() == 60
        assert (value_of(metrics.backup_failures), value_of(metrics.backup_last_success)) == (1, 0)
        assert (await schedule_state(node.store))[0].failure.startswith(f"node-1: cannot list {blocked}")
        blocked.unlink()
        node.clock.advance(60)
        await schedule.run_once()
        assert value_of(metrics.backup_last_success) == node.clock.unix_ms() / 1000
        state, _ = await schedule_state(node.store)
        assert (state.failure, [backup.is_full for backup in state.recent]) == ("", [True])


@pytest.mark.medium
@pytest.mark.parametrize("lost", [["manifests/{}"], ["data/{}/*1"], ["manifests/{}", "data/{}/*"]])
@pytest.mark.parametrize("position", range(3))
async def test_a_new_chain_begins_when_the_last_has_lost_files(position: int, lost: list[str], tmp_path: Path) -> None:
    repository = open_repository(str(tmp_path))
    async with InProcess() as node:
        schedule, _ = _schedule(node, tmp_path, full_interval_s=10_000)
        for number in range(4):
            await put(node, number)
            await schedule.run_once()
            node.clock.advance(100)
        chain = repository.finished()
        assert len({backup.chain for backup in chain}) == 1
        for path in [path for pattern in lost for path in tmp_path.glob(pattern.format(chain[position]))]:
            path.unlink()
        await put(node, 4)
        await schedule.run_once()
    assert repository.manifest(repository.finished()[-1]).parent is None


async def test_a_new_cluster_leaves_the_backups_of_the_lost_one_alone(tmp_path: Path) -> None:
    async with InProcess() as lost, InProcess() as new:
        await put(lost, 1)
        await _schedule(lost, tmp_path)[0].run_once()
        (last,) = open_repository(str(tmp_path)).finished()
        schedule, _ = _schedule(new, tmp_path)
        for _ in range(2):
            new.clock.advance(1000)
            await schedule.run_once()
    assert open_repository(str(tmp_path)).finished() == [last]
