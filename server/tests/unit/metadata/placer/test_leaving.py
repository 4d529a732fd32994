"""The placer when nodes go away for a while, for good, or because they are drained."""

from __future__ import annotations

from collections import Counter

import pytest

from server.tests.unit.metadata.world import World, node
from themis_server.metadata.placer import Settings
from themis_server.metadata.topology import transitions
from themis_server.statemachine.meta import GROUP

SOON = Settings(replace_after_s=20)


def spread(counted: Counter[str]) -> int:
    """How much the fullest and the emptiest differ."""
    return max(counted.values()) - min(counted.values())


def test_a_node_that_is_away_for_a_while_keeps_its_replicas() -> None:
    world = World([node(n) for n in range(1, 5)], settings=SOON)
    world.settle()
    before = world.topology.shards

    world.stop("n002")
    world.run(15)
    world.start("n002")
    world.run(30)

    assert world.topology.shards == before


def test_a_new_leader_does_not_roll_back_a_completed_change() -> None:
    world = World([node(n) for n in range(1, 4)])
    world.settle()
    before = world.topology.shards
    world.stop("n003")
    world.run(40)  # longer than a restart takes, not long enough to be replaced

    world.stop("n002")
    world.start("n003")
    world.run(2)
    world.start("n002")
    world.full = {"n003"}
    world.settle()

    assert world.topology.shards == before


def test_replicas_of_a_node_that_stays_away_are_replaced_by_a_spare() -> None:
    world = World([node(n) for n in range(1, 5)], settings=SOON)
    world.settle()

    world.stop("n002")
    world.run(21)
    world.settle()

    assert world.replicas_by_node()["n002"] == 0
    assert all(len(shard.voters) == 3 for shard in world.topology.shards)
    assert "n002" not in world.voters(GROUP)


def test_without_a_spare_replicas_stay_where_they_are() -> None:
    world = World([node(n) for n in range(1, 4)], settings=SOON)
    world.settle()
    before = world.topology

    world.stop("n002")
    world.run(100)

    assert world.topology.shards == before.shards
    assert world.voters(GROUP) >= {"n001", "n003"}


def test_a_change_that_is_under_way_is_taken_back_when_the_node_comes_back() -> None:
    world = World([node(n) for n in range(1, 5)], settings=SOON, settle_s=50)
    world.settle()
    before = {shard.group: shard.node_ids for shard in world.topology.shards}
    world.stop("n002")
    world.run(25)
    assert any(shard.replacing == "n002" for shard in world.topology.shards)

    world.start("n002")
    world.second()

    assert {shard.group: shard.node_ids for shard in world.topology.shards} == before


def test_a_change_that_was_made_is_not_taken_back() -> None:
    world = World([node(n) for n in range(1, 5)], settings=SOON, settle_s=0)
    world.settle()
    world.stop("n002")
    world.settle()
    made = {shard.group: shard.node_ids for shard in world.topology.shards}

    world.start("n002")
    world.second()

    assert sum(made[shard.group] != shard.node_ids for shard in world.topology.shards) <= SOON.moves_max  # balance
    assert not any(shard.replacing and shard.before for shard in world.topology.shards if "n002" in shard.node_ids)


def test_if_the_replacement_goes_away_too_another_is_chosen() -> None:
    world = World([node(n) for n in range(1, 7)], settings=SOON, shards=4, settle_s=100)
    world.settle()
    (held,) = [next(s for s in world.topology.shards if "n002" in s.node_ids)]
    world.stop("n002")
    world.run(25)
    moved = next(s for s in world.topology.shards if s.group == held.group)
    (target,) = moved.node_ids - held.node_ids

    world.stop(target)
    world.settle_s = 2
    world.settle()

    shard = next(s for s in world.topology.shards if s.group == held.group)
    assert not shard.node_ids & {"n002", target}


@pytest.mark.medium
def test_a_node_that_runs_full_keeps_no_replica_waiting() -> None:
    world = World([node(n) for n in range(1, 6)], settings=SOON, shards=30)
    world.settle()
    world.join(node(6))
    world.second()
    assert world.replicas_by_node()["n006"] == SOON.moves_max
    world.full = {"n006"}
    world.stop("n002")

    world.run(100)

    assert world.replicas_by_node()["n006"] == 0
    assert not any("n002" in shard.voters for shard in world.topology.shards)


