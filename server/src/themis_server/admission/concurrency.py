"""An adaptive limit on the client requests that a node executes at once, with a bounded queue for the rest.

Beyond saturation, more concurrency only adds conflicts and timeouts, whose retries and fallbacks cost capacity. The
limit therefore falls while the node is busy and even its faster requests are slow, and rises otherwise. Both conditions
are needed, because requests also wait for distant, slow or leaderless shards.
"""

from __future__ import annotations

import asyncio
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

from themis_server.admission.fair_share import FairSemaphore, Tenant, has_room
from themis_server.errors import ErrorCode, ThemisServerError

LIMIT_MIN: Final = 32
LATENCY_TARGET_S: Final = 0.1
"""For the lower quartile of the requests, without their wait for a slot."""
_LIMIT_MAX: Final = 4096
_DECREASE_MAX: Final = 0.4
_INCREASE: Final = 1.1
_SAMPLES_MIN: Final = 8
_SLOT_LEASE_S: Final = 1.0
"""A request that runs for longer loses its slot: it may be waiting for one that is queued."""
_BUSY_SLOT_LEASE_S: Final = 3.0


@dataclass(frozen=True, slots=True)
class Flow(Tenant):
    """A tenant's requests of one operation. Flows share the slots, so queries cannot hold up their tenant's writes."""

    is_limited: bool = True
    operation: str = ""


@dataclass(frozen=True, slots=True, eq=False)
class Slot:
    """The permission to execute one request."""

    flow: Flow
    since_s: float


class ConcurrencyLimiter:
    """Its owner calls `adjust` periodically. Event loop only."""

    def __init__(self, waiting_max: int, now_s: Callable[[], float]) -> None:
        self._waiting_max = waiting_max
        self._now_s = now_s
        self._semaphore = FairSemaphore(_LIMIT_MAX)
        self._slots: set[Slot] = set()
        self._latencies_s: list[float] = []
        self._peak = 0
        self.limit = _LIMIT_MAX

    @property
    def waiting(self) -> Counter[Tenant]:
        """The number of queued requests by flow."""
        return self._semaphore.waiting

    async def acquire(self, flow: Flow) -> Slot:
        """Wait for a slot; raises too_many_requests if newer requests fill the flow's share of the queue.

        With head drop, the wait gets shorter as the load rises. Tail drop would make every served request wait longest.
        """
        capacity, waiting = max(self._waiting_max, 2 * self.limit), self.waiting
        if flow in waiting and not has_room(flow, waiting, capacity):
            refusal = ThemisServerError(
                ErrorCode.TOO_MANY_REQUESTS,
                f"the node is overloaded: {waiting.total()} requests are waiting "
                f"({flow.describe_limit(capacity)}, limits.waiting_requests_max); it was not started, retry later",
                limit=capacity,
                retry_after_s=1,
            )
            self._semaphore.reject_oldest(flow, refusal)
        await self._semaphore.acquire(flow)
        self._slots.add(slot := Slot(flow, self._now_s()))
        self._peak = max(self._peak, len(self._slots))
        return slot

    def release(self, slot: Slot) -> None:
        """Free a slot in the next iteration of the loop, so that requests that never wait are limited too."""
        asyncio.get_running_loop().call_soon(self._free, slot)

    def release_unused(self, slot: Slot) -> None:
        """Free a slot without a latency sample, which would raise the limit."""
        self._slots.remove(slot)
        self._semaphore.release(slot.flow)

    def _free(self, slot: Slot) -> None:
        if slot in self._slots:
            self._latencies_s.append(self._now_s() - slot.since_s)
            self.release_unused(slot)

    def adjust(self, *, is_busy: bool) -> None:
        """Set the limit by the requests that have ended since the last call, and take back expired slots."""
        now_s, lease_s = self._now_s(), _BUSY_SLOT_LEASE_S if is_busy else _SLOT_LEASE_S
        for slot in [slot for slot in self._slots if slot.since_s + lease_s <= now_s]:
            self._free(slot)
        latencies_s = self._latencies_s
        if len(latencies_s) < _SAMPLES_MIN:  # after a sudden burst, no request may end for seconds
            latencies_s += [now_s - slot.since_s for slot in self._slots]
        quartile_s = sorted(latencies_s)[len(latencies_s) // 4] if latencies_s else 0.0
        if is_busy and quartile_s > LATENCY_TARGET_S:
            factor = max(LATENCY_TARGET_S / quartile_s, _DECREASE_MAX)
            self.limit = max(int(min(self.limit, self._peak) * factor), LIMIT_MIN)
        else:
            self.limit = min(int(self.limit * _INCREASE), _LIMIT_MAX)
        self._latencies_s, self._peak = [], len(self._slots)
        self._semaphore.resize(self.limit)
