"""A second machine connects to a new node by pasting what the node printed. Machines are network namespaces."""

from __future__ import annotations

import os
import pty
import re
import select
import shlex
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from tools.package.tests.installing import environment_with, run, the

pytestmark = pytest.mark.timeout(900)

ADDRESSES = {"server": "192.0.2.1", "client": "192.0.2.2"}
PASSWORD = "correct horse battery"
SILENCE_MAX_S = 60
PYTHON = "from themis import ThemisClient; print(ThemisClient().query('FOR u IN users RETURN UPPER(u.name)'))"


@pytest.fixture
def machines() -> Iterator[dict[str, list[str]]]:
    """The command prefixes of two namespaces that reach only each other."""
    if shutil.which("ip") is None:
        pytest.skip("network namespaces need ip (iproute2)")
    names = {role: f"themis-first-start-{os.getpid()}-{role}" for role in ADDRESSES}

    def create(*words: str) -> None:
        done = subprocess.run(["ip", *words], capture_output=True, text=True, check=False)
        if done.returncode:
            pytest.skip(f"network namespaces are not permitted here: {done.stderr.strip()}")

    with ExitStack() as cleanup:
        for name in names.values():
            create("netns", "add", name)
            cleanup.callback(run, "ip", "netns", "del", name)
        create("-n", names["server"], "link", "add", "eth0", "type", "veth", "peer", "eth0", "netns", names["client"])
        for role, name in names.items():
            run("ip", "-n", name, "address", "add", f"{ADDRESSES[role]}/24", "dev", "eth0")
            run("ip", "-n", name, "link", "set", "eth0", "up")
            run("ip", "-n", name, "link", "set", "lo", "up")
        yield {role: ["ip", "netns", "exec", name] for role, name in names.items()}


class Terminal:
    """A shell script in a terminal of its own."""

    def __init__(self, machine: list[str], script: str, programs: Path, home: Path) -> None:
        home.mkdir()
        self.screen = ""
        self._keyboard, device = pty.openpty()
        self._process = subprocess.Popen(
            [*machine, "setsid", "--ctty", "sh", "-ec", script],
            stdin=device,
            stdout=device,
            stderr=device,
            cwd=home,
            env={"PATH": f"{programs}:/usr/bin:/bin:/usr/sbin:/sbin", "HOME": str(home)},
        )
        os.close(device)

    def expect(self, text: str) -> None:
        while text not in self.screen:
            assert select.select([self._keyboard], [], [], SILENCE_MAX_S)[0], f"no {text!r} in:\n{self.screen}"
            try:
                self.screen += os.read(self._keyboard, 1 << 16).decode(errors="replace").replace("\r", "")
            except OSError:
                pytest.fail(f"it ended without {text!r}:\n{self.screen}")

    def answer(self, prompt: str, line: str) -> None:
        self.expect(prompt)
        os.write(self._keyboard, f"{line}\n".encode())

    def __enter__(self) -> Terminal:
        return self

    def __exit__(self, *_: object) -> None:
        self._process.kill()
        self._process.wait()
        os.close(self._keyboard)


def test_a_second_machine_connects_with_the_printed_lines(machines: dict[str, list[str]], tmp_path: Path) -> None:
    programs = environment_with(tmp_path / "env", the("themis_server-*.whl"), the("themis_python-*.whl"))
    with Terminal(machines["server"], "exec themis-server start --host 0.0.0.0", programs, tmp_path / "a") as server:
        server.expect("set http.advertise to it.")
        here, there = re.findall(r"(?:^    \S.*\n)+", server.screen, re.MULTILINE)
        once = run(*machines["server"], "sh", "-ec", here).strip()
        work = f"""
            themis-admin whoami
            themis shell -c 'INSERT {{name: "Alice"}} INTO users'
            python -c {shlex.quote(PYTHON)}
        """
        with Terminal(machines["client"], there + work, programs, tmp_path / "b") as client:
            client.answer("Password: ", once)
            client.answer("New password: ", PASSWORD)
            client.answer("Again: ", PASSWORD)
            client.expect("mode:   enforced")
            client.expect("ALICE")
    assert f"https://{ADDRESSES['server']}:8080" in there
    assert once not in server.screen + client.screen
