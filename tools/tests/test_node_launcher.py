"""A single node is started, awaited and stopped cleanly. The demo has one message for each way in which it fails."""

from __future__ import annotations

import collections
import os
import re
import shutil
import signal
import socket
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tools import ports, tree
from tools.cluster import process
from tools.demo import __main__ as demo
from tools.demo import preflight
from tools.demo.preflight import PreflightError

SERVER = """#!{python}
import http.server, json, pathlib, signal, sys
data, port = sys.argv[sys.argv.index("--data") + 1], int(sys.argv[sys.argv.index("--port") + 1])

class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = json.dumps({{"server": "9.9.9"}}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

def stop(*_):
    pathlib.Path(data, "stopped").touch()
    sys.exit(0)

signal.signal(signal.SIGTERM, stop)
{behaviour}
pathlib.Path(data).mkdir(parents=True, exist_ok=True)
http.server.HTTPServer(("127.0.0.1", port), Handler).serve_forever()
"""


@pytest.fixture
def port() -> int:
    return ports.single()


@pytest.fixture(autouse=True)
def small_tree(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(tree, "VENV", tmp_path / "venv")
    monkeypatch.setattr(tree, "LOGS", tmp_path / "log")
    install(tmp_path)


def install(root: Path, behaviour: str = "") -> None:
    """Put a server of a few lines where the demo looks for themis-server."""
    program = root / "venv" / "bin" / "themis-server"
    program.parent.mkdir(parents=True, exist_ok=True)
    program.write_text(SERVER.format(python=sys.executable, behaviour=behaviour), encoding="utf-8")
    program.chmod(0o755)


def running(root: Path, port: int):
    return process.running_node(root / "data", port, root / "node.log")


@pytest.fixture
def run_demo(tmp_path: Path, port: int, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]):
    """Return a function that runs a demo that must fail, and returns its message."""
    monkeypatch.setattr(signal, "signal", lambda *_: None)

    def run() -> str:
        assert demo.main(["--data", str(tmp_path / "data"), "--port", str(port)]) == 1
        return capsys.readouterr().err

    return run


@pytest.fixture
def listener(port: int) -> Iterator[None]:
    with socket.create_server((process.HOST, port)):
        yield


def test_a_node_runs_and_is_stopped_in_order(tmp_path: Path, port: int) -> None:
    with running(tmp_path, port) as server:
        assert process.answers(f"http://{process.HOST}:{port}/health/ready")
        assert server.poll() is None

    assert server.returncode == 0
    assert (tmp_path / "data" / "stopped").exists()


def test_a_failure_inside_stops_the_node_too(tmp_path: Path, port: int) -> None:
    with pytest.raises(RuntimeError, match="inside"), running(tmp_path, port) as server:
        raise RuntimeError("inside")

    assert server.returncode == 0


def test_a_node_that_does_not_stop_is_killed(tmp_path: Path, port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    install(tmp_path, "signal.signal(signal.SIGTERM, signal.SIG_IGN)")
    monkeypatch.setattr(process, "STOP_TIMEOUT_S", 0.1)

    with running(tmp_path, port) as server:
        pass

    assert server.returncode == -signal.SIGKILL


@pytest.mark.usefixtures("listener")
def test_a_port_in_use_is_said_with_whose_it_is_and_another_to_try(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(preflight, "_ASK_TIMEOUT_S", 0.1)
    who = rf"another program, process {os.getpid()} \(.*python.*\)"

    with pytest.raises(PreflightError, match=rf"Port {port} is in use by {who}.*--port \d+"):
        preflight.require_port(port)


@pytest.mark.usefixtures("listener")
def test_a_postgres_port_in_use_is_passed_over(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    free = ports.single()
    monkeypatch.setattr(preflight, "_POSTGRES_PORTS", {1: (port, free), 2: (port,)})

    assert preflight.postgres_port(1) == free
    assert preflight.postgres_port(2) not in (0, port)


def test_a_second_demo_is_recognised_by_its_answer(tmp_path: Path, port: int, run_demo) -> None:
    with running(tmp_path, port):
        assert "in use by a ThemisDB node (version 9.9.9)" in run_demo()


def test_a_full_disk_is_said_before_the_start(monkeypatch: pytest.MonkeyPatch, run_demo) -> None:
    usage = collections.namedtuple("usage", "total used free")
    monkeypatch.setattr(shutil, "disk_usage", lambda _path: usage(1 << 40, 1 << 40, 5 << 20))

    assert "has 5 MiB left" in run_demo()


def test_a_refusal_to_start_is_told_in_the_servers_words(tmp_path: Path, run_demo) -> None:
    said = "themis-server: the node does not start\\nThe directory is used by process 4711."
    install(tmp_path, f"print('noise'); print({said!r}.replace(chr(92) + 'n', chr(10))); sys.exit(1)")

    refusal = run_demo()

    assert re.search(r"used by process 4711\.\n.*--data DIR", refusal)
    assert "noise" not in refusal


def test_a_crash_at_the_start_shows_the_end_of_the_log(tmp_path: Path, run_demo) -> None:
    install(tmp_path, "print('no such thing'); sys.exit(7)")

    assert re.search(r"status 7[\s\S]*no such thing", run_demo())
