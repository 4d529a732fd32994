"""Adaptive batch sizes for index backfill: as many documents per step as fit into a few milliseconds.

Nothing else is applied during a step, and a document may cost 2 us or, with a large polygon or array, a thousand times
that. Steps are therefore timed where they are applied. The result reaches the state only through `BackfillIndex`.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import Final

from themis_server.statemachine.commands.command import BackfillIndex
from themis_server.statemachine.contents.indexes import BackfillProgress

_STEP_S: Final = 0.003
"""The time budget for reading documents and computing their entries."""
_INITIAL_SIZE: Final = 16
_SIZE_MIN: Final = 4
"""Amortizes the fixed cost of a step over several documents."""
_SIZE_MAX: Final = 1000
"""The limit of both documents and entries: storing this many takes another 2 to 3 ms after the step."""
_GROWTH: Final = 4


class StepSizes:
    """Tracks the batch size of each index build. `timed` runs on the driver's thread, the rest on the event loop.

    Args:
        cpu_s: Returns the CPU time of the calling thread; waiting for the disk or the GIL does not count.
    """

    def __init__(self, cpu_s: Callable[[], float] = time.thread_time) -> None:
        self._cpu_s = cpu_s
        self._sizes: dict[tuple[int, int], int] = {}

    def next_step(self, collection: int, index: int) -> BackfillIndex:
        """Return the next backfill command for an index, in any shard."""
        return BackfillIndex(collection, index, self._sizes.get((collection, index), _INITIAL_SIZE))

    def timed(self, command: BackfillIndex, step: Callable[[], BackfillProgress]) -> None:
        """Run a step, and adapt the batch size to its cost."""
        before_s = self._cpu_s()
        taken, entries = step()
        fullness = max((self._cpu_s() - before_s) / _STEP_S, entries / _SIZE_MAX)
        if fullness > 1 or taken == command.entities:  # a short final batch is not representative
            fitting = int(taken / max(fullness, 1 / _GROWTH))
            self._sizes[command.collection, command.index] = min(max(fitting, _SIZE_MIN), _SIZE_MAX)

    def forget(self) -> None:
        """Drop the sizes of finished builds."""
        self._sizes = {}
