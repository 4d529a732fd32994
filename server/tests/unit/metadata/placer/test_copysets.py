"""Shards end up in few copysets, and getting there copies little more than an even load needs anyway.

`pytest -s` prints the figures for a terabyte.
"""

from __future__ import annotations

import random
from itertools import combinations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.growth import Growth
from server.tests.unit.metadata.test_machines import Machines
from server.tests.unit.metadata.world import World, node
from themis_server import __version__
from themis_server.metadata.placer import Settings
from themis_server.metadata.topology import shard_changes, sites, transitions
from themis_server.metadata.topology.model import ReplicaPlacement
from tools.matrices import sample, seeds

pytestmark = pytest.mark.medium

SOON = Settings(replace_after_s=5, transfer_pause_s=2)
TERABYTE = 10**12


def cluster(nodes: int, shards: int, racks: int = 1, **of: int) -> World:
    world = World([node(n, f"r{n % racks}") for n in range(1, nodes + 1)], shards, settings=SOON, **of)
    world.settle()
    world.moves = 0
    return world


def copysets(world: World) -> set[frozenset[str]]:
    return {shard.voters for shard in world.topology.shards}


def fatal_pairs(world: World) -> int:
    """Count the pairs of nodes whose loss stops a shard."""
    return len({pair for voters in copysets(world) for pair in combinations(sorted(voters), 2)})


def unevenness(world: World) -> int:
    held = [count for name, count in world.replicas_by_node().items() if world.topology.node(name).state == "up"]
    return max(held) - min(held)


def scatter(world: World, chance: random.Random) -> None:
    """Place the shards evenly but at random, and forget the copysets."""
    load = dict.fromkeys(sorted(world.alive), 0)
    for shard in world.topology.shards:
        chosen = sorted(load, key=lambda name: (load[name], chance.random()))[:3]
        load |= {name: load[name] + 1 for name in chosen}
        world.real[shard.group] = tuple(ReplicaPlacement(name, "voter") for name in chosen)
    placed = transitions.place(
        world.topology, {shard.group: world.real[shard.group] for shard in world.topology.shards}
    )
    world.change(replace(placed, copysets=()))


@pytest.mark.parametrize(
    ("nodes", "racks", "replicas"), [(6, 1, 3), (12, 1, 3), (12, 2, 3), (12, 3, 3), (12, 4, 3), (10, 5, 5)]
)
@pytest.mark.parametrize("shards", [7, 24])
def test_a_multiple_of_the_replication_factor_forms_disjoint_copysets(nodes, racks, replicas, shards) -> None:
    world = cluster(nodes, shards, racks, replicas=replicas)

    assert len(copysets(world)) == nodes // replicas
    assert unevenness(world) <= 1


def test_the_processes_of_four_machines_form_four_copysets() -> None:
    world = Machines(3, 3, 3, 3)

    world.settle()

    assert len(copysets(world)) == 4


