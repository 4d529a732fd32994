"""Moves counts and extremes into subqueries of their own, if an index then answers each without reading all rows."""

from __future__ import annotations

from itertools import takewhile

from msgspec.structs import replace

from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.fulltext_search import decided_filters
from themis_server.query.optimizer.index_counts import exact_range
from themis_server.query.optimizer.index_orderings import ordered_ranges, path_keys
from themis_server.query.optimizer.predicate_pushdown import push_down_predicates
from themis_server.query.optimizer.predicates import call, substituted
from themis_server.query.optimizer.required_order import Requirement, requirement_of
from themis_server.query.optimizer.scans import Steps
from themis_server.query.optimizer.searches import SearchSite
from themis_server.query.planner.analysis import is_pure, only_reads
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Compute,
    Filter,
    Limit,
    Result,
    Scan,
    Sort,
    Subplan,
)
from themis_server.query.planner.variables import VariableAllocator
from themis_server.query.tree import Call, Node
from themis_server.query.walk import nodes


def split_full_count(steps: Steps, variables: VariableAllocator) -> Steps:
    """Compute `full_count` from index entries, so that its LIMIT can stop the scan."""
    start = len(list(takewhile(lambda step: isinstance(step, Compute | Filter), steps)))
    for end, step in enumerate(steps):
        is_counted = isinstance(step, Limit) and step.full_count and all(map(only_reads, steps))
        if is_counted and (count := counting(steps[start:end], variables)) is not None:
            let = Compute(variable=variables.variable("full_count"), value=count, is_full_count=True)
            return (*steps[:start], let, *steps[start:end], replace(step, full_count=False), *steps[end + 1 :])
    return steps


def counting(steps: Steps, variables: VariableAllocator) -> Node | None:
    """Return the number of rows of a scan's steps; None unless indexes give both that and the first of the rows."""
    if not steps or not isinstance(scan := steps[0], Scan):
        return None
    steps = (scan, *push_down_predicates(steps[1:], True))
    source = _filtered_scan(steps)
    rest, conditions = steps[len(source) :], scan_conditions(source, 0)
    if not source or not all(isinstance(step, Compute | Sort) for step in rest):
        return None
    if not _is_counted_search(scan, source, rest):
        if not _is_countable(scan, source):
            return None
        for required in [Requirement(step.keys, 1) for step in rest if isinstance(step, Sort)]:
            if path_keys(scan, conditions, required) and not any(ordered_ranges(scan, conditions, required)):
                return None
    return _subquery(scan, source, AggregateCall(variable=scan.variable, aggregate="COUNT", value=None), variables)


def _is_counted_search(scan: Scan, source: Steps, rest: Steps) -> bool:
    """Whether the postings of a full-text search give its number of rows, and its first rows."""
    site = SearchSite(scan, (*source[1:], *rest))
    first = site.sort and site.definition(site.sort.keys[0].value)
    is_ranked = isinstance(first, Call) and first.name in ("BM25", "TFIDF")
    return (site.sort is None or is_ranked) and bool(decided_filters(site))


def split_aggregates(steps: Steps, variables: VariableAllocator) -> Steps:
    """Give each of several MIN, MAX and COUNT aggregates over a filtered scan its own subquery."""
    start = len(list(takewhile(lambda step: isinstance(step, Compute), steps)))
    source = _filtered_scan(steps[start:])
    end = start + len(source)
    match steps[start], steps[end]:
        case Scan() as scan, Collect((), calls, None) if len(calls) > 1:
            if all(_has_index(scan, source, one) for one in calls):
                lets = [Compute(variable=one.variable, value=_subquery(scan, source, one, variables)) for one in calls]
                return (*steps[:start], *lets, *steps[end + 1 :])
    return steps


def _filtered_scan(steps: Steps) -> Steps:
    """Return a leading scan and its filters, as far as they can be copied."""
    if not isinstance(steps[0], Scan) or not is_pure(steps[0]):
        return ()
    return (steps[0], *takewhile(_is_plain_filter, steps[1:]))


def _is_plain_filter(step: Node) -> bool:
    return isinstance(step, Filter) and is_pure(step) and not any(isinstance(node, Subplan) for node in nodes(step))


def _is_countable(scan: Scan, source: Steps) -> bool:
    return len(source) == 1 or exact_range(scan, scan_conditions(source, 0)) is not None


def _has_index(scan: Scan, source: Steps, aggregate: AggregateCall) -> bool:
    if aggregate.value is None:
        return _is_countable(scan, source)
    required = requirement_of((*source, Collect(groups=(), aggregates=(aggregate,))), 0)
    return required is not None and any(ordered_ranges(scan, scan_conditions(source, 0), required))


def _subquery(scan: Scan, source: Steps, aggregate: AggregateCall, variables: VariableAllocator) -> Node:
    total = variables.variable(aggregate.aggregate.lower())
    collect = Collect(groups=(), aggregates=(replace(aggregate, variable=total),))
    subquery = Subplan(block=Block(steps=(*source, collect, Result(value=total))))
    return call("FIRST", substituted(subquery, scan.variable, variables.variable(scan.variable.name)))
