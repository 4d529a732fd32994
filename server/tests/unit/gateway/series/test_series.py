"""Points through the gateway: retention, downsampling, values of several types, and the search outside of a range."""

from __future__ import annotations

import json
from collections.abc import AsyncIterator
from typing import Any

import pytest

from server.tests.unit.inprocess import refused
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server.errors import ErrorCode
from themis_server.gateway.request.context import BACKGROUND
from themis_server.gateway.series import range_extension
from themis_server.gateway.series.downsampling import Downsampler
from themis_server.gateway.series.executor import SeriesRequest
from themis_server.gateway.series.writer import BeyondRetention, SamplesInput, SeriesInput
from themis_server.observability.metrics import value_of
from themis_server.timeseries.json_input import parse_points, parse_samples

NOW = 20_089 * DAY_MS
"""Wednesday, 2025-01-01, where the clock of the node stands."""
HOST = {"host": "a"}


@pytest.fixture
async def node() -> AsyncIterator[SeriesNode]:
    async with SeriesNode() as started:
        yield started


async def downsample(node: SeriesNode, every: str, *aggregates: str, **more: Any) -> int:
    asked = SeriesRequest(namespace="app", collection="raw", tags={}, every=every, aggregates=aggregates, **more)
    return await Downsampler(node.gateway, node.asking(), node.appending(), node.clock).run(BACKGROUND, asked, "kept")


async def values(node: SeriesNode, collection: str, **options: Any) -> list[dict[str, list[Any]]]:
    return [series["values"] for series in await node.find(collection, **options)]


async def test_points_that_retention_would_remove_are_refused_and_the_others_stay(node: SeriesNode) -> None:
    await node.write("raw", HOST, [NOW], n=[1])
    await node.retain("raw", 2)
    edge = NOW - 2 * DAY_MS

    with pytest.raises(BeyondRetention, match="keeps 2 days, from 2024-12-30T00:00:00Z on") as raised:
        await node.write("raw", HOST, [edge - 1, edge, 5, edge + 1], n=[2, 3, 4, None], word=["a", None, "c", "d"])

    await node.pack()
    assert (raised.value.written, raised.value.dropped, value_of(node.expired)) == (2, 2, 2)
    assert await values(node, "raw") == [{"n": [3, None, 1], "word": [None, "d", None]}]


async def test_retention_is_checked_where_each_series_has_one_point(node: SeriesNode) -> None:
    await node.write("raw", HOST, [NOW], n=[1])
    await node.retain("raw", 2)
    sent = [{"tags": {"host": host}, "time": [time], "values": {"n": [7]}} for host, time in (("b", 5), ("c", NOW))]
    alike = parse_samples(json.dumps(sent).encode(), "ms", 9)
    assert alike is not None

    await refused(
        node.appending().append_input(BACKGROUND, "app", "raw", SamplesInput(*alike)), ErrorCode.UNREADABLE_POINTS
    )

    assert [series["tags"]["host"] for series in await node.find("raw")] == ["a", "c"]


async def test_a_window_that_retention_has_cut_into_replaces_nothing(node: SeriesNode) -> None:
    await node.write("raw", HOST, [NOW - day * DAY_MS for day in range(10)], n=[1] * 10)
    await downsample(node, "1w", "sum")
    await node.retain("raw", 4)
    await node.pack()
    await node.write("raw", HOST, [NOW + 1], n=[10])

    assert await downsample(node, "1w", "sum", "max") == 2

    assert await values(node, "kept") == [{"n_sum": [7, 13], "n_max": [1, 10]}]


@pytest.mark.parametrize("later", [(0,), (100,), (6, 100, 0)])
async def test_a_longer_retention_does_not_make_a_cut_window_whole(node: SeriesNode, later: tuple[int, ...]) -> None:
    await node.write("raw", HOST, [NOW - day * DAY_MS for day in range(10)], n=[1] * 10)
    await downsample(node, "1w", "sum")
    await node.retain("raw", 4)
    await node.pack()
    for days in later:
        await node.retain("raw", days)
    await node.write("raw", HOST, [NOW + 1], n=[10])

    await downsample(node, "1w", "sum")

    assert await values(node, "kept") == [{"n_sum": [7, 13]}]


@pytest.mark.medium
async def test_series_with_fields_of_their_own_keep_them(node: SeriesNode) -> None:
    written = {f"h{n}": {"all": [n, n], f"own{n // 2}": [None, str(n) if n % 2 else n]} for n in range(400)}
    series = [SeriesInput({"host": host}, parse_points([2, 1], "ms", columns)) for host, columns in written.items()]
    await node.appending().append_input(BACKGROUND, "app", "raw", series)
    await node.write("raw", {"host": "h0"}, [1], own0=["again"])
    written["h0"]["own0"] = [None, "again"]
    expected = {host: {name: column[::-1] for name, column in columns.items()} for host, columns in written.items()}

    assert {one["tags"]["host"]: one["values"] for one in await node.find("raw")} == expected
    await node.pack()
    assert {one["tags"]["host"]: one["values"] for one in await node.find("raw")} == expected


