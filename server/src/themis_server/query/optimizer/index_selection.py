"""Selects secondary indexes for filters and for sorts with a limit."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from itertools import takewhile
from operator import eq
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute, best_route, route_rank
from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.scans import following_conditions, rewrite_scans
from themis_server.query.planner.analysis import conjuncts, is_infallible, is_pure, used_variables
from themis_server.query.planner.steps import (
    Block,
    Compute,
    Filter,
    GeoRange,
    IndexRange,
    Limit,
    Result,
    Scan,
    Sort,
    Step,
    Subplan,
    Variable,
)
from themis_server.query.tree import Attribute, Binary, Call, Element, Expansion, Literal, Node
from themis_server.query.walk import map_children, nodes
from themis_server.storage.references import EDGE_ENDPOINTS

Steps = tuple[Step, ...]

_ALTERNATIVES_MAX: Final = 3
_UNION_MAX: Final = 32
_MIRRORED: Final = {"==": "==", "<": ">", "<=": ">=", ">": "<", ">=": "<="}


class _Constraint(NamedTuple):
    """The equality or range that predicates impose on a field."""

    equal: Node | None = None
    is_list: bool = False
    """Whether `equal` is an IN list."""
    low: Node | None = None
    high: Node | None = None


def select_index(steps: Steps, is_nested: bool) -> Steps:
    """Index selection: scan the range of an index that matches equalities on a prefix and a range on the next field.

    An index that can be routed wins, then the one that matches most fields; up to three alternatives are compared at
    run time. A disjunction is the union of a range for each operand. The filters remain.

    Query:
        FOR i IN items FILTER i.price < 5 RETURN i

    Before:
        FOR i IN items        about 500 rows; full scan of 500 documents; index price needs an equality or range predicate on price
          FILTER i.price < 5  about 165 rows
          RETURN i            about 165 rows

    After:
        FOR i IN items        about 165 rows; index range scan using price (price)
          FILTER i.price < 5  about 165 rows
          RETURN i            about 165 rows

    Does not apply after a key lookup was chosen, or unless the first field and every array field have a predicate.
    """  # noqa: E501

    def rewrite(at: int, scan: Scan) -> Scan:
        if scan.key is not None or not scan.collection.indexes:
            return scan
        conditions = _conditions(steps, at)
        candidates = list(_distinct(sorted(_matches(scan, conditions), key=partial(_routed_rank, scan), reverse=True)))
        candidates += [union for one in conditions if (union := _match_union(scan, one, conditions)) is not None]
        if not candidates:
            return scan
        best, *alternatives = sorted(candidates, key=partial(_routed_rank, scan), reverse=True)
        return msgspec.structs.replace(
            scan, index_range=msgspec.structs.replace(best, alternatives=tuple(alternatives[:_ALTERNATIVES_MAX]))
        )

    return rewrite_scans(steps, rewrite)


def select_ordered_index(steps: Steps, is_nested: bool) -> Steps:
    """Ordered index scan: for a top-k sort, read in index order and stop once enough rows have passed the filters.

    Query:
        FOR i IN items SORT i.price LIMIT 3 RETURN i

    Before:
        FOR i IN items  about 500 rows; full scan of 500 documents; index price needs an equality or range predicate on price
          SORT i.price  about 3 rows; top-k sort, k = 3
          LIMIT 3       about 3 rows
          RETURN i      about 3 rows

    After:
        FOR i IN items  about 3 rows; ordered index scan using price
          SORT i.price  about 3 rows; top-k sort, k = 3
          LIMIT 3       about 3 rows
          RETURN i      about 3 rows

    Does not apply to sparse or array indexes, if another index matches more equalities, or in a subquery without any.
    The first sort keys must be the index fields that follow an equality prefix. If not all are, it applies only where
    no other index serves the filters.
    """  # noqa: E501
    scan = steps[0]
    if not isinstance(scan, Scan) or scan.key is not None or not scan.collection.indexes:
        return steps
    sort = next((step for step in steps[1:] if not isinstance(step, Filter | Compute)), None)
    chosen = scan.index_range
    if not isinstance(sort, Sort) or sort.limit is None or isinstance(chosen, GeoRange):
        return steps
    if is_nested and (chosen is None or not chosen.equal):
        return steps
    route = None if chosen is None else route_of(scan, chosen)
    if route is not None and route.is_unique:
        return steps
    descending = sort.keys[0].descending
    sorted_by = [_field(key.value, scan.variable) if key.descending == descending else None for key in sort.keys]
    constraints = _constraints(_conditions(steps, 0), scan.variable)
    best: IndexRange | None = None
    global_indexes = [one.index for one in scan.collection.routes if not one.is_unique]
    for index in _ordered_indexes(scan) if route is None else global_indexes:
        fields = [parse_field(field) for field in index.fields]
        if index.sparse or any(field.each for field in fields):
            continue
        single = takewhile(_is_single_value, [constraints.get(field, _Constraint()) for field in fields])
        equal = [found.equal for found in single if found.equal is not None]
        for prefix in range(len(equal), -1 if chosen is None else len(chosen.equal) - 1, -1):
            common = len(list(takewhile(bool, map(eq, fields[prefix:], sorted_by))))
            # There may be many ties in some of the keys, and all would have to be read.
            is_risky = common < len(sorted_by) and chosen is not None and (chosen.index != index or chosen.union)
            if common and not is_risky and (best is None or (prefix, common) > (len(best.equal), best.sorted_fields)):
                bounds = constraints.get(fields[prefix], _Constraint())
                best = IndexRange(
                    index=index,
                    equal=tuple(equal[:prefix]),
                    is_list=(False,) * prefix,
                    low=bounds.low,
                    high=bounds.high,
                    limit=sort.limit,
                    descending=descending,
                    sorted_fields=common,
                )
    return steps if best is None else (msgspec.structs.replace(scan, index_range=best), *steps[1:])


def select_index_count(steps: Steps, is_nested: bool) -> Steps:
    """Index-only count: if documents are only filtered, and by exactly an index range, count the entries in it.

    Query:
        FOR i IN items FILTER i.price < 5 COLLECT WITH COUNT INTO n RETURN n

    Before:
        FOR i IN items                   about 165 rows; index range scan using price (price), only price
          FILTER i.price < 5             about 165 rows
          COLLECT AGGREGATE n = COUNT()  about 1 row
          RETURN n                       about 1 row

    After:
        FOR i IN items                   about 165 rows; index-only count using price (price)
          FILTER i.price < 5             about 165 rows
          COLLECT AGGREGATE n = COUNT()  about 1 row
          RETURN n                       about 1 row

    Does not apply before a LIMIT. Documents are still read if a value is an array, an object or a long string.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        within, later = scan.index_range, steps[at + 1 + len(list(following_conditions(steps, at))) :]
        if not isinstance(within, IndexRange) or within.limit is not None or within.union:
            return scan
        if within.route is not None and within.route.is_unique:
            return scan
        if any(isinstance(step, Limit) or scan.variable.id in used_variables(step) for step in later):
            return scan
        used = [one for one in following_conditions(steps, at) if scan.variable.id in used_variables(one)]
        counted = open_bounds(within, [part for one in used for part in conjuncts(one)], scan.variable)
        return msgspec.structs.replace(scan, index_range=msgspec.structs.replace(within, counted=counted))

    return rewrite_scans(tuple([map_children(step, _count_subqueries) for step in steps]), rewrite)


