"""Collections are dropped and written anew while a node is paused: it wakes up with an old catalogue and old caches."""

from __future__ import annotations

import json
import signal
from contextlib import ExitStack, closing
from http.client import HTTPConnection
from typing import Any
from urllib.parse import urlsplit

from server.tests.cluster.harness import Cluster, keyed, until
from tools import matrices
from tools.cluster import process
from tools.cluster.state import NodeState

_ROUNDS = 1 if matrices.is_sampled() else 6
_QUERIES = (
    "FOR d IN things COLLECT AGGREGATE most = MAX(d.round) RETURN most",
    "FOR d IN things FOR i IN 1..2000 COLLECT AGGREGATE most = MAX(d.round + 0 * i) RETURN most",
    "FOR d IN things FILTER d._key == '1' RETURN d.round",
    "FOR d IN things SEARCH ANALYZER(d.text == 'fox', 'text_en') SORT BM25(d) DESC LIMIT 1 RETURN d.round",
    "FOR d IN things SEARCH ANALYZER(d.text == 'fox', 'text_en') LIMIT 1 RETURN d.round",
    "FOR d IN things SORT APPROX_NEAR_COSINE(d.vector, [1, 1]) DESC LIMIT 1 RETURN d.round",
    "FOR v IN OUTBOUND 'things/1' links RETURN v.round",
    "RETURN DOCUMENT('things/1').round",
    "RETURN LENGTH(things) - 20",
)
_READS: list[tuple[str, dict[str, Any]]] = [
    *[("/query/aql", {"query": query}) for query in _QUERIES],
    ("/timeseries/query", {"collection": "cpu"}),
]


def _write(cluster: Cluster, node: NodeState, path: str, body: dict[str, Any]) -> None:
    headers = keyed()
    until(lambda: cluster.ask(node, "POST", path, json=body, headers=headers).is_success, f"a write to {path}")


def _drop(cluster: Cluster, node: NodeState, name: str) -> None:
    path = f"/namespaces/default/collections/{name}"
    until(lambda: cluster.ask(node, "DELETE", path).status_code in (200, 404), f"the drop of {name}")


def _recreate(cluster: Cluster, node: NodeState, number: int) -> None:
    for name in ("things", "links", "cpu"):
        _drop(cluster, node, name)
    _write(cluster, node, "/namespaces/default/collections", {"name": "links", "model": "graph"})
    thing = f"{{_key: TO_STRING(i), round: {number}, text: 'fox', vector: [i, 1]}}"
    for query in (
        f"FOR i IN 1..{20 + number} INSERT {thing} INTO things",
        "INSERT {_key: 'one', _from: 'things/1', _to: 'things/2'} INTO links",
    ):
        _write(cluster, node, "/query/aql", {"query": query + " OPTIONS {overwriteMode: 'replace'}"})
    series = [{"tags": {"host": "a"}, "time": [1767225600000], "values": {"round": [number]}}]
    _write(cluster, node, "/timeseries/append", {"collection": "cpu", "series": series})


def _rounds_in(answer: dict[str, Any]) -> Any:
    if "series" in answer:
        return [value for series in answer["series"] for value in series["values"]["round"]]
    return answer.get("results", answer)


def test_a_strong_read_finds_the_new_collection_whichever_way_it_takes(cluster: Cluster) -> None:
    writer, _, sleeper = cluster.nodes
    _recreate(cluster, writer, 0)
    for number in range(1, _ROUNDS + 1):
        for path, body in _READS * 3:  # fills the caches
            cluster.ask(sleeper, "POST", path, json=body)
        with ExitStack() as stack:
            cluster.pause(sleeper)
            try:
                _recreate(cluster, writer, number)
                address = urlsplit(sleeper.endpoint).netloc
                waiting = [stack.enter_context(closing(HTTPConnection(address, timeout=60))) for _ in _READS]
                for connection, (path, body) in zip(waiting, _READS, strict=True):
                    connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
            finally:
                process.send(sleeper, signal.SIGCONT)
            answers = [json.load(connection.getresponse()) for connection in waiting]

        for answer, read in zip(answers, _READS, strict=True):
            assert answer.get("retryable") or _rounds_in(answer) == [number], read
        assert not all(answer.get("retryable") for answer in answers)
        cluster.whole()
