"""The LlamaIndex vector store."""

from __future__ import annotations

import asyncio
import warnings
from collections.abc import Sequence
from contextlib import suppress
from typing import Any, Final

from llama_index.core.bridge.pydantic import PrivateAttr
from llama_index.core.schema import BaseNode, MetadataMode
from llama_index.core.vector_stores.types import (
    BasePydanticVectorStore,
    MetadataFilters,
    VectorStoreQuery,
    VectorStoreQueryResult,
)
from llama_index.core.vector_stores.utils import metadata_dict_to_node, node_to_metadata_dict
from llama_index.vector_stores.themisdb.arguments import as_list, reject_unknown
from llama_index.vector_stores.themisdb.conditions import FilterBuilder
from llama_index.vector_stores.themisdb.keys import key_of_node
from llama_index.vector_stores.themisdb.keywords import KEYWORD_MODES, best_matches
from llama_index.vector_stores.themisdb.nearest import nearest
from llama_index.vector_stores.themisdb.vectors import as_vector

from themis import AlreadyExists, Database, NotFound, ThemisClient

__all__ = ["ThemisVectorStore"]

_SOURCE: Final = 'HAS(d, "ref_doc_id") ? d.ref_doc_id : d.metadata.ref_doc_id'
"""The ID of a node's source document. Release 0.3 stored it only in the metadata."""
_SOURCE_KEYS: Final = ("doc_id", "document_id", "ref_doc_id")
"""The metadata keys that LlamaIndex overwrites with that ID."""


