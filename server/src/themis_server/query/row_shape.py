"""What the text of a query tells about the attributes of its rows. A result without rows needs that for its columns."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, Final, NamedTuple

from themis_server.query import tree

_DEPTH_MAX: Final = 32
"""Of the variables and expressions that are followed."""


class RowShape(NamedTuple):
    """Objects with some attributes, and with those of the documents of some collections, less the `omitted`."""

    attributes: tuple[str, ...] = ()
    collections: tuple[str, ...] = ()
    omitted: tuple[str, ...] = ()


_UNKNOWN_OBJECT: Final = RowShape()


def shape_of(query: tree.Query, params: Mapping[str, Any], collections: Sequence[str]) -> RowShape | None:
    """Return the shape of a query's rows; None unless they are known to be objects, if there are any.

    `collections` are the names that the query uses for collections.
    """
    return _Shapes(params, collections).of_query(query, 0)


class _Shapes:
    """Follows the variables of one query, in the order of its text."""

    def __init__(self, params: Mapping[str, Any], collections: Sequence[str]) -> None:
        self._params, self._collections = params, collections
        self._values: dict[str, RowShape | None] = {}
        self._elements: dict[str, RowShape | None] = {}
        """Of the variables that hold the rows of a subquery."""

    def of_query(self, query: tree.Query, depth: int) -> RowShape | None:
        for operation in query.operations:
            match operation:
                case tree.For(variable, source):
                    self._values[variable] = self._of_elements(source, depth + 1)
                case tree.Let(variable, value):
                    self._values[variable] = self._of_value(value, depth + 1)
                    self._elements[variable] = self._of_elements(value, depth + 1)
                case tree.Traverse(variables) | tree.Paths(variables=variables):
                    self._values |= dict.fromkeys(variables, _UNKNOWN_OBJECT)
                case tree.Insert() | tree.Update() | tree.Remove() | tree.Upsert():
                    self._values |= dict.fromkeys(("NEW", "OLD"), self._of_elements(operation.collection, depth + 1))
                case tree.Return(value):
                    return self._of_value(value, depth + 1)
        return _UNKNOWN_OBJECT

    def _of_elements(self, node: tree.Node, depth: int) -> RowShape | None:
        match node:
            case tree.Name(name) if name in self._elements:
                return self._elements[name]
            case tree.Name(name) if name in self._collections:
                return RowShape(collections=(name,))
            case tree.BindCollection(name):
                return RowShape(collections=(self._params[f"@{name}"],))
            case tree.Subquery(query) if depth < _DEPTH_MAX:
                return self.of_query(query, depth)
        return None

    def _of_value(self, node: tree.Node, depth: int) -> RowShape | None:
        match node:
            case _ if depth > _DEPTH_MAX:
                return None
            case tree.Name(name):
                return self._values.get(name)
            case tree.Object(members):
                return _merged([self._of_member(member, depth) for member in members])
            case tree.Call("MERGE" | "MERGE_RECURSIVE", arguments):
                return _merged([self._of_value(argument, depth + 1) for argument in arguments])
            case tree.Call("KEEP", (_, *names)):
                return RowShape(self._texts(names))
            case tree.Call("UNSET", (value, *names)):
                shape, omitted = self._of_value(value, depth + 1) or _UNKNOWN_OBJECT, self._texts(names)
                kept = tuple([name for name in shape.attributes if name not in omitted])
                return RowShape(kept, shape.collections, (*shape.omitted, *omitted))
            case tree.Call("DOCUMENT"):
                return _UNKNOWN_OBJECT
        return None

    def _of_member(self, member: tree.Member | tree.Spread, depth: int) -> RowShape | None:
        if isinstance(member, tree.Spread):
            return self._of_value(member.value, depth + 1)
        return RowShape(self._texts([member.key]))

    def _texts(self, nodes: Sequence[tree.Node]) -> tuple[str, ...]:
        """Return the strings that some expressions spell out, also in arrays."""
        values: list[object] = []
        for node in nodes:
            match node:
                case tree.Literal(value):
                    values.append(value)
                case tree.Bind(name):
                    values += given if isinstance(given := self._params.get(name), list) else [given]
                case tree.Array(items):
                    values += self._texts(items)
        return tuple([value for value in values if isinstance(value, str)])


def _merged(shapes: Sequence[RowShape | None]) -> RowShape:
    known = [shape for shape in shapes if shape is not None]
    return RowShape(
        *[tuple(dict.fromkeys([name for names in part for name in names])) for part in zip(*known, strict=True)]
    )
