"""The subset of AQL in index expressions and predicates, in which a name is an attribute of the document.

Every replica evaluates them on every write. So they use no clock, time zone, collation, pattern matching or
platform-dependent arithmetic, and take time in proportion to the document. Row policies use the same subset.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from functools import lru_cache, partial
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import FIELD_BYTES_MAX, InvalidField, parse_field
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.errors import QueryError
from themis_server.query.parser import parse
from themis_server.query.planner.resolver import function_of
from themis_server.query.printer import to_aql
from themis_server.query.tree import Array, Attribute, Binary, Call, Index, Literal, Name, Node, Return, Ternary, Unary
from themis_server.query.values.casts import INTEGER_MAX, INTEGER_MIN
from themis_server.query.walk import children, map_children, nodes
from themis_server.storage.references import EDGE_ENDPOINTS

OPERATIONS_MAX: Final = 32
"""Operators, calls and accessors in one expression."""
GROWTH_MAX: Final = 32
"""How many times as large as the document an intermediate value may become."""

_DATE_ARGUMENTS_MAX: Final = {
    "DATE_DAY": 1, "DATE_DAYOFWEEK": 1, "DATE_DAYOFYEAR": 1, "DATE_DIFF": 4, "DATE_FORMAT": 2, "DATE_HOUR": 1,
    "DATE_ISO8601": 7, "DATE_ISOWEEK": 1, "DATE_MINUTE": 1, "DATE_MONTH": 1, "DATE_QUARTER": 1, "DATE_TIMESTAMP": 7,
    "DATE_TRUNC": 2, "DATE_YEAR": 1,
}  # fmt: skip
"""A further argument is a time zone."""
_VARIABLE_ARGUMENTS: Final = {
    "CONCAT_SEPARATOR": slice(1, None), "CONTAINS": slice(1), "DATE_DIFF": slice(2), "DATE_FORMAT": slice(1),
    "DATE_TRUNC": slice(1), "LTRIM": slice(1), "RTRIM": slice(1), "SPLIT": slice(1), "SUBSTITUTE": slice(1),
    "TRIM": slice(1),
}  # fmt: skip
"""Their other arguments must be literals, or a call could take the product of two lengths."""
ALLOWED_FUNCTIONS: Final = frozenset(
    {
        "ABS", "CEIL", "CHAR_LENGTH", "CONCAT", "FIRST", "FLOOR", "HAS", "IN_RANGE", "IS_ARRAY", "IS_BOOL", "IS_NULL",
        "IS_NUMBER", "IS_OBJECT", "IS_STRING", "LAST", "LEFT", "LENGTH", "LOWER", "MAX", "MD5", "MIN", "NOT_NULL",
        "NTH", "REVERSE", "RIGHT", "ROUND", "SHA1", "SHA256", "STARTS_WITH", "SUBSTRING", "SUM", "TO_BOOL",
        "TO_NUMBER", "TO_STRING", "TYPENAME", "UPPER", *_DATE_ARGUMENTS_MAX, *_VARIABLE_ARGUMENTS,
    }
)  # fmt: skip
_REFUSED_OPERATORS: Final = frozenset({"..", "LIKE", "NOT LIKE", "=~", "!~"})
_DOCUMENT_NAMES: Final = ("NEW", "OLD", "CURRENT")
_CONSTRUCTS: Final = {
    "Bind": "a bind parameter", "BindCollection": "a bind parameter", "Subquery": "a subquery",
    "Object": "an object literal", "Spread": "the spread operator", "Quantified": "ANY, ALL, NONE or AT LEAST",
}  # fmt: skip
_RETURN: Final = "RETURN "
_SPLIT_GROWTH: Final = 4
"""As JSON, each character may get two quotes and a comma."""


class InvalidExpression(InvalidField):
    """An expression is not in the subset. `at` is an offset into its text."""

    def __init__(self, detail: str, at: int | None = None) -> None:
        """`at` is that of a node from `parse_syntax`."""
        super().__init__(detail)
        self.at = max((at or 0) - len(_RETURN), 0)


def parse_syntax(text: str) -> Node:
    """Parse any AQL expression; raises `InvalidExpression`."""
    try:
        operations = parse(_RETURN + text).operations
    except QueryError as error:
        raise InvalidExpression(f"{text!r} is not an AQL expression: {error.detail}", error.at) from None
    match operations:
        case (Return(value, False),):
            return value
    raise InvalidExpression(f"{text!r} must be a single expression, such as LOWER(email) or deleted != true")


@lru_cache(4096)
def parse_expression(text: str) -> Node:
    """Parse an expression of an index; raises `InvalidField`, which names what is not allowed."""
    if (size := len(text.encode("utf-8", "replace"))) > FIELD_BYTES_MAX:
        raise InvalidField(f"an index expression has {size} bytes, and the limit is {FIELD_BYTES_MAX}; shorten it")
    tree = parse_syntax(text)
    for node in nodes(tree):
        _check_name(node)
    tree = in_subset(tree, text, "an index")
    if not attributes_of(tree):
        raise InvalidField(f"{text!r} is constant; refer to an attribute by its name, as in LOWER(email)")
    return tree


def in_subset(tree: Node, text: str, owner: str) -> Node:
    """Check the constructs and the cost of an expression of `owner`, such as "an index". Raises `InvalidExpression`.

    Returns the tree with the main name of each function.
    """
    operations = [node for node in nodes(tree) if not isinstance(node, Literal | Name)]
    if len(operations) > OPERATIONS_MAX:
        raise InvalidExpression(
            f"{text!r} has {len(operations)} operations, and the limit is {OPERATIONS_MAX}; store its value",
            sorted([node.at for node in operations])[OPERATIONS_MAX],
        )
    tree = _validated(tree, owner)
    if (growth := _growth(largest := max(nodes(tree), key=_growth))) > GROWTH_MAX:
        raise InvalidExpression(
            f"{text!r} may compute a value {growth:.0f} times as large as the document, and the limit is "
            f"{GROWTH_MAX}; store its value",
            largest.at,
        )
    return tree


def attributes_of(tree: Node) -> tuple[str, ...]:
    """Return the top-level attributes that an expression reads."""
    return tuple(dict.fromkeys([node.name for node in nodes(tree) if isinstance(node, Name)]))


def paths_in(node: Node) -> list[Node]:
    """Return the attribute paths that an expression reads."""
    if all(isinstance(one, Name | Attribute) for one in nodes(node)):
        return [node]
    return [path for child in children(node) for path in paths_in(child)]


def inputs_of(fields: Sequence[str], where: str) -> tuple[str, ...]:
    """Return `Index.inputs`; raises `InvalidField`."""
    texts = filter(None, [*[parse_field(field).expression for field in fields], where])
    return tuple(dict.fromkeys([name for text in texts for name in attributes_of(parse_expression(text))]))


def field_text(tree: Node) -> str:
    """Return an expression as an index lists it: a call, or else in parentheses. `[*]` marks array fields only."""
    text = to_aql(tree).replace("[*]", "[\\u002a]")
    return text if isinstance(tree, Call) else f"({text})"


def _check_name(node: Node) -> None:
    match node:
        case Name(name) if name in _DOCUMENT_NAMES:
            raise InvalidField(f"an index names attributes directly: write email, not {name}.email")
        case Name(name) if name in SYSTEM_ATTRIBUTES:
            raise InvalidField(f"an index expression cannot use {name}; store the value in an attribute of its own")
        case Name(name) | Attribute(name=name) if name in EDGE_ENDPOINTS:
            raise InvalidField(f"an index expression cannot use {name}; index it as a field of its own")


def _validated(node: Node, owner: str) -> Node:
    validated = partial(_validated, owner=owner)
    match node:
        case Literal(float() as number) if math.isinf(number):
            raise InvalidExpression(f"a number in {owner} expression is too large", node.at)
        case Unary("-", Literal(int() | float() as number)) if number.__class__ is not bool:
            if INTEGER_MIN <= -number <= INTEGER_MAX:
                return Literal(value=-number)
        case Binary(operator) if operator in _REFUSED_OPERATORS:
            raise InvalidExpression(f"{owner} cannot use {operator}; use comparisons, STARTS_WITH or CONTAINS", node.at)
        case Call():
            return _validated_call(map_children(node, validated), owner)
        case Literal() | Name() | Attribute() | Index() | Array() | Unary() | Binary() | Ternary():
            pass
        case _:
            what = _CONSTRUCTS.get(type(node).__name__, "an array expansion")
            raise InvalidExpression(f"{owner} expression cannot contain {what}: {to_aql(node)}", node.at)
    node = map_children(node, validated)
    if isinstance(node, Index) and not isinstance(node.key, Literal):
        raise InvalidExpression(f"in {owner}, the subscript of {to_aql(node)} must be a literal", node.key.at)
    return node


def _validated_call(call: Call, owner: str) -> Call:
    try:
        name = function_of(call).name
    except QueryError as error:
        raise InvalidExpression(error.detail, call.at) from None
    if name not in ALLOWED_FUNCTIONS:
        raise InvalidExpression(
            f"{owner} cannot call {name}; these functions are cheap and give the same result on every node: "
            + ", ".join(sorted(ALLOWED_FUNCTIONS)),
            call.at,
        )
    if len(call.arguments) > _DATE_ARGUMENTS_MAX.get(name, math.inf):
        raise InvalidExpression(
            f"{owner} cannot call {name} with a time zone, whose rules may change; use UTC", call.at
        )
    fixed = list(call.arguments)
    del fixed[_VARIABLE_ARGUMENTS.get(name, slice(None))]
    for argument in fixed:
        if not isinstance(argument, Literal):
            raise InvalidExpression(
                f"in {owner}, the argument {to_aql(argument)} of {name} must be a string or a number", argument.at
            )
    return replace(call, name=name)


def _growth(node: Node) -> float:
    """Estimate the largest size of a value as a multiple of the document's, or of the text's."""
    operands = [_growth(child) for child in children(node) if not isinstance(child, Literal)]
    total = max(sum(operands), 1)
    match node:
        case Array():
            return 2 * total  # a cast to a string escapes each quote again
        case Call("SPLIT"):
            return _SPLIT_GROWTH * total
        case Call("SUBSTITUTE", (_, search, replacement, *_)):
            return total * max(_length(replacement) / _length(search), 1)
        case Call("CONCAT_SEPARATOR", (separator, _)):
            return total * _length(separator)
        case Call("CONCAT" | "CONCAT_SEPARATOR") | Binary("+"):
            return total
    return max(operands, default=1)


def _length(literal: Node) -> int:
    assert isinstance(literal, Literal)
    return len(str(literal.value)) or 1
