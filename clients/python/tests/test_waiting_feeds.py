"""Waiting change feeds delay no other call, and close at once. The server here never answers a long poll."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.test_faults import wait_until
from themis import ClientClosed, RetryPolicy, ThemisClient
from themis._core import feed_registry

pytestmark = pytest.mark.medium

PATIENT: dict[str, Any] = {"timeout": 60, "retry": RetryPolicy(attempt_timeout_s=60), "pool_size": 1}


class IdleServer(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), IdleHandler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.waiting: set[object] = set()
        self.short_polls = 0


class IdleHandler(BaseHTTPRequestHandler):
    server: IdleServer

    def do_GET(self) -> None:
        if "wait_ms" in self.path:
            self.server.waiting.add(self)
            self.rfile.read()
            self.server.waiting.remove(self)
            return
        self.server.short_polls += "since=p" in self.path
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"changes":[],"position":"p","caught_up":true}' if "/changes" in self.path else b"{}")


@pytest.fixture
def idle() -> Iterator[IdleServer]:
    with IdleServer() as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server
        server.shutdown()


def test_feeds_hold_a_bounded_number_of_connections_outside_the_pool(
    idle: IdleServer, connect: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(feed_registry, "LONG_POLLS_MAX", 2)
    db = connect(idle.url, **PATIENT)
    with ThreadPoolExecutor(3) as threads:
        waits = [threads.submit(next, db.changes("rooms")) for _ in range(3)]
        try:
            wait_until(lambda: len(idle.waiting) == 2 and idle.short_polls > 0, 20)
            assert db.get("document", "rooms", "lobby", timeout=20) == {}
        finally:
            db.close()
        assert [type(wait.exception(20)) for wait in waits] == [ClientClosed] * 3
    wait_until(lambda: not idle.waiting, 20)


def test_closing_a_feed_wakes_its_thread(idle: IdleServer) -> None:
    with ThreadPoolExecutor(1) as threads, ThemisClient(idle.url, **PATIENT) as db:
        with db.changes("rooms") as feed:
            changes = threads.submit(list, feed)
            wait_until(lambda: bool(idle.waiting), 20)
        assert changes.result(20) == []
        wait_until(lambda: not idle.waiting, 20)
