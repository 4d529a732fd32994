"""A connection with aiohttp's parser and a fake `Edge`, driven by raw bytes."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import cast
from unittest import mock

import pytest
from aiohttp import web

from themis_server.api.connections.connection import Connection, Server
from themis_server.api.edge import Edge
from themis_server.api.messages.request import Request
from themis_server.api.messages.response import Response
from themis_server.errors import ThemisServerError

GET = b"GET /a HTTP/1.1\r\nHost: localhost\r\n\r\n"
PUT = b"PUT /a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n"
HIGH_WATER_BYTES = 64 << 10


class FakeTransport(asyncio.Transport):
    """A transport that a client reads from when the test says so, and until then holds back like a real one."""

    def __init__(self) -> None:
        super().__init__({"peername": ("127.0.0.1", 1)})
        self.connection: Connection | None = None
        self.unread = b""
        self.reads = True
        self.reading = True
        self.closed = self.aborted = False

    def write(self, data: bytes | bytearray | memoryview) -> None:
        before = len(self.unread)
        self.unread += data
        assert self.connection is not None
        if not self.reads and before <= HIGH_WATER_BYTES < len(self.unread):
            self.connection.pause_writing()

    def take(self) -> bytes:
        """Let the client read everything."""
        taken, self.unread = self.unread, b""
        assert self.connection is not None
        if self.connection.writing_paused:
            self.connection.resume_writing()
        return taken

    def get_write_buffer_size(self) -> int:
        return 0 if self.reads else len(self.unread)

    def is_closing(self) -> bool:
        return self.closed

    def pause_reading(self) -> None:
        self.reading = False

    def resume_reading(self) -> None:
        self.reading = True

    def close(self) -> None:
        self.closed = True

    def abort(self) -> None:
        self.aborted = self.closed = True


class FakeEdge:
    """A fake `Edge` whose responses the test controls."""

    def line_limits(self) -> tuple[int, int]:
        return 8190, 8190

    def head_bytes_max(self) -> int:
        return 1 << 20

    def __init__(self) -> None:
        self.targets: list[str] = []
        self.finish: Callable[[Response | None], object] = lambda answer: None
        self.respond: Callable[[Request], Awaitable[Response]] = self._at_once

    async def _at_once(self, request: Request) -> Response:
        return Response(200, b"{}")

    async def handle(self, request: Request) -> Response:
        self.targets.append(request.target)
        return await self.respond(request)

    def reject_malformed(self, error: ThemisServerError) -> Response:
        return Response(400, str(error.code).encode())

    def connection_opened(self, address: str) -> bool:
        return True

    def connection_closed(self, address: str) -> None:
        """Connections are not counted here."""


async def read_all(request: Request) -> Response:
    """Respond once the body has arrived."""
    while await request.content.readany():
        pass
    return Response(200)


class Client:
    """A client's end of one connection."""

    def __init__(self, idle_timeout_s: float = 60.0) -> None:
        self.edge = FakeEdge()
        server = Server(cast(Edge, self.edge), access_log=None, keepalive_timeout=idle_timeout_s, auto_decompress=False)
        self.wire = FakeTransport()
        self.connection = self.wire.connection = cast(Connection, server())
        self.connection.connection_made(self.wire)

    def send(self, data: bytes) -> None:
        self.connection.data_received(data)

    def waits_for_a_head(self) -> bool:
        """Whether the time for the next head to arrive runs."""
        return self.connection.head_since_s is not None

    async def settle(self) -> bytes:
        """Let everything happen that can; return what there is to read."""
        for _ in range(20):
            await asyncio.sleep(0)
        return self.wire.take()


@pytest.fixture
async def client() -> AsyncIterator[Client]:
    made = Client()
    yield made
    made.connection.connection_lost(None)
    await asyncio.sleep(0)


async def test_requests_are_answered_in_order_on_one_connection(client: Client) -> None:
    for target in (b"/a", b"/b"):
        client.send(GET.replace(b"/a", target))
        assert (await client.settle()).startswith(b"HTTP/1.1 200 OK\r\n")

    assert client.edge.targets == ["/a", "/b"]
    assert not client.wire.closed


