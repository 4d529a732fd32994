"""Scatter-gather: sends probes to all shards of a collection, with one request to each node.

    weaker reads       go to few nodes that together have every shard (`routing.covers`)
    strong reads       do too if the shards are in few copysets; each of those nodes then passes a read barrier
    other strong ones  go to the leaders, and the terms in all responses confirm them (`shard.consistency.leadership`)
    anything unusual   goes through the dispatcher, shard by shard: a node that declines, long probes, snapshots

The first three have no state or retries per shard, which would cost more than a short read itself.
"""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable, Sequence
from typing import Final, NamedTuple

from cachetools import LRUCache

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.gateway.request.provenance import ServedBy
from themis_server.gateway.routing import rerouting
from themis_server.gateway.routing.covers import cover, prefers_leaders
from themis_server.gateway.routing.replica_selection import Placement
from themis_server.gateway.routing.trace import RoutingTrace
from themis_server.gateway.shards.operations import Shards
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.query.scatter.probes import UNUSABLE, IndexProbe, Matches, ShardProbe, ValueProbe, merge_matches
from themis_server.shard.consistency.leadership import is_confirmed
from themis_server.shard.consistency.read_guard import ROLES, Consistency, Level, is_strong
from themis_server.shard.protocol.scatter_wire import ProbePart, ScatterRequest, ScatterResponse
from themis_server.shard.protocol.wire import encode
from themis_server.statemachine.transactions.read_stamps import ReadStamp

_ROUTES_MAX: Final = 4096
_ROUTE_S: Final = 5.0
"""How long a choice of nodes is kept, so that one that has recovered is used again."""
_LEADERS_S: Final = 30.0
"""How long strong reads go to the leaders after a follower has failed one. It may be slow or cut off."""
_TIMEOUT_S: Final = 1.0
_REPLICA_TIMEOUT_S: Final = 0.3
"""For a read that another replica could serve at once."""
_TIMEOUT_PER_BYTE_S: Final = 1e-5
_HASHES: Final = 1 << 64
_NODE_BYTES_MIN: Final = 256 << 10


class ScatterRead(NamedTuple):
    """Where and how a query reads."""

    shard_map: ShardMap
    shard_ids: tuple[str, ...]
    consistency: Consistency
    is_strong_query: bool
    observe: Callable[[ServedBy], None]
    trace: RoutingTrace
    stamps: list[ReadStamp]
    """Receives those of the reads that `observe` does not get."""


class _Target(NamedTuple):
    """The shards that one node is asked for; no node, if none is known for them."""

    node_id: str | None
    places: list[Placement]
    shard_ids: list[str]
    share: float
    confirms_claims: bool

    def within(self, groups: set[int]) -> _Target:
        places = [place for place in self.places if place.group in groups]
        return _Target(self.node_id, places, [place.shard_id for place in places], self.share, False)


class _Route(NamedTuple):
    targets: list[_Target]
    epoch: int
    until_s: float
    asks_leaders: bool


