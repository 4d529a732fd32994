"""The cluster metrics, derived from group views, counters and group statistics."""

from __future__ import annotations

from collections.abc import Iterable

import msgspec
import pytest
from prometheus_client.parser import text_string_to_metric_families

from server.tests.unit.replication.network import Member, Network, put_command
from themis_server.clock import ManualClock
from themis_server.metadata.topology import model as topologies
from themis_server.metadata.topology.model import Node, ReplicaPlacement, Topology
from themis_server.node.monitors.cluster_gauges import ClusterGauges, ClusterSources, count_groups_at_risk
from themis_server.node.replicas.group_stats import GroupStats, collect_group_stats
from themis_server.observability.cluster_definitions import CLUSTER_METRICS
from themis_server.observability.instruments import Instruments
from themis_server.peer import Counters
from themis_server.replication.dispatch import Counters as RaftCounters
from themis_server.replication.driver import DriverLimits
from themis_server.replication.membership import Members
from themis_server.replication.snapshot.transfer import TransferCounts
from themis_server.replication.views import GroupView


class Port:
    def __init__(self) -> None:
        self.counters = Counters()
        self.stream_counters = Counters()
        self.certificate_expires_ms: int | None = 1_800_000_000_500
        self.connected = {2, 3}

    def streams_to(self, peers: Iterable[int]) -> frozenset[int]:
        return frozenset(self.connected & set(peers))


class Snapshots:
    def __init__(self) -> None:
        self.counts = TransferCounts()
        self.outgoing_count = self.mismatched = 0


class Reach:
    forwarded = repeated = hedged = 0


class World:
    """Fakes of all sources, and the resulting scrape."""

    def __init__(self) -> None:
        self.instruments = Instruments("0.1.0")
        self.clock = ManualClock(monotonic_s=1000)
        self.topology = three_nodes()
        self.views = {group: view(group, leader=1) for group in range(3)}
        self.survey = GroupStats()
        self.raft = RaftCounters()
        self.port = Port()
        self.snapshots = Snapshots()
        self.reach = Reach()
        self.health = {"node-1": "healthy", "node-2": "healthy", "node-3": "healthy"}
        self.refused = ""
        self.gauges = ClusterGauges(
            self.instruments.cluster,
            self.instruments.apply_lag_entries,
            ClusterSources(
                me=1,
                topology=lambda: self.topology,
                views=lambda: self.views,
                group_stats=lambda: self.survey,
                raft=lambda: self.raft,
                requests=self.reach,
                port=self.port,
                snapshots=self.snapshots,
                health=self.health.__getitem__,
                degraded=lambda: bool(self.refused),
                is_controller=lambda: True,
                metadata_rejection=lambda: self.refused,
                clock=self.clock,
            ),
        )

    def look(self) -> dict[str, float]:
        """Update the gauges and return a scrape, keyed by `name{label="value"}`."""
        self.gauges.update()
        shown = {}
        for family in text_string_to_metric_families(self.instruments.render().decode()):
            for sample in family.samples:
                labels = ",".join(f"{key}={value}" for key, value in sorted(sample.labels.items()))
                shown[f"{sample.name}{{{labels}}}" if labels else sample.name] = sample.value
        return shown


def three_nodes() -> Topology:
    nodes = tuple(
        Node(f"node-{n}", n, f"http://10.0.0.{n}:8080", "dc1", f"rack{n}", "up", "0.1.0", peer=f"10.0.0.{n}:9080")
        for n in (1, 2, 3)
    )
    places = tuple(ReplicaPlacement(node.node_id, "voter") for node in nodes)
    first = topologies.initial(nodes[0], 2, 4, replicas=3)
    shards = tuple(msgspec.structs.replace(shard, replicas=places) for shard in first.shards)
    return msgspec.structs.replace(first, nodes=nodes, shards=shards, metadata=places)


def view(group: int, *, leader: int, role: str = "", term: int = 3) -> GroupView:
    made = GroupView(group)
    made.leader, made.term = leader, term
    made.is_leader = leader == 1
    made.role = role or ("leader" if made.is_leader else "follower")
    made.members = Members(frozenset({1, 2, 3}))
    return made


@pytest.fixture
def world() -> World:
    return World()


def test_every_metric_of_the_cluster_is_shown(world: World) -> None:
    world.views[0] = view(0, leader=2)
    world.views[0].fresh_at_s = 999.0
    world.survey = GroupStats(behind={2: 0}, unapplied={0: 0})
    world.port.counters.count_rejection("unknown_node")
    world.port.counters.calls_served["shard.read"] += 1

    shown = {name.partition("{")[0] for name in world.look()}

    assert {spec.name for spec in CLUSTER_METRICS} <= shown


