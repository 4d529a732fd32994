"""Detached queries through other nodes, and after the loss of their own."""

from __future__ import annotations

import pytest

from server.tests.cluster.harness import Cluster, client
from tools.cluster import process
from tools.waiting import wait_for


@pytest.mark.slow
def test_any_node_tells_what_became_of_a_detached_query(cluster: Cluster) -> None:
    first, _, third = cluster.nodes
    with client(third) as owner, client(first) as other:
        texts = "FOR i IN 1..3 INSERT {} INTO notes RETURN i", *["FOR i IN 1..900 FILTER SLEEP(1) RETURN i"] * 2
        done, stopped, lost = [owner.post("/query/detached", json={"query": one}).json()["query_id"] for one in texts]

        def reaches(query_id: str, state: str) -> None:
            wait_for(lambda: other.get(f"/query/detached/{query_id}").json().get("state") == state, state, 60)

        reaches(done, "succeeded")
        assert other.get(f"/query/detached/{done}/rows?limit=2").json() == {"items": [1, 2], "cursor": "2"}
        assert other.delete(f"/query/running/{stopped}").json()["stopped"]
        reaches(stopped, "stopped")
        cluster.kill(third)
        reaches(lost, "unreachable")
        process.spawn(third)
        reaches(lost, "lost")
        reaches(done, "succeeded")
        assert other.get(f"/query/detached/{done}/rows").json()["code"] == "query_rows_unavailable"
