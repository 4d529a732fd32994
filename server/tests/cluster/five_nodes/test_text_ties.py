"""Ranked text searches on five nodes, where most scores tie."""

from __future__ import annotations

import pytest

from server.tests.integration.queries.asking import Asking

pytestmark = pytest.mark.slow

COUNT = 6000
LOAD = """FOR n IN 1..@count INSERT {n, title: n % 1000 ? ["red shirt", "shirt red", "blue shirt"][n % 3] : "red"}
INTO shirts"""
PAGE = "FOR s IN shirts SEARCH {} SORT BM25(s) DESC LIMIT @offset, @limit RETURN [s.n, BM25(s)]"


def test_a_page_of_a_tie_reads_few_documents(cluster):
    shops = [Asking(node) for node in cluster.nodes]
    shops[0].ask(LOAD, params={"count": COUNT})
    shops[0].wait_for_intents()
    reds = [n for n in range(1, COUNT + 1) if n % 3 < 2 or n % 1000 == 0]
    for condition, matches in {
        "MATCH_TEXT(s.title, 'red')": reds,
        "MATCH_TEXT(s.title, 'shrit -blue')": [n for n in reds if n % 1000],
        "MATCH_TEXT(s.title, '\"shirt red\"')": [n for n in reds if n % 1000 and n % 3 == 1],
        "ANALYZER(STARTS_WITH(s.title, 're'), 'text_en')": reds,
    }.items():
        query = PAGE.format(condition)
        whole = shops[0].rows(query, params={"offset": 0, "limit": COUNT}, batch_size=COUNT)
        assert sorted(n for n, _ in whole) == matches
        for shop, offset in zip(shops, (0, 10, 30, 95, 700), strict=True):
            answer = shop.ask(query, params={"offset": offset, "limit": 10})
            assert answer["rows"] == whole[offset : offset + 10]
            if offset == 0:
                assert answer["stats"]["documents_scanned"] + answer["stats"]["documents_looked_up"] <= 200
