"""MATCH_TEXT, HIGHLIGHT, prefixes, typos and phrases: with the inverted index, without it, and by a model."""

from __future__ import annotations

import html
import re
from itertools import pairwise, product
from random import Random

import msgspec
import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from server.tests.unit.indexes.in_memory import segment_of
from server.tests.unit.query.helpers import NOW_MS
from server.tests.unit.query.optimizer.test_fulltext_search import search, store
from themis_server.indexes.fulltext.analyzers import tokenize, unstemmed, word_places
from themis_server.indexes.fulltext.inverted_index import Field, TextFormat, field_names
from themis_server.indexes.fulltext.postings import PostingsReader
from themis_server.indexes.fulltext.terms import AnalyzedText
from themis_server.indexes.segments import KEY_BYTES
from themis_server.query.engine import Statement, execute_query
from themis_server.query.errors import QueryError
from themis_server.query.fulltext.search_box import SearchBox
from themis_server.query.fulltext.search_options import SearchOptions
from themis_server.query.store import term_matches
from themis_server.storage import values

PRODUCTS = {
    "phones": {"title": "Wireless headphones", "body": "Over the ear, with noise cancelling"},
    "mouse": {"title": "Wireless mouse", "body": "A small mouse for travel"},
    "wired": {"title": "Studio set", "body": ["Wired headphones", "noise meter, cancelling fee"]},
    "card": {"title": "Card", "body": "card"},
    "cart": {"title": "Garden tools", "body": "A spade, a rake, a hose, two pairs of gloves, seeds and one cart"},
    "tv": {"title": 'TV 27" 4711', "body": "Made in New York"},
    "café": {"title": "Café crème", "body": None},
}
RANKED = "FOR d IN texts SEARCH MATCH_TEXT([d.title, d.body], @q, @o) SORT BM25(d) DESC LIMIT 10 RETURN d._key"
SYNONYMS = {"synonyms": [["tv", "television"], ["nyc", "new york"], ["rodent pet", "mouse"]]}


@pytest.mark.parametrize(
    ("text", "options", "found"),
    [
        ("wireles headph", {}, "phones wired mouse"),
        ("wireles headph", {"operator": "and"}, "phones"),
        ("wireles headph", {"typos": False, "prefix": False}, ""),
        ("headph ", {}, ""),
        ("hedph", {}, "phones wired"),
        ("haedphoens ", {"weights": [0, 1]}, "wired phones"),
        ("cancelli", {"typos": False}, "wired phones"),
        ("cart", {"weights": [100, 1]}, "cart card"),
        ('"noise cancelling"', {}, "phones"),
        ('"headphones noise"', {}, ""),
        ("\u201cnoise cancelling\u201d mouse", {}, "phones"),
        ('"wireless mou', {"operator": "and"}, "mouse"),
        ('27" tv', {"operator": "and"}, "tv"),
        ("wireless -mouse", {}, "phones"),
        ('noise -"noise cancelling"', {}, "wired"),
        ("-wireless -a -card -tv -studio", {}, "café"),
        ("4712 ", {}, ""),
        ("garden s ", {"operator": "and"}, ""),
        ("television", SYNONYMS, "tv"),
        ("nyc", SYNONYMS, "tv"),
        ("rodent pet", {**SYNONYMS, "operator": "and"}, "mouse"),
        ("the mouse", {"stopWords": ["The"]}, "mouse"),
        ("the", {"stopWords": ["The"]}, "phones"),
        ("CAFE crè", {"analyzer": "text_fr", "operator": "and"}, "café"),
        ('!? - ""', {}, ""),
        (None, None, ""),
    ],
)
def test_a_search_box_finds_in_order(text, options, found) -> None:
    for has_words in (False, True):
        assert search(RANKED, store(PRODUCTS, has_words=has_words), q=text, o=options) == found.split()


