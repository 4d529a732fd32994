"""The unfinished part of an operation with independent writes (`planner.write_analysis.IndependentWrite`).

The writer postpones conflicting documents and writes the others. The next evaluation sees only the postponed ones, so
it is fast, and one hot document does not hold up a large update. After a LIMIT it sees every unwritten document
instead, and takes as many rows as are missing. Once the operation is complete its rows are final: after a conflict in a
later operation it sees no documents and yields the same rows again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

Row = tuple[Any, ...]


class Remainder:
    """The operation's progress across the evaluations of one query."""

    def __init__(self, collection: str, limit: int | None, on_complete: Callable[[], None]) -> None:
        """`on_complete` is called in each evaluation that gets past the operation."""
        self.collection = collection
        self._on_complete = on_complete
        self.has_limit = limit is not None
        self.rows_max = limit
        """How many more rows may be written."""
        self.only: dict[bytes, None] | None = None
        """The documents that the next evaluation sees, in order; None: all but `done`."""
        self.done: set[bytes] = set()
        self.is_open = False
        """Whether any documents are postponed."""
        self.conflicts = 0
        """The number of evaluations that postponed documents."""
        self._rows: list[Row | None] = []

    @property
    def rows(self) -> int:
        """The number of rows over all evaluations so far."""
        return len(self._rows)

    def is_visible(self, uuid: bytes) -> bool:
        """Whether the query sees a document."""
        return uuid not in self.done and (self.only is None or uuid in self.only)

    def repeat(self) -> None:
        """Have the next evaluation yield the rows of the complete operation, and write nothing."""
        self.only = {}

    def merge(self, rows: Sequence[Row | None], done: Iterable[bytes], postponed: Sequence[bytes]) -> list[Row]:
        """Merge the outcome of an evaluation, and return the rows of all evaluations so far.

        Args:
            rows: the writer's output, in order: None for a postponed row, () for one that yields nothing.
            done: the finished documents, if there is a limit.
            postponed: the conflicting documents.
        """
        new = iter(rows)
        self._rows = [*[next(new, ()) if row is None else row for row in self._rows], *new]
        self.is_open = bool(postponed)
        self.conflicts += self.is_open
        if not postponed:
            self.only, self.done = None, set()
            self._on_complete()
        elif self.rows_max is None:
            self.only = dict.fromkeys(postponed)
        else:
            self.rows_max -= sum([row is not None for row in rows])
            self.done.update(done)
        return [row for row in self._rows if row]
