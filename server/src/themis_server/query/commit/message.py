"""The message in which a query hands its writes and reads to its node, under every commit policy."""

from __future__ import annotations

from collections.abc import Sequence
from enum import IntEnum

import msgspec

from themis_server.query.commit.reads import StatementReads
from themis_server.query.store import Collection, Receipt
from themis_server.storage.writes import Write


class Atomicity(IntEnum):
    """Which writes of a commit succeed or fail together. Less than `ALL` is for a streamed part of one collection."""

    ALL = 0
    SHARD = 1
    DOCUMENT = 2


class Commit(msgspec.Struct, frozen=True, array_like=True):
    """Writes and checks of distinct documents, which a `CommitResult` refers to by position."""

    collections: dict[int, Collection]
    """By `Write.collection`: the id, or a negative number for one that does not exist yet."""
    writes: Sequence[Write]
    updates: Sequence[int] = ()
    """The positions of the puts that were derived from the stored document, where a cleared reference stays so."""
    placeholders: dict[int, int] = {}
    """For each number that documents hold in place of a new version, the position of that write."""
    reads: StatementReads | None = None
    receipt: Receipt | None = None
    is_observed: bool = False
    """Whether the query has seen its documents, so that they must already have the defaults of their schemas."""
    is_part: bool = False
    """Whether the query goes on after it."""
    is_dry_run: bool = False
    cascades_max: int | None = None
    """Cascades to more documents than this are a conflict."""
    atomicity: Atomicity = Atomicity.ALL
    """The least that is required. Any `reads`, even empty ones, make a transaction."""
    key: str | None = None
    """The idempotency key of a part in a journal, under which another request gets the same outcomes."""

    def subset(self, positions: Sequence[int]) -> Commit:
        """Return the commit of only some writes."""
        moved = {at: new for new, at in enumerate(positions)}
        return msgspec.structs.replace(
            self,
            writes=[self.writes[at] for at in positions],
            updates=[moved[at] for at in self.updates if at in moved],
            placeholders={number: moved[at] for number, at in self.placeholders.items() if at in moved},
        )
