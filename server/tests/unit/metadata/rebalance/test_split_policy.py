"""Automatic splitting in simulated clusters: it follows size and load, comes to rest, and yields to operators."""

from __future__ import annotations

import random
import statistics

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.growth import GIB, SETTINGS, Growth, zipf
from server.tests.unit.metadata.world import node
from themis_server.ids import process_name
from themis_server.metadata.rebalance import dedication, policy
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.rebalance.tenants import Measurement, owned_ranges, plan_job, slot_ranges
from themis_server.metadata.topology import model, shard_changes

pytestmark = pytest.mark.medium

PAUSE_MINUTES = round(policy.PAUSE * SETTINGS.split_after_s / 60)


def is_even(by_node: list[float]) -> bool:
    return by_node[0] >= 0.8 and by_node[-1] <= 1.2


def with_default_ring(nodes: int, shards: int) -> Growth:
    """Return a cluster whose shards differ by about a tenth, as new ones do."""
    cluster = Growth(nodes, shards=shards)
    cluster.topology = replace(cluster.topology, tokens=model.initial(node(1), shards, 150).tokens)
    return cluster


def stays(cluster: Growth, minutes: int) -> bool:
    """Whether no rebalance starts, and no leader or replica moves."""
    before = len(cluster.started), cluster.transferred, cluster.moves
    cluster.minutes(minutes)
    return before == (len(cluster.started), cluster.transferred, cluster.moves)


@pytest.mark.parametrize(("nodes", "shards"), [(1, 1), (2, 1), (3, 1), (4, 1), (12, 1), (12, 2)])
def test_nodes_that_join_a_small_database_split_nothing(nodes: int, shards: int) -> None:
    cluster = Growth(nodes, shards)
    cluster.size_bytes, cluster.keys_per_s = GIB / 4, 1000
    cluster.rest()

    assert cluster.shards == shards


def test_each_process_of_a_machine_gets_a_shard() -> None:
    names = ["n001", *[process_name("n001", number) for number in (2, 3)]]
    cluster = Growth([replace(node(at), node_id=name, instance=name) for at, name in enumerate(names, 1)])
    cluster.consider()
    cluster.now_s += 60
    cluster.consider()

    assert cluster.shards == 3


@pytest.mark.parametrize(
    ("nodes", "expected"), [(1, [1, 1, 1, 2, 4, 4]), (3, [1, 3, 3, 3, 3, 12]), (5, [1, 1, 1, 5, 5, 10])]
)
def test_shards_follow_size_up_to_four_for_each_node(nodes: int, expected: list[int]) -> None:
    cluster, counts = Growth(nodes), []
    for size in (0.4, 0.6, 3, 5, 10, 30):
        cluster.size_bytes = size * GIB
        cluster.rest()
        counts.append(cluster.shards)
        assert is_even(cluster.bytes_by_shard())

    assert counts == expected


@pytest.mark.parametrize(
    ("nodes", "shards", "gibibytes", "expected"),
    [(5, 3, 9, 6), (7, 3, 9, 9), (6, 5, 9, 5), (6, 5, 25, 10), (1, 4, 120, 4), (1, 4, 130, 8), (3, 12, 1000, 48)],
)
def test_rows_move_only_to_new_shards(nodes: int, shards: int, gibibytes: int, expected: int) -> None:
    cluster = with_default_ring(nodes, shards)
    cluster.size_bytes, cluster.free_bytes = gibibytes * GIB, 10_000 * GIB
    cluster.minutes(2)

    steps = [step for job in cluster.started for step in job.steps]
    assert cluster.shards == expected
    assert sorted(step.target for step in steps) == list(range(shards + 1, expected + 1))
    assert [step.size_bytes for step in steps] == pytest.approx([gibibytes * GIB / expected] * len(steps), rel=0.2)


