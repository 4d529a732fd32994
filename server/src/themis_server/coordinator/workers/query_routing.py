"""Names the routing strategy of a query, from the shards that it has contacted or that its plan will contact."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache
from typing import Final, NamedTuple

from themis_server.gateway.facade import Gateway
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.routing import PredictedRouting, Strategy, Target
from themis_server.shard.consistency.read_guard import is_strong
from themis_server.storage.placement import placement_key

_SINGLE_SHARD_MAX: Final = {AccessPattern.POINT: 2, AccessPattern.POINT_WRITE: 7}
"""A lookup by a unique value reads the shard of the value, then that of the document. A write may also change the old
and the new value of a few indexes."""


class MeasuredRouting(NamedTuple):
    """The strategy of an execution, and its `QueryRouting` as JSON."""

    strategy: Strategy
    json: bytes


def measure(pattern: AccessPattern, reads: ReadSession) -> MeasuredRouting:
    """Return the routing of a query so far."""
    return _measured(pattern, reads.is_namespace_local, *reads.trace.counts())


@lru_cache(1024)
def _measured(pattern: AccessPattern, is_local: bool, shards: int, nodes: int, rounds: int) -> MeasuredRouting:
    strategy = "namespace_local" if is_local else _strategy(pattern, shards)
    json = f'{{"strategy":"{strategy}","shards":{shards},"nodes":{nodes},"rounds":{rounds}}}'
    return MeasuredRouting(strategy, json.encode())


def _strategy(pattern: AccessPattern, shards: int) -> Strategy:
    if shards <= _SINGLE_SHARD_MAX.get(pattern, 1):
        return "single_shard"
    return "cross_shard_join" if pattern is AccessPattern.JOIN else "scatter_gather"


def predict(
    pattern: AccessPattern, targets: Sequence[Target], reads: ReadSession, gateway: Gateway
) -> PredictedRouting:
    """Return the routing of a plan. Keys that are not known yet are assumed to be in different shards."""
    if reads.is_namespace_local:
        return PredictedRouting("namespace_local", min(len(targets), 1), min(len(targets), 1))
    routing, shard_map = gateway.routing, reads.shard_map
    known: set[str] = set()
    unknown = 0
    for target in targets:
        if target.uuids is not None:
            known.update([shard_map.owner(placement_key(target.collection, uuid)) for uuid in target.uuids])
        elif (count := _shard_count(target, reads, gateway)) is None:
            known.update(shard_map.shards_of([target.collection]))
        else:
            unknown += count
    shards = min(len(known) + unknown, len(shard_map.groups))
    places = [place for place in routing.placements(shard_map) if unknown or place.shard_id in known]
    nodes = {routing.me for place in places if routing.me in place.nodes}
    # Only the first strong read of a shard needs its leader; later ones go to the nearest replica.
    reads_once = len(targets) == 1 and pattern is not AccessPattern.JOIN
    for place in places:
        leader = routing.leader(place) if reads_once and is_strong(reads.context.consistency) else None
        nodes.update(place.nodes if leader is None else [leader])
    return PredictedRouting(_strategy(pattern, shards), shards, min(len(nodes), shards) if reads_once else len(nodes))


def _shard_count(target: Target, reads: ReadSession, gateway: Gateway) -> int | None:
    """Return how many shards an access by unknown keys needs; None: any."""
    if (route := target.route) is not None:
        routed, is_hypothetical = gateway.routed, route.index.number < 0
        if not (routed.may_route(reads) if is_hypothetical else routed.hidden_id(reads, target.collection, route)):
            return None
    more = _constraint_shards(target, gateway.catalog_sync.catalog)
    return None if target.shards_max is None or more is None else target.shards_max + more


def _constraint_shards(target: Target, catalog: Catalog) -> int | None:
    """Return how many more shards the constraints on one written document may need; None: any."""
    collection = catalog.by_id.get(target.collection)
    if not target.write or collection is None:
        return 0
    if target.write == "remove" and collection.id in catalog.foreign_keys.by_parent:
        return None
    if any("[*]" in field for index in collection.unique for field in index.fields):
        return None
    logs = len(collection.log_ids)
    hidden = logs + (len(collection.hidden_ids) - logs) * (1 if target.write in ("insert", "remove") else 2)
    return hidden + len(catalog.foreign_keys.by_child.get(collection.id, ()))
