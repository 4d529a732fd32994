"""Executes UPSERT: update the first document that matches an example, or insert one.

Each row sees the writes of earlier rows, although writes are batched. Matches are found by the planned key lookup or
index, or else through a hash index that is built once and maintained from then on. A search with other conditions than
equalities runs as a subquery, after each row's write.

A row is written only if its document still matches, or its key is still free; otherwise the search is repeated. The
search is therefore not tracked as a read. If it finds nothing, its insert carries it to the commit (`missed_searches`).
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from itertools import islice
from operator import attrgetter, itemgetter
from typing import Any, Final, NamedTuple, TypeVar

from themis_server.indexes.secondary.range_reads import disjoint
from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.commit.retries import Conflict
from themis_server.query.documents.decoding import DocumentReader
from themis_server.query.documents.scan import ALL_KEYS, parse_key, scan_collection, uuid_of, uuids_of
from themis_server.query.errors import QueryError, Refusal
from themis_server.query.execution.upsert_search import IndexSearch, UpsertSearch
from themis_server.query.execution.writer import Writer
from themis_server.query.expressions.access import attribute
from themis_server.query.planner.steps import ModifyOptions
from themis_server.query.run import Run
from themis_server.query.store import Collection
from themis_server.query.values.canonical import Form, converter, key_as_text, key_in
from themis_server.query.values.order import fingerprint
from themis_server.query.writes.example_index import ExampleIndex, example_key
from themis_server.query.writes.missed_searches import MissedSearch, SearchValidator
from themis_server.query.writes.pending_write import Document, PendingWrite, Row
from themis_server.query.writes.write_log import BATCH_MAX
from themis_server.query.writes.write_set import BufferedWrites

T = TypeVar("T")
Path = tuple[str, ...]
_EXAMPLES_MAX: Final = 20_000
"""Up to so many input rows, the hash index has only the documents that they search for."""
_REJECTED_MAX: Final = 20_000
"""The hash index takes over once an index has returned so many more false candidates than there are documents."""
_LIMIT_BYTES_PER_UNCOMMITTED_ENTRY: Final = 1000
"""The index entry of an uncommitted write takes about 250 bytes. All may take a quarter of the memory limit."""


class _Upsert(NamedTuple):
    """An input row. `search` is the example's values, or without one a function that runs the search."""

    number: int
    search: Any
    document: Any
    update: Callable[[Document], Any]
    rest: Row
    key_bits: int
    """For a generated key. Each row draws them, so that a skipped row does not change the keys of the others."""


class _Examples:
    """Compares documents with examples, which are given as the values of some attribute paths."""

    def __init__(self, collection: Collection, paths: Sequence[Path], forms: Sequence[Form]) -> None:
        self._namespace = collection.namespace
        self._paths = paths
        self._converters = list(map(converter, forms)) if any(forms) else None

    def key(self, values: list[Any]) -> tuple[Any, ...]:
        return example_key(self.canonical(values))

    def canonical(self, values: list[Any]) -> list[Any]:
        if self._converters is None:
            return values
        return [convert(value, self._namespace) for convert, value in zip(self._converters, values, strict=True)]

    def values_of(self, document: Document | None) -> list[Any]:
        found = []
        for path in self._paths:
            value: Any = document
            for name in path:
                value = attribute(value, name)
            found.append(value)
        return found

    def of_stored(self, documents: DocumentReader, uuid: bytes, stored: bytes) -> list[Any]:
        return self.canonical(self.values_of(documents.whole(uuid, stored)))


