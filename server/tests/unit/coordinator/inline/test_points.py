"""Short reads of `POINTS` need neither a worker nor a thread, and long ones never run on the event loop."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest

from server.tests.unit.coordinator.database import Database
from server.tests.unit.coordinator.inline.test_executor import _Node
from server.tests.unit.series_node import DAY_MS, SeriesNode, record_decoded
from themis_server.coordinator.inline.points import READS_MAX

pytestmark = pytest.mark.medium

JOIN = "FOR n IN 1..20 FOR p IN POINTS(cpu, null, null, {host: CONCAT('h', n)}) RETURN p"


@pytest.fixture
async def server() -> AsyncIterator[SeriesNode]:
    async with SeriesNode() as started:
        for host in range(1, 21):
            await started.write("cpu", {"host": f"h{host}"}, [0, 1000, 2000], n=[host, 2, 3])
        await started.pack()
        yield started


@pytest.mark.parametrize(
    "text",
    [
        "FOR p IN POINTS(cpu, 1000, null, {host: 'h3'}) RETURN p",
        "RETURN POINTS(cpu, null, 'now-1h', {host: ['h3', 'h4']})",
        "FOR p IN POINTS(cpu) FILTER p.n > 18 RETURN p.host",
        "FOR p IN POINTS(cpu) LIMIT 2 RETURN p",
        "FOR p IN POINTS(cpu, null, null, null, {aggregates: ['last']}) RETURN p",
        "FOR p IN POINTS(cpu, 0, 5000, {host: 'h1'}, {every: '1s', aggregates: ['avg'], fill: 'previous'}) RETURN p",
        JOIN,
    ],
)
async def test_a_short_read_needs_no_worker_and_no_thread(server: SeriesNode, text: str, monkeypatch) -> None:
    expected = (await Database(server).query(text)).rows
    monkeypatch.delattr(asyncio, "to_thread")

    assert await _Node(server).run(text, {}) == expected != []


async def test_a_join_reads_points_once(server: SeriesNode) -> None:
    reads, read = [], server.shards.points

    async def counting(*arguments: Any) -> Any:
        reads.append(arguments)
        return await read(*arguments)

    server.shards.points = counting

    assert len(await _Node(server).run(JOIN, {})) == 60
    assert len(reads) == 1


@pytest.mark.parametrize(
    ("values", "options"),
    [
        ({"n": [1] * 200_000}, "null"),
        ({"text": ["x" * 100_000] * 100}, "null"),
        ({f"n{number}": [1] for number in range(200)}, "{aggregates: ['p50']}"),
        ({"n": [1]}, "{every: '1ms', aggregates: ['avg'], fill: 'null'}"),
    ],
)
async def test_what_is_small_only_as_stored_is_not_decoded(
    server: SeriesNode, values: dict, options: str, monkeypatch
) -> None:
    for start in range(0, count := len(next(iter(values.values()))), step := max(count // 20, 1)):
        part = {name: column[start : start + step] for name, column in values.items()}
        await server.write("large", {}, list(range(start, start + step)), **part)
    await server.pack()
    decoded = record_decoded(monkeypatch)

    text = f"FOR p IN POINTS(large, 0, 500000, null, {options}) LIMIT 1 RETURN p.time"
    assert await _Node(server).exceeds_budget(text, {})
    assert decoded == []


async def test_a_worker_takes_over_after_a_page_or_a_few_reads(server: SeriesNode) -> None:
    node = _Node(server)
    await server.write("long", {}, list(range(0, DAY_MS, DAY_MS // 2000)), n=list(range(2000)))
    assert await node.run("FOR p IN POINTS(long) LIMIT 1, 1 RETURN p.n", {}) == [1]
    assert await node.run("FOR p IN POINTS(long) LIMIT 1999, 1 RETURN p.n", {}) is None

    text = "FOR n IN 1..@count RETURN FIRST(FOR p IN POINTS(cpu, null, null, {host: CONCAT('h', n)}) RETURN p.n)"
    assert await node.run(text, {"count": READS_MAX}) == list(range(1, READS_MAX + 1))
    assert await node.run(text, {"count": READS_MAX + 1}) is None


@pytest.mark.parametrize("option", ["validates_reads", "needs_one_state"])
async def test_an_atomic_statement_reads_points_in_a_worker(server: SeriesNode, option: str) -> None:
    assert await _Node(server).run("FOR p IN POINTS(cpu) LIMIT 1 RETURN p", {}, **{option: True}) is None


async def test_an_array_of_points_that_repeat_large_tags_is_not_encoded(server: SeriesNode) -> None:
    await server.write("wide", {f"t{number}": "x" * 200 for number in range(20)}, list(range(500)), n=[1] * 500)
    assert await _Node(server).run("RETURN LENGTH(TO_STRING(POINTS(wide)))", {}) is None
