"""A token bucket: a sustained rate with a bounded burst."""

from __future__ import annotations


class TokenBucket:
    """Starts full. Times are monotonic."""

    __slots__ = ("_at_s", "_burst", "_left", "_per_s")

    def __init__(self, per_s: float, burst: float, now_s: float) -> None:
        self._per_s = per_s
        self._burst = self._left = burst
        self._at_s = now_s

    def left(self, now_s: float) -> float:
        """Refill the bucket and return the available tokens."""
        self._left = min(self._burst, self._left + max(0.0, now_s - self._at_s) * self._per_s)
        self._at_s = now_s
        return self._left

    def take(self, tokens: float = 1) -> None:
        """Take tokens, whether or not they are available."""
        self._left -= tokens

    def try_take(self, now_s: float, tokens: float = 1) -> bool:
        """Take tokens if they are available."""
        if is_available := self.left(now_s) >= tokens:
            self._left -= tokens
        return is_available
