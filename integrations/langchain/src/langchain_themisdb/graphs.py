"""The LangChain graph store. Requires `langchain-themisdb[graph]`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any, Final

from langchain_community.graphs.graph_document import GraphDocument, Node
from langchain_community.graphs.graph_store import GraphStore
from langchain_core.documents import Document
from langchain_core.prompts import BasePromptTemplate, PromptTemplate

from langchain_themisdb.keys import key_of_id
from themis import AlreadyExists, Database, ThemisClient

__all__ = ["ThemisGraph"]

_BATCH_SIZE: Final = 100
_DEFAULT_TYPE: Final = "Node"
"""LangChain's type for nodes whose type is unknown."""

_AQL: Final = PromptTemplate.from_template(
    """Write a query in AQL, the language of ArangoDB and ThemisDB, that answers a question about a graph.
The collection {nodes} has its nodes: each has an id, a type and an object of properties.
The collection {relations} has the edges between them: each has a type and an object of properties.
Edges are followed by FOR node, edge IN 1..2 ANY start {relations}, where start is a node.
Use only the types and properties of this schema:
{schema}
Answer with the query alone, without an explanation or a code block.
The question: {question}
"""
)


class ThemisGraph(GraphStore):
    """A graph stored in two ThemisDB collections, one of nodes and one of relations.

    Both can be queried with AQL, including by a chain in which a language model writes the query:

        GraphCypherQAChain.from_llm(llm, graph=graph, cypher_prompt=graph.aql_prompt, allow_dangerous_requests=True)

    Nodes are identified by ID. Nodes with the same ID are merged, and the later value of a property wins.

    Args:
        client: The result of `themis.connect`, or a client, which the store does not close. By default it connects to
            THEMIS_URL, else `http://127.0.0.1:8080`.
        name: The prefix of the collections `{name}_nodes` and `{name}_relations`, which are created if missing.
    """

    def __init__(self, *, client: Database | ThemisClient | None = None, name: str = "langchain") -> None:
        self._client = client.client if isinstance(client, Database) else client or ThemisClient()
        self.nodes, self.relations = f"{name}_nodes", f"{name}_relations"
        with suppress(AlreadyExists):
            self._client.create_collection(self.nodes, "document")
        with suppress(AlreadyExists):
            self._client.create_collection(self.relations, "graph")
            for end in ("_from", "_to"):
                self._client.create_index(self.relations, [end])
        self._schema: dict[str, Any] | None = None

    # Writing

    def add_graph_documents(self, graph_documents: list[GraphDocument], include_source: bool = False) -> None:
        """Store the nodes and relations. `include_source` also stores the source texts, with MENTIONS edges."""
        for item in graph_documents:
            ends = [end for relation in item.relationships for end in (relation.source, relation.target)]
            nodes = [_node(node) for node in (*ends, *item.nodes)]
            relations = [
                self._relation(str(relation.source.id), relation.type, str(relation.target.id), relation.properties)
                for relation in item.relationships
            ]
            if include_source:
                source = _source(item.source)
                relations += [self._relation(source["id"], "MENTIONS", str(node.id), {}) for node in item.nodes]
                nodes.append(source)
            self._merge(self.nodes, nodes)
            self._merge(self.relations, relations)

    def _relation(self, source: str, label: str, target: str, properties: dict[str, Any]) -> dict[str, Any]:
        return {
            "_key": sha256("\0".join([source, label, target]).encode()).hexdigest(),
            "_from": f"{self.nodes}/{key_of_id(source)}",
            "_to": f"{self.nodes}/{key_of_id(target)}",
            "type": label,
            "properties": properties,
        }

    def _merge(self, collection: str, entities: Sequence[dict[str, Any]]) -> None:
        text = """
            FOR e IN @entities
              UPSERT {_key: e._key} INSERT e
              UPDATE MERGE(e, {
                type: e.type == @usual ? OLD.type : e.type, properties: MERGE(OLD.properties, e.properties)
              }) IN @@into OPTIONS {mergeObjects: false}"""
        for begin in range(0, len(entities), _BATCH_SIZE):
            batch = entities[begin : begin + _BATCH_SIZE]
            self._client.query(text, {"@into": collection, "entities": batch, "usual": _DEFAULT_TYPE})

    # Reading

    def query(self, query: str, params: dict[str, Any] | None = None) -> list[Any]:
        """Run an AQL query and return its rows."""
        return self._client.query(query, params or {})

    @property
    def aql_prompt(self) -> BasePromptTemplate[str]:
        """The prompt that asks a language model for a query; its variables are `schema` and `question`."""
        return _AQL.partial(nodes=self.nodes, relations=self.relations)

    @property
    def get_schema(self) -> str:
        """The node and relation types with their properties, as text."""
        schema = self.get_structured_schema
        return "\n".join(
            [
                *_format_types("Nodes", schema["node_props"]),
                *_format_types("Relations", schema["rel_props"]),
                *(f"{item['start']} -{item['type']}-> {item['end']}" for item in schema["relationships"]),
            ]
        )

    @property
    def get_structured_schema(self) -> dict[str, Any]:
        """The schema as LangChain's chains expect it: `node_props`, `rel_props` and `relationships`."""
        if self._schema is None:
            self.refresh_schema()
        return self._schema or {}

    def refresh_schema(self) -> None:
        """Scan the graph again for its types and properties."""
        text = """
            FOR r IN @@all
              COLLECT start = DOCUMENT(r._from).type, type = r.type, end = DOCUMENT(r._to).type
              RETURN {start, type, end}"""
        self._schema = {
            "node_props": self._properties(self.nodes),
            "rel_props": self._properties(self.relations),
            "relationships": self._client.query(text, {"@all": self.relations}),
        }

    def _properties(self, collection: str) -> dict[str, list[dict[str, str]]]:
        text = """
            FOR e IN @@all
              FOR name IN APPEND([null], ATTRIBUTES(e.properties))
                COLLECT type = e.type, property = name AGGREGATE kinds = SORTED_UNIQUE(TYPENAME(e.properties[name]))
                RETURN {type, property, kinds}"""
        found: dict[str, list[dict[str, str]]] = {}
        for row in self._client.query(text, {"@all": collection}):
            properties = found.setdefault(row["type"], [])
            if row["property"] is not None:
                properties.append({"property": row["property"], "type": " or ".join(row["kinds"])})
        return found


def _node(node: Node) -> dict[str, Any]:
    return {"_key": key_of_id(str(node.id)), "id": str(node.id), "type": node.type, "properties": node.properties}


def _source(document: Document) -> dict[str, Any]:
    id_ = document.id or sha256(document.page_content.encode()).hexdigest()
    fields = {"type": "Document", "text": document.page_content, "properties": document.metadata}
    return {"_key": key_of_id(id_), "id": id_, **fields}


def _format_types(what: str, types: dict[str, list[dict[str, str]]]) -> Iterator[str]:
    yield f"{what}:"
    for name, properties in types.items():
        members = ", ".join(f"{item['property']}: {item['type']}" for item in properties)
        yield f"{name} {{{members}}}"
