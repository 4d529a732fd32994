"""Derives the index ranges that contain all matches of a scan's conditions."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import takewhile
from operator import eq
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.indexes.secondary.routes import IndexRoute, best_route
from themis_server.query.indexing.expressions import parse_expression
from themis_server.query.optimizer.constraints import (
    DISJUNCTS_MAX,
    FALSY,
    ID,
    KEY,
    KEY_FIELDS,
    Conjunction,
    Disjunction,
    PredicateAnalyzer,
    Term,
    without_surplus,
)
from themis_server.query.optimizer.derived_ranges import derived_ranges
from themis_server.query.optimizer.index_fields import usable_indexes
from themis_server.query.optimizer.key_lookup import key_term
from themis_server.query.optimizer.predicates import binary, is_ordering, joined
from themis_server.query.planner.analysis import is_infallible, used_variables
from themis_server.query.planner.steps import (
    DerivedValues,
    GeoRange,
    IndexRange,
    PartialIndex,
    Restriction,
    Scan,
    Spellings,
)
from themis_server.query.tree import Array, Attribute, Call, Current, Expansion, Literal, Node
from themis_server.query.values.arrays import NUMBERS
from themis_server.query.walk import nodes
from themis_server.storage.references import EDGE_ENDPOINTS

_ELEMENTS_MAX: Final = 4
"""Of the elements that an array must have, this many are candidates."""
_UNIONS_MAX: Final = 4
"""Of the disjunctions that need several indexes, this many are candidates. Each is compared with all conditions."""


def candidate_ranges(scan: Scan, conditions: Sequence[Node]) -> list[IndexRange]:
    """Return the ranges, and unions of ranges, that each contain all matches of a conjunction."""
    named = [node for one in conditions for node in nodes(one) if isinstance(node, Attribute | Literal)]
    mentioned = {node.name if isinstance(node, Attribute) else node.value for node in named}
    indexes = [index for index in usable_indexes(scan) if "_key" in index.fields or mentioned & set(index.attributes)]
    found: list[IndexRange | None] = []
    for index in indexes:
        implied = _implied(scan, conditions, [index])
        found += [_range_in(index, one) for one in (implied, *_other_elements(implied))]
    if len(indexes) > 1:
        parts = [_implied(scan, [condition], indexes) for condition in conditions]
        shared = without_surplus([term for part in parts if len(part) == 1 for term in part[0]])
        unions = [best_union(indexes, part, shared) for part in parts if len(part) > 1]
        mixed = [union for union in unions if union and any(one.index != union.index for one in union.union)]
        found += sorted(mixed, key=range_rank, reverse=True)[:_UNIONS_MAX]
    if scan.is_upsert_search:  # it needs any index that can serve, to insert only once
        found += derived_ranges(scan, conditions)
    narrowed = {one.index for one in found if one is not None}
    unused = [one for one in scan.partial_indexes if one.definition in set(scan.collection.indexes) - narrowed]
    return list(dict.fromkeys(filter(None, [*found, *[_partial_range(one, scan, conditions) for one in unused]])))


def _partial_range(partial: PartialIndex, scan: Scan, conditions: Sequence[Node]) -> IndexRange | None:
    """Return a lookup that avoids the excluded value; else the whole index, unless a join would read it repeatedly."""
    index = partial.definition
    if partial.excluded is not None:
        found = range_of(index, scan, conditions)
        if found is None or found.union or found.unless or not found.equal:
            return None
        if found.is_list[0]:
            spellings = found.equal[0]
            return replace(found, unless=binary(partial.excluded, "IN", spellings)) if _is_one_key(spellings) else None
        return replace(found, unless=binary(found.equal[0], "==", partial.excluded))
    is_joined = any([len(used_variables(one)) > 1 for one in conditions if one not in partial.guaranteed])
    if is_joined or index.sparse or any([field.each for field in _fields(index)]):
        return None
    return IndexRange(index=index, equal=(), is_list=())


def range_of(index: Index, scan: Scan, conditions: Sequence[Node]) -> IndexRange | None:
    """Return the tightest range or union of ranges in one index; None if the conditions do not narrow it."""
    return _range_in(index, _implied(scan, conditions, [index]))


def indexed_fields(scan: Scan) -> set[Field]:
    """Return the fields of all indexes of a scan's collection."""
    return {field for index in scan.collection.indexes for field in _fields(index)}


def constrains_indexed_field(scan: Scan, condition: Node) -> bool:
    """Whether a condition may help to find a scan's documents by key or in an index."""
    implied = PredicateAnalyzer(scan.variable, {*KEY_FIELDS, *indexed_fields(scan)}, has_subqueries=True).implied_by(
        [condition]
    )
    return any(term.field for terms in implied for term in terms)


def _fields(index: Index) -> list[Field]:
    return [parse_field(field) for field in index.fields]


def _implied(scan: Scan, conditions: Sequence[Node], indexes: Sequence[Index]) -> Disjunction:
    fields = {field for index in indexes for field in _fields(index)}
    found = PredicateAnalyzer(scan.variable, fields | {ID} if KEY in fields else fields).implied_by(conditions)
    return [tuple(filter(None, [key_term(term, scan.collection.name) for term in terms])) for terms in found]


