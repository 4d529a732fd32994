"""Parses expressions by operator precedence: unary, binary and ternary operators."""

from __future__ import annotations

from typing import Any, Final, NamedTuple

from themis_server.query.parser.accessors import accessors
from themis_server.query.parser.clauses import at_least as read_at_least
from themis_server.query.parser.operands import LITERALS, OPERANDS
from themis_server.query.parser.precedence import PRECEDENCE, QUANTIFIED
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import Binary, Expression, Quantified, Ternary, Unary

_SIGNS: Final = {"!": "!", "NOT": "!", "-": "-", "+": "+"}
_NEGATED: Final = {"IN": "NOT IN", "LIKE": "NOT LIKE"}
_QUANTIFIERS: Final = ("ALL", "ANY", "NONE")
_COMPARISONS: Final = frozenset(("==", "!=", "<", "<=", ">", ">=", "IN", "LIKE", "=~", "!~"))
_OPERATOR_STARTS: Final = frozenset((*PRECEDENCE, *_QUANTIFIERS, "NOT", "name"))
"""Token kinds that may start a binary operator; `name` is included for AT LEAST."""


class _Operator(NamedTuple):
    """A binary operator. `quantifier` and `at_least` are set for array comparisons."""

    name: Any
    quantifier: Any = None
    at_least: Expression | None = None


_OPERATORS: Final = {name: _Operator(name) for name in PRECEDENCE}


def expression(reader: TokenStream, before_in: bool = False) -> Expression:
    """Parse an expression.

    Args:
        reader: positioned at its first token.
        before_in: whether IN ends it, as in `REMOVE doc IN users`.
    """
    reader.enter_nested()
    choices: list[tuple[Expression, Expression | None]] = []
    while True:
        value = _operand(reader)
        if reader.kinds[reader.index] in _OPERATOR_STARTS:
            value = _operators(reader, value, before_in)
        if reader.kinds[reader.index] != "?":
            break
        choices.append((value, _then(reader)))
    for condition, then in reversed(choices):
        value = Ternary(condition=condition, then=then, otherwise=value, at=condition.at)
    reader.nesting -= 1
    return value


def _then(reader: TokenStream) -> Expression | None:
    """Parse `? then :`, or `?:`, for which None is returned."""
    reader.index += 1
    if reader.accept(":"):
        return None
    then = reader.expression(reader)
    reader.expect(":", '":" and the value for a false condition')
    return then


def _operand(reader: TokenStream) -> Expression:
    kind = reader.kinds[reader.index]
    signs: list[tuple[Any, int]] = []
    while kind in _SIGNS:
        signs.append((_SIGNS[kind], reader.advance()))
        kind = reader.kinds[reader.index]
    if kind in OPERANDS:
        value = OPERANDS[kind](reader)
        if reader.kinds[reader.index] in (".", "["):
            value = accessors(reader, value)
    elif kind in LITERALS:
        value = LITERALS[kind](reader)
    else:
        raise reader.unexpected("a value")
    for sign, at in reversed(signs):
        value = Unary(operator=sign, operand=value, at=at)
    return value


def _operators(reader: TokenStream, value: Expression, before_in: bool) -> Expression:
    """Parse the binary operators and operands after a first operand.

    Operators that await their right operand are on a stack. A new operator first reduces those that bind at least as
    tightly, so chains are left-associative and need no recursion.
    """
    stack: list[tuple[int, Expression, _Operator]] = []
    while True:
        operator = _operator(reader, before_in)
        precedence = 0 if operator is None else QUANTIFIED if operator.quantifier else PRECEDENCE[operator.name]
        while stack and stack[-1][0] >= precedence:
            _, left, closed = stack.pop()
            value = _binary(left, closed, value)
        if operator is None:
            return value
        stack.append((PRECEDENCE[operator.name], value, operator))
        value = _operand(reader)


def _operator(reader: TokenStream, before_in: bool) -> _Operator | None:
    """Consume a binary operator, if there is one."""
    kind = reader.kinds[reader.index]
    if kind == "IN" and before_in:
        return None
    if kind in _OPERATORS:
        reader.index += 1
        return _OPERATORS[kind]
    following = reader.kinds[reader.index + 1] if kind != "end" else kind
    if kind == "NOT" and following in _NEGATED:
        reader.index += 2
        return _OPERATORS[_NEGATED[following]]
    # ANY is also a traversal direction; it is a quantifier only before a comparison.
    if kind in _QUANTIFIERS and (following in _COMPARISONS or following == "NOT"):
        reader.index += 1
        return _Operator(_comparison(reader), kind)
    if kind == "name":
        count = read_at_least(reader)
        if count is not None:
            return _Operator(_comparison(reader), "AT LEAST", count)
    return None


def _comparison(reader: TokenStream) -> str:
    kind = reader.kinds[reader.index]
    if kind == "NOT" and reader.kinds[reader.index + 1] in _NEGATED:
        reader.index += 2
        return _NEGATED[reader.kinds[reader.index - 1]]
    if kind not in _COMPARISONS:
        raise reader.unexpected("a comparison such as == or IN")
    reader.index += 1
    return kind


def _binary(left: Expression, operator: _Operator, right: Expression) -> Expression:
    name, quantifier, at_least = operator
    if quantifier:
        return Quantified(quantifier=quantifier, count=at_least, operator=name, left=left, right=right, at=left.at)
    return Binary(operator=name, left=left, right=right, at=left.at)
