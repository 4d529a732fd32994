"""Topology transitions of moves, and the set arithmetic under them, against plain sets of sample hashes."""

import random

import pytest

from themis_server._generated.placement import HASH_MAX, TokenTable
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.topology import assignments, moves, transitions
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import CurrentTopology, Node, Pace, ReplicaPlacement
from themis_server.storage.hash_ranges import HashRanges

NODE = Node("a", 1, "http://a", "dc1", "r1", "up", "0.4.0")


def random_ranges(rng, edges):
    return HashRanges([tuple(sorted(rng.choices(edges, k=2))) for _ in range(rng.randrange(4))])


def members(ranges, probes):
    return {probe for probe in probes if any(start <= probe <= end for start, end in ranges.pairs)}


@pytest.mark.medium
def test_set_operations_agree_with_sets():
    rng, edges = random.Random(1), [0, 1, 2, 3, 7, 8, 9, HASH_MAX - 1, HASH_MAX]
    probes = {*edges, 5, 1 << 63}
    for _ in range(500):
        left, right = random_ranges(rng, edges), random_ranges(rng, edges)
        assert members(left | right, probes) == members(left, probes) | members(right, probes)
        assert members(left & right, probes) == members(left, probes) & members(right, probes)
        assert members(left - right, probes) == members(left, probes) - members(right, probes)
        assert members(~left, probes) == probes - members(left, probes)


def started(ranges=None):
    topology = moves.add_shard(topologies.initial(NODE, 2, 4), 3, "a")
    ranges = ranges or CurrentTopology(topology).shard_map.ranges("shard_001")
    return moves.begin(topology, 1, 3, ranges, Pace())


def test_a_commit_changes_the_owner_of_exactly_the_moved_hashes():
    rng, topology = random.Random(2), moves.add_shard(topologies.initial(NODE, 2, 4), 3, "a")
    for _ in range(200):
        before = CurrentTopology(topology).shard_map
        source = rng.choice(list(before.groups))
        target = rng.choice([shard.group for shard in topology.shards if shard.shard_id != source])
        edges = [0, HASH_MAX, rng.getrandbits(64), *[token for token, _ in before.table.items()]]
        if not (ranges := before.ranges(source) & random_ranges(rng, edges)):
            continue
        topology = moves.begin(topology, before.groups[source], target, ranges, Pace())
        move_id = topology.epoch
        topology = moves.forget(moves.end(moves.commit(topology, move_id, 1), move_id), {move_id})
        table = TokenTable.from_wire(topologies.decode(topologies.encode(topology)).tokens)
        for probe in {min(max(edge + step, 0), HASH_MAX) for edge in edges for step in (-1, 0, 1)}:
            expected = topologies.shard_id(target) if members(ranges, {probe}) else before.table.shard_for_hash(probe)
            assert table.shard_for_hash(probe) == expected
        assert not topology.moves


def test_a_commit_excludes_a_cancel_and_an_abandoned_attempt():
    topology = started()
    move_id = topology.epoch
    for stopped in (moves.cancel(topology, move_id), moves.abandon_cutover(topology, move_id, 1)):
        assert moves.commit(stopped, move_id, 1) is stopped
    committed = moves.commit(topology, move_id, 1)
    assert moves.cancel(committed, move_id) is moves.abandon_cutover(committed, move_id, 1) is committed
    assert CurrentTopology(committed).shard_map.ranges_since == {2: 1, 3: committed.epoch}


@pytest.mark.parametrize(
    "change",
    [
        lambda: moves.add_shard(started(), 2, "a"),
        lambda: moves.begin(started(), 2, 3, CurrentTopology(started()).shard_map.ranges("shard_002"), Pace()),
        lambda: started(HashRanges([(0, HASH_MAX)])),
    ],
    ids=["taken number", "busy shard", "foreign range"],
)
def test_invalid_changes_are_refused(change):
    with pytest.raises(ThemisServerError) as raised:
        change()
    assert raised.value.code == ErrorCode.PLACEMENT_REFUSED


def test_a_group_is_founded_only_while_it_has_had_no_other_member():
    topology = started()
    assert assignments.founded_by(topology, "a") == {3}
    grown = transitions.place(topology, {3: (ReplicaPlacement("a", "voter"), ReplicaPlacement("b", "voter"))})
    assert not assignments.founded_by(grown, "a")
