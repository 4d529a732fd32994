"""Read barriers on leaders and followers: shared rounds and lost messages."""

from __future__ import annotations

from math import inf

import pytest
from msgspec.structs import replace

from server.tests.unit.replication.network import TIMING, Member, Network, put_command
from themis_server.replication.driver import Work
from themis_server.replication.envelope import decode, kind_of
from themis_server.replication.group import NotLeader, Proposal
from themis_server.replication.membership import Members


@pytest.fixture
def network() -> Network:
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    network.leader(1)
    network.run(5)
    return network


def followers(network: Network) -> list[Member]:
    leader = network.leader(1)
    return [member for member in network.members.values() if member is not leader]


def append_uncommitted(network: Network, group: int = 1) -> None:
    """Give the followers an entry about which they must ask the leader."""
    network.leader(group).propose(group, put_command(99))
    network.step(0)


def carries(kind: int, envelope: bytes) -> bool:
    return any(kind_of(message) == kind for _, messages in decode(envelope).messages for message in messages)


def test_a_follower_reads_what_was_acknowledged_before(network: Network) -> None:
    leader, (follower, _) = network.leader(1), followers(network)
    (written,) = leader.propose(1, put_command(1, b'{"n":1}'))
    network.until(lambda: written in leader.answers)
    assert follower.document(1, 1) is None, "it is a hard case only if the follower does not have it yet"

    read = follower.barrier(1)
    network.until(lambda: read in follower.answers)

    assert follower.answers[read] is None
    assert follower.document(1, 1) == b'{"n":1}'


@pytest.mark.parametrize("leads", [True, False])
def test_barriers_that_wait_share_a_round_and_those_that_come_meanwhile_the_next(network: Network, leads: bool) -> None:
    reader = network.leader(1) if leads else followers(network)[0]
    first = [reader.barrier(1)]
    begun = reader.driver._read_index.begun
    later = [reader.barrier(1) for _ in range(50)]

    network.step(turns=12)

    assert all(reader.answers[read] is None for read in first + later)
    assert reader.driver._read_index.begun == begun + 1


@pytest.mark.parametrize("lost", ["read_requests", "leader_checks", "leader_acks", "read_responses"])
def test_what_got_lost_of_a_round_is_repeated(lost: str) -> None:
    network = Network(range(1, 6), {1: (1, 2, 3, 4, 5)})  # of three voters, the leader would need no round
    reader = followers(network)[0]
    network.run(5)
    append_uncommitted(network)
    losses: list[int] = []

    def lose(sender: int, to: int, envelope: bytes) -> bool:
        if not getattr(decode(envelope), lost) or len(losses) == 2:
            return False
        losses.append(sender)
        return True

    network.lose = lose

    read = reader.barrier(1)
    network.until(lambda: read in reader.answers, 40)

    assert reader.answers[read] is None
    assert len(losses) == 2


def test_without_a_leader_a_barrier_ends_at_once(network: Network) -> None:
    reader = network[3]
    network.isolate(3)
    network.until(lambda: not reader.driver.views[1].leader)

    read = reader.barrier(1)

    assert isinstance(reader.answers[read], NotLeader)


def test_a_barrier_on_a_node_that_is_cut_off_ends(network: Network) -> None:
    (reader, _) = followers(network)
    network.isolate(reader.node_id)

    read = reader.barrier(1)
    network.run(25)

    assert isinstance(reader.answers[read], NotLeader)


def test_a_barrier_survives_a_leader_change_or_reports_it(network: Network) -> None:
    leader, (reader, other) = network.leader(1), followers(network)
    network.cut = {(reader.node_id, leader.node_id)}
    read = reader.barrier(1)
    network.run(1)

    leader.driver.transfer_leader(1, other.node_id)
    network.cut = set()
    network.run(25)

    result = reader.answers[read]
    assert result is None or isinstance(result, NotLeader)


def test_a_barrier_on_a_new_leader_waits_for_its_first_entry(network: Network) -> None:
    leader, (successor, _) = network.leader(1), followers(network)
    leader.driver.transfer_leader(1, successor.node_id)
    network.until(lambda: successor.driver.groups[1].is_leader)
    assert successor.driver.groups[1].raft.commit < successor.driver.groups[1].raft.last_index

    read = successor.barrier(1)
    network.until(lambda: read in successor.answers)

    assert successor.answers[read] is None


