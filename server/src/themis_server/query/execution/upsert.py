"""UPSERT: the first document that is like an example is changed; if there is none, one is created.

Each row sees what the rows before it have written, although that goes out in parts. Documents are found by an index of
the collection, if one fits; else by one that is made when the first row comes and kept up as documents change.

A row is written only if its document is still like the example, or its key still free. Otherwise it looks again, so the
search is no read that the whole query would have to be evaluated again for.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import takewhile
from typing import Any, NamedTuple

from themis_server._generated.urn import uuid_from_bytes
from themis_server.indexes.secondary.entries import Field, Index, parse_field
from themis_server.query.errors import QueryError
from themis_server.query.execution.access import attribute
from themis_server.query.execution.index_scan import Indexed
from themis_server.query.execution.remainder import Row
from themis_server.query.execution.scan import as_stored, scanned, uuid_of
from themis_server.query.execution.tracking_store import TrackingStore
from themis_server.query.execution.write_log import BATCH_MAX
from themis_server.query.execution.writer import Conflict, Document, Pending, Writer
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.arrays import key_of
from themis_server.storage.pages import Pair
from themis_server.storage.references import EDGE_ENDPOINTS

Path = tuple[str, ...]


class _Upsert(NamedTuple):
    """A row. `search` is the values of its example, or what looks for a document by any condition."""

    number: int
    search: Any
    document: Any
    update: Callable[[Document], Any]
    rest: Row


class Upserter(Writer):
    """Creates or changes a document for each row: (search, document, update, ...rest)."""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        options: ModifyOptions,
        paths: Sequence[Path],
        *,
        replaces: bool,
        keeps: bool,
    ) -> None:
        super().__init__(run, collection, options, keeps=keeps)
        self._paths = paths
        self._replaces = replaces
        self._key_at = paths.index(("_key",)) if ("_key",) in paths else None
        self._index = _ByIndex.over(run, self.collection, paths)
        self._by_values: dict[Any, dict[str, None]] | None = None
        self._values: dict[str, Any] = {}
        self._batch: dict[str, tuple[Pending, _Upsert]] = {}
        self._unwritten: set[Any] = set()
        """What the documents have in the paths that are not written yet, for who looks them up by an index."""
        self._taken: dict[int, str] = {}
        """By the numbers of rows with a condition: the revision of the document that had the key to be inserted."""
        self._done: dict[int, Row] = {}

    def upsert(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Carry out all rows, then yield (old, new, ...rest)."""
        for number, (search, document, update, *rest) in enumerate(rows):
            self._upsert(_Upsert(number, search, document, update, tuple(rest)))
        self._flush()
        return iter([self._done[number] for number in sorted(self._done)])

    def _upsert(self, row: _Upsert) -> None:
        if not self._paths:
            self._upsert_met(row)
        elif self._index is None or not self._upsert_indexed(self._index, row):
            found = self._like(row.search)
            if found is None:
                self._create(row)
            else:
                self._change_found(found, row)

    def _upsert_indexed(self, index: _ByIndex, row: _Upsert) -> bool:
        """Carry out a row by an index; False if that does not say, and then it is asked no more."""
        values = row.search
        if _key_of(values) in self._unwritten:
            self._flush()
        found = index.found(values)
        if found is not None and any(uuid_from_bytes(uuid) in self._batch for uuid, _ in found):
            self._flush()
            found = index.found(values)
        if found is None:
            self._flush()
            self._index = None
            return False
        documents = [self.documents.whole(uuid, stored) for uuid, stored in found]
        old = next((one for one in documents if self._is_like(one, values)), None)
        if old is None:
            self._create(row)
            self._unwritten.add(_key_of(self._values_of(self.checked(row.document))))
        else:
            pending = self._change_found(old["_key"], row)
            with suppress(QueryError):  # it will be raised when the document is written
                self._unwritten.add(_key_of(self._values_of(pending.make(old))))
        return True

    def _upsert_met(self, row: _Upsert) -> None:
        """Carry out a row whose search looks for a document by any condition."""
        self._flush()
        with self.store.untracked():
            found = next(iter(row.search()), None)
        if found is None:
            self._create(row)
        else:
            pending = self._change_found(found["_key"], row)
            pending.premise = lambda old: old is not None and old["_rev"] == found["_rev"]

    # Finding

    def _like(self, values: list[Any]) -> str | None:
        """Return the key of the first document that is like the example."""
        if self._key_at is not None:
            return self._with_key(values, self._key_at)
        if self._by_values is None:
            self._by_values = {}
            with self.store.untracked():
                for uuid, stored in scanned(self.run, self.collection):
                    self._note(uuid_from_bytes(uuid), self.documents.whole(uuid, stored))
        found = self._by_values.get(_key_of(values))
        return next(iter(found)) if found else None

    def _with_key(self, values: list[Any], key_at: int) -> str | None:
        uuid = uuid_of(values[key_at])
        if uuid is None:
            return None
        text = uuid_from_bytes(uuid)
        if text in self._batch:
            self._flush()
        return text if self._is_like(self._fetched(uuid), values) else None

    def _fetched(self, uuid: bytes) -> Document | None:
        with self.store.untracked():
            (stored,) = self.store.fetch(self.collection, [uuid]) if self.collection.id else (None,)
        return None if stored is None else self.documents.whole(uuid, stored)

    def _is_like(self, document: Document | None, values: list[Any]) -> bool:
        return document is not None and _key_of(self._values_of(document)) == _key_of(values)

    def _values_of(self, document: Document | None) -> list[Any]:
        found = []
        for path in self._paths:
            value: Any = document
            for name in path:
                value = attribute(value, name)
            found.append(value)
        return found

    def _note(self, uuid: str, document: Document | None) -> None:
        """Keep the index up with a document as it is from here on."""
        if self._by_values is None:
            return
        key, before = None if document is None else _key_of(self._values_of(document)), self._values.pop(uuid, None)
        if before is not None and before != key:
            del self._by_values[before][uuid]
        if key is not None:
            self._values[uuid] = key
            self._by_values.setdefault(key, {})[uuid] = None

    # Writing

    def _create(self, row: _Upsert) -> None:
        document = self.checked(row.document)
        is_by_key = list(self._paths) == [("_key",)] and uuid_of(row.search[0]) is not None
        if is_by_key and document.get("_key") is None and not self.collection.primary_key:
            document = {**document, "_key": row.search[0]}  # or the next such row would not find it
        pending = self._inserted((document, *row.rest))
        pending.premise = lambda old: old is None or self._is_another(old, row)
        self._put_off(pending, row)
        self._note(pending.key.uuid, {**document, "_key": pending.key.name or pending.key.uuid})

    def _is_another(self, old: Document, row: _Upsert) -> bool:
        """Whether the document that has the key to be inserted is not one that the row looks for."""
        if self._paths:
            return not self._is_like(old, row.search)
        was_searched = self._taken.get(row.number) == old["_rev"]
        self._taken[row.number] = old["_rev"]
        return bool(was_searched)

    def _change_found(self, found: str, row: _Upsert) -> Pending:
        pending = Pending(row.rest, self.key(found), self._maker(row), True, lambda old: self._is_like(old, row.search))
        self._put_off(pending, row)
        if self._by_values is not None and self._is_like(old := self._fetched(pending.uuid), row.search):
            assert old is not None
            with suppress(QueryError):  # it will be raised when the document is written
                self._note(pending.key.uuid, {**(pending.make(old) or {}), "_key": old["_key"]})
        return pending

    def _maker(self, row: _Upsert) -> Callable[[Document | None], Document]:
        """Return what changes a document. Its expression is evaluated once for a revision: it may write, too."""
        changes: dict[str, Any] = {}
        has_written = False

        def make(old: Document | None) -> Document:
            nonlocal has_written
            assert old is not None
            if old["_rev"] not in changes:
                if has_written:
                    raise Conflict
                written = self.store.log.written
                changes[old["_rev"]] = row.update(old)
                has_written = self.store.log.written > written
            return self.changed(old, self.checked(changes[old["_rev"]]), replaces=self._replaces)

        return make

    def _put_off(self, pending: Pending, row: _Upsert) -> None:
        if pending.key.uuid in self._batch or len(self._batch) >= BATCH_MAX:
            self._flush()
        self._batch[pending.key.uuid] = pending, row

    def _flush(self) -> None:
        """Write what was put off. Rows whose documents are not what they were look again."""
        while self._batch:
            batch, self._batch = list(self._batch.values()), {}
            self._unwritten.clear()
            self.write([pending for pending, _ in batch])
            again = []
            for pending, row in batch:
                self._note(pending.key.uuid, pending.new if pending.changes and not pending.postponed else pending.old)
                if pending.postponed:
                    again.append(row)
                elif self.keeps and not pending.failed:
                    self._done[row.number] = pending.yielded()
            if again:
                self.store.back_off()
            for row in again:
                self._upsert(row)


