"""Selects ordered index scans, which stop early, and skip scans, which read one document for each value."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Final

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Ties
from themis_server.indexes.secondary.routes import route_rank
from themis_server.query.execution.offset_seek import OFFSET_MIN
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_orderings import (
    fields_of,
    null_placement,
    ordered_ranges,
    path_keys,
    ranges_with,
)
from themis_server.query.optimizer.index_ranges import is_exact, range_rank, route_of
from themis_server.query.optimizer.required_order import (
    DistinctFields,
    Requirement,
    consumer_position,
    distinct_fields,
    requirement_of,
)
from themis_server.query.optimizer.scans import (
    Steps,
    following_conditions,
    gives_one_row,
    multiplies_rows,
    rewrite_scans,
)
from themis_server.query.planner.analysis import has_writing_subquery, only_reads
from themis_server.query.planner.effects import may_fail
from themis_server.query.planner.steps import (
    GeoRange,
    GraphSearch,
    IndexRange,
    Limit,
    Loop,
    Ordering,
    Scan,
    Sort,
    Step,
    Unnest,
)
from themis_server.query.tree import Node
from themis_server.query.walk import nodes

_LAZY_ROWS_MAX: Final = 1000
"""For a greater LIMIT without an order, a range is read as a whole or the collection is scanned."""


def select_ordered_index(steps: Steps, is_nested: bool) -> Steps:
    """Ordered index scan: read in the order that later steps require, and stop once enough rows have reached them.

    This serves a top-k sort, a plain LIMIT, MIN, MAX and the first groups of a COLLECT. The ranges of an IN list or a
    disjunction are merged. Other indexes that the filters narrow compete with it at run time.

    >>> explain("FOR i IN items SORT i.price LIMIT 3 RETURN i")
    FOR i IN items  about 3 rows; ordered index scan using price
      SORT i.price  about 3 rows; top-k sort, k = 3
      LIMIT 3       about 3 rows
      RETURN i      about 3 rows

    Does not apply unless the first sort key follows fields with `==` or IN; nor in place of a key lookup, a routed
    lookup, a search or a hash join.
    """
    for at in range(len(steps)):  # a sort may move meanwhile
        if not isinstance(step := steps[at], Scan) or not _is_open(step):
            continue
        tried = _with_sort_at_limit(steps, at)
        if (required := requirement_of(tried, at)) is None and step.order is None:
            tried, required = _with_incremental_sort(steps, at)
        if required is None:
            continue
        places_nulls = null_placement(step, required) is not None
        if (found := ordered_range(step, scan_conditions(steps, at), required)) is not None:
            if found.ordering is not None and not places_nulls and (offset := _skippable(tried, at, step, found)):
                found = replace(found, ordering=replace(found.ordering, offset=offset), alternatives=())
            ordered = replace(step, index_range=replace(found, limit=max(required.limit, 1)), order=None)
            steps = (*tried[:at], ordered, *tried[at + 1 :])
    return steps


def _is_open(scan: Scan) -> bool:
    """Whether no better access method has been chosen."""
    chosen = scan.index_range
    if not scan.collection.indexes or scan.key or scan.knn or scan.fulltext or isinstance(chosen, GeoRange):
        return False
    if chosen is None:
        return not scan.build_keys
    return (route := route_of(scan, chosen)) is None or not route.is_unique


def _with_sort_at_limit(steps: Steps, at: int) -> Steps:
    """Move the sort after a scan past the joins that separate it from a LIMIT. It is stable, so the rows stay."""
    start = consumer_position(steps, at)
    sort = steps[start]
    if not isinstance(sort, Sort) or sort.limit is not None or any(map(multiplies_rows, steps[:at])):
        return steps
    end = consumer_position(steps, start)
    match steps[end]:
        case Limit(offset, int(count), False) if end > start + 1 and all(map(_may_run_early, steps[start:end])):
            if not any(map(has_writing_subquery, steps)):
                return (*steps[:start], *steps[start + 1 : end], replace(sort, limit=offset + count), *steps[end:])
    return steps


def _with_incremental_sort(steps: Steps, at: int) -> tuple[Steps, Requirement | None]:
    """Let the sort after the first loop stream, if a LIMIT comes later. That only gives the size of the first batch."""
    start = consumer_position(steps, at)
    sort = steps[start]
    if isinstance(sort, Sort) and sum([isinstance(one, Loop) for one in steps[:start]]) == 1:
        match steps[consumer_position(steps, start)]:
            case Limit(offset, int(count), False) if count and all(map(only_reads, steps)):
                before, after = steps[:start], steps[start + 1 :]
                required = requirement_of((*before, replace(sort, limit=offset + count), *after), at)
                return (*before, replace(sort, is_incremental=True), *after), required
    return steps, None


def _may_run_early(step: Step) -> bool:
    """Whether a few rows beyond the LIMIT can neither fail in a step nor multiply without bounds."""
    if isinstance(step, Scan) and not (step.key or step.index_range or step.build_keys):
        return False
    return (
        only_reads(step)
        and (isinstance(step, Sort) or not may_fail(step))
        and not any(isinstance(node, Unnest | GraphSearch) for node in nodes(step))
    )


def ordered_range(scan: Scan, conditions: Sequence[Node], required: Requirement) -> IndexRange | None:
    """Return the best range in which a scan can stop early, with the ranges chosen so far as its alternatives."""
    chosen = scan.index_range if isinstance(scan.index_range, IndexRange) else None
    if path_keys(scan, conditions, required):
        best = max(ordered_ranges(scan, conditions, required), key=partial(_rank, scan), default=None)
    elif chosen is not None and not required.is_grouped and required.limit <= _LAZY_ROWS_MAX:
        best = _lazy(chosen, is_arbitrary=required.is_arbitrary)
    else:
        return None
    if best is None or best.ordering is None or _loses_route(scan, best):
        return None
    starts_first = route_of(scan, best) is not None or chosen is None or _is_within(best, chosen)
    return replace(best, ordering=replace(best.ordering, starts_first=starts_first), alternatives=_rivals(scan, best))


def _skippable(steps: Steps, at: int, scan: Scan, within: IndexRange) -> int:
    """Return the offset of a sorted page, if it is large and each entry of a range is one of its rows."""
    start, end = at + 1 + len(list(following_conditions(steps, at))), consumer_position(steps, at)
    match steps[end : end + 2], within.ordering:
        case (Sort(is_incremental=False), Limit(offset, count)), Ordering(descending=(_, *_)) if (
            count and offset >= OFFSET_MIN
        ):
            keeps_rows = all(map(gives_one_row, (*steps[:at], *steps[start:end])))
            if keeps_rows and all(map(only_reads, steps)) and is_exact(within, scan_conditions(steps, at), scan):
                return offset
    return 0


def _lazy(within: IndexRange, *, is_arbitrary: bool) -> IndexRange:
    """Read a range in scan order or, if any rows will do, as it is stored."""
    members = (within, *within.union)
    fields = min([len(one.index.fields) - len(one.equal) for one in members]) if is_arbitrary else 0
    fixed = tuple([len(one.equal) if fields else 0 for one in members])
    ordering = Ordering(fixed_fields=fixed, descending=(False,) * fields, ties=Ties.SPLIT, is_stable=not is_arbitrary)
    return replace(within, ordering=ordering)


def _rank(scan: Scan, within: IndexRange) -> tuple[int, ...]:
    assert within.ordering is not None
    return (
        route_rank(route_of(scan, within)),
        len(within.equal) + bool(within.index.where),
        len(within.ordering.descending),
        isinstance(scan.index_range, IndexRange) and _is_within(within, scan.index_range),
        not within.index.sparse,
        *range_rank(within),
        -len(within.index.fields),
    )


def _loses_route(scan: Scan, within: IndexRange) -> bool:
    chosen = scan.index_range
    return isinstance(chosen, IndexRange) and route_of(scan, chosen) is not None and route_of(scan, within) is None


def _rivals(scan: Scan, within: IndexRange) -> tuple[IndexRange, ...]:
    """Return the ranges chosen for a scan that may have fewer entries than another one, or serve where it cannot."""
    if not isinstance(chosen := scan.index_range, IndexRange):
        return ()
    return tuple(
        [
            one
            for one in (replace(chosen, alternatives=()), *chosen.alternatives)
            if not _is_within(within, one)
            or (within.index.sparse and not one.index.sparse)
            or (scan.candidate and one.index == chosen.index != within.index)  # the other may still be building
        ]
    )


def _is_within(narrow: IndexRange, wide: IndexRange) -> bool:
    """Whether a range enforces all the conditions that another one does."""
    others = [_enforced(one) for one in (wide, *wide.union)]
    return all(any(other <= _enforced(one) for other in others) for one in (narrow, *narrow.union))


def _enforced(within: IndexRange) -> set[object]:
    fields = within.index.fields
    restricted = [(fields[len(within.equal)], one.operator, one.value) for one in within.restrictions]
    return {*zip(fields, within.equal, strict=False), *restricted, *filter(None, [within.index.where])}


def select_skip_scan(steps: Steps, is_nested: bool) -> Steps:
    """Skip scan: for DISTINCT or COLLECT on leading index fields, read one document for each value.

    The index also gives each group's count, or the extremes of its next field. Without a LIMIT, the scan gives up if
    there are many values.

    >>> explain("FOR i IN items RETURN DISTINCT i.price")
    FOR i IN items             about 22 rows; index skip scan using price, only price
      RETURN DISTINCT i.price  about 22 rows

    Does not apply to array indexes, or if other attributes are used, aggregates that depend on duplicates, or
    decimal functions.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if not _is_open(scan) or (distinct := distinct_fields(steps, at, scan)) is None:
            return scan
        chosen = scan.index_range
        if isinstance(chosen, IndexRange) and chosen.ordering is not None:
            candidates = [chosen] if chosen.ordering.ties is Ties.WHOLE else []
        else:
            found = ranges_with(min(distinct.returned), scan, scan_conditions(steps, at))
            candidates = [one for one in found if not _rivals(scan, one) and not _loses_route(scan, one)]
        skipping = filter(None, [_skipping(scan, one, distinct) for one in candidates])
        return replace(scan, index_range=max(skipping, key=partial(_rank, scan), default=chosen))

    return rewrite_scans(steps, rewrite)


