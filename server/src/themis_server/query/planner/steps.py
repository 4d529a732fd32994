"""The nodes of a plan: steps, through which rows flow, and the expression nodes that replace names.

All names are resolved: variables have ids, and collections are catalog entries.
"""

from __future__ import annotations

from typing import Literal as OneOf

import msgspec

from themis_server.indexes.secondary.entries import Index, Ties
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.comparisons.numeric_strings import RowChecker
from themis_server.query.planner.graph_options import AlgorithmOptions, EdgeSource, EdgeWeight, WalkOptions
from themis_server.query.store import Collection, Grouping
from themis_server.query.tree import Node
from themis_server.query.values.canonical import Conversion, Form

# Expressions


class Variable(Node, frozen=True):
    """A reference to a variable. Distinct variables with the same name have different ids."""

    id: int
    name: str


class Parameter(Node, frozen=True):
    """A bind parameter, supplied at run time; `kind` is the name of its Python type."""

    name: str
    kind: str


class CollectionName(Node, frozen=True):
    """A collection as the argument of a function."""

    collection: Collection


class Subplan(Node, frozen=True):
    """A subquery, which evaluates to the array of its rows. `once`: it is uncorrelated and evaluated once."""

    block: Block
    once: bool = False


class Speculative(Node, frozen=True):
    """The early copy of a later filter. It is true where its condition fails, and leaves that row to the original."""

    condition: Node


class Deferred(Node, frozen=True):
    """The outcome of an expression that is evaluated ahead of its guards: its value or its error."""

    value: Node


class Forced(Node, frozen=True):
    """The value of a `Deferred` outcome; raises its error."""

    outcome: Node


class ScriptStatement(Node, frozen=True):
    """The value of the statement of a script with a `number` from 1. It is evaluated once, in its turn."""

    value: Node
    number: int
    is_last: bool


class AdaptiveMembership(Node, frozen=True):
    """IN or NOT IN a subquery: by `lookup` until that has cost a `budget` of documents, then against the `whole`."""

    lookup: Node
    whole: Node
    budget: int


class OrderingCheck(Node, frozen=True):
    """A value, or an error if a write depends on how numeric strings are ordered (see `query.ordering_checks`)."""

    value: Node
    inputs: tuple[Node, ...]
    checker: RowChecker


class Spellings(Node, frozen=True):
    """The array of the values by which an attribute may hold a key, or any key of an array (`is_list`)."""

    value: Node
    is_list: bool
    reference: Conversion


class RowKeys(Node, frozen=True):
    """The array of the keys that a composite primary key derives from an array of values for each attribute."""

    columns: tuple[Node, ...]


class DerivedValues(Node, frozen=True):
    """The array of the values of an index's expression, given an array of values for each path that it reads.

    It fails its access path unless they determine the expression and, if that is a predicate, satisfy it.
    """

    expression: str
    paths: tuple[tuple[str, ...], ...]
    columns: tuple[Node, ...]
    is_predicate: bool


# Steps


class Step(Node, frozen=True, kw_only=True):
    """Base class of plan operators."""


class Restriction(Node, frozen=True):
    """A condition other than equality on an index field (see `comparisons.intervals`).

    The operator is a comparison, `NOT IN` or `STARTS_WITH`; or one that casts the field to a string: `PREFIX`, `LIKE`,
    `ILIKE` (which ignores case) or `=~`. With `ARITHMETIC`, the value has the arguments of `arithmetic_bounds.solve`.
    With `REFERENCE`, the field names the same document as the value, in any spelling. `OUTSIDE` has [low, high].
    A comparison such as `>= TIME` applies to the `TO_TIME` of the field.
    """

    operator: str
    value: Node
    warns: bool = False
    """Whether the filter warns if it orders a numeric string against a number."""


class Ordering(Node, frozen=True):
    """How an index range and its union are read in order."""

    fixed_fields: tuple[int, ...]
    """For each of those ranges, the number of index fields before the sorted ones.

    If a range has fewer equalities, it is not sorted, and the order can be used only while that range is empty.
    """
    descending: tuple[bool, ...]
    """The direction of each sorted field. Without any, documents come in scan order."""
    ties: Ties
    is_stable: bool = True
    """Whether the order within a tie matters."""
    starts_first: bool = False
    """Whether it is tried before the alternatives."""
    counts_ties: bool = False
    """Whether a skip scan repeats each document as often as its tie has entries."""
    extremes: tuple[str, ...] = ()
    """The aggregates, MIN or MAX, of the next index field that a skip scan finds in each tie."""
    offset: int = 0
    """How many of the first entries stand for rows that a LIMIT drops."""
    moves_nulls: bool = False
    """Whether the nulls of the first sorted field come at the other end: last if it ascends, otherwise first."""


