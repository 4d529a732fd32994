"""Executes INSERT, UPDATE, REPLACE and REMOVE.

All input rows are buffered before the first write, on disk if necessary, so a query does not read its own writes.
Writes go to the store in batches, each conditional on the version it was computed from. After a concurrent change the
document is read and modified again; if the query itself had read it, the query is re-evaluated (`Conflict`).
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import groupby, islice, starmap
from operator import itemgetter
from typing import Any, Final, TypeGuard
from uuid import UUID

import msgspec

from themis_server._generated.names import InvalidName, Key, key_of
from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.query.errors import MisorderedWriteError, Number, QueryError, RefusedWriteError
from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES, DocumentReader
from themis_server.query.execution.remainder import Remainder, Row
from themis_server.query.execution.row_buffer import RowBuffer
from themis_server.query.execution.scan import uuid_of
from themis_server.query.execution.tracking_store import TrackingStore
from themis_server.query.execution.write_log import BATCH_MAX, NOT_RETAINED
from themis_server.query.parts.compact import ABSENT
from themis_server.query.parts.staging import RowWrites, StagingArea
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection, Mutation, Refusal, WriteOutcome, WriteStatus
from themis_server.query.update_operators import with_operators
from themis_server.schema.keys import InvalidPrimaryKey, row_key
from themis_server.storage import exact_json, values

Document = dict[str, Any]
_Numbered = tuple[int, Row]

_ATOMIC_TRIES: Final = 32
"""After this many conflicts a batch is no longer written atomically, or one hot document would block the rest forever.
The remainder of several batches is non-atomic at once, since its grouping is arbitrary anyway.
"""
_POSTPONED_MAX: Final = 10 * BATCH_MAX
"""Likewise after this many postponed documents, which are held in memory: one conflict postpones a shard's batch."""
_decode_shallow: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_MISSING: Final = object()


class Conflict(Exception):
    """A document that the query read and is about to write has changed, so the query must be re-evaluated."""


class PendingWrite(msgspec.Struct):
    """A write in progress: its input row, and the old and new document (None for a deletion)."""

    row: Row
    key: Key
    make: Callable[[Document | None], Document | None]
    """Computes the new document from the old. Returning the same object means no write."""
    exists: bool | None = None
    """Whether the document must exist (True), must not (False), or either (None)."""
    precondition: Callable[[Document | None], bool] | None = None
    """A condition on the current document for this row to apply. If it fails, the row is `postponed`."""
    merges: bool = False
    """Whether `make` merges a change into the old document, if there is one."""
    has_fresh_key: bool = False
    inserted: Document | None = None
    """What the row inserts if there is no document."""
    following: Sequence[PendingWrite] = ()
    """Later rows that modify the same document. They are coalesced into one write."""
    number: int = 0
    """The index of its input row."""
    old: Document | None = None
    stored: bytes | None = None
    """The stored value of the old document; `NOT_RETAINED` after use, if the write log has no room for it."""
    version: int = 0
    """The version of the old document; 0 if there is none."""
    new: Document | None = None
    changes: bool = False
    failed: bool = False
    """Whether it failed under `ignoreErrors`; it then yields no row."""
    postponed: bool = False
    uuid: bytes = b""
    """The document's uuid, which is derived from `key`."""

    def __post_init__(self) -> None:
        self.uuid = uuid_to_bytes(self.key.uuid)

    def fail(self) -> None:
        """Skip all rows of the document."""
        for pending in (self, *self.following):
            pending.changes, pending.failed = False, True

    def output_row(self) -> Row:
        """Return (old, new, ...rest)."""
        return self.old, self.new, *self.row


