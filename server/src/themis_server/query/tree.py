"""The abstract syntax tree of AQL, before name resolution and validation.

Nodes are immutable and record their source offset (`at`) for error messages. The parser desugars destructuring into
LETs of hidden variables, whose names begin with `#`.
"""

from __future__ import annotations

from typing import Final
from typing import Literal as OneOf

import msgspec


class Node(msgspec.Struct, frozen=True, tag=True, kw_only=True):
    """Base class of all nodes. `at` is a character offset into the query text."""

    at: int = 0


MIRRORED: Final = {"==": "==", "!=": "!=", "<": ">", "<=": ">=", ">": "<", ">=": "<="}
"""The comparison operator that gives the same result with its operands swapped."""


# Expressions


class Literal(Node, frozen=True):
    """null, true, a number or a string."""

    value: bool | int | float | str | None


class Name(Node, frozen=True):
    """An unresolved name: a variable or a collection."""

    name: str


class Bind(Node, frozen=True):
    """`@name`: a bind parameter."""

    name: str


class BindCollection(Node, frozen=True):
    """`@@name`: a collection bind parameter, supplied under the key `@name`."""

    name: str


class Array(Node, frozen=True):
    """`[a, ...b]`."""

    items: tuple[Expression, ...]


class Member(Node, frozen=True):
    """A member of an object literal. Its key is a string literal, a bind parameter or a computed expression."""

    key: Expression
    value: Expression


class Object(Node, frozen=True):
    """`{a, "b": 1, [c]: 2, ...d}`."""

    members: tuple[Member | Spread, ...]


class Spread(Node, frozen=True):
    """`...value` in an array or object literal."""

    value: Expression


class Attribute(Node, frozen=True):
    """`of.name`."""

    of: Expression
    name: str


class Index(Node, frozen=True):
    """`of[key]`, or `of.@key`, where an array of strings is an attribute path."""

    of: Expression
    key: Expression
    is_path: bool = False


class Call(Node, frozen=True):
    """`NAME(arguments)`. The name is upper-cased; that of a user-defined function contains `::`."""

    name: str
    arguments: tuple[Expression, ...]


class Unary(Node, frozen=True):
    """`!a`, `-a`, `+a`."""

    operator: OneOf["!", "-", "+"]
    operand: Expression


class Binary(Node, frozen=True):
    """`left operator right`. `&&` and `||` short-circuit."""

    operator: OneOf[
        "&&", "||", "==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "LIKE", "NOT LIKE", "=~", "!~",
        "+", "-", "*", "/", "%", "..",
    ]  # fmt: skip
    left: Expression
    right: Expression


class Quantified(Node, frozen=True):
    """`left ALL|ANY|NONE|AT LEAST (count) operator right`: the comparison for the members of an array."""

    quantifier: OneOf["ALL", "ANY", "NONE", "AT LEAST"]
    count: Expression | None
    operator: OneOf["==", "!=", "<", "<=", ">", ">=", "IN", "NOT IN", "LIKE", "NOT LIKE", "=~", "!~"]
    left: Expression
    right: Expression


class Ternary(Node, frozen=True):
    """`condition ? then : otherwise`; without `then`, the condition's own value (`a ?: b`)."""

    condition: Expression
    then: Expression | None
    otherwise: Expression


class Current(Node, frozen=True):
    """`CURRENT`: the element of the innermost enclosing expansion or match."""


class Element(Node, frozen=True):
    """The implicit operand of the accessors that follow an expansion: each element of its result."""


class Expansion(Node, frozen=True):
    """`of[* FILTER where LIMIT offset, count RETURN returns].each`.

    `levels` is the number of stars: each beyond the first flattens the array by one level before anything else.
    `each` holds the accessors that follow, with an `Element` at their root; None if there are none.
    """

    of: Expression
    levels: int = 1
    where: Expression | None = None
    offset: Expression | None = None
    count: Expression | None = None
    returns: Expression | None = None
    each: Expression | None = None


class Match(Node, frozen=True):
    """`of[? quantifier FILTER where]`: whether enough elements of an array satisfy a condition.

    AT LEAST sets `low`. RANGE sets `low` and `high`, which are equal for a single number.
    """

    of: Expression
    quantifier: OneOf["ANY", "ALL", "NONE", "AT LEAST", "RANGE"] = "ANY"
    low: Expression | None = None
    high: Expression | None = None
    where: Expression | None = None


class Subquery(Node, frozen=True):
    """`(FOR ... RETURN ...)` as a value: the array of its rows."""

    query: Query


Expression = Node
"""Any of the above. A plan adds expression nodes of its own (see `planner.steps`)."""


# Operations


class For(Node, frozen=True):
    """`FOR variable IN source`."""

    variable: str
    source: Expression
    options: Expression | None = None
    search: Expression | None = None
    """The condition of `SEARCH`."""


