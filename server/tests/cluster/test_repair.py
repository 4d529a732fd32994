"""Nodes with damaged SST files repair themselves, and never give up the last copy."""

from __future__ import annotations

import hashlib
import re
from contextlib import closing, contextmanager
from functools import partial
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, join_token, load, newcomer, until, urn
from server.tests.encryption import files_with, need_extension
from server.tests.unit.repair.tables import damage, flip, write
from themis_server.storage import keys
from themis_server.storage.rocks import RocksEngine, Role
from tools.cluster import log

DOCUMENTS = {urn(n): {"n": n, "text": f"row-{n}-" + hashlib.shake_128(b"%d" % n).hexdigest(300)} for n in range(900)}
SUM = {"query": "FOR i IN [0] RETURN SUM(FOR d IN things RETURN d.n + i + 0 * RAND())", "namespace": "app"}
"""It is not split into fragments, so the node that gets it reads all its own replicas."""
WAIT_S = 90


@contextmanager
def filled(path, *, nodes=3, shards=2, encrypted=False):
    settings = {"storage.scrub_interval_s": "0"}
    with Cluster.formed(
        path / "cluster", nodes=nodes, replicas=nodes, shards=shards, encrypted=encrypted, settings=settings
    ) as cluster:
        cluster.expected_errors = {"storage.damaged", "task.failed"}  # a background task may meet the damage
        cluster.put_all(cluster.nodes[0], DOCUMENTS)
        assert cluster.admin("verify-shards", "--checksums").returncode == 0  # all replicas have applied them
        yield cluster


def damage_at(node, marker: bytes, database="data") -> None:
    tables = [table for table in Path(node.data, database).glob("*.sst") if marker in table.read_bytes()]
    assert tables
    for table in tables:
        for found in re.finditer(marker, table.read_bytes()):
            flip(table, found.start())


def restart_damaged(cluster, node, marker=b"row-450-", **settings) -> None:
    cluster.stop(node)
    damage_at(node, marker)
    node.settings = {**node.settings, **settings}
    cluster.start(node)


def rebuilt(node) -> list[str]:
    """Wait for a repair, and return what it took from peers."""

    def repairs():
        return [event for event in log.events(Path(node.log)) if event.get("event") == "storage.repaired"]

    until(repairs, f"the repair of {node.id}", WAIT_S)
    return repairs()[0]["rebuilt"]


def await_finding(cluster, node, text: str) -> None:
    until(lambda: text in str(cluster.ask(node, "GET", "/api/admin/status").json()["findings"]), text, WAIT_S)


def read_all(cluster, node, names) -> dict:
    found, names = {}, list(names)
    for start in range(0, len(names), 500):
        items = cluster.ask(node, "POST", "/batch/get", json={"urns": names[start : start + 500]}).json()["items"]
        found |= {item["urn"]: item.get("doc") for item in items}
    return found


def is_written(cluster, name, document) -> bool:
    return cluster.put(cluster.nodes[-1], name, document).is_success


def assert_whole(cluster, node, documents=DOCUMENTS) -> None:
    until(lambda: not cluster.ask(node, "GET", "/api/admin/status").json()["findings"], "health", WAIT_S)
    verified = cluster.admin("verify-shards", "--checksums")
    assert verified.returncode == 0, verified.stdout + verified.stderr
    assert read_all(cluster, node, documents) == documents


@pytest.mark.parametrize("encrypted", [False, pytest.param(True, marks=pytest.mark.slow)])
def test_a_query_meets_damage_and_the_node_is_rebuilt_under_load(tmp_path, encrypted):
    if encrypted:
        need_extension()
    with filled(tmp_path, encrypted=encrypted) as cluster:
        node = cluster.nodes[0]
        cluster.stop(node)
        damage(Path(node.data, "data"))
        cluster.start(node)

        with load(cluster, cluster.nodes, writers=2) as written:
            answer = cluster.ask(node, "POST", "/query/aql", json=SUM, timeout_s=60)
            assert answer.json().get("results") == [sum(range(900))], answer.text
            assert rebuilt(node) == ["shard_001"]

        assert_whole(cluster, node)
        assert None not in read_all(cluster, node, written.acknowledged).values()
        assert f"{node.id} repaired damaged data" in cluster.admin("status").stdout
        assert cluster.metric(node, "themis_storage_repairs_total") >= 1
        assert bool(files_with(b"row-", Path(node.data))) != encrypted


@pytest.mark.slow
def test_each_node_in_turn_is_rebuilt_after_a_read_a_write_or_the_scrub(tmp_path):
    with filled(tmp_path) as cluster:
        reader, writer, idle = cluster.nodes
        restart_damaged(cluster, reader)
        assert cluster.get(reader, urn(450), consistency="eventual").json() == DOCUMENTS[urn(450)]
        assert len(rebuilt(reader)) == 1

        restart_damaged(cluster, writer)
        assert cluster.put(reader, urn(450), {"n": -1}).status_code == 200
        assert len(rebuilt(writer)) == 1

        restart_damaged(cluster, idle, b"row-300-", **{"storage.scrub_interval_s": "1"})
        assert len(rebuilt(idle)) == 1
        assert_whole(cluster, idle, DOCUMENTS | {urn(450): {"n": -1}})


