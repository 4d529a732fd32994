"""From pieces of a file to a collection: several batches are under way while the next is read."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import astuple, dataclass
from typing import Any, Final, NamedTuple

from themis.files.checkpoint import Checkpoint
from themis.files.keys import Ends, Keys, Nameless
from themis.files.piece import KEY, Piece, Reject
from themis.files.storing import Store, Stored

__all__ = ["Batch", "Counts", "load", "named"]

_IN_FLIGHT_MAX: Final = 4
"""While the server writes some batches, the next are read and encoded; more would only wait."""


@dataclass(slots=True)
class Counts:
    """What became of the rows of a file."""

    written: int = 0
    unchanged: int = 0
    skipped: int = 0
    rejected: int = 0

    def total(self) -> int:
        """All rows."""
        return self.written + self.unchanged + self.skipped + self.rejected

    def stored_nothing(self) -> bool:
        """Whether no row is in the collection, or has left the place to one that is."""
        return self.total() == self.rejected


class Batch(NamedTuple):
    """The documents of a piece with their rows and keys, and the rows that have none."""

    rows: list[int]
    items: list[tuple[str, dict[str, Any]]]
    rejects: list[Reject]
    names: frozenset[str]
    last_row: int


def load(
    pieces: Iterable[Piece],
    keys: Keys,
    ends: Ends | None,
    store: Store,
    checkpoint: Checkpoint | None,
    reject: Callable[[Reject], None],
    progress: Callable[[Counts], None],
) -> Counts:
    """Store all documents that were not stored before an import broke off; returns what became of all rows."""
    done, counted = (0, list[int]()) if checkpoint is None else checkpoint.read()
    counts = Counts(*counted)
    under_way: deque[tuple[Batch, Future[Stored]]] = deque()

    def settle(most: int) -> None:
        while len(under_way) > most:
            batch, answer = under_way[0]
            stored = answer.result()
            under_way.popleft()
            counts.written += stored.written
            counts.unchanged += stored.unchanged
            counts.skipped += stored.skipped
            faults = [
                Reject(batch.rows[place], reason, _record(*batch.items[place])) for place, reason in stored.rejected
            ]
            for fault in sorted([*batch.rejects, *faults]):
                counts.rejected += 1
                reject(fault)
            if checkpoint is not None:
                checkpoint.write(batch.last_row, list(astuple(counts)))
            progress(counts)

    with ThreadPoolExecutor(_IN_FLIGHT_MAX) as pool:
        try:
            for piece in pieces:
                batch = named(piece, keys, ends)
                if batch.last_row <= done:
                    continue
                # Documents of one name are written in the order of their rows.
                if any(not batch.names.isdisjoint(other.names) for other, _ in under_way):
                    settle(0)
                under_way.append((batch, pool.submit(store.put, batch.items)))
                settle(_IN_FLIGHT_MAX - 1)
            settle(0)
        except BaseException:
            store.stop()
            if checkpoint is not None:
                checkpoint.keep()
            for _, answer in under_way:
                answer.cancel()
            raise
    return counts


def _record(key: str, document: dict[str, Any]) -> dict[str, Any]:
    return {KEY: key, **document} if key else document


def named(piece: Piece, keys: Keys, ends: Ends | None) -> Batch:
    """Name the documents of a piece; what has no name is rejected."""
    rows: list[int] = []
    items: list[tuple[str, dict[str, Any]]] = []
    rejects = list(piece.rejects)
    for row, document in zip(piece.rows, piece.documents, strict=True):
        try:
            if ends is not None:
                ends.add(document)
            key = keys.take(document)
        except Nameless as error:
            rejects.append(Reject(row, str(error), document))
            continue
        rows.append(row)
        items.append((key, document))
    last_row = max([*piece.rows[-1:], *(reject.row for reject in piece.rejects)], default=0)
    return Batch(rows, items, rejects, frozenset(key for key, _ in items), last_row)
