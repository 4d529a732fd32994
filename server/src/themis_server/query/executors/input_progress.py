"""Renews the default time limit while a write collects its input, which may come from no collection."""

from __future__ import annotations

from typing import Final

from themis_server.query.commit.writing_store import WritingStore

_STEP_ROWS: Final = 1000
_ROWS_MAX: Final = 50_000_000
"""Beyond this only documents that are read earn time, so that the limit still ends a loop like `FOR i IN 1..1e12`."""


class InputProgress:
    """The progress of one way of writing. An evaluation that is repeated after a conflict earns nothing."""

    def __init__(self, store: WritingStore) -> None:
        self._store = store
        self._reported = 0

    def report(self, rows: int) -> None:
        """Record the number of rows so far."""
        if self._reported + _STEP_ROWS <= rows <= _ROWS_MAX:
            self._reported = rows
            self._store.commits.extend_time_limit(1)  # which leaves at least the whole limit
