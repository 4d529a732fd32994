"""The store on a real node, as LlamaIndex uses it."""

from __future__ import annotations

from array import array
from typing import Any

import pytest
from llama_index.core import MockEmbedding, StorageContext, VectorStoreIndex
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores.types import (
    FilterCondition,
    FilterOperator,
    MetadataFilter,
    MetadataFilters,
    VectorStoreQuery,
    VectorStoreQueryMode,
)
from llama_index.core.vector_stores.utils import build_metadata_filter_fn, node_to_metadata_dict
from llama_index.vector_stores.themisdb import ThemisVectorStore

from themis import QueryWarning, ThemisClient


def node(name: str, vector: list[float], document: str = "book", **metadata: Any) -> TextNode:
    source = {NodeRelationship.SOURCE: RelatedNodeInfo(node_id=document)}
    return TextNode(id_=name, text=f"About {name}", embedding=vector, metadata=metadata, relationships=source)


NODES = [
    node("cats/1", [1.0, 0.0], legs=4, names=["Tom", "Kit"], place="the house"),
    node("dogs", [0.8, 0.6], legs=4, names=["Rex"], place="The garden"),
    node("birds", [0.0, 1.0], "atlas", legs=2, names=[]),
    node("stones", [-1.0, 0.0], "atlas"),
]


@pytest.fixture
def store(themis_db: ThemisClient) -> ThemisVectorStore:
    store = ThemisVectorStore(client=themis_db, collection="things")
    assert store.add(NODES) == [one.node_id for one in NODES]
    return store


def nearest(store: ThemisVectorStore, **wanted: Any) -> list[str] | None:
    return store.query(VectorStoreQuery(query_embedding=[1.0, 0.0], similarity_top_k=4, **wanted)).ids


def test_nodes_come_back_as_they_were_the_nearest_first(store: ThemisVectorStore) -> None:
    found = store.query(VectorStoreQuery(query_embedding=[1.0, 0.0], similarity_top_k=2))
    assert found.ids == ["cats/1", "dogs"]
    assert found.similarities == pytest.approx([1.0, 0.8])
    assert found.nodes is not None
    assert [one.to_dict() for one in found.nodes] == [one.to_dict() for one in NODES[:2]]
    assert store.get_nodes([one.node_id for one in NODES]) == NODES


@pytest.mark.parametrize(
    ("key", "operator", "value", "wanted"),
    [
        ("legs", "==", 4, ["cats/1", "dogs"]),
        ("legs", "!=", 4, ["birds", "stones"]),
        ("legs", ">", 2, ["cats/1", "dogs"]),
        ("legs", ">=", 4, ["cats/1", "dogs"]),
        ("legs", "<", 4, ["birds"]),
        ("legs", "<=", 2, ["birds"]),
        ("legs", "in", [2, 3], ["birds"]),
        ("legs", "nin", [2, 4], ["stones"]),
        ("names", "any", ["Rex", "Kit"], ["cats/1", "dogs"]),
        ("names", "all", ["Tom", "Kit"], ["cats/1"]),
        ("names", "contains", "Rex", ["dogs"]),
        ("place", "text_match", "house", ["cats/1"]),
        ("place", "text_match_insensitive", "the", ["cats/1", "dogs"]),
        ("names", "is_empty", None, ["birds", "stones"]),
        ('x"] || true || d["y', "==", 1, []),
    ],
)
def test_every_filter(store: ThemisVectorStore, key: str, operator: str, value: Any, wanted: list[str]) -> None:
    one = MetadataFilter(key=key, operator=FilterOperator(operator), value=value)
    assert nearest(store, filters=MetadataFilters(filters=[one])) == wanted


def test_filters_may_be_nested(store: ThemisVectorStore) -> None:
    four, two = (MetadataFilter(key="legs", value=legs) for legs in (4, 2))
    either = MetadataFilters(filters=[four, two], condition=FilterCondition.OR)
    neither = MetadataFilters(filters=[either], condition=FilterCondition.NOT)
    rex = MetadataFilter(key="names", operator=FilterOperator.CONTAINS, value="Rex")
    assert nearest(store, filters=either) == ["cats/1", "dogs", "birds"]
    assert nearest(store, filters=neither) == ["stones"]
    assert nearest(store, filters=MetadataFilters(filters=[either, rex])) == ["dogs"]


def test_nodes_and_documents_may_be_named(store: ThemisVectorStore) -> None:
    assert nearest(store, node_ids=["birds", "dogs"]) == ["dogs", "birds"]
    assert nearest(store, doc_ids=["atlas"]) == ["birds", "stones"]
    assert [one.node_id for one in store.get_nodes(["cats/1"])] == ["cats/1"]


def test_deleting(store: ThemisVectorStore) -> None:
    store.delete("atlas")
    assert nearest(store) == ["cats/1", "dogs"]
    store.delete_nodes()
    store.delete_nodes(["cats/1"])
    assert nearest(store) == ["dogs"]
    store.clear()
    assert nearest(store) == []