def test_groups_are_counted_by_the_role_of_their_replica_here(world: World) -> None:
    world.views = {
        0: view(0, leader=1),
        1: view(1, leader=2),
        2: view(2, leader=0, role="pre_candidate"),
        3: view(3, leader=2),
        4: view(4, leader=0),
    }
    world.views[3].members = Members(frozenset({2, 3}), frozenset({1}))
    world.views[4].members = Members(frozenset())
    world.views[1].quiesced = True
    world.views[0].settled = False

    shown = world.look()

    assert {role: shown[f"themis_groups{{role={role}}}"] for role in ("leader", "follower", "learner", "waiting")} == {
        "leader": 1,
        "follower": 1,
        "learner": 1,
        "waiting": 1,
    }
    assert shown["themis_groups{role=candidate}"] == 1
    assert shown["themis_groups_without_leader"] == 2
    assert shown["themis_groups_quiesced"] == shown["themis_groups_unsettled"] == 1


def test_elections_are_terms_and_leader_changes_are_leaders_seen(world: World) -> None:
    before = world.look()
    assert before["themis_elections_total"] == before["themis_leader_changes_total"] == 0

    world.views[1].leader, world.views[1].term = 0, 4
    between = world.look()
    world.views[1].leader, world.views[1].term = 2, 5
    after = world.look()

    assert (between["themis_elections_total"], between["themis_leader_changes_total"]) == (1, 0)
    assert (after["themis_elections_total"], after["themis_leader_changes_total"]) == (2, 1)


def test_a_group_that_comes_back_does_not_count_the_terms_it_missed(world: World) -> None:
    world.look()
    gone = world.views.pop(2)
    world.look()
    gone.term = 30
    world.views[2] = gone

    assert world.look()["themis_elections_total"] == 0


def test_a_replica_that_waited_for_its_snapshot_does_not_count_the_terms_before_it(world: World) -> None:
    world.views[2] = view(2, leader=0, term=0)
    world.look()
    world.views[2].term = 30

    assert world.look()["themis_elections_total"] == 0


def test_lag_is_shown_for_the_nodes_that_have_replicas_and_no_others(world: World) -> None:
    world.survey = GroupStats(behind={2: 17, 3: 0, 99: 5}, unapplied={0: 4, 2: 1}, log_bytes=1000, log_entries=10)
    shown = world.look()

    assert shown["themis_replication_lag_entries{peer=node-2}"] == 17
    assert shown["themis_apply_lag_entries{shard=metadata}"] == 4
    assert shown["themis_apply_lag_entries{shard=shard_002}"] == 1
    assert (shown["themis_log_retained_bytes"], shown["themis_log_retained_entries"]) == (1000, 10)

    world.survey = GroupStats(behind={3: 1}, unapplied={0: 0})
    shown = world.look()

    assert "themis_replication_lag_entries{peer=node-2}" not in shown
    assert "themis_apply_lag_entries{shard=shard_002}" not in shown


def test_the_read_barrier_age_is_the_oldest_of_the_completed_barriers(world: World) -> None:
    assert "themis_replica_proven_age_seconds" not in world.look()

    world.views = {1: view(1, leader=2), 2: view(2, leader=3), 3: view(3, leader=3), 0: view(0, leader=1)}
    world.views[1].fresh_at_s, world.views[2].fresh_at_s, world.views[0].fresh_at_s = 998.0, 996.5, 1.0

    assert world.look()["themis_replica_proven_age_seconds"] == 3.5


@pytest.mark.parametrize(
    ("down", "at_risk", "lost"),
    [((), 0, 0), (("node-3",), 3, 0), (("node-2", "node-3"), 0, 3)],
)
def test_groups_are_at_risk_when_no_further_voter_may_fail(
    world: World, down: tuple[str, ...], at_risk: int, lost: int
) -> None:
    world.look()
    world.health.update(dict.fromkeys(down, "down"))

    shown = world.look()

    assert shown["themis_groups_at_risk"] == at_risk
    assert shown["themis_groups_without_majority"] == lost
    assert shown["themis_nodes{health=down}"] == len(down)


def test_each_failure_domain_counts_the_groups_that_its_loss_would_stop(world: World) -> None:
    def lost() -> dict[str, float]:
        prefix = "themis_groups_lost_with_domain{domain="
        return {name.removeprefix(prefix).split(",")[0]: n for name, n in world.look().items() if prefix in name}

    assert lost() == {"dc1": 3, "dc1/rack1": 0, "dc1/rack2": 0, "dc1/rack3": 0}
    world.health["node-3"] = "down"
    assert lost() == {"dc1": 3, "dc1/rack1": 3, "dc1/rack2": 3, "dc1/rack3": 0}
    world.health["node-3"] = "healthy"
    *others, third = world.topology.nodes
    moved = msgspec.structs.replace(third, rack="rack1")
    world.topology = msgspec.structs.replace(world.topology, nodes=(*others, moved))
    assert lost() == {"dc1": 3, "dc1/rack1": 3, "dc1/rack2": 0}


def test_a_lost_quorum_is_detected_without_a_metadata_leader(world: World) -> None:
    world.port.connected = set()

    shown = world.look()

    assert shown["themis_nodes{health=down}"] == 0
    assert shown["themis_groups_without_majority"] == 3


