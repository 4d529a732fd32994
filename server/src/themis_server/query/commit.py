"""The message in which a query hands its writes and reads to its node, to be committed as one transaction."""

from __future__ import annotations

from collections.abc import Sequence

import msgspec

from themis_server.query.store import Collection, Receipt
from themis_server.query.transactions.reads import StatementReads
from themis_server.storage.writes import Write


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
