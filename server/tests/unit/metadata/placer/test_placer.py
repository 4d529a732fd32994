"""The placer on a simulated cluster; `World` checks at every step that no group loses its quorum."""

from __future__ import annotations

import itertools
import random
from collections import Counter
from itertools import permutations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import World, node
from themis_server.metadata.placer import Observations, Settings, plan
from themis_server.metadata.placer.cluster_state import ClusterState
from themis_server.metadata.topology import transitions
from themis_server.metadata.topology.model import NodeKind
from themis_server.statemachine.meta import GROUP

SOON = Settings(replace_after_s=20)


def spread(counted: Counter[str]) -> int:
    """How much the fullest and the emptiest differ."""
    return max(counted.values()) - min(counted.values())


# Growing


def test_a_cluster_of_one_plans_nothing() -> None:
    assert World([node(1)]).planned().topology is None


def test_two_nodes_of_a_cluster_that_wants_three_replicas_stay_as_they_are() -> None:
    world = World([node(1), node(2)])
    world.settle()

    assert all(shard.voters == {"n001"} for shard in world.topology.shards)
    assert world.voters(GROUP) == {"n001"}


def test_two_replicas_are_made_where_two_are_wanted() -> None:
    world = World([node(1), node(2)], replicas=2)
    world.settle()

    assert all(shard.voters == {"n001", "n002"} for shard in world.topology.shards)


def test_with_the_third_node_every_shard_has_three_replicas_and_leaders_spread() -> None:
    world = World([node(1), node(2), node(3)])
    world.settle()

    assert all(shard.voters == {"n001", "n002", "n003"} for shard in world.topology.shards)
    assert spread(world.leaders_by_node()) <= 1
    assert world.voters(GROUP) == {"n001", "n002", "n003"}


def test_a_node_that_has_not_started_yet_is_given_nothing() -> None:
    world = World([node(1), node(2)])
    world.change(transitions.admit(world.topology, node(3)))
    world.alive.add("n003")
    world.settle()

    assert all(len(shard.voters) == 1 for shard in world.topology.shards)


def test_a_node_that_is_degraded_is_given_nothing_new() -> None:
    world = World([node(1), node(2), node(3), node(4)])
    world.unhealthy = {"n002"}
    world.settle()

    assert world.replicas_by_node()["n002"] == 0


# Spreading


def test_replicas_stand_in_racks_of_their_own_where_racks_suffice() -> None:
    world = World([node(n, rack=f"r{n % 3}") for n in range(1, 10)], shards=30)
    world.settle()

    racks = {one.node_id: one.rack for one in world.topology.nodes}
    assert all(len({racks[node_id] for node_id in shard.voters}) == 3 for shard in world.topology.shards)
    assert spread(world.replicas_by_node()) <= 1


def test_where_racks_do_not_suffice_replicas_share_one_but_never_a_node() -> None:
    world = World([node(n, rack=f"r{n % 2}") for n in range(1, 5)], shards=12)
    world.settle()

    assert all(len(shard.voters) == 3 for shard in world.topology.shards)


def test_replicas_are_spread_over_datacenters() -> None:
    world = World([node(n, datacenter=f"dc{n % 3}") for n in range(1, 10)], shards=12)
    world.settle()

    homes = {one.node_id: one.datacenter for one in world.topology.nodes}
    assert all(len({homes[node_id] for node_id in shard.voters}) == 3 for shard in world.topology.shards)


def test_a_rack_that_is_added_later_takes_replicas_out_of_a_shared_one() -> None:
    world = World([node(1, rack="a"), node(2, rack="a"), node(3, rack="b")], shards=6)
    world.settle()
    world.join(node(4, rack="c"))
    world.settle()

    racks = {one.node_id: one.rack for one in world.topology.nodes}
    assert all(len({racks[node_id] for node_id in shard.voters}) == 3 for shard in world.topology.shards)


# A node joins


