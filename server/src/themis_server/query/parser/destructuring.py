"""Parses destructuring patterns such as `[a, {b}]` in place of a variable.

A pattern becomes a hidden variable for the whole value, followed by one LET per part; a nested pattern gets its own
hidden variable. The query printer turns them back into patterns.
"""

from __future__ import annotations

from typing import Final

from themis_server.query.parser.names import HIDDEN, NAMES, variable
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import Attribute, Expression, Index, Let, Literal, Name

PATTERNS: Final = ("[", "{")
"""The tokens that start a pattern."""


def target(reader: TokenStream) -> tuple[str, list[Let]]:
    """Parse a variable or a pattern; return the variable and the LETs that destructure it."""
    if reader.kind not in PATTERNS:
        return variable(reader), []
    reader.enter_nested()
    reader.hidden += 1
    source = Name(name=f"{HIDDEN}{reader.hidden}", at=reader.at)
    parts: list[Let] = []
    if reader.accept("["):
        _members(reader, source, parts)
    else:
        reader.index += 1
        _attributes(reader, source, parts)
    reader.nesting -= 1
    return source.name, parts


def _members(reader: TokenStream, source: Name, parts: list[Let]) -> None:
    position = 0
    while reader.kind != "]":
        if reader.kind != ",":
            at = reader.at
            _part(reader, Index(of=source, key=Literal(value=position, at=at), at=at), parts)
        position += 1
        if not reader.accept(","):
            break
    reader.expect("]", '"," or "]" after a variable')


def _attributes(reader: TokenStream, source: Name, parts: list[Let]) -> None:
    while reader.kind != "}":
        kind, at = reader.kind, reader.at
        if kind not in NAMES and kind != "text":
            raise reader.unexpected_as_name("an attribute name")
        value = Attribute(of=source, name=str(reader.values[reader.index]), at=at)
        if kind == "text" or reader.kinds[reader.index + 1] == ":":
            reader.index += 1
            reader.expect(":", '":" and a variable for this attribute')
        _part(reader, value, parts)
        if not reader.accept(","):
            break
    reader.expect("}", '"," or "}" after a variable')


def _part(reader: TokenStream, value: Expression, parts: list[Let]) -> None:
    at = reader.at
    name, inner = target(reader)
    parts.append(Let(variable=name, value=value, at=at))
    parts.extend(inner)
