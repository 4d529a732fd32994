"""Secondary index maintenance: index entries are written in the same batch as their documents.

An index holds entries for exactly the documents whose uuids are below its cursor. Writes preserve this invariant, and
`BackfillIndex` advances the cursor. Indexes are therefore built online, and a build resumes from the replicated state
after a crash, a snapshot or a leader change.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from operator import itemgetter
from typing import Any, Final, NamedTuple

import msgspec
import orjson

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import KEY
from themis_server.indexes.secondary.layouts import COMPLETE, IndexLayout, IndexState
from themis_server.query.indexing.extractor import EntryExtractor as EntryReader
from themis_server.query.indexing.extractor import document_key
from themis_server.statemachine.commands.command import BackfillIndex, SetIndexes
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.storage import attributes, exact_json, keys
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.keys import UUID_BYTES

PROVISIONAL: Final = 1
"""The revision of indexes that a bulk load sets before the catalog has them; any of the catalog is greater."""
_BACKFILL_BYTES: Final = 4 << 20
"""A `BackfillIndex` step ends early once it has read this many bytes."""


_WritePlain = Callable[[bytes, bytes | None, bytes | None, dict[bytes, bytes | None]], bool]
"""The native fast path for plain indexes. Returns False for unusual values: see `themis_native.EntryWriter`."""


class _ActiveIndex:
    """One index, with what is needed to compute its entries."""

    __slots__ = ("built", "covering_value", "entries", "extractor", "prefix", "raw_values")

    def __init__(self, prefix: bytes, built: IndexState, reader: EntryReader, names: Sequence[str]) -> None:
        self.prefix = prefix
        self.built = built
        self.extractor = reader
        self.entries = reader.entries
        self.covering_value = reader.covering_value if built.index.stored else None
        self.raw_values = itemgetter(*map(names.index, built.index.attributes))
        """Selects this index's attributes from a row of the attributes in `names`."""

    def rows_of(self, entities: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
        """Return the index keys and values for entities, given their keys and stored forms."""
        names, prefix, entries, covering_value = (
            self.built.index.attributes,
            self.prefix,
            self.entries,
            self.covering_value,
        )
        texts = attributes.text_reader(names).scan().columns([stored for _, stored in entities])
        documents: list[dict[str, Any]] = [{} for _ in entities]
        for name, column in zip(names, texts, strict=True):
            for document, value in zip(documents, _values(column), strict=True):
                document[name] = value
        if KEY in names:
            for (key, stored), document in zip(entities, documents, strict=True):
                document[KEY] = document_key(key[-UUID_BYTES:], stored)
        return [
            (prefix + entry + key[-UUID_BYTES:], value)
            for (key, stored), document in zip(entities, documents, strict=True)
            for value in [covering_value(stored) if covering_value else b""]
            for entry in entries(document)
        ]


class _CollectionIndexes(NamedTuple):
    """The indexes of a collection and the attributes they use. The rest of a document is not parsed."""

    indexes: Sequence[_ActiveIndex]
    names: tuple[str, ...]
    read: Callable[[bytes], tuple[bytes, ...]]
    """Returns the raw JSON of those attributes from a stored entity."""
    write_plain: _WritePlain | None = None
    """Maintains the indexes that are plain and fully built, that is, all but `others`."""
    others: Sequence[_ActiveIndex] = ()


_NO_INDEXES: Final = _CollectionIndexes([], (), lambda _: ())


def _writer(indexes: Sequence[_ActiveIndex]) -> _WritePlain | None:
    """Return the native entry writer for the plain indexes; None if there are none."""
    plain = [
        (active.prefix, index.fields, index.sparse, index.is_legacy)
        for active in indexes
        if (index := active.built.index).is_plain
    ]
    return attributes.entry_writer(plain).write if plain else None


def _values(texts: Sequence[bytes]) -> list[Any]:
    found: list[Any] = exact_json.decode_value(b"[%b]" % b",".join(texts))
    return found


def _with_key(
    texts: tuple[bytes, ...] | None, names: Sequence[str], uuid: bytes, stored: bytes | None
) -> tuple[bytes, ...] | None:
    """Add `_key` to a row of raw attributes: it is stored beside the document."""
    if texts is None or stored is None:
        return None
    at = names.index(KEY)
    return (*texts[:at], orjson.dumps(document_key(uuid, stored)), *texts[at + 1 :])


class BackfillProgress(NamedTuple):
    """How many entities and entries one `BackfillIndex` step added."""

    entities: int = 0
    entries: int = 0


class IndexMaintainer:
    """Maintains the secondary indexes of a shard."""

    def __init__(
        self, shard: int, reader: Reader | None, *, legacy_geo: bool, collections: Iterable[int] | None = None
    ) -> None:
        """With `collections`, it knows only their indexes."""
        self._shard = shard
        self._legacy_geo = legacy_geo
        self._layouts: dict[int, IndexLayout] = {}
        self._indexed: dict[int, _CollectionIndexes] = {}
        if reader is None:
            return
        if collections is None:
            for key, stored in reader.scan(*keys.indexes_range(shard)):
                self._load_layout(int.from_bytes(key[-4:]), layouts.decode(stored))
        for collection in collections or ():
            if (layout := reader.get(keys.indexes(shard, collection))) is not None:
                self._load_layout(collection, layouts.decode(layout))

    @classmethod
    def of_layout(cls, shard: int, collection: int, stored: bytes | None) -> IndexMaintainer:
        """Return one that knows only a stored layout, for `entries_of`."""
        maintainer = cls(shard, None, legacy_geo=False)
        maintainer._load_layout(collection, layouts.decode(stored))
        return maintainer

    def _load_layout(self, collection: int, layout: IndexLayout) -> None:
        self._layouts[collection] = layout
        names = tuple(dict.fromkeys([name for built in layout.built for name in built.index.attributes]))
        indexes = [
            _ActiveIndex(
                keys.index_prefix(self._shard, collection, built.index.number),
                built,
                EntryReader(built.index, layout.namespace, legacy_geo=layout.legacy_geo),
                names,
            )
            for built in layout.built
        ]
        complete = [active for active in indexes if active.built.is_complete]
        others = [active for active in indexes if not (active.built.is_complete and active.built.index.is_plain)]
        self._indexed[collection] = _CollectionIndexes(
            indexes, names, attributes.text_reader(names).row, _writer(complete), others
        )

    def _store(self, collection: int, layout: IndexLayout, overlay: Overlay) -> None:
        self._layouts[collection] = layout
        overlay.put(keys.indexes(self._shard, collection), layouts.encode(layout))

    def _clear(self, collection: int, index: int, overlay: Overlay) -> None:
        prefix = keys.index_prefix(self._shard, collection, index)
        overlay.delete_range(prefix, keys.after_prefix(prefix))

    def _first_cursor(self, collection: int, overlay: Overlay) -> bytes:
        is_empty = next(overlay.scan(*keys.entity_range(self._shard, collection), 1), None) is None
        return COMPLETE if is_empty else b""

    @property
    def is_building(self) -> bool:
        """Whether some index is incomplete."""
        return any(not built.is_complete for layout in self._layouts.values() for built in layout.built)

    def has_indexes(self, collection: int) -> bool:
        """Whether changes of a collection's entities must be passed to `on_changes`."""
        return bool(self._indexed.get(collection, _NO_INDEXES).indexes)

    def extractor(self, collection: int, index: int) -> EntryReader | None:
        """Return what computes the entries of a complete index; None if the shard has no such index."""
        for active in self._indexed.get(collection, _NO_INDEXES).indexes:
            if active.built.index.number == index and active.built.is_complete:
                return active.extractor
        return None

    def entries_of(self, collection: int, entities: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes | None]]:
        """Return the rows of all indexes, which must be complete, for some keys and stored forms; in no order."""
        indexed, unusual = self._indexed.get(collection, _NO_INDEXES), entities
        rows: dict[bytes, bytes | None] = {}
        if (write := indexed.write_plain) is not None:
            unusual = [(key, stored) for key, stored in entities if not write(key[-UUID_BYTES:], None, stored, rows)]
        for active in indexed.indexes:
            if left := entities if active in indexed.others else unusual:
                rows.update(active.rows_of(left))
        return list(rows.items())

    # Commands

    def rebuild_geo(self, overlay: Overlay) -> None:
        """Switch to the entry format of `rules.GEO_SHAPES`, and clear the indexes that may hold older entries.

        `BackfillIndex` rebuilds them; queries do not use an incomplete index. An index on a latitude and a longitude
        holds only points, whose entries are unchanged.
        """
        self._legacy_geo = False
        for collection, layout in sorted(self._layouts.items()):
            built = list(layout.built)
            for at, index in enumerate([build.index for build in built]):
                if index.is_geo and len(index.fields) == 1:
                    self._clear(collection, index.number, overlay)
                    built[at] = IndexState(index, self._first_cursor(collection, overlay))
            rebuilt = msgspec.structs.replace(layout, built=tuple(built), legacy_geo=False)
            self._store(collection, rebuilt, overlay)
            self._load_layout(collection, rebuilt)

    def set(self, command: SetIndexes, overlay: Overlay) -> None:
        """Set the indexes of a collection, and delete the entries of those that were removed."""
        collection = command.collection
        layout = self._layouts.get(collection, IndexLayout())
        if command.revision <= layout.revision:
            return
        known = {built.index.number: built for built in layout.built}
        wanted = {index.number for index in command.indexes}
        if layout.revision == PROVISIONAL:  # the catalog may have given a number to another index
            wanted = {built.index.number for built in layout.built if built.index in command.indexes}
        for number in known.keys() - wanted:
            del known[number]
            self._clear(collection, number, overlay)
        new = self._first_cursor(collection, overlay)
        built = tuple([known.get(index.number, IndexState(index, new)) for index in command.indexes])
        layout = IndexLayout(command.revision, command.namespace, built, self._legacy_geo)
        self._store(collection, layout, overlay)
        self._load_layout(collection, layout)

    def backfill(self, command: BackfillIndex, overlay: Overlay) -> BackfillProgress:
        """Add the next batch of entities to an index."""
        collection = command.collection
        indexed = self._indexed.get(collection, _NO_INDEXES)
        target = next((active for active in indexed.indexes if active.built.index.number == command.index), None)
        if target is None or target.built.is_complete:
            return BackfillProgress()
        start, end = keys.entity_range(self._shard, collection)
        batch, size = [], 0
        for pair in overlay.scan(start + target.built.cursor, end, command.entities):
            batch.append(pair)
            size += len(pair[1])
            if size >= _BACKFILL_BYTES:
                break
        others, pending = batch, overlay.pending
        pending_before = len(pending)
        if (write_plain := _writer([target])) is not None:
            others = [
                (key, stored) for key, stored in batch if not write_plain(key[-UUID_BYTES:], None, stored, pending)
            ]
        if others:
            pending.update(target.rows_of(others))
        progress = BackfillProgress(len(batch), len(pending) - pending_before)
        if len(batch) < command.entities and size < _BACKFILL_BYTES:
            target.built = IndexState(target.built.index, COMPLETE)
        elif batch:
            target.built = IndexState(target.built.index, batch[-1][0][-UUID_BYTES:] + b"\0")
        layout = msgspec.structs.replace(
            self._layouts[collection], built=tuple([active.built for active in indexed.indexes])
        )
        self._store(collection, layout, overlay)
        if target.built.is_complete:  # from now on writes can use the fast path
            self._load_layout(collection, layout)
        return progress

    # ChangeListener

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Write the new index entries of documents, and delete their obsolete ones."""
        for change in changes:
            if (indexed := self._indexed.get(change.write.collection)) is None:
                continue
            write_plain = indexed.write_plain
            is_plain_done = write_plain and write_plain(change.write.uuid, change.before, change.after, overlay.pending)
            if indexes := indexed.others if is_plain_done else indexed.indexes:
                self._write_entries(change, indexed, indexes, overlay)

    def _write_entries(
        self, change: EntityChange, indexed: _CollectionIndexes, indexes: Sequence[_ActiveIndex], overlay: Overlay
    ) -> None:
        uuid, before, after = change.write.uuid, change.before, change.after
        names, read = indexed.names, indexed.read
        affected = [active for active in indexes if uuid < active.built.cursor]
        if not affected:
            return
        old_raw, new_raw = None if before is None else read(before), None if after is None else read(after)
        if KEY in names:
            old_raw, new_raw = _with_key(old_raw, names, uuid, before), _with_key(new_raw, names, uuid, after)
        if old_raw and new_raw:
            affected = [
                active
                for active in affected
                if active.raw_values(old_raw) != active.raw_values(new_raw)
                # The raw values do not distinguish null from a missing attribute.
                or (
                    active.covering_value
                    and before
                    and after
                    and active.covering_value(before) != active.covering_value(after)
                )
            ]
            if not affected:
                return
        old = None if old_raw is None else dict(zip(names, _values(old_raw)))  # noqa: B905 - a keyword is slow
        new = None if new_raw is None else dict(zip(names, _values(new_raw)))  # noqa: B905
        pending = overlay.pending
        for index in affected:
            old_entries = () if old is None else index.entries(old)
            new_entries = () if new is None else index.entries(new)
            for entry in old_entries:
                if entry not in new_entries:
                    pending[index.prefix + entry + uuid] = None
            covering_value = index.covering_value(after) if index.covering_value and after else b""
            for entry in new_entries:
                if entry not in old_entries or index.covering_value:
                    pending[index.prefix + entry + uuid] = covering_value

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Remove all indexes of a collection."""
        if self._layouts.pop(collection, None) is not None:
            del self._indexed[collection]
            overlay.delete(keys.indexes(self._shard, collection))
            overlay.delete_range(*keys.entries_range(self._shard, collection))
