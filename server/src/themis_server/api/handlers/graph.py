"""Named graphs (create, get, list, drop), and traversal and shortest-path endpoints that need no AQL."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final

import msgspec

from themis_server._generated import models
from themis_server.api.calls.call import Call
from themis_server.api.calls.metering import namespace_of
from themis_server.api.calls.routes import Handler
from themis_server.api.messages.codec import decode_body
from themis_server.api.messages.response import Response
from themis_server.api.results.catalog import page_by_name, run_idempotent, time_of
from themis_server.api.results.violations import violating_documents
from themis_server.clock import Clock
from themis_server.coordinator.endpoints.graph_search import GraphSearch
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.gateway.ddl.catalog import CatalogChanges, ResponseRecorder
from themis_server.gateway.ddl.graphs import GraphChanges, find_graph
from themis_server.gateway.facade import Gateway
from themis_server.metadata.catalog.graphs import EdgeDefinition, Graph, GraphRecord
from themis_server.storage import exact_json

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
        gateway: Gateway,
        changes: CatalogChanges,
        search: GraphSearch,
        clock: Clock,
        *,
        strict_json: bool,
    ) -> None:
        self._gateway = gateway
        self._catalog_sync = gateway.catalog_sync
        self._changes = changes
        self._graphs = GraphChanges(gateway.catalog_sync.catalog, gateway.references)
        self._graph_search = search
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

    async def list(self, call: Call) -> Response:
        """List the graphs of a namespace by name."""
        (namespace,) = call.path_values()
        await self._catalog_sync.confirm_all()
        catalog = self._catalog_sync.catalog
        catalog.namespace(namespace)
        seen = {name: one for name, one in catalog.graphs.in_namespace(namespace).items() if self._sees(call, one)}
        return page_by_name(call, f"graphs/{namespace}", seen, _graph_model)

    def _sees(self, call: Call, graph: Graph) -> bool:
        return self._gateway.access.sees(call.principal, graph.namespace, *_collections_of(graph))

    async def create(self, call: Call) -> Response:
        """Create a graph and any of its collections that are missing."""
        call.query()
        (namespace,) = call.path_values()
        raw = await call.body()
        body = decode_body(_create, raw, strict=self._strict_json)
        record = graph_record(body, self._clock.unix_ms())

        async def create(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            await self._gateway.resolver.require_namespace(call.principal, namespace)
            outcome = (201, _encode(_graph_model(Graph(namespace, body.name, record, 0))))
            exists = body.name in self._catalog_sync.catalog.graphs.in_namespace(namespace)  # then that is the error
            quotas = self._gateway.storage_quotas
            async with quotas.admit_definition(namespace, record, record if exists else None):
                await self._graphs.create(namespace, body.name, record, record_outcome(outcome), quotas)
            return outcome

        response = await run_idempotent(self._changes, call, raw, create)
        if record.integrity:
            # Outside the idempotent part: a retry must also wait for the shards.
            await self._catalog_sync.confirm_all()
            await self._graphs.activate(namespace, body.name)
        return response

    async def get(self, call: Call) -> Response:
        """Describe a graph."""
        call.query()
        namespace, name = call.path_values()
        await self._catalog_sync.look_up(lambda: self._catalog_sync.catalog.namespace(namespace), namespace)
        graph = await find_graph(self._catalog_sync, namespace, name)
        if not self._sees(call, graph):
            raise self._catalog_sync.catalog.graphs.not_found(namespace, name)
        model, access = _graph_model(graph), self._gateway.access
        if graph.record.integrity and not access.reads_whole(call.principal, namespace, *_collections_of(graph)):
            model = msgspec.structs.replace(model, state="withheld")
        elif graph.record.integrity:
            status = await self._graphs.status(graph)
            state = "checking" if not status.is_checked else "violated" if status.violations else "valid"
            edges = self._graphs.edge_collections(graph)
            model = msgspec.structs.replace(
                model,
                state=state,
                violations=status.violations,
                violating=[*status.first],
                violating_documents=await violating_documents(self._gateway, edges, graph.revision, status.first),
            )
        return Response(200, _encode(model))

    async def drop(self, call: Call) -> Response:
        """Drop a graph; its collections stay."""
        call.query()
        namespace, name = call.path_values()

        async def drop(record_outcome: ResponseRecorder) -> tuple[int, bytes]:
            outcome = (200, _encode(models.Dropped(dropped=name)))
            await self._graphs.drop(namespace, name, record_outcome(outcome))
            return outcome

        return await run_idempotent(self._changes, call, b"", drop)

    # Queries

    async def traverse(self, call: Call) -> Response:
        """Return the vertices reachable from an entity."""
        call.query()
        body = decode_body(_traversal, await call.body(), strict=self._strict_json)
        nodes = self._graph_search.traverse(
            call.principal,
            body.start,
            namespace=_use_namespace(call, body.start, body.namespace),
            edges=None if body.edge_type is msgspec.UNSET else body.edge_type,
            direction="outbound" if body.direction is msgspec.UNSET else body.direction,
            depth_min=1 if body.min_depth is msgspec.UNSET else body.min_depth,
            depth_max=_DEPTH if body.max_depth is msgspec.UNSET else body.max_depth,
            limit=None if body.limit is msgspec.UNSET else body.limit,
            ids=body.ids is True,
        )
        return Response(200, _encode(models.GraphNodes(nodes=await call.cancel_on_disconnect(nodes))))

    async def paths(self, call: Call) -> Response:
        """Return the shortest paths between two entities."""
        call.query()
        body = decode_body(_search, await call.body(), strict=self._strict_json)
        paths = self._graph_search.shortest_paths(
            call.principal,
            body.start,
            body.target,
            namespace=_use_namespace(call, body.start, body.namespace),
            edges=None if body.edge_type is msgspec.UNSET else body.edge_type,
            direction="outbound" if body.direction is msgspec.UNSET else body.direction,
            weight=None if body.weight is msgspec.UNSET else body.weight,
            limit=1 if body.k is msgspec.UNSET else body.k,
        )
        return Response(200, exact_json.encode({"paths": await call.cancel_on_disconnect(paths)}))


def _use_namespace(call: Call, start: str, given: str | msgspec.UnsetType) -> str:
    """Return the namespace of a search, and charge the one that it runs in: a URN names its own."""
    namespace = _NAMESPACE if given is msgspec.UNSET else given
    call.use(namespace_of(start) if start[:4].lower() == "urn:" else namespace)
    return namespace


def graph_record(body: models.GraphCreate, now_ms: int) -> GraphRecord:
    """Return the graph that a request defines; raises invalid_body."""
    orphans = () if body.orphan_collections is msgspec.UNSET else tuple(body.orphan_collections)
    edges = [EdgeDefinition(edge.collection, tuple(edge.from_), tuple(edge.to)) for edge in body.edge_definitions]
    if integrity := body.integrity is True:
        _check_enforceable(edges)
    return GraphRecord(tuple(edges), orphans, now_ms, integrity)


def _check_enforceable(edges: Sequence[EdgeDefinition]) -> None:
    """Raise invalid_body unless each edge collection has one definition, which some edge can satisfy."""
    seen: set[str] = set()
    for position, definition in enumerate(edges):
        if definition.collection in seen or not (definition.begins and definition.ends):
            raise ThemisServerError(
                ErrorCode.INVALID_BODY,
                f"with integrity, {definition.collection!r} needs exactly one edge definition, with at least one "
                "collection in from and one in to",
                pointer=f"/edge_definitions/{position}",
            )
        seen.add(definition.collection)


def _collections_of(graph: Graph) -> tuple[str, ...]:
    return (*graph.record.edge_collections, *graph.record.vertex_collections)


def _graph_model(graph: Graph) -> models.Graph:
    return models.Graph(
        name=graph.name,
        namespace=graph.namespace,
        edge_definitions=[
            models.GraphEdges(collection=edge.collection, from_=[*edge.begins], to=[*edge.ends])
            for edge in graph.record.edges
        ],
        orphan_collections=[*graph.record.orphans],
        created_at=time_of(graph.record.created_ms),
        integrity=graph.record.integrity or None,
    )
