"""Name resolution: binds the names in expressions to variables, parameters, collections and functions."""

from __future__ import annotations

from collections.abc import Callable, Set
from difflib import get_close_matches
from typing import Final

from msgspec.structs import replace

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS, Function
from themis_server.query.parser.keywords import ALGORITHMS
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import Block, CollectionName, Subplan
from themis_server.query.store import Collection, Graph, Store
from themis_server.query.tree import (
    Attribute,
    Bind,
    BindCollection,
    Call,
    Index,
    Member,
    Name,
    Node,
    Query,
    Subquery,
)
from themis_server.query.walk import map_children

_COUNTERS: Final = ("LENGTH", "COUNT")
_COLLECTION_COUNT: Final = "COLLECTION_COUNT"
_UNCOMMITTED: Final = -1
_MODEL: Final = "document"
"""The model of a collection that a write creates implicitly."""


class CollectionResolver:
    """Resolves each collection of a query once, and tracks which ones it reads and writes."""

    def __init__(self, store: Store, parameters: Parameters) -> None:
        self._store = store
        self._parameters = parameters
        self.found: dict[str, Collection | None] = {}
        """Every collection name that was resolved, with the result."""
        self.graphs: dict[str, Graph | None] = {}
        """The same for graphs."""
        self.reads_by_id = False
        """Whether it calls `DOCUMENT`, whose arguments may name further collections."""
        self.read: dict[str, Collection] = {}
        self.written: dict[str, Collection] = {}
        self._created: dict[str, Collection] = {}
        """Those that exist only in the writes of a script's earlier statements."""

    def find(self, name: str) -> Collection | None:
        """Return a collection by its name."""
        if name not in self.found:
            self.found[name] = self._store.collection(name)
        return self.found[name]

    def graph(self, name: str, at: int) -> Graph:
        """Return a graph by name; `at` is the name's source offset."""
        if name not in self.graphs:
            self.graphs[name] = self._store.graph(name)
        found = self.graphs[name]
        if found is None:
            raise QueryError(Number.GRAPH_NOT_FOUND, f"graph {name} not found in namespace {self._store.namespace}", at)
        return found

    def graph_vertices(self, edges: Set[str]) -> list[str]:
        """Return the vertex collections of the graphs that the query names, and that have these edge collections."""
        return [name for one in self.graphs.values() if one and edges <= set(one.edges) for name in one.vertices]

    def require(self, node: Name | BindCollection) -> Collection:
        """Return the collection that a node names; raises an error if it does not exist."""
        name = self._name(node)
        found = self.find(name) or self._created.get(name)
        if found is None:
            known = [collection.name for collection in self._store.collections()]
            close = get_close_matches(name, known, 1, 0.7)
            hint = f"; did you mean {close[0]}?" if close else "; create it first"
            raise QueryError(
                Number.COLLECTION_NOT_FOUND,
                f"collection {name} not found in namespace {self._store.namespace}{hint}",
                node.at,
            )
        return found

    def for_read(self, node: Name | BindCollection) -> Collection:
        """Resolve a collection for reading."""
        found = self.require(node)
        self._check_not_written(found, node)
        self.read[found.name] = found
        return found

    def for_write(self, node: Name | BindCollection, *, creates: bool = False) -> Collection:
        """Resolve a collection for writing. With `creates`, it need not exist yet (see `store.Collection`)."""
        found = self._find_or_placeholder(node) if creates or self._name(node) in self._created else self.require(node)
        self._check_not_written(found, node)
        self.written[found.name] = found
        return found

    def end_statement(self) -> None:
        """Let the next statement of a script use the collections that were written so far."""
        self._created |= {name: replace(one, id=_UNCOMMITTED) for name, one in self.written.items() if not one.id}
        self.written.clear()

    def _find_or_placeholder(self, node: Name | BindCollection) -> Collection:
        name = self._name(node)
        return self.find(name) or Collection(0, name, self._store.namespace, _MODEL)

    def _name(self, node: Name | BindCollection) -> str:
        return node.name if isinstance(node, Name) else self._parameters.collection(node)

    def _check_not_written(self, collection: Collection, node: Node) -> None:
        if collection.name in self.written:
            raise QueryError(
                Number.ACCESS_AFTER_MODIFICATION,
                f"{collection.name} was already modified by this query; use it again in a second query, or in a script",
                node.at,
            )


