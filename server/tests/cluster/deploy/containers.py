"""Containers without an engine: namespaces around a root that has this machine's /usr and installed releases.

Paths, users and permissions are those of a real installation, so the manual's commands run unchanged.
"""

from __future__ import annotations

import compileall
import os
import shlex
import shutil
import signal
import subprocess
import sys
import sysconfig
from collections.abc import Mapping, Sequence
from contextlib import ExitStack, suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple

import pytest

from robustness.network import Network
from robustness.undo import Action, Undo
from themis_server import __version__
from tools import previous, tree
from tools.waiting import wait_for

USER = 999
PATH = "/opt/themis/bin:/usr/sbin:/usr/bin:/sbin:/bin"
AS_USER = ("setpriv", f"--reuid={USER}", f"--regid={USER}", "--clear-groups")
CURRENT, PREVIOUS = __version__, previous.known().version
_PYTHON = Path(sys.executable).resolve()
_PACKAGES = Path(sysconfig.get_path("purelib")).relative_to(sys.prefix)
_PROGRAMS = {
    "themis-server": "themis_server.cli",
    "themis-admin": "themis_server.cli.admin",
    "themis": "themis_cli.main",
}
_HOSTS_BYTES = 2048
_SETUP = """
read pid _ < /proc/self/stat
exec 3> ../pid
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs -o mode=755 tmpfs dev
mkdir -m 1777 dev/shm dev/pts
mount -t devpts devpts dev/pts
ln -s pts/ptmx dev/ptmx
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty /dev/fd /dev/stdin /dev/stdout /dev/stderr dev
{mounts}
pivot_root . mnt
umount --lazy /mnt
cd /var/lib/themis
echo $pid >&3
exec "$@" 3>&-
"""


class Mount(NamedTuple):
    source: Path
    target: str
    is_writable: bool = False


@cache
def _sources(release: str) -> dict[str, Path]:
    """Return a release's import path, with bytecode, which nobody could write in a container."""
    home = tree.ROOT if release == CURRENT else previous.prepare().home
    venv = Path(sys.prefix) if release == CURRENT else home / ".venv"
    sources = {"server": home / "server/src", "sdk": home / "clients/python/src"}
    assert all(compileall.compile_dir(folder, quiet=1) for folder in sources.values())
    subprocess.run(
        [venv / "bin/python", "-c", "import themis_server.main, themis_server.cli.admin"],
        env={"PYTHONPATH": os.pathsep.join(map(str, sources.values()))},
        check=True,
    )
    return sources | {"packages": venv / _PACKAGES}


class Site:
    """What the containers of one installation share: releases, host names and disks. `close` removes it all."""

    def __init__(self, folder: Path, network: Network, undo: Undo, releases: Sequence[str] = (CURRENT,)) -> None:
        if not _PYTHON.is_relative_to("/usr"):
            pytest.skip("the containers need the system's Python: create .venv with THEMIS_PYTHON=/usr/bin/python3")
        self.folder, self.network, self._undo = folder, network, undo
        self._stack = ExitStack()
        self._hosts = folder / "hosts"
        self._hosts.touch()
        self.publish({})
        self.mounts = [Mount(self._hosts, "/etc/hosts")]
        self.mounts += [Mount(Path(name), name) for name in ("/usr", "/bin", "/sbin", "/lib", "/lib64")]
        for release in releases:
            self._install(release)

    def _install(self, release: str) -> None:
        venv, inside = self.folder / release, f"/opt/{release}"
        (venv / _PACKAGES).mkdir(parents=True)
        (venv / "bin").mkdir()
        (venv / "bin/python").symlink_to(_PYTHON)
        (venv / "pyvenv.cfg").write_text(f"home = {_PYTHON.parent}\n")
        (venv / _PACKAGES / "themis.pth").write_text("".join(f"{inside}/{name}\n" for name in _sources(release)))
        for name, module in _PROGRAMS.items():
            script = f"#!{inside}/venv/bin/python\nimport sys\nfrom {module} import main\nsys.exit(main())\n"
            (venv / "bin" / name).write_text(script)
            (venv / "bin" / name).chmod(0o755)
        self.mounts.append(Mount(venv, f"{inside}/venv"))
        self.mounts += [Mount(source, f"{inside}/{name}") for name, source in _sources(release).items()]

    def publish(self, hosts: Mapping[str, str]) -> None:
        """Set all DNS names, each to a host of the network."""
        lines = [f"{self.network.hosts[host]} {name}\n" for name, host in hosts.items()]
        with self._hosts.open("r+") as file:  # in place, since it is mounted, and never empty
            file.write("".join(["127.0.0.1 localhost\n", *lines]).ljust(_HOSTS_BYTES, "\n"))

    def disk(self, name: str) -> Path:
        """Return a file system, which is created at its first use. Like a volume, it belongs to the user's group."""
        path = self.folder / "disks" / name
        if not path.exists():
            path.mkdir(parents=True)
            self.at_close(Action.run("umount", "--lazy", str(path)))
            subprocess.run(["mount", "-t", "tmpfs", "-o", f"size=2g,gid={USER},mode=2775", name, path], check=True)
        return path

    def at_close(self, action: Action) -> None:
        self._stack.callback(self._undo.perform, self._undo.push(action))

    def adopt(self, container: Container) -> None:
        self._stack.callback(container.process.wait)
        self.at_close(Action.kill(container.pid))

    def close(self) -> None:
        self._stack.close()


