"""Summaries of blocks and cached field names spare reads, and never change a result."""

from __future__ import annotations

import base64
import math
from collections.abc import AsyncIterator
from random import Random
from typing import Any

import msgspec
import numpy as np
import pandas as pd
import pytest

from server.tests.unit.backup.test_moves import Node
from server.tests.unit.series_node import DAY_MS, SeriesNode, record_decoded, record_rows
from themis_server.gateway.series import field_cache
from themis_server.timeseries import blocks, compaction, windows
from themis_server.timeseries.points import REMOVED
from themis_server.timeseries.summaries import SUMMARIZED
from tools.matrices import is_sampled, seeds

pytestmark = pytest.mark.medium

MINUTE_MS = 60_000
DAILY = blocks.SUMMARIZED_POINTS_MIN
ALL = tuple(sorted(SUMMARIZED))
BLOCK_OF_0_7 = base64.b64decode(
    "AZTNASzEN3BjbyEDAAhLBAEEKwEAAYB1hN8AAAAQAQGAAAAAAAAAAEAABAAA8D7ZBwAAAADznykJAAAAAACSlKFuAcQkcGNvIQMACEsEAQQrAQAQ"
    "AQGAAAAAAAAAAEAAAAAAAAAAAIAAxACUoXgAxDdwY28hAwAISwQBBisBAAIAAAAAAAD9GwEBgAAAAAAAAABAAAQAAAAAAAAAAAABAAAAAAAAAIAA"
    "xACA"
)
"""As that release wrote it: a point a minute from 1970 on, with n = 0..299 and x = n / 4."""


@pytest.fixture
async def node() -> AsyncIterator[SeriesNode]:
    async with SeriesNode() as started:
        yield started


async def fill(node: SeriesNode, days: int, hosts: str = "ab") -> None:
    """Store and pack days that each have the values 0, 1, 2 and so on."""
    times = [day * DAY_MS + minute * MINUTE_MS for day in range(days) for minute in range(DAILY)]
    for host in hosts:
        await node.write("cpu", {"host": host}, times, n=list(range(DAILY)) * days)
    await node.pack()


async def latest(node: SeriesNode) -> list[dict[str, Any]]:
    """Return the latest values, after checking them against a forward scan."""
    found, forward = await node.find("cpu", aggregates=("last",)), await node.find("cpu", aggregates=("last", "count"))
    for one in forward:
        one["values"] = {name: column for name, column in one["values"].items() if name.endswith("_last")}
    assert found == forward
    return [{name: value for name, (value,) in one["values"].items() if value is not None} for one in found]


