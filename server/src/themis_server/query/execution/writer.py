"""Documents that are written for rows: INSERT, UPDATE, REPLACE, REMOVE.

All rows are there before the first document is written, so what a query reads is not what it has just written. Changes
go out in batches, each conditional on the version that it was made from. A document that somebody else changes
meanwhile is read and changed again; if the query has read it, too, the query is evaluated again (`Conflict`).
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Any, Final, TypeGuard
from uuid import UUID

import msgspec
import orjson

from themis_server._generated.names import InvalidName, Key, key_of
from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.documents import SYSTEM_ATTRIBUTES, DocumentReader
from themis_server.query.execution.remainder import Remainder, Row
from themis_server.query.execution.scan import uuid_of
from themis_server.query.execution.tracking_store import TrackingStore
from themis_server.query.execution.write_log import BATCH_MAX, NOT_KEPT
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection, Mutation, WriteOutcome, WriteStatus
from themis_server.schema.keys import InvalidPrimaryKey, row_key
from themis_server.storage import values

Document = dict[str, Any]

_ATOMIC_TRIES: Final = 32
"""After so many conflicts a batch is written document by document: one that others write all the time would keep back
the rest for ever. What is left of several batches is at once; nobody could tell which documents belong together."""
_encode: Final = msgspec.json.Encoder().encode
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_ABSENT: Final = object()


class Conflict(Exception):
    """A document that the query has read and is about to write was changed: the query has to be evaluated again."""


class Pending(msgspec.Struct):
    """A document on its way: what it was, what it becomes (None: it goes), and the row that wanted it."""

    row: Row
    key: Key
    make: Callable[[Document | None], Document | None]
    """From what is there to what shall be; it returns the same object to leave that as it is."""
    exists: bool | None = None
    """Whether the document has to be there (or must not be); None: whichever."""
    premise: Callable[[Document | None], bool] | None = None
    """What has to hold of the document for this row to be meant for it. If not, the row is `postponed`."""
    following: Sequence[Pending] = ()
    """Later rows that change the same document: they are written as one."""
    number: int = 0
    """The place of its row among all."""
    old: Document | None = None
    stored: bytes | None = None
    """What the old document was read from; `NOT_KEPT` once the change is made of it, if the log has no room."""
    version: int = 0
    """That of the old document; 0 if there is none."""
    new: Document | None = None
    changes: bool = False
    failed: bool = False
    """Its error is ignored, and it yields no row."""
    postponed: bool = False

    @property
    def uuid(self) -> bytes:
        """That of the document."""
        return uuid_to_bytes(self.key.uuid)

    def yielded(self) -> Row:
        """Return (old, new, ...rest)."""
        return self.old, self.new, *self.row


class Writer:
    """Writes documents of one collection for the rows of a query."""

    def __init__(self, run: Run, collection: Collection, options: ModifyOptions, *, keeps: bool) -> None:
        """Prepare; `keeps`: somebody wants to know what documents were, and what they are."""
        assert isinstance(run.store, TrackingStore)
        self.run = run
        self.store = run.store
        self.keeps = keeps
        self.collection = collection
        self.options = options
        self.documents = DocumentReader(collection)
        self._find_collection()

    def _find_collection(self) -> None:
        """A collection that was not there when the query was planned may be by now."""
        if not self.collection.id:
            with self.store.untracked():
                self.collection = self.store.collection(self.collection.name) or self.collection

    def insert(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Create a document for each row (document, ...rest); yield (old, new, ...rest)."""
        done: list[Row] = []
        for batch in _batches(map(self._inserted, rows)):
            self.write(batch)
            done += [pending.yielded() for pending in batch if self.keeps and not pending.failed]
        return iter(done)

    def update(self, rows: Sequence[Row], *, replaces: bool) -> Iterator[Row]:
        """Change a document for each row (key, change, ...rest); yield (old, new, ...rest)."""
        return self._write_existing(rows, lambda row: self._updated(row, replaces=replaces))

    def remove(self, rows: Sequence[Row]) -> Iterator[Row]:
        """Remove a document for each row (key, ...rest); yield (old, null, ...rest)."""
        return self._write_existing(rows, self._removed)

    # What a row wants

    def _inserted(self, row: Row) -> Pending:
        document = self.checked(row[0])
        given = document.get("_key")
        plain = without_system(document)
        key = self._new_key(document, plain) if given is None else self.key(given)
        overwrite = self.options.overwrite

        def make(old: Document | None) -> Document:
            if old is None:
                return plain
            if overwrite == "conflict":
                detail = f"{self.collection.name}/{key.name or key.uuid} already exists"
                raise QueryError(Number.UNIQUE_CONSTRAINT_VIOLATED, detail)
            return old if overwrite == "ignore" else self.changed(old, document, replaces=overwrite == "replace")

        return Pending(row[1:], key, make, False if overwrite in ("conflict", "ignore") else None)

    def _new_key(self, document: Document, plain: Document) -> Key:
        """Return the key of a document that names none: that of its primary key, or a new uuid."""
        if self.collection.primary_key:
            with suppress(InvalidPrimaryKey):  # whoever checks the document says what is missing
                return row_key(document, self.collection.primary_key)
        log, name = self.store.log, self.collection.name
        if log.ahead(name) and (uuid := log.generated_uuid(name, _encode(plain))) is not None:
            return Key(uuid_from_bytes(uuid), "")
        return Key(str(UUID(int=self.run.key_random.getrandbits(128), version=4)), "")

    def _updated(self, row: Row, *, replaces: bool) -> Pending:
        key, change = row[0], self.checked(row[1])

        def make(old: Document | None) -> Document:
            assert old is not None
            self._check_revision(old, key)
            return self.changed(old, change, replaces=replaces)

        return Pending(row[2:], self.key_in(key), make, True)

    def _removed(self, row: Row) -> Pending:
        def make(old: Document | None) -> None:
            assert old is not None
            self._check_revision(old, row[0])

        return Pending(row[1:], self.key_in(row[0]), make, True)

    def changed(self, old: Document, change: Document, *, replaces: bool) -> Document:
        """Return what a change makes of a document: the same object, if the change has no greater version."""
        self._check_revision(old, change)
        if attribute := self.options.version_attribute:
            had, given = old.get(attribute), change.get(attribute)
            if _is_number(had) and _is_number(given) and given <= had:
                return old
        plain = without_system(change)
        return plain if replaces else self._merged(old, plain)

    def _check_revision(self, old: Document, given: Any) -> None:
        """Raise an error if revisions count, and a value names another one than this very document has."""
        if self.options.ignore_revisions or given.__class__ is not dict:
            return
        wanted = given.get("_rev")
        if wanted not in (None, old["_rev"]) and uuid_of(given.get("_key", old["_key"])) == uuid_of(old["_key"]):
            raise QueryError(Number.CONFLICT, f'"{old["_key"]}" is not at the revision {wanted} any more')

    def _merged(self, old: Document, change: Document) -> Document:
        """Return a document with a change merged into it, as the options say."""
        options = self.options
        merged = merge(without_system(old), change, deep=options.merge_objects)
        return merged if options.keep_null else without_nulls(merged, change)

    def checked(self, document: Any) -> Document:
        """Return what is to be written, or raise an error if it is no object."""
        if document.__class__ is not dict:
            raise QueryError(Number.DOCUMENT_TYPE_INVALID, "a document is an object")
        return document

    def key_in(self, value: Any) -> Key:
        """Return the key that a text is, or that a document has."""
        if value.__class__ is dict:
            value = value.get("_key")
            if value is None:
                raise QueryError(Number.KEY_MISSING, "the document has no _key, so nobody can tell which one is meant")
        return self.key(value)

    def key(self, value: Any) -> Key:
        """Return a key; raises an error if a value can be none."""
        if value.__class__ is not str:
            raise QueryError(Number.KEY_BAD, "a _key is a text")
        try:
            return key_of(value)
        except InvalidName as error:
            raise QueryError(Number.KEY_BAD, str(error)) from None

    # Writing

    def _write_existing(self, rows: Sequence[Row], wanted: Callable[[Row], Pending]) -> Iterator[Row]:
        """Write all there is, then yield the rows: whoever stops taking them stops no change."""
        remainder = self.store.remainder_of(self.collection)
        if remainder is not None and remainder.rows_max is not None:
            rows = rows[: remainder.rows_max]
        yielded: list[Row | None] = [()] * len(rows)
        done: list[bytes] = []
        postponed: list[bytes] = []
        for batch in _batches(self._by_document(rows, wanted)):
            self.write(batch, remainder)
            for first in batch:
                if first.postponed:
                    postponed.append(first.uuid)
                elif remainder is not None and remainder.has_limit:
                    done.append(first.uuid)
                for pending in (first, *first.following):
                    if first.postponed:
                        yielded[pending.number] = None
                    elif self.keeps and not pending.failed:
                        yielded[pending.number] = pending.yielded()
        if remainder is None:
            return (row for row in yielded if row)
        all_rows = remainder.take(yielded, done, postponed)
        if postponed:
            raise Conflict
        return iter(all_rows)

    def _by_document(self, rows: Sequence[Row], wanted: Callable[[Row], Pending]) -> Iterator[Pending]:
        """Yield what rows want of each document together: nobody can come between two changes of it."""
        firsts: dict[str, int] = {}
        later: dict[int, list[int]] = {}
        for number, row in enumerate(rows):
            if (at := firsts.setdefault(self.key_in(row[0]).uuid, number)) != number:
                later.setdefault(at, []).append(number)

        def numbered(number: int) -> Pending:
            pending = wanted(rows[number])
            pending.number = number
            return pending

        for number in firsts.values():
            first = numbered(number)
            first.following = [numbered(one) for one in later.get(number, ())]
            yield first

    def write(self, batch: list[Pending], remainder: Remainder | None = None) -> None:
        """Write documents of different keys. With a `remainder`, those that meet a conflict are `postponed`.

        Raises:
            Conflict: without one, if the query has read another version of a document.
        """
        left, tries = batch, 0
        earlier = 0 if remainder is None else _ATOMIC_TRIES if remainder.rows > BATCH_MAX else remainder.conflicts
        while left:
            if tries > 1:
                self.store.back_off()
            # A new document is written unseen; if there is one, it is read to say so.
            read = [pending for pending in left if tries or pending.exists is not False]
            self._read(read)
            changes = self._changes(left)
            outdated = self.store.outdated(self.collection, [one.uuid for one in read], [one.version for one in read])
            if outdated and remainder is None:
                raise Conflict
            atomic = not self.options.ignore_errors and earlier + tries < _ATOMIC_TRIES
            left = self._send(left, changes, outdated, atomic=atomic)
            tries += 1
            if remainder is not None:
                for pending in left:
                    pending.postponed = True
                break
        for first in batch:
            first.stored = None
            for pending in () if first.postponed else (first, *first.following):
                self.run.stats.writes_ignored += not pending.changes

    def _read(self, batch: list[Pending]) -> None:
        found: Sequence[bytes | None] = [None] * len(batch)
        if batch and self.collection.id:
            with self.store.untracked():
                found = self.store.fetch(self.collection, [pending.uuid for pending in batch])
        for pending, stored in zip(batch, found, strict=True):
            pending.stored, pending.version = stored, 0 if stored is None else values.version_of(stored)
            pending.old = None if stored is None else self.documents.whole(pending.uuid, stored)

    def _changes(self, batch: list[Pending]) -> list[Mutation | QueryError | None]:
        """Return what each document wants, and let go of the stored forms that the log could not keep."""
        changes, room = [], self.store.log.room
        for pending in batch:
            changes.append(self._change_or_error(pending))
            room -= len(pending.stored or b"")
            if room < 0 and pending.stored is not None:
                pending.stored = NOT_KEPT
        return changes

    def _change_or_error(self, first: Pending) -> Mutation | QueryError | None:
        """Return what is to be written, if anything. An error counts only if the document is not outdated."""
        if first.premise is not None and not first.premise(first.old):
            first.postponed = True
            return None
        document = first.old
        for pending in (first, *first.following):
            pending.old, pending.changes, pending.failed = document, False, False
            try:
                self._make(pending)
            except QueryError as error:
                if not self.options.ignore_errors:
                    return error
                pending.failed = True
            document = pending.new if pending.changes else document
        if document is first.old:
            return None
        if document is None:
            return Mutation(first.uuid, "", None, (first.version,))
        plain = without_system(document)
        if first.old is not None and first.stored is not None:
            plain = as_written(plain, first.old, values.document_of(first.stored))
        return Mutation(first.uuid, first.key.name, _encode(plain), (first.version,))

    def _make(self, pending: Pending) -> None:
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
        self, batch: list[Pending], changes: list[Mutation | QueryError | None], outdated: set[bytes], *, atomic: bool
    ) -> list[Pending]:
        """Write; return what has met a conflict."""
        wanted: list[tuple[Pending, Mutation]] = []
        for pending, change in zip(batch, changes, strict=True):
            if outdated and pending.uuid in outdated:
                # No version meets this, so what has to be written together with it is not written either.
                wanted.append((pending, Mutation(pending.uuid, "", None, ())))
            elif isinstance(change, QueryError):
                raise change
            elif change is not None:
                wanted.append((pending, change))
        if len(wanted) == len(outdated):
            return [pending for pending, _ in wanted]
        before = [pending.stored for pending, _ in wanted]
        ends = self.store.write(self.collection, [change for _, change in wanted], before, atomic=atomic)
        self.run.clear_shared()
        self._find_collection()
        again = []
        for (pending, _), ended in zip(wanted, ends, strict=True):
            if ended.status is WriteStatus.WRITTEN:
                self._written(pending, ended)
            elif ended.status is not WriteStatus.TOO_LARGE:
                again.append(pending)
            elif not self.options.ignore_errors:
                detail = f'"{pending.key.name or pending.key.uuid}" would be too large'
                raise QueryError(Number.DOCUMENT_TOO_LARGE, detail)
            else:
                for one in (pending, *pending.following):
                    one.changes, one.failed = False, True
        return again

    def _written(self, first: Pending, ended: WriteOutcome) -> None:
        made = [pending for pending in (first, *first.following) if pending.changes]
        self.run.stats.writes_executed += len(made)
        for pending in made:
            if pending.new is not None:
                pending.new["_rev"] = str(ended.version)
        last = made[-1]
        if ended.document and last.new is not None:
            last.new = {name: last.new[name] for name in SYSTEM_ATTRIBUTES} | orjson.loads(ended.document)


