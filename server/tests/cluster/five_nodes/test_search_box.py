"""`search` on five nodes: whichever node serves a page, the pages fit together."""

from __future__ import annotations

from collections import Counter
from contextlib import ExitStack

import pytest

import themis
from server.tests.cluster.harness import until
from server.tests.random_searches import Catalog

pytestmark = pytest.mark.slow

PRODUCTS = {
    f"p{n}": {"title": ("wireless mouse", "wired mouse", "table")[n % 3], "tags": ["a", f"t{n % 4}"], "v": [n % 9, 1]}
    for n in range(1200)
}


def test_pages_of_different_nodes_fit_together(cluster):
    with ExitStack() as stack:
        databases = [stack.enter_context(themis.connect(f"{node.endpoint}/box", timeout=120)) for node in cluster.nodes]
        databases[0].collection("products").put_many(PRODUCTS)
        tagged = {key: one for key, one in PRODUCTS.items() if "t1" in one["tags"]}
        mice = {key for key, one in tagged.items() if "mouse" in one["title"]}
        hybrid = {"vector": [1, 0], "vector_field": "v", "candidates": 70}
        for query, more, matches in (("wireles mous", {}, mice), ("", {}, set(tagged)), ("mouse", hybrid, None)):
            options = {"fields": ["title"], "filter": {"tags": "t1"}, "facets": ["title"], **more}
            whole = databases[0].collection("products").search(query, limit=1000, **options)
            keys = [hit.document["_key"] for hit in whole.hits]
            assert set(keys) == matches if matches else len(set(keys)) == 70
            pages = [
                databases[at % 5].collection("products").search(query, offset=offset, limit=23, **options)
                for at, offset in enumerate(range(0, len(keys), 23))
            ]
            assert [hit.document["_key"] for page in pages for hit in page.hits] == keys
            # Selecting a value gives a vector as many candidates again.
            counts = Counter(one["title"] for key, one in tagged.items() if not matches or key in matches)
            counts = counts if matches else {title: min(count, 70) for title, count in counts.items()}
            for page in pages:
                assert page.total == len(keys)
                assert {one.value: one.count for one in page.facets["title"]} == counts


def test_searches_equal_scans_between_writes(cluster):
    with ExitStack() as stack:
        databases = [stack.enter_context(themis.connect(f"{node.endpoint}/box", timeout=120)) for node in cluster.nodes]
        catalog = Catalog(databases[0], count=1200, seed=1)
        for db in databases:
            catalog.write()
            catalog.check(db, searches=5)


@pytest.mark.parametrize(
    ("query", "more", "rounds"),
    [("wireles mous", {}, 2), ("", {}, 1), ("mouse", {"sort": ["title"], "group_by": "title"}, 2)],
)
def test_a_search_takes_one_worker_and_one_task_for_each_node_and_round(cluster, query, more, rounds):
    def counted(outcome: str) -> float:
        lines = [line for node in cluster.nodes for line in cluster.ask(node, "GET", "/metrics").text.splitlines()]
        return sum(float(one.split()[-1]) for one in lines if one.startswith(f'themis_queries_total{{end="{outcome}"'))

    def cost() -> tuple[float, float, float]:
        before = counted("ended"), counted("brief")
        asked = {"fields": {"title": 1}, "filter": {"tags": "t1"}, "facets": ["title", "tags"], **more}
        body = {"namespace": "box", "collection": "products", "query": query, "facet_limit": next(limits), **asked}
        routing = cluster.ask(cluster.nodes[0], "POST", "/documents/search", json=body).json()["stats"]["routing"]
        return counted("ended") - before[0], routing["rounds"], (counted("brief") - before[1]) / routing["nodes"]

    limits = iter(range(1, 1000))  # no result comes from the cache
    with themis.connect(f"{cluster.nodes[0].endpoint}/box", timeout=120) as db:
        db.collection("products").put_many(PRODUCTS)
    until(lambda: cost() == (1, rounds, rounds), "the nodes to have the files of the search")
