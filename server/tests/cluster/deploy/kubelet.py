"""Runs pod templates in containers, with the image's variables, the user 999 and a read-only root.

Each start of a pod gets another address. A hosts file stands for the cluster's DNS, and folders for volumes.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx

from robustness.network import CLIENTS
from server.tests.cluster.deploy.containers import AS_USER, USER, Container, Mount, Site
from server.tests.integration.test_deploy import assigned, image

_RESTRICTED = (*AS_USER, "--no-new-privs", "--bounding-set=-all")


@dataclass
class Pod:
    spec: dict[str, Any]
    variables: dict[str, str]
    container: Container


class Kubelet:
    """`secrets` has the keys of each Secret, which are files in `folder`. An image's tag names its release."""

    def __init__(self, site: Site, domain: str, folder: Path, secrets: Mapping[str, Sequence[str]]) -> None:
        self._site, self._domain, self._folder, self._secrets = site, domain, folder, secrets
        self.pods: dict[str, Pod] = {}
        self._free = deque(name for name in site.network.hosts if name != CLIENTS)

    def start(self, name: str, template: Mapping[str, Any], zone: str = "") -> Container:
        host, spec = self._free.popleft(), template["spec"]
        fields = {"metadata.name": name, "metadata.labels['topology.kubernetes.io/zone']": zone}
        shutil.rmtree(self._site.folder / "pods" / name, ignore_errors=True)
        for one in spec.get("initContainers", ()):
            container = self._launch(name, host, spec, one, fields).container
            assert container.process.wait(180) == 0, container.log.read_text()[-2000:]
        self.pods[name] = self._launch(name, host, spec, spec["containers"][0], fields)
        self._publish()
        return self.pods[name].container

    def stop(self, name: str) -> int:
        pod = self.pods[name]
        if hook := pod.spec["containers"][0].get("lifecycle", {}).get("preStop"):
            self.run(name, hook["exec"]["command"])
        code = pod.container.stop(signal.SIGTERM, pod.spec["terminationGracePeriodSeconds"])
        self.kill(name)
        return code

    def kill(self, name: str) -> None:
        container = self.pods.pop(name).container
        container.stop()
        self._free.append(container.host)
        self._publish()

    def run(self, name: str, words: Sequence[str], **variables: str) -> subprocess.CompletedProcess[str]:
        """As `kubectl exec`."""
        pod = self.pods[name]
        return pod.container.run([*_RESTRICTED, *words], pod.variables | variables)

    def passes(self, name: str, probe: str) -> bool:
        pod = self.pods[name]
        check = pod.spec["containers"][0][probe]
        if "exec" in check:
            return self.run(name, check["exec"]["command"]).returncode == 0
        with suppress(httpx.TransportError):
            address = self._site.network.hosts[pod.container.host]
            url = "{scheme}://{host}:{port}{path}".format(host=address, **check["httpGet"])
            return httpx.get(url.lower(), verify=False).is_success
        return False

    def refresh_secrets(self) -> None:
        for name, pod in self.pods.items():
            for volume in pod.spec["volumes"]:
                self._volume(name, pod.spec, volume["name"])

    def _publish(self) -> None:
        self._site.publish({f"{name}.{self._domain}": pod.container.host for name, pod in self.pods.items()})

    def _launch(
        self, name: str, host: str, spec: dict[str, Any], described: Mapping[str, Any], fields: Mapping[str, str]
    ) -> Pod:
        assert (spec["securityContext"]["runAsUser"], spec["securityContext"]["fsGroup"]) == (USER, USER)
        variables = assigned(image()["ENV"]) | {"HOME": image()["WORKDIR"]}

        def expand(text: str) -> str:
            return re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], text)

        for one in described.get("env", ()):
            source = one.get("valueFrom")
            variables[one["name"]] = fields[source["fieldRef"]["fieldPath"]] if source else expand(one["value"])
        words = [expand(word) for word in (*described["command"], *described.get("args", ()))]
        mounts = [
            Mount(self._volume(name, spec, one["name"]), one["mountPath"], not one.get("readOnly"))
            for one in described["volumeMounts"]
        ]
        container = Container(self._site, name, host, described["image"].partition(":")[2])
        container.start([*_RESTRICTED, *words], variables, mounts)
        return Pod(spec, variables, container)

    def _volume(self, pod: str, spec: Mapping[str, Any], name: str) -> Path:
        from_template = {"persistentVolumeClaim": {"claimName": f"{name}-{pod}"}}
        volume: Any = next((one for one in spec["volumes"] if one["name"] == name), from_template)
        if claim := volume.get("persistentVolumeClaim"):
            return self._site.disk(claim["claimName"])
        path = self._site.folder / "pods" / pod / name
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, 0, USER)
        path.chmod(0o2777)
        if secret := volume.get("secret"):
            for item in secret.get("items") or [
                {"key": key, "path": key} for key in self._secrets[secret["secretName"]]
            ]:
                (path / item["path"]).write_bytes((self._folder / item["key"]).read_bytes())
                (path / item["path"]).chmod(secret.get("defaultMode", 0o644))
        return path
