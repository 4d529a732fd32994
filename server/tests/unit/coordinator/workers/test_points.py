"""`POINTS` between a worker and its node: a loop takes pages as it needs them."""

from __future__ import annotations

import math
from collections.abc import AsyncIterator
from typing import Any

import pytest

from server.tests.unit.coordinator.database import Database, is_commit
from server.tests.unit.query.helpers import QueryOutput
from server.tests.unit.series_node import DAY_MS, SeriesNode
from themis_server.gateway.series import cursor, executor, field_names, source
from themis_server.query.errors import QueryError
from themis_server.timeseries import reading
from themis_server.worker.protocol.channel import RequestError
from themis_server.worker.protocol.messages import ReadPoints, ReadPointsBatch, Request

pytestmark = pytest.mark.medium

TIMES = list(range(0, 10 * DAY_MS, DAY_MS // 2))


@pytest.fixture
async def node(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SeriesNode]:
    monkeypatch.setattr(cursor, "PAGE_BYTES", 1000)
    monkeypatch.setattr(reading, "CHUNK_BYTES", 1)
    async with SeriesNode() as started:
        for host in "abc":
            await started.write("cpu", {"host": host}, TIMES, n=list(range(20)))
        yield started


async def run(node: SeriesNode, text: str) -> tuple[list[object], list[ReadPoints]]:
    requests = []

    async def note(request: Request) -> None:
        if isinstance(request, ReadPoints):
            requests.append(request)

    return (await Database(node).query(text, on_request=note)).rows, requests


async def test_a_loop_and_an_array_have_the_rows_of_all_pages(node: SeriesNode) -> None:
    await node.write("cpu", {"host": "a"}, [0], note=["first"])
    expected = [{"host": host, "n": n, "time": time} for host in "abc" for n, time in enumerate(TIMES)]
    for row in expected[:20]:
        row["note"] = None if row["time"] else "first"

    rows, requests = await run(node, "FOR p IN POINTS(cpu) RETURN p")

    assert rows == expected
    assert len(requests) > 3
    assert (await run(node, "RETURN POINTS(cpu)"))[0] == [expected]


async def test_whole_rows_have_the_names_of_later_pages(node: SeriesNode) -> None:
    await node.write("cpu", {"host": "c"}, TIMES[-1:], host=[1], late=[2])
    (expected,) = (await run(node, "RETURN POINTS(cpu)"))[0]
    assert expected[40] == {"host_1": "c", "host": None, "late": None, "n": 0, "time": 0}

    assert (await run(node, "FOR p IN POINTS(cpu) RETURN p"))[0] == expected
    assert (await run(node, "RETURN (FOR p IN POINTS(cpu) SORT p.host_1, p.time LIMIT 99 RETURN p)"))[0] == [expected]
    assert (await run(node, "FOR p IN POINTS(cpu) RETURN p.host_1"))[0] == [row["host_1"] for row in expected]
    for limit in (1, 41):
        assert (await run(node, f"FOR p IN POINTS(cpu) LIMIT {limit} RETURN p"))[0] == expected[:limit]


@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize(
    "arguments",
    [
        "",
        f", 0, {TIMES[-1]}",
        ", null, null, {host: ['a', 'b']}",
        ", null, null, null, {fields: ['n', 'late']}",
        ", null, null, null, {fields: ['n', 'host']}",
        ", null, null, null, {every: '1h', aggregates: ['sum']}",
    ],
)
async def test_the_first_row_has_the_shape_that_it_has_in_the_array(
    node: SeriesNode, arguments: str, is_packed: bool
) -> None:
    await node.write("cpu", {"host": "a"}, [TIMES[-1] + DAY_MS], late=["x"])
    await node.write("cpu", {"host": "c", "z_sum": ""}, [TIMES[-1] + DAY_MS], host=[1], host_1=[2], time=[3], z=[4])
    if is_packed:
        await node.pack()
    (expected,) = (await run(node, f"RETURN POINTS(cpu{arguments})"))[0]

    rows, requests = await run(node, f"FOR p IN POINTS(cpu{arguments}) LIMIT 1 RETURN p")

    assert (rows, len(requests)) == (expected[:1], 1)
    assert (await run(node, f"FOR p IN POINTS(cpu{arguments}) RETURN p"))[0] == expected


@pytest.mark.parametrize(
    "condition",
    [
        "p.n > 17",
        "2 >= p.n AND p.host_1 != 'b'",
        "p.n == 9007199254740993",
        "p.n < 0 FILTER p.x < 1.5",
        "p.x <= 1",
        "p.x > 'a'",
        "p.time > 1 AND p.n < 2",
    ],
)
async def test_a_filter_finds_in_a_loop_what_it_finds_in_the_array(node: SeriesNode, condition: str) -> None:
    await node.write("cpu", {"host": "d"}, [1, 2, 3, 4], n=[5, 2**53 + 1, None, -1], x=[1.0, None, math.inf, 1.0])
    await node.write("cpu", {"host": "e"}, [1, 2], n=["text", "more"], x=["b", None])
    await node.write("cpu", {"host": "f"}, [1], n=[5], host=[1])
    (expected,) = (await run(node, f"RETURN POINTS(cpu)[* FILTER {_in_array(condition)}]"))[0]

    assert (await run(node, f"FOR p IN POINTS(cpu) FILTER {condition} RETURN p"))[0] == expected != []


def _in_array(condition: str) -> str:
    return condition.replace("p.", "CURRENT.").replace("FILTER", "AND")


async def test_a_filter_on_numbers_keeps_other_points_from_the_worker(node: SeriesNode) -> None:
    rows, requests = await run(node, "FOR p IN POINTS(cpu) FILTER p.n > 18 RETURN p.n")
    assert rows == [19] * 3
    assert len(requests) < len((await run(node, "FOR p IN POINTS(cpu) FILTER p.n + 0 > 18 RETURN p.n"))[1]) / 2


async def test_a_limit_looks_ahead_only_as_far_as_an_array_could_reach(
    node: SeriesNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(field_names, "_ROW_BYTES_MIN", 1 << 60)
    monkeypatch.setattr(source, "FIRST_PAGE_BYTES", 1)
    await node.write("cpu", {"host": "c"}, TIMES[-1:], host=[1])

    assert len((await run(node, "FOR p IN POINTS(cpu) RETURN p.host_1"))[0]) == 60
    with pytest.raises(QueryError, match="later points rename the tag 'host'"):
        await run(node, "FOR p IN POINTS(cpu) LIMIT 60 RETURN p.host_1")


@pytest.mark.parametrize(
    "text",
    [
        "FOR p IN POINTS(cpu) FILTER p.n > 0 LIMIT 1 RETURN p.n",
        "LET found = (FOR p IN POINTS(cpu) LIMIT 1, 1 RETURN p.n) RETURN found[0]",
        "FOR n IN UNION((FOR p IN POINTS(cpu) LIMIT 1, 1 RETURN p.n), []) RETURN n",
    ],
)
async def test_a_limit_takes_one_page(node: SeriesNode, text: str) -> None:
    rows, requests = await run(node, text)
    assert (rows, len(requests)) == ([1], 1)


async def test_nested_loops_have_their_own_cursors_and_release_them(node: SeriesNode) -> None:
    inner = "FIRST(FOR q IN POINTS(cpu, p.time) LIMIT 1 RETURN q.n)"

    rows, requests = await run(node, f"FOR p IN POINTS(cpu, null, null, {{host: 'a'}}) LIMIT 6 RETURN [p.n, {inner}]")

    assert rows == [[n, n] for n in range(6)]
    opened = [request.number for request in requests if request.cursor == request.number]
    assert [number for request in requests for number in request.abandoned] == opened[1:-1]


@pytest.mark.parametrize(("host", "limit", "evaluations"), [("a", 1, 2), ("c", 1, 1), ("c", 100, 2)])
async def test_an_atomic_statement_validates_the_pages_that_it_took(
    node: SeriesNode, host: str, limit: int, evaluations: int
) -> None:
    commits = []

    async def interfere(request: Request) -> None:
        if is_commit(request):
            commits.append(request)
            await node.write("cpu", {"host": host}, [0], n=[1000])

    text = f"INSERT {{sum: SUM(FOR p IN POINTS(cpu) LIMIT {limit} RETURN p.n)}} INTO totals RETURN NEW.sum"
    await Database(node).collection("totals")

    (total,) = (await Database(node).query(text, on_request=interfere, validates_reads=True)).rows

    assert (len(commits), total >= 1000) == (evaluations, evaluations == 2)


async def join(node: SeriesNode, text: str, params: dict[str, Any]) -> tuple[QueryOutput, list[type]]:
    requests = []

    async def note(request: Request) -> None:
        if isinstance(request, ReadPoints | ReadPointsBatch):
            requests.append(type(request))

    return await Database(node).query(text, params, on_request=note), requests


@pytest.mark.parametrize(
    "loop",
    [
        "FOR p IN POINTS(cpu, null, null, tags) RETURN p",
        "FOR p IN POINTS(cpu, null, null, tags) FILTER p.n > 1 RETURN p",
        "FOR p IN POINTS(cpu, null, null, tags, {fields: ['x']}) RETURN p",
        "FOR p IN POINTS(cpu, LENGTH(tags.host), null, tags) RETURN p",
        "FOR p IN POINTS(cpu, null, null, tags, {aggregates: ['last']}) RETURN p",
        "FOR p IN POINTS(cpu, null, null, tags, {every: '1d', aggregates: ['sum', 'p50'], by: []}) RETURN p",
        "RETURN [tags, POINTS(cpu, null, null, tags)]",
    ],
)
async def test_a_join_has_the_rows_of_its_single_calls_from_one_request(loop: str) -> None:
    wanted = [("b", "x"), (["c", "a"], ["y", "x"]), ("nobody", "x"), ("b", "x"), ([], "x"), ("a", "y"), ("c", "y")]
    filters = [{"host": host, "dc": dc} for host, dc in wanted]
    async with SeriesNode() as node:
        await node.write("cpu", {"host": "a", "dc": "x"}, [0, 1, DAY_MS], n=[1, 2, 3])
        await node.write("cpu", {"host": "b", "dc": "x"}, [1, 2], n=[4.5, 0.5], x=[1, None])
        await node.pack()
        await node.write("cpu", {"host": "b", "dc": "y"}, [5], n=[6])
        await node.write("cpu", {"host": "c", "dc": "y"}, [3], dc=[7])
        single = [(await join(node, f"LET tags = @tags {loop}", {"tags": tags}))[0].rows for tags in filters]

        found, requests = await join(node, f"FOR tags IN @all {loop}", {"all": filters})

    assert found.rows == [row for rows in single for row in rows] != []
    assert requests == [ReadPointsBatch]


@pytest.mark.parametrize("last", [{"host": 5}, {"dc": "x"}, {"host": ["a", "b", "c"]}])
async def test_a_join_makes_single_calls_for_what_a_batch_cannot_answer(node: SeriesNode, last: dict) -> None:
    for host in "de":
        await node.write("cpu", {"host": host}, [0], n=[-1])
    filters = [{"host": "d"}, {"host": "e"}, last, {"host": "d"}]
    text = "FOR tags IN @all RETURN POINTS(cpu, null, null, tags)"
    single = [(await join(node, text, {"all": [tags]}))[0] for tags in filters]

    found, requests = await join(node, text, {"all": filters})

    assert found.rows == [one.rows[0] for one in single]
    assert found.warnings == single[2].warnings
    assert (requests[0], requests[-1]) == (ReadPointsBatch, ReadPoints)


async def test_a_call_beyond_a_limit_does_not_fail_a_join(node: SeriesNode) -> None:
    options = "{aggregates: [n == 70 ? 'unknown' : 'count']}"
    text = f"FOR n IN 0..99 FOR p IN POINTS(cpu, 0, 1, {{host: 'a'}}, {options}) LIMIT @count RETURN p.n_count"

    found, requests = await join(node, text, {"count": 70})

    assert (found.rows, requests[-1]) == ([1] * 70, ReadPointsBatch)
    with pytest.raises(RequestError):
        await join(node, text, {"count": 71})


async def test_a_join_of_long_series_gives_up_batches(node: SeriesNode, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(executor, "_BATCH_BYTES", 1)
    text = "FOR n IN 1..40 FOR p IN POINTS(cpu, 0, 1, {host: n % 2 ? 'a' : 'b'}) RETURN p.host"

    found, requests = await join(node, text, {})

    assert found.rows == ["a", "b"] * 20
    assert requests.count(ReadPointsBatch) == 3
