"""Parses OPTIONS clauses. Values must be constant, and unknown or inapplicable options are errors."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from difflib import get_close_matches
from typing import Any, Final, NamedTuple

from themis_server.query.errors import Number, QueryError
from themis_server.query.planner.constants import ConstantFolder
from themis_server.query.planner.graph_options import AlgorithmOptions, EdgeWeight, WalkOptions
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.tree import Node

_HINTS: Final = frozenset(
    {
        "aggregateIntoExpressionOnDBServers", "conditionOptimization", "countApproximate", "disableIndex",
        "forceIndexHint", "indexHint", "lookahead", "maxProjections", "method", "parallelism", "readOwnWrites",
        "refillIndexCaches", "useCache", "waitForSync",
    }
)  # fmt: skip
"""Hints cannot change a result, so every operation accepts them; `forceIndexHint` only if it is false."""
_MODIFY_OPTIONS: Final = frozenset(
    {
        "ignoreErrors", "exclusive", "ignoreRevs", "keepNull", "mergeObjects", "overwrite", "overwriteMode",
        "versionAttribute", "operators", "compareByType", "allowPhantoms",
    }
)  # fmt: skip
_WEIGHT_OPTIONS: Final = frozenset({"weightAttribute", "defaultWeight"})
_TRAVERSAL_OPTIONS: Final = _WEIGHT_OPTIONS | {
    "order",
    "bfs",
    "uniqueVertices",
    "uniqueEdges",
    "edgeCollections",
    "vertexCollections",
}
_PATH_OPTIONS: Final = {
    "SHORTEST_PATH": _WEIGHT_OPTIONS,
    "K_SHORTEST_PATHS": _WEIGHT_OPTIONS | {"prefilter"},
    "ALL_SHORTEST_PATHS": frozenset({"prefilter"}),
    "K_PATHS": frozenset({"prefilter"}),
}
_ALGORITHM_OPTIONS: Final = {
    "PAGERANK": _WEIGHT_OPTIONS | {"vertexCollections", "maxIterations", "damping", "tolerance", "sources"},
    "LABEL_PROPAGATION": _WEIGHT_OPTIONS | {"vertexCollections", "maxIterations"},
    "WEAK_COMPONENTS": frozenset({"vertexCollections"}),
    "STRONG_COMPONENTS": frozenset({"vertexCollections"}),
}
_ORDERS: Final = ("dfs", "bfs", "weighted")
_OVERWRITES: Final = ("conflict", "ignore", "update", "replace")
_INSERTING: Final = ("INSERT", "UPSERT")


class TraversalOptions(NamedTuple):
    """The options of a traversal."""

    walk: WalkOptions
    edge_weight: EdgeWeight | None
    edge_collections: tuple[str, ...]


class PathOptions(NamedTuple):
    """The options of a path search."""

    edge_weight: EdgeWeight | None
    prefilter: bool


class AlgorithmSettings(NamedTuple):
    """The options of a graph algorithm."""

    options: AlgorithmOptions
    edge_weight: EdgeWeight | None
    vertex_collections: tuple[str, ...] | None
    """None if the option is not given."""


class OptionsParser:
    """Reads the options of operations."""

    def __init__(self, constant: ConstantFolder) -> None:
        self._constant = constant

    def check_for(self, node: Node | None) -> None:
        """Check the options of a FOR over a collection."""
        self._read(node, frozenset(), "FOR")

    def check_collect(self, node: Node | None) -> None:
        """Check the options of a COLLECT. Only one method is implemented."""
        self._read(node, frozenset(), "COLLECT")

    def parse_traversal(self, node: Node | None) -> TraversalOptions:
        """Return the options of a traversal."""
        options = self._read(node, _TRAVERSAL_OPTIONS, "a traversal")
        at = node.at if node is not None else 0
        order = _one_of(options, "order", _ORDERS, at)
        if "bfs" in options:  # the legacy form of `order`, which takes precedence
            order = "bfs" if _flag(options, "bfs", at, default=False) else "dfs"
        walk = WalkOptions(
            order=order,  # type: ignore[arg-type]
            unique_vertices=_one_of(options, "uniqueVertices", ("none", "path", "global"), at),  # type: ignore[arg-type]
            unique_edges=_one_of(options, "uniqueEdges", ("path", "none"), at),  # type: ignore[arg-type]
            vertex_collections=_names(options, "vertexCollections", at),
        )
        if walk.unique_vertices == "global" and walk.order == "dfs":
            raise QueryError(Number.BAD_PARAMETER, 'uniqueVertices "global" requires the order "bfs" or "weighted"', at)
        weight, edges = _edge_weight(options, at), _names(options, "edgeCollections", at)
        return TraversalOptions(walk, weight if walk.order == "weighted" else None, edges)

    def parse_path_search(self, node: Node | None, kind: str) -> PathOptions:
        """Return the options of a path search."""
        options = self._read(node, _PATH_OPTIONS[kind], kind)
        at = node.at if node is not None else 0
        weight = _edge_weight(options, at)
        return PathOptions(weight if weight.attribute else None, _flag(options, "prefilter", at, default=False))

    def parse_algorithm(self, node: Node | None, kind: str) -> AlgorithmSettings:
        """Return the options of a graph algorithm."""
        options, default = self._read(node, _ALGORITHM_OPTIONS[kind], kind), AlgorithmOptions()
        at = node.at if node is not None else 0

        def number(name: str, default: float, is_valid: Callable[[float], bool], rule: str) -> float:
            value = options.get(name, default)
            if isinstance(value, bool) or not isinstance(value, int | float) or not is_valid(value):
                raise QueryError(Number.BAD_PARAMETER, f"{name} must be {rule}, not {value!r:.40}", at)
            return float(value)

        iterations = number("maxIterations", default.iterations_max, lambda n: n >= 1 and not n % 1, "an integer >= 1")
        found = AlgorithmOptions(
            damping=number("damping", default.damping, lambda n: 0 <= n < 1, "a number >= 0 and < 1"),
            tolerance=number("tolerance", default.tolerance, lambda n: n > 0, "a number > 0"),
            iterations_max=int(iterations),
            is_personalized="sources" in options,
        )
        within = _names(options, "vertexCollections", at) if "vertexCollections" in options else None
        return AlgorithmSettings(found, _edge_weight(options, at) if _WEIGHT_OPTIONS & set(options) else None, within)

    def parse_modify(self, node: Node | None, operation: str, *, replaces: bool = False) -> ModifyOptions:
        """Return the options of a write operation; `replaces`: it replaces entire documents."""
        options = self._read(node, _MODIFY_OPTIONS, operation)
        at = node.at if node is not None else 0
        overwrite: Any = options.get("overwriteMode")
        if overwrite is None:
            overwrites = _flag(options, "overwrite", at, default=False) and operation in _INSERTING
            overwrite = "replace" if overwrites else "conflict"
        if overwrite not in _OVERWRITES:
            raise QueryError(Number.BAD_PARAMETER, f"overwriteMode must be one of {', '.join(_OVERWRITES)}", at)
        attribute = options.get("versionAttribute")
        if not isinstance(attribute, str | None):
            raise QueryError(Number.BAD_PARAMETER, "versionAttribute must be an attribute name", at)
        found = ModifyOptions(
            ignore_errors=_flag(options, "ignoreErrors", at, default=False),
            keep_null=_flag(options, "keepNull", at, default=True),
            merge_objects=_flag(options, "mergeObjects", at, default=True),
            has_operators=_flag(options, "operators", at, default=False),
            ignore_revisions=_flag(options, "ignoreRevs", at, default=True),
            overwrite=overwrite,
            version_attribute=attribute or "",
            compares_by_type=_flag(options, "compareByType", at, default=False),
            exclusive=_flag(options, "exclusive", at, default=False),
            allow_phantoms=_flag(options, "allowPhantoms", at, default=False),
        )
        if (reason := _inapplicable_option(found, operation, replaces=replaces)) is not None:
            raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, f"{operation} does not support {reason}", at)
        return found

    def _read(self, node: Node | None, known: frozenset[str], operation: str) -> Mapping[str, Any]:
        if node is None:
            return {}
        options = self._constant(node)
        if not isinstance(options, dict):
            raise QueryError(Number.PARSE, "OPTIONS must be an object", node.at)
        for name in options:
            if name not in known and name not in _HINTS:
                close = get_close_matches(name, known | _HINTS, 1, 0.7)
                hint = f"did you mean {close[0]}?" if close else "remove it"
                raise QueryError(Number.INVALID_OPTIONS_ATTRIBUTE, f"{operation} has no option {name}; {hint}", node.at)
        if options.get("forceIndexHint"):
            raise QueryError(
                Number.FORCED_INDEX_HINT_UNUSABLE,
                "forceIndexHint: the hinted index cannot be used; remove the option",
                node.at,
            )
        return options


def _inapplicable_option(options: ModifyOptions, operation: str, *, replaces: bool) -> str | None:
    """Describe an option that does not apply to the operation, with the reason; None if all apply."""
    if options.overwrite not in ("conflict", operation.lower()) and operation not in _INSERTING:
        return f"overwriteMode {options.overwrite}, which is an option of INSERT"
    if options.version_attribute and operation == "REMOVE":
        return "versionAttribute: compare the attribute in a FILTER"
    if options.has_operators and (operation != "UPDATE" or not options.keep_null or options.version_attribute):
        return "operators, which is an option of UPDATE and excludes keepNull and versionAttribute"
    merges = options.overwrite == "update" if operation == "INSERT" else not replaces
    if not options.keep_null and not merges:
        return "keepNull: false, which applies only when merging into a document; omit the null attributes instead"
    return None


def _flag(options: Mapping[str, Any], name: str, at: int, *, default: bool) -> bool:
    """Return a boolean option. Strings are rejected, because "false" would be truthy."""
    value = options.get(name, default)
    if not isinstance(value, int | float | None):
        raise QueryError(Number.BAD_PARAMETER, f"{name} must be true or false", at)
    return bool(value)


def _one_of(options: Mapping[str, Any], name: str, choices: tuple[str, ...], at: int) -> str:
    """Return an enumerated option; the first choice is the default."""
    value = options.get(name, choices[0])
    if not isinstance(value, str) or value.lower() not in choices:
        raise QueryError(Number.BAD_PARAMETER, f"{name} must be one of {', '.join(choices)}", at)
    return value.lower()


def _names(options: Mapping[str, Any], name: str, at: int) -> tuple[str, ...]:
    """Return an option that is the name of a collection, or an array of names."""
    value = options.get(name, [])
    names = [value] if isinstance(value, str) else value
    if not isinstance(names, list) or not all(isinstance(item, str) for item in names):
        raise QueryError(Number.BAD_PARAMETER, f"{name} must be a collection name or an array of them", at)
    return tuple(names)


def _edge_weight(options: Mapping[str, Any], at: int) -> EdgeWeight:
    attribute, default = options.get("weightAttribute", ""), options.get("defaultWeight", 1)
    if not isinstance(attribute, str):
        raise QueryError(Number.BAD_PARAMETER, "weightAttribute must be an attribute name", at)
    if isinstance(default, bool) or not isinstance(default, int | float):
        raise QueryError(Number.BAD_PARAMETER, "defaultWeight must be a number", at)
    if default < 0:
        raise QueryError(Number.NEGATIVE_WEIGHT, "defaultWeight cannot be negative", at)
    return EdgeWeight(attribute=attribute, default=default)