async def test_the_same_for_event_loops(store: ThemisVectorStore) -> None:
    await store.async_add([node("fish", [0.9, 0.1], legs=0)])
    found = await store.aquery(VectorStoreQuery(query_embedding=[1.0, 0.0], similarity_top_k=2))
    assert found.ids == ["cats/1", "fish"]
    await store.adelete("atlas")
    await store.adelete_nodes(["fish"])
    assert len(await store.aget_nodes()) == 2
    await store.aclear()
    assert await store.aget_nodes() == []


def test_what_cannot_be_done_is_reported(store: ThemisVectorStore) -> None:
    with pytest.raises(ValueError, match="not in the mode 'svm'"):
        store.query(VectorStoreQuery(query_embedding=[1.0, 0.0], mode=VectorStoreQueryMode.SVM))
    with pytest.raises(ValueError, match="the mode 'hybrid' needs a query_str"):
        store.query(VectorStoreQuery(query_embedding=[1.0, 0.0], mode=VectorStoreQueryMode.HYBRID))
    with pytest.raises(ValueError, match="alpha must be from 0"):
        nearest(store, query_str="dogs", mode="hybrid", alpha=2)
    with pytest.raises(ValueError, match=r"cannot use the metadata key 'a\.b'"):
        by_words(store, filters=MetadataFilters(filters=[MetadataFilter(key="a.b", value=1)]))
    with pytest.raises(TypeError, match="argument where"):
        store.query(VectorStoreQuery(query_str="dogs", mode=VectorStoreQueryMode.SPARSE), where={"legs": 2})


def by_words(store: ThemisVectorStore, **wanted: Any) -> set[str]:
    query = VectorStoreQuery(query_str="about", mode=VectorStoreQueryMode.TEXT_SEARCH, similarity_top_k=20, **wanted)
    return set(store.query(query).ids or ())


def test_a_question_is_words_and_its_hits_can_be_grouped(store: ThemisVectorStore) -> None:
    def ids(question: str, mode: str = "sparse", **options: Any) -> list[str] | None:
        wanted: dict[str, Any] = {"query_str": question, "mode": mode, "query_embedding": [1.0, 0.0]}
        return store.query(VectorStoreQuery(similarity_top_k=4, **wanted), **options).ids

    assert ids('What does "my tool" -dogs do?') == ["dogs"]
    assert ids('"') == []
    assert ids("about dogs", group_by="legs", sort=["-legs"]) == ["dogs", "birds", "stones"]
    assert ids("zzzz", "hybrid", min_similarity=0.9) == ["cats/1"]


def test_words_and_embeddings_rank_together(store: ThemisVectorStore) -> None:
    def ranked(alpha: float | None) -> list[str] | None:
        return nearest(store, query_str="stone", mode="hybrid", alpha=alpha)

    assert ranked(0) == nearest(store, query_str="stnoes", mode="sparse") == ["stones"]
    assert ranked(None) == ["stones", "cats/1", "dogs", "birds"]
    assert ranked(0.99) == ranked(1) == ["cats/1", "dogs", "birds", "stones"]
    index = VectorStoreIndex.from_vector_store(store, embed_model=MockEmbedding(embed_dim=2))
    (found,) = index.as_retriever(vector_store_query_mode="hybrid", hybrid_top_k=1).retrieve("birds")
    assert found.node == NODES[2]


def test_keyword_search_has_the_same_filters(store: ThemisVectorStore) -> None:
    four, two = (MetadataFilter(key="legs", value=legs) for legs in (4, 2))
    either = MetadataFilters(filters=[four, two, MetadataFilters(filters=[])], condition=FilterCondition.OR)
    assert by_words(store, filters=MetadataFilters(filters=[either], condition=FilterCondition.NOT)) == {"stones"}
    assert by_words(store, filters=either, doc_ids=["atlas"]) == {"birds"}
    assert by_words(store, node_ids=["birds", "dogs"]) == {"birds", "dogs"}
    assert by_words(store, doc_ids=[]) == set()


def test_an_index_keeps_its_nodes_there(themis_db: ThemisClient) -> None:
    store, model = ThemisVectorStore(client=themis_db), MockEmbedding(embed_dim=3)
    context = StorageContext.from_defaults(vector_store=store)
    VectorStoreIndex([TextNode(text="Baking bread")], storage_context=context, embed_model=model)
    again = VectorStoreIndex.from_vector_store(store, embed_model=model)
    (found,) = again.as_retriever().retrieve("bread")
    assert found.text == "Baking bread"


