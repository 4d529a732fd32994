"""FOR over a graph becomes a step: its collections are found, its options read."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final, Literal, TypeAlias

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.options import Options
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.resolver import Collections
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import EdgeSource, PathSearch, Traversal, Variable
from themis_server.query.store import Collection, Graph
from themis_server.query.tree import Bind, BindCollection, Expression, Name, Node, Paths, Traverse
from themis_server.query.tree import Literal as LiteralText

Direction: TypeAlias = Literal["OUTBOUND", "INBOUND", "ANY"]

_MODEL: Final = "graph"
_ONE: Final = LiteralText(value=1)


class Graphs:
    """Makes the steps that search graphs."""

    def __init__(
        self,
        scopes: Scopes,
        resolve: Callable[[Node], Node],
        collections: Collections,
        options: Options,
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
        options = self._options.of_traversal(operation.options)
        along = self._restricted(self._followed(operation), options.edge_collections, operation)
        for name in options.walk.vertex_collections:
            self._check_within(name, operation)
        variables = self._declared(operation)
        prune = None if operation.prune is None else self._resolve(operation.prune)
        named = operation.prune_variable
        pruned = None if named is None else self._scopes.declare(named, operation.at)
        return Traversal(
            variables=variables,
            start=start,
            edge_sources=along,
            low=low,
            high=high,
            edge_weight=options.weighing,
            options=options.walk,
            prune=prune,
            pruned=pruned,
            at=operation.at,
        )

    def paths(self, operation: Paths) -> PathSearch:
        """Return the step of a search between two vertices."""
        start, end, (low, high) = self._resolve(operation.start), self._resolve(operation.end), self._depths(operation)
        weighing = self._options.of_paths(operation.options, operation.kind)
        along = self._followed(operation)
        return PathSearch(
            variables=self._declared(operation),
            start=start,
            edge_sources=along,
            low=low,
            high=high,
            edge_weight=weighing,
            kind=operation.kind,
            end=end,
            at=operation.at,
        )

    def _depths(self, operation: Traverse | Paths) -> tuple[Node, Node]:
        """Return the least and the greatest number of edges: one, if it does not say."""
        low = _ONE if operation.low is None else self._resolve(operation.low)
        return low, low if operation.high is None else self._resolve(operation.high)

    def _declared(self, operation: Traverse | Paths) -> tuple[Variable, ...]:
        self._scopes.begin_loop()
        return tuple([self._scopes.declare(name, operation.at) for name in operation.variables])

    # Along which edges

    def _followed(self, operation: Traverse | Paths) -> tuple[EdgeSource, ...]:
        if operation.graph is None:
            return self._of_text(operation)
        edges = self._graph(operation.graph).edges
        return tuple([self._along(Name(name=name, at=operation.graph.at), operation.direction) for name in edges])

    def _graph(self, node: Expression) -> Graph:
        name = self._parameters.literal(node, "a graph") if isinstance(node, Bind) else node
        if not isinstance(name, LiteralText) or not isinstance(name.value, str):
            raise QueryError(Number.BIND_PARAMETER_TYPE, "GRAPH takes the name of a graph", node.at)
        return self._collections.graph(name.value, node.at)

    def _of_text(self, operation: Traverse | Paths) -> tuple[EdgeSource, ...]:
        found: dict[str, EdgeSource] = {}
        for edges in operation.edges:
            along = self._along(edges.collection, edges.direction or operation.direction)
            same = found.setdefault(along.collection.name, along)
            if same.direction != along.direction:
                raise QueryError(
                    Number.COLLECTION_TYPE_INVALID, f"{along.collection.name} stands here in two directions", edges.at
                )
        return tuple(found.values())

    def _along(self, node: Name | BindCollection, direction: Direction) -> EdgeSource:
        collection: Collection = self._collections.reading(node)
        if collection.model != _MODEL:
            raise QueryError(
                Number.COLLECTION_TYPE_INVALID,
                f"{collection.name} has no edges: it is of model {collection.model}, not {_MODEL}",
                node.at,
            )
        return EdgeSource(collection=collection, direction=direction)

    def _restricted(
        self, along: Sequence[EdgeSource], names: Sequence[str], operation: Traverse
    ) -> tuple[EdgeSource, ...]:
        """Leave out the collections of edges that the options do not name, if they name any."""
        known = {one.collection.name for one in along}
        for name in names:
            if name not in known:
                raise QueryError(
                    Number.GRAPH_EDGE_COLLECTION_NOT_FOUND,
                    f"edgeCollections: {name} is not searched here",
                    operation.at,
                )
        return tuple([one for one in along if not names or one.collection.name in names])

    def _check_within(self, name: str, operation: Traverse) -> None:
        if operation.graph is not None and name not in (graph := self._graph(operation.graph)).vertices:
            raise QueryError(
                Number.GRAPH_VERTEX_COLLECTION_NOT_FOUND, f"vertexCollections: {graph.name} has no {name}", operation.at
            )
        self._collections.named(Name(name=name, at=operation.at))
