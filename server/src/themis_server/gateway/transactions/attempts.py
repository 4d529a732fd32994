"""The retry loop of transactions: what each attempt passes on to the next, and the pause between them."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable
from typing import Final, TypeVar

from themis_server.errors import ThemisServerError, is_reservation_timeout
from themis_server.gateway.transactions.driver import Driver
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.gateway.transactions.write_buffer import Retry

T = TypeVar("T")

LEASE_MS: Final = 1000
"""How long a small transaction may hold locks before others abort it. Doubled whenever that happens."""
LEASE_MAX_MS: Final = 16_000
_BACKOFF_MIN_S: Final = 0.001
_BACKOFF_MAX_S: Final = 0.05
_RANGE_BACKOFF_ATTEMPTS: Final = 32
_RANGE_BACKOFF_MAX_S: Final = 2.0
_MS_PER_S: Final = 1000


class ItemsFailedError(Exception):
    """An attempt found items that fail. The next one begins at once, and leaves them out or reports them."""


Problem = Retry | ItemsFailedError | ThemisServerError


class Attempts:
    """Later attempts keep the age of the first, lock the entities that it lost, and get a longer lease if needed."""

    def __init__(
        self,
        first: Transaction,
        driver: Driver,
        now_s: Callable[[], float],
        retry_s: float,
        *,
        locks_ranges: bool = False,
    ) -> None:
        """No attempt should begin `retry_s` after the last wait for a reservation, or after the request's deadline."""
        self.current = first
        self.contended: set[bytes] = set()
        """Entities that changed under earlier attempts. An attempt locks them before it reads them."""
        self._driver = driver
        self._now_s = now_s
        self._began_s = now_s()
        self._deadline_s = min(first.context.deadline_s, self._began_s + retry_s)
        self._retry_s = retry_s
        self._lease_ms = first.coordinator.lease_ms
        self._backoff_s = _BACKOFF_MIN_S
        self._locks_ranges = locks_ranges

    @property
    def is_out_of_time(self) -> bool:
        """Whether to give up."""
        return self._now_s() > self._deadline_s

    async def run(
        self,
        attempt: Callable[[Transaction], Awaitable[T]],
        recover: Callable[[Problem], Awaitable[None]],
    ) -> T:
        """Repeat an attempt until it returns, or `recover` raises the final error. Every attempt is released."""
        while True:
            try:
                try:
                    return await attempt(self.current)
                finally:
                    self.current.forget_documents()
                    await self._driver.release(self.current.coordinator, self.current.context.write)
            except (Retry, ItemsFailedError, ThemisServerError) as problem:
                if is_reservation_timeout(problem):
                    self._deadline_s = min(self.current.context.deadline_s, self._now_s() + self._retry_s)
                await recover(problem)
                if not isinstance(problem, ItemsFailedError):
                    await self._back_off(problem)
            self.current, self._began_s = self.current.successor(self._lease_ms), self._now_s()

    async def _back_off(self, problem: Retry | ThemisServerError) -> None:
        if isinstance(problem, Retry):
            self.contended |= problem.contended
            # Not for other aborts: readers wait out the lease of an intent that is left behind.
            if problem.was_aborted and self._now_s() >= self._began_s + self._lease_ms / _MS_PER_S:
                self._lease_ms = min(2 * self._lease_ms, LEASE_MAX_MS)
        took_s = self._now_s() - self._began_s
        await asyncio.sleep(self._backoff_s * self._driver.random.random())
        if self._locks_ranges:  # rivals block each other in every shard, until one has a whole attempt to itself
            longest_s = min(_RANGE_BACKOFF_ATTEMPTS * took_s, _RANGE_BACKOFF_MAX_S)
            self._backoff_s = min(max(2 * self._backoff_s, took_s), max(longest_s, _BACKOFF_MAX_S))
        else:
            self._backoff_s = min(2 * self._backoff_s, _BACKOFF_MAX_S)
