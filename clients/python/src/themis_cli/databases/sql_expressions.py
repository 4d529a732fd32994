"""Translates simple SQL conditions, index expressions and literals to AQL.

A comparison with NULL is unknown in SQL. A check accepts that and a partial index does not, so `price > 0` becomes
`NEW.price == null || NEW.price > 0` in a check, and `price != null && price > 0` in an index.

Only what means the same in both languages is translated. The order of text depends on a collation, and arithmetic on
decimals is exact only in SQL.
"""

from __future__ import annotations

import json
import re
from collections.abc import Container, Mapping, Sequence
from decimal import Decimal
from itertools import pairwise
from typing import Any, Final, Literal, NamedTuple, TypeAlias

import sqlglot
from sqlglot import TokenType, exp
from sqlglot.errors import SqlglotError

__all__ = ["Dialect", "Operand", "Translator", "UntranslatableError"]

Dialect: TypeAlias = Literal["postgres", "sqlite"]

_Type: Final = exp.DataType.Type
_NUMBER: Final = re.compile(r"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?")
_COMPARISONS: Final[dict[type[exp.Expr], str]] = {
    exp.EQ: "==",
    exp.NEQ: "!=",
    exp.LT: "<",
    exp.LTE: "<=",
    exp.GT: ">",
    exp.GTE: ">=",
}
_ORDERED: Final = frozenset(("number", "date", "timestamp", "timestamptz"))
_INTEGER_TYPES: Final = (_Type.SMALLINT, _Type.INT, _Type.BIGINT)
_FUNCTIONS: Final[dict[type[exp.Expr], tuple[str, str]]] = {
    exp.Lower: ("LOWER", "text"),
    exp.Upper: ("UPPER", "text"),
    exp.Length: ("CHAR_LENGTH", "number"),
}


class UntranslatableError(Exception):
    """An SQL expression has no exact equivalent."""


class Operand(NamedTuple):
    """A value in AQL.

    Attributes:
        kind: Operands of one kind compare as they do in SQL. Empty if it can only be tested for null.
        nullable: The attributes that make it NULL in SQL if they are null.
    """

    aql: str
    kind: str
    nullable: tuple[str, ...] = ()
    is_literal: bool = False


class _Condition(NamedTuple):
    is_true: str
    is_not_false: str

    def negated(self) -> _Condition:
        return _Condition(f"!({self.is_not_false})", f"!({self.is_true})")


class Translator:
    """Translates one expression over some columns. Its methods, and its creation, raise UntranslatableError."""

    def __init__(self, sql: str, dialect: Dialect, columns: Mapping[str, Operand]) -> None:
        self._dialect, self._columns = dialect, columns
        try:
            self._tree = _parse(sql, dialect, columns)
        except (SqlglotError, RecursionError):
            raise UntranslatableError from None

    def check(self) -> str:
        """Translate a check constraint."""
        return self._condition(self._tree).is_not_false

    def predicate(self) -> str:
        """Translate the condition of a partial index."""
        return self._condition(self._tree).is_true

    def operand(self) -> Operand:
        """Translate an indexed expression."""
        return self._operand(self._tree)

    def literal(self) -> Any:
        """Evaluate a constant."""
        operand = self.operand()
        _require(operand.is_literal)
        return json.loads(operand.aql)

    def _condition(self, node: exp.Expr) -> _Condition:
        match node := node.unnest():
            case exp.And() | exp.Or():
                return _join("&&" if isinstance(node, exp.And) else "||", [*map(self._condition, node.flatten(False))])
            case exp.Not(this=exp.Is() as test):
                return self._null_test(test, is_negated=True)
            case exp.Not():
                return self._condition(node.this).negated()
            case exp.Is():
                return self._null_test(node, is_negated=False)
            case exp.Between() if not node.args.get("symmetric"):
                value, low, high = (self._operand(node.args[name]) for name in ("this", "low", "high"))
                return _join("&&", [_compare(value, ">=", low), _compare(value, "<=", high)])
            case exp.In():
                return _compare(self._operand(node.this), "IN", self._list(node.expressions))
            case exp.EQ(expression=exp.Any() as among):
                return _compare(self._operand(node.this), "IN", self._operand(among.this))
            case exp.NEQ(expression=exp.All() as among):
                return _compare(self._operand(node.this), "NOT IN", self._operand(among.this))
            case exp.NEQ(expression=exp.Anonymous(expressions=[among]) as call) if call.name.upper() == "ALL":
                return _compare(self._operand(node.this), "NOT IN", self._operand(among))
            case _ if type(node) in _COMPARISONS:
                return _compare(self._operand(node.this), _COMPARISONS[type(node)], self._operand(node.expression))
            case _:
                flag = self._operand(node)
                _require(flag.kind == "boolean")
                return _Condition(f"{flag.aql} == true", f"{flag.aql} != false")

    def _null_test(self, node: exp.Is, *, is_negated: bool) -> _Condition:
        column = self._operand(node.this)
        _require(isinstance(node.expression, exp.Null) and column in self._columns.values())
        test = f"{column.aql} {'==' if is_negated == bool(node.args.get('negate')) else '!='} null"
        return _Condition(test, test)

    def _operand(self, node: exp.Expr) -> Operand:
        match node := node.unnest():
            case exp.Literal(is_string=True):
                return Operand(json.dumps(node.name, ensure_ascii=False), "text", is_literal=True)
            case exp.Literal():
                return _number(node.name)
            case exp.Neg(this=exp.Literal(is_string=False) as number):
                return _number(f"-{number.name}")
            case exp.Boolean():
                return Operand(json.dumps(node.this), "boolean", is_literal=True)
            case exp.Array():
                return self._list(node.expressions)
            case exp.Cast() if self._dialect == "postgres":
                return _cast(self._operand(node.this), node.to)
            case exp.Column(table=""):
                name, known = node.name, self._columns
                matches = [name] if name in known else [one for one in known if one.lower() == name.lower()]
                _require(len(matches) == 1)
                return known[matches[0]]
            case _:
                _require(type(node) in _FUNCTIONS and len(list(node.iter_expressions())) == 1)
                (function, kind), argument = _FUNCTIONS[type(node)], self._operand(node.this)
                _require(argument.kind == "text")
                return Operand(f"{function}({argument.aql})", kind, argument.nullable)

    def _list(self, nodes: Sequence[exp.Expr]) -> Operand:
        items = [self._operand(node) for node in nodes]
        _require(items and all(item.is_literal and item.kind == items[0].kind for item in items))
        return Operand(f"[{', '.join(item.aql for item in items)}]", f"{items[0].kind}[]", is_literal=True)


