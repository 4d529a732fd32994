"""Benchmarked server processes: started on a free port, awaited, and always stopped."""

from __future__ import annotations

import contextlib
import http.client
import socket
import ssl
import subprocess
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from tools import node_keys, ports, tree
from tools.cluster import process
from tools.cluster.state import NodeState

HOST = process.HOST
_ASK_TIMEOUT_S = 2.0


class ServerError(Exception):
    """A server gave an unexpected response."""


@dataclass(frozen=True, slots=True)
class RunningServer:
    """A server that is ready."""

    process: subprocess.Popen[bytes]
    port: int

    @property
    def pid(self) -> int:
        """The process whose tree is measured."""
        return self.process.pid


def answers(path: str) -> Callable[[int], bool]:
    """Return a readiness check that expects a GET of `path` to succeed."""
    return lambda port: process.answers(f"http://{HOST}:{port}{path}")


def listens(port: int) -> bool:
    """Whether a port accepts connections; for servers without HTTP."""
    try:
        with socket.create_connection((HOST, port), timeout=1):
            return True
    except OSError:
        return False


@contextlib.contextmanager
def running(
    command: Sequence[str], port: int, ready: Callable[[int], bool], *, log: Path, cwd: Path = tree.ROOT
) -> Iterator[RunningServer]:
    """Run a server that listens on `port` of the loopback interface, where `ready` asks it."""
    name, environment = Path(command[0]).name, process.clean_environment()
    with process.running(name, command, lambda: ready(port), log, environment, cwd) as server:
        yield RunningServer(server, port)


@contextlib.contextmanager
def themis(data: Path, program: Path | None = None, /, **settings: str) -> Iterator[RunningServer]:
    """Run a ThemisDB node on a directory.

    Args:
        data: The directory of its data.
        program: The `themis-server` of another build.
        settings: Overrides, `section__key="value"`.
    """
    port, log = ports.single(), data.with_suffix(".log")
    chosen = node_keys.default_settings() | {name.replace("__", "."): value for name, value in settings.items()}
    with process.running_node(data, port, log, program, chosen, process.clean_environment()) as server:
        yield RunningServer(server, port)


def ask(
    port: int, method: str, path: str, body: bytes | None = None, *, authorization: str = "", ca: str = ""
) -> tuple[int, bytes]:
    """Send one request, over TLS if the file of a CA is given; returns status and body."""
    url, headers = (
        f"http{'s' if ca else ''}://{HOST}:{port}{path}",
        {"Authorization": authorization} if authorization else {},
    )
    return process.request(method, url, body, headers=headers, timeout_s=_ASK_TIMEOUT_S if body is None else 60, tls=ca)


def connect(node: NodeState, timeout_s: float) -> http.client.HTTPConnection:
    """Return a connection for timed requests, which httpx would slow down. It opens with the first."""
    if not node.client_ca:
        return http.client.HTTPConnection(node.client_host, node.client_port, timeout=timeout_s)
    context = ssl.create_default_context(cafile=node.client_ca)
    return http.client.HTTPSConnection(node.client_host, node.client_port, timeout=timeout_s, context=context)
