"""Downsampling rules against pandas, run by run. unit/jobs has their kills, pauses and cancellations."""

import asyncio
import random
from types import SimpleNamespace

import pandas as pd
import pytest

from server.tests.unit.api.handlers.test_catalog import run_operation
from server.tests.unit.backup.transfer import back_up, restore
from server.tests.unit.downsampling_rules import DAY_MS, HOUR_MS, append, declare, run_services, stored
from server.tests.unit.inprocess import refused
from server.tests.unit.jobs.scenarios import Downsampling
from server.tests.unit.jobs.world import simulate
from server.tests.unit.moving import moving
from server.tests.unit.series_node import SeriesNode
from themis_server.backup.repository import open_repository
from themis_server.backup.selection import Selection
from themis_server.errors import ErrorCode
from themis_server.gateway.series import changes
from themis_server.jobs.resumer import JobFailedError, JobInterruptedError
from themis_server.maintenance.downsampling import rules
from themis_server.maintenance.downsampling.progress import load_progress
from themis_server.maintenance.downsampling.run import DOUBT_MS, RuleRun
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.shard.reads import new_points
from themis_server.timeseries import ranges

pytestmark = pytest.mark.medium

A = {"host": "a"}


@pytest.fixture
async def node():
    async with SeriesNode() as started:
        yield started


async def run(node, into="hours", services=None):
    """Run a rule once; return how many points it wrote."""

    async def checkpoint(done=None):
        execution.job.done = done or execution.job.done

    execution, target = SimpleNamespace(job=SimpleNamespace(done=0), checkpoint=checkpoint), target_of(node, into)
    await RuleRun(services or run_services(node), execution, target, target.record.downsampling).run()
    return execution.job.done


def target_of(node, into="hours"):
    return node.catalog.collection("app", into)


async def progress(node):
    return (await load_progress(node.store, target_of(node)))[0]


def today(node):
    return node.clock.unix_ms() // DAY_MS * DAY_MS


