"""Nodes that run under the probe."""

from __future__ import annotations

import contextlib
import http.client
import json
import shlex
import socket
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, Final, NamedTuple

from benchmarks import servers
from tools import previous, tree

_SETTINGS: Final = {
    "query__inline_max_s": "60",
    "raft__fsync": "false",
    "limits__header_timeout_s": "300",
    "limits__idle_timeout_s": "3600",
}
_TIMEOUT_S: Final = 120


class Build(NamedTuple):
    """An interpreter, and the server's sources for it."""

    python: Path = Path(sys.executable)
    sources: Path = tree.ROOT / "server" / "src"


def released(release: str) -> Build:
    """Return the build of an earlier release."""
    home = previous.prepare(release).home
    return Build(home / ".venv" / "bin" / "python", home / "server" / "src")


class Function(NamedTuple):
    """Where instructions were executed."""

    column: str
    file: str
    name: str


class Sample(NamedTuple):
    """The counts of one request by column, and its instructions by function."""

    counts: Counter[str]
    functions: Counter[Function]


class ProbedNode:
    """Connections to a node and to its probe."""

    def __init__(self, port: int, probe: socket.socket, client: socket.socket) -> None:
        self.port = port
        self.endpoint = f"http://{servers.HOST}:{port}"
        self._probe = probe
        self._client = client

    def send(self, request: bytes) -> None:
        """Send a request in one segment, since a second costs instructions; raises `ServerError` if it fails."""
        self._client.sendall(request)
        with http.client.HTTPResponse(self._client) as response:
            response.begin()
            body = response.read()
        if response.status >= http.client.MULTIPLE_CHOICES:
            raise servers.ServerError(f"{request[:400]!r} returned {response.status}: {body[:400]!r}")

    def sample(self, send: Callable[[], object]) -> Sample:
        """Count the work of the requests that `send` sends."""
        self._command("start")
        send()
        answer = self._command("stop")
        sample = Sample(Counter(answer["events"]), Counter())
        for column, file, name, instructions in answer["functions"]:
            sample.counts[column] += instructions
            sample.functions[Function(column, file, name)] += instructions
        return sample

    def _command(self, name: str) -> Any:
        self._probe.sendall(f"{name}\n".encode())
        with self._probe.makefile() as lines:
            return json.loads(lines.readline())


@contextlib.contextmanager
def running(build: Build) -> Iterator[ProbedNode]:
    """Run a node in a temporary directory."""
    with tempfile.TemporaryDirectory(prefix="budgets-") as name:
        folder = Path(name)
        with (
            servers.themis(folder / "node", _write_program(build, folder), **_SETTINGS) as node,
            socket.socket(socket.AF_UNIX) as probe,
            socket.create_connection((servers.HOST, node.port), _TIMEOUT_S) as client,
        ):
            probe.settimeout(_TIMEOUT_S)
            probe.connect(str(folder / str(node.pid)))
            yield ProbedNode(node.port, probe, client)


def _write_program(build: Build, folder: Path) -> Path:
    command = ["env", "PYTHONHASHSEED=0", f"PYTHONPATH={build.sources}", str(build.python), "-P"]
    command += [str(Path(__file__).with_name("probe.py")), str(folder)]
    program = folder / "themis-server"
    program.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n', encoding="utf-8")
    program.chmod(0o700)
    return program
