"""Simulated clusters keep small data on every node, spread it for size or writes, and do not go back and forth."""

from __future__ import annotations

import random

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.growth import GIB, KEYS_PER_CORE, Growth
from server.tests.unit.metadata.rebalance.test_split_policy import PAUSE_MINUTES, is_even, stays
from server.tests.unit.metadata.world import node
from themis_server.ids import process_name
from themis_server.metadata.topology import shard_changes, sites, transitions
from tools.matrices import seeds

pytestmark = pytest.mark.medium


def replicated(nodes: int) -> Growth:
    cluster = Growth(nodes)
    cluster.size_bytes = GIB / 4
    cluster.rest()
    assert cluster.holders() == cluster.alive
    return cluster


def grow(cluster: Growth, nodes: int) -> None:
    for number in range(len(cluster.topology.nodes) + 1, nodes + 1):
        cluster.join(node(number))
    cluster.rest()


def test_each_new_node_gets_one_copy_and_no_vote() -> None:
    cluster = replicated(3)
    voters, moves = cluster.voters(1), cluster.moves
    for nodes in (4, 6, 12):
        grow(cluster, nodes)
        assert cluster.holders() == cluster.alive

    assert (cluster.shards, cluster.voters(1), cluster.moves - moves) == (1, voters, 9)


def test_shards_that_were_split_on_three_nodes_are_copied_too() -> None:
    cluster = Growth(3)
    cluster.size_bytes = GIB
    cluster.rest()
    grow(cluster, 12)

    assert (cluster.shards, cluster.holders()) == (3, cluster.alive)


@pytest.mark.parametrize("why", ["size", "shard count", "processes", "disk"])
def test_what_rules_copies_out(why: str) -> None:
    cluster = Growth(3, shards=2 if why == "shard count" else 1)
    cluster.size_bytes = 3 * GIB if why == "size" else GIB / 4
    cluster.free_bytes = GIB // 4 if why == "disk" else cluster.free_bytes
    cluster.rest()
    if why == "processes":
        cluster.join(replace(node(9), node_id=(name := process_name("n001", 2)), instance=name))
    else:
        grow(cluster, 6)
    cluster.rest()

    assert cluster.layouts == [False]
    assert {len(shard.replicas) for shard in cluster.topology.shards} == {3}


@pytest.mark.parametrize("nodes", [4, 12])
def test_data_that_outgrows_a_node_is_spread_for_good(nodes: int) -> None:
    cluster = replicated(nodes)
    for size in (3.9, 4.1, 3.9, 4.1, 0.1):
        cluster.size_bytes = size * GIB
        cluster.rest()

    assert (cluster.layouts, cluster.shards, len(cluster.started)) == ([False, True, False], nodes, 1)
    assert {len(shard.replicas) for shard in cluster.topology.shards} == {3}
    assert is_even(cluster.bytes_by_node())


def test_a_bulk_load_is_spread_only_if_it_is_too_large() -> None:
    cluster = replicated(6)
    cluster.consider(incoming_bytes=GIB)
    assert not cluster.started

    cluster.consider(incoming_bytes=5 * GIB)
    cluster.rest()
    assert (cluster.shards, cluster.holders()) == (6, set())


@pytest.mark.parametrize(("write_share", "shards"), [(0.0, 1), (0.1, 1), (0.9, 12)])
def test_saturation_by_writes_splits_and_by_reads_does_not(write_share: float, shards: int) -> None:
    cluster = replicated(12)
    cluster.keys_per_s, cluster.write_share = 8 * KEYS_PER_CORE, write_share
    cluster.rest()
    assert cluster.shards == shards

    cluster.keys_per_s = 0
    assert stays(cluster, PAUSE_MINUTES + 5)
    assert cluster.topology.fully_replicated == (shards == 1)


def test_nodes_that_relieve_three_busy_readers_get_copies() -> None:
    cluster = Growth(3)
    cluster.keys_per_s, cluster.write_share = 2.5 * KEYS_PER_CORE, 0.02
    cluster.rest()
    grow(cluster, 12)

    assert (cluster.shards, cluster.holders()) == (3, cluster.alive)


