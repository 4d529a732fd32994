"""The store on a real node: LangChain's public tests for all vector stores, and what they leave open."""

from __future__ import annotations

from array import array
from typing import Any
from uuid import uuid4

import pytest
from langchain_core.documents import Document
from langchain_core.embeddings import Embeddings
from langchain_core.vectorstores import VectorStore
from langchain_tests.integration_tests.vectorstores import VectorStoreIntegrationTests
from langchain_themisdb import ThemisVectorStore

from themis import ThemisClient

ANIMALS = {"cat": [1.0, 0.0, 0.0], "lynx": [0.9, 0.1, 0.0], "dog": [0.6, 0.8, 0.0], "stone": [-1.0, 0.0, 0.1]}


class TestStandard(VectorStoreIntegrationTests):
    @pytest.fixture
    def vectorstore(self, themis_db: ThemisClient) -> VectorStore:
        return ThemisVectorStore(self.get_embeddings(), client=themis_db)


class Known(Embeddings):
    """Knows a few words."""

    def embed_documents(self, texts: list[str]) -> list[list[float]]:
        return [ANIMALS[text] for text in texts]

    def embed_query(self, text: str) -> list[float]:
        return ANIMALS[text]


@pytest.fixture
def store(themis_db: ThemisClient) -> ThemisVectorStore:
    metadatas: list[dict[str, Any]] = [
        {"legs": 4, "home": {"kind": "house"}},
        {"legs": 4},
        {"legs": 4, "home": {"kind": "hut"}},
        {},
    ]
    return ThemisVectorStore.from_texts(
        list(ANIMALS), Known(), metadatas, ids=list(ANIMALS), client=themis_db, collection="animals"
    )


def ids(found: list[Document]) -> list[str | None]:
    return [document.id for document in found]


def test_metadata_filters(store: ThemisVectorStore) -> None:
    assert ids(store.similarity_search("cat", 2)) == ["cat", "lynx"]
    assert ids(store.similarity_search("cat", filter={"home.kind": "hut"})) == ["dog"]
    assert ids(store.similarity_search("cat", filter={"legs": {"$gte": 3}, "home.kind": {"$ne": "house"}})) == [
        "lynx",
        "dog",
    ]
    assert ids(store.as_retriever(search_kwargs={"k": 1, "filter": {"legs": 4}}).invoke("dog")) == ["dog"]


async def test_metadata_filters_for_event_loops(store: ThemisVectorStore) -> None:
    assert ids(await store.asimilarity_search("cat", filter={"home.kind": "hut"})) == ["dog"]
    assert ids(await store.as_retriever(search_type="mmr", search_kwargs={"k": 1}).ainvoke("dog")) == ["dog"]


async def test_keyword_and_hybrid_retrieval(store: ThemisVectorStore) -> None:
    store.add_texts(["stone"], ids=["pebble"])
    store.add_texts(["cat"], [{"a.b": 1}], ids=["flat"])
    keyword = store.as_retriever(search_type="keyword", search_kwargs={"filter": {"legs": 4}})
    assert keyword.invoke("lnyx") == await keyword.ainvoke("lnyx") == store.get_by_ids(["lynx"])
    assert keyword.invoke("lnyx", typos=False) == keyword.invoke(" ") == []
    hybrid = store.as_retriever(search_type="hybrid", search_kwargs={"k": 2, "filter": {"legs": {"$ne": None}}})
    assert ids(hybrid.invoke("cat")) == ids(await hybrid.ainvoke("cat")) == ["cat", "lynx"]
    assert ids(hybrid.invoke("cat", synonyms=[["cat", "dog"]], vector_weight=0.5)) == ["cat", "dog"]
    with pytest.raises(ValueError, match="a key with a dot"):
        store.search("cat", "keyword", filter={"a.b": 1})
    with pytest.raises(TypeError, match="argument score_threshold"):
        store.search("cat", "hybrid", score_threshold=0.5)


def test_a_question_is_words_and_its_hits_can_be_grouped(store: ThemisVectorStore) -> None:
    assert ids(store.search('What does "my tool" -lynx do?', "keyword", typos=False)) == ["lynx"]
    assert store.search('"', "keyword") == []
    assert ids(store.search("cat dog", "keyword", sort=["-home.kind"])) == ["dog", "cat"]
    assert ids(store.search("cat", "hybrid", group_by="legs")) == ["cat", "stone"]
    assert ids(store.search("cat", "hybrid", min_similarity=0.95)) == ["cat", "lynx"]


