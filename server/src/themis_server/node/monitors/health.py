"""Detects that a node is unfit to lead, and makes it hand over its leaderships.

A full or slow disk delays or fails every write to the shards that the node leads, and damaged files fail reads. A data
directory restored from an old copy lacks entries that the other replicas rely on. In these cases the node reports
itself degraded, which stops the placer from giving it leaders, and transfers its leaderships as long as a healthy node
exists. It continues as a follower, which a quorum need not wait for.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Final

from themis_server.metadata.topology.model import NodeReport
from themis_server.node.replicas.driver_observer import DriverObserver
from themis_server.observability.log import get_logger
from themis_server.replication.driver import Driver
from themis_server.replication.thread import DriverThread
from themis_server.storage.space import DiskSpace

SLOW_SYNC_S: Final = 0.25
"""An fsync slower than half the minimum election timeout justifies a leader change."""

_log = get_logger(__name__)


class HealthMonitor:
    """Checks this node's health and gives up leadership while it is degraded. Event loop only."""

    def __init__(
        self,
        node_id: str,
        space: DiskSpace,
        observer: DriverObserver,
        thread: DriverThread,
        damage: Callable[[], str | None] = lambda: None,
    ) -> None:
        self._damage = damage
        self._node_id = node_id
        self._space = space
        self._observer = observer
        self._thread = thread
        self._yielding = False

    @property
    def full(self) -> bool:
        """Whether the disk has no free space beyond the reserve."""
        return self._space.is_low() or self._observer.stalls

    def problems(self) -> list[str]:
        """Return this node's problems, as sentences for an operator."""
        found = [damage] if (damage := self._damage()) else []
        if self.full:
            found.append("its disk is full up to the reserve: it rejects writes")
        sync_s = self._observer.sync_s()
        if sync_s > SLOW_SYNC_S:
            found.append(f"its disk is slow: a sync of the log takes {sync_s:.2f} s")
        rolled_back = sum(view.has_lost_entries and not view.is_leader for view in list(self._thread.views.values()))
        if rolled_back:
            found.append(
                f"it lacks entries that it had acknowledged, in {rolled_back} of its groups, as if its directory was "
                "restored from an old copy: stop it, remove it "
                f"(`themis-admin remove-node {self._node_id} --force`), and let a new node join"
            )
        return found

    def check(self, reports: Iterable[NodeReport]) -> None:
        """Give up leadership if this node is degraded and another is healthy; accept it again after recovery."""
        problems = self.problems()
        others = any(report.node_id != self._node_id and report.health == "healthy" for report in reports)
        yielding = bool(problems) and others
        if yielding:
            self._submit(Driver.hand_over)  # on every check: it may have been elected again
        elif self._yielding:
            self._submit(Driver.keep_leading)
        if yielding != self._yielding:
            self._yielding = yielding
            _log.warning("leadership.given.up" if yielding else "leadership.kept", why="; ".join(problems))

    def _submit(self, step: Callable[[Driver], None]) -> None:
        self._thread.call(step)
