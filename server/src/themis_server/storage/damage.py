"""The alarm that goes off when any reader, writer or compaction finds a database damaged."""

from __future__ import annotations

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
