"""How many documents a step of a build takes into an index: as many as fit into a few milliseconds.

Nothing else is applied during a step, and a document may cost 2 us or, with a large polygon or array, a thousand times
that. So steps are timed where they are applied. The result reaches the state only through `BackfillIndex`.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Final

from themis_server.statemachine.command import BackfillIndex
from themis_server.statemachine.indexes import BackfillProgress

_STEP_S: Final = 0.003
"""For reading documents and making their entries."""
_FIRST: Final = 16
_LEAST: Final = 4
"""What any step costs is not to be spent on a single document."""
_MOST: Final = 1000
"""Documents, and entries too: to store so many takes another 2 to 3 ms, after the step."""
_GROWTH: Final = 4


class StepSizes:
    """`timed` is called on the driver's thread, the rest on the event loop.

    Args:
        cpu_s: Returns the CPU time of the calling thread; waiting for a disk or for the GIL is no cost of a step.
    """

    def __init__(self, cpu_s: Callable[[], float] = time.thread_time) -> None:
        self._cpu_s = cpu_s
        self._sizes: dict[tuple[int, int], int] = {}

    def next_step(self, collection: int, index: int) -> BackfillIndex:
        """Return the command that builds an index further, in any shard."""
        return BackfillIndex(collection, index, self._sizes.get((collection, index), _FIRST))

    def timed(self, command: BackfillIndex, step: Callable[[], BackfillProgress]) -> None:
        """Do a step, and learn from it."""
        before_s = self._cpu_s()
        taken, entries = step()
        fullness = max((self._cpu_s() - before_s) / _STEP_S, entries / _MOST)
        if fullness > 1 or taken == command.entities:  # the few that a shard ends with say nothing
            fitting = int(taken / max(fullness, 1 / _GROWTH))
            self._sizes[command.collection, command.index] = min(max(fitting, _LEAST), _MOST)

    def forget(self) -> None:
        """Keep nothing of builds that have ended."""
        self._sizes = {}
