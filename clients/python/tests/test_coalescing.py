"""Concurrent calls share requests, and keep their own outcomes. The node answers only when a test tells it to."""

from __future__ import annotations

import asyncio
import json
import time
from collections.abc import AsyncIterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from types import SimpleNamespace
from typing import Any, NamedTuple

import pytest

from themis.transport import Endpoint, FailureKind, Request, Response, TransportFailure, coalescing
from themis.transport.coalescing import CoalescingSocketTransport, CoalescingStreamTransport
from themis.transport.multiplex import NodeQueue, Outcome, may_share

POOL_SIZE = 4
only_async = pytest.mark.parametrize("node", ["async"], indirect=True)


def frame(index: int, status: int, body: bytes) -> bytes:
    return b'%d %d 9 %d\nETag: "7"%b' % (index, status, len(body), body)


class Received(NamedTuple):
    names: list[str]
    """Of the entities."""
    writer: asyncio.StreamWriter
    closed: asyncio.Event

    def respond(self, status: int = 200, body: bytes = b"", head: bytes = b"Themis-Multiplex: 64\r\n") -> None:
        self.writer.write(b"HTTP/1.1 %d X\r\n%bContent-Length: %d\r\n\r\n%b" % (status, head, len(body), body))

    def begin(self) -> None:
        self.writer.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")

    def answer(self, name: str, status: int = 200) -> None:
        data = frame(self.names.index(name), status, name.encode())
        self.writer.write(b"%x\r\n%b\r\n" % (len(data), data))


class Node:
    def __init__(self, transport: Any, threads: ThreadPoolExecutor) -> None:
        self.transport, self.threads = transport, threads
        self.requests: asyncio.Queue[Received] = asyncio.Queue()
        self.writers: list[asyncio.StreamWriter] = []
        self.calls: list[asyncio.Future[Response]] = []
        self.url, self.together = "", 0

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.writers.append(writer)
        closed = asyncio.Event()
        with suppress(asyncio.IncompleteReadError, ConnectionError):
            while words := (await reader.readuntil(b"\r\n\r\n")).decode().split():
                targets = [words[1]]
                if targets == ["/multiplex"]:
                    targets = [
                        one["target"] for one in json.loads(await reader.readexactly(int(words[-1])))["requests"]
                    ]
                self.requests.put_nowait(Received([one.rpartition("/")[2] for one in targets], writer, closed))
        closed.set()

    def call(self, name: str, timeout: float = 60, path: str = "/entity/", **headers: str) -> asyncio.Future[Response]:
        request = Request("GET", Endpoint.parse(self.url), path + name, {"X-Request-Id": name, **headers})
        if isinstance(self.transport, CoalescingStreamTransport):
            self.calls.append(asyncio.ensure_future(self.transport.asend(request, timeout)))
        else:
            self.calls.append(asyncio.wrap_future(self.threads.submit(self.transport.send, request, timeout)))
        return self.calls[-1]

    def await_threads(self, _seconds: float) -> None:
        """Stand in for the scheduler, which decides how many threads are ready."""
        while sum(len(batch.waiting) for batch in self.transport._queues[self.url].batches) < self.together:
            time.sleep(0.001)

    async def names(self, requests: int) -> list[list[str]]:
        return sorted([sorted((await self.requests.get()).names) for _ in range(requests)])


@pytest.fixture(params=["sync", "async"])
async def node(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Node]:
    """It has announced multiplexing, and leaves one call unanswered."""
    kind = CoalescingSocketTransport if request.param == "sync" else CoalescingStreamTransport
    with ThreadPoolExecutor(8) as threads:
        made = Node(kind(tls=None, pool_size=POOL_SIZE, connect_timeout_s=60), threads)
        monkeypatch.setattr(coalescing, "time", SimpleNamespace(monotonic=time.monotonic, sleep=made.await_threads))
        server = await asyncio.start_server(made.serve, "127.0.0.1", 0)
        made.url, made.together = f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}", 2
        first = made.call("first")
        (await made.requests.get()).respond()
        await first
        made.call("stuck")
        assert await made.names(1) == [["stuck"]]
        yield made
        server.close()
        for writer in made.writers:
            writer.close()
        await asyncio.gather(*made.calls, return_exceptions=True)
        await (asyncio.to_thread(made.transport.close) if request.param == "sync" else made.transport.aclose())


async def failure(call: asyncio.Future[Response]) -> tuple[FailureKind, bool]:
    with pytest.raises(TransportFailure) as raised:
        await call
    return raised.value.kind, raised.value.sent


async def test_a_slow_part_holds_up_neither_its_batch_nor_later_calls(node: Node) -> None:
    slow, fast = node.call("slow"), node.call("fast")
    batch = await node.requests.get()
    batch.begin()
    batch.answer("fast", 404)
    assert await fast == Response(404, {"etag": '"7"'}, b"fast")

    again = [node.call("slow"), node.call("fast")]
    assert await node.names(1) == [["fast", "slow"]]
    batch.answer("slow")

    assert (await slow).body == b"slow"
    assert not any(call.done() for call in again)


@pytest.mark.medium
async def test_a_deadline_ends_only_its_call_and_the_last_call_frees_the_connection(node: Node) -> None:
    hasty, patient = node.call("hasty", 2), node.call("patient")
    batch = await node.requests.get()

    assert await failure(hasty) == (FailureKind.TIMEOUT, True)
    batch.begin()
    batch.answer("patient")
    assert (await patient).body == b"patient"
    await batch.closed.wait()


