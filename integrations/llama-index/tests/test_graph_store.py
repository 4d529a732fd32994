"""The store on a real node: as LlamaIndex uses it, and beside the store that it has in memory."""

from __future__ import annotations

import pytest
from llama_index.core import MockEmbedding, PropertyGraphIndex
from llama_index.core.graph_stores import EntityNode, Relation, SimplePropertyGraphStore
from llama_index.core.graph_stores.types import PropertyGraphStore, Triplet
from llama_index.core.indices.property_graph import ImplicitPathExtractor, VectorContextRetriever
from llama_index.core.schema import NodeRelationship, RelatedNodeInfo, TextNode
from llama_index.core.vector_stores.types import VectorStoreQuery
from llama_index.graph_stores.themisdb import ThemisPropertyGraphStore

from themis import ThemisClient

NODES = [
    EntityNode(name="Ada", label="person", properties={"born": 1815}, embedding=[1.0, 0.0]),
    EntityNode(name="Engine/1", label="machine", properties={"born": 1837}, embedding=[0.6, 0.8]),
    EntityNode(name="London", label="city"),
]
RELATIONS = [
    Relation(label="wrote about", source_id="Ada", target_id="Engine/1", properties={"year": 1843}),
    Relation(label="lived in", source_id="Ada", target_id="London"),
    Relation(label="lies in", source_id="London", target_id="England"),
]


@pytest.fixture
def store(themis_db: ThemisClient) -> ThemisPropertyGraphStore:
    store = ThemisPropertyGraphStore(client=themis_db, name="kg")
    fill(store)
    return store


def fill(store: PropertyGraphStore) -> None:
    store.upsert_nodes(NODES)
    store.upsert_relations(RELATIONS)
    store.upsert_relations(RELATIONS[:1])  # once more changes nothing


def shown(triplets: list[Triplet]) -> list[tuple[str, str, str]]:
    return sorted([(source.id, relation.label, target.id) for source, relation, target in triplets])


def test_it_returns_what_the_store_in_memory_does(store: ThemisPropertyGraphStore) -> None:
    other = SimplePropertyGraphStore()
    fill(other)
    for ids in (None, ["Ada", "Engine/1", "nobody"]):
        for properties in (None, {"born": 1815, "x": 1}):
            assert sorted(map(str, store.get(properties, ids))) == sorted(map(str, other.get(properties, ids)))
    for asked in (
        {},
        {"entity_names": ["London"]},
        {"ids": ["Ada"], "relation_names": ["lived in"]},
        {"relation_names": ["lies in", "lived in"]},
        {"properties": {"year": 1843}},
        {"entity_names": ["Ada"], "ids": ["London"]},
    ):
        assert shown(store.get_triplets(**asked)) == shown(other.get_triplets(**asked))


def test_relations_are_found_around_nodes(store: ThemisPropertyGraphStore) -> None:
    (ada,) = store.get(ids=["Ada"])
    around = [("Ada", "lived in", "London"), ("Ada", "wrote about", "Engine/1")]
    assert ada == NODES[0]
    assert shown(store.get_rel_map([ada], depth=1)) == around
    assert len(store.get_rel_map([ada], depth=2)) == 3
    assert shown(store.get_rel_map([ada], depth=2, ignore_rels=["wrote about"], limit=1)) == around[:1]


def test_nodes_are_found_by_their_embeddings(store: ThemisPropertyGraphStore) -> None:
    nodes, scores = store.vector_query(VectorStoreQuery(query_embedding=[1.0, 0.0], similarity_top_k=5))
    assert [node.id for node in nodes] == ["Ada", "Engine/1"]
    assert scores == pytest.approx([1.0, 0.6])


def test_a_node_goes_with_its_relations(store: ThemisPropertyGraphStore) -> None:
    store.delete(entity_names=["Ada"])
    assert shown(store.get_triplets(relation_names=["lived in", "lies in", "wrote about"])) == [
        ("London", "lies in", "England")
    ]
    store.delete(relation_names=["lies in"])
    store.delete(properties={"born": 1837})
    assert sorted(node.id for node in store.get()) == ["England", "London"]


def test_queries_and_what_they_can_be_about(store: ThemisPropertyGraphStore) -> None:
    assert "person with properties" in store.get_schema_str()
    assert "kg_relations" in store.get_schema_str()
    rows = store.structured_query("FOR n IN kg_nodes FILTER n.label == @label RETURN n.name", {"label": "city"})
    assert rows == ["London"]


def test_an_index_of_llamaindex_works_on_it(themis_db: ThemisClient) -> None:
    store = ThemisPropertyGraphStore(client=themis_db, name="docs")
    embedding = MockEmbedding(embed_dim=4)
    baked = TextNode(id_="baked", text="Bread is baked from flour.")
    toast = TextNode(
        id_="toast",
        text="Toast is made of it.",
        relationships={
            NodeRelationship.PREVIOUS: RelatedNodeInfo(node_id="baked"),
            NodeRelationship.SOURCE: RelatedNodeInfo(node_id="book"),
        },
    )
    index = PropertyGraphIndex(
        nodes=[baked, toast],
        property_graph_store=store,
        kg_extractors=[ImplicitPathExtractor()],
        embed_model=embedding,
        embed_kg_nodes=True,
    )
    retriever = index.as_retriever(sub_retrievers=[VectorContextRetriever(store, embed_model=embedding)])
    assert "toast" in retriever.retrieve("bread")[0].text
    index.delete_ref_doc("book")
    assert "Toast is made" not in str(store.get())


def test_the_limit_cuts_off_the_farthest_relations(store: ThemisPropertyGraphStore) -> None:
    engine, england = EntityNode(name="Engine/1"), EntityNode(name="England")
    assert [relation.label for _, relation, _ in store.get_rel_map([engine, england], depth=3, limit=2)] == [
        "wrote about",
        "lies in",
    ]


def test_a_vector_query_keeps_to_the_named_documents(store: ThemisPropertyGraphStore) -> None:
    source = {NodeRelationship.SOURCE: RelatedNodeInfo(node_id="book")}
    store.upsert_llama_nodes([TextNode(id_="page", text="A page", embedding=[0.0, 1.0], relationships=source)])
    nodes, _ = store.vector_query(VectorStoreQuery(query_embedding=[1.0, 0.0], similarity_top_k=5, doc_ids=["book"]))
    assert [node.id for node in nodes] == ["page"]


def test_a_name_with_quotes_is_found(store: ThemisPropertyGraphStore) -> None:
    ship = EntityNode(name='The "Beagle"')
    store.upsert_nodes([ship])
    store.upsert_relations([Relation(label="left", source_id=ship.id, target_id="England")])
    assert shown(store.get_triplets(entity_names=[ship.name])) == [(ship.id, "left", "England")]
    store.delete(entity_names=[ship.name])
    assert store.get(ids=[ship.id]) == []
