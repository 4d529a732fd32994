"""Starts, awaits, asks and stops every node that tools, tests and benchmarks run, and the servers beside them."""

from __future__ import annotations

import atexit
import contextlib
import json
import os
import signal
import ssl
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, TypeVar

import httpx

from tools import credentials, node_keys, tree
from tools.cluster import log
from tools.cluster.state import ClusterError, NodeState, Program
from tools.waiting import wait_for

HOST = "127.0.0.1"
READY_TIMEOUT_S = 60.0
# After SIGTERM a node transfers leadership and drains for up to 20 s. Allow a little more.
STOP_TIMEOUT_S = 30.0
POLL_S = 0.03
_ASK_TIMEOUT_S = 5.0
_LOG_TAIL_LINES = 12
_REFUSED = "themis-server: the node does not start\n"
_T = TypeVar("_T")
_children: dict[int, subprocess.Popen[bytes]] = {}
"""Child processes, kept so that they can be reaped. They may outlive this process."""


class ExitedError(ClusterError):
    """A process ended before it was ready."""


@dataclass
class Standalone:
    """A `Program` outside a cluster."""

    id: str
    log: str
    pid: int = 0
    started: int = 0


# Starting


def start_command(program: str | Path | None, settings: Mapping[str, object]) -> list[str]:
    """Return the command that starts a node, by default of this tree. A setting that is None is left out."""
    command = [str(program or tree.VENV / "bin" / "themis-server"), "start"]
    for name, value in settings.items():
        if value is not None:
            command += ["--set", f"{name}={json.dumps(value) if isinstance(value, bool) else value}"]
    return command


def clean_environment() -> dict[str, str]:
    """Return this process's environment without the variables that configure a node."""
    return {name: value for name, value in os.environ.items() if not name.startswith("THEMIS_")}


def check_settings(node: NodeState, settings: Mapping[str, str]) -> None:
    """Raise `ClusterError` if a node would not start with some settings."""
    program, _, *flags = start_command(node.program, settings)
    environment = os.environ | node.environment
    command = [program, "config", "print", *flags]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
    if done.returncode:
        raise ClusterError(f"Nothing was changed, because {node.id} would not start: {done.stderr.strip()}")


def spawn(node: NodeState) -> None:
    """Start a node of a cluster and record its process in `node`, without waiting for readiness."""
    command = [*node.wrapper, *start_command(node.program, node.settings)]
    launch(node, command, os.environ | node.environment)


def launch(
    program: Program, command: Sequence[str], environment: Mapping[str, str] = os.environ, cwd: Path | None = None
) -> subprocess.Popen[bytes]:
    """Start a process and record it in `program`. Raise `ClusterError` if it is already running."""
    if alive(program):
        raise ClusterError(f"{program.id} is already running (pid {program.pid}).")
    with log.append_to(Path(program.log)) as output:
        # A separate session keeps the terminal's Ctrl-C from reaching the nodes.
        child = subprocess.Popen(
            command,
            stdout=output,
            stderr=subprocess.STDOUT,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
            env=environment,
            cwd=cwd,
        )
    _reap()
    record(program, child.pid)
    _children[child.pid] = child
    return child


def record(program: Program, pid: int) -> None:
    """Make `program` refer to a process that leads a session."""
    program.pid, program.started = pid, _stat(pid)[1]


@atexit.register
def _reap() -> None:
    """Reap the children that have exited."""
    for pid, child in list(_children.items()):
        if child.poll() is not None:
            _children.pop(pid, None)


def wait_started(program: Program, ready: Callable[[], _T | None], timeout_s: float = READY_TIMEOUT_S) -> _T:
    """Return the first true value of `ready`. Raises `ExitedError` with the reason, and TimeoutError."""

    def probe() -> _T | None:
        was_alive = alive(program)
        if not (value := ready()) and not was_alive:
            raise ExitedError(failure(program))
        return value

    return wait_for(probe, f"{program.id} to be ready", timeout_s, POLL_S, details=lambda: log_tail(program))


def wait_ready(node: NodeState, timeout_s: float = READY_TIMEOUT_S) -> None:
    """Wait until a node of a cluster takes requests. Raises as `wait_started`."""
    wait_started(node, lambda: alive(node) and answers(f"{node.endpoint}/health/ready", node.client_ca), timeout_s)


@contextlib.contextmanager
def running(
    name: str,
    command: Sequence[str],
    ready: Callable[[], bool],
    log_file: Path,
    environment: Mapping[str, str] = os.environ,
    cwd: Path | None = None,
) -> Iterator[subprocess.Popen[bytes]]:
    """Run a server with a new log: yield its process once it is ready, and stop it. Raises as `wait_started`."""
    log_file.unlink(missing_ok=True)
    program = Standalone(name, str(log_file))
    child = launch(program, command, environment, cwd)
    try:
        wait_started(program, ready)
        yield child
    finally:
        stop(program)


def running_node(
    data: Path,
    port: int,
    log_file: Path,
    program: Path | None = None,
    settings: Mapping[str, object] | None = None,
    environment: Mapping[str, str] = os.environ,
) -> contextlib.AbstractContextManager[subprocess.Popen[bytes]]:
    """Like `running`, for a single node on `HOST`. `program` is the `themis-server` of another build."""
    keys = {} if program else node_keys.default_settings()
    command = [*start_command(program, {**keys, **(settings or {})}), "--data", str(data), "--port", str(port)]
    return running("The node", command, lambda: answers(f"http://{HOST}:{port}/health/ready"), log_file, environment)


