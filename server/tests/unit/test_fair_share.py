"""The sharing of pools among tenants."""

from __future__ import annotations

import asyncio
from collections import Counter

import pytest

from themis_server.admission.fair_share import NO_TENANT, FairSemaphore, Tenant, has_room
from themis_server.coordinator.workers.admission import AdmissionQueue
from themis_server.errors import ThemisServerError

A, B, C = [Tenant(name, is_limited=True) for name in "abc"]


def _fill(tenant: Tenant, held: Counter[Tenant], capacity: int) -> int:
    while has_room(tenant, held, capacity):
        held[tenant] += 1
    return held[tenant]


@pytest.mark.parametrize(("capacity", "shares"), [(1, [1, 0, 0]), (2, [1, 1, 0]), (16, [12, 3, 1]), (100, [75, 18, 5])])
def test_each_tenant_leaves_room_for_the_next(capacity: int, shares: list[int]) -> None:
    held = Counter[Tenant]()
    assert [_fill(tenant, held, capacity) for tenant in (A, B, C)] == shares
    assert _fill(NO_TENANT, held, capacity) == capacity - sum(shares)


def test_shares_converge_as_tenants_release() -> None:
    held = Counter({A: 75, B: 18})
    for tenant in (A, B) * 100:
        held[tenant] -= 1
        _fill(B, held, 100)
        _fill(A, held, 100)
    assert abs(held[A] - held[B]) <= 6


async def test_a_backlog_does_not_delay_other_tenants() -> None:
    slots, order = FairSemaphore(1), []

    async def work(tenant: Tenant) -> None:
        async with slots.slot(tenant):
            order.append(tenant.namespace)
            await asyncio.sleep(0)

    await asyncio.gather(*map(work, [A, A, A, A, A, B, B, C]))
    assert "".join(order) == "aabcabaa"


@pytest.mark.parametrize(("is_limited", "held_max", "granted"), [(False, None, 4), (True, None, 3), (False, 2, 2)])
async def test_how_many_slots_one_tenant_gets(is_limited: bool, held_max: int | None, granted: int) -> None:
    slots, tenant = FairSemaphore(4), Tenant("a", is_limited=is_limited)
    waiters = [asyncio.create_task(slots.acquire(tenant, held_max)) for _ in range(5)]
    await asyncio.sleep(0)
    assert sum([waiter.done() for waiter in waiters]) == granted
    assert slots.is_available(B) == (granted < 4)
    for waiter in waiters:
        await waiter
        slots.release(tenant)


@pytest.mark.parametrize("is_granted", [False, True])
async def test_a_canceled_waiter_keeps_no_slot(is_granted: bool) -> None:
    slots = FairSemaphore(1)
    async with slots.slot(A):
        waiter = asyncio.create_task(slots.acquire(B))
        await asyncio.sleep(0)
        waiter.cancel()
        if not is_granted:
            await asyncio.wait([waiter])
    await asyncio.wait([waiter])
    assert waiter.cancelled()
    assert slots.is_available(C)


async def _query(queue: AdmissionQueue, tenant: Tenant, end: asyncio.Event, detached_token: str = "") -> None:
    async with queue.slot(tenant, detached_token):
        await end.wait()
    queue.finish(detached_token)


async def test_long_queries_of_one_tenant_leave_slots_for_others() -> None:
    queue, end = AdmissionQueue(running_max=8, waiting_max=100, wait_s=0), asyncio.Event()
    queries = [asyncio.create_task(_query(queue, A, end)) for _ in range(7)]
    with pytest.raises(ThemisServerError, match="its namespace's share of 8 slots"):
        await asyncio.wait_for(queries.pop(), 30)
    async with queue.slot(B), queue.slot(C):
        assert queue.running == 8
    end.set()
    await asyncio.gather(*queries)


@pytest.mark.parametrize(("tenants", "running"), [([A] * 9, 3), ([A] * 8 + [B], 4), ([NO_TENANT] * 9, 4)])
async def test_detached_queries_share_half_of_the_slots_and_outwait_the_limit(
    tenants: list[Tenant], running: int
) -> None:
    queue, end = AdmissionQueue(running_max=8, waiting_max=100, wait_s=0), asyncio.Event()
    queries = [asyncio.create_task(_query(queue, tenant, end, f"q{n}")) for n, tenant in enumerate(tenants)]
    await asyncio.sleep(0)
    async with queue.slot(A):
        assert (queue.running, queue.waiting) == (running + 1, 9 - running)
    end.set()
    await asyncio.gather(*queries)
