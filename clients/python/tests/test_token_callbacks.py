"""A hanging token callback blocks only the thread that called it."""

from __future__ import annotations

import asyncio
import os
import signal
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from uuid import uuid4

import pytest

from clients.python.tests.scripted_server import ScriptedServer
from themis import AsyncThemisClient, ThemisClient, TimeoutError

pytestmark = pytest.mark.medium


def new_uuid() -> str:
    return str(uuid4())


class HangingCallback:
    """A callback that hangs on its first call, until it is released."""

    def __init__(self) -> None:
        self.calls = threading.Event()
        self._let_go = threading.Event()
        self._process = os.getpid()

    def __call__(self) -> str:
        if not self.calls.is_set() and os.getpid() == self._process:
            self.calls.set()
            self._let_go.wait(60)
        return "good"

    def release(self) -> None:
        self._let_go.set()


@pytest.fixture
def hanging() -> Iterator[HangingCallback]:
    callback = HangingCallback()
    yield callback
    callback.release()


def test_threads_that_join_fetch_again(server: ScriptedServer, hanging: HangingCallback) -> None:
    with ThemisClient(server.urls, token=hanging, timeout=0.3) as client, ThreadPoolExecutor(9) as threads:
        first = threads.submit(client.get, "document", "users", new_uuid(), timeout=60)
        assert hanging.calls.wait(20)
        others = [threads.submit(client.get, "document", "users", new_uuid(), timeout=60) for _ in range(8)]
        assert [call.result(20) for call in others] == [None] * 8
        assert not first.done()
        hanging.release()
        assert first.result(20) is None


def test_a_thread_that_joins_is_on_its_deadline(server: ScriptedServer, hanging: HangingCallback) -> None:
    with ThemisClient(server.urls, token=hanging, timeout=60) as client, ThreadPoolExecutor(1) as threads:
        first = threads.submit(client.get, "document", "users", new_uuid())
        assert hanging.calls.wait(20)
        with pytest.raises(TimeoutError):
            client.get("document", "users", new_uuid(), timeout=0.3)
        assert not first.done()
        hanging.release()


async def test_the_first_task_fetches_again(server: ScriptedServer) -> None:
    asked = 0

    async def fetch() -> str:
        nonlocal asked
        asked += 1
        if asked == 1:
            await asyncio.Event().wait()
        return "good"

    async with AsyncThemisClient(server.urls, token=fetch, timeout=0.3) as client:
        assert await client.get("document", "users", new_uuid(), timeout=4.5) is None


@pytest.mark.skipif(not hasattr(os, "fork"), reason="no fork on this platform")
def test_a_child_forked_meanwhile_fetches_its_own_token(
    server: ScriptedServer, hanging: HangingCallback, tmp_path: Path
) -> None:
    with ThemisClient(server.urls, token=hanging) as client, ThreadPoolExecutor(1) as threads:
        threads.submit(client.get, "document", "users", new_uuid())
        assert hanging.calls.wait(20)
        child = os.fork()
        if child == 0:
            try:
                signal.signal(signal.SIGALRM, signal.SIG_DFL)
                signal.alarm(20)
                client.get("document", "users", new_uuid())
                client.close()
                (tmp_path / "done").touch()
            finally:
                os._exit(0)
        os.waitpid(child, 0)
        assert (tmp_path / "done").exists()
        hanging.release()
