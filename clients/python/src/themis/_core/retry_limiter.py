"""Decides whether a failed call may be retried, by the cause of its failure.

The retry count and the retry budget protect an overloaded cluster. Failover adds no load, so by default only the
deadline ends it. A limit that the program has set applies to every retry, and so do both until a node has sent its
topology: a wrong URL should fail quickly.
"""

from __future__ import annotations

from collections.abc import Set
from typing import Final

from themis._core.core import Core
from themis._generated.operations import Operation

__all__ = ["QUEUE_TIMEOUT", "RetryLimiter"]

QUEUE_TIMEOUT: Final = "queue_timeout"
"""The cause of an attempt that timed out before it left the client."""

_FAILOVER: Final = frozenset(
    {
        QUEUE_TIMEOUT,
        "connect",
        "lost",
        "metadata_unavailable",
        "no_leader",
        "node_unreachable",
        "not_ready",
        "outcome_unknown",
        "shutting_down",
        "snapshot_lost",
        "stale_epoch",
        "status_502",
        "status_504",
        "wrong_shard",
    }
)
# A failed node causes these too, but they can also be permanent, so they count as retries.
_BUDGET_EXEMPT: Final = _FAILOVER | {"lag_exceeded", "lock_timeout", "session_not_reached", "timeout"}
# An operator wants to see an outage at once, and no other node has a query's cursor.
_FAIL_FAST_PATHS: Final = ("/api/admin/", "/query/cursor/", "/query/running")
_ATTEMPT_S_MIN: Final = 0.1


class RetryLimiter:
    """Counts the retries of one call, or the rounds of one batch. `retries_max` overrides the policy's limit."""

    __slots__ = ("_core", "_failovers", "_operation", "_retries_max", "retries")

    def __init__(self, core: Core, operation: Operation, retries_max: int | None = None) -> None:
        self._core = core
        self._operation = operation
        self._retries_max = retries_max
        self._failovers = 0
        self.retries = 0

    @property
    def has_unlimited_failover(self) -> bool:
        """Whether failover is exempt from the retry count."""
        return (
            self._retries_max is None
            and not self._core.options.retry.limits_failover
            and self._core.router.view is not None
            and not self._operation.path.startswith(_FAIL_FAST_PATHS)
        )

    def next_wait_s(self, causes: Set[str], retry_after_s: float | None, began: float, deadline: float) -> float | None:
        """Return the wait before a retry, or None if none is allowed. The failed attempt started at `began`."""
        core, policy, now = self._core, self._core.options.retry, self._core.clock()
        retries_max = policy.retries_max if self._retries_max is None else self._retries_max
        # A single node holds no elections unless it has just restarted.
        may_recover = "no_leader" not in causes or core.router.is_cluster or self._failovers > 0
        if causes <= _FAILOVER and may_recover and self.has_unlimited_failover:
            self._failovers += 1
        elif self.retries >= retries_max:
            return None
        else:
            self.retries += 1
        retry = self.retries + self._failovers
        wait_s = policy.wait_s(retry, retry_after_s, core.uniform)
        # A long outage should end with its own error, not with a timeout that leaves a write's outcome unknown.
        is_outage = retry > retries_max and causes.isdisjoint({"timeout", QUEUE_TIMEOUT})
        if now + wait_s + (now - began + _ATTEMPT_S_MIN if is_outage else 0) >= deadline:
            return None
        is_exempt = causes <= _BUDGET_EXEMPT and core.options.has_default_budget and core.router.view is not None
        return wait_s if is_exempt or core.options.budget.spend() else None
