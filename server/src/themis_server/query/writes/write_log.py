"""The committed writes of a query, so that a re-evaluation applies none of them twice.

A re-evaluation sees each written document's before-image until it reaches the same write, whose outcome is then
replayed from the log. If it never reaches that write, the query has diverged and fails.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from themis_server.query.commit.message import Commit
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number, QueryError
from themis_server.query.spill.space import SpillSpace
from themis_server.query.store import WriteOutcome, WriteStatus
from themis_server.query.writes.journal import Journal
from themis_server.storage.writes import Write

BATCH_MAX: Final = 1000
"""The maximum number of documents per write batch."""
LOG_BYTES_MAX: Final = 16 << 20
NOT_RETAINED: Final = b""
"""Stands in for a before-image that does not fit in the log."""
_ENTRY_BYTES: Final = 300


class CommittedWrite(NamedTuple):
    """A committed write and its before-image."""

    collection: str
    record: Write
    before: bytes | None
    outcome: WriteOutcome


class WriteLog:
    """Sends a query's writes to the store, each at most once."""

    def __init__(
        self, store: WritingStore, journal: Journal | None, *, retains: bool, spill: SpillSpace | None = None
    ) -> None:
        """Create the log.

        Args:
            store: receives the commits.
            journal: the journal of the query's idempotency key, if any.
            retains: whether committed writes may be re-evaluated, and so must be retained.
            spill: has the memory limit, of which the log takes a quarter at most.
        """
        self.written = 0
        """How many writes were committed."""
        self._store = store
        self._journal = journal
        self._committed: list[CommittedWrite] = []
        self._bytes_max = LOG_BYTES_MAX if spill is None else min(LOG_BYTES_MAX, spill.memory_bytes_max // 4)
        self.room = self._bytes_max if retains else 0
        """The remaining bytes for before-images."""
        self._unreplayed: dict[str, dict[bytes, deque[CommittedWrite]]] = {}
        self._generated: dict[tuple[str, bytes, bool], deque[Write]] = {}

    def rewind(self, complete: str | None = None) -> None:
        """Start an evaluation that repeats all writes, except those to the collection named by `complete`.

        Raises:
            QueryError: the committed writes exceeded the log's size limit.
        """
        if len(self._committed) < self.written:
            raise QueryError(
                Number.CONFLICT,
                "a document was changed while the query ran, and the query cannot be retried: it has already written "
                f"more than {self._bytes_max >> 20} MiB. Write fewer documents at a time",
            )
        self._unreplayed, self._generated = {}, {}
        for write in self._committed:
            if write.collection == complete:
                continue
            self._unreplayed.setdefault(write.collection, {}).setdefault(write.record.uuid, deque()).append(write)
            if write.before is None:
                inserted = write.collection, write.record.document, bool(write.record.name)
                self._generated.setdefault(inserted, deque()).append(write.record)

    def unreplayed(self, collection: str) -> Mapping[bytes, Sequence[CommittedWrite]]:
        """Return, by uuid, the committed writes that this evaluation has not reached yet."""
        return self._unreplayed.get(collection, {})

    def generated_key(self, collection: str, document: bytes, *, is_named: bool) -> tuple[bytes, str] | None:
        """Return the uuid and the name that an earlier evaluation has generated for such a document."""
        if not (records := self._generated.get((collection, document, is_named))):
            return None
        record = records.popleft()
        return record.uuid, record.name

    def check_replayed(self) -> None:
        """Raise `QueryError` if the evaluation skipped a committed write."""
        for collection, unreplayed in self._unreplayed.items():
            if unreplayed:
                raise _diverged(collection)

    def write(self, commit: Commit, before: Sequence[bytes | None]) -> list[WriteOutcome]:
        """Commit a batch, but replay its writes that are committed already; return all outcomes."""
        (collection,) = commit.collections.values()
        replayed = [self._replay(collection.name, record) for record in commit.writes]
        new = [at for at, outcome in enumerate(replayed) if outcome is None]
        outcomes: Sequence[WriteOutcome] = ()
        if new:
            if self.unreplayed(collection.name) and len(commit.writes) < BATCH_MAX:
                raise _diverged(collection.name)  # the skipped writes can no longer be reached
            outcomes = self._send(commit.subset(new), [before[at] for at in new])
        sent = iter(outcomes)
        return [outcome or next(sent) for outcome in replayed]

    def _replay(self, collection: str, record: Write) -> WriteOutcome | None:
        unreplayed = self._unreplayed.get(collection)
        if not unreplayed or record.uuid not in unreplayed:
            return None
        first = unreplayed[record.uuid].popleft()
        if not unreplayed[record.uuid]:
            del unreplayed[record.uuid]
        if first.record.document != record.document:
            raise _diverged(collection)
        return first.outcome

    def _send(self, commit: Commit, images: Sequence[bytes | None]) -> Sequence[WriteOutcome]:
        if self._journal is not None:
            self._journal.take_ownership()
        (collection,) = commit.collections.values()
        outcomes = self._store.commits.commit(commit).outcomes
        for record, before, outcome in zip(commit.writes, images, outcomes, strict=True):
            if outcome.status is WriteStatus.WRITTEN:
                self.written += 1
                self.room -= _ENTRY_BYTES + len(record.document) + len(before or b"") + len(outcome.document)
                if before == NOT_RETAINED:
                    self.room = -1
                if self.room >= 0:
                    self._committed.append(CommittedWrite(collection.name, record, before, outcome))
        if self.room < 0:
            self._committed.clear()
        return outcomes


def _diverged(collection: str) -> QueryError:
    return QueryError(
        Number.CONFLICT,
        f"documents were changed while the query ran, and its earlier writes to {collection} no longer follow "
        "from them; those writes remain, and no others were made",
    )