def _other_elements(implied: Disjunction) -> list[Disjunction]:
    """A range follows the first element that an array must have. Another may be rarer, so put each first."""
    if len(implied) != 1:
        return []
    required = [term for term in implied[0] if term.element and term.operator in ("==", "IN")]
    return [[(term, *implied[0])] for term in required[1:_ELEMENTS_MAX]]


def _range_in(index: Index, implied: Disjunction) -> IndexRange | None:
    if len(implied) > 1:
        split = [part for terms in implied for part in _split_bounds(_fields(index), terms)]
        implied = split if len(split) <= DISJUNCTS_MAX else implied
    return _union([(terms, _match(index, terms)) for terms in implied])


def _split_bounds(fields: Sequence[Field], terms: Conjunction) -> Iterator[Conjunction]:
    """Split `a >= x && b > y` into `a > x` and `a == x && b > y`, so that the ties in `a` are not all read."""
    if len(fields) < 2 or fields[0].each or not _terms_on(fields[1], terms):
        yield terms
    elif _equality(on_first := _terms_on(fields[0], terms)) is not None:
        yield from _split_bounds(fields[1:], terms)
    else:
        closed = [term for term in on_first if term.operator in ("<=", ">=")][-2:]
        yield tuple([term._replace(operator=term.operator[0]) if term in closed else term for term in terms])
        for term in closed:
            yield from _split_bounds(fields[1:], (term._replace(operator="=="), *terms))


def best_union(indexes: Sequence[Index], disjunction: Disjunction, shared: Conjunction = ()) -> IndexRange | None:
    """Return the union of the best range for each operand of a disjunction; `shared` terms hold for them all."""
    unaided = [None, *[_match(index, shared) for index in indexes]]
    chosen = []
    for terms in disjunction:
        found = [one for index in indexes if (one := _match(index, terms + shared)) not in unaided]
        chosen.append((terms, max(filter(None, found), key=range_rank, default=None)))
    return _union(chosen)


def _union(parts: Sequence[tuple[Conjunction, IndexRange | None]]) -> IndexRange | None:
    """Combine the ranges of a disjunction's operands. One without a range needs a precondition that may rule it out."""
    ranges: dict[IndexRange, None] = {}
    unserved: list[Node] = []
    for terms, found in parts:
        preconditions = [term.value for term in terms if term.field is None]
        if found is not None:
            preconditions += _satisfiable(terms) if len(parts) > 1 else ()
            ranges[replace(found, when=joined("&&", preconditions)) if preconditions else found] = None
        elif preconditions:
            unserved.append(joined("&&", preconditions))
        else:
            return None
    needed = [one for one in ranges if not any(other is not one and _contains(other, one) for other in ranges)]
    if not needed:
        return None
    weakest, *others = sorted(needed, key=range_rank)  # the first stands for the union when ranges are compared
    return replace(weakest, union=tuple(others), unless=joined("||", unserved) if unserved else None)


def _satisfiable(terms: Conjunction) -> Iterator[Node]:
    """`a == x && a < y` has matches only if `x != y`. Expanding a keyset condition gives such disjuncts."""
    known = {term.field: term.value for term in terms if term.operator == "==" and not term.element}
    for term in terms:
        if term.operator in ("<", ">", "!=") and term.field in known:
            yield from filter(is_infallible, [binary(known[term.field], "!=", term.value)])


def _contains(wide: IndexRange, narrow: IndexRange) -> bool:
    prefix = len(wide.equal)
    if wide.when or (wide.index, wide.equal, wide.is_list) != (
        narrow.index,
        narrow.equal[:prefix],
        narrow.is_list[:prefix],
    ):
        return False
    return not wide.restrictions or (len(narrow.equal) == prefix and set(wide.restrictions) < set(narrow.restrictions))


def _match(index: Index, terms: Conjunction) -> IndexRange | None:
    """Return the range for equalities on the leading fields and restrictions on the next; None if there are none."""
    fields = _fields(index)
    if any(field.each and not _terms_on(field, terms) for field in fields):
        return None  # documents with an empty array have no entry
    equal: list[Term] = []
    restrictions: tuple[Restriction, ...] = ()
    for field in fields:
        found = _terms_on(field, terms)
        if (equality := _equality(found)) is None:
            restrictions = tuple(_restrictions([term for term in found if term.element == found[0].element]))
            break
        equal.append(_without_excluded(equality, found))
    if not equal and not restrictions:
        return None
    values, is_list = tuple([term.value for term in equal]), tuple([term.operator == "IN" for term in equal])
    return IndexRange(index=index, equal=values, is_list=is_list, restrictions=restrictions)


def _without_excluded(equality: Term, terms: Sequence[Term]) -> Term:
    """Remove from an IN list the values that other terms rule out."""
    tests = [
        binary(Current(), term.operator, term.value)
        for term in terms
        if term.operator in ("!=", "NOT IN") and term.element == equality.element == 0 and is_infallible(term.value)
    ]
    if equality.operator != "IN" or not tests:
        return equality
    return equality._replace(value=Expansion(equality.value, where=joined("&&", tests)))