class Resolver:
    """Converts syntax tree expressions to plan expressions."""

    def __init__(
        self, scopes: Scopes, parameters: Parameters, collections: CollectionResolver, build: Callable[[Query], Block]
    ) -> None:
        """`build` plans a subquery."""
        self._scopes = scopes
        self._parameters = parameters
        self._collections = collections
        self._build = build
        self.score: Callable[[Call], Node | None] = lambda _: None
        """Resolves a call to a relevance scorer; returns None for any other call."""

    def __call__(self, node: Node) -> Node:
        """Return an expression with all names resolved."""
        match node:
            case Name():
                return self._name(node)
            case Bind():
                return self._parameters.value(node)
            case BindCollection():
                raise QueryError(
                    Number.COLLECTION_USED_IN_EXPRESSION, f"@@{node.name} is a collection, not a value", node.at
                )
            case Subquery():
                return Subplan(block=self._build(node.query), at=node.at)
            case Call():
                return self._call(node)
            case Index(of, Bind() as key) if node.is_path:
                value = self(of)
                self._parameters.path_positions.add(node.at)
                for name in self._parameters.path(key):
                    value = Attribute(of=value, name=name, at=node.at)
                return value
            case Member(Bind() as key, value):
                literal = self._parameters.literal(key, "an attribute name")
                if not isinstance(literal.value, str):
                    raise QueryError(Number.BIND_PARAMETER_TYPE, f"@{key.name} must be a string", key.at)
                return Member(key=literal, value=self(value), at=node.at)
        return map_children(node, self)

    def _name(self, node: Name) -> Node:
        variable = self._scopes.find(node.name)
        if variable is not None:
            return variable
        if self._collections.find(node.name) is not None:
            raise QueryError(
                Number.COLLECTION_USED_IN_EXPRESSION,
                f"{node.name} is a collection, not a value; use FOR ... IN {node.name} to read its documents",
                node.at,
            )
        hint = self._scopes.suggest(node.name, [])
        if not hint and node.name in ("OLD", "NEW"):
            hint = "; it exists only after a write that provides it, in the same statement or subquery"
        raise QueryError(Number.COLLECTION_NOT_FOUND, f"unknown variable or collection {node.name}{hint}", node.at)

    def _call(self, node: Call) -> Node:
        function = function_of(node)
        if (score := self.score(node)) is not None:
            return score
        self._collections.reads_by_id |= function.name == "DOCUMENT"
        arguments = list(node.arguments)
        if function.name in _COUNTERS and len(arguments) == 1 and self._is_collection(arguments[0]):
            function = FUNCTIONS[_COLLECTION_COUNT]
        resolved: list[Node] = []
        for position, argument in enumerate(arguments):
            if position in function.collections and self._is_collection(argument):
                assert isinstance(argument, Name | BindCollection)
                resolved.append(CollectionName(collection=self._collections.for_read(argument), at=argument.at))
            else:
                resolved.append(self(argument))
        return Call(name=function.name, arguments=tuple(resolved), at=node.at)

    def _is_collection(self, node: Node) -> bool:
        return isinstance(node, BindCollection) or (isinstance(node, Name) and self._scopes.find(node.name) is None)


def function_of(node: Call) -> Function:
    """Return the called function; raises an error if it is unknown or the number of arguments is wrong."""
    function = FUNCTIONS.get(node.name)
    if function is None:
        if "::" in node.name:
            raise QueryError(Number.FUNCTION_NOT_FOUND, f"unknown user function {node.name}", node.at)
        if node.name in ALGORITHMS:
            detail = f"{node.name} is not a function, but the source of a loop: FOR vertex, value IN {node.name}(edges)"
            raise QueryError(Number.FUNCTION_NAME_UNKNOWN, detail, node.at)
        close = get_close_matches(node.name, FUNCTIONS, 1, 0.7)
        hint = f"; did you mean {close[0]}?" if close else ""
        raise QueryError(Number.FUNCTION_NAME_UNKNOWN, f"unknown function {node.name}{hint}", node.at)
    given, least, most = len(node.arguments), function.arguments_min, function.arguments_max
    if given < least or (most is not None and given > most):
        expected = f"{least}" if least == most else f"at least {least}" if most is None else f"{least} to {most}"
        raise QueryError(
            Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH,
            f"{function.name}({', '.join(function.parameters)}) takes {expected} argument"
            f"{'' if expected == '1' else 's'}, not {given}",
            node.at,
        )
    return function
