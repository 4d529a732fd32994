"""Membership changes under load: joining by snapshot, departing leaders, missed removals."""

from __future__ import annotations

from copy import deepcopy

import pytest

from server.tests.unit.replication.network import FakeStagedContent, Network, put_command
from server.tests.unit.replication.reconfiguration import has_converged, held, set_desired_members, voters, write
from themis_server.replication.driver import Driver, DriverLimits, Work
from themis_server.replication.envelope import Envelope
from themis_server.replication.membership import Members
from themis_server.replication.work import ReceivedSnapshot


def test_a_cluster_of_one_grows_to_three_under_writes() -> None:
    network = Network((1, 2, 3), {1: (1,)})
    write(network, *range(10))

    set_desired_members(network, voters(1, 2, 3))
    write(network, *range(10, 20))
    network.until(lambda: has_converged(network, voters(1, 2, 3)))
    write(network, *range(20, 25))
    network.run(20)

    assert all(held(member, *range(25)) for member in network.members.values())
    assert network[1].content(1) == network[2].content(1) == network[3].content(1)
    assert network[2].snapshots.installed == 1
    assert not network[1].driver.groups[1].is_sole_voter


def test_after_the_growth_the_first_node_can_die() -> None:
    network = Network((1, 2, 3), {1: (1,)})
    set_desired_members(network, voters(1, 2, 3))
    network.until(lambda: has_converged(network, voters(1, 2, 3)))
    write(network, *range(10))

    network.kill(1)
    write(network, 10)

    assert held(network.leader(1), *range(11))


def test_a_leader_settles_although_its_view_showed_the_election_first(monkeypatch: pytest.MonkeyPatch) -> None:
    def refresh_first(driver: Driver, busy, done) -> None:
        for group in busy:
            group.refresh_view()  # as the end of a snapshot's installation does
        advance(driver, busy, done)

    advance = Driver._advance
    monkeypatch.setattr(Driver, "_advance", refresh_first)
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    leader = network.leader(1)

    network.run(20)

    assert leader.driver.views[1].settled


@pytest.mark.parametrize("leads", [True, False])
def test_a_replica_is_replaced(leads: bool) -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    leader = network.leader(1).node_id
    goes = leader if leads else next(node for node in (1, 2, 3) if node != leader)
    write(network, *range(5))

    wanted = voters(*({1, 2, 3, 4} - {goes}))
    set_desired_members(network, wanted)
    network.until(lambda: has_converged(network, wanted))
    write(network, *range(5, 10))
    network.until(lambda: network[goes].removed == [1])
    network.run(20)

    assert all(held(network[node], *range(10)) for node in wanted.voters)
    assert network[goes].driver.views[1].removed


def test_a_joint_phase_that_does_not_end_by_itself_is_left() -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    leader = network.leader(1)
    goes = next(node for node in (1, 2, 3) if node != leader.node_id)
    wanted = voters(*({1, 2, 3, 4} - {goes}))
    set_desired_members(network, voters(1, 2, 3, learners=(4,)))
    network.until(lambda: has_converged(network, voters(1, 2, 3, learners=(4,))))

    group = leader.driver.groups[1]
    group.raft.propose_conf_change([("add_voter", 4), ("remove", goes)], transition="explicit")
    leader.driver.transfer_leader(1, leader.node_id)  # has the driver look at the group
    network.until(lambda: bool(group.raft.conf_state().voters_outgoing))
    set_desired_members(network, wanted, epoch=2)

    network.until(lambda: has_converged(network, wanted))


def test_all_replicas_move_to_other_nodes_one_wish_after_another_coming_true() -> None:
    network = Network(range(1, 7), {1: (1, 2, 3)})
    write(network, *range(10))

    set_desired_members(network, voters(4, 5, 6))
    network.until(lambda: has_converged(network, voters(4, 5, 6)), 800)
    for node in (1, 2, 3):
        network.until(lambda node=node: network[node].removed == [1])  # type: ignore[misc]
    for node in (1, 2, 3):
        network.kill(node)
    write(network, *range(10, 15))

    assert held(network.leader(1), *range(15))