class Container:
    """A root file system, and after `start` its processes. The first one's output goes to `log`."""

    def __init__(self, site: Site, name: str, host: str, release: str) -> None:
        self.host, self.root, self.log = host, site.folder / "containers" / name / "root", site.folder / f"{name}.log"
        self._site = site
        shutil.rmtree(self.root.parent, ignore_errors=True)
        for folder in ("dev", "etc", "mnt", "opt/themis", "proc", "root", "run", "sys", "tmp", "var/lib/themis"):
            (self.root / folder).mkdir(parents=True)
        (self.root / "etc/passwd").write_text(f"root:x:0:0::/root:\nthemis:x:{USER}:{USER}::/var/lib/themis:\n")
        (self.root / "etc/group").write_text(f"root:x:0:\nthemis:x:{USER}:\n")
        (self.root / "opt/themis/bin").symlink_to(".venv/bin")
        self.install(release)

    def install(self, release: str) -> None:
        (self.root / "opt/themis/.venv").unlink(missing_ok=True)
        (self.root / "opt/themis/.venv").symlink_to(f"/opt/{release}/venv")

    def start(
        self,
        words: Sequence[str],
        variables: Mapping[str, str],
        mounts: Sequence[Mount] = (),
        *,
        control_group: Path | None = None,
    ) -> None:
        """Run the first process. With a control group the container is a machine, whose root is writable."""
        steps = []
        for source, target, is_writable in (*self._site.mounts, *mounts):
            point = self.root / target.lstrip("/")
            point.parent.mkdir(parents=True, exist_ok=True)
            point.mkdir(exist_ok=True) if source.is_dir() else point.touch()
            steps.append(shlex.join(["mount", "--bind", "-o", "rw" if is_writable else "ro", str(source), str(point)]))
        if control_group:
            steps.append("mount -t cgroup2 cgroup2 sys/fs/cgroup")
        else:
            steps.append("mount -o remount,bind,ro .")
        script = 'mount --bind "$0" "$0"; cd "$0"' + _SETUP.format(mounts="\n".join(steps))
        namespaces = ["unshare", "--mount", "--pid", "--ipc", "--uts", "--cgroup", "--fork"]
        command = [*namespaces, "sh", "-ec", script, str(self.root), *_with(variables), *words]
        if control_group:
            command = ["sh", "-ec", 'echo $$ > "$0/cgroup.procs"; exec "$@"', str(control_group), *command]
        entered = ["nsenter", f"--net=/run/netns/{self._site.network.namespace(self.host)}"]
        with self.log.open("ab") as log:
            self.process = subprocess.Popen(
                [*entered, *command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True
            )
        noted = self.root.with_name("pid")

        def first_process() -> str:
            has_ended = self.process.poll() is not None
            pid = noted.read_text() if noted.exists() else ""
            assert pid or not has_ended, self.log.read_text()[-2000:]
            return pid

        self.pid = int(wait_for(first_process, "the container"))
        self._site.adopt(self)

    def command(self, words: Sequence[str], variables: Mapping[str, str]) -> list[str]:
        """Return a command that runs as root in the container."""
        return ["nsenter", f"--target={self.pid}", "--all", "--wdns=/var/lib/themis", *_with(variables), *words]

    def run(self, words: Sequence[str], variables: Mapping[str, str]) -> subprocess.CompletedProcess[str]:
        command = self.command(words, variables)
        return subprocess.run(command, input="", capture_output=True, text=True, timeout=400, check=False)

    def stop(self, number: signal.Signals = signal.SIGKILL, timeout_s: float = 60) -> int:
        """Signal the first process, with which all others end, and return its exit code."""
        if self.process.poll() is None:
            with suppress(ProcessLookupError):
                os.kill(self.pid, number)
        return self.process.wait(timeout_s)


def _with(variables: Mapping[str, str]) -> list[str]:
    return ["env", "-i", *(f"{name}={value}" for name, value in {"PATH": PATH, **variables}.items())]
