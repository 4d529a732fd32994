"""Writes a shard's history (see `history_format`).

Every change either gets a record or leaves a gap in its collection, so a reader can always tell what it lacks.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import groupby, repeat
from operator import add, attrgetter
from typing import Final

from msgspec.structs import replace
from xxhash import xxh3_64_digest

from themis_server.statemachine import rules
from themis_server.statemachine.commands.command import CHANGED, Outcome
from themis_server.statemachine.commands.history import (
    CloseExtents,
    CloseSegment,
    DropHistory,
    EraseHistory,
    HistoryCommand,
    TrimExtents,
    TrimHistory,
    WriteLabel,
)
from themis_server.statemachine.contents.changes import EntityChange
from themis_server.statemachine.history import erasure
from themis_server.statemachine.history import history_format as stored
from themis_server.statemachine.history.extents import ExtentWriter, OpenExtent, delete_if_any
from themis_server.statemachine.history.history_format import (
    Directory,
    Extent,
    Kind,
    Part,
    Segment,
    Single,
    TimeIndexEntry,
    encode,
    pack_row_key,
    single_id,
)
from themis_server.statemachine.state.machine import MachineState
from themis_server.statemachine.version import to_unix_ms
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.values import unpack_version

_CREATED, _UPDATED, _DELETED = _KINDS = tuple(map(int, Kind))
_COLLECTION, _UUID, _VERSION = map(attrgetter, ("write.collection", "write.uuid", "version"))
_USER, _BEGAN_MS = map(attrgetter, ("user", "began_ms"))
_RECORD_BYTES: Final = 8 + stored.ENTRY.size + stored.HEADER.size
"""Without the document."""
_SINGLE_BYTES: Final = 50
"""About what a `Single` takes in its row."""
_INLINE_ENTRIES_MAX: Final = 8
_STATEMENTS_CACHED: Final = 256
_PART_KEYS_BYTES: Final = 41
_SKEW_MS: Final = 60_000
"""A gateway's clock that is further ahead must not make later writes look incomplete."""
_pack_entry: Final = stored.ENTRY.pack
_pack_header: Final = stored.HEADER.pack


