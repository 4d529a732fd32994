"""Whether this node belongs to the cluster that it thinks it does: what the other nodes' refusals say of it."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Final

from themis_server.clock import Clock
from themis_server.errors import ThemisServerError
from themis_server.metadata.topology import TopologyView
from themis_server.metadata.topology_manager import TopologyManager
from themis_server.observability.log import get_logger
from themis_server.peer import Counters

_AGAIN_S: Final = 5.0
"""Members dial each other at least every other second: a greeting with none after it for so long was no member's."""
_FORGOTTEN_S: Final = 60.0
"""For so long the nodes of a cluster may be away, to be started again, without being taken for gone."""
_log = get_logger(__name__)


class Belonging:
    """Looks at what peers refused, and were refused for. Cheap: a few look-ups.

    Args:
        node_id: This node.
        view: The topology as it knows it.
        keeper: Learns of being left out of it.
        counters: What its peer port counts; empty without one.
        clock: The time.
    """

    def __init__(
        self, node_id: str, view: TopologyView, keeper: TopologyManager, counters: Sequence[Counters], clock: Clock
    ) -> None:
        self._node_id = node_id
        self._view = view
        self._keeper = keeper
        self._counters = counters
        self._clock = clock
        self._refused = 0
        """How many greetings of another cluster of the same name were refused, as of the last look."""
        self._refused_s = -math.inf
        """When a look has found new ones."""
        self._estranged = False

    def dismissed(self) -> str | None:
        """Return why the cluster does not have this node any more; None if it has."""
        if any(counter.refused_by_peers.get("removed_node") for counter in self._counters):
            return (
                f"node {self._node_id!r} was removed from the cluster, and its data directory never comes back: "
                "to use the machine again, start the node on an empty directory, with a join token"
            )
        excluded: ThemisServerError | None = self._keeper.excluded
        return None if excluded is None else excluded.detail

    def estranged(self) -> str | None:
        """Return why this node, which is a cluster by itself, is taken for a member of another one; None if it is not.

        A node that comes back with an empty directory and without `cluster.join` founds a cluster of its own, while the
        others go on dialling it as the one they know. What it acknowledged would be lost to them. A greeting from a
        cluster of another name says nothing of the kind: somebody has a wrong address. Nor does a single one.

        To be asked every second or so: it looks at what has come since it was asked last.
        """
        estranged = len(self._view.current.nodes) == 1 and self._is_dialled()
        why = (
            f"node {self._node_id!r} has founded a cluster of its own on an empty directory, and the nodes of another "
            "cluster of the same name take it for one of theirs: its data directory was lost or moved. Restore it; or "
            "remove the node there (themis-admin remove-node --force), and let one of another name join"
        )
        if estranged and not self._estranged:
            _log.error("node.estranged", why=why)
        elif self._estranged and not estranged:
            _log.info("node.estranged.over")
        self._estranged = estranged
        return why if estranged else None

    def _is_dialled(self) -> bool:
        """Tell whether nodes of another cluster of the same name go on greeting this one."""
        now_s = self._clock.monotonic_s()
        silent_s = now_s - self._refused_s
        refused = sum(counter.refused.get("wrong_cluster_id", 0) for counter in self._counters)
        if refused == self._refused:
            return self._estranged and silent_s < _FORGOTTEN_S
        self._refused, self._refused_s = refused, now_s
        return self._estranged or silent_s < _AGAIN_S
