"""Decides which node runs a job. A job has no lease of its own: a node owns it for as long as the node has a lease."""

from __future__ import annotations

from collections.abc import Callable
from enum import Enum, auto
from typing import Final, NamedTuple

from themis_server.clock import Clock

GRACE_S: Final = 10.0
"""How long a node keeps its jobs without a lease. After an outage of the store, every lease may have expired."""


class Affinity(Enum):
    """Where the input of a kind of job is, and so which failures it outlives."""

    CONTROLLER = auto()
    """It runs on the elected controller."""
    CLUSTER = auto()
    """It runs where it began; the controller adopts it when that node is down."""
    NODE = auto()
    """It waits for its node to restart, and fails if that is removed."""
    PROCESS = auto()
    """It has one attempt, and fails when its node stops."""

    @property
    def is_movable(self) -> bool:
        """Whether another node can go on with it."""
        return self in (Affinity.CONTROLLER, Affinity.CLUSTER)


class Membership(NamedTuple):
    """What a node knows of the cluster. The answers stay as they are while the metadata store is unreachable."""

    me: str
    controller: Callable[[], str | None]
    is_member: Callable[[str], bool]
    is_down: Callable[[str], bool]


class Ownership:
    """Names the owners of jobs."""

    def __init__(self, membership: Membership, clock: Clock) -> None:
        self._membership = membership
        self._now_s = clock.monotonic_s
        self._down_since_s: dict[str, float] = {}

    def refresh(self) -> None:
        """Forget the absence of the nodes that are back."""
        self._down_since_s = {node: at_s for node, at_s in self._down_since_s.items() if self._membership.is_down(node)}

    def owner(self, affinity: Affinity, claimant: str) -> str | None:
        """Return the node that must run or end a job that `claimant` ran last; None during an election."""
        membership = self._membership
        if affinity == Affinity.CONTROLLER or not membership.is_member(claimant):
            return membership.controller()
        if affinity == Affinity.NODE or claimant == membership.me or not membership.is_down(claimant):
            return claimant
        down_since_s = self._down_since_s.setdefault(claimant, self._now_s())
        return claimant if self._now_s() < down_since_s + GRACE_S else membership.controller()
