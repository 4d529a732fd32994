"""Concurrent AQL writes on real nodes, judged by the linearizability checker; idempotency keys and locks."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import httpx
import pytest

from robustness.checkers import linearizability
from robustness.workloads.queries import Workload
from server.tests.cluster.harness import Cluster, until
from server.tests.process import Fleet
from tools import previous
from tools.matrices import is_sampled, seeds

SEEDS = seeds(1 if is_sampled() else 4)
CLIENTS = 8
QUERIES = 12 if is_sampled() else 100


@pytest.fixture(scope="module")
def fleet(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Fleet]:
    with Fleet(tmp_path_factory.mktemp("histories")) as started:
        yield started


@pytest.fixture(scope="module", params=["one node", "three nodes"])
def endpoints(request: pytest.FixtureRequest, fleet: Fleet, cluster: Cluster) -> list[str]:
    return [fleet.start().endpoint] if request.param == "one node" else [node.endpoint for node in cluster.nodes]


def ask(endpoint: str, query: str, key: str | None = None, **request: Any) -> httpx.Response:
    headers = {} if key is None else {"Idempotency-Key": key}
    return httpx.post(f"{endpoint}/query/aql", json={"query": query, **request}, headers=headers, timeout=60)


def together(endpoints: list[str], query: str, times: int, key: str | None = None) -> list[Any]:
    """Send a query from twenty clients, and return the rows of all answers."""
    with ThreadPoolExecutor(20) as pool, httpx.Client(timeout=240) as http:
        headers = {} if key is None else {"Idempotency-Key": key}
        body = {"query": query, "options": {"max_runtime_ms": 180_000}}  # the last one waits for all the others
        urls = [f"{endpoints[number % len(endpoints)]}/query/aql" for number in range(times)]
        answers = list(pool.map(lambda url: http.post(url, json=body, headers=headers), urls))
    assert [answer.text for answer in answers if answer.status_code != 200] == []
    return [row for answer in answers for row in answer.json()["results"]]


@pytest.mark.parametrize("seed", SEEDS)
def test_histories_of_writes_are_linearizable(endpoints: list[str], seed: int) -> None:
    workload = Workload(endpoints, f"seed{seed}", seed)
    workload.run(CLIENTS, QUERIES)
    verdict = linearizability.check(workload.operations)
    assert (verdict.result, verdict.problems, workload.errors) == ("pass", (), [])


@pytest.mark.full
def test_the_checker_finds_the_lost_updates_of_release_0_3(fleet: Fleet) -> None:
    before = previous.prepare("0.3")
    workload = Workload([fleet.start(name="before", program=before.program).endpoint], "before", 0)
    workload.run(CLIENTS, 12)
    verdict = linearizability.check(workload.operations)
    assert verdict.result == "fail"


def test_a_stock_is_sold_exactly_once(endpoints: list[str]) -> None:
    ask(endpoints[0], "INSERT {_key: 'tea', n: 25} INTO stock")
    sale = "FOR s IN stock FILTER s.n >= 1 UPDATE s WITH {n: s.n - 1} IN stock INSERT {} INTO sales RETURN s.n"
    assert sorted(together(endpoints, sale, 40)) == list(range(1, 26))
    assert together(endpoints, "RETURN [DOCUMENT('stock/tea').n, LENGTH(sales)]", 1) == [[0, 25]]


def test_exclusive_upserts_insert_once(endpoints: list[str]) -> None:
    upsert = "UPSERT {w: 1} INSERT {w: 1, n: 1} UPDATE {n: OLD.n + 1} IN words OPTIONS {exclusive: true} RETURN NEW.n"
    assert sorted(together(endpoints, upsert, 12)) == list(range(1, 13))


def test_requests_with_one_key_write_once_and_get_one_answer(endpoints: list[str]) -> None:
    pay = "FOR i IN 1..5 INSERT {i, r: RAND()} INTO payments RETURN NEW._key"
    keys = together(endpoints, pay, 6, "pay-1")
    assert keys == keys[:5] * 6
    assert sorted(together(endpoints, "FOR p IN payments RETURN p._key", 1)) == sorted(keys[:5])

    again = ask(endpoints[-1], pay, "pay-1", batch_size=2)
    assert (again.headers["Idempotency-Replayed"], again.json()["results"]) == ("true", keys[:2])
    assert again.headers["Themis-Session"]
    following = httpx.post(f"{endpoints[0]}/query/cursor/{again.json()['cursor']}", json={})
    assert following.json()["results"] == keys[2:4]
    for other in ("INSERT {} INTO payments", "RETURN 1"):
        assert ask(endpoints[-1], other, "pay-1").json()["code"] == "idempotency_key_reused"


def test_a_key_outlasts_a_crash_between_the_parts_of_a_query(fleet: Fleet) -> None:
    node = fleet.start()
    order = "INSERT {} INTO orders LET wait = SLEEP(@s) INSERT {of: MD5(NEW._rev)} INTO mails RETURN NEW._key"
    batches = {"in_batches": True}
    first = ask(node.endpoint, order, "ended", params={"s": 0}, options=batches).json()["results"]
    with ThreadPoolExecutor() as pool:
        broken = pool.submit(ask, node.endpoint, order, "broken", params={"s": 1.5}, options=batches)
        until(lambda: ask(node.endpoint, "RETURN LENGTH(orders)").json()["results"] == [2], "the first write")
        node.kill()
        broken.exception()
    node.start()

    assert ask(node.endpoint, order, "ended", params={"s": 0}, options=batches).json()["results"] == first
    retry = ask(node.endpoint, order, "broken", params={"s": 1.5}, options=batches | {"max_runtime_ms": 2000})
    assert retry.json()["code"] == "outcome_unknown"
    assert ask(node.endpoint, "RETURN [LENGTH(orders), LENGTH(mails)]").json()["results"] == [[2, 1]]


@pytest.mark.parametrize("seed", SEEDS)
def test_queries_with_keys_write_once_while_a_node_dies(cluster: Cluster, seed: int) -> None:
    workload = Workload([node.endpoint for node in cluster.nodes], f"keyed{seed}", seed, keyed=True)
    victim = cluster.nodes[seed % 3]

    def kill() -> None:
        begun = len(workload.operations)
        until(lambda: len(workload.operations) > begun + QUERIES, "some writes")
        cluster.kill(victim)
        cluster.start(victim)

    workload.run(CLIENTS, QUERIES, kill)
    cluster.whole()
    verdict = linearizability.check(workload.operations)
    assert (verdict.result, verdict.problems, workload.errors) == ("pass", (), [])
