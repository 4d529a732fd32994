"""Shares the bounded pools of a node among tenants.

Each pool, such as that of cursors, has a dynamic threshold (Choudhury and Hahne, 1998): a tenant may hold a
multiple of what it leaves free. Nothing is preempted, and the shares of competing tenants converge as they release.
What is waited for goes to the tenant that holds least, and round-robin among equals.
"""

from __future__ import annotations

import asyncio
from collections import Counter, deque
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from typing import Final

_HELD_PER_FREE: Final = 3
_Waiter = tuple[asyncio.Future[None], int | None]


@dataclass(frozen=True, slots=True)
class Tenant:
    """The namespace to which work is charged."""

    namespace: str = ""
    created_ms: int = 0
    is_limited: bool = False
    """Whether it must leave room for others."""
    queries_max: int | None = field(default=None, compare=False)
    """Its quota of concurrent queries."""

    def describe_limit(self, capacity: int) -> str:
        """Return the limit of a pool for an error message."""
        share = " for all tenants, of which each gets a share" if self.is_limited else ""
        return f"limit {capacity}{share}"


NO_TENANT: Final = Tenant()
"""For the node's own work."""


def has_room(tenant: Tenant, held: Mapping[Tenant, int], capacity: int, amount: int = 1) -> bool:
    """Whether a tenant may take `amount` more of a pool. One that holds nothing may take all that is free."""
    free, own = capacity - sum(held.values()) - amount, held.get(tenant, 0)
    return own + amount <= _HELD_PER_FREE * free if own and tenant.is_limited else free >= 0


def release(held: Counter[Tenant], tenant: Tenant) -> None:
    """Subtract one from what a tenant holds, and forget a tenant that holds nothing."""
    held[tenant] -= 1
    if not held[tenant]:
        del held[tenant]


class FairSemaphore:
    """A semaphore with a queue for each tenant, and the threshold of `has_room`. Event loop only."""

    def __init__(self, capacity: int) -> None:
        self._capacity = capacity
        self._held = Counter[Tenant]()
        self._queues: dict[Tenant, deque[_Waiter]] = {}
        """The waiters, each with its `held_max`. The tenant that was served last comes last."""

    @property
    def waiting(self) -> Counter[Tenant]:
        """The length of each queue."""
        return Counter({tenant: len(queue) for tenant, queue in self._queues.items()})

    def is_available(self, tenant: Tenant, held_max: int | None = None) -> bool:
        """Whether a slot is free for a tenant that may hold `held_max`."""
        if held_max is not None and self._held[tenant] >= held_max:
            return False
        return has_room(tenant, self._held, self._capacity)

    async def acquire(self, tenant: Tenant, held_max: int | None = None) -> None:
        """Wait for a slot, and until the tenant holds fewer than `held_max`."""
        if not self._queues and self.is_available(tenant, held_max):
            self._held[tenant] += 1
            return
        granted: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._queues.setdefault(tenant, deque()).append((granted, held_max))
        self._grant()
        try:
            await asyncio.shield(granted)  # so a queue never holds a canceled future
        except asyncio.CancelledError:
            if not granted.done():
                self._dequeue(tenant, (granted, held_max))
            elif granted.exception() is None:
                self.release(tenant)
            raise

    def reject_oldest(self, tenant: Tenant, error: Exception) -> None:
        """Raise an error in a tenant's first waiter."""
        oldest = self._queues[tenant][0]
        oldest[0].set_exception(error)
        self._dequeue(tenant, oldest)

    def _dequeue(self, tenant: Tenant, waiter: _Waiter) -> None:
        self._queues[tenant].remove(waiter)
        if not self._queues[tenant]:
            del self._queues[tenant]
        self._grant()

    def release(self, tenant: Tenant) -> None:
        """Return a slot."""
        release(self._held, tenant)
        self._grant()

    def resize(self, capacity: int) -> None:
        """Change the number of slots. Those that are held stay so."""
        self._capacity = capacity
        self._grant()

    @asynccontextmanager
    async def slot(self, tenant: Tenant) -> AsyncIterator[None]:
        """Hold a slot inside the context."""
        await self.acquire(tenant)
        try:
            yield
        finally:
            self.release(tenant)

    def _grant(self) -> None:
        while self._queues and self._held.total() < self._capacity:
            eligible = [tenant for tenant, queue in self._queues.items() if self.is_available(tenant, queue[0][1])]
            if not eligible:
                return
            tenant = min(eligible, key=self._held.__getitem__)
            queue = self._queues.pop(tenant)
            queue.popleft()[0].set_result(None)
            self._held[tenant] += 1
            if queue:
                self._queues[tenant] = queue
