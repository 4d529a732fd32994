"""OPTIONS of operations: constants. One that is unknown, or that an operation cannot honour, is an error."""

from __future__ import annotations

from collections.abc import Mapping
from difflib import get_close_matches
from math import inf
from typing import Any, Final, NamedTuple

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.parameters import Parameters
from themis_server.query.planner.steps import EdgeWeight, ModifyOptions, WalkOptions
from themis_server.query.tree import Array, Bind, Literal, Member, Node, Object, Unary

_HINTS: Final = frozenset(
    {
        "aggregateIntoExpressionOnDBServers", "conditionOptimization", "countApproximate", "disableIndex",
        "forceIndexHint", "indexHint", "lookahead", "maxProjections", "method", "parallelism", "readOwnWrites",
        "refillIndexCaches", "useCache", "waitForSync",
    }
)  # fmt: skip
"""They cannot change a result, so every operation accepts them; `forceIndexHint` only if it is false."""
_CHANGING: Final = frozenset(
    {
        "ignoreErrors", "exclusive", "ignoreRevs", "keepNull", "mergeObjects", "overwrite", "overwriteMode",
        "versionAttribute",
    }
)  # fmt: skip
_WEIGHING: Final = frozenset({"weightAttribute", "defaultWeight"})
_WALKING: Final = _WEIGHING | {"order", "bfs", "uniqueVertices", "uniqueEdges", "edgeCollections", "vertexCollections"}
_WEIGHED: Final = ("SHORTEST_PATH", "K_SHORTEST_PATHS")
_ORDERS: Final = ("dfs", "bfs", "weighted")
_OVERWRITES: Final = ("conflict", "ignore", "update", "replace")
_INSERTING: Final = ("INSERT", "UPSERT")


class TraversalOptions(NamedTuple):
    """The options of a traversal."""

    walk: WalkOptions
    weighing: EdgeWeight | None
    edge_collections: tuple[str, ...]


class Options:
    """Reads the options of operations."""

    def __init__(self, parameters: Parameters) -> None:
        self._parameters = parameters

    def of_reading(self, node: Node | None) -> None:
        """Check the options of a FOR over a collection."""
        self._read(node, frozenset(), "FOR")

    def of_collect(self, node: Node | None) -> None:
        """Check the options of a COLLECT; there is one method."""
        self._read(node, frozenset(), "COLLECT")

    def of_traversal(self, node: Node | None) -> TraversalOptions:
        """Return the options of a traversal."""
        options = self._read(node, _WALKING, "a traversal")
        at = node.at if node is not None else 0
        order = _one_of(options, "order", _ORDERS, at)
        if "bfs" in options:  # as it was said before there were three orders; it still wins
            order = "bfs" if _flag(options, "bfs", at, default=False) else "dfs"
        walk = WalkOptions(
            order=order,  # type: ignore[arg-type]
            unique_vertices=_one_of(options, "uniqueVertices", ("none", "path", "global"), at),  # type: ignore[arg-type]
            unique_edges=_one_of(options, "uniqueEdges", ("path", "none"), at),  # type: ignore[arg-type]
            vertex_collections=_names(options, "vertexCollections", at),
        )
        if walk.unique_vertices == "global" and walk.order == "dfs":
            raise QueryError(Number.BAD_PARAMETER, 'uniqueVertices "global" needs the order "bfs" or "weighted"', at)
        weighing, edges = _weighing(options, at), _names(options, "edgeCollections", at)
        return TraversalOptions(walk, weighing if walk.order == "weighted" else None, edges)

    def of_paths(self, node: Node | None, kind: str) -> EdgeWeight | None:
        """Return what edges weigh for a search between two vertices; None if all weigh the same."""
        options = self._read(node, _WEIGHING if kind in _WEIGHED else frozenset(), kind)
        weighing = _weighing(options, node.at if node is not None else 0)
        return weighing if weighing.attribute else None

    def of_change(self, node: Node | None, operation: str, *, replaces: bool = False) -> ModifyOptions:
        """Return the options of a change of data; `replaces`: it puts whole documents in place of others."""
        options = self._read(node, _CHANGING, operation)
        at = node.at if node is not None else 0
        overwrite: Any = options.get("overwriteMode")
        if overwrite is None:
            overwrites = _flag(options, "overwrite", at, default=False) and operation in _INSERTING
            overwrite = "replace" if overwrites else "conflict"
        if overwrite not in _OVERWRITES:
            raise QueryError(Number.BAD_PARAMETER, f"overwriteMode is one of {', '.join(_OVERWRITES)}", at)
        attribute = options.get("versionAttribute")
        if not isinstance(attribute, str | None):
            raise QueryError(Number.BAD_PARAMETER, "versionAttribute is the name of an attribute", at)
        found = ModifyOptions(
            ignore_errors=_flag(options, "ignoreErrors", at, default=False),
            keep_null=_flag(options, "keepNull", at, default=True),
            merge_objects=_flag(options, "mergeObjects", at, default=True),
            ignore_revisions=_flag(options, "ignoreRevs", at, default=True),
            overwrite=overwrite,
            version_attribute=attribute or "",
            exclusive=_flag(options, "exclusive", at, default=False),
        )
        if (why := _unfit(found, operation, replaces=replaces)) is not None:
            raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, f"{operation} cannot honour {why}", at)
        return found

    def _read(self, node: Node | None, known: frozenset[str], operation: str) -> Mapping[str, Any]:
        if node is None:
            return {}
        options = constant_of(node, self._parameters)
        if not isinstance(options, dict):
            raise QueryError(Number.PARSE, "OPTIONS takes an object", node.at)
        for name in options:
            if name not in known and name not in _HINTS:
                close = get_close_matches(name, known | _HINTS, 1, 0.7)
                hint = f"did you mean {close[0]}?" if close else "leave it out"
                raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, f"{operation} has no option {name}; {hint}", node.at)
        if options.get("forceIndexHint"):
            raise QueryError(Number.FORCED_INDEX_HINT_UNUSABLE, "forceIndexHint: there is no such index", node.at)
        return options


