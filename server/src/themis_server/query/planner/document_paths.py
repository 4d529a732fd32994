"""Recognizes the expressions that select a part of a document: attributes, array positions and `[*]`."""

from __future__ import annotations

from themis_server.indexes.paths import AttributePath, path_name, path_step
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES
from themis_server.query.planner.steps import Variable
from themis_server.query.tree import Attribute, Element, Expansion, Index, Literal, Node


def path_of(node: Node, document: Variable) -> AttributePath | None:
    """Return the path that an expression follows from a variable; None if it is anything else."""
    steps = _steps(node, document)
    return (str(steps[0]), *steps[1:]) if steps and steps[0] is not None else None


def stored_path_name(node: Node, document: Variable) -> str | None:
    """Return the name of such a path in a search index, which has no system attributes."""
    path = path_of(node, document)
    return None if path is None or path[0] in SYSTEM_ATTRIBUTES else path_name(path)


def _steps(node: Node, root: Variable | None) -> AttributePath | None:
    """Without a `root`, the path starts at the element of an expansion."""
    last: AttributePath | None
    match node:
        case Variable(number):
            return () if root is not None and number == root.id else None
        case Element():
            return () if root is None else None
        case Attribute(of, name):
            last = (name,)
        case Index(of, Literal(str() | int() as key)) if not isinstance(key, bool):
            last = (path_step(key),)
        case Expansion(of, 1, None, None, None, None, each):
            inside = () if each is None else _steps(each, None)
            last = None if inside is None else (None, *inside)
        case _:
            return None
    first = _steps(of, root)
    # What follows a parenthesized expansion applies to its result, and not to each element.
    return None if first is None or last is None or None in first else (*first, *last)
