"""Fault rules for the connections from one source address."""

from __future__ import annotations

import random
from typing import Final

import msgspec

ANY_SOURCE: Final = "*"
"""The source of the default rule."""

_RETRANSMIT_S: Final = (0.2, 1.0)
"""The approximate retransmission timeout of TCP (RFC 6298: at least 1 s, Linux: 0.2 s)."""


class Rule(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """How bytes are forwarded, in both directions.

    Attributes:
        delay_ms: The added latency.
        jitter_ms: The maximum random extra latency of a chunk; order is preserved.
        loss: The fraction of chunks that are delayed as if retransmitted.
        bytes_per_s: The bandwidth; 0 is unlimited.
        stalled: Nothing is forwarded, but connections stay open.
        refused: New connections are reset at once.
    """

    delay_ms: float = 0.0
    jitter_ms: float = 0.0
    loss: float = 0.0
    bytes_per_s: int = 0
    stalled: bool = False
    refused: bool = False

    def wait_s(self, rng: random.Random) -> float:
        """Return a random delay for a chunk."""
        wait_s = self.delay_ms / 1000
        if self.jitter_ms:
            wait_s += rng.uniform(0.0, self.jitter_ms) / 1000
        if self.loss and rng.random() < self.loss:
            wait_s += rng.uniform(*_RETRANSMIT_S)
        return wait_s


OPEN: Final = Rule()


class Rules:
    """The rules in force, by source address."""

    def __init__(self) -> None:
        self._by_source: dict[str, Rule] = {}

    def set(self, source: str, rule: Rule) -> None:
        """Set the rule for a source, or for `ANY_SOURCE`."""
        self._by_source[source] = rule

    def clear(self) -> None:
        """Clear all rules."""
        self._by_source.clear()

    def of(self, source: str) -> Rule:
        """Return the rule for a source."""
        return self._by_source.get(source) or self._by_source.get(ANY_SOURCE, OPEN)
