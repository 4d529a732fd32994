"""The concurrency limiter in simulated time, and the guard that takes requests through it."""

import asyncio
import time
from types import SimpleNamespace
from unittest.mock import AsyncMock, Mock

import pytest

from server.tests.conformance import specification
from themis_server.admission.concurrency import LIMIT_MIN, ConcurrencyLimiter, Flow
from themis_server.admission.fair_share import FairSemaphore, Tenant
from themis_server.api.access import overload
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.observability.instruments import Instruments

pytestmark = pytest.mark.medium

LOUD, QUIET = Flow("loud"), Flow("quiet")
STEP_S = 0.05


class Node:
    """Shares its CPU among the running requests, and loses half of it at 200 of them."""

    def __init__(self, cpu_s, wait_s=lambda number: 0):
        self.now_s, self.cpu_s, self.wait_s = 0.0, cpu_s, wait_s
        self.limiter = ConcurrencyLimiter(128, lambda: self.now_s)
        self.running, self.tasks = {}, []

    async def request(self, flow, number):
        sent_s = self.now_s
        try:
            slot = await self.limiter.acquire(flow)
        except ThemisServerError:
            self.refused.append((flow, self.now_s - sent_s))
        else:
            self.running[slot] = [self.cpu_s, self.now_s + self.wait_s(number), sent_s]

    async def offer(self, per_step, steps, *, is_busy=True):
        self.served, self.refused = {LOUD: [], QUIET: []}, []
        for _ in range(steps):
            for flow in [LOUD] * per_step + [QUIET]:
                self.tasks.append(asyncio.create_task(self.request(flow, len(self.tasks))))
            for _ in range(5):
                await asyncio.sleep(0)
            self.now_s += STEP_S
            ready = {slot: one for slot, one in self.running.items() if one[1] <= self.now_s}
            for slot, one in ready.items():
                one[0] -= STEP_S / len(ready) / (1 + len(ready) / 200)
                if one[0] <= 0:
                    self.served[slot.flow].append(self.now_s - self.running.pop(slot)[2])
                    self.limiter.release(slot)
            self.limiter.adjust(is_busy=is_busy)


@pytest.mark.parametrize("is_limited", [True, False])
async def test_three_times_the_capacity_keeps_the_goodput(is_limited):
    node = Node(0.01)
    await node.offer(14, 100, is_busy=is_limited)

    await node.offer(14, 40, is_busy=is_limited)

    in_time = [one for flow in (LOUD, QUIET) for one in node.served[flow] if one < 3]
    assert (len(in_time) >= 0.8 * 180) == is_limited  # the model serves at most 90 a second
    if is_limited:
        assert {flow for flow, _ in node.refused} == {LOUD}
        assert max(waited_s for _, waited_s in node.refused) < 0.5
        assert max(node.served[LOUD]) < 1  # a full queue takes longer than that to serve
        assert max(node.served[QUIET]) < 0.6
        await node.offer(0, 5)
        await node.offer(1, 60)
        assert (node.refused, node.limiter.waiting) == ([], {})


@pytest.mark.parametrize(
    ("wait_s", "is_busy"),
    [(lambda number: 0.5, False), (lambda number: 0 if number % 2 else 100, True)],
    ids=["distant zones", "leaderless shard"],
)
async def test_requests_that_only_wait_are_not_limited(wait_s, is_busy):
    node = Node(0.0001, wait_s)

    await node.offer(40, 60, is_busy=is_busy)

    assert (node.refused, node.limiter.waiting) == ([], {})
    assert len(node.running) > 10 * LIMIT_MIN


async def test_requests_that_never_end_do_not_block_the_queue():
    node = Node(0.0001, lambda number: 100)
    await node.offer(8, 100)
    assert node.limiter.waiting

    await node.offer(0, 400)

    assert LOUD not in node.limiter.waiting


