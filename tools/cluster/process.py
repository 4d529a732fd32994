"""Spawns, finds, signals and waits for the process of a node or etcd member."""

from __future__ import annotations

import atexit
import contextlib
import http.client
import json
import os
import signal
import ssl
import subprocess
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from tools import credentials, node_defaults, tree
from tools.cluster import log
from tools.cluster.state import ClusterError, NodeState, Program

READY_TIMEOUT_S = 60.0
# After SIGTERM a node transfers leadership and drains for up to 20 s. Allow a little more.
STOP_TIMEOUT_S = 30.0
_POLL_S = 0.03
_ASK_TIMEOUT_S = 5.0
_LOG_TAIL_LINES = 12
_REFUSED = "themis-server: the node does not start\n"
_children: dict[int, subprocess.Popen[bytes]] = {}
"""Child processes, kept so that they can be reaped. They may outlive this process."""


def spawn(node: NodeState) -> None:
    """Start a node and record its process in `node`, without waiting for readiness."""
    settings = [part for name, value in node.settings.items() for part in ("--set", f"{name}={value}")]
    command = [*node.wrapper, node.program or str(tree.VENV / "bin" / "themis-server"), "start", *settings]
    launch(node, command, node_defaults.environment(node.program) | node.environment)


def launch(program: Program, command: Sequence[str], environment: Mapping[str, str]) -> None:
    """Start a process and record it in `program`. Raise `ClusterError` if it is already running."""
    if alive(program):
        raise ClusterError(f"{program.id} is already running (pid {program.pid}).")
    with log.append_to(Path(program.log)) as output:
        # A separate session keeps the terminal's Ctrl-C from reaching the nodes.
        process = subprocess.Popen(
            command,
            stdout=output,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
            env={**os.environ, **environment},
        )
    _reap()
    _children[process.pid] = process
    program.pid, program.started = process.pid, _start_time(process.pid) or 0


@atexit.register
def _reap() -> None:
    """Reap the children that have exited."""
    for pid, child in list(_children.items()):
        if child.poll() is not None:
            del _children[pid]


def alive(program: Program) -> bool:
    """Whether the recorded process is alive and not a zombie."""
    return program.pid != 0 and _start_time(program.pid) == program.started and _state(program.pid) not in ("Z", "X")


def paused(program: Program) -> bool:
    """Whether the process is stopped by a signal."""
    return alive(program) and _state(program.pid) == "T"


def send(program: Program, number: signal.Signals) -> None:
    """Signal a process; raises `ClusterError` if it is not running."""
    if not alive(program):
        raise ClusterError(f"{program.id} is not running.")
    with contextlib.suppress(ProcessLookupError):
        # Signal the whole session, because a wrapper is a separate process.
        os.killpg(program.pid, number)


def wait_gone(program: Program, timeout_s: float = STOP_TIMEOUT_S) -> bool:
    """Wait until a process has ended; False if it has not in time."""
    deadline_s = time.monotonic() + timeout_s
    while alive(program):
        if time.monotonic() > deadline_s:
            return False
        time.sleep(_POLL_S)
    child = _children.pop(program.pid, None)
    if child is not None:
        child.wait()  # its last thread may take a moment longer than its first
    program.pid = program.started = 0
    return True


def wait_ready(node: NodeState, timeout_s: float = READY_TIMEOUT_S) -> None:
    """Wait until a node is ready. Raise `ClusterError` with the reason if it exits first."""

    def ready() -> bool:
        if not alive(node):
            raise ClusterError(failure(node))
        with contextlib.suppress(OSError, http.client.HTTPException):
            return ask(node, "GET", "/health/ready")[0] == http.client.OK
        return False

    wait_for(ready, f"{node.id} was not ready", timeout_s, lambda: f"its log is {node.log}")


def wait_for(probe: Callable[[], bool], what: str, timeout_s: float, more: Callable[[], str] = lambda: "") -> None:
    """Poll until `probe` holds; raises `ClusterError` with `what` and `more()` when it does not in time."""
    deadline_s = time.monotonic() + timeout_s
    while not probe():
        if time.monotonic() > deadline_s:
            raise ClusterError(f"{what} after {timeout_s:.0f} s; {more()}".rstrip("; "))
        time.sleep(_POLL_S)


def failure(program: Program) -> str:
    """Explain a process's exit, using its startup error or the end of its log."""
    text = Path(program.log).read_text(encoding="utf-8", errors="replace")
    _before, refused, reason = text.rpartition(_REFUSED)
    if refused:
        return f"{program.id} failed to start: {reason.strip()}"
    tail = "\n".join(text.splitlines()[-_LOG_TAIL_LINES:])
    return f"{program.id} stopped. The end of its log ({program.log}):\n{tail}"


def connect(host: str, port: int, timeout_s: float, ca: str = "") -> http.client.HTTPConnection:
    """Return a connection that opens with its first request; with the file of a CA, over TLS."""
    if not ca:
        return http.client.HTTPConnection(host, port, timeout=timeout_s)
    return http.client.HTTPSConnection(host, port, timeout=timeout_s, context=ssl.create_default_context(cafile=ca))


def ask(
    node: NodeState, method: str, path: str, body: object = None, timeout_s: float = _ASK_TIMEOUT_S
) -> tuple[int, bytes]:
    """Make one request to a node; returns status and body."""
    headers = credentials.authorization()
    connection = connect(node.client_host, node.client_port, timeout_s, node.client_ca)
    try:
        if body is None:
            connection.request(method, path, headers=headers)
        else:
            connection.request(method, path, json.dumps(body), headers | {"Content-Type": "application/json"})
        answer = connection.getresponse()
        return answer.status, answer.read()
    finally:
        connection.close()


def ask_json(node: NodeState, path: str) -> Any:
    """GET JSON from a node; None if it does not respond."""
    try:
        status, body = ask(node, "GET", path)
        return json.loads(body) if status == http.client.OK else None
    except (OSError, http.client.HTTPException, ValueError):
        return None


def _start_time(pid: int) -> int | None:
    fields = _stat(pid)
    return int(fields[19]) if fields else None


def _state(pid: int) -> str:
    fields = _stat(pid)
    return fields[0] if fields else "X"


def _stat(pid: int) -> list[str]:
    try:
        return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return []
