"""Every model of a colocated namespace on five nodes: the results of a hashed twin, from one shard."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from themis import ThemisClient

pytestmark = pytest.mark.slow

_PLACES = """FOR n IN 0..299 INSERT {
  _key: CONCAT("p", n), n, kind: n % 7, embedding: [n, 1], at: GEO_POINT(n / 10, 50),
  body: CONCAT(REPEAT("tea ", n % 100 == 1 ? n : 0), "and cake")} INTO places"""
_ROADS = 'FOR n IN 1..299 INSERT {_from: CONCAT("places/p", FLOOR(n / 3)), _to: CONCAT("places/p", n)} INTO roads'
_BY_PRIMARY_KEY = "FOR r IN rows FILTER r.id == 7 RETURN r.id"
_QUERIES = [
    _BY_PRIMARY_KEY,
    "FOR p IN places FILTER p.kind == 3 SORT p.n DESC LIMIT 5 RETURN p.n",
    "FOR v IN 1..2 OUTBOUND 'places/p4' roads SORT v.n RETURN v.n",
    "FOR p IN places SORT L2_DISTANCE(p.embedding, [7.2, 1]) LIMIT 3 RETURN p.n",
    "FOR p IN places SORT GEO_DISTANCE(p.at, GEO_POINT(7.02, 50)) LIMIT 3 RETURN p.n",
    "FOR p IN places SEARCH ANALYZER(p.body == 'tea', 'text_en') SORT BM25(p) DESC LIMIT 2 RETURN p.n",
    "FOR p IN POINTS(cpu, 0, null) SORT p.usage RETURN p.usage",
    "FOR p IN places FILTER p.kind == 3 && p.n < 9 UPDATE p WITH {seen: true} IN places RETURN NEW.n",
]
_ENDPOINTS = {
    "/vector/search": {"embedding": [7.2, 1], "k": 3, "collection": "places", "metric": "l2"},
    "/graph/traverse": {"start": "places/p4", "max_depth": 2, "edge_type": "roads"},
}


def _fill(cluster: Cluster, namespace: str, placement: str) -> None:
    with ThemisClient([cluster.nodes[0].endpoint], namespace=namespace) as db:
        db.create_namespace(namespace, placement=placement)
        db.query(_PLACES)
        db.put("graph", "roads", "loop", {"_from": "places/p0", "_to": "places/p0"})
        db.query(_ROADS)
        db.put("relational", "rows", "0", {"id": 0})
        schema = {"properties": {"id": {"type": "integer"}}, "required": ["id"]}
        db.set_schema("rows", schema, primary_key=["id"], primary_key_index=False)  # it would hide a missed key lookup
        db.query("FOR id IN 1..200 INSERT {id} INTO rows")
        db.append_points(
            "cpu", {"time": ["2026-01-01T00:00:00Z"] * 3, "host": list("abc"), "usage": [1, 2, 3]}, tags=["host"]
        )
        db.create_index("places", ["kind", "n"], wait=True)
        db.create_index("roads", ["_from"], wait=True)
        db.create_index("places", ["at"], type="geo", wait=True)
        if placement == "colocated":
            db.create_index("places", ["embedding"], type="vector", dimensions=2, wait=True)


def test_a_tenant_needs_only_the_nodes_of_its_shard(cluster: Cluster) -> None:
    _fill(cluster, "acme", "colocated")
    _fill(cluster, "twin", "hashed")
    shard_id = cluster.ask(cluster.nodes[0], "GET", "/namespaces/acme").json()["shard"]
    (shard,) = [one for one in cluster.topology()["shards"] if one["shard_id"] == shard_id]
    holders = [cluster.node(replica["node_id"]) for replica in shard["replicas"]]
    others = [node for node in cluster.nodes if node not in holders]
    assert [node.id for node in cluster.nodes if any(Path(node.data).glob("vectors/*"))] == sorted(
        node.id for node in holders
    )

    def post(node, path, namespace="acme", **body):
        answer = cluster.ask(node, "POST", path, json={"namespace": namespace, **body})
        assert answer.status_code == 200, answer.text
        assert ("Themis-Placement" in answer.headers) == (namespace == "acme")
        return answer.json()

    def keys(node, path, namespace):
        found = post(node, path, namespace, **_ENDPOINTS[path])
        return sorted(urn[-36:] for urn in found.get("nodes") or [one["urn"] for one in found["results"]])

    expected = {text: post(others[0], "/query/aql", "twin", query=text)["results"] for text in _QUERIES}
    expected |= {path: keys(others[0], path, "twin") for path in _ENDPOINTS}
    assert all(expected.values())

    def check(node, **routing):
        # Each node finds out for itself that the primary key has been validated.
        lookup = partial(post, node, "/query/aql", query=_BY_PRIMARY_KEY, options={"cache": False})
        until(lambda: not lookup()["extra"]["stats"]["documents_scanned"], "a key lookup")
        for text in _QUERIES:
            for profile in (True, False, False):  # a profile always takes a worker
                found = post(node, "/query/aql", query=text, options={"profile": profile, "cache": False})
                stats = found["extra"]["stats"]
                assert found["results"] == expected[text], text
                assert stats["routing"].items() >= {"strategy": "namespace_local", "shards": 1, **routing}.items(), text
                assert stats["documents_scanned"] < 100, text
        for path in _ENDPOINTS:
            assert keys(node, path, "acme") == expected[path]

    check(others[0], nodes=1, rounds=1)
    for node in others:
        cluster.kill(node)
    for node in holders[:2]:
        check(node)  # leaders may be moving
