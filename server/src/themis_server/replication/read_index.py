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

A follower's request carries its term, which confirms the leader like a response to a check: it was read after the
follower's barriers began. If the two are a quorum, as among three voters, the leader responds without a round.

A follower that has applied its whole log first tries a quorum read, in its own node's round: it asks whether a peer's
log is longer. The first later entry to be committed would be in the logs of a quorum, of this configuration or the one
before. So if a quorum has none, the follower is current; otherwise it asks the leader. One peer can thus confirm all
groups of three nodes, whoever leads them.

A response counts only for the round and incarnation that it names, and only once per peer, so late or duplicate
responses are harmless. Lost requests are retried after two heartbeats. Only one round is in flight, and barriers that
arrive meanwhile share the next; but they wait only for peers that are alive, so a group without a quorum does not slow
down the others.

A check costs its receiver an iteration, so only as many peers are asked as a quorum needs. The argument holds for any
quorum, and a peer that is asked later in the same round also receives the check after the round began. The remaining
voters are asked as soon as one rejects, its stream breaks or a heartbeat interval passes. A peer that was slow is
skipped until it responds in time to a probe that nothing waits for. In a group with pending writes all voters are
asked, since one of them may be waiting for its disk.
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
    """In which this node leads it; 0 for a quorum read."""
    index: int
    halves: tuple[frozenset[int], ...]
    agreed: set[int]


def _is_quorum(halves: Iterable[frozenset[int]], agreed: AbstractSet[int]) -> bool:
    """Whether some nodes are a majority of the voters; in a joint configuration, a majority of each half."""
    for half in halves:  # noqa: SIM110 - a generator would double the cost
        if 2 * len(half & agreed) <= len(half):
            return False
    return True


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


