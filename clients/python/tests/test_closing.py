"""Calls in progress when their client is closed: they are finished, and new ones are refused."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_server import Fault, ScriptedServer
from clients.python.tests.test_faults import wait_until
from themis import AsyncThemisClient, ClientClosed, PutManyError, ThemisClient
from themis.transport.sockets import SocketTransport


@pytest.fixture
def elsewhere() -> Iterator[ThreadPoolExecutor]:
    with ThreadPoolExecutor(2) as threads:
        yield threads


def put(client: Any) -> Any:
    return client.put("document", "users", str(uuid4()), {})


def test_a_write_that_waits_for_its_next_attempt_is_finished(
    server: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    server.faults = [Fault("status", status=504, code="outcome_unknown", headers={"Retry-After": "1"})]
    client = connect(server.urls)
    call = elsewhere.submit(put, client)
    wait_until(lambda: len(server.entity_requests()) >= 1, 20)
    client.close()
    assert len(server.entity_requests()) == 2
    assert call.result(20).created
    with pytest.raises(ClientClosed):
        put(client)


def test_a_put_many_is_finished_while_other_calls_are_refused(
    server: ScriptedServer, elsewhere: ThreadPoolExecutor
) -> None:
    client, has_begun, is_refusing = ThemisClient(server.urls), threading.Event(), threading.Event()

    def documents() -> Iterator[dict[str, Any]]:
        has_begun.set()
        assert is_refusing.wait(20)
        put(client)  # a call of the started work
        yield from ({"n": n} for n in range(2500))

    def is_refused() -> bool:
        try:
            client.get("document", "users", "ann")
        except ClientClosed:
            return True
        return False

    load = elsewhere.submit(client.collection("users").put_many, documents())
    assert has_begun.wait(20)
    closing = elsewhere.submit(client.close)
    wait_until(is_refused, 20)
    assert not closing.done()
    is_refusing.set()
    assert load.result(20) == 2500
    closing.result(20)


async def test_a_task_that_was_just_created_is_finished(server: ScriptedServer) -> None:
    client = AsyncThemisClient(server.urls)
    load = asyncio.create_task(client.collection("users").put_many({"n": n} for n in range(2500)))
    await client.aclose()
    assert load.result() == 2500


def test_from_within_started_work_it_does_not_wait(server: ScriptedServer) -> None:
    client = ThemisClient(server.urls)

    def documents() -> Iterator[dict[str, Any]]:
        client.close()
        yield {}

    with pytest.raises(PutManyError) as raised:
        client.collection("users").put_many(documents())
    assert [type(failure.error) for failure in raised.value.failures] == [ClientClosed]
    assert not raised.value.outcome_unknown


def test_in_a_signals_handler_that_interrupts_a_request(server: ScriptedServer) -> None:
    with ThemisClient(server.urls) as client:
        put(client)
        transport = client._driver._transport
        assert isinstance(transport, SocketTransport)
        (pool,) = transport._pools.values()
        with pool.lock, transport._lock, client._driver._start_lock:
            client.close()
