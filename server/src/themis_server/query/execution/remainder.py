"""What is left to do of an operation whose writes are independent of each other (`plan.writes.Independent`).

Its writer puts off the documents with a conflict and writes the others. The next evaluation sees only what was put off,
so it is quick, and a document that others write all the time does not hold up a large update. Behind a LIMIT it sees
all that is not written yet instead, and takes as many rows as are missing. Once it is complete its rows are
final: after a conflict of a later operation it sees nothing, and yields them again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Any

Row = tuple[Any, ...]


class Remainder:
    """Lasts over the evaluations of one query."""

    def __init__(self, collection: str, limit: int | None, on_complete: Callable[[], None]) -> None:
        """Prepare; `on_complete` is called in each evaluation that goes on behind the operation."""
        self.collection = collection
        self._on_complete = on_complete
        self.has_limit = limit is not None
        self.rows_max = limit
        """How many more rows may be written."""
        self.only: dict[bytes, None] | None = None
        """The documents that the next evaluation sees, in order; None: all but `done`."""
        self.done: set[bytes] = set()
        self.is_open = False
        """Whether documents were put off."""
        self.conflicts = 0
        """In how many evaluations they were."""
        self._rows: list[Row | None] = []

    @property
    def rows(self) -> int:
        """How many rows the evaluations so far have had."""
        return len(self._rows)

    def shows(self, uuid: bytes) -> bool:
        """Whether the query sees a document."""
        return uuid not in self.done and (self.only is None or uuid in self.only)

    def repeat(self) -> None:
        """Have the next evaluation yield the rows of the complete operation, and write nothing."""
        self.only = {}

    def take(self, rows: Sequence[Row | None], done: Iterable[bytes], postponed: Sequence[bytes]) -> list[Row]:
        """Take what an evaluation has come to, and return the rows of all evaluations so far.

        Args:
            rows: what the writer yields, in order: None for a row that was put off, () for one that yields nothing.
            done: the documents that need no more, if there is a limit.
            postponed: the others.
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
