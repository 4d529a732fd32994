"""Generic traversal and rewriting of syntax trees and plans."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import TypeVar

import msgspec

from themis_server.query.tree import Literal, Node

NodeT = TypeVar("NodeT", bound=Node)


def children(node: Node) -> Iterator[Node]:
    """Yield the direct children of a node, in source order."""
    for name in node.__struct_fields__:
        value = getattr(node, name)
        if isinstance(value, Node):
            yield value
        elif isinstance(value, tuple):
            for member in value:
                if isinstance(member, Node):
                    yield member


def nodes(node: Node) -> Iterator[Node]:
    """Yield a node and all its descendants, in pre-order."""
    stack = [node]
    while stack:
        found = stack.pop()
        yield found
        if found.__class__ is not Literal:  # generated queries have long lists of them
            for value in msgspec.structs.astuple(found)[::-1]:  # as `children`, inlined: planning is mostly this loop
                if isinstance(value, Node):
                    stack.append(value)
                elif isinstance(value, tuple):
                    stack += [member for member in value[::-1] if isinstance(member, Node)]


def map_children(node: NodeT, change: Callable[[Node], Node]) -> NodeT:
    """Return a node with `change` applied to each direct child; the same object if none changed."""
    changes: dict[str, object] = {}
    for name in node.__struct_fields__:
        value = getattr(node, name)
        if isinstance(value, Node):
            new: object = change(value)
            if new is not value:
                changes[name] = new
        elif isinstance(value, tuple) and any(isinstance(member, Node) for member in value):
            members = tuple([change(member) if isinstance(member, Node) else member for member in value])
            if any(new is not old for new, old in zip(members, value, strict=True)):
                changes[name] = members
    return msgspec.structs.replace(node, **changes) if changes else node
