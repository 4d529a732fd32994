"""Order, increments and expiry of backups under wrong clocks, rollbacks, clones and other clusters."""

from __future__ import annotations

import argparse
import copy
import random
from pathlib import Path

import pytest
from msgspec.structs import replace

from server.tests.unit.backup.transfer import back_up, frames_of, store, why_full
from server.tests.unit.inprocess import InProcess
from server.tests.unit.inprocess_cluster import put
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server.backup.encryption import BackupKey
from themis_server.backup.history import chain_to_continue, find_histories
from themis_server.backup.lineage_store import load_lineage
from themis_server.backup.manifest import BackupId, Manifest
from themis_server.backup.repository import Repository, open_repository
from themis_server.backup.retention import Retention
from themis_server.backup.stream import End
from themis_server.backup.writer import BackupWriter
from themis_server.cli.admin.backup_choice import choose_backup
from themis_server.cli.admin.client import AdminError
from themis_server.errors import disk_full

pytestmark = pytest.mark.medium


@pytest.fixture
def repository(tmp_path: Path) -> Repository:
    return open_repository(str(tmp_path))


def _copy(node: InProcess) -> SeriesNode:
    """Return a node that is yet to start on a copy of another's disk."""
    clone = SeriesNode()
    clone.log, clone.state = copy.deepcopy(node.log), copy.deepcopy(node.state)
    clone.clock.set_unix_ms(node.clock.unix_ms() + 20_000)
    return clone


def _shift(node: InProcess, days: int) -> None:
    node.clock.set_unix_ms(node.clock.unix_ms() + days * DAY_MS)


def _histories(repository: Repository) -> list[list[BackupId]]:
    return sorted(history.backups for history in find_histories(repository, repository.finished()))


def _ids(*manifests: Manifest) -> list[BackupId]:
    return [manifest.backup_id for manifest in manifests]


async def _chosen(node: InProcess, repository: Repository, **flags: object) -> BackupId:
    options = argparse.Namespace(**dict.fromkeys(("history", "to", "new_name", "dropped")) | flags, accept_gap=True)
    ends = (await load_lineage(node.store)).lineage.ends
    return choose_backup(
        repository, find_histories(repository, repository.finished()), options, lambda: ends, node.clock.unix_ms()
    )


async def _increment(node: InProcess, repository: Repository) -> Manifest:
    chain = chain_to_continue(repository.finished(), (await load_lineage(node.store)).lineage.ends)
    return await back_up(node, repository, repository.manifest(chain[-1]) if chain else None, is_scheduled=True)


async def _without_lineage(node: InProcess, repository: Repository) -> Manifest:
    """Take a full backup as release 0.4 did."""
    *frames, end = await frames_of(node)
    await node.store.delete("/backups/lineage")
    return store(repository, [*frames, End(replace(end.manifest, lineage=None))], is_scheduled=True)


@pytest.mark.parametrize("seed", range(3))
async def test_a_restore_takes_the_last_backup_however_the_clock_jumps(seed: int, repository: Repository) -> None:
    chance = random.Random(seed)
    async with InProcess() as node:
        for number in range(12):
            _shift(node, chance.choice([-9, 0, 0, 9]))
            await put(node, number)
            last = await chance.choice([back_up, _increment, _increment])(node, repository)
            assert await _chosen(node, repository) == last.backup_id
            assert last.backup_id.created_ms == node.clock.unix_ms()


async def test_a_time_is_refused_where_the_dates_contradict_the_order(repository: Repository) -> None:
    async with InProcess() as node:
        first, _ = await back_up(node, repository), await back_up(node, repository)
        _shift(node, -3)
        await back_up(node, repository)
        _shift(node, 3)
        with pytest.raises(AdminError, match="a clock was wrong"):
            await _chosen(node, repository, to=first.backup_id.time)


async def test_a_rollback_that_loses_only_points_begins_another_history(repository: Repository) -> None:
    async with SeriesNode() as node:
        await node.write("cpu", {}, [1], v=[1])
        shared, clone = await back_up(node, repository), _copy(node)
        await node.write("cpu", {}, [2], v=[2])
        lost = await _increment(node, repository)
        async with clone:
            await clone.write("cpu", {}, [3], v=[3])
            after = await _increment(clone, repository)
            assert (lost.parent, after.parent) == (shared.id, None)
            assert _histories(repository) == [_ids(shared, lost), _ids(shared, after)]
            with pytest.raises(AdminError, match="2 histories, so nothing was restored"):
                await _chosen(clone, repository)
            assert await _chosen(clone, repository, history=lost.backup_id.chain) == lost.backup_id
            assert await _chosen(clone, repository, to=shared.backup_id.time) == shared.backup_id
            for one, own in ((node, lost), (clone, after)):
                assert await _chosen(one, repository, new_name="copy") == own.backup_id
                assert (await _increment(one, repository)).parent == own.id
            _shift(clone, 9)
            await back_up(clone, repository)
            expired = Retention(1, 1).expire(repository, await back_up(clone, repository))
            assert {backup.chain for backup in expired} == {after.backup_id.chain}


