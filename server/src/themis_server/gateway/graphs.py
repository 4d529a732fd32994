"""Named graphs: looked up, created with the collections that they need, dropped."""

from __future__ import annotations

from contextlib import suppress
from typing import Final

import msgspec

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import Freshness
from themis_server.metadata.catalog import Catalog, CollectionOptions, TransactionExtras
from themis_server.metadata.graphs import Graph, GraphRecord
from themis_server.metadata.store import Delete, Put

_OF_EDGES: Final = "graph"
_OF_VERTICES: Final = "document"


async def graph_of(freshness: Freshness, namespace: str, name: str) -> Graph:
    """Return a graph; if this node knows none of the name, it asks the metadata first. Raises graph_not_found."""
    graphs = freshness.catalog.graphs
    with suppress(ThemisServerError):
        return graphs.get(namespace, name)
    await freshness.confirm_all()
    return freshness.catalog.graphs.get(namespace, name)


class GraphChanges:
    """Creates and drops graphs."""

    def __init__(self, catalog: Catalog) -> None:
        self._catalog = catalog

    async def create(self, namespace: str, name: str, record: GraphRecord, alongside: TransactionExtras) -> None:
        """Create a graph, and the collections that it names and that are missing.

        Raises:
            ThemisServerError: graph_exists, or a collection of edges is there with another model.
        """
        self._refuse(namespace, name)
        for collection in record.edge_collections:
            await self._ensure(UrnPrefix(_OF_EDGES, namespace, collection), record.created_ms)
        for collection in record.vertex_collections:
            if collection not in self._catalog.collections.get(namespace, {}):
                await self._ensure(UrnPrefix(_OF_VERTICES, namespace, collection), record.created_ms)
        self._catalog.namespace(namespace)
        key = self._catalog.graphs.key(namespace, name)
        put = Put(key, msgspec.json.encode(record))
        await self._catalog.commit({key: 0}, [put], alongside, lambda: self._refuse(namespace, name))

    async def drop(self, namespace: str, name: str, alongside: TransactionExtras) -> None:
        """Drop a graph; its collections stay."""
        self._catalog.namespace(namespace)
        graph = self._catalog.graphs.get(namespace, name)
        key = self._catalog.graphs.key(namespace, name)
        await self._catalog.commit({key: graph.revision}, [Delete(key)], alongside)

    def _refuse(self, namespace: str, name: str) -> None:
        if name in self._catalog.graphs.in_namespace(namespace):
            raise ThemisServerError(ErrorCode.GRAPH_EXISTS, f"the graph {name!r} already exists")

    async def _ensure(self, prefix: UrnPrefix, now_ms: int) -> None:
        try:
            await self._catalog.create_collection(prefix, CollectionOptions(), now_ms)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_EXISTS:
                raise
