"""Spare nodes keep copies of small data and serve strong reads; a copy that fails or leaves disturbs nothing."""

from __future__ import annotations

import signal
import uuid
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from server.tests.cluster.harness import Cluster, client, keyed, load, until, urn
from server.tests.cluster.test_resharding import run
from themis import ThemisClient
from tools.cluster import process
from tools.cluster.state import NodeState

pytestmark = pytest.mark.slow

KEY = str(uuid.UUID(int=1))
QUERY = "FOR t IN things RETURN t.n"


@pytest.fixture(scope="module")
def formed(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    settings = {"cluster.split_after_s": "6", "cluster.split_cpu": "64"}
    with Cluster.formed(tmp_path_factory.mktemp("copies"), nodes=5, shards=0, settings=settings) as cluster:
        until(lambda: len(members(cluster, "learner")) == 2, "a copy on each spare node", 120)
        yield cluster


@pytest.fixture
def cluster(formed: Cluster) -> Iterator[Cluster]:
    with formed.borrowed():
        yield formed


def members(cluster: Cluster, role: str) -> list[NodeState]:
    (shard,) = cluster.topology()["shards"]
    return [cluster.node(one["node_id"]) for one in shard["replicas"] if one["role"] == role]


def test_a_copy_serves_the_write_that_was_just_acknowledged(cluster: Cluster) -> None:
    roles = set()
    with ExitStack() as stack:
        writer = stack.enter_context(client(members(cluster, "voter")[0]))
        readers = [stack.enter_context(client(node)) for node in members(cluster, "learner")]
        for n in range(100):
            assert writer.put(f"/entity/{urn(0)}", json={"n": n}, headers=keyed()).is_success
            answer = readers[n % 2].get(f"/entity/{urn(0)}")
            assert answer.json()["n"] == n
            roles.add(answer.headers["Themis-Role"])

    assert "learner" in roles


def test_the_sdk_spreads_strong_reads_and_queries_over_all_nodes(cluster: Cluster) -> None:
    with ThemisClient([cluster.nodes[0].endpoint]) as db:
        db.create_namespace("tenant", placement="colocated", auto_create_collections=True)
        tenant, served = db.with_options(namespace="tenant"), set()
        tenant.put("document", "things", KEY, {"n": 1})
        before = [cluster.metric(node, "themis_queries_total") for node in cluster.nodes]

        def is_spread() -> bool:
            for _ in range(20):
                served.add(tenant.get_entity("document", "things", KEY).node)
                assert tenant.query(QUERY) == [1]
            after = [cluster.metric(node, "themis_queries_total") for node in cluster.nodes]
            return len(served) == 5 and all(new > old for new, old in zip(after, before, strict=True))

        until(is_spread, "every node to serve a read and a query", 120)


@pytest.mark.core
@pytest.mark.parametrize("fault", ["killed", "frozen"])
def test_a_copy_that_fails_costs_no_request_and_returns_nothing_old(cluster: Cluster, fault: str) -> None:
    victim, voters = members(cluster, "learner")[0], members(cluster, "voter")
    with ThemisClient([node.endpoint for node in cluster.nodes], namespace="app", timeout=120) as db:
        db.put("document", "things", KEY, {"n": 0})
        with load(cluster, voters, writers=1) as written:
            (cluster.kill if fault == "killed" else cluster.pause)(victim)
            try:
                for n in range(1, 21):
                    db.put("document", "things", KEY, {"n": n})
                    assert (db.get("document", "things", KEY), db.query(QUERY)) == ({"n": n}, [n])
            finally:
                cluster.start(victim) if fault == "killed" else process.send(victim, signal.SIGCONT)
            assert cluster.get(victim, urn(0)).json()["n"] == 20

    assert set(written.statuses) == {201}, written.errors[:3]


def test_a_copy_is_replaced_and_takes_over_a_vote(cluster: Cluster) -> None:
    cluster.put_all(cluster.nodes[0], {urn(n): {"n": n} for n in range(50)})
    copy, voter = members(cluster, "learner")[0], members(cluster, "voter")[0]

    run(cluster, f"replace-replica shard_001 {copy.id} --wait")
    until(lambda: copy in members(cluster, "learner"), "a new copy", 120)
    cluster.whole()
    run(cluster, f"replace-replica shard_001 {voter.id} {copy.id} --wait")
    until(lambda: voter in members(cluster, "learner"), "a copy in place of the vote", 120)
    cluster.whole()
    run(cluster, f"drain {copy.id} --wait")
    assert (len(members(cluster, "voter")), len(members(cluster, "learner"))) == (3, 1)
    run(cluster, f"undrain {copy.id}")
    until(lambda: copy in members(cluster, "learner"), "its copy to return", 120)
    cluster.whole()

    until(lambda: cluster.admin("verify-shards", "--checksums").returncode == 0, "equal replicas", 120)
    until(lambda: not cluster.ask(copy, "GET", "/api/admin/status").json()["findings"], "a healthy cluster", 120)
