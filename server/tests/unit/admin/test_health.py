"""The one account of a cluster's health: its state, its summary, and what it tells an operator to do."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from server.tests.unit.clustered import NAMES, READER, Clustered
from themis_server.admin.health.report import Loss, describe_losses
from themis_server.admin.health.symptoms import audit_findings, backup_finding, metric_findings
from themis_server.metadata.topology.failure_domains import Domain
from themis_server.observability.history import HISTORY_METRICS
from themis_server.peer.errors import PeerUnreachable


@pytest.fixture
def cluster() -> Clustered:
    return Clustered()


def silence(cluster: Clustered, *names: str) -> None:
    """Let nodes stop answering, while their leases and the leaders are as they were."""
    cluster.broken |= dict.fromkeys(names, PeerUnreachable("connection refused"))


async def test_a_healthy_cluster_says_what_it_survives(cluster: Clustered) -> None:
    health = (await cluster.operations.state()).health

    assert (health.state, health.summary, health.findings) == ("healthy", "No problems found.", ())
    assert health.losses == (Loss(True, "the loss of any one rack of 3"),)
    assert health.checked_ms == cluster.clock.unix_ms()


async def test_after_one_loss_of_three_the_cluster_serves_and_the_next_one_stops_it(cluster: Clustered) -> None:
    silence(cluster, "node-3")

    state = await cluster.operations.state()

    assert state.health.state == "degraded"
    assert (
        state.health.summary == "Degraded, but serving. node-1 gets no answer from node-3. One more loss can stop it."
    )
    assert set(state.shards.values()) == {"degraded"}
    assert [one.since_ms for one in state.health.findings] == [cluster.clock.unix_ms()]


async def test_the_loss_of_a_read_replica_threatens_no_quorum(cluster: Clustered) -> None:
    silence(cluster, READER)

    assert "One more loss" not in (await cluster.operations.state()).health.summary


@pytest.mark.parametrize("has_noticed", [False, True])
async def test_without_a_quorum_nothing_frozen_or_hypothetical_is_reported(
    cluster: Clustered, has_noticed: bool
) -> None:
    silence(cluster, "node-2", "node-3")
    if has_noticed:
        cluster.leaders.clear()

    state = await cluster.operations.state()

    first, *others = state.health.findings
    assert (state.health.state, state.health.losses) == ("down", ())
    assert state.health.summary == "No quorum. node-1 gets no answer from node-2, node-3."
    assert first.problem == (
        "no quorum without node-2, node-3: writes and strong reads fail in 2 shards (shard_001, shard_002), "
        "and nobody can log in, or change collections, users or nodes"
    )
    assert "start those nodes" in first.remedy
    assert list(map(str, others)) == [f"node {name} is down: it does not answer; start it" for name in NAMES[1:]]
    assert set(state.shards.values()) == {shard.health for shard in (await cluster.operations.shards())[0]} == {"down"}
    assert state.metadata.unwritable_reason


async def test_a_shard_that_has_lost_its_quorum_alone_fails_only_some_requests(cluster: Clustered) -> None:
    whole, other = cluster.view.current.shards
    alone = replace(other, replicas=other.replicas[2:3])
    cluster.view.update(replace(cluster.view.current, epoch=43, shards=(whole, alone)))
    silence(cluster, "node-3")

    health = (await cluster.operations.state()).health

    assert health.state == "failing"
    assert health.findings[0].problem == "no quorum without node-3: writes and strong reads fail in 1 shard (shard_002)"


async def test_what_other_nodes_find_is_reported_and_a_failed_backup_only_once(cluster: Clustered) -> None:
    for name in NAMES[1:]:
        cluster.machines[name].service.backup_failure = lambda name=name: backup_finding(f"{name}: no space", 0)
    cluster.machines["node-3"].service.findings = lambda: audit_findings("node-3", ["the disk is full"])

    state = await cluster.operations.state()

    assert state.health.state == "degraded"
    assert [one.problem for one in state.health.findings] == [
        "the scheduled backup failed on node-2: no space (the last good one began at 1970-01-01T00:00:00Z)",
        "node-3 cannot keep its audit log: the disk is full",
    ]


async def test_an_unfinished_upgrade_is_a_notice_which_fails_no_script(cluster: Clustered) -> None:
    first, *others = cluster.view.current.nodes
    nodes = (replace(first, version="0.9.0"), *[replace(node, version="0.8.0") for node in others])
    cluster.view.update(replace(cluster.view.current, epoch=43, nodes=nodes))

    state = await cluster.operations.state()

    assert (state.health.state, state.findings) == ("healthy", ())
    (notice,) = state.health.findings
    assert notice.problem == "an upgrade is not finished: 0.9.0 on node-1; 0.8.0 on node-2, node-3, reader-1"


def test_a_disk_that_stays_slow_is_a_finding_and_one_bad_moment_is_not() -> None:
    def problems(*syncs_ms: float) -> list[str]:
        rows = [(0, tuple([one if name == "fsync_p99_ms" else None for name in HISTORY_METRICS])) for one in syncs_ms]
        return [finding.problem for finding in metric_findings("a", rows)]

    assert problems(300, 250, 2) == ["a takes up to 250 ms to sync its disk, and every write waits for that"]
    assert problems(2, 900, 2) == problems() == []


def test_a_fatal_loss_names_its_first_groups_and_counts_the_others() -> None:
    losses = {
        Domain("x"): [*"ABCDEFG"],
        Domain("x", "a"): ["A"],
        Domain("x", "b"): [],
        Domain("y"): [],
        Domain("y", "a"): [],
    }

    assert list(describe_losses(losses)) == [
        (True, "the loss of rack x/b or y/a"),
        (False, "the loss of rack x/a stops A"),
        (True, "the loss of datacenter y"),
        (False, "the loss of datacenter x stops A, B, C, D, E and 2 more"),
    ]
