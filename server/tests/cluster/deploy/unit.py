"""A machine for each node, on which systemd runs the supplied unit."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from server.tests.cluster.deploy.containers import USER, Mount
from server.tests.cluster.deploy.deployment import BACKUPS, WAIT_S, Deployment
from server.tests.cluster.deploy.manual import commands
from server.tests.cluster.deploy.systemd import Machine
from tools.waiting import wait_for

_ETC = "/etc/themis"
_FILES = {"master-key": "master.key", "backup-key": "backup.key"}


class Unit(Deployment):
    domain = "example.org"

    def _machine(self, node: str) -> Machine:
        machine = self.containers[node]
        assert isinstance(machine, Machine)
        return machine

    def _boot(self, node: str) -> None:
        backups = Mount(self.site.disk("backups"), BACKUPS, True)
        machine = Machine(self.site, node, f"host{int(node[-1]) + 1}", self.release, backups)
        machine.override("backups", f"ReadWritePaths={BACKUPS}")
        machine.systemctl("daemon-reload").check_returncode()
        (machine.root / "etc/themis").mkdir()
        self.containers[node] = machine
        self.site.publish({f"{name}.{self.domain}": one.host for name, one in self.containers.items()})
        for name in ("cluster-secret", "admin-password", *_FILES):
            self._write(node, _FILES.get(name, name), (self.secrets / name).read_bytes())

    def _write(self, node: str, name: str, content: bytes) -> None:
        file = self.containers[node].root / "etc/themis" / name
        file.touch(0o600)
        file.write_bytes(content)
        os.chown(file, USER, USER)

    def _issue(self, node: str) -> None:
        """Issue a certificate if the CA has changed."""
        authority = b"".join((self.secrets / name).read_bytes() for name in ("ca.pem", "ca-key.pem"))
        home = self.containers[node].root / "root"
        if (home / "issued").exists() and (home / "issued").read_bytes() == authority:
            return
        shutil.copytree(self.secrets, home / "certs", dirs_exist_ok=True)
        issue = commands("cluster.md", "themis-admin certs node node-1").replace("db-0", node)
        issue = issue.replace("10.0.0.1", f"{node}.{self.domain}")
        self._as_root(f"{issue}\nmv {node}/* {_ETC}\nrm -r certs\n" + commands("cluster.md", "chown themis:"), node)
        (home / "issued").write_bytes(authority)

    def _configuration(self, node: str) -> dict[str, Any]:
        name = f"{node}.{self.domain}"
        settings: dict[str, Any] = {
            "node.id": node,
            "node.rack": f"zone-{'abca'[int(node[-1])]}",
            "http.host": "0.0.0.0",
            "http.advertise": f"https://{name}:8080",
            "peer.host": "0.0.0.0",
            "peer.advertise": f"{name}:9080",
            "peer.tls_cert": f"{_ETC}/{node}.pem",
            "peer.tls_key": f"{_ETC}/{node}-key.pem",
            "peer.tls_ca": f"{_ETC}/ca.pem",
            "backup.destination": BACKUPS,
            "backup.key_file": f"{_ETC}/backup.key",
        }
        if (self.containers[node].root / "etc/themis/join-token").exists():
            settings |= {"cluster.join": [f"db-0.{self.domain}:9080"], "cluster.join_token_file": f"{_ETC}/join-token"}
        else:
            settings["cluster.seeds"] = [f"{seed}.{self.domain}:9080" for seed in self.nodes[:3]]
            settings["cluster.secret_file"] = f"{_ETC}/cluster-secret"
            settings["cluster.admin_password_file"] = f"{_ETC}/admin-password"
        if self.is_encrypted:
            settings["encryption.key_file"] = f"{_ETC}/master.key"
        return settings | self.settings

    def _configure(self, node: str) -> None:
        if node not in self.containers:
            self._boot(node)
        self.containers[node].install(self.release)
        self._issue(node)
        lines = [f"{name} = {json.dumps(value)}\n" for name, value in self._configuration(node).items()]
        self._write(node, "themis.toml", "".join(lines).encode())

    def _variables(self) -> dict[str, str]:
        return {
            "THEMIS_ENDPOINT": self.endpoints(),
            "THEMIS_CA": f"{_ETC}/ca.pem",
            "THEMIS_TOKEN": self.token,
            "THEMIS_BACKUP_KEY_FILE": f"{_ETC}/backup.key",
        }

    def _as_root(self, script: str, node: str) -> str:
        done = self.containers[node].run(["bash", "-ec", f"cd /root\n{script}"], self._variables())
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}{self.log(node)}"
        return done.stdout

    def run(self, script: str, node: str = "db-0") -> subprocess.CompletedProcess[str]:
        shell = commands("install.md", "setpriv").split()
        return self.containers[node].run([*shell, "-eo", "pipefail", "-c", script], self._variables())

    def start(self, node: str) -> None:
        self._configure(node)
        self._as_root(commands("upgrade.md", "systemctl start") + " --no-block", node)

    def stop(self, node: str) -> None:
        was_running = self._machine(node).show("SubState") == "running"
        self._as_root(commands("upgrade.md", "systemctl stop"), node)
        assert not was_running or self._machine(node).show("Result") == "success", self.log(node)

    def kill(self, node: str) -> None:
        self._as_root("systemctl kill --signal=KILL themis-server; systemctl stop themis-server", node)

    def crash(self, node: str) -> None:
        self._as_root("kill -KILL $(systemctl show --value --property=MainPID themis-server)", node)

    def init(self) -> str:
        return self.follow("cluster.md", "themis-admin init", replace={"cluster-secret": f"{_ETC}/cluster-secret"})

    def lets_rollout_continue(self, node: str, timeout_s: int) -> bool:
        script = commands("upgrade.md", "systemctl start", "themis-admin status --wait") + f" --timeout {timeout_s}"
        return self.containers[node].run(["bash", "-ec", script], self._variables()).returncode == 0

    @contextmanager
    def offline(self, *nodes: str) -> Iterator[None]:
        for node in nodes:
            self.stop(node)
            self._configure(node)
        yield
        for node in nodes:
            self.start(node)

    def put_secret(self, name: str, content: bytes) -> None:
        (self.secrets / name).write_bytes(content)
        for node in self.nodes:
            self._write(node, _FILES.get(name, name), content)

    def rotate_master_key(self) -> str:
        for node in self.nodes:
            self._as_root(
                commands("encryption.md", "themis-server keys new /etc/themis/new", "chown", "cat /etc"), node
            )
        printed = self.follow("encryption.md", "themis-admin encryption rotate master-key")
        for node in self.nodes:
            self._as_root(commands("encryption.md", "mv /etc/themis/new.key"), node)
        return printed

    def renew_certificate(self, node: str) -> None:
        self._issue(node)
        reloads = self.count(node, "node.reloaded")
        self._as_root(commands("tls.md", "systemctl reload"), node)
        wait_for(lambda: self.count(node, "node.reloaded") > reloads, "the reload", WAIT_S, 0.5)

    def add_node(self) -> str:
        node = f"db-{len(self.nodes)}"
        self.follow("cluster.md", "(umask 077; themis-admin join-token")
        self._boot(node)
        self._write(node, "join-token", (self.disk("db-0") / "join-token").read_bytes())
        self.nodes.append(node)
        self.start(node)
        return node
