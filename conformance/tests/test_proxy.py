"""What the proxy in front of a server does, seen from both of its ends."""

from __future__ import annotations

import asyncio
import contextlib
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import Any

import pytest

from themis_conformance.format.faults import read_proxy_fault
from themis_conformance.format.server import read_server
from themis_conformance.live.http import Address, NoResponse, Response, exchange, request_bytes
from themis_conformance.live.proxy import Proxy
from themis_conformance.scripted import ScriptedCluster
from themis_conformance.wire.faults import Faults

UUID = "550e8400-e29b-41d4-a716-446655440000"
URN = f"urn:themis:document:ns:things:{UUID}"
TARGET = f"/entity/{URN}"


@asynccontextmanager
async def in_front(*faults: dict[str, Any], **server: Any) -> AsyncIterator[tuple[ScriptedCluster, Proxy]]:
    plan = read_server({"entities": [{"urn": URN, "doc": {"text": "x" * 100}}], **server}, "ns")
    async with ScriptedCluster(plan) as cluster:
        rules = tuple(read_proxy_fault(fault, "faults") for fault in faults)
        async with Proxy(Address.parse(cluster.urls[0]), Faults(rules)) as proxy:
            yield cluster, proxy


async def ask(url: str, method: str = "GET", target: str = TARGET, body: bytes = b"") -> Response:
    address = Address.parse(url)
    headers = {"Content-Type": "application/json"} if body else {}
    return await exchange(address, request_bytes(address, method, target, headers, body), head=method == "HEAD")


async def test_what_it_passes_on_arrives_as_it_is() -> None:
    async with in_front() as (cluster, proxy):
        for method in ("GET", "HEAD"):
            through, direct = await ask(proxy.url, method), await ask(cluster.urls[0], method)
            assert (through.status, through.body) == (direct.status, direct.body)
            assert {**through.headers, "x-request-id": ""} == {**direct.headers, "x-request-id": ""}
        assert (await ask(proxy.url, "PUT", body=b'{"n": 1}')).status == 200
        assert cluster.log.seen[-1].content() == {"n": 1}
        assert [one.operation for one in proxy.log.requests()] == ["getEntity", "headEntity", "putEntity"]


async def test_every_node_is_asked_through_it() -> None:
    """An SDK goes where the topology sends it."""
    async with in_front(nodes=3) as (cluster, proxy):
        nodes = (await ask(proxy.url, target="/topology")).content()["nodes"]
        assert not {node["endpoint"] for node in nodes} & set(cluster.urls)
        for node in nodes:
            assert (await ask(node["endpoint"])).status == 200
        assert [one.node for one in proxy.log.requests()] == [0, 1, 2]
        assert proxy.log.topology_fetches() == 1


async def test_the_owner_of_a_key_is_asked_through_it() -> None:
    fault = {"do": {"wrong_shard": {"owner": 1}}}
    async with in_front(nodes=2, faults=[fault]) as (cluster, proxy):
        owner = (await ask(proxy.url)).content()["owner"]
        assert owner not in cluster.urls
        assert (await ask(owner)).status == 200


@pytest.mark.parametrize(
    ("do", "committed"),
    [({"close": "before"}, 0), ({"close": "after_commit"}, 1), ({"truncate": 10}, 1), ({"truncate": 0}, 1)],
)
async def test_a_lost_answer_is_none(do: dict[str, Any], committed: int) -> None:
    async with in_front({"do": do}) as (cluster, proxy):
        with pytest.raises(NoResponse):
            await ask(proxy.url, "PUT", body=b"{}")
        assert cluster.committed.get(URN, 0) == committed
        assert (await ask(proxy.url, "PUT", body=b"{}")).status == 200


@pytest.mark.parametrize(("carried_out", "committed"), [(False, 0), (True, 1)])
async def test_an_answer_of_its_own_says_nothing_of_what_happened(carried_out: bool, committed: int) -> None:
    answer = {"status": 504, "text": "<h1>Gateway Timeout</h1>", "headers": {"Retry-After": "1"}}
    async with in_front({"do": {"answer": answer, "carried_out": carried_out}}) as (cluster, proxy):
        reply = await ask(proxy.url, "PUT", body=b"{}")
        assert (reply.status, reply.body, reply.headers["retry-after"]) == (504, b"<h1>Gateway Timeout</h1>", "1")
        assert cluster.committed.get(URN, 0) == committed


async def test_a_request_is_repeated_behind_the_callers_back() -> None:
    async with in_front({"do": {"repeat": 3}}) as (cluster, proxy):
        assert (await ask(proxy.url, "PUT", body=b"{}")).status == 200
        assert cluster.committed == {URN: 3}
        assert len(proxy.log.seen) == 1


async def test_only_what_matches_goes_wrong() -> None:
    async with in_front({"match": {"operation": "putEntity"}, "skip": 1, "do": {"close": "before"}}) as (_, proxy):
        assert (await ask(proxy.url)).status == 200
        assert (await ask(proxy.url, "PUT", body=b"{}")).status == 200
        with pytest.raises(NoResponse):
            await ask(proxy.url, "PUT", body=b"{}")
        assert [one.outcome for one in proxy.log.seen][-1] == "closed before it was passed on"


async def test_a_server_that_does_not_answer_is_no_answer() -> None:
    async with in_front() as (cluster, proxy):
        await cluster.stop_node(0)
        with pytest.raises(NoResponse):
            await ask(proxy.url)
        assert proxy.log.seen[-1].outcome.startswith("no answer")


async def test_a_server_hears_of_a_caller_that_hangs_up() -> None:
    """It ends what nobody waits for: a query, say."""
    gone = asyncio.Event()

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        assert await reader.read() == b""
        gone.set()
        writer.close()

    server = await asyncio.start_server(serve, "127.0.0.1", 0)
    address = Address.parse(f"http://127.0.0.1:{server.sockets[0].getsockname()[1]}")
    async with server, Proxy(address, Faults(())) as proxy:
        asking = asyncio.create_task(ask(proxy.url))
        while not proxy.log.seen:
            await proxy.log.wait_for_news(10)
        asking.cancel()
        await asyncio.wait_for(gone.wait(), 10)


async def test_a_connection_that_has_just_come_is_closed_at_the_end() -> None:
    for turns in range(4):
        async with Proxy(Address.parse("http://127.0.0.1:1"), Faults(())) as proxy:
            address = Address.parse(proxy.url)
            connection = socket.create_connection((address.host, address.port), timeout=10)
            for _ in range(turns):
                await asyncio.sleep(0)
        with connection, contextlib.suppress(ConnectionResetError):
            assert connection.recv(1) == b""
