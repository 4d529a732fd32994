"""Prints a syntax tree as AQL with minimal parentheses. EXPLAIN shows the text, and it parses to the same tree.

The printer uses an explicit stack instead of recursion: each node expands to pieces, which may be further nodes.
"""

from __future__ import annotations

import json
import math
import re
from collections.abc import Callable, Iterable, Sequence
from typing import Any, Final, NamedTuple

from themis_server.query.parser.keywords import RESERVED_WORDS
from themis_server.query.parser.names import HIDDEN
from themis_server.query.parser.operands import CURRENTS
from themis_server.query.parser.precedence import ACCESS, PRECEDENCE, PREFIX, QUANTIFIED
from themis_server.query.planner.conversions import FormLiteral
from themis_server.query.tree import (
    Algorithm,
    Array,
    Assign,
    Attribute,
    Binary,
    Bind,
    BindCollection,
    Call,
    Collect,
    Current,
    Edges,
    Element,
    Expansion,
    Expression,
    Filter,
    For,
    Index,
    Insert,
    Let,
    Limit,
    Literal,
    Match,
    Member,
    Name,
    Node,
    Object,
    Operation,
    Paths,
    Quantified,
    Query,
    Remove,
    Return,
    Sort,
    SortKey,
    Spread,
    Subquery,
    Ternary,
    Traverse,
    Unary,
    Update,
    Upsert,
    Window,
)

_PLAIN_NAME: Final = re.compile(r"(?:[A-Za-z]|(?:\$|_+)[A-Za-z])[A-Za-z0-9_]*")


class _Part(NamedTuple):
    """A node that has yet to be printed."""

    node: Node
    power: int = 0
    """Operators with a lower binding power are parenthesized."""
    before_in: bool = False
    """Whether the operation's IN keyword follows, so that an IN operator needs parentheses."""


_Piece = str | _Part


def to_aql(tree: Node) -> str:
    """Write a query, an operation or an expression as one line of AQL."""
    text: list[str] = []
    stack: list[_Piece] = [_Part(tree)]
    while stack:
        piece = stack.pop()
        if isinstance(piece, str):
            text.append(piece)
        else:
            stack.extend(reversed(_pieces(piece)))
    return "".join(text)


def _pieces(part: _Part) -> Sequence[_Piece]:
    node, power, before_in = part
    in_parentheses = _power(node) < power or (before_in and isinstance(node, Binary) and node.operator == "IN")
    pieces = _WRITERS[type(node)](node, before_in and not in_parentheses)
    return ["(", *pieces, ")"] if in_parentheses else pieces


def _power(node: Node) -> int:
    if isinstance(node, Binary):
        return PRECEDENCE[node.operator]
    if isinstance(node, Quantified):
        return QUANTIFIED
    if isinstance(node, Ternary):
        return 0
    # A literal takes no accessors, and an accessor after an expansion would apply to its elements.
    return PREFIX if isinstance(node, (Unary, Literal, Expansion)) else ACCESS


def _name(name: str) -> str:
    if name.startswith(HIDDEN) or (
        _PLAIN_NAME.fullmatch(name) and name.upper() not in RESERVED_WORDS and name not in CURRENTS
    ):
        return name
    return "`" + _quote(name)[1:-1].replace("`", "\\`") + "`"


def _quote(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)


def _comma_separated(parts: Iterable[_Piece]) -> list[_Piece]:
    """Put commas between parts."""
    pieces: list[_Piece] = []
    for part in parts:
        pieces += (", ", part) if pieces else (part,)
    return pieces


def _clause(keyword: str, value: Node | None) -> tuple[_Piece, ...]:
    return () if value is None else (f" {keyword} ", _Part(value))


# Expressions


def _literal(node: Literal, _: bool) -> Sequence[_Piece]:
    value = node.value
    if isinstance(value, str):
        return (_quote(value),)
    if isinstance(value, float) and math.isinf(value):
        return ("1e999" if value > 0 else "-1e999",)
    return (str(value) if isinstance(value, float) else json.dumps(value),)