class IndexRange(Node, frozen=True):
    """A range of a secondary index.

    `equal` are the values of its leading fields, with `is_list` set for an IN list; `restrictions` apply to the next
    field.
    """

    index: Index
    equal: tuple[Node, ...]
    is_list: tuple[bool, ...]
    restrictions: tuple[Restriction, ...] = ()
    when: Node | None = None
    """A condition without which this range is empty, whatever its `union` has."""
    unless: Node | None = None
    """A condition under which matches lie outside the range and its `union`, so that they cannot be used."""
    ordering: Ordering | None = None
    limit: int | None = None
    """With `ordering`: how many rows or groups are needed; 0 for all values of a skip scan."""
    alternatives: tuple[IndexRange, ...] = ()
    """Other usable indexes. The most selective depends on the values, so it is chosen at run time."""
    union: tuple[IndexRange, ...] = ()
    """For a disjunction, the ranges of its further operands."""
    counted: bool = False
    """Whether only the number of matches is needed."""
    without_arrays: IndexRange | None = None
    """With `counted`, the range to count in place of this union, unless one of its fields holds an array."""
    route: IndexRoute | None = None
    union_routes: tuple[IndexRoute, ...] = ()
    """In place of `route` for several values: one for each index. Used if the values are few, for so many shards."""
    is_covered: bool = False
    """With a route: whether it covers all that is used of the documents."""

    @property
    def used_fields(self) -> int:
        """How many leading fields of the index have a condition."""
        return len(self.equal) + bool(self.restrictions)

    @property
    def low(self) -> Node | None:
        """The first lower bound."""
        return next((one.value for one in self.restrictions if one.operator[0] == ">"), None)

    @property
    def high(self) -> Node | None:
        """The first upper bound."""
        return next((one.value for one in self.restrictions if one.operator[0] == "<"), None)


class IndexOrder(Node, frozen=True):
    """An index whose order is that of the sort after a scan, which can therefore stream."""

    index: Index
    fields: int
    """How many of its fields are sort keys."""
    descending: bool


class GeoRange(Node, frozen=True):
    """The region of a geo index that covers a shape, or `radius` meters around a point.

    With `limit`, only that many nearest documents are needed, by the distance function `measure`.
    """

    index: Index
    shape: Node
    radius: Node | None = None
    limit: int | None = None
    measure: OneOf["GEO_DISTANCE", "DISTANCE"] = "GEO_DISTANCE"


class KnnSearch(Node, frozen=True):
    """A nearest-neighbor access method: documents are read nearest to `target` first, for `limit` rows."""

    attribute: str
    target: Node
    metric: OneOf["cosine", "product", "distance"]
    limit: int | None
    options: Node | None = None
    """The options of an approximate search; None for an exact one."""
    bound: Node | None = None  # the least similarity, or the greatest distance, that passes the filters


class SemiJoin(Node, frozen=True):
    """A semi-join filter: attributes whose values must be keys in the hash table of a later join."""

    attributes: tuple[str, ...]
    variable: int
    """The id of the joined collection's variable."""


class SharedSearch(msgspec.Struct, frozen=True):
    """The text search of several loops, and what they count of its matches."""

    number: int
    groupings: tuple[Grouping, ...]


class FullTextMatch(Node, frozen=True):
    """A full-text access method: the terms that documents must contain to pass the filters after a scan."""

    attributes: tuple[str, ...]
    query: Node
    """An array expression: see `execution.fulltext_search`."""
    is_ranked: bool = False
    """Whether documents are read by descending score, until a top-k sort has enough."""
    shared: SharedSearch | None = None


class PartialIndex(msgspec.Struct, frozen=True):
    """A partial index that has all the documents which the filters after a scan let through."""

    definition: Index
    guaranteed: tuple[Node, ...]
    """The conditions that all its documents satisfy."""
    excluded: Node | None = None
    """If set, it has them only where the first field is not this value, which a join knows at run time."""


class Scan(Step, frozen=True):
    """Reads the documents of a collection. The optimizer sets the optional fields to choose an access method."""

    variable: Variable
    collection: Collection
    key: Node | None = None
    """Key lookup: a key, or an array of keys."""
    build_keys: tuple[Node, ...] = ()
    """Hash join: the key expressions over this scan's document."""
    probe_keys: tuple[Node, ...] = ()
    """The corresponding expressions over the outer row."""
    build_filters: tuple[Node, ...] = ()
    """Later filters that are applied while building the hash table, and not again."""
    semi_joins: tuple[SemiJoin, ...] = ()
    """Documents without a match in these later joins may be dropped during the scan."""
    index_range: IndexRange | GeoRange | None = None
    """An index to use if it is selective. It may return false positives, so the filters remain."""
    union_key: Node | None = None
    """A key, or an array of keys, whose documents are read in addition to `index_range`."""
    knn: KnnSearch | None = None
    fulltext: FullTextMatch | None = None
    order: IndexOrder | None = None
    is_volatile: bool = False
    """Whether the query writes the collection between rows, so that reads of it must not be cached."""
    is_upsert_search: bool = False
    is_bulk_join: bool = False
    """Whether it has so many outer rows that a hash join beats lookups by primary key."""
    partial_indexes: tuple[PartialIndex, ...] = ()
    candidate: int | None = 0
    """Which of the `ranked_candidates` becomes the `index_range`; None: a hash join is cheaper than any."""


