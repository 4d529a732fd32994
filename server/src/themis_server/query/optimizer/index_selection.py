"""Chooses among the index ranges that can serve a scan."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from typing import Final

import msgspec

from themis_server.indexes.secondary.routes import route_rank
from themis_server.query.optimizer.constraints import (
    scan_conditions,
)
from themis_server.query.optimizer.index_ranges import (
    candidate_ranges,
    range_rank,
    route_of,
)
from themis_server.query.optimizer.scans import Steps, rewrite_scans
from themis_server.query.planner.steps import (
    DerivedValues,
    IndexRange,
    Scan,
)
from themis_server.query.tree import Node

_ALTERNATIVES_MAX: Final = 3


def select_index(steps: Steps, is_nested: bool) -> Steps:
    """Index selection: scan the range of an index that matches equalities on a prefix and a range on the next field.

    Unless statistics have chosen, an index that can be routed wins, then the one that matches most fields. Up to three
    alternatives are compared at run time. A disjunction is the union of a range for each operand. The filters remain.

    >>> explain("FOR i IN items FILTER i.price < 5 RETURN i")
    FOR i IN items        about 165 rows; index range scan using price (price)
      FILTER i.price < 5  about 165 rows
      RETURN i            about 165 rows

    Does not apply after a key lookup was chosen, or unless the first field and every array field have a predicate.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        if scan.key is not None or scan.candidate is None or not scan.collection.indexes:
            return scan
        if not (ranked := ranked_candidates(scan, scan_conditions(steps, at))):
            return scan
        best = ranked[min(scan.candidate, len(ranked) - 1)]
        return msgspec.structs.replace(scan, index_range=with_alternatives(best, ranked))

    return rewrite_scans(steps, rewrite)


def with_alternatives(best: IndexRange, ranked: list[IndexRange]) -> IndexRange:
    """Return one of some candidates, with those that may be more selective for the values of an execution."""
    alternatives = [one for one in undominated(ranked) if one is not best]
    kept = alternatives[:_ALTERNATIVES_MAX]
    if not any(map(_serves_all_values, (best, *kept))):
        kept += list(filter(_serves_all_values, alternatives))[:1]
    return msgspec.structs.replace(best, alternatives=tuple(kept))


def _serves_all_values(within: IndexRange) -> bool:
    return not (within.index.sparse or within.unless or DerivedValues in map(type, (within.when, *within.equal)))


def ranked_candidates(scan: Scan, conditions: Sequence[Node]) -> list[IndexRange]:
    """Return the ranges that can serve a scan, the most promising first."""
    return sorted(candidate_ranges(scan, conditions), key=partial(_routed_rank, scan), reverse=True)


def _routed_rank(scan: Scan, index_range: IndexRange) -> tuple[int, ...]:
    index = index_range.index
    is_usable = not index.sparse or len(index_range.equal) + bool(index_range.restrictions) == len(index.fields)
    # For other scans statistics decide, and all releases in a cluster must split their default plans alike.
    return is_usable or not scan.is_upsert_search, route_rank(route_of(scan, index_range)), *range_rank(index_range)


def undominated(candidates: list[IndexRange]) -> Iterator[IndexRange]:
    """Skip each index that uses a subset of an earlier one's fields: it cannot be more selective."""
    earlier: list[set[str]] = []
    for index_range in candidates:
        if index_range.union or index_range.unless or any("[*]" in field for field in index_range.index.fields):
            yield index_range
            continue
        used = set(index_range.index.fields[: len(index_range.equal) + bool(index_range.restrictions)])
        used |= {f"where {index_range.index.where}"} if index_range.index.where else set()
        if not any(used <= fields for fields in earlier):
            yield index_range
            if _serves_all_values(index_range):
                earlier.append(used)
