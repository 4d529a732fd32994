"""Nodes with seeds found a cluster in etcd, and never a second one over it."""

from __future__ import annotations

import shutil
from pathlib import Path

from server.tests import etcd
from server.tests.cluster.test_seeds import admin, get, wait_until_waiting
from server.tests.process import Fleet
from tools import ports


def test_init_founds_one_cluster_in_etcd(tmp_path: Path) -> None:
    secret, base = tmp_path / "secret", ports.block()
    secret.write_text("0123456789abcdef" * 2)
    init = ("init", "--secret-file", str(secret))
    with etcd.running("3.4", tmp_path / "etcd") as store, Fleet(tmp_path / "nodes") as fleet:
        certificate, key = store.authority.issue("themis")
        shared = {
            "cluster.seeds": f"127.0.0.1:{base + 1000}",
            "cluster.secret_file": secret,
            "peer.allow_insecure": True,
            "shards.count": 1,
            "shards.replicas": 1,
            "metadata.store": "etcd",
            "metadata.etcd_endpoints": store.members[0].endpoint,
            "metadata.etcd_ca": store.authority.certificate,
            "metadata.etcd_cert": certificate,
            "metadata.etcd_key": key,
            "metadata.etcd_timeout_s": 30,
        }
        nodes = [fleet.node(settings=shared | {"node.id": f"n{n}", "peer.port": base + 1000 + n}) for n in range(2)]
        seed = nodes[0]
        for number, node in enumerate(nodes):
            node.port = base + number
            node.spawn()
        for node in nodes:
            wait_until_waiting(node)

        done = admin(seed, *init)
        assert done.returncode == 0, done.stderr
        for node in nodes:
            node.wait_ready()
        assert ["cluster.joined" in node.output() for node in nodes] == [False, True]

        fleet.close()
        shutil.rmtree(seed.data)
        seed.spawn()
        wait_until_waiting(seed)

        assert "exists already" in admin(seed, *init).stdout
        assert "metadata.etcd_prefix" in get(seed, "/health/ready").json()["detail"]
        fleet.check_logs()
