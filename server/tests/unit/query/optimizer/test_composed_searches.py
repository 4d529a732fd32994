"""Text and vector searches give the rows of a scan and read few documents, wherever their loop is."""

from __future__ import annotations

from random import Random
from typing import Any

import pytest

from server.tests.unit.query.helpers import NOW_MS
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import Statement, execute_query, explain
from themis_server.query.errors import QueryError

COUNT = 300


def _article(n: int, random: Random) -> dict[str, Any]:
    body, vector = f"topic{n % 20} " + "filler " * (n % 13), [random.gauss(0, 1) for _ in range(3)]
    return {
        "_key": f"a{n}",
        "n": n,
        "lang": ["en", "New York"][n // 20 % 2],
        "is_new": n % 3 == 0,
        "body": body,
        "v": vector,
        "meta": {"body": body, "v": vector, "owner": n % 7},
        "notes": [{"text": "filler"}, {"text": body}] if n % 11 else "no array",
    }


@pytest.fixture(scope="module")
def store() -> MemoryStore:
    made, random = MemoryStore(), Random(1)
    made.create("articles", [_article(n, random) for n in range(COUNT)])
    made.create("asks", [{"_key": f"q{n}", "text": f"topic{n}", "v": [n, 1, -1], "owner": n} for n in range(2)])
    made.has_words = True
    return made


def execute(text: str, store: MemoryStore, *rules: str, **options: Any) -> tuple[list[Any], Any]:
    params = {name: value for name, value in {"v": [1, 2, 3], "at": 1, "name": "owner"}.items() if f"@{name}" in text}
    found = execute_query(Statement(text, params, rules=rules, **options), store, now_ms=NOW_MS, random=Random(7))
    return list(found.rows), found.run


def matching(path: str = "a.body", text: str = "'topic1'", more: str = "") -> str:
    return f"FOR a IN articles SEARCH ANALYZER({path} IN TOKENS({text}, 'text_en'){more}, 'text_en')"


BEST = "SORT BM25(a) DESC, a.n LIMIT 3 RETURN [a.n, ROUND(BM25(a) * 1e6)]"
KEYS = "(FOR n IN 0..149 RETURN CONCAT('articles/a', 2 * n + 1))"


def nearest(path: str = "a.v", to: str = "@v", where: str = "") -> str:
    return f"FOR a IN articles {where} SORT COSINE_SIMILARITY({path}, {to}) DESC, a.n LIMIT 3 RETURN a.n"


@pytest.mark.medium
@pytest.mark.parametrize(
    "text",
    [
        f"FOR q IN asks RETURN ({matching(text='q.text')} {BEST})",
        f"FOR q IN asks {matching(text='q.text')} {BEST}",
        f"FOR q IN asks {matching(text='q.text')} RETURN a.n",
        f"FOR q IN asks RETURN ({matching(text='q.text')} FILTER a.meta.owner == q.owner {BEST})",
        f"FOR q IN asks RETURN FIRST({matching(text='q.text')} SORT BM25(a) DESC, a.n RETURN a.n)",
        f"RETURN ['topic1', 'topic2'][* RETURN ({matching(text='CURRENT')} {BEST})]",
        f"{matching(text='DOCUMENT(asks, ' + repr('q1') + ').text')} {BEST}",
        f"{matching()} FOR q IN asks FILTER q.owner == a.n % 2 {BEST}",
        f"{matching('a.meta.body')} {BEST}",
        f"{matching('a.notes[*].text')} {BEST}",
        f"{matching('a.notes[1].text')} {BEST}",
        f"{matching('a.notes[-1].text')} {BEST}",
        f"{matching('a.notes[@at].text')} {BEST}",
        f"{matching()} AND a.lang == 'New York' {BEST}",
        f"LET keys = {KEYS} {matching()} FILTER a._id IN keys {BEST}",
        f"FOR q IN asks RETURN ({nearest(to='q.v')})",
        f"FOR q IN asks {nearest(to='q.v')}",
        f"FOR q IN asks RETURN ({nearest(to='q.v', where='FILTER a.meta.owner == q.owner')})",
        nearest(to="DOCUMENT('asks/q1').v"),
        nearest("a.meta.v"),
        nearest(where="FILTER a.meta[@name] == 3 && TYPENAME(a.n) == 'number'"),
        nearest(where="FOR copy IN 1..2"),
        f"LET keys = {KEYS} {nearest(where='FILTER a._id IN keys')}",
        "FOR a IN articles LET s = COSINE_SIMILARITY(a.v, @v) FILTER s > 0.97 SORT s DESC LIMIT 99 RETURN a.n",
        "FOR a IN articles FILTER 1.5 >= L2_DISTANCE(a.v, @v) - 0 SORT L2_DISTANCE(a.v, @v) LIMIT 1 RETURN a.n",
        "FOR a IN articles FILTER 2 >= L2_DISTANCE(a.v, @v) SORT L2_DISTANCE(a.v, @v) RETURN a.n",
        "FOR a IN articles FILTER COSINE_SIMILARITY(a.v, @v) > 0.97 SORT a.n RETURN a.n",
        "FOR a IN articles LET far = L2_DISTANCE(a.v, @v) FILTER far < 2 COLLECT AGGREGATE n = SUM(a.n) RETURN n",
        "FOR q IN asks FOR a IN articles FILTER COSINE_SIMILARITY(a.v, q.v) > 0.99 SORT q._key, a.n RETURN a.n",
    ],
)
def test_a_search_uses_its_index(store: MemoryStore, text: str) -> None:
    rows, run = execute(text, store)
    assert rows
    assert all(row is not None and row != [] for row in rows)
    assert rows == execute(text, store, "-all")[0]
    assert not run.warnings
    assert run.stats.documents_read < 50


def test_without_a_column_file_only_a_further_sort_key_needs_all_of_a_tie() -> None:
    equal = MemoryStore()
    equal.create("articles", [{"_key": f"a{n}", "n": n, "body": "topic1 " * (1 + (n < 2))} for n in range(200)])
    equal.has_words = True
    for keys, reads_all in (("BM25(a) DESC", False), ("BM25(a) DESC, a.n DESC", True)):
        rows, run = execute(text := f"{matching()} SORT {keys} LIMIT 20 RETURN a.n", equal)
        assert (rows, run.stats.documents_read > 50) == (execute(text, equal, "-all")[0], reads_all)


def test_a_join_of_many_rows_changes_from_searches_to_a_hash_table(store: MemoryStore) -> None:
    text = f"FOR owner IN 1..60 RETURN ({nearest(where='FILTER a.meta.owner == owner % 7')})"
    store.asked.clear()
    rows, _ = execute(text, store)
    assert 1 <= store.asked.count("nearest of articles") < 10
    assert store.asked.count("scan articles") == 1
    assert rows == execute(text, store, "-nearest-first")[0]


@pytest.mark.parametrize(
    ("inside", "after"),
    [
        ("a.n == 21", "a.n == 21"),
        ("a.n IN [21, 41]", "a.n IN [21, 41]"),
        ("a.n IN REVERSE([21, 41])", "a.n IN [21, 41]"),
        ("a.n > 100", "a.n > 100"),
        ("a.n > -@at", "true"),
        ("IN_RANGE(a.n, 20, 70, true, true)", "a.n >= 20 && a.n <= 70"),
        ("a.is_new == true", "a.is_new"),
        ("a.is_new != TO_BOOL(1)", "!a.is_new"),
        ("ANALYZER(a._key == 'a21', 'identity')", "a.n == 21"),
    ],
)
def test_what_is_no_text_narrows_a_search_and_leaves_its_scores(store: MemoryStore, inside: str, after: str) -> None:
    expected, _ = execute(f"{matching()} FILTER {after} {BEST}", store)
    assert min(score for _, score in expected) > 0
    for text in (matching(more=f" AND {inside}"), f"{matching()} AND {inside}"):
        rows, run = execute(f"{text} {BEST}", store)
        assert (rows, run.warnings) == (expected, [])


@pytest.mark.parametrize(
    ("condition", "found"),
    [
        ("ANALYZER(p.notes[*].text == 'fox', 'text_en')", "12"),
        ("ANALYZER(p.notes[0].text == 'fox', 'text_en')", "1"),
        ("ANALYZER(p.notes[*].replies[*].text == 'fox', 'text_en')", "3"),
        ("PHRASE(p.notes[*].text, 'blue jay', 'text_en')", "1"),
        ("PHRASE(p.notes[*].text, 'foxes blue', 'text_en')", ""),
        ("p.notes[*].text == 'Blue jays'", "1"),
        ("p.notes[*].text == ['Red foxes', 'Blue jays']", "1"),
        ("p.notes[*].stars > 3", "2"),
        ("EXISTS(p.notes[*].stars)", "2"),
    ],
)
def test_a_search_follows_arrays(condition: str, found: str) -> None:
    posts = MemoryStore()
    notes: list[Any] = [
        [{"text": "Red foxes"}, {"text": "Blue jays"}],
        [7, {"text": "A fox", "stars": 5}],
        [{"replies": [{"text": "fox"}]}],
        {"text": "fox"},
    ]
    posts.create("posts", [{"_key": str(at), "notes": one} for at, one in enumerate([*notes, *[None] * 30], 1)])
    for posts.has_words in (False, True):
        rows, run = execute(f"FOR p IN posts SEARCH {condition} SORT p._key RETURN p._key", posts)
        assert (rows, run.warnings) == (list(found), [])


@pytest.mark.parametrize(
    "condition",
    [
        "ANALYZER(LOWER(a.text) == 'topic1', 'text_en')",
        "ANALYZER('topic1' IN a.text, 'text_en')",
        "ANALYZER(PHRASE(CONCAT(a.text, ''), 'topic1'), 'text_en')",
        "a.notes[* FILTER CURRENT.stars > 1].text == 'fox'",
    ],
)
def test_an_operand_that_cannot_be_analyzed_is_refused(store: MemoryStore, condition: str) -> None:
    with pytest.raises(QueryError, match="cannot apply the analyzer"):
        execute(f"FOR a IN asks SEARCH {condition} RETURN 1", store)


@pytest.mark.parametrize(
    "search",
    [
        matching(text="''"),
        matching(text="' ?! '", more=" AND a.n > 1"),
        "FOR a IN articles SEARCH PHRASE(a.body, '', 'text_en')",
    ],
)
@pytest.mark.parametrize("rest", [BEST, "RETURN a"])
def test_a_search_without_terms_reads_nothing(store: MemoryStore, search: str, rest: str) -> None:
    rows, run = execute(f"{search} {rest}", store)
    assert (rows, run.stats.documents_read) == ([], 0)


@pytest.mark.parametrize(
    ("condition", "count", "is_read"),
    [
        ("a.body == 'filler'", 276, False),
        ("a.body == 'topic1' OR a.meta.body == 'topic2'", 30, False),
        ("['topic1', 'filler'] ALL IN a.body", 14, False),
        ("['topic1', null] ALL IN a.body", 0, False),
        ("a.body == REVERSE(['topic1'])", 0, False),
        ("a.body == 'topic1' AND TOKENS('', 'text_en') ALL IN a.body", 15, True),
        ("a.body == 'topic1' AND a.body != 'filler'", 1, False),
        ("PHRASE(a.body, 'filler topic1')", 0, False),
        ("PHRASE(a.body, 'filler', 1, 'topic1')", 0, True),
    ],
)
def test_postings_count_the_matches(store: MemoryStore, condition: str, count: int, is_read: bool) -> None:
    text = f"FOR a IN articles SEARCH ANALYZER({condition}, 'text_en') COLLECT WITH COUNT INTO n RETURN n"
    rows, run = execute(text, store)
    assert (rows, run.stats.documents_read > 0) == ([count], is_read)
    assert execute(text, store, "-all")[0] == [count]


def test_the_full_count_of_a_ranking_reads_only_its_page(store: MemoryStore) -> None:
    text = f"{matching(text=repr('filler'))} {BEST}"
    rows, run = execute(text, store, full_count=True)
    page, alone = execute(text, store)
    assert (rows, run.stats.full_count, run.stats.documents_read) == (page, 276, alone.stats.documents_read)


def test_a_score_that_stands_out_wins_the_fusion(store: MemoryStore) -> None:
    near, similarities = "1..50", "(1..50)[* RETURN 0.9 - CURRENT / 1000]"
    for ranking, scores in ((["part"], [3]), (["part", "other", "third"], [9000, 4, 3])):
        text = f"RETURN SCORE_FUSION([{ranking}, {near}], [{scores}, {similarities}], [1, 2])"
        (fused,), _ = execute(text, store)
        assert [one["value"] for one in fused if one["value"] not in ranking[1:]] == ["part", *range(1, 51)]
        assert sum(one["score"] for one in fused) == pytest.approx(1)
    assert execute("RETURN SCORE_FUSION([[], []], [[], []], [0, 0])", store)[0] == [[]]
    for arguments in ("[1], [1]", "[[1]], [[]]", "[[1]], [['1']]", "[[1]], 1", "[[1]], [[1]], [-1]"):
        rows, run = execute(f"RETURN SCORE_FUSION({arguments})", store)
        assert (rows, len(run.warnings)) == ([None], 1)


def test_rankings_are_fused_by_their_weights(store: MemoryStore) -> None:
    (fused,), _ = execute("RETURN RANK_FUSION([['a', {b: 1}, 'a'], [{b: 1.0}, true], [1]], [1, 2, 0], 1)", store)
    expected = [({"b": 1}, 1 / 3 + 2 / 2), (True, 2 / 3), ("a", 1 / 2), (1, 0)]
    assert fused == [{"value": value, "score": pytest.approx(score)} for value, score in expected]
    for arguments in ("[1]", "[[1], [2]], [1]", "[[1]], [-1]", "[[1]], null, 'k'"):
        rows, run = execute(f"RETURN RANK_FUSION({arguments})", store)
        assert (rows, len(run.warnings)) == ([None], 1)


@pytest.mark.parametrize(
    "call",
    [
        "FACETS(['lang', 'notes.text', 'meta.owner'], {top: 3}, (%s RETURN a))",
        "FACETS(['lang'], {groupBy: 'meta.owner'}, (%s FILTER a.n > 40 RETURN a))",
        "FACETS(['_key', 'notes[1].text'], null, (%s SORT a.n LIMIT 4 RETURN a))",
        "UNIQUE_BY((%s SORT BM25(a) DESC, a.n RETURN {n: a.n, of: a.meta.owner}), 'of', 3)",
    ],
)
def test_the_subquery_of_a_function_gives_it_what_a_scan_does(store: MemoryStore, call: str) -> None:
    rows, run = execute(text := f"RETURN {call % matching()}", store)
    assert (rows, run.warnings) == (execute(text, store, "-all")[0], [])
    assert 0 < run.stats.documents_read < 50


@pytest.mark.parametrize("arguments", ["'a', {}, []", "['a..b'], {}, []", "['a'], {limt: 1}, []", "['a'], {}, 1"])
def test_facets_warns_of_an_invalid_argument(store: MemoryStore, arguments: str) -> None:
    rows, run = execute(f"RETURN FACETS({arguments})", store)
    assert (rows, len(run.warnings)) == ([None], 1)


def test_a_plan_names_the_search_and_the_index_that_narrows_it() -> None:
    indexed = MemoryStore()
    indexed.create("articles", [{"_key": "a"}])
    indexed.index("articles", "n")
    plan = explain(Statement(f"{matching()} FILTER a.n == 1 {BEST}"), indexed, now_ms=NOW_MS, random=Random(0))
    assert "ranked full-text search on body with index" in plan.text
