"""Tells whether a read fails when it orders a numeric string against a number.

    FILTER p.price > 100                          fails at "5"
    FILTER p.price > 100 && IS_NUMBER(p.price)    expects other types, as the filters of `find` do

It is decided for the whole statement and before optimization, so every plan and every node has the same answer.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from themis_server.query.optimizer.predicates import is_ordering
from themis_server.query.optimizer.searches import unplaced
from themis_server.query.planner.analysis import conjuncts
from themis_server.query.planner.steps import Block, Filter, Parameter, Variable
from themis_server.query.tree import Array, Attribute, Binary, Call, Current, Index, Literal, Node, Object
from themis_server.query.walk import children, nodes

_TYPE_TESTS: Final = ("IS_NUMBER", "IS_STRING", "IS_BOOL")
_OTHER_KINDS: Final = ("NoneType", "bool", "list", "dict")


def orders_untested_values(node: Node, tested: Sequence[Node] = ()) -> bool:
    """Whether a node has an ordering comparison of data whose type no `&&` or FILTER around it tests."""
    if isinstance(node, Block):
        tested = [*tested, *[one for step in node.steps if isinstance(step, Filter) for one in _tested(step)]]
    parts = list(children(node))
    if isinstance(node, Binary) and node.operator == "&&":
        tested, parts = [*tested, *_tested(node)], list(conjuncts(node))
    if is_ordering(node) and not (tested and any([unplaced(part) in tested for part in parts])):
        has_data = any(isinstance(one, Variable | Current | Attribute | Index) for one in nodes(node))
        if has_data and not (isinstance(node, Binary) and any(map(_is_other_type, parts))):
            return True
    return any(orders_untested_values(part, tested) for part in parts)


def _tested(node: Node) -> list[Node]:
    tests = [one for one in nodes(node) if isinstance(one, Call) and one.name in _TYPE_TESTS]
    return [unplaced(one.arguments[0]) for one in tests]


def _is_other_type(node: Node) -> bool:
    """Whether it is neither a number nor a string."""
    if isinstance(node, Literal):
        return node.value.__class__.__name__ in _OTHER_KINDS
    return isinstance(node, Array | Object) or (isinstance(node, Parameter) and node.kind in _OTHER_KINDS)
