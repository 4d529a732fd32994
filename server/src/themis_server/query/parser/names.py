"""Parses variable and collection names."""

from __future__ import annotations

from typing import Final

from themis_server.query.errors import Number, QueryError
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import BindCollection, Name

NAMES: Final = frozenset(("name", "quoted"))
"""The kinds of tokens that are names."""

HIDDEN: Final = "#"
"""The prefix of variables that the parser generates."""


def variable(reader: TokenStream) -> str:
    """Parse the name in a variable declaration."""
    if reader.kind not in NAMES:
        raise reader.unexpected_as_name("a variable name")
    at, name = reader.at, str(reader.values[reader.index])
    check_variable(name, at)
    reader.index += 1
    return name


def check_variable(name: str, at: int) -> None:
    """Raise `QueryError` if a (quoted) variable name is empty or starts with the prefix of hidden variables."""
    if not name or name[0] == HIDDEN:
        detail = "a variable name must not be empty" if not name else f"a variable name must not start with {HIDDEN}"
        raise QueryError(Number.VARIABLE_NAME_INVALID, detail, at)


def collection(reader: TokenStream) -> Name | BindCollection:
    """Parse a collection name or a collection bind parameter."""
    kind = reader.kind
    if kind in NAMES:
        name = str(reader.values[reader.index])
        return Name(name=name, at=reader.advance())
    if kind == "collection":
        name = str(reader.values[reader.index])
        return BindCollection(name=name, at=reader.advance())
    if kind == "bind":
        name = str(reader.values[reader.index])
        detail = f"@{name} is a value parameter: bind a collection as @@{name}"
        raise QueryError(Number.BIND_PARAMETER_TYPE, detail, reader.at)
    raise reader.unexpected_as_name("a collection name")
