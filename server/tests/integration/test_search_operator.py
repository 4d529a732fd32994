"""The search operator on one node: a scan's answers, from as few documents with an index as without."""

from __future__ import annotations

from random import Random

import pytest

import themis
from server.tests.process import Fleet
from server.tests.random_searches import Catalog
from tools.matrices import seeds

pytestmark = [pytest.mark.slow, pytest.mark.core, pytest.mark.filterwarnings("ignore:.*expected two arrays")]


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    with (
        Fleet(tmp_path_factory.mktemp("operator")) as fleet,
        themis.connect(f"{fleet.start().endpoint}/shop", timeout=120) as db,
    ):
        yield db


@pytest.fixture(scope="module")
def chunks(db):
    random, chunks = Random(1), db.collection("chunks")
    documents = {
        f"c{n}": {
            "article": n // 10,
            "topic": f"t{n % 7}" if n % 50 else "rare",
            "text": " ".join(random.choices(["backup", "restore", "shard", "node"], [1, 9, 9, 9], k=4))
            + " zebra" * (n % 400 == 0),
            **({"embedding": [random.gauss(0, 1) for _ in range(3)]} if n % 100 else {}),
        }
        for n in range(3000)
    }
    chunks.put_many(documents)
    chunks.create_index(["text"], type="fulltext", analyzer="text_en")
    return chunks


def reads(db, found) -> int:
    stats = [db.query(found.aql, found.bind_vars, cache=False).stats for _ in range(2)][-1]
    return stats.documents_scanned + stats.documents_looked_up


def test_searches_equal_scans_between_writes(db):
    catalog = Catalog(db, count=1100, seed=seeds(1)[0])
    for _ in range(4):
        catalog.check(db, searches=8)
        catalog.write()


def test_an_index_never_makes_a_search_read_more_documents(db, chunks):
    searches = [
        (query, {"filter": {"article": {"$in": list(range(articles))}, **more}, **options})
        for articles in (3, 25)
        for more in ({}, {"topic": {"$regex": "[135]"}})
        for query, options in [
            ("backup", {"facets": ["topic"]}),
            ("", {"sort": ["-article"], "facets": ["topic"]}),
            ("backup", {"group_by": "article"}),
            ("", {"vector": [1, 2, 3], "candidates": 10}),
        ]
    ]

    def measured():
        found = [chunks.search(query, **options) for query, options in searches]
        return [(one.total, one.hits, one.facets) for one in found], [reads(db, one) for one in found]

    answers, before = measured()
    chunks.create_index(["article"])
    same, after = measured()
    assert same == answers
    assert [search for search, old, new in zip(searches, before, after, strict=True) if new > old] == []
    assert max(after[:4] + after[8:12]) <= 42


def test_a_phrase_fills_the_mask_of_a_vector(db, chunks):
    found = chunks.search('"zebra"', vector=[1, 2, 3])
    assert (found.total, reads(db, found) <= 16) == (8, True)


@pytest.mark.parametrize("query", ["", "zebra", "backup -node"])
@pytest.mark.parametrize("more", [{}, {"min_similarity": 0.95}, {"group_by": "article"}])
def test_the_facets_of_a_vector_predict_the_total_of_selecting_a_value(chunks, query, more):
    options = {"vector": [1, 2, 3], "candidates": 35, "limit": 0, **more}
    counts = {one.value: one.count for one in chunks.search(query, facets=["topic"], **options).facets["topic"]}
    assert len(counts) >= 7
    assert counts == {topic: chunks.search(query, filter={"topic": topic}, **options).total for topic in counts}


def test_a_traversal_gives_the_used_attributes_of_its_vertices_and_null_for_a_missing_one(db, chunks):
    db.query("INSERT {_key: 'ann'} INTO users")
    db.collection("grants").put_many({to: {"_from": "users/ann", "_to": f"chunks/{to}"} for to in ("c1", "c2", "gone")})
    text = "FOR v IN OUTBOUND 'users/ann' grants SORT v._key RETURN [v._id, v._key, v._rev, v.topic, v.absent]"
    rows = db.query(text)
    assert rows == db.query(text, optimizer_rules=["-all"])
    assert [row[::3] for row in rows] == [[None, None], ["chunks/c1", "t1"], ["chunks/c2", "t2"]]
