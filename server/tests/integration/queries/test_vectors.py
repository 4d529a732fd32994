"""The nearest vectors on a real node: exact, whatever is written between two searches."""

from __future__ import annotations

from math import dist, hypot
from random import Random
from typing import Any

import pytest

from server.tests.integration.queries.asking import NAMESPACE, Asking

COUNT = 3000
RANDOM = Random(5)


def vector() -> list[float]:
    return [round(RANDOM.gauss(0, 1), 4) for _ in range(6)]


def cosine(one: list[float], other: list[float]) -> float:
    return sum(a * b for a, b in zip(one, other, strict=True)) / (hypot(*one) * hypot(*other))


@pytest.fixture(scope="module")
def articles(shop: Asking) -> dict[str, dict[str, Any]]:
    """Documents with vectors, and some without."""
    found: dict[str, dict[str, Any]] = {
        f"a{number}": {
            "lang": RANDOM.choice(["de", "en", "fr"]),
            "meta": {"year": 2000 + number % 25},
            "embedding": vector(),
        }
        for number in range(COUNT)
    }
    found |= {"none": {"lang": "de"}, "odd": {"lang": "de", "embedding": [1, "2"]}, "short": {"embedding": [1, 2]}}
    shop.client.call("createCollection", {"name": "articles", "model": "vector"}, namespace=NAMESPACE, expect=201)
    documents = [{"_key": key, **document} for key, document in found.items()]
    shop.ask("FOR d IN @documents INSERT d INTO articles", params={"documents": documents})
    return found


def search(shop: Asking, **asked: Any) -> list[Any]:
    answer = shop.client.call("vectorSearch", {"namespace": NAMESPACE, **asked}, expect=200).json()
    return [(found["doc"]["_key"], found["score"]) for found in answer["results"]]


