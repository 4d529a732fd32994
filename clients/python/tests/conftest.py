"""Fixtures: the scripted server and a real one, and `connect`, which makes a client of either kind, both blocking."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from inspect import isawaitable
from typing import Any
from uuid import uuid4

import pytest

from clients.python.tests.scripted_server import ScriptedServer
from themis import AsyncThemisClient, ThemisClient
from tools import ports
from tools.cluster.process import running_node

Connect = Callable[..., Any]


def bare(document: Any) -> Any:
    """Return what a handle has read as it is stored: without `_key` and `_rev`."""
    return document and {name: value for name, value in document.items() if name not in ("_key", "_rev")}


class Blocking:
    """An AsyncThemisClient on an event loop of its own, with the methods of a ThemisClient."""

    def __init__(self, loop: asyncio.AbstractEventLoop, *args: Any, **options: Any) -> None:
        self._loop = loop
        self.inner = AsyncThemisClient(*args, **options)

    def _await(self, awaitable: Any) -> Any:
        async def wait() -> Any:
            return await awaitable

        return asyncio.run_coroutine_threadsafe(wait(), self._loop).result(60)

    def iterate(self, *args: Any, **options: Any) -> Iterator[Any]:
        return self.each(self.inner.iterate(*args, **options))

    def changes(self, *args: Any, **options: Any) -> Iterator[Any]:
        return self.each(self._await(self.inner.changes(*args, **options).open()))

    def each(self, iterator: AsyncIterator[Any]) -> Iterator[Any]:
        while True:
            try:
                yield self._await(iterator.__anext__())
            except StopAsyncIteration:
                return

    def collection(self, *args: Any, **options: Any) -> BlockingCollection:
        return BlockingCollection(self, self.inner.collection(*args, **options))

    def with_options(self, **options: Any) -> Blocking:
        other = object.__new__(Blocking)
        other._loop, other.inner = self._loop, self.inner.with_options(**options)
        return other

    def close(self) -> None:
        self._await(self.inner.aclose())

    def __getattr__(self, name: str) -> Any:
        return self.blocking(getattr(self.inner, name))

    def blocking(self, member: Any) -> Any:
        if not callable(member):
            return member

        def call(*args: Any, **options: Any) -> Any:
            result = member(*args, **options)
            return self._await(result) if isawaitable(result) else result

        return call


class BlockingCollection:
    """An AsyncDocumentCollection with the methods of a DocumentCollection."""

    def __init__(self, client: Blocking, inner: Any) -> None:
        self._client = client
        self.inner = inner

    def iterate(self, *args: Any, **options: Any) -> Iterator[Any]:
        return self._client.each(self.inner.iterate(*args, **options))

    def __getattr__(self, name: str) -> Any:
        return self._client.blocking(getattr(self.inner, name))


@pytest.fixture(scope="session")
def event_loop_thread() -> Iterator[asyncio.AbstractEventLoop]:
    loop = asyncio.new_event_loop()
    thread = threading.Thread(target=loop.run_forever, daemon=True)
    thread.start()
    yield loop
    loop.call_soon_threadsafe(loop.stop)
    thread.join(10)
    loop.close()


@pytest.fixture(params=["sync", "async"])
def kind(request: pytest.FixtureRequest) -> str:
    """Every test that takes it (or `connect`) runs once with each client."""
    return str(request.param)


@pytest.fixture
def connect(kind: str, event_loop_thread: asyncio.AbstractEventLoop) -> Iterator[Connect]:
    """connect(endpoints, **options) makes a client; all of them are closed at the end."""
    clients: list[Any] = []

    def make(*args: Any, **options: Any) -> Any:
        client = ThemisClient(*args, **options) if kind == "sync" else Blocking(event_loop_thread, *args, **options)
        clients.append(client)
        return client

    yield make
    for client in clients:
        client.close()


@pytest.fixture
def server() -> Iterator[ScriptedServer]:
    """One node."""
    with ScriptedServer() as scripted:
        yield scripted


@pytest.fixture
def cluster() -> Iterator[ScriptedServer]:
    """Three nodes, twelve shards."""
    with ScriptedServer(3, shards=12) as scripted:
        yield scripted


@pytest.fixture(scope="module")
def endpoint(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """A node on an empty directory."""
    data = tmp_path_factory.mktemp("node")
    port = ports.single()
    with running_node(data / "d", port, data / "log", settings={"shards.count": 8}):
        yield f"http://127.0.0.1:{port}"


@pytest.fixture
def namespace() -> str:
    return f"ns-{uuid4().hex[:12]}"
