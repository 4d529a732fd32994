"""Notices a node that has stopped serving, long before an attempt times out.

A node without power or peers closes no connection. Its shards soon have other leaders, which a topology refresh finds.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

from themis.transport.message import Endpoint

__all__ = ["StallDetector"]

_STALL_S: Final = 0.75
"""About the length of an election: an earlier refresh would find the old leaders."""


class StallDetector:
    """Tracks the calls for single entities, which are always short. Thread-safe: each change is one dict operation."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock = clock
        self._waiting_since: dict[str, float] = {}

    def record_request(self, endpoint: Endpoint) -> bool:
        """Record a request, and return whether its endpoint is stalled."""
        now = self._clock()
        return now - self._waiting_since.setdefault(endpoint.url, now) >= _STALL_S

    def record_response(self, endpoint: Endpoint, status: int) -> None:
        """Record a response. A server error does not end a stall: that is how a partitioned node responds."""
        if status < 500:
            self._waiting_since.pop(endpoint.url, None)

    def is_stalled(self, endpoint: Endpoint) -> bool:
        """Whether the endpoint has served nothing for too long after a request."""
        now = self._clock()
        return now - self._waiting_since.get(endpoint.url, now) >= _STALL_S
