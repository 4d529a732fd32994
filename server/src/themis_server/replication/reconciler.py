"""Moves the groups that this node leads toward their desired members, and transfers leadership on request.

It also notifies replicas that missed their own removal: a leader stops sending to a member as soon as the removal is
committed. A voter that hears from such a replica responds with the entry as of which it is not a member
(`Envelope.gone`). The replica accepts this only if its log is not more up to date than that entry, which means that it
has acknowledged nothing since and no leader relies on it. (A replica that was added again has a longer log by the time
it votes.) A majority of the remaining voters must also agree: see `Group.on_removal_notice`.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

import themis_native
from themis_server.replication.elections import RaftTiming
from themis_server.replication.group import Busy, Group, NotLeader
from themis_server.replication.membership import LeaderTransfer, MembershipChange, best_successor, next_step
from themis_server.replication.peers import Peers
from themis_server.replication.quiescence import Quiescence


class MembershipReconciler:
    """Drives membership changes and leadership transfers for the driver's groups."""

    def __init__(self, groups: Mapping[int, Group], peers: Peers, quiescence: Quiescence, timing: RaftTiming) -> None:
        self._groups = groups
        self._peers = peers
        self._quiescence = quiescence
        self._probe_ticks = 2 * timing.election_ticks
        self._unsettled: set[int] = set()
        self._handing_over = False
        self.is_serving = True
        """Whether this node serves clients. While it does not, it transfers its leaderships."""

    def reconsider(self, group: Group) -> None:
        """Re-examine a group after its members, its desired members or its leader changed."""
        group.view.interim_members = None
        is_departing = group.desired is not None and group.node_id not in group.desired.all
        if group.is_leader or not group.is_settled or is_departing or group.removed:
            self._unsettled.add(group.id)
            self._quiescence.wake(group)
        else:
            self._unsettled.discard(group.id)

    def hand_over(self) -> None:
        """From now on, transfer every group that another voter can lead."""
        self._handing_over = True

    def cancel_hand_over(self) -> None:
        """Cancel `hand_over`."""
        self._handing_over = False

    def reconcile(self, ticks: int) -> list[Group]:
        """Take the next step in each unsettled group; return the groups in which one was started."""
        started = []
        for group_id in sorted(self._unsettled):
            group = self._groups.get(group_id)
            if group is None or group.released:
                self._unsettled.discard(group_id)
            elif group.removed:
                # Those voters may have been removed too, so also ask the desired ones.
                self._probe_removal(group, group.members.voters | (group.desired or group.members).voters)
            elif group.is_leader:
                if group.settle():
                    self._unsettled.discard(group_id)
                elif self._reconfigure(group):
                    started.append(group)
            elif ticks % self._probe_ticks < 1 and group.desired is not None and not group.is_waiting:
                self._probe_removal(group, group.desired.all)
        if self._handing_over or not self.is_serving:
            started += [group for group in self._groups.values() if self._hand_over(group)]
        return started

    def _reconfigure(self, group: Group) -> bool:
        if group.desired is None:
            return False
        status = group.raft.status()
        if status.pending_conf_change or status.transferee:
            group.view.interim_members = None
            return False
        step = next_step(
            group.node_id, status.conf_state, group.desired, status.progress, status.last_index, group.members_since
        )
        waits = step is None and not group.is_settled
        group.view.interim_members = group.members.ordered if waits else None
        try:
            if isinstance(step, LeaderTransfer):
                group.transfer(step.to)
            elif isinstance(step, MembershipChange):
                # An empty "auto" change leaves a joint configuration.
                how: Literal["auto", "implicit"] = "auto" if len(step.items) <= 1 else "implicit"
                group.raft.propose_conf_change(step.items, transition=how)
            else:
                return False
        except (themis_native.ProposalDropped, NotLeader, Busy):
            return False  # tried again at the next heartbeat
        return True

    def _probe_removal(self, group: Group, members: frozenset[int]) -> None:
        """Prompt the remaining members to send a removal notice if they know that this replica was removed."""
        if group.node_id in members:
            return
        for member in sorted(members):
            self._peers.outgoing.to(member).wake.append(group.id)

    def is_transferable(self, group: Group) -> bool:
        """Whether this node leads the group and another live voter could lead it."""
        return group.is_leader and any(
            voter != group.node_id and self._peers.silence(voter) < self._quiescence.patience
            for voter in group.members.voters
        )

    def _hand_over(self, group: Group) -> bool:
        if not self.is_transferable(group):
            return False
        status = group.raft.status()
        if status.transferee:
            return False
        alive = frozenset(
            voter for voter in group.members.voters if self._peers.silence(voter) < self._quiescence.patience
        )
        successor = best_successor(group.node_id, alive, status.progress)
        if successor is None:
            return False
        self._quiescence.wake(group)
        try:
            group.transfer(successor)
        except (NotLeader, Busy):
            return False
        return True

    def notify_if_removed(self, group: Group, sender: int) -> bool:
        """Send `sender` a removal notice if, as far as this voter knows, it is not a member; return whether so."""
        if sender in group.members.all or group.removed or group.node_id not in group.members.voters:
            return False
        state = group.machine.state
        self._peers.outgoing.to(sender).gone.append((group.id, state.applied_term, state.applied_index))
        return True

    def on_data_lost(self, group: Group, sender: int) -> bool:
        """Propose removing a member that has lost acknowledged entries; return whether it was proposed.

        If the member is still desired, it is added again and receives a snapshot.
        """
        if not group.is_leader or sender not in group.others:
            return False
        status = group.raft.status()
        if status.pending_conf_change or not status.progress[sender].match:
            return False
        try:
            group.raft.propose_conf_change([("remove", sender)])
        except themis_native.ProposalDropped:
            return False
        return True

    def on_removal_notice(self, group: Group, sender: int, term: int, index: int) -> bool:
        """Handle a voter's removal notice; return whether this replica learns of its removal from it."""
        if not group.removed and (group.is_waiting or group.raft.ready_pending):
            return False
        knew = group.removed
        group.on_removal_notice(sender, term, index)
        return group.removed and not knew
