"""A plan: steps through which rows pass, and the nodes that stand in their expressions beside those of the tree.

Nothing here is a name any more: variables have numbers, parameters and collections are found.
"""

from __future__ import annotations

from typing import Literal as OneOf

from themis_server.indexes.secondary.entries import Index
from themis_server.query.store import Collection
from themis_server.query.tree import Node

# In expressions


class Variable(Node, frozen=True):
    """The value of a variable. Two of the same name have different numbers."""

    id: int
    name: str


class Parameter(Node, frozen=True):
    """The value of a parameter, which differs from run to run; `kind` is the name of its Python type."""

    name: str
    kind: str


class CollectionName(Node, frozen=True):
    """A collection as the argument of a function."""

    collection: Collection


class Subplan(Node, frozen=True):
    """A subquery: the array of its rows. `once`: it is the same for all rows around it."""

    block: Block
    once: bool = False


# Steps


class Step(Node, frozen=True, kw_only=True):
    """Something that rows pass through. `note` says, for explain, how it is done where that is not plain."""

    note: str = ""


class IndexRange(Node, frozen=True):
    """The part of a collection that an index leads to.

    `equal` are the values of its first fields, with `is_list` set for an IN list; `low` and `high` are the
    bounds of the field behind them.
    """

    index: Index
    equal: tuple[Node, ...]
    is_list: tuple[bool, ...]
    low: Node | None = None
    high: Node | None = None
    limit: int | None = None
    """Only the first rows in the order of the field behind `equal` are of interest, so many."""
    descending: bool = False
    alternatives: tuple[IndexRange, ...] = ()
    """Other indexes, which may lead to fewer: that depends on the values, and shows when it is run."""


class GeoRange(Node, frozen=True):
    """The part of a collection that is in or at a shape, or so many metres around a place: an index leads to it.

    With `limit`, so many of the nearest are of interest, by the distance that `measure` gives.
    """

    index: Index
    shape: Node
    radius: Node | None = None
    limit: int | None = None
    measure: OneOf["GEO_DISTANCE", "DISTANCE"] = "GEO_DISTANCE"


class KnnSearch(Node, frozen=True):
    """The order in which documents are read whose vectors are compared with one: the nearest first."""

    attribute: str
    target: Node
    metric: OneOf["cosine", "product", "distance"]
    limit: int
    """Only so many rows in this order are of interest."""
    options: Node | None = None
    """What a search that may miss some of them was told; None: it may not."""


class SemiJoin(Node, frozen=True):
    """Attributes of a document whose values are looked for in a collection that is joined later."""

    attributes: tuple[str, ...]
    variable: int
    """The number of the variable of that collection."""


class FullTextMatch(Node, frozen=True):
    """The words that documents must have to meet the conditions behind a scan.

    `query`, and `weights` that say what each adds to the score, are arrays (see `execution.worded`). With a `formula`
    the best documents come first, and only so many are of interest.
    """

    attributes: tuple[str, ...]
    query: Node
    formula: Node | None = None
    weights: Node | None = None
    limit: int = 0


class Scan(Step, frozen=True):
    """Each document of a collection."""

    variable: Variable
    collection: Collection
    key: Node | None = None
    """Only the documents with this key, or one of these if it is an array."""
    build_keys: tuple[Node, ...] = ()
    """Only the documents for which these expressions, of the document alone, equal those of `joined_to`."""
    probe_keys: tuple[Node, ...] = ()
    """Expressions of earlier rows, as many."""
    build_filters: tuple[Node, ...] = ()
    """Conditions behind it that are checked while it is read to be joined, and then no more."""
    semi_joins: tuple[SemiJoin, ...] = ()
    """Collections that are joined later: documents without a match there may be left out at once."""
    index_range: IndexRange | GeoRange | None = None
    """Where its documents are found, if they are few. Others may be there, too: the conditions stay."""
    knn: KnnSearch | None = None
    fulltext: FullTextMatch | None = None
    is_volatile: bool = False
    """Whether the query writes the collection between two rows, so that nothing read of it may be kept."""


class Unnest(Step, frozen=True):
    """Each member of an array."""

    variable: Variable
    source: Node


class EdgeSource(Node, frozen=True):
    """A collection of edges that a search follows: from `_from` to `_to` (OUTBOUND), back (INBOUND), or both ways."""

    collection: Collection
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"]
    from_index: Index | None = None
    """Leads to the edges that begin at a vertex, if the search needs them and there is such an index."""
    to_index: Index | None = None
    """The same for those that end there."""


class EdgeWeight(Node, frozen=True):
    """What an edge weighs: the number in an attribute, or where there is none a default."""

    attribute: str
    """Empty: each weighs the default."""
    default: float = 1


class WalkOptions(Node, frozen=True):
    """How a traversal goes through a graph."""

    order: OneOf["dfs", "bfs", "weighted"] = "dfs"
    unique_vertices: OneOf["none", "path", "global"] = "none"
    unique_edges: OneOf["none", "path"] = "path"
    vertex_collections: tuple[str, ...] = ()
    """Only vertices of these collections are reached; empty: of any."""


