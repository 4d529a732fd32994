"""Rebalances from start to end, with the test in the role of the movers."""

from __future__ import annotations

from functools import partial

import pytest
from msgspec.structs import replace

from themis_server import __version__
from themis_server._generated.placement import TokenTable
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata import placer
from themis_server.metadata.rebalance import job as jobs
from themis_server.metadata.rebalance import scheduler
from themis_server.metadata.rebalance.job import Job, Step
from themis_server.metadata.topology import assignments, moves, shard_changes, transitions
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Node, NodeReport, Pace, ReplicaPlacement, shard_id


def cluster(*holders, replicas=1):
    """Return a topology of four nodes, a to d, with a shard for each string of voters."""
    nodes = tuple(Node(name, ord(name), "", "dc", name, "up", __version__, peer="h:1") for name in "abcd")
    topology = replace(topologies.initial(nodes[0], len(holders), 4, replicas=replicas, embedded=False), nodes=nodes)
    placed = {group: [ReplicaPlacement(name, "voter") for name in names] for group, names in enumerate(holders, 1)}
    return transitions.place(topology, placed)


def ranges(topology, group):
    return tuple(TokenTable.from_wire(topology.tokens).ranges(shard_id(group)))


class World:
    def __init__(self, topology, *pairs, **options):
        self.topology, self.unready = topology, set()
        steps = tuple(Step(source, target, ranges(topology, source)) for source, target in pairs)
        self.job = jobs.start(None, Job("rebalance", steps, **options), 1, 4)
        self.settle()

    def settle(self, change=lambda job: job):
        self.job = change(self.job)
        for _ in range(20):
            stored = jobs.decode(jobs.encode(self.job))  # each step could be that of a new controller
            topology, job = scheduler.advance(self.topology, stored, lambda shard: shard.group not in self.unready, 2)
            assert topology is self.topology or topology.epoch == self.topology.epoch + 1
            if (topology, job) == (self.topology, self.job):
                return
            self.topology, self.job = topology, job
        pytest.fail("the scheduler does not come to rest")

    def end_move(self, error=""):
        move = self.topology.moves[0]
        decided = moves.cancel(self.topology, move.id, error) if error else moves.commit(self.topology, move.id, 1)
        self.topology = moves.end(decided, move.id)
        self.settle()

    @property
    def states(self):
        return self.job.state, [step.state for step in self.job.steps]


def test_gradual_moves_share_no_node_and_fast_ones_no_shard():
    topology = cluster("a", "b", "a", "c", "d", "d")
    pairs = (1, 2), (3, 4), (5, 6)
    assert World(topology, *pairs).states == ("running", ["running", "pending", "running"])
    assert World(topology, *pairs, gradual=False).states == ("running", ["running"] * 3)
    assert World(topology, (1, 2), (3, 2), gradual=False).states == ("running", ["running", "pending"])


def test_running_moves_share_the_rate_and_follow_its_changes():
    world = World(cluster("a", "b", "c", "d"), (1, 2), (3, 4), bytes_per_s=100)
    assert [move.pace for move in world.topology.moves] == [Pace(True, 50)] * 2
    world.end_move()
    assert [move.pace for move in world.topology.moves] == [Pace(True, 100)]
    world.settle(partial(jobs.set_pace, gradual=False, bytes_per_s=None))
    assert [move.pace for move in world.topology.moves] == [Pace(False, 100)]
    world.end_move()
    assert world.states == ("done", ["done", "done"])
    assert world.topology.moves == ()


def test_a_move_waits_until_its_target_has_all_voters_in_place():
    world = World(cluster("abc", "d", replicas=3), (1, 2))
    assert world.states == ("running", ["pending"])
    world.topology = transitions.place(world.topology, {2: [ReplicaPlacement(name, "voter") for name in "bcd"]})
    world.unready = {2}
    world.settle()
    assert world.states == ("running", ["pending"])
    world.unready = set()
    world.settle()
    assert world.states == ("running", ["running"])


def test_a_paused_rebalance_starts_no_move():
    world = World(cluster("a", "a", "a"), (1, 3), (2, 3))
    world.settle(jobs.pause)
    assert world.topology.moves[0].pace.paused
    world.end_move()
    assert world.states == ("paused", ["done", "pending"])
    world.settle(jobs.resume)
    assert world.states == ("running", ["done", "running"])
    assert not world.topology.moves[0].pace.paused