def _object(node: Object, _: bool) -> Sequence[_Piece]:
    return ("{", *_comma_separated(_Part(member) for member in node.members), "}")


def _member(node: Member, _: bool) -> Sequence[_Piece]:
    key, value = node.key, node.value
    if isinstance(key, Bind):
        return (f"@{key.name}: ", _Part(value))
    if not isinstance(key, Literal) or not isinstance(key.value, str):
        return ("[", _Part(key), "]: ", _Part(value))
    if _name(key.value) != key.value or key.value.startswith(HIDDEN):
        return (f"{_quote(key.value)}: ", _Part(value))
    return (key.value,) if isinstance(value, Name) and value.name == key.value else (f"{key.value}: ", _Part(value))


def _index(node: Index, _: bool) -> Sequence[_Piece]:
    if node.is_path and isinstance(node.key, Bind):
        return (_Part(node.of, ACCESS), f".@{node.key.name}")
    return (_Part(node.of, ACCESS), "[", _Part(node.key), "]")


def _call(node: Call, _: bool) -> Sequence[_Piece]:
    if len(node.arguments) == 1 and isinstance(node.arguments[0], Subquery):
        return (node.name, *_subquery(node.arguments[0], False))
    return (f"{node.name}(", *_comma_separated(_Part(argument) for argument in node.arguments), ")")


def _binary(node: Binary, before_in: bool) -> Sequence[_Piece]:
    power = PRECEDENCE[node.operator]
    operator = node.operator if node.operator == ".." else f" {node.operator} "
    return (_Part(node.left, power, before_in), operator, _Part(node.right, power + 1, before_in))


def _quantified(node: Quantified, before_in: bool) -> Sequence[_Piece]:
    count = () if node.count is None else ("(", _Part(node.count), ") ")
    right = _Part(node.right, PRECEDENCE[node.operator] + 1, before_in)
    return (_Part(node.left, QUANTIFIED, before_in), f" {node.quantifier} ", *count, f"{node.operator} ", right)


def _ternary(node: Ternary, before_in: bool) -> Sequence[_Piece]:
    then = (" ?: ",) if node.then is None else (" ? ", _Part(node.then), " : ")
    return (_Part(node.condition, 1, before_in), *then, _Part(node.otherwise, 0, before_in))


def _expansion(node: Expansion, _: bool) -> Sequence[_Piece]:
    # After an expansion, a single star applies to its elements and several stars to the entire array.
    of = _Part(node.of, 0 if node.levels > 1 and isinstance(node.of, Expansion) else ACCESS)
    limit = () if node.count is None else (" LIMIT ", *_limits(node.offset, node.count))
    where, returns = _clause("FILTER", node.where), _clause("RETURN", node.returns)
    each = () if node.each is None else (_Part(node.each),)
    return (of, "[" + "*" * node.levels, *where, *limit, *returns, "]", *each)


def _match(node: Match, _: bool) -> Sequence[_Piece]:
    of = _Part(node.of, 0 if isinstance(node.of, Expansion) else ACCESS)
    quantifier: Sequence[_Piece] = (f" {node.quantifier}",)
    if node.quantifier == "ANY":
        quantifier = ()
    elif node.quantifier == "AT LEAST" and node.low is not None:
        quantifier = (" AT LEAST (", _Part(node.low), ")")
    elif node.quantifier == "RANGE":
        quantifier = (" ", *_span(node.low, node.high))
    return (of, "[?", *quantifier, *_clause("FILTER", node.where), "]")


def _subquery(node: Subquery, _: bool) -> Sequence[_Piece]:
    return ("(", _Part(node.query), ")")


# Operations


def _query(node: Query, _: bool) -> Sequence[_Piece]:
    pieces: list[_Piece] = []
    if node.collections:
        pieces = ["WITH ", *_comma_separated(_Part(item) for item in node.collections), " "]
    index = 0
    while index < len(node.operations):
        operation = node.operations[index]
        if index:
            pieces.append(" ")
        if isinstance(operation, (For, Let)):
            target, index = _target(operation.variable, node.operations, index + 1)
            pieces += _for(operation, target) if isinstance(operation, For) else _let(operation, target)
        else:
            pieces.append(_Part(operation))
            index += 1
    return pieces


