"""The attribute paths that the definition of an index names."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from themis_server.indexes.paths import AttributePath, parse_path
from themis_server.indexes.secondary.entries import Index, parse_field
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.mentions import Mentions
from themis_server.schema.outline import Path


def named_paths(index: Index, *, is_search: bool) -> Iterator[AttributePath]:
    """Yield those of its fields, expressions, predicate and stored attributes."""
    if is_search:
        yield from map(parse_path, index.fields)
        return
    fields = list(map(parse_field, index.fields))
    yield from [(*one.names, *[None] * one.each, *one.inside) for one in fields if not one.expression]
    yield from [(name,) for name in index.stored]
    for text in filter(None, [index.where, *[one.expression for one in fields]]):
        yield from Mentions(parse_expression(text)).paths


def equated_constants(index: Index) -> list[tuple[Path, Any]]:
    """Return the constants that its predicate compares attributes with for equality."""
    return Mentions(parse_expression(index.where)).constants if index.where else []