def test_an_older_wish_changes_nothing() -> None:
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    set_desired_members(network, voters(1, 2, 3), epoch=5)

    set_desired_members(network, voters(1), epoch=4)
    network.run(40)

    assert has_converged(network, voters(1, 2, 3))
    assert network[1].driver.views[1].config_epoch == 5


def test_a_dead_member_is_replaced_by_a_living_one() -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    write(network, *range(5))
    dead = next(node for node in (1, 2, 3) if node != network.leader(1).node_id)
    network.kill(dead)

    wanted = voters(*({1, 2, 3, 4} - {dead}))
    set_desired_members(network, wanted)

    network.until(lambda: has_converged(network, wanted))
    write(network, 5)
    assert held(network[4], *range(5))


def test_an_absent_new_member_blocks_removals() -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    network.leader(1)
    network.kill(4)

    set_desired_members(network, voters(1, 2, 4))
    network.run(100)

    view = network.leader(1).driver.views[1]
    assert view.members == Members(frozenset({1, 2, 3}), frozenset({4}))
    assert view.interim_members == ((1, 2, 3), (4,))
    assert not view.settled

    network.restart(4)
    set_desired_members(network, voters(1, 2, 4))
    network.until(lambda: has_converged(network, voters(1, 2, 4)))
    assert [network[node].driver.views[1].interim_members for node in (1, 2, 4)] == [None] * 3


def test_a_new_leader_goes_on_with_the_wish_of_the_old_one() -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    old = network.leader(1)
    write(network, *range(5))
    wanted = voters(*[node for node in (1, 2, 3, 4) if node != old.node_id])
    set_desired_members(network, wanted)
    network.run(3)

    network.kill(old.node_id)

    network.until(lambda: has_converged(network, wanted))
    assert held(network[4], *range(5))


@pytest.mark.parametrize("at", range(0, 30, 3))
def test_a_leader_that_dies_in_the_midst_of_a_change_leaves_a_group_that_arrives(at: int) -> None:
    network = Network(range(1, 7), {1: (1, 2, 3)})
    write(network, 1)
    wanted = voters(3, 4, 5)
    set_desired_members(network, wanted)
    network.run(at)

    victim = network.leader(1).node_id
    network.kill(victim)
    network.run(3)
    network.restart(victim)
    set_desired_members(network, wanted)

    network.until(lambda: has_converged(network, wanted), 800)
    write(network, 2)
    assert held(network.leader(1), 1, 2)


def test_the_last_remaining_voter_elects_itself() -> None:
    network = Network((1, 2), {1: (1, 2)})
    write(network, 1)
    leader = network.leader(1).node_id
    set_desired_members(network, voters(3 - leader))
    network.until(lambda: network[3 - leader].driver.views[1].members == voters(3 - leader))
    network.kill(leader)

    write(network, 2)

    assert held(network[3 - leader], 1, 2)


def test_a_follower_that_is_left_as_the_only_voter_stands_at_once() -> None:
    network = Network((1, 2), {1: (1, 2)})
    write(network, 1)
    leader = network.leader(1)
    stays = network[3 - leader.node_id]
    leader.driver.groups[1].raft.propose_conf_change([("remove", leader.node_id)])

    assert network.until(lambda: stays.driver.views[1].is_leader) < 8
    write(network, 2)

    assert held(stays, 1, 2)


def test_a_group_is_settled_only_when_a_majority_knows_its_members() -> None:
    network = Network((1, 2, 3, 4), {1: (1, 2, 3)})
    leader = network.leader(1)
    goes = next(node for node in (1, 2, 3) if node != leader.node_id)
    wanted = voters(*({1, 2, 3, 4} - {goes}))
    set_desired_members(network, wanted)
    network.until(lambda: leader.driver.views[1].members == wanted)
    assert not leader.driver.views[1].settled

    network.isolate(leader.node_id)
    network.run(5)
    assert not leader.driver.views[1].settled

    network.heal()
    network.until(lambda: network.leader(1).driver.views[1].settled)