@pytest.mark.parametrize(
    ("text", "options", "message"),
    [
        ("a", {"typo": False}, "unknown field `typo`"),
        ("a", {"weights": [1]}, "1 weights for 2 texts"),
        ("a", {"weights": [1, -1]}, "weights"),
        ("a", {"analyzer": "identity"}, "not a text analyzer"),
        (5, {}, "must be a string, not 5"),
        pytest.param("a " * 1025, {}, "1,025 words; shorten it to 1,024", id="long"),
    ],
)
def test_invalid_arguments_are_errors(text, options, message) -> None:
    for has_words in (False, True):
        with pytest.raises(QueryError, match=message):
            search(RANKED, store(PRODUCTS, has_words=has_words), q=text, o=options)


def test_a_correction_counts_fully_only_for_an_unknown_word() -> None:
    documents = {"rare": {"body": "zebra"}, **{f"common{at}": {"body": "grass"} for at in range(3)}}
    documents |= {f"other{at}": {"body": "hill"} for at in range(6)}
    for has_words in (False, True):
        assert search(RANKED, store(documents, has_words=has_words), q="zebar grass ", o={})[0] == "rare"
        known = store({**documents, "known": {"body": "zebar"}}, has_words=has_words)
        assert search(RANKED, known, q="zebar grass ", o={})[::4] == ["known", "rare"]


@pytest.mark.parametrize(
    ("before", "typos", "found", "warnings"), [(31, True, 1, 0), (32, True, 0, 1), (32, False, 0, 0)]
)
def test_a_text_with_too_many_words_for_typos_warns(before, typos, found, warnings) -> None:
    statement = Statement(RANKED, {"q": "zzzz " * before + "gardne ", "o": {"typos": typos}})
    result = execute_query(statement, store(PRODUCTS, has_words=True), now_ms=NOW_MS, random=Random(7))
    assert (len(list(result.rows)), len(result.run.warnings)) == (found, warnings)


def test_a_search_needs_paths_and_takes_its_analyzer() -> None:
    with pytest.raises(QueryError, match="needs paths"):
        search("FOR d IN texts SEARCH MATCH_TEXT(LOWER(d.title), 'a') RETURN d")
    german = "FOR d IN texts SEARCH ANALYZER(MATCH_TEXT(d.title, 'fuchs', {typos: false}), 'text_de') RETURN d._key"
    assert search(german, store(has_words=True)) == ["4"]


@pytest.mark.parametrize(
    ("text", "ranked", "others"),
    [
        ("--overwrite", ["Pass --overwrite to replace the files that exist", "Overwrite"], ["Keep"]),
        ("12-40", ["Heavy hinge of steel with screws, 12-40", "40-12", "12"], []),
        ("上海", ["上海今天多云转晴，最高气温二十度", "晚上，海"], ["北京"]),
        ("上海 天气", ["上海今天的天气很好，适合出门", "海上天气"], []),
        ("dog food", ["A big bag of dry dog food for the winter", "Food, dog", "Dog"], []),
        ("stainles ste", ["A bottle for hikers, of stainless steel", "Steel, stainless"], []),
        ("iphone 15", ["A clear case for the iPhone 15", "15 iPhone"], []),
        ("garden", ["Notes on the garden", "spring_garden_plan.pdf"], ["Kindergarten"]),
        ("garden plan", ["spring_garden_plan.pdf", "plan_garden.pdf"], []),
        ("gardn_plan", ["spring_garden_plan.pdf"], ["floor_plan.pdf"]),
        ("FileNotFoundException", ["FileNotFoundException", "java.io.FileNotFoundException"], ["Not a file"]),
        ("user_id", ["Look the user_id up in the table", "userId", "id of a user"], ["id"]),
        ("UserByNmae", ["getUserByName"], ["getUserById"]),
        ("wifi", ["WiFi", "Wi-Fi"], ["Fi Wi"]),
        ("wi-fi", ["Wi-Fi", "wifi", "Fi Wi"], []),
        ("smart phone", ["Smartphones", "Phone"], []),
        ("500 gb", ["A fast disk of 500GB", "500 disks of 8 GB"], []),
        ("500gb", ["500GB", "500 GB"], ["8 GB, 500 pieces"]),
        ("content disp", ["Read the content disposition", "disp, content"], []),
        ("gt-9", ["A long hinge for doors, GT-9", "GT 9S"], []),
        ("2024-03", ["scan_2024.03.15", "03 2024"], []),
        ("redoaktable", ["Red oak table", "old_red_oak_table.png"], ["Oak red table"]),
        ("xr20", ["XR-200"], ["XR-300"]),
        ("c++", ["Learning C++ at home in a month", "Vitamin C"], ["Cat"]),
        (".net", ["Web pages with ASP.NET and a database", "Net"], []),
        ('"c#"', ["C#"], ["C", "C++"]),
        ('"garden plan"', ["garden_plan.pdf"], ["plan_garden.pdf", "gardenplan"]),
        ("book -c++", ["C book"], ["C++ book"]),
        ("hub -wifi -garden", ["hub"], ["Wi-Fi hub", "garden_hub"]),
    ],
)
def test_joined_split_and_adjacent_words_rank_in_order(text, ranked, others) -> None:
    documents = {str(at): {"title": title} for at, title in enumerate([*others, *ranked[::-1]])}
    for has_words in (False, True):
        found = search(RANKED, store(documents, has_words=has_words), q=text, o={})
        assert [documents[key]["title"] for key in found] == ranked