class Scatter:
    """Runs the probes of this node's queries. Event loop only."""

    def __init__(self, shards: Shards, clock: Clock) -> None:
        self._shards = shards
        self._routing = shards.routing
        self._now_s = clock.monotonic_s
        self._routes = LRUCache[tuple[tuple[str, ...], bool], _Route](_ROUTES_MAX)
        self._widths: tuple[ShardMap | None, dict[str, int]] = None, {}
        self._asks_leaders_until_s = -math.inf

    async def probe(self, read: ScatterRead, probes: Sequence[ShardProbe], bytes_max: int) -> list[Matches]:
        """Return the result of each probe; raises `ThemisServerError` if a shard cannot be read."""
        routing, encoded, parts = self._routing, encode(probes), list[list[Matches]]()
        is_long = any([isinstance(probe, IndexProbe) and probe.part_max is not None for probe in probes])
        if is_long or read.consistency.level == Level.SNAPSHOT or read.shard_map is not routing.topology.shard_map:
            left = [routing.placement_in(read.shard_map, shard_id) for shard_id in read.shard_ids]
        else:
            parts, left = await self._by_node(read, encoded, bytes_max, _owners(probes))
        if left:
            try:
                parts += await self._by_shard(read, left, probes, encoded, bytes_max)
            except ThemisServerError as error:
                if not rerouting.has_moved(error):
                    raise
                return [UNUSABLE] * len(probes)
        return list(map(merge_matches, zip(*parts, strict=True)))

    async def _by_shard(
        self, read: ScatterRead, places: list[Placement], probes: Sequence[ShardProbe], encoded: bytes, bytes_max: int
    ) -> list[list[Matches]]:
        consistency, shares = read.consistency, self._shares(read)
        if consistency.snapshot is None and any(map(self._routing.has_moved, places)):
            return [[UNUSABLE] * len(probes)]
        collections, seen = tuple({probe.collection for probe in probes}), consistency.session
        wanted = []
        for place in places:
            share, version = shares[place.shard_id], seen.get(place.shard_id, 0)
            room = max(int(bytes_max * share), 1)
            wanted.append((place, ProbePart(place.group, version, collections, encoded, share, room)))
        results = await self._shards.probe(wanted, consistency)
        for _, served in results:
            read.observe(served)
        return [result.matches for result, _ in results]

    async def _by_node(
        self, read: ScatterRead, encoded: bytes, bytes_max: int, only: set[int] | None
    ) -> tuple[list[list[Matches]], list[Placement]]:
        """Ask each node once, for all its shards or `only` some. Return the results, and the shards that remain."""
        consistency, trace, began_s = read.consistency, read.trace, self._now_s()
        level = Level.STRONG if is_strong(consistency) else consistency.level
        key = read.shard_ids, level == Level.STRONG
        route = self._routes.get(key)
        if route is None or route.epoch != self._routing.topology.epoch or route.until_s < began_s:
            route = self._routes[key] = self._route(read, level, began_s)
        targets, before = route.targets, trace.completed
        if only is not None:
            targets = [some for target in targets if (some := target.within(only)).places]
        rounds = [trace.send(one.node_id, one.shard_ids, before) for one in targets if one.node_id is not None]
        calls = [self._call(read, target, level, encoded, bytes_max) for target in targets]
        responses = [await calls[0]] if len(calls) == 1 else await asyncio.gather(*calls)
        trace.complete(max(rounds, default=before))
        if route.asks_leaders:
            responses = self._confirmed(responses)
        elif level == Level.STRONG and None in responses:
            self._asks_leaders_until_s = self._now_s() + _LEADERS_S
        aged_ms = 0 if level == Level.STRONG else math.ceil((self._now_s() - began_s) * 1000)
        if level == Level.BOUNDED and not all(_is_within(one, consistency.max_lag_ms - aged_ms) for one in responses):
            responses = [None] * len(targets)  # the others would age while the rest is read
        parts, left = [], list[Placement]()
        for (node_id, places, shard_ids, _, _), response in zip(targets, responses, strict=True):
            if response is None or node_id is None:
                self._routes.pop(key, None)
                left += places
                continue
            parts.append(response.matches)
            read.stamps.extend(response.stamps)
            for shard_id, (role, lag_ms, version) in zip(shard_ids, response.grants, strict=True):
                read.observe(ServedBy(node_id, shard_id, role, lag_ms and lag_ms + aged_ms, version))
                if role != ROLES[0] and route.asks_leaders:
                    self._routes.pop(key, None)
        return parts, left

    def _confirmed(self, responses: Sequence[ScatterResponse | None]) -> list[ScatterResponse | None]:
        """Discard each response with a leader that no majority confirms."""
        terms = self._routing.local_host.scatter_server.terms()
        for response in filter(None, responses):
            terms |= response.terms
        return [
            one if one and all([is_confirmed(group, claim, terms) for group, claim in one.claims.items()]) else None
            for one in responses
        ]

    async def _call(
        self, read: ScatterRead, target: _Target, level: Level, encoded: bytes, bytes_max: int
    ) -> ScatterResponse | None:
        host = None if target.node_id is None else self._routing.host(target.node_id)
        if host is None:
            return None
        seen = read.consistency.session
        request = ScatterRequest(
            encoded,
            [(place.group, seen.get(place.shard_id, 0), place.ranges_since) for place in target.places],
            target.share,
            level,
            read.consistency.max_lag_ms,
            max(int(bytes_max * target.share), min(bytes_max, _NODE_BYTES_MIN)),
            not read.is_strong_query,
            target.confirms_claims,
        )
        timeout_s = _TIMEOUT_S if read.is_strong_query else _REPLICA_TIMEOUT_S
        return await host.scatter(request, timeout_s + len(encoded) * _TIMEOUT_PER_BYTE_S)

    # Choosing nodes

    def _route(self, read: ScatterRead, level: Level, now_s: float) -> _Route:
        routing, shares = self._routing, self._shares(read)
        places = list(map(routing.placement, read.shard_ids))
        voters = {shard.group: shard.voters for shard in routing.topology.current.shards}
        asks_leaders = level == Level.STRONG and (
            now_s < self._asks_leaders_until_s or prefers_leaders(routing, places)
        )
        nodes = map(routing.leader, places) if asks_leaders else cover(routing, places)
        by_node: dict[str | None, list[Placement]] = {}
        for node_id, place in zip(nodes, places, strict=True):
            by_node.setdefault(node_id, []).append(place)
        heard = {*by_node, routing.me}
        targets = [
            _Target(
                node_id,
                some,
                [one.shard_id for one in some],
                min(sum([shares[one.shard_id] for one in some]), 1),
                asks_leaders and all(2 * len(heard & voters[one.group]) > len(voters[one.group]) for one in some),
            )
            for node_id, some in by_node.items()
        ]
        return _Route(targets, routing.topology.epoch, now_s + _ROUTE_S, asks_leaders)

    def _shares(self, read: ScatterRead) -> dict[str, float]:
        """Return the fraction of the documents that each shard should have, by its hash ranges."""
        if len(read.shard_ids) < len(read.shard_map.groups):  # they are not placed by their own hashes
            return dict.fromkeys(read.shard_ids, 1.0)
        if self._widths[0] is not read.shard_map:
            ranges = read.shard_map.table.ranges
            widths = {one: sum([last - first + 1 for first, last in ranges(one)]) for one in read.shard_ids}
            self._widths = read.shard_map, widths
        return {shard_id: width / _HASHES for shard_id, width in self._widths[1].items()}


def _owners(probes: Sequence[ShardProbe]) -> set[int] | None:
    """Return the groups that have the keys of a read by key; None for other probes."""
    match probes:
        case [ValueProbe(entities=entities)]:
            return {group for group, _ in entities}
    return None


def _is_within(response: ScatterResponse | None, lag_max_ms: int) -> bool:
    return response is not None and all(lag is not None and lag <= lag_max_ms for _, lag, _ in response.grants)
