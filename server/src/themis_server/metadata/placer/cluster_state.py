"""The placer's input, indexed once per plan: live nodes, eligible targets, leaders and settled shards."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from itertools import filterfalse
from typing import NamedTuple

import msgspec

from themis_server.ids import machine_of
from themis_server.metadata.placer.copysets import assign_shards, choose_copysets
from themis_server.metadata.topology import releases
from themis_server.metadata.topology.failure_domains import Crowding, FailureDomains
from themis_server.metadata.topology.model import Copyset, Node, NodeReport, ReplicaPlacement, Shard, Topology
from themis_server.metadata.topology.sites import holds_all_shards
from themis_server.metadata.topology.transitions import may_hold_voters

_STUCK_S = 30.0
_COPYSETS_SINCE = "0.9"
"""An older controller would forget the copysets, and the next one might choose others."""


class Settings(msgspec.Struct, frozen=True):
    """The limits and delays of the placer.

    Args:
        replace_after_s: How long a node may be down before its replicas are replaced.
        moves_max: The most shards changed concurrently to replace, drain or balance.
        grow_max: The most shards changed concurrently to reach the replication factor.
        voters_max: The most voters of group 0.
        transfers_max: The most leadership transfers in one plan.
        transfer_pause_s: The minimum interval between leadership transfers of one shard.
    """

    replace_after_s: float = 600.0
    moves_max: int = 4
    grow_max: int = 64
    voters_max: int = 5
    transfers_max: int = 8
    transfer_pause_s: float = 10.0


class Observations(NamedTuple):
    """What the placement controller has observed.

    Args:
        reports: The reports of the live nodes, by node.
        absent_since_s: Since when, on the clock of `now_s`, nodes have had no report.
        requested_transfers: The time, on the same clock, and target of each group's last leadership transfer.
    """

    reports: Mapping[str, NodeReport]
    absent_since_s: Mapping[str, float] = {}
    requested_transfers: Mapping[int, tuple[float, str]] = {}


class Move(NamedTuple):
    """A move of a shard's voter from one node to another."""

    shard: Shard
    source: str
    target: str


