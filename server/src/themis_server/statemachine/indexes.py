"""The indexes of a shard: entries are written with the documents that have them.

An index holds the entries of exactly the documents whose uuids are below its cursor. Writes keep that so, and `Fill`
moves the cursor on. So an index is built while everything else goes on, and whatever comes in between (a crash, a
snapshot, another leader) finds all there is to know in the state.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

import msgspec
import orjson

from themis_server.statemachine.changes import Change
from themis_server.statemachine.command import Fill, SetIndexes
from themis_server.storage import attributes, keys, layouts, values
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.indexing import Reader as EntryReader
from themis_server.storage.layouts import COMPLETE, Built, Layout

_texts: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
_UUID_BYTES: Final = 16
_FILL_BYTES: Final = 4 << 20
"""A `Fill` ends early with the document that brings it to this."""


class _Kept:
    """An index while it is written to."""

    __slots__ = ("attributes", "built", "entries", "excerpt", "prefix")

    def __init__(self, prefix: bytes, built: Built, namespace: str) -> None:
        self.prefix = prefix
        self.built = built
        reader = EntryReader(built.index, namespace)
        self.entries = reader.entries
        self.excerpt = reader.excerpt if built.index.stored else None
        self.attributes = built.index.attributes
        """What its entries are made of, and nothing else."""

    def rows_of(self, entities: Sequence[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
        """Return the keys and values that entities have in it, given their keys and stored forms."""
        names, prefix, entries, excerpt = self.attributes, self.prefix, self.entries, self.excerpt
        texts = attributes.text_reader(names).scan().columns([stored for _, stored in entities])
        # By the parser that writes use, so that both make the same of a value.
        documents: list[dict[str, object]] = [{} for _ in entities]
        for name, column in zip(names, texts, strict=True):
            for document, value in zip(documents, orjson.loads(b"[%b]" % b",".join(column)), strict=True):
                document[name] = value
        return [
            (prefix + entry + key[-_UUID_BYTES:], value)
            for (key, stored), document in zip(entities, documents, strict=True)
            for value in [excerpt(stored) if excerpt else b""]
            for entry in entries(document)
        ]

    def differ(self, one: dict[str, msgspec.Raw], other: dict[str, msgspec.Raw]) -> bool:
        """Whether two documents may have other entries."""
        for name in self.attributes:  # noqa: SIM110 - `any` takes three times as long, for each write and index
            if one.get(name) != other.get(name):
                return True
        return False


class Indexes:
    """Keeps the indexes of a shard."""

    def __init__(self, shard: int, reader: Reader) -> None:
        self._shard = shard
        self._layouts: dict[int, Layout] = {}
        self._kept: dict[int, list[_Kept]] = {}
        for key, stored in reader.scan(*keys.indexes_range(shard)):
            self._take_up(int.from_bytes(key[-4:]), layouts.decode(stored))

    def _take_up(self, collection: int, layout: Layout) -> None:
        self._layouts[collection] = layout
        self._kept[collection] = [
            _Kept(keys.index_prefix(self._shard, collection, built.index.number), built, layout.namespace)
            for built in layout.built
        ]

    def _store(self, collection: int, layout: Layout, overlay: Overlay) -> None:
        self._take_up(collection, layout)
        overlay.put(keys.indexes(self._shard, collection), layouts.encode(layout))

    # Commands

    def set(self, command: SetIndexes, overlay: Overlay) -> None:
        """Take over which indexes a collection has; what others had is removed."""
        collection = command.collection
        layout = self._layouts.get(collection, Layout())
        if command.revision <= layout.revision:
            return
        known = {built.index.number: built for built in layout.built}
        wanted = {index.number for index in command.indexes}
        for number in known.keys() - wanted:
            prefix = keys.index_prefix(self._shard, collection, number)
            overlay.delete_range(prefix, keys.after_prefix(prefix))
        is_empty = next(overlay.scan(*keys.entity_range(self._shard, collection), 1), None) is None
        new = COMPLETE if is_empty else b""
        built = tuple([known.get(index.number, Built(index, new)) for index in command.indexes])
        self._store(collection, Layout(command.revision, command.namespace, built), overlay)

    def fill(self, command: Fill, overlay: Overlay) -> None:
        """Take the next entities into an index."""
        collection = command.collection
        kept = next((one for one in self._kept.get(collection, ()) if one.built.index.number == command.index), None)
        if kept is None or kept.built.is_complete:
            return
        start, end = keys.entity_range(self._shard, collection)
        taken, size = [], 0
        for pair in overlay.scan(start + kept.built.cursor, end, command.entities):
            taken.append(pair)
            size += len(pair[1])
            if size >= _FILL_BYTES:
                break
        overlay.pending.update(kept.rows_of(taken))
        cursor = kept.built.cursor
        if len(taken) < command.entities and size < _FILL_BYTES:
            cursor = COMPLETE
        elif taken:
            cursor = taken[-1][0][-_UUID_BYTES:] + b"\0"
        layout = self._layouts[collection]
        built = tuple([Built(one.index, cursor) if one.index.number == command.index else one for one in layout.built])
        self._store(collection, msgspec.structs.replace(layout, built=built), overlay)

    # What writes do

    def take(self, change: Change, overlay: Overlay) -> None:
        """Write the entries that a document has now, and remove those that it has no more."""
        write, before, after, _ = change
        kept = self._kept.get(write.collection)
        if not kept:
            return
        uuid = write.uuid
        reached = [one for one in kept if uuid < one.built.cursor]
        if not reached:
            return
        if before is not None and after is not None:
            had_texts, has_texts = _texts(values.document_of(before)), _texts(values.document_of(after))
            reached = [one for one in reached if one.differ(had_texts, has_texts)]
            if not reached:
                return
        old = None if before is None else orjson.loads(values.document_of(before))
        new = None if after is None else orjson.loads(values.document_of(after))
        pending = overlay.pending
        for index in reached:
            had = () if old is None else index.entries(old)
            has = () if new is None else index.entries(new)
            for entry in had:
                if entry not in has:
                    pending[index.prefix + entry + uuid] = None
            excerpt = index.excerpt(after) if index.excerpt and after else b""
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
            del self._kept[collection]
            overlay.delete(keys.indexes(self._shard, collection))
            overlay.delete_range(*keys.entries_range(self._shard, collection))
