"""What a query in a worker asks of its node in order to write. A rejected request raises `RequestError`."""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set

import msgspec

from themis_server.query.commit.constraints import Child, Constraints, Requirements
from themis_server.query.commit.message import Commit, LargeStep
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.writing_store import Changes
from themis_server.query.store import (
    Collection,
    CommitResult,
    WriteStatus,
)
from themis_server.storage.writes import Write
from themis_server.worker.backoff import Backoff
from themis_server.worker.protocol import replies
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.write_messages import (
    ChangesRequest,
    ChildrenRequest,
    CommitRequest,
    ConstraintsRequest,
    DocumentLock,
    LastWriteRequest,
    Lock,
    LockRelease,
    NumbersRequest,
    RecordSwap,
    RefreshRequest,
    ReplayRequest,
    RequirementsRequest,
    TimeLimitExtension,
    ValidationRequest,
)
from themis_server.worker.reads.query_view import QueryView


class CommitClient(msgspec.Struct, eq=False):
    """A `CommitService`. It shares the view and the resolved collections with the query's store, and outdates them."""

    _channel: Channel
    _namespace: str
    _view: QueryView
    _collections: dict[tuple[str, str], Collection | None]
    _backoff: Backoff
    _runtime_per_write_s: float

    def commit(self, commit: Commit) -> CommitResult:
        """Commit writes."""
        result = replies.COMMIT_RESULT.decode(self._channel.call(CommitRequest(self._channel.next_number(), commit)))
        if commit.is_part:
            # Later reads must include these writes.
            self._view.is_open = self._view.reads_one_state = self._view.reads_whole = False
            if not all([collection.id for collection in commit.collections.values()]):
                self._collections.clear()  # the commit has created the collection
            if written := sum([outcome.status is WriteStatus.WRITTEN for outcome in result.outcomes]):
                self._backoff.reset(written * self._runtime_per_write_s)
        elif commit.step is LargeStep.OPEN:
            self._collections.clear()  # it creates those that are missing
            if commit.locked:
                self._refresh()
        elif commit.step is LargeStep.PIECE:
            self._backoff.extend(len(commit.writes) * self._runtime_per_write_s)
        return result

    def last_write(self, collection: Collection) -> int:
        """Return the digest of a collection's last writes; then read the latest data."""
        digest = replies.NUMBER.decode(self._channel.call(LastWriteRequest(self._channel.next_number(), collection)))
        self._refresh()
        return digest

    def changes(self, collection: Collection, position: bytes) -> Changes:
        """Return the writes after a position, which is empty at first; then read the latest data."""
        reply = self._channel.call(ChangesRequest(self._channel.next_number(), collection, position))
        self._refresh()
        return replies.CHANGES.decode(reply)

    def take_numbers(self, collection: Collection, sequence: str, count: int) -> int:
        """Take consecutive numbers of a sequence, and return the first."""
        request = NumbersRequest(self._channel.next_number(), collection, sequence, count)
        return replies.NUMBER.decode(self._channel.call(request))

    def lock_documents(
        self, keys: Sequence[bytes], evaluation_s: float, reads: StatementReads | None = None, conflicts: int = 0
    ) -> None:
        """Replace the query's locks of documents."""
        self._channel.call(DocumentLock(self._channel.next_number(), tuple(keys), evaluation_s, reads, conflicts))
        if keys or reads:
            self._refresh()

    def back_off(self) -> bool:
        """Sleep after a conflict; return False if the time limit is nearly reached."""
        if not self._backoff.wait():
            return False
        self._refresh()
        return True

    def swap_record(self, key: str, fingerprint: bytes, expected: bytes | None, wanted: bytes) -> bytes:
        """Compare and swap the record of an idempotency key."""
        return replies.JSON.decode(
            self._channel.call(RecordSwap(self._channel.next_number(), key, fingerprint, expected, wanted))
        )

    def lock(self, collections: Sequence[str]) -> None:
        """Acquire the exclusive locks of collections."""
        self._channel.call(Lock(self._channel.next_number(), self._namespace, tuple(collections)))
        self._refresh()

    def unlock(self) -> None:
        """Release the exclusive locks."""
        self._channel.call(LockRelease(self._channel.next_number()))

    def extend_time_limit(self, writes: int) -> None:
        """Earn time for buffered writes."""
        self._backoff.reset(writes * self._runtime_per_write_s)
        self._channel.call(TimeLimitExtension(self._channel.next_number(), writes))

    def _refresh(self) -> None:
        self._view.is_open = False
        for name in [name for name, found in self._collections.items() if found is None]:
            del self._collections[name]
        self._channel.call(RefreshRequest(self._channel.next_number()))


class InspectorClient:
    """A `WriteInspector`."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel

    def constraints(self, collections: Sequence[Collection]) -> Sequence[Constraints]:
        """Return the constraints of each collection."""
        return replies.CONSTRAINTS.decode(
            self._channel.call(ConstraintsRequest(self._channel.next_number(), tuple(collections)))
        )

    def requirements(
        self, collection: Collection, changes: Sequence[tuple[bytes | None, bytes | None]]
    ) -> Sequence[Requirements]:
        """Return what constraints require of changes."""
        return replies.REQUIREMENTS.decode(
            self._channel.call(RequirementsRequest(self._channel.next_number(), collection, tuple(changes)))
        )

    def children(self, parents: Sequence[bytes], written: Sequence[int]) -> Iterator[Child]:
        """Yield the children of documents."""
        request = ChildrenRequest(self._channel.next_number(), tuple(parents), tuple(written))
        while (found := replies.CHILDREN.decode(self._channel.call(request))) is not None:
            yield from found
            request = ChildrenRequest(self._channel.next_number())

    def replay(self, collections: dict[int, Collection], steps: Sequence[Write]) -> OpenTransaction:
        """Return what writes leave with their cascades."""
        return replies.REPLAYED.decode(
            self._channel.call(ReplayRequest(self._channel.next_number(), collections, tuple(steps)))
        )

    def apply_schema(self, collection: Collection, puts: Sequence[Write], updates: Set[bytes]) -> Sequence[bytes]:
        """Validate documents, and return them with their defaults."""
        return replies.DOCUMENTS.decode(
            self._channel.call(
                ValidationRequest(self._channel.next_number(), collection, tuple(puts), frozenset(updates))
            )
        )
