"""Routes lookups in unique and global indexes to the shards that their values select."""

from __future__ import annotations

import msgspec

from themis_server.indexes.secondary.entries import Index
from themis_server.indexes.secondary.routes import IndexRoute
from themis_server.query.optimizer.index_ranges import route_of, union_routes_of
from themis_server.query.optimizer.scans import Steps, rewrite_scans
from themis_server.query.planner.graph_options import EdgeSource
from themis_server.query.planner.projection import variable_uses
from themis_server.query.planner.steps import GraphSearch, IndexRange, Scan


def route_index_lookups(steps: Steps, is_nested: bool) -> Steps:
    """Shard pruning: read a unique index in two shards and a global index in one, instead of in all.

    >>> explain('FOR m IN members FILTER m.email == "a@b.c" RETURN m')
    FOR m IN members             about 1 row; index range scan using email (email), unique index lookup in 2 shards
      FILTER m.email == "a@b.c"  about 1 row
      RETURN m                   about 1 row

    Does not apply without an equality on every field of a unique index, or on the first of a global one. IN and OR
    are routed unless the scan is ordered or only counts; an OR of several indexes, only if all are unique.
    """

    def rewrite(at: int, scan: Scan) -> Scan:
        within = scan.index_range
        if not isinstance(within, IndexRange):
            return scan
        route = route_of(scan, within)
        may_unite = route is None and within.limit is None and not within.counted
        union_routes = union_routes_of(scan, within) if may_unite else ()
        if (either := route or next(iter(union_routes), None)) is None:
            return scan
        uses = [use for step in steps[at:] for use in variable_uses(step) if use.variable == scan.variable.id]
        is_covered = either.covers([use.attribute or "" for use in uses])
        routed = msgspec.structs.replace(within, route=route, union_routes=union_routes, is_covered=is_covered)
        return msgspec.structs.replace(scan, index_range=routed)

    return tuple([_with_routes(one) if isinstance(one, GraphSearch) else one for one in rewrite_scans(steps, rewrite)])


def _with_routes(search: GraphSearch) -> GraphSearch:
    sources = [
        msgspec.structs.replace(one, from_route=_global(one, one.from_index), to_route=_global(one, one.to_index))
        for one in search.edge_sources
    ]
    return msgspec.structs.replace(search, edge_sources=tuple(sources))


def _global(source: EdgeSource, index: Index | None) -> IndexRoute | None:
    return next((route for route in source.collection.routes if route.index == index and not route.is_unique), None)
