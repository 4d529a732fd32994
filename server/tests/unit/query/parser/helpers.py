"""Helpers for parser tests: syntax trees without offsets, and parse errors."""

from __future__ import annotations

from typing import Any

import pytest
from msgspec.structs import replace

from themis_server.query.errors import QueryError
from themis_server.query.parser import parse
from themis_server.query.tree import Node, Operation, Query, Return
from themis_server.query.walk import map_children


def without_offsets(node: Node) -> Any:
    """Return a tree with all places 0."""
    return replace(map_children(node, without_offsets), at=0)


def operations(text: str) -> tuple[Operation, ...]:
    """Read a query, of which only the operations matter."""
    found: tuple[Operation, ...] = without_offsets(parse(text)).operations
    return found


def value(text: str) -> Any:
    """Read an expression."""
    (found,) = operations(f"RETURN {text}")
    assert isinstance(found, Return)
    return found.value


def parse_error(text: str) -> QueryError:
    """Return the error with which a text is refused; its place lies within the text."""
    with pytest.raises(QueryError) as caught:
        parse(text)
    assert caught.value.at is not None
    assert 0 <= caught.value.at <= len(text)
    return caught.value


def try_parse(text: str) -> Query | None:
    """Read a text; None if it was refused, with a place that lies within it."""
    try:
        return parse(text)
    except QueryError as error:
        at = error.at
    assert at is not None
    assert 0 <= at <= len(text)
    return None