class ClusterState:
    """The topology and the reports, indexed. `load` counts replicas by node, including drafted changes."""

    def __init__(self, topology: Topology, observed: Observations, now_s: float, settings: Settings) -> None:
        self.topology = topology
        self.settings = settings
        self.now_s = now_s
        self._requested_transfers = observed.requested_transfers
        self.nodes = {node.node_id: node for node in topology.nodes}
        self.reports = {
            node_id: report
            for node_id, report in observed.reports.items()
            if (node := self.nodes.get(node_id)) is not None and node.instance in ("", report.instance)
        }
        self._absent_since_s = observed.absent_since_s
        self.leaders = self._leaders()
        self.load = Counter(replica.node_id for shard in topology.shards for replica in shard.replicas)
        self.targets = [node for node in topology.nodes if self.accepts_voters(node)]
        self.standby = {node.node_id for node in topology.nodes if node.is_standby}
        self.domains = FailureDomains.of(topology)
        self.machines = {node_id: machine_of(node_id) for node_id in self.nodes}
        self.voters = {shard.group: shard.voters for shard in topology.shards}
        self._holders = {shard.group: shard.node_ids for shard in topology.shards}
        self._weights = dict(topology.shard_weights)
        eligible = [node.node_id for node in topology.nodes if may_hold_voters(node)]
        self.copysets = choose_copysets(topology, self.domains, set(filterfalse(self.needs_replacement, eligible)))
        self.copyset_of = {node_id: copyset for copyset in self.copysets for node_id in copyset}
        self.homes: Mapping[int, Copyset] = {}
        """The copyset in which each shard belongs, if all shards can be in one."""
        if releases.at_least(topology.release, _COPYSETS_SINCE):
            self.homes = assign_shards(topology, self.copysets)
        self.mean_load = len(topology.shards) * topology.replicas / max(len(self.targets), 1)

    def _leaders(self) -> dict[int, NodeReport]:
        leaders: dict[int, NodeReport] = {}
        disputed: set[int] = set()
        for report in self.reports.values():
            for group in report.led:
                if group in leaders:
                    disputed.add(group)
                leaders[group] = report
        for group in disputed:  # one of the two is a deposed leader that does not know it yet
            del leaders[group]
        return leaders

    # Nodes

    def is_alive(self, node_id: str) -> bool:
        """Return whether a node reports."""
        return node_id in self.reports

    def accepts_voters(self, node: Node) -> bool:
        """Return whether new voters may be placed on a node now."""
        report = self.reports.get(node.node_id)
        return report is not None and report.health == "healthy" and may_hold_voters(node)

    def keeps_learners(self, node_id: str) -> bool:
        """Return whether a node should have a learner of every shard in which it does not vote."""
        if (node := self.nodes.get(node_id)) is None:
            return False
        is_full_replica = self.topology.fully_replicated and may_hold_voters(node)
        return holds_all_shards(node) or (is_full_replica and not self.needs_replacement(node_id))

    def accepts_learners(self, node_id: str) -> bool:
        """Return whether it can also receive them now."""
        return self.keeps_learners(node_id) and self.is_alive(node_id) and not self.cannot_accept(node_id)

    def absent_s(self, node_id: str) -> float:
        """Return how long a node has been down; 0 while it reports."""
        if self.is_alive(node_id):
            return 0.0
        return self.now_s - self._absent_since_s.get(node_id, self.now_s)

    def needs_replacement(self, node_id: str) -> bool:
        """Return whether a node is unknown, has been down too long, or is draining and has been down for a while."""
        if self.is_alive(node_id):
            return False
        node = self.nodes.get(node_id)
        if node is None:
            return True
        return self.absent_s(node_id) >= self.settings.replace_after_s or (
            node.state == "leaving" and self.is_stuck(node_id)
        )

    def cannot_accept(self, node_id: str) -> bool:
        """Return whether a node cannot receive a new replica: it has been down for a while, or its disk is full.

        A node degraded for another reason still can, if slowly; the transfer itself may be what slows its disk.
        """
        report = self.reports.get(node_id)
        return self.is_stuck(node_id) if report is None else report.full

    def is_stuck(self, node_id: str) -> bool:
        """Return whether a node has been down for longer than a restart takes."""
        return self.absent_s(node_id) >= min(_STUCK_S, self.settings.replace_after_s)

    # Shards

    def active_members(self, group: int, since: int) -> tuple[ReplicaPlacement, ...] | None:
        """Return a group's actual members while it waits for an unavailable new member; otherwise None.

        They come from the report of the group's sole leader, if it has seen the latest desired membership. A member
        that is no longer in the topology is named #RAFT_ID, which is not a valid node name.
        """
        report = self.leaders.get(group)
        if report is None or report.epoch < since or group not in report.in_force:
            return None
        names = {node.raft_id: node.node_id for node in self.topology.nodes}
        voters, learners = report.in_force[group]
        return (
            *(ReplicaPlacement(names.get(member, f"#{member}"), "voter") for member in voters),
            *(ReplicaPlacement(names.get(member, f"#{member}"), "learner") for member in learners),
        )

    def weight(self, shard: Shard) -> int:
        """Return how much a shard counts for its leader."""
        return 0 if shard.retired else self._weights.get(shard.group, 1)

    def pending_transfer(self, group: int) -> str | None:
        """Return the target of a recently requested leadership transfer of a group, or None."""
        at_s, target = self._requested_transfers.get(group, (float("-inf"), ""))
        return target if self.now_s - at_s < self.settings.transfer_pause_s else None

    def settled(self, shard: Shard) -> bool:
        """Return whether the shard's sole leader reports that the actual replicas match the desired ones."""
        return self.group_settled(shard.group, shard.since)

    def group_settled(self, group: int, since: int) -> bool:
        """Like `settled`, for a group whose members last changed at epoch `since`."""
        report = self.leaders.get(group)
        return report is not None and report.epoch >= since and group not in report.unsettled

    def has_quorum(self, voters: Iterable[str]) -> bool:
        """Return whether a majority of the voters is alive."""
        alive = [self.is_alive(node_id) for node_id in voters]
        return 2 * sum(alive) > len(alive)

    def is_safe_change(self, old_voters: Iterable[str], new_voters: Iterable[str]) -> bool:
        """Return whether a group can change its voters without coming within one failure of losing its quorum.

        Removing a live voter requires all other voters to be alive. A down voter may be removed as long as both the old
        and the new configuration have a live majority.
        """
        old, new = set(old_voters), set(new_voters)
        if not self.has_quorum(old) or not self.has_quorum(new):
            return False
        removes_live_voter = any(self.is_alive(node_id) for node_id in old - new)
        return not removes_live_voter or all(self.is_alive(node_id) for node_id in old | new)

    def may_move(self, move: Move, voters: frozenset[str]) -> bool:
        """Return whether an optional move is allowed in a shard with these voters: it must not crowd them."""
        shard, source, target = move
        others, machine = voters - {source}, self.machines[target]
        if target in voters or target in shard.node_ids or machine in self.machines_of(others):
            return False
        # An under-replicated shard awaits more nodes; meanwhile it moves only between the processes of a machine.
        if len(voters) < self.topology.replicas and machine != self.machines[source]:
            return False
        added_crowding = self.domains.added_crowding(others)
        return added_crowding(target) <= added_crowding(source)

    # Copysets

    def mates(self, node_id: str, voters: Collection[str]) -> int:
        """Return how many of some voters are in a node's copyset, apart from the node itself."""
        return len([mate for mate in self.copyset_of.get(node_id, ()) if mate != node_id and mate in voters])

    def missing_mates(self, voters: frozenset[str], source: str) -> set[str]:
        """Return the nodes that could replace one of some voters, and are in the copyset of another."""
        mates = {mate for node_id in voters - {source} for mate in self.copyset_of.get(node_id, ())}
        return {mate for mate in mates - voters if self.accepts_voters(self.nodes[mate])}

    def cohesion_gain(self, voters: frozenset[str], source: str, target: str) -> int:
        """Return how many more pairs of voters share a copyset after a move."""
        return self.mates(target, voters - {source}) - self.mates(source, voters)

    # Failure domains

    def machines_of(self, node_ids: Iterable[str]) -> set[str]:
        """Return the machines of nodes."""
        return {self.machines.get(node_id, node_id) for node_id in node_ids}

    def candidates(self, holding: Iterable[str], voters: Iterable[str]) -> list[str]:
        """Return the nodes that may take another voter: they are not `holding`, and share no machine with `voters`."""
        taken, occupied = set(holding), self.machines_of(voters)
        return [n.node_id for n in self.targets if n.node_id not in taken and self.machines[n.node_id] not in occupied]

    def best_target(
        self, holding: Iterable[str], voters: Collection[str], size: int | None = None, *, group: int | None = None
    ) -> str | None:
        """Return the best node for another voter: by its failure domains, then by its copyset, then by low load.

        The copyset counts only if a node has a copy already, or stays within its share of the replicas. Otherwise a new
        node would get too few, and balancing would copy others to it.

        Args:
            holding: The nodes that are excluded, such as the voters. One with a learner would have it promoted.
            voters: The shard's other voters.
            size: How many voters it will have, if it gets more than this one.
            group: The shard's Raft group.
        """
        ranks, racks = self.domains.ranks(voters, size), self.domains.racks
        home, copies = ((), ()) if group is None else (self.homes.get(group, ()), self._holders.get(group, ()))
        share = math.ceil(self.mean_load) if home else math.floor(self.mean_load)

        def rank(node_id: str) -> tuple[tuple[int, ...], int, int, str]:
            fit = int(node_id in home) if home else self.mates(node_id, voters)
            has_room = self.load[node_id] < share or node_id in copies
            return ranks[racks[node_id]], -fit if has_room else 0, self.load[node_id], node_id

        return min(self.candidates(holding, voters), key=rank, default=None)

    def should_wait(self, old_voters: Collection[str], new_voters: Collection[str]) -> bool:
        """Return whether a change would make a further loss fatal while a node that may prevent that is starting."""
        return self.domains.survival(new_voters) < self.domains.survival(old_voters) and any(
            node.kind == "data" and node.state != "leaving" and not self.is_stuck(node.node_id)
            for node in self.topology.nodes
            if not self.is_alive(node.node_id)
        )

    def most_dispensable(self, group: int, voters: Collection[str], among: Iterable[str], size: int) -> str:
        """Return the voter to remove next on a group's way down to `size`. The leader goes only to survive more."""

        def worth(node_id: str) -> tuple[bool, tuple[int, int], bool, Crowding, int, int, str]:
            left = self.domains.crowding([other for other in voters if other != node_id], size)
            leads = node_id == self.leaders[group].node_id
            mates = self.mates(node_id, voters)
            return self.is_alive(node_id), left.excess, leads, left, mates, -self.load[node_id], node_id

        return min(among, key=worth)

    def spreading_move(self, group: int, voters: frozenset[str], sources: Iterable[str]) -> tuple[str, str] | None:
        """Return the source and the target of the move that best spreads a group's voters; None if none is needed.

        Args:
            group: The Raft group.
            voters: Its voters.
            sources: The voters that may move, the preferred ones first.
        """
        domains = self.domains
        least, best = domains.crowding(voters).urgent, None
        if least <= domains.least_crowding(len(voters)).urgent:
            return None
        for source in sources:
            others = voters - {source}
            target = self.best_target(voters, others, group=group)
            if target is not None and (crowding := domains.crowding(others | {target}).urgent) < least:
                least, best = crowding, (source, target)
        return best


def voters_of(replicas: Iterable[ReplicaPlacement]) -> list[str]:
    """Return the nodes that vote."""
    return [replica.node_id for replica in replicas if replica.role == "voter"]
