"""What a runbook needs from an installation, whether systemd or Kubernetes runs it."""

from __future__ import annotations

import json
import shutil
import subprocess
from abc import ABC, abstractmethod
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, contextmanager, suppress
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import httpx

from robustness.network import CLIENTS
from server.tests.cluster.deploy import application
from server.tests.cluster.deploy.containers import CURRENT, Container, Site
from server.tests.cluster.deploy.manual import commands
from themis_server.security.certificates import make_ca
from themis_server.security.master_keys import create_key_file
from tools.cluster import log
from tools.waiting import wait_for

PASSWORD = "correct horse battery"
BACKUPS = "/var/backups/themis"
WAIT_S = 240


class Deployment(ABC):
    """Nodes with seeds, TLS and logins. Changes of `settings`, `release` and `is_encrypted` apply as a node starts."""

    domain: str

    def __init__(self, site: Site, size: int, release: str, settings: Mapping[str, Any], *, is_encrypted: bool) -> None:
        self.site, self.release, self.settings, self.is_encrypted = site, release, dict(settings), is_encrypted
        self.nodes = [f"db-{number}" for number in range(size)]
        self.containers: dict[str, Container] = {}
        self.token = ""
        self.expected_errors: set[str] = set()
        self.secrets = site.folder / "secrets"
        make_ca(self.secrets, "themis", now=datetime.now(UTC))
        for name in ("cluster-secret", "master-key", "backup-key"):
            create_key_file(self.secrets / name)
        (self.secrets / "admin-password").write_text(PASSWORD)
        self._client = Container(site, "client", CLIENTS, CURRENT)
        self._client.start(["sleep", "infinity"], {})
        self.trust((self.secrets / "ca.pem").read_bytes())

    @abstractmethod
    def start(self, node: str) -> None:
        """Start a node, without waiting for it."""

    @abstractmethod
    def stop(self, node: str) -> None:
        """Stop a node, which must end cleanly in the time that it is given."""

    @abstractmethod
    def kill(self, node: str) -> None:
        """Cut a node's power."""

    @abstractmethod
    def crash(self, node: str) -> None:
        """Kill the server, for its supervisor to restart."""

    @abstractmethod
    def init(self) -> str:
        """Run `themis-admin init`, and return what it printed."""

    @abstractmethod
    def lets_rollout_continue(self, node: str, timeout_s: int) -> bool:
        """Wait for the check that follows a node's restart."""

    @abstractmethod
    def run(self, script: str, node: str = "db-0") -> subprocess.CompletedProcess[str]:
        """Run shell commands as an admin, and as the node's user."""

    @abstractmethod
    def offline(self, *nodes: str) -> AbstractContextManager[None]:
        """Stop servers so that `run` can open their directories, and then start them together."""

    @abstractmethod
    def put_secret(self, name: str, content: bytes) -> None:
        """Replace one of `secrets` on the running nodes."""

    @abstractmethod
    def rotate_master_key(self) -> str:
        """Follow the manual, and return what `rotate` printed."""

    @abstractmethod
    def renew_certificate(self, node: str) -> None:
        """Have a node use the CA in `secrets`."""

    @abstractmethod
    def add_node(self) -> str:
        """Start a further node, and return its name."""

    def install(self) -> None:
        for node in reversed(self.nodes):
            self.start(node)
        assert "founded the cluster" in self.init()
        script = f"export THEMIS_TOKEN=$(echo {PASSWORD} | themis-admin login admin --password-stdin)"
        self.wait_until_serving("db-0")
        self.token = self.succeed(f"{script}\nthemis-admin token create --user admin")
        self.wait_until_whole()

    def succeed(self, script: str, node: str = "db-0") -> str:
        done = self.run(script, node)
        assert done.returncode == 0, f"{script}\n{done.stdout}{done.stderr}"
        return done.stdout.strip()

    def follow(self, page: str, *starts: str, node: str = "db-0", replace: Mapping[str, str] | None = None) -> str:
        """Run commands of the manual, with other values in place of its examples."""
        script = commands(page, *starts)
        for example, value in (replace or {}).items():
            assert example in script, script
            script = script.replace(example, value)
        return self.succeed(script, node)

    def restart(self, node: str, timeout_s: int = WAIT_S) -> bool:
        """Return whether a rollout would go on to the next node."""
        self.stop(node)
        self.start(node)
        return self.lets_rollout_continue(node, timeout_s)

    def roll_out(self) -> None:
        for node in reversed(self.nodes):
            assert self.restart(node), self.log(node)

    def disk(self, node: str) -> Path:
        """Return what the node sees as /var/lib/themis."""
        return self.site.disk(f"data-{node}")

    def lose_disk(self, node: str) -> None:
        self.kill(node)
        shutil.rmtree(self.disk(node) / "data")

    def log(self, node: str) -> str:
        return (self.site.folder / f"{node}.log").read_text()[-3000:]

    def events(self, node: str) -> list[dict[str, Any]]:
        return list(log.events(self.site.folder / f"{node}.log"))

    def count(self, node: str, event: str) -> int:
        return [one["event"] for one in self.events(node)].count(event)

    def address(self, node: str) -> str:
        return self.site.network.hosts[self.containers[node].host]

    def ask(self, path: str, node: str = "db-0", method: str = "GET", body: object = None) -> httpx.Response:
        """Send one request. A node that does not listen counts as 503."""
        url = f"https://{self.address(node)}:8080{path}"
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        with suppress(httpx.TransportError):
            return httpx.request(method, url, json=body, headers=headers, verify=False, timeout=60)
        return httpx.Response(503, json={})

    def query(self, text: str, node: str = "db-0", namespace: str = "shop") -> Any:
        answer = self.ask("/query/aql", node, "POST", {"query": text, "namespace": namespace})
        assert answer.is_success, answer.text
        return answer.json()["results"]

    def wait_until_serving(self, node: str) -> None:
        wait_for(lambda: self.ask("/health/ready", node).is_success, f"{node} to serve", WAIT_S, 0.5)

    def wait_until_whole(self) -> None:
        """Wait until every group has a voter on each of three machines, or on all, and the cluster is calm."""

        def is_spread() -> bool:
            shards, metadata = self.ask("/api/admin/shards"), self.ask("/api/admin/shards/metadata")
            groups = [*shards.json().get("items", ()), *([metadata.json()] if metadata.is_success else [])]
            voters = [{one["node_id"][:4] for one in group["replicas"] if one["role"] == "voter"} for group in groups]
            return shards.is_success and {len(machines) for machines in voters} == {min(3, len(self.nodes))}

        for node in self.nodes:
            self.wait_until_serving(node)
        wait_for(is_spread, "all voters", WAIT_S, 1)
        self.follow("upgrade.md", "themis-admin status --wait")

    def endpoints(self) -> str:
        return ",".join(f"https://{node}.{self.domain}:8080" for node in self.nodes)

    def trust(self, authorities: bytes) -> None:
        """Set the CAs of the applications that start from now on."""
        (self._client.root / "etc/ca.pem").write_bytes(authorities)

    @contextmanager
    def writing(self, *, may_fail: bool = False) -> Iterator[None]:
        """Run an application, none of whose acknowledged writes may be lost."""
        variables = {"THEMIS_ENDPOINT": self.endpoints(), "THEMIS_TOKEN": self.token, "THEMIS_CA": "/etc/ca.pem"}
        source = Path(application.__file__).read_text()
        command = self._client.command([f"/opt/{CURRENT}/venv/bin/python", "-c", source], variables)
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as writer:
            assert writer.stdout
            assert writer.stdout.readline() == "writing\n"
            yield
            self.wait_until_whole()
            written = json.loads(writer.communicate(timeout=WAIT_S)[0])
        print(f"{len(written['acknowledged'])} writes were acknowledged, and {len(written['failed'])} failed")
        assert set(written["acknowledged"]) <= set(written["stored"])
        assert may_fail or not written["failed"]