class HistoryWriter:
    """The history of one shard. It does nothing before its rules version."""

    def __init__(self, shard: int, reader: Reader, state: MachineState) -> None:
        self._shard = shard
        self._state = state
        self._open = stored.load_open_segment(reader, shard)
        self._open_key = stored.open_segment_key(shard)
        self._prefix = keys.history(shard, self._open.number)
        self._single_id = partial(single_id, shard)
        self._statements: dict[str, bytes] = {}
        """The digests of some statements that the open segment has."""
        self._extents = ExtentWriter(shard)
        self._has_extents = state.rules >= rules.HISTORY_EXTENTS
        self._encode: Callable[[Part | Segment | Directory], bytes]
        self._encode = encode if self._has_extents else stored.encode_without_extents
        self.unix_ms = 0
        """The leader's clock in the entry that is being applied."""

    def activate_extents(self, overlay: Overlay) -> None:
        """Close the open segment, whose records are in no extent."""
        self._has_extents, self._encode = True, encode
        self._close(CloseSegment(self._open.number, min(self.unix_ms, to_unix_ms(self._open.last))), overlay)

    def activate(self, overlay: Overlay) -> None:
        """Note that all earlier writes have no records."""
        if last_version := self._state.last_version:
            overlay.put(stored.directory_key(self._shard), self._encode(Directory((), last_version, self.unix_ms)))

    def record(self, changes: Sequence[EntityChange], label: WriteLabel | None, intent: int, overlay: Overlay) -> None:
        """Record the changes of a command, or those of the write intent with that version."""
        if not changes or self._state.rules < rules.HISTORY:
            return
        counts: dict[int, list[int]] = {}
        skipped: tuple[int, ...] = ()
        entries: list[bytes] = []
        for collection, run in groupby(changes, _COLLECTION):
            if label is not None and collection in label.recorded:
                kinds = self._add_records(collection, [*run], repeat(label.id), intent, entries, 0, overlay)
            else:
                self.skip(collection, (unrecorded := [*run])[-1].version, overlay)
                if label is None or collection not in label.unrecorded:
                    continue
                kinds = [
                    _CREATED if one.before is None else _DELETED if one.after is None else _UPDATED
                    for one in unrecorded
                ]
                skipped += () if collection in skipped else (collection,)
            added = [*map(kinds.count, _KINDS)]
            counts[collection] = [*map(add, counts[collection], added)] if collection in counts else added
        if counts and label is not None:
            first, last, inline = changes[0].version, changes[-1].version, b"".join(entries)
            if is_long := len(entries) > _INLINE_ENTRIES_MAX:
                self._add_entries(inline, last, overlay)
            statement = self._statements.get(label.statement) or self._add_statement(label.statement, overlay)
            part = Part(
                label.began_ms,
                label.user,
                label.documents,
                first,
                counts,
                skipped,
                None if is_long else inline,
                statement,
            )
            self._add_part(label.id, part, last, overlay)

    def record_singles(
        self, changes: Sequence[EntityChange], labels: Sequence[WriteLabel | None], overlay: Overlay
    ) -> None:
        """Record changes that are each a write of their own, with one row of `Single`s for each collection."""
        by_collection: dict[int, tuple[list[EntityChange], list[WriteLabel]]] = {}
        for change, label in zip(changes, labels, strict=True):
            if label is None:
                self.skip(change.write.collection, change.version, overlay)
            else:
                own, own_labels = by_collection.setdefault(change.write.collection, ([], []))
                own.append(change)
                own_labels.append(label)
        for collection, (own, own_labels) in by_collection.items():
            versions, began_ms = [*map(_VERSION, own)], [*map(_BEGAN_MS, own_labels)]
            kinds = self._add_records(collection, own, map(self._single_id, versions), 0, [], _SINGLE_BYTES, overlay)
            row = encode([*map(Single, versions, map(_UUID, own), kinds, map(_USER, own_labels), began_ms)])
            overlay.pending[pack_row_key(self._prefix, stored.SINGLES, collection, stored.INVERTED - versions[0])] = row
            self._extend(changes[0].version, changes[-1].version, max(began_ms), 0, overlay)

    def _add_records(
        self,
        collection: int,
        changes: Sequence[EntityChange],
        write_ids: Iterable[bytes],
        intent: int,
        entries: list[bytes],
        listed_bytes: int,
        overlay: Overlay,
    ) -> list[int]:
        """Store the records of changes in one collection, append their entries, and return their kinds.

        Each counts for `listed_bytes` more, for its place in a row that the caller stores.
        """
        extent = self._extents.opened.get(collection) or self._extents.open(self._open.number, changes[0], overlay)
        pending, prefix, kinds, size = overlay.pending, extent.prefix, [], (_RECORD_BYTES + listed_bytes) * len(changes)
        for change, write_id in zip(changes, write_ids, strict=False):
            write, before, after = change.write, change.before, change.after
            kinds.append(kind := _CREATED if before is None else _DELETED if after is None else _UPDATED)
            if before is None:
                before = b"" if after is None else (write.name or values.name_of(after)).encode()
            entries.append(entry := _pack_entry(collection, write.uuid, change.version))
            revision = 0 if after is None else unpack_version(after)[0]
            pending[prefix + entry] = _pack_header(kind, write_id, revision, intent) + before
            size += len(before)
        extent.stored.last = changes[-1].version
        self._grow(extent, size, overlay)
        return kinds

    def _grow(self, extent: OpenExtent, size: int, overlay: Overlay) -> None:
        self._open.size_bytes += size
        if self._has_extents:
            self._open.extent_bytes += size
            extent.stored.size_bytes += size
            overlay.pending[extent.key] = encode(extent.stored)

    def _add_entries(self, entries: bytes, last: int, overlay: Overlay) -> None:
        if self._has_extents:
            extent = self._extents.opened[collection := int.from_bytes(entries[:4])]
            overlay.put(pack_row_key(self._prefix, stored.ENTRIES, collection, last), entries)
            extent.stored.last = last  # so that it is trimmed with this row
            self._grow(extent, len(entries), overlay)
        else:
            overlay.put(self._prefix + stored.LEGACY_ENTRIES + last.to_bytes(8), entries)
            self._open.size_bytes += len(entries)

    def _add_statement(self, statement: str, overlay: Overlay) -> bytes:
        """Store a text once in each segment, and return its digest."""
        if not (statement and self._has_extents):
            return b""
        digest = self._statements[statement] = xxh3_64_digest(text := statement.encode())
        if len(self._statements) > _STATEMENTS_CACHED:
            self._statements.clear()
        if overlay.get(key := self._prefix + stored.STATEMENTS + digest) is None:
            overlay.put(key, text)
            self._open.size_bytes += len(key) + len(text)
        return digest

    def _add_part(self, write_id: bytes, part: Part, version: int, overlay: Overlay) -> None:
        prefix, pending = self._prefix, overlay.pending
        row = pending[b"%b%b%b%b" % (prefix, stored.PARTS, write_id, version.to_bytes(8))] = self._encode(part)
        place = stored.size_class(part.documents), (stored.INVERTED - version).to_bytes(8)
        time_entry = encode(TimeIndexEntry(write_id, part.documents, tuple(part.counts)))
        pending[b"%b%b%c%b" % (prefix, stored.TIME_INDEX, *place)] = time_entry
        self._extend(part.first, version, part.began_ms, len(row) + len(time_entry) + _PART_KEYS_BYTES, overlay)

    def replay(self, label: WriteLabel | None, outcomes: Iterable[Outcome], overlay: Overlay) -> None:
        """Note that a write has changes from an earlier attempt. That began before this label, and is trimmed first."""
        written = [version for status, version in outcomes if status in CHANGED]
        if label is None or not written or self._state.rules < rules.HISTORY:
            return
        key, version = self._prefix + stored.PARTS + label.id + stored.REPLAY, self._state.last_version
        if (earlier := overlay.get(key)) is not None:
            written.append(stored.decode_part(earlier).first)
        overlay.put(key, row := self._encode(Part(label.began_ms, label.user, 0, min(written), {}, (), b"")))
        self._extend(version, version, label.began_ms, len(key + row), overlay)

    def _extend(self, first: int, last: int, began_ms: int, size: int, overlay: Overlay) -> None:
        segment = self._open
        segment.first, segment.last = segment.first or first, last
        segment.size_bytes += size
        if began_ms > segment.began_ms:
            segment.began_ms = began_ms
        overlay.pending[self._open_key] = self._encode(segment)

    def skip(self, collection: int, version: int, overlay: Overlay) -> None:
        """Note that a collection has changed without a record."""
        if self._state.rules >= rules.HISTORY:
            overlay.put(stored.gap_key(self._shard, collection), version.to_bytes(8))

    def adopt(self, source: int, version: int, overlay: Overlay) -> None:
        """Note that ranges have come from another shard, which must then stay until this segment is deleted."""
        if self._state.rules >= rules.HISTORY:
            self._open.sources = tuple(sorted({*self._open.sources, source}))
            self._extend(version, version, self.unix_ms, 0, overlay)

    def drop(self, collection: int, overlay: Overlay) -> None:
        """Delete the records of a collection. The parts of writes stay, and tell that they are incomplete."""
        if self._state.rules >= rules.HISTORY:
            overlay.delete(stored.gap_key(self._shard, collection))
            extents = self._extents_of(collection, overlay)
            for extent in extents:
                self._extents.delete(extent, overlay)
            if self._has_extents:
                overlay.delete(stored.trimmed_key(self._shard, collection))
                overlay.delete(stored.erasure_key(self._shard, collection))
                self._shrink_segments(extents, overlay)

    def _extents_of(self, collection: int, overlay: Overlay) -> list[Extent]:
        segments = stored.load_segments(overlay, self._shard)
        return [one for segment in segments for one in stored.record_extents(overlay, self._shard, segment, collection)]

    def _shrink_segments(self, deleted: Iterable[Extent], overlay: Overlay) -> None:
        if not (deleted := [extent for extent in deleted if extent.size_bytes]):
            return
        directory = stored.load_directory(overlay, self._shard)
        segments = {segment.number: segment for segment in (*directory.closed, self._open)}
        for extent in deleted:
            segments[extent.segment].size_bytes -= extent.size_bytes
            segments[extent.segment].extent_bytes -= extent.size_bytes
        overlay.put(stored.directory_key(self._shard), self._encode(directory))
        overlay.put(self._open_key, self._encode(self._open))

    def apply(self, command: HistoryCommand, overlay: Overlay) -> bytes:
        """Apply a command that maintains the history, and return the value of its result. Each is idempotent."""
        if self._state.rules < rules.HISTORY:  # there is nothing to close, trim or erase
            return b""
        match command:
            case CloseSegment():
                self._close(command, overlay)
            case TrimHistory():
                self._trim(command.segment, overlay)
            case CloseExtents():
                self._extents.close(command.extents, overlay)
            case TrimExtents():
                self._shrink_segments(self._extents.trim(command.extents, overlay), overlay)
            case DropHistory():
                for collection in command.collections:
                    self.drop(collection, overlay)
            case EraseHistory():
                return self._erase(command, overlay)
        return b""

    def _erase(self, command: EraseHistory, overlay: Overlay) -> bytes:
        if self._state.rules >= rules.ERASED_RECORDS:
            return erasure.apply(self._shard, command, overlay)
        result = b""
        for extent in self._extents_of(command.collection, overlay):
            prefix = stored.records_prefix(self._shard, extent, command.uuid)
            if delete_if_any(prefix, keys.after_prefix(prefix), overlay):
                overlay.put(prefix + extent.last.to_bytes(8), result := stored.ERASED)
        return result

    def _close(self, command: CloseSegment, overlay: Overlay) -> None:
        if command.segment != self._open.number or not self._open.last:
            return
        directory = stored.load_directory(overlay, self._shard)
        closed = (*directory.closed, replace(self._open, closed_ms=command.closed_ms))
        overlay.put(stored.directory_key(self._shard), self._encode(replace(directory, closed=closed)))
        self._open = Segment(self._open.number + 1)
        self._extents.opened.clear()
        self._statements.clear()
        self._prefix = keys.history(self._shard, self._open.number)
        overlay.put(self._open_key, self._encode(self._open))

    def _trim(self, number: int, overlay: Overlay) -> None:
        directory = stored.load_directory(overlay, self._shard)
        if not (due := [one for one in directory.closed if one.number <= number]):
            return
        overlay.delete_range(keys.history(self._shard, due[0].number), keys.history(self._shard, due[-1].number + 1))
        began_ms = min(max([directory.lost_began_ms, *[one.began_ms for one in due]]), self.unix_ms + _SKEW_MS)
        trimmed = Directory(directory.closed[len(due) :], due[-1].last, began_ms)
        overlay.put(stored.directory_key(self._shard), self._encode(trimmed))
