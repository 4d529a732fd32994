"""Routes incoming envelopes and snapshots to their groups, and outgoing messages to their lanes.

A bad message from a peer cannot do harm: the binding validates each Raft message, messages for groups without a local
replica are counted and dropped, and a control message either only wakes a group or is checked against its state.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from themis_server.replication.envelope import ADDRESS_OFFSET, Envelope, Kind, address_fields, commit_of, kind_of
from themis_server.replication.group import Group
from themis_server.replication.peers import Peers
from themis_server.replication.ports import DONATED
from themis_server.replication.quiescence import Quiescence
from themis_server.replication.read_index import ReadIndexTracker
from themis_server.replication.reconciler import MembershipReconciler
from themis_server.replication.replica_tasks import ReplicaTasks
from themis_server.replication.work import ReceivedSnapshot

_VOTES = (Kind.REQUEST_VOTE, Kind.REQUEST_PRE_VOTE)
_RESTRICTED = frozenset({*_VOTES, Kind.SNAPSHOT, 0})
"""A snapshot must arrive with its content, and a message without a recognizable type could be one."""


@dataclass
class Counters:
    """Counts of incoming messages, for metrics."""

    envelopes: int = 0
    messages: int = 0
    unknown_group: int = 0
    """Messages for groups that have no replica here."""
    refused: int = 0
    """Messages that were rejected: malformed, not permitted from their sender, or too early."""


class MessageDispatcher:
    """Delivers the driver's input from other nodes to groups, and marks those groups dirty."""

    def __init__(
        self,
        groups: Mapping[int, Group],
        dirty: dict[int, Group],
        peers: Peers,
        quiescence: Quiescence,
        reconciler: MembershipReconciler,
        tasks: ReplicaTasks,
        read_index: ReadIndexTracker,
        was_removed: Callable[[Group], None],
    ) -> None:
        self.counters = Counters()
        self._groups = groups
        self._dirty = dirty
        self._peers = peers
        self._quiescence = quiescence
        self._reconciler = reconciler
        self._tasks = tasks
        self._read_index = read_index
        self._was_removed = was_removed

    def streams(self, connected: list[tuple[int, int]], disconnected: list[int]) -> None:
        """Handle streams that have connected or disconnected."""
        for peer in disconnected:
            self._peers.forget_led(peer)
            self._read_index.on_disconnect(peer)
            for group in self._groups.values():
                if peer in group.others and group.is_leader:
                    group.raft.report_unreachable(peer)
        for peer, version in connected:
            self._peers.set_version(peer, version)
            self._peers.mark_alive(peer)
            self._peers.announce_to(peer)
            # The peer may have restarted and know no leader.
            for group in self._quiescence.wake_led_with(peer):
                self._dirty[group.id] = group

    def envelope(self, sender: int, envelope: Envelope) -> None:
        """Dispatch the contents of an envelope."""
        self.counters.envelopes += 1
        self._peers.mark_alive(sender)
        for group_id, messages in envelope.messages:
            self.counters.messages += len(messages)
            group = self._groups.get(group_id)
            if group is None:
                self.counters.unknown_group += len(messages)
            else:
                self._step(group, sender, messages)
        if envelope.led is not None:
            self._peers.on_announcement(sender, envelope.led)
            for group in self._quiescence.wake_not_led_by(sender, dict(envelope.led)):
                self._dirty[group.id] = group
        if envelope.quiesce or envelope.wake or envelope.gone or envelope.trimmed or envelope.lost:
            self._notices(sender, envelope)
        if envelope.leader_checks or envelope.leader_acks or envelope.read_requests or envelope.read_responses:
            self._leadership(sender, envelope)

    def _step(self, group: Group, sender: int, messages: list[bytes]) -> None:
        if group.held and self._tasks.ingestions.is_backlogged(group):
            # A new leader may need this replica to commit the held entry, and only then has a snapshot for it.
            messages = [one for one in messages if kind_of(one) != Kind.APPEND or commit_of(one) < group.held[0][0]]
        # Raft messages are never forwarded, so the sender in a message must be the sending node.
        address = address_fields(sender, group.node_id)
        admitted, kinds = [], set()
        for message in messages:
            kind = kind_of(message)
            if message.startswith(address, ADDRESS_OFFSET) and (
                kind not in _RESTRICTED or (kind in _VOTES and self._may_vote(group, sender))
            ):
                admitted.append(message)
                kinds.add(kind)
            else:
                self.counters.refused += 1
        if admitted:
            self._quiescence.received(group, sender, kinds)
            rejections = group.raft.step(admitted)
            rejected = len(rejections) - rejections.count(None)
            self.counters.refused += rejected
            if rejected and group.is_waiting and not group.raft.ready_pending:
                # The core rejects a heartbeat whose commit index is beyond its log.
                self._peers.outgoing.to(sender).lost.append(group.id)
            elif rejected or group.view.has_lost_entries:
                _detect_lost_entries(group, admitted, rejections)
            self._dirty[group.id] = group

    def _may_vote(self, group: Group, sender: int) -> bool:
        # Notify an apparent non-member, but do not reject its request: it may know more than this replica.
        self._reconciler.notify_if_removed(group, sender)
        return self._peers.ticks >= group.votes_from_tick and not group.is_waiting

    def _notices(self, sender: int, envelope: Envelope) -> None:
        for group_id, term, commit in envelope.quiesce:
            if (sleeper := self._groups.get(group_id)) is not None:
                self._quiescence.on_quiesce_notice(sender, sleeper, term, commit)
        for group_id in envelope.wake:
            if (woken := self._groups.get(group_id)) is not None and not self._reconciler.notify_if_removed(
                woken, sender
            ):
                self._quiescence.wake(woken)
        for group_id, term, index in envelope.gone:
            if (gone := self._groups.get(group_id)) is not None and self._reconciler.on_removal_notice(
                gone, sender, term, index
            ):
                self._was_removed(gone)
        for group_id, index in envelope.trimmed:
            trimmed = self._groups.get(group_id)
            if trimmed is not None and trimmed.raft.leader == sender:
                trimmed.leader_log_start = max(trimmed.leader_log_start, index)
        for group_id in envelope.lost:
            if (led := self._groups.get(group_id)) is not None and self._reconciler.on_data_lost(led, sender):
                self._quiescence.wake(led)
                self._dirty[group_id] = led

    def _leadership(self, sender: int, envelope: Envelope) -> None:
        """Dispatch ReadIndex messages. Must run after the Raft messages of the same envelope."""
        read_index = self._read_index
        for check in envelope.leader_checks:
            read_index.on_leader_check(sender, check)
        for ack in envelope.leader_acks:
            read_index.on_leader_ack(sender, ack)
        for request in envelope.read_requests:
            read_index.on_read_request(sender, request)
        for response in envelope.read_responses:
            read_index.on_read_response(sender, response)

    def post(self, group: Group, messages: list[tuple[int, bytes]], *, defers_acks: bool = False) -> None:
        """Queue outgoing Raft messages. No write waits for the acknowledgment of a commit, so it can be deferred."""
        outgoing = self._peers.outgoing
        for to, message in messages:
            kind = kind_of(message)
            if kind == Kind.SNAPSHOT:
                self._tasks.send(group, to, message)
            elif defers_acks and kind == Kind.APPEND_RESPONSE:
                outgoing.later_to(to).add(group.id, message)
            else:
                outgoing.to(to).add(group.id, message)

    def snapshot(self, received: ReceivedSnapshot) -> None:
        """Step the Raft message of a snapshot whose content has arrived."""
        self._peers.mark_alive(received.sender)
        if received.message == DONATED:
            if self._tasks.ingestions.accept(received.group, received.staged):
                self._dirty[received.group] = self._groups[received.group]
            return
        self._tasks.stage(received)
        group = self._groups.get(received.group)
        if group is None or self._tasks.is_installing(group.id):
            return
        message = received.message
        address = address_fields(received.sender, group.node_id)
        if kind_of(message) != Kind.SNAPSHOT or not message.startswith(address, ADDRESS_OFFSET):
            self.counters.refused += 1
            return
        self._quiescence.received(group, received.sender, {Kind.SNAPSHOT})
        group.raft.step([message])
        self._dirty[group.id] = group


def _detect_lost_entries(group: Group, messages: list[bytes], rejections: list[str | None]) -> None:
    """Detect whether the leader relies on entries that this replica no longer has.

    A heartbeat's commit index never exceeds what the replica has acknowledged, and the core rejects one beyond its log.
    Such a leader never repairs the replica: it treats the rejections as stale for as long as it leads.
    """
    heartbeats = [
        reason for message, reason in zip(messages, rejections, strict=True) if kind_of(message) == Kind.HEARTBEAT
    ]
    if heartbeats and not group.is_waiting and not group.is_leader:
        group.view.has_lost_entries = heartbeats[-1] is not None
