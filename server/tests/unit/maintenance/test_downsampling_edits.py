"""Downsampling counts each point once, whatever becomes of the attributes of its series."""

import random
from collections import Counter

import orjson
import pytest
from msgspec.structs import replace

from server.tests.unit.downsampling_rules import DAY_MS, HOUR_MS, append, declare, run_services, stored
from server.tests.unit.inprocess import prefix, refused
from server.tests.unit.maintenance.test_constraint_recovery import marked, started
from server.tests.unit.maintenance.test_downsampling import progress, run, target_of, today
from server.tests.unit.series_node import SeriesNode
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series.executor import SeriesRequest
from themis_server.jobs.resumer import JobFailedError
from themis_server.maintenance.downsampling import rules
from themis_server.metadata.catalog.catalog import NO_EXTRAS
from themis_server.statemachine.commands.command import WriteOp
from themis_server.timeseries.tags import identify_series

pytestmark = pytest.mark.medium

A, B = {"host": "a"}, {"host": "b"}
LARGE = 2**55 + 1


@pytest.fixture
async def node():
    async with SeriesNode() as running:
        yield running


async def edit(node, tags, patch, collection="cpu"):
    """Patch a series; None deletes it."""
    op, document = (WriteOp.DELETE, b"") if patch is None else (WriteOp.PATCH, orjson.dumps(patch))
    text = prefix(collection, model="timeseries").text
    await node.entities.write(BACKGROUND, op, text, identify_series(tags).uuid, document, None, None)


async def downsample(node, source, into="hours", by=None, **tags):
    request = SeriesRequest(namespace="app", collection=source, tags=tags, every="1h", aggregates=("sum",), by=by)
    return await run_services(node).downsampler.run(BACKGROUND, request, into)


