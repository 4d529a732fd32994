"""One replica of a Raft group: its Raft core, state machine, pending requests and view.

A replica is new (created with its voters), recovered (from the log), or waiting: created without voters or a log, it
joins once a leader has sent it a snapshot. A waiting replica does not vote. The node may have held a replica that was
removed and destroyed, and its vote could elect a leader that lacks entries from that earlier log.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

import themis_native
from themis_server.replication.backlog import Backlog
from themis_server.replication.barriers import ReadBarriers
from themis_server.replication.elections import RaftTiming, election_timeout
from themis_server.replication.log import HardState, Log, LogStart, RecoveredLog, check_applied
from themis_server.replication.membership import Members, active_members, halves_of, is_settled
from themis_server.replication.outcome import (
    Busy,
    Completion,
    NotLeader,
    OutcomeUnknown,
    Proposal,
    Stalled,
    Stopped,
)
from themis_server.replication.proposals import PendingProposals, split_into_entries
from themis_server.replication.retention import MARK_BYTES, LogSize, compact_to
from themis_server.replication.views import GroupStatus, GroupView, LeaderClaim
from themis_server.statemachine.commands.command import Result, encode_entry
from themis_server.statemachine.history.unrecorded import entry_without_history
from themis_server.statemachine.ingestion import RunNeeded
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.keys import METADATA_GROUP
from themis_server.storage.writes import REPLACED_BYTES_MAX

__all__ = [
    "Busy",
    "Completion",
    "Group",
    "GroupStatus",
    "NotLeader",
    "OutcomeUnknown",
    "Proposal",
    "RaftTiming",
    "Stalled",
    "Stopped",
]

_GENESIS_INDEX = 1
"""A new group starts after an entry that no replica has, as if a snapshot had been taken.