async def test_a_waiter_that_is_rejected_and_canceled_frees_no_slot():
    semaphore = FairSemaphore(1)
    await semaphore.acquire(LOUD)
    oldest, newest = [asyncio.create_task(semaphore.acquire(LOUD)) for _ in range(2)]
    await asyncio.sleep(0)

    semaphore.reject_oldest(LOUD, ValueError())
    oldest.cancel()

    for _ in range(10):
        await asyncio.sleep(0)
    assert (oldest.cancelled(), newest.done()) == (True, False)
    semaphore.release(LOUD)
    await newest


async def test_a_burst_gets_no_request_of_another_tenant_refused(monkeypatch):
    monkeypatch.setattr("themis_server.admission.concurrency._LIMIT_MAX", 1)
    limiter = ConcurrencyLimiter(128, time.monotonic)

    async def request(flow):
        limiter.release(await limiter.acquire(flow))

    *loud, first, second = await asyncio.gather(*map(request, [LOUD] * 300 + [QUIET] * 2), return_exceptions=True)

    assert (first, second) == (None, None)
    assert [number for number, error in enumerate(loud) if error is None] == [0, *range(300 - 96, 300)]


def test_the_limited_operations_declare_the_refusal():
    operations = [one for path in specification()["paths"].values() for one in path.values() if "operationId" in one]
    declared = {
        one["operationId"]
        for one in operations
        if "too_many_requests" in one["responses"].get("429", {}).get("x-themis-codes", ())
    }
    assert declared >= overload.LIMITED


def query(body):
    content, origin = SimpleNamespace(is_eof=lambda: True), SimpleNamespace(delegate=None)
    return SimpleNamespace(
        operation=SimpleNamespace(operation_id="queryAql"),
        request=SimpleNamespace(content=content, origin=origin, buffered_body=lambda: body),
        headers={"Content-Length": len(body)},
        principal=None,
        recheck=AsyncMock(),
    )


@pytest.mark.parametrize(("body", "namespace"), [(b'{"namespace": "a"}', "a"), (b"[", ""), (b'{"namespace": 1}', "")])
async def test_a_query_waits_as_its_namespace(body, namespace):
    named = []
    guard = overload.OverloadGuard(128, Instruments("test"), lambda _, one: named.append(one) or Tenant(one))
    assert await guard.run(AsyncMock(return_value="rows"), query(body)) == "rows"
    assert named == [namespace]


async def test_a_caller_who_was_revoked_while_waiting_is_refused():
    guard, call = overload.OverloadGuard(128, Instruments("test"), lambda *_: Tenant()), query(b"{}")
    call.recheck.side_effect = ThemisServerError(ErrorCode.UNAUTHENTICATED, "revoked")
    with pytest.raises(ThemisServerError, match="revoked"):
        await guard.run(AsyncMock(), call)


async def test_requests_whose_clients_have_left_give_way(monkeypatch):
    monkeypatch.setattr("themis_server.admission.concurrency._LIMIT_MAX", 1)
    guard, handler = overload.OverloadGuard(128, Instruments("test"), lambda *_: Tenant()), AsyncMock()
    calls = [query(b"{}") for _ in range(5)]
    for call, has_left in zip(calls, [False, True, False, True, False], strict=True):
        call.request.transport = Mock(is_closing=Mock(return_value=has_left))

    results = await asyncio.gather(*[guard.run(handler, call) for call in calls], return_exceptions=True)

    assert [one.args[0] for one in handler.await_args_list] == calls[::2]
    assert [error.code for error in results[1::2]] == [ErrorCode.REQUEST_TIMEOUT] * 2


async def test_the_guard_is_active_only_around_a_stall(monkeypatch):
    monkeypatch.setattr(overload, "_CALM_S", 0.15)
    guard = overload.OverloadGuard(128, instruments := Instruments("test"), None)
    instruments.http_connections = LIMIT_MIN + 1
    guard.watch()
    await asyncio.sleep(0)
    assert not guard.is_active

    stall = time.sleep
    stall(0.25)
    async with asyncio.timeout(60):
        for expected in (True, False):
            while guard.is_active != expected:
                await asyncio.sleep(0.01)
    guard.close()