def _may_read_quorum(group: Group) -> bool:
    return group.raft.last_index == group.view.applied and group.has_trusted_log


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
        """
        self._groups = groups
        self._peers = peers
        self._now_s = clock.monotonic_s
        self._incarnation = incarnation & ((1 << _INCARNATION_BITS) - 1)
        self._wake = wake
        self._notify_commit = notify_commit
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
        checked: list[tuple[Group, BarrierBatch]] = []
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
            leads = leader == group.node_id
            if leads or (barriers.batch is None and _may_read_quorum(group)):
                if waits or (leads and not group.knows_commit):
                    continue
                checked.append((group, self._mark_requested(group, leader)))
            else:
                followed.setdefault(leader, {})[group.id] = group, self._mark_requested(group, leader)
            del self._due[group.id]
        if checked:
            self._begin_round(checked, followed.keys(), now_s)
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

    def _begin_round(self, checked: Sequence[tuple[Group, BarrierBatch]], leaders: Iterable[int], now_s: float) -> None:
        self.begun += 1
        current = _Round(self.begun, now_s, self._peers.ticks, {}, set(), set())
        for group, batch in checked:
            me, raft = group.node_id, group.raft
            term = raft.term if batch.leader == me else 0
            entry = current.entries[group.id] = _Entry(group, batch, term, raft.commit, group.halves, {me})
            if _is_quorum(entry.halves, entry.agreed):  # the only voter
                self._confirm(current, entry)
        if current.entries:
            self._rounds[current.number] = self._latest = current
            self._send_checks(current, self._select_peers(current, leaders) | self._peers_to_probe(current))

    def _select_peers(self, current: _Round, leaders: Iterable[int]) -> set[int]:
        """Return few responsive peers that form a quorum in every group, from the `leaders` that are asked anyway."""
        groups = [entry.group for entry in current.entries.values()]
        me = groups[0].node_id
        selected = {me, *filter(self._is_responsive, leaders)}
        busy = {voter for group in groups if group.proposals for voter in group.members.voters}
        selected.update(filter(self._is_responsive, busy))
        lacking = {group.halves for group in groups}
        while lacking := {halves for halves in lacking if not _is_quorum(halves, selected)}:
            votes: dict[int, int] = {}
            for peer in [peer for halves in lacking for half in halves for peer in half - selected]:
                votes[peer] = votes.get(peer, 0) + 1
            # Among equals each node starts with its successor, which spreads the load evenly.
            ranked = [(-count, peer < me, peer) for peer, count in votes.items() if self._is_responsive(peer)]
            selected.update([min(ranked)[2]] if ranked else votes)
        return (selected | busy) - {me}

    def _is_responsive(self, peer: int) -> bool:
        return peer not in self._late and self._peers.silence(peer) <= self._heartbeat_ticks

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
            groups, logs = [], []
            for group_id, entry in current.entries.items():
                if peer in entry.group.members.voters and peer != entry.group.node_id:
                    if entry.term:
                        groups.append((group_id, entry.term))
                    else:
                        logs.append((group_id, entry.index))
            if groups or logs:
                current.asked.add(peer)
                current.unanswered.add(peer)
                self._peers.outgoing.to(peer).leader_checks.append(
                    LeaderCheck(self._incarnation, current.number, False, groups, logs)
                )

    def _send_remaining_checks(self, current: _Round) -> None:
        """Send a check to the voters that were skipped."""
        self._send_checks(
            current, {voter for entry in current.entries.values() for voter in entry.group.members.voters}
        )

    def _begin_request(self, leader: int, batches: dict[int, tuple[Group, BarrierBatch]], now_s: float) -> None:
        self.begun += 1
        self._requests[self.begun] = _Request(leader, now_s, self._peers.ticks, batches)
        terms = {group.id: group.raft.term for group, _ in batches.values() if not group.is_waiting}
        self._peers.outgoing.to(leader).read_requests.append(
            ReadIndexRequest(self._incarnation, self.begun, list(batches), terms)
        )

    # Handling requests

    def on_leader_check(self, sender: int, check: LeaderCheck) -> None:
        """Respond with the groups for which this node does not recognize `sender` as the leader.

        The Raft messages of the same envelope must be stepped first.
        """
        rejected = [group_id for group_id, term in check.groups if not self._agrees(group_id, term, sender)]
        logs = [
            group_id
            for group_id, last_index in check.logs
            if (group := self._groups.get(group_id)) and group.has_trusted_log and group.raft.last_index <= last_index
        ]
        self._peers.outgoing.to(sender).leader_acks.append(LeaderAck(check.incarnation, check.number, rejected, logs))

    def _agrees(self, group_id: int, term: int, sender: int) -> bool:
        group = self._groups.get(group_id)
        if group is None or group.removed or group.is_waiting:
            return False
        return group.raft.term == term and group.raft.leader == sender

    def on_read_request(self, sender: int, request: ReadIndexRequest) -> None:
        """Answer or queue a follower's request in the groups that this node leads, and reject it for the others."""
        reader = RemoteReader(sender, request.incarnation, request.token)
        rejected = []
        for group_id in request.groups:
            group = self._groups.get(group_id)
            if group is None or group.removed or not group.is_leader:
                rejected.append(group_id)
            elif group.knows_commit and self._needs_no_round(group, sender, request.terms.get(group_id)):
                self._respond(reader, group_id, group.raft.commit)
                self._notify_commit(group, group.raft.commit)
            else:
                group.barriers.add_remote_reader(reader, self._peers.ticks)
                self._schedule(group)
        if rejected:
            self._peers.outgoing.to(sender).read_responses.append(
                ReadIndexResponse(request.incarnation, request.token, [], rejected)
            )

    def _needs_no_round(self, group: Group, sender: int, term: int | None) -> bool:
        return term == group.raft.term and _is_quorum(group.halves, {group.node_id, sender})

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
        rejected, logs = set(ack.rejected), set(ack.logs)
        for group_id, entry in list(current.entries.items()):
            if sender not in entry.group.members.voters:
                continue
            if group_id not in rejected if entry.term else group_id in logs:
                entry.agreed.add(sender)
                if _is_quorum(entry.halves, entry.agreed):
                    self._confirm(current, entry)
            elif not entry.term:  # only the leader knows whether the later entries are committed
                del current.entries[group_id]
                entry.batch.needs_request = True
                self._due.setdefault(group_id, entry.group)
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
        if entry.term and (not group.is_leader or raft.term != entry.term or group.halves is not entry.halves):
            return
        if not group.barriers.confirm(batch, entry.index, current.began_s):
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
            if group is not None and batch is not None and group.barriers.confirm(batch, index, request.began_s):
                self._on_confirmed(group)
        for group_id in response.rejected:
            group, _ = request.batches.pop(group_id, (None, None))
            if group is not None:
                self._wake(group)  # it may be quiesced under a former leader
        if not request.batches:
            del self._requests[response.token]

    def _on_confirmed(self, group: Group) -> None:
        self._done += group.barriers_reached()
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