def _restrictions(terms: Iterable[Term]) -> Iterator[Restriction]:
    """No comparison warns after a term that excludes strings, as IS_NUMBER does."""
    meets_strings = True
    for term in terms:
        yield Restriction(term.operator, term.value, warns=term.warns and meets_strings)
        meets_strings &= not (term.operator == "<" and isinstance(term.value, Literal) and term.value.value == "")


def _terms_on(field: Field, terms: Iterable[Term]) -> list[Term]:
    return [term for term in terms if term.field == field]


def _equality(terms: Sequence[Term]) -> Term | None:
    return next((term for operator in ("==", "IN") for term in terms if term.operator == operator), None)


def range_rank(within: IndexRange) -> tuple[int, ...]:
    """Return a key by which the range that is probably narrower is greater."""
    bounds = (within.low is not None) + (within.high is not None)
    return len(within.equal), bounds, bool(within.restrictions), bool(within.index.where), len(within.index.stored)


def is_unselective(within: IndexRange | GeoRange | None) -> bool:
    """Whether there is no range, or one that usually keeps most documents, as for `!=`. Searches take precedence."""
    if not isinstance(within, IndexRange):
        return within is None
    return any(
        all(value is FALSY for value in one.equal)
        and all(each.operator in ("!=", "NOT IN") for each in one.restrictions)
        for one in (within, *within.union)
    )


def without_unselective_range(scan: Scan) -> Scan:
    """Prepare a scan for a search or a hash join. A range that remains is tried first."""
    return replace(scan, index_range=None) if is_unselective(scan.index_range) else scan


def is_exact(within: IndexRange, conditions: Sequence[Node], scan: Scan) -> bool:
    """Whether a range has one entry for each match of the conditions, and no others."""
    fields, prefix = _fields(within.index), len(within.equal)
    repeated = [field for at, field in enumerate(fields) if at >= prefix or within.is_list[at]]
    if any(field.each for field in repeated) or any(field.names[0] in EDGE_ENDPOINTS for field in fields):
        return False
    analyzer = PredicateAnalyzer(scan.variable, fields)
    guaranteed = next((one.guaranteed for one in scan.partial_indexes if one.definition == within.index), ())
    # An index orders a numeric string against a number by its type, where the filter fails.
    guaranteed = tuple([one for one in guaranteed if not _orders_against_number(one)])
    if any([_orders_against_number(parse_expression(field.expression)) for field in fields if field.expression]):
        return False
    # One on a field of the range is still needed, since the range is derived from it.
    used = PredicateAnalyzer(scan.variable, fields[: prefix + 1])
    implied = analyzer.implied_by([one for one in conditions if one not in guaranteed or any(used.implied_by([one]))])
    if within.union or not analyzer.is_exact or len(implied) != 1:
        return False
    enforced = {(fields[at], "IN" if within.is_list[at] else "==", value) for at, value in enumerate(within.equal)}
    enforced |= {(fields[prefix], one.operator, one.value) for one in within.restrictions}
    return enforced == {term[:3] for term in implied[0]} and sum([bool(term.element) for term in implied[0]]) <= 1


def _orders_against_number(node: Node) -> bool:
    return any(
        one.value.__class__ in NUMBERS if isinstance(one, Literal) else getattr(one, "kind", "") in ("int", "float")
        for comparison in filter(is_ordering, nodes(node))
        for one in nodes(comparison)
    )


def route_of(scan: Scan, within: IndexRange) -> IndexRoute | None:
    """Return the route by which a range can be read with one value, if any."""
    # Where a key has several spellings, the scan reads the shards of them all.
    lists = [is_list and not _is_one_key(value) for value, is_list in zip(within.equal, within.is_list, strict=True)]
    single = within.equal[: (*lists, True).index(True)]
    shared = [len(list(takewhile(bool, map(eq, single, one.equal)))) for one in within.union]
    return _route(scan, within, min([len(single), *shared]))


def _is_one_key(values: Node) -> bool:
    match values:
        case Spellings(is_list=False) | DerivedValues() | Call("KEY_SPELLINGS") | Call("TIME_SPELLINGS", (Array(),)):
            return True
    return False


def union_routes_of(scan: Scan, within: IndexRange) -> tuple[IndexRoute, ...]:
    """Return the routes by which a range can be read with several values: one, or those of several unique indexes."""
    by_index: dict[Index, list[IndexRange]] = {}
    for one in (within, *within.union):
        by_index.setdefault(one.index, []).append(one)
    routes = []
    for first, *others in by_index.values():
        route = _route(scan, replace(first, union=tuple(others)), min([len(one.equal) for one in (first, *others)]))
        if route is None or (len(by_index) > 1 and not route.is_unique):
            return ()
        routes.append(route)
    return tuple(routes)


def _route(scan: Scan, within: IndexRange, fields: int) -> IndexRoute | None:
    index = within.index
    for one in (within, *within.union):
        may_be_null = len(one.equal) + (one.low is not None) < len(index.fields)
        if one.index != index or one.unless or (index.sparse and may_be_null):
            return None
    return best_route(scan.collection.routes, index, fields)
