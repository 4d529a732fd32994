"""Nodes that come and go for good: joining, draining, removing, lagging, and those who are refused."""

from __future__ import annotations

import json
import shutil
import signal
import subprocess
import time
from datetime import UTC, datetime
from pathlib import Path

import httpx
import pytest

from server.tests.cluster.harness import Cluster, join_token, load, newcomer, until, urn
from themis_server._generated.operations import OPERATIONS
from themis_server.security import certificates
from tools.cluster import process
from tools.cluster.state import ClusterError, NodeState


def _refused(node: NodeState) -> str:
    process.spawn(node)
    try:
        with pytest.raises(ClusterError) as refused:
            process.wait_ready(node, timeout_s=30)
        assert not process.alive(node)
        return str(refused.value)
    finally:
        if process.alive(node):
            process.send(node, signal.SIGKILL)
            process.wait_gone(node)


def test_who_may_not_join_is_refused_by_name(cluster: Cluster, tmp_path: Path) -> None:
    assert "join_token_invalid" in _refused(newcomer(cluster, "node-7", "themis-join-" + "A" * 43))

    token_list = json.loads(cluster.admin("join-token", "list", "-o", "json").stdout)["items"]
    revoked = json.loads(cluster.admin("join-token", "create", "-o", "json").stdout)
    assert cluster.admin("join-token", "revoke", revoked["token_id"]).returncode == 0
    assert len(json.loads(cluster.admin("join-token", "list", "-o", "json").stdout)["items"]) == len(token_list)
    assert "join_token_invalid" in _refused(newcomer(cluster, "node-7", revoked["token"]))

    # Another data directory under the name of a node that is there.
    twin = newcomer(cluster, "node-8", join_token(cluster))
    third = cluster.nodes[2]
    twin.settings |= {"node.id": "node-3", "peer.tls_cert": third.settings["peer.tls_cert"]}
    twin.settings["peer.tls_key"] = third.settings["peer.tls_key"]
    assert "duplicate_node" in _refused(twin)

    # A certificate of another authority.
    stranger = newcomer(cluster, "node-9", join_token(cluster))
    other = certificates.make_ca(tmp_path / "other", "themis", now=datetime.now(UTC))
    issued = certificates.issue_node(other, "node-9", ["127.0.0.1"], tmp_path / "other", now=datetime.now(UTC))
    stranger.settings |= {"peer.tls_cert": str(issued.certificate), "peer.tls_key": str(issued.key)}
    stranger.settings["peer.tls_ca"] = str(issued.ca)
    process.spawn(stranger)
    until(lambda: "cluster.join.waits" in Path(stranger.log).read_text() or not process.alive(stranger), "a refusal")
    assert "node-9" not in {node["node_id"] for node in cluster.topology()["nodes"]}
    if process.alive(stranger):
        process.send(stranger, signal.SIGKILL)
        process.wait_gone(stranger)
    assert cluster.ask(cluster.nodes[0], "GET", "/health/ready").status_code == 200