def by_pandas(points, frequency, zone, tags):
    frame = pd.DataFrame([(*key, value) for key, value in points.items()], columns=["dc", "host", "time", "n"])
    frame["time"] = pd.to_datetime(frame["time"], unit="ms", utc=True).dt.tz_convert(zone)
    found = frame.groupby([*tags, pd.Grouper(key="time", freq=frequency)])["n"].agg(["sum", "max", "count"])
    return {
        (*key[:-1], key[-1].value // 10**6, f"n_{function}"): value
        for key, row in found[found["count"] > 0].to_dict("index").items()
        for function, value in row.items()
    }


@pytest.mark.parametrize(
    ("every", "frequency", "zone", "by"),
    [("1h", "1h", "Asia/Kolkata", None), ("1d", "1D", "Europe/Berlin", ("dc",)), ("1mo", "MS", "UTC", None)],
)
async def test_the_target_follows_late_and_corrected_points(node, monkeypatch, every, frequency, zone, by):
    monkeypatch.setattr(changes, "PAGE_BYTES", 5000)
    monkeypatch.setattr(ranges, "RANGES_MAX", 3)
    chance, points = random.Random(every), {}
    times = [today(node) - day * DAY_MS + chance.randrange(DAY_MS) for day in (0, 1, 66, 67, 300) for _ in range(5)]

    async def write():
        dc, host, some = chance.choice("xy"), chance.choice("ab"), chance.sample(times, chance.randint(1, 3))
        values = [chance.randrange(100) for _ in some]
        points.update({(dc, host, time): value for time, value in zip(some, values, strict=True)})
        await append(node, "cpu", {"dc": dc, "host": host}, some, n=values)

    await write()
    await declare(node, "cpu", "hours", every, ("sum", "max", "count"), by=by, zone=zone)
    for turn in range(8):
        await write()
        if turn % 2:
            await node.pack()
        if turn == 5:
            await node.crash()
        await write()
        await run(node)
        assert await stored(node, "hours") == by_pandas(points, frequency, zone, by or ("dc", "host"))


async def test_a_run_reads_and_writes_only_what_is_new(node, monkeypatch):
    await append(node, "cpu", A, list(range(0, 20 * DAY_MS, HOUR_MS)), n=[1] * 480)
    await node.pack()
    await declare(node, "cpu", "hours")
    assert await run(node) == 480

    def counted(*arguments):
        for key, row in candidates(*arguments):
            scanned.extend([key] if row else [])
            yield key, row

    scanned, candidates = [], new_points._candidates
    monkeypatch.setattr(new_points, "_candidates", counted)
    assert (await run(node), scanned) == (0, [])
    await append(node, "cpu", A, [1, 19 * DAY_MS + 1], n=[5, 6])
    assert (await run(node), len(scanned)) == (2, 2)
    await node.pack()
    assert (await run(node), len(scanned)) == (0, 2)
    found = await stored(node, "hours")
    assert [found["a", time, "n_sum"] for time in (0, HOUR_MS, 19 * DAY_MS)] == [6, 1, 7]


async def test_points_that_move_to_a_shard_with_higher_versions_are_found(node):
    hosts = [{"host": str(number)} for number in range(12)]
    for tags in hosts:
        await append(node, "cpu", tags, [0], n=[1])
    await declare(node, "cpu", "hours")
    await run(node)
    before = (await progress(node)).positions
    for day, tags in enumerate(hosts):
        await append(node, "cpu", tags, [day * DAY_MS + 1], n=[2])
    await node.pack()
    async with moving(node) as control:
        await control.move(1, 2)
    # As if the clock of the target were ahead.
    ahead = before | {"shard_002": before["shard_002"]._replace(version=1 << 52)}
    changed, _ = await changes.changed_times(node.shards, target_of(node, "cpu"), ahead, lambda: asyncio.sleep(0))
    assert all(any(start <= (day * DAY_MS + 1) * 10**6 < end for start, end in changed) for day in range(12))
    await run(node)
    assert sum((await stored(node, "hours")).values()) == 36


async def test_a_window_that_retention_has_cut_into_keeps_its_value(node):
    midnight = today(node)
    await append(node, "cpu", A, [midnight - 1, midnight + 1], n=[1, 2])
    await node.retain("cpu", 2)
    await declare(node, "cpu", "hours", "1d", zone="Asia/Tokyo")
    await run(node)
    node.clock.advance(2 * 86_400)
    await node.pack()
    await append(node, "cpu", A, [midnight + 2, today(node)], n=[4, 8])
    await run(node)
    assert list((await stored(node, "hours")).values()) == [3, 8]

    await node.retain("cpu", 1)
    with pytest.raises(JobFailedError, match="raise its points_retention_days to 2"):
        await run(node)
    assert "too few to complete windows of 1d" in (await progress(node)).error
    await refused(declare(node, "cpu", "days", "1d", zone="Asia/Tokyo"), ErrorCode.INVALID_BODY)
    await declare(node, "cpu", "days", "1d")


async def test_strings_and_windows_beyond_the_retention_of_the_target_do_not_stop_a_rule(node):
    await append(node, "cpu", A, [0, today(node)], n=[1, 2])
    await append(node, "cpu", A, [today(node) + DAY_MS], note=["only text"])
    await declare(node, "cpu", "hours")
    await node.retain("hours", 5)
    await run(node)
    assert (await stored(node, "hours"), (await progress(node)).error) == ({("a", today(node), "n_sum"): 2}, "")


async def test_a_rule_follows_renames_and_outlives_its_source(node):
    await append(node, "cpu", A, [1], n=[1])
    await declare(node, "cpu", "hours")
    await declare(node, "hours", "days", "1d")
    await run_operation(node, "renameCollection", "app", "cpu", body={"name": "raw"})
    await append(node, "cpu", A, [2], n=[100])
    await run(node)
    await run_operation(node, "dropCollection", "app", "raw")
    with pytest.raises(JobFailedError):
        await run(node)
    assert "there is no collection 'raw'" in (await progress(node)).error
    await append(node, "raw", A, [HOUR_MS], n=[2])
    await run(node)
    await run_operation(node, "renameCollection", "app", "hours", body={"name": "hourly"})
    await run(node, "days")
    assert await stored(node, "days") == {("a", 0, "n_sum_sum"): 3}
    await run_operation(node, "truncateCollection", "app", "days")
    assert await run(node, "days") == 1
    await refused(declare(node, "days", "raw"), ErrorCode.INVALID_BODY)


def _before_append(node, step):
    """Return the services of a run that takes a step just before its write arrives."""
    services = run_services(node)

    async def delayed(*arguments):
        await step()
        await services.writer.append(*arguments)

    return services._replace(writer=SimpleNamespace(append=delayed, retained_from=services.writer.retained_from))


async def test_a_run_does_not_create_a_dropped_target_again(node):
    await append(node, "cpu", A, [1], n=[1])
    await declare(node, "cpu", "hours")
    services = _before_append(node, lambda: run_operation(node, "dropCollection", "app", "hours"))
    await refused(run(node, services=services), ErrorCode.COLLECTION_NOT_FOUND)
    assert list(node.catalog.collections["app"]) == ["cpu"]


async def test_a_late_write_of_a_deposed_controller_is_corrected(node):
    async def take_over():
        await append(node, "cpu", A, [2], n=[2])
        await run(node)

    await append(node, "cpu", A, [1], n=[1])
    await declare(node, "cpu", "hours")
    with pytest.raises(JobInterruptedError):
        await run(node, services=_before_append(node, take_over))
    assert await stored(node, "hours") == {("a", 0, "n_sum"): 1}
    node.clock.advance(DOUBT_MS / 1000)
    assert [await run(node), await run(node)] == [1, 0]
    assert await stored(node, "hours") == {("a", 0, "n_sum"): 3}


async def test_a_restore_brings_the_rule_back_but_not_to_a_copy(node, tmp_path):
    await append(node, "cpu", A, [1], n=[1])
    await declare(node, "cpu", "hours")
    await run(node)
    await append(node, "cpu", A, [2], n=[2])
    manifest = await back_up(node, repository := open_repository(str(tmp_path)))
    async with SeriesNode() as other:
        await restore(other, repository, manifest)
        await run(other)
        assert await stored(other, "hours") == {("a", 0, "n_sum"): 3}
        await restore(other, repository, manifest, Selection(collection="app/hours", new_name="copy"))
        assert target_of(other, "copy").record.downsampling is None


def test_runs_follow_the_interval_until_the_rule_is_dropped():
    async def total(world):
        return sum((await stored(world, "users")).values())

    async def follow(world):
        await world.settle()
        await declare(world, "cpu", "users", interval_s=20)
        await append(world, "cpu", A, [2], n=[5])
        await world.restart()
        await asyncio.sleep(5)
        assert await total(world) == 10
        await asyncio.sleep(15)
        assert (await total(world), len(world.jobs.all_cached())) == (15, 1)
        await rules.drop(world.catalog, "app", "users", NO_EXTRAS)
        await append(world, "cpu", A, [3], n=[5])
        await asyncio.sleep(25)
        assert await total(world) == 15
        await world.changes.drop_collection("app", "users", NO_EXTRAS)
        await declare(world, "cpu", "other")
        await world.settle()
        assert len((await world.store.list("/downsampling/")).values) == 1

    simulate(Downsampling(), follow)
