"""The chart's commands, settings and probes carry a cluster through its life, while an application writes to it."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
from bisect import bisect
from collections import Counter
from collections.abc import Callable, Mapping
from contextlib import closing
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from robustness.network import CLIENTS, Network
from server.tests.cluster.chart import application
from server.tests.cluster.chart.kubelet import Kubelet
from server.tests.cluster.chart.programs import render
from server.tests.process import wait_for
from themis_server.security.certificates import make_ca
from themis_server.security.master_keys import create_key_file
from tools.cluster import log

pytestmark = [pytest.mark.full, pytest.mark.timeout(900)]

PODS = ["db-0", "db-1", "db-2"]
PASSWORD = "correct horse battery"
VALUES = {
    "defaults": "0.7",
    "secrets": {"encryption": "master", "backup": "backup"},
    "backup": {"claim": "backups"},
    "settings": {"shards": {"count": 2}, "backup": {"interval_s": 20}},
}


def create_secrets(folder: Path) -> None:
    make_ca(folder / "themis-ca", "themis", now=datetime.now(UTC))
    for key in ("themis-cluster/cluster-secret", "master/master-key", "backup/backup-key"):
        (folder / key).parent.mkdir()
        create_key_file(folder / key)
    (folder / "themis-cluster" / "admin-password").write_text(PASSWORD)


class Release:
    """Does what the StatefulSet controller and an operator would."""

    def __init__(self, kubelet: Kubelet, values: Mapping[str, Any] = VALUES) -> None:
        self.kubelet, self.values = kubelet, values
        self.objects = render(kubelet.folder, values)
        self.token = ""

    def start(self, *names: str) -> None:
        for name in names:
            self.kubelet.start(name, self.objects["StatefulSet"]["spec"]["template"], "abca"[int(name[-1])])

    def wait(self, probe: str, *names: str) -> None:
        for name in names:
            wait_for(partial(self.kubelet.passes, name, probe), f"the {probe} of {name}", 120, 1)

    def admin(self, *arguments: str, pod: str = "db-0", text: str = "") -> subprocess.CompletedProcess[str]:
        inside = self.kubelet.pods[pod]
        variables = inside.variables | {"THEMIS_TOKEN": self.token}
        return self.kubelet.run(inside.host, ["themis-admin", *arguments], variables, text)

    def succeed(self, *arguments: str, **options: str) -> str:
        done = self.admin(*arguments, **options)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout.strip()

    def wait_until_whole(self) -> None:
        self.wait("readinessProbe", *self.kubelet.pods)

        def is_whole() -> bool:
            self.succeed("status", "--wait")
            groups: list[Any] = json.loads(self.succeed("shards", "-o", "json"))["items"]
            groups.append(json.loads(self.succeed("shard", "show", "metadata", "-o", "json")))
            voters = [[one["node_id"][:4] for one in group["replicas"] if one["role"] == "voter"] for group in groups]
            return all(len(machines) == len(set(machines)) == 3 for machines in voters)

        wait_for(is_whole, "voters on three machines in each group", 120, 2)

    def start_init(self) -> None:
        self.kubelet.start("init", self.objects["Job"]["spec"]["template"])

    def finish_init(self) -> str:
        code = self.kubelet.pods["init"].process.wait(120)
        self.kubelet.kill("init")
        output = self.kubelet.log("init").read_text()
        assert code == 0, output
        return output.splitlines()[-1]

    def install(self) -> None:
        self.start_init()
        self.start(*reversed(PODS))
        assert self.finish_init() == "founded the cluster"
        assert "unauthenticated" in self.admin("status").stderr
        self.token = self.succeed("login", "admin", "--password-stdin", text=PASSWORD)
        self.wait_until_whole()

    def change_all_addresses(self) -> None:
        self.kubelet.close()
        self.start(*PODS)
        self.wait_until_whole()

    def lose_volume(self, name: str) -> None:
        self.kubelet.kill(name)
        shutil.rmtree(self.kubelet.folder / "claims" / f"data-{name}")
        self.start(name)
        self.wait("startupProbe", name)
        self.start_init()
        assert "exists already" in self.finish_init()
        self.wait("livenessProbe", name)
        assert not self.kubelet.passes(name, "readinessProbe")
        self.succeed("replace-node", name, "--wait", pod=PODS[PODS.index(name) - 1])
        self.wait_until_whole()

    def upgrade(self, **values: object) -> None:
        self.objects = render(self.kubelet.folder, {**self.values, **values})
        for name in reversed(PODS):
            assert self.kubelet.stop(name) == 0
            self.start(name)
            self.wait("readinessProbe", name)
        self.wait_until_whole()

    def scale_up_and_down(self) -> None:
        self.start("db-3")
        self.wait_until_whole()
        self.succeed("drain", "db-0", "--machine", "--wait")  # so that the new pod has replicas to give back
        self.succeed("undrain", "db-0", "--machine")
        assert "db-3" in self.succeed("shards")
        self.succeed("remove-node", "db-3", "--machine", "--wait")
        self.kubelet.stop("db-3")
        self.wait_until_whole()
        assert "db-3" not in self.succeed("nodes")


def test_no_event_loses_an_acknowledged_write(network: Network, tmp_path: Path) -> None:
    pytest.importorskip("themis_rocks")
    create_secrets(tmp_path / "secrets")
    with closing(Kubelet(tmp_path, network, "db-nodes.default.svc.cluster.local")) as kubelet:
        release = Release(kubelet)
        release.install()
        words = [sys.executable, application.__file__, *(f"https://{name}.{kubelet.domain}:8080" for name in PODS)]
        variables = kubelet.pods["db-0"].variables | {"THEMIS_TOKEN": release.token}
        variables["THEMIS_CA"] = str(tmp_path / "secrets" / "themis-ca" / "ca.pem")
        command = kubelet.command(CLIENTS, words)
        with subprocess.Popen(command, env=variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as writer:
            events: dict[str, Callable[[], None]] = {
                "the founder's volume": partial(release.lose_volume, "db-0"),
                "all pods killed": release.change_all_addresses,
                "the second volume": partial(release.lose_volume, "db-1"),
                "rolling upgrade": partial(release.upgrade, processes=2),
                "the third volume": partial(release.lose_volume, "db-2"),
                "scaling": release.scale_up_and_down,
            }
            began_s = []
            for play in events.values():
                began_s.append(time.time())
                play()
            written = json.loads(writer.communicate(timeout=120)[0])
        release.succeed("verify-shards", "--checksums")
        release.succeed("encryption", "status")
        backups = release.succeed(
            "backup",
            "verify",
            variables["THEMIS_BACKUP_DESTINATION"],
            "--backup-key-file",
            variables["THEMIS_BACKUP_KEY_FILE"],
        )

    failed = Counter(list(events)[bisect(began_s, at_s) - 1] for at_s in written["failed"])
    print(f"{len(written['acknowledged'])} writes were acknowledged; failed: {dict(failed)}")
    assert not failed.keys() & {"rolling upgrade", "scaling"}
    assert "intact" in backups
    assert len(written["acknowledged"]) > 100
    assert set(written["acknowledged"]) <= set(written["stored"])
    logged = [event for name in PODS for event in log.events(kubelet.log(name))]
    assert [event["event"] for event in logged].count("cluster.founded") == 1
    assert [event for event in logged if event["level"] == "error"] == []