_MIXED = st.lists(st.sampled_from([*"  _.-+#1猫，", "ab", "Ab", "cde", "Cde", "é"]), max_size=9).map("".join)


@pytest.mark.medium
@given(bodies=st.lists(st.lists(_MIXED, max_size=2), min_size=1, max_size=6), text=_MIXED, is_quoted=st.booleans())
def test_the_index_scores_joined_words_as_a_scan_does(bodies, text, is_quoted) -> None:
    text = f'"{text}"' if is_quoted else text
    documents = {str(at): {"body": body} for at, body in enumerate([*bodies, [text], [text.replace(" ", "_")]])}
    clause = SearchBox(text, SearchOptions()).clause(("body",))
    fields = [Field("body", "text_en"), Field("body", unstemmed("text_en"))]
    stored = [
        (at.to_bytes(KEY_BYTES), values.pack(1, msgspec.json.encode(one))) for at, one in enumerate(documents.values())
    ]
    segment = segment_of(TextFormat(field_names(fields)), stored)
    for attribute, analyzer, terms, _ in term_matches(clause.query, *clause.weights):
        reader = PostingsReader(segment.content[Field(attribute, analyzer)], lambda _: None)
        texts = [AnalyzedText(one["body"], analyzer) for one in documents.values()]
        for term in terms:
            counts = [[row, one.frequency(term)] for row, one in enumerate(texts) if one.frequency(term)]
            assert reader.postings(term).tolist() == counts, term
    query = "FOR d IN texts SEARCH MATCH_TEXT(d.body, @q) SORT BM25(d) DESC, d._key LIMIT 3 RETURN d._key"
    assert search(query, store(documents, has_words=True), q=text) == search(query, store(documents), q=text)


def test_all_words_in_the_heaviest_field_come_first() -> None:
    documents = {"title": {"title": "Light shoes for running on long roads"}, "body": {"body": "Running shoes"}}
    for has_words, (weights, first) in product((False, True), (([1.1, 1], "title"), ([1, 1], "body"))):
        assert (
            search(RANKED, store(documents, has_words=has_words), q="running shoes", o={"weights": weights})[0] == first
        )


def within(word: str, edits: int) -> set[str]:
    """Everything that some single edits make of a word of the letters b, c and k."""
    found = {word}
    for _ in range(edits):
        for head, tail in [(one[:at], one[at:]) for one in found for at in range(len(one) + 1)]:
            found |= {head + tail[1:], head + tail[1:2] + tail[:1] + tail[2:]}
            found |= {head + letter + rest for letter in "bck" for rest in (tail, tail[1:])}
    return found


_WORDS = st.text("bck", min_size=1, max_size=5)
_BODIES = st.lists(st.lists(st.lists(_WORDS, max_size=4), max_size=2), min_size=1, max_size=8)


