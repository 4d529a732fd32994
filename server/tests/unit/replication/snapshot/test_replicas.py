"""End to end with real drivers: a lagging or new replica installs a snapshot and catches up."""

from __future__ import annotations

import itertools
import random

import pytest

from server.tests.unit.replication import network as networks
from server.tests.unit.replication.harness import succeeded
from server.tests.unit.replication.network import TIMING, Member, put_command
from server.tests.unit.replication.snapshot.harness import CHUNK_BYTES, SnapshotHarness, SnapshotNetwork, snapshots_of
from themis_server.replication.driver import DriverLimits, Work
from themis_server.replication.membership import Members
from themis_server.storage import keys
from themis_server.storage.engine import Overlay
from themis_server.storage.errors import DiskFull

pytestmark = pytest.mark.medium

SMALL = DriverLimits(compact_bytes=64 << 10, retain_bytes=64 << 10)


@pytest.fixture(autouse=True)
def _real_snapshots(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(networks, "FakeSnapshotManager", SnapshotHarness)


def write(network: SnapshotNetwork, *numbers: int) -> None:
    """Write entities through the current leader, retrying until each is acknowledged."""
    for number in numbers:
        for _ in range(100):
            leader = network.leader(1)
            (handle,) = leader.propose(1, put_command(number, b'{"n":%d,"x":"%b"}' % (number, b"x" * 16_000)))
            network.step()
            network.step()
            if succeeded(leader.answers.get(handle)):
                break
        else:
            raise AssertionError("nobody takes it")


def compact(network: SnapshotNetwork) -> None:
    for node_id in sorted(network.alive):
        member = network[node_id]
        due = member.driver.compaction_due(idle=True)
        member.state.sync()
        member.driver.compact(due)


def applied(member: Member) -> int:
    return member.driver.groups[1].machine.state.applied_index


def equal(network: SnapshotNetwork, nodes: tuple[int, ...] = (1, 2, 3)) -> bool:
    contents = [network[node_id].content(1) for node_id in nodes]
    return all(content == contents[0] for content in contents)


def lagging() -> tuple[SnapshotNetwork, int]:
    """Three replicas, one of which was away for longer than the log reaches back."""
    network = SnapshotNetwork((1, 2, 3), {1: (1, 2, 3)}, SMALL)
    write(network, *range(5))
    away = next(node_id for node_id in (1, 2, 3) if network[node_id] is not network.leader(1))
    network.isolate(away)
    network.run(30)
    write(network, *range(5, 50))
    compact(network)
    assert network.leader(1).driver.groups[1].start.index > network[away].driver.groups[1].last_logged
    return network, away


def test_a_replica_that_lags_beyond_the_log_gets_the_state_in_chunks_and_goes_on() -> None:
    network, away = lagging()

    network.heal()
    network.until(lambda: snapshots_of(network[away]).installed == 1)
    write(network, 60, 61)
    network.run(10)

    assert equal(network)
    assert network[away].state.bulk_loads() == {}
    view = network[away].driver.views[1]
    assert view.installs == 2


def test_the_leader_goes_on_writing_while_the_state_is_on_its_way() -> None:
    network, away = lagging()

    network.heal()
    number = 60
    while not snapshots_of(network[away]).installed:
        write(network, number)
        number += 1
    network.run(20)

    assert number > 65
    assert equal(network)


def outgrow_the_log(network: SnapshotNetwork, away: int) -> Member:
    """Write far more than the log retains while a snapshot is on its way; return the leader."""
    network.heal()
    leader = network.leader(1)
    network.until(lambda: bool(snapshots_of(leader).senders))
    network.lose = lambda _sender, to, payload: to == away and len(payload) > CHUNK_BYTES
    for first in range(100, 200, 10):
        write(network, *range(first, first + 10))
        compact(network)
    assert snapshots_of(network[away]).installed == 0
    assert leader.driver.groups[1].size.bytes < 3 * SMALL.retain_bytes
    network.lose = lambda *_: False
    return leader


def logged_bytes(member: Member) -> int:
    return sum([len(entry) for _, entry in member.log.scan(*keys.log_range(1, 0, 1 << 60))])


@pytest.mark.parametrize("losses", [0, 2])
def test_one_snapshot_is_enough_however_much_is_written_meanwhile(losses: int) -> None:
    network, away = lagging()
    leader, from_disk = outgrow_the_log(network, away), itertools.count()

    network.lose = lambda _sender, _to, payload: len(payload) > 1 << 20 and next(from_disk) < losses
    for number in range(200, 300):
        write(network, number)
        compact(network)
    network.until(lambda: applied(network[away]) == applied(leader))
    compact(network)

    assert (snapshots_of(network[away]).installed, equal(network)) == (1, True)
    assert losses < next(from_disk) <= losses + 4
    assert logged_bytes(leader) == 0


@pytest.mark.parametrize("fault", ["short disk", "damaged entry", "missing entry", "restart"])
def test_a_leader_without_its_backlog_sends_another_snapshot_and_frees_the_space(fault: str) -> None:
    network, away = lagging()
    leader = outgrow_the_log(network, away)
    assert logged_bytes(leader) > 1_500_000
    key, change = keys.log_entry(1, leader.driver.groups[1].start.index - 5), Overlay(leader.log)

    if fault == "short disk":
        leader.driver._spare_bytes = lambda: 1_000_000
        write(network, *range(200, 210))
        compact(network)
        assert logged_bytes(leader) < 3 * SMALL.retain_bytes
    elif fault == "restart":
        network.kill(leader.node_id)
        network.restart(leader.node_id)
    else:
        change.pending[key] = b"damaged" if fault == "damaged entry" else None
        leader.log.write(change)
    write(network, 300)
    network.until(lambda: applied(network[away]) == applied(network.leader(1)), 1000)
    for _ in range(2):
        network.run(5)
        compact(network)

    assert equal(network)
    assert logged_bytes(leader) == 0


def test_chunks_that_get_lost_are_sent_again() -> None:
    network, away = lagging()
    chance = random.Random(1)

    network.heal()
    network.lose = lambda *_: chance.random() < 1 / 3
    network.until(lambda: snapshots_of(network[away]).installed == 1, 2000)
    network.lose = lambda *_: False
    network.run(20)

    assert equal(network)


@pytest.mark.parametrize("at", [0, 5, 30, *range(50, 72)])
@pytest.mark.parametrize("keep", [0, 99])
def test_a_replica_that_crashes_at_any_moment_of_it_ends_with_the_state(at: int, keep: int) -> None:
    network, away = lagging()
    network.heal()
    network.run(at)

    network.alive.discard(away)
    network[away].log.crash(keep)
    network[away].state.crash(keep)
    network.run(5)
    network.restart(away)
    network.run(20)
    network.until(lambda: applied(network[away]) == applied(network.leader(1)), 1000)
    write(network, 60)
    network.run(10)

    assert equal(network)
    assert network[away].state.bulk_loads() == {}


@pytest.mark.parametrize("at", [1, 10, 30, 50, 55, 57, 59, 61, 63, 65])
def test_a_leader_that_dies_in_the_middle_is_replaced_by_one_that_sends_its_own(at: int) -> None:
    network, away = lagging()
    network.heal()
    network.run(at)
    gone = network.leader(1).node_id

    network.kill(gone)
    network.run(40)
    write(network, 60)
    network.until(lambda: applied(network[away]) == applied(network.leader(1)), 1000)
    alive = tuple(sorted(network.alive))

    assert gone not in alive
    assert equal(network, (alive[0], alive[1]))


def test_a_new_replica_gets_the_state_and_a_vote() -> None:
    network = SnapshotNetwork((1, 2, 3, 4), {1: (1, 2, 3)}, SMALL)
    write(network, *range(20))
    network[4].driver.add_group(network[4].replica(1))
    wish = Members(frozenset((1, 2, 4)), frozenset())

    for member in network.members.values():
        if 1 in member.driver.groups:
            member.driver.set_members(1, wish, 1)
    network.until(lambda: network[4].driver.views[1].members == wish, 1000)
    network.until(lambda: network[3].driver.views.get(1) is None or network[3].driver.views[1].removed, 1000)

    write(network, 20)
    network.run(20)
    assert equal(network, (1, 2, 4))


def test_a_replica_that_is_removed_leaves_nothing_but_its_vote() -> None:
    network = SnapshotNetwork((1, 2, 3), {1: (1, 2, 3)}, SMALL)
    write(network, *range(20))
    network.run(10)
    member = network[3]
    for node_id in (1, 2, 3):
        network[node_id].driver.set_members(1, Members(frozenset((1, 2)), frozenset()), 1)
    network.until(lambda: member.driver.views[1].removed)

    member.driver.remove_group(1)
    network.until(lambda: member.content(1) == {})
    network.until(lambda: [key for key, _ in member.log.scan(b"", b"\xff")] == [keys.hard_state(1)])

    write(network, 30)
    network.run(10)
    assert equal(network, (1, 2))


def test_a_replica_that_is_removed_while_its_snapshot_finds_no_space_leaves_no_content() -> None:
    network, away = lagging()
    member = network[away]
    network.heal()
    network.until(lambda: member.driver.views[1].installs == 1)
    member.turn(Work(ticks=TIMING.election_ticks))  # no leader relies on it any more
    member.driver.remove_group(1)

    member.log.full = member.state.full = True
    with pytest.raises(DiskFull):
        member.turn(Work())
    member.log.full = member.state.full = False
    while member.driver.is_removing(1):
        member.turn(Work())

    assert member.content(1) == {}
    assert member.state.bulk_loads() == {}
