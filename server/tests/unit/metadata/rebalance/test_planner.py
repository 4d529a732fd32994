"""The planner, against a model that applies its moves to sets of hashes."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from themis_server._generated.placement import HASH_MAX, TokenTable, build_token_table
from themis_server.metadata.rebalance import planner
from themis_server.metadata.rebalance.planner import Usage
from themis_server.metadata.topology.model import shard_id
from themis_server.storage.hash_ranges import HashRanges


def ring(shards, added=0, virtual_nodes=8):
    table = TokenTable(build_token_table([shard_id(group) for group in range(1, shards + 1)], virtual_nodes))
    return {group: HashRanges(table.ranges(shard_id(group))) for group in range(1, shards + added + 1)}


def applied(owned, weights, transfers):
    after, weighing = dict(owned), dict(weights)
    for source, target, ranges in transfers:
        assert ranges
        assert not ranges - after[source]
        after[source] -= ranges
        after[target] |= ranges
        moved = weights[source] * ranges.share / owned[source].share
        weighing[source] -= moved
        weighing[target] += moved
    assert sum(end - start + 1 for ranges in after.values() for start, end in ranges.pairs) == HASH_MAX + 1
    return after, weighing


@st.composite
def clusters(draw):
    owned = ring(draw(st.integers(1, 12)), draw(st.integers(0, 12)), draw(st.sampled_from([1, 8, 40])))
    usage = {group: Usage(*draw(st.tuples(st.integers(0, 10**12), st.integers(0, 10**9)))) for group in owned}
    return owned, planner.weigh(owned, usage)


@pytest.mark.medium
@settings(max_examples=60, deadline=None)
@given(clusters())
def test_a_plan_balances_with_few_moves_and_leaves_nothing_to_plan(cluster):
    owned, weights = cluster
    transfers = planner.balance(owned, weights)
    after, weighing = applied(owned, weights, transfers)
    mean = sum(weights.values()) / len(weights)
    assert all(abs(weight - mean) <= planner.TOLERANCE * mean for weight in weighing.values())
    assert planner.balance(after, weighing) == []
    donors, receivers = {one.source for one in transfers}, {one.target for one in transfers}
    assert not donors & receivers
    assert len(transfers) <= max(len(donors) + len(receivers) - 1, 0)
    arcs = [sum(len(ranges.pairs) for ranges in table.values()) for table in (owned, after)]
    assert arcs[1] <= arcs[0] + len(transfers)


@pytest.mark.medium
@settings(max_examples=40, deadline=None)
@given(clusters().filter(lambda cluster: len(cluster[0]) > 1))
def test_an_evacuated_shard_keeps_nothing_and_overloads_no_other(cluster):
    owned, weights = cluster
    transfers = planner.evacuate(1, owned, weights)
    after, weighing = applied(owned, weights, transfers)
    assert not after[1]
    mean = sum(weights.values()) / (len(weights) - 1)
    assert all(weighing[one.target] <= (1 + planner.TOLERANCE) * mean for one in transfers)


@pytest.mark.parametrize("usage", [{}, {1: Usage(5_000_000, 3)}], ids=["empty", "three documents"])
def test_a_cluster_with_next_to_no_data_balances_by_hash_share(usage):
    owned = ring(8, 8, 150)
    weights = planner.weigh(owned, usage)
    after, _ = applied(owned, weights, planner.balance(owned, weights))
    assert [ranges.share for ranges in after.values()] == pytest.approx([1 / 16] * 16, rel=0.05)


def test_only_the_hot_shard_gives():
    quarter = (HASH_MAX + 1) // 4
    owned = {group: HashRanges([((group - 1) * quarter, group * quarter - 1)]) for group in range(1, 5)}
    load = {group: Usage(*[900_000 if group == 3 else 100_000] * 2) for group in owned}
    assert planner.balance(owned, planner.weigh(owned, {})) == []
    assert [(one.source, one.target) for one in planner.balance(owned, planner.weigh(owned, load))] == [
        (3, 1), (3, 2), (3, 4),
    ]  # fmt: skip


def test_a_split_moves_half_and_a_single_hash_cannot_be_split():
    ranges = ring(3)[2]
    (half,) = planner.divide(2, [4], ranges)
    assert not half.ranges - ranges
    assert half.ranges.share == pytest.approx(ranges.share / 2)
    assert planner.divide(2, [4], HashRanges([(7, 7)])) == []


@pytest.mark.parametrize(("heaviest", "moves"), [(107, 4), (130, 7)])
def test_doubled_shards_are_only_halved_if_that_evens_them_out(heaviest, moves):
    owned, weights = ring(4, 4), {1: heaviest, 2: 104, 3: 95, 4: 94, 5: 0, 6: 0, 7: 0, 8: 0}
    assert len(planner.balance(owned, weights)) == moves