def test_scores_are_cosines_and_relevance_is_between_0_and_1(store: ThemisVectorStore) -> None:
    scores = {found.id: score for found, score in store.similarity_search_with_score("cat")}
    assert scores["cat"] == pytest.approx(1)
    assert scores["stone"] < 0
    relevant = store.similarity_search_with_relevance_scores("cat", score_threshold=0.95)
    assert [found.id for found, _ in relevant] == ["cat", "lynx"]
    assert all(0 <= score <= 1 for _, score in store.similarity_search_with_relevance_scores("cat"))


def test_marginal_relevance_prefers_what_is_different(store: ThemisVectorStore) -> None:
    assert ids(store.max_marginal_relevance_search("cat", 2, lambda_mult=0.3, filter={"legs": 4})) == ["cat", "dog"]
    assert store.max_marginal_relevance_search("cat", filter={"legs": 5}) == []


def test_any_text_may_be_an_id(store: ThemisVectorStore) -> None:
    odd = ["docs/a.md#1", "https://example.org/?a=b", "x" * 300, str(uuid4()).upper()]
    assert store.add_texts(["cat"] * 4, ids=odd) == odd
    assert ids(store.get_by_ids(odd)) == odd
    store.delete(odd)
    assert store.get_by_ids(odd) == []


def test_all_can_be_deleted(store: ThemisVectorStore) -> None:
    store.delete()
    assert store.similarity_search("cat") == []
    assert store.delete()


def test_what_does_not_match_is_rejected(store: ThemisVectorStore) -> None:
    with pytest.raises(ValueError, match="there are 2 texts and 1 metadatas"):
        store.add_texts(["cat", "dog"], [{}])


def test_what_is_stored_can_be_queried_in_aql(store: ThemisVectorStore, themis_db: ThemisClient) -> None:
    assert themis_db.query("FOR a IN animals FILTER a.metadata.legs == 4 SORT a._key RETURN a.text") == [
        "cat",
        "dog",
        "lynx",
    ]


FILTERS: list[tuple[dict[str, Any], set[str]]] = [
    ({"legs": 4}, {"cat", "lynx", "dog"}),
    ({"legs": {"$lt": 5}}, {"cat", "lynx", "dog"}),
    ({"home": {"$gt": 0}}, set()),
    ({"legs": {"$not": {"$gte": 4}}}, {"stone"}),
    ({"home.kind": {"$nin": "hut"}}, {"cat", "lynx", "stone"}),
    ({"home.kind": {"$in": ("hut", "house")}}, {"cat", "dog"}),
    ({"$or": [{"home.kind": "hut"}, {"legs": None}]}, {"dog", "stone"}),
    ({"$and": [{"legs": 4}, {"$not": {"home": {"kind": "hut"}}}]}, {"cat", "lynx"}),
    ({'x"] || true || d["y': 1}, set()),
]


@pytest.mark.parametrize(("where", "wanted"), FILTERS)
def test_a_filter_deletes_what_it_finds(
    store: ThemisVectorStore, themis_db: ThemisClient, where: dict[str, Any], wanted: set[str]
) -> None:
    assert set(ids(store.similarity_search("cat", filter=where))) == wanted
    assert set(ids(store.search("cat lynx dog stone", "keyword", filter=where))) == wanted
    assert set(ids(store.search("cat", "hybrid", filter=where))) == wanted
    store.delete(filter=where)
    assert set(themis_db.query("FOR a IN animals RETURN a.id")) == set(ANIMALS) - wanted


@pytest.mark.parametrize("where", [{"tags": {"$ne": "keep"}}, {"by.name": {"$nin": ["ida"]}}])
def test_a_negated_filter_looks_at_the_elements_of_arrays(store, where):
    store.add_texts(["cat"], [{"tags": ["keep", "new"], "by": [{"name": "ida"}]}], ids=["kept"])
    for search_type in ("similarity", "keyword", "hybrid"):
        found = ids(store.search("cat", search_type, filter=where, k=9))
        assert "cat" in found
        assert "kept" not in found
    store.delete(filter=where)
    assert ids(store.get_by_ids(["kept", *ANIMALS])) == ["kept"]
    store.delete(filter=where, array_matching="whole")
    assert store.get_by_ids(["kept"]) == []


