"""Executes an `AdaptiveMembership`."""

from __future__ import annotations

from collections.abc import Callable

from themis_server.query.execution.index_scan import PROBE_COST
from themis_server.query.run import Run


class LookupBudget:
    """What the lookups of one test may still cost, in documents scanned."""

    def __init__(self, run: Run, documents: int) -> None:
        self._run = run
        self.left = documents

    def spend(self, look_up: Callable[[], bool]) -> bool:
        """Return the result of a lookup, and deduct its cost."""
        stats = self._run.stats
        before = stats.documents_read
        found = look_up()
        self.left -= PROBE_COST + stats.documents_read - before
        if self.left <= 0:
            self._run.report_change("gave up the semi-join for the whole subquery")
        return found
