"""Nodes with the same seeds and secret wait for `init`, and one that lost its directory returns by one command."""

from __future__ import annotations

import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import httpx

from server.tests.cluster.harness import ADMIN
from server.tests.process import Fleet, Node
from themis import ThemisClient
from themis_server.storage.directory import DataDirectory
from tools import ports
from tools.waiting import wait_for


def admin(node: Node, *arguments: str) -> subprocess.CompletedProcess[str]:
    command = [str(ADMIN), *arguments, "--endpoint", node.endpoint]
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=180, check=False)


def get(node: Node, path: str) -> httpx.Response:
    return httpx.get(node.endpoint + path, verify=False, timeout=30)


def wait_until_waiting(node: Node) -> None:
    wait_for(lambda: "node.waiting" in node.output() or not node.running, "the node to wait", every_s=0.1)
    assert node.running, node.output()


def stop_and_read_raft_id(node: Node) -> int:
    assert node.stop() == 0
    directory = DataDirectory(node.data)
    try:
        return directory.existing().raft_id
    finally:
        directory.close()


def test_a_cluster_is_founded_once_and_its_founder_returns_without_its_data(fleet: Fleet, tmp_path: Path) -> None:
    secret, base = tmp_path / "secret", ports.block()
    secret.write_text("0123456789abcdef" * 2)
    shared = {
        "cluster.seeds": ",".join(f"127.0.0.1:{base + 1000 + number}" for number in range(3)),
        "cluster.secret_file": secret,
        "peer.allow_insecure": True,
        "shards.count": 2,
    }
    nodes = [fleet.node(settings=shared | {"node.id": f"n{n}", "peer.port": base + 1000 + n}) for n in range(3)]
    founder, other, _ = nodes
    init = ("init", "--secret-file", str(secret))
    for number, node in enumerate(nodes):
        node.port = base + number
        node.spawn()
    for node in nodes:
        wait_until_waiting(node)
    live = get(founder, "/health/live").json()
    assert "themis-admin init" in get(founder, "/health/ready").json()["detail"]

    with ThreadPoolExecutor() as pool:
        results = list(pool.map(lambda node: admin(node, *init), nodes[:2]))
    assert [result.returncode for result in results] == [0, 0], results
    for node in nodes:
        node.wait_ready()
    assert ["cluster.founded" in node.output() for node in nodes] == [True, False, False]
    assert get(founder, "/health/live").json()["status"] == live["status"]

    def is_replicated() -> bool:
        groups = [get(other, f"/api/admin/shards/{name}").json() for name in ("metadata", "shard_001", "shard_002")]
        return all(one.get("settled") and [r["role"] for r in one["replicas"]] == ["voter"] * 3 for one in groups)

    wait_for(is_replicated, "three voters in each group", every_s=0.3)
    with ThemisClient([other.endpoint]) as db:
        db.put("document", "users", "alice", {"name": "Alice"})
    lost_id = stop_and_read_raft_id(founder)
    shutil.rmtree(founder.data)
    founder.spawn()
    wait_until_waiting(founder)

    assert "exists already" in admin(founder, *init).stdout
    assert get(founder, "/topology").status_code == 503
    with ThemisClient([node.endpoint for node in nodes]) as db:
        assert db.get("document", "users", "alice") == {"name": "Alice"}

    replaced = admin(other, "replace-node", "n0", "--wait")
    assert replaced.returncode == 0, replaced.stderr
    founder.wait_ready()
    wait_for(is_replicated, "three voters in each group", every_s=0.3)
    assert "nothing was changed" in admin(other, "replace-node", "n0").stderr
    assert stop_and_read_raft_id(founder) != lost_id
