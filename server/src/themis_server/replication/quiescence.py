"""Quiescence: idle groups sleep, with no ticks, no heartbeats and no cost.

A leader quiesces its group when it has been idle for a while and all members are up to date and alive. It notifies each
member, which stops ticking too if its own state agrees. From then on the node heartbeat stands in for the heartbeats of
all quiesced groups:

    asleep -> awake   a proposal or message arrives, or a read finds a problem in the group
                      the leader's node (on the leader: a member's node) is silent for `patience` ticks
                      the leader's node announces that it no longer leads the group

A follower that wakes because its leader is silent catches up on the missed ticks, so an election starts as soon as in a
group that never slept; but never so far that it would campaign at once. Notices can be lost:
an awake follower that hears the leader's node but no heartbeat in the group asks it to wake, and the leader resumes
heartbeats and quiesces again later. See docs/adr/0024-quiescence.md.
"""

from __future__ import annotations

from collections.abc import Mapping

from themis_server.replication.elections import RaftTiming
from themis_server.replication.envelope import Kind
from themis_server.replication.group import Group
from themis_server.replication.peers import Peers

_IDLE_KINDS = frozenset({Kind.HEARTBEAT, Kind.HEARTBEAT_RESPONSE, Kind.APPEND_RESPONSE})


class Quiescence:
    """Decides which of the driver's groups receive ticks."""

    def __init__(self, groups: Mapping[int, Group], peers: Peers, timing: RaftTiming) -> None:
        self.awake: dict[int, Group] = {}
        self._groups = groups
        self._peers = peers
        self._idle_ticks = timing.election_ticks
        self._heartbeat_ticks = timing.heartbeat_ticks
        self._lost_ticks = 2 * timing.heartbeat_ticks + 1
        self.patience = max(timing.election_ticks - timing.heartbeat_ticks, 1)
        """Ticks of silence from a node after which its groups wake."""

    def add(self, group: Group) -> None:
        """Register a group. It starts awake if it has other members."""
        group.asleep = True
        if group.others:
            self.wake(group)

    def forget(self, group: Group) -> None:
        """Unregister a removed group."""
        self.awake.pop(group.id, None)

    def wake(self, group: Group) -> None:
        """Resume ticking a group, and reset its idle time."""
        group.idle_ticks = 0
        if not group.asleep or not group.others or group.released:
            return
        group.asleep = group.view.quiesced = False
        group.silent_ticks = 0
        self.awake[group.id] = group
        leader = group.raft.leader
        if leader not in (0, group.node_id):
            status = group.raft.status()
            unheard = min(self._peers.silence(leader), group.timing.election_ticks, status.election_timeout_ticks - 1)
            for _ in range(unheard - status.election_elapsed_ticks):
                group.raft.tick()

    def sleep(self, group: Group) -> None:
        """Stop ticking a group."""
        group.asleep = group.view.quiesced = True
        self.awake.pop(group.id, None)

    def received(self, group: Group, sender: int, kinds: set[int]) -> None:
        """Account for the kinds of incoming Raft messages. Heartbeat responses do not wake the leader."""
        if sender == group.raft.leader:
            group.silent_ticks = 0
        if group.is_leader:
            if not kinds <= _IDLE_KINDS:
                self.wake(group)
        elif group.asleep or kinds - {Kind.HEARTBEAT}:
            self.wake(group)

    def tick(self) -> list[Group]:
        """Tick the awake groups; return those that may have work."""
        ready = []
        for group in list(self.awake.values()):
            if group.released:
                self.sleep(group)
                continue
            if group.raft.tick():
                ready.append(group)
            group.idle_ticks += 1
            if group.is_leader:
                due = group.idle_ticks - self._idle_ticks
                if due >= 0 and due % self._heartbeat_ticks == 0 and self._may_sleep(group):
                    self._put_to_sleep(group)
            else:
                self._check_leader_silence(group)
        for peer in list(self._peers.silent_for(self.patience)):
            ready += self.wake_for_silent_peer(peer)
        return ready

    def _check_leader_silence(self, group: Group) -> None:
        """On a follower: ask the leader to wake if its node is alive but it is silent in this group."""
        group.silent_ticks += 1
        if group.silent_ticks % self._lost_ticks:
            return
        leader = group.raft.leader
        if leader and leader != group.node_id and self._peers.silence(leader) <= self._heartbeat_ticks:
            self._peers.outgoing.to(leader).wake.append(group.id)

    def _may_sleep(self, group: Group) -> bool:
        raft = group.raft
        if not group.others:
            return True
        commit = raft.commit
        if (
            raft.last_index != commit
            or group.machine.state.applied_index != commit
            or not group.view.settled
            or not self._peers.all_heard(group.others, self._lost_ticks)
        ):
            return False
        status = raft.status()
        return (
            not status.transferee
            and not status.pending_conf_change
            and all(
                follower.match == commit and follower.commit == commit
                for node, follower in status.progress.items()
                if node != group.node_id
            )
        )

    def _put_to_sleep(self, group: Group) -> None:
        raft = group.raft
        for member in sorted(group.others):
            self._peers.outgoing.to(member).quiesce.append((group.id, raft.term, raft.commit))
        self.sleep(group)

    def on_quiesce_notice(self, sender: int, group: Group, term: int, commit: int) -> None:
        """Handle a leader's quiesce notice: sleep too, or ask it to wake if this replica is not up to date."""
        raft = group.raft
        if raft.leader == sender and raft.term == term and raft.last_index == raft.commit == commit:
            self.sleep(group)
        elif raft.term <= term:
            self._peers.outgoing.to(sender).wake.append(group.id)

    def wake_for_silent_peer(self, peer: int) -> list[Group]:
        """Wake and return the groups that the silent `peer` leads, or is a member of while this node leads."""
        woken = []
        for group in self._groups.values():
            if group.asleep and (group.raft.leader == peer or (peer in group.others and group.is_leader)):
                self.wake(group)
                woken.append(group)
        return woken

    def wake_led_with(self, peer: int) -> list[Group]:
        """Wake and return the groups that this node leads and `peer` is a member of."""
        woken = [group for group in self._groups.values() if group.asleep and peer in group.others and group.is_leader]
        for group in woken:
            self.wake(group)
        return woken

    def wake_not_led_by(self, peer: int, led: Mapping[int, int]) -> list[Group]:
        """Wake and return the groups whose supposed leader `peer` announces that it does not lead them."""
        woken = []
        for group in self._groups.values():
            if group.asleep and group.raft.leader == peer and group.id not in led:
                self.wake(group)
                woken.append(group)
        return woken
