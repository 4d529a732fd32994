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


class LargeStep(IntEnum):
    """The step of a large transaction that a commit is. Any result but `COMMITTED` ends the transaction.

    The positions in a result count the writes of all its pieces.
    """

    NONE = 0
    OPEN = 1
    """Begin one that writes the `collections`, and will store its result under the key of the `receipt`."""
    PIECE = 2
    COMMIT = 3
    ABORT = 4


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
    is_dry_run: bool = False
    atomicity: Atomicity = Atomicity.ALL
    """The least that is required. Any `reads`, even empty ones, make a transaction."""
    step: LargeStep = LargeStep.NONE
    locked: Sequence[int] = ()
    """With `OPEN`: the ids of the collections that nobody else may write meanwhile."""
    has_deletes: bool = False
    """With `PIECE`: whether any piece has a delete."""

    @property
    def is_part(self) -> bool:
        """Whether it is a batch of a streamed query, which goes on after it."""
        return self.atomicity is not Atomicity.ALL

    def subset(self, positions: Sequence[int]) -> Commit:
        """Return the commit of only some writes."""
        moved = {at: new for new, at in enumerate(positions)}
        return msgspec.structs.replace(
            self,
            writes=[self.writes[at] for at in positions],
            updates=[moved[at] for at in self.updates if at in moved],
            placeholders={number: moved[at] for number, at in self.placeholders.items() if at in moved},
        )


def too_large_statement(documents_max: int, bytes_max: int, *, is_count: bool) -> tuple[str, int]:
    """Return the detail and the limit of the error for a statement that no transaction can hold."""
    limit, excess = (documents_max, "documents, cascades included") if is_count else (bytes_max, "bytes")
    detail = (
        f"the statement writes more than {limit:,} {excess}, which is the limit of an atomic one; nothing was written, "
        "so write less at a time, for example with a LIMIT. If it has one operation that writes one document per row, "
        "and no write depends on another, you can set in_batches on a query, update_where or delete_where instead"
    )
    return detail, limit
