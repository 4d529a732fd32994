"""Translates simple SQL conditions, index expressions and literals to AQL.

A comparison with NULL is unknown in SQL. A check accepts that and a partial index does not, so `price > 0` becomes
`NEW.price == null || NEW.price > 0` in a check, and `price != null && price > 0` in an index.

Only what means the same in both languages is translated. The order of text depends on a collation, and arithmetic on
decimals is exact only in SQL.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from decimal import Decimal
from typing import Any, Final, NamedTuple

__all__ = ["Operand", "Translator", "UntranslatableError", "split_list", "tokenize"]

_TOKEN: Final = re.compile(
    r"""--[^\n]*|/\*.*?\*/|('(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|ARRAY\[|\[[^\]]*\]"""
    r"""|[0-9]+(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?(?!\w)|[\w$]+|::|<>|[<>!=]=|\|\||\S)""",
    re.DOTALL,
)
_NUMBER: Final = re.compile(r"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?")
_COMPARISONS: Final = {"=": "==", "==": "==", "<>": "!=", "!=": "!=", "<": "<", "<=": "<=", ">": ">", ">=": ">="}
_ORDERED: Final = frozenset(("number", "date", "timestamp", "timestamptz"))
_INTEGER_TYPES: Final = ("SMALLINT", "INTEGER", "BIGINT")
_FUNCTIONS: Final = {
    "LOWER": ("LOWER", "text"),
    "UPPER": ("UPPER", "text"),
    "LENGTH": ("CHAR_LENGTH", "number"),
    "CHAR_LENGTH": ("CHAR_LENGTH", "number"),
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


def tokenize(sql: str) -> list[str]:
    """Split SQL into tokens, without comments."""
    return [token for token in _TOKEN.findall(sql) if token]


def split_list(tokens: Sequence[str], start: int) -> tuple[list[list[str]], int]:
    """Split the list in the parentheses that open at `start`. Also returns the position after them."""
    items: list[list[str]] = [[]]
    depth, at = 0, start + 1
    while depth or tokens[at] != ")":
        depth += (tokens[at] == "(") - (tokens[at] == ")")
        if tokens[at] == "," and not depth:
            items.append([])
        else:
            items[-1].append(tokens[at])
        at += 1
    return items, at + 1


class Translator:
    """A recursive descent parser for one expression over some columns. Its methods raise UntranslatableError."""

    def __init__(self, sql: str, columns: Mapping[str, Operand]) -> None:
        self._tokens, self._columns = tokenize(sql)[::-1], columns

    def check(self) -> str:
        """Translate a check constraint."""
        return _condition(self._whole()).is_not_false

    def predicate(self) -> str:
        """Translate the condition of a partial index."""
        return _condition(self._whole()).is_true

    def operand(self) -> Operand:
        """Translate an indexed expression."""
        return _operand(self._whole())

    def literal(self) -> Any:
        """Evaluate a constant."""
        operand = self.operand()
        _require(operand.is_literal)
        return json.loads(operand.aql)

    def _whole(self) -> Operand | _Condition:
        found = self._disjunction()
        _require(not self._tokens)
        return found

    def _disjunction(self) -> Operand | _Condition:
        return self._chain("OR", "||", lambda: self._chain("AND", "&&", self._comparison))

    def _chain(self, word: str, operator: str, parse: Callable[[], Operand | _Condition]) -> Operand | _Condition:
        parts = [parse()]
        while self._accept(word):
            parts.append(parse())
        return parts[0] if len(parts) == 1 else _join(operator, [_condition(part) for part in parts])

    def _comparison(self) -> Operand | _Condition:
        if self._accept("NOT"):
            return _condition(self._comparison()).negated()
        left = self._primary()
        if self._accept("IS"):
            test = f"{_operand(left).aql} {'!=' if self._accept('NOT') else '=='} null"
            _require(self._accept("NULL") and left in self._columns.values())
            return _Condition(test, test)
        if operator := _COMPARISONS.get(self._accept(*_COMPARISONS)):
            if self._accept("ANY" if operator == "==" else "ALL"):
                _require(operator in ("==", "!="))
                return _compare(left, "IN" if operator == "==" else "NOT IN", self._primary())
            return _compare(left, operator, self._primary())
        if self._accept("NOT"):
            return self._membership(left).negated()
        return self._membership(left) if self._peek() in ("IN", "BETWEEN") else left

    def _membership(self, left: Operand | _Condition) -> _Condition:
        if self._accept("BETWEEN"):
            lower = _compare(left, ">=", self._primary())
            _require(self._accept("AND"))
            return _join("&&", [lower, _compare(left, "<=", self._primary())])
        _require(self._accept("IN") and self._accept("("))
        return _compare(left, "IN", self._list(")"))

    def _list(self, end: str) -> Operand:
        items = [_operand(self._primary())]
        while self._accept(","):
            items.append(_operand(self._primary()))
        _require(self._accept(end) and all(item.is_literal and item.kind == items[0].kind for item in items))
        return Operand(f"[{', '.join(item.aql for item in items)}]", f"{items[0].kind}[]", is_literal=True)

    def _primary(self) -> Operand | _Condition:
        found = self._atom()
        while self._accept("::"):
            found = self._cast(_operand(found))
        return found

    def _atom(self) -> Operand | _Condition:
        token = self._next()
        if token == "(":
            inner = self._disjunction()
            _require(self._accept(")"))
            return inner
        if token == "ARRAY[":
            return self._list("]")
        if token == "-" or token[0].isdigit():
            return _number(token + self._next() if token == "-" else token)
        if token[0] == "'":
            return Operand(json.dumps(_unquote(token), ensure_ascii=False), "text", is_literal=True)
        if token.upper() in ("TRUE", "FALSE"):
            return Operand(token.lower(), "boolean", is_literal=True)
        if self._peek() == "(":
            argument = _operand(self._atom())
            _require(token.upper() in _FUNCTIONS and argument.kind == "text")
            function, kind = _FUNCTIONS[token.upper()]
            return Operand(f"{function}({argument.aql})", kind, argument.nullable)
        name = _unquote(token)
        matches = [name] if name in self._columns else [one for one in self._columns if one.lower() == name.lower()]
        _require(len(matches) == 1)
        return self._columns[matches[0]]

    def _cast(self, operand: Operand) -> Operand:
        """Accept the casts that PostgreSQL adds to an expression, if they change no value."""
        name = self._next().upper()
        while self._accept("."):
            name = self._next().upper()
        self._accept("VARYING", "PRECISION")
        is_array = bool(self._accept("[]"))
        if name in ("TEXT", "CHARACTER"):
            _require(operand.kind == ("text[]" if is_array else "text"))
            return operand
        _require(not is_array)
        if name in (*_INTEGER_TYPES, "NUMERIC", "DOUBLE"):
            number = _number(operand.aql.strip('"')) if operand.is_literal else operand
            is_exact = name not in _INTEGER_TYPES or (number.is_literal and "." not in number.aql)
            _require(number.kind == "number" and is_exact)
            return number
        # Such as a label of an enum. It can only be compared with a column that is stored as the same text.
        _require(operand.is_literal and operand.kind == "text" and name != "CITEXT")
        if name == "BPCHAR":  # its padding does not count, and is not copied
            return operand._replace(aql=f'{operand.aql[:-1].rstrip(" ")}"')
        return operand

    def _peek(self) -> str:
        return self._tokens[-1].upper() if self._tokens else ""

    def _next(self) -> str:
        _require(self._tokens)
        return self._tokens.pop()

    def _accept(self, *words: str) -> str:
        return self._next() if self._peek() in words else ""


def _require(condition: object) -> None:
    if not condition:
        raise UntranslatableError


def _unquote(token: str) -> str:
    return token[1:-1].replace(token[-1] * 2, token[-1]) if token[0] in "'\"`[" else token


def _number(text: str) -> Operand:
    _require(_NUMBER.fullmatch(text) and abs(Decimal(text)) < 2**63)
    _require("." not in text or Decimal(repr(float(text))) == Decimal(text))
    return Operand(text, "number", is_literal=True)


def _operand(found: Operand | _Condition) -> Operand:
    if isinstance(found, _Condition):
        raise UntranslatableError
    return found


def _condition(found: Operand | _Condition) -> _Condition:
    if isinstance(found, _Condition):
        return found
    _require(found.kind == "boolean")
    return _Condition(f"{found.aql} == true", f"{found.aql} != false")


def _compare(first: Operand | _Condition, operator: str, second: Operand | _Condition) -> _Condition:
    left, right = _operand(first), _operand(second)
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
