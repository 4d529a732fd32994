"""A primary datacenter and its standby: placement, switches, and the recovery that promotes it."""

from __future__ import annotations

from itertools import combinations

import pytest
from msgspec.structs import replace

from server.tests.unit.metadata.recovery.test_quorum_loss import config, copy, survey
from server.tests.unit.metadata.world import World, node
from themis_server.errors import ThemisServerError
from themis_server.metadata.recovery.quorum_loss import make_plan
from themis_server.metadata.topology import shard_changes, sites, transitions
from themis_server.metadata.topology.model import Topology


def two_sites(east: int, west: int) -> World:
    world = World([node(number, datacenter="east") for number in range(1, east + 1)], shards=4)
    world.change(sites.set_primary(replace(world.topology, release="0.7"), "east"))
    for number in range(101, west + 101):
        world.join(replace(node(number, datacenter="west"), version="0.7.0"))
    world.settle()
    return world


def check_placed(world: World, primary: str, voters: int) -> None:
    topology = world.topology
    inside = {one.node_id for one in topology.nodes if one.datacenter == primary}
    outside = {one.node_id for one in topology.nodes} - inside
    assert world.voters(0) <= inside
    for shard in topology.shards:
        assert shard.voters <= inside
        assert len(shard.voters) == voters
        assert shard.node_ids - shard.voters == outside


@pytest.mark.parametrize(("east", "west"), [(3, 3), (3, 5), (5, 3), (1, 1)])
def test_voters_follow_the_primary_there_and_back(east: int, west: int) -> None:
    world = two_sites(east, west)
    check_placed(world, "east", min(east, 3))
    world.change(shard_changes.add_many(world.topology, 1, world.alive))
    world.real[5] = world.topology.shards[-1].replicas
    world.leaders[5] = world.topology.shards[-1].founder
    world.settle()
    check_placed(world, "east", min(east, 3))
    for primary, nodes in (("west", west), ("east", east)):
        world.change(sites.set_primary(world.topology, primary))
        world.settle()
        check_placed(world, primary, min(nodes, 3))
        assert {one.kind for one in world.topology.nodes if one.datacenter != primary} == {"read_replica"}


def test_a_switch_waits_for_a_degraded_node_and_keeps_the_copies_meanwhile() -> None:
    world = two_sites(3, 3)
    world.unhealthy.add("n103")
    before = world.topology.shards
    world.change(sites.set_primary(world.topology, "west"))
    world.run(30)
    assert world.topology.shards == before
    world.unhealthy.clear()
    world.settle()
    check_placed(world, "west", 3)


def test_a_standby_never_replaces_a_lost_voter() -> None:
    world = two_sites(3, 3)
    world.stop("n002")
    world.run(700)
    check_placed(world, "east", 3)


def test_a_restart_keeps_the_role_and_a_read_replica_never_becomes_a_data_node() -> None:
    topology = two_sites(3, 1).topology
    assert transitions.enter(topology, replace(node(101, datacenter="west"), version="0.7.0")) is topology
    topology = transitions.admit(topology, replace(node(102, "", "west", "read_replica"), version="0.7.0"))
    kinds = {one.node_id: one.kind for one in sites.set_primary(topology, "west").nodes}
    assert (kinds["n101"], kinds["n102"]) == ("data", "read_replica")
    assert not any(one.is_standby for one in sites.set_primary(topology, "").nodes)


def test_only_the_first_process_of_a_standby_machine_holds_copies() -> None:
    standby = transitions.with_site_role(node(1), "elsewhere")
    assert sites.holds_all_shards(standby)
    assert not sites.holds_all_shards(replace(standby, node_id="n001.process-2"))


def test_what_cannot_work_is_refused() -> None:
    def refusal(topology: Topology, datacenter: str = "west", down: tuple[str, ...] = ()) -> str:
        with pytest.raises(ThemisServerError) as raised:
            sites.set_primary(topology, datacenter, down)
        return raised.value.detail

    topology = two_sites(1, 1).topology
    assert "etcd" in refusal(replace(topology, metadata=()))
    assert "the cluster has east, west" in refusal(topology, "north")
    assert "n101 is down" in refusal(topology, down=("n101",))


@pytest.mark.parametrize("size", [1, 2, 3, 4, 5])
def test_every_promotion_includes_a_node_whose_confirmation_the_old_site_needs(size: int) -> None:
    site = [node(number) for number in range(size)]
    groups = [{one.node_id for one in some} for count in range(size + 1) for some in combinations(site, count)]
    promoting = [some for some in groups if sites.may_promote(site, some)]
    confirming = [some for some in groups if sites.is_known_unpromoted(site, some)]
    assert promoting
    assert confirming
    assert all(one & other for one in promoting for other in confirming)


def test_a_recovery_without_the_primary_site_promotes_the_standby() -> None:
    topology, east = two_sites(3, 2).topology, ("n001", "n002", "n003")
    copies = [copy(group, config(*east, learners=("n101", "n102"))) for group in range(5)]

    plan = make_plan([survey(topology, "n101", *copies), survey(topology, "n102")], east)

    assert plan.topology is not None
    assert plan.topology.primary == "west"
    assert [(one.node_id, one.kind) for one in plan.topology.nodes] == [("n101", "data"), ("n102", "data")]
    assert {(shard.voters, shard.node_ids) for shard in plan.topology.shards} == {(frozenset({"n101"}),) * 2}
