"""Finds the index ranges that deliver documents in a required order."""

from __future__ import annotations

from collections.abc import Container, Iterator, Sequence
from itertools import takewhile
from typing import NamedTuple

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Field, Index, Ties, parse_field
from themis_server.query.optimizer.constraints import PredicateAnalyzer
from themis_server.query.optimizer.index_fields import field_of, usable_indexes
from themis_server.query.optimizer.index_ranges import candidate_ranges, indexed_fields
from themis_server.query.optimizer.predicates import NULL, binary
from themis_server.query.optimizer.required_order import Requirement
from themis_server.query.planner.steps import IndexRange, Ordering, Scan
from themis_server.query.tree import Binary, Literal, Node, Object


class PathKey(NamedTuple):
    """A sort key as an index field; None if no index can have it."""

    field: Field | None
    descending: bool
    moves_nulls: bool = False
    """See `Ordering`."""


def fields_of(index: Index) -> list[Field]:
    """Return the parsed fields of an index."""
    return list(map(parse_field, index.fields))


def path_keys(scan: Scan, conditions: Sequence[Node], required: Requirement) -> list[PathKey]:
    """Return the required keys without those that are repeated, or fixed by an equality."""
    keys: dict[Field | None, PathKey] = {}
    wanted = required.keys
    first = null_placement(scan, required)
    if first is not None and first.field is not None and not _is_fixed(first.field, scan, conditions):
        keys[first.field], wanted = first, wanted[2:]
    for key in wanted:
        field = field_of(key.value, scan.variable)
        if field is None or not _is_fixed(field, scan, conditions):
            keys.setdefault(field, PathKey(field, key.descending))
    return list(keys.values())


def null_placement(scan: Scan, required: Requirement) -> PathKey | None:
    """Combine `SORT d.x == null, d.x`, which is how AQL says NULLS LAST, into one key."""
    if len(required.keys) < 2 or required.is_grouped:
        return None
    test, key = required.keys[:2]
    match test.value:
        case Binary("==" | "!=" as operator, value, Literal(None)) | Binary(
            "==" | "!=" as operator, Literal(None), value
        ):
            field = field_of(key.value, scan.variable)
            has_own_index = field_of(test.value, scan.variable) in indexed_fields(scan)
            if field == field_of(value, scan.variable) and not has_own_index:
                are_last = (operator == "==") != test.descending
                return PathKey(field, key.descending, moves_nulls=are_last != key.descending)
    return None


def _is_fixed(field: Field, scan: Scan, conditions: Sequence[Node]) -> bool:
    if field.each:
        return False
    implied = PredicateAnalyzer(scan.variable, [field]).implied_by(conditions)
    values = [{term.value for term in terms if term.field == field and term.operator == "=="} for terms in implied]
    return bool(values and set.intersection(*values))


def ranges_with(field: Field | None, scan: Scan, conditions: Sequence[Node]) -> list[IndexRange]:
    """Return ranges with all matches in the indexes that have a field. One that cannot be narrowed comes whole."""
    indexes = tuple([index for index in usable_indexes(scan) if field in fields_of(index)])
    if not indexes:
        return []
    narrowed = candidate_ranges(replace(scan, collection=replace(scan.collection, indexes=indexes)), conditions)
    whole = [index for index in indexes if not any(one.each for one in fields_of(index))]
    found = [*narrowed, *[IndexRange(index=index, equal=(), is_list=()) for index in whole]]
    return [within for within in found if all(map(_may_have_all, (within, *within.union)))]


def _may_have_all(within: IndexRange) -> bool:
    """A sparse index needs conditions that exclude null in every field. Whether they do is known at run time."""
    is_bounded = any(one.operator[0] != "<" for one in within.restrictions)
    return not within.index.sparse or len(within.equal) + is_bounded == len(within.index.fields)


def ordered_ranges(scan: Scan, conditions: Sequence[Node], required: Requirement) -> Iterator[IndexRange]:
    """Yield the ranges that are sorted by at least the first required key, each with its `ordering`."""
    keys = path_keys(scan, conditions, required)
    if not keys:
        return
    if required.not_null is not None:
        conditions = [*conditions, binary(required.not_null, ">", NULL)]
    for within in ranges_with(keys[0].field, scan, conditions):
        members = (within, *within.union)
        starts = [_sort_start(one, keys[0].field) for one in members]
        unsorted = [one for one, start in zip(members, starts, strict=True) if start > len(one.equal)]
        if len(unsorted) == len(members) or not all(map(_is_usually_empty, unsorted)):
            continue
        columns = zip(*[fields_of(one.index)[start:] for one, start in zip(members, starts, strict=True)], strict=False)
        shared = [column[0] for column in takewhile(lambda column: len(set(column)) == 1, columns)]
        descending, served = _directions(shared, keys, [one for one in shared if _is_fixed(one, scan, conditions)])
        ties = Ties.SPLIT if served == len(keys) and not required.is_grouped else Ties.WHOLE
        ordering = Ordering(tuple(starts), descending, ties, moves_nulls=keys[0].moves_nulls)
        yield replace(within, ordering=ordering)


def _is_usually_empty(within: IndexRange) -> bool:
    """Whether it is the range of arrays or of null that `filters.elements` adds to a comparison."""
    for restriction in within.restrictions:
        match restriction.operator, restriction.value:
            case "<", Object(()) | Literal(False):
                return True
    return False


def _sort_start(within: IndexRange, first: Field | None) -> int:
    return next(at for at, field in enumerate(fields_of(within.index)) if field == first)


def _directions(
    fields: Sequence[Field], keys: Sequence[PathKey], fixed: Container[Field]
) -> tuple[tuple[bool, ...], int]:
    """Return the directions in which to read some leading fields, and how many keys that serves."""
    descending, served = list[bool](), 0
    for field in fields:
        if served == len(keys) or (field != keys[served].field and field not in fixed):
            break
        descending.append(keys[served].descending)
        served += field == keys[served].field
    return tuple(descending), served
