"""The stored format of a shard's history (docs/internals/history.md). It is a sequence of segments, numbered from 1.

    'H' shard:2 0:4 'D'                                       the `Directory`
    'H' shard:2 0:4 'O'                                       the open `Segment`
    'H' shard:2 0:4 'G' collection:4                          the version of its last change without a record
    'H' shard:2 segment:4 'R' collection:4 uuid:16 version:8  a record: kind:1 write:8 revision:8 intent:8, and then the
                                                              stored value before it, or the name of a new document
    'H' shard:2 segment:4 'W' write:8 version:8               a write's `Part` that ends at this version, or `REPLAY`
    'H' shard:2 segment:4 'K' version:8                       the entries of that part, if they are many
    'H' shard:2 segment:4 'T' size class:1 ~version:8         its `Listing`, newest first

An entry is the end of a record's key: collection, uuid and version.
"""

from __future__ import annotations

import struct
from bisect import bisect_right
from enum import IntEnum
from functools import partial
from typing import Final, NamedTuple

import msgspec

from themis_server.statemachine import version as versions
from themis_server.storage import keys, values
from themis_server.storage.engine import Reader

RECORDS: Final = b"R"
PARTS: Final = b"W"
ENTRIES: Final = b"K"
LISTINGS: Final = b"T"
ENTRY: Final = struct.Struct(">I16sQ")
HEADER: Final = struct.Struct(">B8sQQ")
INVERTED: Final = (1 << 64) - 1
"""A listing's key has this minus its version."""
REPLAY: Final = b"\xff" * 8
"""In place of a version: a part without changes, whose `first` is the oldest version that a retry has replayed."""
SIZE_CLASSES: Final = 5
size_class: Final = partial(bisect_right, (2, 10, 100, 1000))
"""Of a `WriteLabel.documents`. A search for large writes skips the listings of small ones."""


class Kind(IntEnum):
    """What a change did. The numbers are stored."""

    CREATED = 0
    UPDATED = 1
    DELETED = 2


ERASED: Final = b"\xff"
"""The value that stands for all earlier records of a document in its segment."""


class Record(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """One change of a document."""

    write_id: bytes
    kind: Kind
    collection: int
    uuid: bytes
    name: str
    shard: int
    version: int
    """That of its change event. The records of a document have rising versions, also across moves."""
    revision: int
    """The document's version after it; 0 after a delete."""
    intent: int
    """The version of the write intent that it was resolved from; 0 if there was none."""
    before: bytes | None
    """The stored form of the document before it (see `storage.values`)."""
    is_erased: bool = False
    """Whether it stands for erased records up to its version. Only its document and its place are known then."""

    @property
    def time_ms(self) -> int:
        """When it was applied, in Unix time."""
        return versions.to_unix_ms(self.version)


class Counts(NamedTuple):
    """How many changes of each `Kind` a write has made in a collection."""

    created: int = 0
    updated: int = 0
    deleted: int = 0


class Part(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """What one command has changed for a write. Fields are only ever appended."""

    began_ms: int
    user: str
    documents: int
    """These three are from its `WriteLabel`."""
    first: int
    """The version of its first change."""
    counts: dict[int, list[int]]
    """By collection, as in `Counts`."""
    unrecorded: tuple[int, ...]
    """The collections among those that have got no records."""
    entries: bytes | None
    """None if they have a row of their own."""


class Listing(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """What a search by time needs to know of a `Part`."""

    write_id: bytes
    documents: int
    collections: tuple[int, ...]


class Segment(msgspec.Struct, array_like=True):
    """The records of consecutive versions, which are deleted together. Fields are only ever appended."""

    number: int = 1
    first: int = 0
    last: int = 0
    """The versions of its first and last change; 0 while it is empty."""
    size_bytes: int = 0
    began_ms: int = 0
    """The latest `WriteLabel.began_ms` in it."""
    closed_ms: int = 0
    sources: tuple[int, ...] = ()
    """The shards from which ranges were adopted during it. They have the earlier records of those ranges."""


class Directory(msgspec.Struct, array_like=True, frozen=True):
    """The closed segments, oldest first, and what is known of the deleted ones. Fields are only ever appended."""

    closed: tuple[Segment, ...] = ()
    horizon: int = 0
    """Records up to this version may be missing."""
    lost_began_ms: int = 0
    """A write that began later has lost no record in this shard. That holds whatever the clocks say."""


encode: Final = msgspec.msgpack.Encoder().encode
decode_part: Final = msgspec.msgpack.Decoder(Part).decode
decode_listing: Final = msgspec.msgpack.Decoder(Listing).decode
_decode_segment: Final = msgspec.msgpack.Decoder(Segment).decode
_decode_directory: Final = msgspec.msgpack.Decoder(Directory).decode


def directory_key(shard: int) -> bytes:
    """Return the key of the `Directory`."""
    return keys.history(shard, 0) + b"D"


def open_segment_key(shard: int) -> bytes:
    """Return the key of the open `Segment`."""
    return keys.history(shard, 0) + b"O"


def gap_key(shard: int, collection: int) -> bytes:
    """Return the key of the version of a collection's last change without a record."""
    return keys.history(shard, 0) + b"G" + collection.to_bytes(4)


def records_prefix(shard: int, segment: int, collection: int, uuid: bytes = b"") -> bytes:
    """Return how the keys of the records of a collection, or of one document, begin in a segment."""
    return keys.history(shard, segment) + RECORDS + collection.to_bytes(4) + uuid


def load_directory(reader: Reader, shard: int) -> Directory:
    """Return the directory of a shard."""
    stored = reader.get(directory_key(shard))
    return Directory() if stored is None else _decode_directory(stored)


def load_open_segment(reader: Reader, shard: int) -> Segment:
    """Return the segment that a shard writes to."""
    stored = reader.get(open_segment_key(shard))
    return Segment() if stored is None else _decode_segment(stored)


def load_segments(reader: Reader, shard: int) -> list[Segment]:
    """Return the segments that are not empty, oldest first."""
    current = load_open_segment(reader, shard)  # first, so that a segment that is being closed is not missed
    closed = [one for one in load_directory(reader, shard).closed if one.number != current.number]
    return sorted([*closed, current] if current.last else closed, key=lambda one: one.number)


def decode_record(shard: int, entry: bytes, stored: bytes | None) -> Record:
    """Return the record of an entry; without a stored value, it was erased."""
    collection, uuid, version = ENTRY.unpack(entry)
    if stored is None or stored == ERASED:
        return Record(b"", Kind.UPDATED, collection, uuid, "", shard, version, 0, 0, None, True)
    kind, write_id, revision, intent = HEADER.unpack_from(stored)
    rest = stored[HEADER.size :]
    name, before = (rest.decode(), None) if kind == Kind.CREATED else (values.name_of(rest), rest)
    return Record(write_id, Kind(kind), collection, uuid, name, shard, version, revision, intent, before)
