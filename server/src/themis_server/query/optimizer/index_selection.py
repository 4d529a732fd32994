"""Documents are found by an index that the conditions on them fit."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import takewhile
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.optimizer.key_lookup import conditions_behind, with_scans
from themis_server.query.planner.analysis import conditions, is_pure, used_in
from themis_server.query.planner.steps import Compute, Filter, GeoRange, IndexRange, Scan, Sort, Step, Subplan, Variable
from themis_server.query.tree import Attribute, Binary, Call, Element, Expansion, Node
from themis_server.query.walk import nodes
from themis_server.storage.references import EDGE_ENDPOINTS

Steps = tuple[Step, ...]

_RIVALS_MAX: Final = 3
_MIRRORED: Final = {"==": "==", "<": ">", "<=": ">=", ">": "<", ">=": "<="}


class _Known(NamedTuple):
    """What conditions say of a field."""

    equal: Node | None = None
    many: bool = False
    """Whether `equal` is an array, of which any member will do."""
    low: Node | None = None
    high: Node | None = None


def look_up_by_index(steps: Steps, is_nested: bool) -> Steps:
    """`FILTER d.a == value && d.b > other`: read what an index over a and b leads to. The conditions stay."""

    def better(at: int, scan: Scan) -> Scan:
        if scan.key is not None or not scan.collection.indexes:
            return scan
        known = _known(steps, at, scan.variable)
        fitting = [within for index in _ordered(scan) if (within := _within(index, known)) is not None]
        if not fitting:
            return scan
        best, *rivals = _distinct(sorted(fitting, key=_usefulness, reverse=True))
        return msgspec.structs.replace(
            scan, index_range=msgspec.structs.replace(best, alternatives=tuple(rivals[:_RIVALS_MAX]))
        )

    return with_scans(steps, better)


def first_by_index(steps: Steps, is_nested: bool) -> Steps:
    """`SORT d.a LIMIT 10`: read documents in the order of an index over a, until there are enough."""
    first = steps[0]
    if is_nested or not isinstance(first, Scan) or first.key is not None or not first.collection.indexes:
        return steps
    behind = next((step for step in steps[1:] if not isinstance(step, Filter | Compute)), None)
    if not isinstance(behind, Sort) or behind.limit is None or len({key.descending for key in behind.keys}) != 1:
        return steps
    sorted_by = [_field(key.value, first.variable) for key in behind.keys]
    known = _known(steps, 0, first.variable)
    for index in _ordered(first):
        fields = [parse_field(field) for field in index.fields]
        equal = [found.equal for found in takewhile(_is_one, [known.get(field, _Known()) for field in fields])]
        for told in range(len(equal), -1, -1):
            # A field behind those would decide over the order of rows that are equal to SORT.
            is_ordered = fields[told:] == sorted_by
            if is_ordered and not index.sparse and not any(field.each for field in fields):
                if isinstance(first.index_range, GeoRange) or (
                    first.index_range is not None and len(first.index_range.equal) > told
                ):
                    return steps
                bounds = known.get(fields[told], _Known())
                within = IndexRange(
                    index=index,
                    equal=tuple([value for value in equal[:told] if value is not None]),
                    is_list=(False,) * told,
                    low=bounds.low,
                    high=bounds.high,
                    limit=behind.limit,
                    descending=behind.keys[0].descending,
                )
                return (msgspec.structs.replace(first, index_range=within), *steps[1:])
    return steps


def _ordered(scan: Scan) -> list[Index]:
    """Return the indexes that have values in order."""
    return [index for index in scan.collection.indexes if not index.is_geo]


def _is_one(known: _Known) -> bool:
    return known.equal is not None and not known.many


def _known(steps: Steps, at: int, document: Variable) -> dict[Field, _Known]:
    """Return what the conditions right behind a step say of the fields of a document."""
    known: dict[Field, _Known] = {}
    for condition in conditions_behind(steps, at):
        for part in conditions(condition):
            for field, found in _said(part, document):
                known[field] = _together(known.get(field, _Known()), found)
    return known


def _within(index: Index, known: Mapping[Field, _Known]) -> IndexRange | None:
    """Return what an index is asked for; None if it is of no use."""
    fields = [parse_field(field) for field in index.fields]
    if any(field.each and field not in known for field in fields):
        return None  # documents with an empty array are not in it
    equal: list[tuple[Node, bool]] = []
    for field in fields:
        found = known.get(field, _Known())
        if found.equal is None:
            if not equal and found.low is None and found.high is None:
                return None
            return _of(index, equal, found)
        equal.append((found.equal, found.many))
    return _of(index, equal, _Known())


def _of(index: Index, equal: list[tuple[Node, bool]], behind: _Known) -> IndexRange:
    values, many = zip(*equal, strict=True) if equal else ((), ())
    return IndexRange(index=index, equal=values, is_list=many, low=behind.low, high=behind.high)


def _usefulness(within: IndexRange) -> tuple[int, int, int]:
    return len(within.equal), (within.low is not None) + (within.high is not None), len(within.index.stored)


def _distinct(fitting: list[IndexRange]) -> Iterator[IndexRange]:
    """Leave out each index that is asked for no more than an earlier one: it cannot lead to fewer."""
    earlier: list[set[str]] = []
    for within in fitting:
        asked = set(within.index.fields[: len(within.equal) + (within.low is not None or within.high is not None)])
        if not any(asked <= fields for fields in earlier):
            yield within
            if not within.index.sparse:  # a sparse one does not serve all values
                earlier.append(asked)


def _together(one: _Known, other: _Known) -> _Known:
    """Put together what two conditions say: of two that say the same, the first counts."""
    if one.equal is not None:
        return one
    if other.equal is not None:
        return other
    return _Known(low=one.low or other.low, high=one.high or other.high)


def _said(condition: Node, document: Variable) -> Iterator[tuple[Field, _Known]]:
    """Yield what a condition says of fields of a document."""
    if not isinstance(condition, Binary):
        return
    operator, left, right = condition.operator, condition.left, condition.right
    if operator == "IN":
        if is_given(right, document) and (field := _field(left, document)) is not None:
            yield field, _Known(right, True)
        elif is_given(left, document) and (field := _array(right, document)) is not None:
            yield field, _Known(left)
    elif operator in _MIRRORED:
        for one, other, is_ in ((left, right, operator), (right, left, _MIRRORED[operator])):
            if is_given(other, document) and (field := _field(one, document)) is not None:
                if is_ == "==":
                    yield field, _Known(other)
                else:
                    yield field, _Known(low=other) if is_[0] == ">" else _Known(high=other)


def is_given(node: Node, document: Variable) -> bool:
    """Whether a value is there before the document is looked for, wherever the plan runs."""
    return (
        document.id not in used_in(node) and is_pure(node) and not any(isinstance(one, Subplan) for one in nodes(node))
    )


def _field(node: Node, document: Variable) -> Field | None:
    """Return the field that an expression is the value of. The ends of edges are indexed as they are compared."""
    if isinstance(node, Call) and node.name == "REFERENCE":
        names = names_of(node.arguments[0], document)
        return Field(names) if names is not None and names[0] in EDGE_ENDPOINTS and len(names) == 1 else None
    names = names_of(node, document)
    return None if names is None or (names[0] in EDGE_ENDPOINTS and len(names) == 1) else Field(names)


def _array(node: Node, document: Variable) -> Field | None:
    """Return the field with a star for `d.tags`, `d.tags[*]` and `d.parts[*].number`."""
    inside: tuple[str, ...] | None = ()
    if isinstance(node, Expansion):
        if node.levels != 1 or any(part is not None for part in (node.where, node.returns, node.count)):
            return None
        inside = () if node.each is None else names_of(node.each, None)
        node = node.of
    names = names_of(node, document)
    return None if names is None or inside is None else Field(names, True, inside)


def names_of(node: Node, root: Variable | None) -> tuple[str, ...] | None:
    """Return the names that lead from a variable, or from a member of an expansion (None), to a value."""
    names: list[str] = []
    while isinstance(node, Attribute):
        names.append(node.name)
        node = node.of
    is_root = isinstance(node, Element) if root is None else node == root
    return tuple(reversed(names)) if names and is_root else None
