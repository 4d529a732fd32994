"""Executes INSERT, UPDATE, REPLACE and REMOVE.

All input rows are buffered before the first write, on disk if necessary, so a query does not read its own writes.
Writes go to the write set in batches, each conditional on the version that it was computed from.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from itertools import compress, groupby, islice, repeat
from operator import is_not, itemgetter
from typing import Any, Final, TypeGuard

import msgspec

from themis_server._generated.names import InvalidName
from themis_server._generated.urn import uuid_from_bytes
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.retries import Conflict
from themis_server.query.documents.decoding import SYSTEM_ATTRIBUTES, DocumentReader
from themis_server.query.documents.scan import parse_key, uuid_of
from themis_server.query.errors import MisorderedError, Number, QueryError, Refusal, RefusedWriteError, duplicate_key
from themis_server.query.execution.new_keys import (
    derived_key,
    generate_key_values,
    lacks_key_values,
    random_uuid,
    with_sql_types,
)
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection, WriteOutcome, WriteStatus
from themis_server.query.update_operators import parse_changes, removed_from, with_operators
from themis_server.query.writes.pending_write import Document, PendingWrite, Row
from themis_server.query.writes.tracking_store import TrackingStore
from themis_server.query.writes.write_log import BATCH_MAX, NOT_RETAINED
from themis_server.schema.keys import InvalidPrimaryKey
from themis_server.storage import exact_json, values
from themis_server.storage.writes import Write, WriteOp

_Numbered = tuple[int, Row]

_decode_shallow: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_MISSING: Final = object()

_FIRST_BATCH: Final = 16
_BATCH_BYTES: Final = 8 << 20


class Writer:
    """Writes documents of one collection for the rows of a query."""

    _needs_new = False
    """Whether anything looks at the new documents."""
    _needs_old = True
    _rows_left = 1
    """How many rows may still need a new key."""
    _batch_bytes: int | None = None
    """The size of the last batch's old and new documents, if it decides `_batch_max`."""

    def __init__(self, run: Run, collection: Collection, options: ModifyOptions, *, returns_rows: bool) -> None:
        """`returns_rows`: whether later steps consume the output rows, with OLD and NEW."""
        self._batch_max = BATCH_MAX
        store = run.unrestricted
        assert isinstance(store, TrackingStore)
        assert store.writes is not None
        self.run = run
        self.store = store
        self.writes = store.writes
        self.returns_rows = returns_rows
        self.collection = collection
        self.options = options
        self._needs_new |= returns_rows or options.ignore_errors
        self.documents = DocumentReader(collection)
        if not self.collection.id:
            self._find_collection()
        self.rows = store.filter_of(collection)
        self._target = self.writes.begin_operation(self.collection)

    def _find_collection(self) -> None:
        """Resolve a collection that did not exist at planning time but may exist now."""
        with self.store.untracked():
            self.collection = self.store.collection(self.collection.name) or self.collection

    def insert(self, rows: RowBuffer) -> Iterator[Row]:
        """Create a document for each row (document, ...rest); yield (old, new, ...rest)."""
        if self.options.overwrite == "conflict" and len(rows) > atomic_rows_max(self.run, self.options):
            raise self.writes.too_many_rows()
        done, self._rows_left = RowBuffer(self.run), len(rows)
        self._begin_batches(rows)
        for batch in self._distinct_batches(map(self._prepare_insert, rows)):
            self._write_measured(batch)
            for pending in batch if self.returns_rows else ():
                if not pending.failed:
                    done.append(pending.output_row())
        return iter(done)

    def update(self, rows: RowBuffer, *, are_distinct: bool, replaces: bool) -> Iterator[Row]:
        """Change a document for each row (key, change, ...rest); yield (old, new, ...rest).

        `are_distinct`: whether the rows are known to name different documents.
        """
        return self._write_existing(rows, are_distinct, lambda row: self._prepare_update(row, replaces=replaces))

    def remove(self, rows: RowBuffer, *, are_distinct: bool, returns_old: bool = True) -> Iterator[Row]:
        """Remove a document for each row (key, ...rest); yield (old, null, ...rest)."""
        self._needs_old = returns_old or not self.options.ignore_revisions
        return self._write_existing(rows, are_distinct, self._prepare_remove)

    # From rows to pending writes

    def _prepare_insert(self, row: Row, key_bits: int | None = None) -> PendingWrite:
        document = self.require_object(row[0])
        given = document.get("_key")
        plain = without_system(document)
        known = self._row_key(plain, key_bits) if given is None else _given_key(given)
        uuid, name = known or self._random_key(plain, key_bits)
        overwrite = self.options.overwrite
        self._rows_left -= 1

        def make(old: Document | None) -> Document:
            if old is None:
                return plain
            if overwrite == "conflict":
                raise duplicate_key(self.collection.name, name or uuid_from_bytes(uuid))
            return old if overwrite == "ignore" else self.apply_change(old, document, replaces=overwrite == "replace")

        exists = False if overwrite in ("conflict", "ignore") else None
        is_fresh = known is None and not self.collection.primary_key
        return PendingWrite(
            row[1:], uuid, name, make, exists, merges=overwrite == "update", has_fresh_key=is_fresh, inserted=plain
        )

    def _row_key(self, plain: Document, key_bits: int | None) -> tuple[bytes, str] | None:
        """Return the key that a document's primary key gives it, if any."""
        if self.collection.primary_key or self.collection.key_generators:
            with suppress(InvalidPrimaryKey):  # schema validation will report the missing attribute
                if not lacks_key_values(self.collection, plain):
                    return derived_key(self.collection, plain)
                return self.writes.earlier_key(self._target, plain) or self._generate_row_key(plain, key_bits)
        return None

    def _generate_row_key(self, plain: Document, key_bits: int | None) -> tuple[bytes, str] | None:
        """The schema takes generated values from the name, which leaves the document the same in each evaluation."""
        bits = key_bits or self._key_bits()
        number = partial(self.writes.key_numbers.number, self.collection, key_bits=bits, rows_left=self._rows_left)
        generated = generate_key_values(self.collection, plain, bits, self.run.now_ms, number)
        key = derived_key(self.collection, plain | generated)
        if key is not None and not key[1]:
            plain |= generated
        return key

    def _random_key(self, plain: Document, key_bits: int | None) -> tuple[bytes, str]:
        return self.writes.earlier_key(self._target, plain) or (random_uuid(key_bits or self._key_bits()), "")

    def _key_bits(self) -> int:
        return self.writes.key_bits(self._target)

    def _prepare_update(self, row: Row, *, replaces: bool) -> PendingWrite:
        key, change = row[0], self.require_object(row[1])

        def make(old: Document | None) -> Document:
            assert old is not None
            self._check_revision(old, key)
            return self.apply_change(old, change, replaces=replaces)

        return PendingWrite(row[2:], *target_key(key), make, True, merges=not replaces)

    def _prepare_remove(self, row: Row) -> PendingWrite:
        def make(old: Document | None) -> None:
            assert old is not None
            self._check_revision(old, row[0])

        return PendingWrite(row[1:], *target_key(row[0]), make, True)

    def apply_change(self, old: Document, change: Document, *, replaces: bool) -> Document:
        """Apply a change to a document. Returns the same object if `versionAttribute` rejects the change."""
        self._check_revision(old, change)
        if attribute := self.options.version_attribute:
            current, given = old.get(attribute), change.get(attribute)
            if _is_number(current) and _is_number(given) and given <= current:
                return old
        return without_system(change) if replaces else self._merge(old, change)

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
            changed = with_operators(without_system(old), without_system(change), dict(self.collection.sql_types))
            if self.rows is not None:
                self._require_visible(removed_from(parse_changes(exact_json.encode(without_system(change)))), old)
            return self.require_object(without_system(changed))
        if not options.keep_null:
            self._require_visible([name for name, value in change.items() if value is None], old)
        merged = without_system(merge(old, change, deep=options.merge_objects))
        return merged if options.keep_null else without_nulls(merged, change)

    def _require_visible(self, removed: list[str], old: Document) -> None:
        if self.rows is not None and (why := self.rows.refuse_removal(removed, old)):
            raise RefusedWriteError(Refusal("forbidden", why, {}))

    def require_object(self, document: Any) -> Document:
        """Return the document with its SQL types, or raise an error if it is not an object."""
        if document.__class__ is not dict:
            raise QueryError(Number.DOCUMENT_TYPE_INVALID, "a document must be an object")
        return with_sql_types(self.collection, document) if self.collection.sql_types else document

    # Writing

    def _write_existing(
        self, rows: RowBuffer, are_distinct: bool, to_write: Callable[[Row], PendingWrite]
    ) -> Iterator[Row]:
        """Apply all writes before returning any row, so that abandoning the rows cancels no write."""
        remainder = self.store.remainder_of(self.collection)
        count = len(rows) if remainder is None or remainder.rows_max is None else min(len(rows), remainder.rows_max)
        if are_distinct and count > atomic_rows_max(self.run, self.options):
            raise self.writes.too_many_rows()  # the input was cut short, so this must never commit
        numbered, is_ordered = islice(enumerate(rows), count), are_distinct or count == 1
        output = RowBuffer(self.run, () if is_ordered else (False,)) if remainder is None else remainder.output
        documents = zip(numbered) if is_ordered else self._by_document(numbered, is_large=rows.is_spilled)
        writes = map(partial(_coalesced, to_write), documents)
        self._begin_batches(rows)
        while batch := list(islice(writes, self._batch_max)):
            self._write_measured(batch)
            finished = batch if remainder is None else remainder.record(batch)
            for first in finished if self.returns_rows else ():
                for pending in (first, *first.following):
                    if not pending.failed:
                        output.append((pending.number, pending.output_row()))
        if remainder is not None and not remainder.end_evaluation(count):
            raise Conflict
        return map(itemgetter(1), output)

    def _by_document(self, rows: Iterable[_Numbered], *, is_large: bool) -> Iterable[Sequence[_Numbered]]:
        """Group rows by their document, in the order of each document's first row."""
        keyed = ((target_key(row[0])[0].hex(), (number, row)) for number, row in rows)
        if not is_large:
            documents: dict[str, list[_Numbered]] = {}
            for uuid, row in keyed:
                documents.setdefault(uuid, []).append(row)
            return documents.values()
        together = groupby(RowBuffer(self.run, (False,)).extend(keyed), itemgetter(0))
        groups = ([row for _, row in group] for _, group in together)
        return map(itemgetter(1), RowBuffer(self.run, (False,)).extend((group[0][0], group) for group in groups))

    def _begin_batches(self, rows: RowBuffer) -> None:
        if self.writes.may_have_large_documents(is_input_spilled=rows.is_spilled):
            self._batch_max, self._batch_bytes = _FIRST_BATCH, 0

    def _distinct_batches(self, writes: Iterable[PendingWrite]) -> Iterator[list[PendingWrite]]:
        batch: dict[bytes, PendingWrite] = {}
        for pending in writes:
            if len(batch) == self._batch_max or pending.uuid in batch:
                yield list(batch.values())
                batch = {}
            batch[pending.uuid] = pending
        yield list(batch.values())

    def _write_measured(self, batch: list[PendingWrite]) -> None:
        """A batch is in memory several times over, so one of large documents must be short."""
        self.write(batch)
        if self._batch_bytes is not None:
            fitting = _BATCH_BYTES * len(batch) // (self._batch_bytes or 1)
            self._batch_max, self._batch_bytes = max(min(fitting, 4 * self._batch_max, BATCH_MAX), 1), 0

    def write(self, batch: list[PendingWrite]) -> None:
        """Write documents with distinct keys; raises `Conflict` and `NotAtomic`.

        If a streamed write meets a concurrent change, its document is read and modified again.
        """
        writes, target, remaining = self.writes, self._target, batch
        while remaining:
            read = [one for one in remaining if one.exists is not False or writes.needs_read(target, one, self.options)]
            if not self._needs_old:
                read = self._take_scanned_versions(read)
            if read:
                self._read(read)
            errors = self._make_records(remaining)
            outdated = writes.outdated(target, read)
            for first, error in errors:
                if first.uuid not in outdated:  # otherwise it may be an effect of the outdated read
                    raise error
                first.fail()
            for first in read if outdated else ():
                if first.uuid in outdated:
                    writes.mark_stale(target, first)
            if self._batch_bytes is not None:
                self._batch_bytes += sum([len(one.record.document) for one in remaining if one.record is not None])
            remaining = self._send([first for first in remaining if first.record is not None])
        for first in batch:
            first.stored = first.record = None
            if not first.postponed and (first.following or not first.changes):
                self.run.stats.writes_ignored += sum([not pending.changes for pending in (first, *first.following)])

    def _take_scanned_versions(self, batch: list[PendingWrite]) -> list[PendingWrite]:
        """Base removals on the versions that the query has seen, and return those whose documents must be read."""
        if (seen := self.writes.scanned_versions(self.collection.name)) is None:
            return batch
        unknown = []
        for pending, version in zip(batch, seen.versions_of([one.uuid for one in batch]), strict=True):
            if version is not None and version > 0:
                pending.old, pending.stored, pending.version = {}, NOT_RETAINED, version
            else:
                unknown.append(pending)
        return unknown

    def _read(self, batch: list[PendingWrite]) -> None:
        uuids = [pending.uuid for pending in batch]
        found = self.store.fetch_to_write(self.collection, uuids) if self.collection.id else [None] * len(batch)
        if self._batch_bytes is not None:
            self._batch_bytes += sum(map(len, filter(None, found)))
        # Records lack the hidden fields, which the commit adds. Before-images are filtered when they are read again.
        visible = found if self.rows is None else map(self.rows.visible, uuids, found)
        for pending, stored, shown in zip(batch, found, visible, strict=True):
            if shown is None:
                pending.stored, pending.version, pending.old = None, 0, None
            else:
                pending.stored, pending.version = stored, values.version_of(shown)
                pending.old = self.documents.whole(pending.uuid, shown)

    def _make_records(self, batch: list[PendingWrite]) -> list[tuple[PendingWrite, QueryError]]:
        """Compute the records, release the before-images that are of no use, and return the errors."""
        errors, room = [], self.writes.before_images_room
        for first in batch:
            first.record = None
            if first.precondition is not None and not first.precondition(first.old):
                first.postponed = True
                continue
            try:
                self._make_record(first)
            except QueryError as error:
                errors.append((first, error))
            if first.stored is not None and (room := room - len(first.stored)) < 0:
                first.stored = NOT_RETAINED
        return errors

    def _make_record(self, first: PendingWrite) -> None:
        """Apply the rows of one document in turn."""
        if self.options.ignore_errors and first.old is not None and first.inserted is not None:
            self.writes.record_duplicate(self._target, first.uuid, first.inserted)
        last = first if self._apply(first, first) else None
        for pending in first.following:
            pending.old = first.old if last is None else last.new
            last = pending if self._apply(first, pending) else last
        if last is not None:
            first.record = self._record(first, last)
        if first.following and self.writes.keeps_steps:
            first.steps = [(one, self._record(first, one)) for one in (first, *first.following) if one.changes]

    def _apply(self, first: PendingWrite, pending: PendingWrite) -> bool:
        """Compute the new document of one row, and return whether the row changes anything."""
        old, pending.changes, pending.failed = pending.old, False, False
        try:
            if pending.exists and old is None:
                raise QueryError(Number.DOCUMENT_NOT_FOUND, f'{self.collection.name} has no document "{pending.key}"')
            made = pending.made = pending.make(old)
        except QueryError as error:
            if not self.options.ignore_errors or isinstance(error, MisorderedError):
                raise
            pending.failed = True
            return False
        if made is None or made is old:
            pending.new = None if pending.exists is False else made
        elif self._needs_new or first.following:
            name = pending.name or (pending.key if old is None else old["_key"])
            pending.new = {"_key": name, "_id": f"{self.collection.name}/{name}", "_rev": old and old["_rev"], **made}
        if self.options.ignore_errors and made is not old and self._offends(first, pending):
            pending.failed = True
            return False
        pending.changes = made is not old
        return pending.changes

    def _offends(self, first: PendingWrite, pending: PendingWrite) -> bool:
        """Whether one row's result must be skipped. The store would refuse all rows of the document together."""
        if self.writes.findings.violations.include(self.collection.name, first.uuid, pending.new):
            return True
        bytes_max = self.writes.limits.document_bytes_max
        return bool(first.following) and len(self._record(first, pending).document) > bytes_max

    def _record(self, first: PendingWrite, last: PendingWrite) -> Write:
        """Return the net effect of the rows of a document, up to `last`."""
        if (document := last.made) is None:
            return Write(WriteOp.DELETE, self._target.number, first.uuid, b"", (first.version,))
        if first.old is not None and first.stored is not None:
            document = preserve_raw_values(document, first.old, values.document_of(first.stored))
        if not (name := first.name or last.name) and last.old is not None and last.old["_key"] != first.key:
            name = last.old["_key"]
        return Write(
            WriteOp.PUT, self._target.number, first.uuid, exact_json.encode(document), (first.version,), name=name
        )

    def _send(self, batch: list[PendingWrite]) -> list[PendingWrite]:
        """Add records to the write set, and return the writes to try again."""
        if not batch:
            return batch
        outcomes = self.writes.write(self._target, self.collection, batch, self.options)
        self.run.clear_shared()
        if not self.collection.id:
            self._find_collection()
        conflicted = []
        for pending, outcome in zip(batch, outcomes, strict=True):
            if outcome.status is WriteStatus.WRITTEN:
                if self._needs_new or pending.following:
                    self._record_written(pending, outcome)
                else:
                    self.run.stats.writes_executed += 1
            elif outcome.status not in (WriteStatus.TOO_LARGE, WriteStatus.REFUSED):
                pending.conflicts += 1
                if self.store.remainder_of(self.collection) is None and pending.new_match is None:
                    conflicted.append(pending)
                else:
                    pending.postponed = True
            elif outcome.refusal is not None and self._retries(pending, outcome.refusal):
                pending.postponed = True
            elif outcome.refusal is not None and not self.options.ignore_errors:
                raise RefusedWriteError(outcome.refusal)
            elif not self.options.ignore_errors:
                raise QueryError(Number.DOCUMENT_TOO_LARGE, f'"{pending.key}" would be too large')
            else:
                pending.fail()
        if conflicted and conflicted[0].conflicts > 1:
            self.store.back_off()
        return conflicted

    def _retries(self, pending: PendingWrite, refusal: Refusal) -> bool:
        """Whether a write that violates a constraint is postponed instead of failing."""
        return False

    def _record_written(self, first: PendingWrite, outcome: WriteOutcome) -> None:
        last = first
        for pending in (first, *first.following):
            if pending.changes:
                last = pending
                self.run.stats.writes_executed += 1
                if pending.new is not None:
                    pending.new["_rev"] = str(outcome.version)
        if outcome.document and last.new is not None:
            last.new = {name: last.new[name] for name in SYSTEM_ATTRIBUTES} | exact_json.decode_object(outcome.document)


