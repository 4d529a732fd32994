"""The LlamaIndex property graph store."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Any, Final

from llama_index.core.graph_stores.types import (
    ChunkNode,
    EntityNode,
    LabelledNode,
    PropertyGraphStore,
    Relation,
    Triplet,
)
from llama_index.core.prompts import PromptTemplate
from llama_index.core.vector_stores.types import VectorStoreQuery
from llama_index.vector_stores.themisdb.arguments import as_list, reject_unknown
from llama_index.vector_stores.themisdb.conditions import FilterBuilder
from llama_index.vector_stores.themisdb.keys import key_of_node
from llama_index.vector_stores.themisdb.nearest import nearest
from llama_index.vector_stores.themisdb.vectors import as_vector

from themis import AlreadyExists, Database, ThemisClient

__all__ = ["ThemisPropertyGraphStore"]

_AQL: Final = PromptTemplate(
    """Write a query in AQL, the language of ArangoDB and ThemisDB, that answers a question about a graph.
Use only the collections, labels and properties of this schema:
{schema}
Answer with the query alone, without an explanation or a code block.
The question: {question}
"""
)


class ThemisPropertyGraphStore(PropertyGraphStore):
    """A property graph stored in two ThemisDB collections, one of nodes and one of relations.

    Both can be queried with AQL, including by a retriever in which a language model writes the query.

    Args:
        client: The result of `themis.connect`, or a client, which the store does not close. By default it connects to
            THEMIS_URL, else `http://127.0.0.1:8080`.
        name: The prefix of the collections `{name}_nodes` and `{name}_relations`, which are created if missing.
    """

    supports_structured_queries = True
    supports_vector_queries = True
    text_to_cypher_template = _AQL

    def __init__(self, *, client: Database | ThemisClient | None = None, name: str = "llamaindex") -> None:
        self._client = client.client if isinstance(client, Database) else client or ThemisClient()
        self.nodes, self.relations = f"{name}_nodes", f"{name}_relations"
        with suppress(AlreadyExists):
            self._client.create_collection(self.nodes, "vector")
        with suppress(AlreadyExists):
            self._client.create_collection(self.relations, "graph")
            for end in ("_from", "_to"):
                self._client.create_index(self.relations, [end])

    @property
    def client(self) -> ThemisClient:
        """The ThemisDB client."""
        return self._client

    # Writing

    def upsert_nodes(self, nodes: Sequence[LabelledNode]) -> None:
        """Store nodes, replacing those with the same IDs."""
        self._client.collection(self.nodes, model="vector").put_many(
            (key_of_node(node.id), {"id": node.id, **_node_fields(node)}) for node in nodes
        )

    def upsert_relations(self, relations: Sequence[Relation]) -> None:
        """Store relations, replacing those with the same label and endpoints. Missing endpoints are created."""
        ends = sorted({end for item in relations for end in (item.source_id, item.target_id)})
        missing = [{"_key": key_of_node(end), "id": end, **_node_fields(EntityNode(name=end))} for end in ends]
        create = 'FOR n IN @missing INSERT n INTO @@nodes OPTIONS {overwriteMode: "ignore"}'
        self._client.query(create, {"@nodes": self.nodes, "missing": missing})
        self._client.collection(self.relations, model="graph").put_many(
            (
                sha256("\0".join([item.source_id, item.label, item.target_id]).encode()).hexdigest(),
                {
                    "_from": self._vertex_id(item.source_id),
                    "_to": self._vertex_id(item.target_id),
                    "label": item.label,
                    "properties": item.properties,
                },
            )
            for item in relations
        )

    def delete(
        self,
        entity_names: list[str] | None = None,
        relation_names: list[str] | None = None,
        properties: dict[str, Any] | None = None,
        ids: list[str] | None = None,
    ) -> None:
        """Delete relations by label; nodes, with all their relations, by name, id or any of some properties."""
        gone = {*_ids_of(entity_names), *as_list(ids)}
        if relation_names:
            remove = "FOR r IN @@relations FILTER r.label IN @names REMOVE r IN @@relations"
            self._client.query(remove, {"@relations": self.relations, "names": as_list(relation_names)})
        if properties:
            gone |= {node.id for node in self.get(properties)}
        if gone:
            starts = [self._vertex_id(item) for item in gone]
            remove = "FOR start IN @starts FOR v, r IN ANY start @@relations RETURN DISTINCT r._key"
            touching = self._client.query(remove, {"@relations": self.relations, "starts": starts})
            self._client.query("FOR k IN @keys REMOVE k IN @@from", {"@from": self.relations, "keys": touching})
            remove = "FOR k IN @keys REMOVE k IN @@from OPTIONS {ignoreErrors: true}"
            self._client.query(remove, {"@from": self.nodes, "keys": [key_of_node(item) for item in gone]})

    # Reading

    def get(self, properties: dict[str, Any] | None = None, ids: list[str] | None = None) -> list[LabelledNode]:
        """The nodes that have one of these ids, and any of some properties."""
        conditions = FilterBuilder("properties")
        if ids:
            conditions.require_in("d._key", map(key_of_node, as_list(ids)))
        conditions.require_any(properties or {})
        found = self._client.stream(
            f"FOR d IN @@nodes {conditions} RETURN d", {"@nodes": self.nodes, **conditions.params}
        )
        return [_node(row) for row in found]

    def get_triplets(
        self,
        entity_names: list[str] | None = None,
        relation_names: list[str] | None = None,
        properties: dict[str, Any] | None = None,
        ids: list[str] | None = None,
    ) -> list[Triplet]:
        """Return the triplets that match all given criteria; none if no criterion is given."""
        if not (entity_names or relation_names or properties or ids):
            return []
        params: dict[str, Any] = {"@relations": self.relations}
        text = "FOR r IN @@relations"
        if entity_names or ids:
            params["starts"] = [self._vertex_id(item) for item in _ids_of(entity_names) or as_list(ids)]
            text = "FOR r IN UNIQUE(FLATTEN(FOR p IN @starts RETURN (FOR v, e IN ANY p @@relations RETURN e)))"
        if relation_names:
            params["labels"] = as_list(relation_names)
            text += " FILTER r.label IN @labels"
        triplets = self._triplets(text, params)
        if entity_names and ids:
            triplets = [item for item in triplets if {item[0].id, item[2].id} & set(as_list(ids))]
        if properties:
            wanted = properties.items()
            triplets = [
                item for item in triplets if any(part.properties.get(k) == v for part in item for k, v in wanted)
            ]
        return triplets

    def get_rel_map(
        self,
        graph_nodes: Sequence[LabelledNode],
        depth: int = 2,
        limit: int = 30,
        ignore_rels: list[str] | None = None,
    ) -> list[Triplet]:
        """Return the relations within `depth` hops of the nodes, nearest first."""
        # Breadth-first from all nodes at once, so that the limit drops the farthest relations.
        step = """
            FOR start IN @starts
              FOR v, e IN ANY start @@relations
                RETURN {key: e._key, label: e.label, end: e._from == start ? e._to : e._from}"""
        ignored, keys = as_list(ignore_rels), dict[str, None]()
        frontier = list(dict.fromkeys(self._vertex_id(node.id) for node in graph_nodes))
        seen = set(frontier)
        for _ in range(depth):
            if not frontier or len(keys) >= limit:
                break
            edges = self._client.query(step, {"@relations": self.relations, "starts": frontier})
            keys |= dict.fromkeys(edge["key"] for edge in edges if edge["label"] not in ignored)
            frontier = sorted({edge["end"] for edge in edges} - seen)
            seen.update(frontier)
        text = "FOR key IN @keys FOR r IN @@relations FILTER r._key == key"
        return self._triplets(text, {"@relations": self.relations, "keys": list(keys)[:limit]})

    def vector_query(self, query: VectorStoreQuery, **kwargs: Any) -> tuple[list[LabelledNode], list[float]]:
        """Return the nodes with the nearest embeddings, and their cosine similarities."""
        reject_unknown(kwargs)
        conditions = FilterBuilder("properties")
        if query.node_ids:
            conditions.require_in("d._key", map(key_of_node, as_list(query.node_ids)))
        conditions.require_in("d.properties.ref_doc_id", query.doc_ids)
        conditions.require_filters(query.filters)
        conditions.require_present("embedding")
        found = nearest(self._client, self.nodes, query, conditions)
        return [_node(entity) for entity, _ in found], [score for _, score in found]

    def structured_query(self, query: str, param_map: dict[str, Any] | None = None) -> list[Any]:
        """Run an AQL query and return its rows."""
        return self._client.query(query, param_map or {})

    def get_schema(self, refresh: bool = False) -> str:
        """Describe the collections, labels and properties, for a language model that writes queries."""
        labels = """
            FOR d IN @@all
              COLLECT label = d.label AGGREGATE names = UNIQUE(ATTRIBUTES(d.properties, true))
              RETURN CONCAT(label, " with properties ", TO_STRING(SORTED_UNIQUE(FLATTEN(names))))"""
        nodes, relations = [self._client.query(labels, {"@all": item}) for item in (self.nodes, self.relations)]
        return f"""\
