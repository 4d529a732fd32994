"""Queries in a cluster: any node runs them, and finds those of the others."""

from __future__ import annotations

import base64
import threading
from pathlib import Path
from typing import Any

import httpx

from server.tests.cluster.harness import Cluster, until, urn
from tools.cluster.state import NodeState

ENDLESS = "FOR i IN 1..1000000000 FILTER i < 0 RETURN i"


def ask(cluster: Cluster, node: NodeState, query: str, **request: Any) -> httpx.Response:
    return cluster.ask(node, "POST", "/query/aql", json={"namespace": "app", "query": query, **request})


def fill(cluster: Cluster, collection: str, count: int) -> None:
    cluster.put_all(cluster.nodes[0], {urn(number, collection): {"n": number} for number in range(count)})


def test_every_node_sees_all_shards_whoever_leads_them(cluster: Cluster) -> None:
    fill(cluster, "counted", 1000)
    query = (
        "FOR c IN counted FILTER c.n >= 10 COLLECT odd = c.n % 2 AGGREGATE n = COUNT(), s = SUM(c.n) RETURN [odd, n, s]"
    )
    for node in cluster.nodes:
        for level in ("strong", "bounded"):
            options = {"consistency": level, "max_lag_ms": 10_000}
            answer = ask(cluster, node, query, options=options).json()
            assert answer["results"] == [[0, 495, 249_480], [1, 495, 249_975]], (node.id, level)


