"""Nodes that run under the probe."""

from __future__ import annotations

import contextlib
import http.client
import json
import re
import shlex
import socket
import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path
from typing import Any, Final, NamedTuple

from benchmarks import clusters, servers
from themis.placement import TokenTable
from tools import previous, tree
from tools.cluster import process
from tools.waiting import wait_for

PACKAGE_ROOT: Final = re.compile(r"^.*/(themis_server|site-packages|python3\.\d+)/")
POOL_RECORDS: Final = 200
_SETTINGS: Final[dict[str, Any]] = {
    "raft__fsync": "false",
    "idempotency__generated_records_max": str(POOL_RECORDS),
    # Nothing may depend on how slow the tracing or the host is.
    "memory__kill_workers_at": "0",  # in a container, the guard polls its memory
    "query__inline_max_s": "60",
    "limits__header_timeout_s": "300",
    "limits__idle_timeout_s": "3600",
    "cluster__node_lease_s": "600",
}
_SHARDS_OF_ONE_NODE: Final = 8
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


class ProbedCluster:
    """Connections to the node that gets the requests, and to the probes of all nodes."""

    def __init__(self, port: int, tokens: TokenTable, probes: Sequence[socket.socket], client: socket.socket) -> None:
        self.port = port
        self.tokens = tokens
        self.endpoint = f"http://{servers.HOST}:{port}"
        self._probes = probes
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
        self._command("settle")
        sample = Sample(Counter(), Counter())
        for answer in self._command("stop"):
            sample.counts.update(answer["events"])
            for column, file, name, instructions in answer["functions"]:
                sample.counts[column] += instructions
                sample.functions[Function(column, file, name)] += instructions
        return sample

    def _command(self, name: str) -> list[Any]:
        for probe in self._probes:
            probe.sendall(f"{name}\n".encode())
        return list(map(_read_answer, self._probes))


def _read_answer(probe: socket.socket) -> Any:
    with probe.makefile() as lines:
        return json.loads(lines.readline())


@contextlib.contextmanager
def running(build: Build, count: int) -> Iterator[ProbedCluster]:
    """Run nodes in a temporary directory.

    Several nodes get one unreplicated shard each, so that neither elections nor the placement can change a route.
    """
    with tempfile.TemporaryDirectory(prefix="budgets-") as name, contextlib.ExitStack() as stack:
        folder = Path(name)
        program = str(write_program(build, folder, [str(Path(__file__).with_name("probe.py")), name]))
        shards = _SHARDS_OF_ONE_NODE if count == 1 else count
        cluster = stack.enter_context(
            clusters.running(folder / "nodes", count, shards=shards, replicas=1, program=program, **_SETTINGS)
        )
        wait_for(
            lambda: len(set(clusters.leaders(cluster).of_shard.values())) == count,
            "every node to lead a shard",
            _TIMEOUT_S,
            process.POLL_S,
        )
        probes = [stack.enter_context(socket.socket(socket.AF_UNIX)) for _ in cluster.nodes]
        for probe, node in zip(probes, cluster.nodes, strict=True):
            probe.settimeout(_TIMEOUT_S)
            probe.connect(str(folder / str(node.pid)))
        _, first = min(clusters.leaders(cluster).of_shard.items())
        (port,) = [node.client_port for node in cluster.nodes if node.id == first]
        with socket.create_connection((servers.HOST, port), _TIMEOUT_S) as client:
            yield ProbedCluster(port, clusters.leaders(cluster).table, probes, client)


def write_program(build: Build, folder: Path, script: Sequence[str]) -> Path:
    """Write a `themis-server` into a folder that runs a Python script, given with its first arguments."""
    variables = {"PYTHONHASHSEED": "0", "PYTHONPATH": str(build.sources)}
    command = ["env", *[f"{name}={value}" for name, value in variables.items()], str(build.python), "-P", *script]
    program = folder / "themis-server"
    program.write_text(f'#!/bin/sh\nexec {shlex.join(command)} "$@"\n', encoding="utf-8")
    program.chmod(0o700)
    return program
