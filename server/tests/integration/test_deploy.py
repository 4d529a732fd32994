"""deploy/: what the service and the containers run starts in an empty folder, is well, and stops in time.

Commands, variables and folders are read out of the files. Neither systemd nor a container engine is needed.
"""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import yaml

from server.tests.process import SERVER
from themis_server.config import Limits
from themis_server.portability import interface_addresses
from themis_server.storage.directory import read_identity
from tools import ports
from tools.waiting import wait_for

DEPLOY = Path(__file__).parents[3] / "deploy"
HOME = "/var/lib/themis"
AROUND_DRAINING_S = 30
"""Queries get half the time to drain before, and leaders, calls and databases are handed over and closed."""


def unit() -> dict[str, list[str]]:
    """Return the settings of the service, each with all its values."""
    found: dict[str, list[str]] = {}
    for line in (DEPLOY / "systemd" / "themis-server.service").read_text().splitlines():
        name, equals, value = line.partition("=")
        if equals and not line.startswith("#"):
            found.setdefault(name, []).append(value)
    return found


def image() -> dict[str, str]:
    """Return the instructions of the image that runs; of ENV, all of them."""
    text = (DEPLOY / "Dockerfile").read_text().replace("\\\n", " ")
    found: dict[str, str] = {}
    for line in text.rpartition("\nFROM ")[2].splitlines():
        name, _, value = line.partition(" ")
        found[name] = f"{found.get(name, '')} {value}".strip() if name == "ENV" else value
    return found


def assigned(words: str) -> dict[str, str]:
    return dict(word.split("=", 1) for word in shlex.split(words))


class Place:
    """An empty folder that stands for the machine's own: paths in commands and variables lead into it."""

    def __init__(self, folder: Path, variables: Mapping[str, str], folders: Sequence[str] = (HOME,)) -> None:
        self.folder = folder
        self._folders = folders
        for name in folders:
            self.at(name).mkdir(parents=True)
        inherited = {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}
        self.variables = inherited | {name: self.inside(value) for name, value in variables.items() if name != "PATH"}
        self.variables["THEMIS_HTTP_PORT"] = str(ports.single())

    def at(self, path: str) -> Path:
        return self.folder / path.lstrip("/")

    def inside(self, text: str) -> str:
        for name in self._folders:
            text = re.sub(rf"(?<![\w/]){re.escape(name)}(?=/|\s|$)", str(self.at(name)), text)
        return text

    def command(self, words: Sequence[str]) -> list[str]:
        """Return a command with this environment's program in place of the installed one."""
        assert Path(words[0]).name.startswith("themis-")
        return [str(SERVER.with_name(Path(words[0]).name)), *map(self.inside, words[1:])]

    def run(self, words: Sequence[str], where: str = HOME) -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            self.command(words),
            cwd=self.at(where),
            env=self.variables,
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )

    @contextmanager
    def node(self, words: Sequence[str], where: str = HOME) -> Iterator[None]:
        """Run a node until the end of the block, then see it stop as it was asked."""
        log = self.folder / "log"
        with log.open("wb") as output:
            process = subprocess.Popen(self.command(words), cwd=self.at(where), env=self.variables, stderr=output)
        try:
            ready = wait_for(lambda: process.poll() is not None or "node.ready" in log.read_text(), "the node", 60)
            assert ready
            assert process.poll() is None, log.read_text()
            yield
            process.send_signal(signal.SIGTERM)
            assert process.wait(60) == 0, log.read_text()
        finally:
            if process.poll() is None:
                process.kill()
                process.wait()


def test_the_service_starts_without_any_settings_and_tells_systemd_how_it_is(tmp_path: Path) -> None:
    service = unit()
    place = Place(tmp_path, assigned(" ".join(service.get("Environment", ()))))
    place.variables["CONFIGURATION_DIRECTORY"] = str(tmp_path / "etc" / service["ConfigurationDirectory"][0])
    place.variables["NOTIFY_SOCKET"] = str(tmp_path / "notify")
    place.variables["WATCHDOG_USEC"] = "60000000"

    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(place.variables["NOTIFY_SOCKET"])
        systemd.settimeout(60)
        with place.node(shlex.split(service["ExecStart"][0]), service["WorkingDirectory"][0]):
            assert [systemd.recv(100) for _ in range(2)] == [b"READY=1", b"WATCHDOG=1"]
        assert systemd.recv(100) == b"STOPPING=1"

    assert read_identity(place.at(HOME) / "data").shards == 1


