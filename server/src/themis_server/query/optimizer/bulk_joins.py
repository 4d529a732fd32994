"""Marks the scans of tables that run for every row of a full scan.

Deriving a key from the primary key takes about four times as long as probing a hash table, so these keep the hash join.
"""

from __future__ import annotations

from functools import partial

from msgspec.structs import replace

from themis_server.query.optimizer.index_ranges import candidate_ranges, is_unselective
from themis_server.query.optimizer.key_lookup import lookup_keys
from themis_server.query.optimizer.scans import Steps
from themis_server.query.planner.analysis import conjuncts, defined_variables, used_variables
from themis_server.query.planner.steps import Block, Filter, Limit, Scan
from themis_server.query.walk import NodeT, map_children


def mark_bulk_joins(node: NodeT, *, is_bulk: bool = False) -> NodeT:
    """Set `Scan.is_bulk_join` in a plan; `is_bulk`: whether it is itself evaluated for every row of a full scan."""
    if not isinstance(node, Block):
        return map_children(node, partial(mark_bulk_joins, is_bulk=is_bulk))
    steps, follows_scan = [], is_bulk
    for at, step in enumerate(node.steps):
        steps.append(map_children(step, partial(mark_bulk_joins, is_bulk=follows_scan)))
        if isinstance(step, Scan):
            if follows_scan and step.collection.row_key and not step.is_volatile:
                steps[-1] = replace(step, is_bulk_join=True)
            follows_scan = follows_scan or _reads_all(step, node.steps[at + 1 :])
        elif isinstance(step, Limit):
            follows_scan = is_bulk
    return replace(node, steps=tuple(steps))


def _reads_all(scan: Scan, following: Steps) -> bool:
    later = {variable for step in following for variable in defined_variables(step)}
    conditions = [one for step in following if isinstance(step, Filter) for one in conjuncts(step.condition)]
    known = [one for one in conditions if later.isdisjoint(used_variables(one))]
    return lookup_keys(scan, known) is None and all(map(is_unselective, candidate_ranges(scan, known)))