@pytest.mark.slow
def test_compactions_meet_damage_on_two_of_three_nodes(tmp_path):
    with filled(tmp_path) as cluster:
        for node in cluster.nodes[:2]:
            restart_damaged(cluster, node, **{"storage.write_buffer_bytes": str(1 << 20)})
        more = {urn(n, "more"): {"text": "x" * 500_000} for n in range(14)}
        for name, document in more.items():
            until(partial(is_written, cluster, name, document), "a write", WAIT_S)

        assert [len(rebuilt(node)) for node in cluster.nodes[:2]] == [1, 1]
        assert_whole(cluster, node, DOCUMENTS | more)


@pytest.mark.slow
def test_a_leader_meets_damage_while_it_sends_a_snapshot(tmp_path):
    with filled(tmp_path, shards=1) as cluster:
        node = cluster.nodes[0]
        restart_damaged(cluster, node)
        until(lambda: cluster.admin("transfer-leader", "shard_001", node.id).returncode == 0, "a transfer", WAIT_S)

        learner = newcomer(cluster, "node-4", join_token(cluster), **{"node.kind": "read_replica"})
        cluster.nodes.append(learner)
        cluster.start(learner)

        assert rebuilt(node) == ["shard_001"]
        assert_whole(cluster, learner)


@pytest.mark.slow
def test_a_node_starts_with_damaged_metadata_and_rebuilds_it(tmp_path):
    with filled(tmp_path) as cluster:
        # The second marker is in the topology, also in the copy by which a starting node finds its peers.
        for node, marker in zip(cluster.nodes, [b"app/things", b"datacenter"], strict=False):
            restart_damaged(cluster, node, marker)
            assert "the metadata group" in rebuilt(node)
            assert cluster.put(node, urn(1, f"of_{node.id[-1]}"), {}).status_code == 201
            assert_whole(cluster, node)


@pytest.mark.slow
def test_the_metadata_of_its_running_leader_is_rebuilt(tmp_path):
    with filled(tmp_path) as cluster:
        node, more = cluster.nodes[0], {urn(n, "more"): {"text": "x" * 100_000} for n in range(60)}
        cluster.put_all(node, more)
        # Each ends a block, so the second has one to itself, which no background task keeps in the cache.
        for collection, text in [("things", "padding"), ("more", "cold-block")]:
            where, schema = f"/namespaces/app/collections/{collection}/schema", {"description": text + "x" * 20_000}
            assert cluster.ask(node, "PUT", where, json={"schema": schema}).status_code == 200
        small_caches = {"storage.block_cache_bytes": str(1 << 20), "storage.entity_cache_bytes": "0"}
        cluster.stop(node)
        node.settings = {**node.settings, **small_caches}
        cluster.start(node)
        until(lambda: cluster.admin("transfer-leader", "metadata", node.id).returncode == 0, "a transfer", WAIT_S)
        for name in sorted([*more, *more]):  # blocks that are read twice evict those that the start has read
            cluster.get(node, name, consistency="eventual")

        damage_at(node, b"cold-block")
        damage_at(node, b"row-450-")
        cluster.ask(node, "POST", "/query/aql", json=SUM, timeout_s=60)  # starts the survey

        assert "the metadata group" in rebuilt(node)
        assert_whole(cluster, node)
        assert "cold-block" in cluster.ask(node, "GET", where).text
        assert cluster.put(node, urn(1, "created_later"), {}).status_code == 201


@pytest.mark.slow
def test_a_repair_resumes_after_a_kill_and_waits_for_one_peer(tmp_path):
    with filled(tmp_path) as cluster:
        node, second, third = cluster.nodes
        slowly = {"raft.snapshot_bytes_per_s": "65536", "storage.scrub_interval_s": "1"}
        settings = node.settings
        restart_damaged(cluster, node, **slowly)
        await_finding(cluster, second, "is being repaired")
        until(Path(node.data, "data/repair/building").exists, "the copy", WAIT_S)
        for one in cluster.nodes:
            cluster.kill(one)

        node.settings = settings
        cluster.start(node)
        await_finding(cluster, node, "no intact replica")
        assert cluster.metric(node, "themis_storage_damaged") == 1

        cluster.start(second)
        assert len(rebuilt(node)) == 1
        until(lambda: read_all(cluster, node, DOCUMENTS) == DOCUMENTS, "all rows from two nodes", WAIT_S)
        cluster.start(third)
        assert_whole(cluster, node)


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "finding"), [(1, "has no other replica"), (3, "damaged too")])
def test_without_an_intact_copy_the_readable_rows_are_kept_and_served(tmp_path, nodes, finding):
    with filled(tmp_path, nodes=nodes) as cluster:
        for node in cluster.nodes:
            cluster.stop(node)
            damage_at(node, b"row-450-")
            node.settings = {**node.settings, "storage.scrub_interval_s": "1"}
        for node in cluster.nodes:
            cluster.start(node)
        for node in cluster.nodes:
            await_finding(cluster, node, finding)

        until(lambda: cluster.get(node, urn(450)).json()["code"] == "data_damaged", "a clear error", WAIT_S)
        assert cluster.put(node, urn(450), {}).json()["code"] == "data_damaged"
        assert cluster.ask(node, "POST", "/query/aql", json=SUM, timeout_s=60).json()["code"] == "data_damaged"
        readable = {urn(n): DOCUMENTS[urn(n)] for n in [*range(400), *range(500, 900)]}
        assert read_all(cluster, node, readable) == readable
        assert cluster.put(node, urn(1), {}).status_code == 200

        assert cluster.ask(node, "DELETE", "/namespaces/app/collections/things").is_success
        for node in cluster.nodes:
            rebuilt(node)
        assert_whole(cluster, node, {})


