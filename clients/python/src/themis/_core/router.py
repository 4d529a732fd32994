"""Client-side routing: chooses a node from the topology, the known leaders, locality and recent failures.

The router holds state and makes decisions; its callers do the I/O and report the outcome. Any node accepts any request
and forwards it at most once, so a wrong choice costs only a hop. The router prefers the shard's leader (for replica
reads, the nearest replicas) and falls back to any live node. Under full replication a strong read begins as a replica
read does.

    a key, replica read           nearest replicas ─┐
    a key, anything else ──────────────────────────┴▶ leader ▶ voters ▶ replicas that are down ─┐
    no key ───────────────────────────────────────────────────────────────────────────────────┴▶ nearest nodes ▶ seeds

A failed endpoint is *backed off* for a period that doubles with each failure. One request then probes it, and a success
restores it. If all are backed off, the one that is due first is used. *Down* is the cluster's own verdict on a node;
such a node is used only when no other of its kind is available.

An *unverified* endpoint appears only in the topology and has not yet reported the seeds' cluster ID. It receives
nothing but that probe (`themis._core.endpoint_verification`). If the seeds report no cluster ID, all
advertised endpoints are trusted.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable, Sequence
from typing import Final, NamedTuple

from themis._core.leaders import LeaderCache
from themis._core.locality import Locality, Tiers
from themis._core.stalls import StallDetector
from themis._core.topology import NodeInfo, TopologyView
from themis.transport.message import Endpoint

__all__ = ["Router"]

_BACKOFF_INITIAL_S: Final = 0.5
_BACKOFF_MAX_S: Final = 30.0
_LOAD_AGAIN_S: Final = 1.0


class _Backoff:
    __slots__ = ("pause_s", "until")

    def __init__(self, until: float, pause_s: float) -> None:
        self.until = until
        self.pause_s = pause_s


class _Routes(NamedTuple):
    """Where the requests about one shard may go; the voters are those that are not down."""

    near: Tiers
    voters: tuple[Endpoint, ...]


class _RoutingTable(NamedTuple):
    """A topology with its precomputed candidates, excluding unverified endpoints. Replaced as a whole."""

    view: TopologyView
    nodes: Tiers
    down: frozenset[Endpoint]
    shards: dict[str, _Routes]
    unverified: frozenset[Endpoint]


class Router:
    """The routing state of one client. Thread-safe.

    Args:
        seeds: The endpoints that the user configured; always usable, whatever the topology says.
        clock: Monotonic seconds.
        random: Uniform in [0, 1).
        locality: The client's location.
        discover: Whether endpoints other than the seeds may be used.
    """

    def __init__(
        self,
        seeds: Sequence[Endpoint],
        clock: Callable[[], float],
        random: Callable[[], float],
        locality: Locality | None = None,
        discover: bool = True,
    ) -> None:
        self._seeds = tuple(dict.fromkeys(seeds))
        self._clock = clock
        self._random = random
        self._locality = locality if locality is not None else Locality()
        self._discover = discover
        self._lock = threading.Lock()
        self._cluster_id: str | None = None
        self._cluster_ids: dict[Endpoint, str] = {}
        self._backoffs: dict[str, _Backoff] = {}
        self._table: _RoutingTable | None = None
        self._leaders = LeaderCache()
        self._epoch_seen = -1
        self._load_at = clock()
        self.stalls = StallDetector(clock)
        self.refusal: str | None = None
        """Why calls fail, while the cluster has a node that is too old."""

    # Topology

    @property
    def view(self) -> TopologyView | None:
        """The newest topology, None before the first was loaded."""
        return self._table.view if self._table is not None else None

    @property
    def stale(self) -> bool:
        """Whether a node has reported a newer epoch than that of the cached topology."""
        view = self.view
        return view is not None and self._epoch_seen > view.epoch

    @property
    def wants_topology(self) -> bool:
        """Whether there is none yet, and it is time to (re)try loading it."""
        return self._table is None and self._clock() >= self._load_at

    @property
    def is_cluster(self) -> bool:
        """Whether there is a topology of more than one node."""
        return self._table is not None and len(self._table.view.nodes) > 1

    @property
    def is_fully_replicated(self) -> bool:
        """Whether every replica serves strong reads."""
        table = self._table
        return table is not None and table.view.topology.fully_replicated is True

    def install(self, view: TopologyView, source: Endpoint | None = None) -> bool:
        """Install a topology unless its epoch is older or it is refused. Returns True if it was installed.

        Where leaders differ, the higher term wins, whichever topology is newer. `source` is the endpoint that sent it.
        If a seed reports a different cluster ID than before, the router switches to that cluster.
        """
        with self._lock:
            reported, expected = view.cluster_id, self._cluster_id
            is_another = reported is not None and expected is not None and reported != expected
            if reported is not None and reported != expected and (source is None or source in self._seeds):
                self._cluster_id = reported
                self._cluster_ids.clear()
                if is_another:
                    self._leaders, self._epoch_seen = LeaderCache(), -1
            elif is_another:
                return False
            if not is_another and self._table is not None and view.epoch < self._table.view.epoch:
                return False
            self.refusal = view.refusal()
            if self.refusal is not None:
                self._table = None  # each call loads the topology again, and so notices the upgrade
                return False
            self._leaders.update(places.claim for places in view.shards.values())
            self._table = self._build_table(view)
            return True

    def unverified_endpoints(self) -> list[Endpoint]:
        """Return the advertised endpoints that are due for verification, in random order."""
        table = self._table
        if table is None or not self._discover:
            return []
        # Nodes that are down are verified once they are back.
        known = table.down.union(self._cluster_ids)
        unknown = [
            endpoint for endpoint in table.unverified if endpoint not in known and not self.is_backed_off(endpoint)
        ]
        return sorted(unknown, key=lambda _: self._random())

    def record_cluster_id(self, endpoint: Endpoint, cluster_id: str) -> bool:
        """Record the cluster ID that an endpoint reported. Returns True if it is the expected one."""
        self.record_response(endpoint)
        with self._lock:
            self._cluster_ids[endpoint] = cluster_id
            if self._table is not None:
                self._table = self._build_table(self._table.view)
            return cluster_id == self._cluster_id

    def is_trusted(self, endpoint: Endpoint) -> bool:
        """Whether documents and tokens may be sent to an endpoint named in a response."""
        return endpoint in self._seeds or (self._table is not None and not self._is_unverified(endpoint))

    def _is_unverified(self, endpoint: Endpoint) -> bool:
        if endpoint in self._seeds:
            return False
        if not self._discover:
            return True
        return self._cluster_id is not None and self._cluster_ids.get(endpoint) != self._cluster_id

    def _build_table(self, view: TopologyView) -> _RoutingTable:
        unverified = frozenset(node.endpoint for node in view.nodes if self._is_unverified(node.endpoint))

        def known(places: Iterable[NodeInfo]) -> list[NodeInfo]:
            return [node for node in places if node.endpoint not in unverified]

        tiers = self._locality.tiers
        shards = {
            shard_id: _Routes(
                tiers(known(places.replicas)),
                tuple(node.endpoint for node in known(places.voters) if not node.is_down),
            )
            for shard_id, places in view.shards.items()
        }
        # Over all nodes: a hinted leader may have no replica in this topology.
        down = frozenset(node.endpoint for node in view.nodes if node.is_down)
        return _RoutingTable(view, tiers(known(view.nodes)), down, shards, unverified)

    def hint(self, key_hash: int, node_id: str) -> bool:
        """Record that a node responded as the leader of a key's shard. Returns True if the leader changed."""
        table = self._table
        endpoint = table.view.endpoint_of(node_id) if table is not None else None
        if table is None or endpoint is None:
            return False
        shard_id = table.view.shard_of(key_hash)
        if self._leaders.get(shard_id) == endpoint:
            return False
        with self._lock:
            return self._leaders.hint(shard_id, endpoint)

    def load_failed(self) -> None:
        """Loading failed everywhere: requests go to the seeds, and loading waits a little."""
        with self._lock:
            self._load_at = self._clock() + _LOAD_AGAIN_S

    def saw_epoch(self, epoch: int) -> bool:
        """Record the epoch of a response. Returns True if the topology should be refreshed."""
        if epoch <= self._epoch_seen:
            return False
        with self._lock:
            if epoch <= self._epoch_seen:
                return False
            self._epoch_seen = epoch
            return self._table is not None and epoch > self._table.view.epoch

    # Endpoints

    def record_failure(self, endpoint: Endpoint) -> None:
        """Record a failed request and back off from the endpoint."""
        with self._lock:
            backoff = self._backoffs.get(endpoint.url)
            pause_s = _BACKOFF_INITIAL_S if backoff is None else min(backoff.pause_s * 2, _BACKOFF_MAX_S)
            # Half of the pause is random, so that clients do not return together.
            self._backoffs[endpoint.url] = _Backoff(self._clock() + pause_s * (0.5 + self._random() / 2), pause_s)

    def record_response(self, endpoint: Endpoint) -> None:
        """Record a response of any status, which ends the backoff."""
        if self._backoffs and endpoint.url in self._backoffs:
            with self._lock:
                self._backoffs.pop(endpoint.url, None)

    def is_backed_off(self, endpoint: Endpoint) -> bool:
        """Whether the endpoint is currently skipped after a failure."""
        backoff = self._backoffs.get(endpoint.url)
        return backoff is not None and backoff.until > self._clock()

    def known(self) -> list[Endpoint]:
        """All endpoints that may be used: those of the topology, and the seeds."""
        table = self._table
        nodes = [node.endpoint for node in table.view.nodes] if table is not None else []
        unverified: frozenset[Endpoint] = table.unverified if table is not None else frozenset()
        return [endpoint for endpoint in dict.fromkeys((*nodes, *self._seeds)) if endpoint not in unverified]

    def shard_of(self, key_hash: int) -> str | None:
        """Return the shard of a key; None if the topology is missing or stale."""
        view = self.view
        return None if view is None or self._epoch_seen > view.epoch else view.shard_of(key_hash)

    def leader(self, key_hash: int) -> Endpoint | None:
        """The leader of a key's shard, as far as known."""
        table = self._table
        return self._leader_of(table, table.view.shard_of(key_hash)) if table is not None else None

    def _leader_of(self, table: _RoutingTable, shard_id: str) -> Endpoint | None:
        leader = self._leaders.get(shard_id)
        return None if table.unverified and leader in table.unverified else leader

    def nearest(self, key_hash: int) -> tuple[Endpoint, ...]:
        """The replicas of a key's shard that a read may best go to, all equally good; none where none is known."""
        table = self._table
        if table is None:
            return ()
        for tier in table.shards[table.view.shard_of(key_hash)].near.up:
            usable = tuple(endpoint for endpoint in tier if not self.is_backed_off(endpoint))
            if usable:
                return usable
        return ()

    def has_another(self, tried: set[Endpoint]) -> bool:
        """Whether an endpoint exists that has not been tried and is not backed off."""
        return any(endpoint not in tried and not self.is_backed_off(endpoint) for endpoint in self.known())

    def choose(self, key_hash: int | None, *, any_replica: bool = False, avoid: Endpoint | None = None) -> Endpoint:
        """Choose the endpoint for a request.

        Args:
            key_hash: The key's hash; None if any node will do.
            any_replica: Whether a follower may serve the request.
            avoid: The endpoint that just failed; chosen only if there is no other.
        """
        table = self._table
        if table is not None:
            chosen = None
            if key_hash is not None:
                chosen = self._choose_for_shard(table, table.view.shard_of(key_hash), any_replica, avoid)
            chosen = (
                chosen or self._pick_from_tiers(table.nodes.up, avoid) or self._pick_from_tiers(table.nodes.down, avoid)
            )
            if chosen is not None:
                return chosen
        return self._pick(self._seeds, avoid) or self._last_resort(avoid)

    def _choose_for_shard(
        self, table: _RoutingTable, shard_id: str, any_replica: bool, avoid: Endpoint | None
    ) -> Endpoint | None:
        routes = table.shards[shard_id]
        if any_replica:
            chosen = self._pick_from_tiers(routes.near.up, avoid)
            if chosen is not None:
                return chosen
        leader = self._leader_of(table, shard_id)
        if leader == avoid:
            leader = None
        is_down = leader is not None and bool(table.down) and leader in table.down
        if leader is not None and not is_down and (not self._backoffs or self._usable(leader)):
            return leader
        chosen = self._pick(routes.voters, avoid)
        if chosen is None and leader is not None and is_down and self._usable(leader):
            return leader
        return chosen or self._pick_from_tiers(routes.near.up, avoid) or self._pick_from_tiers(routes.near.down, avoid)

    def refresh_order(self) -> list[Endpoint]:
        """Return all endpoints in random order, with backed-off and stalled ones last."""
        drawn = sorted(
            (self.is_backed_off(endpoint) or self.stalls.is_stalled(endpoint), self._random(), endpoint.url, endpoint)
            for endpoint in self.known()
        )
        return [endpoint for _, _, _, endpoint in drawn]

    def _pick_from_tiers(self, tiers: tuple[tuple[Endpoint, ...], ...], avoid: Endpoint | None) -> Endpoint | None:
        for tier in tiers:
            chosen = self._pick(tier, avoid)
            if chosen is not None:
                return chosen
        return None

    def _pick(self, candidates: Sequence[Endpoint], avoid: Endpoint | None) -> Endpoint | None:
        if not self._backoffs and avoid is None:
            count = len(candidates)
            if count <= 1:
                return candidates[0] if count else None
            return candidates[int(self._random() * count)]
        usable = [endpoint for endpoint in candidates if endpoint != avoid and not self.is_backed_off(endpoint)]
        if not usable:
            return None
        chosen = usable[int(self._random() * len(usable))]
        return chosen if self._usable(chosen) else None

    def _usable(self, endpoint: Endpoint) -> bool:
        """Whether to use the endpoint now. The first caller after a backoff expires becomes its only probe."""
        backoff = self._backoffs.get(endpoint.url)
        if backoff is None:
            return True
        with self._lock:
            now = self._clock()
            if backoff.until > now:
                return False
            backoff.until = now + backoff.pause_s
            return True

    def _last_resort(self, avoid: Endpoint | None) -> Endpoint:
        known = self.known()
        others = [endpoint for endpoint in known if endpoint != avoid] or known
        return min(
            others, key=lambda endpoint: self._backoffs[endpoint.url].until if endpoint.url in self._backoffs else 0.0
        )