@pytest.mark.usefixtures("encrypted_nodes")
def test_a_node_joins_takes_part_is_drained_and_removed(own_cluster: Cluster) -> None:
    cluster = own_cluster
    with load(cluster, cluster.nodes[:1]) as written:
        fourth = newcomer(cluster, "node-4", join_token(cluster))
        process.spawn(fourth)
        process.wait_ready(fourth)
        cluster.nodes.append(fourth)

        def replicas() -> int:
            found = json.loads(cluster.admin("nodes", "-o", "json").stdout)["items"]
            held = {node["node_id"]: node["replicas"]["voters"] for node in found}
            return int(held.get("node-4", 0))

        until(lambda: replicas() >= 4, "replicas on the new node", 60)
        # Through the newcomer as well as through anybody.
        assert cluster.put(fourth, urn(), {"a": 1}).status_code == 201

        shards = json.loads(cluster.admin("shards", "-o", "json").stdout)["items"]
        places = {shard["shard_id"]: {replica["node_id"] for replica in shard["replicas"]} for shard in shards}
        moved = next(shard for shard, nodes in places.items() if "node-3" in nodes and "node-4" not in nodes)
        replaced = cluster.admin("replace-replica", moved, "node-3", "node-4", "--wait", "--timeout", "60")
        assert replaced.returncode == 0, replaced.stderr
        shown = json.loads(cluster.admin("shard", "show", moved, "-o", "json").stdout)
        assert {replica["node_id"] for replica in shown["replicas"]} == (places[moved] - {"node-3"}) | {"node-4"}

        drained = cluster.admin("drain", "node-2", "--wait", "--timeout", "90")
        assert drained.returncode == 0, drained.stderr
        until(lambda: "node-2" not in cluster.leaders().values(), "the leaders to be known")
        removed = cluster.admin("remove-node", "node-2")
        assert removed.returncode == 0, removed.stderr
    assert set(written.statuses) == {201}, (written.statuses, written.errors[:3])

    topology = cluster.topology(fourth)
    assert {node["node_id"] for node in topology["nodes"]} == {"node-1", "node-3", "node-4"}
    second = cluster.node("node-2")
    if process.alive(second):
        cluster.stop(second)
    cluster.nodes.remove(second)
    process.spawn(second)
    until(lambda: not process.alive(second), "the end of a node that was removed")
    assert "was removed from the cluster" in Path(second.log).read_text()
    for name in list(written.acknowledged)[:200]:
        assert cluster.get(fourth, name).status_code == 200


@pytest.mark.usefixtures("encrypted_nodes")
def test_a_replica_that_missed_more_than_the_log_keeps_gets_a_snapshot(tmp_path: Path) -> None:
    settings = {"raft.log_retain_bytes": str(1 << 20), "raft.log_compact_bytes": str(1 << 20)}
    with Cluster.formed(tmp_path / "cluster", shards=2, settings=settings) as cluster:
        lagging = cluster.nodes[2]
        cluster.stop(lagging)
        names = [urn(number, "many") for number in range(4000)]
        for start in range(0, len(names), 500):
            cluster.put_all(cluster.nodes[0], {name: {"text": "x" * 2000} for name in names[start : start + 500]})
            time.sleep(0.6)  # the log is looked at for compaction twice a second
        cluster.start(lagging)
        until(lambda: '"snapshot.installed"' in Path(lagging.log).read_text(), "a snapshot", 60)
        cluster.whole()

        def served_here() -> bool:
            answers = [cluster.get(lagging, name, consistency="eventual") for name in names[::500]]
            return all(a.status_code == 200 and a.headers["Themis-Node"] == lagging.id for a in answers)

        until(served_here, "the data on the node that lagged")