def test_the_addresses_for_a_certificate_are_found_without_a_netlink_socket(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delattr(socket, "if_nameindex")

    assert "127.0.0.1" in interface_addresses()


def test_the_service_has_time_to_stop_and_files_to_open() -> None:
    service = unit()

    assert (service["Type"], service["OOMPolicy"]) == (["notify"], ["continue"])
    assert int(service["TimeoutStopSec"][0]) >= Limits().drain_timeout_s + AROUND_DRAINING_S
    assert int(service["LimitNOFILE"][0]) >= 65_536
    assert all(line.startswith("-") for line in service["EnvironmentFile"])  # it may be missing


@pytest.mark.skipif(shutil.which("systemd-analyze") is None, reason="there is no systemd-analyze on this machine")
def test_systemd_understands_the_service(tmp_path: Path) -> None:
    text = (DEPLOY / "systemd" / "themis-server.service").read_text()
    copy = tmp_path / "themis-server.service"
    copy.write_text(re.sub("^ExecStart=.*$", "ExecStart=/bin/true", text, flags=re.MULTILINE))

    done = subprocess.run(
        ["systemd-analyze", "verify", str(copy)], capture_output=True, text=True, timeout=60, check=False
    )

    assert (done.returncode, done.stderr) == (0, "")


def test_the_image_starts_without_any_settings_and_is_well(tmp_path: Path) -> None:
    made = image()
    place = Place(tmp_path, assigned(made["ENV"]))
    check = json.loads(made["HEALTHCHECK"].partition("CMD ")[2])

    with place.node(json.loads(made["ENTRYPOINT"]) + json.loads(made["CMD"]), made["WORKDIR"]):
        assert place.run(check).returncode == 0
        assert place.run([*check, "--ready"]).returncode == 0
    ended = place.run(check)

    assert ended.returncode == 1
    assert "no response from 127.0.0.1" in ended.stderr
    assert read_identity(place.at(HOME) / "data").shards == 1
    assert float(assigned(made["ENV"])["THEMIS_LIMITS_DRAIN_TIMEOUT_S"]) * 1.5 < 10  # what an engine waits


@pytest.mark.skipif(os.geteuid() != 0, reason="a process namespace needs root")
def test_a_container_that_is_still_starting_stops_at_once(tmp_path: Path) -> None:
    os.mkfifo(config := tmp_path / "themis.toml")
    if subprocess.run(["unshare", "--pid", "--fork", "true"], check=False).returncode:
        pytest.skip("process namespaces are not allowed here")
    command = ["unshare", "--pid", "--kill-child", str(SERVER), "start", "--config", str(config)]

    with subprocess.Popen(command, start_new_session=True, cwd=tmp_path) as container, config.open("w"):
        os.killpg(container.pid, signal.SIGTERM)  # unshare itself ignores it
        try:
            assert container.wait(30) == 128 + signal.SIGTERM
        finally:
            container.kill()


def test_a_node_of_the_composed_cluster_starts_with_the_certificates_that_are_made_for_it(tmp_path: Path) -> None:
    services: dict[str, Any] = yaml.safe_load((DEPLOY / "compose" / "compose.yml").read_text())["services"]
    node, made = services["node-1"], image()
    variables = assigned(made["ENV"]) | {name: str(value) for name, value in node["environment"].items()}
    peer_port = ports.single()
    variables |= {"THEMIS_PEER_PORT": str(peer_port), "THEMIS_CLUSTER_SEEDS": f"127.0.0.1:{peer_port}"}
    variables |= {"THEMIS_PEER_HOST": "127.0.0.1", "THEMIS_HTTP_HOST": "127.0.0.1"}
    place = Place(tmp_path, variables, (HOME, "/certs"))
    script = place.inside(services["certs"]["command"][0].replace("$$", "$"))
    subprocess.run(
        ["sh", "-ec", f"chown() {{ :; }}\n{script}"],
        env=place.variables | {"PATH": f"{SERVER.parent}:{os.environ['PATH']}"},
        check=True,
        capture_output=True,
        timeout=60,
    )

    endpoint = f"--endpoint=https://localhost:{place.variables['THEMIS_HTTP_PORT']}"
    init = place.command([*services["init"]["entrypoint"], *services["init"]["command"], endpoint, "--timeout=60"])

    with (
        subprocess.Popen(init) as founding,
        place.node(json.loads(made["ENTRYPOINT"]) + json.loads(made["CMD"]), made["WORKDIR"]),
    ):
        assert founding.wait(60) == 0
        well = place.run([*json.loads(made["HEALTHCHECK"].partition("CMD ")[2]), "--ready"])

    assert well.returncode == 0, well.stderr
    assert read_identity(place.at(HOME) / "data").shards == 1
    assert int(node["stop_grace_period"].removesuffix("s")) >= (
        float(variables["THEMIS_LIMITS_DRAIN_TIMEOUT_S"]) + AROUND_DRAINING_S
    )
    assert node["ulimits"]["nofile"] >= 65_536