async def test_pipelining_does_not_starve_other_clients(client: Client) -> None:
    client.send(GET * 1000)
    turns = 0
    while len(client.edge.targets) < 1000:
        await asyncio.sleep(0)
        turns += 1

    assert turns >= 500


async def test_to_a_client_that_reads_nothing_little_is_written(client: Client) -> None:
    client.wire.reads = False

    async def large(_request: Request) -> Response:
        return Response(200, b"x" * 50_000)

    client.edge.respond = large
    client.send(GET * 100)
    for _ in range(200):
        await asyncio.sleep(0)

    assert len(client.wire.unread) < HIGH_WATER_BYTES + 60_000
    assert not client.wire.reading
    async with asyncio.timeout(30):
        while len(client.edge.targets) < 100:  # and when it reads, it gets all
            await client.settle()


async def test_a_stalled_reader_is_dropped_after_the_idle_timeout() -> None:
    client = Client(idle_timeout_s=0.01)
    client.wire.reads = False

    async def large(_request: Request) -> Response:
        return Response(200, b"x" * 100_000)

    client.edge.respond = large
    client.send(GET)
    async with asyncio.timeout(5):
        while not client.wire.aborted:
            await asyncio.sleep(0.001)


async def test_an_idle_client_that_ignores_a_small_response_is_dropped() -> None:
    client = Client(idle_timeout_s=0.01)
    client.wire.reads = False
    client.send(GET)
    async with asyncio.timeout(5):
        while not client.wire.aborted:
            await asyncio.sleep(0.001)


async def test_an_early_response_closes_the_connection(client: Client) -> None:
    client.send(b"PUT /a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 45\r\n\r\n")
    assert b"Connection: close\r\n" in await client.settle()
    assert not client.wire.is_closing()  # or the client would lose the answer

    client.send(b"DELETE /smuggled HTTP/1.1\r\nHost: localhost\r\n\r\n" + GET)
    await client.settle()

    assert client.wire.is_closing()
    assert client.edge.targets == ["/a"]


@pytest.mark.parametrize(
    ("behind", "closes"),
    [(b"", False), (GET, True), (b"PUT /b HTTP/1.1\r\nHost: localhost\r\nContent-Length: 45\r\n\r\n", True)],
)
async def test_the_connection_closes_if_bytes_after_an_upgrade_are_lost(
    client: Client, behind: bytes, closes: bool
) -> None:
    upgrade = b"GET /up HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
    client.send(upgrade + behind)
    answer = await client.settle()
    client.send(b"DELETE /smuggled HTTP/1.1\r\nHost: localhost\r\n\r\n")
    await client.settle()

    assert (b"Connection: close\r\n" in answer, client.wire.closed) == (closes, closes)
    assert ("/smuggled" in client.edge.targets) is not closes  # where nothing is lost, it is a request like any other


async def test_behind_an_upgrade_whose_head_came_in_pieces_the_connection_ends(client: Client) -> None:
    upgrade = b"GET /up HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n"
    client.send(upgrade[:-1])
    client.send(upgrade[-1:] + GET)  # the parser drops this request: the next answer would be taken for its own

    assert b"Connection: close\r\n" in await client.settle()
    assert client.wire.closed


async def test_a_request_has_ended_when_the_client_has_its_response(client: Client) -> None:
    ended: list[Response | None] = []
    client.edge.finish = ended.append
    client.edge.respond = mock.AsyncMock(return_value=Response(200, b"x" * 100_000))
    client.wire.reads = False
    client.send(GET)
    for _ in range(20):
        await asyncio.sleep(0)
    before = len(ended)

    await client.settle()
    await client.settle()

    assert (before, len(ended)) == (0, 1)


async def test_an_upgrade_that_is_skipped_costs_no_connection(client: Client) -> None:
    client.edge.respond = read_all
    for _ in range(2):
        client.send(PUT.replace(b"Host", b"Connection: Upgrade\r\nUpgrade: h2c\r\nHost"))
        client.send(b"{")
        client.send(b"}")
        assert (await client.settle()).startswith(b"HTTP/1.1 200 OK\r\n")

    assert not client.wire.closed


