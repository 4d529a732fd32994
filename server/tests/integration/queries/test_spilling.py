"""Queries that outgrow a real worker's memory limit: their results, the disk limit, and what a kill leaves."""

from __future__ import annotations

import os
import signal
from pathlib import Path
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking, metric, wait_until_gone
from server.tests.process import Fleet
from tools.waiting import wait_for

_TIGHT = {"memory_limit": 12 << 20}
_ROWS = 30_000
_TEXTS = f"FOR i IN 1..{_ROWS} LET text = CONCAT(REPEAT('x', 600), i * 7919 % 20011)"
_ENDS = [str(i * 7919 % 20011) for i in range(1, _ROWS + 1)]
_SORT = f"{_TEXTS} SORT text RETURN i"


@pytest.fixture(scope="module")
def shop(fleet: Fleet) -> Asking:
    """A reused worker may have free memory from earlier queries, which its limit does not count."""
    return Asking(fleet.start(settings={"query.workers_idle_max": 0, "query.spill_bytes_max": 64 << 20}))


def fetch_all(node: Asking, query: str, **options: Any) -> tuple[list[Any], dict[str, Any]]:
    answer = node.ask(query, batch_size=100_000, options=_TIGHT | options).json()
    rows = answer["results"]
    while "cursor" in answer:
        answer = node.next(answer["cursor"]).json()
        rows += answer["results"]
    return rows, answer["extra"]["stats"]


@pytest.mark.parametrize(
    ("query", "expected"),
    [
        (_SORT, sorted(range(1, _ROWS + 1), key=lambda i: _ENDS[i - 1])),
        (f"{_TEXTS} COLLECT t = text RETURN SUBSTRING(t, 600)", sorted(set(_ENDS))),
        (f"{_TEXTS} COLLECT AGGREGATE n = COUNT_DISTINCT(text) RETURN n", [len(set(_ENDS))]),
        (f"FOR t IN ({_TEXTS} RETURN DISTINCT text) RETURN SUBSTRING(t, 600)", list(dict.fromkeys(_ENDS))),
        ("FOR i IN 1..600001 COLLECT AGGREGATE m = MEDIAN(i * 7919 % 600001) RETURN m", [300_000]),
    ],
    ids=["sort", "collect", "count distinct", "distinct", "median"],
)
def test_a_query_larger_than_its_memory_spills(shop: Asking, query: str, expected: list[Any]) -> None:
    before = metric(shop, "themis_query_spilled_bytes_total")

    rows, stats = fetch_all(shop, query)

    assert rows == expected
    assert 0 < stats["spilled_bytes"] <= metric(shop, "themis_query_spilled_bytes_total") - before


@pytest.fixture(scope="module")
def large_disk(fleet: Fleet) -> Asking:
    return Asking(fleet.start(settings={"query.workers_idle_max": 0}))


@pytest.mark.parametrize(
    ("count", "value"),
    [
        (30_000, "CONCAT(REPEAT('a', 3000), i)"),
        (2000, "CONCAT(REPEAT('a', 50000), i)"),
        (30_030, "i > 30000 ? CONCAT(REPEAT('é', 500000), i) : TO_STRING(i)"),
    ],
    ids=["long", "very long", "long at the end"],
)
@pytest.mark.parametrize(
    "tail",
    [
        "COLLECT AGGREGATE n = COUNT_DISTINCT(s)",
        "COLLECT k = s COLLECT WITH COUNT INTO n",
        "COLLECT k = i AGGREGATE m = MAX(s) FILTER m COLLECT WITH COUNT INTO n",
        "SORT s LIMIT 100000 COLLECT WITH COUNT INTO n",
    ],
)
def test_long_values_fit_the_least_memory_for_spilling(large_disk: Asking, count: int, value: str, tail: str) -> None:
    query = f"FOR i IN 1..{count} LET s = {value} {tail} RETURN n"

    assert fetch_all(large_disk, query, memory_limit=32 << 20)[0] == [count]


def test_a_result_that_is_counted_first_spills(shop: Asking) -> None:
    answer = shop.ask(f"{_TEXTS} RETURN text", batch_size=1, options=_TIGHT | {"count": True}).json()
    shop.stop(answer["query_id"])

    assert (answer["count"], answer["results"]) == (_ROWS, ["x" * 600 + _ENDS[0]])
    assert answer["extra"]["stats"]["spilled_bytes"]


def test_a_query_that_fits_does_not_spill(shop: Asking) -> None:
    assert "spilled_bytes" not in fetch_all(shop, _SORT, memory_limit=256 << 20)[1]


def spill_files(pid: int) -> list[str]:
    links = [str(path.readlink()) for path in Path(f"/proc/{pid}/fd").iterdir()]
    return [link for link in links if link.endswith("(deleted)") and "/#" in link]


def test_spill_files_have_no_name_and_end_with_their_worker(shop: Asking) -> None:
    answer = shop.ask(_SORT, batch_size=1, options=_TIGHT).json()
    (worker,) = [pid for pid in shop.workers() if spill_files(pid)]
    assert metric(shop, "themis_query_spill_bytes") >= answer["extra"]["stats"]["spilled_bytes"] / 2

    os.kill(worker, signal.SIGKILL)
    wait_until_gone([worker])
    shop.next(answer["cursor"], expect="not_ready")

    wait_for(lambda: metric(shop, "themis_query_spill_bytes") == 0, "the reservation to end")


def test_the_disk_limit_holds_for_all_queries_together(shop: Asking) -> None:
    roomy = {"memory_limit": 32 << 20}
    others = [shop.ask(_SORT, batch_size=1, options=roomy).json() for _ in range(3)]

    problem = shop.ask(_SORT, options=roomy, expect="query_limit").json()

    assert "query.spill_bytes_max" in problem["detail"]
    assert problem["limit"] == 64 << 20
    for other in others:
        shop.stop(other["query_id"])
    assert len(fetch_all(shop, _SORT, **roomy)[0]) == _ROWS


def test_a_sort_by_an_index_streams_documents_that_would_spill(shop: Asking) -> None:
    index = {"fields": ["k"], "name": "k"}
    shop.ask("FOR i IN 1..20000 INSERT {k: i * 7919 % 2003, text: REPEAT('x', 900)} INTO wide")
    shop.client.call("createIndex", index, namespace=NAMESPACE, collection="wide", expect=202)
    query = "FOR d IN wide SORT d.k DESC RETURN d"

    def sorted_on_disk() -> list[Any]:
        rows, stats = fetch_all(shop, query, memory_limit=32 << 20, optimizer={"rules": ["-sort-by-index"]})
        return rows if "spilled_bytes" in stats else []

    # Until the insert is flushed, a worker has free memory from reading the log, which its limit does not count.
    expected = wait_for(sorted_on_disk, "a sort that spills")

    def is_ready() -> bool:
        found = shop.client.call("getIndex", namespace=NAMESPACE, collection="wide", index="k", expect=200)
        return bool(found.json()["state"] == "ready")

    wait_for(is_ready, "the index")
    rows, stats = fetch_all(shop, query, memory_limit=32 << 20)

    assert rows == expected
    assert (stats["documents_looked_up"], stats.get("spilled_bytes")) == (20_000, None)