@pytest.mark.parametrize("seed", seeds(2 if is_sampled() else 12))
async def test_windows_of_summaries_are_those_of_pandas(node: SeriesNode, seed: int, monkeypatch) -> None:
    monkeypatch.setattr(blocks, "SUMMARIZED_POINTS_MIN", 1)
    monkeypatch.setattr(windows, "_WAITING_MAX", 5 if seed % 2 else 1000)
    random, written = Random(seed), []
    first = pd.Timestamp("2026-03-25").value // 10**6  # Berlin's clocks change on the 29th
    for turn in range(12):
        host, field = random.choice("abc"), "nx"[turn % 2]
        times = random.sample(range(first, first + 10 * DAY_MS, DAY_MS // 4), 20 if turn < 10 else 1)
        values = [random.randint(-9, 99) if field == "n" else round(random.uniform(-9, 9), 2) for _ in times]
        values = [math.nan if field == "x" and random.random() < 0.2 else value for value in values]
        await node.write("cpu", {"host": host}, times, **{field: values})
        written += [(host, field, *point) for point in zip(times, values, strict=True)]
        if turn in (4, 9):
            await node.pack()
    points = pd.DataFrame(written, columns=["host", "field", "time", "value"]).sort_values(
        ["time", "host"], kind="stable"
    )
    points = points.drop_duplicates(["host", "field", "time"], keep="last").dropna()

    for every, period, zone, by in [
        ("1d", "D", "UTC", None),
        ("1d", "D", "Europe/Berlin", ()),
        ("1w", "W-SUN", "Europe/Berlin", None),
        ("1mo", "M", "America/St_Johns", ()),
    ]:
        start, end = first + random.randrange(2 * DAY_MS), first + random.randrange(8 * DAY_MS, 11 * DAY_MS)
        inside = points[points["time"].between(start, end, inclusive="left")]
        clock = pd.DatetimeIndex(pd.to_datetime(inside["time"], unit="ms", utc=True)).tz_convert(zone).tz_localize(None)
        starts = clock.to_period(period).start_time.tz_localize(zone).as_unit("ms").astype("int64")
        groups = inside.assign(window=starts, host=inside["host"] if by is None else "").groupby(
            ["host", "field", "window"]
        )["value"]
        expected = {
            (host, f"{field}_{name}", window): value
            for name in ALL
            for (host, field, window), value in (
                groups.std(ddof=0) if name == "stddev" else groups.agg({"avg": "mean"}.get(name, name))
            ).items()
        }

        found = await node.find("cpu", aggregates=ALL, every=every, zone=zone, by=by, start=start, end=end)

        cells = {
            (one["tags"].get("host", ""), name, time): value
            for one in found
            for name, values in one["values"].items()
            for time, value in zip(one["time"], values, strict=True)
            if value is not None and (value or not name.endswith("_count"))
        }
        assert cells == pytest.approx(expected, rel=1e-9, abs=1e-9), (every, zone)


@pytest.mark.parametrize(
    ("options", "days"),
    [
        ({"every": "1d"}, []),
        ({"every": "48h", "by": ()}, []),
        ({}, []),
        ({"every": "1d", "start": DAY_MS + 1, "end": 4 * DAY_MS}, [1]),
        ({"every": "1w", "zone": "Asia/Tokyo"}, [3]),
        ({"every": "12h"}, [0, 1, 2, 3, 4]),
        ({"every": "1d", "aggregates": ("avg", "p50")}, [0, 1, 2, 3, 4]),
    ],
)
async def test_only_days_that_are_cut_are_decoded(node: SeriesNode, options: dict, days: list, monkeypatch) -> None:
    await fill(node, 5)
    decoded = record_decoded(monkeypatch)
    assert await node.find("cpu", **{"aggregates": ALL} | options)
    assert sorted(decoded) == sorted(2 * days)


async def test_a_late_point_overrides_the_summary_of_its_series_and_day(node: SeriesNode, monkeypatch) -> None:
    await fill(node, 2)
    await node.write("cpu", {"host": "a"}, [DAY_MS + (DAILY - 1) * MINUTE_MS], n=[-1])
    decoded = record_decoded(monkeypatch)

    for days in ([1], []):
        found = await node.find("cpu", every="1d", aggregates=("max",))
        assert [one["values"]["n_max"] for one in found] == [[DAILY - 1, DAILY - 2], [DAILY - 1] * 2]
        assert decoded == days
        await node.pack()
        decoded.clear()


@pytest.mark.parametrize(
    "values",
    [
        [2**62 + 1, 2**62, -(2**62), 1],
        [2**53 + 1, 2, 2**53 + 3, 0],
        [1, 2, 0.5, 2.5],
        [math.inf, 1.0, -math.inf, 1e308],
        [1e308, 1e308, math.nan, math.nan],
        [1, 2, "off", 3],
        [1, REMOVED, 2, 3],
        [True, False, 1, 2],
        [None, None, 1, None],
    ],
)
async def test_unusual_values_give_what_their_rows_gave(node: SeriesNode, values: list[Any], monkeypatch) -> None:
    monkeypatch.setattr(blocks, "SUMMARIZED_POINTS_MIN", 1)
    for time, value in zip([0, 1, DAY_MS, DAY_MS + 1], values, strict=True):
        await node.write("cpu", {}, [time], other=[1], **{} if value is None else {"v": [value]})
    queries = [{"every": every, "fields": fields} for every in ("1d", None) for fields in ((), ("v",))]
    of_rows = [await node.find("cpu", aggregates=ALL, **query) for query in queries]

    await node.pack()

    for query, (expected,) in zip(queries, of_rows, strict=True):
        (found,) = await node.find("cpu", aggregates=ALL, **query)
        assert found["values"].pop("v_stddev") == pytest.approx(expected["values"].pop("v_stddev"))
        assert found == expected


async def test_a_block_of_release_0_7_is_decoded_beside_summaries(node: SeriesNode, monkeypatch) -> None:
    n = np.arange(300)
    for day in range(2):
        await node.write("cpu", {}, (day * DAY_MS + n * MINUTE_MS).tolist(), n=n.tolist(), x=(n / 4).tolist())
        with monkeypatch.context() as patch:
            if not day:
                patch.setattr(compaction, "encode_block", lambda _: BLOCK_OF_0_7)
            await node.pack()
    decoded = record_decoded(monkeypatch)

    (found,) = await node.find("cpu", every="1d", aggregates=("avg",))

    assert (found["values"], decoded) == ({"n_avg": [149.5] * 2, "x_avg": [149.5 / 4] * 2}, [0])


def test_release_0_7_ignores_a_summary() -> None:
    released = msgspec.defstruct("Block", ["count", "times", "columns", ("mixed", dict, {})], array_like=True)
    block = blocks.encode_block(blocks.decode_block(BLOCK_OF_0_7))
    assert blocks.block_summary(block) is not None

    as_released = block[:1] + msgspec.msgpack.encode(msgspec.msgpack.decode(block[1:], type=released))

    assert block[:1] == BLOCK_OF_0_7[:1]
    assert blocks.decode_block(as_released).fields["n"].values.tolist() == list(range(300))


async def test_latest_values_read_only_the_first_and_last_day_once_fields_are_known(
    node: SeriesNode, monkeypatch
) -> None:
    await fill(node, 20)
    assert await latest(node) == [{"n_last": DAILY - 1}] * 2
    rows, decoded = record_rows(node), record_decoded(monkeypatch)

    await node.find("cpu", aggregates=("last",))

    assert (sorted([int.from_bytes(key[:4]) - 200_000 for key in rows]), decoded) == ([0, 0, 19, 19], [])


@pytest.mark.parametrize("cache_bytes", [1 << 20, 1100])
async def test_latest_values_include_fields_that_arrive_late(cache_bytes: int, monkeypatch) -> None:
    monkeypatch.setattr(field_cache, "BYTES_MAX", cache_bytes)
    async with Node() as node:
        await fill(node, 6)
        expected: list[dict[str, Any]] = [{"n_last": DAILY - 1} for _ in "ab"]
        first, *others = sorted(node.topology.shard_map.groups.values())
        for turn, day in enumerate([2, 3, -30, 1, 40]):
            assert await latest(node) == expected
            await node.write("cpu", {"host": "ab"[turn % 2]}, [day * DAY_MS, 5 * DAY_MS], **{f"f{turn}": [turn, None]})
            expected[turn % 2][f"f{turn}_last"] = turn
            if turn % 2:
                await node.pack()
            for other in others if turn == 3 else ():
                await node.move(other, first)
        await node.write("cpu", {"host": "c"}, [DAY_MS], n=[7])
        assert await latest(node) == [*expected, {"n_last": 7}]
