"""Ranked text searches on five nodes, where most scores tie."""

from __future__ import annotations

from contextlib import ExitStack

import pytest

from themis import ThemisClient

pytestmark = pytest.mark.slow

COUNT = 6000
LOAD = """FOR n IN 1..@count INSERT {n, code: n % 97,
  title: n % 1000 ? ["red shirt", "shirt red", "blue shirt"][n % 3] : "red"} INTO shirts"""
PAGE = "FOR s IN shirts SEARCH {} SORT BM25(s) DESC LIMIT @offset, @limit RETURN [s.n, BM25(s)]"
REDS = [n for n in range(1, COUNT + 1) if n % 3 < 2 or n % 1000 == 0]
MATCHES = {
    "MATCH_TEXT(s.title, 'red')": REDS,
    "MATCH_TEXT(s.title, 'shrit -blue')": [n for n in REDS if n % 1000],
    "MATCH_TEXT(s.title, '\"shirt red\"')": [n for n in REDS if n % 1000 and n % 3 == 1],
    "ANALYZER(STARTS_WITH(s.title, 're'), 'text_en')": REDS,
    "MATCH_TEXT(s.title, 'red') FILTER s.n < 20 || s.code == 7": [n for n in REDS if n < 20 or n % 97 == 7],
}


def test_a_page_of_a_tie_reads_few_documents(cluster):
    with ExitStack() as stack:
        clients = [
            stack.enter_context(ThemisClient([node.endpoint], namespace="ties", timeout=120)) for node in cluster.nodes
        ]
        clients[0].query(LOAD, {"count": COUNT})
        for condition, matches in MATCHES.items():
            query = PAGE.format(condition)
            whole = list(clients[0].query(query, {"offset": 0, "limit": COUNT}))
            assert sorted(n for n, _ in whole) == matches
            for client, offset in zip(clients, (700, 95, 30, 10, 0), strict=True):
                page = client.query(query, {"offset": offset, "limit": 10})
                assert page == whole[offset : offset + 10]
            assert page.stats.documents_scanned + page.stats.documents_looked_up <= 200
