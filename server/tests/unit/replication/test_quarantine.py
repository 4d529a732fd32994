"""A damaged replica stops alone, and returns with another replica's state and all its Raft promises."""

from __future__ import annotations

import pytest

from server.tests.unit.replication.network import Member, Network, put_command
from themis_server.replication.driver import Work
from themis_server.replication.log import HardState, Log
from themis_server.replication.outcome import DamagedStateError, OutcomeUnknown, Proposal
from themis_server.replication.snapshot import adoption
from themis_server.replication.snapshot.recover import recover
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import CorruptionError


def make_unreadable(member: Member, number: int) -> None:
    get = member.state.get

    def failing_get(key):
        if key == keys.entity_prefix(1, 1) + number.to_bytes(16):
            raise CorruptionError("block checksum mismatch")
        return get(key)

    member.state.get = failing_get


def copy_state(donor: Member, member: Member) -> None:
    """Do what the swap of a repair does, and no more: the log is yet to be fitted."""
    group, write = donor.driver.groups[1], Overlay(member.state)
    adoption.announce(member.log, member.state)
    for bounds in keys.group_ranges(1):
        write.delete_range(*bounds)
        write.pending.update(donor.state.scan(*bounds))
    state = group.machine.state
    position = adoption.StatePosition(state.applied_index, state.applied_term, group.start.membership, group.raft.term)
    write.put(*adoption.record({1: position}))
    member.state.write(write)
    member.state.sync()


def resume(member: Member, *, crashes: bool) -> None:
    if crashes:
        member.network.kill(member.node_id)
        recover(member.log, member.state)
        member.network.restart(member.node_id)
    else:
        adoption.redo(member.log, member.state)
        member.driver.add_group(member.replica(1))


def three() -> tuple[Network, Member, Member, Member]:
    network = Network([1, 2, 3], {1: (1, 2, 3)})
    leader = network.leader(1)
    network.run(5)
    return network, leader, *(member for member in network.members.values() if member is not leader)


def test_an_entry_that_cannot_be_applied_stops_only_its_group_and_leaves_no_part():
    node = Network([1], {1: (1,), 2: (1,)})[1]
    make_unreadable(node, 7)
    before = node.content(1)

    first = [Proposal(put_command(6), "readable"), Proposal(put_command(7), "unreadable")]
    node.turn(Work(proposals={1: first, 2: [Proposal(put_command(7), "other")]}))

    assert (list(node.driver.quarantined), list(node.driver.views)) == ([1], [2])
    assert [type(node.answers[name]) for name in ("readable", "unreadable")] == [OutcomeUnknown] * 2
    assert node.content(1) == before
    assert node.document(2, 7) == b"{}"


def test_the_last_replica_rejects_a_write_that_would_stop_it():
    node = Network([1], {1: (1,)})[1]
    make_unreadable(node, 7)
    node.driver.suspect_groups = frozenset([1])

    _, unreadable = node.propose(1, put_command(6), put_command(7))

    assert isinstance(node.answers[unreadable], DamagedStateError)
    assert node.document(1, 6) == b"{}"
    assert not node.driver.quarantined


def test_an_installation_that_meets_damage_quarantines_its_group():
    network, leader, follower, _ = three()

    def failing_install(*_):
        yield
        raise CorruptionError("block checksum mismatch")

    follower.snapshots.install = failing_install
    network.isolate(follower.node_id)
    leader.propose(1, put_command(1))
    network.run(5)
    leader.driver.compact({1: leader.driver.views[1].applied})
    network.heal()
    network.until(lambda: 1 in follower.driver.quarantined)

    copy_state(leader, follower)
    resume(follower, crashes=False)
    leader.propose(1, put_command(2))
    network.until(lambda: follower.document(1, 1) == follower.document(1, 2) == b"{}")


@pytest.mark.parametrize("crashes", [False, True])
def test_an_acknowledged_entry_and_the_vote_survive_a_repair_from_a_lagging_donor(crashes):
    network, leader, damaged, lagging = three()
    network.isolate(lagging.node_id)
    [write] = leader.propose(1, put_command(1))
    network.until(lambda: write in leader.answers)
    network.kill(leader.node_id)
    promised = Log(damaged.log).hard_state(1)

    damaged.driver.quarantine(1)
    copy_state(lagging, damaged)
    resume(damaged, crashes=crashes)

    kept = Log(damaged.log).hard_state(1)
    assert (kept.term, kept.vote) == (promised.term, leader.node_id)
    network.heal()
    network.until(lambda: lagging.document(1, 1) == damaged.document(1, 1) == b"{}")


@pytest.mark.parametrize("crashes", [False, True])
@pytest.mark.parametrize("uncommitted", [0, 5])
def test_a_log_that_is_short_or_conflicts_restarts_after_the_copied_state(crashes, uncommitted):
    network, damaged, *_ = three()
    network.isolate(damaged.node_id)
    for number in range(uncommitted):
        damaged.propose(1, put_command(100 + number))
    damaged.driver.quarantine(1)
    successor = network.leader(1)
    [write] = successor.propose(1, put_command(1))
    network.until(lambda: write in successor.answers)

    copy_state(successor, damaged)
    resume(damaged, crashes=crashes)

    view, log = successor.driver.views[1], Log(damaged.log).recover(1)
    assert (log.start.index, log.entries, log.hard_state) == (view.applied, [], HardState(view.term, 0, view.applied))
    network.heal()
    successor.propose(1, put_command(2))
    network.until(lambda: damaged.document(1, 2) is not None)
    assert damaged.content(1) == successor.content(1)
