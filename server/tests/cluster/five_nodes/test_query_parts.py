"""Statements that exceed one transaction, on nodes that each hold some shards only."""

from __future__ import annotations

from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from random import Random
from typing import Any

import pytest

from server.tests.cluster.harness import Cluster, until

ROWS = 6000
MOVE = "FOR j IN jobs REMOVE j IN jobs INSERT OLD INTO done RETURN NEW.n"
TOUCH = "FOR j IN jobs FILTER j._key == @key UPDATE j WITH {hits: j.hits + 1} IN jobs RETURN j.n"


def _rows(cluster: Cluster, node: int, query: str, *, in_batches: bool = True, **params: Any) -> list[Any]:
    options = {"max_runtime_ms": 180_000, "in_batches": in_batches}
    body = {"query": query, "params": params, "batch_size": ROWS, "options": options}
    answer = cluster.ask(cluster.nodes[node], "POST", "/query/aql", json=body, timeout_s=240)
    assert answer.status_code == 200, answer.text
    return answer.json()["results"]


@pytest.mark.slow
@pytest.mark.parametrize("in_batches", [False, True])
def test_two_movers_and_an_updater_lose_and_repeat_nothing(cluster: Cluster, in_batches: bool) -> None:
    with ThreadPoolExecutor(2) as pool:
        rows = partial(_rows, cluster, in_batches=in_batches)
        rows(0, f"FOR n IN 1..{ROWS} INSERT {{_key: TO_STRING(n), n, hits: 0}} INTO jobs")
        movers, hits, random = [pool.submit(rows, node, MOVE) for node in (1, 2)], Counter(), Random(0)
        while not all(mover.done() for mover in movers):
            hits.update(rows(3, TOUCH, key=str(random.randint(1, ROWS))))

        assert sorted(n for mover in movers for n in mover.result()) == list(range(1, ROWS + 1))
        assert dict(rows(4, "FOR d IN done RETURN [d.n, d.hits]")) == {n: hits[n] for n in range(1, ROWS + 1)}
        assert rows(4, "RETURN LENGTH(jobs)") == [0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "target"),
    [
        ("FOR j IN jobs UPDATE j WITH {hits: j.hits + 1} IN jobs", "jobs"),
        ("FOR j IN jobs REMOVE j IN jobs INSERT {hits: j.hits + 1} INTO done", "done"),
    ],
    ids=["streamed", "staged"],
)
def test_a_long_statement_outlasts_a_leader(cluster: Cluster, text: str, target: str) -> None:
    with ThreadPoolExecutor(1) as pool:
        first, rows = cluster.nodes[0], partial(_rows, cluster, 0)
        rows("FOR n IN 1..20000 INSERT {hits: 0} INTO jobs")
        rows("INSERT {_key: 'a'} INTO done")
        rows("REMOVE 'a' IN done")
        leader = cluster.node(next(one for one in cluster.leaders().values() if one not in (None, first.id)))
        statement = pool.submit(rows, text)
        until(lambda: rows(f"FOR d IN {target} FILTER d.hits == 1 LIMIT 1 RETURN d"), "the first part", 120)
        cluster.pause(leader)  # unlike a killed node, it leaves a request to it unanswered
        try:
            assert not statement.done()
            statement.result()
        finally:
            cluster.kill(leader)

        assert rows(f"FOR d IN {target} COLLECT hits = d.hits WITH COUNT INTO n RETURN [hits, n]") == [[1, 20000]]
        assert rows("FOR j IN jobs FILTER j.hits == 0 RETURN j") == []