def test_a_published_membership_survives_a_power_failure() -> None:
    network = Network((1, 2), {1: (1, 2)})
    write(network, 1)
    stays = network.leader(1).node_id
    goes = 3 - stays
    set_desired_members(network, voters(stays))
    network.until(lambda: network[goes].removed == [1])
    network[goes].driver.remove_group(1)
    network.run(10)

    network.kill(stays)  # its state was never synced
    network.restart(stays)

    assert network[stays].driver.views[1].is_leader
    write(network, 2)
    assert held(network[stays], 1, 2)


def test_voters_are_not_removed_while_the_rest_lack_a_quorum() -> None:
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    write(network, 1)
    leader = network.leader(1)
    behind, _ = (node for node in (1, 2, 3) if node != leader.node_id)
    network.isolate(behind)
    for number in range(100):
        leader.propose(1, put_command(number))
        network.step()

    set_desired_members(network, voters(leader.node_id, behind))
    network.run(20)

    assert leader.driver.views[1].members == voters(1, 2, 3)
    network.heal()
    network.until(lambda: has_converged(network, voters(leader.node_id, behind)))


def test_a_member_that_has_lost_everything_is_taken_out_and_in_again() -> None:
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    write(network, *range(5))
    leader = network.leader(1).node_id
    wiped = next(node for node in (1, 2, 3) if node != leader)
    network.kill(wiped)
    network.members[wiped].log.__init__()  # type: ignore[misc]
    network.members[wiped].state.__init__()  # type: ignore[misc]
    network.restart(wiped)
    set_desired_members(network, voters(1, 2, 3))

    network.until(lambda: network[wiped].snapshots.installed == 1)
    network.until(lambda: has_converged(network, voters(1, 2, 3)))
    write(network, 5)
    network.run(5)

    assert held(network[wiped], *range(6))


def test_a_member_that_was_restored_from_an_old_copy_notices_until_it_has_everything_again() -> None:
    network = Network((1, 2, 3), {1: (1, 2, 3)})
    write(network, 0)
    network.run(5)
    leader = network.leader(1).node_id
    restored = next(node for node in (1, 2, 3) if node != leader)
    copied = deepcopy((network[restored].log, network[restored].state))
    write(network, *range(1, 5))
    network.run(5)
    network.kill(restored)

    network[restored].log, network[restored].state = copied
    network.restart(restored)

    network.until(lambda: network[restored].driver.views[1].has_lost_entries)
    network.run(50)
    assert [node for node in (1, 2, 3) if network[node].driver.views[1].has_lost_entries] == [restored]
    assert not held(network[restored], 4)

    other = next(node for node in (1, 2, 3) if node not in (leader, restored))
    network[leader].driver.transfer_leader(1, other)  # the next one finds out anew what each has
    network.until(lambda: held(network[restored], *range(5)))
    network.until(lambda: not network[restored].driver.views[1].has_lost_entries)


# Snapshots


@pytest.mark.medium
def test_a_replica_that_lags_beyond_the_log_is_sent_a_snapshot_and_goes_on_from_there() -> None:
    network = Network((1, 2, 3), {1: (1, 2, 3)}, DriverLimits(retain_bytes=128 << 10, compact_bytes=64 << 10))
    write(network, 0)
    away = next(node for node in (1, 2, 3) if node != network.leader(1).node_id)
    network.kill(away)
    for number in range(1, 200):
        leader = network.leader(1)
        leader.propose(1, put_command(number, b'{"n":%d,"a":"%b"}' % (number, b"x" * 4000)))
        network.step()
    network.run(5)
    leader = network.leader(1)
    leader.state.sync()
    leader.driver.compact(leader.driver.compaction_due(idle=False))
    assert leader.driver.groups[1].start.index > 50

    network.restart(away)
    network.until(lambda: network[away].snapshots.installed == 1)
    write(network, 500)
    network.run(10)

    assert network[away].content(1) == leader.content(1)
    assert network[away].driver.views[1].installs == 2
    network.kill(away)
    network.restart(away)
    network.run(10)
    assert network[away].content(1) == leader.content(1)