def _parse(sql: str, dialect: Dialect, columns: Container[str]) -> exp.Expr:
    grammar, text = sqlglot.Dialect.get_or_raise(dialect), f"({sql}\n)"
    tokens = grammar.tokenize(text)
    for before, token in pairwise(tokens):  # sqlglot reserves more words than the databases do, such as release
        is_word = text[token.start].isalpha() and text[token.start : token.end + 1] in columns
        if is_word and before.token_type not in (TokenType.DCOLON, TokenType.DOT):
            token.token_type = TokenType.VAR
    tree, *others = grammar.parser().parse(tokens, text)
    if tree is None or others:
        raise UntranslatableError
    return tree


def _cast(operand: Operand, type_: exp.DataType) -> Operand:
    """Accept the casts that PostgreSQL adds to an expression, if they change no value."""
    is_array = type_.this == _Type.ARRAY and bool(type_.expressions)
    element = type_.expressions[0] if is_array else type_
    _require(not element.expressions)  # a length or a precision may cut the value
    if element.this in (_Type.TEXT, _Type.VARCHAR):
        _require(operand.kind == ("text[]" if is_array else "text"))
        return operand
    _require(not is_array)
    if type_.this in (*_INTEGER_TYPES, _Type.DECIMAL, _Type.DOUBLE):
        number = _number(operand.aql.strip('"')) if operand.is_literal else operand
        is_exact = type_.this not in _INTEGER_TYPES or (number.is_literal and "." not in number.aql)
        _require(number.kind == "number" and is_exact)
        return number
    # Such as a label of an enum. It can only be compared with a column that is stored as the same text.
    name = type_.sql().rpartition(".")[2].upper()
    _require(operand.is_literal and operand.kind == "text" and name != "CITEXT")
    if name == "BPCHAR":  # its padding does not count, and is not copied
        return operand._replace(aql=f'{operand.aql[:-1].rstrip(" ")}"')
    return operand


def _require(condition: object) -> None:
    if not condition:
        raise UntranslatableError


def _number(text: str) -> Operand:
    _require(_NUMBER.fullmatch(text) and abs(Decimal(text)) < 2**63)
    _require("." not in text or Decimal(repr(float(text))) == Decimal(text))
    return Operand(text, "number", is_literal=True)


def _compare(left: Operand, operator: str, right: Operand) -> _Condition:
    if left.kind == "boolean" and right.aql in ("0", "1", "[0, 1]", "[1, 0]"):  # as SQLite writes them
        words = right.aql.replace("0", "false").replace("1", "true")
        right = Operand(words, right.kind.replace("number", "boolean"))
    _require(left.kind and right.kind == left.kind + ("[]" if operator.endswith("IN") else ""))
    _require(operator[0] not in "<>" or left.kind in _ORDERED)
    test, nullable = f"{left.aql} {operator} {right.aql}", dict.fromkeys([*left.nullable, *right.nullable])
    if left.kind == "timestamptz" and operator[0] in "<>":  # Z would put a whole millisecond after its finer times
        test = f'TRIM({left.aql}, "Z") {operator} TRIM({right.aql}, "Z")'
    return _Condition(
        " && ".join([*(f"{name} != null" for name in nullable), test]),
        " || ".join([*(f"{name} == null" for name in nullable), test]),
    )


def _join(operator: str, parts: Sequence[_Condition]) -> _Condition:
    def join(texts: Sequence[str]) -> str:
        return f" {operator} ".join(f"({text})" if operator == "&&" and "||" in text else text for text in texts)

    return _Condition(join([part.is_true for part in parts]), join([part.is_not_false for part in parts]))