def _skipping(scan: Scan, within: IndexRange, distinct: DistinctFields) -> IndexRange | None:
    """Return a range as a skip scan. Its ties are the entries that agree in all used fields, fixed ones included."""
    fields, count = fields_of(within.index), len(distinct.used)
    if within.union or set(fields[:count]) != distinct.used or any(field.each for field in fields):
        return None
    if not distinct.returned.issuperset(fields[len(within.equal) : count]):
        return None
    if any(fields[count : count + 1] != [field] for _, field in distinct.extremes):
        return None
    # Copies are not stored in scan order, and extremes are read in all shards.
    if (distinct.ties is Ties.FIRST or distinct.extremes) and route_of(scan, within) is not None:
        return None
    descending = (False,) * count
    if within.ordering is not None:
        (fixed,), descending = within.ordering.fixed_fields, within.ordering.descending
        if any(within.is_list[:fixed]) or fixed + len(descending) != count:
            return None
        descending = (descending[0],) * fixed + descending
    extremes = tuple(sorted([name for name, _ in distinct.extremes]))
    ordering = Ordering(
        fixed_fields=(0,), descending=descending, ties=distinct.ties, counts_ties=distinct.is_counted, extremes=extremes
    )
    # A few documents are read faster than their groups are aggregated one by one.
    plain = replace(within, limit=None, ordering=None, alternatives=())
    alternatives = (plain,) if (distinct.is_counted or extremes) and within.equal else ()
    return replace(within, limit=within.limit or 0, ordering=ordering, alternatives=alternatives)