async def test_a_lost_connection_fails_only_the_unanswered_parts(node: Node) -> None:
    answered, lost = node.call("a"), node.call("b")
    batch = await node.requests.get()
    batch.begin()
    batch.answer("a")
    batch.writer.close()

    assert (await answered).body == b"a"
    assert await failure(lost) == (FailureKind.LOST, True)


@pytest.mark.parametrize(("status", "later"), [(404, [["c"], ["d"]]), (401, [["c", "d"]])])
async def test_the_parts_of_a_refused_batch_go_alone(node: Node, status: int, later: list[list[str]]) -> None:
    calls = [node.call("a"), node.call("b")]
    (await node.requests.get()).respond(status)
    for _ in calls:
        alone = await node.requests.get()
        alone.respond(body=",".join(alone.names).encode())
    assert [(await call).body for call in calls] == [b"a", b"b"]

    node.call("c")
    node.call("d")
    assert await node.names(len(later)) == later


async def test_a_batch_that_may_have_been_carried_out_is_not_repeated(node: Node) -> None:
    calls = [node.call("a"), node.call("b")]
    (await node.requests.get()).respond(504)

    assert [(await call).status for call in calls] == [504, 504]


@pytest.mark.parametrize("body", [b"", b"<html>" * 10, frame(2, 200, b""), b"0 200 9 999999999\n"])
async def test_a_malformed_response_fails_its_calls(node: Node, body: bytes) -> None:
    calls = [node.call("a"), node.call("b")]
    (await node.requests.get()).respond(200, body)

    assert [await failure(call) for call in calls] == [(FailureKind.PROTOCOL, True)] * 2


async def test_only_calls_with_the_same_credentials_share_a_request(node: Node) -> None:
    node.together = 3
    for name, token in zip("abc", "xyx", strict=True):
        node.call(name, Authorization=token)

    assert await node.names(2) == [["a", "c"], ["b"]]


async def test_an_older_node_gets_no_batch(node: Node) -> None:
    version = node.call("version", path="/")
    (await node.requests.get()).respond(head=b"")
    await version
    node.call("a")
    node.call("b")

    assert await node.names(2) == [["a"], ["b"]]


@only_async
async def test_calls_that_end_before_a_connection_is_free_are_never_sent(node: Node) -> None:
    for _ in range(POOL_SIZE - 1):
        node.call("query", path="/")
        busy = await node.requests.get()
    cancelled, hasty, _ = node.call("cancelled"), node.call("hasty", 0.01), node.call("patient")
    assert await failure(hasty) == (FailureKind.TIMEOUT, False)
    cancelled.cancel()
    busy.respond()

    assert await node.names(1) == [["patient"]]


@only_async
async def test_a_burst_is_limited_by_the_pool_size(node: Node) -> None:
    for name in "abcdef":
        node.call(name)
    batch = await node.requests.get()
    assert batch.names == list("abcd")
    batch.respond(body=b"".join(frame(index, 200, b"") for index in range(4)))

    assert await node.names(1) == [["e", "f"]]


@pytest.mark.parametrize(("body", "sizes"), [(b"", [64, 2]), (b"x" * 7000, [8] * 8 + [2]), (b'"' * 5000, [])], ids=len)
def test_batches_stay_within_the_limits_and_take_any_pieces(body: bytes, sizes: list[int]) -> None:
    endpoint, outcomes = Endpoint.parse("http://127.0.0.1:1"), list[Outcome]()
    queue = NodeQueue(endpoint)
    queue.observe(Response(200, {"themis-multiplex": "64"}))
    for _ in range(66):
        queue.add(Request("PUT", endpoint, "/entity/x", {}, body), 60, outcomes.append)

    for batch, size in zip(queue.take(), sizes, strict=True):
        assert len(batch.seal().body) <= 64 << 10
        for byte in b"".join(frame(index, 200, b"1 200 0 0\n") for index in range(size)):
            batch.feed(bytes([byte]))

    assert outcomes == [Response(200, {"etag": '"7"'}, b"1 200 0 0\n")] * sum(sizes)


def test_end_users_share_a_batch_and_keep_their_headers() -> None:
    endpoint = Endpoint.parse("http://127.0.0.1:1")
    queue = NodeQueue(endpoint)
    queue.observe(Response(200, {"themis-multiplex": "64"}))
    sent = [("/acting/entity/x", {"Themis-Act-As": user}) for user in ("ann", "gus")] + [("/entity/x", {})]
    for target, headers in sent:
        request = Request("GET", endpoint, target, headers)
        assert may_share(request)
        queue.add(request, 60, lambda _: None)

    (batch,) = queue.take()
    carrier = batch.seal()
    assert "Themis-Act-As" not in carrier.headers
    assert [(part["target"], part["headers"]) for part in json.loads(carrier.body)["requests"]] == sent


async def test_calls_go_alone_if_a_proxy_has_no_backend_for_a_batch(node: Node) -> None:
    calls = [node.call("a"), node.call("b")]
    (await node.requests.get()).respond(503, head=b"")
    assert [(await call).status for call in calls] == [503, 503]
    node.call("a")
    node.call("b")

    assert await node.names(2) == [["a"], ["b"]]


@pytest.mark.parametrize("node", ["sync"], indirect=True)
async def test_threads_beyond_the_pool_size_need_connections_of_their_own(node: Node) -> None:
    node.together = POOL_SIZE
    calls = [node.call(name) for name in "abcd"]
    batch = await node.requests.get()
    node.together = 2
    node.call("e")
    node.call("f")
    for _ in range(2):
        assert await node.names(1) in ([["e"]], [["f"]])
    batch.respond(body=b"".join(frame(index, 200, b"") for index in range(POOL_SIZE)))
    await asyncio.gather(*calls)
    node.call("g")
    node.call("h")

    assert await node.names(1) == [["g", "h"]]
