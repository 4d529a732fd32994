"""Batched ReadIndex: confirms in one round that this node still leads all groups that have pending read barriers.

    barriers of any group, local or from followers -> due -> begin: record each commit index, and send each voting peer
    ONE list of (group, term) -> each peer responds with the groups that it rejects -> a group that a quorum accepted
    is confirmed: local barriers wait until its index is applied, and followers are sent the index

This is ReadIndex (Ongaro, "Consensus", 2014, 6.4) without Raft messages, so it costs the cores nothing and quiesced
groups stay asleep. Why a state applied up to the index contains every write acknowledged before the round began:

1.  Whatever this leader, of term T, has acknowledged was committed, so the index covers it. No round begins before an
    entry of term T is committed; from then on the index also covers what earlier leaders acknowledged, because an
    elected leader has all of that in its log (5.4).
2.  So only a leader of a term above T could have acknowledged a missing write. It needed the votes of a quorum in a
    term above T before the round began. Any two quorums share a voter, as do those before and after one step of a
    membership change, so one of our voters would have been above T before the round began. But a voter confirms only if
    its term is T when it receives the check, which is after the round began. Terms never decrease, not even across a
    restart, because a vote is sent only after its term is durable. (A pre-vote does not raise the term.)
3.  An election in a joint configuration needs a quorum of each half, so a round does too. The leader counts itself
    where it is a voter; learners do not count. If the membership changes during a round, the group is checked again.

A response counts only for the round and incarnation that it names, and only once per peer, so late or duplicate
responses are harmless. Lost requests are retried after two heartbeats. Only one round is in flight, and barriers that
arrive meanwhile share the next; but they wait only for peers that are alive, so a group without a quorum does not slow
down the others.

A check costs its receiver an iteration, so only as many peers are asked as a quorum needs. The argument holds for any
quorum, and a peer that is asked later in the same round also receives the check after the round began. The remaining
voters are asked as soon as one rejects, its stream breaks or a heartbeat interval passes. A peer that was slow is
skipped until it responds in time to a probe that nothing waits for. In a group with pending writes all voters are
asked, since one of them may be waiting for its disk.

With leases, a confirming voter resets its election timer as it does for a heartbeat, and the lease counts from before
the round began. Without leases a check does not affect the timer.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import Final, NamedTuple

from themis_server.clock import Clock
from themis_server.replication.barriers import BarrierBatch, RemoteReader
from themis_server.replication.elections import RaftTiming
from themis_server.replication.envelope import LeaderAck, LeaderCheck, ReadIndexRequest, ReadIndexResponse
from themis_server.replication.group import Completion, Group, NotLeader
from themis_server.replication.peers import Peers

_INCARNATION_BITS: Final = 60
_PROBE_HEARTBEATS: Final = 10
"""A slow peer is probed again after this many heartbeats."""


@dataclass(slots=True)
class _Entry:
    """A group in a round."""

    group: Group
    batch: BarrierBatch
    term: int
    index: int
    halves: tuple[frozenset[int], ...]
    agreed: set[int]

    @property
    def has_quorum(self) -> bool:
        """Whether a majority of the voters has confirmed; in a joint configuration, a majority of each half."""
        return self.would_have_quorum(self.agreed)

    def would_have_quorum(self, agreed: AbstractSet[int]) -> bool:
        """Whether these voters would form a quorum."""
        return all(2 * len(half & agreed) > len(half) for half in self.halves)


@dataclass(slots=True)
class _Round:
    number: int
    began_s: float
    began_tick: int
    entries: dict[int, _Entry]
    asked: set[int]
    unanswered: set[int]


class _SlowPeer(NamedTuple):
    """A peer that delayed a round."""

    number: int
    """The round in which it is being probed; 0 if none yet."""
    tick: int
    """When it was found to be slow, or last probed."""


@dataclass(slots=True)
class _Request:
    """A ReadIndex request that this node, as a follower, has sent to a leader."""

    leader: int
    began_s: float
    began_tick: int
    batches: dict[int, tuple[Group, BarrierBatch]]


class ReadIndexTracker:
    """Obtains the read index for the barriers of all the driver's groups."""

    def __init__(
        self,
        groups: Mapping[int, Group],
        peers: Peers,
        clock: Clock,
        timing: RaftTiming,
        incarnation: int,
        *,
        wake: Callable[[Group], None],
        notify_commit: Callable[[Group, int], None],
        leases: bool,
    ) -> None:
        """Create the tracker.

        Args:
            groups: the replicas of this node.
            peers: buffers outgoing messages and tracks liveness.
            clock: its monotonic reading timestamps each confirmation.
            timing: determines the retry intervals and timeouts.
            incarnation: unique to each run of this node.
            wake: wakes a quiesced group that seems to have a problem.
            notify_commit: sends a group's commit index to followers that lack it.
            leases: whether a confirmed leader gets a lease.
        """
        self._groups = groups
        self._peers = peers
        self._now_s = clock.monotonic_s
        self._incarnation = incarnation & ((1 << _INCARNATION_BITS) - 1)
        self._wake = wake
        self._notify_commit = notify_commit
        self._leases = leases
        self._heartbeat_ticks = timing.heartbeat_ticks
        self._repeat_ticks = 2 * timing.heartbeat_ticks
        self._give_up_ticks = 2 * timing.election_ticks
        self._due: dict[int, Group] = {}
        """Groups for which a request or a retry is due."""
        self._watched: dict[int, Group] = {}
        """Groups with unconfirmed barriers."""
        self._rounds: dict[int, _Round] = {}
        self._latest: _Round | None = None
        """The round that the next one waits for."""
        self._late: dict[int, _SlowPeer] = {}
        """Slow peers, on which no round relies."""
        self._requests: dict[int, _Request] = {}
        self._done: list[Completion] = []
        self.begun = 0
        """Rounds and requests begun so far; also their numbers."""

    # Barriers

    def add(self, group: Group, handle: object) -> None:
        """Add a read barrier. A `handle` of None requests a confirmation without a waiter."""
        group.barriers.add(handle, self._peers.ticks)
        self._schedule(group)

    def refresh(self) -> None:
        """Request a confirmation for every group that has none pending."""
        for group in self._groups.values():
            if group.others and group.raft.leader and not (group.barriers.batch or group.barriers.waiting):
                self.add(group, None)

    def _schedule(self, group: Group) -> None:
        self._due[group.id] = self._watched[group.id] = group

    def collect(self) -> list[Completion]:
        """Return the barriers that have completed since the last call."""
        done, self._done = self._done, []
        return done

    # Sending requests

    def begin(self) -> None:
        """Start the rounds and requests that are due and can start now."""
        if not self._due:
            return
        now_s = self._now_s()
        led: list[tuple[Group, BarrierBatch]] = []
        followed: dict[int, dict[int, tuple[Group, BarrierBatch]]] = {}
        waits = self._must_wait()
        for group in list(self._due.values()):
            barriers, leader = group.barriers, group.raft.leader
            if self._groups.get(group.id) is not group or not barriers.due:
                del self._due[group.id]
                continue
            if not leader or group.removed:
                del self._due[group.id]
                self._done += barriers.reject(NotLeader(0))
                continue
            if group.is_leader:
                # A leader does not know the commit index until an entry of its own term is committed.
                if waits or group.raft.term_at(group.raft.commit) != group.raft.term:
                    continue
                led.append((group, self._mark_requested(group, leader)))
            else:
                followed.setdefault(leader, {})[group.id] = group, self._mark_requested(group, leader)
            del self._due[group.id]
        if led:
            self._begin_round(led, now_s)
        for leader, batches in followed.items():
            self._begin_request(leader, batches, now_s)

    def _mark_requested(self, group: Group, leader: int) -> BarrierBatch:
        batch = group.barriers.batch or group.barriers.begin()
        batch.requested_tick, batch.leader, batch.needs_request = self._peers.ticks, leader, False
        return batch

    def _must_wait(self) -> bool:
        """Whether the next round must wait for one in flight whose peers are alive and will respond."""
        latest = self._latest
        if latest is not None and (
            not latest.entries
            or self._peers.ticks - latest.began_tick >= self._heartbeat_ticks
            or all(self._peers.silence(peer) > self._heartbeat_ticks for peer in latest.unanswered)
        ):
            latest = self._latest = None
        return latest is not None

    def _begin_round(self, led: Sequence[tuple[Group, BarrierBatch]], now_s: float) -> None:
        self.begun += 1
        current = _Round(self.begun, now_s, self._peers.ticks, {}, set(), set())
        for group, batch in led:
            me, voters = group.node_id, group.members.voters
            entry = _Entry(group, batch, group.raft.term, group.raft.commit, group.halves, {me} & voters)
            current.entries[group.id] = entry
            if entry.has_quorum:  # the only voter
                self._confirm(current, entry)
        if current.entries:
            self._rounds[current.number] = self._latest = current
            self._send_checks(current, self._select_peers(current) | self._peers_to_probe(current))

    def _select_peers(self, current: _Round) -> set[int]:
        """Return the peers to ask: enough to form a quorum in every group, avoiding slow ones."""
        selected: set[int] = set()
        for entry in current.entries.values():
            me, voters = entry.group.node_id, entry.group.members.voters
            quorum = entry.agreed | (selected & voters)
            if not entry.group.proposals:
                # Each node starts with its successor, which spreads the load evenly.
                left = sorted(voters - quorum - {me})
                for peer in [peer for peer in left if peer > me] + [peer for peer in left if peer < me]:
                    if entry.would_have_quorum(quorum):
                        break
                    if peer not in self._late and self._peers.silence(peer) <= self._heartbeat_ticks:
                        quorum.add(peer)
            selected |= quorum if not entry.group.proposals and entry.would_have_quorum(quorum) else voters
        return selected

    def _peers_to_probe(self, current: _Round) -> set[int]:
        """Return the slow peers that are due for a probe."""
        tick = self._peers.ticks
        probed = {
            peer for peer, late in self._late.items() if tick - late.tick >= _PROBE_HEARTBEATS * self._heartbeat_ticks
        }
        for peer in probed:
            self._late[peer] = _SlowPeer(current.number, tick)
        return probed

    def _send_checks(self, current: _Round, peers: AbstractSet[int]) -> None:
        """Send a check to each of `peers` that has had none, for the unconfirmed groups that it votes in."""
        for peer in sorted(peers - current.asked):
            groups = [
                (group_id, entry.term)
                for group_id, entry in current.entries.items()
                if peer in entry.group.members.voters and peer != entry.group.node_id
            ]
            if groups:
                current.asked.add(peer)
                current.unanswered.add(peer)
                self._peers.outgoing.to(peer).leader_checks.append(
                    LeaderCheck(self._incarnation, current.number, self._leases, groups)
                )

    def _send_remaining_checks(self, current: _Round) -> None:
        """Send a check to the voters that were skipped."""
        self._send_checks(
            current, {voter for entry in current.entries.values() for voter in entry.group.members.voters}
        )

    def _begin_request(self, leader: int, batches: dict[int, tuple[Group, BarrierBatch]], now_s: float) -> None:
        self.begun += 1
        self._requests[self.begun] = _Request(leader, now_s, self._peers.ticks, batches)
        self._peers.outgoing.to(leader).read_requests.append(
            ReadIndexRequest(self._incarnation, self.begun, list(batches))
        )

    # Handling requests

    def on_leader_check(self, sender: int, check: LeaderCheck) -> None:
        """Respond with the groups for which this node does not recognize `sender` as the leader.

        The Raft messages of the same envelope must be stepped first.
        """
        rejected = [group_id for group_id, term in check.groups if not self._agrees(group_id, term, sender, check.hold)]
        self._peers.outgoing.to(sender).leader_acks.append(LeaderAck(check.incarnation, check.number, rejected))

    def _agrees(self, group_id: int, term: int, sender: int, hold: bool) -> bool:
        group = self._groups.get(group_id)
        if group is None or group.removed or group.is_waiting:
            return False
        raft = group.raft
        if raft.term != term or raft.leader != sender:
            return False
        return not hold or raft.hear_leader()

    def on_read_request(self, sender: int, request: ReadIndexRequest) -> None:
        """Queue a follower's request in the groups that this node leads, and reject it for the others."""
        reader = RemoteReader(sender, request.incarnation, request.token)
        rejected = []
        for group_id in request.groups:
            group = self._groups.get(group_id)
            if group is None or group.removed or not group.is_leader:
                rejected.append(group_id)
                continue
            group.barriers.add_remote_reader(reader, self._peers.ticks)
            self._schedule(group)
        if rejected:
            self._peers.outgoing.to(sender).read_responses.append(
                ReadIndexResponse(request.incarnation, request.token, [], rejected)
            )

    # Handling responses

    def on_leader_ack(self, sender: int, ack: LeaderAck) -> None:
        """Handle a peer's response to a leader check."""
        if ack.incarnation != self._incarnation:
            return
        late = self._late.get(sender)
        if late is not None and late.number == ack.number and self._peers.ticks - late.tick < self._heartbeat_ticks:
            del self._late[sender]
        current = self._rounds.get(ack.number)
        if current is None or sender not in current.unanswered:
            return
        current.unanswered.discard(sender)
        rejected = set(ack.rejected)
        for entry in list(current.entries.values()):
            if sender in entry.group.members.voters and entry.group.id not in rejected:
                entry.agreed.add(sender)
                if entry.has_quorum:
                    self._confirm(current, entry)
        if current.entries and (not current.unanswered or not rejected.isdisjoint(current.entries)):
            self._send_remaining_checks(current)
        if not current.unanswered or not current.entries:
            self._end(current)

    def on_disconnect(self, peer: int) -> None:
        """Stop relying on a peer whose stream broke."""
        self._late[peer] = _SlowPeer(0, self._peers.ticks)
        for current in self._rounds.values():
            if peer in current.unanswered:
                self._send_remaining_checks(current)

    def _confirm(self, current: _Round, entry: _Entry) -> None:
        """Confirm a batch that a quorum has accepted, unless the term or the membership has changed meanwhile."""
        group, batch = entry.group, entry.batch
        del current.entries[group.id]
        raft = group.raft
        if not group.is_leader or raft.term != entry.term or group.halves is not entry.halves:
            return
        if not group.barriers.confirm(batch, entry.index, current.began_s, entry.term):
            return
        for reader in batch.remote_readers:
            self._respond(reader, group.id, entry.index)
        if batch.remote_readers:  # followers cannot apply entries that they do not know are committed
            self._notify_commit(group, entry.index)
        self._on_confirmed(group)

    def _respond(self, reader: RemoteReader, group_id: int, index: int) -> None:
        responses = self._peers.outgoing.to(reader.node).read_responses
        if responses and (responses[-1].incarnation, responses[-1].token) == reader[1:]:
            responses[-1].indexes.append((group_id, index))
        else:
            responses.append(ReadIndexResponse(reader.incarnation, reader.token, [(group_id, index)], []))

    def _end(self, current: _Round) -> None:
        self._rounds.pop(current.number, None)
        if self._latest is current:
            self._latest = None

    def on_read_response(self, sender: int, response: ReadIndexResponse) -> None:
        """Handle a leader's response to a ReadIndex request of this node."""
        request = self._requests.get(response.token)
        if response.incarnation != self._incarnation or request is None or request.leader != sender:
            return
        for group_id, index in response.indexes:
            group, batch = request.batches.pop(group_id, (None, None))
            if group is not None and batch is not None and group.barriers.confirm(batch, index, request.began_s, 0):
                self._on_confirmed(group)
        for group_id in response.rejected:
            group, _ = request.batches.pop(group_id, (None, None))
            if group is not None:
                self._wake(group)  # it may be quiesced under a former leader
        if not request.batches:
            del self._requests[response.token]

    def _on_confirmed(self, group: Group) -> None:
        self._done += group.barriers_reached(leases=self._leases)
        if group.barriers.waiting:
            self._schedule(group)
        else:
            self._watched.pop(group.id, None)

    # Timeouts

    def tick(self) -> None:
        """Retry after a missing response or a leader change, and fail the barriers that have timed out."""
        tick = self._peers.ticks
        for group in list(self._watched.values()):
            self._check_timeouts(group, tick)
        for current in list(self._rounds.values()):
            if tick - current.began_tick >= self._give_up_ticks:
                self._end(current)
            elif tick - current.began_tick == self._heartbeat_ticks:
                for peer in current.unanswered:
                    self._late[peer] = _SlowPeer(0, tick)
                self._send_remaining_checks(current)
        self._forget(token for token, old in self._requests.items() if tick - old.began_tick >= self._give_up_ticks)

    def _forget(self, tokens: Iterable[int]) -> None:
        for token in list(tokens):
            del self._requests[token]

    def _check_timeouts(self, group: Group, tick: int) -> None:
        barriers = group.barriers
        batch = barriers.batch
        if self._groups.get(group.id) is not group or not (batch or barriers.waiting):
            del self._watched[group.id]
            return
        leader = group.raft.leader
        if barriers.waited_ticks(tick) >= self._give_up_ticks:
            self._done += barriers.reject(NotLeader(leader))
            del self._watched[group.id]
        elif batch is None:
            self._due[group.id] = group
        elif leader not in (0, batch.leader) or tick - batch.requested_tick >= self._repeat_ticks:
            self._wake(group)
            batch.needs_request = True
            self._due[group.id] = group
