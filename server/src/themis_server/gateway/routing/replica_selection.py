"""Maps a shard to the nodes that can serve it: its leader for writes and strong reads, or the nearest replica."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Container, Iterable, Sequence
from typing import Final, NamedTuple

from themis_server.admission.controller import JobKind, JobPacer
from themis_server.errors import snapshot_lost
from themis_server.metadata.topology.model import CurrentTopology, Node, NodeReport, Topology
from themis_server.metadata.topology.model import shard_id as shard_name
from themis_server.metadata.topology.shard_map import ShardMap
from themis_server.peer.identity import PeerAddress
from themis_server.shard.consistency.read_guard import Consistency
from themis_server.shard.local import LocalHost
from themis_server.shard.protocol.host import ShardHost
from themis_server.shard.remote import Calls, RemoteHost
from themis_server.shard.replicas import Replicas
from themis_server.storage.ownership import FIRST_EPOCH

METADATA: Final = "metadata"
"""The pseudo shard id of the metadata group."""
_OTHER_DATACENTER: Final = 3


class Placement(NamedTuple):
    """A shard and the nodes that have, or are getting, a replica of it."""

    shard_id: str
    group: int
    nodes: tuple[str, ...]
    ranges_since: int = FIRST_EPOCH
    """The epoch of the ranges that a read expects of it (see `ReadRequirement.ranges_since`)."""
    shard_map: ShardMap | None = None
    """The map that says which ranges those are."""


class Routing:
    """This node's current view of where shards are and which node leads each."""

    def __init__(
        self,
        me: str,
        topology: CurrentTopology,
        replicas: Replicas,
        host: LocalHost,
        calls: Calls | None,
        *,
        leader_of: Callable[[int], int | None],
        is_down: Callable[[str], bool],
        is_silent: Callable[[int], bool],
        is_blind: Callable[[], bool] = lambda: False,
        reports: Callable[[], Iterable[NodeReport]] = tuple,
    ) -> None:
        """Create the routing table.

        Args:
            me: the id of this node.
            topology: as this node knows it.
            replicas: the replicas of this node.
            host: serves requests locally.
            calls: sends requests to other nodes; None without a peer port.
            leader_of: group -> the Raft id of its leader, from the local replica or from announcements.
            is_down: node id -> whether it is known to be down; such a node is the last choice.
            is_silent: Raft id -> whether the node has been silent for an election timeout.
            is_blind: whether local replicas cannot learn of leaders because the disk is full.
            reports: returns those of the live nodes.
        """
        self.me = me
        self.topology = topology
        self.replicas = replicas
        self.local_host = host
        self.reports = reports
        self._calls = calls
        self._leader_of = leader_of
        self._is_down = is_down
        self._is_silent = is_silent
        self._is_blind = is_blind
        self._hints: dict[int, int] = {}
        self._turns = itertools.count()
        self._turn = 0
        self._hosts: dict[str, RemoteHost] = {}
        self._load(topology.current)

    def _load(self, topology: Topology) -> None:
        self._known = topology
        self._nodes = {node.node_id: node for node in topology.nodes}
        self._by_raft_id = {node.raft_id: node.node_id for node in topology.nodes}
        self._placements = {
            shard.shard_id: Placement(
                shard.shard_id,
                shard.group,
                # Until a membership change completes, the old replicas serve too.
                tuple(dict.fromkeys([place.node_id for place in (*shard.replicas, *shard.before)])),
                shard.ranges_since,
                self.topology.shard_map,
            )
            for shard in sorted(topology.shards, key=lambda shard: shard.shard_id)
        }
        # The topology names them until the next change, long after they have dropped their replicas.
        self._former = {
            shard.group: former
            for shard in topology.shards
            if (former := {place.node_id for place in shard.before} - {*shard.node_ids, self.me})
        }
        self._owning = {shard_id: self._placements[shard_id] for shard_id in self.topology.shard_map.groups}
        self._metadata = Placement(METADATA, 0, tuple(place.node_id for place in topology.metadata))
        self._distances = {node.node_id: self._distance(node) for node in topology.nodes}

    def _refresh(self) -> None:
        if self.topology.current is not self._known:
            self._load(self.topology.current)

    def _distance(self, node: Node) -> int:
        if node.node_id == self.me:
            return 0
        here = self._nodes.get(self.me)
        if here is None or node.datacenter != here.datacenter:
            return _OTHER_DATACENTER
        return 1 if node.rack == here.rack else 2

    def pacer(self, kind: JobKind, groups: Container[int] | None = None) -> JobPacer:
        """Return the pacer of a background job that gives work to the replicas of some groups, by default of all."""

        def nodes() -> set[str]:
            topology = self.topology.current
            if groups is None:
                return {node.node_id for node in topology.nodes}
            return {node_id for shard in topology.shards if shard.group in groups for node_id in shard.node_ids}

        return self.local_host.admission.pacer(kind, nodes)

    def placement(self, shard_id: str) -> Placement:
        """Return the placement of a shard."""
        self._refresh()
        return self._placements[shard_id]

    def shard_map_for(self, consistency: Consistency) -> ShardMap:
        """Return the map that routes a read: that of its snapshot, or the current one; raises snapshot_lost."""
        if consistency.snapshot is None:
            return self.topology.shard_map
        shard_map = self.topology.shard_map_at(consistency.snapshot.table_epoch)
        if shard_map is None:
            raise snapshot_lost("it was closed")
        return shard_map

    def placement_for(self, consistency: Consistency, shard_id: str) -> Placement:
        """Return the placement of a shard for a read. A snapshot keeps shards that have been deleted since."""
        if consistency.snapshot is None:
            return self.placement(shard_id)
        group = self.topology.groups.get(shard_id) or next(
            group for group in consistency.snapshot.nodes if shard_name(group) == shard_id
        )
        return Placement(shard_id, group, (consistency.snapshot.nodes[group],))

    def placements(self, shard_map: ShardMap | None = None, collections: Sequence[int] = ()) -> list[Placement]:
        """Return the placement of every shard that owns keys, now or in an earlier map, ordered by id.

        With `collections`, only the shards that can have their entities.
        """
        self._refresh()
        if shard_map is None or shard_map is self.topology.shard_map:
            return list(map(self._owning.__getitem__, self.topology.shard_map.shards_of(collections)))
        return [self.placement_in(shard_map, shard_id) for shard_id in shard_map.shards_of(collections)]

    def all_placements(self) -> list[Placement]:
        """Return the shards that own keys, or have owned some. Change events and the history stay behind in a move."""
        owning, shards = self.topology.shard_map.groups, self.topology.current.shards
        return [self.placement(one.shard_id) for one in shards if one.shard_id in owning or not one.has_initial_ranges]

    def placement_in(self, shard_map: ShardMap, shard_id: str) -> Placement:
        """Return the current nodes of a shard, with the ranges that it has in a map."""
        self._refresh()
        group, current = shard_map.groups[shard_id], self._placements.get(shard_id)
        nodes = () if current is None else current.nodes
        return Placement(shard_id, group, nodes, shard_map.ranges_since[group], shard_map)

    def has_moved(self, place: Placement) -> bool:
        """Whether a shard's ranges have changed since a placement was looked up, as far as this node knows."""
        self._refresh()
        current = self._placements.get(place.shard_id)
        return bool(place.group and place.ranges_since) and (
            current is None or current.ranges_since > place.ranges_since
        )

    def metadata(self) -> Placement:
        """Return the placement of the embedded metadata group."""
        self._refresh()
        return self._metadata

    def host(self, node_id: str) -> ShardHost | None:
        """Return the client for a node; None if its address is unknown."""
        if node_id == self.me:
            return self.local_host
        self._refresh()
        node = self._nodes.get(node_id)
        if node is None or not node.peer or self._calls is None:
            return None
        known = self._hosts.get(node_id)
        if known is None or known.address.where != node.peer or known.address.raft_id != node.raft_id:
            try:
                address = PeerAddress.of(node_id, node.peer, node.raft_id)
            except ValueError:
                return None
            known = self._hosts[node_id] = RemoteHost(address, self._calls)
        return known

    # Leaders

    def leader(self, place: Placement, avoid: str | None = None) -> str | None:
        """Return the presumed leader of a group, but never `avoid`, which has just denied it."""
        replica = self.replicas.by_group.get(place.group)
        if replica is not None and replica.view.is_leader and avoid != self.me:
            return self.me
        self._refresh()
        for raft_id in (self._leader_of(place.group), self._hints.get(place.group)):
            node_id = self._by_raft_id.get(raft_id) if raft_id else None
            if node_id is not None and node_id not in (avoid, self.me):
                return node_id
        return None

    def known_leader(self, place: Placement) -> str | None:
        """Return the leader according to Raft and announcements, ignoring hints from rejections."""
        self._refresh()
        raft_id = self._leader_of(place.group)
        return self._by_raft_id.get(raft_id) if raft_id else None

    def is_silent(self, node_id: str) -> bool:
        """Whether a node has been silent for an election timeout."""
        self._refresh()
        node = self._nodes.get(node_id)
        return node is None or self._is_silent(node.raft_id)

    def hint(self, group: int, raft_id: int) -> None:
        """Record a replica's hint about the leader (0: there is none)."""
        if raft_id:
            self._hints[group] = raft_id
        else:
            self._hints.pop(group, None)

    def any_replica(self, place: Placement, avoid: str | None) -> str | None:
        """Return a replica that may know the leader, round-robin; None if the local replica would know it."""
        if place.group in self.replicas.by_group and not self._is_blind():
            return None
        candidates = [node for node in place.nodes if node not in (avoid, self.me) and not self._is_down(node)]
        candidates = candidates or [node for node in place.nodes if node not in (avoid, self.me)]
        return candidates[next(self._turns) % len(candidates)] if candidates else None

    def endpoint(self, node_id: str | None) -> str | None:
        """Return the client URL of a node."""
        node = self._nodes.get(node_id) if node_id is not None else None
        return None if node is None else node.endpoint

    # Replicas

    def nearby(self, place: Placement) -> list[str]:
        """Return the best nodes to read a shard on: this one, else responsive ones, if possible in its datacenter."""
        nodes = self.nearest(place)
        if self.me in nodes:
            return [self.me]
        nodes = [one for one in nodes if not (self._is_down(one) or self.is_silent(one))] or nodes
        if former := self._former.get(place.group):
            nodes = [one for one in nodes if one not in former] or nodes
        return [one for one in nodes if self._distances.get(one, _OTHER_DATACENTER) < _OTHER_DATACENTER] or nodes

    def nearest(self, place: Placement, *, anew: bool = True) -> list[str]:
        """Return the nodes with a replica: this one, then the same rack, the same datacenter, others, former
        replicas, and down nodes last.

        Equally near nodes are rotated on each call, except without `anew`: a second choice for the same request.
        """
        self._refresh()
        if anew:
            self._turn = next(self._turns)
        turn = self._turn
        nodes = place.nodes
        count = len(nodes)
        rotated = [nodes[(turn + at) % count] for at in range(count)]
        if place.group not in self.replicas.by_group and self.me in rotated:
            rotated.remove(self.me)
        distances, former = self._distances, self._former.get(place.group, ())
        return sorted(rotated, key=lambda node: (self._is_down(node), node in former, distances.get(node, 9)))