def test_a_shard_of_one_voter_is_not_at_risk_while_that_is_up() -> None:
    alone = topologies.initial(three_nodes().nodes[0], 2, 4)

    assert count_groups_at_risk(alone, frozenset()) == (0, 0)
    assert count_groups_at_risk(alone, frozenset({"node-1"})) == (0, 3)


def test_five_voters_bear_one_failure_more() -> None:
    five = msgspec.structs.replace(
        three_nodes(), metadata=tuple(ReplicaPlacement(f"node-{n}", "voter") for n in range(1, 6)), shards=()
    )

    assert count_groups_at_risk(five, frozenset({"node-5"})) == (0, 0)
    assert count_groups_at_risk(five, frozenset({"node-5", "node-4"})) == (1, 0)
    assert count_groups_at_risk(five, frozenset({"node-5", "node-4", "node-3"})) == (0, 1)


def test_learners_do_not_count_for_a_majority(world: World) -> None:
    voters = tuple(ReplicaPlacement(f"node-{n}", "voter") for n in (1, 2))
    mixed = msgspec.structs.replace(
        world.topology, shards=(), metadata=(*voters, ReplicaPlacement("node-3", "learner"))
    )

    assert count_groups_at_risk(mixed, frozenset({"node-3"})) == (0, 0)
    assert count_groups_at_risk(mixed, frozenset({"node-2"})) == (0, 1)


def test_both_loops_of_the_peer_port_are_added_up(world: World) -> None:
    world.port.connected = {2, 99}
    for counters in (world.port.counters, world.port.stream_counters):
        counters.count_rejection("unknown_node")
        counters.bad_frames += 1
        counters.bytes_in += 100
    world.port.stream_counters.count_rejection_by_peer("removed_node")

    shown = world.look()

    assert (shown["themis_peers"], shown["themis_peers_connected"]) == (2, 1)
    assert shown["themis_peer_refusals_total{by=self,code=unknown_node}"] == 2
    assert shown["themis_peer_refusals_total{by=peer,code=removed_node}"] == 1
    assert shown["themis_peer_connections_rejected_total{reason=bad_frame}"] == 2
    assert shown["themis_peer_bytes_total{direction=in,lane=raft}"] == 100
    assert shown["themis_certificate_expires_timestamp_seconds"] == 1_800_000_000.5


def test_flags_are_numbers(world: World) -> None:
    world.refused = "metadata store is older than this node has seen"

    shown = world.look()

    assert shown["themis_metadata_refused"] == shown["themis_node_degraded"] == shown["themis_coordinator"] == 1
    assert b"True" not in world.instruments.render()


def test_the_lag_for_the_history_is_that_of_reachable_followers(world: World) -> None:
    def lag() -> int | None:
        world.look()
        return world.instruments.cluster.reachable_lag_entries

    world.survey = GroupStats(known_behind={2: 7, 3: 900})
    assert lag() == 900
    world.port.connected = {2}
    assert lag() == 7
    world.health["node-2"] = "down"
    assert lag() is None


@pytest.mark.medium
def test_group_stats_report_member_lag_and_retained_log() -> None:
    network = Network((1, 2, 3), dict.fromkeys(range(1, 5), (1, 2, 3)), DriverLimits(entry_bytes_max=1))
    leader = network.leader(1)
    network.until(
        lambda: collect_group_stats(leader.driver, GroupStats()).behind.get(1 if leader.node_id != 1 else 2) == 0
    )
    lost = next(node for node in (1, 2, 3) if node != leader.node_id)
    other = next(node for node in (1, 2, 3) if node not in (lost, leader.node_id))
    network.kill(lost)
    write_many(network, leader, 1001)

    found = collect_group_stats(leader.driver, GroupStats())

    assert found.behind[lost] >= 1001
    assert found.behind[other] == 0
    assert found.known_behind == found.behind
    assert found.lagging == (1,)
    assert found.unapplied[1] == 0
    assert found.log_entries >= 1001
    assert found.log_bytes > 1001 * 20


@pytest.mark.medium
def test_a_voter_lags_if_it_lacks_entries_committed_before_the_last_collection() -> None:
    """Under load the slowest voter always lacks what was just written: that alone must not raise an alarm."""
    network = Network((1, 2, 3), {1: (1, 2, 3)}, DriverLimits(entry_bytes_max=1))
    leader = network.leader(1)
    slow = next(node for node in (1, 2, 3) if node != leader.node_id)
    before = collect_group_stats(leader.driver, GroupStats())
    network.paused.add(slow)
    write_many(network, leader, 1001)

    just_written = collect_group_stats(leader.driver, before)
    later = collect_group_stats(leader.driver, just_written)
    network.paused.remove(slow)
    network.until(lambda: collect_group_stats(leader.driver, later).behind[slow] == 0)

    assert just_written.behind[slow] >= 1001
    assert just_written.lagging == ()
    assert later.lagging == (1,)
    assert collect_group_stats(leader.driver, later).lagging == ()


def write_many(network: Network, leader: Member, count: int) -> None:
    for number in range(count):
        leader.propose(1, put_command(number))
        network.step(0)
    network.step(1, turns=8)
