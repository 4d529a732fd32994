"""Filters, keys, totals and facets of searches on a real node: the rows of a scan, from few documents."""

from __future__ import annotations

from collections import Counter
from random import Random

import pytest

from server.tests.process import Fleet
from themis import ThemisClient

pytestmark = [pytest.mark.core, pytest.mark.filterwarnings("ignore:.*a search scans")]

COUNT = 2000
MATCHES = "FOR a IN articles SEARCH ANALYZER(a.body IN TOKENS('foxes', 'text_en'), 'text_en')"
BEST = "SORT BM25(a) DESC, a.n LIMIT 3 RETURN a.n"
NEAREST = "SORT COSINE_SIMILARITY(a.meta.v, [1, 2, 3]) DESC LIMIT 3 RETURN a.n"
PLAIN = {"optimizer_rules": ["-all"]}


def article(n: int) -> dict[str, object]:
    random = Random(n)
    return {
        "n": n,
        "brand": f"b{n % 4}",
        "body": "fox " * (n % 2 * random.randint(1, 9)) + "dog " * random.randint(1, 40),
        "meta": {"owner": n % 101, "chunk": n, "v": [random.gauss(0, 1) for _ in range(3)]},
    }


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("masks")) as fleet, ThemisClient(fleet.start().endpoint, timeout=120) as db:
        db.collection("articles").put_many({f"a{n}": article(n) for n in range(COUNT)})
        db.create_index("articles", ["body"], type="fulltext", wait=True)
        db.query(f"FOR a IN articles {NEAREST}")
        yield db


def read(rows) -> int:
    return rows.stats.documents_scanned + rows.stats.documents_looked_up


def scanned(db, text: str, **params):
    return db.with_options(**PLAIN).query(text, **params)


@pytest.mark.parametrize(
    "text",
    [
        f"{MATCHES} FILTER a.meta.owner == @owner {BEST}",
        f"{MATCHES} AND a.meta.owner == @owner RETURN a.n",
        f"FOR a IN articles FILTER a.meta.owner IN [@owner] && a.brand != 'b0' {NEAREST}",
        f"{MATCHES} FILTER a.meta.owner == @owner || a.n == 7 || a.meta.absent[0] > a.brand {BEST}",
        f"FOR a IN articles FILTER a.meta.owner == @owner || a.n IN [500, 501] && a.brand == 'b0' || a.no {NEAREST}",
        f"FOR owner IN [@owner, 0] RETURN (FOR a IN articles FILTER a.meta.owner == owner {NEAREST})",
    ],
)
def test_a_filter_is_tested_without_reading_documents_also_after_writes(db, text):
    db.query(text, owner=100)
    for owner in range(1, 4):
        moved = {**article(owner), "meta": {"owner": owner + 1, "v": [1, 2, 3.1]}, "body": "fox"}
        db.collection("articles").put_many({f"a{owner}": moved, f"new{owner}": {**moved, "n": -owner}})
        rows = db.query(text, owner=owner + 1)
        assert rows == scanned(db, text, owner=owner + 1)
        assert read(rows) < 150
    db.query("FOR n IN 1..3 REMOVE CONCAT('new', n) IN articles")


def test_totals_and_facets_read_no_documents(db):
    facets = f"{MATCHES} FILTER a.n >= @least COLLECT brand = a.brand WITH COUNT INTO n RETURN [brand, n]"
    db.query(facets, least=-9)
    for least in (10, 20):
        db.query("UPDATE @key WITH {brand: 'own'} IN articles", key=f"a{least + 1}")
        db.query("REMOVE @key IN articles", key=f"a{least + 3}")
        documents = db.query("FOR a IN articles RETURN KEEP(a, 'n', 'body', 'brand')")
        brands = Counter(one["brand"] for one in documents if "fox" in one["body"] and one["n"] >= least)
        rows = db.query(facets, least=least)
        assert (dict(rows), read(rows)) == (brands, 0)
        total = db.query(f"RETURN LENGTH({MATCHES} RETURN a)")
        nothing = db.query(f"{MATCHES} SORT BM25(a) DESC LIMIT 0 RETURN a")
        assert (nothing, read(nothing)) == ([], 0)
        assert (total, read(total)) == ([sum("fox" in one["body"] for one in documents)], 0)


@pytest.mark.parametrize("fields", ["a.brand", "[a.brand, a.body]"])
def test_a_facet_of_a_searched_attribute_reads_no_documents(db, fields):
    facet = f"FOR a IN articles SEARCH MATCH_TEXT({fields}, @q) COLLECT b = a.brand WITH COUNT INTO n RETURN [b, n]"
    db.query(facet, q="b1")
    rows = db.query(facet, q="b2")
    assert (rows, read(rows)) == ([["b2", COUNT // 4]], 0)


def test_a_hybrid_search_among_the_keys_of_a_traversal_reads_little_more_than_that(db):
    db.query("INSERT {_key: 'ann'} INTO users")
    db.create_collection("grants", model="graph")
    db.query("FOR n IN 100..599 INSERT {_from: 'users/ann', _to: CONCAT('articles/a', 3 * n)} INTO grants")
    readable = "(FOR v IN OUTBOUND 'users/ann' grants RETURN v._id)"
    text = f"""
        LET readable = {readable}
        LET words = ({MATCHES} FILTER a._id IN readable {BEST})
        LET vectors = (FOR a IN articles FILTER a._id IN readable {NEAREST})
        RETURN RANK_FUSION([words, vectors], [2, 1])[*].value"""
    rows = db.query(text)
    assert rows == scanned(db, text)
    assert read(rows) < read(db.query(f"RETURN {readable}")) + 50


@pytest.mark.parametrize("search", [f"{MATCHES} {BEST}", f"FOR a IN articles {NEAREST}"])
def test_a_ranking_after_a_write_sees_it_and_warns_of_its_scan(db, search):
    insert = "INSERT {_key: 'own', n: -7, body: REPEAT('fox ', 50), meta: {v: [1, 2, 3]}} INTO articles"
    rows = db.run_script(f"{insert}; LET found = ({search}); REMOVE 'own' IN articles; RETURN found[0]")
    assert rows == [-7]
    assert ["a search scans 'articles'" in str(warning) for warning in rows.warnings] == [True]
    assert not db.run_script(f"LET found = ({search}); {insert}; REMOVE 'own' IN articles; RETURN found").warnings


@pytest.mark.parametrize("search", [f"{MATCHES} {{}} {BEST}", f"FOR a IN articles {{}} {NEAREST}"])
def test_a_transaction_uses_the_mask_until_it_writes_and_then_warns_of_its_scan(db, search):
    text = search.format("FILTER a.meta.owner == 50")
    expected = scanned(db, text)
    db.query(text)
    own = {"n": -8, "body": "fox " * 50, "meta": {"owner": 50, "v": [1, 2, 3]}}
    with db.transaction() as transaction:
        for rows in (db.run_script(text), transaction.query(text)):
            assert (rows, list(rows.warnings)) == (expected, [])
            assert 0 < read(rows) < 150
        transaction.query("INSERT MERGE(@own, {_key: 'own'}) INTO articles", {"own": own})
        rows = transaction.query(text)
        transaction.query("REMOVE 'own' IN articles")
    assert rows[0] == -8
    assert ["search before writing, or after the commit" in str(warning) for warning in rows.warnings] == [True]