async def test_shards_that_lose_writes_begin_another_history_though_the_metadata_survives(
    repository: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("themis_server.shard.snapshots.views._EVENTS_MAX", 2)

    async def append_everywhere(node: SeriesNode) -> None:
        for host in range(24):
            await node.write("cpu", {"host": str(host)}, [1], v=[1])

    async with SeriesNode() as node:
        await put(node, 1)
        await append_everywhere(node)
        clone = _copy(node)
        await put(node, 1, b'{"lost":true}')
        await append_everywhere(node)
        lost = await back_up(node, repository)
        assert not any(position.has_event for position in lost.shards.values())
        async with clone:
            await clone.store.put("/backups/lineage", (await node.store.get("/backups/lineage")).data)
            await append_everywhere(clone)
            after = await _increment(clone, repository)
    assert _histories(repository) == [_ids(lost), _ids(after)]


async def test_points_without_proof_get_a_full_backup(repository: Repository) -> None:
    async with SeriesNode() as node:
        await node.write("cpu", {}, [1], v=[1])
        old, recorded = await _without_lineage(node, repository), await back_up(node, repository)
        await node.write("cpu", {}, [2], v=[2])
        assert "has no record" in await why_full(node, old)
        assert "a node was removed" in await why_full(node, replace(recorded, removed_nodes=1))


async def test_backups_without_lineage_are_ordered_only_if_clock_and_versions_agree(repository: Repository) -> None:
    async with InProcess() as node:
        taken = []
        for days in (0, 5, -4):
            _shift(node, days)
            await put(node, 1)
            taken.append(await _without_lineage(node, repository))
    assert _histories(repository) == [_ids(taken[0], taken[2]), _ids(taken[0], taken[1])]


async def test_a_cluster_with_a_full_disk_is_backed_up(monkeypatch: pytest.MonkeyPatch, repository: Repository) -> None:
    async with InProcess() as node:
        await put(node, 1)
        first = await back_up(node, repository)
        node.pending.write_rejection = lambda: disk_full(0, 1)
        monkeypatch.setattr(
            "themis_server.shard.proposals.pending.may_use_reserve", lambda *_, **__: False
        )  # none is left
        second = await back_up(node, repository)
    assert second.lineage is None
    assert _histories(repository) == [_ids(first, second)]


async def test_expiry_takes_all_of_the_clusters_own_and_nothing_else(
    repository: Repository, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("themis_server.backup.manifest.CHAINS_MAX", 4)
    old_key, new_key = [Repository(repository.storage, [BackupKey(bytes([byte]) * 32)]) for byte in (1, 2)]

    async def leave_backups(node: InProcess) -> list[BackupId]:
        await put(node, 1)
        taken = [
            await _without_lineage(node, repository),
            *[await back_up(node, one, is_scheduled=True) for one in (new_key, old_key)],
        ]
        begin, *_, end = await frames_of(node)
        BackupWriter(new_key, is_scheduled=True).add(begin)
        return _ids(*taken, end.manifest)

    async with InProcess() as other, InProcess() as node:
        _shift(node, 1)
        foreign, own = await leave_backups(other), await leave_backups(node)
        kept = [await back_up(node, new_key) for _ in range(2)]
    assert Retention(1, 1).expire(new_key, kept[-1]) == own
    assert repository.survey() == (foreign[:3] + _ids(*kept), foreign[3:])


@pytest.mark.parametrize("days", [-40, 40])
async def test_a_wrong_clock_expires_nothing_early_and_its_backup_expires_too(
    days: int, repository: Repository
) -> None:
    retention, taken = Retention(8 * 86_400, 86_400), []
    async with InProcess() as node:
        for day in range(16):
            error = days if day == 3 else 0
            _shift(node, 1 + error)
            taken.append(await back_up(node, repository, is_scheduled=True))
            _shift(node, -error)
            retention.expire(repository, taken[-1])
            assert set(_ids(*taken[-8:])) <= set(repository.finished())
    assert repository.finished() == _ids(*taken[-9:])