def test_a_read_replica_serves_reads_and_never_leads(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", shards=2, read_replicas=1) as cluster:
        reader = cluster.nodes[3]
        topology = cluster.topology()
        assert {node["node_id"]: node["kind"] for node in topology["nodes"]}["node-4"] == "read_replica"

        def learns() -> bool:
            places = [place for shard in cluster.topology()["shards"] for place in shard["replicas"]]
            wanted = {"node_id": "node-4", "role": "learner"}
            return sum(1 for place in places if place == wanted) == 2

        until(learns, "a learner of each shard")
        cluster.whole()
        name = urn()
        session = cluster.put(cluster.nodes[0], name, {"a": 1}).headers["Themis-Session"]

        def answered() -> bool:
            answer = cluster.get(reader, name, {"Themis-Session": session}, consistency="bounded", max_lag_ms=2000)
            assert answer.json() == {"a": 1}
            role: str = answer.headers["Themis-Role"]
            return role == "learner"

        until(answered, "an answer of the learner")
        assert cluster.get(reader, name).headers["Themis-Role"] == "leader"
        for node in cluster.nodes[:2]:
            cluster.kill(node)
        assert "node-4" not in {leader for leader in cluster.leaders().values() if leader}


def test_a_command_that_cannot_be_done_says_why(cluster: Cluster) -> None:
    def refused(*arguments: str) -> str:
        done: subprocess.CompletedProcess[str] = cluster.admin(*arguments)
        assert done.returncode == 1, done.stdout
        return done.stderr

    assert "node_not_found" in refused("drain", "nobody")
    assert "node_in_use" in refused("remove-node", "node-1")
    assert "placement_refused" in refused("replace-replica", "shard_001", "node-1", "node-2")
    assert "shard_not_found" in refused("transfer-leader", "shard_777")


def test_a_founder_that_lost_its_directory_does_not_found_a_second_cluster_in_silence(own_cluster: Cluster) -> None:
    first, second, _ = own_cluster.nodes
    own_cluster.stop(first)
    Path(first.data).rename(f"{first.data}.lost")
    process.spawn(first)

    def estranged() -> bool:
        try:
            answer = own_cluster.ask(first, "GET", "/health/ready")
        except httpx.HTTPError:
            return False
        return answer.status_code == 503 and "another" in answer.json()["detail"]

    until(estranged, "a node that knows that it is alone")
    assert "\nthemis_ready 0.0\n" in own_cluster.ask(first, "GET", "/metrics").text
    refused = own_cluster.put(first, urn(), {"a": 1})
    assert (refused.status_code, refused.json()["code"]) == (503, "not_ready")
    for operation in OPERATIONS:
        answer = own_cluster.ask(first, operation.method, operation.path)
        assert answer.status_code == (200 if operation.path in ("/health/live", "/metrics") else 503), operation.path
    written = own_cluster.put(second, urn(), {"a": 1})
    assert written.status_code == 201, written.text

    own_cluster.kill(first)
    Path(first.data).rename(f"{first.data}.second")
    Path(f"{first.data}.lost").rename(first.data)
    own_cluster.start(first)
    own_cluster.whole()


def _led_by_a_newcomer(cluster: Cluster) -> NodeState:
    """Let nodes join, and one of them lead the metadata; return it."""
    token = join_token(cluster)
    joined = []
    for name in ("node-4", "node-5"):  # two, as an even number of voters is not made
        joined.append(newcomer(cluster, name, token))
        process.spawn(joined[-1])
        cluster.nodes.append(joined[-1])
    for node in joined:
        process.wait_ready(node)
    fourth = joined[0]

    def moved() -> bool:
        return cluster.admin("transfer-leader", "metadata", fourth.id, node=fourth).returncode == 0

    until(moved, "a newcomer that leads the metadata")
    return fourth


def test_a_node_that_was_restored_from_an_old_copy_is_a_finding(own_cluster: Cluster, tmp_path: Path) -> None:
    cluster = own_cluster
    restored, other = cluster.nodes[2], cluster.nodes[0]
    names = [urn(number) for number in range(100)]
    assert {cluster.put(other, name, {"a": 1}).status_code for name in names} == {201}
    cluster.stop(restored)
    shutil.copytree(restored.data, tmp_path / "copy")
    cluster.start(restored)
    cluster.whole()
    assert {cluster.put(other, name, {"a": 2}).status_code for name in names} == {200}
    until(lambda: cluster.admin("status").returncode == 0, "a cluster without findings")

    cluster.stop(restored)
    shutil.rmtree(restored.data)
    shutil.copytree(tmp_path / "copy", restored.data)
    cluster.start(restored)

    until(lambda: "restored from an old copy" in cluster.admin("status", node=other).stdout, "a finding")
    assert f"remove-node {restored.id} --force" in cluster.admin("status", node=other).stdout


def test_a_node_that_was_away_finds_back_to_a_newcomer_that_leads_the_metadata(own_cluster: Cluster) -> None:
    cluster = own_cluster
    away = cluster.nodes[2]
    cluster.kill(away)
    fourth = _led_by_a_newcomer(cluster)

    def leader(asked: NodeState) -> str | None:
        found: str | None = cluster.ask(asked, "GET", "/api/admin/status").json()["metadata"]["leader"]
        return found

    def found_back() -> bool:
        known = {node["node_id"] for node in cluster.topology(away)["nodes"]}
        # The newcomer may have lost the lead again; then it knows to whom.
        return known == {node.id for node in cluster.nodes} and leader(away) == leader(fourth) is not None

    cluster.start(away)
    until(found_back, "the nodes that joined to be known", 20)
    cluster.whole()
    assert cluster.put(away, urn(), {"a": 1}).status_code == 201


def test_a_node_that_was_stopped_while_it_joined_gets_the_metadata_of_a_newcomer(own_cluster: Cluster) -> None:
    cluster = own_cluster
    half = newcomer(cluster, "node-6", join_token(cluster))
    port = half.settings["peer.port"]
    # Admitted, it waits for the metadata, which nobody can send it: it listens where nobody looks.
    half.settings |= {"peer.port": "0", "peer.advertise": half.peer}
    process.spawn(half)
    until(lambda: "cluster.joined" in Path(half.log).read_text(), "the node to be admitted")
    cluster.kill(half)
    half.settings |= {"peer.port": port, "peer.advertise": ""}
    cluster.nodes.append(half)
    _led_by_a_newcomer(cluster)

    cluster.start(half)

    cluster.whole()
    assert cluster.put(half, urn(), {"a": 1}).status_code == 201


def test_a_node_that_comes_back_with_another_address_is_taken_in(own_cluster: Cluster) -> None:
    cluster = own_cluster
    moved = cluster.nodes[2]
    port = str(int(moved.peer.rpartition(":")[2]) + 10)
    cluster.stop(moved)
    moved.settings["peer.port"] = port
    cluster.start(moved)

    def entered() -> bool:
        found = json.loads(cluster.admin("nodes", "-o", "json", node=cluster.nodes[0]).stdout)["items"]
        return any(node["node_id"] == moved.id and node["peer"].endswith(f":{port}") for node in found)

    until(entered, "its new address in the topology", 60)
    cluster.whole()
    until(lambda: cluster.admin("status").returncode == 0, "all to be well", 60)


@pytest.mark.slow
@pytest.mark.usefixtures("encrypted_nodes")
def test_a_node_without_a_key_joins_an_encrypted_cluster_only_if_it_is_allowed_to(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=2, shards=1) as cluster:

        def without_key(name: str) -> NodeState:
            node = newcomer(cluster, name, join_token(cluster))
            del node.settings["encryption.key_file"]
            return node

        node = without_key("node-3")
        assert "this cluster is encrypted" in _refused(node)
        assert len(cluster.topology()["nodes"]) == 2
        Path(node.log).unlink()
        node.settings["encryption.allow_plaintext"] = "true"
        cluster.nodes.append(node)
        cluster.start(node)
        assert "this cluster is encrypted" in _refused(without_key("node-4"))


@pytest.mark.full
@pytest.mark.timeout(600)
def test_a_zone_that_joins_last_makes_the_loss_of_the_largest_survivable(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path / "cluster", nodes=3, racks=2, shards=3) as cluster:
        survivor = cluster.nodes[1]

        def status(*expected: str) -> str:
            def is_shown() -> bool:
                done = cluster.admin("status", node=survivor)
                shown.append(done.stdout)
                return all(text in done.stdout for text in expected)

            shown: list[str] = []
            until(is_shown, " and ".join(expected), 180)
            return shown[-1]

        # Two zones allow nothing better, so the status is clean.
        shown = status("No problems found.")
        assert "survives  the loss of rack rack2\n" in shown
        assert "at risk   the loss of rack rack1 stops metadata, shard_001, shard_002, shard_003\n" in shown

        with load(cluster, [survivor], writers=1) as written:
            for name, rack in (("node-4", "rack1"), ("node-5", "rack3")):
                cluster.nodes.append(newcomer(cluster, name, join_token(cluster), **{"node.rack": rack}))
                cluster.start(cluster.nodes[-1])
            status("survives  the loss of any one rack of 3", "No problems found.")

        for name in ("node-1", "node-3", "node-4"):
            cluster.kill(cluster.node(name))

        # A new collection needs the metadata, and the reads need every shard.
        until(lambda: cluster.put(survivor, urn(collection="later"), {}).is_success, "a write without the zone", 60)
        until(lambda: all(cluster.get(survivor, name).is_success for name in list(written.acknowledged)[::10]), "reads")
        status("survives  the loss of rack rack1\n", "at risk   the loss of rack rack3 stops metadata, shard_001")
