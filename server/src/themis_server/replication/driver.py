"""The Raft driver: advances all groups of a node, one iteration at a time.

It has no threads and no clock of its own, so the Raft thread and the simulator run the same code.

    input:  proposals, barriers, envelopes, ticks
    1  propose / step / tick          every group that has input
    2  ready                          collect what each group must persist, send and apply
    3  flush                          messages that need not wait for the disk, one envelope per peer
    4  log.commit                     ONE write and ONE sync for all groups
    5  flush, advance                 messages that had to wait for the sync
    6  apply                          committed entries of all groups in ONE state write
    7  completions                    finished proposals and barriers; updated group views

Everything that arrives during a sync shares the next iteration: this is group commit. Only groups with input are
visited, so quiesced groups (see `quiescence`) cost nothing.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Sequence
from functools import partial

import themis_native
from themis_server.clock import Clock
from themis_server.replication.commits import CommitNotifier
from themis_server.replication.compaction import Compaction
from themis_server.replication.disk import Disk
from themis_server.replication.dispatch import Counters, MessageDispatcher
from themis_server.replication.dry_run import split_applicable
from themis_server.replication.elections import RaftTiming
from themis_server.replication.group import Busy, Completion, Group, GroupStatus, NotLeader
from themis_server.replication.ingestion import Ingestions
from themis_server.replication.log import Log
from themis_server.replication.membership import Members
from themis_server.replication.peers import Peers
from themis_server.replication.ports import Observer, SnapshotManager, Transport
from themis_server.replication.quiescence import Quiescence
from themis_server.replication.read_index import ReadIndexTracker
from themis_server.replication.reconciler import MembershipReconciler
from themis_server.replication.replica_tasks import Destroy, ReplicaTasks
from themis_server.replication.views import GroupView
from themis_server.replication.work import DriverLimits, Work
from themis_server.statemachine import version
from themis_server.statemachine.state.machine import Machine
from themis_server.storage.engine import Engine, Overlay
from themis_server.storage.errors import CorruptionError
from themis_server.storage.keys import METADATA_GROUP, group_ranges

__all__ = ["Counters", "Driver", "DriverLimits", "Observer", "Transport", "Work"]

_ReadyOf = tuple[Group, themis_native.Ready]


class Driver:
    """Drives every group of this node. Belongs to one thread."""

    def __init__(
        self,
        log: Log,
        state: Engine,
        groups: Iterable[Group],
        clock: Clock,
        observer: Observer,
        limits: DriverLimits,
        transport: Transport | None = None,
        wait_for_space: Callable[[], None] | None = None,
        *,
        snapshots: SnapshotManager | None = None,
        machine: Callable[[int], Machine] | None = None,
        on_removed: Callable[[int], None] | None = None,
        incarnation: int | None = None,
        timing: RaftTiming | None = None,
        destroy: Destroy | None = None,
        quarantined: Iterable[int] = (),
        ingestions: Ingestions | None = None,
        has_room: Callable[[int], bool] = lambda size_bytes: True,
        spare_bytes: Callable[[], int] = lambda: sys.maxsize,
    ) -> None:
        """Create a driver for `groups`; call `start` next.

        Args:
            log: the logs of all groups.
            state: the engine that committed entries are applied to.
            groups: the replicas of this node.
            clock: for entry timestamps and lags.
            observer: receives metrics events.
            limits: size limits and options.
            transport: sends envelopes to other nodes; None on a single node.
            wait_for_space: blocks briefly while the disk is full; None makes a full disk an error.
            snapshots: creates and installs snapshots; None if no replica can need one.
            machine: recreates a group's state machine after a snapshot was installed.
            on_removed: called when a committed change removes this node from a group.
            incarnation: unique to each run of this node; None derives it from the clock.
            timing: tick length and timeouts; None uses those of the first group.
            destroy: deletes a replica if there are no `snapshots`.
            quarantined: groups whose replica is too damaged to be loaded.
            ingestions: ingests sorted runs; None if no entry has one.
            has_room: whether a large write may begin; the driver waits for space until then.
            spare_bytes: returns the disk space that is left for writes, which limits each group's `backlog`.
        """
        self._log = log
        self._state = state
        self.groups = {group.id: group for group in groups}
        self.views: dict[int, GroupView] = {group.id: group.view for group in self.groups.values()}
        """The view of each group, readable from any thread."""
        self.quarantined = {group_id: GroupView(group_id) for group_id in quarantined}
        """The last views of the replicas that are stopped because of damage; readable from any thread."""
        self.suspect_groups: frozenset[int] = frozenset()
        """The groups that run although some of their rows are unreadable (see `dry_run`)."""
        self._machine = machine
        self._clock = clock
        self._observer = observer
        self._limits = limits
        self._spare_bytes = spare_bytes
        self._disk = Disk(log, state, clock, observer, wait_for_space, sync=limits.sync, has_room=has_room)
        self._snapshots = snapshots
        self._on_removed = on_removed or (lambda group: None)
        if incarnation is None:
            incarnation = clock.unix_ms() << 20 ^ int(clock.monotonic_s() * 1e6)
        timing = timing or next((group.timing for group in self.groups.values()), RaftTiming())
        self._timing = timing
        self._peers = Peers(transport, timing.heartbeat_ticks)
        self._quiescence = Quiescence(self.groups, self._peers, timing)
        self._reconciler = MembershipReconciler(self.groups, self._peers, self._quiescence, timing)
        self._tasks = ReplicaTasks(log, self._peers, snapshots, machine, destroy, ingestions)
        self._compaction = Compaction(self.groups, log, self._disk, self._tasks, self._peers, limits)
        self._commits = CommitNotifier(self.groups)
        self._dirty: dict[int, Group] = {}
        self._read_index = ReadIndexTracker(
            self.groups,
            self._peers,
            clock,
            timing,
            incarnation,
            wake=self._quiescence.wake,
            notify_commit=self._notify_commit,
        )
        self._dispatcher = MessageDispatcher(
            self.groups,
            self._dirty,
            self._peers,
            self._quiescence,
            self._reconciler,
            self._tasks,
            self._read_index,
            self._was_removed,
        )
        self._maybe_sole_voter: list[Group] = []
        """Groups in which this node may have become the sole voter, and can then campaign at once."""
        self._led_changed = True
        self._leaders_moved = 0
        self._ended: list[Completion] = []
        self.applied_something = False
        """Whether the last iteration changed the state."""

    # Adding and removing groups

    def start(self) -> list[Completion]:
        """Make new groups durable, and elect this node at once wherever it is the sole voter."""
        write = self._log.new_write()
        for group in self.groups.values():
            if group.is_new:
                group.log_genesis(write)
        if write:
            self._log.commit(write, sync=True)
        for group in self.groups.values():
            self._begin(group)
        self._update_neighbors()
        return self.run_once(Work())

    def _begin(self, group: Group) -> None:
        # It may have heard a leader just before the restart, and must not help to depose it.
        group.votes_from_tick = 0 if group.is_sole_voter else self._peers.ticks + group.timing.election_ticks
        self._quiescence.add(group)
        self._dirty[group.id] = group
        self._maybe_sole_voter.append(group)

    def is_removing(self, group_id: int) -> bool:
        """Whether a removed replica is still being destroyed; a new replica of that group must wait."""
        return self._tasks.is_removing(group_id)

    def add_group(self, group: Group) -> None:
        """Add a replica. Raises `Busy` while an earlier replica of that group is still being removed."""
        if group.id in self.groups:
            raise ValueError(f"group {group.id} already has a replica on this node")
        if self._tasks.is_removing(group.id):
            raise Busy("being_removed")
        if group.is_new:
            write = self._log.new_write()
            group.log_genesis(write)
            self._disk.log(write, 0, 0, must_sync=True)
        if (earlier := self._end_quarantine(group.id)) is not None:
            group.view.installs = (earlier.installs | 1) + 1  # what was derived from the earlier state is stale
        self.groups[group.id] = group
        self.views = {**self.views, group.id: group.view}  # read by other threads: replace, never mutate
        self._begin(group)
        self._update_neighbors()

    def remove_group(self, group_id: int, *, is_deleted: bool = False) -> None:
        """Destroy a replica: fail its pending requests and delete its state and log. Its term and vote are retained.

        Raises `Busy` while a leader still relies on it (see `Group.is_relied_on`): either its removal is not committed
        yet, or it has already been added again. That does not hold back a group that `is_deleted` on all nodes.
        """
        group = self.groups.get(group_id)
        if group is None:
            return
        if group.is_relied_on and not is_deleted:
            raise Busy("still_a_member")
        self._unload(group)
        self._tasks.remove(group_id, group.hard_state, self._tasks.drop_held(group))

    def quarantine(self, group_id: int) -> None:
        """Stop a replica as a crash would, deleting nothing, until `add_group`. Raises `Busy` unless it is running."""
        if group_id not in self.groups or self._tasks.is_installing(group_id):
            raise Busy("not_running")
        group, write = self.groups[group_id], self._log.new_write()
        group.save_membership(write)
        self._disk.log(write, 0, 0, must_sync=True)
        self._isolate(group)

    def destroy_quarantined(self, group_id: int) -> None:
        """Destroy the quarantined replica of a group that was deleted on all nodes."""
        self._end_quarantine(group_id)
        self._tasks.remove(group_id, self._log.hard_state(group_id))

    def _isolate(self, group: Group) -> None:
        self.quarantined = {**self.quarantined, group.id: group.view}
        self._unload(group)
        self._tasks.drop_held(group)

    def _end_quarantine(self, group_id: int) -> GroupView | None:
        before = self.quarantined
        self.quarantined = {other: view for other, view in before.items() if other != group_id}
        return before.get(group_id)

    def _unload(self, group: Group) -> None:
        group_id = group.id
        del self.groups[group_id]
        self._ended += group.abandon(NotLeader(0))
        group.view.removed, group.view.is_leader, group.view.role = True, False, "follower"
        group.view.leader = 0
        group.view.leads_alone = False
        self.views = {other: view for other, view in self.views.items() if other != group_id}
        self._dirty.pop(group_id, None)
        self._quiescence.forget(group)
        self._led_changed = True
        self._update_neighbors()

    def set_peers(self, peers: frozenset[int]) -> None:
        """Set the other nodes of the cluster, to which this node announces the groups it leads."""
        self._peers.set_known(peers)

    def set_members(self, group_id: int, members: Members, epoch: int) -> None:
        """Set a group's desired members as of a topology epoch; an older epoch is ignored.

        Must be called on every node for each group that it has a replica of.
        """
        group = self.groups.get(group_id)
        if group is not None and epoch >= group.view.config_epoch:
            group.view.config_epoch = epoch
            if members == group.desired:
                return
            group.desired = members
            group.members_changed()
            group.refresh_view()
            self._reconciler.reconsider(group)

    def _update_neighbors(self) -> None:
        self._peers.set_neighbors(sorted({other for group in self.groups.values() for other in group.others}))

    @property
    def counters(self) -> Counters:
        """Counters of incoming messages."""
        return self._dispatcher.counters

    # Leadership

    def transfer_leader(self, group_id: int, to: int) -> None:
        """Start transferring leadership to another voter. Raises `NotLeader`, or `Busy` if `to` cannot lead."""
        group = self.groups.get(group_id)
        if group is None:
            raise NotLeader(0)
        self._quiescence.wake(group)
        self._dirty[group_id] = group
        group.transfer(to)

    def hand_over(self) -> None:
        """Start transferring every group that another node can lead, and keep retrying until done."""
        self._reconciler.hand_over()
        self._dirty.update({group.id: group for group in self._reconciler.reconcile(self._peers.ticks)})

    def keep_leading(self) -> None:
        """Cancel `hand_over`."""
        self._reconciler.cancel_hand_over()

    def set_serving(self, serving: bool) -> None:
        """Set whether this node serves clients. While it does not, it transfers every group that others can lead."""
        self._reconciler.is_serving = serving

    @property
    def transferable_groups(self) -> int:
        """How many groups this node leads that another live voter could lead."""
        return sum(self._reconciler.is_transferable(group) for group in self.groups.values())

    @property
    def waits_for_entries(self) -> bool:
        """Whether any proposal still waits for its entry."""
        return any(len(group.proposals) for group in self.groups.values())

    @property
    def leaders_version(self) -> int:
        """Increases whenever `known_leaders` may have changed. Readable from any thread."""
        return self._leaders_moved + self._peers.leader_changes

    def hide_leaders(self) -> None:
        """Report no leader for any group, except where this node is the sole voter, while the driver is stalled.

        A stalled node sends nothing, so the others elect leaders that it does not know about.
        """
        for group in self.groups.values():
            view = group.view
            if not group.is_sole_voter and (view.leader or view.leads_alone):
                view.is_leader, view.role, view.leader = False, "follower", 0
                view.leads_alone = False
                self._leaders_moved += 1

    def show_leaders(self) -> None:
        """Undo `hide_leaders`: report the last known leaders, which incoming messages will now correct."""
        for group in self.groups.values():
            group.refresh_view()
        self._leaders_moved += 1

    def is_silent(self, peer: int) -> bool:
        """Whether a node has been silent for an election timeout. Readable from any thread."""
        return self._peers.silence(peer) >= self._timing.election_ticks

    def known_leaders(self) -> dict[int, tuple[int, int]]:
        """Return {group: (term, leader's Raft id)} for local groups and those announced by other nodes."""
        own = {group.id: (group.view.term, group.view.leader) for group in self.groups.values() if group.view.leader}
        return self._peers.leaders(own)

    # The iteration

    @property
    def has_commits_to_notify(self) -> bool:
        """Whether followers may need a commit notification; `Work.notify_commits` or a tick sends it."""
        return bool(self._commits)

    @property
    def has_more(self) -> bool:
        """Whether the next iteration has work even without new input."""
        return bool(self._dirty or self._maybe_sole_voter or self._ended)

    @property
    def has_tasks(self) -> bool:
        """Whether a replica task is in progress. It is not urgent: most of its steps only wait."""
        return bool(self._tasks)

    def run_once(self, work: Work) -> list[Completion]:
        """Process `work`, advance every group as far as possible, and return the finished proposals and barriers."""
        done = self._ended
        self.applied_something = False
        dispatcher = self._dispatcher
        if work.connected or work.disconnected:
            dispatcher.streams(work.connected, work.disconnected)
        for sender, envelope in work.envelopes:
            dispatcher.envelope(sender, envelope)
        for received in work.snapshots:
            dispatcher.snapshot(received)
        for _ in range(work.ticks):
            self._tick(done)
        if work.proposals or work.barriers or work.refresh:
            self._take_proposals(work, done)
        if work.notify_commits or work.ticks:
            for group in self._commits.notify():
                self._dirty[group.id] = group
        if self._tasks:
            self._dirty.update(self._tasks.step_ingestions(self._disk, self._isolate))
            for group, ready, ended in self._tasks.step(self._disk, self._isolate):
                done += ended
                self._members_changed(group)
                self._persist([(group, ready)], done)
        self._read_index.begin()
        self._drain_ready(done)
        while self._maybe_sole_voter:
            candidates, self._maybe_sole_voter = self._maybe_sole_voter, []
            for group in candidates:
                if group.is_sole_voter and not group.is_leader and self.groups.get(group.id) is group:
                    group.raft.campaign()
                    self._dirty[group.id] = group
            self._drain_ready(done)
        if work.snapshots:
            self._tasks.discard_unused()
        if self._led_changed:
            self._led_changed = False
            self._leaders_moved += 1
            self._peers.lead([(group.id, group.view.term) for group in self.groups.values() if group.view.is_leader])
        self._read_index.begin()
        self._peers.flush()
        done += self._read_index.collect()
        self._ended = []
        return done

    def _notify_commit(self, group: Group, index: int) -> None:
        if group.raft.tell_commit(index):
            self._dirty[group.id] = group

    def _drain_ready(self, done: list[Completion]) -> None:
        while self._dirty:
            busy = [group for group in self._dirty.values() if group.raft.has_ready() or group.retries_held]
            self._dirty.clear()
            if busy:
                self._advance(busy, done)

    def _tick(self, done: list[Completion]) -> None:
        self._peers.tick()
        ticks = self._peers.ticks
        for group in self._quiescence.tick():
            self._dirty[group.id] = group
        self._read_index.tick()
        for group in self._quiescence.awake.values():
            if group.proposals:
                done += group.give_up_proposals()
        if ticks % self._timing.heartbeat_ticks == 0:
            for group in self._reconciler.reconcile(ticks):
                self._dirty[group.id] = group

    def _take_proposals(self, work: Work, done: list[Completion]) -> None:
        proposed = version.from_unix_ms(self._clock.unix_ms()) if work.proposals else 0
        for group_id, proposals in work.proposals.items():
            group = self.groups.get(group_id)
            if group is None:
                done += [Completion(proposal.handle, NotLeader(0)) for proposal in proposals]
                continue
            if group.asleep:
                self._quiescence.wake(group)
            group.idle_ticks = 0
            accepted = proposals
            if group_id in self.suspect_groups and group_id != METADATA_GROUP and self._machine is not None:
                accepted, rejected = split_applicable(
                    proposals, proposed, partial(self._machine, group_id), self._state
                )
                done += rejected
            if accepted:
                done += group.propose(accepted, proposed, self._clock.monotonic_s(), self._limits.entry_bytes_max)
            self._dirty[group_id] = group
        for group_id, handle in work.barriers:
            group = self.groups.get(group_id)
            if group is not None and not group.removed:
                self._read_index.add(group, handle)
            else:
                done.append(Completion(handle, NotLeader(0)))
        if work.refresh:
            self._read_index.refresh()

    def _advance(self, busy: Sequence[Group], done: list[Completion]) -> None:
        readies: list[_ReadyOf] = []
        for group in busy:
            ready = group.raft.ready()
            group.publish_leadership()
            if messages := ready.messages:
                self._dispatcher.post(group, messages)
            if group.leader == group.node_id != 0 and ready.role != "leader":
                done += group.lost_leadership()
            if ready.leader != group.leader:
                group.leader = ready.leader
                if not ready.leader:
                    done += group.barriers.reject(NotLeader(0))
            if ready.snapshot is not None:
                self._tasks.install(group, ready, ready.snapshot)
            else:
                readies.append((group, ready))
        self._persist(readies, done)

    def _persist(self, readies: list[_ReadyOf], done: list[Completion]) -> None:
        write = self._log.new_write()
        entries = size = 0
        must_sync = False
        for group, ready in readies:
            size += group.log(ready, write)
            entries += len(ready.entries)
            must_sync = must_sync or ready.must_sync
        if write:
            self._peers.flush()
            self._disk.log(write, entries, size, must_sync=must_sync)

        overlay = Overlay(self._state)
        reconfigured: list[Group] = []
        applied: dict[Group, int] = {}
        started_s = self._clock.monotonic_s()
        for group, ready in readies:
            if messages := ready.persisted_messages:
                self._dispatcher.post(group, messages, defers_acks=not ready.must_sync and bool(ready.committed))
            advanced = group.raft.advance()
            if messages := advanced.messages:
                self._dispatcher.post(group, messages)
            committed = ready.committed + advanced.committed
            if committed or group.retries_held:
                applied[group] = len(committed)
                try:
                    ended, changed = group.apply(committed, overlay, self._disk.apply)
                except CorruptionError:
                    overlay.revert(group_ranges(group.id))
                    self.quarantine(group.id)
                    continue
                done += ended
                if changed:
                    self._members_changed(group)
                    reconfigured.append(group)
                group.publish_version_bound()
                if ready.role == "leader" and group.others:
                    self._commits.record(group)
            self._dirty[group.id] = group
        if reconfigured:
            write = self._log.new_write()
            for group in reconfigured:
                group.save_membership(write)
            self._disk.log(write, 0, 0, must_sync=True)
        if write:
            self._peers.flush()  # messages that waited for the log sync need not wait for the state write
        if overlay:
            self._disk.apply(overlay)
        if applied:  # held entries were counted when they were committed
            self.applied_something = True
            self._observer.applied(sum(applied.values()), self._clock.monotonic_s() - started_s)
        for group, ready in readies:
            if group.id in self.quarantined:
                continue
            view = group.view
            if group in applied or ready.snapshot is not None:
                group.publish_applied()
            if group.needed:
                self._tasks.ingestions.hold(group, group.needed)
            if (soft_state := (ready.leader, ready.term, ready.role)) != group.soft_state:
                self._led_changed = True
                group.soft_state_changed(soft_state, self._clock.monotonic_s())
                self._maybe_sole_voter.append(group)
                self._reconciler.reconsider(group)
            if group.barriers:
                done += group.barriers_reached()
            if self._snapshots is not None and view.is_leader and group.others:
                self._tasks.serve(group)
        for group in reconfigured:
            group.refresh_view()

    def _members_changed(self, group: Group) -> None:
        self._tasks.members_changed(group)
        self._update_neighbors()
        self._reconciler.reconsider(group)
        self._maybe_sole_voter.append(group)
        if group.removed:
            self._was_removed(group)

    def _was_removed(self, group: Group) -> None:
        group.view.removed = True
        self._ended += group.barriers.reject(NotLeader(0))
        self._on_removed(group.id)

    # Maintenance

    def compaction_due(self, *, idle: bool) -> dict[int, int]:
        """Return {group: index} up to which logs can be compacted; see `Compaction`."""
        return self._compaction.due(idle=idle)

    def compact(self, due: dict[int, int]) -> None:
        """Discard log entries. The caller must have synced the state since calling `compaction_due`."""
        self._compaction.compact(due, self._spare_bytes())

    def snapshot_sent(self, group_id: int, to: int, ok: bool) -> None:
        """Report the outcome of a snapshot transfer."""
        group = self.groups.get(group_id)
        if group is not None and group.is_leader:
            group.snapshot_sent(to, ok=ok)
            self._quiescence.wake(group)
            self._dirty[group_id] = group

    def snapshot_released(self, group_id: int, manifest: bytes) -> None:
        """Report that the snapshot described by `manifest` has been released."""
        group = self.groups.get(group_id)
        if group is not None:
            self._tasks.released(group, manifest)

    def abandon(self, queued: Work, error: Exception) -> list[Completion]:
        """Fail everything pending: queued requests with `error`, already proposed ones with an unknown outcome."""
        done = [Completion(proposal.handle, error) for proposals in queued.proposals.values() for proposal in proposals]
        done += [Completion(handle, error) for _, handle in queued.barriers]
        for group in self.groups.values():
            done += group.abandon(error)
        return done

    def take_undelivered(self) -> list[Completion]:
        """Return the undelivered completions of an iteration that an exception interrupted; they are committed."""
        ended, self._ended = self._ended + self._read_index.collect(), []
        return ended

    def status(self) -> list[GroupStatus]:
        """Return every group as operators see it."""
        return [group.status() for group in self.groups.values()]
