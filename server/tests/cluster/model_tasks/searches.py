"""Text search, vector search, and both with a graph of permissions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

import numpy as np

from robustness.model_based.model.scores import bm25
from robustness.model_based.oracle import Ranking
from server.tests.cluster.model_tasks.data import Data, Document
from server.tests.cluster.model_tasks.task import TOP_TEN_READS, Task, ordered, query, unordered

Scores = Mapping[str, float]

_VECTOR: Final = [-1.5, 0.5, 1, 0, -0.5, 2, 0.25, 1]
_BEST: Final = "SORT BM25(a) DESC LIMIT 10 RETURN [a._key, BM25(a)]"
_NEAR: Final = "LET near = COSINE_SIMILARITY(a.embedding, @vector)"
_NEAREST: Final = f"{_NEAR} SORT near DESC LIMIT 10 RETURN [a._key, near]"
_PREFIX: Final = "STARTS_WITH(a.body, 'gui')"
_TYPO: Final = "LEVENSHTEIN_MATCH(a.body, 'gutiar', 1)"
_READABLE: Final = "LET readable = (FOR v IN 1..2 OUTBOUND 'users/ann' grants RETURN v._id)"


def _has(path: str, words: str = "'fox moon'") -> str:
    return f"ANALYZER(a.{path} IN TOKENS({words}, 'text_en'), 'text_en')"


_MATCHES: Final = f"FOR a IN articles SEARCH {_has('body')}"


def _relevance(documents: Mapping[str, Document], name: str, words: str = "fox moon") -> Scores:
    return bm25({key: one[name] for key, one in documents.items()}, words.split())


def _similarity(documents: Mapping[str, Document], vector: Sequence[float] = _VECTOR) -> Scores:
    matrix = np.array([one["embedding"] for one in documents.values()])
    cosines = matrix @ vector / np.linalg.norm(matrix, axis=1) / np.linalg.norm(vector)
    return dict(zip(documents, cosines.tolist(), strict=True))


def _where(data: Data, scores: Scores, passes: Callable[[Document], bool]) -> Scores:
    return {key: score for key, score in scores.items() if passes(data.documents["articles"][key])}


def _readable(data: Data, scores: Scores) -> Scores:
    granted = {edge["_to"] for edge in data.documents["grants"].values()}
    return {key: score for key, score in scores.items() if f"articles/{key}" in granted}


def _best_first(scores: Scores) -> list[str]:
    return sorted(scores, key=lambda key: (-round(scores[key], 9), key))


def _fused(*rankings: tuple[Scores, float]) -> Scores:
    fused: dict[str, float] = {}
    for scores, weight in rankings:
        for rank, key in enumerate(_best_first(scores)[:50], 1):
            fused[key] = fused.get(key, 0) + weight / (60 + rank)
    return fused


def _top_ten(name: str, text: str, scores: Scores, reads_max: int | None = TOP_TEN_READS) -> Task:
    assert len(scores) > 3, name
    params = {"vector": _VECTOR} if "@vector" in text else {}
    return query(name, text, Ranking(scores, 10, descending=True), reads_max, **params)


def _placements(data: Data, kind: str, loop: str, rest: str, scores: Scores) -> Iterator[Task]:
    """A top ten with and without a filter, in each place of a statement."""
    owned = _where(data, scores, lambda one: one["meta"]["owner"] == 7)
    for name, search, found in (
        (kind, f"{loop} {rest}", scores),
        (f"{kind}, nested filter", f"{loop} FILTER a.meta.owner == 7 {rest}", owned),
        (f"{kind}, filter", f"{loop} FILTER a.year >= 2028 {rest}", _where(data, scores, lambda a: a["year"] >= 2028)),
    ):
        yield _top_ten(name, search, found)
        yield _top_ten(f"{name}, in a subquery", f"LET hits = ({search}) FOR hit IN hits RETURN hit", found)
    by_row = f"FOR user IN [{{owner: 7}}] FOR hit IN ({loop} FILTER a.meta.owner == user.owner {rest}) RETURN hit"
    yield _top_ten(f"{kind}, filter of an outer row", by_row, owned)
    granted = f"{_READABLE} {loop} FILTER a._id IN readable {rest}"
    reads_max = TOP_TEN_READS + 2 * len(data.documents["grants"])  # the traversal reads edges and vertices
    yield _top_ten(f"{kind}, after a traversal", granted, _readable(data, scores), reads_max)
    second_key = rest.replace("DESC LIMIT 10", "DESC, a._key LIMIT 10, 10").partition("RETURN")[0] + "RETURN a._key"
    page = ordered(_best_first(scores)[10:20])
    params = {"vector": _VECTOR} if "@vector" in rest else {}
    yield query(f"{kind}, second page by two keys", f"{loop} {second_key}", page, TOP_TEN_READS, **params)


def _is_typed_match(article: Document) -> bool:
    return ("guitar" in article["body"] or "wolf" in article["body"]) and "rock" not in article["body"]


def text_tasks(data: Data) -> Iterator[Task]:
    """Rankings, and matches without one."""
    articles = data.documents["articles"]
    body, title = _relevance(articles, "body"), _relevance(articles, "title")
    yield from _placements(data, "text", _MATCHES, _BEST, body)
    weighted = {key: 3 * title.get(key, 0) + body.get(key, 0) for key in {*body, *title}}
    yield _top_ten("field weights", f"{_MATCHES} OR BOOST({_has('title')}, 3) {_BEST}", weighted)
    of_year = _where(data, body, lambda one: one["year"] == 2020)
    yield _top_ten("a number in SEARCH", f"{_MATCHES} AND a.year == 2020 {_BEST}", of_year)
    by_variable = f"LET words = NOOPT('fox moon') FOR a IN articles SEARCH {_has('body', 'words')} {_BEST}"
    yield _top_ten("terms of a LET", by_variable, body)
    summaries = _relevance({key: one["meta"] for key, one in articles.items()}, "summary")
    yield _top_ten("nested text", f"FOR a IN articles SEARCH {_has('meta.summary')} {_BEST}", summaries)
    both = f"FOR hit IN UNION(({_MATCHES} {_BEST}), (FOR a IN notes SEARCH {_has('body')} {_BEST}))"
    notes = _relevance(data.documents["notes"], "body")
    yield _top_ten("two collections", f"{both} SORT hit[1] DESC LIMIT 10 RETURN hit", {**body, **notes})

    def matching(name: str, condition: str, holds: Callable[[Document], bool]) -> Task:
        keys = [key for key, one in articles.items() if holds(one)]
        assert keys, name
        text = f"FOR a IN articles SEARCH ANALYZER({condition}, 'text_en') RETURN a._key"
        return query(name, text, unordered(keys), len(keys) + len(articles) // 20)

    yield matching(
        "Boolean",
        "a.body == 'wolf' AND (a.title == 'dog' OR a.title == 'cat') AND NOT (a.body == 'milk')",
        lambda a: "wolf" in a["body"] and ("dog" in a["title"] or "cat" in a["title"]) and "milk" not in a["body"],
    )
    yield matching("phrase", "PHRASE(a.body, 'rock salt')", lambda one: "rock salt" in one["body"])
    yield matching(
        "array of objects", "a.comments[*].text == 'frog'", lambda a: any("frog" in c["text"] for c in a["comments"])
    )
    yield matching("prefix", _PREFIX, lambda one: "guitar" in one["body"])
    yield matching("typo", _TYPO, lambda one: "guitar" in one["body"])
    yield matching("typed text", "MATCH_TEXT(a.body, 'gutiar -rock wol')", _is_typed_match)
    synonyms = "{synonyms: [['banjo', 'guitar']], stopWords: ['fox'], typos: false}"
    yield matching(
        "synonyms and stop words", f"MATCH_TEXT(a.body, 'fox banjo ', {synonyms})", lambda a: "guitar" in a["body"]
    )
    yield query(
        "highlighting",
        "FOR a IN articles SEARCH MATCH_TEXT(a.title, 'wolf') RETURN HIGHLIGHT(a.title, 'wolves wolf')",
        unordered(
            [one["title"].replace("wolf", "<mark>wolf</mark>")] for one in articles.values() if "wolf" in one["title"]
        ),
    )
    for name, condition in (("typed", "MATCH_TEXT(a.body, 'gutiar -rock wol')"), ("prefix", _PREFIX), ("typo", _TYPO)):
        ranked = f"FOR a IN articles SEARCH ANALYZER({condition}, 'text_en') SORT BM25(a) DESC LIMIT 10"
        scored = "RETURN BM25(a) > 0 && (CONTAINS(a.body, 'guitar') || CONTAINS(a.body, 'wolf'))"
        yield query(f"{name}, ranked", f"{ranked} {scored}", ordered([True] * 10), TOP_TEN_READS)
    yield query("empty input", f"FOR a IN articles SEARCH {_has('body', '@text')} {_BEST}", ordered([]), 0, text="")


def tie_tasks(data: Data) -> Iterator[Task]:
    """Further sort keys, when nearly all scores are equal."""
    articles, labels = data.documents["articles"], data.documents["labels"]

    def page(collection: str, rest: str, keys: Sequence[str], **params: Any) -> Task:
        text = f"FOR a IN {collection} SEARCH {_has('kind', repr('plain'))} {rest} RETURN a._key"
        return query(f"ties of {collection}: {rest}", text, ordered(keys), TOP_TEN_READS, **params)

    def best(order: Callable[[Document], Any], keys: Iterable[str] = articles) -> list[str]:
        return sorted(keys, key=lambda key: (-len(articles[key]["kind"]), order(articles[key]), key))

    score = "SORT BM25(a) DESC"
    yield page("articles", f"{score}, a._key LIMIT 10", best(lambda _: 0)[:10])
    yield page("articles", f"{score}, a.n DESC LIMIT 10, 10", best(lambda a: -a["n"])[10:20])
    by_owner = best(lambda a: (-a["year"], a["meta"]["owner"]))
    yield page("articles", f"{score}, a.@by DESC, a.meta.owner, a._id LIMIT 10", by_owner[:10], by="year")
    recent = best(lambda a: a["brand"], [key for key, one in articles.items() if one["year"] == 2029])
    yield page("articles", f"FILTER a.year == 2029 LET brand = a.brand {score}, brand, a._key LIMIT 10", recent[:10])
    yield page("labels", f"{score}, a._key DESC LIMIT 10", sorted(labels, reverse=True)[:10])
    by_rank = sorted(labels, key=lambda key: (labels[key]["rank"] or 0, key))
    yield page("labels", f"{score}, a.rank, a._key LIMIT 10", by_rank[:10])
    # No node can know how many of its hits this filter drops.
    odd = [key for key in best(lambda a: -a["n"]) if int(key[1:]) % 37 == 1]
    dropping = f"FILTER TO_NUMBER(SUBSTRING(a._key, 1)) % 37 == 1 {score}, a.n DESC LIMIT 10"
    yield page("articles", dropping, odd[:10])._replace(reads_max=None)


def counting_tasks(data: Data) -> Iterator[Task]:
    """Totals and facets, by themselves and in subqueries."""
    articles = data.documents["articles"]
    hits = [articles[key] for key in _relevance(articles, "body")]
    recent = [one for one in hits if one["year"] >= 2020]
    counted = "WITH COUNT INTO n RETURN [value, n]"
    for name, rest, values in (
        ("total", "COLLECT WITH COUNT INTO n RETURN [null, n]", [None] * len(hits)),
        ("filtered total", "FILTER a.year >= 2020 COLLECT WITH COUNT INTO n RETURN [null, n]", [None] * len(recent)),
        ("facet", f"COLLECT value = a.brand {counted}", [one["brand"] for one in hits]),
        ("nested facet", f"COLLECT value = a.meta.owner {counted}", [one["meta"]["owner"] for one in hits]),
        (
            "filtered facet of an array",
            f"FILTER a.year >= 2020 FOR tag IN a.tags COLLECT value = tag {counted}",
            [tag for one in recent for tag in one["tags"]],
        ),
    ):
        expected = unordered(map(list, Counter(values).items()))
        yield query(name, f"{_MATCHES} {rest}", expected, 0)
        yield query(f"{name}, in a subquery", f"LET rows = ({_MATCHES} {rest}) FOR row IN rows RETURN row", expected, 0)


def search_box_tasks(data: Data) -> Iterator[Task]:
    """A typo, a prefix, an excluded word, a filter and facets in one call; and an empty search box."""

    def search(text: str, year: int, matches: Callable[[Document], bool]) -> Task:
        hits = [one for one in data.documents["articles"].values() if matches(one) and one["year"] >= year]
        facets = {"brand": Counter(a["brand"] for a in hits), "tags": Counter(tag for a in hits for tag in a["tags"])}
        where = {"year": {"$gte": year}} if year else None

        def run(db):
            found = db.search("articles", text, fields={"body": 1}, filter=where, facets=list(facets))
            counts = {name: {one["value"]: one["count"] for one in values} for name, values in found.facets.items()}
            rows = _Rows([found.total, counts, [hit.document["n"] in numbers for hit in found.hits]])
            rows.stats = found.stats
            return rows

        numbers = {one["n"] for one in hits}
        expected = ordered([len(hits), {name: dict(one) for name, one in facets.items()}, [True] * 10])
        return Task(f"search box: {text!r} since {year}", run, expected, TOP_TEN_READS)

    yield search("gutiar -rock wol", 2020, _is_typed_match)
    yield search("", 2029, lambda _: True)
    yield search(" ", 0, lambda _: True)


class _Rows(list):
    """Rows that can have `stats`."""


def vector_tasks(data: Data) -> Iterator[Task]:
    """Nearest neighbors in AQL and by the SDK's call."""
    articles = data.documents["articles"]
    near = _similarity(articles)
    yield from _placements(data, "vectors", "FOR a IN articles", _NEAREST, near)
    east = _where(data, near, lambda one: one["side"] == "east")
    yield _top_ten("correlated filter", f"FOR a IN articles FILTER a.side == 'east' {_NEAREST}", east)
    few = _where(data, near, lambda one: one["n"] < 5)
    yield _top_ten("filter that keeps five", f"FOR a IN articles FILTER a.n < 5 {_NEAREST}", few)
    similar = _NEAREST.replace("COSINE_SIMILARITY", "APPROX_NEAR_COSINE").replace("@vector", "liked.embedding")
    yield _top_ten(
        "similar to a stored document",
        f"LET liked = DOCUMENT('articles/a7') FOR a IN articles {similar}",
        _similarity(articles, articles["a7"]["embedding"]),
    )
    best = _best_first(near)
    least = (near[best[11]] + near[best[12]]) / 2
    above = f"FOR a IN articles {_NEAR} FILTER near > @least RETURN a._key"
    yield query("minimum similarity", above, unordered(best[:12]), TOP_TEN_READS, vector=_VECTOR, least=least)
    nearest = f"FOR a IN articles {_NEAR} SORT near DESC LIMIT 30"
    brands = unordered(map(list, Counter(articles[key]["brand"] for key in best[:30]).items()))
    yield query("grouping", f"{nearest} COLLECT b = a.brand WITH COUNT INTO n RETURN [b, n]", brands, vector=_VECTOR)
    ends = {f"articles/{key}" for key in best[:30]}
    readers = unordered(edge["_from"] for edge in data.documents["grants"].values() if edge["_to"] in ends)
    yield query("search, then traversal", f"{nearest} FOR v IN INBOUND a grants RETURN v._id", readers, vector=_VECTOR)

    def call(name: str, scores: Scores, **options: object) -> Task:
        def run(db):
            return [[hit.key, hit.score] for hit in db.vector_search(_VECTOR, collection="articles", **options)]

        return Task(name, run, Ranking(scores, 10, descending=True))

    yield call("exact call", near, top_k=10, recall=1)
    owned = _where(data, near, lambda one: one["meta"]["owner"] == 7)
    yield call("call with a nested filter", owned, top_k=10, metadata_filter={"meta.owner": 7})