class Upserter(Writer):
    """Creates or changes a document for each row: (search, document, update, ...rest)."""

    _needs_new = True
    _rejected = 0
    _documents = 0
    _search: UpsertSearch
    _keys: Callable[..., Any] | None = None
    _index: IndexSearch | None = None
    _validated_index: IndexSearch | None = None
    """It validates the searches, also if the hash index takes over."""

    def __init__(
        self,
        run: Run,
        collection: Collection,
        options: ModifyOptions,
        paths: Sequence[Path],
        forms: Sequence[Form],
        *,
        replaces: bool,
        returns_rows: bool,
        supplies_key: bool,
    ) -> None:
        """`supplies_key`: whether the example is the `_key` for a document to insert that has none."""
        super().__init__(run, collection, options, returns_rows=returns_rows)
        self._paths = paths
        self._supplies_key = supplies_key
        self._examples = _Examples(self.collection, paths, forms)
        self._replaces = replaces
        self._existed_at_planning = bool(collection.id)
        self._hash_index: ExampleIndex | None = None
        self._input = RowBuffer(run)
        self._batch: dict[bytes, tuple[PendingWrite, _Upsert]] = {}
        self._unwritten: set[Any] = set()
        """The example values of buffered writes, which the secondary index does not have yet."""
        self._taken: dict[int, str] = {}
        """For UPSERT FILTER, by row number: the revision of the document that occupied the key to insert."""
        self._refusals: dict[int, Refusal] = {}
        """By row number, the last violation of a constraint."""
        self._unused_keys: dict[Any, int] = {}
        """By example, the key of a skipped insert. The next one takes it, so that its known violations apply."""
        self._done = RowBuffer(run, (False,))

    def upsert(self, rows: RowBuffer, search: UpsertSearch, update: Callable[..., Any]) -> Iterator[Row]:
        """Process all rows, then yield (old, new, ...rest).

        A row has the arguments of `search` and of `update`.
        """
        self._input, self._search, self._keys = rows, search, search.keys
        if search.index is not None:
            self._validated_index = search.index(self.run)
            self._index = None if self._would_outgrow_memory() else self._validated_index
        source = self._read_ahead(iter(rows), itemgetter(0))
        for number, (values, document, arguments, *rest) in enumerate(source):
            self._rows_left = len(rows) - number
            example = values if self._paths else partial(search.matches, *values)
            self._upsert(_Upsert(number, example, document, partial(update, *arguments), tuple(rest), self._key_bits()))
        self._flush()
        return map(itemgetter(1), self._done)

    def _would_outgrow_memory(self) -> bool:
        """Whether a secondary index would: its entries for uncommitted writes do not spill, unlike the hash index."""
        spill, needed = self.run.spill, len(self._input) * _LIMIT_BYTES_PER_UNCOMMITTED_ENTRY
        return self.writes.spills and spill is not None and needed > spill.memory_bytes_max

    def _read_ahead(self, rows: Iterator[T], example_of: Callable[[T], list[Any]]) -> Iterator[T]:
        """Search for many rows in one round. A write may invalidate the results; then fewer are read ahead."""
        scatter, ahead, size = self.run.scatter, deque[T](), BATCH_MAX
        if scatter is None or not self.collection.id or (self._index is None and self._keys is None):
            yield from rows
            return
        while True:
            ahead.extend(islice(rows, max(size - len(ahead), 0)))
            if not ahead:
                return
            scatter.speculate(partial(self._search_all, list(map(example_of, islice(ahead, size)))))
            used, invalidations = 0, scatter.cache.invalidations
            while ahead and used < size and invalidations == scatter.cache.invalidations:
                used += 1
                yield ahead.popleft()
            size = min(4 * used, BATCH_MAX)

    def _search_all(self, examples: Sequence[list[Any]]) -> None:
        run = self.run.speculative()
        if self._keys is not None:
            uuids = [uuid for values in examples for uuid in _uuids(self._keys(run, *values)) or ()]
            run.store.fetch(self.collection, list(dict.fromkeys(uuids)))
        elif self._index is not None and self._search.index is not None:
            index = self._search.index(run)
            for values in examples:
                deque(index.candidates(values) or (), 0)

    def _upsert(self, row: _Upsert) -> None:
        if not self._paths:
            self._upsert_filtered(row)
        elif self._index is None or not self._upsert_indexed(self._index, row):
            found = self._find_match(row.search)
            # The hash index anticipates buffered writes, which may yet be skipped.
            if self.options.ignore_errors and (
                found in self._batch or self._examples.key(row.search) in self._unwritten
            ):
                self._flush()
                found = self._find_match(row.search)
            if found is None:
                self._create(row)
            else:
                self._update_match(found, "", row)
                self._unwritten.add(self._examples.key(row.search))

    def _upsert_indexed(self, index: IndexSearch, row: _Upsert) -> bool:
        """Process a row through the index. Returns False, and stops using the index, if it cannot answer."""
        values = row.search
        if self._examples.key(values) in self._unwritten:
            self._flush()
        old, rejected, is_outdated = None, 0, False
        with self.store.untracked():
            for uuid, stored in (found := index.candidates(values)) or ():
                if is_outdated := uuid in self._batch:
                    break
                if self._matches(candidate := self.documents.whole(uuid, stored), values):
                    old = candidate
                    break
                rejected += 1
        if is_outdated:
            self._flush()
            return self._upsert_indexed(index, row)
        if found is None or (rejected and self._is_unselective(rejected)):
            self._flush()
            self._index = None
            return False
        if old is None:
            self._create(row)
            self._unwritten.add(self._examples.key(self._examples.values_of(self.require_object(row.document))))
        else:
            pending = self._update_match(*parse_key(old["_key"]), row)
            with suppress(QueryError):  # raised again when the document is written
                self._unwritten.add(self._examples.key(self._examples.values_of(pending.make(old))))
        return True

    def _is_unselective(self, rejected: int) -> bool:
        """Count further false candidates; return whether all have cost more than a scan."""
        self._rejected += rejected
        if self._rejected > _REJECTED_MAX + self._documents:
            self._documents = self.writes.store.count(self.collection)
        return self._rejected > _REJECTED_MAX + self._documents

    def _upsert_filtered(self, row: _Upsert) -> None:
        """Process a row of UPSERT FILTER."""
        self._flush()
        missed = None
        with self.store.untracked():
            with self.store.watching(self.collection) as ranges:
                found = next(iter(row.search()), None)
            spans = disjoint([(index, *span) for index, some in ranges for span in some]) if found is None else ()
            if spans and (validator := self._validator()) is not None:
                missed = MissedSearch(spans, rejected=validator.digests_in(spans))
                if missed.rejected and self.run.scatter is not None:
                    self.run.scatter.read_anew()  # the first search may be older than those documents
                found = next(iter(row.search()), None) if missed.rejected else None
        if found is None:
            self._create(row, missed)
        else:
            pending = self._update_match(*parse_key(found["_key"]), row)
            pending.precondition = lambda old: old is not None and old["_rev"] == found["_rev"]

    # Searching

    def _find_match(self, values: list[Any]) -> bytes | None:
        """Return the uuid of the first document that matches the example."""
        if self._keys is not None:
            if (uuids := _uuids(self._keys(self.run, *values))) is not None:
                return self._with_key(values, uuids)
            self._flush()
            self._keys = None
        if self._hash_index is None:
            if len(self._input) == 1 and self._existed_at_planning:  # a scan can stop at the first match
                with self.store.untracked():
                    found = next(self._search.matches(*values), None)
                return None if found is None else parse_key(found["_key"])[0]
            is_small = len(self._input) <= _EXAMPLES_MAX and not self._input.is_spilled
            wanted = {self._examples.key(row[0]) for row in self._input.rows} if is_small else None
            self._hash_index = ExampleIndex(self.run.spill, wanted)
            with self.store.untracked():
                for uuid, stored in scan_collection(self.run, self.collection):
                    self._update_hash_index(uuid, self.documents.whole(uuid, stored))
        return self._hash_index.first(self._examples.canonical(values))

    def _with_key(self, values: list[Any], uuids: Sequence[bytes]) -> bytes | None:
        for uuid in uuids:
            if uuid in self._batch:
                self._flush()
            if self._matches(self._fetch(uuid), values):
                return uuid
        return None

    def _fetch(self, uuid: bytes) -> Document | None:
        (stored,) = self.store.fetch_to_write(self.collection, [uuid]) if self.collection.id else (None,)
        stored = stored if self.rows is None else self.rows.visible(uuid, stored)
        return None if stored is None else self.documents.whole(uuid, stored)

    def _matches(self, document: Document | None, values: list[Any]) -> bool:
        return document is not None and self._examples.key(self._examples.values_of(document)) == self._examples.key(
            values
        )

    def _update_hash_index(self, uuid: bytes, document: Document | None) -> None:
        """Update the hash index with a document's new state."""
        if self._hash_index is not None:
            self._hash_index.put(
                uuid, None if document is None else self._examples.canonical(self._examples.values_of(document))
            )

    def _with_identity(self, document: Document, key: str) -> Document:
        return {**document, "_key": key, "_id": f"{self.collection.name}/{key}"}

    # Writing

    def _validator(self) -> SearchValidator | None:
        writes, target = self.writes, self._target
        if target.search_validator is None and writes.validates_searches:
            example_of = partial(self._examples.of_stored, self.documents)
            target.search_validator = SearchValidator(
                writes.store, writes.findings, self.collection, example_of, self.run.spill, self.rows
            )
        return target.search_validator

    def _missed(self, values: list[Any]) -> MissedSearch | None:
        """Return the search for an example, if its insert has to validate it and can."""
        index = self._validated_index
        if index is None or not self.writes.validates_searches or not (spans := index.spans_to_validate(values)):
            return None
        return MissedSearch(spans, fingerprint(self._examples.canonical(values))) if self._validator() else None

    def _create(self, row: _Upsert, missed: MissedSearch | None = None) -> None:
        document = self.require_object(row.document)
        given = row.search[0] if self._supplies_key else None
        key = key_as_text(key_in(self.collection.name, given, self.store.namespace))
        if uuid_of(key) is not None and document.get("_key") is None and not self.collection.primary_key:
            document = {**document, "_key": key}  # or the next row with this key would not match it
        inherited = self._unused_keys.pop(self._examples.key(row.search), 0) if self._unused_keys else 0
        row = row._replace(key_bits=inherited) if inherited else row
        pending = self._prepare_insert((document, *row.rest), row.key_bits)
        pending.precondition = lambda old: old is None or self._is_another(old, row)
        pending.search = missed or self._missed(row.search)
        self._buffer(pending, row)
        self._update_hash_index(pending.uuid, self._with_identity(document, pending.key))

    def _is_another(self, old: Document, row: _Upsert) -> bool:
        """Whether the document that occupies the key to insert is not a match for the row."""
        if self._paths:
            return not self._matches(old, row.search)
        was_searched = self._taken.get(row.number) == old["_rev"]
        self._taken[row.number] = old["_rev"]
        return bool(was_searched)

    def _update_match(self, uuid: bytes, name: str, row: _Upsert) -> PendingWrite:
        pending = PendingWrite(
            row.rest, uuid, name, self._updater(row), True, lambda old: self._matches(old, row.search)
        )
        pending.merges = not self._replaces
        pending.inserted = row.document if row.document.__class__ is dict else None
        self._buffer(pending, row)
        if self._hash_index is not None and self._matches(old := self._fetch(pending.uuid), row.search):
            assert old is not None
            with suppress(QueryError):  # raised again when the document is written
                self._update_hash_index(pending.uuid, self._with_identity(pending.make(old) or {}, old["_key"]))
        return pending

    def _updater(self, row: _Upsert) -> Callable[[Document | None], Document]:
        """Return the function that updates a document. The expression may write, so it runs once per revision."""
        changes: dict[str, Any] = {}
        has_written = False

        def make(old: Document | None) -> Document:
            nonlocal has_written
            assert old is not None
            if old["_rev"] not in changes:
                if has_written:
                    raise Conflict
                writes = self.run.stats.writes_executed
                changes[old["_rev"]] = row.update(old)
                has_written = self.run.stats.writes_executed > writes
            return self.apply_change(old, self.require_object(changes[old["_rev"]]), replaces=self._replaces)

        return make

    def _buffer(self, pending: PendingWrite, row: _Upsert) -> None:
        if pending.uuid in self._batch or len(self._batch) >= BATCH_MAX:
            self._flush()
        pending.number = row.number
        self._batch[pending.uuid] = pending, row

    def _retries(self, pending: PendingWrite, refusal: Refusal) -> bool:
        """Search again after a new violation, which a concurrent insert of a match may have caused."""
        if isinstance(self.writes, BufferedWrites) or self._refusals.get(pending.number) == refusal:
            return False
        self._refusals[pending.number] = refusal
        self._hash_index = None
        return True

    def _flush(self) -> None:
        """Send the buffered writes, and retry the rows whose documents have changed."""
        while self._batch:
            batch, self._batch = list(self._batch.values()), {}
            self._unwritten.clear()
            self.write([pending for pending, _ in batch])
            retries = []
            for pending, row in batch:
                self._update_hash_index(
                    pending.uuid, pending.new if pending.changes and not pending.postponed else pending.old
                )
                if pending.new_match is not None:
                    self._update_hash_index(pending.new_match[0], self.documents.whole(*pending.new_match))
                if pending.postponed:
                    retries.append(row)
                    continue
                self._taken.pop(row.number, None)
                self._refusals.pop(row.number, None)
                if pending.failed and pending.has_fresh_key and self._paths:
                    self._unused_keys[self._examples.key(row.search)] = row.key_bits
                elif self.returns_rows and not pending.failed:
                    self._done.append((row.number, pending.output_row()))
            if retries:
                self.store.back_off()
                for row in self._read_ahead(iter(retries), attrgetter("search")):
                    self._upsert(row)


def _uuids(keys: Any) -> Sequence[bytes] | None:
    """Return the documents of a key lookup; None if any may match."""
    if keys.__class__ is list:
        return uuids_of(keys)
    return (uuid,) if (uuid := uuid_of(keys)) else None if keys is ALL_KEYS else ()