def test_the_nearest_are_found_after_every_change(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    before = shop.answered_by_node()
    for turn in range(6):
        wanted = vector()
        near = {key: cosine(document["embedding"], wanted) for key, document in articles.items() if len(document) == 3}
        best = sorted(near, key=lambda key: -near[key])[:7]
        assert search(shop, embedding=wanted, k=7) == [(key, pytest.approx(near[key])) for key in best]
        articles[f"new{turn}"] = {"lang": "de", "meta": {"year": 1999}, "embedding": vector()}
        shop.ask("INSERT @new INTO articles", params={"new": {"_key": f"new{turn}", **articles[f"new{turn}"]}})
        moved, gone = best[0], best[1]
        articles[moved]["embedding"] = vector()
        shop.ask(
            "UPDATE @key WITH {embedding: @to} IN articles", params={"key": moved, "to": articles[moved]["embedding"]}
        )
        shop.ask("REMOVE @key IN articles", params={"key": gone})
        del articles[gone]
    assert shop.answered_by_node() > before, "no worker is needed for a few of some thousand"


def test_a_filter_never_leaves_too_few(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    wanted = vector()
    where = {"lang": {"$in": ["de", "fr"]}, "meta.year": {"$gte": 2003, "$lt": 2004}}
    near = {
        key: 1 / (1 + dist(document["embedding"], wanted))
        for key, document in articles.items()
        if document.get("lang") != "en" and document.get("meta", {}).get("year") == 2003
    }
    best = sorted(near, key=lambda key: -near[key])

    found = search(shop, embedding=wanted, k=10_000, filter=where, metric="l2", collection="articles")

    assert found == [(key, pytest.approx(near[key])) for key in best]
    assert search(shop, embedding=wanted, filter={"lang": "xx"}) == []


def test_who_wants_none_of_the_nearest_is_answered(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    text = "FOR d IN articles SORT COSINE_SIMILARITY(d.embedding, @to) DESC LIMIT @offset, 0 RETURN d._key"
    assert shop.rows(text, params={"to": vector(), "offset": 0}) == []
    assert shop.rows(text, params={"to": vector(), "offset": 3}) == []


def test_what_cannot_be_searched_is_refused(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    def refused(code: str, **asked: Any) -> None:
        shop.client.call("vectorSearch", {"namespace": NAMESPACE, **asked}, expect=code)

    refused("invalid_body", embedding=[])
    refused("invalid_body", embedding=[1], recall=0)
    refused("invalid_body", embedding=[1], recall=1.1)
    refused("invalid_body", embedding=[1], filter={"a..b": 1})
    refused("invalid_body", embedding=[1], filter={"a": {"$near": 1}})
    refused("invalid_body", embedding=[0] * 6)
    refused("collection_not_found", embedding=[1], collection="nothing")
    shop.client.call("createNamespace", {"name": "empty"}, expect=201)
    refused("collection_not_found", embedding=[1], namespace="empty")


@pytest.mark.usefixtures("articles")
def test_a_wrong_dimension_or_attribute_is_an_error(shop: Asking) -> None:
    def problem(**body: Any) -> str:
        body = {"namespace": NAMESPACE, "embedding": vector(), **body}
        return str(shop.client.call("vectorSearch", body, expect="invalid_body").json()["detail"])

    for _ in range(2):  # the second time there is a matrix
        assert "has 3 dimensions, the vectors in 'embedding' have" in problem(embedding=[1, 2, 3], metric="l2")
        assert "no document of 'articles' has a vector in the attribute 'embeding'" in problem(attribute="embeding")
    assert "has a vector in the attribute 'lang'" in problem(attribute="lang", text="de", text_attribute="lang")
    assert "has a text in 'body'" in problem(text="de", text_attribute="body")
    assert len(search(shop, embedding=vector(), text="xx", text_attribute="lang")) == 10
    shop.client.call("createCollection", {"name": "unused", "model": "document"}, namespace=NAMESPACE, expect=201)
    assert search(shop, embedding=[1], collection="unused", text="de") == []


def test_a_hybrid_search_takes_several_text_attributes(shop: Asking) -> None:
    shop.client.call("createCollection", {"name": "notes", "model": "document"}, namespace=NAMESPACE, expect=201)
    notes = [
        {"_key": "near", "embedding": [1, 0], "title": "Bread", "the body": "Flour"},
        {"_key": "title", "title": "Taxes", "the body": "Forms"},
        {"_key": "body", "title": "Money", "the body": ["Forms", "Forms for a tax"]},
        {"_key": "both", "title": "Tax", "the body": "Taxes"},
    ]
    shop.ask("FOR d IN @notes INSERT d INTO notes", params={"notes": notes})
    body = {"namespace": NAMESPACE, "collection": "notes", "embedding": [1, 0], "text": "tax"}

    def found(*names: str) -> list[str]:
        answer = shop.client.call("vectorSearch", {**body, "text_attributes": names}).json()
        return [match["key"] for match in answer["results"]]

    def pointer(wrong: dict[str, Any]) -> str:
        return str(shop.client.call("vectorSearch", wrong, expect="invalid_body").json()["pointer"])

    assert found("title", "the body") == ["near", "both", "title", "body"]
    assert found("the body", "the body") == ["near", "both", "body"]
    assert pointer({**body, "text_attributes": ["title", "bdy"]}) == "/text_attributes/1"
    assert pointer({**body, "text_attributes": ["title"], "text_attribute": "title"}) == "/text_attributes"
    assert pointer({"embedding": [1, 0], "text_attributes": ["title"]}) == "/text_attributes"


def test_filters_are_joined(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    wanted = vector()
    where = {"$or": [{"lang": {"$nin": "de"}, "meta.year": 2001}, {"$not": {"meta.year": {"$lt": 2024}}}]}
    near = {
        key: dist(one["embedding"], wanted)
        for key, one in articles.items()
        if "meta" in one and ((one["lang"] != "de" and one["meta"]["year"] == 2001) or one["meta"]["year"] >= 2024)
    }
    found = search(shop, embedding=wanted, k=20, filter=where, metric="l2", collection="articles")
    assert [key for key, _ in found] == sorted(near, key=near.__getitem__)[:20]


def test_documents_without_a_vector_are_not_the_nearest(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    text = "FOR d IN articles SORT APPROX_NEAR_L2(d.embedding, @to) LIMIT 5 RETURN d._key"
    for _ in range(3):  # by a worker, then by the node
        to = vector()
        near = {key: dist(one["embedding"], to) for key, one in articles.items() if "meta" in one}
        assert shop.rows(text, params={"to": to}) == sorted(near, key=near.__getitem__)[:5]


@pytest.fixture(scope="module")
def mixed(shop: Asking) -> None:
    """Enough documents for columns, with values of all kinds, and vectors that are none."""
    values = [None, False, True, 0, 1, 1.0, 2.5, "", "1", "é", [], [1], {}, {"a": 1}, {"a": [1]}]
    documents: list[dict[str, Any]] = [
        {"v": vector(), "x": RANDOM.choice(values), "y": RANDOM.choice(values)} for _ in range(10_500)
    ]
    documents += [{"v": odd} for odd in (None, [0] * 6, [1] * 5, [True] * 6, "[1,1,1,1,1,1]", [1, 0, 0, 0, 0, 0])]
    documents += [{"_key": f'Ö "{at}"', "v": vector(), "x": "few"} for at in range(3)]
    shop.client.call("createCollection", {"name": "mixed", "model": "document"}, namespace=NAMESPACE, expect=201)
    shop.ask("FOR d IN @documents INSERT d INTO mixed", params={"documents": documents})


@pytest.mark.usefixtures("mixed")
@pytest.mark.parametrize("metric", ["cosine", "dot", "l2"])
def test_an_inline_search_finds_what_a_worker_finds(shop: Asking, metric: str) -> None:
    filters: list[dict[str, Any]] = [{}, {"x": "few"}, {"x": 1, "y": {"$ne": None}}]
    filters += [{"x": {how: value}} for how in ("$eq", "$ne") for value in (None, True, 1, "1")]
    filters += [{"x": {how: value}} for how in ("$gte", "$lte") for value in (None, True)]
    filters += [{"x": {"$in": [True, 0, "é"]}}, {"x": {"$nin": [None, 1]}}, {"y.a": None}, {"x": {"$nin": "é"}}]
    # After an empty result or a warning (a number is compared with "1"), a worker checks that there are vectors.
    by_worker: list[dict[str, Any]] = [{"x": "nothing"}, {"x": {"$gt": None}}, {"x": {"$gt": True}}, {"x": {"$lt": 1}}]
    by_worker += [{"x": {how: value}} for how in ("$gt", "$gte", "$lte") for value in (1, "1")]
    by_worker += [{"$and": [{"x": {"$gte": 0}}, {"y": {"$lt": "z"}}]}]

    def found(where: dict[str, Any], to: list[float]) -> Any:
        asked = {"namespace": NAMESPACE, "collection": "mixed", "attribute": "v", "metric": metric, "k": 5}
        return shop.client.call("vectorSearch", {**asked, "embedding": to, "filter": where}, expect=200).json()

    too_long_to_inline = {"$or": [{"_key": {"$ne": ""}}] * 80}
    for _ in range(3):  # the first ones have files made
        found({"x": 1, "y": 1}, vector())
    for where in filters + by_worker:
        to, before = vector(), shop.answered_by_node()
        directly = found(where, to)
        assert where in by_worker or shop.answered_by_node() == before + 1, where
        assert directly == found({**where, **too_long_to_inline}, to), where


def test_the_node_answers_for_vectors_as_long_as_those_of_large_models(shop: Asking) -> None:
    documents = [{"_key": f"d{at}", "embedding": [RANDOM.random() for _ in range(1536)]} for at in range(30)]
    shop.client.call("createCollection", {"name": "long", "model": "document"}, namespace=NAMESPACE, expect=201)
    shop.ask("FOR d IN @documents INSERT d INTO long", params={"documents": documents})
    search(shop, collection="long", embedding=documents[0]["embedding"])
    before = shop.answered_by_node()

    found = search(shop, collection="long", embedding=documents[7]["embedding"])

    assert (len(found), found[0]) == (10, ("d7", pytest.approx(1)))
    assert shop.answered_by_node() == before + 1


def test_a_document_with_several_vectors_is_not_found_but_sorted_as_aql_says(shop: Asking) -> None:
    documents = [{"_key": f"d{at}", "embedding": [1, at]} for at in range(20)]
    several = {"_key": "several", "embedding": [[1, 0], [0, 1]]}
    shop.client.call("createCollection", {"name": "nested", "model": "document"}, namespace=NAMESPACE, expect=201)
    shop.ask("FOR d IN @documents INSERT d INTO nested", params={"documents": [*documents, several]})
    text = "FOR d IN nested SORT COSINE_SIMILARITY(d.embedding, [1, 0]) DESC LIMIT 2 RETURN d._key"

    for _ in range(2):
        assert [key for key, _ in search(shop, collection="nested", embedding=[1, 0], k=30)] == [
            document["_key"] for document in documents
        ]
        assert shop.rows(text) == ["several", "d0"]


def test_a_limit_beyond_64_bits_limits_nothing(shop: Asking, articles: dict[str, dict[str, Any]]) -> None:
    text = "FOR d IN articles SORT COSINE_SIMILARITY(d.embedding, @to) DESC LIMIT 1e300 RETURN d._key"
    assert sorted(shop.rows(text, params={"to": vector()}, batch_size=100_000)) == sorted(articles)


def test_the_numbers_of_a_match_keep_their_digits(shop: Asking) -> None:
    shop.client.call("createCollection", {"name": "priced", "model": "document"}, namespace=NAMESPACE, expect=201)
    prices = "[19.90,7.000000000000000321]"
    shop.ask(f"INSERT {{embedding: [1, 2], prices: {prices}}} INTO priced")
    asked = {"namespace": NAMESPACE, "collection": "priced", "embedding": [1, 2]}
    assert prices in shop.client.call("vectorSearch", asked, expect=200).body.decode()
