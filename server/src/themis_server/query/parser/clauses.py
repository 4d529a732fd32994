"""Parses clauses that several operations share."""

from __future__ import annotations

from themis_server.query.parser.names import variable
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import Assign, Binary, Expression


def limits(reader: TokenStream) -> tuple[Expression | None, Expression]:
    """Parse the `offset, count` or the `count` of a LIMIT."""
    first = reader.expression(reader)
    return (first, reader.expression(reader)) if reader.accept(",") else (None, first)


def at_least(reader: TokenStream) -> Expression | None:
    """Parse an optional `AT LEAST (count)`."""
    following = reader.index + 1
    if not reader.at_keyword("AT") or str(reader.values[following]).upper() != "LEAST":
        return None
    reader.index += 2
    reader.expect("(", "a count in parentheses, as in AT LEAST (2)")
    count = reader.expression(reader)
    reader.expect(")")
    return count


def span(value: Expression) -> tuple[Expression, Expression]:
    """Split `low..high` into its bounds; any other expression is both bounds."""
    return (value.left, value.right) if isinstance(value, Binary) and value.operator == ".." else (value, value)


def assignments(reader: TokenStream) -> tuple[Assign, ...]:
    """Parse `name = value, name = value`."""
    found: list[Assign] = []
    while True:
        at = reader.at
        name = variable(reader)
        reader.expect("=", '"=" and a value, as in city = doc.city')
        found.append(Assign(variable=name, value=reader.expression(reader), at=at))
        if not reader.accept(","):
            return tuple(found)


def options(reader: TokenStream) -> Expression | None:
    """Parse an optional `OPTIONS {...}`."""
    if not reader.accept_keyword("OPTIONS"):
        return None
    if reader.kind not in ("{", "bind"):
        raise reader.unexpected("an options object, as in {name: value}")
    return reader.expression(reader)