class Writer:
    """Writes documents of one collection for the rows of a query."""

    def __init__(self, run: Run, collection: Collection, options: ModifyOptions, *, returns_rows: bool) -> None:
        """`returns_rows`: whether later steps consume the output rows, with OLD and NEW."""
        assert isinstance(run.store, TrackingStore)
        self.run = run
        self.store = run.store
        self.returns_rows = returns_rows
        self.collection = collection
        self.options = options
        self.documents = DocumentReader(collection)
        self._find_collection()
        if self.store.staged is not None:
            self.store.staged.begin_operation(collection.name)

    def _find_collection(self) -> None:
        """Resolve a collection that did not exist at planning time but may exist now."""
        if not self.collection.id:
            with self.store.untracked():
                self.collection = self.store.collection(self.collection.name) or self.collection

    def insert(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Create a document for each row (document, ...rest); yield (old, new, ...rest)."""
        done = RowBuffer(self.run)
        for batch in _batches(map(self._prepare_insert, rows)):
            self.write(batch)
            done.extend([pending.output_row() for pending in batch if self.returns_rows and not pending.failed])
        return iter(done)

    def update(self, rows: RowBuffer, *, are_distinct: bool, replaces: bool) -> Iterator[Row]:
        """Change a document for each row (key, change, ...rest); yield (old, new, ...rest).

        `are_distinct`: whether the rows are known to name different documents.
        """
        return self._write_existing(rows, are_distinct, lambda row: self._prepare_update(row, replaces=replaces))

    def remove(self, rows: RowBuffer, *, are_distinct: bool) -> Iterator[Row]:
        """Remove a document for each row (key, ...rest); yield (old, null, ...rest)."""
        return self._write_existing(rows, are_distinct, self._prepare_remove)

    # From rows to pending writes

    def _prepare_insert(self, row: Row, key_bits: int | None = None) -> PendingWrite:
        document = self.require_object(row[0])
        given = document.get("_key")
        plain = without_system(document)
        key = self._new_key(document, plain, key_bits) if given is None else self.key(given)
        overwrite = self.options.overwrite

        def make(old: Document | None) -> Document:
            if old is None:
                return plain
            if overwrite == "conflict":
                detail = f"{self.collection.name}/{key.name or key.uuid} already exists"
                raise QueryError(Number.UNIQUE_CONSTRAINT_VIOLATED, detail)
            return old if overwrite == "ignore" else self.apply_change(old, document, replaces=overwrite == "replace")

        exists = False if overwrite in ("conflict", "ignore") else None
        is_fresh = given is None and not self.collection.primary_key
        return PendingWrite(
            row[1:], key, make, exists, merges=overwrite == "update", has_fresh_key=is_fresh, inserted=plain
        )

    def _new_key(self, document: Document, plain: Document, key_bits: int | None) -> Key:
        """Return the key of a document without `_key`: derived from the primary key, or a new uuid."""
        if self.collection.primary_key:
            with suppress(InvalidPrimaryKey):  # schema validation will report the missing attribute
                return row_key(document, self.collection.primary_key)
        log, name = self.store.log, self.collection.name
        if log.unreplayed(name) and (uuid := log.generated_uuid(name, exact_json.encode(plain))) is not None:
            return Key(uuid_from_bytes(uuid), "")
        return Key(str(UUID(int=key_bits or self._key_bits(), version=4)), "")

    def _key_bits(self) -> int:
        return (self.store.key_random(self.collection.name) or self.run.key_random).getrandbits(128)

    def _prepare_update(self, row: Row, *, replaces: bool) -> PendingWrite:
        key, change = row[0], self.require_object(row[1])

        def make(old: Document | None) -> Document:
            assert old is not None
            self._check_revision(old, key)
            return self.apply_change(old, change, replaces=replaces)

        return PendingWrite(row[2:], self.key_in(key), make, True, merges=not replaces)

    def _prepare_remove(self, row: Row) -> PendingWrite:
        def make(old: Document | None) -> None:
            assert old is not None
            self._check_revision(old, row[0])

        return PendingWrite(row[1:], self.key_in(row[0]), make, True)

    def apply_change(self, old: Document, change: Document, *, replaces: bool) -> Document:
        """Apply a change to a document. Returns the same object if `versionAttribute` rejects the change."""
        self._check_revision(old, change)
        if attribute := self.options.version_attribute:
            current, given = old.get(attribute), change.get(attribute)
            if _is_number(current) and _is_number(given) and given <= current:
                return old
        plain = without_system(change)
        return plain if replaces else self._merge(old, plain)

    def _check_revision(self, old: Document, given: Any) -> None:
        """With `ignoreRevs: false`, raise an error if `given` names this document with a different revision."""
        if self.options.ignore_revisions or given.__class__ is not dict:
            return
        revision = given.get("_rev")
        if revision not in (None, old["_rev"]) and uuid_of(given.get("_key", old["_key"])) == uuid_of(old["_key"]):
            raise QueryError(Number.CONFLICT, f'"{old["_key"]}" is no longer at revision {revision}')

    def _merge(self, old: Document, change: Document) -> Document:
        """Return a document with a change merged into it, as the options say."""
        options = self.options
        if options.has_operators:
            return with_operators(without_system(old), change)
        merged = merge(without_system(old), change, deep=options.merge_objects)
        return merged if options.keep_null else without_nulls(merged, change)

    def require_object(self, document: Any) -> Document:
        """Return the document, or raise an error if it is not an object."""
        if document.__class__ is not dict:
            raise QueryError(Number.DOCUMENT_TYPE_INVALID, "a document must be an object")
        return document

    def key_in(self, value: Any) -> Key:
        """Return the key given as a string or as a document's `_key`."""
        if value.__class__ is dict:
            value = value.get("_key")
            if value is None:
                raise QueryError(Number.KEY_MISSING, "the document has no _key to identify it")
        return self.key(value)

    def key(self, value: Any) -> Key:
        """Parse a key; raises an error if it is invalid."""
        if value.__class__ is not str:
            raise QueryError(Number.KEY_BAD, "_key must be a string")
        try:
            return key_of(value)
        except InvalidName as error:
            raise QueryError(Number.KEY_BAD, str(error)) from None

    # Writing

    def _write_existing(
        self, rows: RowBuffer, are_distinct: bool, to_write: Callable[[Row], PendingWrite]
    ) -> Iterator[Row]:
        """Apply all writes before returning any row, so that abandoning the rows cancels no write."""
        remainder = self.store.remainder_of(self.collection)
        count = len(rows) if remainder is None or remainder.rows_max is None else min(len(rows), remainder.rows_max)
        output = RowBuffer(self.run, (False,)) if remainder is None else remainder.output
        numbered = islice(enumerate(rows), count)
        documents = zip(numbered) if are_distinct else self._by_document(numbered, is_large=rows.is_spilled)
        for batch in _batches(_coalesced(document, to_write) for document in documents):
            self.write(batch, remainder)
            for first in batch:
                writes = (first, *first.following)
                if remainder is not None and first.postponed:
                    remainder.postpone(first.uuid, [pending.number for pending in writes])
                    continue
                if remainder is not None and remainder.has_limit:
                    remainder.finish(first.uuid)
                for pending in writes if self.returns_rows else ():
                    if not pending.failed:
                        position = pending.number if remainder is None else remainder.position(pending.number)
                        output.append((position, pending.output_row()))
        if are_distinct and self.store.buffer is not None and count > atomic_rows_max(self.run, self.options):
            raise self.store.buffer.too_many_writes()  # the input was cut short, so this must never commit
        if remainder is not None and not remainder.end_evaluation(count):
            raise Conflict
        return map(itemgetter(1), output)

    def _by_document(self, rows: Iterable[_Numbered], *, is_large: bool) -> Iterable[Sequence[_Numbered]]:
        """Group rows by their document, in the order of each document's first row."""
        keyed = ((self.key_in(row[0]).uuid, (number, row)) for number, row in rows)
        if not is_large:
            documents: dict[str, list[_Numbered]] = {}
            for uuid, row in keyed:
                documents.setdefault(uuid, []).append(row)
            return documents.values()
        together = groupby(RowBuffer(self.run, (False,)).extend(keyed), itemgetter(0))
        groups = ([row for _, row in group] for _, group in together)
        return map(itemgetter(1), RowBuffer(self.run, (False,)).extend((group[0][0], group) for group in groups))

    def write(self, batch: list[PendingWrite], remainder: Remainder | None = None) -> None:
        """Write documents with distinct keys. With a `remainder`, conflicting ones are marked `postponed`.

        Raises:
            Conflict: there is no remainder, and the query read another version of a document.
        """
        remaining, tries = batch, 0
        is_large = remainder is not None and (remainder.rows > BATCH_MAX or remainder.postponed > _POSTPONED_MAX)
        earlier = 0 if remainder is None else _ATOMIC_TRIES if is_large else remainder.conflicts
        buffer, staged, reads_all = self.store.buffer, self.store.staged, self._reads_before_insert()
        while remaining:
            if tries > 1:
                self.store.back_off()
            # An insert is first tried without a read; the document is read only after a conflict.
            read = [pending for pending in remaining if tries or reads_all or pending.exists is not False]
            if staged is not None or (buffer is not None and buffer.findings.reads_inserted_keys and not tries):
                read = [pending for pending in remaining if not pending.has_fresh_key]
            self._read(read)
            changes = self._mutations(remaining)
            outdated = self.store.outdated(
                self.collection, [item.uuid for item in read], [item.version for item in read]
            )
            if outdated and buffer is not None:
                # The evaluation cannot commit, but goes on to find all the documents that the next one should lock.
                buffer.mark_stale(self.collection, outdated)
                changes, outdated = [None if isinstance(one, QueryError) else one for one in changes], set()
            elif outdated and staged is not None:
                self._mark_stale(staged, remaining, changes, outdated)
                outdated = set()
            elif outdated and remainder is None:
                raise Conflict
            atomic = not self.options.ignore_errors and earlier + tries < _ATOMIC_TRIES
            remaining = self._send(remaining, changes, outdated, atomic=atomic)
            tries += 1
            if remainder is not None:
                for pending in remaining:
                    pending.postponed = True
                break
        for first in batch:
            first.stored = None
            for pending in () if first.postponed else (first, *first.following):
                if not pending.changes:
                    self._record_skipped(pending)

    def _source(self, pending: PendingWrite) -> int:
        """Return the source row of a write, which leads its row if the plan tracks them."""
        return ABSENT if self.store.sources is None else pending.row[0]

    def _mark_stale(
        self,
        staged: StagingArea,
        batch: list[PendingWrite],
        changes: list[Mutation | QueryError | None],
        outdated: set[bytes],
    ) -> None:
        """Leave the source rows of changed documents to another evaluation, along with their errors."""
        for at, first in enumerate(batch):
            if first.uuid in outdated:
                staged.mark_stale(self.collection.name, first.uuid, map(self._source, (first, *first.following)))
                if isinstance(changes[at], QueryError):
                    changes[at] = None
                    first.fail()

    def _record_skipped(self, pending: PendingWrite) -> None:
        self.run.stats.writes_ignored += 1
        if self.store.sources is not None:
            self.store.sources.skipped.append(self._source(pending))

    def _reads_before_insert(self) -> bool:
        """Whether to look up the key of a buffered insert, instead of leaving it to the commit to find it taken."""
        buffer, skips = self.store.buffer, self.options.ignore_errors or self.options.overwrite == "ignore"
        return buffer is not None and (buffer.findings.has_conflicted or (skips and buffer.is_observed))

    def _read(self, batch: list[PendingWrite]) -> None:
        found: Sequence[bytes | None] = [None] * len(batch)
        if batch and self.collection.id:
            with self.store.untracked():
                found = self.store.fetch(self.collection, [pending.uuid for pending in batch])
        for pending, stored in zip(batch, found, strict=True):
            pending.stored, pending.version = stored, 0 if stored is None else values.version_of(stored)
            pending.old = None if stored is None else self.documents.whole(pending.uuid, stored)

    def _mutations(self, batch: list[PendingWrite]) -> list[Mutation | QueryError | None]:
        """Compute the mutations, and release the before-images that do not fit in the write log."""
        changes, room = [], self.store.log.room if self.store.staged is None else sys.maxsize
        for pending in batch:
            changes.append(self._mutation_or_error(pending))
            room -= len(pending.stored or b"")
            if room < 0 and pending.stored is not None:
                pending.stored = NOT_RETAINED
        return changes

    def _mutation_or_error(self, first: PendingWrite) -> Mutation | QueryError | None:
        """Return the mutation for a document, if any. An error is raised later, unless the read was outdated."""
        if first.precondition is not None and not first.precondition(first.old):
            first.postponed = True
            return None
        document, staged = first.old, self.store.staged
        if staged is not None and self.options.ignore_errors and document is not None and first.inserted is not None:
            staged.record_duplicate(self.collection.name, first.uuid, first.inserted)
        for pending in (first, *first.following):
            pending.old, pending.changes, pending.failed = document, False, False
            try:
                self._make(pending)
            except QueryError as error:
                if not self.options.ignore_errors or isinstance(error, MisorderedWriteError):
                    return error
                pending.failed = True
            if self.options.ignore_errors and pending.changes and self._offends(first, pending.new):
                pending.changes, pending.failed = False, True
            document = pending.new if pending.changes else document
        return None if document is first.old else self._mutation(first, document)

    def _offends(self, first: PendingWrite, document: Document | None) -> bool:
        """Whether one row's result must be skipped. The store would refuse all rows of the document together."""
        if self.store.violations.include(self.collection.name, first.uuid, document):
            return True
        if not first.following or (limits := self.store.limits) is None:
            return False
        return len(self._mutation(first, document).document or b"") > limits.document_bytes_max

    def _row_writes(self, first: PendingWrite, net: Mutation) -> RowWrites:
        if not first.following:
            return ((self._source(first), first.number, net),)
        *earlier, last = [pending for pending in (first, *first.following) if pending.changes]
        writes = [*[(one, self._mutation(first, one.new)) for one in earlier], (last, net)]
        return [(self._source(one), one.number, change) for one, change in writes]

    def _mutation(self, first: PendingWrite, document: Document | None) -> Mutation:
        if document is None:
            return Mutation(first.uuid, "", None, (first.version,))
        plain = without_system(document)
        if first.old is not None and first.stored is not None:
            plain = preserve_raw_values(plain, first.old, values.document_of(first.stored))
        name = first.key.name or ("" if document["_key"] == first.key.uuid else document["_key"])
        return Mutation(
            first.uuid, name, exact_json.encode(plain), (first.version,), first.merges and first.old is not None
        )

    def _make(self, pending: PendingWrite) -> None:
        old, key = pending.old, pending.key
        if pending.exists and old is None:
            detail = f'{self.collection.name} has no document "{key.name or key.uuid}"'
            raise QueryError(Number.DOCUMENT_NOT_FOUND, detail)
        made = pending.make(old)
        pending.changes = made is not old
        if made is None or made is old:
            pending.new = None if pending.exists is False else made
            return
        name = key.name or (old or {}).get("_key") or key.uuid
        pending.new = {"_key": name, "_id": f"{self.collection.name}/{name}", "_rev": old and old["_rev"], **made}

    def _send(
        self,
        batch: list[PendingWrite],
        changes: list[Mutation | QueryError | None],
        outdated: set[bytes],
        *,
        atomic: bool,
    ) -> list[PendingWrite]:
        """Send the mutations, and return the writes that conflicted."""
        writes: list[tuple[PendingWrite, Mutation]] = []
        for pending, change in zip(batch, changes, strict=True):
            if outdated and pending.uuid in outdated:
                # An unsatisfiable precondition, which also aborts the rest of its atomic batch.
                writes.append((pending, Mutation(pending.uuid, "", None, ())))
            elif isinstance(change, QueryError):
                raise change
            elif change is not None:
                writes.append((pending, change))
        if len(writes) == len(outdated):
            return [pending for pending, _ in writes]
        before = [pending.stored for pending, _ in writes]
        if self.store.staged is None:
            outcomes = self.store.write(self.collection, [change for _, change in writes], before, atomic=atomic)
        else:
            outcomes = self.store.stage(self.collection, list(starmap(self._row_writes, writes)), before)
        self.run.clear_shared()
        self._find_collection()
        conflicted = []
        for (pending, _), outcome in zip(writes, outcomes, strict=True):
            if outcome.status is WriteStatus.WRITTEN:
                self._record_written(pending, outcome)
            elif outcome.status not in (WriteStatus.TOO_LARGE, WriteStatus.REFUSED):
                conflicted.append(pending)
            elif outcome.refusal is not None and self._retries(pending, outcome.refusal):
                pending.postponed = True
            elif outcome.refusal is not None and not self.options.ignore_errors:
                raise RefusedWriteError(outcome.refusal)
            elif not self.options.ignore_errors:
                detail = f'"{pending.key.name or pending.key.uuid}" would be too large'
                raise QueryError(Number.DOCUMENT_TOO_LARGE, detail)
            else:
                pending.fail()
        return conflicted

    def _retries(self, pending: PendingWrite, refusal: Refusal) -> bool:
        """Whether a write that violates a constraint is postponed instead of failing."""
        return False

    def _record_written(self, first: PendingWrite, outcome: WriteOutcome) -> None:
        made = [pending for pending in (first, *first.following) if pending.changes]
        self.run.stats.writes_executed += len(made)
        for pending in made:
            if pending.new is not None:
                pending.new["_rev"] = str(outcome.version)
        last = made[-1]
        if outcome.document and last.new is not None:
            last.new = {name: last.new[name] for name in SYSTEM_ATTRIBUTES} | exact_json.decode_object(outcome.document)


def atomic_rows_max(run: Run, options: ModifyOptions) -> int:
    """Return the number of distinct documents to write beyond which an evaluation is certain not to be atomic."""
    assert isinstance(run.store, TrackingStore)
    buffer, may_skip = run.store.buffer, options.ignore_errors or options.version_attribute
    return sys.maxsize if buffer is None or may_skip else buffer.writes_max


def _coalesced(rows: Sequence[_Numbered], to_write: Callable[[Row], PendingWrite]) -> PendingWrite:
    """Return one write for the rows of a document, so that no other writer can come between two changes to it."""
    writes = []
    for number, row in rows:
        writes.append(pending := to_write(row))
        pending.number = number
    writes[0].following = writes[1:]
    return writes[0]


def _batches(writes: Iterable[PendingWrite]) -> Iterator[list[PendingWrite]]:
    """Yield batches of up to `BATCH_MAX` writes with distinct keys."""
    batch: dict[str, PendingWrite] = {}
    for pending in writes:
        if len(batch) == BATCH_MAX or pending.key.uuid in batch:
            yield list(batch.values())
            batch = {}
        batch[pending.key.uuid] = pending
    yield list(batch.values())


def _is_number(value: Any) -> TypeGuard[float]:
    return value.__class__ is int or value.__class__ is float


def without_system(document: Document) -> Document:
    """Return a document without its system attributes."""
    return {name: value for name, value in document.items() if name not in SYSTEM_ATTRIBUTES}


def merge(old: Document, change: Document, *, deep: bool) -> Document:
    """Merge one object into another; with `deep`, recursively."""
    merged = dict(old)
    for name, value in change.items():
        before = merged.get(name)
        if deep and value.__class__ is dict and before.__class__ is dict:
            value = merge(before, value, deep=True)
        merged[name] = value
    return merged


def preserve_raw_values(document: Document, old: Document, text: bytes | msgspec.Raw) -> Document:
    """Replace unchanged values with their original JSON, so that they stay byte for byte the same."""
    raw_values = _decode_shallow(text)
    written: Document = {}
    for name, value in document.items():
        before = old.get(name, _MISSING)
        if value is before:
            value = raw_values[name]
        elif value.__class__ is dict and before.__class__ is dict:
            value = preserve_raw_values(value, before, raw_values[name])
        written[name] = value
    return written


def without_nulls(document: Document, change: Document) -> Document:
    """Remove the attributes that a change set to null, recursively."""
    result = {}
    for name, value in document.items():
        changed = change.get(name)
        if value is None and name in change:
            continue
        result[name] = without_nulls(value, changed) if value.__class__ is dict and changed.__class__ is dict else value
    return result