def _count_subqueries(node: Node) -> Node:
    """In `LENGTH(FOR d ... RETURN d)`, return null instead if the documents can then be counted in an index."""
    match node:
        case Call(name, (Subplan(Block((*before, Result(value, False) as result)) as block) as rows,)) if FUNCTIONS[
            name
        ].name == "LENGTH" and is_infallible(value):
            blank = (*before, msgspec.structs.replace(result, value=Literal(value=None, at=value.at)))
            if (counted := select_index_count(blank, True)) != blank:
                rows = msgspec.structs.replace(rows, block=msgspec.structs.replace(block, steps=counted))
                return msgspec.structs.replace(node, arguments=(rows,))
    return node if isinstance(node, Block) else map_children(node, _count_subqueries)


def open_bounds(within: IndexRange, conditions: Sequence[Node], document: Variable) -> tuple[bool, bool] | None:
    """Return whether each bound is excluded; None unless the range has one entry for each match of the conditions."""
    fields, prefix = [parse_field(field) for field in within.index.fields], len(within.equal)
    if any(field.each for field in fields[prefix:]) or any(field.names[0] in EDGE_ENDPOINTS for field in fields):
        return None
    enforced = set(zip(fields, map(_Constraint, within.equal, within.is_list), strict=False))
    for field in fields[prefix : prefix + 1]:
        enforced |= {(field, _Constraint(low=within.low)), (field, _Constraint(high=within.high))}
    open_low = open_high = False
    for condition in conditions:
        found = next((one for one in _constraints_of(condition, document) if one in enforced), None)
        if found is None:
            return None
        if isinstance(condition, Binary) and condition.operator in ("<", ">"):
            open_low, open_high = open_low or found[1].low is not None, open_high or found[1].high is not None
    return open_low, open_high