def _unfit(options: ModifyOptions, operation: str, *, replaces: bool) -> str | None:
    """Return which option asks an operation for something that it does not do, and why."""
    if options.overwrite not in ("conflict", operation.lower()) and operation not in _INSERTING:
        return f"overwriteMode {options.overwrite}, which is an option of INSERT"
    if options.version_attribute and operation == "REMOVE":
        return "versionAttribute: compare the attribute in a FILTER"
    merges = options.overwrite == "update" if operation == "INSERT" else not replaces
    if not options.keep_null and not merges:
        return "keepNull: false, which applies where changes are merged into a document; leave the nulls out instead"
    return None


def _flag(options: Mapping[str, Any], name: str, at: int, *, default: bool) -> bool:
    """Return an option that is true or false. A text is refused: "false" would count as true."""
    value = options.get(name, default)
    if not isinstance(value, int | float | None):
        raise QueryError(Number.BAD_PARAMETER, f"{name} is true or false", at)
    return bool(value)


def _one_of(options: Mapping[str, Any], name: str, choices: tuple[str, ...], at: int) -> str:
    """Return an option that is one of some words, by default the first."""
    value = options.get(name, choices[0])
    if not isinstance(value, str) or value.lower() not in choices:
        raise QueryError(Number.BAD_PARAMETER, f"{name} is one of {', '.join(choices)}", at)
    return value.lower()


def _names(options: Mapping[str, Any], name: str, at: int) -> tuple[str, ...]:
    """Return an option that is the name of a collection, or an array of names."""
    value = options.get(name, [])
    names = [value] if isinstance(value, str) else value
    if not isinstance(names, list) or not all(isinstance(one, str) for one in names):
        raise QueryError(Number.BAD_PARAMETER, f"{name} takes names of collections", at)
    return tuple(names)


def _weighing(options: Mapping[str, Any], at: int) -> EdgeWeight:
    attribute, default = options.get("weightAttribute", ""), options.get("defaultWeight", 1)
    if not isinstance(attribute, str):
        raise QueryError(Number.BAD_PARAMETER, "weightAttribute is the name of an attribute", at)
    if isinstance(default, bool) or not isinstance(default, int | float):
        raise QueryError(Number.BAD_PARAMETER, "defaultWeight is a number", at)
    if default < 0:
        raise QueryError(Number.NEGATIVE_WEIGHT, "defaultWeight cannot be negative", at)
    return EdgeWeight(attribute=attribute, default=default)


def constant_of(node: Node, parameters: Parameters) -> Any:
    """Return the value of an expression that a plan has to know: literals and parameters."""
    match node:
        case Literal(value) if value == inf:
            raise QueryError(Number.NUMBER_OUT_OF_RANGE, "this number is too large: 1.7e308 is the most", node.at)
        case Literal(value):
            return value
        case Bind():
            return parameters.raw(node)
        case Unary("-", operand):
            value = constant_of(operand, parameters)
            if isinstance(value, int | float):
                return -value
        case Array(items):
            return [constant_of(item, parameters) for item in items]
        case Object(members) if all(isinstance(member, Member) for member in members):
            return {
                str(constant_of(member.key, parameters)): constant_of(member.value, parameters)
                for member in members
                if isinstance(member, Member)
            }
    raise QueryError(
        Number.COMPILE_TIME_OPTIONS, "this has to be a constant: its value must be known beforehand", node.at
    )
