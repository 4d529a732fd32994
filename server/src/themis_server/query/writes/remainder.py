"""The unfinished part of an operation with independent writes (`planner.write_analysis.IndependentWrite`).

The writer postpones conflicting documents and writes the others. The next evaluation sees only the postponed ones, so
it is fast, and one hot document does not hold up a large update. After a LIMIT it sees every unwritten document
instead, and takes as many rows as are missing. Once the operation is complete its rows are final: after a conflict in a
later operation it sees no documents and yields the same rows again.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.run import Run
from themis_server.query.writes.large_documents import LargeDocuments
from themis_server.query.writes.pending_write import PendingWrite
from themis_server.storage.keys import UUID_BYTES


class Remainder:
    """The operation's progress across the evaluations of one query."""

    def __init__(self, run: Run, collection: str, limit: int | None, on_complete: Callable[[], None]) -> None:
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
        self.large_documents = LargeDocuments()
        self.rows = 0
        """The number of input rows over all finished evaluations."""
        self.output = RowBuffer(run, (False,))
        """The output rows of all evaluations, as (position, row)."""
        self._gaps: list[int] = []
        """The positions of the rows that the last evaluation postponed. The first rows of this one take them."""
        self._new_gaps: list[int] = []
        self._postponed: dict[bytes, None] = {}
        self._finished = bytearray()

    @property
    def postponed(self) -> int:
        """The number of documents that this evaluation has postponed."""
        return len(self._postponed)

    def is_visible(self, uuid: bytes) -> bool:
        """Whether the query sees a document."""
        return uuid not in self.done and (self.only is None or uuid in self.only)

    def repeat(self) -> None:
        """Have the next evaluation yield the rows of the complete operation, and write nothing."""
        self.only = {}

    def _position(self, number: int) -> int:
        """Return the position in the output for an input row of this evaluation."""
        return self._gaps[number] if number < len(self._gaps) else self.rows + number - len(self._gaps)

    def record(self, batch: Sequence[PendingWrite]) -> list[PendingWrite]:
        """Leave the postponed documents to the next evaluation. Return the others, numbered by output position."""
        for first in batch:
            for pending in (rows := (first, *first.following)):
                pending.number = self._position(pending.number)
            if first.postponed:
                self._postponed[first.uuid] = None
                self._new_gaps += [pending.number for pending in rows]
            elif self.has_limit:
                self._finished += first.uuid
        return [first for first in batch if not first.postponed]

    def end_evaluation(self, rows: int) -> bool:
        """End an evaluation that had this many input rows; return whether the operation is complete."""
        self.rows += max(rows - len(self._gaps), 0)
        self._gaps, self._new_gaps = sorted(self._new_gaps), []
        postponed, self._postponed = self._postponed, {}
        finished, self._finished = self._finished, bytearray()
        self.is_open = bool(postponed)
        self.conflicts += self.is_open
        if not postponed:
            self.only, self.done = None, set()
            self._on_complete()
        elif self.rows_max is None:
            self.only = postponed
        else:
            self.rows_max -= rows - len(self._gaps)
            self.done.update(bytes(finished[at : at + UUID_BYTES]) for at in range(0, len(finished), UUID_BYTES))
        return not postponed
