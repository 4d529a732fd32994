"""Runs pod templates as processes.

Each start of a pod gets another address, in a network namespace of its own. A hosts file stands for the cluster's DNS,
and folders for volumes. There is no image: the commands are those of this environment.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
from collections import deque
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx

from robustness.network import CLIENTS, Network
from server.tests.process import SERVER
from tools import node_memory

_HOSTS_BYTES = 2048


@dataclass
class Pod:
    host: str
    spec: dict[str, Any]
    variables: dict[str, str]
    process: subprocess.Popen[bytes]


class Kubelet:
    """Secrets are folders in `folder/secrets`, and claims in `folder/claims`."""

    def __init__(self, folder: Path, network: Network, domain: str) -> None:
        self.folder, self.domain, self._network = folder, domain, network
        self.pods: dict[str, Pod] = {}
        self._free = deque(name for name in network.hosts if name != CLIENTS)
        self._hosts = folder / "hosts"
        self._hosts.touch()
        self._publish()

    def start(self, name: str, template: Mapping[str, Any], zone: str = "") -> None:
        host, spec = self._free.popleft(), template["spec"]
        fields = {"metadata.name": name, "metadata.labels['topology.kubernetes.io/zone']": zone}
        for container in spec.get("initContainers", ()):
            done = self.run(host, *self._resolve(name, spec, container, fields))
            assert done.returncode == 0, done.stderr
        words, variables = self._resolve(name, spec, spec["containers"][0], fields)
        with self.log(name).open("ab") as log:
            process = subprocess.Popen(
                self.command(host, words), env=variables, stdout=log, stderr=log, start_new_session=True
            )
        self.pods[name] = Pod(host, spec, variables, process)
        self._publish()

    def stop(self, name: str) -> int:
        pod = self.pods[name]
        pod.process.terminate()
        code = pod.process.wait(pod.spec.get("terminationGracePeriodSeconds", 30))
        self.kill(name)
        return code

    def kill(self, name: str) -> None:
        pod = self.pods.pop(name)
        if pod.process.poll() is None:
            os.killpg(pod.process.pid, signal.SIGKILL)
            pod.process.wait()
        self._free.append(pod.host)
        self._publish()

    def close(self) -> None:
        for name in list(self.pods):
            self.kill(name)

    def log(self, name: str) -> Path:
        return self.folder / f"{name}.log"

    def passes(self, name: str, probe: str) -> bool:
        pod = self.pods[name]
        assert pod.process.poll() is None, self.log(name).read_text()[-3000:]
        check = pod.spec["containers"][0][probe]
        if "exec" in check:
            return self.run(pod.host, check["exec"]["command"], pod.variables).returncode == 0
        with suppress(httpx.TransportError):
            url = "{scheme}://{host}:{port}{path}".format(host=self._network.hosts[pod.host], **check["httpGet"])
            return httpx.get(url.lower(), verify=False).is_success
        return False

    def command(self, host: str, words: Sequence[str]) -> list[str]:
        # `ip netns exec` also gives the command a mount namespace of its own.
        script = 'mount --bind "$0" /etc/hosts && exec "$@"'
        return self._network.command(host, ["sh", "-c", script, str(self._hosts), *words])

    def run(
        self, host: str, words: Sequence[str], variables: Mapping[str, str], text: str = ""
    ) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.command(host, words),
            env=variables,
            input=text,
            capture_output=True,
            text=True,
            timeout=180,
            check=False,
        )

    def _publish(self) -> None:
        lines = [f"{self._network.hosts[pod.host]} {name}.{self.domain}\n" for name, pod in self.pods.items()]
        with self._hosts.open("r+") as file:  # in place, since it is mounted, and never empty
            file.write("".join(["127.0.0.1 localhost\n", *lines]).ljust(_HOSTS_BYTES, "\n"))

    def _resolve(
        self, name: str, spec: Mapping[str, Any], container: Mapping[str, Any], fields: Mapping[str, str]
    ) -> tuple[list[str], dict[str, str]]:
        mounts = {
            mount["mountPath"]: str(self._volume(name, spec, mount["name"])) for mount in container["volumeMounts"]
        }
        variables = {"PATH": f"{SERVER.parent}:{os.environ['PATH']}", **node_memory.environment()}
        variables["TMPDIR"] = str(self.folder)

        def expand(text: str) -> str:
            text = re.sub(r"\$\((\w+)\)", lambda found: variables[found[1]], text)
            return re.sub(r"/(run|var)/\w+/\w+", lambda found: mounts[found[0]], text)

        for one in container.get("env", ()):
            source = one.get("valueFrom")
            variables[one["name"]] = fields[source["fieldRef"]["fieldPath"]] if source else expand(one["value"])
        return [expand(word) for word in (*container["command"], *container.get("args", ()))], variables

    def _volume(self, pod: str, spec: Mapping[str, Any], name: str) -> Path:
        from_template = {"persistentVolumeClaim": {"claimName": f"{name}-{pod}"}}
        volume: Any = next((one for one in spec["volumes"] if one["name"] == name), from_template)
        claim = volume.get("persistentVolumeClaim")
        path: Path = self.folder / "claims" / claim["claimName"] if claim else self.folder / "pods" / pod / name
        path.mkdir(parents=True, exist_ok=True)
        if secret := volume.get("secret"):
            source = self.folder / "secrets" / secret["secretName"]
            for item in secret.get("items") or [{"key": file.name, "path": file.name} for file in source.iterdir()]:
                (path / item["path"]).write_bytes((source / item["key"]).read_bytes())
                (path / item["path"]).chmod(secret.get("defaultMode", 0o644))
        return path
