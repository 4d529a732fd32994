"""Full-text search: matches and scores, with and without the inverted index."""

from __future__ import annotations

import math
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from server.tests.unit.query.helpers import NOW_MS, ClusterStore
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.query.engine import Statement, execute_query
from themis_server.query.errors import Number, QueryError

TEXTS: dict[str, dict[str, Any]] = {
    "1": {"title": "Foxes", "body": "The quick brown fox jumps over the lazy dog", "n": 1},
    "2": {"title": "Dogs", "body": "A dog that runs after dogs, and is as quick as a fox", "n": 2},
    "3": {"title": ["Running", "Dogs and foxes"], "body": None},
    "4": {"title": "Füchse", "body": "Ein Fuchs läuft, zwei Füchse laufen", "tags": ["a", "b"]},
    "5": {},
}


def store(documents: dict[str, Any] = TEXTS, *, has_words: bool = False) -> MemoryStore:
    made = MemoryStore()
    made.create("texts", [{"_key": key, **document} for key, document in documents.items()])
    made.has_words = has_words
    return made


def search(text: str, of: MemoryStore | None = None, rules: tuple[str, ...] = (), **params: Any) -> list[Any]:
    question = Statement(text, params, rules=rules)
    return list(execute_query(question, of or store(), now_ms=NOW_MS, random=Random(7)).rows)


@pytest.mark.parametrize(
    ("condition", "found"),
    [
        ('ANALYZER(d.body == "fox", "text_en")', "12"),
        ('ANALYZER("fox" == d.body, "text_en")', "12"),
        ('ANALYZER(d.body != "fox", "text_en")', "345"),
        ('ANALYZER(d.body IN TOKENS("lazy runner runs", "text_en"), "text_en")', "12"),
        ('ANALYZER(TOKENS("dogs running", "text_en") ALL IN d.body, "text_en")', "2"),
        ('ANALYZER(TOKENS("dogs running", "text_en") ALL == d.title, "text_en")', "3"),
        ('ANALYZER(TOKENS("dogs lazy", "text_en") NONE IN d.body, "text_en")', "345"),
        ('ANALYZER(d.body == "fuch", "text_de")', "4"),
        ('PHRASE(d.body, "quick brown", "text_en")', "1"),
        ('PHRASE(d.body, "quick", 1, "fox", "text_en")', "1"),
        ('ANALYZER(PHRASE(d.body, "dogs that run"), "text_en")', "2"),
        ('PHRASE(d.title, "dogs running", "text_en")', ""),
        ('ANALYZER(STARTS_WITH(d.body, "ju"), "text_en")', "1"),
        ('ANALYZER(LEVENSHTEIN_MATCH(d.body, "quikc", 1), "text_en")', "12"),
        ('ANALYZER(LIKE(d.body, "%ump"), "text_en") OR ANALYZER(d.body LIKE "ju%", "text_en")', "1"),
        ('ANALYZER(d.body > "r", "text_en") AND d.n == 2', "2"),
        ('MIN_MATCH(ANALYZER(d.body == "dog", "text_en"), d.n == 1, d.n > 5, 2)', "1"),
        ('BOOST(ANALYZER(d.title == "dog", "text_en"), 3)', "23"),
        ("EXISTS(d.body)", "124"),
        ('EXISTS(d.title, "string")', "124"),
        ('d.tags == "b"', "4"),
        ("d.n IN [2, 3]", "2"),
        ("NOT EXISTS(d.title) AND @on", "5"),
    ],
)
def test_a_search_finds(condition: str, found: str) -> None:
    params: dict[str, Any] = {"on": True} if "@on" in condition else {}
    text = f"FOR d IN texts SEARCH {condition} SORT d._key RETURN d._key"
    for has_words in (False, True):
        assert search(text, store(has_words=has_words), **params) == list(found), f"has words: {has_words}"


@pytest.mark.parametrize("typed", ["universités fermées", "l\u2019université fermé", "UNIVERSITE FERMEE"])
@pytest.mark.parametrize(
    "condition", ['PHRASE(d.body, @typed, "text_fr")', 'ANALYZER(TOKENS(@typed, "text_fr") ALL IN d.body, "text_fr")']
)
def test_endings_are_found_with_and_without_their_accents(condition: str, typed: str) -> None:
    documents = {"1": {"body": "Une université fermée hier"}, "2": {"body": "Une université ouverte"}}
    text = f"FOR d IN texts SEARCH {condition} SORT BM25(d) DESC LIMIT 5 RETURN [d._key, BM25(d)]"
    ((key, score),) = search(text, store(documents), typed=typed)
    assert (key, score > 0) == ("1", True)
    assert search(text, store(documents, has_words=True), typed=typed) == [["1", pytest.approx(score)]]


@pytest.mark.parametrize(
    ("condition", "value"),
    [
        ('PHRASE(d.body, "quick brown", @value)', "text_en"),
        ('ANALYZER(PHRASE(d.body, "jumping over", @value), "text_de")', "text_en"),
        ('ANALYZER(PHRASE(d.body, "quick", @value), "text_en")', "brown"),
        ('ANALYZER(PHRASE(d.body, "quick", @value, "fox"), "text_en")', 1),
    ],
)
def test_any_part_of_a_phrase_may_be_a_parameter(condition: str, value: Any) -> None:
    for has_words in (False, True):
        assert search(f"FOR d IN texts SEARCH {condition} RETURN d._key", store(has_words=has_words), value=value) == [
            "1"
        ]


