"""Boots containers with this machine's systemd, which runs the supplied unit and nothing else."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import uuid
from pathlib import Path

import pytest

from robustness.undo import Action
from server.tests.cluster.deploy.containers import Container, Mount, Site
from tools import tree
from tools.waiting import wait_for

UNIT = tree.ROOT / "deploy" / "systemd" / "themis-server.service"
_SYSTEMD = Path("/lib/systemd/systemd")
_TARGETS = ("basic", "multi-user", "network-online", "shutdown", "sysinit")
_WITHHELD = "audit_control mac_admin net_admin sys_boot sys_module sys_rawio sys_time sys_tty_config syslog"
"""The capabilities with which systemd would change the host, or the container's network."""
_VARIABLES = {
    "container": "themis-test",
    "SYSTEMD_UNIT_PATH": "/etc/systemd/system",
    "SYSTEMD_GENERATOR_PATH": "/nonexistent",
    "SYSTEMD_ENVIRONMENT_GENERATOR_PATH": "/nonexistent",
}


def _control_group(site: Site) -> Path:
    """Create a control group below this process's own."""
    mount = re.search(r"^\S+ (\S+) cgroup2 rw", Path("/proc/mounts").read_text(), re.MULTILINE)
    own = re.search(r"^0::/(.*)", Path("/proc/self/cgroup").read_text(), re.MULTILINE)
    if not (mount and own and _SYSTEMD.exists()):
        pytest.skip("this needs systemd, and writable control groups of version 2")
    group = Path(mount[1], own[1], f"themis-{uuid.uuid4().hex}")
    site.at_close(Action.run("find", str(group), "-type", "d", "-delete"))
    group.mkdir()
    return group


class Machine(Container):
    """The unit is installed, but not started. There is no journal: the service writes to `log`."""

    def __init__(self, site: Site, name: str, host: str, release: str, *mounts: Mount) -> None:
        super().__init__(site, name, host, release)
        self._units = self.root / "etc/systemd/system"
        for folder in (self._units / f"{UNIT.name}.d", self.root / "var/log", self.root / "var/tmp"):
            folder.mkdir(parents=True)
        for target in _TARGETS:
            (self._units / f"{target}.target").write_text("[Unit]\nAllowIsolate=yes\n")
        shutil.copy(UNIT, self._units)
        self.override("log", "StandardOutput=append:/var/log/themis.log")
        (self.root / "etc/machine-id").write_text(uuid.uuid4().hex + "\n")
        self.log.touch()
        disk = site.disk(f"data-{name}")
        os.chown(disk, 0, 0)
        disk.chmod(0o755)
        withheld = ",".join(f"-{capability}" for capability in _WITHHELD.split())
        systemd = [str(_SYSTEMD), "--unit=multi-user.target", "--log-target=null", "--show-status=no"]
        self.start(
            ["setpriv", f"--bounding-set={withheld}", *systemd],
            _VARIABLES,
            [Mount(disk, "/var/lib/themis", True), Mount(self.log, "/var/log/themis.log", True), *mounts],
            control_group=_control_group(site),
        )
        wait_for(lambda: self.systemctl("is-system-running", "--wait").returncode == 0, "systemd", 60, 0.2)

    def override(self, name: str, *directives: str) -> None:
        """Write a drop-in, which takes effect after `daemon-reload`."""
        (self._units / f"{UNIT.name}.d" / f"{name}.conf").write_text("\n".join(["[Service]", *directives, ""]))

    def systemctl(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        return self.run(["systemctl", *arguments], {})

    def show(self, name: str) -> str:
        """Return a property of the service."""
        return self.systemctl("show", "--value", f"--property={name}", UNIT.name).stdout.strip()
