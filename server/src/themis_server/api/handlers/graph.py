"""Graphs: create, get, list, drop; and their most frequent questions without AQL."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.answer import Answer
from themis_server.api.call import Call
from themis_server.api.catalogue import once, page_by_name, time_of
from themis_server.api.codec import decode_body
from themis_server.api.routes import Handler
from themis_server.clock import Clock
from themis_server.coordinator.graph_search import GraphSearch
from themis_server.gateway.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.catalog_sync import CatalogSync
from themis_server.gateway.graphs import GraphChanges, find_graph
from themis_server.metadata.graphs import EdgeDefinition, Graph, GraphRecord

_NAMESPACE: Final = "default"
_DEPTH: Final = 3

_encode: Final = msgspec.json.Encoder().encode
_create: Final = msgspec.json.Decoder(models.GraphCreate)
_traversal: Final = msgspec.json.Decoder(models.GraphTraversal)
_search: Final = msgspec.json.Decoder(models.GraphPathSearch)


class GraphHandlers:
    """Serves graphs."""

    def __init__(
        self,
        freshness: CatalogSync,
        changes: CatalogChanges,
        questions: GraphSearch,
        clock: Clock,
        *,
        strict_json: bool,
    ) -> None:
        self._freshness = freshness
        self._changes = changes
        self._graphs = GraphChanges(freshness.catalog)
        self._questions = questions
        self._clock = clock
        self._strict_json = strict_json

    def handlers(self) -> Mapping[str, Handler]:
        """Return operationId -> handler."""
        return {
            "listGraphs": self.list,
            "createGraph": self.create,
            "getGraph": self.get,
            "dropGraph": self.drop,
            "graphTraverse": self.traverse,
            "graphPaths": self.paths,
        }

    async def list(self, call: Call) -> Answer:
        """List the graphs of a namespace by name."""
        (namespace,) = call.path_values()
        await self._freshness.confirm_all()
        catalog = self._freshness.catalog
        catalog.namespace(namespace)
        return page_by_name(call, f"graphs/{namespace}", catalog.graphs.in_namespace(namespace), _described)

    async def create(self, call: Call) -> Answer:
        """Create a graph, and the collections that it lacks."""
        call.query()
        (namespace,) = call.path_values()
        raw = await call.body()
        body = decode_body(_create, raw, strict=self._strict_json)
        orphans = () if body.orphan_collections is msgspec.UNSET else tuple(body.orphan_collections)
        edges = [EdgeDefinition(one.collection, tuple(one.from_), tuple(one.to)) for one in body.edge_definitions]

        async def create(remembered: ResponseRecorder) -> tuple[int, bytes]:
            record = GraphRecord(tuple(edges), orphans, self._clock.unix_ms())
            answer = (201, _encode(_described(Graph(namespace, body.name, record, 0))))
            await self._graphs.create(namespace, body.name, record, remembered(answer))
            return answer

        return await once(self._changes, call, raw, create)

    async def get(self, call: Call) -> Answer:
        """Describe a graph."""
        call.query()
        namespace, name = call.path_values()
        await self._freshness.look_up(lambda: self._freshness.catalog.namespace(namespace), namespace)
        return Answer(200, _encode(_described(await find_graph(self._freshness, namespace, name))))

    async def drop(self, call: Call) -> Answer:
        """Drop a graph; its collections stay."""
        call.query()
        namespace, name = call.path_values()

        async def drop(remembered: ResponseRecorder) -> tuple[int, bytes]:
            answer = (200, _encode(models.Dropped(dropped=name)))
            await self._graphs.drop(namespace, name, remembered(answer))
            return answer

        return await once(self._changes, call, b"", drop)

    # Questions

    async def traverse(self, call: Call) -> Answer:
        """Answer what can be reached from an entity."""
        call.query()
        body = decode_body(_traversal, await call.body(), strict=self._strict_json)
        nodes = self._questions.traverse(
            body.start,
            namespace=_NAMESPACE if body.namespace is msgspec.UNSET else body.namespace,
            edges=None if body.edge_type is msgspec.UNSET else body.edge_type,
            direction="outbound" if body.direction is msgspec.UNSET else body.direction,
            depth_min=1 if body.min_depth is msgspec.UNSET else body.min_depth,
            depth_max=_DEPTH if body.max_depth is msgspec.UNSET else body.max_depth,
            limit=None if body.limit is msgspec.UNSET else body.limit,
            ids=body.ids is True,
        )
        return Answer(200, _encode(models.GraphNodes(nodes=await call.while_wanted(nodes))))

    async def paths(self, call: Call) -> Answer:
        """Answer the best paths between two entities."""
        call.query()
        body = decode_body(_search, await call.body(), strict=self._strict_json)
        paths = self._questions.shortest_paths(
            body.start,
            body.target,
            namespace=_NAMESPACE if body.namespace is msgspec.UNSET else body.namespace,
            edges=None if body.edge_type is msgspec.UNSET else body.edge_type,
            direction="outbound" if body.direction is msgspec.UNSET else body.direction,
            weight=None if body.weight is msgspec.UNSET else body.weight,
            limit=1 if body.k is msgspec.UNSET else body.k,
        )
        return Answer(200, _encode({"paths": await call.while_wanted(paths)}))


def _described(graph: Graph) -> models.Graph:
    return models.Graph(
        name=graph.name,
        namespace=graph.namespace,
        edge_definitions=[
            models.GraphEdges(collection=one.collection, from_=[*one.begins], to=[*one.ends])
            for one in graph.record.edges
        ],
        orphan_collections=[*graph.record.orphans],
        created_at=time_of(graph.record.created_ms),
    )