@pytest.mark.medium
def test_a_replica_that_installs_for_long_under_writes_needs_one_snapshot() -> None:
    network = Network((1, 2), {1: (1,)}, DriverLimits(retain_bytes=128 << 10, compact_bytes=64 << 10))
    write(network, 0)
    network[2].snapshots.slices = 50
    set_desired_members(network, voters(1, 2))

    for number in range(1, 200):
        network[1].propose(1, put_command(number, b'{"a":"%b"}' % (b"x" * 4000)))
        network.step()
        if number % 10 == 0:
            network[1].state.sync()
            network[1].driver.compact(network[1].driver.compaction_due(idle=False))
    network.until(lambda: has_converged(network, voters(1, 2)))
    network.run(10)

    assert network[2].snapshots.installed == 1
    assert network[2].content(1) == network[1].content(1)


def test_while_a_snapshot_is_installed_its_group_is_not_to_be_read_and_others_go_on() -> None:
    network = Network((1, 2), {1: (1,), 2: (1, 2)})
    write(network, *range(5))
    network[2].snapshots.slices = 40
    set_desired_members(network, voters(1, 2))
    view = network[2].driver.views[1]

    network.until(lambda: view.installs == 1)
    write(network, 1, group=2)
    assert view.installs == 1
    network.until(lambda: view.installs == 2)

    assert held(network[2], *range(5))
    assert view.version == network[1].driver.views[1].version


def test_a_snapshot_in_an_envelope_is_refused() -> None:
    network = Network((1, 2), {1: (1,)})
    write(network, 1)
    set_desired_members(network, voters(1, 2))
    network.until(lambda: bool(network[1].snapshots.sent))
    ((_, _, message, _),) = network[1].snapshots.sent

    network[2].turn(Work(envelopes=[(1, Envelope([(1, [message])]))]))

    assert network[2].driver.counters.refused == 1
    assert network[2].driver.groups[1].is_waiting
    network.until(lambda: has_converged(network, voters(1, 2)))


def test_a_snapshot_that_another_node_brings_in_the_leader_s_name_is_refused() -> None:
    network = Network((1, 2), {1: (1,)})
    write(network, 1)
    set_desired_members(network, voters(1, 2))
    network.until(lambda: bool(network[1].snapshots.sent))
    ((_, _, message, _),) = network[1].snapshots.sent

    network[2].turn(Work(snapshots=[ReceivedSnapshot(1, 3, message, FakeStagedContent([]))]))

    assert (network[2].driver.counters.refused, network[2].snapshots.discarded) == (1, 1)
    assert network[2].driver.groups[1].is_waiting
    network.until(lambda: has_converged(network, voters(1, 2)))


def test_a_snapshot_that_is_of_no_use_is_discarded() -> None:
    network = Network((1, 2), {1: (1,)})
    write(network, *range(5))
    set_desired_members(network, voters(1, 2))
    network.until(lambda: bool(network[1].snapshots.sent))
    kept = list(network[1].snapshots.sent)
    network.until(lambda: has_converged(network, voters(1, 2)))

    group, _, message, _ = kept[0]
    network[2].turn(
        Work(
            snapshots=[
                ReceivedSnapshot(group, 1, message, FakeStagedContent([])),
                ReceivedSnapshot(77, 1, message, FakeStagedContent([])),
            ]
        )
    )

    assert network[2].snapshots.discarded == 2
    assert held(network[2], *range(5))