def assert_finds(condition: str, bodies: list[list[list[str]]], holds, **params) -> None:
    documents = {str(at): {"body": list(map(" ".join, body))} for at, body in enumerate(bodies)}
    loop = f"FOR d IN texts SEARCH ANALYZER({condition}, 'text_en')"
    ranked = f"{loop} SORT BM25(d) DESC, d._key LIMIT @n RETURN [d._key, BM25(d)]"
    indexed = store(documents, has_words=True)
    scanned = search(ranked, store(documents), n=99, **params)
    assert sorted(key for key, _ in scanned) == [str(at) for at, body in enumerate(bodies) if holds(body)]
    assert search(ranked, indexed, n=2, **params) == scanned[:2]
    assert search(f"{loop} COLLECT WITH COUNT INTO n RETURN n", indexed, **params) == [len(scanned)]


@pytest.mark.medium
@given(bodies=_BODIES, word=_WORDS, edits=st.integers(0, 3))
@example(bodies=[[["kbc"]], [["bkc"]], [["b"]]], word="cb", edits=2)
@example(bodies=[[["kcbbb"]], [["cbbbk"]]], word="cbkbbb", edits=2)
def test_fuzzy_matches_are_those_of_single_edits(bodies, word, edits) -> None:
    near = within(word, edits)

    def holds(body):
        return any(near.intersection(text) for text in body)

    assert_finds("LEVENSHTEIN_MATCH(d.body, @w, @e)", bodies, holds, w=word, e=edits)


@pytest.mark.medium
@given(
    bodies=_BODIES,
    prefix=st.text("bck", max_size=2),
    phrase=st.lists(_WORDS.map(lambda word: word[:1]), min_size=1, max_size=3),
)
def test_prefixes_phrases_and_negations_combine(bodies, prefix, phrase) -> None:
    bodies = [[[word[:2] for word in text] for text in body] for body in bodies]

    def holds(body):
        has_phrase = any(f" {' '.join(phrase)} " in f" {' '.join(text)} " for text in body)
        return any(word.startswith(prefix) for text in body for word in text) and not has_phrase

    assert_finds("STARTS_WITH(d.body, @p) AND NOT PHRASE(d.body, @f)", bodies, holds, p=prefix, f=" ".join(phrase))


@pytest.mark.medium
@given(bodies=_BODIES, words=st.lists(_WORDS, min_size=1, max_size=3), needs_all=st.booleans())
def test_typos_respellings_and_the_prefix_follow_the_model(bodies, words, needs_all) -> None:
    def has(body, at):
        near, is_last = within(words[at], len(words[at]) >= 4), at == len(words) - 1
        starts = tuple(near if len(words[at]) >= 5 else words[at : at + 1]) if is_last else ()
        runs = [words[first : first + size] for size in (2, 3) for first in range(max(0, at - size + 1), at + 1)]
        near |= {joined for run in runs if len(joined := "".join(run)) >= 4}
        is_split = len(words[at]) >= 4 and any(words[at] == a + b for text in body for a, b in pairwise(text))
        return is_split or any(word in near or word.startswith(starts) for text in body for word in text)

    def holds(body):
        return (all if needs_all else any)(has(body, at) for at in range(len(words)))

    options = {"operator": "and" if needs_all else "or"}
    assert_finds("MATCH_TEXT(d.body, @q, @o)", bodies, holds, q=" ".join(words), o=options)