async def test_behind_an_upgrade_with_a_body_nothing_is_taken_for_a_request(client: Client) -> None:
    client.send(
        b"PUT /a HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: h2c\r\nContent-Length: 5\r\n\r\n"
    )
    client.send(b"12345PUT /b HTTP/1.1\r\nHost: localhost\r\nContent-Length: 49\r\n\r\n")
    await client.settle()
    client.send(b"DELETE /smuggled HTTP/1.1\r\nHost: localhost\r\n\r\n")
    await client.settle()

    assert client.edge.targets == ["/a"]
    assert client.wire.closed


async def test_after_a_request_of_http_1_0_that_came_in_chunks_the_connection_ends(client: Client) -> None:
    chunked = b"PUT /a HTTP/1.0\r\nConnection: keep-alive\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
    client.send(chunked + GET)

    assert b"Connection: keep-alive" not in await client.settle()
    assert client.edge.targets == ["/a"]
    assert client.wire.closed


@pytest.mark.parametrize("apart", [False, True])
async def test_the_clock_of_a_head_that_began_behind_a_request_runs_from_its_response(
    client: Client, apart: bool
) -> None:
    answered = asyncio.Event()

    async def later(_request: Request) -> Response:
        await answered.wait()
        return Response(200)

    client.edge.respond = later
    if apart:
        client.send(GET)
        await client.settle()
        client.send(GET[:9])
    else:
        client.send(GET + GET[:9])
    await client.settle()
    assert not client.waits_for_a_head()
    answered.set()
    await client.settle()

    assert client.waits_for_a_head()
    client.send(GET[9:])
    assert (await client.settle()).startswith(b"HTTP/1.1 200 OK\r\n")
    assert not client.waits_for_a_head()


@pytest.mark.parametrize(
    "pieces",
    [
        [GET],
        [GET + GET],
        [GET, GET],
        [GET[:-2], GET[-2:]],
        [GET[:-1], GET[-1:]],
        [PUT + b"{}"],
        [PUT, b"{}"],
        [PUT + b"{", b"}"],
        [PUT, b"{", b"}", GET],
        [PUT.replace(b"Content-Length: 2", b"Transfer-Encoding: chunked"), b"2\r\n{}\r\n", b"0\r\n\r\n"],
    ],
)
async def test_after_requests_that_came_whole_no_head_is_waited_for(client: Client, pieces: list[bytes]) -> None:
    client.edge.respond = read_all
    for piece in pieces:
        client.send(piece)
        await client.settle()

    assert not client.waits_for_a_head()
    assert not client.wire.closed


async def test_a_malformed_body_fails_its_reader_immediately(client: Client) -> None:
    async def read(request: Request) -> Response:
        assert await request.content.readany() == b"abc"
        with pytest.raises(web.RequestPayloadError):
            await request.content.readany()
        return Response(400)

    client.edge.respond = read
    client.send(b"PUT /a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n")
    assert await client.settle() == b""

    client.send(b"nonsense\r\n")

    assert (await client.settle()).startswith(b"HTTP/1.1 400 ")
    assert client.wire.closed


async def test_a_fault_of_the_edge_ends_the_connection(client: Client) -> None:
    async def fail(_request: Request) -> Response:
        raise ZeroDivisionError

    client.edge.respond = fail
    client.send(GET + GET)

    assert await client.settle() == b""
    assert client.wire.closed
    assert len(client.edge.targets) == 1


async def test_only_the_longest_idle_connections_are_evicted(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    server = Server(cast(Edge, FakeEdge()), access_log=None, keepalive_timeout=60.0, auto_decompress=False)
    now_s = 1000.0
    monkeypatch.setattr(server._loop, "time", lambda: now_s, raising=False)
    wires = []
    for _ in range(70):
        wire = FakeTransport()
        wire.connection = cast(Connection, server())
        wire.connection.connection_made(wire)
        wires.append(wire)
        now_s += 0.1
    assert wires[0].connection is not None
    wires[0].connection.data_received(PUT)  # its body is on its way
    for _ in range(5):
        await asyncio.sleep(0)

    assert server.close_idle() == 3
    for _ in range(5):
        await asyncio.sleep(0)

    assert [number for number, wire in enumerate(wires) if wire.closed] == [1, 2, 3]
    now_s = 1000.5  # nobody else is idle for long enough yet
    assert server.close_idle() == 0
    for wire in wires:
        assert wire.connection is not None
        wire.connection.connection_lost(None)
    await asyncio.sleep(0)
