"""The graph store on a real node: as LangChain fills it, and as its chain asks it."""

from __future__ import annotations

from langchain_community.chains.graph_qa.cypher import GraphCypherQAChain
from langchain_community.graphs.graph_document import GraphDocument, Node, Relationship
from langchain_core.documents import Document
from langchain_core.language_models import FakeListLLM
from langchain_themisdb.graphs import ThemisGraph

from themis import ThemisClient

ADA = Node(id="Ada", type="person", properties={"born": 1815})
ENGINE = Node(id="Engine/1", type="machine")
TEXT = Document("Ada wrote about the engine.", metadata={"page": 1})
FOUND = GraphDocument(
    nodes=[ADA, ENGINE],
    relationships=[Relationship(source=ADA, target=ENGINE, type="WROTE_ABOUT", properties={"year": 1843})],
    source=TEXT,
)


def test_graph_documents_come_together(themis_db: ThemisClient) -> None:
    graph = ThemisGraph(client=themis_db, name="kg")
    graph.add_graph_documents([FOUND], include_source=True)
    more = Relationship(source=Node(id="Ada", properties={"died": 1852}), target=Node(id=7), type="KNEW")
    graph.add_graph_documents([GraphDocument(nodes=[], relationships=[more], source=TEXT)])

    ada = themis_db.get("document", "kg_nodes", "Ada")
    assert ada == {"id": "Ada", "type": "person", "properties": {"born": 1815, "died": 1852}}
    around = 'FOR n, r IN ANY "kg_nodes/Ada" kg_relations SORT r.type RETURN [r.type, n.id, n.text]'
    rows = graph.query(around)
    assert [row[0] for row in rows] == ["KNEW", "MENTIONS", "WROTE_ABOUT"]
    assert (rows[0][1], rows[1][2], rows[2][1]) == ("7", TEXT.page_content, "Engine/1")


def test_many_nodes_come_in_several_requests(themis_db: ThemisClient) -> None:
    graph = ThemisGraph(client=themis_db)
    nodes = [Node(id=n, properties={"text": "x" * 5_000}) for n in range(450)]
    graph.add_graph_documents([GraphDocument(nodes=nodes, relationships=[], source=TEXT)])
    assert graph.query("RETURN LENGTH(langchain_nodes)") == [450]


def test_it_reports_what_there_is(themis_db: ThemisClient) -> None:
    graph = ThemisGraph(client=themis_db)
    assert graph.get_structured_schema == {"node_props": {}, "rel_props": {}, "relationships": []}
    graph.add_graph_documents([FOUND])
    graph.refresh_schema()
    assert graph.get_structured_schema == {
        "node_props": {"machine": [], "person": [{"property": "born", "type": "number"}]},
        "rel_props": {"WROTE_ABOUT": [{"property": "year", "type": "number"}]},
        "relationships": [{"start": "person", "type": "WROTE_ABOUT", "end": "machine"}],
    }
    assert "person {born: number}" in graph.get_schema
    assert "person -WROTE_ABOUT-> machine" in graph.get_schema


def test_a_chain_of_langchain_queries_it(themis_db: ThemisClient) -> None:
    graph = ThemisGraph(client=themis_db)
    graph.add_graph_documents([FOUND])
    model = FakeListLLM(responses=['FOR n IN langchain_nodes FILTER n.type == "person" RETURN n.id', "It was Ada."])
    chain = GraphCypherQAChain.from_llm(
        model,
        graph=graph,
        cypher_prompt=graph.aql_prompt,
        allow_dangerous_requests=True,
        return_intermediate_steps=True,
    )
    answer = chain.invoke({"query": "Who wrote about the engine?"})
    assert answer["result"] == "It was Ada."
    assert answer["intermediate_steps"][1] == {"context": ["Ada"]}


def test_a_later_value_replaces_a_property_whole(themis_db: ThemisClient) -> None:
    graph = ThemisGraph(client=themis_db)
    for home in ({"city": "London", "street": "Strand"}, {"city": "Ockham"}):
        ada = Node(id="Ada", properties={"home": home})
        graph.add_graph_documents([GraphDocument(nodes=[ada], relationships=[], source=TEXT)])
    assert graph.query("FOR n IN langchain_nodes RETURN n.properties") == [{"home": {"city": "Ockham"}}]