@pytest.mark.medium
def test_a_new_node_takes_its_share_with_as_few_moves_as_that_needs() -> None:
    world = World([node(n) for n in range(1, 7)], shards=42)
    world.settle()
    world.moves = 0

    world.join(node(7))
    world.settle()

    assert spread(world.replicas_by_node()) <= 1
    assert world.moves == 18 == world.replicas_by_node()["n007"]


@pytest.mark.medium
def test_no_more_shards_move_at_once_than_allowed() -> None:
    world = World([node(n) for n in range(1, 4)], shards=40, settings=Settings(moves_max=2), settle_s=5)
    world.settle()
    world.join(node(4))
    for _ in range(40):
        world.second()
        unsettled = [g for g, (places, _) in world.desired().items() if g and set(places) != set(world.real[g])]
        assert len(unsettled) <= 2


# What is safe


@pytest.mark.parametrize(
    ("away", "then", "safe"),
    [
        ("", "1 2 4", True),  # a live voter is removed, and all are alive
        ("3", "1 2 4", True),  # the down voter is removed
        ("3", "1 4 3", False),  # one of two that are left would go
        ("4", "1 2 4", False),  # its replacement is down
        ("2 3", "1 4 5", False),  # no majority could decide it
        ("", "1 2 3 4 5", True),  # growing
        ("3", "1 2 3 4 5", True),
        ("4 5", "1 2 3 4 5", True),
        ("3 4 5", "1 2 3 4 5", False),  # no majority afterwards
        ("3", "1 2", True),
        ("3", "1", False),
        ("3", "1 3", False),
    ],
)
def test_a_change_needs_a_quorum_before_and_after_and_keeps_live_voters_while_others_are_down(
    away: str, then: str, safe: bool
) -> None:
    world = World([node(n) for n in range(1, 6)], shards=1)
    world.stop(*[f"n00{n}" for n in away.split()])
    survey = ClusterState(world.topology, Observations(world.reports()), 0, Settings())

    assert survey.is_safe_change({"n001", "n002", "n003"}, {f"n00{n}" for n in then.split()}) is safe


def test_a_report_from_an_older_epoch_does_not_settle_a_shard() -> None:
    world = World([node(n) for n in range(1, 4)], shards=40)
    world.settle()
    world.join(node(4))
    before = Observations(world.reports())
    first = plan(world.topology, before, world.now_s, world.settings)
    assert first.topology is not None

    assert plan(first.topology, before, world.now_s, world.settings).topology is None


def test_a_shard_that_two_nodes_claim_to_lead_is_left_alone() -> None:
    world = World([node(n) for n in range(1, 4)], shards=2)
    reports = world.reports()
    reports["n002"] = replace(reports["n002"], led=(1,), epoch=9)

    made = plan(world.topology, Observations(reports), 0, world.settings)

    assert made.topology is not None
    assert [len(shard.voters) for shard in made.topology.shards] == [1, 3]


def test_the_report_of_another_data_directory_under_the_name_of_a_node_counts_for_nothing() -> None:
    world = World([node(n) for n in range(1, 4)])
    reports = world.reports()
    reports["n002"] = replace(reports["n002"], instance="another directory")

    assert plan(world.topology, Observations(reports), 0, world.settings).topology is None


# Another number of replicas


def test_replicas_are_taken_off_a_few_shards_at_a_time() -> None:
    world = World([node(n) for n in range(1, 4)], shards=20, settings=Settings(moves_max=2))
    world.settle()
    world.change(transitions.set_replicas(world.topology, 1))

    made = world.second().topology

    assert made is not None
    assert sum(len(shard.voters) == 1 for shard in made.shards) == 2


@pytest.mark.parametrize("away", [1, 2])
def test_with_nodes_away_replicas_are_taken_off_those_first(away: int) -> None:
    world = World([node(n) for n in range(1, 6)], replicas=5, settings=SOON)
    world.settle()
    gone = {"n005", "n004"} if away == 2 else {"n005"}
    world.stop(*gone)
    world.change(transitions.set_replicas(world.topology, 3))

    world.run(60)

    assert {len(shard.voters) for shard in world.topology.shards} == {3}
    assert not any(shard.voters & gone for shard in world.topology.shards)