def failure(program: Program) -> str:
    """Explain a process's exit, using its startup error or the end of its log."""
    _before, refused, reason = _log_text(program).rpartition(_REFUSED)
    if refused:
        return f"{program.id} failed to start: {reason.strip()}"
    child = _children.get(program.pid)
    return f"{program.id} stopped{f' with status {child.wait()}' if child else ''}; {log_tail(program)}"


def _log_text(program: Program) -> str:
    return Path(program.log).read_text(encoding="utf-8", errors="replace")


def log_tail(program: Program) -> str:
    """Quote the end of a process's log."""
    return "\n".join([f"the end of its log ({program.log}):", *_log_text(program).splitlines()[-_LOG_TAIL_LINES:]])


# Finding and stopping


def alive(program: Program) -> bool:
    """Whether the recorded process is alive and not a zombie."""
    state, started = _stat(program.pid)
    return started == program.started and state not in ("Z", "X")


def paused(program: Program) -> bool:
    """Whether the process is stopped by a signal."""
    return _stat(program.pid) == ("T", program.started)


def _stat(pid: int) -> tuple[str, int]:
    """Return a process's state and start time in clock ticks. The start time of psutil moves when the clock is set."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return "X", 0
    return fields[0], int(fields[19])


def send(program: Program, number: signal.Signals) -> None:
    """Signal a process; raises `ClusterError` if it is not running."""
    if not alive(program):
        raise ClusterError(f"{program.id} is not running.")
    _send_if_alive(program, number)


def _send_if_alive(program: Program, number: signal.Signals) -> None:
    if alive(program):
        with contextlib.suppress(ProcessLookupError):
            # Signal the whole session, because a wrapper is a separate process.
            os.killpg(program.pid, number)


def wait_gone(program: Program, timeout_s: float = STOP_TIMEOUT_S) -> bool:
    """Wait until a process has ended; False if it has not in time."""
    try:
        wait_for(lambda: not alive(program), f"{program.id} to end", timeout_s)
    except TimeoutError:
        return False
    child = _children.pop(program.pid, None)
    if child is not None:
        child.wait()  # its last thread may take a moment longer than its first
    program.pid = program.started = 0
    return True


def stop(*programs: Program) -> None:
    """Stop processes cleanly and in parallel. Kill those that take too long, and all on Ctrl-C."""
    try:
        for program in programs:
            _send_if_alive(program, signal.SIGCONT)
            _send_if_alive(program, signal.SIGTERM)
        for program in programs:
            wait_gone(program, STOP_TIMEOUT_S)
    finally:
        kill(*programs)


def kill(*programs: Program) -> None:
    """End processes as a crash would."""
    for program in programs:
        _send_if_alive(program, signal.SIGKILL)
    for program in programs:
        wait_gone(program)


# Asking


def request(
    method: str,
    url: str,
    body: bytes | None = None,
    *,
    headers: Mapping[str, str] | None = None,
    timeout_s: float = _ASK_TIMEOUT_S,
    tls: str | ssl.SSLContext = "",
) -> tuple[int, bytes]:
    """Send one request, and return status and body. For HTTPS, `tls` is a context or the file of a CA.

    Raises:
        ConnectionError: There is no response.
    """
    if isinstance(tls, str):
        # Without a CA it trusts nobody, and spares httpx the 0.1 s of loading all public ones.
        tls = ssl.create_default_context(cafile=tls) if tls else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    sent = {"Accept-Encoding": "identity", **({"Content-Type": "application/json"} if body else {}), **(headers or {})}
    try:
        reply = httpx.request(method, url, content=body, headers=sent, timeout=timeout_s, verify=tls, trust_env=False)
    except httpx.TransportError as error:
        raise ConnectionError(f"{method} {url} got no response: {error!r}") from error
    return reply.status_code, reply.content


def answers(url: str, tls: str | ssl.SSLContext = "") -> bool:
    """Whether a GET succeeds."""
    with contextlib.suppress(ConnectionError):
        return request("GET", url, tls=tls)[0] == httpx.codes.OK
    return False


def ask(
    node: NodeState, method: str, path: str, body: object = None, timeout_s: float = _ASK_TIMEOUT_S
) -> tuple[int, bytes]:
    """Like `request`, with JSON and THEMIS_TOKEN, to a node of a cluster."""
    content, headers = None if body is None else json.dumps(body).encode(), credentials.authorization()
    return request(method, node.endpoint + path, content, headers=headers, timeout_s=timeout_s, tls=node.client_ca)


def ask_json(node: NodeState, path: str, timeout_s: float = _ASK_TIMEOUT_S) -> Any:
    """GET JSON from a node; None if it does not respond."""
    try:
        status, body = ask(node, "GET", path, None, timeout_s)
        return json.loads(body) if status == httpx.codes.OK else None
    except (ConnectionError, ValueError):
        return None


def refuses(node: NodeState) -> bool:
    """Whether a node enforces access, and THEMIS_TOKEN holds no operator's token. Its audit log records a refusal."""
    with contextlib.suppress(ConnectionError):
        return ask(node, "GET", f"/api/admin/nodes/{node.id}")[0] in (httpx.codes.UNAUTHORIZED, httpx.codes.FORBIDDEN)
    return False


def has_caught_up(node: NodeState) -> bool:
    """Whether a node has rejoined its cluster. It tells anybody."""
    return answers(f"{node.endpoint}/health/ready?caught_up=true", node.client_ca)
