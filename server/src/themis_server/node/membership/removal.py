"""Detects, from rejected peer handshakes, that this node was removed from its cluster or is in a split brain."""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.metadata.stores.local_cache import InMemoryCache, LocalCache
from themis_server.metadata.topology.manager import TopologyManager
from themis_server.metadata.topology.model import CurrentTopology
from themis_server.observability.log import get_logger
from themis_server.peer import Counters
from themis_server.polling import poll

_REDIAL_S: Final = 5.0
"""Members redial at least every two seconds, so a handshake not repeated within this time was not from a member."""
_CLEAR_AFTER_S: Final = 60.0
"""How long the other cluster may be silent, for example during a restart, before the split brain is cleared."""
_LISTEN_S: Final = 1.5
"""Longer than the pause between two dials of a member."""
_POLL_S: Final = 0.1
_SPLIT_BRAIN: Final = "split-brain"
_log = get_logger(__name__)


class MembershipMonitor:
    """Checks the counters of rejected handshakes; cheap enough to poll.

    Args:
        node_id: This node.
        view: This node's view of the topology.
        topology_manager: Reports exclusion from the topology.
        counters: The counters of the peer port; empty without one.
        clock: The monotonic clock.
        local: Keeps a split brain across restarts.
        is_empty: Returns whether this node's cluster has no collection.
    """

    def __init__(
        self,
        node_id: str,
        view: CurrentTopology,
        topology_manager: TopologyManager,
        counters: Sequence[Counters],
        clock: Clock,
        *,
        local: LocalCache | None = None,
        is_empty: Callable[[], bool] = lambda: False,
    ) -> None:
        self._local = InMemoryCache() if local is None else local
        self._is_empty = is_empty
        self._node_id = node_id
        self._view = view
        self._topology_manager = topology_manager
        self._counters = counters
        self._clock = clock
        self._rejected = 0
        """The number of handshakes rejected from another cluster of the same name, as of the last check."""
        self._rejected_s = -math.inf
        """When a check last found new ones."""
        self._split_brain = False

    async def await_former_peers(self) -> str | None:
        """Return `split_brain_reason` at startup. An empty founder first gives former peers the time to dial it."""
        now_s = self._clock.monotonic_s
        if self._local.load(_SPLIT_BRAIN):
            self._split_brain, self._rejected_s = True, now_s()
            _log.error("node.estranged", why=self.split_brain_reason())
        may_be_dialed = self._counters and len(self._view.current.nodes) == 1 and self._is_empty()
        until_s = now_s() + _LISTEN_S
        return await poll(
            self.split_brain_reason,
            _POLL_S,
            lambda _: not may_be_dialed or now_s() >= max(until_s, self._rejected_s + _REDIAL_S),
            until=lambda reason: reason is not None,
        )

    def removal_reason(self) -> str | None:
        """Return why this node is no longer a member of the cluster; None if it is one."""
        if any(counter.refused_by_peers.get("removed_node") for counter in self._counters):
            return (
                f"node {self._node_id!r} was removed from the cluster, and its data directory cannot rejoin: "
                "to use the machine again, start the node on an empty directory, with cluster.join and a join token"
            )
        excluded: ThemisServerError | None = self._topology_manager.excluded
        return None if excluded is None else excluded.detail

    def split_brain_reason(self) -> str | None:
        """Return a message if this single-node cluster is being dialed as a member of another cluster; otherwise None.

        A node restarted with an empty directory and without `cluster.join` bootstraps a new cluster, while its former
        peers keep dialing it. It would hide their data, and lose the writes that it took. A single handshake, or one
        from a cluster with another name, merely indicates a wrong address.

        Call this about once a second; it examines the handshakes since the previous call.
        """
        split_brain = len(self._view.current.nodes) == 1 and self._is_dialed()
        reason = (
            f"node {self._node_id!r} has founded a cluster of its own on an empty directory, but the nodes of another "
            "cluster of the same name treat it as a member: its data directory was lost or moved. Restore it, or "
            "remove the node there (themis-admin remove-node --force) and join it under another name"
        )
        if split_brain and not self._split_brain:
            _log.error("node.estranged", why=reason)
        elif self._split_brain and not split_brain:
            _log.info("node.estranged.over")
        if split_brain != self._split_brain:
            self._split_brain = split_brain
            self._local.save(_SPLIT_BRAIN, b"1" if split_brain else b"")
        return reason if split_brain else None

    def _is_dialed(self) -> bool:
        """Return whether nodes of another cluster of the same name keep dialing this one."""
        now_s = self._clock.monotonic_s()
        silent_s = now_s - self._rejected_s
        rejected = sum(counter.refused.get("wrong_cluster_id", 0) for counter in self._counters)
        if rejected == self._rejected:
            # The others may just be down, and an empty node has nothing of its own to serve.
            return self._split_brain and (silent_s < _CLEAR_AFTER_S or self._is_empty())
        self._rejected, self._rejected_s = rejected, now_s
        return self._split_brain or silent_s < _REDIAL_S
