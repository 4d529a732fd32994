"""Any number of documents on their way into a collection: cut into batches as they come, counted as they are written.

No I/O here: a handle takes documents from wherever they come, sends what `add` and `rest` give it, a few at once, and
tells `settle` what became of each. So no more than those few are in memory, however many there are.

Documents without a key get a uuid. If a collection refuses that for its primary key, its schema is fetched, keys are
derived here from then on, and what was refused is sent again. Batches are settled in the order given, so that the later
of two documents with one key stays.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from typing import Any, Final, TypeAlias
from uuid import UUID, uuid4

import msgspec

from themis._generated.models import CollectionSchema
from themis.batch_result import BatchFailure, BatchResult, PutManyResult
from themis.documents import check_same, named, primary_key_of
from themis.entities import WriteResult
from themis.errors import ConfigurationError, EncodingError, PutManyError, SchemaViolation, ThemisError
from themis.formats import ValueFormats
from themis.frame_documents import Frame
from themis.json_codec import Document, encode_document
from themis.keys import Address, CollectionKeys, EntityKey
from themis.urn import InvalidUrn

__all__ = ["Batch", "Documents", "Loading", "Outcome"]

Documents: TypeAlias = (
    Mapping[str, Document] | Mapping[UUID, Document] | Iterable[Document | tuple[EntityKey, Document]] | Frame
)
"""Documents, {key: document}, or (key, document) pairs; any iterable, also one without an end. Or a data frame."""

Outcome: TypeAlias = BatchResult[WriteResult] | ThemisError
"""What a batch came to: an answer, or why there is none."""

KEYS_MAX: Final = 100_000
FAILURES_MAX: Final = 10_000

# What costs a request little of its work, and leaves the next batches time to be read and encoded meanwhile.
_ITEMS: Final = 1_000
_BYTES: Final = 2 * 1024 * 1024


class Batch:
    """Documents that travel together.

    Attributes:
        items: What `batch_put` takes: addresses and documents.
        called: What each was called by; empty where its key was made here.
        places: The place of each in all that were given, from 0.
        named: The uuids of those whose names others may have, too.
        is_repeat: Whether these are sent for the second time, and the last.
    """

    __slots__ = ("called", "is_repeat", "items", "named", "places", "size")

    def __init__(self, *, is_repeat: bool = False) -> None:
        self.is_repeat = is_repeat
        self.items: list[tuple[Any, msgspec.Raw]] = []
        self.called: list[str] = []
        self.places: list[int] = []
        self.named: set[str] = set()
        self.size = 0

    def add(self, where: Address, document: msgspec.Raw, called: str, place: int) -> None:
        """Take a document."""
        self.items.append((where, document))
        self.called.append(called)
        self.places.append(place)
        self.size += len(document)
        if called:
            self.named.add(where.urn.uuid)

    def may_overtake(self, others: Iterable[Batch]) -> bool:
        """Whether one of these, still on its way, has a document of the same name: the later one has to win."""
        return any(not self.named.isdisjoint(other.named) for other in others)


class Loading:
    """What has become of the documents so far.

    Args:
        keys: Gives those of the collection, told a key that is about to be read.
        formats: The client's.
        max_failures: How many documents may fail before no more are taken.

    Attributes:
        cause: Why nobody answers, if that is so: there is no use in sending more.
        schema: That of the collection, once `needs_schema` has asked for it.
    """

    def __init__(self, keys: Callable[..., CollectionKeys], formats: ValueFormats, max_failures: int) -> None:
        if max_failures < 0:
            raise ConfigurationError("max_failures is 0 or more")
        self._keys = keys
        self._formats = formats
        self._repeated: set[str] = set()
        self.schema: CollectionSchema | None = None
        self._max_failures = max_failures
        self._batch = Batch()
        self._asked = 0
        self._written = 0
        self._names: dict[int, str] = {}
        self._failed = 0
        self._failures: list[BatchFailure] = []
        self.cause: ThemisError | None = None

    @property
    def is_over(self) -> bool:
        """Whether no more documents are to be taken: too many have failed, or nobody answers."""
        return self.cause is not None or self._failed > self._max_failures

    def add(self, item: Any) -> Batch | None:
        """Take a document, or a key and a document; returns a batch when one is full."""
        place = self._asked
        self._asked += 1
        called = ""
        try:
            where, document = self._read(item)
            if where is not None:
                called = where.key
            encoded = msgspec.Raw(encode_document(document, formats=self._formats))
            if where is None and (where := self._derived(encoded)) is not None:
                called = where.key
        except (InvalidUrn, EncodingError, ConfigurationError) as error:
            self._fail(place, called, error)
            return None
        batch = self._batch
        # A uuid is made here, so that a repeated attempt writes nothing twice.
        batch.add(where or self._keys().address(str(uuid4())), encoded, called, place)
        return self.rest() if len(batch.items) >= _ITEMS or batch.size >= _BYTES else None

    def _read(self, item: Any) -> tuple[Address | None, Document]:
        """What a document is to be called, None if nothing, and the document."""
        pair: Any = item
        if not isinstance(item, tuple):
            return named(pair, self._keys(), self._formats)
        if len(pair) != 2:
            raise ConfigurationError("what is put is a document, or a tuple of its key and the document")
        keys = self._keys(pair[0])
        where = keys.address(pair[0])
        own, document = named(pair[1], keys, self._formats)
        if own is not None:
            check_same(own, where)
        return where, document

    def _derived(self, document: msgspec.Raw) -> Address | None:
        key = None if self.schema is None or not self.schema.primary_key else primary_key_of(document, self.schema)
        try:
            return None if key is None else self._keys().address(key)
        except InvalidUrn:
            # Sent under a uuid, it is refused with the column that is to blame.
            return None

    def rest(self) -> Batch | None:
        """What was taken and given to nobody; None if that is nothing."""
        batch, self._batch = self._batch, Batch()
        return batch if batch.items else None

    def needs_schema(self, batch: Batch, outcome: Outcome) -> bool:
        """Whether `schema` has to be set before a batch is settled: a primary key has refused a uuid made here."""
        if self.schema is not None or self.cause is not None or isinstance(outcome, ThemisError):
            return False
        return any(
            violation.rule == "primary_key"
            for failure in outcome.failed
            if isinstance(failure.error, SchemaViolation) and not batch.called[failure.index]
            for violation in failure.error.violations
        )

    def settle(self, batch: Batch, outcome: Outcome) -> Batch | None:
        """Note what became of a batch: an error is that of all its documents, and nobody answers.

        Returns what has to be sent again, and settled, before the next batch is.
        """
        if isinstance(outcome, ThemisError):
            self.cause = self.cause or outcome
            for place, called in zip(batch.places, batch.called, strict=True):
                self._fail(place, called, outcome)
            return None
        errors = {failure.index: failure.error for failure in outcome.failed}
        again = Batch(is_repeat=True)
        for index, (where, document) in enumerate(batch.items):
            place, called, error = batch.places[index], batch.called[index], errors.get(index)
            if error is not None and not called and (own := self._derived(document)) is not None:
                self._repeated.add(own.urn.uuid)
                again.add(own, document, own.key, place)
            elif error is not None:
                self._fail(place, called, error)
            elif not batch.is_repeat and where.urn.uuid in self._repeated:
                # An earlier document with its key may have been written after it.
                again.add(where, document, called, place)
            else:
                self._written += 1
                if place < KEYS_MAX:
                    self._names[place] = where.key
        return again if again.items else None

    def result(self) -> PutManyResult:
        """What was written; raises PutManyError if anything was not."""
        written = self.written()
        if self._failed:
            failures = sorted(self._failures, key=lambda failure: failure.index)
            raise PutManyError(failures, self._asked, self._failed, written) from self.cause
        return written

    def written(self) -> PutManyResult:
        """What was written so far."""
        return PutManyResult(self._written, [self._names[place] for place in sorted(self._names)])

    def note(self) -> str:
        """What to add to an error that the documents' source has raised."""
        return f"{self._written:,} documents were written before, {self._failed:,} failed"

    def _fail(self, place: int, key: str, error: ThemisError) -> None:
        self._failed += 1
        if len(self._failures) < FAILURES_MAX:
            self._failures.append(BatchFailure(place, self._urn(key), error, key))

    def _urn(self, key: str) -> str:
        try:
            return str(self._keys().address(key).urn)
        except InvalidUrn:
            return key
