"""A release of the Helm chart. This class does what the StatefulSet's controller would."""

from __future__ import annotations

import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cached_property
from typing import Any

from server.tests.cluster.deploy.deployment import WAIT_S, Deployment
from server.tests.cluster.deploy.kubelet import Kubelet
from server.tests.cluster.deploy.programs import render
from themis_server.security.master_keys import create_key_file

_SECRETS = {
    "themis-ca": ("ca.pem", "ca-key.pem"),
    "themis-cluster": ("cluster-secret", "admin-password"),
    "themis-master": ("master-key",),
    "themis-backup": ("backup-key",),
}


class Chart(Deployment):
    domain = "db-nodes.default.svc.cluster.local"

    @cached_property
    def _kubelet(self) -> Kubelet:
        return Kubelet(self.site, self.domain, self.secrets, _SECRETS)

    def _template(self, kind: str, **values: object) -> Any:
        settings = dict(self.settings)
        values |= {"processes": settings.pop("node.processes", 1)}
        sections: dict[str, dict[str, Any]] = {}
        for name, value in settings.items():
            section, key = name.split(".")
            sections.setdefault(section, {})[key] = value
        values |= {
            "image": {"repository": "themis-server", "tag": self.release},
            "nodes": len(self.nodes),
            "secrets": {"encryption": "themis-master" if self.is_encrypted else "", "backup": "themis-backup"},
            "backup": {"claim": "backups"},
            "settings": sections,
            "preStopSeconds": 1,
        }
        return render(self.site.folder, values)[kind]["spec"]["template"]

    def start(self, node: str, **values: object) -> None:
        template = self._template("StatefulSet", **values)
        self.containers[node] = self._kubelet.start(node, template, "abca"[int(node[-1])])

    def stop(self, node: str) -> None:
        was_running = self.containers[node].process.poll() is None
        assert self._kubelet.stop(node) == 0 or not was_running, self.log(node)

    def kill(self, node: str) -> None:
        self._kubelet.kill(node)

    def crash(self, node: str) -> None:
        self.kill(node)
        self.start(node)

    def init(self) -> str:
        job = self._kubelet.start("init", self._template("Job"))
        assert job.process.wait(WAIT_S) == 0, self.log("init")
        self.kill("init")
        return self.log("init").splitlines()[-1]

    def lets_rollout_continue(self, node: str, timeout_s: int) -> bool:
        deadline_s = time.monotonic() + timeout_s
        while not self._kubelet.passes(node, "readinessProbe"):
            if time.monotonic() > deadline_s or self.containers[node].process.poll() is not None:
                return False
            time.sleep(1)
        return all(self._kubelet.passes(node, probe) for probe in ("startupProbe", "livenessProbe"))

    def run(self, script: str, node: str = "db-0") -> subprocess.CompletedProcess[str]:
        return self._kubelet.run(node, ["bash", "-eo", "pipefail", "-c", script], THEMIS_TOKEN=self.token)

    @contextmanager
    def offline(self, *nodes: str) -> Iterator[None]:
        self._recreate(nodes, maintenance=True)
        assert not any(self._kubelet.passes(node, "readinessProbe") for node in nodes)
        yield
        self._recreate(nodes, maintenance=False)

    def _recreate(self, nodes: tuple[str, ...], **values: object) -> None:
        for node in nodes:
            self.stop(node)
        for node in nodes:
            self.start(node, **values)

    def put_secret(self, name: str, content: bytes) -> None:
        (self.secrets / name).write_bytes(content)
        self._kubelet.refresh_secrets()

    def rotate_master_key(self) -> str:
        create_key_file(self.secrets / "new-key")
        old, new = ((self.secrets / name).read_bytes() for name in ("master-key", "new-key"))
        self.put_secret("master-key", old + new)
        printed = self.follow("encryption.md", "themis-admin encryption rotate master-key")
        self.put_secret("master-key", new)
        return printed

    def renew_certificate(self, node: str) -> None:
        assert self.restart(node), self.log(node)

    def add_node(self) -> str:
        self.nodes.append(f"db-{len(self.nodes)}")
        self.start(self.nodes[-1])
        return self.nodes[-1]
