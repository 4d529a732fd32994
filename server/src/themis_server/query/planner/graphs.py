"""Plans traversals, path searches and algorithms: resolves their edge collections and reads their options."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, Literal, TypeAlias

from msgspec.structs import replace

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.graph_options import EdgeSource
from themis_server.query.planner.options import OptionsParser
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import CollectionResolver
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import GraphAlgorithm, PathSearch, Traversal, Variable
from themis_server.query.store import Collection, Graph
from themis_server.query.tree import (
    Algorithm,
    Attribute,
    Bind,
    BindCollection,
    Expression,
    Member,
    Name,
    Node,
    Object,
    Paths,
    Traverse,
)
from themis_server.query.tree import Literal as LiteralNode

Direction: TypeAlias = Literal["OUTBOUND", "INBOUND", "ANY"]

_MODEL: Final = "graph"
_ONE: Final = LiteralNode(value=1)
_NULL: Final = LiteralNode(value=None)
_UNDIRECTED: Final = ("WEAK_COMPONENTS", "LABEL_PROPAGATION")


class GraphSearchBuilder:
    """Builds `GraphSearch` steps."""

    def __init__(
        self,
        scopes: Scopes,
        resolve: Callable[[Node], Node],
        collections: CollectionResolver,
        options: OptionsParser,
        parameters: Parameters,
    ) -> None:
        self._scopes = scopes
        self._resolve = resolve
        self._collections = collections
        self._options = options
        self._parameters = parameters

    def traversal(self, operation: Traverse) -> Traversal:
        """Return the step of a traversal."""
        start, (low, high) = self._resolve(operation.start), self._depths(operation)
        options = self._options.parse_traversal(operation.options)
        sources = self._restrict(
            self._edge_sources(operation, operation.direction), options.edge_collections, operation
        )
        for name in options.walk.vertex_collections:
            self._check_vertex_collection(name, operation)
        variables = self._declare_variables(operation)
        prune = None if operation.prune is None else self._resolve(operation.prune)
        named = operation.prune_variable
        pruned = None if named is None else self._scopes.declare(named, operation.at)
        return Traversal(
            variables=variables,
            start=start,
            edge_sources=sources,
            low=low,
            high=high,
            edge_weight=options.edge_weight,
            options=options.walk,
            prune=prune,
            pruned=pruned,
            at=operation.at,
        )

    def paths(self, operation: Paths) -> PathSearch:
        """Return the step of a search between two vertices."""
        start, end, (low, high) = self._resolve(operation.start), self._resolve(operation.end), self._depths(operation)
        options = self._options.parse_path_search(operation.options, operation.kind)
        sources = self._edge_sources(operation, operation.direction)
        return PathSearch(
            variables=self._declare_variables(operation),
            start=start,
            edge_sources=sources,
            low=low,
            high=high,
            edge_weight=options.edge_weight,
            prefilter=options.prefilter,
            kind=operation.kind,
            end=end,
            at=operation.at,
        )

    def algorithm(self, operation: Algorithm) -> GraphAlgorithm:
        """Return the step of an algorithm over a whole graph."""
        kind, at = operation.kind, operation.at
        constant, given = _split_sources(operation.options)
        options, weight, within = self._options.parse_algorithm(constant, kind)
        start = self._resolve(given) if options.is_personalized else _NULL
        sources = self._edge_sources(operation, operation.direction or ("ANY" if kind in _UNDIRECTED else "OUTBOUND"))
        if kind in _UNDIRECTED and any(source.direction != "ANY" for source in sources):
            raise QueryError(Number.BAD_PARAMETER, f"{kind} follows edges both ways; remove the direction", at)
        if within is None:
            within = () if operation.graph is None else self._graph(operation.graph).vertices
        for name in within:
            self._check_vertex_collection(name, operation)
        collections = tuple([self._collections.for_read(Name(name=name, at=at)) for name in dict.fromkeys(within)])
        return GraphAlgorithm(
            variables=self._declare_variables(operation),
            start=start,
            edge_sources=sources,
            low=_ONE,
            high=_ONE,
            edge_weight=weight,
            kind=kind,
            options=options,
            vertex_collections=collections,
            at=at,
        )

    def _depths(self, operation: Traverse | Paths) -> tuple[Node, Node]:
        """Return the minimum and maximum depth; both default to 1."""
        low = _ONE if operation.low is None else self._resolve(operation.low)
        return low, low if operation.high is None else self._resolve(operation.high)

    def _declare_variables(self, operation: Traverse | Paths | Algorithm) -> tuple[Variable, ...]:
        self._scopes.begin_loop()
        return tuple([self._scopes.declare(name, operation.at) for name in operation.variables])

    # Edge collections

    def _edge_sources(self, operation: Traverse | Paths | Algorithm, direction: Direction) -> tuple[EdgeSource, ...]:
        if operation.graph is None:
            return self._listed_sources(operation, direction)
        edges = self._graph(operation.graph).edges
        return tuple([self._edge_source(Name(name=name, at=operation.graph.at), direction) for name in edges])

    def _graph(self, node: Expression) -> Graph:
        name = self._parameters.literal(node, "a graph") if isinstance(node, Bind) else node
        if not isinstance(name, LiteralNode) or not isinstance(name.value, str):
            raise QueryError(Number.BIND_PARAMETER_TYPE, "GRAPH requires a graph name", node.at)
        return self._collections.graph(name.value, node.at)

    def _listed_sources(self, operation: Traverse | Paths | Algorithm, direction: Direction) -> tuple[EdgeSource, ...]:
        found: dict[str, EdgeSource] = {}
        for edges in operation.edges:
            source = self._edge_source(edges.collection, edges.direction or direction)
            same = found.setdefault(source.collection.name, source)
            if same.direction != source.direction:
                raise QueryError(
                    Number.COLLECTION_TYPE_INVALID,
                    f"{source.collection.name} is listed with two different directions",
                    edges.at,
                )
        return tuple(found.values())

    def _edge_source(self, node: Name | BindCollection, direction: Direction) -> EdgeSource:
        collection: Collection = self._collections.for_read(node)
        if collection.model != _MODEL:
            raise QueryError(
                Number.COLLECTION_TYPE_INVALID,
                f"{collection.name} is not an edge collection: its model is {collection.model}, not {_MODEL}; "
                f"create it with the model {_MODEL} before its first write or index",
                node.at,
            )
        return EdgeSource(collection=collection, direction=direction)

    def _restrict(
        self, sources: Sequence[EdgeSource], names: Sequence[str], operation: Traverse
    ) -> tuple[EdgeSource, ...]:
        """Keep only the edge collections named by the `edgeCollections` option, if it is set."""
        known = {source.collection.name for source in sources}
        for name in names:
            if name not in known:
                raise QueryError(
                    Number.GRAPH_EDGE_COLLECTION_NOT_FOUND,
                    f"edgeCollections: {name} is not part of this traversal",
                    operation.at,
                )
        return tuple([source for source in sources if not names or source.collection.name in names])

    def _check_vertex_collection(self, name: str, operation: Traverse | Algorithm) -> None:
        if operation.graph is not None and name not in (graph := self._graph(operation.graph)).vertices:
            raise QueryError(
                Number.GRAPH_VERTEX_COLLECTION_NOT_FOUND,
                f"vertexCollections: {name} is not in graph {graph.name}",
                operation.at,
            )
        self._collections.require(Name(name=name, at=operation.at))


def _split_sources(options: Node | None) -> tuple[Node | None, Node]:
    """Return the options with null for `sources`, which alone need not be constant, and the expression for those."""
    members = options.members if isinstance(options, Object) else ()
    for at, member in reversed(list(enumerate(members))):
        match options, member:
            case Object(), Member(LiteralNode("sources") as key, value):
                return replace(options, members=(*members[:at], Member(key, _NULL), *members[at + 1 :])), value
    return options, Attribute(of=options or _NULL, name="sources")
