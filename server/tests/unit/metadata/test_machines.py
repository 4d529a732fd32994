"""The processes of a machine share its shards evenly, and never hold two voters of one group."""

from __future__ import annotations

import random
from collections import Counter

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import World, node
from themis_server.errors import ThemisServerError
from themis_server.metadata.placer import Settings
from themis_server.metadata.placer.cluster_state import voters_of
from themis_server.metadata.topology import shard_changes, transitions
from themis_server.metadata.topology.model import Topology
from tools.matrices import seeds


class Machines(World):
    """Machines a, b, ... in one rack, with the given numbers of processes."""

    def __init__(self, *processes: int) -> None:
        names = [
            machine if number == 1 else f"{machine}.process-{number}"
            for machine, count in zip("abcdef", processes, strict=False)
            for number in range(1, count + 1)
        ]
        self.ids = {name: number for number, name in enumerate(names, start=1)}
        nodes = [replace(node(number, "rack1"), node_id=name) for name, number in self.ids.items()]
        super().__init__(nodes, 12, settings=Settings(replace_after_s=5))

    def _in_force(self, group: int) -> tuple[tuple[int, ...], tuple[int, ...]]:
        voters = tuple(self.ids[name] for name in voters_of(self.real[group]))
        return voters, tuple(self.ids[one.node_id] for one in self.real[group] if one.role == "learner")

    def _check(self, following: Topology) -> None:
        super()._check(following)
        for replicas in (following.metadata, *(shard.replicas for shard in following.shards)):
            assert max(Counter(name[0] for name in voters_of(replicas)).values()) == 1, replicas


@pytest.mark.parametrize(
    ("processes", "replicas", "metadata_voters"),
    [
        ((4,), [3] * 4, 1),
        ((2, 2, 2), [6] * 6, 3),
        ((3, 1, 1), [4, 4, 4, 12, 12], 3),
        ((3, 3, 3, 3), [3] * 12, 3),
        ((2, 2, 2, 2, 2, 2), [3] * 12, 5),
    ],
)
def test_replicas_are_spread_over_processes(
    processes: tuple[int, ...], replicas: list[int], metadata_voters: int
) -> None:
    world = Machines(*processes)

    world.settle()

    assert list(world.replicas_by_node().values()) == replicas
    assert len(voters_of(world.topology.metadata)) == metadata_voters


@pytest.mark.parametrize("seed", seeds(8))
def test_failures_drains_and_pins_keep_voters_on_different_machines(seed: int) -> None:
    chance = random.Random(seed)
    world = Machines(*(chance.randint(1, 3) for _ in range(chance.randint(3, 5))))
    for _ in range(15):
        name, event = chance.choice(list(world.ids)), chance.choice(["stop", "drain", "pin"])
        if event == "stop":
            world.stop(name)
        elif event == "drain":
            world.change(transitions.drain(world.topology, name))
        else:
            world.change(shard_changes.pin(world.topology, chance.randint(1, 12), name))
        world.run(chance.randint(1, 15))
        world.start(name)
        world.change(transitions.undrain(world.topology, name))

    world.settle()

    assert {len(shard.voters) for shard in world.topology.shards} == {3}


def test_an_operator_cannot_put_two_replicas_on_a_machine() -> None:
    world = Machines(2, 1, 1)
    world.settle()
    shard = next(shard.shard_id for shard in world.topology.shards if "a" in shard.voters)

    transitions.replace_replica(world.topology, shard, "a", "a.process-2")
    with pytest.raises(ThemisServerError, match="another process of a has a replica"):
        transitions.replace_replica(world.topology, shard, "b", "a.process-2")
