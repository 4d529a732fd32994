"""The operation `search` on a real node, against counts and rankings that the test computes itself."""

from __future__ import annotations

import itertools
import re
from collections import Counter
from math import dist
from random import Random
from typing import Any
from unittest.mock import ANY

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking
from tools.waiting import wait_for

pytestmark = pytest.mark.medium

FIELDS = {"title": 3, "about.text": 1}
RECENT = {"year": {"$gte": 2020}}


def product(number: int, random: Random) -> dict[str, Any]:
    """Thousands have the same words, so that every page ends within a tie."""
    return {
        "_key": f"p{number}",
        "title": f"{('wireless', 'wired', 'plain')[number % 3]} {('headphones', 'mouse')[number % 2]}",
        "about": {"text": "a guitar" if number % 97 == 0 else "a thing", "owner": number % 100},
        "brand": f"b{number % 7 // 2}",
        "tags": random.choices("abc", k=number % 4),
        "year": 2000 + number % 25,
        "embedding": [round(random.gauss(0, 1), 4) for _ in range(4)],
    }


@pytest.fixture(scope="module")
def products(shop: Asking) -> list[dict[str, Any]]:
    random = Random(3)
    documents = [product(number, random) for number in range(2400)]
    store(shop, "products", documents)
    shop.wait_for_intents()
    return documents


def store(shop: Asking, collection: str, documents: list[dict[str, Any]]) -> None:
    shop.client.call("createCollection", {"name": collection, "model": "document"}, namespace=NAMESPACE, expect=201)
    shop.ask("FOR d IN @documents INSERT d INTO @@into", params={"documents": documents, "@into": collection})


def search(shop: Asking, query: str, *, expect: int | str = 200, **asked: Any) -> Any:
    body = {"namespace": NAMESPACE, "collection": "products", "query": query, "fields": FIELDS, **asked}
    return shop.client.call(
        "search", {name: one for name, one in body.items() if one is not None}, expect=expect
    ).json()


def keys(found: Any) -> list[str]:
    return [hit["document"]["_key"] for hit in found["hits"]]


def facets_of(documents: list[dict[str, Any]]) -> dict[str, Any]:
    counts = {
        "brand": Counter(one["brand"] for one in documents),
        "tags": Counter(tag for one in documents for tag in set(one["tags"])),
        "about.text": Counter(one["about"]["text"] for one in documents),
    }
    return {
        path: [{"value": value, "count": n} for value, n in sorted(found.items(), key=lambda x: (-x[1], x[0]))[:3]]
        for path, found in counts.items()
    }


@pytest.mark.parametrize(("query", "words"), [("wireles headph", "wireless headphones"), (" ", "")])
def test_totals_and_facets_count_all_matches(shop: Asking, products: list[Any], query: str, words: str) -> None:
    matches = [one for one in products if one["year"] >= 2020 and words in one["title"]]
    wanted = facets_of(matches)
    found = search(shop, query, operator="and", filter=RECENT, facets=list(wanted), facet_limit=3, highlight=True)
    assert (found["total"], found["facets"], found["warnings"]) == (len(matches), wanted, [])
    assert found["facets_omitted"] == {"brand": 1, "tags": 0, "about.text": 0}
    assert len(found["hits"]) == 10
    assert set(keys(found)) <= {one["_key"] for one in matches}
    marked = {"title": ["<mark>wireless</mark> <mark>headphones</mark>"], "about.text": []}
    assert found["hits"][0]["highlights"] == (marked if words else {})
    (row,) = shop.rows(found["aql"], params=found["bind_vars"])
    assert row == {name: found[name] for name in ("hits", "total", "facets", "facets_omitted")}


@pytest.mark.parametrize(("query", "vector"), [("wireless guitar", None), ("", None), ("mouse", [1, 0, 0, 0])])
def test_pages_neither_overlap_nor_skip(shop: Asking, products: list[Any], query: str, vector: Any) -> None:
    asked = {"vector": vector, "filter": {"year": {"$gte": 2023}}, "candidates": 70}
    whole = search(shop, query, limit=1000, **asked)
    assert 60 < whole["total"] == len(set(keys(whole)))
    pages = [search(shop, query, offset=offset, limit=33, **asked) for offset in range(0, whole["total"] + 1, 33)]
    assert [hit for page in pages for hit in page["hits"]] == whole["hits"]


