"""Points are folded and paged as they are read: results do not depend on the pieces, and little is read or held."""

from __future__ import annotations

import tracemalloc
from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from random import Random
from typing import Any

import numpy as np
import orjson
import pytest

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.inprocess import refused
from server.tests.unit.series_node import DAY_MS, SeriesNode, lower_thresholds, record_decoded, record_rows
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series import cursor, field_names, range_extension, source
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesExecutor, SeriesRequest
from themis_server.gateway.series.reader import PointReader
from themis_server.shard.reads import points
from themis_server.timeseries import aggregates, reading, windows

pytestmark = pytest.mark.medium

KIB = 1 << 10


@pytest.fixture
async def node() -> AsyncIterator[SeriesNode]:
    async with SeriesNode() as started:
        yield started


@pytest.fixture
def decoded(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """The day of each block that is decoded."""
    return record_decoded(monkeypatch)


async def fill(node: SeriesNode, hosts: int, days: int, daily: int) -> np.ndarray:
    """Store and pack regular points; return their values by host, day and time of day."""
    values = np.random.default_rng(1).integers(0, 1000, (hosts, days, daily))
    times = list(range(0, days * DAY_MS, DAY_MS // daily))
    for host in range(hosts):
        await node.write("cpu", {"host": f"h{host:02}"}, times, n=values[host].ravel().tolist())
    await node.pack()
    return values


@pytest.mark.parametrize("is_cached", [False, True])
async def test_a_fill_finds_a_sparse_field_at_any_distance_and_decodes_little(
    node: SeriesNode, decoded: list[int], monkeypatch: pytest.MonkeyPatch, is_cached: bool
) -> None:
    monkeypatch.setattr(range_extension, "_DISCOVERY_BYTES", 1)
    monkeypatch.setattr(range_extension, "is_strong", lambda _: is_cached)
    await node.write("cpu", {"host": "h00"}, [120 * DAY_MS + 1], low=[7])
    await node.write("cpu", {"host": "h00"}, [190 * DAY_MS + 1], high=[9])
    await fill(node, 1, 200, 2)
    query = {"start": 195 * DAY_MS, "end": 196 * DAY_MS, "every": "1d", "aggregates": ("max",), "fill": "previous"}
    await node.find("cpu", **query)
    decoded.clear()
    read = record_rows(node)

    (found,) = await node.find("cpu", **query)

    assert (found["values"]["low_max"], found["values"]["high_max"]) == ([7], [9])
    assert len(decoded) < 10
    assert (len(read) < 150) == is_cached


async def fill_irregularly(node: SeriesNode) -> None:
    """Store sparse fields of several types, late and overwritten, in blocks and rows."""
    random = Random(3)
    for turn in range(16):
        times = [random.randrange(12) * DAY_MS // 2 + random.randrange(3) for _ in range(6)]
        field = random.choice(["n", "n", "level", "state"]) if turn > 2 else ["n", "level", "state"][turn]
        kinds = {"n": [2**62, 7, 90, -3], "level": [0.5, 8.25, -2.0], "state": ["on", "off"]}
        tags = {"dc": "ab"[turn % 2], "host": str(turn % 4)}
        await node.write("cpu", tags, times, **{field: random.choices(kinds[field], k=6)})
        if turn == 9:
            await node.pack()


async def read_pages(node: SeriesNode, between_pages: Any = None, **options: Any) -> list[tuple[Any, ...]]:
    opened, _ = await node.asking().open(
        BACKGROUND, SeriesRequest(namespace="app", collection="cpu", tags={}, **options)
    )
    rows = []
    while not opened.is_finished:
        rows += [(one.tags["host"], time // 10**6) for one in await opened.next_page() for time in one.points.times]
        if between_pages is not None:
            await between_pages()
    return rows


@pytest.mark.parametrize(
    "options",
    [
        {"every": "1w", "by": ()},
        {"by": ("dc",), "start": 2 * DAY_MS},
        {"every": "1d", "zone": "Asia/Tokyo", "start": DAY_MS, "end": 4 * DAY_MS, "fill": "linear"},
    ],
)
async def test_merged_states_give_the_result_of_one_chunk(
    node: SeriesNode, options: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    await fill_irregularly(node)
    whole = await node.find("cpu", aggregates=(*aggregates.NAMES, "p50"), **options)
    lower_thresholds(monkeypatch)

    merged = await node.find("cpu", aggregates=(*aggregates.NAMES, "p50"), **options)

    assert whole
    assert merged == [one | {"values": {k: pytest.approx(v) for k, v in one["values"].items()}} for one in whole]


async def test_a_sum_is_exact_although_that_of_a_day_overflows(
    node: SeriesNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    lower_thresholds(monkeypatch)
    await node.write("cpu", {}, [0, 1, DAY_MS], n=[2**62 + 1, 2**62, -(2**62)])
    assert (await node.find("cpu", aggregates=("sum",)))[0]["values"] == {"n_sum": [2**62 + 1]}


async def test_memory_follows_the_result(node: SeriesNode, monkeypatch: pytest.MonkeyPatch) -> None:
    values, limit = await fill(node, hosts=4, days=30, daily=1000), 512 * KIB
    monkeypatch.setattr(reading, "CHUNK_BYTES", 32 * KIB)
    asked = {"every": "1d", "by": (), "aggregates": ("avg", "p90", "delta"), "memory_bytes_max": limit}
    await node.find("cpu", end=DAY_MS, **asked)  # numpy imports some modules on first use

    tracemalloc.start()
    try:
        (found,) = await node.find("cpu", **asked)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert peak < limit < values.nbytes
    assert found["values"]["n_avg"] == pytest.approx(values.mean(axis=(0, 2)).tolist())
    assert found["values"]["n_p90"] == pytest.approx(np.percentile(values, 90, axis=(0, 2)).tolist())
    assert sum(found["values"]["n_delta"]) == (values[:, -1, -1] - values[:, 0, 0]).sum()


async def test_a_few_points_of_many_series_do_not_hold_their_days(node: SeriesNode) -> None:
    values = await fill(node, hosts=20, days=1, daily=8000)
    await node.find("cpu", end=1)

    tracemalloc.start()
    try:
        found = await node.find("cpu", end=1)
        _, peak = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()

    assert [one["values"]["n"] for one in found] == values[:, 0, :1].tolist()
    assert peak < values.nbytes / 2


async def test_groups_take_turns_at_percentiles_and_what_cannot_fit_is_refused(node: SeriesNode) -> None:
    values, limit = await fill(node, hosts=6, days=2, daily=2000), 128 * KIB

    found = await node.find("cpu", aggregates=("p50",), memory_bytes_max=limit)

    assert [one["values"]["n_p50"] for one in found] == [[median] for median in np.median(values, axis=(1, 2))]
    for options, problem in (
        ({"aggregates": ("p50",), "by": ()}, "the values of one window"),
        ({"aggregates": ("sum",), "every": "1s"}, "the windows of the result"),
        ({}, "the points of the result"),
    ):
        error = await refused(node.find("cpu", memory_bytes_max=limit, **options), ErrorCode.QUERY_LIMIT)
        assert error.detail.startswith(problem)
        assert "memory limit of 0.125 MiB" in error.detail


@pytest.mark.parametrize("options", [{"aggregates": ("p50",), "by": ()}, {"aggregates": ("sum",), "every": "1s"}, {}])
async def test_what_exceeds_the_default_limit_gets_half_of_the_nodes(node: SeriesNode, options: dict[str, Any]) -> None:
    await fill(node, hosts=6, days=2, daily=2000)
    request = SeriesRequest(namespace="app", collection="cpu", tags={}, **options)

    async def run(node_bytes_max, **changes):
        executor = SeriesExecutor(PointReader(node.gateway, node.shards, 128 * KIB, node_bytes_max))
        found, _ = await executor.run(BACKGROUND, replace(request, **changes))
        return [(one.tags, [column.values.tolist() for column in one.points.fields.values()]) for one in found]

    assert await run(8192 * KIB) == await run(0, memory_bytes_max=1 << 30)
    assert "memory_total_bytes_max" in (await refused(run(300 * KIB), ErrorCode.QUERY_LIMIT)).detail
    assert "memory_limit" in (await refused(run(8192 * KIB, memory_bytes_max=100 * KIB), ErrorCode.QUERY_LIMIT)).detail


async def test_raw_points_are_returned_if_their_response_fits_the_limit(node: SeriesNode) -> None:
    await node.write("cpu", {}, list(range(1000)), **{f"n{number}": [1] * 1000 for number in range(10)})
    await node.pack()
    size = len(orjson.dumps(await node.find("cpu")))

    assert len(await node.find("cpu", memory_bytes_max=size)) == 1
    await refused(node.find("cpu", memory_bytes_max=size // 2), ErrorCode.QUERY_LIMIT)


async def test_the_aggregates_of_each_field_count_towards_the_memory_limit(node: SeriesNode) -> None:
    await node.write("cpu", {}, [1], **{f"n{number}": [number] for number in range(100)})
    options = {"aggregates": tuple([f"p{number}" for number in range(20)]), "memory_bytes_max": 512 * KIB}
    assert "100 fields" in (await refused(node.find("cpu", **options), ErrorCode.QUERY_LIMIT)).detail
    assert (await node.find("cpu", fields=("n7",), **options))[0]["values"]["n7_p19"] == [7]


async def test_series_that_share_their_columns_have_their_own_values(node: SeriesNode, monkeypatch) -> None:
    await fill_irregularly(node)
    options = {"every": "1d", "aggregates": ("count", "last")}
    separate = await node.find("cpu", **options)
    monkeypatch.setattr(windows, "_COLUMNS_MAX", 0)
    assert await node.find("cpu", **options) == separate != []


async def test_downsampling_divides_what_exceeds_the_memory_limit(node: SeriesNode) -> None:
    values = await fill(node, hosts=2, days=5, daily=1440)
    options = {"every": "2m", "aggregates": ("max",), "memory_bytes_max": 64 * KIB}
    await refused(node.find("cpu", **options), ErrorCode.QUERY_LIMIT)
    downsampler = Downsampler(node.gateway, node.asking(), node.appending(), node.clock)

    written = await downsampler.run(
        BACKGROUND, SeriesRequest(namespace="app", collection="cpu", tags={}, **options), "kept"
    )

    assert written == values.size // 2
    assert [one["values"]["n_max"] for one in await node.find("kept")] == values.reshape(2, -1, 2).max(axis=2).tolist()


@pytest.mark.parametrize("fields", [(), ("n",), ("state", "level")])
async def test_latest_values_are_those_of_a_forward_scan(node: SeriesNode, fields: tuple[str, ...]) -> None:
    await fill_irregularly(node)
    await node.write("cpu", {"dc": "a", "host": "0"}, [-400 * DAY_MS], level=[1.5], retired=[True])
    await node.write("cpu", {"dc": "a", "host": "other"}, [-900 * DAY_MS, 900 * DAY_MS], other=[1, 2])
    await node.write("cpu", {"dc": "b", "host": "1"}, [20 * DAY_MS], level=[float("nan")])

    for options in ({}, {"by": ("dc",)}, {"start": DAY_MS + 1, "end": 3 * DAY_MS + 1}, {"tags": {"dc": ["b"]}}):
        forward = await node.find("cpu", aggregates=("last", "count"), fields=fields, **options)
        for one in forward:
            one["values"] = {name: column for name, column in one["values"].items() if name.endswith("_last")}
        assert await node.find("cpu", aggregates=("last",), fields=fields, **options) == forward != []


async def test_latest_values_are_read_from_the_newest_day(node: SeriesNode, decoded: list[int]) -> None:
    values, rows = await fill(node, hosts=3, days=100, daily=2), record_rows(node)
    latest = [{"n_last": [value]} for value in values[:, -1, -1]]

    assert [one["values"] for one in await node.find("cpu", aggregates=("last",), fields=("n",))] == latest
    assert len(rows) < 50

    assert [one["values"] for one in await node.find("cpu", aggregates=("last",))] == latest
    assert sorted(decoded) == [0] * 6 + [99] * 6  # the first day gives the result its time


@pytest.mark.parametrize("fields", [(), ("state",)])
async def test_pages_have_the_points_of_the_whole_result(
    node: SeriesNode, fields: tuple[str, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    await fill_irregularly(node)
    await node.write("cpu", {"dc": "a", "host": "0"}, [-DAY_MS], n=[1])
    await node.write("cpu", {"dc": "a", "host": "0"}, [9 * DAY_MS], state=["on"])
    whole = [(one["tags"]["host"], time) for one in await node.find("cpu", fields=fields) for time in one["time"]]
    assert await read_pages(node, fields=fields) == whole
    lower_thresholds(monkeypatch)
    monkeypatch.setattr(cursor, "PAGE_BYTES", 300)
    for batch_bytes in (1, 8 * KIB):
        monkeypatch.setattr(cursor, "_BATCH_BYTES", batch_bytes)
        assert await read_pages(node, fields=fields) == whole


async def test_the_first_page_reads_a_few_days_of_one_series(
    node: SeriesNode, decoded: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    await fill(node, hosts=3, days=40, daily=100)
    for module, name in ((source, "FIRST_PAGE_BYTES"), (reading, "CHUNK_BYTES"), (cursor, "PAGE_BYTES")):
        monkeypatch.setattr(module, name, KIB)
    monkeypatch.setattr(field_names, "_ROW_BYTES_MIN", 1 << 60)  # each of the two searches for names reads one page
    rows, request = record_rows(node), SeriesRequest(namespace="app", collection="cpu", tags={}, may_end_early=True)

    opened, _ = await node.asking().open(BACKGROUND, request)

    assert [one.tags for one in await opened.next_page()] == [{"host": "h00"}]
    assert decoded == [0]
    assert len(rows) < 3 * 10


async def test_a_shard_seeks_past_other_series(node: SeriesNode, monkeypatch: pytest.MonkeyPatch) -> None:
    await fill(node, hosts=60, days=3, daily=1)
    await node.write("cpu", {"host": "h07"}, [DAY_MS + 1], n=[5])
    tags, scan, scanned = {"host": ["h07", "h21", "h40"]}, node.state.scan, []
    looked_up = await node.find("cpu", tags=tags)
    monkeypatch.setattr(points, "_SEEK_SERIES_MAX", 0)
    monkeypatch.setattr(points, "_SLICE_ROWS", 1)

    def counting(*arguments: Any) -> Iterator[tuple[bytes, bytes]]:
        for key, row in scan(*arguments):
            scanned.append(key[:1])
            yield key, row

    monkeypatch.setattr(node.state, "scan", counting)

    assert await node.find("cpu", tags=tags) == looked_up
    assert 10 <= scanned.count(b"W") < 40


async def test_pages_go_on_after_their_series_have_moved(monkeypatch: pytest.MonkeyPatch) -> None:
    async with Node() as node:
        await fill(node, hosts=4, days=6, daily=2)
        lower_thresholds(monkeypatch)
        monkeypatch.setattr(cursor, "PAGE_BYTES", 1000)
        first, *others = sorted(node.topology.shard_map.groups.values())
        moves = [[(other, first) for other in others] + [(first, others[0])], [(others[0], first)]]

        async def move() -> None:
            for source_group, target_group in moves.pop(0) if moves else ():
                await node.move(source_group, target_group)

        rows = await read_pages(node, move)

    assert rows == [(f"h{host:02}", half * DAY_MS // 2) for host in range(4) for half in range(12)]
    assert not moves
