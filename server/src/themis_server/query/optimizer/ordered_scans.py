"""Selects ordered index scans for sorts with a limit."""

from __future__ import annotations

from itertools import takewhile
from operator import eq

import msgspec

from themis_server.indexes.secondary.entries import parse_field
from themis_server.query.optimizer.constraints import (
    scan_conditions,
)
from themis_server.query.optimizer.index_fields import field_of
from themis_server.query.optimizer.index_ranges import (
    ordered_indexes,
    range_of,
    route_of,
)
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.steps import (
    Compute,
    Filter,
    GeoRange,
    IndexRange,
    Scan,
    Sort,
)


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
    sorted_by = [field_of(key.value, scan.variable) if key.descending == descending else None for key in sort.keys]
    conditions = scan_conditions(steps, 0)
    best: IndexRange | None = None
    global_indexes = [one.index for one in scan.collection.routes if not one.is_unique]
    for index in ordered_indexes(scan) if route is None else global_indexes:
        fields = [parse_field(field) for field in index.fields]
        if index.sparse or any(field.each for field in fields):
            continue
        found = range_of(index, scan, conditions)
        if found is None or found.union or found.unless:
            found = IndexRange(index=index, equal=(), is_list=())
        equal = found.equal[: (*found.is_list, True).index(True)]
        for prefix in range(len(equal), -1 if chosen is None else len(chosen.equal) - 1, -1):
            common = len(list(takewhile(bool, map(eq, fields[prefix:], sorted_by))))
            # There may be many ties in some of the keys, and all would have to be read.
            is_risky = common < len(sorted_by) and chosen is not None and (chosen.index != index or chosen.union)
            if common and not is_risky and (best is None or (prefix, common) > (len(best.equal), best.sorted_fields)):
                best = IndexRange(
                    index=index,
                    equal=tuple(equal[:prefix]),
                    is_list=(False,) * prefix,
                    restrictions=found.restrictions if prefix == len(found.equal) else (),
                    limit=sort.limit,
                    descending=descending,
                    sorted_fields=common,
                )
    return steps if best is None else (msgspec.structs.replace(scan, index_range=best), *steps[1:])
