"""What a query that writes needs from its node. Only the commit policies use it; a plan sees a `Store`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from typing import Protocol

import msgspec

from themis_server.query.commit.constraints import Child, Constraints, Requirements
from themis_server.query.commit.message import Commit
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.commit.reads import StatementReads
from themis_server.query.store import Collection, CommitResult, Store, TransactionLimits
from themis_server.storage.writes import Write


class Changes(msgspec.Struct, frozen=True, array_like=True):
    """A page of the writes to a collection, and the position after them."""

    position: bytes
    documents: list[tuple[bytes, bytes | None]] | None
    """Uuids with their stored values, or with None after a delete. None if they are unknown: scan the collection."""
    has_more: bool = False


class WritingStore(Store, Protocol):
    """A store that can be written."""

    @property
    def transaction_limits(self) -> TransactionLimits:
        """What the query may write atomically."""
        ...

    @property
    def commits(self) -> CommitService:
        """Where its writes go. Using it means waiting, which only a worker can do."""
        ...

    @property
    def inspector(self) -> WriteInspector:
        """What schemas and constraints make of writes."""
        ...


class CommitService(Protocol):
    """Commits, locks and idempotency records."""

    def commit(self, commit: Commit) -> CommitResult:
        """Apply the writes; then release the locks of documents."""
        ...

    def last_write(self, collection: Collection) -> int:
        """Return the digest of a collection's last writes; then read the latest data."""
        ...

    def changes(self, collection: Collection, position: bytes) -> Changes:
        """Return the writes after a position, which is empty at first; then read the latest data."""
        ...

    def take_numbers(self, collection: Collection, sequence: str, count: int) -> int:
        """Take consecutive numbers of a sequence for the rows of a collection, for good; return the first."""
        ...

    def lock_documents(
        self, keys: Sequence[bytes], evaluation_s: float, reads: StatementReads | None = None, conflicts: int = 0
    ) -> None:
        """Try to lock just these entity keys and `reads` for so long an evaluation; then read the latest data."""
        ...

    def back_off(self) -> bool:
        """Wait after a conflict, then switch to the latest data. Returns False if the deadline is near."""
        ...

    def swap_record(self, key: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        """Compare-and-swap the record of an idempotency key; with `expected` None, only read it.

        Returns the resulting value, empty if there is none. A record with a different fingerprint fails the query.
        """
        ...

    def lock(self, collections: Sequence[str]) -> None:
        """Acquire exclusive query locks on the collections, then switch to the latest data."""
        ...

    def unlock(self) -> None:
        """Release the locks. They are also released when the query ends."""
        ...

    def extend_time_limit(self, writes: int) -> None:
        """Give the query the time that it has earned by staging more writes."""
        ...


class WriteInspector(Protocol):
    """Applies schemas and constraints to uncommitted writes, without effect."""

    def constraints(self, collections: Sequence[Collection]) -> Sequence[Constraints]:
        """Return the constraints of each collection."""
        ...

    def requirements(
        self, collection: Collection, changes: Sequence[tuple[bytes | None, bytes | None]]
    ) -> Sequence[Requirements]:
        """Return what constraints require of changes, each given as the JSON before and after."""
        ...

    def children(self, parents: Sequence[bytes], written: Sequence[int]) -> Iterator[Child]:
        """Yield the children of documents, which are given by their entity keys.

        Of children that restrict and that neither a cascade nor a write to the `written` collections could remove,
        some may be left out.
        """
        ...

    def replay(self, collections: dict[int, Collection], steps: Sequence[Write]) -> OpenTransaction:
        """Return what puts and deletes leave if each delete cascades at once. Nothing is written."""
        ...

    def apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> Sequence[bytes]:
        """Validate documents without writing them. Return each with its defaults; empty if it gets none.

        `updates` has the uuids of those that were derived from the stored document, where a cleared reference stays so.
        """
        ...
