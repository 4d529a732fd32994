"""The indexes of a shard: entries are written with the documents that have them.

An index holds the entries of exactly the documents whose uuids are below its cursor. Writes keep that so, and `Fill`
moves the cursor on. So an index is built while everything else goes on, and whatever comes in between (a crash, a
snapshot, another leader) finds all there is to know in the state.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from operator import itemgetter
from typing import Any, Final, NamedTuple

import msgspec
import orjson

from themis_server.indexes.secondary import layouts
from themis_server.indexes.secondary.entries import EntryExtractor as EntryReader
from themis_server.indexes.secondary.layouts import COMPLETE, IndexLayout, IndexState
from themis_server.statemachine.changes import Change
from themis_server.statemachine.command import Fill, SetIndexes
from themis_server.storage import attributes, keys
from themis_server.storage.engine import Overlay, Reader

_UUID_BYTES: Final = 16
_FILL_BYTES: Final = 4 << 20
"""A `Fill` ends early with the document that brings it to this."""


_WritePlain = Callable[[bytes, bytes | None, bytes | None, dict[bytes, bytes | None]], bool]
"""Writes entries of plain indexes, unless a value is out of the ordinary: see `themis_native.EntryWriter`."""


class _Kept:
    """An index while it is written to."""

    __slots__ = ("built", "entries", "excerpt", "prefix", "texts_of")

    def __init__(self, prefix: bytes, built: IndexState, reader: EntryReader, names: Sequence[str]) -> None:
        self.prefix = prefix
        self.built = built
        self.entries = reader.entries
        self.excerpt = reader.covering_value if built.index.stored else None
        self.texts_of = itemgetter(*map(names.index, built.index.attributes))
        """Picks what its entries are made of from the attributes with these `names`."""

    def rows_of(self, entities: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
        """Return the keys and values that entities have in it, given their keys and stored forms."""
        names, prefix, entries, excerpt = self.built.index.attributes, self.prefix, self.entries, self.excerpt
        texts = attributes.text_reader(names).scan().columns([stored for _, stored in entities])
        documents: list[dict[str, Any]] = [{} for _ in entities]
        for name, column in zip(names, texts, strict=True):
            for document, value in zip(documents, _values(column), strict=True):
                document[name] = value
        return [
            (prefix + entry + key[-_UUID_BYTES:], value)
            for (key, stored), document in zip(entities, documents, strict=True)
            for value in [excerpt(stored) if excerpt else b""]
            for entry in entries(document)
        ]


class _Indexed(NamedTuple):
    """The indexes of a collection, and the attributes that they are made of: nothing else of a document is parsed."""

    kept: Sequence[_Kept]
    names: tuple[str, ...]
    read: Callable[[bytes], tuple[bytes, ...]]
    """Returns their texts, given a stored entity."""
    write_plain: _WritePlain | None = None
    """Keeps those that are plain and built: all but the `others`."""
    others: Sequence[_Kept] = ()


_NO_INDEXES: Final = _Indexed([], (), lambda _: ())


def _writer(kept: Sequence[_Kept]) -> _WritePlain | None:
    """Return what writes the entries of those indexes that are plain; None if there are none."""
    plain = [(one.prefix, index.fields, index.sparse) for one in kept if (index := one.built.index).is_plain]
    return attributes.entry_writer(plain).write if plain else None


def _values(texts: Sequence[bytes]) -> list[Any]:
    found: list[Any] = orjson.loads(b"[%b]" % b",".join(texts))
    return found


class Filled(NamedTuple):
    """What a `Fill` took into an index."""

    entities: int = 0
    entries: int = 0


class Indexes:
    """Keeps the indexes of a shard."""

    def __init__(self, shard: int, reader: Reader, *, legacy_geo: bool) -> None:
        self._shard = shard
        self._legacy_geo = legacy_geo
        self._layouts: dict[int, IndexLayout] = {}
        self._indexed: dict[int, _Indexed] = {}
        for key, stored in reader.scan(*keys.indexes_range(shard)):
            self._take_up(int.from_bytes(key[-4:]), layouts.decode(stored))

    def _take_up(self, collection: int, layout: IndexLayout) -> None:
        self._layouts[collection] = layout
        names = tuple(dict.fromkeys([name for built in layout.built for name in built.index.attributes]))
        kept = [
            _Kept(
                keys.index_prefix(self._shard, collection, built.index.number),
                built,
                EntryReader(built.index, layout.namespace, legacy_geo=layout.legacy_geo),
                names,
            )
            for built in layout.built
        ]
        complete = [one for one in kept if one.built.is_complete]
        others = [one for one in kept if not (one.built.is_complete and one.built.index.is_plain)]
        self._indexed[collection] = _Indexed(kept, names, attributes.text_reader(names).row, _writer(complete), others)

    def _store(self, collection: int, layout: IndexLayout, overlay: Overlay) -> None:
        self._layouts[collection] = layout
        overlay.put(keys.indexes(self._shard, collection), layouts.encode(layout))

    def _clear(self, collection: int, index: int, overlay: Overlay) -> None:
        prefix = keys.index_prefix(self._shard, collection, index)
        overlay.delete_range(prefix, keys.after_prefix(prefix))

    def _first_cursor(self, collection: int, overlay: Overlay) -> bytes:
        is_empty = next(overlay.scan(*keys.entity_range(self._shard, collection), 1), None) is None
        return COMPLETE if is_empty else b""

    # Commands

    def rebuild_geo(self, overlay: Overlay) -> None:
        """Write the entries of `rules.GEO_SHAPES` from here on, and empty the indexes that may have older ones.

        `Fill` builds them again; queries do not use an index that is incomplete. An index over a latitude and a
        longitude has only points, whose entries are the same.
        """
        self._legacy_geo = False
        for collection, layout in sorted(self._layouts.items()):
            built = list(layout.built)
            for at, index in enumerate([one.index for one in built]):
                if index.is_geo and len(index.fields) == 1:
                    self._clear(collection, index.number, overlay)
                    built[at] = IndexState(index, self._first_cursor(collection, overlay))
            rebuilt = msgspec.structs.replace(layout, built=tuple(built), legacy_geo=False)
            self._store(collection, rebuilt, overlay)
            self._take_up(collection, rebuilt)

    def set(self, command: SetIndexes, overlay: Overlay) -> None:
        """Take over which indexes a collection has; what others had is removed."""
        collection = command.collection
        layout = self._layouts.get(collection, IndexLayout())
        if command.revision <= layout.revision:
            return
        known = {built.index.number: built for built in layout.built}
        wanted = {index.number for index in command.indexes}
        for number in known.keys() - wanted:
            self._clear(collection, number, overlay)
        new = self._first_cursor(collection, overlay)
        built = tuple([known.get(index.number, IndexState(index, new)) for index in command.indexes])
        layout = IndexLayout(command.revision, command.namespace, built, self._legacy_geo)
        self._store(collection, layout, overlay)
        self._take_up(collection, layout)

    def fill(self, command: Fill, overlay: Overlay) -> Filled:
        """Take the next entities into an index."""
        collection = command.collection
        indexed = self._indexed.get(collection, _NO_INDEXES)
        kept = next((one for one in indexed.kept if one.built.index.number == command.index), None)
        if kept is None or kept.built.is_complete:
            return Filled()
        start, end = keys.entity_range(self._shard, collection)
        taken, size = [], 0
        for pair in overlay.scan(start + kept.built.cursor, end, command.entities):
            taken.append(pair)
            size += len(pair[1])
            if size >= _FILL_BYTES:
                break
        others, pending = taken, overlay.pending
        pending_before = len(pending)
        if (write_plain := _writer([kept])) is not None:
            others = [
                (key, stored) for key, stored in taken if not write_plain(key[-_UUID_BYTES:], None, stored, pending)
            ]
        if others:
            pending.update(kept.rows_of(others))
        filled = Filled(len(taken), len(pending) - pending_before)
        if len(taken) < command.entities and size < _FILL_BYTES:
            kept.built = IndexState(kept.built.index, COMPLETE)
        elif taken:
            kept.built = IndexState(kept.built.index, taken[-1][0][-_UUID_BYTES:] + b"\0")
        layout = msgspec.structs.replace(self._layouts[collection], built=tuple([one.built for one in indexed.kept]))
        self._store(collection, layout, overlay)
        if kept.built.is_complete:  # writes keep it in another way from now on
            self._take_up(collection, layout)
        return filled

    # What writes do

    def take(self, change: Change, overlay: Overlay) -> None:
        """Write the entries that a document has now, and remove those that it has no more."""
        write, before, after, _ = change
        kept, names, read, write_plain, others = self._indexed.get(write.collection, _NO_INDEXES)
        uuid = write.uuid
        if write_plain is not None and write_plain(uuid, before, after, overlay.pending):
            kept = others
        if not kept:
            return
        reached = [one for one in kept if uuid < one.built.cursor]
        if not reached:
            return
        had_texts, has_texts = None if before is None else read(before), None if after is None else read(after)
        if had_texts and has_texts:
            reached = [
                one
                for one in reached
                if one.texts_of(had_texts) != one.texts_of(has_texts)
                # Those texts do not tell null from nothing.
                or (one.excerpt and before and after and one.covering_value(before) != one.covering_value(after))
            ]
            if not reached:
                return
        old = None if had_texts is None else dict(zip(names, _values(had_texts)))  # noqa: B905 - a keyword is slow
        new = None if has_texts is None else dict(zip(names, _values(has_texts)))  # noqa: B905
        pending = overlay.pending
        for index in reached:
            had = () if old is None else index.entries(old)
            has = () if new is None else index.entries(new)
            for entry in had:
                if entry not in has:
                    pending[index.prefix + entry + uuid] = None
            excerpt = index.covering_value(after) if index.excerpt and after else b""
            for entry in has:
                if entry not in had or index.excerpt:
                    pending[index.prefix + entry + uuid] = excerpt

    def settle(self, overlay: Overlay) -> None:
        """Do nothing: the entries are in the write already."""

    def undo(self) -> None:
        """Do nothing: the entries go with the write."""

    def drop(self, collection: int, _version: int, overlay: Overlay) -> None:
        """Remove all indexes of a collection."""
        if self._layouts.pop(collection, None) is not None:
            del self._indexed[collection]
            overlay.delete(keys.indexes(self._shard, collection))
            overlay.delete_range(*keys.entries_range(self._shard, collection))
