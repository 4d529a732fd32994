"""Derives the order and limit that the rest of a block requires of a scan, like PostgreSQL's query pathkeys.

Filters, LETs and joins keep the order of their input rows, so a requirement passes through them. It stems from the
scan's *consumer*: the first SORT, LIMIT, COLLECT or RETURN after it. Inside another loop it holds for each outer row.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from itertools import takewhile
from typing import Final, NamedTuple

from themis_server.indexes.secondary.entries import Field, Ties, parse_field
from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import (
    defined_variables,
    has_writing_subquery,
    is_pure,
    needs_element,
    used_variables,
)
from themis_server.query.planner.effects import has_effect, reads_digits
from themis_server.query.planner.steps import (
    Collect,
    Compute,
    Filter,
    Limit,
    Loop,
    OrderKey,
    Result,
    Scan,
    Sort,
    Step,
    Variable,
)
from themis_server.query.tree import Node
from themis_server.query.walk import children, nodes

EXTREMES: Final = ("MIN", "MAX")
_IGNORE_DUPLICATES: Final = frozenset({*EXTREMES, "UNIQUE", "SORTED_UNIQUE", "COUNT_DISTINCT", "COUNT_UNIQUE"})


class Requirement(NamedTuple):
    """Only the first `limit` rows by some keys matter; among equal ones, the first in scan order."""

    keys: tuple[OrderKey, ...]
    limit: int
    is_grouped: bool = False
    """Whether all rows with the same keys are needed together."""
    is_arbitrary: bool = False
    """Whether any rows will do."""
    not_null: Node | None = None
    """Rows in which this is null do not matter."""


class DistinctFields(NamedTuple):
    """Documents that agree in the `used` fields are interchangeable, and one of them can stand for all."""

    used: frozenset[Field]
    returned: frozenset[Field]
    """Those that are not only filtered."""
    ties: Ties
    is_counted: bool
    extremes: frozenset[tuple[str, Field | None]]
    """The aggregates, MIN or MAX, of other fields."""


def consumer_position(steps: Steps, at: int) -> int:
    """Return the position of the first step after a scan that needs more than one row at a time, or is the last."""
    return at + 1 + len(list(takewhile(_keeps_order, steps[at + 1 : -1])))


def _keeps_order(step: Step) -> bool:
    return isinstance(step, Filter | Compute | Loop) and not has_effect(step)


def requirement_of(steps: Steps, at: int) -> Requirement | None:
    """Return what is required of the scan at a position; None if all its rows are."""
    end = consumer_position(steps, at)
    own = frozenset[int]().union(*map(defined_variables, steps[at:end]))
    found = None if has_effect(steps[end]) else _required_by(steps[end], steps[end + 1 :], own)
    if found is None:
        return None
    aliases = {step.variable: step.value for step in steps[at:end] if isinstance(step, Compute)}

    def resolved(node: Node) -> Node:
        return resolved(aliases[node]) if isinstance(node, Variable) and node in aliases else node

    keys = [OrderKey(value=resolved(key.value), descending=key.descending) for key in found.keys]
    varying = [key for key in keys if own & used_variables(key.value) or not is_pure(key.value)]
    return found._replace(keys=tuple(varying), not_null=found.not_null and resolved(found.not_null))


def _required_by(consumer: Step, later: Steps, own: frozenset[int]) -> Requirement | None:
    match consumer:
        case Sort(keys, needs_last=True):
            backwards = [OrderKey(value=key.value, descending=not key.descending) for key in keys]
            return Requirement(tuple(backwards), 1, is_grouped=True)
        case Sort(keys, int(limit)):
            return Requirement(keys, limit)
        case Limit(offset, int(count), False) if not any(map(has_writing_subquery, later)):
            return Requirement((), offset + count, is_arbitrary=not any(own & used_variables(one) for one in later))
        case Collect((), (only,), None) if only.aggregate in EXTREMES and only.value is not None:
            return Requirement(
                (OrderKey(value=only.value, descending=only.aggregate == "MAX"),), 1, not_null=only.value
            )
        case Collect(groups) if groups:
            return _first_groups({group.variable: group.value for group in groups}, later)
    return None


def _first_groups(values: dict[Node, Node], later: Steps) -> Requirement | None:
    """A COLLECT produces its groups in ascending order, unless a SORT follows."""
    match next((step for step in later if not isinstance(step, Compute) or has_effect(step)), None):
        case Limit(offset, int(count), False):
            return Requirement(tuple([OrderKey(value=one) for one in values.values()]), offset + count, is_grouped=True)
        case Sort(keys, int(limit)):
            leading = takewhile(lambda key: key.value in values, keys)
            keys = tuple([OrderKey(value=values[key.value], descending=key.descending) for key in leading])
            return Requirement(keys, limit, is_grouped=True)
    return None


def distinct_fields(steps: Steps, at: int, scan: Scan) -> DistinctFields | None:
    """Return the fields of a scan's documents that matter, if duplicates are only dropped or counted."""
    between = list(takewhile(lambda step: isinstance(step, Filter | Compute | Sort), steps[at + 1 : -1]))
    match consumer := steps[at + 1 + len(between)]:
        case Result(distinct=True):
            ties, is_counted = Ties.FIRST, False
        case Collect(_, calls, None) if all(one.value is None or one.aggregate in _IGNORE_DUPLICATES for one in calls):
            ties = Ties.FIRST if any(one.aggregate == "UNIQUE" for one in calls) else Ties.ANY
            is_counted = any(one.value is None for one in calls)
        case _:
            return None
    if _needs_digits(steps[at + 1 :], scan.variable):
        return None
    extremes = frozenset[tuple[str, Field | None]]()
    if isinstance(consumer, Collect) and all(one.aggregate in EXTREMES for one in consumer.aggregates):
        fields = [(one.aggregate, field_of(one.value, scan.variable)) for one in consumer.aggregates if one.value]
        consumer, extremes = Collect(groups=consumer.groups), frozenset(fields)
    reading = [*between, consumer]
    indexed = {parse_field(field) for index in scan.collection.indexes for field in index.fields}
    used = set(_fields_in(reading, scan.variable, indexed))
    returned = set(_fields_in([step for step in reading if not isinstance(step, Filter)], scan.variable, indexed))
    if None in used or not returned or not all(map(is_pure, reading)):
        return None
    return DistinctFields(frozenset(filter(None, used)), frozenset(filter(None, returned)), ties, is_counted, extremes)


def _needs_digits(steps: Steps, document: Variable) -> bool:
    """Whether a decimal function gets a value from a document. Equal index entries may differ in trailing zeros."""
    derived = {document.id}
    for step in steps:
        parts = list(nodes(step))
        for one in parts:
            if isinstance(one, Step) and derived & used_variables(one):
                derived |= defined_variables(one)
        if any(reads_digits(one) and (derived & used_variables(one) or needs_element(one)) for one in parts):
            return True
    return False


def _fields_in(parts: Iterable[Node], document: Variable, indexed: set[Field]) -> Iterator[Field | None]:
    """Yield the indexed fields that expressions read, and None for each other use of the document."""
    for node in parts:
        if (field := field_of(node, document)) in indexed or node == document:
            yield field
        else:
            yield from _fields_in(children(node), document, indexed)