class Unnest(Step, frozen=True):
    """Produces one row per element of an array."""

    variable: Variable
    source: Node


class HopOrigin(Node, frozen=True):
    """In an `EdgeLookup`, the canonical reference of the vertex whose edges are read."""


class EdgeLookup(Node, frozen=True):
    """The index range with the edges of a vertex, in one direction of the edge source at the position `source`."""

    source: int
    is_outbound: bool
    within: IndexRange


class HopFilter(Node, frozen=True):
    """Conditions on a search's edge and vertex variables, without which a path is neither returned nor extended."""

    depth: int | None
    """None: every depth from 1 on that has no filter of its own. That filter comes last."""
    on_edge: tuple[Node, ...]
    on_vertex: tuple[Node, ...]
    lookups: tuple[EdgeLookup, ...]
    targets: Node | None = None
    """If set, `[ids, keys]`: the vertex must have one of them. They replace the far endpoint in the `lookups`."""


class PathMerging(Node, frozen=True, kw_only=True):
    """Lets a traversal give fewer rows than it has paths, because later steps use only the vertices where they end."""

    skips_visited: bool = False
    """Whether it skips paths that lead to no new vertex. Otherwise it finds all paths, and merges their rows."""
    keeps_order: bool
    """Whether the vertices must first occur in the order of the paths."""
    across_rows: bool = False
    """Whether it also merges the paths of different input rows."""
    count: Variable | None = None
    """Receives how many rows one stands for; None if repeated rows do not matter."""
    weight: Variable | None = None
    """That number for an input row."""


class GraphSearch(Step, frozen=True, kw_only=True):
    """Base class of graph searches. `variables` receive the results, in source order."""

    variables: tuple[Variable, ...]
    start: Node
    edge_sources: tuple[EdgeSource, ...]
    low: Node
    high: Node
    edge_weight: EdgeWeight | None = None
    hop_filters: tuple[HopFilter, ...] = ()


class Traversal(GraphSearch, frozen=True, kw_only=True):
    """Produces a row for each path of `low` to `high` edges from `start`: its last vertex, last edge and path."""

    options: WalkOptions
    prune: Node | None = None
    """Paths are not extended where this is true."""
    pruned: Variable | None = None
    """Receives the value of `prune`."""
    needs_single_paths: bool = False
    """Whether it must fail at a second path to a vertex, which it would skip but a condition might judge otherwise."""
    join_lookups: tuple[EdgeLookup, ...] = ()
    """If its depth is at most 1 and an ordered scan can stop early: one for every source and direction."""
    merging: PathMerging | None = None