def test_an_import_is_reached_through_any_node_and_comes_back_as_an_export(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    content = b"n\n" + b"".join(b"%d\n" % number for number in range(6000))
    made = cluster.ask(first, "POST", "/imports", json={"file_name": "n.csv", "size": len(content)}).json()
    at = f"/imports/{made['import_id']}"
    part = {"part": 0, "data": base64.b64encode(content).decode()}
    assert cluster.ask(second, "POST", f"{at}/parts", json=part).json()["state"] == "received"
    start = {"namespace": "app", "collection": "imported", "options": {"types": {"n": "number"}}}
    assert cluster.ask(third, "POST", f"{at}/start", json=start).status_code == 202

    until(lambda: cluster.ask(second, "GET", f"{at}?max_wait_ms=1000").json()["state"] != "loading", "the import's end")

    assert cluster.ask(third, "DELETE", at).json()["progress"]["written"] == 6000
    assert cluster.ask(second, "GET", at).json()["code"] == "import_not_found"
    asked = {"namespace": "app", "query": "FOR i IN imported RETURN i.n", "format": "json"}
    path = cluster.ask(second, "POST", "/query/exports", json=asked).json()["path"]
    assert sorted(cluster.ask(second, "GET", path).json()) == list(range(6000))


def test_a_profile_has_the_rows_of_all_parts(cluster: Cluster) -> None:
    fill(cluster, "profiled", 100)
    cluster.balanced()
    query = "FOR p IN profiled FILTER p.n >= 90 SORT p.n LIMIT 20 RETURN p.n"
    request = {"namespace": "app", "query": query, "options": {"profile": True}}
    for node in cluster.nodes:
        beside_rows = cluster.ask(node, "POST", "/query/aql", json=request).json()["extra"]["plan"]
        alone = cluster.ask(node, "POST", "/query/explain", json=request).json()
        for plan in (beside_rows, alone):
            scan, *others = plan["steps"]
            assert (scan["rows"], scan["full_scan"]) == (100, True)
            assert {step["rows"] for step in others} == {10}, plan["text"]


def test_a_graph_is_searched_from_any_node(cluster: Cluster) -> None:
    definitions = [{"collection": "links", "from": ["stops"], "to": ["stops"]}]
    fill(cluster, "stops", 1)
    body = {"name": "line", "edge_definitions": definitions}
    assert cluster.ask(cluster.nodes[0], "POST", "/namespaces/app/graphs", json=body).status_code == 201
    ask(cluster, cluster.nodes[1], "FOR n IN 0..300 INSERT {_key: CONCAT('s', n), place: n} INTO stops")
    links = "FOR n IN 0..299 INSERT {_from: CONCAT('stops/s', n), _to: CONCAT('stops/s', n + 1)} INTO links"
    ask(cluster, cluster.nodes[2], links)
    # The first steps run next to the data, the search where the question was asked.
    query = """FOR s IN stops FILTER s.place >= 100 && s.place < 103
      FOR v, e, p IN 2..3 OUTBOUND s GRAPH "line" SORT p.vertices[*].place RETURN p.vertices[*].place"""
    expected = [[n, n + 1, n + 2, *more] for n in (100, 101, 102) for more in ([], [n + 3])]
    for node in cluster.nodes:
        assert ask(cluster, node, query).json()["results"] == expected, node.id
        body = {"start": "stops/s0", "target": "stops/s300", "namespace": "app"}
        (path,) = cluster.ask(node, "POST", "/graph/paths", json=body).json()["paths"]
        assert path["weight"] == 300

    indexes = "/namespaces/app/collections/links/indexes"
    for end in ("_from", "_to"):
        assert cluster.ask(cluster.nodes[0], "POST", indexes, json={"fields": [end]}).status_code == 202

    def are_ready() -> bool:
        items = cluster.ask(cluster.nodes[0], "GET", indexes).json()["items"]
        return all(index["state"] == "ready" for index in items)

    until(are_ready, "the indexes to be complete on all shards")
    for node in cluster.nodes:
        assert ask(cluster, node, query).json()["results"] == expected, node.id


def test_nodes_that_lack_shards_look_up_by_index(tmp_path: Path) -> None:
    """Each of five nodes has a replica of some shards only."""
    with Cluster.formed(tmp_path / "cluster", nodes=5) as cluster:
        fill(cluster, "stops", 1)
        ask(cluster, cluster.nodes[0], "FOR n IN 0..5000 INSERT {_key: CONCAT('s', n), place: n} INTO stops")
        cluster.ask(
            cluster.nodes[0], "POST", "/namespaces/app/collections", json={"name": "links", "model": "graph"}
        ).raise_for_status()
        for ends in ("FOR n IN 1..20 LET ends = [0, n]", "FOR f IN 1..20 FOR n IN 1..100 LET ends = [f, 100 * f + n]"):
            link = "INSERT {_from: CONCAT('stops/s', ends[0]), _to: CONCAT('stops/s', ends[1])} INTO links"
            assert ask(cluster, cluster.nodes[1], f"{ends} {link}").status_code == 200
        for collection, field in (("links", "_from"), ("stops", "place")):
            indexes = f"/namespaces/app/collections/{collection}/indexes"
            assert cluster.ask(cluster.nodes[0], "POST", indexes, json={"fields": [field]}).status_code == 202
            until(
                lambda path=indexes: cluster.ask(cluster.nodes[0], "GET", path).json()["items"][0]["state"] == "ready",  # type: ignore[misc]
                "the index",
            )
        few = "FOR v IN 1..2 OUTBOUND 'stops/s7' links SORT v.place RETURN v.place"
        many = "FOR v IN 1..2 OUTBOUND 'stops/s0' links RETURN v.place"
        changed = "UPSERT {place: @n} INSERT {place: @n} UPDATE {seen: true} IN stops RETURN OLD.place"
        for number, node in enumerate(cluster.nodes):
            for query, params, found in ((few, {}, [*range(701, 801)]), (changed, {"n": number}, [number])):

                def reads_by_index(
                    node: NodeState = node, query: str = query, params: Any = params, found: Any = found
                ) -> bool:
                    answer = ask(cluster, node, query, params=params).json()
                    assert answer["results"] == found
                    return bool(answer["extra"]["stats"]["documents_scanned"] == 0)

                until(reads_by_index, f"the replicas that {node.id} asks to have what their leaders have")
            # It begins by the index, and goes on in the same order with all edges in memory.
            answer = ask(cluster, node, many, batch_size=10_000).json()
            assert answer["extra"]["stats"]["documents_scanned"] >= 2020
            assert sorted(answer["results"]) == [*range(1, 21), *range(101, 2101)]


def test_a_strong_query_sees_what_was_acknowledged_by_any_node(cluster: Cluster) -> None:
    fill(cluster, "seen", 1)
    for number in range(1, 30):
        node, other = cluster.nodes[number % 3], cluster.nodes[(number + 1) % 3]
        assert cluster.put(node, urn(number, "seen"), {"n": number}).status_code == 201
        assert ask(cluster, other, "FOR s IN seen SORT s.n RETURN s.n").json()["results"] == list(range(number + 1))


def test_a_look_up_by_index_sees_what_was_acknowledged_by_any_node(cluster: Cluster) -> None:
    query = "FOR s IN numbered FILTER s.n == @n RETURN s.of"
    answered = 'themis_queries_total{end="brief"}'
    collections, indexes = "/namespaces/app/collections", "/namespaces/app/collections/numbered/indexes"
    for turn in range(2):  # the second time it is another collection of that name
        fill(cluster, "numbered", 1)
        assert cluster.ask(cluster.nodes[0], "POST", indexes, json={"fields": ["n"]}).status_code == 202
        # Workers answer until the index is built, and for some queries after that; how long depends on the load.
        wanted = [cluster.metric(node, answered) + 10 for node in cluster.nodes]
        for first in range(1, 600, 30):
            for number in range(first, first + 30):
                node, other = cluster.nodes[number % 3], cluster.nodes[(number + 1) % 3]
                assert cluster.put(node, urn(number, "numbered"), {"n": number, "of": turn}).status_code == 201
                answer = ask(cluster, other, query, params={"n": number})
                assert answer.json().get("results") == [turn], (other.id, number, answer.text)
            if all(cluster.metric(node, answered) > least for node, least in zip(cluster.nodes, wanted, strict=True)):
                break
        else:
            raise AssertionError("not every node has answered look-ups without a worker")
        assert cluster.ask(cluster.nodes[1], "DELETE", f"{collections}/numbered").status_code == 200


def test_a_query_writes_to_every_shard_and_the_session_knows(cluster: Cluster) -> None:
    fill(cluster, "made", 1)
    written = ask(cluster, cluster.nodes[0], "FOR i IN 1..200 INSERT {n: i} INTO made")
    assert written.json()["extra"]["stats"]["writes_executed"] == 200
    session = {"Themis-Session": written.headers["Themis-Session"]}
    body = {
        "namespace": "app",
        "query": "RETURN LENGTH(FOR m IN made RETURN 1)",
        "options": {"consistency": "eventual"},
    }
    for node in cluster.nodes:
        assert cluster.ask(node, "POST", "/query/aql", json=body, headers=session).json()["results"] == [201]


def test_cursors_are_passed_on_to_their_node(cluster: Cluster) -> None:
    fill(cluster, "paged", 30)
    first, second, third = cluster.nodes
    answer = ask(cluster, first, "FOR p IN paged SORT p.n RETURN p.n", batch_size=10).json()
    rows = answer["results"]
    for node in (second, third):
        answer = cluster.ask(node, "POST", f"/query/cursor/{answer['cursor']}", json={}).json()
        rows += answer["results"]
    assert rows == list(range(30))
    answer = ask(cluster, first, "FOR p IN paged RETURN p.n", batch_size=10).json()
    assert cluster.ask(second, "DELETE", f"/query/cursor/{answer['cursor']}").json()["stopped"]
    gone = cluster.ask(third, "POST", f"/query/cursor/{answer['cursor']}", json={})
    assert (gone.status_code, gone.json()["error_num"]) == (404, 1600)


def test_a_sql_cursor_is_continued_listed_and_closed_through_other_nodes(cluster: Cluster) -> None:
    fill(cluster, "tabled", 30)
    first, second, third = cluster.nodes
    request = {"namespace": "app", "query": "SELECT n FROM tabled ORDER BY n", "batch_size": 10}
    answer = cluster.ask(first, "POST", "/query/sql", json=request).json()
    answer = cluster.ask(second, "POST", f"/query/cursor/{answer['cursor']}", json={}).json()
    assert (answer["results"], answer["columns"][0]["name"]) == ([{"n": n} for n in range(10, 20)], "n")
    assert request["query"] in [one["query"] for one in cluster.ask(third, "GET", "/query/running").json()["items"]]
    assert cluster.ask(third, "DELETE", f"/query/cursor/{answer['cursor']}").json()["stopped"]
    assert cluster.ask(second, "POST", f"/query/cursor/{answer['cursor']}", json={}).status_code == 404


def test_any_node_lists_and_stops_the_queries_of_all(cluster: Cluster) -> None:
    first, second, third = cluster.nodes
    ended: list[httpx.Response] = []
    waiting = threading.Thread(target=lambda: ended.append(ask(cluster, first, ENDLESS, query_id="mine")))
    waiting.start()

    def runs() -> bool:
        listed = cluster.ask(second, "GET", "/query/running").json()
        assert listed["missing"] == []
        return [query["node_id"] for query in listed["items"] if query["query_id"] == "mine"] == [first.id]

    until(runs, "the query in the list of another node")
    assert cluster.ask(third, "DELETE", "/query/running/mine").json() == {"query_id": "mine", "stopped": True}
    waiting.join(30)
    assert ended[0].json()["code"] == "query_stopped"
    assert not cluster.ask(second, "DELETE", "/query/running/mine").json()["stopped"]


def test_queries_lose_no_row_while_nodes_die_and_come_back(cluster: Cluster) -> None:
    """Each answer is whole, or an error that says that the question may be asked again."""
    fill(cluster, "kept", 3000)
    whole = [3000, sum(range(3000))]
    queries = (
        "FOR k IN kept COLLECT AGGREGATE n = COUNT(), s = SUM(k.n) RETURN [n, s]",  # split over the nodes
        "LET found = (FOR k IN kept RETURN k.n) RETURN [LENGTH(found), SUM(found)]",  # read through the node
    )
    asked, victim = cluster.nodes[0], cluster.nodes[1]
    stop = threading.Event()
    answers: list[httpx.Response] = []

    def keep_asking() -> None:
        while not stop.is_set():
            answers.extend(ask(cluster, asked, query) for query in queries)

    asking = threading.Thread(target=keep_asking)
    asking.start()
    try:
        for _ in range(2):
            until(lambda: len(answers) > 4, "answers")
            cluster.kill(victim)
            before = len(answers)
            until(lambda before=before: len(answers) > before + 6, "answers without the node")  # type: ignore[misc]
            cluster.start(victim)
            cluster.whole()
    finally:
        stop.set()
        asking.join()
    good = [answer for answer in answers if answer.status_code == 200]
    assert {str(answer.json()["results"]) for answer in good} == {str([whole])}
    bad = [answer.json() for answer in answers if answer.status_code != 200]
    assert all(problem["retryable"] for problem in bad), bad
    assert len(bad) < len(good)


def test_an_index_is_built_on_every_node_also_when_a_leader_is_lost(cluster: Cluster) -> None:
    fill(cluster, "found", 6000)
    first, second, third = cluster.nodes
    path = "/namespaces/app/collections/found/indexes"
    assert cluster.ask(first, "POST", path, json={"fields": ["n"]}).status_code == 202
    cluster.kill(second)
    cluster.put_all(third, {urn(number, "found"): {"n": -number} for number in range(0, 6000, 7)})
    cluster.start(second)
    cluster.whole()

    def is_ready() -> bool:
        answer = cluster.ask(first, "GET", f"{path}/n")
        return answer.status_code == 200 and answer.json()["state"] == "ready"

    until(is_ready, "the index to be complete on all shards")
    for node in cluster.nodes:

        def reads_by_index(node: NodeState = node) -> bool:
            answer = ask(cluster, node, "FOR f IN found FILTER f.n IN [-700, 12, 13, 14] RETURN f.n").json()
            assert sorted(answer["results"]) == [-700, 12, 13], node.id
            return bool(answer["extra"]["stats"]["documents_scanned"] == 0)

        until(reads_by_index, f"the replicas of {node.id} to have what their leaders have")
    verified = cluster.ask(third, "POST", f"{path}/n/verify", timeout_s=60).json()
    assert (verified["sound"], verified["missing"]) == (True, [])
    assert {(node["node_id"], node["documents"]) for node in verified["nodes"]} == {
        (node.id, 6000) for node in cluster.nodes
    }


def test_a_node_that_leads_nothing_answers_from_what_it_has(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", shards=2) as cluster:  # fewer than nodes
        fill(cluster, "left", 100)
        cluster.balanced()
        leaders = cluster.leaders().values()
        follower = next(node for node in cluster.nodes if node.id not in leaders)
        text = "LET found = (FOR l IN left RETURN l.n) RETURN SUM(found)"  # it is not split
        assert ask(cluster, follower, text).json()["results"] == [4950]
