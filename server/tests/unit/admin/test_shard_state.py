"""The state of a shard, assembled from three sources that may conflict or be missing."""

from __future__ import annotations

import msgspec

from server.tests.unit.clustered import NAMES, RAFT, READER, topology_of_three
from themis_server.admin.shard_state import StatusByNode, assemble
from themis_server.gateway.routing.cluster_health import Leader
from themis_server.metadata.topology.model import ReplicaPlacement
from themis_server.replication.views import GroupStatus

TOPOLOGY = topology_of_three()
PLACES = TOPOLOGY.shards[0].replicas
LEADER = GroupStatus(
    group=1, role="leader", leader=RAFT["node-1"], term=7, commit=50, applied=50, log_entries=5, log_bytes=9,
    voters=tuple(RAFT[name] for name in NAMES), learners=(RAFT[READER],),
    match={RAFT["node-1"]: 60, RAFT["node-2"]: 50, RAFT["node-3"]: 10, RAFT[READER]: 50},
)  # fmt: skip
FOLLOWER = msgspec.structs.replace(LEADER, role="follower", match={}, applied=40)


def all_say(**changed: GroupStatus | None) -> StatusByNode:
    """Return the statuses of all nodes, with overrides; None means that a node does not respond."""
    said: dict[str, GroupStatus | None] = {"node-1": LEADER, **dict.fromkeys(("node-2", "node-3", READER), FOLLOWER)}
    said.update({name.replace("_", "-"): facts for name, facts in changed.items()})
    return {name: None if facts is None else {1: facts} for name, facts in said.items()}


def test_lag_is_counted_to_the_end_of_the_leaders_log() -> None:
    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, Leader("node-1", 7), all_say())

    assert [replica.lag_entries for replica in state.replicas] == [0, 10, 50, 10]


def test_the_lag_of_a_follower_that_has_not_responded_to_a_new_leader_is_unknown() -> None:
    elected = msgspec.structs.replace(LEADER, match={**LEADER.match, RAFT["node-3"]: 0})

    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, Leader("node-1", 7), all_say(node_1=elected))

    assert [replica.lag_entries for replica in state.replicas] == [0, 10, None, 10]


def test_of_two_claimed_leaders_the_later_term_wins() -> None:
    later = msgspec.structs.replace(LEADER, term=8, leader=RAFT["node-2"], commit=55)

    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, Leader("node-1", 7), all_say(node_2=later))

    assert (state.leader, state.commit) == (Leader("node-2", 8), 55)


def test_a_deposed_leader_s_status_is_ignored() -> None:
    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, Leader("node-3", 9), all_say())

    assert (state.leader, state.commit, state.settled) == (Leader("node-3", 9), None, None)


def test_a_replica_to_come_and_one_to_go_are_both_shown() -> None:
    wanted = (*PLACES[:2], ReplicaPlacement("node-4", "voter"), PLACES[3])

    state = assemble(TOPOLOGY, "shard_001", 1, wanted, Leader("node-1", 7), {**all_say(), "node-4": {}})

    by_name = {replica.node_id: (replica.role, replica.wanted, replica.state) for replica in state.replicas}
    assert by_name["node-3"] == ("voter", "none", "follower")
    assert by_name["node-4"] == ("none", "voter", "absent")
    assert (state.settled, state.health) == (False, "degraded")


def test_a_member_that_is_no_node_any_more_is_shown_by_its_number() -> None:
    stranger = msgspec.structs.replace(LEADER, voters=(*LEADER.voters, 0xABC))

    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, Leader("node-1", 7), all_say(node_1=stranger))

    (shown,) = [replica for replica in state.replicas if replica.wanted == "none"]
    assert (shown.node_id, shown.role, shown.state) == ("raft-abc", "voter", "unreachable")
    assert state.settled is False


def test_a_shard_with_fewer_voters_than_wanted_is_degraded() -> None:
    topology = msgspec.structs.replace(TOPOLOGY, replicas=5)

    assert assemble(topology, "shard_001", 1, PLACES, Leader("node-1", 7), all_say()).health == "degraded"


def test_a_shard_without_a_leader_or_responses_is_down() -> None:
    silent: StatusByNode = dict.fromkeys((*NAMES, READER))

    state = assemble(TOPOLOGY, "shard_001", 1, PLACES, None, silent)

    assert (state.health, state.leader, state.settled) == ("down", None, None)
    assert {replica.state for replica in state.replicas} == {"unreachable"}
    assert [replica.role for replica in state.replicas] == [place.role for place in PLACES], "as the topology has it"


def test_one_copy_is_healthy_on_a_standalone_node_and_not_on_the_first_node_of_a_cluster() -> None:
    places = (ReplicaPlacement("node-1", "voter"),)
    told = {"node-1": {1: msgspec.structs.replace(LEADER, voters=(RAFT["node-1"],), learners=())}}
    found = []
    for peer in ("", "10.0.0.1:9080"):
        topology = msgspec.structs.replace(TOPOLOGY, nodes=(msgspec.structs.replace(TOPOLOGY.nodes[0], peer=peer),))
        found.append(assemble(topology, "shard_001", 1, places, Leader("node-1", 7), told).health)

    assert found == ["healthy", "degraded"]
