"""Names in expressions: what is a variable, a parameter, a collection, a function."""

from __future__ import annotations

from collections.abc import Callable
from difflib import get_close_matches
from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.functions.registry import FUNCTIONS, Function
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.scopes import Scopes
from themis_server.query.planner.steps import Block, CollectionName, Subplan
from themis_server.query.store import Collection, Graph, Store
from themis_server.query.tree import (
    Attribute,
    Binary,
    Bind,
    BindCollection,
    Call,
    Index,
    Literal,
    Member,
    Name,
    Node,
    Query,
    Subquery,
)
from themis_server.query.walk import map_children

_COUNTERS: Final = ("LENGTH", "COUNT")
_COLLECTION_COUNT: Final = "COLLECTION_COUNT"
_COMPARISONS: Final = ("==", "!=", "IN", "NOT IN")
_MODEL: Final = "document"
"""The model of a collection that a query makes by writing into it."""


def _is_end(node: Node) -> bool:
    return isinstance(node, Attribute) and node.name in ("_from", "_to")


class Collections:
    """The collections that a query uses, each looked up once, and which of them it has written to."""

    def __init__(self, store: Store, parameters: Parameters) -> None:
        self._store = store
        self._parameters = parameters
        self.found: dict[str, Collection | None] = {}
        """Every collection that was looked for, and what was found."""
        self.graphs: dict[str, Graph | None] = {}
        """Every graph that was looked for, likewise."""
        self.read: dict[str, Collection] = {}
        self.written: dict[str, Collection] = {}

    def find(self, name: str) -> Collection | None:
        """Return a collection by its name."""
        if name not in self.found:
            self.found[name] = self._store.collection(name)
        return self.found[name]

    def graph(self, name: str, at: int) -> Graph:
        """Return a graph by its name; `at` is where that stands."""
        if name not in self.graphs:
            self.graphs[name] = self._store.graph(name)
        found = self.graphs[name]
        if found is None:
            raise QueryError(
                Number.GRAPH_NOT_FOUND, f"there is no graph {name} in the namespace {self._store.namespace}", at
            )
        return found

    def named(self, node: Name | BindCollection) -> Collection:
        """Return the collection that stands in the text."""
        name = self._name(node)
        found = self.find(name)
        if found is None:
            known = [collection.name for collection in self._store.collections()]
            close = get_close_matches(name, known, 1, 0.7)
            hint = f"; did you mean {close[0]}?" if close else ""
            raise QueryError(
                Number.COLLECTION_NOT_FOUND,
                f"there is no collection {name} in the namespace {self._store.namespace}{hint}",
                node.at,
            )
        return found

    def reading(self, node: Name | BindCollection) -> Collection:
        """Return a collection that is read here."""
        found = self.named(node)
        self._refuse_written(found, node)
        self.read[found.name] = found
        return found

    def writing(self, node: Name | BindCollection, *, creates: bool = False) -> Collection:
        """Return a collection that is written here; `creates`: the first write may make it (see `store.Collection`)."""
        found = self._made_by_writing(node) if creates else self.named(node)
        self._refuse_written(found, node)
        self.written[found.name] = found
        return found

    def _made_by_writing(self, node: Name | BindCollection) -> Collection:
        name = self._name(node)
        return self.find(name) or Collection(0, name, self._store.namespace, _MODEL)

    def _name(self, node: Name | BindCollection) -> str:
        return node.name if isinstance(node, Name) else self._parameters.collection(node)

    def _refuse_written(self, collection: Collection, node: Node) -> None:
        if collection.name in self.written:
            raise QueryError(
                Number.ACCESS_AFTER_MODIFICATION,
                f"{collection.name} was changed by this query before; use a second query to read or change it again",
                node.at,
            )


