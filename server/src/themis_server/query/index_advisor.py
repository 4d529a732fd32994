"""The index advisor: proposes the indexes that would spare a statement its scans.

Candidates follow the usual rule: equalities, then sort keys, then one range. The statement is planned again as if they
existed, and only those that the new plan uses are proposed.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any, Final, cast

import msgspec
from msgspec.structs import replace

from themis_server.indexes.secondary.entries import FIELDS_MAX, KEY, Field, Index, InvalidField, parse_field
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.cost.memberships import membership_links
from themis_server.query.cost.plan_estimates import ScanEstimate, estimate_scans
from themis_server.query.indexing.expressions import inputs_of
from themis_server.query.optimizer import RUN_AT_THE_DATA
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.index_fields import attribute_path, field_of, fields_in
from themis_server.query.optimizer.index_orderings import null_placement
from themis_server.query.optimizer.index_ranges import range_of
from themis_server.query.optimizer.predicates import bound_to, operands
from themis_server.query.optimizer.required_order import Requirement
from themis_server.query.optimizer.traversal_pushdown import edge_scans
from themis_server.query.planner.analysis import conjuncts, used_variables
from themis_server.query.planner.steps import (
    AggregateCall,
    Block,
    Collect,
    Filter,
    IndexRange,
    Limit,
    PathSearch,
    Scan,
    Sort,
    Step,
    Traversal,
)
from themis_server.query.planner.used_indexes import edge_lookups, is_full_scan, used_indexes
from themis_server.query.planning import Statement, build_plan
from themis_server.query.run import Run
from themis_server.query.store import Collection, Store
from themis_server.query.tree import Attribute, Current, Element, Literal, Node
from themis_server.query.walk import nodes
from themis_server.storage.references import EDGE_ENDPOINTS

Fields = tuple[str, ...]

CONDITIONS_MAX: Final = 16
"""Bounds the work for generated queries."""
_MATCHES_MIN: Final = 200
_WASTE_MIN: Final = 4
"""A larger index range counts as a scan if it has this many times the documents that are needed."""


class IndexSuggestion(msgspec.Struct, frozen=True):
    """The definition of a persistent index."""

    collection: str
    fields: tuple[str, ...]


def suggest_indexes(statement: Statement, run: Run) -> list[IndexSuggestion]:
    """Return the indexes that a statement would use instead of scanning; raises `QueryError` if it is invalid."""
    plan = plan_with(statement, run, {})
    indexes = hypothetical_indexes(_candidates(plan, estimate_scans(plan, run, statement.params)))
    if not indexes:
        return []
    plan = plan_with(statement, run, indexes)
    estimates = estimate_scans(plan, run, statement.params)
    used = {one for step in nodes(plan) if not _falls_back(step, estimates.get(id(step))) for one in used_indexes(step)}
    return [IndexSuggestion(name, tuple(index.labels)) for index, name in indexes.items() if index in used]


def hypothetical_indexes(candidates: Iterable[tuple[str, Fields]]) -> dict[Index, str]:
    """Return an index for each collection name and fields, with that name."""
    return {_hypothetical(fields, number): name for number, (name, fields) in enumerate(dict.fromkeys(candidates), 1)}


def _hypothetical(fields: Fields, number: int = 1) -> Index:
    return Index(-number, fields, inputs=inputs_of(fields, ""), is_legacy=False, checks_days=True)


class _HypotheticalStore:
    """A store whose catalog has more indexes."""

    def __init__(self, store: Store, indexes: Mapping[Index, str], *, are_global: bool) -> None:
        self._are_global = are_global
        self._store = store
        self._indexes = indexes

    def collection(self, name: str, namespace: str | None = None) -> Collection | None:
        found = self._store.collection(name, namespace)
        added = [index for index, collection in self._indexes.items() if collection == name]
        routes = [IndexRoute(index, is_unique=False) for index in added if self._are_global]
        return found and replace(found, indexes=(*found.indexes, *added), routes=(*found.routes, *routes))

    def count(self, collection: Collection) -> int:
        """Exact sizes would take a read of every shard, and decide only among hash joins."""
        return 0

    def __getattr__(self, name: str) -> Any:
        return getattr(self._store, name)


def plan_with(statement: Statement, run: Run, indexes: Mapping[Index, str], *, are_global: bool = False) -> Block:
    """Return the unsplit plan of a statement, as if some collections had more indexes."""
    statement = replace(statement, rules=(*statement.rules, f"-{RUN_AT_THE_DATA}"), is_fragment=False)
    store = cast(Store, _HypotheticalStore(run.store, indexes, are_global=are_global))
    other = Run(store, now_ms=run.now_ms, random=run.random, statistics=run.statistics, restrictions=run.restrictions)
    return build_plan(statement, other).block


def _candidates(plan: Block, estimates: Mapping[int, ScanEstimate]) -> Iterator[tuple[str, Fields]]:
    for steps in [block.steps for block in nodes(plan) if isinstance(block, Block)]:
        found: list[tuple[Collection, Fields]] = []
        # Another scan's index may let a join start there, and look up what it scans now.
        scans = {at: step for at, step in enumerate(steps) if isinstance(step, Scan)}
        wasteful = [at for at, scan in scans.items() if _is_wasteful(scan, steps[at:], estimates.get(id(scan)))]
        for at, scan in scans.items():
            if wasteful and at >= wasteful[0]:
                adequate = [] if at in wasteful else [index.fields[0] for index in used_indexes(scan)]
                found += [(scan.collection, one) for one in _definitions(scan, steps[at:]) if one[0] not in adequate]
        for scan, link in membership_links(steps):
            if fields := definition_for(scan, [link], []):
                found.append((scan.collection, fields))
        for at, step in enumerate(steps):
            if isinstance(step, Traversal):
                found += _edge_definitions(step, steps[at + 1 :])
            elif isinstance(step, PathSearch) and is_full_scan(step):
                found += [(source.collection, (end,)) for source in step.edge_sources for end in EDGE_ENDPOINTS]
        yield from [(one.name, fields) for one, fields in found if one.id > 0 and not _exists(one, fields)]


def _edge_definitions(step: Traversal, following: Sequence[Step]) -> Iterator[tuple[Collection, Fields]]:
    """Yield the indexes for each direction of a traversal: on the endpoint, then as for a scan."""
    is_deep = isinstance(step.high, Literal) and step.high.value != 1
    for side in edge_scans(step):
        scan, source = side.scan, step.edge_sources[side.source]
        order = [] if is_deep else order_fields(scan, following)
        filters = [
            (side.target_link,) if one.targets else one.on_edge[:CONDITIONS_MAX] for one in step.hop_filters
        ] or [()]
        compound = [fields for one in filters if len(fields := definition_for(scan, [side.link, *one], order)) > 1]
        lookups = [
            one for one in edge_lookups(step) if (one.source, one.is_outbound) == (side.source, side.is_outbound)
        ]
        served = [set(one.within.index.fields) for one in lookups if one.within.ordering or not order]
        yield from [(scan.collection, one) for one in compound if not any(set(one) <= some for some in served)]
        if not (source.from_index or source.to_index) and all(map(_arrays, compound)):
            yield scan.collection, (side.endpoint,)


def _exists(collection: Collection, fields: Fields) -> bool:
    whole = [index for index in collection.indexes if not (index.sparse or index.where or index.is_geo)]
    return any(one.fields[: len(fields)] == fields and not _arrays(one.fields[len(fields) :]) for one in whole)


def _falls_back(step: Node, estimate: ScanEstimate | None) -> bool:
    within = step.index_range if isinstance(step, Scan) else None
    return estimate is not None and isinstance(within, IndexRange) and not estimate.can_use(within)


def _is_wasteful(scan: Scan, following: Sequence[Step], estimate: ScanEstimate | None) -> bool:
    if estimate is not None and any(map(estimate.is_building, used_indexes(scan))):
        return False  # it scans only until the build ends
    if is_full_scan(scan) or _falls_back(scan, estimate):
        return True
    if estimate is None or not isinstance(within := scan.index_range, IndexRange):
        return False
    limits = [step.limit for step in following if isinstance(step, Sort) and step.limit and within.limit is None]
    return estimate.matches(within) > max(_MATCHES_MIN, _WASTE_MIN * min([estimate.passing(), *limits]))


def _definitions(scan: Scan, following: Sequence[Step]) -> Iterator[Fields]:
    """Yield an index for a scan as the first of its join, one for its present place, and one for each join partner."""
    conditions = [part for step in following if isinstance(step, Filter) for part in conjuncts(step.condition)]
    conditions = [one for one in conditions if scan.variable.id in used_variables(one)][:CONDITIONS_MAX]
    own = [one for one in conditions if len(used_variables(one)) == 1]
    present = [one for one in scan_conditions(tuple(following), 0) if one in conditions and one not in own]
    for joined in ([], present, *[[one] for one in conditions if one not in own]):
        if fields := definition_for(scan, [*joined, *own], order_fields(scan, following)):
            yield fields
    for condition in [one for one in conditions if not ranges_for(scan, one)]:  # each operand of an OR needs its own
        yield from filter(
            None, [definition_for(scan, operands(one, "&&"), []) for one in operands(condition, "||")[:CONDITIONS_MAX]]
        )


def definition_for(scan: Scan, conditions: Sequence[Node], order: Sequence[str]) -> Fields:
    """Return the fields of the index for some conditions and an order."""
    ranges = [within for condition in conditions for within in ranges_for(scan, condition)]
    equal = sorted([one for one in ranges if one.equal], key=lambda one: one.is_list[0] or bool(one.union))
    bounded = sorted([one for one in ranges if not one.equal], key=_is_negative)
    fields = [*[one.index.fields[0] for one in equal], *order]
    fields += [one.index.fields[0] for one in bounded[:1] if not (fields and _is_negative(one))]
    further_arrays = _arrays(list(dict.fromkeys(fields)))[1:]  # their entries would multiply
    return tuple([field for field in dict.fromkeys(fields) if field not in further_arrays])[:FIELDS_MAX]


def _is_negative(within: IndexRange) -> bool:
    return all(one.operator in ("!=", "NOT IN") for one in within.restrictions)


def _arrays(fields: Sequence[str]) -> list[str]:
    return [field for field in fields if parse_field(field).each]


def order_fields(scan: Scan, following: Sequence[Step]) -> list[str]:
    """Return the fields in whose order a scan could stop early."""
    values: list[Node] = []
    match next((step for step in following if isinstance(step, Sort | Collect)), None):
        case Sort(keys) if any(isinstance(step, Limit) for step in following):
            values = [key.value for key in (keys[1:] if null_placement(scan, Requirement(keys, 1)) else keys)]
        case Collect((), (AggregateCall(_, "MIN" | "MAX", Node() as value), *_)):
            values = [value]
    return list(takewhile(bool, [_spelling(field_of(value, scan.variable)) for value in values]))


def ranges_for(scan: Scan, condition: Node) -> list[IndexRange]:
    """Return the ranges of a condition in indexes on one field: an attribute if possible, or else an expression."""
    found = list(dict.fromkeys(fields_in(condition, scan.variable)))[:CONDITIONS_MAX]
    members = {path for one in nodes(condition) if isinstance(one, Attribute) for path in _element_path(one)}
    found += [one._replace(inside=path) for one in found if one.each for path in sorted(members)[:CONDITIONS_MAX]]
    indexes = [_hypothetical((field,)) for field in dict.fromkeys(map(_spelling, found)) if field]
    ranges = [within for index in indexes if (within := range_of(index, scan, [condition])) is not None]
    ranges = [one for one in ranges if not (one.equal and one.index.fields == (KEY,))]
    return [one for one in ranges if not one.index.inputs] or ranges[:1]


def _element_path(node: Node) -> Iterator[tuple[str, ...]]:
    """Yield the attribute path of an expression on CURRENT, if it is one."""
    if (path := attribute_path(bound_to(node, Current, Element()), None)) is not None:
        yield path


def _spelling(field: Field | None) -> str:
    """Return a field as a member of `Index.fields`; empty if no index can have it."""
    if field is None:
        return ""
    text = ".".join([".".join(field.names) + "[*]" * field.each, *field.inside])
    try:
        return text if parse_field(text) == field else ""
    except InvalidField:
        return ""