def combined_parts() -> list[str]:
    """The parts of `combined_task`, each by itself."""
    fifty = "DESC LIMIT 50 RETURN a._key"
    near = f"FOR a IN articles SORT COSINE_SIMILARITY(a.embedding, {_VECTOR}) {fifty}"
    return [f"{_READABLE} RETURN readable", f"{_MATCHES} SORT BM25(a) {fifty}", near]


def combined_task(data: Data) -> Task:
    """Text and vectors, fused with weights, among what a graph permits."""
    articles, fifty = data.documents["articles"], "DESC, a._key LIMIT 50 RETURN a._key"
    text = f"""{_READABLE}
        LET by_words = ({_MATCHES} FILTER a._id IN readable SORT BM25(a) {fifty})
        LET by_vector = (FOR a IN articles FILTER a._id IN readable {_NEAR} SORT near {fifty})
        FOR hit IN RANK_FUSION([by_words, by_vector], [2, 1]) LIMIT 10 RETURN [hit.value, hit.score]"""
    words, near = _readable(data, _relevance(articles, "body")), _readable(data, _similarity(articles))
    return _top_ten("text, vectors and permissions", text, _fused((words, 2), (near, 1)), None)


def search_tasks(data: Data) -> list[Task]:
    """All of the above."""
    kinds = text_tasks, tie_tasks, counting_tasks, search_box_tasks, vector_tasks
    return [*[task for tasks in kinds for task in tasks(data)], combined_task(data)]