@pytest.mark.parametrize(("shards", "excess_max"), sample([(12, 1.35), (24, 1.25), (35, 1.2), (48, 1.2)]))
def test_growth_node_by_node_copies_little_more_than_the_shares_of_the_new_nodes(
    shards: int, excess_max: float
) -> None:
    world, shares = cluster(3, shards), 0
    for count in range(4, 16):
        world.join(node(count, "r0"))
        world.settle()
        shares += world.replicas_by_node()[f"n{count:03}"]

        assert unevenness(world) <= 1
        assert count % 3 or len(copysets(world)) == count // 3
        assert count < 6 or fatal_pairs(world) <= 3 * (count // 3) + (count % 3) * (count - 1)
    assert world.moves <= excess_max * shares


def test_a_switch_of_sites_promotes_the_copies_in_copysets_and_so_copies_none_again() -> None:
    world = cluster(3, 8)
    world.change(sites.set_primary(world.topology, "dc1"))
    for number in range(4, 10):
        world.join(replace(node(number, "r0", "dc2"), version=__version__))
    world.settle()
    world.moves = 0

    world.change(sites.set_primary(world.topology, "dc2"))
    world.settle()

    assert (world.moves, len(copysets(world)), set(world.replicas_by_node().values())) == (0, 2, {4})


def test_new_shards_are_founded_where_no_move_need_follow() -> None:
    world = cluster(12, 1)

    world.change(shard_changes.add_many(world.topology, 23, world.alive))
    for shard in world.topology.shards[1:]:
        world.real[shard.group], world.leaders[shard.group] = shard.replicas, shard.founder
    world.settle()

    assert (world.moves, len(copysets(world)), unevenness(world)) == (2 * 23, 4, 0)


@pytest.mark.parametrize("seed", seeds(3))
def test_scattered_shards_are_regrouped_slowly_and_only_once_the_upgrade_is_final(seed: int) -> None:
    world = cluster(12, 24)
    scatter(world, random.Random(seed))
    world.change(replace(world.topology, release="0.8"))
    world.settle()
    assert world.moves == 0
    assert fatal_pairs(world) > 36

    world.change(replace(world.topology, release="0.9"))
    for _ in range(200):
        world.second()
        assert sum(set(one.replicas) != set(world.real[one.group]) for one in world.topology.shards) <= 2
        assert {len(shard.voters) for shard in world.topology.shards} == {3}
        assert unevenness(world) <= 2

    assert (len(copysets(world)), fatal_pairs(world)) == (4, 12)
    assert world.moves <= 0.55 * 3 * 24


@pytest.mark.parametrize("nodes", [4, 5, 7])
def test_nodes_that_cannot_all_be_in_complete_copysets_are_not_regrouped(nodes: int) -> None:
    world = cluster(nodes, 20)
    scatter(world, random.Random(nodes))

    world.settle()

    assert world.moves == 0


def test_a_node_whose_health_flaps_causes_no_further_moves() -> None:
    steady, flapping = cluster(9, 18), cluster(9, 18)
    for world in (steady, flapping):
        scatter(world, random.Random(0))

    for second in range(300):
        flapping.unhealthy = {"n002"} if second % 7 < 4 else set()
        flapping.second()
    steady.settle()

    assert (flapping.moves, copysets(flapping)) == (steady.moves, copysets(steady))


def test_many_pins_on_one_node_do_not_burden_its_copyset() -> None:
    world = cluster(6, 12)
    for group in range(1, 11):
        world.change(shard_changes.pin(world.topology, group, "n001"))

    world.settle()

    assert sorted(world.replicas_by_node().values()) == [5, 5, 5, 5, 6, 10]


def test_nothing_is_regrouped_while_a_node_is_down() -> None:
    world = cluster(9, 18)
    scatter(world, random.Random(0))
    world.settings = Settings()
    world.stop("n004")

    world.run(30)

    assert world.moves == 0


@pytest.mark.parametrize("is_removed", [False, True])
@pytest.mark.parametrize("seed", sample(seeds(32)))
def test_a_replacement_copies_only_what_was_lost(seed: int, is_removed: bool) -> None:
    chance = random.Random(seed)
    world = cluster(chance.choice([4, 5, 5, 5, 6, 7, 8, 9]), chance.choice([6, 6, 7, 12, 13, 24]))
    dead = chance.choice(sorted(world.alive))
    lost = world.replicas_by_node()[dead]
    world.stop(dead)
    world.run(2)
    world.join(node(20, "r0"))

    if is_removed:
        world.change(transitions.remove(world.topology, dead, force=True))
        for shard in world.topology.shards:
            if chance.random() < 0.5:  # some groups drop the node sooner than others
                world.real[shard.group] = shard.replicas
    world.settle()

    assert world.moves == lost
    assert max(held := world.replicas_by_node().values()) - min(held) <= 1


@pytest.mark.parametrize("seed", sample(seeds(32)))
def test_any_history_comes_to_rest_in_few_copysets(seed: int) -> None:
    chance = random.Random(seed)
    world = cluster(chance.randint(6, 10), chance.randint(8, 30), settle_s=chance.randrange(4))
    for number in range(11, 19):
        staying = [one.node_id for one in world.topology.nodes if one.state == "up" and one.node_id in world.alive]
        match chance.randrange(3) if len(staying) > 6 else 0:
            case 0:
                world.join(node(number, "r0"))
            case 1:
                world.change(transitions.drain(world.topology, chance.choice(staying)))
            case 2:
                world.settle()
                world.stop(chance.choice(staying))
                world.run(6)
                world.settle()
        world.run(chance.randrange(10))
    while sum(one.state == "up" and one.node_id in world.alive for one in world.topology.nodes) % 3:
        world.join(node(len(world.topology.nodes) + 20, "r0"))

    world.settle(1000)

    assert unevenness(world) <= 1
    assert len(copysets(world)) == len(set().union(*copysets(world))) // 3


def test_a_terabyte_grows_to_twelve_nodes_gains_one_loses_one_and_shrinks() -> None:
    world = Growth([node(n, "r0") for n in (1, 2, 3)])
    world.settle_s, world.free_bytes, world.size_bytes = 0, 10 * TERABYTE, TERABYTE
    world.rest(10_000)

    def check(name: str, excess_max: float, copysets_max: int) -> None:
        """Let the cluster come to rest. The least that any placer copies is what the nodes gain."""
        before, world.moves = world.replicas_by_node(), 0
        world.minutes(11)
        world.rest(10_000)
        least, gigabytes = (world.replicas_by_node() - before).total(), TERABYTE / world.shards / 1e9
        print(
            f"{name}: {world.moves} replicas of {gigabytes:.1f} GB copied for {least}; "
            f"{len(copysets(world))} sets of voters, {fatal_pairs(world)} fatal pairs"
        )
        assert world.shards == 48
        assert world.bytes_by_shard()[-1] <= 1.05
        assert unevenness(world) <= 1
        assert world.moves <= excess_max * least
        assert len(copysets(world)) <= copysets_max

    def drain(*names: str) -> None:
        for name in names:
            world.change(transitions.drain(world.topology, name))

    for number in range(4, 13):
        world.join(node(number, "r0"))
    check("from three nodes to twelve", 1, 4)
    world.stop("n007")
    check("one of twelve is lost", 1.2, 12)
    world.join(node(13, "r0"))
    check("a node takes its place", 1.2, 4)
    world.join(node(14, "r0"))
    check("a thirteenth joins", 1, 16)
    world.stop("n005")
    check("one of thirteen is lost", 2.5, 4)
    drain("n001", "n002", "n003")
    check("a copyset is drained", 1, 3)
    drain("n004", "n008", "n011")
    check("a node of each copyset is drained", 2, 2)