@pytest.mark.medium
async def test_aggregates_of_many_series_with_fields_of_their_own_need_names(node: SeriesNode) -> None:
    series = [SeriesInput({"host": str(n)}, parse_points([1], "ms", {f"own{n}": [n]})) for n in range(1500)]
    await node.appending().append_input(BACKGROUND, "app", "raw", series)

    error = await refused(node.find("raw", aggregates=("sum",)), ErrorCode.INVALID_BODY)

    assert "1,500 series have 1,500 different fields" in error.detail
    assert await values(node, "raw", aggregates=("sum",), fields=("own7",)) == [{"own7_sum": [7]}]


async def test_the_last_value_in_a_request_counts_whatever_fields_come_with_it(node: SeriesNode) -> None:
    sent: list[dict[str, list[Any]]] = [{"n": [1], "m": [1]}, {"n": [2]}, {"n": [3], "m": [3]}]
    await node.appending().append_input(
        BACKGROUND, "app", "raw", [SeriesInput(HOST, parse_points([1], "ms", one)) for one in sent]
    )
    assert await values(node, "raw") == [{"n": [3], "m": [3]}]


async def test_windows_longer_than_the_retention_cannot_be_kept_up_to_date(node: SeriesNode) -> None:
    await node.write("raw", HOST, [NOW - day * DAY_MS for day in range(3)], n=[1] * 3)
    await downsample(node, "1w", "sum")
    await node.retain("raw", 1)
    await node.pack()

    error = await refused(downsample(node, "1w", "sum", start=NOW * 10**6), ErrorCode.INVALID_BODY)

    assert "the window of 2024-12-30T00:00:00Z cannot be brought up to date" in error.detail
    assert await values(node, "kept") == [{"n_sum": [3]}]


@pytest.mark.medium
async def test_downsampling_says_what_the_retention_of_its_target_drops(node: SeriesNode) -> None:
    await node.write("raw", HOST, [0, NOW], n=[1, 2])
    await downsample(node, "1d", "sum", start=NOW * 10**6)
    await node.retain("kept", 5)
    await refused(downsample(node, "1d", "max"), ErrorCode.UNREADABLE_POINTS)
    assert await values(node, "kept") == [{"n_sum": [2], "n_max": [2]}]


@pytest.mark.parametrize("is_packed", [False, True])
async def test_values_of_several_types_keep_them(node: SeriesNode, is_packed: bool) -> None:
    mixed = [2**62 + 1, "n/a", True, "7", 3]
    for time, value in enumerate(mixed):
        await node.write("raw", HOST, [time], v=[value])
        if is_packed:
            await node.pack()

    assert json.dumps(await values(node, "raw")) == json.dumps([{"v": mixed}])
    assert await values(node, "raw", aggregates=("sum", "count")) == [{"v_sum": [2**62 + 4], "v_count": [5]}]
    await downsample(node, "1ms", "last")
    assert json.dumps(await values(node, "kept")) == json.dumps([{"v_last": mixed}])


async def test_an_average_of_nothing_but_texts_is_refused(node: SeriesNode) -> None:
    await node.write("raw", HOST, [1], word=["a"])
    error = await refused(node.find("raw", aggregates=("avg",)), ErrorCode.INVALID_BODY)
    assert "avg needs numbers" in error.detail


@pytest.mark.parametrize("wrong", [{"aggregates": ("mean",)}, {"every": "1h", "zone": "Mars"}, {"zone": "Mars"}])
async def test_a_wrong_option_is_refused_where_no_points_are(node: SeriesNode, wrong: dict[str, Any]) -> None:
    await node.write("raw", HOST, [1], n=[1])
    await refused(node.find("raw", start=5, **{"aggregates": ("sum",)} | wrong), ErrorCode.INVALID_BODY)


@pytest.mark.parametrize("fields", [(), ("state",)])
async def test_a_value_is_carried_over_years_of_other_points(
    node: SeriesNode, fields: tuple[str, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(range_extension, "_STEP_BYTES", 300)  # steps that meet several days are taken again
    await node.write("raw", HOST, [-DAY_MS, 0], state=["off", "on"])
    await node.write("raw", HOST, [day * DAY_MS for day in range(1000, 1020)], n=[1] * 20)

    (found,) = await values(
        node, "raw", start=NOW, end=NOW + 2, every="1ms", aggregates=("last",), fill="previous", fields=fields
    )

    assert found["state_last"] == ["on", "on"]