def _target(variable: str, operations: Sequence[Operation], index: int) -> tuple[str, int]:
    """Print a variable or its destructuring pattern. Also return the index of the next operation."""
    if not variable.startswith(HIDDEN):
        return _name(variable), index
    parts: list[str] = []
    is_array = False
    while index < len(operations):
        part = operations[index]
        value = part.value if isinstance(part, Let) else None
        if not isinstance(part, Let) or not isinstance(value, (Attribute, Index)):
            break
        if not isinstance(value.of, Name) or value.of.name != variable:
            break
        target, index = _target(part.variable, operations, index + 1)
        if isinstance(value, Attribute):
            key = _name(value.name)
            parts.append(target if target == key else f"{key}: {target}")
        elif isinstance(value.key, Literal) and isinstance(value.key.value, int):
            is_array = True
            parts += [""] * (value.key.value - len(parts))
            parts.append(target)
    return ("[{}]" if is_array else "{{{}}}").format(", ".join(parts)), index


def _for(node: For, target: str) -> Sequence[_Piece]:
    clauses = (*_clause("SEARCH", node.search), *_clause("OPTIONS", node.options))
    return (f"FOR {target} IN ", _Part(node.source), *clauses)


def _let(node: Let, target: str) -> Sequence[_Piece]:
    return (f"LET {target} = ", _Part(node.value))


def _traverse(node: Traverse, _: bool) -> Sequence[_Piece]:
    prune = _clause("PRUNE" if node.prune_variable is None else f"PRUNE {_name(node.prune_variable)} =", node.prune)
    return (*_direction(node), _Part(node.start), *_graph(node), *prune, *_clause("OPTIONS", node.options))


def _paths(node: Paths, _: bool) -> Sequence[_Piece]:
    ends = (f"{node.kind} ", _Part(node.start), " TO ", _Part(node.end))
    return (*_direction(node), *ends, *_graph(node), *_clause("OPTIONS", node.options))


def _algorithm(node: Algorithm, _: bool) -> Sequence[_Piece]:
    direction = "" if node.direction is None else f"{node.direction} "
    head = f"FOR {', '.join(map(_name, node.variables))} IN {node.kind}({direction}"
    graph = _comma_separated(map(_Part, node.edges)) if node.graph is None else ("GRAPH ", _Part(node.graph))
    return (head, *graph, ")", *_clause("OPTIONS", node.options))


def _direction(node: Traverse | Paths) -> Sequence[_Piece]:
    depth = () if node.low is None else (*_span(node.low, node.high), " ")
    return (f"FOR {', '.join(map(_name, node.variables))} IN ", *depth, f"{node.direction} ")


def _graph(node: Traverse | Paths) -> Sequence[_Piece]:
    return (
        (" ", *_comma_separated(_Part(item) for item in node.edges))
        if node.graph is None
        else _clause("GRAPH", node.graph)
    )


def _edges(node: Edges, _: bool) -> Sequence[_Piece]:
    return ("" if node.direction is None else f"{node.direction} ", _Part(node.collection))


def _span(low: Expression | None, high: Expression | None) -> Sequence[_Piece]:
    """Print `low..high`, or a single number if they are the same node."""
    if low is None or high is None:
        return ()
    if low is high and not (isinstance(low, Binary) and low.operator == ".."):
        return (_Part(low),)
    return _binary(Binary(operator="..", left=low, right=high), False)


def _limits(offset: Expression | None, count: Expression) -> Sequence[_Piece]:
    return (_Part(count),) if offset is None else (_Part(offset), ", ", _Part(count))


def _sort_key(node: SortKey, _: bool) -> Sequence[_Piece]:
    if isinstance(node.descending, Bind):
        return (_Part(node.value), " ", _Part(node.descending))
    return (_Part(node.value), " DESC" if node.descending else "")