async def test_ids_and_a_filter_must_both_match(store: ThemisVectorStore) -> None:
    await store.adelete(["cat", "stone"], filter={"legs": 4})
    store.delete([], filter={"legs": 4})
    assert ids(store.similarity_search("cat")) == ["lynx", "dog", "stone"]


def test_nothing_is_above_a_null_bound(store: ThemisVectorStore) -> None:
    store.delete(filter={"legs": {"$gt": None}})
    assert len(store.get_by_ids(list(ANIMALS))) == 4


def test_a_delete_that_is_not_understood_deletes_nothing(store: ThemisVectorStore) -> None:
    malformed: list[Any] = [{}, {"$or": []}, {"$and": [{}]}, {"$nor": [{"legs": 4}]}, {"$not": [{"legs": 4}]}, "legs"]
    malformed += [{"legs": {"$neq": 4}}, {"legs": {"gte": 4}}, {"legs": {"$nin": None}}, {"legs": {"$not": 4}}]
    malformed += [{"home": {"kind": {"$ne": "hut"}}}, {"legs.$ne": 4}, lambda document: False]
    calls: list[dict[str, Any]] = [{"where": {"legs": 2}}, {"id": "cat"}, {"where": None}, {"ids": "cat"}]
    for arguments in [*calls, *({"filter": one} for one in malformed)]:
        with pytest.raises((TypeError, ValueError)):
            store.delete(**arguments)
    assert len(store.get_by_ids(list(ANIMALS))) == 4


async def test_no_argument_is_ignored(store: ThemisVectorStore, themis_db: ThemisClient) -> None:
    assert ids(store.similarity_search("cat", score_threshold=0.9)) == ["cat", "lynx"]
    assert ids(await store.asimilarity_search("cat", score_threshold=0.9, fetch_k=9)) == ["cat", "lynx"]
    assert len(store.max_marginal_relevance_search("cat", k=3, fetch_k=2)) == 3
    for kind in ("similarity", "mmr"):
        with pytest.raises(TypeError, match="argument where"):
            store.search("cat", kind, where={"legs": 2})
        with pytest.raises(TypeError, match="argument where"):
            await store.asearch("cat", kind, where={"legs": 2})
    with pytest.raises(TypeError, match="argument namespace"):
        store.add_texts(["cat"], namespace="other")
    with pytest.raises(TypeError, match="argument collection_name"):
        ThemisVectorStore.from_texts(["cat"], Known(), client=themis_db, collection_name="other")


def test_a_vector_of_another_model_is_an_error(store: ThemisVectorStore) -> None:
    with pytest.raises(ValueError, match=r"'animals': .* has 2 dimensions, those in 'embedding' have 3"):
        store.similarity_search_by_vector([1.0, 0.0])


def test_ids_and_metadata_come_back_as_stored(store: ThemisVectorStore) -> None:
    names: list[Any] = ["caf\u00e9", "cafe\u0301", 0]
    metadata = {"a.b": 1, "big": 2**53 + 1, "none": None, "_key": "x", "list": [1.5, {}]}
    stored = store.add_texts(["cat"] * 3, [metadata] * 3, ids=names, batch_size=100)
    assert stored == ids(store.get_by_ids(stored)) == ["caf\u00e9", "cafe\u0301", "0"]
    assert [one.metadata for one in store.similarity_search("cat", filter={"a.b": 1})] == [metadata] * 3


def test_embeddings_of_single_precision_are_stored_with_few_digits(themis_db: ThemisClient) -> None:
    class Model(Known):
        def embed_documents(self, texts: list[str]) -> list[list[float]]:
            return [array("f", [0.1, 0.7]).tolist(), [0.1, 1 / 3]]

    ThemisVectorStore.from_texts(["a", "b"], Model(), client=themis_db, collection="texts")
    assert themis_db.query("FOR t IN texts SORT t.text RETURN t.embedding") == [[0.1, 0.7], [0.1, 1 / 3]]


def test_an_end_user_finds_only_what_its_role_admits(store: ThemisVectorStore, themis_db: ThemisClient) -> None:
    policy = {"allow": ["read"], "where": "doc.metadata.home.kind == @auth.home"}
    (name,) = [one.name for one in themis_db.list_collections()]
    themis_db.set_role("keeper", collections={name: policy})
    own = ThemisVectorStore(Known(), client=themis_db.acting_as("keeper", user="ann", home="hut"), collection=name)
    assert [one.page_content for one in own.similarity_search("cat", k=4)] == ["dog"]
    assert [one.page_content for one in own.search("cat", "hybrid")] == ["dog"]
