"""Strong reads beside concurrent transfers, on nodes that have every shard."""

from __future__ import annotations

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import count
from random import Random
from threading import Event

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.totals import totals
from themis import ThemisClient
from themis_cli.files.collection_rows import read_collection_rows

pytestmark = pytest.mark.slow

_TRANSFER = """FOR a IN DOCUMENT(accounts, @keys)
  UPDATE a WITH {balance: a.balance + (a._key == @keys[0] ? -@amount : @amount)} IN accounts"""
_RELAY = "REMOVE @old IN batons; INSERT {_key: @new} INTO batons"


@contextmanager
def transfers(cluster: Cluster, namespace: str, keys: list[str]) -> Iterator[None]:
    """Move money between accounts, and a baton between keys, through two nodes."""

    def write(node) -> None:
        random = Random(node.id)
        with ThemisClient([node.endpoint], namespace=namespace) as writer:
            for number in count():
                writer.query(_TRANSFER, keys=random.sample(keys, 2), amount=random.randrange(1, 99))
                writer.run_script(_RELAY, {"old": f"{node.id}-{number}", "new": f"{node.id}-{number + 1}"})
                running.add(node.id)
                if done.is_set():
                    return

    done, nodes, running = Event(), cluster.nodes[:2], set()
    with ThemisClient([nodes[0].endpoint], namespace=namespace) as db, ThreadPoolExecutor() as pool:
        db.collection("accounts").put_many({key: {"n": n, "balance": 100} for n, key in enumerate(keys)})
        db.collection("batons").put_many({f"{node.id}-0": {} for node in nodes})
        writers = [pool.submit(write, node) for node in nodes]
        try:
            until(lambda: len(running) == len(nodes), "the first transfers")
            yield
        finally:
            done.set()
            for writer in writers:
                writer.result()


def test_no_strong_read_sees_half_a_transfer(cluster: Cluster) -> None:
    keys = [f"a{n}" for n in range(8)]
    with transfers(cluster, "whole-reads", keys):
        for node in cluster.nodes * 2:
            with ThemisClient([node.endpoint], namespace="whole-reads") as db:
                assert totals(db, keys) == {800}
                assert {db.count_collection("batons").count for _ in range(20)} == {2}
                assert {db.collection("batons").count() for _ in range(20)} == {2}


def test_reads_of_several_requests_share_a_snapshot(cluster: Cluster) -> None:
    keys = [f"a{n}" for n in range(2500)]
    absent = [f"none{n}" for n in range(9000)]
    with (
        transfers(cluster, "long-reads", keys),
        ThemisClient([cluster.nodes[2].endpoint], namespace="long-reads") as db,
    ):
        for _ in range(3):
            assert sum(row["balance"] for row in read_collection_rows(db, "accounts", [])) == 250_000
            found = db.collection("accounts").get_many([*keys[:1250], *absent, *keys[1250:]])
            assert sum(account["balance"] for account in found if account) == 250_000
