"""Counts index entries instead of documents."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from themis_server.indexes.secondary.entries import Field, parse_field
from themis_server.indexes.secondary.routes import route_rank
from themis_server.query.optimizer.index_ranges import candidate_ranges, is_exact, route_of
from themis_server.query.optimizer.scans import Steps, following_conditions, rewrite_scans
from themis_server.query.optimizer.simplification import Simplifier
from themis_server.query.planner.analysis import conjuncts, used_variables
from themis_server.query.planner.steps import IndexRange, Limit, Scan
from themis_server.query.tree import Node


def select_index_count(steps: Steps, is_nested: bool) -> Steps:
    """Index-only count: if documents are only filtered, and by exactly an index range, count the entries in it.

    >>> explain("FOR i IN items FILTER i.price < 5 COLLECT WITH COUNT INTO n RETURN n")
    FOR i IN items                   about 165 rows; index-only count using price (price)
      FILTER i.price < 5             about 165 rows
      COLLECT AGGREGATE n = COUNT()  about 1 row
      RETURN n                       about 1 row

    Does not apply before a LIMIT. Documents are still read if a value is an array, an object or a long string.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        within, later = scan.index_range, steps[at + 1 + len(list(following_conditions(steps, at))) :]
        if not isinstance(within, IndexRange) or within.ordering is not None:
            return scan
        if any(isinstance(step, Limit) or scan.variable.id in used_variables(step) for step in later):
            return scan
        filters = list(following_conditions(steps, at))
        if (exact := exact_range(scan, filters)) is None:
            if (scalar := _range_without_arrays(scan, within, filters)) is None:
                return scan
            return replace(scan, index_range=replace(within, counted=True, without_arrays=scalar))
        route = route_of(scan, within)
        if route is not None and (route.is_unique or route_of(scan, exact) is None):
            return scan
        others = [one for one in (replace(within, alternatives=()), *within.alternatives) if one != exact]
        return replace(scan, index_range=replace(exact, counted=True, alternatives=tuple(others)))

    return rewrite_scans(steps, rewrite)


def _range_without_arrays(scan: Scan, within: IndexRange, filters: Sequence[Node]) -> IndexRange | None:
    """Return the exact range of a union whose other operands are for arrays, as in a filter that matches elements."""
    scalars: tuple[str, ...] = ()
    for field in map(parse_field, within.index.fields if within.union else ()):
        if field != Field(field.names[:1]):
            break
        scalars += field.names
        simplifier = Simplifier(documents={scan.variable.id: replace(scan.collection, scalars=scalars)})
        exact = exact_range(scan, list(map(simplifier.condition, filters)))
        if exact is not None and (exact.index, exact.used_fields) == (within.index, len(scalars)):
            return exact
    return None


def exact_range(scan: Scan, filters: Sequence[Node]) -> IndexRange | None:
    """Return a range with one entry for each document that passes some filters, if there is one."""
    conditions = [part for one in filters if scan.variable.id in used_variables(one) for part in conjuncts(one)]
    found = [one for one in candidate_ranges(scan, conditions) if is_exact(one, conditions, scan)]
    return max(found, key=lambda one: (route_rank(route_of(scan, one)), not one.index.sparse), default=None)