Collection {self.nodes}: nodes {{id, label, name or text, properties}}. Labels: {"; ".join(nodes)}.
Collection {self.relations}: edges {{_from, _to, label, properties}} between them. Labels: {"; ".join(relations)}.
An edge is followed by: FOR node, edge IN 1..2 ANY start {self.relations}, where start is a node."""

    def _vertex_id(self, node_id: str) -> str:
        return f"{self.nodes}/{key_of_node(node_id)}"

    def _triplets(self, text: str, params: dict[str, Any]) -> list[Triplet]:
        found = self._client.stream(f"{text} RETURN {{r, s: DOCUMENT(r._from), t: DOCUMENT(r._to)}}", params)
        triplets = []
        for row in found:
            source, target = _node(row["s"]), _node(row["t"])
            label, properties = row["r"]["label"], row["r"]["properties"]
            relation = Relation(label=label, source_id=source.id, target_id=target.id, properties=properties)
            triplets.append((source, relation, target))
        return triplets


def _ids_of(names: list[str] | None) -> list[str]:
    """Return the possible IDs of nodes with these names: LlamaIndex strips quotes in nodes but not in relations."""
    return sorted({item for name in as_list(names) for item in (name, EntityNode(name=name).id)})


def _node_fields(node: LabelledNode) -> dict[str, Any]:
    written: dict[str, Any] = {"label": node.label, "properties": node.properties}
    if node.embedding is not None:
        written["embedding"] = as_vector(node.embedding)
    return written | ({"text": node.text} if isinstance(node, ChunkNode) else {"name": getattr(node, "name", node.id)})


def _node(row: dict[str, Any]) -> LabelledNode:
    common = {"label": row["label"], "properties": row["properties"], "embedding": row.get("embedding")}
    if "text" in row:
        return ChunkNode(text=row["text"], id_=row["id"], **common)
    return EntityNode(name=row["name"], **common)
