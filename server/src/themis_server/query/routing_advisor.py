"""Proposes a global index or colocation for a statement whose cost is fan-out: it asks many shards for few documents.

As in `index_advisor`, the statement is planned again as if the indexes existed. They are proposed if that plan contacts
fewer shards. Colocation routes any statement, but limits the namespace to one node, so it is the second choice.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import accumulate
from math import inf, prod
from typing import Final

import msgspec

from themis_server.indexes.secondary.entries import FIELDS_MAX, parse_field
from themis_server.indexes.secondary.routes import GLOBAL_INDEXES_MAX, IndexRoute
from themis_server.query.cost.cardinality import ARRAY_LENGTH
from themis_server.query.cost.plan_estimates import ScanEstimate, estimate_scans
from themis_server.query.index_advisor import (
    CONDITIONS_MAX,
    Fields,
    IndexSuggestion,
    definition_for,
    hypothetical_indexes,
    order_fields,
    plan_with,
    ranges_for,
)
from themis_server.query.optimizer.constraints import scan_conditions
from themis_server.query.optimizer.scans import multiplies_rows
from themis_server.query.optimizer.traversal_pushdown import EdgeScan, edge_scans
from themis_server.query.planner.data_access import access_pattern, data_accesses
from themis_server.query.planner.projection import variable_uses
from themis_server.query.planner.steps import (
    Block,
    GraphSearch,
    IndexRange,
    Scan,
    Step,
    Traversal,
)
from themis_server.query.planner.used_indexes import is_full_scan, used_indexes
from themis_server.query.planning import Statement
from themis_server.query.routing import PredictedRouting, ShardedStore, Target, targets_of
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.tree import Literal
from themis_server.query.walk import nodes

_SHORT_ROWS_MAX: Final = 1000
"""A statement that reads more documents spends its time on those."""
_VALUE_SHARE_MAX: Final = 0.05
"""The copies with one value are in one shard, so a global index needs many values."""
_COLOCATED_DOCUMENTS_MAX: Final = 1_000_000


class RoutingSuggestion(msgspec.Struct, frozen=True):
    """What would let a statement contact fewer shards: all of some global indexes, or a colocated namespace."""

    global_indexes: tuple[IndexSuggestion, ...] = ()
    colocation: bool = False


def suggest_routing(
    statement: Statement, run: Run, store: ShardedStore, routing: PredictedRouting
) -> RoutingSuggestion | None:
    """Return the remedy for a statement's fan-out, given its routing; None if it has none, or that is not its cost."""
    if routing.strategy in ("single_shard", "namespace_local") or store.has_all_data or statement.is_snapshot:
        return None
    plan = plan_with(statement, run, {})
    estimates = estimate_scans(plan, run, statement.params)
    if indexes := _global_indexes(statement, run, store, routing, list(_candidates(plan, estimates, store))):
        return RoutingSuggestion(global_indexes=indexes)
    accesses = data_accesses(plan)
    scatters = any(one.shards_max is None and _asks_every_shard(one.node) for one in accesses)
    is_own = all(one.collection is None or one.collection.namespace == run.store.namespace for one in accesses)
    if scatters and is_own and _is_short(plan, estimates) and _fits_one_node(run.store.collections(), store):
        return RoutingSuggestion(colocation=True)
    return None


def _global_indexes(
    statement: Statement,
    run: Run,
    store: ShardedStore,
    routing: PredictedRouting,
    candidates: Sequence[tuple[Collection, Fields]],
) -> tuple[IndexSuggestion, ...]:
    indexes = hypothetical_indexes([(one.name, fields) for one, fields in candidates if _may_get_global_index(one)])
    if not indexes:
        return ()
    plan = plan_with(statement, run, indexes, are_global=True)
    targets = targets_of(plan, run, statement.params)
    if (hop := _only_hop(plan)) is not None and len(targets) == len(hop.edge_sources) and not _asks_every_shard(hop):
        targets = [Target(side.scan.collection.id, shards_max=1, route=_route(hop, side)) for side in edge_scans(hop)]
    shards = store.predict_routing(access_pattern(data_accesses(plan)), targets).shards
    if shards >= routing.shards or not _is_short(plan, estimate_scans(plan, run, statement.params)):
        return ()
    used = {one for step in nodes(plan) for one in used_indexes(step)}
    return tuple([IndexSuggestion(name, tuple(index.labels)) for index, name in indexes.items() if index in used])


def _may_get_global_index(collection: Collection) -> bool:
    has_room = sum([not one.is_unique for one in collection.routes]) < GLOBAL_INDEXES_MAX
    return collection.id > 0 and collection.model != "timeseries" and has_room


