"""A full-text, vector or geo search uses its index in every form of a statement, and stays serializable."""

from __future__ import annotations

import pytest

from server.tests.process import Fleet
from themis import ThemisClient

pytestmark = pytest.mark.core

MATCHING = "FOR p IN places SEARCH ANALYZER(p.text == @q, 'text_en')"
SEARCHES = {
    "match": (f"{MATCHING} SORT p.n RETURN p.n", "word7"),
    "ranking": (f"{MATCHING} SORT BM25(p) DESC LIMIT 9 SORT p.n RETURN p.n", "word7"),
    "vector": ("FOR p IN places SORT L2_DISTANCE(p.at, @q) LIMIT 3 RETURN p.n", [0.71, 1]),
    "nearest": ("FOR p IN places SORT GEO_DISTANCE(p.at, @q) LIMIT 3 RETURN p.n", [0.71, 1]),
    "radius": ("FOR p IN places FILTER GEO_DISTANCE(p.at, @q) < 15000 SORT p.n RETURN p.n", [0.71, 1]),
}
ADD_MATCH = "INSERT {_key: 'new', n: -1, text: 'word7', at: [0.71, 1]} INTO places"
searches = pytest.mark.parametrize(("search", "q"), SEARCHES.values(), ids=SEARCHES)


@pytest.fixture(scope="module")
def db(tmp_path_factory):
    with Fleet(tmp_path_factory.mktemp("searches")) as fleet, ThemisClient(fleet.start().endpoint, timeout=120) as db:
        db.query("FOR n IN 1..600 INSERT {n, text: CONCAT('word', n % 200), at: [n / 10, 1]} INTO places")
        db.create_index("places", ["text"], type="fulltext", wait=True)
        db.create_index("places", ["at"], name="similar", type="vector", dimensions=2, wait=True)
        db.create_index("places", ["at"], type="geo", wait=True)
        yield db


@searches
def test_every_form_reads_few_documents(db, search, q):
    expected, by_variable = db.query(search, q=q), search.replace("@q", "q")
    forms = [
        (db.query, f"LET found = ({search}) FOR n IN found RETURN n"),
        (db.query, f"FOR n IN UNION(({search}), []) RETURN n"),
        (db.query, f"LET q = NOOPT(@q) {by_variable}"),
        (db.query, f"FOR q IN [@q] {by_variable}"),
        (db.with_options(atomic=True).query, search),
        (db.run_script, search),
        (db.run_script, f"LET q = FIRST(INSERT {{q: @q}} INTO log RETURN NEW.q); {by_variable}"),
        (db.run_script, f"LET found = ({search}); {ADD_MATCH}; REMOVE 'new' IN places; FOR n IN found RETURN n"),
        (lambda text, q: db.run_transaction(lambda tx: tx.query(text, {"q": q})), search),
    ]
    assert len(expected) == 3
    for run, text in forms * 2:
        rows = run(text, q=q)
        assert rows == expected, text
        assert rows.stats.documents_scanned + rows.stats.documents_looked_up < 60, text


@searches
def test_a_search_sees_the_earlier_writes_of_its_script(db, search, q):
    changed = f"{ADD_MATCH}; LET old = FIRST(FOR p IN places FILTER p.n == 7 REMOVE p IN places RETURN OLD)"
    undone = "REMOVE 'new' IN places; INSERT old INTO places"
    ((before, after),) = db.run_script(
        f"LET a = ({search}); {changed}; LET b = ({search}); {undone}; RETURN [a, b]", q=q
    )
    assert set(before) ^ set(after) == {7, -1}


@searches
def test_a_match_that_appears_before_the_commit_is_a_conflict(db, search, q):
    attempts = []

    def attempt(tx):
        attempts.append(-1 in tx.query(search, {"q": q}))
        tx.query("INSERT {} INTO log")
        if len(attempts) == 1:
            db.query(ADD_MATCH)

    db.run_transaction(attempt)
    db.query("REMOVE 'new' IN places")
    assert attempts == [False, True]


@searches
def test_a_search_whose_value_depends_on_the_document_scans(db, search, q):
    text = search.replace("SEARCH ANALYZER(p.text == @q, 'text_en')", "FILTER @q IN TOKENS(p.text, 'text_en')")
    text = text.replace("BM25(p)", "p.n").replace("@q", "q").replace("places", "places LET q = NOOPT(p.n && @q)")
    assert db.query(text, q=q) == db.query(search, q=q)
