"""Documents that are written for rows: INSERT, UPDATE, REPLACE, REMOVE.

All rows are there before the first document is written, so what a query reads is not what it has just written. Changes
go out in parts; a document that somebody else changes meanwhile is read and changed again.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any, Final
from uuid import UUID

import msgspec
import orjson

from themis_server._generated.names import InvalidName, Key, key_of
from themis_server._generated.urn import uuid_to_bytes
from themis_server.models.relational.keys import NoKey, row_key
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.documents import SYSTEM, Documents
from themis_server.query.plan.steps import ChangeOptions
from themis_server.query.run import Run
from themis_server.query.store import Change, Collection, End
from themis_server.storage import values

Document = dict[str, Any]
Row = tuple[Any, ...]

_PART: Final = 1000
"""So many documents are written at once."""
_TRIES_MAX: Final = 20
_encode: Final = msgspec.json.Encoder().encode
_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_ABSENT: Final = object()


class Pending(msgspec.Struct):
    """A document on its way: what it was, what it becomes (None: it goes), and the row that wanted it."""

    row: Row
    key: Key
    make: Callable[[Document | None], Document | None]
    """From what is there to what shall be."""
    exists: bool | None = None
    """Whether the document has to be there (or must not be); None: whichever."""
    old: Document | None = None
    text: bytes = b""
    """What the old document was read from."""
    new: Document | None = None
    version: int = 0
    ignored: bool = False


class Writer:
    """Writes documents of one collection for the rows of a query."""

    def __init__(self, run: Run, collection: Collection, options: ChangeOptions, *, keeps: bool) -> None:
        """Prepare; `keeps`: somebody wants to know what documents were, and what they are."""
        self.run = run
        self.keeps = keeps
        self.collection = collection
        self.options = options
        self.documents = Documents(collection)

    def insert(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Create a document for each row (document, ...rest); yield (old, new, ...rest)."""
        return self._write(self._inserted(row) for row in rows)

    def update(self, rows: Iterable[Row], *, replaces: bool) -> Iterator[Row]:
        """Change a document for each row (key, change, ...rest); yield (old, new, ...rest)."""
        return self._write(self._updated(row, replaces=replaces) for row in rows)

    def remove(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Remove a document for each row (key, ...rest); yield (old, null, ...rest)."""
        return self._write(Pending(row[1:], self.key_in(row[0]), _gone, True) for row in rows)

    # What a row wants

    def _inserted(self, row: Row) -> Pending:
        document = self.checked(row[0])
        given = document.get("_key")
        key = self._new_key(document) if given is None else self.key(given)
        plain = without_system(document)
        overwrite = self.options.overwrite

        def make(old: Document | None) -> Document:
            if old is None or overwrite == "replace":
                return plain
            return self.merged(old, plain)

        return Pending(row[1:], key, make, False if overwrite in ("conflict", "ignore") else None)

    def _new_key(self, document: Document) -> Key:
        """Return the key of a document that names none: that of its primary key, or a new uuid."""
        if self.collection.primary_key:
            with suppress(NoKey):  # whoever checks the document says what is missing
                return row_key(document, self.collection.primary_key)
        return Key(str(UUID(int=self.run.random.getrandbits(128), version=4)), "")

    def _updated(self, row: Row, *, replaces: bool) -> Pending:
        key, change = row[0], self.checked(row[1])
        plain = without_system(change)
        wanted = None if self.options.ignore_revisions else (key.get("_rev") if key.__class__ is dict else None)

        def make(old: Document | None) -> Document:
            assert old is not None
            if wanted is not None and wanted != old["_rev"]:
                raise QueryError(Number.CONFLICT, f'"{old["_key"]}" is not at the revision {wanted} any more')
            return plain if replaces else self.merged(old, plain)

        return Pending(row[2:], self.key_in(key), make, True)

    def merged(self, old: Document, change: Document) -> Document:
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

    def _write(self, wanted: Iterable[Pending]) -> Iterator[Row]:
        """Write all there is, then yield the rows: whoever stops taking them stops no change."""
        done: list[Pending] = []
        part: dict[str, Pending] = {}
        for pending in wanted:
            if len(part) == _PART or pending.key.uuid in part:
                written = self.write(list(part.values()))
                done += written if self.keeps else ()
                part = {}
            part[pending.key.uuid] = pending
        done += self.write(list(part.values()))
        return iter([(pending.old, pending.new, *pending.row) for pending in done if not pending.ignored])

    def write(self, part: list[Pending]) -> list[Pending]:
        """Write documents of different keys; return them with what they were and are."""
        left = part
        for turn in range(_TRIES_MAX):
            if not left:
                return part
            # A new document is written unseen; if there is one, it is read to say so.
            self._read([pending for pending in left if turn or pending.exists is not False])
            changes = [self._change(pending) for pending in left]
            wanted = [(pending, change) for pending, change in zip(left, changes, strict=True) if change is not None]
            left = self._send(wanted)
        raise QueryError(
            Number.CONFLICT, f'"{left[0].key.name or left[0].key.uuid}" is being changed by others again and again'
        )

    def _read(self, part: list[Pending]) -> None:
        if not part or not self.collection.id:
            return
        found = self.run.store.fetch(self.collection, [uuid_to_bytes(pending.key.uuid) for pending in part])
        for pending, stored in zip(part, found, strict=True):
            pending.old, pending.text, pending.version = None, b"", 0
            if stored is not None:
                pending.text = values.document_of(stored)
                pending.old = self.documents.whole(uuid_to_bytes(pending.key.uuid), stored)
                pending.version = values.version_of(stored)

    def _change(self, pending: Pending) -> Change | None:
        """Return what is to be written; None if there is nothing to do."""
        try:
            self._check(pending)
            made = pending.make(pending.old)
        except QueryError:
            if not self.options.ignore_errors:
                raise
            self._ignore(pending)
            return None
        if pending.exists is False and pending.old is not None:
            self.run.stats.writes_ignored += 1
            pending.new = None
            return None
        uuid = uuid_to_bytes(pending.key.uuid)
        if made is None:
            pending.new = None
            return Change(uuid, "", None, (pending.version,))
        name = pending.key.name or (pending.old or {}).get("_key", "")
        key = name or pending.key.uuid
        pending.new = {"_key": key, "_id": f"{self.collection.name}/{key}", "_rev": None, **made}
        text = _encode(made if pending.old is None else as_written(made, pending.old, pending.text))
        pending.text = b""  # all rows are kept until the end; whoever tries again reads again
        return Change(uuid, pending.key.name, text, (pending.version,))

    def _check(self, pending: Pending) -> None:
        key, is_there = pending.key.name or pending.key.uuid, pending.old is not None
        if pending.exists and not is_there:
            raise QueryError(Number.DOCUMENT_NOT_FOUND, f'{self.collection.name} has no document "{key}"')
        if pending.exists is False and is_there and self.options.overwrite != "ignore":
            raise QueryError(Number.UNIQUE_CONSTRAINT_VIOLATED, f"{self.collection.name}/{key} already exists")

    def _ignore(self, pending: Pending) -> None:
        self.run.stats.writes_ignored += 1
        pending.ignored = True

    def _send(self, wanted: list[tuple[Pending, Change]]) -> list[Pending]:
        """Write; return what has to be tried again."""
        if not wanted:
            return []
        atomic = not self.options.ignore_errors
        store = self.run.store
        ends = store.write(self.collection, [change for _, change in wanted], atomic=atomic)
        self.run.forget()
        if not self.collection.id:
            self.collection = store.collection(self.collection.name) or self.collection
        again = []
        for (pending, _), ended in zip(wanted, ends, strict=True):
            if ended.end is End.WRITTEN:
                self.run.stats.writes_executed += 1
                if pending.new is not None:
                    if ended.document:
                        pending.new = {name: pending.new[name] for name in SYSTEM} | orjson.loads(ended.document)
                    pending.new["_rev"] = str(ended.version)
            elif ended.end is not End.TOO_LARGE:
                again.append(pending)
            elif self.options.ignore_errors:
                self._ignore(pending)
            else:
                raise QueryError(
                    Number.DOCUMENT_TOO_LARGE, f'"{pending.key.name or pending.key.uuid}" would be too large'
                )
        return again


def _gone(old: Document | None) -> None:
    return None


def without_system(document: Document) -> Document:
    """Return a document without what the database says of it."""
    return {name: value for name, value in document.items() if name not in SYSTEM}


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
