"""A declared vector index in a cluster: every node builds it once, whoever leads the shards."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from server.tests.cluster.harness import Cluster, until
from tools.cluster.state import NodeState

_INDEXES = "/namespaces/default/collections/places/indexes"
_INSERT = "FOR n IN @from..@to INSERT {n, at: [n, 1]} INTO places"
_NEAREST = "FOR p IN places SORT L2_DISTANCE(p.at, [@n, 1]) LIMIT 3 RETURN p.n"


def test_every_node_serves_searches_from_one_build(cluster: Cluster) -> None:
    first, *others = cluster.nodes

    def query(node: NodeState, text: str, **params: Any) -> Any:
        return cluster.ask(node, "POST", "/query/aql", json={"query": text, "params": params}).json().get("results")

    def files(node: NodeState) -> set[str]:
        return {path.name.partition(".")[0] for path in Path(node.data).glob("vectors/*")}

    of_other_tests = {node.id: files(node) for node in cluster.nodes}

    def built() -> list[set[str]]:
        return [files(node) - of_other_tests[node.id] for node in cluster.nodes]

    assert query(first, _INSERT, **{"from": 0, "to": 299}) == []
    cluster.ask(first, "POST", _INDEXES, json={"fields": ["at"], "type": "vector", "dimensions": 2}).raise_for_status()
    until(lambda: cluster.ask(first, "GET", f"{_INDEXES}/at").json()["state"] == "ready", "the build")
    before = built()
    assert list(map(len, before)) == [1, 1, 1]

    assert query(first, _INSERT, **{"from": 300, "to": 1999}) == []
    for node in cluster.nodes:
        assert query(node, _NEAREST, n=1500.2) == [1500, 1501, 1499]
    cluster.kill(first)
    for node in others:
        until(lambda node=node: query(node, _NEAREST, n=7.2) == [7, 8, 6], "a search with other leaders")
    assert built() == before
