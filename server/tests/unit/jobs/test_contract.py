"""What every kind of job must survive. A new kind adds a scenario."""

import asyncio
from functools import partial

import pytest

from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.local_scenarios import LOCAL_SCENARIOS
from server.tests.unit.jobs.scenarios import SCENARIOS
from server.tests.unit.jobs.schema_change_scenarios import SCHEMA_CHANGE_SCENARIOS
from server.tests.unit.jobs.undo_scenarios import UNDO_SCENARIOS
from server.tests.unit.jobs.world import simulate
from themis_server.errors import ErrorCode
from themis_server.jobs.record import job_conflict
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.metadata.ddl import collection_changes
from themis_server.statemachine.commands.command import Commit, Mutate, decode_entry, encode_entry
from tools.matrices import sample

pytestmark = [
    pytest.mark.medium,
    pytest.mark.parametrize("kind", [*SCENARIOS, *LOCAL_SCENARIOS, *SCHEMA_CHANGE_SCENARIOS, *UNDO_SCENARIOS]),
]


async def steer(world, action):
    await world.until(lambda: world.job)
    await world.jobs.steer(world.job.id, action)


async def drop_namespace(world):
    async def change(_):
        await world.changes.drop_namespace("app", force=True, extras=NO_EXTRAS)
        return 200, b""

    await world.changes.once(None, b"", change)


async def finish(world):
    await world.settle()
    entries, world.last_entry = world.entries, None
    if world.scenario.fails_with_its_node and world.restarts and (world.job is None or world.job.state != "done"):
        assert world.job is None or (world.job.state == "failed" and "after at least" in world.job.error), world.job
        await world.scenario.check(world, is_done=False)
        return entries
    # Work that ends before its first record is stored may leave none.
    assert world.job is None or world.job.state == world.scenario.outcome, world.job
    await world.scenario.check(world, is_done=True)
    return entries


def test_it_finishes_or_says_what_it_wrote_after_a_kill_at_each_step(kind):
    async def run(last_entry, world):
        world.last_entry = last_entry
        return await finish(world)

    for entry in sample(range(simulate(kind(), finish))):
        simulate(kind(), partial(run, entry + 1))


@pytest.mark.parametrize("restarts", [False, True])
def test_a_paused_job_waits_until_it_is_resumed(kind, restarts):
    async def run(world):
        await steer(world, "pause")
        if restarts:
            await world.restart()
            if kind.fails_with_its_node:
                await finish(world)
                return
        await asyncio.sleep(5)
        entries = world.entries
        await asyncio.sleep(3)
        assert world.job.state == "paused"
        assert world.entries == entries or kind.writes_while_paused
        await steer(world, "resume")
        await asyncio.sleep(0.25)
        assert world.job.state == "running", "it has done its work during the pause"
        await finish(world)

    simulate(kind(), run)


@pytest.mark.parametrize("is_paused", [False, True])
def test_a_canceled_job_cleans_up_after_a_kill_at_each_log_entry(kind, is_paused):
    async def run(entry, world):
        if not kind.can_cancel:
            await refused(steer(world, "cancel"), job_conflict("").code)
            await finish(world)
            return 0
        if is_paused:
            await steer(world, "pause")
            await asyncio.sleep(3)
        await steer(world, "cancel")
        world.entries, world.last_entry = 0, entry
        await world.settle()
        entries, world.last_entry = world.entries, None
        assert world.job.state in ("canceled", "failed" if kind.fails_with_its_node and world.restarts else "")
        await world.scenario.check(world, is_done=False)
        return entries

    entries = simulate(kind(), partial(run, None))
    for entry in sample(range(entries if is_paused else 0)):
        simulate(kind(), partial(run, entry + 1))


@pytest.mark.parametrize("is_paused", [False, True])
def test_a_drop_is_refused_or_ends_the_job(kind, is_paused):
    async def run(world):
        await steer(world, "pause" if is_paused and kind.after_drop == "canceled" else "resume")
        drop = drop_namespace(world)
        if isinstance(kind.after_drop, ErrorCode):
            await refused(drop, kind.after_drop)
            await finish(world)
            return
        await drop
        await world.settle()
        assert world.job.state == kind.after_drop
        rows = world.state.scan(b"E", b"F")
        assert {int.from_bytes(key[3:7]) for key, _ in rows} <= world.catalog.drops.by_stored_id.keys()

    simulate(kind(), run)


def test_its_writes_do_not_count_as_those_of_clients(kind):
    def record(command):
        (decoded,) = decode_entry(encode_entry(0, [command])).commands
        if isinstance(decoded, Mutate | Commit) and not decoded.is_background and not getattr(decoded, "swap", None):
            counted.append(decoded)  # a swap is the poll of the client that waits for a cascade

    async def run(world):
        await world.until(lambda: world.job)
        world.on_proposal, requests = record, world.host.requests
        await world.until(lambda: not world.job or not world.job.is_active)
        assert (counted, world.host.requests) == ([], requests)
        await world.db.put("others/a")
        assert counted

    counted = []
    simulate(kind(), run)


def test_a_rename_is_refused_or_the_job_follows_it(kind):
    async def rename(world, old, new):
        await collection_changes.rename(world.catalog, world.catalog.collection("app", old), new, NO_EXTRAS)
        await world.gateway.pending_fences.complete(world.catalog.collection("app", new))

    async def run(world):
        await world.until(lambda: world.job)
        if isinstance(kind.after_rename, ErrorCode):
            await refused(rename(world, world.scenario.collection(world), "people"), kind.after_rename)
        else:
            await rename(world, "users", "people")
            await world.settle()
            assert (world.job.state, world.job.collection or "people") == (kind.after_rename, kind.name_after_rename)
            await rename(world, "people", "users")
            if kind.after_rename != kind.outcome:
                await world.scenario.check(world, is_done=False)
                return
        await finish(world)

    simulate(kind(), run)
