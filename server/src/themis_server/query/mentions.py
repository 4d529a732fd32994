"""The attributes that a check, a policy or an index expression reads, and the constants that it equates them with."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, Final

from themis_server.query.tree import (
    Array,
    Attribute,
    Binary,
    Call,
    Current,
    Element,
    Expansion,
    Index,
    Literal,
    Match,
    Name,
    Node,
    Quantified,
    Unary,
)
from themis_server.query.walk import children
from themis_server.schema.outline import Path

_Value = tuple[Path, int] | None
"""Where a value comes from, and in how many new arrays it is wrapped; None if that is unknown."""

_EQUALITIES: Final = ("==", "!=", "IN", "NOT IN")


class Mentions:
    """What an expression mentions. `documents` are the names that stand for one; without any, names are attributes."""

    def __init__(self, tree: Node, documents: Collection[str] = ()) -> None:
        self._documents = documents
        self.paths: list[Path] = []
        self.constants: list[tuple[Path, Any]] = []
        self._trace(tree, None, None)

    def _trace(self, node: Node, current: _Value, element: _Value) -> _Value:
        if isinstance(node, Expansion | Match):
            return self._loop(node, current, element)
        values = [self._trace(child, current, element) for child in children(node)]
        match node:
            case Name(name) if self._documents:
                return ((), 0) if name in self._documents else None
            case Name(name):
                return self._attribute(((), 0), name)
            case Current():
                return current
            case Element():
                return element
            case Attribute(_, name) | Index(_, Literal(str() as name)):
                return self._attribute(values[0], name)
            case Index(_, Literal(int()) | Unary("-")) | Call("FIRST" | "LAST" | "NTH", (_, *_)):
                return _element(values[0])
            case Call("HAS", (_, Literal(str() as name))):
                self._attribute(values[0], name)
            case Binary(operator, left, right) | Quantified(_, _, operator, left, right) if operator in _EQUALITIES:
                one, other = values[-2:]
                is_quantified, is_in = isinstance(node, Quantified), operator.endswith("IN")
                self._equate(_element(one) if is_quantified else one, right, is_list=is_in)
                self._equate(_element(other) if is_in else other, left, is_list=is_quantified)
        return None

    def _loop(self, node: Expansion | Match, current: _Value, element: _Value) -> _Value:
        item = self._trace(node.of, current, element)
        for _ in range(node.levels if isinstance(node, Expansion) else 1):
            item = _element(item)
        if node.where is not None:
            self._trace(node.where, item, element)
        for bound in filter(None, (node.low, node.high) if isinstance(node, Match) else (node.offset, node.count)):
            self._trace(bound, current, element)
        if isinstance(node, Match):
            return None
        made = item if node.returns is None else self._trace(node.returns, item, element)
        made = made if node.each is None else self._trace(node.each, None, made)
        return made and (made[0], made[1] + 1)

    def _attribute(self, of: _Value, name: str) -> _Value:
        if of is None or of[1]:
            return None
        self.paths.append(path := (*of[0], name))
        return path, 0

    def _equate(self, value: _Value, other: Node, *, is_list: bool) -> None:
        if value is not None and not value[1]:
            items = (other.items if isinstance(other, Array) else ()) if is_list else (other,)
            self.constants += [(value[0], one.value) for one in items if isinstance(one, Literal)]


def _element(array: _Value) -> _Value:
    if array is None:
        return None
    path, depth = array
    return (path, depth - 1) if depth else ((*path, None), 0)
