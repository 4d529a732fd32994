"""Searches give a scan's hits, totals and facets while shards split and merge."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

import themis
from server.tests.cluster.harness import Cluster

pytestmark = pytest.mark.slow

PRODUCTS = {f"p{n}": {"title": ("red shoe", "red hat", "cap")[n % 3], "size": n % 5, "n": n} for n in range(1200)}


def test_searches_are_right_while_shards_split_and_merge(tmp_path: Path) -> None:
    with (
        Cluster.formed(tmp_path, nodes=2, shards=2, replicas=1) as cluster,
        themis.connect(f"{cluster.nodes[0].endpoint}/shop", timeout=120) as db,
        ThreadPoolExecutor() as threads,
    ):
        products = db.collection("products")
        products.put_many(PRODUCTS)
        products.create_index(["title"], type="fulltext", analyzer="text_en")

        def move() -> None:
            for _ in range(2):
                assert not cluster.admin("split-shard", "shard_002", "--mode=fast", "--wait").returncode
                added = max(cluster.leaders())
                assert not cluster.admin("merge-shards", added, "shard_002", "--mode=fast", "--wait").returncode

        def search(query: str) -> None:
            least = 0
            while not moving.done() or not least:
                least = least % 1000 + 1
                found = products.search(query, filter={"n": {"$gte": least}}, facets=["size"], sort=["n"])
                matches = [one for one in PRODUCTS.values() if one["n"] >= least and query in one["title"]]
                assert [hit.document["n"] for hit in found.hits] == [one["n"] for one in matches[:10]]
                sizes = [one["size"] for one in matches]
                assert found.total == len(matches)
                assert {one.value: one.count for one in found.facets["size"]} == {n: sizes.count(n) for n in range(5)}

        moving = threads.submit(move)
        for one in [moving, *[threads.submit(search, query) for query in ("red", "")]]:
            one.result()