def atomic_rows_max(run: Run, options: ModifyOptions) -> int:
    """Return the number of distinct documents to write beyond which an evaluation is certain not to be atomic."""
    store = run.unrestricted
    assert isinstance(store, TrackingStore)
    assert store.writes is not None
    return sys.maxsize if options.ignore_errors or options.version_attribute else store.writes.rows_max


def target_key(value: Any) -> tuple[bytes, str]:
    """Return the uuid and the name of a key that is given as a string or as a document's `_key`."""
    if value.__class__ is dict:
        value = value.get("_key")
        if value is None:
            raise QueryError(Number.KEY_MISSING, "the document has no _key to identify it")
    return _given_key(value)


def _given_key(value: Any) -> tuple[bytes, str]:
    """Return the uuid and the name of a key; raises an error if it is invalid."""
    if value.__class__ is not str:
        raise QueryError(Number.KEY_BAD, "_key must be a string")
    try:
        return parse_key(value)
    except InvalidName as error:
        raise QueryError(Number.KEY_BAD, str(error)) from None


def _coalesced(to_write: Callable[[Row], PendingWrite], rows: Sequence[_Numbered]) -> PendingWrite:
    """Return one write for the rows of a document, so that no other writer can come between two changes to it."""
    number, row = rows[0]
    first = to_write(row)
    first.number = number
    if len(rows) > 1:
        first.following = list(map(partial(_coalesced, to_write), zip(rows[1:])))
    return first