class PathSearch(GraphSearch, frozen=True, kw_only=True):
    """Finds paths between two vertices. SHORTEST_PATH produces a row per vertex, other kinds a row per path."""

    kind: OneOf["SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "K_PATHS"]
    end: Node
    hop_variables: tuple[Variable, ...] = ()
    """The vertex and the edge in its only hop filter, which applies to every depth and to both ends."""
    prefilter: bool = False
    """Whether the ALL and NONE filters that follow define the graph, so that `hop_filters` may change the result."""


class GraphAlgorithm(GraphSearch, frozen=True, kw_only=True):
    """Produces a row per vertex of a whole graph. `start` has the sources of a personalized PageRank."""

    kind: OneOf["PAGERANK", "WEAK_COMPONENTS", "STRONG_COMPONENTS", "LABEL_PROPAGATION"]
    options: AlgorithmOptions
    vertex_collections: tuple[Collection, ...]
    """Their documents are the vertices; without any, the ends of the edges are."""


class Filter(Step, frozen=True):
    """Keeps the rows that satisfy a predicate."""

    condition: Node
    has_early_copy: bool = False
    """Whether a `Speculative` copy has been pushed down in its place."""


class Compute(Step, frozen=True):
    """Adds a computed variable to each row."""

    variable: Variable
    value: Node
    is_full_count: bool = False
    """Whether the value is also the query's `full_count`."""


class OrderKey(Node, frozen=True):
    """A sort key."""

    value: Node
    descending: bool = False


class Sort(Step, frozen=True):
    """Sorts rows. With a `limit` it is a top-k sort."""

    keys: tuple[OrderKey, ...]
    limit: int | None = None
    needs_last: bool = False
    """Whether only its last row is used."""
    is_incremental: bool = False
    """Whether it sorts each batch of the ordered scan before it on its own, so that a later LIMIT can end that scan."""
    group: Node | None = None
    """If set, only the first row with each value of this is used, and all with null: `groups` rows in all."""
    groups: int = 0

    @property
    def wanted(self) -> int | None:
        """How many rows are used; None: all."""
        return self.limit if self.group is None else self.groups


class Limit(Step, frozen=True):
    """Skips `offset` rows and keeps the next `count` (None: all)."""

    offset: int
    count: int | None
    full_count: bool = False
    """Whether dropped rows are counted too."""


class Group(Node, frozen=True):
    """A grouping key."""

    variable: Variable
    value: Node


class AggregateCall(Node, frozen=True):
    """An aggregate over the rows of a group; `value` is None for COUNT()."""

    variable: Variable
    aggregate: str
    value: Node | None


class IntoField(Node, frozen=True):
    """An attribute of the objects that `INTO` collects."""

    name: str
    value: Node


class Collect(Step, frozen=True):
    """Hash aggregation. Groups are produced in key order."""

    groups: tuple[Group, ...]
    aggregates: tuple[AggregateCall, ...] = ()
    into: Variable | None = None
    members: tuple[IntoField, ...] = ()
    projection: Node | None = None
    """The value collected for each row, in place of an object with `members`."""
    stage: OneOf["complete", "partial", "final"] = "complete"
    """In a split plan, each fragment computes partial aggregates and the final stage merges them."""
    weight: Variable | None = None
    """How many rows each counts as. All other aggregates ignore repeated values."""


class Window(Step, frozen=True):
    """Adds aggregates over a sliding frame, bounded by row counts or by distance in the value of `of`."""

    preceding: int | float | str
    following: int | float | str
    aggregates: tuple[AggregateCall, ...]
    of: Node | None = None


class Result(Step, frozen=True):
    """Produces the result value of each row."""

    value: Node
    distinct: bool = False
    form: Form = ()
    """The references in the value, whose spellings `distinct` does not tell apart."""
    groupings: tuple[Grouping, ...] = ()
    """If set, FACETS counts the rows, and needs only the combinations of these attributes of their objects."""


class ModifyOptions(Node, frozen=True):
    """The options of a write operation."""

    ignore_errors: bool = False
    keep_null: bool = True
    merge_objects: bool = True
    has_operators: bool = False
    ignore_revisions: bool = True
    overwrite: OneOf["conflict", "ignore", "update", "replace"] = "conflict"
    version_attribute: str = ""
    """If set, a document is written only if the new value of this attribute is greater."""
    exclusive: bool = False
    compares_by_type: bool = False
    """Whether the write may depend on a numeric string being greater than every number."""
    allow_phantoms: bool = False
    """Whether an atomic query validates only what it reads by key, like any other."""


class ExampleField(Node, frozen=True):
    """An attribute path of an UPSERT example, and its required value, which the search gets as `variable`."""

    path: tuple[str, ...]
    value: Node
    variable: Variable
    form: Form = ()


class Modify(Step, frozen=True):
    """Writes one document per row.

    insert            inserts `document`
    update, replace   applies `document` to the one identified by `key` (None: by `document` itself)
    remove            deletes the one identified by `key`
    upsert            applies `update`, which may use `old`, to the first row of `matching`, or else inserts `document`
    """

    kind: OneOf["insert", "update", "replace", "remove", "upsert"]
    collection: Collection
    options: ModifyOptions
    old: Variable
    new: Variable
    key: Node | None = None
    document: Node | None = None
    examples: tuple[ExampleField, ...] = ()
    """The filters of `matching`, if all are equalities. Then many rows can be searched and written together."""
    has_filter_syntax: bool = False
    matching: Block | None = None
    update: Node | None = None
    replaces: bool = False
    """Whether an upsert replaces the match instead of merging into it."""
    is_direct: bool = False
    """Whether it is the statement's only data access, and has exactly one input row."""


class Gather(Step, frozen=True):
    """An exchange operator: collects the rows of `fragment` from every data node.

    Each row is an array of values for `variables`. Values of kind `text` are only returned, so they stay raw JSON.
    """

    variables: tuple[Variable, ...]
    kinds: tuple[OneOf["value", "text"], ...]
    fragment: Block
    order: IndexOrder | None = None
    """If set, the fragments are sorted by the last `fields` values of their rows, and are merged."""


class Block(Node, frozen=True):
    """The plan of a query or subquery: a pipeline of steps."""

    steps: tuple[Step, ...]


Loop = Scan | Unnest | GraphSearch
"""A step that may produce several rows per input row."""
