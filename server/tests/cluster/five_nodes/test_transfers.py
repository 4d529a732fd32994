"""Sums beside concurrent transfers, through each of five nodes."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from random import Random
from threading import Event

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.totals import totals
from themis import ThemisClient

pytestmark = pytest.mark.slow

_TRANSFER = """FOR a IN DOCUMENT(accounts, @keys)
  UPDATE a WITH {balance: a.balance + (a._key == @keys[0] ? -@amount : @amount)} IN accounts"""
_BALANCES = """FOR a IN accounts LET pause = SLEEP(@pause)
  RETURN a.n % 2 ? a.balance : DOCUMENT(CONCAT("accounts/a", a.n, pause)).balance"""
_SUM = "RETURN SUM(FOR n IN 0..5 RETURN DOCUMENT(CONCAT('accounts/a', n)).balance)"
_KEYS = [f"a{n}" for n in range(6)]


@pytest.mark.parametrize("options", [{"placement": "colocated"}, {"placement": "hashed"}], ids=str)
def test_no_default_query_sees_half_a_transfer(cluster: Cluster, options) -> None:
    def transfer(node) -> None:
        random = Random(node.id)
        with ThemisClient([node.endpoint], namespace="bank") as writer:
            while not done.wait(0.01):
                writer.query(_TRANSFER, keys=[f"a{n}" for n in random.sample(range(6), 2)], amount=random.randrange(99))

    def post(node, path, query, **params):
        answer = cluster.ask(node, "POST", path, json={"namespace": "bank", "query": query, "params": params})
        assert answer.status_code < 300, answer.text
        return answer.json()

    def detached_rows(node):
        """A detached query is not forwarded, so it also runs on followers and on nodes without the shard."""
        query_id = post(node, "/query/detached", _BALANCES, pause=0.03)["query_id"]
        until(lambda: db.query_status(query_id).state not in ("waiting", "running"), "the query ends")
        return db.query_rows(query_id)

    done = Event()
    with ThemisClient([cluster.nodes[0].endpoint], namespace="bank") as db, ThreadPoolExecutor() as pool:
        db.create_namespace("bank", **options)
        db.query("FOR n IN 0..5 INSERT {_key: CONCAT('a', n), n, balance: 100} INTO accounts")
        writers = [pool.submit(transfer, node) for node in cluster.nodes[:2]]
        try:
            for node in cluster.nodes:
                assert [post(node, "/query/aql", _SUM)["results"] for _ in range(3)] == [[600]] * 3
                assert sum(post(node, "/query/aql", _BALANCES, pause=0.03)["results"]) == 600
                balances = detached_rows(node)
                assert sum(balances) == 600
                with ThemisClient([node.endpoint], namespace="bank") as reader:
                    assert totals(reader, _KEYS) == {600}
        finally:
            done.set()
        for writer in writers:
            writer.result()
    assert balances != [100] * 6