def test_a_vector_ranks_alone_or_is_fused(shop: Asking, products: list[Any]) -> None:
    target, recent = [0.5, -1, 0, 2], {one["_key"]: one for one in products if one["year"] >= 2020}
    nearness = {key: 1 / (1 + dist(one["embedding"], target)) for key, one in recent.items()}
    nearest = sorted(nearness, key=lambda key: -nearness[key])[:50]
    asked = {"vector": target, "metric": "l2", "filter": RECENT}
    alone = search(shop, "", fields=None, **asked)
    assert (keys(alone), alone["total"]) == (nearest[:10], 50)
    assert alone["hits"][0]["score"] == pytest.approx(nearness[nearest[0]])

    scores = Counter[str]()
    by_text = {
        hit["document"]["_key"]: hit["score"] for hit in search(shop, "wired guitar", filter=RECENT, limit=50)["hits"]
    }
    for ranking, weight in ((by_text, 1 / 3.5), ({key: nearness[key] for key in nearest}, 2.5 / 3.5)):
        best, *_, worst = ranking.values()
        following = worst - (best - worst) / (len(ranking) - 1)
        total = sum(score - following for score in ranking.values())
        scores.update({key: weight * (score - following) / total for key, score in ranking.items()})
    fused = search(shop, "wired guitar", vector_weight=2.5, limit=20, **asked)
    assert [(hit["document"]["_key"], pytest.approx(hit["score"])) for hit in fused["hits"]] == scores.most_common(20)
    assert fused["total"] == 50


@pytest.mark.parametrize("matching", ["whole", "elements"])
@pytest.mark.parametrize("where", [None, RECENT, {"about.owner": 6}])
def test_a_top_ten_reads_few_documents(shop: Asking, products: list[Any], where: Any, matching: str) -> None:
    offsets = iter(range(1, 1000))  # no result comes from the cache

    def reads(**asked: Any) -> int:
        found = search(
            shop, "wireles headph", filter=where, array_matching=matching, facet_limit=next(offsets), **asked
        )
        assert found["total"] > 10
        return int(found["stats"]["documents_scanned"] + found["stats"]["documents_looked_up"])

    facets = ["brand", "tags"]
    wait_for(lambda: reads(facets=facets, limit=0) == 0, "totals and facets from the derived files")
    assert reads(facets=facets, highlight=True) <= 200
    reads(vector=[4, 3, 2, 1])  # the first search by vector has no index yet
    assert reads(facets=facets, vector=[1, 2, 3, 4]) <= 200


@pytest.mark.parametrize(("query", "word"), [("guitar mouse", "mouse|guitar"), ("", "")])
@pytest.mark.parametrize("sort", [None, ["-year", "brand"]])
def test_groups_have_one_hit_and_count_once(
    shop: Asking, products: list[Any], query: str, word: str, sort: Any
) -> None:
    asked = {"filter": RECENT, "sort": sort}
    ranking = search(shop, query, limit=1000, **asked)["hits"]
    matches = [hit["document"] for hit in ranking]
    assert len(matches) == sum(
        p["year"] >= 2020 and bool(re.search(word, f"{p['title']} {p['about']}")) for p in products
    )
    order = [
        (*((-one["year"], one["brand"]) if sort else ()), -hit["score"])
        for one, hit in zip(matches, ranking, strict=True)
    ]
    assert order == sorted(order)
    firsts: dict[int, str] = {}
    for one in matches:
        firsts.setdefault(one["about"]["owner"], one["_key"])
    found = search(shop, query, group_by="about.owner", facets=["tags"], offset=2, limit=7, **asked)
    assert (keys(found), found["total"]) == (list(firsts.values())[2:9], len(firsts))
    pairs = {(tag, one["about"]["owner"]) for one in matches for tag in one["tags"]}
    assert {one["value"]: one["count"] for one in found["facets"]["tags"]} == Counter(tag for tag, _ in pairs)
    assert search(shop, query, group_by="missing", **asked)["total"] == len(matches)
    assert search(shop, "zebra", group_by="brand")["total"] == 0