async def totals(node, collection, length=HOUR_MS):
    found = Counter()
    for (*_, time, field), value in (await stored(node, collection)).items():
        found[time // length, field[0]] += value
    return found


@pytest.mark.parametrize("by", [None, ("rack",), ("room", "host")])
@pytest.mark.parametrize("path", ["a", "/hashed"])
async def test_totals_stay_those_of_the_source_through_any_edits(node, by, path):
    chance = random.Random(f"{by}{path}")
    hosts = [{"host": f"{path}{number}", "rack": f"r{number % 2}"} for number in range(3)]
    for tags in hosts:
        await append(node, "cpu", tags, [0], n=[LARGE])
    await declare(node, "cpu", "hours", by=by)
    await declare(node, "hours", "days", "1d")
    for turn in range(1, 16):
        await run(node)
        await run(node, "days")
        assert await totals(node, "hours") == await totals(node, "cpu")
        assert await totals(node, "days", DAY_MS) == await totals(node, "cpu", DAY_MS)
        name = chance.choice(["rack", "room"])
        await edit(
            node, chance.choice(hosts), {name: chance.choice(["r0", "r1", "r2", None if name == "room" else "r3"])}
        )
        time = chance.choice([0, HOUR_MS, DAY_MS]) + turn
        await append(node, "cpu", chance.choice(hosts), [time], **{chance.choice("nm"): [turn]})
        if turn % 4 == 0:
            await node.pack()


async def test_a_window_moves_to_the_new_tags_and_leaves_no_empty_point(node):
    await append(node, "cpu", A, [0, HOUR_MS], n=[1, 2])
    await declare(node, "cpu", "hours")
    await run(node)
    await edit(node, A, {"room": "cellar"})
    await append(node, "cpu", A, [HOUR_MS + 1], n=[4])

    assert await run(node) == 1

    for _ in range(2):
        assert orjson.dumps(await node.find("hours")) == orjson.dumps(
            [
                {"tags": A, "time": [0], "values": {"n_sum": [1]}},
                {"tags": A | {"room": "cellar"}, "time": [HOUR_MS], "values": {"n_sum": [6]}},
            ]
        )
        assert [one["values"] for one in await node.find("hours", aggregates=("last",))] == [
            {"n_sum_last": [1]},
            {"n_sum_last": [6]},
        ]
        await node.pack()


async def test_series_that_an_edit_has_made_equal_are_added_up(node):
    await append(node, "cpu", A, [0], n=[1])
    await downsample(node, "cpu")
    await edit(node, A, B)
    await append(node, "cpu", B, [1], n=[2])
    assert await downsample(node, "cpu") == 1
    assert await stored(node, "hours") == {("b", 0, "n_sum"): 3}


async def test_an_edit_that_is_undone_counts_once_without_a_rule(node):
    await append(node, "cpu", A, [0], n=[1])
    for patch in {"room": "cellar"}, {"room": None}:
        await edit(node, A, patch)
        await downsample(node, "cpu")
    assert await stored(node, "hours") == {("a", 0, "n_sum"): 1}


async def test_the_windows_of_other_sources_and_of_deleted_series_stay(node):
    await append(node, "other", {"host": "x"}, [0], n=[8])
    await append(node, "cpu", A, [0], n=[1])
    await append(node, "cpu", B, [0], n=[2])
    for source in "other", "cpu":
        await downsample(node, source)
    await edit(node, A, {"room": "cellar"})
    await edit(node, B, None)
    await downsample(node, "cpu")
    assert sorted((await stored(node, "hours")).values()) == [1, 2, 8]

    await edit(node, {"host": "x"}, None, "hours")
    await edit(node, A, {"host": "c"})
    await downsample(node, "cpu")
    assert await stored(node, "hours") == {("b", 0, "n_sum"): 2, ("c", "cellar", 0, "n_sum"): 1}


@pytest.mark.parametrize("by", [None, ("host",)])
@pytest.mark.parametrize("path", ["", "/hashed/"])
async def test_edits_of_an_identifying_tag_move_only_the_windows_of_their_series(node, by, path):
    await append(node, "other", {"host": f"{path}x"}, [0], n=[8])
    await append(node, "hours", {"host": f"{path}y"}, [0], n_sum=[16])
    for host, value in ("a", 1), ("b", 2):
        await append(node, "cpu", {"host": path + host}, [0], n=[value])
    for source in "other", "cpu":
        await downsample(node, source, by=by)
    for host in "cdae":
        await edit(node, {"host": f"{path}a"}, {"host": path + host})
        await downsample(node, "cpu", by=by, **({"host": [path + host]} if host in "ce" else {}))
        expected = {host: 1, "b": 2, "x": 8, "y": 16}
        assert await stored(node, "hours") == {(path + name, 0, "n_sum"): value for name, value in expected.items()}


async def test_the_points_of_a_series_that_is_not_selected_stay_in_its_group(node):
    for host, value in ("a", 1), ("b", 2):
        await append(node, "cpu", {"host": host, "rack": "r0"}, [0], n=[value])
    await edit(node, A | {"rack": "r0"}, {"rack": "r1"})
    for host in "ba":
        await downsample(node, "cpu", by=("rack",), host=[host])
    assert await stored(node, "hours") == {("r0", 0, "n_sum"): 2, ("r1", 0, "n_sum"): 1}


@pytest.mark.parametrize("edited", ["cpu", "hours"])
async def test_a_window_that_retention_has_cut_into_stays_with_its_old_tags(node, edited):
    midnight = today(node)
    await append(node, "cpu", A, [midnight - 1, midnight + 1], n=[1, 2])
    await node.retain("cpu", 2)
    await declare(node, "cpu", "hours", "1d", zone="Asia/Tokyo")
    await run(node)
    node.clock.advance(2 * 86_400)
    await node.pack()
    await edit(node, A, {"room": "cellar"}, edited)
    await append(node, "cpu", A, [midnight + 2, today(node)], n=[4, 8])
    await run(node)
    assert list((await stored(node, "hours")).values()) == [3, 8]


async def test_a_recovery_makes_a_rule_write_what_it_has_lost(node):
    await append(node, "cpu", A, [0], n=[1])
    await declare(node, "cpu", "hours")
    await run(node)
    await edit(node, A, None, "hours")
    assert await run(node) == 0

    await started(node, marked()).run_once()

    assert not (await progress(node)).complete_ms
    await declare(node, "cpu", "hours", interval_s=60)
    assert await run(node) == 1
    await started(node, marked()).run_once()  # as another survivor does
    assert (await run(node), await stored(node, "hours")) == (0, {("a", 0, "n_sum"): 1})


async def test_a_rule_beyond_the_limits_of_a_query_is_refused_and_a_stored_one_does_not_run(node):
    await append(node, "cpu", A, [0], n=[1])
    names = tuple([f"p{number}" for number in range(65)])
    await refused(declare(node, "cpu", "hours", aggregates=names[:21]), ErrorCode.INVALID_BODY)
    await refused(declare(node, "cpu", "hours", by=names), ErrorCode.INVALID_BODY)
    await declare(node, "cpu", "hours", aggregates=names[:20], by=names[:64])
    target = target_of(node)
    record = replace(target.record, downsampling=replace(target.record.downsampling, aggregates=names))
    await rules.store(node.catalog, target._replace(record=record), NO_EXTRAS)

    with pytest.raises(JobFailedError):
        await run(node)

    assert (
        await progress(node)
    ).error == "aggregates has 65 members; name at most 20; drop the rule, and create another"
