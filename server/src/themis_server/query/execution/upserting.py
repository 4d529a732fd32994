"""UPSERT: the first document that is like an example is changed; if there is none, one is created.

Each row sees what the rows before it have written, although that goes out in parts. Documents are found by an index of
the collection, if one fits; else by one that is made when the first row comes and kept up as documents change.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from itertools import takewhile
from typing import Any

from themis_server._generated.urn import uuid_from_bytes, uuid_to_bytes
from themis_server.query.errors import Number, QueryError
from themis_server.query.execution.access import attribute
from themis_server.query.execution.changing import Document, Pending, Row, Writer, without_system
from themis_server.query.execution.indexed import Indexed
from themis_server.query.execution.reading import as_stored, scanned, uuid_of
from themis_server.query.plan.steps import ChangeOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.arrays import key_of
from themis_server.storage.indexing import Field, Index, field_of
from themis_server.storage.pages import Pair
from themis_server.storage.references import ENDS

Path = tuple[str, ...]


class Upserter(Writer):
    """Creates or changes a document for each row: (values of the example, document, update, ...rest)."""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        options: ChangeOptions,
        paths: Sequence[Path],
        *,
        replaces: bool,
        keeps: bool,
    ) -> None:
        super().__init__(run, collection, options, keeps=keeps)
        self._paths = paths
        self._replaces = replaces
        self._key_at = paths.index(("_key",)) if ("_key",) in paths else None
        self._index = _ByIndex.over(run, collection, paths)
        self._by_values: dict[Any, dict[str, None]] | None = None
        self._values: dict[str, Any] = {}
        self._part: dict[str, Pending] = {}
        self._postponed: set[Any] = set()
        """What the documents have in the paths that are not written yet, for who looks them up by an index."""
        self._done: list[Pending] = []

    def upsert(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Carry out all rows, then yield (old, new, ...rest)."""
        for values, document, update, *rest in rows:
            if self._index is not None:
                self._upsert_indexed(self._index, values, document, update, tuple(rest))
                continue
            found = self._like(values)
            if found is None:
                self._create(document, tuple(rest))
            else:
                self._change_found(found, update, tuple(rest))
        return self._ended()

    def _upsert_indexed(
        self, index: _ByIndex, values: list[Any], document: Any, update: Callable[[Document], Any], row: Row
    ) -> None:
        """Carry out a row by an index; once that does not say, it is asked no more."""
        if _key_of(values) in self._postponed:
            self._flush()
        found = index.found(values)
        if found is not None and any(uuid_from_bytes(uuid) in self._part for uuid, _ in found):
            self._flush()
            found = index.found(values)
        if found is None:
            self._flush()
            self._index = None
            like = self._like(values)
            if like is None:
                self._create(document, row)
            else:
                self._change_found(like, update, row)
            return
        documents = [self.documents.whole(uuid, stored) for uuid, stored in found]
        old = next((one for one in documents if _key_of(self._values_of(one)) == _key_of(values)), None)
        if old is None:
            self._create(document, row)
            self._postponed.add(_key_of(self._values_of(self.checked(document))))
        else:
            self._change_found(old["_key"], update, row)
            with suppress(QueryError):  # it will be raised when the document is written
                self._postponed.add(_key_of(self._values_of(self._changed(update)(old))))

    def upsert_met(self, rows: Iterable[Row]) -> Iterator[Row]:
        """Carry out rows (search, document, update, ...rest), whose search looks for a document by any condition."""
        for search, document, update, *rest in rows:
            self._flush()
            found = next(iter(search()), None)
            if found is None:
                self._create(document, tuple(rest))
            else:
                self._change_found(found["_key"], update, tuple(rest))
        return self._ended()

    def _ended(self) -> Iterator[Row]:
        self._flush()
        return iter([(pending.old, pending.new, *pending.row) for pending in self._done if not pending.ignored])

    # Finding

    def _like(self, values: list[Any]) -> str | None:
        """Return the key of the first document that is like the example."""
        if self._key_at is not None:
            return self._with_key(values, self._key_at)
        if self._by_values is None:
            self._by_values = {}
            for uuid, stored in scanned(self.run, self.collection):
                self._note(uuid_from_bytes(uuid), self.documents.whole(uuid, stored))
        found = self._by_values.get(_key_of(values))
        return next(iter(found)) if found else None

    def _with_key(self, values: list[Any], key_at: int) -> str | None:
        uuid = uuid_of(values[key_at])
        if uuid is None:
            return None
        text = uuid_from_bytes(uuid)
        if text in self._part:
            self._flush()
        (stored,) = self.run.store.fetch(self.collection, [uuid]) if self.collection.id else (None,)
        if stored is None:
            return None
        document = self.documents.whole(uuid, stored)
        return text if _key_of(self._values_of(document)) == _key_of(values) else None

    def _values_of(self, document: Document) -> list[Any]:
        found = []
        for path in self._paths:
            value: Any = document
            for name in path:
                value = attribute(value, name)
            found.append(value)
        return found

    def _note(self, uuid: str, document: Document) -> None:
        """Keep the index up with a document as it is from here on."""
        if self._by_values is None:
            return
        key, before = _key_of(self._values_of(document)), self._values.get(uuid)
        if before is not None and before != key:
            del self._by_values[before][uuid]
        self._values[uuid] = key
        self._by_values.setdefault(key, {})[uuid] = None

    # Writing

    def _create(self, document: Any, row: Row) -> None:
        pending = self._inserted((document, *row))
        self._put_off(pending)
        self._note(pending.key.uuid, {"_key": pending.key.name or pending.key.uuid, **self.checked(document)})

    def _change_found(self, found: str, update: Callable[[Document], Any], row: Row) -> None:
        key = self.key(found)
        if key.uuid in self._part:
            self._flush()

        make = self._changed(update)
        pending = Pending(row, key, make, True)
        self._put_off(pending)
        if self._by_values is not None:
            uuid = uuid_to_bytes(key.uuid)
            (stored,) = self.run.store.fetch(self.collection, [uuid])
            if stored is None:
                raise QueryError(Number.CONFLICT, f'"{found}" was removed by somebody else meanwhile')
            old = self.documents.whole(uuid, stored)
            self._note(key.uuid, {**make(old), "_key": old["_key"]})

    def _changed(self, update: Callable[[Document], Any]) -> Callable[[Document | None], Document]:
        def make(old: Document | None) -> Document:
            assert old is not None
            change = without_system(self.checked(update(old)))
            return change if self._replaces else self.merged(old, change)

        return make

    def _put_off(self, pending: Pending) -> None:
        if pending.key.uuid in self._part or len(self._part) >= 1000:
            self._flush()
        self._part[pending.key.uuid] = pending

    def _flush(self) -> None:
        if self._part:
            written = self.write(list(self._part.values()))
            self._done += written if self.keeps else ()
            self._part = {}
            self._postponed.clear()