def test_a_failed_move_stops_the_others_and_resume_retries_them():
    world = World(cluster("a", "b", "c", "d"), (1, 2), (3, 4))
    world.end_move(error="the checksums differ")
    assert world.states == ("canceling", ["failed", "running"])
    world.end_move()
    assert world.states == ("failed", ["failed", "canceled"])
    assert world.job.error == "shard_001 to shard_002: the checksums differ"
    world.settle(jobs.resume)
    world.end_move()
    world.end_move()
    assert (world.states, world.job.error) == (("done", ["done", "done"]), "")


def test_a_rollback_of_a_canceled_rebalance_restores_the_ranges_even_after_an_empty_one():
    before = cluster("a", "a", "a")
    world = World(before, (1, 3), (2, 3))
    world.end_move()
    with pytest.raises(ThemisServerError, match="rebalance 1 is running"):
        jobs.inverse(world.job)
    world.settle(jobs.cancel)
    world.end_move()
    assert world.states == ("canceled", ["done", "canceled"])
    world.settle(lambda last: jobs.start(last, Job("rebalance", ()), 3, 4))
    world.settle(lambda last: jobs.start(last, Job("rollback", jobs.inverse(last)), 4, 4))
    world.end_move()
    assert [ranges(world.topology, group) for group in (1, 2, 3)] == [ranges(before, group) for group in (1, 2, 3)]


def test_a_removed_shard_keeps_its_replicas_until_it_is_deleted_and_its_number_for_ever():
    world = World(cluster("a", "b"), (1, 2), removes=1)
    with pytest.raises(ThemisServerError, match="still owns keys"):
        shard_changes.retire(world.topology, 1)
    world.end_move()
    topology, retired = world.topology, world.topology.shards[0]
    assert [shard.group for shard in topology.shards_in_service] == [2]
    assert 1 in assignments.memberships_of(topology, "a")
    retired_again = shard_changes.retire(shard_changes.reinstate(topology, 1), 1)
    assert shard_changes.delete(retired_again, retired) is retired_again
    deleted = shard_changes.delete(topology, retired)
    assert assignments.removable_groups(deleted, {}, "a", [1]) == {1}
    assert shard_changes.next_group(deleted) == 3
    with pytest.raises(ThemisServerError) as refused:
        shard_changes.reinstate(deleted, 1)
    assert refused.value.code == ErrorCode.PLACEMENT_REFUSED


def test_no_data_moves_into_a_removed_shard():
    world = World(cluster("a", "b"), (1, 2), removes=1)
    world.end_move()
    world.settle(lambda last: jobs.start(last, Job("rollback", jobs.inverse(last)), 3, 4))
    assert (world.job.state, world.topology.moves) == ("failed", ())


def test_many_shards_are_added_in_one_epoch_on_the_emptiest_running_nodes():
    before = cluster("a", "a")
    after = shard_changes.add_many(before, 4, set("abc"))
    assert after.epoch == before.epoch + 1
    assert [(shard.founder, shard.since) for shard in after.shards[2:]] == [(name, after.epoch) for name in "bcbc"]


def test_the_placer_brings_a_pinned_shard_to_its_node_and_leaves_it_there():
    topology = cluster(*["abc"] * 6, replicas=3)
    for group in range(1, 7):
        topology = shard_changes.pin(topology, group, "d")
    leaders = dict.fromkeys(range(1, 7), "a")
    for _ in range(10):
        for shard in topology.shards:
            if leaders[shard.group] not in shard.voters:
                leaders[shard.group] = min(shard.voters)
        reports = {
            name: NodeReport(name, "", led=tuple(g for g in leaders if leaders[g] == name), epoch=topology.epoch)
            for name in "abcd"
        }
        plan = placer.plan(topology, placer.Observations(reports), 0, placer.Settings())
        topology = plan.topology or topology
        leaders |= {transfer.group: transfer.target for transfer in plan.transfers}
    assert (plan.topology, plan.transfers) == (None, ())
    assert set(leaders.values()) == {"d"}
    assert all(len(shard.voters) == 3 and "d" in shard.voters for shard in topology.shards)
    (spare,) = set("abcd") - topology.shards[0].voters
    assert transitions.replace_replica(topology, "shard_001", "d", spare).shards[0].pinned == ""
