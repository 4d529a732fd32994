"""Hashes passwords off the event loop, one at a time, and limits how fast they can be guessed.

Failures are counted per client address, and per user at that address. Nothing is counted per user alone, since anybody
could then lock a user out.
"""

from __future__ import annotations

import asyncio
import math
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from ipaddress import IPv6Address, IPv6Network
from typing import Final

from cachetools import LRUCache

from themis_server.clock import Clock
from themis_server.errors import too_many_requests
from themis_server.security.passwords import PasswordHash, hash_password, verify_password

USER_FAILURES_MAX: Final = 5
"""Per minute, for one user from one address."""
ADDRESS_FAILURES_MAX: Final = 30
"""Per minute."""
WAITING_MAX: Final = 64
_WAITING_PER_ADDRESS_MAX: Final = 16
_WINDOW_S: Final = 60.0
_TRACKED_MAX: Final = 10_000


class FailureLimit:
    """A token bucket per key, kept as the time at which it is full again."""

    def __init__(self, failures_max: int, clock: Clock, what: str = "wrong passwords") -> None:
        self._what = what
        self._failures_max = failures_max
        self._cost_s = _WINDOW_S / failures_max
        self._now_s = clock.monotonic_s
        self._full_at_s = LRUCache[tuple[str, ...], float](_TRACKED_MAX)

    def _debt_s(self, key: tuple[str, ...]) -> float:
        full_at_s = self._full_at_s.get(key)
        return 0 if full_at_s is None else max(full_at_s - self._now_s(), 0)

    def check(self, *key: str) -> None:
        """Raise too_many_requests if one more failure would exceed the limit."""
        wait_s = math.ceil(self._debt_s(key) + self._cost_s - _WINDOW_S)
        if wait_s > 0:
            detail = f"too many {self._what} (limit {self._failures_max} a minute); retry in {wait_s} s"
            raise too_many_requests(detail, retry_after_s=wait_s)

    def count(self, *key: str) -> None:
        """Count a failure."""
        self._full_at_s[key] = self._now_s() + self._debt_s(key) + self._cost_s


class PasswordHasher:
    """All password hashing of a node. Methods raise too_many_requests. Event loop only."""

    def __init__(self, clock: Clock) -> None:
        self._by_user = FailureLimit(USER_FAILURES_MAX, clock)
        self._by_address = FailureLimit(ADDRESS_FAILURES_MAX, clock)
        self._lock = asyncio.Lock()
        self._waiting: Counter[str] = Counter()

    async def hash(self, password: str) -> PasswordHash:
        """Return the stored form of a new password."""
        async with self._turn("new passwords"):
            return await asyncio.to_thread(hash_password, password)

    async def verify(self, password: str, stored: PasswordHash | None, user: str, address: str) -> bool:
        """Whether a password that a client gave for a user is the stored one."""
        client = client_of(address)
        self._check(user, client)
        async with self._turn(client):
            self._check(user, client)  # those before it in the queue may have failed
            is_right = await asyncio.to_thread(verify_password, password, stored)
            if not is_right:
                self._by_user.count(user, client)
                self._by_address.count(client)
            return is_right

    def _check(self, user: str, client: str) -> None:
        self._by_user.check(user, client)
        self._by_address.check(client)

    @asynccontextmanager
    async def _turn(self, client: str) -> AsyncIterator[None]:
        if self._waiting.total() >= WAITING_MAX or self._waiting[client] >= _WAITING_PER_ADDRESS_MAX:
            limits = f"limit {WAITING_MAX}, and {_WAITING_PER_ADDRESS_MAX} from one address"
            raise too_many_requests(f"too many passwords are waiting to be checked ({limits}); retry later")
        self._waiting[client] += 1
        try:
            async with self._lock:
                yield
        finally:
            self._waiting -= Counter([client])


def client_of(address: str) -> str:
    """Return an address, or for IPv6 its /64 network, all of which one machine may use."""
    if ":" not in address:
        return address
    parsed = IPv6Address(address)
    return str(parsed.ipv4_mapped or IPv6Network((int(parsed), 64), strict=False))