def test_scores_are_those_of_the_formulas() -> None:
    by = 'FOR d IN texts SEARCH ANALYZER(d.body == "dog", "text_en") SORT d._key RETURN'
    rare = math.log1p((3 - 2 + 0.5) / (2 + 0.5))
    average = (9 + 13 + 6) / 3
    expected = [rare * n * 2.2 / (n + 1.2 * (0.25 + 0.75 * length / average)) for n, length in ((1, 9), (2, 13))]
    assert search(f"{by} BM25(d)") == pytest.approx(expected)
    assert search(f"{by} BM25(d, 2, 0)") == pytest.approx([rare * n * 3 / (n + 2) for n in (1, 2)])
    idf = math.log(4 / 3) + 1
    assert search(f"{by} TFIDF(d)") == pytest.approx([idf, idf * math.sqrt(2)])
    assert search(f"{by} TFIDF(d, true)") == pytest.approx([idf / 3, idf * math.sqrt(2 / 13)])


def test_a_boost_counts_and_what_is_excluded_does_not() -> None:
    both = 'FOR d IN texts SEARCH ANALYZER({} OR d.body == "dog", "text_en") SORT BM25(d) DESC RETURN d._key'
    assert search(both.format('BOOST(d.body == "lazi", 9)')) == ["1", "2"]
    assert search(both.format('BOOST(d.body == "lazi", 0)')) == ["2", "1"]
    excluded = 'FOR d IN texts SEARCH ANALYZER(NOT (d.body == "dog"), "text_en") SORT d._key RETURN BM25(d)'
    assert search(excluded) == [0, 0, 0]


def test_the_best_are_read_first() -> None:
    documents = {str(at): {"body": "fox " * (at % 7) + "dog"} for at in range(300)}
    known = store(documents, has_words=True)
    text = 'FOR d IN texts SEARCH ANALYZER(d.body == "fox", "text_en") SORT BM25(d) DESC LIMIT 3 RETURN d.body'
    assert search(text, known) == ["fox " * 6 + "dog"] * 3
    assert "scan texts" not in known.asked


def test_a_node_with_all_data_ranks_without_fragments() -> None:
    spread = ClusterStore(3)
    spread.create("texts", [{"_key": str(at), "body": "fox " * (at % 7) + "dog"} for at in range(300)])
    spread.has_words = spread.has_all_data = True  # and no statement, which fragments would need
    text = 'FOR d IN texts SEARCH ANALYZER(d.body == "fox", "text_en") SORT BM25(d) DESC LIMIT 3 RETURN d.body'
    assert search(text, spread) == ["fox " * 6 + "dog"] * 3
    assert "scan texts" not in spread.asked


def test_scores_are_the_same_over_several_nodes() -> None:
    spread = ClusterStore(3)
    spread.create("texts", [{"_key": key, **document} for key, document in TEXTS.items()])
    text = 'FOR d IN texts SEARCH ANALYZER(d.body == "dog", "text_en") SORT BM25(d) DESC RETURN [d._key, BM25(d)]'
    spread.statement = Statement(text)
    assert search(text, spread) == search(text)


def test_invalid_scoring_is_rejected() -> None:
    with pytest.raises(QueryError, match="requires the variable of a FOR with a SEARCH") as raised:
        search("FOR d IN texts SORT BM25(d) RETURN d")
    assert raised.value.number == Number.FUNCTION_ARGUMENT_TYPE_MISMATCH
    with pytest.raises(QueryError, match="unknown analyzer text_xx"):
        search('FOR d IN texts SEARCH ANALYZER(d.a == "b", "text_xx") RETURN d')
    with pytest.raises(QueryError, match="unknown analyzer text_xx"):
        search('FOR d IN texts SEARCH PHRASE(d.a, "b", @name) RETURN d', name="text_xx")
    with pytest.raises(QueryError, match="NGRAM_MATCH with these arguments is not supported"):
        search('FOR d IN texts SEARCH NGRAM_MATCH(d.a, "b", 1) RETURN d')
    with pytest.raises(QueryError, match="SEARCH requires a FOR over a collection"):
        search("FOR d IN [1] SEARCH d == 1 RETURN d")


_WORDS = ("fox", "Foxes", "dog", "quick", "running", "run", "Bär", "bar", "3.5", "can't")
_texts = st.lists(st.sampled_from(_WORDS), max_size=6).map(" ".join)
_fields = st.sampled_from(["title", "body"])
_documents = st.lists(
    st.fixed_dictionaries({}, optional={"title": _texts, "body": st.none() | _texts | st.lists(_texts, max_size=2)}),
    max_size=12,
)
_leaves = st.one_of(
    st.builds('ANALYZER(d.{} IN TOKENS("{}", "text_en"), "text_en")'.format, _fields, _texts),
    st.builds('ANALYZER(TOKENS("{1}", "text_en") ALL IN d.{0}, "text_en")'.format, _fields, _texts),
    st.builds('PHRASE(d.{}, "{}", "text_en")'.format, _fields, _texts),
    st.just("EXISTS(d.title)"),
)
_inner = st.deferred(lambda: _conditions)
_conditions: st.SearchStrategy[str] = st.one_of(
    _leaves,
    st.builds("({} {} {})".format, _inner, st.sampled_from(["AND", "OR"]), _inner),
    st.builds("NOT ({})".format, _inner),
)


@pytest.mark.medium
@given(documents=_documents, condition=_conditions, limit=st.integers(1, 4))
def test_the_inverted_index_changes_no_result(documents: list[Any], condition: str, limit: int) -> None:
    all_of_them = {str(at): document for at, document in enumerate(documents)}
    plain, known = store(all_of_them), store(all_of_them, has_words=True)
    found = f"FOR d IN texts SEARCH {condition} RETURN d._key"
    assert search(found, known) == search(found, plain, rules=("-all",))
    best = f"FOR d IN texts SEARCH {condition} SORT BM25(d) DESC LIMIT {limit} RETURN BM25(d)"
    assert search(best, known) == pytest.approx(search(best, plain, rules=("-all",)))
