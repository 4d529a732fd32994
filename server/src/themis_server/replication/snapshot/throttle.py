"""The rate limit shared by all outgoing snapshots of a node."""

from __future__ import annotations

import asyncio

from themis_server.clock import Clock


class Throttle:
    """A token bucket that allows debt: a caller that takes more than is available waits for the refill.

    Callers are served in order of arrival. Not thread-safe.
    """

    def __init__(self, bytes_per_s: int, clock: Clock, burst_s: float = 0.05) -> None:
        """Start with a full bucket.

        Args:
            bytes_per_s: the refill rate.
            clock: the time source.
            burst_s: the capacity, in seconds of refill.
        """
        self._bytes_per_s = bytes_per_s
        self._clock = clock
        self._burst_s = burst_s
        self._paid_until_s = clock.monotonic_s() - burst_s

    def take(self, size_bytes: int) -> float:
        """Take bytes; return how many seconds to wait before using them."""
        now_s = self._clock.monotonic_s()
        self._paid_until_s = max(self._paid_until_s, now_s - self._burst_s) + size_bytes / self._bytes_per_s
        return max(0.0, self._paid_until_s - now_s)

    async def wait(self, size_bytes: int) -> None:
        """Take bytes, and wait until they may be used."""
        await asyncio.sleep(self.take(size_bytes))
