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


def _rows(cluster: Cluster, node: int, query: str, **params: Any) -> list[Any]:
    options = {"max_runtime_ms": 180_000, "in_batches": True}
    body = {"query": query, "params": params, "batch_size": ROWS, "options": options}
    answer = cluster.ask(cluster.nodes[node], "POST", "/query/aql", json=body, timeout_s=240)
    assert answer.status_code == 200, answer.text
    return answer.json()["results"]


@pytest.mark.slow
def test_two_movers_and_an_updater_lose_and_repeat_nothing(cluster: Cluster) -> None:
    with ThreadPoolExecutor(2) as pool:
        rows = partial(_rows, cluster)
        rows(0, f"FOR n IN 1..{ROWS} INSERT {{_key: TO_STRING(n), n, hits: 0}} INTO jobs")
        movers, hits, random = [pool.submit(rows, node, MOVE) for node in (1, 2)], Counter(), Random(0)
        while not all(mover.done() for mover in movers):
            hits.update(rows(3, TOUCH, key=str(random.randint(1, ROWS))))

        assert sorted(n for mover in movers for n in mover.result()) == list(range(1, ROWS + 1))
        assert dict(rows(4, "FOR d IN done RETURN [d.n, d.hits]")) == {n: hits[n] for n in range(1, ROWS + 1)}
        assert rows(4, "RETURN LENGTH(jobs)") == [0]


@pytest.mark.slow
def test_a_long_statement_outlasts_a_leader(cluster: Cluster) -> None:
    with ThreadPoolExecutor(1) as pool:
        first, rows = cluster.nodes[0], partial(_rows, cluster, 0)
        rows("FOR n IN 1..20000 INSERT {hits: 0} INTO jobs")
        leader = cluster.node(next(one for one in cluster.leaders().values() if one not in (None, first.id)))
        statement = pool.submit(rows, "FOR j IN jobs UPDATE j WITH {hits: j.hits + 1} IN jobs")
        until(lambda: rows("FOR d IN jobs FILTER d.hits == 1 LIMIT 1 RETURN d"), "the first part", 120)
        cluster.pause(leader)  # unlike a killed node, it leaves a request to it unanswered
        try:
            assert not statement.done()
            statement.result()
        finally:
            cluster.kill(leader)

        assert rows("FOR d IN jobs COLLECT hits = d.hits WITH COUNT INTO n RETURN [hits, n]") == [[1, 20000]]