def test_filters_mean_what_they_mean_to_llamaindex(themis_db: ThemisClient) -> None:
    values: list[Any] = [None, "", "a", "Ab", "1", 0, 1, 2.5, [], ["a"], ["a", "b"], [1], {}]
    metadata = {str(at): {"x": value} for at, value in enumerate(values)} | {"missing": {}}
    store = ThemisVectorStore(client=themis_db)
    store.add([node(name, [1.0], **one) for name, one in metadata.items()])
    lists: list[Any] = [[], ["a"], ["a", "b"], [1]]
    ranges = (">", ">=", "<", "<=")
    operands: dict[str, list[Any]] = {
        **{operator: ["", "a", 1] for operator in ("==", "!=", "contains", *ranges)},
        **dict.fromkeys(("in", "nin", "any", "all"), lists),
        **{operator: ["", "a", "1"] for operator in ("text_match", "text_match_insensitive")},
        "is_empty": [None],
    }

    def matches(filters: MetadataFilters, name: str) -> bool:
        try:
            return build_metadata_filter_fn(metadata.__getitem__, filters)(name)
        except TypeError:  # values that Python cannot compare
            return False

    for operator, some in operands.items():
        for value in some:
            filters = MetadataFilters(filters=[MetadataFilter(key="x", operator=FilterOperator(operator), value=value)])
            found = {one.node_id for one in store.get_nodes(filters=filters)}
            assert found == {name for name in metadata if matches(filters, name)}, (operator, value)
            assert by_words(store, filters=filters) == found, (operator, value)


def test_one_value_is_a_list_of_one_and_an_empty_group_is_no_condition(store: ThemisVectorStore) -> None:
    not_four = MetadataFilter(key="legs", operator=FilterOperator.NIN, value=4)
    filters = MetadataFilters(filters=[not_four, MetadataFilters(filters=[])], condition=FilterCondition.OR)
    assert nearest(store, filters=filters) == ["birds", "stones"]
    assert nearest(store, doc_ids=[]) == []
    assert len(nearest(store, mode="default") or ()) == 4


async def test_a_delete_that_is_not_understood_deletes_nothing(store: ThemisVectorStore) -> None:
    no_value = MetadataFilter(key="legs", operator=FilterOperator.NIN, value=None)
    for filters in ([], [MetadataFilters(filters=[])], [no_value]):
        with pytest.raises(ValueError, match=r"are empty|needs a value"):
            store.delete_nodes(filters=MetadataFilters.model_validate({"filters": filters}))
    with pytest.raises(TypeError, match="argument where"):
        await store.adelete_nodes(["dogs"], where={"legs": 2})
    with pytest.raises(TypeError, match="argument namespace"):
        await store.adelete("book", namespace="other")
    assert len(store.get_nodes()) == 4


def test_own_metadata_is_not_confused_with_the_source(store: ThemisVectorStore, themis_db: ThemisClient) -> None:
    store.add([node("fish", [1.0, 1.0], "sea", doc_id=7, ref_doc_id="atlas"), TextNode(id_="x", embedding=[1.0, 1.0])])
    assert nearest(store, filters=MetadataFilters(filters=[MetadataFilter(key="doc_id", value=7)])) == ["fish"]
    as_of_0_3 = node_to_metadata_dict(node("old", [], "atlas"), remove_text=True)
    themis_db.put("vector", "things", "old", {"id": "old", "text": "", "metadata": as_of_0_3, "embedding": [1, 1]})
    store.delete("atlas")
    store.delete("None")
    assert {one.node_id for one in store.get_nodes()} == {"cats/1", "dogs", "fish", "x"}


def test_a_query_that_cannot_be_honoured_is_an_error(store: ThemisVectorStore) -> None:
    with pytest.warns(QueryWarning), pytest.raises(ValueError, match="has 3 dimensions, those in 'things' have 2"):
        store.query(VectorStoreQuery(query_embedding=[1.0, 0.0, 0.0]))
    with pytest.raises(ValueError, match="not in 'title'"):
        nearest(store, embedding_field="title")
    with pytest.raises(TypeError, match="argument where"):
        store.query(VectorStoreQuery(query_embedding=[1.0, 0.0]), where={"legs": 2})


def test_embeddings_of_single_precision_are_stored_with_few_digits(themis_db: ThemisClient) -> None:
    embeddings = {"a": array("f", [0.1, 0.7]).tolist(), "b": [0.1, 1 / 3]}
    store = ThemisVectorStore(client=themis_db, collection="texts")
    store.add([TextNode(text=text, embedding=embedding) for text, embedding in embeddings.items()])
    assert themis_db.query("FOR t IN texts SORT t.text RETURN t.embedding") == [[0.1, 0.7], [0.1, 1 / 3]]


@pytest.mark.usefixtures("store")
def test_an_end_user_finds_only_what_its_role_admits(themis_db: ThemisClient) -> None:
    themis_db.set_role(
        "keeper", collections={"things": {"allow": ["read"], "where": "doc.metadata.legs == @auth.legs"}}
    )
    own = ThemisVectorStore(client=themis_db.acting_as("keeper", user="ann", legs=2), collection="things")
    assert nearest(own) == ["birds"]
