"""Colocated namespaces on real nodes: mixed releases, the released SDK, and quorum loss."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from server.tests.cluster.harness import Cluster, until
from server.tests.cluster.test_recovery import applied, lose, planned, surveyed
from tools import previous

pytestmark = pytest.mark.slow

_ACME = {"name": "acme", "placement": "colocated"}
_COLLECTIONS = "/namespaces/acme/collections"
_RELEASED_CLIENT = """
import sys, themis
keys = [f"k{n}" for n in range(24)]
with themis.ThemisClient(sys.argv[1:], namespace="acme") as db:
    db.batch_put("document", "things", {key: {"n": 1} for key in keys}).raise_for_errors()
    assert list(db.batch_get("document", "things", keys, consistency="eventual")) == [{"n": 1}] * 24
    first = db.put("document", "things", "once", {}, idempotency_key="once")
    input(themis.__version__ + "\\n")
    assert db.put("document", "things", "once", {}, idempotency_key="once").version == first.version
    db.batch_put("document", "things", {key: {"n": 2} for key in keys}).raise_for_errors()
    input("written\\n")
    for key in keys[:6]:
        try:
            print(db.get("document", "things", key, consistency="eventual", timeout=2))
        except themis.ThemisError:
            print("refused")
"""


def test_a_cluster_of_two_releases_serves_a_colocated_tenant(tmp_path: Path) -> None:
    with Cluster.formed(tmp_path, program=str(previous.prepare().program)) as cluster:
        upgraded = cluster.nodes[0]
        cluster.stop(upgraded)
        cluster.install(upgraded)
        cluster.start(upgraded)
        cluster.whole()

        cluster.ask(upgraded, "POST", "/namespaces", json=_ACME).raise_for_status()
        count = "UPSERT {_key: 'a'} INSERT {_key: 'a', n: 1} UPDATE {n: OLD.n + 1} IN things RETURN NEW.n"
        for expected, node in enumerate(cluster.nodes, 1):
            answer = cluster.ask(node, "POST", "/query/aql", json={"namespace": "acme", "query": count})
            assert answer.json().get("results") == [expected], answer.text


def test_a_lagging_follower_serves_the_released_sdk_nothing_stale_and_is_recovered(tmp_path: Path) -> None:
    released = previous.known("0.4")  # the last SDK that does not know placements
    previous.unpack(released, tmp_path)
    environment = {**os.environ, "PYTHONPATH": str(tmp_path / "clients/python/src")}
    with Cluster.formed(tmp_path / "cluster", settings={"catalog.default_placement": "colocated"}) as cluster:
        *others, follower = cluster.nodes
        command = [sys.executable, "-c", _RELEASED_CLIENT, *[node.endpoint for node in reversed(cluster.nodes)]]
        with subprocess.Popen(
            command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as sdk:
            assert sdk.stdout.readline().strip() == released.version
            acme = cluster.ask(follower, "GET", "/namespaces/acme").json()
            echo, entity = {"Themis-Placement": f"acme={acme['placement_key']}"}, f"{_COLLECTIONS}/things/entities/k0"
            target = "shard_002" if acme["shard"] == "shard_001" else "shard_001"
            cluster.ask(follower, "POST", "/api/admin/namespaces/acme/move", json={"shard": target}).raise_for_status()
            until(lambda: cluster.ask(follower, "GET", "/namespaces/acme").json()["shard"] == target, "the move", 90)

            def serves_first_write() -> bool:
                found = cluster.ask(follower, "GET", f"{entity}?consistency=eventual", headers=echo)
                return found.json() == {"n": 1} and found.headers["Themis-Node"] == follower.id

            until(serves_first_write, "the follower to have the tenant")
            assert cluster.admin("rebalance-status", "--watch").returncode == 0
            cluster.stop(follower)
            print(file=sdk.stdin, flush=True)
            assert sdk.stdout.readline() == "written\n"
            lost = cluster.ask(others[0], "POST", _COLLECTIONS, json={"name": "late", "model": "document"}).json()
            lose(cluster, others)
            cluster.start(follower)
            assert serves_first_write()
            assert sdk.communicate("\n")[0].splitlines() == ["refused"] * 6

        cluster.stop(follower)
        planned(tmp_path / "plan.json", [surveyed(follower, tmp_path)], others)
        applied(follower, tmp_path / "plan.json")
        cluster.start(follower)
        until(lambda: cluster.ask(follower, "GET", entity).json() == {"n": 1}, "the recovered tenant")
        again = cluster.ask(follower, "POST", _COLLECTIONS, json={"name": "late", "model": "document"}).json()
        assert again["id"] > lost["id"]
