"""Looks up, creates and drops named graphs."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from typing import Final

import msgspec

from themis_server._generated.urn import UrnPrefix
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.ddl.catalog import within_namespace
from themis_server.gateway.quotas.storage import StorageQuotas
from themis_server.gateway.transactions.foreign_keys.validation import ReferenceStatus, ReferenceValidator
from themis_server.metadata.catalog.catalog import NO_EXTRAS, Catalog, Collection, TransactionExtras
from themis_server.metadata.catalog.graphs import Graph, GraphRecord
from themis_server.metadata.catalog.records import CollectionOptions
from themis_server.metadata.ddl.foreign_key_changes import plan_graph
from themis_server.metadata.ddl.indexes import added_by
from themis_server.metadata.stores.protocol import Delete, Put

_EDGE_MODEL: Final = "graph"
_VERTEX_MODEL: Final = "document"


async def find_graph(catalog_sync: CatalogSync, namespace: str, name: str) -> Graph:
    """Return a graph, checking with the metadata store before raising graph_not_found."""
    graphs = catalog_sync.catalog.graphs
    with suppress(ThemisServerError):
        return graphs.get(namespace, name)
    await catalog_sync.confirm_all()
    return catalog_sync.catalog.graphs.get(namespace, name)


class GraphChanges:
    """Creates and drops graphs, and activates their integrity."""

    def __init__(self, catalog: Catalog, references: ReferenceValidator) -> None:
        self._catalog = catalog
        self._references = references

    async def create(
        self,
        namespace: str,
        name: str,
        record: GraphRecord,
        extras: TransactionExtras,
        quotas: StorageQuotas | None = None,
    ) -> None:
        """Create a graph and its missing collections. With `quotas`, the indexes that its integrity needs must fit.

        Raises:
            ThemisServerError: graph_exists, or an edge collection exists with another model.
        """
        self._require_absent(namespace, name)
        for collection in record.edge_collections:
            await self._ensure(UrnPrefix(_EDGE_MODEL, namespace, collection), record.created_ms)
        for collection in record.vertex_collections:
            if collection not in self._catalog.collections.get(namespace, {}):
                await self._ensure(UrnPrefix(_VERTEX_MODEL, namespace, collection), record.created_ms)
        extras = extras.joined(within_namespace(self._catalog, namespace))
        if record.integrity:
            record, planned = plan_graph(self._catalog, namespace, record)
            extras = extras.joined(planned)
        key = self._catalog.graphs.key(namespace, name)
        put = Put(key, msgspec.json.encode(record))
        added = added_by(self._catalog, namespace, extras)
        async with nullcontext() if quotas is None else quotas.admit_indexes(namespace, added):
            await self._catalog.commit({key: 0}, [put], extras, lambda: self._require_absent(namespace, name))

    async def activate(self, namespace: str, name: str) -> None:
        """Make all writers obey the integrity of a graph that has gained or lost it."""
        graph = self._catalog.graphs.in_namespace(namespace).get(name)
        if graph is not None and any([edges.indexes for edges in graph.record.edges]):
            await self._references.activate(self.edge_collections(graph), graph.revision)

    async def status(self, graph: Graph) -> ReferenceStatus:
        """Return whether the existing edges of a graph with integrity have their ends."""
        return await self._references.status(self.edge_collections(graph), graph.revision)

    def edge_collections(self, graph: Graph) -> list[Collection]:
        """Return the collections that hold the edges of a graph."""
        collections = self._catalog.collections.get(graph.namespace, {})
        return [collections[name] for name in graph.record.edge_collections if name in collections]

    async def drop(self, namespace: str, name: str, extras: TransactionExtras) -> None:
        """Drop a graph; its collections stay."""
        self._catalog.namespace(namespace)
        graph = self._catalog.graphs.get(namespace, name)
        key = self._catalog.graphs.key(namespace, name)
        if graph.record.integrity:
            # The record stays until no gateway can cascade any more, so that a retry finishes an interrupted drop.
            put = Put(key, msgspec.json.encode(msgspec.structs.replace(graph.record, integrity=False)))
            await self._catalog.commit({key: graph.revision}, [put], NO_EXTRAS)
            await self.drop(namespace, name, extras)
            return
        await self.activate(namespace, name)
        await self._catalog.commit({key: graph.revision}, [Delete(key)], extras)

    def _require_absent(self, namespace: str, name: str) -> None:
        if name in self._catalog.graphs.in_namespace(namespace):
            raise ThemisServerError(ErrorCode.GRAPH_EXISTS, f"the graph {name!r} already exists")

    async def _ensure(self, prefix: UrnPrefix, now_ms: int) -> None:
        try:
            await self._catalog.create_collection(prefix, CollectionOptions(), now_ms)
        except ThemisServerError as error:
            if error.code != ErrorCode.COLLECTION_EXISTS:
                raise
