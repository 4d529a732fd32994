"""Tells whether a node has rejoined its cluster and caught up since it started, so that a rollout may go on."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final

from tenacity import (
    stop_after_attempt,
)

from themis_server.clock import Clock
from themis_server.metadata.topology.model import CurrentTopology, Shard, Topology, group_name
from themis_server.polling import poll
from themis_server.replication.views import GroupView
from themis_server.statemachine import meta

_LAG_MAX_S: Final = 15.0
"""Longer than the usual period of a probe, so that a read barrier that one probe starts counts for the next."""
_WAIT_S: Final = 0.5
_POLL_S: Final = 0.05
_NAMED_MAX: Final = 5


@dataclass
class CatchUp:
    """Once a node has caught up it stays so: a later loss of quorum must not take all nodes out of a load balancer."""

    node_id: str
    topology: CurrentTopology
    clock: Clock
    views: Callable[[], Mapping[int, GroupView]]
    refresh: Callable[[], None]
    """Starts a read barrier on every local replica."""
    is_down: Callable[[str], bool]
    """Whether a node lacks a registration in the metadata."""
    metadata_problem: Callable[[], str | None]
    _has_caught_up: bool = field(default=False, init=False)
    _refreshed_s: float = field(default=-math.inf, init=False)

    async def problem(self) -> str | None:
        """Return what the node still waits for; None once it has caught up."""
        if not self._has_caught_up and self.clock.monotonic_s() - self._refreshed_s >= _WAIT_S:
            self._refreshed_s = self.clock.monotonic_s()
            self.refresh()
        problem = await poll(
            lambda: None if self._has_caught_up else self._problem(self.topology.current),
            _POLL_S,
            stop_after_attempt(round(_WAIT_S / _POLL_S)),
            until=lambda problem: problem is None,
        )
        if problem is None:
            self._has_caught_up = True
            return None
        return f"the node has not caught up with its cluster since it started: {problem}"

    def _problem(self, topology: Topology) -> str | None:
        if (problem := self.metadata_problem()) is not None:
            return problem
        if topology.metadata and not self._is_current(meta.GROUP):
            return "it has no current copy of the metadata"
        if self.is_down(self.node_id):
            return "it has not registered yet"
        behind = [
            group_name(shard.group)
            for shard in topology.shards_in_service
            if self.node_id in shard.node_ids and not self._is_current(shard.group) and self._can_have_quorum(shard)
        ]
        if not behind:
            return None
        return f"{len(behind)} of its replicas lag or have no leader, such as {', '.join(behind[:_NAMED_MAX])}"

    def _is_current(self, group: int) -> bool:
        if (view := self.views().get(group)) is None:
            return False
        return view.leads_alone or self.clock.monotonic_s() - view.fresh_at_s <= _LAG_MAX_S

    def _can_have_quorum(self, shard: Shard) -> bool:
        """Waiting for a shard whose majority is down would only withhold the other shards from clients."""
        return 2 * sum(not self.is_down(voter) for voter in shard.voters) > len(shard.voters)