@pytest.mark.medium
@pytest.mark.parametrize(
    "condition",
    [
        "MATCH_TEXT([d.title, d.body], 'guitra strin -drum')",
        "MATCH_TEXT(d.body, '\"string guitar\"')",
        "STARTS_WITH(d.body, 'gui')",
        "LEVENSHTEIN_MATCH(d.body, 'giutra', 2)",
        "PHRASE(d.body, 'string guitar') AND d.body != 'drum'",
    ],
)
def test_a_top_ten_reads_few_documents_and_a_total_none(condition) -> None:
    bodies = ["guitar string"] * 47 + ["string guitar", "drum string guitar", "flute"]
    of = store({str(at): {"body": bodies[at % 50] + " x" * (at % 23)} for at in range(600)}, has_words=True)
    for tail, most in (("SORT BM25(d) DESC LIMIT 10 RETURN d", 50), ("COLLECT WITH COUNT INTO n RETURN n", 0)):
        statement = Statement(f"FOR d IN texts SEARCH ANALYZER({condition}, 'text_en') {tail}", {})
        result = execute_query(statement, of, now_ms=NOW_MS, random=Random(7))
        assert len(rows := list(result.rows)) == 10 or rows[0] >= 12
        assert result.stats.documents_scanned + result.stats.documents_looked_up <= most


def test_the_matches_that_pass_a_filter_are_counted_under_a_profile() -> None:
    of = store({str(at): {"body": "guitar", "n": at} for at in range(10)}, has_words=True)
    query = "FOR d IN texts SEARCH MATCH_TEXT(d.body, 'guitar') FILTER d.n < 3 COLLECT WITH COUNT INTO n RETURN n"
    assert list(execute_query(Statement(query, {}, profile=True), of, now_ms=NOW_MS, random=Random(7)).rows) == [3]


@pytest.mark.parametrize(
    ("value", "text", "options", "fragments"),
    [
        ("<mark>a</mark> & 'dogs'", "dog", {}, ["&lt;mark&gt;a&lt;/mark&gt; &amp; &#x27;<mark>dogs</mark>&#x27;"]),
        ("😀 Straße ﬁnal, l’été", "strasse finla", {}, ["😀 <mark>Straße</mark> <mark>ﬁnal</mark>, l’été"]),
        ("红色的猫和狗", "猫和", {}, ["红色的<mark>猫和</mark>狗"]),
        ("red wine, red car", '"red car" -wine', {}, ["red wine, <mark>red car</mark>"]),
        (["cat", 5, "cow", "cat dog"], "cat dog ", {}, ["<mark>cat</mark> <mark>dog</mark>", "<mark>cat</mark>"]),
        ("aa cat bb cc dd ee dog ff", "cat dog ", {"fragmentSize": 9, "fragments": 1}, ["aa <mark>cat</mark> bb"]),
        ("a long sentence", "sentence", {"fragmentSize": 2}, ["<mark>sentence</mark>"]),
        ("in New York", "nyc", SYNONYMS, ["in <mark>New York</mark>"]),
        ("my_garden_plan.pdf", "my", {}, ["<mark>my</mark>_garden_plan.pdf"]),
        ("io.FileNotFound", "NotFound", {}, ["io.File<mark>NotFound</mark>"]),
        ("Wi-Fi, 500GB", "wifi 500 gb", {}, ["<mark>Wi-Fi</mark>, <mark>500GB</mark>"]),
        ("学习C++，@bob", "c++ bob", {}, ["学习<mark>C++</mark>，@<mark>bob</mark>"]),
        ("ﬁle_name", "name", {}, ["<mark>ﬁle_name</mark>"]),
        (None, "cat", {}, []),
    ],
)
def test_highlights(value, text, options, fragments) -> None:
    assert search("RETURN HIGHLIGHT(@v, @q, @o)", v=value, q=text, o=options) == [fragments]


@pytest.mark.medium
@given(text=st.text(st.sampled_from("ab <>&'\"-.²½ß\u0301\u00ad\u200b\u3002猫™1\n_B+#，")))
def test_a_highlight_keeps_any_text(text) -> None:
    words = tokenize(text)
    assert words == [word for chunk in text.split() for word in tokenize(chunk)]
    assert len(word_places(text)) == len(words)
    typed = " ".join(words)
    query = "RETURN [MATCH_TEXT(@t, @q), HIGHLIGHT(@t, @q, {fragmentSize: 0}), MATCH_TEXT('a', @t)]"
    ((matches, fragments, _),) = search(query, t=text, q=typed)
    assert matches == bool(fragments)
    assert [html.unescape(re.sub("</?mark>", "", one)) for one in fragments] == [text] * matches
