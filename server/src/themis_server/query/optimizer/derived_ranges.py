"""Uses an expression or partial index when equalities fix all its inputs, as `a == x` determines `LOWER(a)`.

Whether the index contains the matches depends on the values, so `execution.derived_values` decides that at run time.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import takewhile

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.indexing.expressions import parse_expression, paths_in
from themis_server.query.indexing.legacy import readable
from themis_server.query.optimizer.constraints import PredicateAnalyzer, Term
from themis_server.query.optimizer.index_fields import usable_indexes
from themis_server.query.planner.steps import DerivedValues, IndexRange, Scan, Spellings
from themis_server.query.tree import Array, Attribute, Name, Node
from themis_server.query.walk import nodes
from themis_server.storage.references import EDGE_ENDPOINTS


def derived_ranges(scan: Scan, conditions: Sequence[Node]) -> Iterator[IndexRange]:
    """Yield a range for each index whose predicate and leading fields follow from the equalities of a conjunction."""
    for index in readable(scan.collection.indexes):
        if index.inputs and not index.is_geo and (found := _derived_range(index, scan, conditions)):
            yield found


def _derived_range(index: Index, scan: Scan, conditions: Sequence[Node]) -> IndexRange | None:
    fields = list(map(parse_field, index.fields))
    where = "" if index in usable_indexes(scan) else index.where
    inputs = {one for text in (where, *[field.expression for field in fields]) for one in _inputs(text)}
    implied = PredicateAnalyzer(scan.variable, inputs.union(fields)).implied_by(conditions)
    if len(implied) != 1 or any(field.each for field in fields):  # documents with an empty array have no entry
        return None
    known = {term.field: term for term in implied[0] if term.operator == "==" or isinstance(term.value, Spellings)}

    def is_determined(text: str) -> bool:
        return all(one in known and one.names[0] not in EDGE_ENDPOINTS for one in _inputs(text))

    def derived(text: str, *, is_predicate: bool = False) -> DerivedValues:
        used = _inputs(text)
        columns = tuple([_values(known[one]) for one in used])
        return DerivedValues(text, tuple([one.names for one in used]), columns, is_predicate)

    leading = list(takewhile(lambda one: one in known or (one.expression and is_determined(one.expression)), fields))
    if not leading or not is_determined(where) or (not where and known.keys() >= set(leading)):
        return None
    terms = [known.get(one) or Term(one, "IN", derived(one.expression)) for one in leading]
    equal, is_list = tuple([one.value for one in terms]), tuple([one.operator == "IN" for one in terms])
    return IndexRange(index, equal, is_list, when=derived(where, is_predicate=True) if where else None)


def _values(term: Term) -> Node:
    return term.value if term.operator == "IN" else Array((term.value,))


def _inputs(text: str) -> list[Field]:
    """Return the attributes that an expression of an index reads."""
    paths = paths_in(parse_expression(text)) if text else ()
    names = [[one.name for one in nodes(path) if isinstance(one, Name | Attribute)] for path in paths]
    return list(dict.fromkeys([Field(tuple(reversed(one))) for one in names]))
