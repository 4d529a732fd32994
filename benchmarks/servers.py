"""Benchmarked server processes: started on a free port, awaited, and always stopped."""

from __future__ import annotations

import contextlib
import http.client
import os
import signal
import socket
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from tools import node_defaults, node_keys, ports, tree
from tools.cluster.process import connect

HOST = "127.0.0.1"
_POLL_S = 0.01
_ASK_TIMEOUT_S = 2.0
_STOP_TIMEOUT_S = 25.0


class ServerError(Exception):
    """A server failed to start, or gave an unexpected response."""


@dataclass(frozen=True, slots=True)
class RunningServer:
    """A server that is ready."""

    process: subprocess.Popen[bytes]
    port: int

    @property
    def pid(self) -> int:
        """The process whose tree is measured."""
        return self.process.pid


def answers(path: str, status: int = http.client.OK) -> Callable[[int], bool]:
    """Return a readiness check that expects `status` for a GET of `path`."""

    def ready(port: int) -> bool:
        try:
            return ask(port, "GET", path)[0] == status
        except (OSError, http.client.HTTPException):
            return False

    return ready


def listens(port: int) -> bool:
    """Whether a port accepts connections; for servers without HTTP."""
    try:
        with socket.create_connection((HOST, port), timeout=1):
            return True
    except OSError:
        return False


@contextlib.contextmanager
def running(
    command: Sequence[str],
    port: int,
    ready: Callable[[int], bool],
    *,
    log: Path,
    timeout_s: float = 60.0,
    cwd: Path = tree.ROOT,
) -> Iterator[RunningServer]:
    """Run a server that listens on `port` of the loopback interface.

    Args:
        command: The program and its arguments.
        port: Where `ready` asks it.
        ready: Whether a server answers at a port.
        log: Where its output goes.
        timeout_s: How long it may take to be ready.
        cwd: The directory it runs in.

    Raises:
        ServerError: It ended, or was not ready in time.
    """
    inherited = {key: value for key, value in os.environ.items() if not key.startswith("THEMIS_")}
    begun_s = time.monotonic()
    with log.open("wb") as output:
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.STDOUT,
            start_new_session=True,
            cwd=cwd,
            env={**inherited, **node_defaults.environment(command[0])},
        )
    try:
        while not ready(port):
            if process.poll() is not None:
                raise ServerError(f"{Path(command[0]).name} exited with {process.returncode}:\n{_tail(log)}")
            if time.monotonic() - begun_s > timeout_s:
                raise ServerError(f"{Path(command[0]).name} was not ready after {timeout_s:.0f} s:\n{_tail(log)}")
            time.sleep(_POLL_S)
        yield RunningServer(process, port)
    finally:
        stop(process)


@contextlib.contextmanager
def themis(data: Path, program: Path | None = None, /, **settings: str) -> Iterator[RunningServer]:
    """Run a ThemisDB node on a directory.

    Args:
        data: The directory of its data.
        program: The `themis-server` of another build.
        settings: Overrides, `section__key="value"`.
    """
    port = ports.single()
    command = [str(program or tree.VENV / "bin" / "themis-server"), "start", "--data", str(data), "--port", str(port)]
    command += node_keys.default_flags()
    for name, value in settings.items():
        command += ["--set", f"{name.replace('__', '.')}={value}"]
    with running(command, port, answers("/health/ready"), log=data.with_suffix(".log")) as server:
        yield server


def stop(process: subprocess.Popen[bytes]) -> None:
    """Ask a server to stop, and kill it and all it started if it does not."""
    with contextlib.suppress(ProcessLookupError):
        process.send_signal(signal.SIGTERM)
    try:
        process.wait(_STOP_TIMEOUT_S)
    except subprocess.TimeoutExpired:
        kill(process)


def kill(process: subprocess.Popen[bytes]) -> None:
    """Kill a server's process group with SIGKILL."""
    with contextlib.suppress(ProcessLookupError):
        os.killpg(process.pid, signal.SIGKILL)
    process.wait()


def ask(
    port: int, method: str, path: str, body: bytes | None = None, *, authorization: str = "", ca: str = ""
) -> tuple[int, bytes]:
    """Send one request, over TLS if the file of a CA is given; returns status and body."""
    connection = connect(HOST, port, _ASK_TIMEOUT_S if body is None else 60.0, ca)
    try:
        headers = {"Content-Type": "application/json"} if body is not None else {}
        connection.request(method, path, body, headers | ({"Authorization": authorization} if authorization else {}))
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def _tail(log: Path, lines: int = 12) -> str:
    return "\n".join(log.read_text(encoding="utf-8", errors="replace").splitlines()[-lines:])
