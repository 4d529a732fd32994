"""Exponential backoff with jitter for reconnecting. The random source is injected."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final

__all__ = ["Backoff"]

_DOUBLINGS_MAX: Final = 30
_BROKEN_FAILURES_MAX: Final = 3


class Backoff:
    """The first retry is immediate; then the delay doubles from `first_s` to `max_s`, reduced by up to 50% jitter."""

    __slots__ = ("_failures", "_first_s", "_max_s", "_random")

    def __init__(self, first_s: float, max_s: float, random: Callable[[], float]) -> None:
        """Start without a failure; `random` returns numbers in [0, 1)."""
        self._first_s = first_s
        self._max_s = max_s
        self._random = random
        self._failures = 0

    def succeeded(self) -> None:
        """Reset the delay after a connection has been stable."""
        self._failures = 0

    def failed(self) -> float:
        """Record a failed attempt, and return the seconds to wait before the next."""
        return self._wait_s(min(self._failures + 1, _DOUBLINGS_MAX))

    def broke(self) -> float:
        """Record that an established connection ended early; return the seconds to wait before the next attempt.

        The peer is reachable, so the delay stays at most twice `first_s`. On a network that keeps resetting
        connections, messages only get through between two resets.
        """
        return self._wait_s(min(self._failures + 1, _BROKEN_FAILURES_MAX))

    def _wait_s(self, failures: int) -> float:
        self._failures = failures
        if failures == 1:
            return 0.0
        wait_s = min(self._first_s * 2.0 ** (failures - 2), self._max_s)
        return wait_s * (1 - self._random() / 2)