class GraphSearch(Step, frozen=True, kw_only=True):
    """What searches of a graph have in common: `variables` for what they find, in the order of the text."""

    variables: tuple[Variable, ...]
    start: Node
    edge_sources: tuple[EdgeSource, ...]
    low: Node
    high: Node
    edge_weight: EdgeWeight | None = None


class Traversal(GraphSearch, frozen=True, kw_only=True):
    """Each path of `low` to `high` edges from a vertex on: where it ends, its last edge, and the path itself."""

    options: WalkOptions
    prune: Node | None = None
    """Where this is true, no path goes on."""
    pruned: Variable | None = None
    """Has the value of `prune`."""


class PathSearch(GraphSearch, frozen=True, kw_only=True):
    """Paths from one vertex to another: of the first the vertices and edges one by one, of other kinds whole paths."""

    kind: OneOf["SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "K_PATHS"]
    end: Node


class Filter(Step, frozen=True):
    """Only rows that meet a condition."""

    condition: Node


class Compute(Step, frozen=True):
    """One more variable."""

    variable: Variable
    value: Node


class OrderKey(Node, frozen=True):
    """What rows are sorted by."""

    value: Node
    descending: bool = False


class Sort(Step, frozen=True):
    """Rows in order; with a `limit` only the first of them are of interest."""

    keys: tuple[OrderKey, ...]
    limit: int | None = None


class Limit(Step, frozen=True):
    """Leave out `offset` rows, then let `count` pass (None: all)."""

    offset: int
    count: int | None
    full_count: bool = False
    """Whether the rows that do not pass are counted, for `full_count`."""


class Group(Node, frozen=True):
    """A variable by which rows are grouped."""

    variable: Variable
    value: Node


class AggregateCall(Node, frozen=True):
    """An aggregate over the rows of a group; `value` is None for COUNT()."""

    variable: Variable
    aggregate: str
    value: Node | None


class IntoField(Node, frozen=True):
    """An attribute that each row of a group becomes in the array of `INTO`."""

    name: str
    value: Node


class Collect(Step, frozen=True):
    """Rows put together into groups, which come in the order of their keys."""

    groups: tuple[Group, ...]
    aggregates: tuple[AggregateCall, ...] = ()
    into: Variable | None = None
    members: tuple[IntoField, ...] = ()
    projection: Node | None = None
    """What a row becomes instead of an object with `members`."""
    stage: OneOf["whole", "first", "last"] = "whole"
    """first: aggregates are given as far as the rows of one place go; last: those of all places are put together."""


class Window(Step, frozen=True):
    """Rows with aggregates over their neighbours: so many rows, or (`of`) those whose value is so near."""

    preceding: int | float | str
    following: int | float | str
    aggregates: tuple[AggregateCall, ...]
    of: Node | None = None


class Result(Step, frozen=True):
    """The value that a row becomes."""

    value: Node
    distinct: bool = False


class ModifyOptions(Node, frozen=True):
    """How documents are changed."""

    ignore_errors: bool = False
    keep_null: bool = True
    merge_objects: bool = True
    ignore_revisions: bool = True
    overwrite: OneOf["conflict", "ignore", "update", "replace"] = "conflict"
    version_attribute: str = ""
    """A document is left as it is unless the change has a greater number in this attribute."""
    exclusive: bool = False


class ExampleField(Node, frozen=True):
    """An attribute, by the names that lead to it, and the value that it must have."""

    path: tuple[str, ...]
    value: Node


class Modify(Step, frozen=True):
    """A document of a collection written for each row.

    insert            `document`
    update, replace   `document` into the one that `key` names (None: that of `document` itself)
    remove            the one that `key` names
    upsert            `document`, if no document is like `examples` or met by `matching`; else that one is changed by
                      `update`, which may use `old`
    """

    kind: OneOf["insert", "update", "replace", "remove", "upsert"]
    collection: Collection
    options: ModifyOptions
    old: Variable
    new: Variable
    key: Node | None = None
    document: Node | None = None
    examples: tuple[ExampleField, ...] = ()
    matching: Block | None = None
    update: Node | None = None
    replaces: bool = False
    """Whether an upsert replaces what it finds, instead of merging."""


class Gather(Step, frozen=True):
    """Rows of a plan that runs next to the data, from every place that has some of it.

    Each is an array of values for `variables`; one of kind `text` is only ever shown.
    """

    variables: tuple[Variable, ...]
    kinds: tuple[OneOf["value", "text"], ...]
    fragment: Block


class Block(Node, frozen=True):
    """A query or subquery: its steps, the last of which gives its rows."""

    steps: tuple[Step, ...]


Loop = Scan | Unnest | GraphSearch
"""A step that may give several rows for one."""
