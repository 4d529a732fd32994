"""Writes a shard's history (see `history_format`).

Every change either gets a record or leaves a gap in its collection, so a reader can always tell what it lacks.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final

from msgspec.structs import replace

from themis_server.statemachine import history_format as stored
from themis_server.statemachine import rules
from themis_server.statemachine.changes import EntityChange
from themis_server.statemachine.command import Outcome, Status
from themis_server.statemachine.history_commands import (
    CloseSegment,
    DropHistory,
    EraseHistory,
    HistoryCommand,
    TrimHistory,
    WriteLabel,
)
from themis_server.statemachine.history_format import Directory, Kind, Listing, Part, Segment, encode
from themis_server.statemachine.machine import MachineState
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader
from themis_server.storage.values import unpack_version

_CREATED, _UPDATED, _DELETED = map(int, Kind)
_CHANGED: Final = (Status.CREATED, Status.REPLACED, Status.DELETED)
_INLINE_ENTRIES_MAX: Final = 8
_KEY_BYTES: Final = 8 + stored.ENTRY.size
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
        self.unix_ms = 0
        """The leader's clock in the entry that is being applied."""

    def activate(self, overlay: Overlay) -> None:
        """Note that all earlier writes have no records."""
        if last_version := self._state.last_version:
            overlay.put(stored.directory_key(self._shard), encode(Directory((), last_version, self.unix_ms)))

    def record(self, changes: Sequence[EntityChange], label: WriteLabel | None, intent: int, overlay: Overlay) -> None:
        """Record the changes of a command, or those of the write intent with that version."""
        if not changes or self._state.rules < rules.HISTORY:
            return
        pending, prefix = overlay.pending, self._prefix + stored.RECORDS
        write_id, recorded, unrecorded = (label.id, label.recorded, label.unrecorded) if label else (b"", (), ())
        counts: dict[int, list[int]] = {}
        gaps: dict[int, int] = {}
        entries: list[bytes] = []
        size = 0
        for change in changes:
            write, before, after = change.write, change.before, change.after
            collection = write.collection
            kind = _CREATED if before is None else _DELETED if after is None else _UPDATED
            if collection in recorded:
                entries.append(entry := _pack_entry(collection, write.uuid, change.version))
                if before is None:
                    before = b"" if after is None else (write.name or values.name_of(after)).encode()
                revision = 0 if after is None else unpack_version(after)[0]
                pending[prefix + entry] = _pack_header(kind, write_id, revision, intent) + before
                size += len(before)
            else:
                gaps[collection] = change.version
                if collection not in unrecorded:
                    continue
            if collection not in counts:
                counts[collection] = [0, 0, 0]
            counts[collection][kind] += 1
        for collection, version in gaps.items():
            self.skip(collection, version, overlay)
        if counts and label is not None:
            size += len(entries) * (_KEY_BYTES + stored.HEADER.size)
            first, last, joined = changes[0].version, changes[-1].version, b"".join(entries)
            is_inline = len(entries) <= _INLINE_ENTRIES_MAX
            if not is_inline:
                pending[self._prefix + stored.ENTRIES + last.to_bytes(8)] = joined
                size += len(joined)
            skipped = tuple([one for one in counts if one in gaps]) if gaps else ()
            part = Part(
                label.began_ms, label.user, label.documents, first, counts, skipped, joined if is_inline else None
            )
            self._add_part(write_id, part, last, size, overlay)

    def _add_part(self, write_id: bytes, part: Part, version: int, size: int, overlay: Overlay) -> None:
        prefix, pending = self._prefix, overlay.pending
        row = pending[b"%b%b%b%b" % (prefix, stored.PARTS, write_id, version.to_bytes(8))] = encode(part)
        place = stored.size_class(part.documents), (stored.INVERTED - version).to_bytes(8)
        listing = encode(Listing(write_id, part.documents, tuple(part.counts)))
        pending[b"%b%b%c%b" % (prefix, stored.LISTINGS, *place)] = listing
        self._extend(part.first, version, part.began_ms, size + len(row) + len(listing) + _PART_KEYS_BYTES, overlay)

    def replay(self, label: WriteLabel | None, outcomes: Iterable[Outcome], overlay: Overlay) -> None:
        """Note that a write has changes from an earlier attempt. That began before this label, and is trimmed first."""
        written = [version for status, version in outcomes if status in _CHANGED]
        if label is None or not written or self._state.rules < rules.HISTORY:
            return
        key, version = self._prefix + stored.PARTS + label.id + stored.REPLAY, self._state.last_version
        if (earlier := overlay.get(key)) is not None:
            written.append(stored.decode_part(earlier).first)
        overlay.put(key, row := encode(Part(label.began_ms, label.user, 0, min(written), {}, (), b"")))
        self._extend(version, version, label.began_ms, len(key + row), overlay)

    def _extend(self, first: int, last: int, began_ms: int, size: int, overlay: Overlay) -> None:
        segment = self._open
        segment.first, segment.last = segment.first or first, last
        segment.size_bytes += size
        if began_ms > segment.began_ms:
            segment.began_ms = began_ms
        overlay.pending[self._open_key] = encode(segment)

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
            for segment in stored.load_segments(overlay, self._shard):
                self._delete(stored.records_prefix(self._shard, segment.number, collection), overlay)

    def apply(self, command: HistoryCommand, overlay: Overlay) -> bytes:
        """Apply a command that maintains the history, and return the value of its result. Each is idempotent."""
        if self._state.rules < rules.HISTORY:  # there is nothing to close, trim or erase
            return b""
        match command:
            case CloseSegment():
                self._close(command, overlay)
            case TrimHistory():
                self._trim(command.segment, overlay)
            case DropHistory():
                for collection in command.collections:
                    self.drop(collection, overlay)
            case EraseHistory():
                return self._erase(command, overlay)
        return b""

    def _erase(self, command: EraseHistory, overlay: Overlay) -> bytes:
        result = b""
        for segment in stored.load_segments(overlay, self._shard):
            prefix = stored.records_prefix(self._shard, segment.number, command.collection, command.uuid)
            if self._delete(prefix, overlay):
                overlay.put(prefix + segment.last.to_bytes(8), result := stored.ERASED)
        return result

    def _delete(self, prefix: bytes, overlay: Overlay) -> bool:
        """Delete the rows with a prefix, and return whether there were any. A range tombstone slows down reads."""
        end = keys.after_prefix(prefix)
        if exists := any(overlay.scan(prefix, end, 1)):
            overlay.delete_range(prefix, end)
        return exists

    def _close(self, command: CloseSegment, overlay: Overlay) -> None:
        if command.segment != self._open.number or not self._open.last:
            return
        directory = stored.load_directory(overlay, self._shard)
        closed = (*directory.closed, replace(self._open, closed_ms=command.closed_ms))
        overlay.put(stored.directory_key(self._shard), encode(replace(directory, closed=closed)))
        self._open = Segment(self._open.number + 1)
        self._prefix = keys.history(self._shard, self._open.number)
        overlay.put(self._open_key, encode(self._open))

    def _trim(self, number: int, overlay: Overlay) -> None:
        directory = stored.load_directory(overlay, self._shard)
        if not (due := [one for one in directory.closed if one.number <= number]):
            return
        overlay.delete_range(keys.history(self._shard, due[0].number), keys.history(self._shard, due[-1].number + 1))
        began_ms = min(max([directory.lost_began_ms, *[one.began_ms for one in due]]), self.unix_ms + _SKEW_MS)
        trimmed = Directory(directory.closed[len(due) :], due[-1].last, began_ms)
        overlay.put(stored.directory_key(self._shard), encode(trimmed))