def _collect(node: Collect, _: bool) -> Sequence[_Piece]:
    pieces: list[_Piece] = ["COLLECT"]
    if node.groups:
        pieces += (" ", *_comma_separated(_Part(group) for group in node.groups))
    if node.aggregates:
        pieces += (" AGGREGATE ", *_comma_separated(_Part(aggregate) for aggregate in node.aggregates))
    if node.counted is not None:
        pieces.append(f" WITH COUNT INTO {_name(node.counted)}")
    if node.into is not None:
        pieces += (f" INTO {_name(node.into)}", *_clause("=", node.projection))
    if node.keep is not None:
        pieces += (" KEEP ", *_comma_separated(_Part(name) for name in node.keep))
    return (*pieces, *_clause("OPTIONS", node.options))


def _window(node: Window, _: bool) -> Sequence[_Piece]:
    of = () if node.of is None else (_Part(node.of), " WITH ")
    aggregates = _comma_separated(_Part(aggregate) for aggregate in node.aggregates)
    return ("WINDOW ", *of, _Part(node.bounds), " AGGREGATE ", *aggregates)


def _into(keyword: str, node: Insert | Update | Remove | Upsert) -> Sequence[_Piece]:
    return (f" {keyword} ", _Part(node.collection), *_clause("OPTIONS", node.options))


def _update(node: Update, _: bool) -> Sequence[_Piece]:
    key = () if node.key is None else (_Part(node.key, 0, True), " WITH ")
    return ("REPLACE " if node.replaces else "UPDATE ", *key, _Part(node.document, 0, True), *_into("IN", node))


def _upsert(node: Upsert, _: bool) -> Sequence[_Piece]:
    where = _clause("FILTER", node.where) if node.example is None else (" ", _Part(node.example))
    change = " REPLACE " if node.replaces else " UPDATE "
    return ("UPSERT", *where, " INSERT ", _Part(node.insert), change, _Part(node.update, 0, True), *_into("IN", node))


_WRITERS: Final[dict[type[Node], Callable[[Any, bool], Sequence[_Piece]]]] = {
    Literal: _literal,
    FormLiteral: _literal,
    Name: lambda node, _: (_name(node.name),),
    Bind: lambda node, _: (f"@{node.name}",),
    BindCollection: lambda node, _: (f"@@{node.name}",),
    Array: lambda node, _: ("[", *_comma_separated(_Part(item) for item in node.items), "]"),
    Object: _object,
    Member: _member,
    Spread: lambda node, _: ("...", _Part(node.value)),
    Attribute: lambda node, _: (_Part(node.of, ACCESS), f".{_name(node.name)}"),
    Index: _index,
    Call: _call,
    Unary: lambda node, _: (node.operator, _Part(node.operand, PREFIX)),
    Binary: _binary,
    Quantified: _quantified,
    Ternary: _ternary,
    Current: lambda node, _: ("CURRENT",),
    Element: lambda node, _: (),
    Expansion: _expansion,
    Match: _match,
    Subquery: _subquery,
    Query: _query,
    For: lambda node, _: _for(node, _name(node.variable)),
    Traverse: _traverse,
    Paths: _paths,
    Algorithm: _algorithm,
    Edges: _edges,
    Filter: lambda node, _: ("FILTER ", _Part(node.condition)),
    Let: lambda node, _: _let(node, _name(node.variable)),
    Sort: lambda node, _: ("SORT ", *_comma_separated(_Part(key) for key in node.keys)),
    SortKey: _sort_key,
    Limit: lambda node, _: ("LIMIT ", *_limits(node.offset, node.count)),
    Assign: lambda node, _: (f"{_name(node.variable)} = ", _Part(node.value)),
    Collect: _collect,
    Window: _window,
    Return: lambda node, _: ("RETURN DISTINCT " if node.distinct else "RETURN ", _Part(node.value)),
    Insert: lambda node, _: ("INSERT ", _Part(node.document, 0, True), *_into("INTO", node)),
    Update: _update,
    Remove: lambda node, _: ("REMOVE ", _Part(node.key, 0, True), *_into("IN", node)),
    Upsert: _upsert,
}