def test_nodes_that_fill_up_in_turn_do_not_make_replicas_oscillate() -> None:
    world = World([node(n) for n in range(1, 4)], settings=SOON)
    world.settle()
    world.join(node(4))
    world.join(node(5))
    world.full = {"n005"}
    world.change(transitions.drain(world.topology, "n003"))
    world.second()
    assert world.replicas_by_node()["n004"] > 0
    world.full = {"n004"}  # before any replica has arrived
    world.second()
    assert world.replicas_by_node()["n005"] > 0
    world.full = {"n004", "n005"}
    world.run(10)
    rests = world.topology

    world.run(30)

    assert world.topology is rests
    assert all(shard.voters == {"n001", "n002", "n003"} for shard in world.topology.shards)


@pytest.mark.medium
def test_a_slow_node_keeps_its_pending_replicas() -> None:
    world = World([node(n) for n in range(1, 6)], settings=SOON, shards=30, settle_s=50)
    world.settle()
    world.join(node(6))
    world.second()
    moving = world.topology.shards
    world.unhealthy = {"n006"}

    world.run(40)

    assert world.topology.shards == moving


def test_a_full_read_replica_node_gets_no_replicas_until_it_has_space() -> None:
    world = World([node(1), node(2), node(3)])
    world.settle()
    world.join(node(4, kind="read_replica"))
    world.second()
    world.full = {"n004"}
    world.run(10)
    left = world.topology
    assert not any("n004" in shard.node_ids for shard in left.shards)
    world.run(30)
    assert world.topology == left

    world.full = set()
    world.settle()

    assert all("n004" in shard.node_ids for shard in world.topology.shards)


def test_a_shard_without_a_majority_is_left_alone_and_does_not_hold_up_the_others() -> None:
    world = World([node(n) for n in range(1, 8)], shards=35, settings=SOON)
    world.settle()
    lost = ("n001", "n002")

    world.stop(*lost)
    world.run(21)
    world.settle()

    for shard in world.topology.shards:
        assert shard.voters & set(lost) == set() or len(shard.voters & set(lost)) == 2


def test_nothing_is_balanced_while_voters_are_away() -> None:
    world = World([node(n) for n in range(1, 4)], shards=30, settings=Settings(replace_after_s=1000))
    world.settle()
    world.stop("n002")
    world.join(node(4))
    world.moves = 0

    world.run(50)

    assert world.moves == 0


# Draining


def test_a_drained_node_leads_nothing_then_holds_nothing() -> None:
    world = World([node(n) for n in range(1, 5)])
    world.settle()
    world.change(transitions.drain(world.topology, "n002"))

    world.run(2)
    assert world.leaders_by_node()["n002"] <= 2
    world.settle()

    assert world.replicas_by_node()["n002"] == world.leaders_by_node()["n002"] == 0
    assert "n002" not in world.voters(GROUP)
    assert transitions.remove(world.topology, "n002").node("n002") is None


def test_without_a_spare_a_drained_node_gives_up_its_leaders_only() -> None:
    world = World([node(n) for n in range(1, 4)])
    world.settle()
    world.change(transitions.drain(world.topology, "n002"))
    world.settle()

    assert world.leaders_by_node()["n002"] == 0
    assert all(len(shard.voters) == 3 for shard in world.topology.shards)
    assert world.voters(GROUP) == {"n001", "n002", "n003"}


@pytest.mark.medium
def test_a_drain_waits_while_another_voter_is_away() -> None:
    world = World([node(n) for n in range(1, 6)], shards=20, settings=Settings(replace_after_s=1000))
    world.settle()
    both = {shard.group for shard in world.topology.shards if {"n002", "n004"} <= shard.voters}
    alone = {shard.group for shard in world.topology.shards if "n002" in shard.voters} - both
    assert both
    assert alone
    world.stop("n004")
    world.change(transitions.drain(world.topology, "n002"))
    world.run(60)

    assert {shard.group for shard in world.topology.shards if "n002" in shard.voters} == both


def test_a_node_that_is_drained_and_gone_is_replaced_soon() -> None:
    world = World([node(n) for n in range(1, 5)])
    world.settle()
    world.change(transitions.drain(world.topology, "n002"))
    world.stop("n002")
    world.run(31)
    world.settle()

    assert world.replicas_by_node()["n002"] == 0


def test_the_only_replica_of_a_shard_moves_with_its_leader() -> None:
    world = World([node(1), node(2)], replicas=1)
    world.settle()
    world.change(transitions.drain(world.topology, "n001"))
    world.settle()

    assert all(shard.voters == {"n002"} for shard in world.topology.shards)