@pytest.mark.slow
def test_a_compaction_meets_damage_among_discarded_log_entries(tmp_path):
    with filled(tmp_path, nodes=1) as cluster:
        [node] = cluster.nodes
        cluster.stop(node)
        node.settings = {**node.settings, "storage.write_buffer_bytes": str(1 << 20)}
        with closing(RocksEngine(Path(node.data, "raft"), Role.LOG)) as raft:
            write(raft, {keys.log_entry(9, index): b"entry-%d-" % index * 500 for index in range(9)})
            raft.flush()
            write(raft, {}, [keys.log_range(9, 0, 9)])
        damage_at(node, b"entry-4-", "raft")
        cluster.start(node)

        more = {urn(n, "more"): {"text": "x" * 500_000} for n in range(14)}
        assert all(is_written(cluster, name, document) for name, document in more.items())

        assert rebuilt(node) == []
        cluster.kill(node)
        cluster.start(node)
        assert_whole(cluster, node, DOCUMENTS | more)


@pytest.mark.slow
def test_a_write_that_the_only_replica_cannot_apply_leaves_the_other_shards_running(tmp_path):
    with filled(tmp_path, nodes=1) as cluster:
        [node] = cluster.nodes
        restart_damaged(cluster, node)
        assert cluster.put(node, urn(450), {}).json()["code"] == "outcome_unknown"

        for _ in range(2):
            await_finding(cluster, node, "shard_002 has no other replica")
            assert {cluster.get(node, urn(n)).json().get("code") for n in range(20)} == {None, "data_damaged"}
            cluster.kill(node)
            cluster.start(node)


@pytest.mark.slow
@pytest.mark.parametrize(("lost", "encrypted"), [("CURRENT", False), ("*.sst", True)])
def test_a_state_that_cannot_be_opened_is_rebuilt_with_the_writes_that_only_its_log_has(tmp_path, lost, encrypted):
    if encrypted:
        need_extension()
    with filled(tmp_path, encrypted=encrypted) as cluster:
        node, second, behind = cluster.nodes
        cluster.stop(node)
        cluster.start(node)  # now it has SST files
        cluster.stop(behind)
        documents = DOCUMENTS | {urn(n): {"n": -n} for n in range(20)}
        cluster.put_all(node, {urn(n): documents[urn(n)] for n in range(20)})
        cluster.kill(node)
        cluster.kill(second)
        min(Path(node.data, "data").glob(lost)).unlink()

        cluster.start(behind)
        cluster.start(node)
        assert rebuilt(node) == ["the metadata group", "shard_001", "shard_002"]
        until(lambda: read_all(cluster, node, documents) == documents, "all rows from two nodes", WAIT_S)
        cluster.start(second)
        cluster.kill(node)
        cluster.start(node)
        assert_whole(cluster, node, documents)


@pytest.mark.slow
def test_a_cursor_that_meets_damage_ends_and_its_query_runs_again_during_the_repair(tmp_path):
    with filled(tmp_path, shards=1) as cluster:
        node = cluster.nodes[0]
        restart_damaged(cluster, node, b"row-890-", **{"raft.snapshot_bytes_per_s": "65536"})
        text = "FOR i IN 1..40 RETURN i < 30 ? i : SUM(FOR d IN things RETURN d.n + 0 * i * RAND())"

        def last_page() -> dict:
            query = {"query": text, "namespace": "app", "batch_size": 2}
            page = cluster.ask(node, "POST", "/query/aql", json=query, timeout_s=60).json()
            while page.get("cursor"):
                page = cluster.ask(node, "POST", f"/query/cursor/{page['cursor']}", json={}, timeout_s=60).json()
            return page

        assert "run the query again" in last_page()["detail"]
        assert last_page()["results"] == [sum(range(900))] * 2


@pytest.mark.slow
def test_the_scrub_finds_damage_in_the_raft_log(tmp_path):
    with filled(tmp_path, nodes=1) as cluster:
        [node] = cluster.nodes
        cluster.stop(node)
        node.settings = {**node.settings, "storage.scrub_interval_s": "1"}
        cluster.start(node)
        min(Path(node.data, "raft").glob("*.sst")).unlink()

        assert rebuilt(node) == []
        cluster.kill(node)
        cluster.start(node)
        assert_whole(cluster, node)