def _is_number(value: Any) -> TypeGuard[float]:
    return value.__class__ is int or value.__class__ is float


def without_system(document: Document) -> Document:
    """Return a document without its system attributes."""
    plain = document.copy()
    for name in plain.keys() & SYSTEM_ATTRIBUTES:
        del plain[name]
    return plain


def merge(old: Document, change: Document, *, deep: bool) -> Document:
    """Merge one object into another; with `deep`, recursively."""
    merged = old | change
    for name, value in change.items() if deep and dict in map(type, change.values()) else ():
        if value.__class__ is dict and old.get(name).__class__ is dict:
            merged[name] = merge(old[name], value, deep=True)
    return merged


def preserve_raw_values(document: Document, old: Document, text: bytes | msgspec.Raw) -> Document:
    """Replace unchanged values with their original JSON, so that they stay byte for byte the same."""
    raw_values = _decode_shallow(text)
    differs = map(is_not, document.values(), map(old.get, document, repeat(_MISSING)))
    changed = dict(compress(document.items(), differs))
    for name, value in changed.items() if dict in map(type, changed.values()) else ():
        if value.__class__ is dict and old.get(name).__class__ is dict:
            changed[name] = preserve_raw_values(value, old[name], raw_values[name])
    return dict(zip(document, map(raw_values.get, document), strict=True)) | changed


def without_nulls(document: Document, change: Document) -> Document:
    """Remove the attributes that a change set to null, recursively."""
    result = {}
    for name, value in document.items():
        changed = change.get(name)
        if value is None and name in change:
            continue
        result[name] = without_nulls(value, changed) if value.__class__ is dict and changed.__class__ is dict else value
    return result