class _ByIndex:
    """Finds documents that are like an example by an index."""

    def __init__(self, run: Run, collection: Collection, index: Index, places: Sequence[int]) -> None:
        self._indexed = Indexed(run, collection, as_stored, index, is_joined=not run.store.has_all_data)
        self._places = places
        assert isinstance(run.store, TrackingStore)
        self._store = run.store

    @classmethod
    def over(cls, run: Run, collection: Collection, paths: Sequence[Path]) -> _ByIndex | None:
        """Return what uses the index that knows most of some paths; None if there is none."""
        if ("_key",) in paths:
            return None
        best: tuple[Index, list[int]] | None = None
        for index in collection.indexes:
            fields = [] if index.is_geo else [parse_field(field) for field in index.fields]
            known = list(takewhile(lambda field: field.names in paths and _is_plain(field), fields))
            if known and (best is None or len(known) > len(best[1])):
                best = index, [paths.index(field.names) for field in known]
        return None if best is None else cls(run, collection, *best)

    def found(self, values: Sequence[Any]) -> list[Pair] | None:
        """Return the documents that may be like an example; None: the index does not say, or they are too many."""
        with self._store.untracked():
            pairs = self._indexed.found([[values[place]] for place in self._places])
            return None if pairs is None else list(pairs)


def _is_plain(field: Field) -> bool:
    """Whether an index has the values of a field as documents have them."""
    return not field.each and field.names[0] not in EDGE_ENDPOINTS


def _key_of(values: list[Any]) -> Any:
    return tuple([key_of(value) for value in values])