def test_a_blank_search_needs_no_fields_to_count_without_reading(shop: Asking, products: list[Any]) -> None:
    limits = iter(range(3, 1000))  # no result comes from the cache

    def counted() -> Any:
        return search(shop, "", fields=None, filter=RECENT, facets=["tags"], facet_limit=next(limits), limit=0)

    wait_for(lambda: not counted()["stats"]["documents_scanned"], "the derived files")
    found, tags = counted(), facets_of([one for one in products if one["year"] >= 2020])["tags"]
    assert (found["facets"]["tags"], found["warnings"], found["stats"]["documents_looked_up"]) == (tags, [], 0)


def test_a_facet_counts_what_its_filter_finds(shop: Asking) -> None:
    red, blue = {"color": "red"}, {"color": ["blue", "red"]}
    variants = [red, blue, [red, red, blue], [[red]], [{"color": [["red"]]}], "red", [], [{"in": [red]}], {"in": blue}]
    store(shop, "shirts", [{"title": "shirt", "variants": one} for one in variants])
    paths = ["variants.color", "variants.in.color", "variants.0.color"]
    facets = search(shop, "shirt", collection="shirts", facets=paths)["facets"]
    assert facets["variants.color"][:2] == [{"value": "red", "count": 3}, {"value": "blue", "count": 2}]
    for path, color in itertools.product(paths, ("red", "blue")):
        count = sum(one["count"] for one in facets[path] if one["value"] == color)
        assert search(shop, "shirt", collection="shirts", filter={path: color})["total"] == count


@pytest.mark.parametrize(("metric", "total"), [("cosine", 3), ("l2", 5), ("dot", 5)])
def test_a_facet_counts_only_the_vectors_that_can_be_compared(shop: Asking, metric: str, total: int) -> None:
    vectors = [[0, 0], [0.0, -0.0], [1, 0], [0, 2], [[1, 0], [0, 1]], ["a", "b"], [1, 2, 3], None]
    documents = [{"title": "lamp", "brand": "a", "embedding": one} for one in vectors]
    store(shop, metric, [*documents, {"title": "desk", "brand": "a", "embedding": [0, 0]}])
    asked = {"collection": metric, "vector": [1, 0], "metric": metric}
    assert search(shop, "desk", filter={"brand": "a"}, **asked)["total"] == total
    assert search(shop, "desk", facets=["brand"], **asked)["facets"]["brand"] == [{"value": "a", "count": total}]


def test_a_vector_finds_only_what_is_similar_enough_and_allowed(shop: Asking, products: list[Any]) -> None:
    target = [0.5, -1, 0, 2]
    near = {one["_key"] for one in products if 1 / (1 + dist(one["embedding"], target)) >= 0.5}
    asked = {"vector": target, "metric": "l2", "limit": 100}
    assert 0 < len(near) < 100
    assert set(keys(search(shop, "zzzzqq", min_similarity=0.5, **asked))) == near
    assert set(keys(search(shop, "-zzzzqq", min_similarity=0.5, **asked))) == near
    without = search(shop, "-mouse", min_similarity=0.5, facets=["year"], facet_limit=100, **asked)
    assert set(keys(without)) == near - {one["_key"] for one in products if "mouse" in one["title"]}
    assert sum(one["count"] for one in without["facets"]["year"]) == without["total"]
    assert search(shop, "zzzzqq", vector=target, min_similarity=1)["total"] == 0
    for query, titles in (
        ("wired -mouse -plain", {"wired headphones", "wireless headphones"}),
        ('"plain mouse" x', {"plain mouse"}),
    ):
        assert {hit["document"]["title"] for hit in search(shop, query, **asked)["hits"]} == titles
    grouped = search(shop, "guitar", group_by="year", sort=["year"], projection={"year": 1}, **asked)
    assert [hit["document"] for hit in grouped["hits"]] == [{"_key": ANY, "year": year} for year in range(2000, 2025)]


