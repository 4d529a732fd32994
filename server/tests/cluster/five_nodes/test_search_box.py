"""`search` on five nodes: whichever node serves a page, the pages fit together."""

from __future__ import annotations

from collections import Counter
from contextlib import ExitStack

import pytest

import themis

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
            assert set(keys) == matches if matches else 70 <= len(set(keys)) <= 140
            pages = [
                databases[at % 5].collection("products").search(query, offset=offset, limit=23, **options)
                for at, offset in enumerate(range(0, len(keys), 23))
            ]
            assert [hit.document["_key"] for page in pages for hit in page.hits] == keys
            for page in pages:
                assert page.total == len(keys)
                assert {one.value: one.count for one in page.facets["title"]} == Counter(
                    tagged[k]["title"] for k in keys
                )