class Edges(Node, frozen=True):
    """A collection of edges in a graph operation, with a direction of its own if it has one."""

    collection: Name | BindCollection
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"] | None = None


class Traverse(Node, frozen=True):
    """`FOR vertex, edge, path IN min..max direction start GRAPH graph | edges PRUNE prune`."""

    variables: tuple[str, ...]
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"]
    start: Expression
    low: Expression | None = None
    high: Expression | None = None
    graph: Expression | None = None
    edges: tuple[Edges, ...] = ()
    prune: Expression | None = None
    prune_variable: str | None = None
    options: Expression | None = None


class Paths(Node, frozen=True):
    """`FOR ... IN direction SHORTEST_PATH start TO end ...`, or another kind of path search."""

    kind: OneOf["SHORTEST_PATH", "ALL_SHORTEST_PATHS", "K_SHORTEST_PATHS", "K_PATHS"]
    variables: tuple[str, ...]
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"]
    start: Expression
    end: Expression
    low: Expression | None = None
    high: Expression | None = None
    graph: Expression | None = None
    edges: tuple[Edges, ...] = ()
    options: Expression | None = None


class Algorithm(Node, frozen=True):
    """`FOR vertex, value IN PAGERANK(direction GRAPH graph | edges)`, or another algorithm over a whole graph."""

    kind: OneOf["PAGERANK", "WEAK_COMPONENTS", "STRONG_COMPONENTS", "LABEL_PROPAGATION"]
    variables: tuple[str, ...]
    direction: OneOf["OUTBOUND", "INBOUND", "ANY"] | None = None
    graph: Expression | None = None
    edges: tuple[Edges, ...] = ()
    options: Expression | None = None


class Filter(Node, frozen=True):
    """`FILTER condition`."""

    condition: Expression


class Let(Node, frozen=True):
    """`LET variable = value`."""

    variable: str
    value: Expression


class SortKey(Node, frozen=True):
    """One element of a SORT. A bind parameter may give its direction: `asc` or true, `desc` or false."""

    value: Expression
    descending: bool | Bind = False


class Sort(Node, frozen=True):
    """`SORT keys`."""

    keys: tuple[SortKey, ...]


class Limit(Node, frozen=True):
    """`LIMIT offset, count`."""

    offset: Expression | None
    count: Expression


class Assign(Node, frozen=True):
    """`variable = value` in COLLECT and WINDOW."""

    variable: str
    value: Expression


class Collect(Node, frozen=True):
    """`COLLECT groups AGGREGATE aggregates INTO into = projection KEEP keep`, or `... WITH COUNT INTO counted`."""

    groups: tuple[Assign, ...] = ()
    aggregates: tuple[Assign, ...] = ()
    into: str | None = None
    projection: Expression | None = None
    keep: tuple[Name, ...] | None = None
    counted: str | None = None
    options: Expression | None = None


class Window(Node, frozen=True):
    """`WINDOW {preceding, following} AGGREGATE aggregates`, or `WINDOW of WITH {preceding, following} ...`."""

    bounds: Expression
    aggregates: tuple[Assign, ...]
    of: Expression | None = None


class Return(Node, frozen=True):
    """`RETURN [DISTINCT] value`."""

    value: Expression
    distinct: bool = False


class Insert(Node, frozen=True):
    """`INSERT document INTO collection`."""

    document: Expression
    collection: Name | BindCollection
    options: Expression | None = None


class Update(Node, frozen=True):
    """`UPDATE key WITH document IN collection`, `UPDATE document IN collection` (no key), and REPLACE likewise."""

    key: Expression | None
    document: Expression
    collection: Name | BindCollection
    replaces: bool = False
    options: Expression | None = None


class Remove(Node, frozen=True):
    """`REMOVE key IN collection`."""

    key: Expression
    collection: Name | BindCollection
    options: Expression | None = None


class Upsert(Node, frozen=True):
    """`UPSERT example INSERT insert UPDATE|REPLACE update IN collection`; UPSERT FILTER has `where` for the example."""

    example: Expression | None
    where: Expression | None
    insert: Expression
    update: Expression
    collection: Name | BindCollection
    replaces: bool = False
    options: Expression | None = None


Operation = (
    For | Traverse | Paths | Algorithm | Filter | Let | Sort | Limit | Collect | Window | Return
    | Insert | Update | Remove | Upsert
)  # fmt: skip


class Query(Node, frozen=True):
    """A query or subquery: its operations in source order.

    `collections` are those named by a leading WITH.
    """

    operations: tuple[Operation, ...]
    collections: tuple[Name | BindCollection, ...] = ()


class Definitions(Node, frozen=True):
    """A statement of a script that has only LETs. Later statements see its variables."""

    lets: tuple[Let, ...]


class Script(Node, frozen=True):
    """Statements that run in order, as one transaction. A call is that of ASSERT."""

    statements: tuple[Query | Definitions | Call, ...]
