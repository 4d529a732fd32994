"""Builds and recognizes the calls that convert references to their canonical forms."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from themis_server.query.tree import Array, Call, Literal, Node, Spread
from themis_server.query.values.canonical import EACH, Conversion, Form, form_text, inner_form

CANONICAL: Final = "CANONICAL"
_ITEMS_MAX: Final = 8
"""A longer array of literals is converted as a whole, and once."""


class FormLiteral(Literal, frozen=True):
    """The text of a form that the planner has chosen. Unlike a user's, it is known to be valid."""

    form: Form


def form_literal(form: Form) -> FormLiteral:
    """Return a form as the argument of a call."""
    return FormLiteral(form_text(form), form)


def converted(node: Node, form: Form) -> Node:
    """Return an expression whose references are in canonical form."""
    if not form:
        return node
    is_id = all([one.kind == "id" and not one.is_address and one.path in ((), (EACH,)) for one in form])
    match node:
        case Literal(value) if value is None or (is_id and not isinstance(value, str)):
            return node
        case Array(items) if all([one.path for one in form]) and _has_separate_items(node):
            return replace(node, items=tuple([converted(one, inner_form(form, at)) for at, one in enumerate(items)]))
        case Call("REFERENCE") if is_id:
            return node
        case Call("TO_KEY", (inner,)) if [one[:2] for one in form] == [((), "key")]:
            return converted(inner, form)
    return Call("REFERENCE", (node,), at=node.at) if is_id else Call(CANONICAL, (node, form_literal(form)), at=node.at)


def _has_separate_items(node: Array) -> bool:
    kinds = set(map(type, node.items))
    return Spread not in kinds and (len(node.items) <= _ITEMS_MAX or kinds != {Literal})


def split_conversion(node: Node) -> tuple[Node, Form]:
    """Return the operand and the form of an implicit call of `CANONICAL`; any other node has an empty form."""
    match node:
        case Call("CANONICAL", (operand, FormLiteral(form=form))):
            return operand, form
    return node, ()


def split_array_conversion(node: Node) -> tuple[Node, Form]:
    """Like `split_conversion` for an array whose elements are all converted alike; the form is that of an element."""
    if isinstance(node, Call) and node.name == "REFERENCE":
        return node.arguments[0], (Conversion((), "id"),)
    array, form = split_conversion(node)
    return (array, inner_form(form, EACH)) if all([one.path[:1] == (EACH,) for one in form]) else (node, ())


def unconverted(node: Node) -> Node:
    """Return a key, or an array of keys, as it was before its conversion."""
    if isinstance(node, Array):
        return replace(node, items=tuple([split_conversion(item)[0] for item in node.items]))
    return split_conversion(node)[0]
