"""Counts index entries instead of documents."""

from __future__ import annotations

import msgspec

from themis_server.query.functions.registry import FUNCTIONS
from themis_server.query.optimizer.index_ranges import (
    is_exact,
)
from themis_server.query.optimizer.scans import Steps, following_conditions, rewrite_scans
from themis_server.query.planner.analysis import conjuncts, is_infallible, used_variables
from themis_server.query.planner.steps import (
    Block,
    IndexRange,
    Limit,
    Result,
    Scan,
    Subplan,
)
from themis_server.query.tree import Call, Literal, Node
from themis_server.query.walk import map_children


def select_index_count(steps: Steps, is_nested: bool) -> Steps:
    """Index-only count: if documents are only filtered, and by exactly an index range, count the entries in it.

    Query:
        FOR i IN items FILTER i.price < 5 COLLECT WITH COUNT INTO n RETURN n

    Before:
        FOR i IN items                   about 165 rows; index range scan using price (price), only price
          FILTER i.price < 5             about 165 rows
          COLLECT AGGREGATE n = COUNT()  about 1 row
          RETURN n                       about 1 row

    After:
        FOR i IN items                   about 165 rows; index-only count using price (price)
          FILTER i.price < 5             about 165 rows
          COLLECT AGGREGATE n = COUNT()  about 1 row
          RETURN n                       about 1 row

    Does not apply before a LIMIT. Documents are still read if a value is an array, an object or a long string.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        within, later = scan.index_range, steps[at + 1 + len(list(following_conditions(steps, at))) :]
        if not isinstance(within, IndexRange) or within.limit is not None or within.union:
            return scan
        if within.route is not None and within.route.is_unique:
            return scan
        if any(isinstance(step, Limit) or scan.variable.id in used_variables(step) for step in later):
            return scan
        used = [one for one in following_conditions(steps, at) if scan.variable.id in used_variables(one)]
        counted = is_exact(within, [part for one in used for part in conjuncts(one)], scan.variable)
        return msgspec.structs.replace(scan, index_range=msgspec.structs.replace(within, counted=counted))

    return rewrite_scans(tuple([map_children(step, _count_subqueries) for step in steps]), rewrite)


def _count_subqueries(node: Node) -> Node:
    """In `LENGTH(FOR d ... RETURN d)`, return null instead if the documents can then be counted in an index."""
    match node:
        case Call(name, (Subplan(Block((*before, Result(value, False) as result)) as block) as rows,)) if FUNCTIONS[
            name
        ].name == "LENGTH" and is_infallible(value):
            blank = (*before, msgspec.structs.replace(result, value=Literal(value=None, at=value.at)))
            if (counted := select_index_count(blank, True)) != blank:
                rows = msgspec.structs.replace(rows, block=msgspec.structs.replace(block, steps=counted))
                return msgspec.structs.replace(node, arguments=(rows,))
    return node if isinstance(node, Block) else map_children(node, _count_subqueries)
