"""Parses postfix accessors: `.name`, `[key]`, `[* ...]` and `[? ...]`."""

from __future__ import annotations

from typing import Any, Final

from msgspec.structs import replace

from themis_server.query.parser.clauses import at_least, limits, span
from themis_server.query.parser.names import NAMES
from themis_server.query.parser.token_stream import TokenStream
from themis_server.query.tree import Attribute, Bind, Element, Expansion, Expression, Index, Match

_QUANTIFIERS: Final = ("ANY", "ALL", "NONE")


def accessors(reader: TokenStream, value: Expression) -> Expression:
    """Parse all accessors after a value.

    Accessors after an expansion apply to each of its elements, so they are parsed with an `Element` in place of the
    value. `outer` holds the expansions that are still open.
    """
    outer: list[Expansion] = []
    while True:
        kind = reader.kinds[reader.index]
        if kind == ".":
            value = _attribute(reader, value)
        elif kind != "[":
            return _close_expansions(outer, value) if outer else value
        elif reader.kinds[reader.index + 1] == "*":
            outer, expansion = _expansion(reader, outer, value)
            outer.append(expansion)
            value = Element(at=reader.at)
        elif reader.kinds[reader.index + 1] == "?":
            value, outer = _match(reader, _close_expansions(outer, value)), []
        else:
            reader.index += 1
            value = Index(of=value, key=reader.expression(reader), at=value.at)
            reader.expect("]")


def _close_expansions(outer: list[Expansion], value: Expression) -> Expression:
    """Close open expansions around `value`, innermost first."""
    for expansion in reversed(outer):
        value = expansion if isinstance(value, Element) else replace(expansion, each=value)
    return value


def _attribute(reader: TokenStream, of: Expression) -> Expression:
    following = reader.index + 1
    kind, name = reader.kinds[following], str(reader.values[following])
    reader.index = following
    if kind in NAMES:
        reader.index += 1
        return Attribute(of=of, name=name, at=of.at)
    if kind == "bind":
        return Index(of=of, key=Bind(name=name, at=reader.advance()), is_path=True, at=of.at)
    raise reader.unexpected_as_name("an attribute name")


def _expansion(reader: TokenStream, outer: list[Expansion], value: Expression) -> tuple[list[Expansion], Expansion]:
    """Parse `[* ...]`; also return the enclosing expansions that stay open.

    With several stars it applies to the whole value, not to each element of a preceding expansion.
    """
    reader.index += 1
    levels = 0
    while reader.accept("*"):
        levels += 1
    if levels > 1:
        value, outer = _close_expansions(outer, value), []
    reader.current_scopes += 1
    where = reader.expression(reader) if reader.accept("FILTER") else None
    offset, count = limits(reader) if reader.accept("LIMIT") else (None, None)
    returns = reader.expression(reader) if reader.accept("RETURN") else None
    reader.current_scopes -= 1
    reader.expect("]", 'FILTER, LIMIT, RETURN (in this order) or "]"')
    expansion = Expansion(
        of=value, levels=levels, where=where, offset=offset, count=count, returns=returns, at=value.at
    )
    return outer, expansion


def _match(reader: TokenStream, of: Expression) -> Expression:
    """Parse `[? ...]`."""
    reader.index += 2
    quantifier: Any = "ANY"
    high = None
    low = at_least(reader)
    if low is not None:
        quantifier = "AT LEAST"
    elif reader.kind in _QUANTIFIERS:
        quantifier = reader.kind
        reader.index += 1
    elif reader.kind not in ("FILTER", "]"):
        quantifier, (low, high) = "RANGE", span(reader.expression(reader))
    reader.current_scopes += 1
    where = reader.expression(reader) if reader.accept("FILTER") else None
    reader.current_scopes -= 1
    reader.expect("]", 'FILTER or "]"')
    return Match(of=of, quantifier=quantifier, low=low, high=high, where=where, at=of.at)
