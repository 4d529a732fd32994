"""Parses operands: literals, names, calls, arrays, objects and parenthesized expressions."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final

from themis_server.query.parser.keywords import OPERATIONS
from themis_server.query.parser.names import NAMES, check_variable
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import (
    Array,
    Bind,
    BindCollection,
    Call,
    Current,
    Expression,
    Literal,
    Member,
    Name,
    Object,
    Spread,
)

CURRENTS: Final = frozenset(("CURRENT", "$CURRENT"))
"""Both spellings mean CURRENT where it is defined; elsewhere they are ordinary names."""


def _literal(reader: TokenStream) -> Expression:
    return Literal(value=reader.values[reader.index], at=reader.advance())


def _null(reader: TokenStream) -> Expression:
    return Literal(value=None, at=reader.advance())


def _true(reader: TokenStream) -> Expression:
    return Literal(value=True, at=reader.advance())


def _false(reader: TokenStream) -> Expression:
    return Literal(value=False, at=reader.advance())


def _name(reader: TokenStream) -> Expression:
    name: Any = reader.values[reader.index]
    at = reader.advance()
    following = reader.kinds[reader.index]
    if following == "(" or following == "::":
        return _call(reader, name, at)
    if reader.current_scopes and name in CURRENTS:
        return Current(at=at)
    return Name(name=name, at=at)


def _quoted(reader: TokenStream) -> Expression:
    name = str(reader.values[reader.index])
    check_variable(name, reader.at)
    return Name(name=name, at=reader.advance())


def _bind(reader: TokenStream) -> Expression:
    return Bind(name=str(reader.values[reader.index]), at=reader.advance())


def _bind_collection(reader: TokenStream) -> Expression:
    return BindCollection(name=str(reader.values[reader.index]), at=reader.advance())


def _like(reader: TokenStream) -> Expression:
    """LIKE is an operator and a function."""
    if reader.kinds[reader.index + 1] != "(":
        raise reader.unexpected("a value")
    return _call(reader, "LIKE", reader.advance())


def _call(reader: TokenStream, name: str, at: int) -> Expression:
    """Parse what follows the first word of a function's name."""
    while reader.accept("::"):
        if reader.kind != "name":
            raise reader.unexpected("a function name")
        name = f"{name}::{reader.values[reader.index]}"
        reader.index += 1
    reader.expect("(")
    arguments: list[Expression] = []
    if not reader.accept(")"):
        while True:
            # A subquery needs no parentheses of its own here.
            arguments.append(reader.subquery(reader) if reader.kind in OPERATIONS else reader.expression(reader))
            if not reader.accept(","):
                break
        reader.expect(")", '"," or ")" after an argument')
    return Call(name=name.upper(), arguments=tuple(arguments), at=at)


def _array(reader: TokenStream) -> Expression:
    at = reader.advance()
    items: list[Expression] = []
    while reader.kind != "]":
        items.append(_spread(reader) if reader.kind == "..." else reader.expression(reader))
        if not reader.accept(","):
            break
    reader.expect("]", '"," or "]" after an array element')
    return Array(items=tuple(items), at=at)


def _spread(reader: TokenStream) -> Spread:
    at = reader.advance()
    return Spread(value=reader.expression(reader), at=at)


def _object(reader: TokenStream) -> Expression:
    at = reader.advance()
    members: list[Member | Spread] = []
    while reader.kind != "}":
        members.append(_spread(reader) if reader.kind == "..." else _member(reader))
        if not reader.accept(","):
            break
    reader.expect("}", '"," or "}" after an attribute')
    return Object(members=tuple(members), at=at)


def _member(reader: TokenStream) -> Member:
    kind, at = reader.kind, reader.at
    key: Expression
    if kind == "[":
        reader.index += 1
        key = reader.expression(reader)
        reader.expect("]")
    elif kind in NAMES or kind == "text":
        key = _literal(reader)
        if kind != "text" and reader.kind in (",", "}"):
            reader.index -= 1
            return Member(key=key, value=OPERANDS[kind](reader), at=at)
    elif kind == "bind":
        key = _bind(reader)
    else:
        raise reader.unexpected_as_name("an attribute name")
    reader.expect(":", '":" and the value of the attribute')
    return Member(key=key, value=reader.expression(reader), at=at)


def _parenthesis(reader: TokenStream) -> Expression:
    reader.index += 1
    value = reader.subquery(reader) if reader.kind in OPERATIONS else reader.expression(reader)
    reader.expect(")")
    return value


LITERALS: Final[dict[str, Callable[[TokenStream], Expression]]] = {
    "number": _literal,
    "text": _literal,
    "NULL": _null,
    "TRUE": _true,
    "FALSE": _false,
}
"""Parsers of scalar literals, which take no accessors, by token kind."""

OPERANDS: Final[dict[str, Callable[[TokenStream], Expression]]] = {
    "name": _name,
    "quoted": _quoted,
    "bind": _bind,
    "collection": _bind_collection,
    "LIKE": _like,
    "[": _array,
    "{": _object,
    "(": _parenthesis,
}
"""Parsers of all other operands, by the kind of their first token."""
