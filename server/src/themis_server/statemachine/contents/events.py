"""Change events: the per-shard log behind change feeds and derived indexes, keyed by the version of the write.

    0x01  flags:1  previous:8  kind:1  collection:4  uuid:16  name...   the row with that key changed
    0x02  collection:4                                                  a collection was dropped
    0x03  is_incoming:1  shard:2  version:8  epoch:8                    hash ranges came from or went to that shard
    0x04  collection:4                                                  a sorted run added entities to a collection
    0x05  MessagePack array                                             events of consecutive versions, up to its own
    0x94  ...                                                           a change under rules version 0 (MessagePack)

`flags` holds the operation (put, patch, delete) and whether the collection's change feed was on. An event does not
contain the document; consumers read the entity. A delete leaves none, so from rules version 3 on it has the name.
"""

from __future__ import annotations

import struct
from collections.abc import Iterator, Sequence
from itertools import count, islice
from typing import Final, NamedTuple

import msgspec

from themis_server.statemachine.contents.changes import EntityChange
from themis_server.storage import keys, values
from themis_server.storage.engine import Overlay, Reader

_CHANGED: Final = 1
_DROPPED: Final = 2
_MOVED: Final = 3
_INGESTED: Final = 4
_BATCH: Final = b"\x05"
_BATCH_EVENTS_MAX: Final = 64
_IN_FEED: Final = 0x80
_ENTITY: Final = b"E"
_CHANGE = struct.Struct(">BBQcI16s")
_DROP = _INGEST = struct.Struct(">BI")
_MOVE = struct.Struct(">B?HQQ")


class ChangeEvent(NamedTuple):
    """A row changed: the entity itself, or a row that another feature stores for it."""

    op: int
    kind: bytes
    """The kind byte of the row's key (see `storage.keys`)."""
    collection: int
    uuid: bytes
    previous: int
    """The version before this write; 0 if there was no such entity."""
    in_feed: bool = True
    """Whether the collection's change feed was enabled."""
    name: str = ""
    """The name of a deleted entity, if it had one."""


class DropEvent(NamedTuple):
    """A collection and all its data were removed from the shard."""

    collection: int


class MoveEvent(NamedTuple):
    """The shard adopted or released hash ranges. Their rows have no events here."""

    is_incoming: bool
    shard: int
    """The other shard."""
    version: int
    """If incoming: the version at which the other shard released them."""
    epoch: int


class IngestEvent(NamedTuple):
    """A collection got the entities of a sorted run, which have no events."""

    collection: int


Event = ChangeEvent | DropEvent | MoveEvent | IngestEvent


class LegacyEvent(msgspec.Struct, array_like=True, frozen=True):
    """An event in the format of rules version 0."""

    op: int
    collection: int
    uuid: bytes
    previous: int


class UnreadableEvent(Exception):
    """An event cannot be decoded: it is corrupt, or its format is newer than this release."""


_legacy_decoder = msgspec.msgpack.Decoder(LegacyEvent)
_encode_batch: Final = msgspec.msgpack.Encoder().encode
_decode_batch: Final = msgspec.msgpack.Decoder(list[bytes]).decode


class EventWriter:
    """Writes the events of a shard."""

    def __init__(self, shard: int, *, names_deletes: bool, batches: bool) -> None:
        self._key_of = keys.event_of(shard)
        self._names_deletes = names_deletes
        self._batch_max = _BATCH_EVENTS_MAX if batches else 1

    def on_changes(self, changes: Sequence[EntityChange], overlay: Overlay) -> None:
        """Record every change, even without a change feed: in-memory indexes and range moves need all of them."""
        events: dict[int, bytes] = {}
        deleted: dict[int, bytes] = {}
        for change in changes:
            write, before = change.write, change.before
            previous = 0 if before is None else values.unpack_version(before)[0]
            flags = write.op | _IN_FEED if write.emit_event else write.op
            events[change.version] = _CHANGE.pack(_CHANGED, flags, previous, _ENTITY, write.collection, write.uuid)
            if change.after is None and before is not None:
                deleted[change.version] = before
        if deleted and self._names_deletes:
            for version, name in zip(deleted, values.encoded_names(deleted.values()), strict=True):
                events[version] += name
        if len(events) == 1:
            overlay.pending[self._key_of(change.version)] = events[change.version]
            return
        batch: list[bytes] = []
        for version, event in events.items():
            batch.append(event)
            if version + 1 not in events or len(batch) == self._batch_max:
                overlay.pending[self._key_of(version)] = _BATCH + _encode_batch(batch) if len(batch) > 1 else event
                batch = []

    def drop(self, collection: int, version: int, overlay: Overlay) -> None:
        """Record that a collection was dropped."""
        overlay.put(self._key_of(version), _DROP.pack(_DROPPED, collection))


def encode_move(event: MoveEvent) -> bytes:
    """Return the stored form of the event of a move."""
    return _MOVE.pack(_MOVED, *event)


def encode_ingest(event: IngestEvent) -> bytes:
    """Return the stored form of the event of an ingestion."""
    return _INGEST.pack(_INGESTED, *event)


def scan(reader: Reader, shard: int, start: int, end: int, limit: int) -> list[tuple[int, bytes]]:
    """Return the first stored events with start <= version < end, each with its version; raises `UnreadableEvent`."""
    return list(islice(_stored_from(reader, shard, start, end, limit), limit)) if start < end else []


def _stored_from(reader: Reader, shard: int, start: int, end: int, rows_max: int) -> Iterator[tuple[int, bytes]]:
    for key, row in reader.scan(keys.event(shard, start), keys.event(shard, end + _BATCH_EVENTS_MAX - 1), rows_max):
        try:
            batch = _decode_batch(memoryview(row)[1:]) if row.startswith(_BATCH) else [row]
        except msgspec.MsgspecError as error:
            raise UnreadableEvent(f"cannot decode a batch of change events: {error}") from error
        for version, event in zip(count(int.from_bytes(key[-8:]) + 1 - len(batch)), batch):
            if version >= end:
                return
            if version >= start:
                yield version, event


def get(reader: Reader, shard: int, version: int) -> bytes | None:
    """Return the stored event of a version, if it has one; raises `UnreadableEvent`."""
    return next(_stored_from(reader, shard, version, version + 1, 1), (version, None))[1]


def decode(event: bytes) -> Event:
    """Decode a stored event; raises `UnreadableEvent`."""
    try:
        if event[0] == _CHANGED:
            _, flags, previous, kind, collection, uuid = _CHANGE.unpack_from(event)
            name = event[_CHANGE.size :].decode()
            return ChangeEvent(flags & ~_IN_FEED, kind, collection, uuid, previous, bool(flags & _IN_FEED), name)
        if event[0] == _DROPPED:
            return DropEvent(_DROP.unpack(event)[1])
        if event[0] == _MOVED:
            return MoveEvent(*_MOVE.unpack(event)[1:])
        if event[0] == _INGESTED:
            return IngestEvent(_INGEST.unpack(event)[1])
        legacy = _legacy_decoder.decode(event)
    except (IndexError, struct.error, UnicodeDecodeError, msgspec.MsgspecError) as error:
        raise UnreadableEvent(f"cannot decode a change event: {error}") from error
    return ChangeEvent(legacy.op, _ENTITY, legacy.collection, legacy.uuid, legacy.previous)