def _batches(wanted: Iterable[Pending]) -> Iterator[list[Pending]]:
    """Yield documents of different keys, as many at a time as are written at once."""
    batch: dict[str, Pending] = {}
    for pending in wanted:
        if len(batch) == BATCH_MAX or pending.key.uuid in batch:
            yield list(batch.values())
            batch = {}
        batch[pending.key.uuid] = pending
    yield list(batch.values())


def _is_number(value: Any) -> TypeGuard[float]:
    return value.__class__ is int or value.__class__ is float


def without_system(document: Document) -> Document:
    """Return a document without what the database says of it."""
    return {name: value for name, value in document.items() if name not in SYSTEM_ATTRIBUTES}


def merge(old: Document, change: Document, *, deep: bool) -> Document:
    """Return one object merged into another; `deep`: objects inside them, too."""
    merged = dict(old)
    for name, value in change.items():
        before = merged.get(name)
        if deep and value.__class__ is dict and before.__class__ is dict:
            value = merge(before, value, deep=True)
        merged[name] = value
    return merged


def as_written(document: Document, old: Document, text: bytes | msgspec.Raw) -> Document:
    """Return a document in which what comes from the old one is the text that it was read from, with all its digits."""
    texts = _texts(text)
    written: Document = {}
    for name, value in document.items():
        before = old.get(name, _ABSENT)
        if value is before:
            value = texts[name]
        elif value.__class__ is dict and before.__class__ is dict:
            value = as_written(value, before, texts[name])
        written[name] = value
    return written


def without_nulls(document: Document, change: Document) -> Document:
    """Return a document without the attributes that a change set to null, inside of objects, too."""
    kept = {}
    for name, value in document.items():
        changed = change.get(name)
        if value is None and name in change:
            continue
        kept[name] = without_nulls(value, changed) if value.__class__ is dict and changed.__class__ is dict else value
    return kept