class ThemisVectorStore(BasePydanticVectorStore):
    """A vector store backed by a ThemisDB collection.

    Each entity has `text`, `metadata` and `embedding`, and can be queried with AQL. All metadata filters are supported.

    Args:
        client: The result of `themis.connect`, or a client, which also serves the async methods and which the store
            does not close. By default it connects to THEMIS_URL, else `http://127.0.0.1:8080`.
        collection: The collection, of model vector; created if missing.
    """

    stores_text: bool = True
    collection: str
    _client: ThemisClient = PrivateAttr()

    def __init__(self, *, client: Database | ThemisClient | None = None, collection: str = "llamaindex") -> None:
        super().__init__(collection=collection, stores_text=True)  # type: ignore[call-arg]  # pydantic makes it
        self._client = client.client if isinstance(client, Database) else client or ThemisClient()
        with suppress(NotFound):  # look first: a restricted caller may not create even what exists
            if self._client.get_collection(collection).model == "vector":
                return
        with suppress(AlreadyExists):
            self._client.create_collection(collection, "vector")

    @classmethod
    def class_name(cls) -> str:
        """The class name that LlamaIndex serializes."""
        return "ThemisVectorStore"

    @property
    def client(self) -> ThemisClient:
        """The ThemisDB client."""
        return self._client

    # Writing

    def add(self, nodes: Sequence[BaseNode], **kwargs: Any) -> list[str]:
        """Store nodes, replacing those with the same IDs. Returns the IDs."""
        if kwargs:  # not an error: an index forwards the unknown arguments of its constructor
            warnings.warn(f"ThemisVectorStore.add has no use for {', '.join(sorted(kwargs))}", stacklevel=2)
        self._client.collection(self.collection, model="vector").put_many(
            (
                key_of_node(node.node_id),
                {
                    "id": node.node_id,
                    "text": node.get_content(metadata_mode=MetadataMode.NONE),
                    "ref_doc_id": node.ref_doc_id,
                    "metadata": _metadata(node),
                    "embedding": as_vector(node.get_embedding()),
                },
            )
            for node in nodes
        )
        return [node.node_id for node in nodes]

    def delete(self, ref_doc_id: str, **kwargs: Any) -> None:
        """Delete the nodes of a document."""
        reject_unknown(kwargs)
        if not isinstance(ref_doc_id, str):
            raise TypeError(f"ref_doc_id must be the id of one document, not {ref_doc_id!r}")
        conditions = FilterBuilder()
        conditions.require_in(_SOURCE, [ref_doc_id])
        self._run_query(conditions, "REMOVE d IN @@all")

    def delete_nodes(
        self, node_ids: list[str] | None = None, filters: MetadataFilters | None = None, **kwargs: Any
    ) -> None:
        """Delete the nodes that have one of these ids and meet the filters; without either, none."""
        reject_unknown(kwargs)
        if conditions := _build_conditions(node_ids, filters):
            self._run_query(conditions, "REMOVE d IN @@all")
        elif filters is not None:
            raise ValueError("the filters are empty: to delete all nodes, call clear()")

    def clear(self) -> None:
        """Delete all nodes."""
        self._run_query(FilterBuilder(), "REMOVE d IN @@all")

    # Reading

    def get_nodes(self, node_ids: list[str] | None = None, filters: MetadataFilters | None = None) -> list[BaseNode]:
        """The nodes that have one of these ids and meet the filters, in the order of the ids."""
        positions = {node_id: position for position, node_id in enumerate(as_list(node_ids))}
        entities = self._run_query(_build_conditions(node_ids, filters), "RETURN d")
        return [_node(entity) for entity in sorted(entities, key=lambda entity: positions.get(entity["id"], 0))]

    def query(self, query: VectorStoreQuery, **kwargs: Any) -> VectorStoreQueryResult:
        """Return the nodes with the nearest embeddings, and their cosine similarities.

        The modes `text_search` and `sparse` rank by the words of `query_str` instead, and `hybrid` fuses both rankings,
        weighted by `alpha`. They take these options of the SDK's `search`: `analyzer`, `operator`, `typos`, `prefix`,
        `synonyms`, `stop_words`, `min_similarity` and `candidates`; also `group_by` and `sort`, by metadata keys.
        """
        if query.mode in KEYWORD_MODES:
            found = best_matches(self._client, self.collection, query, kwargs)
        else:
            reject_unknown(kwargs)
            # LlamaIndex's retrievers pass an empty list to mean any node.
            conditions = _build_conditions(query.node_ids or None, query.filters)
            conditions.require_in(_SOURCE, query.doc_ids)
            found = nearest(self._client, self.collection, query, conditions)
        return VectorStoreQueryResult(
            nodes=[_node(entity) for entity, _ in found],
            similarities=[score for _, score in found],
            ids=[entity["id"] for entity, _ in found],
        )

    def _run_query(self, conditions: FilterBuilder, operation: str) -> list[Any]:
        return self._client.query(
            f"FOR d IN @@all {conditions} {operation}", {"@all": self.collection, **conditions.params}
        )

    # Async variants

    async def async_add(self, nodes: Sequence[BaseNode], **kwargs: Any) -> list[str]:
        """Like `add`."""
        return await asyncio.to_thread(self.add, nodes, **kwargs)

    async def adelete(self, ref_doc_id: str, **kwargs: Any) -> None:
        """Like `delete`."""
        await asyncio.to_thread(self.delete, ref_doc_id, **kwargs)

    async def adelete_nodes(
        self, node_ids: list[str] | None = None, filters: MetadataFilters | None = None, **kwargs: Any
    ) -> None:
        """Like `delete_nodes`."""
        await asyncio.to_thread(self.delete_nodes, node_ids, filters, **kwargs)

    async def aclear(self) -> None:
        """Like `clear`."""
        await asyncio.to_thread(self.clear)

    async def aget_nodes(
        self, node_ids: list[str] | None = None, filters: MetadataFilters | None = None
    ) -> list[BaseNode]:
        """Like `get_nodes`."""
        return await asyncio.to_thread(self.get_nodes, node_ids, filters)

    async def aquery(self, query: VectorStoreQuery, **kwargs: Any) -> VectorStoreQueryResult:
        """Like `query`."""
        return await asyncio.to_thread(self.query, query, **kwargs)


def _build_conditions(node_ids: list[str] | None, filters: MetadataFilters | None) -> FilterBuilder:
    conditions = FilterBuilder()
    conditions.require_in("d.id", node_ids)
    conditions.require_filters(filters)
    return conditions


def _metadata(node: BaseNode) -> dict[str, Any]:
    own = {key: node.metadata[key] for key in _SOURCE_KEYS if key in node.metadata}
    return node_to_metadata_dict(node, remove_text=True) | own


def _node(entity: dict[str, Any]) -> BaseNode:
    node = metadata_dict_to_node(entity["metadata"], text=entity["text"])
    node.embedding = entity.get("embedding")
    return node