def _ordered_indexes(scan: Scan) -> list[Index]:
    """Return the indexes that are ordered by value, which excludes geo indexes."""
    return [index for index in scan.collection.indexes if not index.is_geo]


def _is_single_value(constraint: _Constraint) -> bool:
    return constraint.equal is not None and not constraint.is_list


def _conditions(steps: Steps, at: int) -> list[Node]:
    """Return the conjuncts of the filters directly after a scan."""
    return [part for condition in following_conditions(steps, at) for part in conjuncts(condition)]


def _constraints(conditions: Sequence[Node], document: Variable) -> dict[Field, _Constraint]:
    """Return the constraints that a conjunction puts on each field."""
    constraints: dict[Field, _Constraint] = {}
    for condition in conditions:
        for field, found in _constraints_of(condition, document):
            constraints[field] = _combine(constraints.get(field, _Constraint()), found)
    return constraints


def _matches(scan: Scan, conditions: Sequence[Node]) -> list[IndexRange]:
    """Return the range of each index that a conjunction narrows, best first."""
    constraints = _constraints(conditions, scan.variable)
    found = [_match_index(index, constraints) for index in _ordered_indexes(scan)]
    return sorted([one for one in found if one is not None], key=_rank, reverse=True)


def _match_union(scan: Scan, condition: Node, conditions: Sequence[Node]) -> IndexRange | None:
    """Return a range for each operand of a disjunction; None unless each operand narrows an index."""
    operands, ranges = list(_disjuncts(condition)), []
    if not 1 < len(operands) <= _UNION_MAX:
        return None
    shared = _matches(scan, conditions)
    for operand in operands:
        found = next((one for one in _matches(scan, [*conjuncts(operand), *conditions]) if one not in shared), None)
        if found is None:
            return None
        ranges.append(found)
    weakest, *others = sorted(ranges, key=_rank)  # the first stands for the union when ranges are compared
    return msgspec.structs.replace(weakest, union=tuple(others))


def _disjuncts(node: Node) -> Iterator[Node]:
    if isinstance(node, Binary) and node.operator == "||":
        yield from _disjuncts(node.left)
        yield from _disjuncts(node.right)
    else:
        yield node


