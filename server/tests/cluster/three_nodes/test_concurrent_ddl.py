"""Changes of the catalog that do not contradict each other all succeed at the first request, on any node."""

from __future__ import annotations

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from itertools import cycle

import httpx
import pytest

from server.tests.cluster.harness import Cluster

Step = tuple[str, str, object]


def _run_at_once(cluster: Cluster, clients: list[list[Step]]) -> list[httpx.Response]:
    def run(node, steps):
        return [cluster.ask(node, method, path, json=body, timeout_s=60) for method, path, body in steps]

    with ThreadPoolExecutor(len(clients)) as pool:
        return [response for responses in pool.map(run, cycle(cluster.nodes), clients) for response in responses]


def _failures(responses: list[httpx.Response]) -> list[str]:
    return [response.text for response in responses if not response.is_success]


def _definitions(namespace: str, name: str) -> list[Step]:
    here = f"/namespaces/{namespace}"
    collection, edges = f"{here}/collections/{name}", {"collection": f"{name}_links", "from": [name], "to": [name]}
    return [
        ("POST", f"{here}/collections", {"name": name, "model": "document"}),
        ("POST", f"{collection}/indexes", {"fields": ["email"], "unique": True}),
        ("PUT", f"{collection}/schema", {"schema": {"type": "object"}}),
        ("POST", f"{collection}/truncate", None),
        ("POST", f"{here}/graphs", {"name": name, "edge_definitions": [edges], "integrity": True}),
        ("PUT", f"{here}/queries/{name}", {"query": "RETURN 1"}),
        ("POST", f"{here}/schema-changes", {"collections": [{"name": f"{name}_new", "model": "document"}]}),
    ]


def test_tenants_do_not_conflict(cluster: Cluster) -> None:
    tenants = [
        [
            ("POST", "/namespaces", {"name": name}),
            *_definitions(name, "things"),
            ("POST", "/namespaces", {"name": f"{name}_gone"}),
            ("POST", f"/namespaces/{name}_gone/collections", {"name": "things", "model": "document"}),
            ("DELETE", f"/namespaces/{name}_gone?force=true", None),
        ]
        for name in [f"tenant{number}" for number in range(12)]
    ]

    assert _failures(_run_at_once(cluster, tenants)) == []


@pytest.mark.parametrize("placement", ["hashed", "colocated"])
def test_independent_changes_in_one_namespace_do_not_conflict(cluster: Cluster, placement: str) -> None:
    shared = f"/namespaces/{placement}/collections"
    set_up = [
        ("POST", "/namespaces", {"name": placement, "placement": placement}),
        ("POST", shared, {"name": "shared", "model": "document"}),
    ]
    assert _failures(_run_at_once(cluster, [set_up])) == []
    clients = [
        [("POST", f"{shared}/shared/indexes", {"fields": [name]}), *_definitions(placement, name)]
        for name in [f"c{number}" for number in range(9)]
    ]

    assert _failures(_run_at_once(cluster, clients)) == []
    assert len(cluster.ask(cluster.nodes[0], "GET", f"{shared}/shared/indexes").json()["items"]) == 9


def test_concurrent_creations_fill_a_quota_exactly(cluster: Cluster) -> None:
    set_up = [("POST", "/namespaces", {"name": "small"}), ("PUT", "/access/quotas/small", {"collections": 5})]
    assert _failures(_run_at_once(cluster, [set_up])) == []
    clients = [[("POST", "/namespaces/small/collections", {"name": f"c{n}", "model": "document"})] for n in range(12)]

    outcomes = Counter(one.headers.get("Themis-Error", "created") for one in _run_at_once(cluster, clients))

    assert outcomes == {"created": 5, "quota_exceeded": 7}
