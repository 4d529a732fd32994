"""Six real nodes keep their shards in two copysets, whose followers serve strong scatter-gather reads."""

from __future__ import annotations

from collections.abc import Iterator

import pytest

from robustness.checkers import linearizability
from robustness.workloads.queries import Workload
from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient
from tools.matrices import is_sampled, seeds

pytestmark = pytest.mark.slow

NODES = 6
QUERIES = 25 if is_sampled() else 100
READS = {
    "lookup": "FOR d IN people FILTER d.team == 1 RETURN d.n",
    "search": "FOR d IN people SEARCH ANALYZER(d.text == 'team1', 'text_en') SORT BM25(d) DESC LIMIT 30 RETURN d.n",
}


def copysets(cluster: Cluster) -> set[frozenset[str]]:
    shards = cluster.ask(cluster.nodes[0], "GET", "/topology").json()["shards"]
    return {frozenset(replica["node_id"] for replica in shard["replicas"]) for shard in shards}


def asks_one_other_node(cluster: Cluster, query: str) -> bool:
    body = {"query": query, "options": {"cache": False}}
    answers = [cluster.ask(node, "POST", "/query/aql", json=body).json() for node in cluster.nodes]
    assert [sorted(answer["results"]) for answer in answers] == [list(range(1, 60, 3))] * NODES
    return {answer["extra"]["stats"]["routing"]["nodes"] for answer in answers} == {2}


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    with Cluster.formed(tmp_path_factory.mktemp("copysets"), nodes=NODES, shards=NODES) as formed:
        until(lambda: len(copysets(formed)) == 2, "two copysets")
        formed.balanced()
        with ThemisClient([node.endpoint for node in formed.nodes], timeout=120) as client:
            client.query("FOR n IN 0..59 INSERT {n, team: n % 3, text: CONCAT('team', n % 3)} INTO people")
            client.create_index("people", ["team"], wait=True)
        yield formed


@pytest.mark.parametrize("name", READS)
def test_a_strong_read_asks_one_node_of_the_other_copyset(cluster: Cluster, name: str) -> None:
    until(lambda: asks_one_other_node(cluster, READS[name]), "reads on two nodes")


@pytest.mark.parametrize("seed", seeds(1))
def test_histories_are_linearizable_also_while_a_node_dies(cluster: Cluster, seed: int) -> None:
    endpoints, victim = [node.endpoint for node in cluster.nodes], cluster.nodes[seed % NODES]
    with ThemisClient(endpoints, namespace=f"seed{seed}", timeout=120) as client:
        client.query("INSERT {_key: 'a', name: 'a'} INTO lasting")
        client.create_index("lasting", ["name"], wait=True)
    workload = Workload(endpoints, f"seed{seed}", seed, keyed=True, read_share=0.7)

    def kill() -> None:
        until(lambda: len(workload.operations) > 4 * QUERIES, "half of the operations")
        cluster.kill(victim)
        cluster.start(victim)

    workload.run(8, QUERIES, kill)

    cluster.whole()
    verdict = linearizability.check(workload.operations)
    assert (verdict.result, verdict.problems, workload.errors) == ("pass", (), [])
