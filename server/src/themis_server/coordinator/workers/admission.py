"""Admission control: limits how many queries run at once, and queues the rest fairly among tenants.

A running query is not preempted, so a tenant must leave slots free. Detached queries, which may run for a day, get at
most half of the slots together.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from themis_server.admission.fair_share import NO_TENANT, FairSemaphore, Tenant, has_room, release
from themis_server.errors import ErrorCode, ThemisServerError


class AdmissionQueue:
    """A bounded queue for execution slots. Event loop only."""

    def __init__(self, *, running_max: int, waiting_max: int, wait_s: float) -> None:
        self._slots = FairSemaphore(running_max)
        self._detached_slots = FairSemaphore(max(running_max // 2, 1))
        self._detached: dict[str, Tenant] = {}
        """The holders of those slots, by query token."""
        self._queued = Counter[Tenant]()
        self._running_max = running_max
        self._waiting_max = waiting_max
        self._wait_s = wait_s
        self.running = 0
        self.waiting = 0
        self._peak = 0

    def take_peak(self) -> int:
        """Return the most queries that were running or waiting at once since the previous call."""
        peak, self._peak = self._peak, self.running + self.waiting
        return peak

    @asynccontextmanager
    async def slot(self, tenant: Tenant = NO_TENANT, detached_token: str = "") -> AsyncIterator[None]:
        """Wait for an execution slot and hold it inside the context.

        A detached query waits without a time limit, and counts among the running detached ones until `finish`.

        Raises:
            ThemisServerError: too_many_requests, if the queue is full or the wait times out.
        """
        starts_detached = bool(detached_token) and detached_token not in self._detached
        must_wait = not self._slots.is_available(tenant, tenant.queries_max)
        must_wait |= starts_detached and not self._detached_slots.is_available(tenant)
        if must_wait and not has_room(tenant, self._queued, self._waiting_max):
            limit = tenant.describe_limit(self._waiting_max)
            raise self._rejection(f"too many queries are queued ({limit}, query.waiting_max)")
        self._queued[tenant] += 1
        self.waiting += 1
        self._peak = max(self._peak, self.running + self.waiting)
        try:
            if starts_detached:
                await self._detached_slots.acquire(tenant)
                self._detached[detached_token] = tenant
            async with asyncio.timeout(None if detached_token else self._wait_s):
                await self._slots.acquire(tenant, tenant.queries_max)
        except TimeoutError:
            slots = f"one of {self._running_max} slots (query.running_max)"
            if self._slots.is_available(tenant) and tenant.queries_max is not None:
                slots = f"its namespace's quota of {tenant.queries_max} concurrent_queries"
            elif self.running < self._running_max and tenant.is_limited:
                slots = f"its namespace's share of {self._running_max} slots (query.running_max)"
            raise self._rejection(f"the query waited {self._wait_s:g} s for {slots}") from None
        finally:
            self.waiting -= 1
            release(self._queued, tenant)
        self.running += 1
        try:
            yield
        finally:
            self.running -= 1
            self._slots.release(tenant)

    def finish(self, token: str) -> None:
        """Stop counting a query among the running detached ones, if it was counted."""
        if (tenant := self._detached.pop(token, None)) is not None:
            self._detached_slots.release(tenant)

    def _rejection(self, detail: str) -> ThemisServerError:
        return ThemisServerError(
            ErrorCode.TOO_MANY_REQUESTS,
            f"{detail}; it was not started, retry later",
            limit=self._running_max,
            retry_after_s=1,
        )
