"""A statement that writes many documents outlasts the default timeout, but only while its node is alive."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

import themis
from themis._core.options import DefaultTimeout

STATEMENT = "FOR m IN mails REMOVE m IN mails"
pytestmark = [pytest.mark.medium, pytest.mark.parametrize("is_async", [False, True])]


class SlowNode(ThreadingHTTPServer):
    """Rejects the statement after more probes than fit into a timeout, unless it hangs before."""

    probes = 0
    hangs_after = 100
    released: threading.Event


class SlowHandler(BaseHTTPRequestHandler):
    server: SlowNode

    def do_GET(self) -> None:
        self.server.probes += self.path == "/health/live"
        if self.server.probes > self.server.hangs_after:
            self.server.released.wait()
        elif self.server.probes >= 8:
            self.server.released.set()
        with suppress(ConnectionError):
            self.send_error(404)

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        self.server.released.wait()
        with suppress(ConnectionError):
            self.send_error(400)

    def log_message(self, *_: Any) -> None:
        """Log nothing."""


@pytest.fixture
def slow_node() -> Iterator[SlowNode]:
    with SlowNode(("127.0.0.1", 0), SlowHandler) as node:
        node.released = threading.Event()
        threading.Thread(target=node.serve_forever, args=(0.01,)).start()
        yield node
        node.released.set()
        node.shutdown()


def run_statement(node: SlowNode, timeout: float, is_async: bool) -> None:
    url = f"http://127.0.0.1:{node.server_port}"

    async def run() -> None:
        async with themis.AsyncThemisClient(url, timeout=timeout, pool_size=1) as db:
            await db.query(STATEMENT)

    if is_async:
        asyncio.run(run())
        return
    with themis.ThemisClient(url, timeout=timeout, pool_size=1) as db:
        db.query(STATEMENT)


def test_a_node_that_answers_probes_is_awaited(slow_node: SlowNode, is_async: bool) -> None:
    with pytest.raises(themis.ApiError) as caught:
        run_statement(slow_node, DefaultTimeout(2), is_async)
    assert caught.value.status == 400


def test_a_node_that_hangs_is_noticed(slow_node: SlowNode, is_async: bool) -> None:
    slow_node.hangs_after = 1
    with pytest.raises(themis.TimeoutError, match="stopped responding") as caught:
        run_statement(slow_node, DefaultTimeout(2), is_async)
    assert caught.value.outcome_unknown


def test_an_explicit_timeout_holds(slow_node: SlowNode, is_async: bool) -> None:
    with pytest.raises(themis.TimeoutError):
        run_statement(slow_node, 0.3, is_async)
    assert slow_node.probes == 0
