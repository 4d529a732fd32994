"""The I/O-free bookkeeping of `put_many`: splits a stream of documents into batches and records their outcomes.

`bulk_writes` feeds documents to `add`, sends the batches that `add` and `flush` return, a few at a time, and reports
each outcome to `record`. Only those batches are in memory. They are sent one at a time until a response shows that no
constraint makes their order matter. Each document is encoded when it is read, so a generator may reuse one object.

Documents without a key get a UUID. If the collection's primary key rejects that, its schema is fetched, keys are
derived locally from then on, and the rejected documents are resent. Outcomes are recorded in input order, so the later
of two documents with the same key wins. If the server generates values of the primary key, its rejection has the key.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from typing import Any, Final, Never, TypeAlias
from uuid import UUID

import msgspec

from themis._codec.frame_documents import Frame
from themis._codec.json_codec import Document, encode_document
from themis._flows.batch_items import Item, put_item
from themis._flows.batch_result import BatchFailure, BatchResult, PutManyResult
from themis._flows.document_codec import DocumentCodec
from themis._flows.documents import split_key
from themis._flows.edges import is_edge
from themis._flows.keys import CollectionKeys, EntityKey
from themis._flows.primary_keys import offered_key, primary_key_of
from themis._generated.models import CollectionSchema
from themis.errors import (
    ConfigurationError,
    EncodingError,
    PutManyError,
    SchemaViolation,
    ThemisError,
    summarize_failures,
)
from themis.names import Key
from themis.urn import InvalidUrn

__all__ = ["Batch", "BulkLoader", "Documents", "Outcome"]

Documents: TypeAlias = (
    Mapping[str, Document] | Mapping[UUID, Document] | Iterable[Document | tuple[EntityKey, Document]] | Frame
)
"""Documents, {key: document}, or (key, document) pairs; any iterable, also one without an end. Or a data frame."""

Outcome: TypeAlias = BatchResult[Never] | ThemisError
"""The result of a batch, or the error that failed it as a whole."""

KEYS_MAX: Final = 100_000
FAILURES_MAX: Final = 10_000
_TOLERATED_FAILURES: Final = 1000
"""After more, the rest of the input is not consumed."""

# Large enough to amortize the request overhead, small enough to overlap with encoding the next batches.
_ITEMS: Final = 1_000
_BYTES: Final = 2 * 1024 * 1024

_RANDOM_UUIDS: Final = 128
_VERSION_4: Final = bytes(byte & 0x0F | 0x40 for byte in range(256))
_VARIANT: Final = bytes(byte & 0x3F | 0x80 for byte in range(256))


class _Entry(msgspec.Struct, frozen=True, gc=False):
    """An encoded document with its 0-based input position. It has no URN yet, since the model may be unknown."""

    position: int
    uuid: str
    name: str
    document: bytes
    is_generated: bool = False
    is_new: bool = False
    """Whether the server has generated its key, so that it must not replace a row."""

    @property
    def given_key(self) -> str:
        return "" if self.is_generated else self.name or self.uuid


class Batch:
    """Documents that are sent in one call.

    Attributes:
        entries: The documents.
        keyed_uuids: The UUIDs of the documents with explicit keys, which may recur in other batches.
        is_repeat: Whether this is the second, and last, attempt.
    """

    __slots__ = ("entries", "is_repeat", "keyed_uuids")

    def __init__(self, entries: list[_Entry], *, is_repeat: bool = False) -> None:
        self.entries = entries
        self.is_repeat = is_repeat
        self.keyed_uuids = {entry.uuid for entry in entries if not entry.is_generated}

    def items(self, keys: CollectionKeys) -> list[Item]:
        """The request items that write the documents into a collection."""
        prefix = keys.prefix
        return [
            Item(
                index,
                prefix,
                entry.uuid,
                put_item(prefix + entry.uuid, entry.name, entry.document, 0 if entry.is_new else None),
            )
            for index, entry in enumerate(self.entries)
        ]

    def may_overtake(self, others: Iterable[Batch]) -> bool:
        """Whether any of these in-flight batches shares a key with this one, whose write must come later."""
        return any(not self.keyed_uuids.isdisjoint(other.keyed_uuids) for other in others)


class BulkLoader:
    """The progress of one `put_many` call.

    Args:
        keys: Returns the collection's key parser, given the key that is about to be parsed.
        codec: That of the handle.

    Attributes:
        cause: The error that failed a whole batch, after which nothing more is sent.
        is_ordered: Whether the order of documents may matter, by the latest response.
        schema: The collection's schema, once `needs_schema` has requested it.
    """

    def __init__(self, keys: Callable[..., CollectionKeys], codec: DocumentCodec) -> None:
        self._codec = codec
        self._keys = keys
        self._repeated: set[str] = set()
        self.schema: CollectionSchema | None = None
        self._pending: list[_Entry] = []
        self._pending_bytes = 0
        self._uuids = _random_uuids()
        self.is_ordered = True
        self._first_unkeyed: list[_Entry] | None = None
        """The entries of the batch that took the first document without a key."""
        self._consumed = 0
        self._written = 0
        self._names: dict[int, str] = {}
        self._failed = 0
        self._failures: list[BatchFailure] = []
        self.cause: ThemisError | None = None

    @property
    def should_stop(self) -> bool:
        """Whether to stop consuming the input: too many documents or a whole batch failed."""
        return self.cause is not None or self._failed > _TOLERATED_FAILURES

    def add(self, item: Any) -> Batch | None:
        """Take a document, or a key and a document; returns a batch when one is full."""
        position = self._consumed
        self._consumed += 1
        key = None
        try:
            prepared = self._codec.encode_item(item)
            if isinstance(prepared, tuple):
                key, document = self._split_pair(prepared)
            else:
                key, document = split_key(prepared, self._keys())
            encoded = encode_document(document)
        except (InvalidUrn, EncodingError, ConfigurationError) as error:
            self._fail(position, _given_key(item) if key is None else key.name or key.uuid, error)
            return None
        if key is None:
            entry = self._under_primary_key(position, encoded) or self._under_new_uuid(position, encoded)
        else:
            entry = _Entry(position, key.uuid, key.name, encoded)
        return self._append(entry)

    def _append(self, entry: _Entry) -> Batch | None:
        full = None
        if entry.is_generated:
            if self._first_unkeyed is None:
                self._first_unkeyed = self._pending
        elif self._pending is self._first_unkeyed:
            # A primary key may reject the first generated UUIDs, and this document must not overtake theirs.
            full = self.flush()
        self._pending.append(entry)
        self._pending_bytes += len(entry.document)
        return full or (self.flush() if len(self._pending) >= _ITEMS or self._pending_bytes >= _BYTES else None)

    def writes_edges(self, batch: Batch) -> bool:
        """Whether this batch should create a missing collection as a graph."""
        return all(is_edge(entry.document) for entry in batch.entries)

    def must_wait(self, batch: Batch, in_flight: Collection[Batch]) -> bool:
        """Whether a batch has to wait for one in flight. Derives its keys if the schema has arrived meanwhile."""
        if self.schema is not None:
            for index, entry in enumerate(batch.entries):
                if entry.is_generated and (own := self._under_primary_key(entry.position, entry.document)):
                    batch.entries[index] = own
                    batch.keyed_uuids.add(own.uuid)
        return bool(in_flight) and (self.is_ordered or batch.may_overtake(in_flight))

    def _split_pair(self, pair: Any) -> tuple[Key, Document]:
        key, document = pair
        return self._keys(key).parse(key), document

    def _under_new_uuid(self, position: int, document: bytes) -> _Entry:
        # The client generates the UUID, so that a retry writes nothing twice.
        return _Entry(position, next(self._uuids), "", document, is_generated=True)

    def _under_primary_key(self, position: int, document: bytes) -> _Entry | None:
        if self.schema is None or not self.schema.primary_key:
            return None
        key = primary_key_of(document, self.schema, self._codec.writer_schema)
        try:
            return None if key is None else _Entry(position, *self._keys().parse(key), document)
        except InvalidUrn:
            # Send it under a UUID; the server's rejection names the offending column.
            return None

    def flush(self) -> Batch | None:
        """Return the pending batch and start a new one; None if it is empty."""
        entries, self._pending, self._pending_bytes = self._pending, [], 0
        return Batch(entries) if entries else None

    def needs_schema(self, batch: Batch, outcome: Outcome) -> bool:
        """Whether `schema` must be set before recording this batch: a primary key may determine a rejected key."""
        if self.schema is not None or self.cause is not None or isinstance(outcome, ThemisError):
            return False
        return any(
            violation.rule == "primary_key"
            for failure in outcome.failed
            if isinstance(failure.error, SchemaViolation) and batch.entries[failure.index].is_generated
            for violation in failure.error.violations
        )

    def record(self, batch: Batch, outcome: Outcome) -> Batch | None:
        """Record a batch's outcome. An error fails all of its documents and stops the load.

        Returns a batch that must be resent and recorded before the next one.
        """
        if isinstance(outcome, ThemisError):
            self.cause = self.cause or outcome
            for entry in batch.entries:
                self._fail(entry.position, entry.given_key, outcome)
            return None
        self.is_ordered = outcome.ordered
        errors = {failure.index: failure.error for failure in outcome.failed}
        retries: list[_Entry] = []
        for index, entry in enumerate(batch.entries):
            if index in errors:
                if (retry := self._retry_or_fail(entry, errors[index])) is not None:
                    retries.append(retry)
            elif entry.uuid in self._repeated and not batch.is_repeat:
                # An earlier document with its key may have been written after it.
                retries.append(entry)
            else:
                self._written += 1
                if entry.position < KEYS_MAX:
                    self._names[entry.position] = entry.name or entry.uuid
        return Batch(retries, is_repeat=True) if retries else None

    def _retry_or_fail(self, entry: _Entry, error: ThemisError) -> _Entry | None:
        """Return a rejected document under another key, or record its failure."""
        if entry.is_generated and (own := self._under_primary_key(entry.position, entry.document)):
            self._repeated.add(own.uuid)
            return own
        if entry.is_generated and (offered := offered_key(error)) is not None:
            return _Entry(entry.position, *self._keys().parse(offered), entry.document, is_new=True)
        self._fail(entry.position, entry.given_key, error)
        return None

    def result(self) -> int:
        """Return the number of documents written; raises PutManyError if anything was not."""
        if self._failed:
            failures = sorted(self._failures, key=lambda failure: failure.index)
            written = PutManyResult(self._written, [self._names[position] for position in sorted(self._names)])
            raise PutManyError(failures, self._consumed, self._failed, written) from self.cause
        return self._written

    def note(self) -> str:
        """Return the note to attach to an exception of the application, such as one raised by the input iterable."""
        which = f": {summarize_failures(self._failures, self._failed)}" if self._failed else ""
        return (
            f"put_many stopped after reading {self._consumed:,} documents: "
            f"{self._written:,} were written, {self._failed:,} failed{which}"
        )

    def _fail(self, position: int, key: str, error: ThemisError) -> None:
        self._failed += 1
        if len(self._failures) < FAILURES_MAX:
            self._failures.append(BatchFailure(position, self._urn(key), error, key))

    def _urn(self, key: str) -> str:
        try:
            return str(self._keys().address(key).urn)
        except InvalidUrn:
            return key


def _given_key(item: Any) -> str:
    """The key of an item that could not be encoded; empty if it has none."""
    if issubclass(item.__class__, tuple):
        key = item[0] if item else None
    else:
        key = item.get("_key") if issubclass(item.__class__, Mapping) else getattr(item, "_key", None)
    return str(key) if isinstance(key, str | int | UUID) else ""


def _random_uuids() -> Iterator[str]:
    """Yield version 4 UUIDs (RFC 9562). `uuid4` would make a system call for each, which releases the GIL."""
    while True:
        raw = bytearray(os.urandom(16 * _RANDOM_UUIDS))
        raw[6::16] = raw[6::16].translate(_VERSION_4)
        raw[8::16] = raw[8::16].translate(_VARIANT)
        for digits in raw.hex(" ", 16).split():
            yield f"{digits[:8]}-{digits[8:12]}-{digits[12:16]}-{digits[16:20]}-{digits[20:]}"
