"""What a node bears from around it: a log that nobody reads, few descriptors, a hangup, a clock that is wrong."""

from __future__ import annotations

import fcntl
import json
import os
import signal
import socket
from pathlib import Path

import pytest

from server.tests.integration.certificates import Authority
from server.tests.process import Fleet, Node
from server.tests.rawhttp import Closed, RawConnection, exchange, request
from tools import ports
from tools.waiting import wait_for

_URN = "/entity/urn:themis:document:life:things:00000000-0000-4000-8000-"
_PIPE_BYTES = 4096


def _put(node: Node, number: int) -> int:
    """Write an entity, and return its version."""
    reply = exchange(node.port, request("PUT", f"{_URN}{number:012x}", b'{"a":1}'))
    assert reply.status in (200, 201), reply
    return int(reply.json()["version"])


def _is_ready(node: Node) -> bool:
    try:
        return exchange(node.port, request("GET", "/health/ready")).status == 200
    except (Closed, OSError):
        return False


def test_a_node_goes_on_and_stops_in_order_while_nobody_reads_its_log(fleet: Fleet, tmp_path: Path) -> None:
    pipe = tmp_path / "stderr"
    os.mkfifo(pipe)
    reading = os.open(pipe, os.O_RDONLY | os.O_NONBLOCK)
    fcntl.fcntl(reading, fcntl.F_SETPIPE_SZ, _PIPE_BYTES)
    shell = ["sh", "-c", f'exec "$@" 2>{pipe}', "sh"]
    node = fleet.node(settings={"log.slow_request_ms": 1}, wrapper=shell)
    node.port = ports.single()
    node.spawn()
    wait_for(lambda: _is_ready(node), "the node to be ready", 60)

    for number in range(100):  # each is slow, as its log has to be synced: that makes some 20,000 bytes
        _put(node, number)
    lost = exchange(node.port, request("GET", "/metrics")).body.decode()

    assert "themis_log_records_dropped_total 0.0\n" in lost, "they wait"
    assert node.stop() == 0
    assert b"node.ready" in os.read(reading, _PIPE_BYTES)
    os.close(reading)


def test_idle_connections_make_room_for_others_and_for_files(fleet: Fleet) -> None:
    node = fleet.start(
        wrapper=["sh", "-c", 'ulimit -n 1024; exec "$@"', "sh"],
        settings={"limits.header_timeout_s": 60, "storage.write_buffer_bytes": 1 << 20},
    )
    idle = []
    try:
        for number in range(600):
            source = (f"127.0.0.{10 + number // 150}", 0)
            idle.append(socket.create_connection(("127.0.0.1", node.port), 10, source_address=source))

        def answered() -> bool:
            try:
                return exchange(node.port, request("GET", "/version")).status == 200
            except (Closed, OSError):
                return False

        wait_for(answered, "a connection that is served", 30)  # none is idle at first
        items = [{"urn": f"{_URN[8:]}{number:012x}", "doc": {"pad": "x" * 50_000}} for number in range(100)]
        for _ in range(3):
            reply = exchange(node.port, request("POST", "/batch/put", json.dumps({"items": items}).encode()))
            assert reply.status == 200
    finally:
        for connection in idle:
            connection.close()
    assert node.stop() == 0
    node.expected_errors.add("http.accept.failed")


def test_a_hangup_ends_no_node(fleet: Fleet) -> None:
    node = fleet.start()
    node.signal(signal.SIGHUP)

    wait_for(lambda: any(event["event"] == "node.reloaded" for event in node.events()), "a word of it")

    assert _put(node, 1)
    assert node.stop() == 0


def test_a_hangup_takes_up_the_level_of_the_log_and_names_what_waits_for_a_restart(
    fleet: Fleet, tmp_path: Path
) -> None:
    file = tmp_path / "themis.toml"
    file.write_text('[log]\nlevel = "warning"\n')
    node = fleet.node(wrapper=["sh", "-c", f'exec "$@" --config {file}', "sh"])
    node.port = ports.single()
    node.spawn()
    wait_for(lambda: _is_ready(node), "the node to be ready", 60)
    assert "node.ready" not in node.output()

    def reload(text: str, event: str) -> dict[str, object]:
        file.write_text(text)
        node.signal(signal.SIGHUP)
        wait_for(lambda: event in [told["event"] for told in node.events()], event)
        return next(told for told in node.events() if told["event"] == event)

    assert reload('[log]\nlevel = "info"\n[raft]\nfsync = false\n', "config.waits")["settings"] == ["raft.fsync"]
    wait_for(lambda: "node.reloaded" in node.output(), "the new level")
    assert "log.levle" in str(reload('[log]\nlevle = "info"\n', "config.refused")["why"])
    assert node.stop() == 0
    assert "node.stopped" in node.output()
    node.expected_errors.add("config.refused")


def test_a_hangup_takes_renewed_certificates_and_refuses_damaged_ones(fleet: Fleet, tmp_path: Path) -> None:
    old, new = Authority(tmp_path, "old"), Authority(tmp_path, "new")
    certificate, key = old.issue("server")
    node = fleet.start(settings={"http.tls_cert": certificate, "http.tls_key": key})

    def reload(event: str) -> None:
        before = len(node.events())
        node.signal(signal.SIGHUP)
        wait_for(lambda: event in [told["event"] for told in node.events()[before:]], event)

    def served(authority: Authority) -> int:
        with RawConnection(node.port, 10, authority.trusted()) as connection:
            connection.send(request("GET", "/version"))
            return connection.reply().status

    with RawConnection(node.port, 10, old.trusted()) as open_before:
        renewed, its_key = new.issue("renewed")
        certificate.write_bytes(renewed.read_bytes())
        reload("certificates.refused")  # the key is still the old one
        assert served(old) == 200

        key.write_bytes(its_key.read_bytes())
        reload("node.reloaded")
        wait_for(lambda: node.events()[-1].get("certificates") == ["http"], "the certificate to be taken")
        assert served(new) == 200
        with pytest.raises(OSError, match="certificate verify failed"):
            served(old)
        open_before.send(request("GET", "/version"))
        assert open_before.reply().status == 200
    node.expected_errors.add("certificates.refused")


def test_a_clock_that_was_75_years_ahead_leaves_a_database_that_can_be_written(fleet: Fleet, tmp_path: Path) -> None:
    ahead = "import time\nreal = time.time_ns\ntime.time_ns = lambda: real() + 75 * 365 * 86400 * 10**9\n"
    (tmp_path / "sitecustomize.py").write_text(ahead)
    node = fleet.node(environment={"PYTHONPATH": f"{tmp_path}:{os.environ.get('PYTHONPATH', '')}"})
    node.start()
    written = _put(node, 1)
    assert node.stop() == 0

    node.environment.clear()
    node.start()

    assert written < _put(node, 1) < _put(node, 2) < 1 << 52


def test_compactions_yield_the_core_but_keep_a_share_and_flushes_do_not_yield(fleet: Fleet) -> None:
    pid = fleet.start().pid
    threads = {(one / "comm").read_text().strip(): int(one.name) for one in Path(f"/proc/{pid}/task").iterdir()}
    own = os.getpriority(os.PRIO_PROCESS, pid)

    # The node answers requests a moment before it lowers the priority.
    wait_for(
        lambda: os.getpriority(os.PRIO_PROCESS, threads["rocksdb:low"]) == min(own + 5, 19), "a lower priority", 10
    )
    assert os.sched_getscheduler(threads["rocksdb:low"]) == os.sched_getscheduler(pid)
    assert os.getpriority(os.PRIO_PROCESS, threads["rocksdb:high"]) == own
