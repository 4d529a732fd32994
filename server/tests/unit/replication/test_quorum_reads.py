"""What a barrier of a whole node costs in messages, and when followers and leaders may skip the leader's round."""

from __future__ import annotations

import pytest

from server.tests.unit.replication.network import Network, put_command
from server.tests.unit.replication.test_barriers import followers
from server.tests.unit.replication.test_read_index import polls_of, tell
from themis_server.replication.driver import Work
from themis_server.replication.envelope import Envelope, LeaderAck, ReadIndexRequest, decode
from themis_server.replication.group import Proposal
from themis_server.shard.consistency.leadership import current_term, leader_claim


def settled(voters: int, groups: int = 1) -> Network:
    nodes = tuple(range(1, voters + 1))
    network = Network(nodes, dict.fromkeys(range(1, groups + 1), nodes))
    for group in range(1, groups + 1):
        network.leader(group)
    network.run(6)
    network.step(0, turns=4)
    return network


@pytest.mark.parametrize(("voters", "envelopes"), [(3, 2), (5, 4)])
def test_one_exchange_with_a_bare_quorum_confirms_all_groups_whoever_leads_them(voters: int, envelopes: int) -> None:
    network, groups = settled(voters, 12), range(1, 13)
    for group in groups:
        if (leader := network.leader(group)).node_id != group % voters + 1:
            leader.driver.transfer_leader(group, group % voters + 1)
    network.run(20)
    network.step(0, turns=4)
    assert len({network.leader(group) for group in groups}) == voters
    before = network.envelopes

    network[1].turn(Work(barriers=[(group, group) for group in groups]))
    network.step(0, turns=6)

    assert network[1].answers == dict.fromkeys(groups)
    assert network.envelopes - before == envelopes


def test_a_follower_that_missed_a_write_passes_only_once_it_has_it() -> None:
    network = settled(3)
    leader, (reader, _) = network.leader(1), followers(network)
    network.cut = {(leader.node_id, reader.node_id)}
    leader.propose(1, put_command(1))
    network.step(0, turns=3)

    read = reader.barrier(1)
    network.run(4)
    assert read not in reader.answers
    network.heal()
    network.until(lambda: read in reader.answers)

    assert (reader.answers[read], reader.document(1, 1)) == (None, b"{}")


def test_a_peer_of_the_previous_release_confirms_no_follower() -> None:
    network = settled(3)
    reader, _ = followers(network)
    read = reader.barrier(1)
    ((peer, check),) = polls_of(reader)
    reader.outbox.envelopes.clear()

    tell(reader, peer, Envelope(leader_acks=[LeaderAck(check.incarnation, check.number, [])]))

    assert read not in reader.answers
    network.step(0, turns=2)
    assert reader.answers[read] is None


@pytest.mark.parametrize(
    ("voters", "sender", "later_by", "at_once"),
    [
        (3, "voter", 0, True),
        (3, "voter", 1, False),
        (3, "release 0.4", 0, False),
        (3, "no voter", 0, False),
        (5, "voter", 0, False),
    ],
)
def test_a_leader_skips_its_round_only_with_a_quorum(voters: int, sender: str, later_by: int, at_once: bool) -> None:
    network = settled(voters)
    leader = network.leader(1)
    terms = {} if sender == "release 0.4" else {1: leader.driver.views[1].term + later_by}

    node = 9 if sender == "no voter" else followers(network)[0].node_id
    tell(leader, node, Envelope(read_requests=[ReadIndexRequest(1, 1, [1], terms)]))

    assert any(decode(envelope).read_responses for _, envelope in leader.outbox.envelopes) == at_once
    assert bool(polls_of(leader)) != at_once


def test_no_message_leaves_before_the_view_has_its_term_and_commit(monkeypatch: pytest.MonkeyPatch) -> None:
    network, unapplied = settled(3), []
    for member in network.members.values():

        def send(to, envelope, group=member.driver.groups[1], deliver=member.outbox.send):
            assert current_term(group.view) == group.raft.term
            if group.view.is_leader and group.raft.commit > group.view.applied:
                unapplied.append(leader_claim(group.view))
            deliver(to, envelope)

        monkeypatch.setattr(member.outbox, "send", send)
    leader, (successor, _) = network.leader(1), followers(network)

    leader.propose(1, put_command(1))
    network.step(0)
    work = Work(proposals={1: [Proposal(put_command(2), "second")]})
    for _, envelope in successor.outbox.envelopes:
        work.add_envelope(successor.node_id, envelope)
    leader.turn(work)
    leader.driver.transfer_leader(1, successor.node_id)
    network.step(0, turns=12)

    assert set(unapplied) == {None}
    assert leader_claim(leader.driver.views[1]) is None
    assert leader_claim(successor.driver.views[1]) is not None
