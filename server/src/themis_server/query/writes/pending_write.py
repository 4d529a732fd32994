"""A row of a write operation on its way into the write set."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

import msgspec

from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.writes.missed_searches import MissedSearch
from themis_server.storage.pages import Pair
from themis_server.storage.writes import Write

Document = dict[str, Any]
Row = tuple[Any, ...]


class PendingWrite(msgspec.Struct):
    """A write in progress: its input row, and the old and new document (None for a deletion)."""

    row: Row
    uuid: bytes
    name: str
    """Empty if the row has given a uuid."""
    make: Callable[[Document | None], Document | None]
    """Computes the new document from the old, without system attributes. Returning the same object means no write."""
    exists: bool | None = None
    """Whether the document must exist (True), must not (False), or either (None)."""
    precondition: Callable[[Document | None], bool] | None = None
    """A condition on the current document for this row to apply. If it fails, the row is `postponed`."""
    merges: bool = False
    """Whether `make` merges a change into the old document, if there is one."""
    has_fresh_key: bool = False
    inserted: Document | None = None
    """What the row inserts if there is no document."""
    following: Sequence[PendingWrite] = ()
    """Later rows that modify the same document. They are coalesced into one write."""
    number: int = 0
    """The index of its input row."""
    old: Document | None = None
    stored: bytes | None = None
    """The stored value of the old document; `NOT_RETAINED` after use, if the write log has no room for it."""
    version: int = 0
    """The version of the old document; 0 if there is none."""
    new: Document | None = None
    made: Document | None = None
    """The new document without its system attributes."""
    changes: bool = False
    failed: bool = False
    """Whether it failed under `ignoreErrors`; it then yields no row."""
    postponed: bool = False
    conflicts: int = 0
    record: Write | None = None
    """The net effect of its own row and the following ones; None if they change nothing."""
    steps: Sequence[tuple[PendingWrite, Write]] = ()
    """If several rows change the document and the write set `keeps_steps`, the effect of each."""
    search: MissedSearch | None = None
    """For the insert of an UPSERT, the search that its commit validates."""
    new_match: Pair | None = None
    """Set if a streamed insert is held back, because another writer has given its `search` a match."""

    @property
    def key(self) -> str:
        """The key as the row has given it."""
        return self.name or uuid_from_bytes(self.uuid)

    @property
    def is_update(self) -> bool:
        """Whether the new document is the stored one with some changes, so that a cleared reference gets no default."""
        return self.merges and self.old is not None

    def fail(self) -> None:
        """Skip all rows of the document."""
        for pending in (self, *self.following):
            pending.changes, pending.failed = False, True

    def output_row(self) -> Row:
        """Return (old, new, ...rest)."""
        return self.old, self.new, *self.row