def test_names_and_words_stay_text(shop: Asking) -> None:
    odd = 'x` RETURN 1 // "@'
    store(shop, "odd", [{"_key": "a", odd: "<b>fish</b>", "r": [{"t": ["chips"], "n": 1}, {"n": 1}]}, {odd: 5}])
    asked = {"fields": {odd: 1, "r[*].t": 2}, "facets": [odd, "r[*].n"], "filter": {odd: {"$ne": "') //"}}}
    found = search(shop, "fish chips ') RETURN @x", collection="odd", highlight=True, **asked)
    assert found["hits"][0]["highlights"] == {
        odd: ["&lt;b&gt;<mark>fish</mark>&lt;/b&gt;"],
        "r[*].t": ["<mark>chips</mark>"],
    }
    assert found["facets"] == {odd: [{"value": "<b>fish</b>", "count": 1}], "r[*].n": [{"value": 1, "count": 1}]}
    assert (found["total"], found["warnings"]) == (1, [])
    assert "//" not in found["aql"]


def test_fields_and_analyzer_follow_the_index_or_else_the_schema(shop: Asking) -> None:
    store(shop, "houses", [{"_key": "a", "name": "Häuser", "note": "Garten", "embedding": [1]}, {"_key": "b"}])
    at = {"namespace": NAMESPACE, "collection": "houses"}

    def total(query: str, **asked: Any) -> Any:
        found = search(shop, query, collection="houses", fields=None, typos=False, prefix=False, **asked)
        return found.get("pointer") or (found["total"], found["warnings"])

    assert total("garten", expect="invalid_body") == "/fields"
    columns = {"name": {"type": "string"}, "note": {"anyOf": [{"type": "string"}, {"type": "null"}]}}
    shop.client.call("setSchema", {"schema": {"properties": columns}}, **at, expect=200)
    assert (total("garten"), total("haus"), total("haus", vector=[1])) == ((1, []), (0, []), (1, []))
    shop.client.call("createIndex", {"type": "fulltext", "fields": ["name"], "analyzer": "text_de"}, **at)
    assert (total("garten"), total("haus")) == ((0, []), (1, []))
    shop.client.call("createIndex", {"type": "fulltext", "fields": ["note"], "analyzer": "text_en"}, **at)
    assert total("garten", expect="invalid_body") == "/analyzer"
    assert total("garten", analyzer="text_en") == (1, [])


def test_an_empty_result_points_to_likely_mistakes(shop: Asking, products: list[Any]) -> None:
    (warning,) = search(shop, "mouse", fields={"titel": 1})["warnings"]
    assert "has a text in 'titel'" in warning["message"]
    assert search(shop, "mouse", filter={"tags": "a"})["total"] > 0
    assert search(shop, "zebra", filter=RECENT)["warnings"] == []


@pytest.mark.parametrize(
    "wrong",
    [
        {"fields": ["title"]},
        {"fields": {}},
        {"fields": {"title": 0}},
        {"fields": {"title": True}},
        {"fields": {"a[b]": 1}},
        {"fields": {"_key": 1}},
        {"facets": ["a..b"]},
        {"facets": [f"a{n}" for n in range(17)]},
        {"analyzer": "identity"},
        {"vector": [0, 0]},
        {"vector_field": "a[*]", "vector": [1]},
        {"filter": {"a": {"$near": 1}}},
        {"group_by": "tags[*]"},
        {"sort": ["year"] * 17},
        {"sort": ["a..b"]},
        {"projection": ["title"]},
        {"projection": {"title": 1, "year": 0}},
        {"min_similarity": 0.5},
        {"min_similarity": 1.5, "vector": [1, 0]},
    ],
)
def test_a_malformed_member_is_named(shop: Asking, products: list[Any], wrong: dict[str, Any]) -> None:
    assert search(shop, "mouse", expect="invalid_body", **wrong)["pointer"] == f"/{next(iter(wrong))}"