A replica that joins later therefore always receives a snapshot. Replaying the log from the start would leave it without
the initial membership.
"""
_MESSAGE_BYTES = 512 << 10
_MESSAGES_IN_FLIGHT = 64
"""Times `_MESSAGE_BYTES`, this bounds the log in flight to a replica that is catching up."""
_LEADERLESS_ELECTIONS = 10
"""After this many election timeouts without a leader, a deposed leader abandons its proposals."""
_Entry = tuple[int, int, int, bytes]
_NO_LOG = RecoveredLog(LogStart(0, 0, b""), HardState(), [])


def _genesis(voters: Sequence[int]) -> RecoveredLog:
    membership = themis_native.ConfState(voters=list(voters)).encode()
    return RecoveredLog(LogStart(_GENESIS_INDEX, 1, membership), HardState(term=1, vote=0, commit=_GENESIS_INDEX), [])


class Group:
    """A replica of one Raft group, driven by `Driver`."""

    def __init__(
        self,
        group_id: int,
        node_id: int,
        voters: Sequence[int],
        machine: Machine,
        recovered: RecoveredLog | None,
        timing: RaftTiming,
        *,
        hard_state: HardState | None = None,
        mark_bytes: int = MARK_BYTES,
    ) -> None:
        """Create a replica.

        Args:
            group_id: the group number.
            node_id: Raft id of this node.
            voters: the initial voters of a new group, identical on all of them; empty to wait for a snapshot.
            machine: the state machine that applies committed entries.
            recovered: the group's log; None if there is none.
            timing: tick length and timeouts.
            hard_state: term and vote of an earlier replica of the group on this node (`Log.tombstone`).
            mark_bytes: the approximate granularity of log compaction (`retention.LogSize`).

        Raises:
            CorruptionError: the log and the state are inconsistent.
        """
        self.id = group_id
        self.node_id = node_id
        self.machine = machine
        self.timing = timing
        self.view = GroupView(group_id)
        self.leader = 0
        self.proposals = PendingProposals()
        self._stamped_ms = 0
        """On a leader: up to when, on the monotonic clock, its entries account for the elapsed time."""
        self.barriers = ReadBarriers()
        self.held: list[_Entry] = []
        """Committed entries that are not applied, because the first one has `needed` a run (see `ingestion`)."""
        self.needed: RunNeeded | None = None
        self.retries_held = False
        self.unrecorded_until = 0
        """The entries up to this index are applied without their history."""
        self.is_new = recovered is None and bool(voters)
        """Whether the group is being created and has nothing in the log yet."""
        self.desired: Members | None = None
        self.removed = False
        """A committed change removed this replica. It keeps participating for members that do not know that yet."""
        self.released = False
        """No member needs this replica any more: it can be destroyed."""
        self._removal_notices: dict[int, tuple[int, int]] = {}
        """By voter: the (term, index) as of which it reports this replica as removed."""
        self.asleep = False
        """The group is quiesced: it is idle and receives no ticks (see `quiescence`)."""
        self.idle_ticks = 0
        """Ticks since the last activity other than heartbeats."""
        self.silent_ticks = 0
        """Ticks since the last message from the leader in this group."""
        self.votes_from_tick = 0
        """No vote is granted before this driver tick, as after a heartbeat that came just before a restart."""
        self.transfer_to = 0
        self.leader_log_start = 0
        self.backlog = Backlog(group_id)
        self.leaderless_ticks = 0
        """Ticks for which proposals have waited here without a leader."""
        initial = recovered or (_genesis(voters) if voters else _NO_LOG)
        start = initial.start
        persisted = initial.hard_state
        if recovered is None and hard_state is not None:
            persisted = HardState(
                max(persisted.term, hard_state.term),
                hard_state.vote if hard_state.term >= persisted.term else persisted.vote,
                persisted.commit,
            )
        last = start.index + len(initial.entries)
        applied = machine.state.applied_index or min(start.index, _GENESIS_INDEX)
        check_applied(group_id, applied, start, last, lost=recovered is None)
        self.start = start
        self.hard_state = persisted
        self._hard_state_saved = True
        self.last_logged = last
        self.size = LogSize(0, mark_bytes)
        for index, entry in enumerate(initial.entries, start.index + 1):
            self.size.added(index, len(entry))
        self.members_since = applied
        """The active membership was already active at this index."""
        membership = machine.state.membership or start.membership
        try:
            self.raft = themis_native.Group(
                node_id=node_id,
                conf_state=membership or None,
                election_ticks=timing.election_ticks,
                heartbeat_ticks=timing.heartbeat_ticks,
                hard_state=(persisted.term, persisted.vote, persisted.commit),
                snapshot_index=start.index,
                snapshot_term=start.term,
                applied=applied,
                entries=initial.entries,
                max_size_per_message=_MESSAGE_BYTES,
                max_inflight=_MESSAGES_IN_FLIGHT,
                eager_commit=group_id == METADATA_GROUP,
            )
        except themis_native.StorageError as error:
            raise CorruptionError(f"the log of group {group_id} is inconsistent: {error}") from error
        self.soft_state: tuple[int, int, str] = self.raft.leader, self.raft.term, self.raft.role
        """The leader, term and role on which the driver has acted. The view may show a change earlier."""
        self.members_changed()
        if not self.is_waiting:
            self._check_removed()
        self.refresh_view()

    def give_up_history(self) -> None:
        """Apply the recovered log without its history, which may not fit. Replicas must be equal, so only if alone."""
        if not self.others:
            self.unrecorded_until = self.last_logged

    def log_genesis(self, write: Overlay) -> None:
        """Add the initial log start and hard state of a new group to `write`."""
        Log.save_start(write, self.id, self.start)
        Log.save_hard_state(write, self.id, self.hard_state)

    # Membership

    def members_changed(self) -> None:
        """Recompute everything that depends on the active membership."""
        self.view.leadership = None
        state = self.raft.conf_state()
        self.members = active_members(state)
        self.others = self.members.all - {self.node_id}
        self.halves = halves_of(state)
        """The voter sets that each need a quorum: one, or the new and the old set during joint consensus."""
        self.is_sole_voter = state.voters == [self.node_id] and not state.voters_outgoing
        self.is_settled = is_settled(state, self.desired)
        self.is_settled_on_majority = False
        if self.node_id in self.members.voters:
            self.raft.set_election_timeout(election_timeout(self.id, self.node_id, self.members.voters, self.timing))

    @property
    def is_relied_on(self) -> bool:
        """Whether this replica leads, or a leader still treats it as a member."""
        if self.removed or self.is_waiting or not self.others:
            return False
        return self.is_leader or self.asleep or self.silent_ticks < self.timing.election_ticks

    def settle(self) -> bool:
        """On the leader: return whether the membership is the desired one and a majority knows that.

        Until then a departing member must not be destroyed: if the leader failed, the others might need its vote.
        """
        if self.is_settled and not self.is_settled_on_majority and self.is_leader:
            progress = self.raft.status().progress
            voters = self.members.voters
            informed = sum(
                node == self.node_id or (node in progress and progress[node].commit >= self.members_since)
                for node in voters
            )
            self.is_settled_on_majority = self.raft.commit >= self.members_since and 2 * informed > len(voters)
            self.view.settled = self.is_settled_on_majority
        return self.is_settled_on_majority

    def save_membership(self, write: Overlay) -> None:
        """Add to `write` a commit index that covers the last membership change.

        It must be durable before other nodes learn of the change: a replica that forgot it after a restart would look
        for members that have been destroyed.
        """
        self.save_commit(write, self.machine.state.applied_index)

    def save_commit(self, write: Overlay, index: int) -> None:
        """Add to `write` a commit index of at least `index`."""
        state = self.hard_state
        self.hard_state = HardState(state.term, state.vote, max(state.commit, index))
        Log.save_hard_state(write, self.id, self.hard_state)

    @property
    def is_waiting(self) -> bool:
        """Whether it has neither members nor a log, and needs a snapshot."""
        return not self.members.voters

    @property
    def is_leader(self) -> bool:
        """Whether this replica leads the group."""
        return self.raft.role == "leader"

    @property
    def knows_commit(self) -> bool:
        """On a leader: whether an entry of its term is committed. Until then its commit index may be too low."""
        raft = self.raft
        return raft.term_at(raft.commit) == raft.term

    @property
    def has_trusted_log(self) -> bool:
        """Whether it is a voter that knows its leader, and has every entry that it has acknowledged."""
        is_voter = self.node_id in self.members.voters and not self.removed
        return is_voter and self.raft.leader != 0 and not self.view.has_lost_entries

    # Input

    def propose(self, proposals: list[Proposal], proposed: int, now_s: float, entry_bytes_max: int) -> list[Completion]:
        """Batch proposals into as few entries as their size allows; return those that were rejected."""
        if not self.is_leader:
            return self._reject_all(proposals, NotLeader(self.raft.leader))
        payloads: list[bytes] = []
        handles: list[list[object]] = []
        # A leader of a term that `soft_state_changed` has yet to see must not count its predecessor's time.
        now_ms, term = int(now_s * 1000), self.raft.term
        elapsed_ms = now_ms - self._stamped_ms if self.soft_state[:2] == (self.node_id, term) else 0
        for part in split_into_entries(proposals, entry_bytes_max):
            payloads.append(encode_entry(proposed, [proposal.command for proposal in part], elapsed_ms))
            elapsed_ms = 0
            handles.append([proposal.handle for proposal in part])
        try:
            first = self.raft.propose(payloads)
        except themis_native.ProposalDropped as dropped:
            return self._reject_all(proposals, self._rejection_error(dropped))
        self._stamped_ms = now_ms
        self.proposals.expect(first, term, handles)
        return []

    @staticmethod
    def _reject_all(proposals: list[Proposal], error: Exception) -> list[Completion]:
        return [Completion(proposal.handle, error) for proposal in proposals]

    def _rejection_error(self, dropped: themis_native.ProposalDropped) -> Exception:
        if dropped.reason in ("too_much_in_flight", "not_ready"):
            return Busy(dropped.reason)
        return NotLeader(self.transfer_to if dropped.reason == "transferring" else self.raft.leader)

    def transfer(self, to: int) -> None:
        """Start transferring leadership to voter `to`. Raises `NotLeader`, or `Busy` if `to` cannot lead."""
        self.raft.tell_commit(self.raft.commit)  # so that `to` has little to apply before it can serve
        try:
            self.raft.transfer_leader(to)
        except themis_native.ProposalDropped as dropped:
            raise (Busy("not_member") if dropped.reason == "not_member" else NotLeader(self.raft.leader)) from None
        self.transfer_to = to

    # Output

    def log(self, ready: themis_native.Ready, write: Overlay) -> int:
        """Add the entries and hard state of `ready` to `write`; return the size of the entries in bytes."""
        size = 0
        if ready.entries:
            first = ready.entries[0][0]
            if first <= self.last_logged:
                Log.truncate_from(write, self.id, first)
                self.size.cut(first)
            size = Log.append(write, self.id, ready.entries)
            self.last_logged = ready.entries[-1][0]
            self.size.added(self.last_logged, size)
        if ready.hard_state is not None:
            self.hard_state = HardState(*ready.hard_state)
            self._hard_state_saved = False
        # The commit index is relearned after a restart, so alone it is not worth a write and waits for the next
        # entries. A term or a vote must be durable before anything is sent.
        if not self._hard_state_saved and (ready.entries or ready.must_sync):
            Log.save_hard_state(write, self.id, self.hard_state)
            self._hard_state_saved = True
        return size

    def apply(
        self, committed: list[_Entry], overlay: Overlay, write: Callable[[Overlay], None]
    ) -> tuple[list[Completion], bool]:
        """Apply committed entries; return their completions, and whether the membership changed.

        Small entries may replace much, so `write` gets the effects so far whenever they reach the bound.
        After `CorruptionError` all their proposals are still pending, and the replica is unusable.
        """
        if self.held:
            self.held += committed
            return self._retry_held(overlay, write) if self.retries_held else ([], False)
        applied: list[tuple[int, int, list[Result]]] = []
        changed = False
        leader = self.raft.leader
        for index, term, kind, data in committed:
            if overlay.replaced_bytes >= REPLACED_BYTES_MAX:
                self.publish_version_bound()
                write(overlay.detach())
            if kind != themis_native.NORMAL:
                changed = self._change_membership(index, kind, data) or changed
                results = self.machine.apply(index, term, b"", overlay)
            else:
                payload = entry_without_history(data) if index <= self.unrecorded_until and data else data
                try:
                    results = self.machine.apply(index, term, payload, overlay)
                except RunNeeded as needed:
                    self.set_held(committed[len(applied) :], needed.with_traceback(None))
                    break
            applied.append((index, term, results))
        completions: list[Completion] = []
        for index, term, results in applied if self.proposals else ():
            completions += self.proposals.applied(index, term, results, leader)
        if applied:
            self.raft.applied_to(applied[-1][0])
        return completions, changed

    def set_held(self, entries: list[_Entry], needed: RunNeeded | None) -> None:
        """Replace the entries that wait for a run."""
        self.held, self.needed, self.retries_held = entries, needed, False

    def _retry_held(self, overlay: Overlay, write: Callable[[Overlay], None]) -> tuple[list[Completion], bool]:
        """Apply the held entries. Of those that a donated snapshot includes, Raft still needs the memberships."""
        held, reached = self.held, self.machine.state.applied_index
        self.set_held([], None)
        skipped = [entry for entry in held if entry[0] <= reached]
        changes = [
            self._change_membership(at, kind, data) for at, _, kind, data in skipped if kind != themis_native.NORMAL
        ]
        unknown = self.proposals.skipped_by_snapshot(reached)
        if skipped:
            self.raft.applied_to(reached)
        completions, changed = self.apply(held[len(skipped) :], overlay, write)
        return unknown + completions, changed or any(changes)

    def _change_membership(self, index: int, kind: int, data: bytes) -> bool:
        try:
            self.machine.state.membership = self.raft.apply_conf_change(kind, data)
        except themis_native.StepError:
            # Every replica rejects the same entry in the same way, so the membership stays unchanged on all of them.
            return False
        self.members_since = index
        self.members_changed()
        self.view.leads_alone &= self.is_sole_voter  # before a new voter can learn of the change
        self._check_removed()
        return True

    def _check_removed(self) -> None:
        self.removed = self.node_id not in self.members.all  # the same batch of entries may have added it again
        self.released = False
        self._removal_notices.clear()

    def on_removal_notice(self, voter: int, term: int, index: int) -> None:
        """Record a voter's report that this replica was removed as of the entry (`term`, `index`).

        Once a majority of the remaining voters report this, they can continue alone and this replica is released,
        whether or not it has seen the change itself. Until then its vote may be needed by members that still believe
        they are in the joint configuration.
        """
        self._removal_notices[voter] = term, index
        if self.removed:
            state, remaining = self.machine.state, self.members.voters
            has = state.applied_term, state.applied_index
        else:
            # A longer log means that this replica has acknowledged entries since then: it was added again.
            last, remaining = self.raft.last_index, (self.desired or self.members).voters - {self.node_id}
            has = self.raft.term_at(last), last
        informed = {other for other, entry in self._removal_notices.items() if entry >= has}
        # A voter that is not in the last configuration known here was added by a later change, which could only start
        # once a majority knew of the earlier one.
        later = self.removed and not informed <= remaining
        if later or 2 * len(informed & remaining) > len(remaining):
            self.removed = self.released = self.view.released = True

    def installed(self, snapshot: themis_native.Snapshot, machine: Machine) -> list[Completion]:
        """Resume from a snapshot that has been installed on disk, with a state machine loaded from it."""
        self.machine = machine
        self.start = LogStart(snapshot.index, snapshot.term, snapshot.conf_state)
        self.last_logged = snapshot.index
        self.size.emptied()
        self.members_since = snapshot.index
        self.members_changed()
        self._check_removed()
        return self.proposals.skipped_by_snapshot(snapshot.index)

    def barriers_reached(self) -> list[Completion]:
        """Return the barriers whose index is applied."""
        reached = self.barriers.reached(self.machine.state.applied_index)
        self.view.fresh_at_s = self.barriers.fresh_at_s
        return reached

    def lost_leadership(self) -> list[Completion]:
        """Fail and return the unconfirmed read barriers.

        Proposals stay pending: they may still be committed.
        """
        self.transfer_to = 0
        self.backlog = Backlog(self.id)
        return self.barriers.reject(NotLeader(self.raft.leader))

    def give_up_proposals(self) -> list[Completion]:
        """Called on each tick: abandon the proposals of a deposed leader that cannot find a new leader.

        Unreachable members may still commit them.
        """
        if not self.proposals or self.raft.leader:
            self.leaderless_ticks = 0
            return []
        self.leaderless_ticks += 1
        if self.leaderless_ticks < _LEADERLESS_ELECTIONS * self.timing.election_ticks:
            return []
        return self.proposals.abandon("the node lost leadership and cannot reach a new leader")

    def abandon(self, error: Exception) -> list[Completion]:
        """Fail everything pending: proposals with an unknown outcome, read barriers with `error`."""
        abandoned = self.proposals.abandon("the node stopped or its disk filled up before the write was committed")
        return abandoned + self.barriers.abandon(error)

    # Log compaction

    def compactable(self, retain_bytes: int) -> int:
        """Return the index up to which the log may be discarded once the state is durable."""
        applied = self.machine.state.applied_index
        if not self.others:
            return applied
        if not self.is_leader:
            return compact_to(applied, self.leader_log_start, self.size, retain_bytes)
        progress = self.raft.status().progress
        slowest = min((follower.match for follower in progress.values()), default=self.start.index)
        return compact_to(applied, slowest, self.size, retain_bytes)

    def snapshot_sent(self, to: int, *, ok: bool) -> None:
        """Record the end of a snapshot transfer. After a successful one the receiver still has to catch up."""
        if not ok:
            self.backlog.snapshots.pop(to, None)
        self.raft.report_snapshot(to, ok)

    def compact(self, index: int, write: Overlay, spare_bytes: int) -> None:
        """Discard log entries up to `index`, all of which are durable in the state; see `Backlog.extend`."""
        before, before_bytes = self.start, self.raft.bytes_in_memory
        index, term = self.raft.compact(index)
        left_bytes = self.raft.bytes_in_memory
        # Retain the initial membership. It is only used if the durable state records no change.
        self.start = LogStart(index, term, before.membership)
        kept_after = self.backlog.extend(self.raft, before, index, before_bytes - left_bytes, spare_bytes)
        Log.save_start(write, self.id, self.start, kept_after)
        self.size.trimmed(index, left_bytes)

    # The view for other threads

    def publish_version_bound(self) -> None:
        """Publish the greatest version that the upcoming state write can contain, before it becomes visible."""
        self.view.version_ahead = self.machine.state.last_version
        self.view.ownership_ahead = self.machine.ownership
        self.view.index_dependencies = self.machine.index_dependencies
        self.view.commit_vectors = self.machine.commit_vectors
        self.view.commit_ahead = self.raft.commit
        self.view.claim = None
        self.view.has_unapplied_commits = bool(self.others)

    def publish_leadership(self) -> None:
        """Publish the term and the leader's claim, before messages are sent and after a state write."""
        view, raft = self.view, self.raft
        term = view.term_ahead = raft.term if self.members.voters else 0
        commit = view.commit_ahead = raft.commit
        is_applied = commit == view.applied
        view.has_unapplied_commits = not is_applied and bool(self.others)
        if raft.role != "leader":
            view.leadership = None
        elif view.leadership is None or view.leadership.term != term:
            is_stable = len(self.halves) == 1 and self.machine.state.applied_term == term
            view.leadership = LeaderClaim(term, self.halves[0]) if is_stable else None
        view.claim = view.leadership if is_applied else None

    def publish_applied(self) -> None:
        """Publish the applied index and version, after the state write."""
        state = self.machine.state
        self.view.intents = self.machine.intents
        self.view.ownership, self.view.move_phase = self.machine.ownership, self.machine.move_phase
        self.view.version, self.view.rules = state.last_version, state.rules
        self.view.applied = state.applied_index  # last: a barrier that waits for it relies on the others
        if self.needed or self.view.awaited_ticket:
            self.view.awaited_ticket = self.needed.ticket.number if self.needed else 0
            self._publish_leads_alone()
        self.publish_leadership()

    def _publish_leads_alone(self) -> None:
        # Clients may have seen the held entries, elsewhere or before a restart.
        lacks_entries = self.held and (self.others or self.machine.state.applied_term != self.raft.term)
        self.view.leads_alone = self.is_sole_voter and self.is_leader and not lacks_entries

    def soft_state_changed(self, soft_state: tuple[int, int, str], now_s: float) -> None:
        """Record and publish another leader, term or role."""
        self.soft_state, self.is_settled_on_majority = soft_state, False
        self._stamped_ms = int(now_s * 1000)
        self.refresh_view()

    def refresh_view(self) -> None:
        """Publish the whole view. Everything applied must already be visible in the state."""
        view, raft = self.view, self.raft
        self.publish_version_bound()
        self.publish_applied()
        view.role, view.leader, view.term = raft.role, raft.leader, raft.term
        view.is_leader = view.role == "leader"
        view.members, view.removed, view.released = self.members, self.removed, self.released
        view.settled = self.is_settled_on_majority if view.is_leader else self.is_settled
        view.fresh_at_s = self.barriers.fresh_at_s
        view.quiesced = self.asleep
        self._publish_leads_alone()

    def status(self) -> GroupStatus:
        """Return the group as operators see it."""
        raft = self.raft
        return GroupStatus(
            group=self.id,
            role=raft.role,
            leader=raft.leader,
            term=raft.term,
            commit=raft.commit,
            applied=self.machine.state.applied_index,
            log_entries=self.last_logged - self.start.index,
            log_bytes=self.size.bytes,
            voters=tuple(sorted(self.members.voters)),
            learners=tuple(sorted(self.members.learners)),
            settled=self.view.settled,
            quiesced=self.asleep,
            match={node: follower.match for node, follower in raft.status().progress.items()} if self.others else {},
        )