def _match_index(index: Index, constraints: Mapping[Field, _Constraint]) -> IndexRange | None:
    """Return the range to scan in an index; None if the constraints do not narrow it."""
    fields = [parse_field(field) for field in index.fields]
    if any(field.each and field not in constraints for field in fields):
        return None  # documents with an empty array have no entry
    equal: list[tuple[Node, bool]] = []
    for field in fields:
        found = constraints.get(field, _Constraint())
        if found.equal is None:
            if not equal and found.low is None and found.high is None:
                return None
            return _index_range(index, equal, found)
        equal.append((found.equal, found.is_list))
    return _index_range(index, equal, _Constraint())


def _index_range(index: Index, equal: list[tuple[Node, bool]], bounds: _Constraint) -> IndexRange:
    values, is_list = zip(*equal, strict=True) if equal else ((), ())
    return IndexRange(index=index, equal=values, is_list=is_list, low=bounds.low, high=bounds.high)


def route_of(scan: Scan, within: IndexRange) -> IndexRoute | None:
    """Return the route by which a range can be read, if any."""
    index = within.index
    if within.union or (index.sparse and len(within.equal) + (within.low is not None) < len(index.fields)):
        return None
    return best_route(scan.collection.routes, index, (*within.is_list, True).index(True))


def _routed_rank(scan: Scan, index_range: IndexRange) -> tuple[int, ...]:
    return route_rank(route_of(scan, index_range)), *_rank(index_range)


def _rank(index_range: IndexRange) -> tuple[int, int, int]:
    return (
        len(index_range.equal),
        (index_range.low is not None) + (index_range.high is not None),
        len(index_range.index.stored),
    )


def _distinct(candidates: list[IndexRange]) -> Iterator[IndexRange]:
    """Skip each index that uses a subset of an earlier one's fields: it cannot be more selective."""
    earlier: list[set[str]] = []
    for index_range in candidates:
        used = set(
            index_range.index.fields[
                : len(index_range.equal) + (index_range.low is not None or index_range.high is not None)
            ]
        )
        if not any(used <= fields for fields in earlier):
            yield index_range
            if not index_range.index.sparse:  # a sparse index cannot serve every value
                earlier.append(used)


def _combine(one: _Constraint, other: _Constraint) -> _Constraint:
    """Combine two constraints on a field. An equality wins; of two of the same kind, the first."""
    if one.equal is not None:
        return one
    if other.equal is not None:
        return other
    return _Constraint(low=one.low or other.low, high=one.high or other.high)


def _constraints_of(condition: Node, document: Variable) -> Iterator[tuple[Field, _Constraint]]:
    """Yield the constraints that a predicate puts on a document's fields."""
    if not isinstance(condition, Binary):
        return
    operator, left, right = condition.operator, condition.left, condition.right
    if operator == "IN":
        if is_independent(right, document) and (field := _field(left, document)) is not None:
            yield field, _Constraint(right, True)
        elif is_independent(left, document) and (field := _array_field(right, document)) is not None:
            yield field, _Constraint(left)
    elif operator in _MIRRORED:
        for one, other, relation in ((left, right, operator), (right, left, _MIRRORED[operator])):
            if is_independent(other, document) and (field := _field(one, document)) is not None:
                if relation == "==":
                    yield field, _Constraint(other)
                else:
                    yield field, _Constraint(low=other) if relation[0] == ">" else _Constraint(high=other)


def is_independent(node: Node, document: Variable) -> bool:
    """Whether a value can be computed before the scan, on any node."""
    return (
        document.id not in used_variables(node)
        and is_pure(node)
        and not any(isinstance(one, Subplan) for one in nodes(node))
    )


def _field(node: Node, document: Variable) -> Field | None:
    """Return the index field that an expression reads. Edge endpoints are indexed in normalized form."""
    if isinstance(node, Call) and node.name == "REFERENCE":
        names = attribute_path(node.arguments[0], document)
        return Field(names) if names is not None and names[0] in EDGE_ENDPOINTS and len(names) == 1 else None
    names = attribute_path(node, document)
    return None if names is None or (names[0] in EDGE_ENDPOINTS and len(names) == 1) else Field(names)


def _array_field(node: Node, document: Variable) -> Field | None:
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
