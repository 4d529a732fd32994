"""The property graph store."""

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
from llama_index.vector_stores.themisdb.arguments import listed, refuse_unknown
from llama_index.vector_stores.themisdb.conditions import Conditions
from llama_index.vector_stores.themisdb.keys import key_of_node
from llama_index.vector_stores.themisdb.nearest import nearest

from themis import AlreadyExists, ThemisClient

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
    """Two collections of ThemisDB that hold the nodes and the relations of a graph.

    They can be asked for in AQL like any others, also by a retriever that lets a language model write the query.

    Args:
        client: Whom to ask; without one, the node that THEMIS_URL names, else `http://127.0.0.1:8080`. It is not closed
            here.
        name: What the names of the collections begin with: `{name}_nodes`, `{name}_relations`. They are made if they
            are not there.
    """

    supports_structured_queries = True
    supports_vector_queries = True
    text_to_cypher_template = _AQL

    def __init__(self, *, client: ThemisClient | None = None, name: str = "llamaindex") -> None:
        self._client = client or ThemisClient()
        self.nodes, self.relations = f"{name}_nodes", f"{name}_relations"
        with suppress(AlreadyExists):
            self._client.create_collection(self.nodes, "vector")
        with suppress(AlreadyExists):
            self._client.create_collection(self.relations, "graph")
            for end in ("_from", "_to"):
                self._client.create_index(self.relations, [end])

    @property
    def client(self) -> ThemisClient:
        """Whom it asks."""
        return self._client

    # Writing

    def upsert_nodes(self, nodes: Sequence[LabelledNode]) -> None:
        """Store nodes, in place of those with the same ids."""
        self._client.collection(self.nodes, model="vector").put_many(
            (key_of_node(node.id), {"id": node.id, **_written(node)}) for node in nodes
        )

    def upsert_relations(self, relations: Sequence[Relation]) -> None:
        """Store relations, in place of those with the same label and ends. Ends that are not there are made."""
        ends = sorted({end for one in relations for end in (one.source_id, one.target_id)})
        missing = [{"_key": key_of_node(end), "id": end, **_written(EntityNode(name=end))} for end in ends]
        create = 'FOR n IN @missing INSERT n INTO @@nodes OPTIONS {overwriteMode: "ignore"}'
        self._client.query(create, {"@nodes": self.nodes, "missing": missing})
        self._client.collection(self.relations, model="graph").put_many(
            (
                sha256("\0".join([one.source_id, one.label, one.target_id]).encode()).hexdigest(),
                {
                    "_from": self._place(one.source_id),
                    "_to": self._place(one.target_id),
                    "label": one.label,
                    "properties": one.properties,
                },
            )
            for one in relations
        )

    def delete(
        self,
        entity_names: list[str] | None = None,
        relation_names: list[str] | None = None,
        properties: dict[str, Any] | None = None,
        ids: list[str] | None = None,
    ) -> None:
        """Delete relations by label; nodes, with all their relations, by name, id or any of some properties."""
        gone = {*_ids_of(entity_names), *listed(ids)}
        if relation_names:
            remove = "FOR r IN @@relations FILTER r.label IN @names REMOVE r IN @@relations"
            self._client.query(remove, {"@relations": self.relations, "names": listed(relation_names)})
        if properties:
            gone |= {node.id for node in self.get(properties)}
        if gone:
            places = [self._place(one) for one in gone]
            remove = "FOR place IN @places FOR v, r IN ANY place @@relations RETURN DISTINCT r._key"
            touching = self._client.query(remove, {"@relations": self.relations, "places": places})
            self._client.query("FOR k IN @keys REMOVE k IN @@from", {"@from": self.relations, "keys": touching})
            remove = "FOR k IN @keys REMOVE k IN @@from OPTIONS {ignoreErrors: true}"
            self._client.query(remove, {"@from": self.nodes, "keys": [key_of_node(one) for one in gone]})

    # Reading

    def get(self, properties: dict[str, Any] | None = None, ids: list[str] | None = None) -> list[LabelledNode]:
        """The nodes that have one of these ids, and any of some properties."""
        conditions = Conditions("properties")
        if ids:
            conditions.among("d._key", map(key_of_node, listed(ids)))
        conditions.have_any(properties or {})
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
        """The relations with their ends that meet all that is asked: none if nothing is."""
        if not (entity_names or relation_names or properties or ids):
            return []
        params: dict[str, Any] = {"@relations": self.relations}
        text = "FOR r IN @@relations"
        if entity_names or ids:
            params["places"] = [self._place(one) for one in _ids_of(entity_names) or listed(ids)]
            text = "FOR r IN UNIQUE(FLATTEN(FOR p IN @places RETURN (FOR v, e IN ANY p @@relations RETURN e)))"
        if relation_names:
            params["labels"] = listed(relation_names)
            text += " FILTER r.label IN @labels"
        triplets = self._triplets(text, params)
        if entity_names and ids:
            triplets = [one for one in triplets if {one[0].id, one[2].id} & set(listed(ids))]
        if properties:
            wanted = properties.items()
            triplets = [one for one in triplets if any(part.properties.get(k) == v for part in one for k, v in wanted)]
        return triplets

    def get_rel_map(
        self,
        graph_nodes: Sequence[LabelledNode],
        depth: int = 2,
        limit: int = 30,
        ignore_rels: list[str] | None = None,
    ) -> list[Triplet]:
        """The relations up to so many steps around some nodes, the nearest first."""
        # One step at a time, from all nodes at once: only so does the limit cut off the farthest.
        step = """
            FOR place IN @places
              FOR v, e IN ANY place @@relations
                RETURN {key: e._key, label: e.label, end: e._from == place ? e._to : e._from}"""
        ignored, keys = listed(ignore_rels), dict[str, None]()
        frontier = list(dict.fromkeys(self._place(node.id) for node in graph_nodes))
        seen = set(frontier)
        for _ in range(depth):
            if not frontier or len(keys) >= limit:
                break
            edges = self._client.query(step, {"@relations": self.relations, "places": frontier})
            keys |= dict.fromkeys(edge["key"] for edge in edges if edge["label"] not in ignored)
            frontier = sorted({edge["end"] for edge in edges} - seen)
            seen.update(frontier)
        text = "FOR key IN @keys FOR r IN @@relations FILTER r._key == key"
        return self._triplets(text, {"@relations": self.relations, "keys": list(keys)[:limit]})

    def vector_query(self, query: VectorStoreQuery, **kwargs: Any) -> tuple[list[LabelledNode], list[float]]:
        """The nodes whose embeddings are nearest, with the cosine between them."""
        refuse_unknown(kwargs)
        conditions = Conditions("properties")
        if query.node_ids:
            conditions.among("d._key", map(key_of_node, listed(query.node_ids)))
        conditions.among("d.properties.ref_doc_id", query.doc_ids)
        conditions.meet(query.filters)
        conditions.have("embedding")
        found = nearest(self._client, self.nodes, query, conditions)
        return [_node(entity) for entity, _ in found], [score for _, score in found]

    def structured_query(self, query: str, param_map: dict[str, Any] | None = None) -> list[Any]:
        """The rows of a query in AQL."""
        return self._client.query(query, param_map or {})

    def get_schema(self, refresh: bool = False) -> str:
        """What there is, for who writes queries: the collections, and the labels and properties in them."""
        labels = """
            FOR d IN @@all
              COLLECT label = d.label AGGREGATE names = UNIQUE(ATTRIBUTES(d.properties, true))
              RETURN CONCAT(label, " with properties ", TO_STRING(SORTED_UNIQUE(FLATTEN(names))))"""
        nodes, relations = [self._client.query(labels, {"@all": one}) for one in (self.nodes, self.relations)]
        return f"""\
Collection {self.nodes}: nodes {{id, label, name or text, properties}}. Labels: {"; ".join(nodes)}.
Collection {self.relations}: edges {{_from, _to, label, properties}} between them. Labels: {"; ".join(relations)}.
An edge is followed by: FOR node, edge IN 1..2 ANY start {self.relations}, where start is a node."""

    def _place(self, node_id: str) -> str:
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
    """The ids that nodes with these names may have: LlamaIndex takes quotes out of a name, a relation does not."""
    return sorted({one for name in listed(names) for one in (name, EntityNode(name=name).id)})


def _written(node: LabelledNode) -> dict[str, Any]:
    written: dict[str, Any] = {"label": node.label, "properties": node.properties}
    if node.embedding is not None:
        written["embedding"] = [float(number) for number in node.embedding]
    return written | ({"text": node.text} if isinstance(node, ChunkNode) else {"name": getattr(node, "name", node.id)})


def _node(row: dict[str, Any]) -> LabelledNode:
    common = {"label": row["label"], "properties": row["properties"], "embedding": row.get("embedding")}
    if "text" in row:
        return ChunkNode(text=row["text"], id_=row["id"], **common)
    return EntityNode(name=row["name"], **common)
