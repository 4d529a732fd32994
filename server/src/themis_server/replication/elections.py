"""Raft timing and deterministic election timeouts.

A voter's timeout is not random but follows from its rank among the group's voters, so no two campaign at once and runs
are reproducible. Ranks differ between groups, which spreads the groups of a failed node over many successors.

With check-quorum a voter rejects votes and pre-votes until it has not heard from a leader for `election_ticks`. A
candidate that campaigns earlier is rejected and loses a whole timeout. The others may have heard the leader up to one
heartbeat interval later, so the first-ranked voter waits for that too.
"""

from __future__ import annotations

import zlib
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True)
class RaftTiming:
    """The timing of a group: the tick length in seconds, and the timeouts in ticks."""

    election_ticks: int = 10
    heartbeat_ticks: int = 2
    tick_s: float = 0.05


def election_timeout(group: int, me: int, voters: Iterable[int], timing: RaftTiming) -> int:
    """Return how many ticks `me` waits for a leader of `group`, in [election_ticks, 2 x election_ticks)."""
    order = sorted(set(voters) | {me}, key=lambda voter: (zlib.crc32(b"%d/%d" % (group, voter)), voter))
    first = timing.election_ticks + max(1, timing.heartbeat_ticks // 2)
    last = 2 * timing.election_ticks - 1
    return min(first + timing.heartbeat_ticks * order.index(me), last)
