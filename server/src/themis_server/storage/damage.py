"""The alarm that goes off when any reader, writer or compaction finds a database damaged."""

from __future__ import annotations

import gc
from collections.abc import Callable


class DamageAlarm:
    """Keeps the first evidence of damage until the database is replaced. Usable from any thread."""

    def __init__(self) -> None:
        self.cause: str | None = None
        """Names files and offsets, never keys or values."""
        self.listener: Callable[[], object] = lambda: None
        """Called on the thread that found the damage."""

    def report(self, cause: str) -> None:
        """Set off the alarm, unless it is on already."""
        if self.cause is None:
            self.cause = cause
            self.listener()


def free_failed_reads() -> None:
    """Collect the tracebacks of failed reads, whose iterators keep a closed database alive.

    A node freezes its heap when it has started, and with it any read that is failing just then.
    """
    was_frozen = gc.get_freeze_count() > 0
    gc.unfreeze()
    gc.collect()
    if was_frozen:
        gc.freeze()