def test_a_response_to_an_earlier_incarnation_confirms_nothing(network: Network) -> None:
    leader, (reader, _) = network.leader(1), followers(network)
    append_uncommitted(network)
    reader.barrier(1)
    (held,) = [envelope for _, envelope in reader.outbox.envelopes if decode(envelope).read_requests]
    network.kill(reader.node_id)
    network.restart(reader.node_id)
    network.run(5)
    append_uncommitted(network)

    read = reader.barrier(1)
    work = Work()
    work.add_envelope(reader.node_id, held)
    leader.turn(work)
    (old,), (new,) = decode(held).read_requests, decode(reader.outbox.envelopes[-1][1]).read_requests

    assert (old.token, old.groups) == (new.token, new.groups), "it is a hard case only if but the run tells them apart"
    assert old.incarnation != new.incarnation
    network.until(lambda: read in reader.answers)
    assert reader.answers[read] is None


def test_how_fresh_a_follower_is_is_counted_from_the_beginning_of_the_round(network: Network) -> None:
    (reader, _) = followers(network)
    assert reader.driver.views[1].fresh_at_s == -inf
    began_s = network.clock.monotonic_s()

    read = reader.barrier(1)
    network.until(lambda: read in reader.answers)

    assert network.clock.monotonic_s() > began_s
    assert reader.driver.views[1].fresh_at_s == began_s


def test_a_learner_reads_too_and_its_barrier_ends_when_it_is_cut_off() -> None:
    network = Network((1, 2), {1: (1,)})
    network[2].driver.add_group(network[2].replica(1))
    for node in (1, 2):
        network[node].driver.set_members(1, Members(frozenset({1}), frozenset({2})), 1)
    network.until(lambda: network[1].driver.views[1].settled and network[2].driver.views[1].leader == 1)
    network[1].propose(1, put_command(1, b'{"n":1}'))

    read = network[2].barrier(1)
    network.until(lambda: read in network[2].answers)
    assert network[2].answers[read] is None
    assert network[2].document(1, 1) == b'{"n":1}'

    network.isolate(2)
    read = network[2].barrier(1)
    network.run(25)
    assert isinstance(network[2].answers[read], NotLeader)


def test_only_a_sole_voter_leads_alone(network: Network) -> None:
    assert Network((1,), {1: (1,)})[1].driver.views[1].leads_alone
    assert not network.leader(1).driver.views[1].leads_alone


def test_a_leader_announces_no_commit_that_it_has_not_marked_as_unapplied(network: Network, monkeypatch) -> None:
    leader = network.leader(1)
    view, group, send = leader.driver.views[1], leader.driver.groups[1], leader.outbox.send
    flags = []

    def observe(to: int, envelope: bytes) -> None:
        if group.raft.commit > view.applied:
            flags.append(view.has_unapplied_commits)
        send(to, envelope)

    monkeypatch.setattr(leader.outbox, "send", observe)
    turn = leader.turn
    with monkeypatch.context() as patch:  # each acknowledgement arrives together with the next write
        patch.setattr(leader, "turn", lambda work: turn(replace(work, proposals={1: [Proposal(put_command(1), 0)]})))
        network.run(5)
    network.run(5)

    assert set(flags) == {True}
    assert not view.has_unapplied_commits


@pytest.mark.medium
def test_a_voter_that_was_started_again_helps_no_successor_for_an_election_timeout() -> None:
    # One follower is cut off and stands again and again. The other has just heard the leader, then forgets it.
    for extra in range(16):
        network = Network((1, 2, 3), {1: (1, 2, 3)})
        old = network.leader(1)
        network.run(5)
        helper, stands = followers(network)
        network.isolate(stands.node_id)
        network.run(20 + extra)
        heard_s = network.clock.monotonic_s()

        network.heal()
        network.isolate(old.node_id)
        network.kill(helper.node_id)
        network.restart(helper.node_id)
        while not any(member.driver.groups[1].is_leader for member in (helper, stands)):
            network.step(turns=4)

        assert network.clock.monotonic_s() > heard_s + (TIMING.election_ticks - 2) * TIMING.tick_s