@pytest.mark.parametrize("replicas", [1, 2, 3, 5])
def test_shards_get_and_lose_replicas_until_they_have_as_many_as_wanted(replicas: int) -> None:
    world = World([node(n) for n in range(1, 7)])
    world.settle()
    world.change(transitions.set_replicas(world.topology, replicas))
    world.settle()

    assert {len(shard.voters) for shard in world.topology.shards} == {replicas}
    assert spread(world.replicas_by_node()) <= 2


# Nodes that only read


def test_a_read_replica_has_a_learner_of_every_shard_and_never_votes() -> None:
    reader: NodeKind = "read_replica"
    world = World([node(1), node(2), node(3), node(4, kind=reader)])
    world.settle()

    for shard in world.topology.shards:
        assert [place.role for place in shard.replicas if place.node_id == "n004"] == ["learner"]
        assert shard.voters == {"n001", "n002", "n003"}
    assert world.voters(GROUP) == {"n001", "n002", "n003"}
    world.change(transitions.drain(world.topology, "n004"))
    world.settle()
    assert not any("n004" in shard.node_ids for shard in world.topology.shards)
    assert transitions.remove(world.topology, "n004").node("n004") is None


# The metadata


def test_every_node_has_the_metadata_and_an_odd_number_of_them_votes_in_racks_of_their_own() -> None:
    world = World([node(n, rack=f"r{n % 5}") for n in range(1, 11)])
    world.settle()

    assert {place.node_id for place in world.topology.metadata} == {one.node_id for one in world.topology.nodes}
    voters = world.voters(GROUP)
    assert len(voters) == len({one.rack for one in world.topology.nodes if one.node_id in voters}) == 5


def test_a_lost_voter_of_the_metadata_is_succeeded() -> None:
    world = World([node(n) for n in range(1, 8)], settings=SOON)
    world.settle()
    (lost, *_) = world.voters(GROUP)
    world.stop(lost)
    world.run(21)
    world.settle()

    assert len(world.voters(GROUP)) == 5
    assert lost not in world.voters(GROUP)


@pytest.mark.parametrize("nodes", [5, 6, 7])
def test_a_lost_voter_of_the_metadata_is_succeeded_while_another_is_drained(nodes: int) -> None:
    world = World([node(n) for n in range(1, nodes + 1)], settings=SOON)
    world.settle()
    lost, leaving, *_ = sorted(world.voters(GROUP))
    world.stop(lost)
    world.change(transitions.drain(world.topology, leaving))

    world.run(100)

    assert len(world.voters(GROUP)) == (5 if nodes == 7 else 3)
    assert not world.voters(GROUP) & {lost, leaving}


def test_a_new_voter_of_the_metadata_that_is_lost_before_it_votes_is_succeeded() -> None:
    world = World([node(n) for n in range(1, 7)], settings=Settings(replace_after_s=60.0, voters_max=3), settle_s=20)
    world.settle()
    lost, *_ = world.voters(GROUP) - {world.leaders[GROUP]}
    before = world.voters(GROUP)
    world.stop(lost)
    while world.voters(GROUP) == before:
        world.second()
    (chosen,) = world.voters(GROUP) - before

    world.stop(chosen)
    world.run(120)

    assert len(world.voters(GROUP)) == 3
    assert world.voters(GROUP) <= world.alive


def test_a_drained_voter_of_the_metadata_that_is_lost_does_not_keep_its_vote() -> None:
    world = World([node(n) for n in range(1, 6)], settings=SOON)
    world.settle()
    world.change(transitions.drain(world.topology, "n002"))
    world.stop("n002")

    world.run(100)

    assert world.voters(GROUP) < {"n001", "n003", "n004", "n005"}


