"""The writes that a query has committed, so that evaluating it again applies none of them twice.

A second evaluation sees each written document as it was before (its before-image) until it comes to the same write.
That write is answered from the log. If the evaluation does not come to it, the query cannot be completed.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Mapping, Sequence
from math import inf
from typing import Final, NamedTuple

from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.journal import Batch, Journal
from themis_server.query.store import Collection, Mutation, WriteOutcome, WriteStatus, WritingStore

BATCH_MAX: Final = 1000
"""So many documents are written at once."""
LOG_BYTES_MAX: Final = 16 << 20
NOT_KEPT: Final = b""
"""In place of a before-image for which there is no room."""
_ENTRY_BYTES: Final = 300


class CommittedWrite(NamedTuple):
    """A write that was made, and the stored form that it replaced."""

    collection: str
    change: Mutation
    before: bytes | None
    ended: WriteOutcome


class WriteLog:
    """Sends the changes of one query to the store, each once."""

    def __init__(self, store: WritingStore, journal: Journal | None, *, keeps: bool, independent: str | None) -> None:
        """Prepare.

        Args:
            store: takes the changes.
            journal: that of the query's idempotency key.
            keeps: whether what was written may have to be evaluated again.
            independent: the collection in which a repeated write need not give the same document, because it
                depends on nothing but the version that it replaced.
        """
        self.written = 0
        """How many writes were committed."""
        self.batches = 0
        self._store = store
        self._journal = journal
        self._independent = independent
        self._committed: list[CommittedWrite] = []
        self._room = LOG_BYTES_MAX if keeps else 0
        self._ahead: dict[str, dict[bytes, deque[CommittedWrite]]] = {}
        self._generated: dict[tuple[str, bytes | None], deque[bytes]] = {}

    @property
    def room(self) -> float:
        """How many more bytes of before-images are of use. A journal needs all, to tell whether they fit."""
        return self._room if self._journal is None else inf

    def rewind(self, complete: str | None = None) -> None:
        """Begin an evaluation that comes to all writes again, except those of a collection that is `complete`.

        Raises:
            QueryError: too much was written for that.
        """
        if complete is not None and self.ahead(complete):
            raise _diverged(complete)
        for batch in self._journal.record.batches if self._journal is not None else ():
            if batch.number >= self.batches:
                self._send(batch)
        if len(self._committed) < self.written:
            raise QueryError(
                Number.CONFLICT,
                "a document was changed while the query ran, and the query cannot be evaluated again: it has written "
                f"more than {LOG_BYTES_MAX >> 20} MiB already. Write fewer documents at a time",
            )
        self._ahead, self._generated = {}, {}
        for one in self._committed:
            if one.collection == complete:
                continue
            self._ahead.setdefault(one.collection, {}).setdefault(one.change.uuid, deque()).append(one)
            if one.before is None and not one.change.name:
                self._generated.setdefault((one.collection, one.change.document), deque()).append(one.change.uuid)

    def ahead(self, collection: str) -> Mapping[bytes, Sequence[CommittedWrite]]:
        """Return, by uuid, the committed writes that this evaluation has not come to yet."""
        return self._ahead.get(collection, {})

    def generated_uuid(self, collection: str, document: bytes) -> bytes | None:
        """Return the key that an earlier evaluation has generated for such a document."""
        uuids = self._generated.get((collection, document))
        return uuids.popleft() if uuids else None

    def check_replayed(self) -> None:
        """Raise `QueryError` if the evaluation has left out a write that is committed."""
        for collection, ahead in self._ahead.items():
            if ahead:
                raise _diverged(collection)

    def write(
        self, collection: Collection, changes: Sequence[Mutation], before: Sequence[bytes | None], *, atomic: bool
    ) -> list[WriteOutcome]:
        """Make changes of different documents, except those that are committed; return the ends of all."""
        replayed = [self._replay(collection.name, change) for change in changes]
        new = [at for at, ended in enumerate(replayed) if ended is None]
        ends: Sequence[WriteOutcome] = ()
        if new:
            if self.ahead(collection.name) and len(changes) < BATCH_MAX:  # what was left out will not come any more
                raise _diverged(collection.name)
            named = Collection(collection.id, collection.name, collection.namespace, collection.model)
            batch = Batch(self.batches, named, [changes[at] for at in new], [before[at] for at in new], atomic)
            if self._journal is not None:
                self._journal.append(batch)
            ends = self._send(batch)
        sent = iter(ends)
        return [ended or next(sent) for ended in replayed]

    def _replay(self, collection: str, change: Mutation) -> WriteOutcome | None:
        ahead = self._ahead.get(collection)
        if not ahead or change.uuid not in ahead:
            return None
        first = ahead[change.uuid].popleft()
        if not ahead[change.uuid]:
            del ahead[change.uuid]
        if first.change.document == change.document:
            return first.ended
        if collection != self._independent:
            raise _diverged(collection)
        return WriteOutcome(
            WriteStatus.WRITTEN, first.ended.version, first.ended.document or first.change.document or b""
        )

    def _send(self, batch: Batch) -> Sequence[WriteOutcome]:
        journal, written = self._journal, self.written
        key = None if journal is None else journal.key_of(batch)
        ends = self._store.write(batch.collection, batch.changes, atomic=batch.atomic, key=key)
        self.batches = batch.number + 1
        for change, before, ended in zip(batch.changes, batch.before, ends, strict=True):
            if ended.status is WriteStatus.WRITTEN:
                self.written += 1
                self._room -= _ENTRY_BYTES + len(change.document or b"") + len(before or b"") + len(ended.document)
                if before == NOT_KEPT:
                    self._room = -1
                if self._room >= 0:
                    self._committed.append(CommittedWrite(batch.collection.name, change, before, ended))
        if self._room < 0:
            self._committed.clear()
        if journal is not None and self.written == written:
            journal.discard(batch)
        return ends


def _diverged(collection: str) -> QueryError:
    return QueryError(
        Number.CONFLICT,
        f"documents were changed while the query ran, and what it has already written to {collection} does not follow "
        "from them any more; those writes stay, and no others were made",
    )
