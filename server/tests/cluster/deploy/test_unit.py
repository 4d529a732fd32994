"""The unit by itself under systemd: its recipe works, and its restrictions bite."""

from __future__ import annotations

import json
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from robustness.network import Network
from robustness.undo import Undo
from server.tests.cluster.deploy.containers import CURRENT, Site
from server.tests.cluster.deploy.manual import commands
from server.tests.cluster.deploy.systemd import Machine

PROBE = """
import json, os, socket
def fails(action):
    try:
        action()
    except OSError:
        return True
    return False
print(json.dumps({
    "is not root": os.getuid() != 0,
    "cannot write elsewhere": fails(lambda: open("/srv/file", "w")),
    "cannot see homes": fails(lambda: os.listdir("/root")),
    "has its own /tmp": not os.path.exists("/tmp/shared"),
    "has no other address family": fails(lambda: socket.socket(socket.AF_VSOCK, socket.SOCK_STREAM)),
    "cannot set the user id bit": fails(lambda: os.chmod("/var/lib/themis", 0o4700)),
}))
"""


@pytest.fixture
def machine(network: Network, undo: Undo, tmp_path: Path) -> Iterator[Machine]:
    with closing(Site(tmp_path, network, undo)) as site:
        made = Machine(site, "db-0", "host1", CURRENT)
        succeed(made, "mkdir -p /etc/themis; install -d -o themis /srv")
        yield made


def succeed(machine: Machine, script: str) -> str:
    done = machine.run(["bash", "-eo", "pipefail", "-c", script], {})
    assert done.returncode == 0, done.stdout + done.stderr + machine.log.read_text() + machine.show("ExecStart")
    return done.stdout


@pytest.mark.slow
def test_a_new_node_secures_itself(machine: Machine) -> None:
    succeed(machine, "echo THEMIS_HTTP_HOST=0.0.0.0 > /etc/themis/themis.env; systemctl enable --now themis-server")

    printed = [line.strip() for line in machine.log.read_text().splitlines()]
    export, trust = (next(line for line in printed if word in line) for word in ("THEMIS_CA=", "themis-admin trust"))
    login = commands("access.md", "{ cat")
    status = succeed(
        machine,
        f"cd /root; {export}\n{trust}\nNEW_PASSWORD='a new password'\nexport THEMIS_TOKEN=$({login})\n"
        "themis-admin status; systemctl stop themis-server; cat /var/lib/themis/data/node.json",
    )

    assert json.loads(status[status.index("{") :])["shards"] == 1
    assert machine.show("Result") == "success"
    assert succeed(machine, "systemd-analyze verify --man=no /etc/systemd/system/themis-server.service 2>&1") == ""


@pytest.mark.full
def test_the_restrictions_are_in_force(machine: Machine) -> None:
    (machine.root / "etc/probe.py").write_text(PROBE)
    machine.override("probe", "Type=oneshot", "ExecStart=", "ExecStart=/opt/themis/.venv/bin/python /etc/probe.py")
    succeed(machine, "touch /tmp/shared; systemctl daemon-reload; systemctl start themis-server")

    unrestricted = json.loads(succeed(machine, "/opt/themis/.venv/bin/python /etc/probe.py"))
    assert not any(unrestricted.values())
    assert json.loads(machine.log.read_text()) == dict.fromkeys(unrestricted, True)


@pytest.mark.full
def test_a_directory_elsewhere_needs_a_drop_in(machine: Machine) -> None:
    succeed(machine, "echo THEMIS_NODE_DATA_DIR=/srv/data > /etc/themis/themis.env")

    assert machine.systemctl("start", "themis-server").returncode == 1
    assert "Read-only file system" in machine.log.read_text()

    machine.override("data", "ReadWritePaths=/srv")
    succeed(machine, "systemctl daemon-reload; systemctl restart themis-server; themis-server health --ready")
