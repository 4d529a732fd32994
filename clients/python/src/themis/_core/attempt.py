"""One attempt of a call: choosing its node, adding placement and session headers, and learning from the response."""

from __future__ import annotations

from typing import Final

from themis._core.colocation import PLACEMENT_HEADER
from themis._core.core import Call, Core
from themis._core.retry_limiter import RetryLimiter
from themis._core.session import HEADER
from themis.transport.message import Endpoint, Response

__all__ = ["CallState", "choose_endpoint", "observe_headers", "update_routing", "with_placement", "with_session"]

_REPLICA_BEHIND_CODES: Final = frozenset({"lag_exceeded", "session_not_reached"})
# Errors that suggest the cached leaders are stale. (A 421 triggers its own refresh.)
_LEADER_CHANGE_CODES: Final = frozenset({"no_leader", "node_unreachable", "stale_epoch", "shutting_down"})


class CallState:
    """The mutable state of one call across its attempts."""

    __slots__ = (
        "any_replica",
        "attempts",
        "avoid",
        "deadline",
        "endpoint",
        "key_hash",
        "limiter",
        "outcome_unknown",
        "redirects",
        "request_id",
        "status",
        "tried",
    )

    def __init__(self, deadline: float, request_id: str, any_replica: bool, limiter: RetryLimiter) -> None:
        self.deadline = deadline
        self.request_id = request_id
        self.any_replica = any_replica
        self.key_hash: int | None = None
        self.tried: set[Endpoint] = set()
        self.attempts = 0
        self.limiter = limiter
        self.redirects = 0
        self.status: int | None = None
        self.endpoint: Endpoint | None = None
        self.avoid: Endpoint | None = None
        self.outcome_unknown = False


def with_placement(core: Core, call: Call, headers: dict[str, str]) -> int | None:
    """Return the hash to route by. If that is a colocated namespace's, echo its key so that the server can check it."""
    placement = core.placements.get(call.namespace)
    if placement is None:
        headers.pop(PLACEMENT_HEADER, None)
        return call.key_hash
    headers[PLACEMENT_HEADER] = placement.echo
    return placement.hash


def choose_endpoint(core: Core, call: Call, state: CallState) -> Endpoint:
    """Return the node for the next attempt."""
    first = call.first if state.attempts == 0 and state.any_replica else None
    if first is not None and not core.router.is_backed_off(first):
        return first
    any_replica = state.any_replica or (core.router.is_fully_replicated and not state.attempts and _may_spread(call))
    return core.router.choose(state.key_hash, any_replica=any_replica, avoid=state.avoid)


def _may_spread(call: Call) -> bool:
    """Whether a node with all data answers it by itself at any level: a read of one entity, or a query that reads."""
    return call.operation.idempotent and (call.one_entity or call.is_long_running)


def with_session(core: Core, call: Call, state: CallState, headers: dict[str, str]) -> str:
    """Add the session token to the headers of a replica read, and return the request target.

    A token too large for a header is never truncated; the read is upgraded to strong consistency instead.
    """
    if core.session is None:
        return call.target
    shard_id = core.router.shard_of(state.key_hash) if call.one_entity and state.key_hash is not None else None
    seen = core.session.whole() if shard_id is None else core.session.entry(shard_id)
    if seen is None:
        headers.pop(HEADER, None)
        state.any_replica = False
        return call.read.to_strong_target(call.target)
    if seen:
        headers[HEADER] = seen
    else:
        headers.pop(HEADER, None)
    return call.target


def update_routing(core: Core, state: CallState, code: str) -> None:
    """Update routing after an error code: refresh the topology, or fall back to the leader."""
    # A single node has no other leaders to discover.
    if code in _LEADER_CHANGE_CODES and core.router.is_cluster:
        core.refresh_wanted()
    if code in _REPLICA_BEHIND_CODES:
        state.any_replica = False


def observe_headers(core: Core, call: Call, state: CallState, response: Response) -> None:
    """Update the router, the placement cache and the session from the response headers."""
    headers, router = response.headers, core.router
    epoch = headers.get("themis-topology-epoch")
    is_stale = epoch is not None and epoch.isascii() and epoch.isdigit() and router.saw_epoch(int(epoch))
    if call.one_entity and state.key_hash is not None and headers.get("themis-role") == "leader":
        # `hint` must come first so that it is never short-circuited.
        is_stale = router.hint(state.key_hash, headers.get("themis-node", "")) or is_stale
    if is_stale:
        core.refresh_wanted()
    placements = headers.get("themis-placement")
    if placements is not None:
        core.placements.note(placements)
    seen = headers.get("themis-session")
    if seen is not None and core.session is not None:
        core.session.note(seen)