class Resolver:
    """Turns expressions of the tree into those of a plan."""

    def __init__(
        self, scopes: Scopes, parameters: Parameters, collections: Collections, build: Callable[[Query], Block]
    ) -> None:
        """Prepare; `build` makes the plan of a subquery."""
        self._scopes = scopes
        self._parameters = parameters
        self._collections = collections
        self._build = build
        self.score: Callable[[Call], Node | None] = lambda _: None
        """Returns what a call means that scores a document; None if it does not."""

    def __call__(self, node: Node) -> Node:
        """Return an expression with everything in it found."""
        match node:
            case Name():
                return self._name(node)
            case Bind():
                return self._parameters.value(node)
            case BindCollection():
                raise QueryError(
                    Number.COLLECTION_USED_IN_EXPRESSION, f"@@{node.name} is a collection; it has no value", node.at
                )
            case Subquery():
                return Subplan(block=self._build(node.query), at=node.at)
            case Call():
                return self._call(node)
            case Index(of, Bind() as key) if node.is_path:
                value = self(of)
                for name in self._parameters.path(key):
                    value = Attribute(of=value, name=name, at=node.at)
                return value
            case Member(Bind() as key, value):
                literal = self._parameters.literal(key, "the name of an attribute")
                if not isinstance(literal.value, str):
                    raise QueryError(Number.BIND_PARAMETER_TYPE, f"@{key.name} has to be a text", key.at)
                return Member(key=literal, value=self(value), at=node.at)
            case Binary(operator, left, right) if operator in _COMPARISONS and (_is_end(left) or _is_end(right)):
                return Binary(operator=operator, left=self._end(left), right=self._end(right), at=node.at)
        return map_children(node, self)

    def _end(self, node: Node) -> Node:
        """Return a side of a comparison with the end of an edge, which may be spelt in several ways."""
        resolved = self(node)
        if isinstance(resolved, Literal) and not isinstance(resolved.value, str):
            return resolved
        return Call(name="REFERENCE", arguments=(resolved,), at=node.at)

    def _name(self, node: Name) -> Node:
        variable = self._scopes.find(node.name)
        if variable is not None:
            return variable
        if self._collections.find(node.name) is not None:
            raise QueryError(
                Number.COLLECTION_USED_IN_EXPRESSION,
                f"{node.name} is a collection; FOR ... IN {node.name} goes through its documents",
                node.at,
            )
        hint = self._scopes.alike(node.name, [])
        raise QueryError(Number.COLLECTION_NOT_FOUND, f"there is no variable or collection {node.name}{hint}", node.at)

    def _call(self, node: Call) -> Node:
        function = function_of(node)
        if (score := self.score(node)) is not None:
            return score
        arguments = list(node.arguments)
        if function.name in _COUNTERS and len(arguments) == 1 and self._is_collection(arguments[0]):
            function = FUNCTIONS[_COLLECTION_COUNT]
        resolved: list[Node] = []
        for position, argument in enumerate(arguments):
            if position in function.collections and self._is_collection(argument):
                assert isinstance(argument, Name | BindCollection)
                resolved.append(CollectionName(collection=self._collections.reading(argument), at=argument.at))
            else:
                resolved.append(self(argument))
        return Call(name=function.name, arguments=tuple(resolved), at=node.at)

    def _is_collection(self, node: Node) -> bool:
        return isinstance(node, BindCollection) or (isinstance(node, Name) and self._scopes.find(node.name) is None)


def function_of(node: Call) -> Function:
    """Return the function that is called; raises an error if there is none, or the number of arguments is wrong."""
    function = FUNCTIONS.get(node.name)
    if function is None:
        if "::" in node.name:
            raise QueryError(Number.FUNCTION_NOT_FOUND, f"there is no user function {node.name}", node.at)
        close = get_close_matches(node.name, FUNCTIONS, 1, 0.7)
        hint = f"; did you mean {close[0]}?" if close else ""
        raise QueryError(Number.FUNCTION_NAME_UNKNOWN, f"there is no function {node.name}{hint}", node.at)
    given, least, most = len(node.arguments), function.arguments_min, function.arguments_max
    if given < least or (most is not None and given > most):
        wanted = f"{least}" if least == most else f"at least {least}" if most is None else f"{least} to {most}"
        raise QueryError(
            Number.FUNCTION_ARGUMENT_NUMBER_MISMATCH,
            f"{function.name}({', '.join(function.parameters)}) takes {wanted} argument"
            f"{'' if wanted == '1' else 's'}, not {given}",
            node.at,
        )
    return function
