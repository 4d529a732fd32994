"""Takes the free space away from the nodes while all scenarios of a round attempt their actions."""

from __future__ import annotations

import shutil
import threading
from typing import Final

from robustness.model_based.nodes import Nodes

_RESERVE_MAX: Final = 1 << 40


class ShortDisk:
    """Restarts the nodes with a reserve above the free space, and later without. Each scenario is a thread."""

    def __init__(self, nodes: Nodes, scenarios: int) -> None:
        reserve_bytes = min(shutil.disk_usage(nodes.all[0].data).total, _RESERVE_MAX)
        settings = {"storage.disk_reserve_bytes": str(reserve_bytes)}
        self._begin = threading.Barrier(scenarios, lambda: nodes.restart_all(settings))
        self._end = threading.Barrier(scenarios, lambda: nodes.restart_all({}))
        self._passed = threading.local()

    def begin(self) -> None:
        """Wait until the disk is short, unless this thread has done so."""
        self._pass("begin", self._begin)

    def end(self) -> None:
        """Wait until the space is back. Every scenario must call it, also one that has failed."""
        self.begin()
        self._pass("end", self._end)

    def _pass(self, name: str, barrier: threading.Barrier) -> None:
        if name not in vars(self._passed):
            setattr(self._passed, name, True)
            barrier.wait()
