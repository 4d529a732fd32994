"""Admission control for the peer port: limits the number and rate of unauthenticated connections.

A TLS handshake costs this node far more than the client, and runs on the loop that replicates. There is therefore a
rate limit per address, and one for all unknown addresses together. An address from which a node has authenticated is
known, and a flood from elsewhere uses neither its slots nor its rate.
"""

from __future__ import annotations

import threading
from collections import Counter
from typing import Final, Literal

from themis_server.admission.token_bucket import TokenBucket
from themis_server.peer.limits import PeerLimits

__all__ = ["ConnectionLimiter", "DenialReason", "Permit"]

DenialReason = Literal["crowded_out", "too_fast"]
"""Why a connection is closed immediately: too many are unauthenticated, or a rate limit is exceeded."""

_KNOWN_MAX: Final = 1024
_RATES_MAX: Final = 4096


class ConnectionLimiter:
    """Counts connections between accept and handshake, in total and per address. Thread-safe."""

    __slots__ = ("_by_address", "_known", "_limits", "_lock", "_rates", "_total", "_unknown_rate")

    def __init__(self, limits: PeerLimits) -> None:
        self._limits = limits
        self._lock = threading.Lock()
        self._total = 0
        self._by_address: Counter[str] = Counter()
        self._known: dict[str, None] = {}
        self._rates: dict[str, TokenBucket] = {}
        self._unknown_rate: TokenBucket | None = None

    @property
    def waiting(self) -> int:
        """How many connections are unauthenticated."""
        return self._total

    def enter(self, address: str, now_s: float) -> Permit | DenialReason:
        """Return a permit for a new connection from `address`, or the reason to close it. `now_s` is monotonic."""
        limits = self._limits
        with self._lock:
            known = address in self._known
            if self._by_address[address] >= limits.unauthenticated_per_address_max:
                return "crowded_out"
            if not known and self._total >= limits.unauthenticated_max:
                return "crowded_out"
            rate = self._rate(address, now_s)
            if rate.left(now_s) < 1:
                return "too_fast"
            if not known:
                if self._unknown_rate is None:
                    self._unknown_rate = TokenBucket(
                        limits.unknown_connects_per_s, limits.unknown_connects_burst, now_s
                    )
                if not self._unknown_rate.try_take(now_s):
                    return "too_fast"
            rate.take()
            self._total += 1
            self._by_address[address] += 1
            return Permit(self, address)

    def _rate(self, address: str, now_s: float) -> TokenBucket:
        rate = self._rates.get(address)
        if rate is None:
            burst = self._limits.connects_per_address_burst
            if len(self._rates) >= _RATES_MAX:  # drop full buckets, which equal new ones
                self._rates = {host: old for host, old in self._rates.items() if old.left(now_s) < burst}
            rate = self._rates[address] = TokenBucket(self._limits.connects_per_address_per_s, burst, now_s)
        return rate

    def _mark_known(self, address: str) -> None:
        with self._lock:
            self._known.pop(address, None)
            self._known[address] = None
            if len(self._known) > _KNOWN_MAX:
                del self._known[next(iter(self._known))]

    def _release(self, address: str) -> None:
        with self._lock:
            self._total -= 1
            self._by_address[address] -= 1
            if not self._by_address[address]:
                del self._by_address[address]


class Permit:
    """The slot of one unauthenticated connection; released after its handshake or when it closes."""

    __slots__ = ("_address", "_limiter")

    def __init__(self, limiter: ConnectionLimiter, address: str) -> None:
        self._limiter: ConnectionLimiter | None = limiter
        self._address = address

    def authenticated(self) -> None:
        """Release the slot after a successful handshake, and mark the address as known."""
        if self._limiter is not None:
            self._limiter._mark_known(self._address)
        self.release()

    def release(self) -> None:
        """Release the slot. Idempotent; a connection belongs to one thread at a time."""
        limiter, self._limiter = self._limiter, None
        if limiter is not None:
            limiter._release(self._address)