class _ByIndex:
    """Finds documents that are like an example by an index."""

    def __init__(self, run: Run, collection: Collection, index: Index, places: Sequence[int]) -> None:
        self._indexed = Indexed(run, collection, as_stored, index, is_joined=not run.store.has_all)
        self._places = places

    @classmethod
    def over(cls, run: Run, collection: Collection, paths: Sequence[Path]) -> _ByIndex | None:
        """Return what uses the index that knows most of some paths; None if there is none."""
        if ("_key",) in paths:
            return None
        best: tuple[Index, list[int]] | None = None
        for index in collection.indexes:
            fields = [] if index.is_geo else [field_of(field) for field in index.fields]
            known = list(takewhile(lambda field: field.names in paths and _is_plain(field), fields))
            if known and (best is None or len(known) > len(best[1])):
                best = index, [paths.index(field.names) for field in known]
        return None if best is None else cls(run, collection, *best)

    def found(self, values: Sequence[Any]) -> list[Pair] | None:
        """Return the documents that may be like an example; None: the index does not say, or they are too many."""
        pairs = self._indexed.found([[values[place]] for place in self._places])
        return None if pairs is None else list(pairs)


def _is_plain(field: Field) -> bool:
    """Whether an index has the values of a field as documents have them."""
    return not field.each and field.names[0] not in ENDS


def _key_of(values: list[Any]) -> Any:
    return tuple([key_of(value) for value in values])