def test_the_copysets_of_twelve_nodes_halve_their_shards_side_by_side() -> None:
    cluster = with_default_ring(12, 24)
    cluster.size_bytes, running = 100 * GIB, [0]
    while cluster.job is None or cluster.job.is_active:
        cluster.minutes(1)
        running += [sum(move.is_active for move in cluster.topology.moves)]

    voters = {shard.group: shard.voters for shard in cluster.topology.shards}
    assert sorted(step.source for step in cluster.job.steps) == list(range(1, 25))
    assert all(voters[step.source] == voters[step.target] for step in cluster.job.steps)
    assert statistics.mode(running) == 4


def test_two_huge_tenants_of_one_shard_are_separated_without_halving_all_shards() -> None:
    cluster = Growth(1, shards=4)
    first = owned_ranges(cluster.topology)[1]
    cluster.tenants = dict.fromkeys([slot for slot in range(50) if slot_ranges([slot]) & first][:2], (40 * GIB, 10))
    cluster.rest()

    assert (cluster.shards, len(cluster.started)) == (4, 1)


def test_a_bulk_load_gets_its_shards_before_there_is_anything_to_move() -> None:
    cluster = Growth(3)
    cluster.consider(incoming_bytes=GIB // 4)
    assert not cluster.started

    cluster.consider(incoming_bytes=20 * GIB)
    cluster.rest()
    cluster.size_bytes = 20 * GIB

    assert stays(cluster, 10)
    assert [job.reason for job in cluster.started] == [
        "a bulk load would bring shard_001 to 20.0 GiB, above the limit of 512.0 MiB"
    ]
    assert cluster.shards == 6


@pytest.mark.slow
@pytest.mark.parametrize(
    ("skew", "seed"),
    [
        pytest.param("none", 0),
        pytest.param("keys", 2),  # outdated weights hid an overloaded node
        pytest.param("tenants", 11),  # leaders went back and forth
    ],
)
def test_twelve_nodes_end_within_a_fifth_of_even_and_stay_so(skew: str, seed: int) -> None:
    cluster, chance = Growth(12, seed=seed), random.Random(seed)
    cluster.hot_shares = zipf(1_000_000, 0.9) if skew == "keys" else []
    shares = {slot: 1 / (at + 5) / 4 for at, slot in enumerate(chance.sample(range(1 << 14), 40))}
    for step in range(1, 6):
        cluster.size_bytes, cluster.keys_per_s = step * 2 * GIB, step * 10_000
        if skew == "tenants":
            cluster.tenants = {slot: (share * step * GIB, share * step * 10_000) for slot, share in shares.items()}
        cluster.minutes(10)
    cluster.rest()

    assert is_even(cluster.load_by_node())
    assert is_even(cluster.bytes_by_node())
    cluster.minutes(PAUSE_MINUTES)  # close to the tolerance, noise may call for the last doubling
    cluster.rest()
    assert stays(cluster, PAUSE_MINUTES + 5)
    assert len(cluster.started) <= 5


@pytest.mark.parametrize("nodes", [1, 3, 12])
@pytest.mark.parametrize("hot", ["key", "tenant"])
def test_one_hot_key_or_tenant_splits_nothing(hot: str, nodes: int) -> None:
    cluster = Growth(nodes)
    cluster.rest()
    shards = cluster.shards
    if hot == "key":
        cluster.keys_per_s, cluster.hot_shares = 50_000, [0.9]
    else:
        cluster.keys_per_s, cluster.tenants = 2000, {7: (100 * GIB, 50_000), 8: (1000, 10)}
    cluster.minutes(30)

    assert cluster.shards == shards


def test_one_node_gains_nothing_from_a_split_by_load() -> None:
    cluster = Growth(1)
    cluster.keys_per_s = 50_000

    assert stays(cluster, 20)


def test_a_burst_splits_nothing_and_sustained_load_does() -> None:
    cluster = Growth(3)
    for load in (50_000, 100) * 5:
        cluster.keys_per_s = load
        assert stays(cluster, 1)
    cluster.keys_per_s = 6000
    cluster.rest()

    assert cluster.shards == 3
    assert is_even(cluster.load_by_node())


def test_two_hot_tenants_of_one_shard_are_separated_without_new_shards() -> None:
    cluster = Growth(3, shards=3)
    first = owned_ranges(cluster.topology)[1]
    cluster.tenants = dict.fromkeys([slot for slot in range(50) if slot_ranges([slot]) & first][:2], (1000, 4000))
    cluster.rest()

    assert (cluster.shards, len(cluster.started)) == (3, 1)
    assert cluster.load_by_node()[-1] < 1.6


def test_a_large_key_is_not_passed_from_shard_to_shard() -> None:
    cluster = Growth(3)
    cluster.size_bytes, cluster.large_key_bytes = GIB, 5 * GIB
    cluster.rest()

    assert len(cluster.started) == 1
    assert stays(cluster, PAUSE_MINUTES * 2)


@pytest.mark.slow
def test_days_and_nights_with_other_hot_tenants_come_to_rest() -> None:
    """The large tenants are the cold ones, so that size and load call for different placements."""
    cluster = Growth(3)
    cluster.size_bytes = GIB
    for _ in range(4):
        known = len(cluster.started)
        for load in (1500, 0):
            cluster.tenants = {slot: (GIB / 2, 10) if slot % 2 else (1000, load) for slot in range(14)}
            cluster.minutes(PAUSE_MINUTES + 5)

    assert 0 < len(cluster.started) == known


def test_uneven_shards_are_evened_out_once_the_operator_has_had_time() -> None:
    cluster = Growth(3, shards=1)
    cluster.size_bytes = 3 * GIB
    cluster.rest()
    cluster.add_shards(1)

    cluster.minutes(PAUSE_MINUTES - 1)
    assert len(cluster.started) == 1
    cluster.minutes(3)
    cluster.rest()
    assert cluster.started[-1].reason == "shard_004 has 0 KiB, and the mean is 768.0 MiB"
    assert is_even(cluster.bytes_by_shard())


@pytest.mark.parametrize("end", ["cancel", "rollback", "merge", "split"])
def test_it_pauses_after_what_an_operator_did(end: str) -> None:
    cluster = Growth(3)
    cluster.size_bytes = 3 * GIB
    if end == "cancel":
        cluster.minutes(6)
        cluster.cancel()
        assert cluster.job.state == "canceled"
    else:
        cluster.end_as(end)
    known = len(cluster.started)

    cluster.now_s += (policy.PAUSE if end == "split" else policy.LONG_PAUSE) * SETTINGS.split_after_s - 300
    cluster.minutes(4)
    assert len(cluster.started) == known
    cluster.minutes(3)
    cluster.rest()
    assert cluster.shards == 3
    assert is_even(cluster.bytes_by_shard())


def test_nothing_moves_until_the_disks_have_room() -> None:
    cluster = Growth(3)
    cluster.size_bytes, cluster.free_bytes = 3 * GIB, 3 * GIB

    assert stays(cluster, 5)
    assert cluster.obstacle == "n001 has 3.0 GiB free, and the moves need 4.0 GiB"
    cluster.free_bytes = 5 * GIB
    cluster.rest()
    assert cluster.shards == 3


def test_a_dedicated_shard_keeps_its_tenant_alone_and_a_pinned_one_its_leader() -> None:
    cluster = Growth(3)
    owned = owned_ranges(cluster.topology)
    cluster.topology, transfers = dedication.move_tenant(
        cluster.topology, owned, 7, None, cluster.alive, dedicated=True
    )
    cluster.topology = shard_changes.pin(cluster.topology, 1, "n002")
    cluster.begin(plan_job("move", transfers, owned, Measurement({}, {7: Usage()})))
    cluster.size_bytes, cluster.keys_per_s, cluster.tenants = 2 * GIB, 12_000, {7: (50 * GIB, 3000), 8: (GIB, 100)}
    cluster.minutes(PAUSE_MINUTES + 10)
    cluster.rest()

    assert cluster.shards > 3
    assert owned_ranges(cluster.topology)[2].pairs == slot_ranges([7]).pairs
    assert cluster.leaders[1] == "n002"
