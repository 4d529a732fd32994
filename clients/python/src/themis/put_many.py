"""The I/O-free bookkeeping of `put_many`: splits a stream of documents into batches and records their outcomes.

A handle feeds documents to `add`, sends the batches that `add` and `flush` return, a few at a time, and reports each
outcome to `record`. Only those few batches are in memory. They are sent one at a time until a response shows that no
constraint makes their order matter.

Documents without a key get a UUID. If the collection's primary key rejects that, its schema is fetched, keys are
derived locally from then on, and the rejected documents are resent. Outcomes are recorded in input order, so the later
of two documents with the same key wins.

A document with a fetched key (see `fetched_keys`) is only created. If the key is taken, a primary key decides; else
several documents from one read are copies, and a single one is refused.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from typing import Any, Final, TypeAlias
from uuid import UUID, uuid4

import msgspec

from themis._generated.models import CollectionSchema
from themis.batch_result import BatchFailure, BatchResult, PutManyResult
from themis.documents import split_address, strip_system_attributes
from themis.entities import WriteResult
from themis.errors import (
    ConfigurationError,
    EncodingError,
    PreconditionFailed,
    PutManyError,
    SchemaViolation,
    ThemisError,
)
from themis.fetched_keys import AMBIGUOUS_WRITE, fetched_key
from themis.formats import ValueFormats
from themis.frame_documents import Frame
from themis.json_codec import Document, encode_document
from themis.keys import Address, CollectionKeys, EntityKey
from themis.primary_keys import primary_key_of
from themis.urn import InvalidUrn

__all__ = ["Batch", "BulkLoader", "Documents", "Outcome"]

Documents: TypeAlias = (
    Mapping[str, Document] | Mapping[UUID, Document] | Iterable[Document | tuple[EntityKey, Document]] | Frame
)
"""Documents, {key: document}, or (key, document) pairs; any iterable, also one without an end. Or a data frame."""

Outcome: TypeAlias = BatchResult[WriteResult] | ThemisError
"""The result of a batch, or the error that failed it as a whole."""

KEYS_MAX: Final = 100_000
FAILURES_MAX: Final = 10_000

# Large enough to amortize the request overhead, small enough to overlap with encoding the next batches.
_ITEMS: Final = 1_000
_BYTES: Final = 2 * 1024 * 1024


class Batch:
    """Documents that are sent in one call.

    Attributes:
        items: The addresses and documents.
        fetched: The fetched keys, by index.
        keys: The key of each; empty if it was generated.
        indexes: The 0-based input position of each.
        keyed_uuids: The UUIDs of the documents with explicit keys, which may recur in other batches.
        is_repeat: Whether this is the second, and last, attempt.
    """

    __slots__ = ("fetched", "indexes", "is_repeat", "items", "keyed_uuids", "keys", "size")

    def __init__(self, *, is_repeat: bool = False) -> None:
        self.is_repeat = is_repeat
        self.items: list[tuple[Any, msgspec.Raw]] = []
        self.keys: list[str] = []
        self.indexes: list[int] = []
        self.keyed_uuids: set[str] = set()
        self.fetched: dict[int, object] = {}
        self.size = 0

    def entries(self) -> list[tuple[Any, Document, int | None]]:
        """The items as `batch_put` takes them."""
        return [(where, document, 0 if at in self.fetched else None) for at, (where, document) in enumerate(self.items)]

    def add(self, where: Address, document: msgspec.Raw, given_key: str, position: int) -> None:
        """Take a document."""
        self.items.append((where, document))
        self.keys.append(given_key)
        self.indexes.append(position)
        self.size += len(document)
        if given_key:
            self.keyed_uuids.add(where.urn.uuid)

    def may_overtake(self, others: Iterable[Batch]) -> bool:
        """Whether any of these in-flight batches shares a key with this one, whose write must come later."""
        return any(not self.keyed_uuids.isdisjoint(other.keyed_uuids) for other in others)


class BulkLoader:
    """The progress of one `put_many` call.

    Args:
        keys: Returns the collection's key parser, given the key that is about to be parsed.
        formats: The client's value formats.
        max_failures: Stop consuming the input after more failures than this.

    Attributes:
        cause: The error that failed a whole batch, after which nothing more is sent.
        is_ordered: Whether the order of documents may matter, by the latest response.
        schema: The collection's schema, once `needs_schema` has requested it.
    """

    def __init__(self, keys: Callable[..., CollectionKeys], formats: ValueFormats, max_failures: int) -> None:
        if max_failures < 0:
            raise ConfigurationError("max_failures must be at least 0")
        self._keys = keys
        self._formats = formats
        self._repeated: set[str] = set()
        self._fetched: dict[int, object] = {}
        """The fetched keys by identity, which they keep while they are held here."""
        self._copied: set[int] = set()
        self.schema: CollectionSchema | None = None
        self._max_failures = max_failures
        self._batch = Batch()
        self.is_ordered = True
        self._first_unkeyed: int | None = None
        self._consumed = 0
        self._written = 0
        self._names: dict[int, str] = {}
        self._failed = 0
        self._failures: list[BatchFailure] = []
        self.cause: ThemisError | None = None

    @property
    def should_stop(self) -> bool:
        """Whether to stop consuming the input: too many documents or a whole batch failed."""
        return self.cause is not None or self._failed > self._max_failures

    def add(self, item: Any) -> Batch | None:
        """Take a document, or a key and a document; returns a batch when one is full."""
        position = self._consumed
        self._consumed += 1
        given_key = ""
        try:
            where, document = self._read(item)
            fetched = None if where is None else fetched_key(item)
            if fetched is not None and id(fetched) in self._fetched:
                self._copied.add(id(fetched))
                where = fetched = None
            if where is not None:
                given_key = where.key
            encoded = msgspec.Raw(encode_document(document, formats=self._formats))
            if where is None and (where := self._derive_address(encoded)) is not None:
                given_key = where.key
        except (InvalidUrn, EncodingError, ConfigurationError) as error:
            self._fail(position, given_key, error)
            return None
        if where is None and self._first_unkeyed is None:
            self._first_unkeyed = position
        # A primary key may reject the first generated UUIDs, and this document must not overtake theirs.
        full = self.flush() if where is not None and self._holds_first_unkeyed() else None
        batch = self._batch
        if fetched is not None:
            self._fetched[id(fetched)] = batch.fetched[len(batch.items)] = fetched
        # Generate the UUID here, so that a retry writes nothing twice.
        batch.add(where or self._keys().address(str(uuid4())), encoded, given_key, position)
        return full or (self.flush() if len(batch.items) >= _ITEMS or batch.size >= _BYTES else None)

    def _holds_first_unkeyed(self) -> bool:
        indexes = self._batch.indexes
        return self._first_unkeyed is not None and bool(indexes) and indexes[0] <= self._first_unkeyed

    def must_wait(self, batch: Batch, in_flight: Collection[Batch]) -> bool:
        """Whether a batch has to wait for one in flight. Derives its keys if the schema has arrived meanwhile."""
        if self.schema is not None:
            for index, (_, document) in enumerate(batch.items):
                if not batch.keys[index] and (own := self._derive_address(document)) is not None:
                    batch.items[index], batch.keys[index] = (own, document), own.key
                    batch.keyed_uuids.add(own.urn.uuid)
        return bool(in_flight) and (self.is_ordered or batch.may_overtake(in_flight))

    def _read(self, item: Any) -> tuple[Address | None, Document]:
        """Return an item's address (None if it has no key) and its document."""
        pair: Any = item
        if not isinstance(item, tuple):
            return split_address(pair, self._keys(), self._formats)
        if len(pair) != 2:
            raise ConfigurationError("each item must be a document or a (key, document) tuple")
        keys = self._keys(pair[0])
        where = keys.address(pair[0])
        return where, strip_system_attributes(pair[1], where, keys, self._formats)

    def _derive_address(self, document: msgspec.Raw) -> Address | None:
        key = None if self.schema is None or not self.schema.primary_key else primary_key_of(document, self.schema)
        try:
            return None if key is None else self._keys().address(key)
        except InvalidUrn:
            # Send it under a UUID; the server's rejection names the offending column.
            return None

    def flush(self) -> Batch | None:
        """Return the pending batch and start a new one; None if it is empty."""
        batch, self._batch = self._batch, Batch()
        return batch if batch.items else None

    def needs_schema(self, batch: Batch, outcome: Outcome) -> bool:
        """Whether `schema` must be set before recording this batch: a primary key may determine a rejected key."""
        if self.schema is not None or self.cause is not None or isinstance(outcome, ThemisError):
            return False
        return any(failure.index in batch.fetched for failure in outcome.failed) or any(
            violation.rule == "primary_key"
            for failure in outcome.failed
            if isinstance(failure.error, SchemaViolation) and not batch.keys[failure.index]
            for violation in failure.error.violations
        )

    def record(self, batch: Batch, outcome: Outcome) -> Batch | None:
        """Record a batch's outcome. An error fails all of its documents and stops the load.

        Returns a batch that must be resent and recorded before the next one.
        """
        if isinstance(outcome, ThemisError):
            self.cause = self.cause or outcome
            for position, given_key in zip(batch.indexes, batch.keys, strict=True):
                self._fail(position, given_key, outcome)
            return None
        self.is_ordered = outcome.ordered
        errors = {failure.index: failure.error for failure in outcome.failed}
        retry = Batch(is_repeat=True)
        for index, (where, document) in enumerate(batch.items):
            position, given_key, error = batch.indexes[index], batch.keys[index], errors.get(index)
            is_tentative = not given_key or index in batch.fetched
            if error is not None and is_tentative and (own := self._derive_address(document)) is not None:
                self._repeated.add(own.urn.uuid)
                retry.add(own, document, own.key, position)
            elif index in batch.fetched and isinstance(error, PreconditionFailed):
                if id(batch.fetched[index]) in self._copied:
                    retry.add(self._keys().address(str(uuid4())), document, "", position)
                else:
                    self._fail(position, given_key, ConfigurationError(AMBIGUOUS_WRITE))
            elif error is not None:
                self._fail(position, given_key, error)
            elif not batch.is_repeat and where.urn.uuid in self._repeated:
                # An earlier document with its key may have been written after it.
                retry.add(where, document, given_key, position)
            else:
                self._written += 1
                if position < KEYS_MAX:
                    self._names[position] = where.key
        return retry if retry.items else None

    def result(self) -> PutManyResult:
        """What was written; raises PutManyError if anything was not."""
        written = self.written()
        if self._failed:
            failures = sorted(self._failures, key=lambda failure: failure.index)
            raise PutManyError(failures, self._consumed, self._failed, written) from self.cause
        return written

    def written(self) -> PutManyResult:
        """What was written so far."""
        return PutManyResult(self._written, [self._names[position] for position in sorted(self._names)])

    def note(self) -> str:
        """Return the note to attach to an exception raised by the input iterable."""
        return f"{self._written:,} documents were written before, {self._failed:,} failed"

    def _fail(self, position: int, key: str, error: ThemisError) -> None:
        self._failed += 1
        if len(self._failures) < FAILURES_MAX:
            self._failures.append(BatchFailure(position, self._urn(key), error, key))

    def _urn(self, key: str) -> str:
        try:
            return str(self._keys().address(key).urn)
        except InvalidUrn:
            return key
