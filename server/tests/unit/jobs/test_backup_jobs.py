"""Backups as jobs, and how the job of a restore and its command keep out of each other's way."""

import asyncio
from functools import partial

import pytest
from msgspec import UNSET
from msgspec.structs import replace

from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.local_scenarios import ScheduledBackup
from server.tests.unit.jobs.scenarios import Restore
from server.tests.unit.jobs.test_contract import drop_namespace, finish, steer
from server.tests.unit.jobs.world import simulate
from themis_server.backup.errors import StorageUnavailableError
from themis_server.backup.folder import FolderStorage
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import collection_changes
from themis_server.node.monitors.job_metrics import watch_jobs
from themis_server.observability.instruments import Instruments
from themis_server.observability.metrics import value_of
from tools.matrices import sample

pytestmark = pytest.mark.medium


async def send_chunks(world):
    restore = world.scenario
    for position, files in enumerate(restore.chunks):
        for number, file in enumerate(files):
            await restore.restorer.load(restore.plan.id, position, number, restore.repository.read(*file))


def advance(world, *, is_first=False, **changes):
    return world.scenario.restorer.advance(replace(world.scenario.plan, **changes), overwrite=True, is_first=is_first)


async def rename_users(world):
    await collection_changes.rename(world.catalog, world.catalog.collection("app", "users"), "people", NO_EXTRAS)
    await world.gateway.pending_fences.complete(world.catalog.collection("app", "people"))


def test_without_the_files_a_restore_fails_and_with_all_chunks_it_needs_none():
    async def run(world):
        await world.settle()
        assert world.job.state == "failed"
        assert f"0 of {world.job.total} chunks were loaded, and nothing was replaced" in world.job.error
        await advance(world, is_first=True)
        await send_chunks(world)
        await steer(world, "pause")
        await steer(world, "resume")
        await finish(world)

    scenario = Restore()
    scenario.destination = ""
    simulate(scenario, run)


@pytest.mark.parametrize(("digest", "why"), [("0" * 64, "other files"), (UNSET, "no plan")])
def test_a_node_reads_its_destination_only_for_a_command_that_knew_the_files(digest, why):
    async def run(world):
        await advance(world, is_first=True, files_digest=digest)
        await world.settle()
        assert (world.job.state, world.job.done) == ("failed", 0)
        assert why in world.job.error

    simulate(Restore(), run)


def test_a_restore_without_its_command_does_not_replace_a_newer_collection():
    async def run(world):
        await steer(world, "pause")
        await rename_users(world)
        await world.db.put("users/new")
        await steer(world, "resume")
        await world.settle()
        assert "newer than that command" in world.job.error
        assert await world.db.rows("users") == {"new": {}}

    simulate(Restore(), run)


@pytest.mark.parametrize("command", ["began", "ended a pause", "outlived a pause"])
def test_a_restore_whose_command_died_overwrites_nothing_until_the_next_command(command):
    async def run(world):
        if command != "began":
            await steer(world, "pause")
            await asyncio.sleep(5)
        if command == "outlived a pause":
            await steer(world, "resume")
        await advance(world, is_first=command != "outlived a pause")
        await world.settle()
        assert world.job.state == "failed"
        assert "does not replace live data" in world.job.error
        assert "later" in await world.db.rows("users")
        assert await world.db.rows("_sequences") == {"n": {"value": 1}}
        # Waiting for the leases of other nodes would take so long that the job would finish in the command's place.
        world.gateway.pending_fences.notify_nodes = lambda: asyncio.sleep(0, True)
        assert (await advance(world, is_first=True)).state == "done"
        await finish(world)

    simulate(Restore(), run)


def test_a_restore_without_overwrite_finishes_alone():
    async def run(world):
        await rename_users(world)
        await world.scenario.restorer.advance(world.scenario.plan, overwrite=False, is_first=True)
        await world.settle()
        assert (world.job.state, len(await world.db.rows("users"))) == ("done", 16)

    simulate(Restore(), run)


def test_a_command_that_returns_at_any_log_entry_restores_once():
    async def run(entry, world):
        staged = world.catalog.collection("app", world.scenario.collection(world)).id
        await world.until(lambda: world.entries >= entry or not world.job.is_active)
        while True:
            try:
                await send_chunks(world)
                if (await advance(world)).state == "done":
                    break
            except ThemisServerError as error:
                if error.code != ErrorCode.METADATA_CONFLICT:
                    raise
            await asyncio.sleep(0.1)
        await finish(world)
        assert world.catalog.collection("app", "users").id == staged

    for entry in sample(range(simulate(Restore(), finish))):
        simulate(Restore(), partial(run, entry))


def test_a_command_obeys_a_pause_and_a_cancellation():
    async def run(world):
        for action, code in (("pause", ErrorCode.JOB_CONFLICT), ("cancel", ErrorCode.RESTORE_CONFLICT)):
            await steer(world, action)
            await asyncio.sleep(2)
            for step in (send_chunks, advance, partial(advance, files_digest=UNSET)):
                await refused(step(world), code)
        await world.scenario.check(world, is_done=False)
        await world.scenario.begin_and_consent(world)
        await finish(world)

    simulate(Restore(), run)


def test_a_restore_waits_for_its_storage_and_counts_as_stalled_unless_it_is_paused():
    def unavailable(*_):
        raise StorageUnavailableError("it is throttling")

    async def run(world):
        watch_jobs(world.jobs, metrics := Instruments("test"), world.clock)

        def stalled_s():
            metrics.render()
            return value_of(metrics.job_stalled.labels("restore"))

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(FolderStorage, "read", unavailable)
            await asyncio.sleep(10)
        assert (world.job.state, world.job.error, int(stalled_s())) == ("running", "it is throttling", 10)
        await steer(world, "pause")
        await asyncio.sleep(1)
        assert stalled_s() == 0
        await steer(world, "resume")
        await finish(world)

    simulate(Restore(), run)


@pytest.mark.parametrize("action", ["resume", "cancel"])
def test_a_paused_backup_keeps_its_snapshot_and_the_schedule_does_not_repeat_it(action):
    async def run(world):
        await world.until(lambda: world.job and world.job.notes)
        await steer(world, "pause")
        await asyncio.sleep(5)
        await world.db.put("users/later")
        await drop_namespace(world)
        await steer(world, action)
        await world.settle()
        assert await world.scenario.schedule.run_once() > 3000
        await world.scenario.check(world, is_done=action == "resume")

    simulate(ScheduledBackup(), run)
