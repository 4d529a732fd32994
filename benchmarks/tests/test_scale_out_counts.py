"""The peer calls and workers of the application's requests on twelve nodes with default settings.

Cold statements, moving leaders and timeouts on a slow host only add to the counts, so each must be met once.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Iterator
from functools import partial
from random import Random

import pytest
from prometheus_client.parser import text_string_to_metric_families

from benchmarks import clusters
from benchmarks.application import data
from benchmarks.application.requests import REQUESTS, Request
from benchmarks.load.orders import NAMESPACE
from benchmarks.scenarios import scale_out
from themis import ThemisClient
from tools.cluster import process
from tools.waiting import wait_for

pytestmark = [pytest.mark.full, pytest.mark.timeout(1800)]

NODES = 12
COPYSETS = NODES // 3
WORKERS = "workers"
SEARCHES = [one for one in REQUESTS if " SEARCH " in one.aql]
SHORT = [one for one in REQUESTS if one.written_before and one not in SEARCHES]
CHANCE = Random(0)
"""Shared, since the result cache would answer a repeated draw."""
_TIMEOUT_S = 120


@pytest.fixture(scope="module")
def small(tmp_path_factory: pytest.TempPathFactory) -> Iterator[clusters.Cluster]:
    folder = tmp_path_factory.mktemp("counts")
    # The rounds of restore points would count as the snapshots of requests.
    with clusters.running(folder / "nodes", NODES, history__retention_s="0") as cluster:
        with ThemisClient(cluster.endpoints, namespace=NAMESPACE, timeout=_TIMEOUT_S) as client:
            scale_out.load(client, cluster.port, folder)
        yield cluster


@pytest.fixture(scope="module")
def spread(small: clusters.Cluster) -> clusters.Cluster:
    """The same cluster after moves of ranges, and of a replica of each shard, which the placer has moved back."""
    ask(small.nodes[0], "POST", "/api/admin/shards", {"count": NODES - 1})
    ask(small.nodes[0], "POST", "/api/admin/rebalance", {"mode": "fast"})
    clusters.wait_for_shards(small, NODES)
    for position in range(NODES):
        wait_for(partial(moves_a_follower, small.nodes[0], position), "a replica to move", _TIMEOUT_S)
    wait_for(lambda: len(copysets(small.nodes[0])) == COPYSETS, "the placer to regroup the replicas", 5 * _TIMEOUT_S)
    clusters.wait_for_shards(small, NODES)
    return small


def copysets(node) -> set[frozenset[str]]:
    shards = json.loads(ask(node, "GET", "/topology"))["shards"]
    return {frozenset(replica["node_id"] for replica in shard["replicas"]) for shard in shards}


def moves_a_follower(node, position: int) -> bool:
    """False if the placer, which balances the replicas meanwhile, has moved it first."""
    shard = json.loads(ask(node, "GET", "/topology"))["shards"][position]
    voters = {one["node_id"] for one in shard["replicas"] if one["role"] == "voter"}
    path = f"/api/admin/shards/{shard['shard_id']}/replace-replica"
    status, answer = process.ask(node, "POST", path, {"source": min(voters - {shard["leader"]})}, _TIMEOUT_S)
    assert status < 300 or json.loads(answer)["code"] == "placement_refused", answer
    return status < 300


def ask(node, method: str, path: str, body: object = None) -> bytes:
    status, answer = process.ask(node, method, path, body, _TIMEOUT_S)
    assert status < 300, answer
    return answer


def totals(cluster: clusters.Cluster) -> Counter[str]:
    """Return the queries that workers have run, and the calls by method, without those of periodic work."""
    found = Counter[str]()
    for node in cluster.nodes:
        lines = ask(node, "GET", "/metrics").decode().splitlines()
        wanted = [line for line in lines if line.startswith(("themis_peer_calls_served_total", "themis_queries_total"))]
        for family in text_string_to_metric_families("\n".join(wanted)):
            for sample in family.samples:
                method = sample.labels.get("method", "")
                if sample.labels.get("end") == "ended":
                    found[WORKERS] += sample.value
                elif method.startswith(("shard.", "query.", "raft.terms")) and method != "shard.count":
                    found[method] += sample.value
    return found


def settled_totals(cluster: clusters.Cluster) -> Counter[str]:
    """Nodes copy these counters to their metrics once a second."""
    readings = []

    def is_settled() -> bool:
        readings.append(totals(cluster))
        return readings[-2:-1] == readings[-1:]

    wait_for(is_settled, "the metrics to stop changing", _TIMEOUT_S, every_s=1.5)
    return readings[-1]


def require(cluster: clusters.Cluster, work: Callable[[], int], holds: Callable[[Counter[str], int, int], bool]):
    """Repeat `work` until `holds` accepts the calls, the workers and its result."""
    seen = []

    def is_met() -> bool:
        before, result = settled_totals(cluster), work()
        calls = settled_totals(cluster) - before
        workers = calls.pop(WORKERS, 0)
        seen.append((calls, workers, result))
        return holds(*seen[-1])

    wait_for(is_met, "the counts", 5 * _TIMEOUT_S, details=lambda: str(seen))


def query_each_node(cluster: clusters.Cluster, chosen: list[Request], consistency: str = "strong") -> int:
    """Send requests to every node; return their rounds."""
    rounds = 0
    for node in cluster.nodes:
        for request in chosen:
            params, options = request.draw(scale_out.SIZES, CHANCE), {"consistency": consistency}
            body = {"namespace": NAMESPACE, "query": request.aql, "params": params, "options": options}
            rounds += json.loads(ask(node, "POST", "/query/aql", body))["extra"]["stats"]["routing"]["rounds"]
    return rounds


def test_with_small_data_a_request_of_the_mix_makes_at_most_one_call(small: clusters.Cluster) -> None:
    mix = partial(scale_out.send, small, REQUESTS * (NODES // 2), CHANCE, 1)

    require(small, mix, lambda calls, _, sent: 0 < calls.total() <= sent and not calls["shard.probe"])


@pytest.mark.parametrize("consistency", ["strong", "eventual"])
def test_after_moves_short_queries_ask_each_other_copyset_once_per_round(
    spread: clusters.Cluster, consistency: str
) -> None:
    def holds(calls: Counter[str], _: int, rounds: int) -> bool:
        return 0 < calls["shard.scatter"] <= (COPYSETS - 1) * rounds and not calls["shard.probe"]

    require(spread, partial(query_each_node, spread, SHORT, consistency), holds)


@pytest.mark.parametrize("search", SEARCHES, ids=lambda one: one.name)
def test_a_search_takes_one_worker_and_asks_each_other_copyset_once_per_round(
    spread: clusters.Cluster, search: Request
) -> None:
    def holds(calls: Counter[str], workers: int, rounds: int) -> bool:
        return workers <= NODES and 0 < calls.total() - calls["raft.terms"] <= (COPYSETS - 1) * rounds

    require(spread, partial(query_each_node, spread, [search]), holds)


def test_a_read_by_key_makes_two_calls_and_a_unique_lookup_four(spread: clusters.Cluster) -> None:
    def get() -> int:
        for node in spread.nodes:
            ask(node, "GET", f"/entity/{data.urns('users')}{scale_out.SIZES.key('users', CHANCE)}")
        return 0

    by_email = [one for one in REQUESTS if one.name == "user by email"]
    require(spread, get, lambda calls, *_: 0 < calls.total() <= 2 * NODES)
    require(spread, partial(query_each_node, spread, by_email), lambda calls, *_: 0 < calls.total() <= 4 * NODES)
