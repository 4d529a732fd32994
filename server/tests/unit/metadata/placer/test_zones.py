"""Placement ends up surviving the loss of any rack and datacenter that it can, judged by trying every placement."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from itertools import combinations, permutations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.world import World, node
from themis_server.ids import machine_of
from themis_server.metadata.placer import Settings, balance, members
from themis_server.metadata.placer.cluster_state import voters_of
from themis_server.metadata.topology import shard_changes, transitions
from themis_server.metadata.topology.failure_domains import Crowding, Domain, FailureDomains
from themis_server.metadata.topology.model import Node, Topology
from themis_server.statemachine.meta import GROUP
from tools.matrices import sample, seeds

SETTINGS = Settings(replace_after_s=5, transfer_pause_s=2)


def survived(voters: Collection[Node]) -> int:
    """Return 2 if a majority outlives the loss of any datacenter, 1 if that of any rack, and 0 otherwise."""

    def outlives(domains: Sequence[object]) -> bool:
        return all(2 * sum(other != lost for other in domains) > len(domains) for lost in domains)

    return outlives([(one.datacenter, one.rack) for one in voters]) + outlives([one.datacenter for one in voters])


def attainable(nodes: Iterable[Node], size: int) -> int:
    """Return the most that any placement of `size` voters survives."""
    placements = combinations(filter(transitions.may_hold_voters, nodes), size)
    apart = (voters for voters in placements if len({machine_of(one.node_id) for one in voters}) == size)
    return max(map(survived, apart), default=0)


def located(number: int, place: str) -> Node:
    """Return a node in a rack such as `a`, or in a datacenter and a rack such as `xa`."""
    return node(number, place[-1], place[:-1] or "dc1")


class Zones(World):
    """Nodes that join in the given places. No step may give up a loss that a group could go on surviving."""

    def __init__(self, places: Iterable[str], shards: int = 6, replicas: int = 3) -> None:
        first, *others = places
        super().__init__([located(1, first)], shards, settings=SETTINGS, replicas=replicas, settle_s=1)
        self.numbers = {"n001": 1}
        for place in others:
            self.add(place)
            self.settle()

    def add(self, place: str, **fields: str) -> str:
        """Let a node join; return its name."""
        new = replace(located(len(self.numbers) + 1, place), **fields)
        self.numbers[new.node_id] = new.raft_id
        self.join(new)
        return new.node_id

    def destroy(self, name: str, noticed_s: int) -> None:
        """Lose a node, and remove it by force a while later; its groups drop it at once."""
        self.stop(name)
        self.run(noticed_s)
        self.change(transitions.remove(self.topology, name, force=True))
        self.real = {group: tuple(one for one in real if one.node_id != name) for group, real in self.real.items()}

    def survives(self, group: int) -> int:
        """Return what the desired voters of a group survive."""
        return survived([one for one in self.topology.nodes if one.node_id in self.voters(group)])

    def _in_force(self, group: int) -> tuple[tuple[int, ...], tuple[int, ...]]:
        voters = tuple(self.numbers[name] for name in voters_of(self.real[group]))
        return voters, tuple(self.numbers[one.node_id] for one in self.real[group] if one.role == "learner")

    def _check(self, following: Topology) -> None:
        super()._check(following)
        nodes = {one.node_id: one for one in following.nodes}
        if not nodes.keys() <= self.alive:
            return  # a live voter in a crowded rack is better than a dead one elsewhere
        for group, replicas in (
            (GROUP, following.metadata),
            *((shard.group, shard.replicas) for shard in following.shards),
        ):
            before = self.survives(group)
            voters = [nodes[name] for name in voters_of(replicas)]
            if survived(voters) < before:
                assert survived(voters) >= self._best(group, len(voters)), f"group {group} survives less than it did"

    def _best(self, group: int, size: int) -> int:
        # The metadata may have three voters or five, but tolerates as many failed nodes as the shards.
        sizes = {size, 3, 5} if group == GROUP and self.topology.replicas < 5 else {size}
        return max(attainable(self.topology.nodes, one) for one in sizes)

    def check_rest(self) -> None:
        """Assert that the placer comes to rest, with the best survival and with even load inside each rack."""
        self.settle(400)
        for group in self.desired():
            best = self._best(group, len(self.voters(group)))
            assert self.survives(group) >= best, f"group {group} survives less than it could"
        racks: dict[tuple[str, str], list[int]] = {}
        load = self.replicas_by_node()
        for one in filter(transitions.may_hold_voters, self.topology.nodes):
            racks.setdefault((one.datacenter, one.rack), []).append(load[one.node_id])
        is_free = all(len(one.voters) == self.topology.replicas and not one.pinned for one in self.topology.shards)
        if is_free and all(machine_of(name) == name for name in load):
            assert all(max(counts) - min(counts) <= 1 for counts in racks.values()), racks


def play(seed: int) -> None:
    """Join, drain, remove, lose, pin and relabel nodes at random, often without waiting for the placer."""
    chance = random.Random(seed)
    places = chance.choice(["a b c", "a a b c d", "xa xb xc ya za", "xa xb ya yb za zb", "xa xb ya", "wa xa xb ya za"])
    world = Zones([chance.choice(places.split())], replicas=chance.choice([2, 3, 3, 3, 4, 5, 5]))
    for step in range(16):
        topology, place = world.topology, chance.choice(places.split())
        staying = list(filter(transitions.may_hold_voters, topology.nodes))
        one = chance.choice(staying)
        has_spare = len({machine_of(other.node_id) for other in staying}) > max(topology.replicas, 3)
        match chance.randrange(12) if step > 3 else 0:
            case 0 | 1 | 2 | 3 if len(staying) < 9:
                world.add(place)
            case 4 | 5 if has_spare:
                world.change(transitions.drain(topology, one.node_id))
                if chance.random() < 0.5:
                    world.check_rest()
                    world.change(transitions.remove(world.topology, one.node_id))
            case 6 if has_spare:
                world.check_rest()
                if all(len(world.voters(group)) > 2 for group in world.desired()):
                    world.destroy(one.node_id, chance.choice([1, 12]))
            case 7:
                world.change(shard_changes.pin(topology, chance.randint(1, 6), one.node_id))
            case 8:
                world.add(place, kind="read_replica")
            case 9:
                name = f"{machine_of(one.node_id)}.process-{step}"
                world.add(one.datacenter + one.rack, node_id=name, instance=name)
            case 10:
                world.check_rest()
                world.change(transitions.set_replicas(world.topology, chance.choice([3, 5])))
            case 11:
                there = located(0, place)
                for process in topology.nodes:
                    if machine_of(process.node_id) == machine_of(one.node_id):
                        moved = replace(process, datacenter=there.datacenter, rack=there.rack)
                        world.change(transitions.enter(world.topology, moved))
        if chance.random() < 0.4:
            world.check_rest()
        else:
            world.run(chance.randrange(4))
    world.check_rest()


@pytest.mark.medium
@pytest.mark.parametrize("seed", sample(seeds(160)))
def test_any_history_ends_in_the_best_survival(seed: int) -> None:
    play(seed)


@pytest.mark.medium
@pytest.mark.parametrize("order", sample(sorted(set(permutations("aaabbc")))), ids="".join)
def test_every_order_of_joins_survives_the_loss_of_a_zone(order: tuple[str, ...]) -> None:
    world = Zones(order)

    world.check_rest()
    assert {world.survives(group) for group in world.desired()} == {1}
    assert len(world.voters(GROUP)) == 5


@pytest.mark.medium
@pytest.mark.parametrize(
    ("owner", "name", "fault", "symptom"),
    [
        (balance, "_spread", lambda draft: None, "less than it could"),
        (members, "_spread", lambda cluster, chosen: chosen, "survives less"),
        (Crowding, "urgent", property(lambda self: (self.rack_excess, self.sharing_racks)), "less than it could"),
        (FailureDomains, "added_crowding", lambda *_: lambda _: (), "less than it did|does not come to rest"),
    ],
    ids=["shards stay", "the metadata stays", "datacenters are ignored", "load is balanced at any price"],
)
def test_a_planted_fault_is_found(monkeypatch: pytest.MonkeyPatch, owner, name, fault, symptom) -> None:
    monkeypatch.setattr(owner, name, fault)

    with pytest.raises(AssertionError, match=symptom):
        list(map(play, range(40)))


@pytest.mark.medium
def test_growth_to_three_datacenters_moves_no_more_than_it_must() -> None:
    world = Zones(["xa", "xb", "xc"], shards=36)
    world.moves = 0
    for place in ("ya", "yb", "yc", "za", "zb", "zc"):
        world.add(place)

    world.check_rest()

    assert {world.survives(group) for group in world.desired()} == {2}
    assert set(world.replicas_by_node().values()) == {12}
    assert world.moves <= 2 * 36 + 4


def test_a_second_datacenter_gets_only_its_share_of_replicas() -> None:
    world = Zones(["xa", "xb", "xc", "xd", "xe", "ya"], shards=8)

    assert set(world.replicas_by_node().values()) == {4}


@pytest.mark.parametrize(("zones", "replicas", "voters"), [("aaabc", 3, 3), ("aaabc", 5, 5), ("aaabb", 3, 5)])
def test_the_metadata_has_fewer_voters_only_to_survive_more(zones: str, replicas: int, voters: int) -> None:
    assert len(Zones(zones, 1, replicas).voters(GROUP)) == voters


def test_the_metadata_drops_a_dead_voter_whose_seat_makes_a_zone_fatal() -> None:
    world = Zones("aabbc", 1)
    world.stop("n004")
    world.run(20)

    assert len(world.voters(GROUP)) == 3
    assert world.voters(GROUP) > {"n003", "n005"}


def test_a_zone_that_was_replaced_gets_its_voters_back() -> None:
    world = Zones("aabbc")
    world.stop("n005")
    world.run(20)
    assert world.replicas_by_node()["n005"] == 0

    world.start("n005")

    world.check_rest()
    assert world.replicas_by_node()["n005"] == 6


@pytest.mark.parametrize("returns", [True, False])
def test_a_drain_waits_a_while_for_the_restarting_node_that_keeps_a_zone(returns: bool) -> None:
    world = Zones("aabc")
    world.settings = replace(SETTINGS, replace_after_s=600)
    successor = world.add("c")
    world.stop(successor)
    world.change(transitions.drain(world.topology, "n004"))
    world.run(20)
    assert {world.survives(group) for group in world.desired()} == {1}

    if returns:
        world.start(successor)
    world.run(30)

    assert not any("n004" in world.voters(group) for group in world.desired())
    assert {world.survives(group) for group in world.desired()} == {int(returns)}


def test_a_pin_stays_and_the_other_voters_make_way() -> None:
    world = Zones("aab", 1)
    world.change(shard_changes.pin(world.topology, 1, "n002"))
    world.add("c")

    world.check_rest()

    assert world.voters(1) == {"n002", "n003", "n004"}


@pytest.mark.parametrize("seed", seeds(20))
def test_the_reported_losses_are_those_that_leave_no_majority(seed: int) -> None:
    chance = random.Random(seed)
    racks = {f"n{n}": Domain(chance.choice("xyz"), chance.choice("ab")) for n in range(7)}
    groups = {size: chance.sample(sorted(racks), size) for size in range(1, 8)}
    down = chance.sample(sorted(racks), chance.randrange(3))
    domains = FailureDomains(racks, racks)

    losses = domains.losses(groups, down)

    assert Counter(bool(domain.rack) for domain in losses)[True] == len(set(racks.values()))
    for lost, stopped in losses.items():
        left = {name for name, rack in racks.items() if lost not in (rack, Domain(rack.datacenter))} - set(down)
        assert stopped == [size for size, voters in groups.items() if 2 * len(left & set(voters)) <= size]
    nodes = [replace(located(0, "".join(rack)), node_id=name) for name, rack in racks.items()]
    assert [sum(domains.best_survival(size)) for size in groups] == [attainable(nodes, size) for size in groups]
