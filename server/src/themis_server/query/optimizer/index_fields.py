"""Maps expressions to the index fields that they read."""

from __future__ import annotations

from themis_server.indexes.secondary.entries import Field, Index
from themis_server.query.planner.steps import (
    Scan,
    Variable,
)
from themis_server.query.tree import Attribute, Call, Element, Expansion, Node
from themis_server.storage.references import EDGE_ENDPOINTS


def usable_indexes(scan: Scan) -> list[Index]:
    """Return the indexes that are ordered by value, and have all the documents that a scan needs."""
    return [index for index in scan.collection.indexes if not (index.is_geo or index.where)]


def field_of(node: Node, document: Variable) -> Field | None:
    """Return the index field that an expression reads. Edge endpoints are indexed in normalized form."""
    if isinstance(node, Call) and node.name == "REFERENCE":
        names = attribute_path(node.arguments[0], document)
        return Field(names) if names is not None and names[0] in EDGE_ENDPOINTS and len(names) == 1 else None
    names = attribute_path(node, document)
    return None if names is None or (names[0] in EDGE_ENDPOINTS and len(names) == 1) else Field(names)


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


def attribute_path(node: Node, root: Variable | None) -> tuple[str, ...] | None:
    """Return the attribute path of an expression from a variable, or from an expansion's element (None)."""
    names: list[str] = []
    while isinstance(node, Attribute):
        names.append(node.name)
        node = node.of
    is_root = isinstance(node, Element) if root is None else node == root
    return tuple(reversed(names)) if names and is_root else None
