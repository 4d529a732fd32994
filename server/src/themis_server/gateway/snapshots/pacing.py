"""Limits the share of time for which snapshots hold writes. Pure: the caller supplies the time."""

from __future__ import annotations

from typing import Final

from themis_server.shard.proposals.write_hold import HOLD_MAX_S

HOLD_SHARE_MAX: Final = 0.25
"""The share of time for which all nodes together hold writes under an endless stream of snapshot reads."""
_BURST_S: Final = 0.5
"""Rounds may run this far ahead of their pace, so that occasional snapshots do not wait."""


class Pacer:
    """A leaky bucket for the rounds of one node. Times are seconds on a monotonic clock."""

    def __init__(self) -> None:
        self._paid_at_s = 0.0

    def delay_s(self, now_s: float) -> float:
        """Return how long the next round must wait."""
        return max(self._paid_at_s - _BURST_S - now_s, 0)

    def charge(self, began_s: float, ended_s: float, origins: int) -> None:
        """Record a round, successful or not; `origins` nodes take snapshots, and divide the share among them."""
        held_s = min(ended_s - began_s, HOLD_MAX_S)
        self._paid_at_s = max(self._paid_at_s, began_s) + held_s * origins / HOLD_SHARE_MAX
