"""Maps expressions to the index fields that they read."""

from __future__ import annotations

from typing import Final

from themis_server.indexes.secondary.entries import Field, Index, InvalidField, expression_field, parse_field
from themis_server.query import tree
from themis_server.query.indexing.expressions import OPERATIONS_MAX, field_text, parse_expression
from themis_server.query.indexing.extractor import field_value
from themis_server.query.indexing.legacy import readable
from themis_server.query.optimizer.predicates import NEGATED
from themis_server.query.planner.steps import (
    Scan,
    Variable,
)
from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Element,
    Expansion,
    Literal,
    Name,
    Node,
    Ternary,
    Unary,
)
from themis_server.query.walk import map_children, nodes
from themis_server.storage.references import EDGE_ENDPOINTS

_INDEXABLE: Final = (Literal, Attribute, tree.Index, Array, Call, Unary, Binary, Ternary)


def usable_indexes(scan: Scan) -> list[Index]:
    """Return the indexes that are ordered by value, and have all the documents that a scan needs."""
    implied = [one.definition for one in scan.partial_indexes if one.excluded is None]
    indexes = readable(scan.collection.indexes)
    return [index for index in indexes if not index.is_geo and (not index.where or index in implied)]


def field_of(node: Node, document: Variable) -> Field | None:
    """Return the index field that an expression reads. Edge endpoints are indexed in normalized form."""
    if isinstance(node, Call) and node.name == "REFERENCE":
        names = attribute_path(node.arguments[0], document)
        return Field(names) if names is not None and names[0] in EDGE_ENDPOINTS and len(names) == 1 else None
    if (names := attribute_path(node, document)) is not None:
        return None if names[0] in EDGE_ENDPOINTS and len(names) == 1 else Field(names)
    text = expression_text(node, document)
    return None if text is None else parse_field(expression_field(text))


def expression_text(node: Node, document: Variable) -> str | None:
    """Return an expression on a document as an index would list it; None if no index can have it."""
    try:
        text = field_text(_unbound(node, document, OPERATIONS_MAX))
        parse_expression(text)
    except InvalidField:
        return None
    return text


def _unbound(node: Node, document: Variable, depth: int) -> Node:
    if isinstance(node, Attribute) and node.of == document:
        return Name(node.name)
    if depth < 0 or not isinstance(node, _INDEXABLE):
        raise InvalidField(type(node).__name__)
    return map_children(node, lambda child: _unbound(child, document, depth - 1))


def absent_value(field: Field) -> Literal | None:
    """Return the value of a field in an empty document, if that is a scalar."""
    value = field_value(field, {})
    return None if isinstance(value, list | dict) else Literal(value)


def array_field_of(node: Node, document: Variable) -> Field | None:
    """Return the array field for `d.tags`, `d.tags[*]` or `d.parts[*].number`."""
    inside: tuple[str, ...] | None = ()
    if isinstance(node, Expansion):
        if node.levels != 1 or any(part is not None for part in (node.where, node.returns, node.count)):
            return None
        inside = () if node.each is None else attribute_path(node.each, None)
        node = node.of
    names = attribute_path(node, document)
    return None if names is None or inside is None else Field(names, True, inside)


def fields_in(node: Node, document: Variable) -> list[Field]:
    """Return all fields that the operands of a condition read, outermost first."""
    parts = [one for one in nodes(node) if not (isinstance(one, Literal | Array | Variable) or _is_test(one))]
    return [field for part in parts for read in (field_of, array_field_of) if (field := read(part, document))]


def _is_test(node: Node) -> bool:
    return isinstance(node, Binary | Unary) and node.operator in (*NEGATED, "&&", "||", "!")


def attribute_path(node: Node, root: Variable | None) -> tuple[str, ...] | None:
    """Return the attribute path of an expression from a variable, or from an expansion's element (None)."""
    names: list[str] = []
    while isinstance(node, Attribute):
        names.append(node.name)
        node = node.of
    is_root = isinstance(node, Element) if root is None else node == root
    return tuple(reversed(names)) if names and is_root else None
