"""Points in a cluster: any node takes them, and answers those of all shards, also when one has died."""

from __future__ import annotations

from typing import Any

from server.tests.cluster.harness import Cluster
from tools.cluster.state import NodeState

START = 1767225600000
HOSTS = [f"h{number:02}" for number in range(40)]


def append(cluster: Cluster, node: NodeState, times: range, collection: str = "cpu") -> None:
    series = [
        {"tags": {"host": host}, "time": list(times), "values": {"n": [number + time - START for time in times]}}
        for number, host in enumerate(HOSTS)
    ]
    body = {"namespace": "app", "collection": collection, "series": series}
    answer = cluster.ask(node, "POST", "/timeseries/append", json=body)
    assert answer.json() == {"points": len(HOSTS) * len(times)}


def ask(cluster: Cluster, node: NodeState, collection: str = "cpu", **wanted: Any) -> list[dict[str, Any]]:
    body = {"namespace": "app", "collection": collection, **wanted}
    answer = cluster.ask(node, "POST", "/timeseries/query", json=body).json()
    assert "series" in answer, answer
    found: list[dict[str, Any]] = answer["series"]
    return found


def test_any_node_takes_points_and_finds_those_of_all(cluster: Cluster) -> None:
    for turn, node in enumerate(cluster.nodes):
        append(cluster, node, range(START + turn * 10, START + turn * 10 + 10))
        append(cluster, node, range(START, START + 5))  # again: nothing changes

    for node in cluster.nodes:
        found = ask(cluster, node)
        assert [one["tags"]["host"] for one in found] == HOSTS
        assert all(one["time"] == list(range(START, START + 30)) for one in found)
        (one,) = ask(cluster, node, tags={"host": "h07"}, aggregates=["sum", "count"])
        assert one["values"] == {"n_sum": [7 * 30 + sum(range(30))], "n_count": [30]}
        later = {"from": START + 10**10, "to": START + 10**10 + 2, "every": "1ms", "fill": "previous"}
        carried = ask(cluster, node, "cpu", aggregates=["last", "increase"], **later)
        assert [series["values"] for series in carried] == [
            {"n_last": [number + 29] * 2, "n_increase": [1, 1]} for number in range(len(HOSTS))
        ]


def test_points_outlive_nodes_and_go_with_their_series(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    assert cluster.ask(first, "DELETE", "/namespaces/app/collections/cpu").status_code in (200, 404)  # of other tests
    append(cluster, first, range(START, START + 10))

    cluster.kill(third)
    append(cluster, second, range(START + 10, START + 20))
    assert all(len(one["time"]) == 20 for one in ask(cluster, first))
    cluster.start(third)
    cluster.whole()
    assert len(ask(cluster, third)) == len(HOSTS)

    gone = cluster.ask(third, "DELETE", "/namespaces/app/collections/cpu/entities/host=h00")
    assert gone.status_code == 200, gone.text
    assert [one["tags"]["host"] for one in ask(cluster, second)] == HOSTS[1:]
    append(cluster, first, range(START + 90, START + 91))
    (again,) = ask(cluster, third, tags={"host": "h00"})
    assert again["time"] == [START + 90], "what was deleted with the series stays away"

    assert cluster.ask(first, "DELETE", "/namespaces/app/collections/cpu").status_code == 200
    append(cluster, second, range(START, START + 1))
    assert all(one["time"] == [START] for one in ask(cluster, third))