def test_an_operator_who_adds_shards_gets_spread_data() -> None:
    cluster = replicated(6)
    cluster.add_shards(1)
    cluster.minutes(PAUSE_MINUTES + 5)
    assert {len(shard.replicas) for shard in cluster.topology.shards} == {3}

    cluster.topology = shard_changes.retire(cluster.topology, 2)
    cluster.rest()
    assert cluster.holders() == cluster.alive


@pytest.mark.parametrize("role", ["voter", "learner"])
@pytest.mark.parametrize("how", ["drained", "lost"])
@pytest.mark.parametrize("nodes", [4, 6])
def test_a_node_leaves_without_any_copying(nodes: int, how: str, role: str) -> None:
    cluster = replicated(nodes)
    moves, name = cluster.moves, next(one.node_id for one in cluster.real[1] if one.role == role)
    if how == "drained":
        cluster.topology = transitions.drain(cluster.topology, name)
    else:
        cluster.stop(name)
        cluster.minutes(12)
    cluster.rest()

    assert cluster.holders() == cluster.alive - {name}
    assert (len(cluster.voters(1)), cluster.moves) == (3, moves)


def test_a_restart_changes_nothing_and_a_long_absence_ends_with_a_new_copy() -> None:
    cluster = replicated(6)
    cluster.stop("n006")
    assert stays(cluster, 5)
    assert "n006" in cluster.holders()

    cluster.minutes(10)
    cluster.start("n006")
    cluster.rest()
    assert cluster.holders() == cluster.alive


def test_votes_move_to_new_zones_and_to_a_pinned_node_without_more_copying() -> None:
    cluster = Growth([node(number, "a") for number in (1, 2, 3, 4)])
    cluster.rest()
    moves = cluster.moves
    for number, zone in enumerate("bcbc", 5):
        cluster.join(node(number, zone))
    cluster.rest()
    assert {cluster.topology.node(name).rack for name in cluster.voters(1)} == {"a", "b", "c"}

    name = min(cluster.alive - cluster.voters(1))
    cluster.topology = shard_changes.pin(cluster.topology, 1, name)
    cluster.rest()
    assert (cluster.leaders[1], cluster.holders(), cluster.moves - moves) == (name, cluster.alive, 4)


def test_the_replication_factor_and_the_primary_site_change_only_roles() -> None:
    cluster = Growth([node(number, datacenter="east" if number < 6 else "west") for number in range(1, 11)])
    cluster.rest()
    moves = cluster.moves
    for factor, primary in [(5, ""), (3, "east"), (3, "west")]:
        cluster.topology = sites.set_primary(transitions.set_replicas(cluster.topology, factor), primary)
        cluster.rest()
        assert len(cluster.voters(1)) == factor
        assert not primary or {cluster.topology.node(name).datacenter for name in cluster.voters(1)} == {primary}

    assert (cluster.holders(), cluster.moves) == (cluster.alive, moves)


def test_an_operator_moves_a_vote_to_a_node_with_a_copy() -> None:
    cluster = replicated(4)
    (target,), source = cluster.alive - cluster.voters(1), max(cluster.voters(1))
    cluster.topology = transitions.replace_replica(cluster.topology, "shard_001", source, target)
    cluster.rest()

    assert (cluster.voters(1), cluster.holders()) == (cluster.alive - {source}, cluster.alive)


@pytest.mark.parametrize("seed", seeds(3))
def test_it_comes_to_rest_whatever_nodes_size_and_load_do(seed: int) -> None:
    cluster, chance = replicated(5), random.Random(seed)
    for _ in range(8):
        name = chance.choice(sorted(cluster.alive))
        cluster.size_bytes = chance.choice([0.1, 1, 3.9, 3.9, 4.1]) * GIB
        cluster.keys_per_s, cluster.write_share = chance.choice([0, 2 * KEYS_PER_CORE]), chance.choice([0, 0.1, 0.1, 1])
        cluster.join(node(len(cluster.topology.nodes) + 1))
        cluster.stop(name)
        cluster.minutes(chance.choice([1, 15]))
        cluster.start(name)
        cluster.minutes(3)
    cluster.rest()

    assert cluster.layouts in ([False, True], [False, True, False])
    assert cluster.holders() == (cluster.alive if cluster.layouts[-1] else set())
