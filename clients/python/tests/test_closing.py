"""Calls in progress when their client is closed: nothing more is sent, and the error says why."""

from __future__ import annotations

import asyncio
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import uuid4

import pytest

from clients.python.tests.conftest import Connect
from clients.python.tests.scripted_server import Fault, ScriptedServer, item_error
from clients.python.tests.test_batch import new_uuids, urn, uuids_at
from clients.python.tests.test_faults import wait_until
from themis import AsyncThemisClient, ClientClosed, RetryPolicy, ThemisClient
from themis.transport.sockets import SocketTransport


@pytest.fixture
def elsewhere() -> Iterator[ThreadPoolExecutor]:
    with ThreadPoolExecutor(2) as threads:
        yield threads


def put(client: Any) -> Any:
    return client.put("document", "users", str(uuid4()), {})


@pytest.mark.medium
def test_a_write_that_waits_for_its_next_attempt(
    server: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    server.faults = [Fault("status", headers={"Retry-After": "4"})]
    client = connect(server.urls)
    call = elsewhere.submit(put, client)
    wait_until(lambda: len(server.entity_requests()) == 1, 20)
    client.close()
    error = call.exception(20)
    assert type(error) is ClientClosed
    assert not error.outcome_unknown
    assert len(server.entity_requests()) == 1


@pytest.mark.medium
def test_a_write_that_may_have_been_made(
    server: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    server.faults = [Fault("status", status=504, code="outcome_unknown", headers={"Retry-After": "4"})]
    client = connect(server.urls)
    call = elsewhere.submit(put, client)
    wait_until(lambda: len(server.entity_requests()) == 1, 20)
    client.close()
    error = call.exception(20)
    assert type(error) is ClientClosed
    assert error.outcome_unknown
    assert "may have happened" in str(error)


@pytest.mark.medium
def test_a_batch_of_which_some_would_be_sent_again(
    server: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    """Completed writes are reported, and the other items keep their last outcome."""
    first, second = new_uuids(2)
    server.item_errors[urn(second)] = [item_error(503, "no_leader", retryable=True)]
    client = connect(server.urls, retry=RetryPolicy(backoff_base_s=4.0, backoff_max_s=4.0))
    client._core.uniform = lambda: 1.0
    call = elsewhere.submit(client.batch_put, "document", "users", {first: {}, second: {}})
    wait_until(lambda: len(server.entity_requests()) == 1, 20)
    client.close()
    result = call.result(20)
    assert [str(done.urn) for done in result.ok] == [urn(first)]
    assert [(failure.urn, failure.error.code) for failure in result.failed] == [(urn(second), "no_leader")]
    assert len(server.entity_requests()) == 1


def test_in_a_signals_handler_that_interrupts_a_request(server: ScriptedServer) -> None:
    with ThemisClient(server.urls) as client:
        put(client)
        transport = client._driver._transport
        assert isinstance(transport, SocketTransport)
        (pool,) = transport._pools.values()
        with pool.lock, transport._lock, client._driver._start_lock:
            client.close()


def test_a_write_that_waits_for_a_connection(
    server: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    server.faults = [Fault("delay", delay_s=60)]
    client = connect(server.urls, pool_size=1, timeout=60)
    calls = [elsewhere.submit(put, client)]
    wait_until(lambda: len(server.entity_requests()) == 1, 20)
    calls.append(elsewhere.submit(put, client))
    client.close()
    server.drop_connections()
    assert [type(call.exception(20)) for call in calls] == [ClientClosed] * 2
    assert len(server.entity_requests()) == 1


def test_a_batch_that_is_not_wholly_sent(
    cluster: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor
) -> None:
    client = connect(cluster.urls, parallel=2, timeout=60)
    cluster.faults = [Fault("delay", path="/batch", delay_s=60, times=3)]
    call = elsewhere.submit(client.batch_get, "document", "users", uuids_at(cluster, 0, 1, 2))
    wait_until(lambda: len(cluster.entity_requests()) == 2, 20)
    client.close()
    cluster.drop_connections()
    assert type(call.exception(20)) is ClientClosed
    assert len(cluster.entity_requests()) == 2


def test_a_call_that_waits_for_the_topology(
    cluster: ScriptedServer, connect: Connect, elsewhere: ThreadPoolExecutor, caplog: pytest.LogCaptureFixture
) -> None:
    cluster.faults = [Fault("delay", path="/topology", delay_s=60, times=9)]
    client = connect(cluster.urls, timeout=60)
    call = elsewhere.submit(put, client)
    wait_until(lambda: cluster.topology_fetches() > 0, 20)
    client.close()
    cluster.drop_connections()
    assert type(call.exception(20)) is ClientClosed
    assert caplog.records == []


async def test_a_call_that_waits_for_a_token(server: ScriptedServer) -> None:
    asked = asyncio.Event()

    async def fetch() -> str:
        asked.set()
        await asyncio.Event().wait()
        raise AssertionError("nobody set it")

    client = AsyncThemisClient(server.urls, token=fetch)
    call = asyncio.ensure_future(client.get("document", "users", str(uuid4())))
    await asked.wait()
    await client.aclose()
    with pytest.raises(ClientClosed):
        await call