@pytest.mark.parametrize(("nodes", "left"), [(3, 3), (4, 3), (5, 3), (6, 5), (7, 5)])
def test_a_drained_node_gives_up_its_vote_on_the_metadata_unless_only_two_others_could_have_one(
    nodes: int, left: int
) -> None:
    world = World([node(n) for n in range(1, nodes + 1)])
    world.settle()
    leaving = min(world.voters(GROUP))
    world.change(transitions.drain(world.topology, leaving))
    world.settle()

    assert len(world.voters(GROUP)) == left
    assert (leaving in world.voters(GROUP)) is (nodes == 3)


@pytest.mark.parametrize("order", list(permutations(["n001", "n002", "n003"])))
def test_a_cluster_with_one_replica_shrinks_to_any_of_its_nodes(order: tuple[str, ...]) -> None:
    world = World([node(n) for n in range(1, 4)])
    world.settle()
    world.change(transitions.set_replicas(world.topology, 1))
    world.settle()
    assert len(world.voters(GROUP)) == 3

    for leaving in order[:2]:
        world.change(transitions.drain(world.topology, leaving))
        world.settle()
        world.change(transitions.remove(world.topology, leaving))
        world.settle()

    assert world.voters(GROUP) == {order[2]}
    assert all(shard.voters == {order[2]} for shard in world.topology.shards)


# Leaders


def test_leaders_are_not_moved_to_lagging_voters() -> None:
    world = World([node(1), node(2), node(3)])
    world.lagging = set(range(1, 9))
    world.settle()

    assert world.leaders_by_node()["n001"] == 8


def test_leaders_come_back_to_a_node_that_came_back() -> None:
    world = World([node(1), node(2), node(3)], shards=30)
    world.settle()
    world.stop("n002")
    world.run(3)
    world.start("n002")
    assert world.leaders_by_node()["n002"] == 0

    world.settle()

    assert spread(world.leaders_by_node()) <= 1


@pytest.mark.medium
def test_few_leaders_move_at_once_and_none_twice_in_a_row() -> None:
    settings = Settings(transfers_max=3, transfer_pause_s=10)
    world = World([node(1), node(2), node(3)], shards=40, settings=settings)
    moved: dict[int, list[int]] = {}
    for second in range(200):
        made = world.second()
        assert len(made.transfers) <= 3
        for transfer in made.transfers:
            moved.setdefault(transfer.group, []).append(second)

    gaps = [later - earlier for seconds in moved.values() for earlier, later in itertools.pairwise(seconds)]
    assert min(gaps, default=10) >= 10


# All of it together


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(12))
def test_random_failures_never_cost_a_quorum_and_end_in_balance(seed: int) -> None:
    chance = random.Random(seed)
    nodes = [node(n, rack=f"r{chance.randrange(4)}") for n in range(1, 8)]
    world = World(nodes, shards=20, settings=Settings(replace_after_s=15), settle_s=chance.randrange(6))
    joined = 7
    for _ in range(40):
        everyone = [one.node_id for one in world.topology.nodes]
        match chance.randrange(6):
            case 0 if len(world.alive) > len(everyone) - 2:
                world.stop(chance.choice(sorted(world.alive)))
            case 1:
                world.start(*everyone)
            case 2 if joined < 12:
                joined += 1
                world.join(node(joined, rack=f"r{chance.randrange(4)}"))
            case 3 if sum(one.state == "leaving" for one in world.topology.nodes) < 2:
                world.change(transitions.drain(world.topology, chance.choice(everyone)))
            case 4:
                world.change(transitions.undrain(world.topology, chance.choice(everyone)))
            case 5:
                world.change(transitions.set_replicas(world.topology, chance.choice([3, 3, 3, 5])))
        world.run(chance.randrange(1, 30))
    for one in world.topology.nodes:
        world.change(transitions.undrain(world.topology, one.node_id))
    world.change(transitions.set_replicas(world.topology, 3))
    world.start(*[one.node_id for one in world.topology.nodes])
    world.settle()

    racks = {one.node_id: one.rack for one in world.topology.nodes}
    for shard in world.topology.shards:
        assert len(shard.voters) == 3
        assert len({racks[node_id] for node_id in shard.voters}) == min(3, len(set(racks.values())))
    assert spread(world.leaders_by_node()) <= 2
