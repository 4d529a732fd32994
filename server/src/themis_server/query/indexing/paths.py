"""The attribute paths that the definition of an index names."""

from __future__ import annotations

from collections.abc import Iterator

from themis_server.indexes.paths import AttributePath, parse_path
from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.indexing.expressions import parse_expression, paths_in
from themis_server.query.tree import Attribute, Name, Node


def named_paths(index: Index, *, is_search: bool) -> Iterator[AttributePath]:
    """Yield those of its fields, expressions, predicate and stored attributes."""
    if is_search:
        yield from map(parse_path, index.fields)
        return
    fields = list(map(parse_field, index.fields))
    yield from [(*one.names, *[None] * one.each, *one.inside) for one in fields if not one.expression]
    yield from [(name,) for name in index.stored]
    for text in filter(None, [index.where, *[one.expression for one in fields]]):
        yield from map(_names, paths_in(parse_expression(text)))


def _names(node: Node) -> AttributePath:
    if isinstance(node, Attribute):
        return (*_names(node.of), node.name)
    assert isinstance(node, Name)
    return (node.name,)
