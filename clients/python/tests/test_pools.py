"""Connection pools: fairness, address fallback and closing of idle connections."""

from __future__ import annotations

import asyncio
import errno
import socket
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any
from uuid import uuid4

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_server import Fault, ScriptedServer
from clients.python.tests.test_faults import wait_until
from themis import AsyncThemisClient, RetryPolicy, ThemisClient, TimeoutError
from themis.transport import Endpoint, Request
from themis.transport.sockets import SocketTransport

pytestmark = pytest.mark.medium

ONCE = RetryPolicy(retries_max=0)
linux_only = pytest.mark.skipif(sys.platform != "linux", reason="/proc, and all of 127.0.0.0/8 on loopback")


def new_uuid() -> str:
    return str(uuid4())


# Fairness


def test_threads_that_ask_again_and_again_leave_turns_to_the_others(server: ScriptedServer) -> None:
    transport = SocketTransport(pool_size=2)
    request = Request("GET", Endpoint.parse(server.url()), "/version", {})
    answers = [0] * 4
    over = threading.Event()
    failures: list[Exception] = []

    def work(number: int) -> None:
        try:
            while not over.is_set():
                transport.send(request, timeout=10)
                answers[number] += 1
                if min(answers) >= 50:
                    over.set()
        except Exception as error:
            failures.append(error)
            over.set()

    threads = [threading.Thread(target=work, args=(number,)) for number in range(4)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(60)
    transport.close()
    assert failures == [], answers


async def test_tasks_that_call_again_and_again_share_alike(server: ScriptedServer) -> None:
    answers = [0] * 6

    async with AsyncThemisClient(server.urls, pool_size=4, timeout=20, retry=ONCE) as client:

        async def work(number: int) -> None:
            while sum(answers) < 600:
                await client.get("document", "users", new_uuid())
                answers[number] += 1

        await asyncio.gather(*(work(number) for number in range(6)))
    assert min(answers) >= 50, answers


async def test_waits_that_end_together_are_all_timeouts(server: ScriptedServer) -> None:
    async with AsyncThemisClient(server.urls, pool_size=1, retry=ONCE) as client:
        await client.get("document", "users", new_uuid())
        server.faults = [Fault("stall", times=99)]
        calls = [client.get("document", "users", new_uuid(), timeout=0.3) for _ in range(5)]
        ends = await asyncio.gather(*calls, return_exceptions=True)
        assert [type(end) for end in ends] == [TimeoutError] * 5
        server.faults = []
        assert await client.get("document", "users", new_uuid()) is None


async def test_waits_that_are_cancelled_together_are_all_cancelled(server: ScriptedServer) -> None:
    async with AsyncThemisClient(server.urls, pool_size=1, retry=ONCE) as client:
        await client.get("document", "users", new_uuid())
        server.faults = [Fault("stall", times=99)]
        calls = [asyncio.ensure_future(client.get("document", "users", new_uuid())) for _ in range(5)]
        while len(server.entity_requests()) < 2:
            await asyncio.sleep(0.001)
        for call in calls:
            call.cancel()
        ends = await asyncio.gather(*calls, return_exceptions=True)
        assert [type(end) for end in ends] == [asyncio.CancelledError] * 5
        server.faults = []
        assert await client.get("document", "users", new_uuid()) is None


# Addresses


@pytest.fixture
def black_hole(server: ScriptedServer) -> Iterator[str]:
    """An address that drops packets, at the server's port."""
    address = "127.0.0.2"
    with socket.socket() as listening:
        listening.bind((address, server.ports[0]))
        listening.listen(0)
        # Linux drops connection attempts once the accept queue is full.
        fillers = [socket.socket() for _ in range(4)]
        for filler in fillers:
            filler.setblocking(False)
            assert filler.connect_ex((address, server.ports[0])) == errno.EINPROGRESS
        yield address
        for filler in fillers:
            filler.close()


def resolved_to(*addresses: str) -> Callable[..., Any]:
    """A getaddrinfo that knows one name."""
    known = socket.getaddrinfo

    def look_up(host: Any, port: Any, *more: Any, **options: Any) -> Any:
        if host != "themis.test":
            return known(host, port, *more, **options)
        return [(socket.AF_INET, socket.SOCK_STREAM, socket.IPPROTO_TCP, "", (address, port)) for address in addresses]

    return look_up


@linux_only
def test_an_address_that_swallows_packets_leaves_time_for_the_next(
    server: ScriptedServer, connect: Connect, black_hole: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", resolved_to(black_hole, "127.0.0.1"))
    client = connect([f"http://themis.test:{server.ports[0]}"], connect_timeout=2, timeout=30, retry=ONCE)
    assert client.get("document", "users", new_uuid()) is None


@linux_only
def test_all_addresses_together_have_the_time_of_one_connection(
    server: ScriptedServer, connect: Connect, black_hole: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", resolved_to(*[black_hole] * 40))
    client = connect([f"http://themis.test:{server.ports[0]}"], connect_timeout=0.5, timeout=12, retry=ONCE)
    # As many times half a second as there are addresses would be a TimeoutError of the call.
    assert client.health().reason.endswith("timed out")


# Idle ones


@linux_only
def test_connections_that_stay_idle_are_closed(cluster: ScriptedServer) -> None:
    def in_close_wait() -> int:
        """How many of our connections the server has closed and we have not."""
        ports = {f"{port:04X}" for port in cluster.ports}
        with open("/proc/self/net/tcp", encoding="ascii") as table:
            rows = [line.split() for line in table.readlines()[1:]]
        return sum(row[2].partition(":")[2] in ports and row[3] == "08" for row in rows)

    with ThemisClient(cluster.urls, transport=SocketTransport(idle_s_max=0.2), retry=ONCE) as client:
        cluster.faults = [Fault("delay", path="/health", delay_s=0.3, times=8)]
        threads = [
            threading.Thread(target=client.health, kwargs={"endpoint": cluster.url(0)}, daemon=True) for _ in range(8)
        ]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(20)
        cluster.drop_connections()
        wait_until(lambda: in_close_wait() >= 2, 20)

        def are_closed_by_calls_to_another_node() -> bool:
            assert client.health(endpoint=cluster.url(1))
            return in_close_wait() == 0

        wait_until(are_closed_by_calls_to_another_node, 20)