def _candidates(
    plan: Block, estimates: Mapping[int, ScanEstimate], store: ShardedStore
) -> Iterator[tuple[Collection, Fields]]:
    for steps in [block.steps for block in nodes(plan) if isinstance(block, Block)]:
        for at, scan in enumerate(steps):
            if not (isinstance(scan, Scan) and _asks_every_shard(scan) and id(scan) in estimates):
                continue
            if fields := _definition(scan, steps[at:], estimates[id(scan)], store.estimate_count(scan.collection)):
                yield scan.collection, fields
    if (hop := _only_hop(plan)) is not None:
        following = plan.steps[plan.steps.index(hop) + 1 :]
        on_edge = [condition for one in hop.hop_filters for condition in one.on_edge]
        for side in edge_scans(hop):
            if _route(hop, side) is None:
                fields = definition_for(side.scan, on_edge, order_fields(side.scan, following))
                yield side.scan.collection, _led_by(side.endpoint, fields)


def _definition(scan: Scan, following: Sequence[Step], estimate: ScanEstimate, documents: int) -> Fields:
    """Return the index that begins with a scan's most selective equality; empty if none is selective enough."""
    conditions = scan_conditions(tuple(following), 0)[:CONDITIONS_MAX]
    equalities = [
        (estimate.passing([condition]), within.index.fields[0])
        for condition in conditions
        for within in ranges_for(scan, condition)
        if within.equal and not within.union and not parse_field(within.index.fields[0]).each
    ]
    matches, field = min(equalities, default=(inf, ""))
    if matches > max(documents * _VALUE_SHARE_MAX, 1):
        return ()
    return _led_by(field, definition_for(scan, conditions, order_fields(scan, following)))


def _led_by(first: str, fields: Fields) -> Fields:
    return (first, *[one for one in fields if one != first and not parse_field(one).each])[:FIELDS_MAX]


def _only_hop(plan: Block) -> Traversal | None:
    """Return a traversal that runs once, and reads only the edges of its start. Vertices could be in any shard."""
    match next(filter(multiplies_rows, plan.steps), None):
        case Traversal(variables=(vertex, *others), low=Literal(1), high=Literal(1)) as step:
            used = {use.variable for use in variable_uses(plan)}
            return step if used.isdisjoint([one.id for one in (vertex, *others[1:])]) else None
    return None


def _route(step: Traversal, side: EdgeScan) -> IndexRoute | None:
    source = step.edge_sources[side.source]
    return source.from_route if side.is_outbound else source.to_route


def _asks_every_shard(step: object) -> bool:
    if isinstance(step, GraphSearch):
        return not all(one.from_route or one.to_route for one in step.edge_sources)
    if not isinstance(step, Scan) or step.key is not None:
        return False
    return not (isinstance(within := step.index_range, IndexRange) and (within.route or within.union_routes))


def _is_short(plan: Block, estimates: Mapping[int, ScanEstimate]) -> bool:
    blocks = [one for one in nodes(plan) if isinstance(one, Block)]
    rows = [prod([max(_rows(step, estimates.get(id(step))), 1) for step in one.steps]) for one in blocks]
    return max(rows) <= _SHORT_ROWS_MAX


def _rows(step: Step, estimate: ScanEstimate | None) -> float:
    """Return how many documents a step reads for each row before it; infinity if nothing bounds that."""
    if not isinstance(step, Scan | GraphSearch):
        return 1
    if is_full_scan(step):
        return inf
    if isinstance(step, GraphSearch):
        depth = step.high.value if isinstance(step, Traversal) and isinstance(step.high, Literal) else None
        return float(ARRAY_LENGTH) ** min(depth, ARRAY_LENGTH) if type(depth) is int else inf
    within = step.index_range
    if step.fulltext is not None and step.fulltext.is_ranked:
        return ARRAY_LENGTH
    for method in (step.knn, within):
        if method is not None and method.limit:
            return method.limit
    if step.key is not None:
        return 1 if estimate is None else estimate.matches(step.key)
    if estimate is None or not isinstance(within, IndexRange) or not estimate.can_use(within):
        return inf
    return estimate.matches(within)


def _fits_one_node(collections: Sequence[Collection], store: ShardedStore) -> bool:
    if any(one.model == "timeseries" for one in collections):  # their points are not counted
        return False
    return all(total <= _COLOCATED_DOCUMENTS_MAX for total in accumulate(map(store.estimate_count, collections)))
