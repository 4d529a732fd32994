"""The stored format of a shard's history (docs/internals/history.md). It is a sequence of segments, numbered from 1.

    'H' shard:2 0:4 'D'                                       the `Directory`
    'H' shard:2 0:4 'O'                                       the open `Segment`
    'H' shard:2 0:4 'E' [collection:4]                        the id of the last erasure, or of the last in a collection
    'H' shard:2 0:4 'G' collection:4                          the version of its last change without a record
    'H' shard:2 0:4 'X' collection:4                          the last version of its extents that were trimmed
    'H' shard:2 segment:4 'W' write:8 version:8               a write's `Part` that ends at this version, or `REPLAY`
    'H' shard:2 segment:4 'T' size class:1 ~version:8         its `TimeIndexEntry`, newest first
    'H' shard:2 segment:4 'Q' digest:8                        the text of a statement

The rest of a segment is divided into extents, each of one collection and of consecutive versions:

    'H' shard:2 segment:4 'S' collection:4 extent:4           an `Extent`
    'H' shard:2 segment:4 'R' collection:4 uuid:16 version:8  a record: kind:1 write:8 revision:8 intent:8, and then the
                                                              stored value before it, or the name of a new document
    'H' shard:2 segment:4 'P' extent:4 collection:4 ...       likewise, in an extent other than 0
    'H' shard:2 segment:4 'L' collection:4 ~version:8         the `Single` writes of a log entry, from this version on
    'H' shard:2 segment:4 'N' collection:4 version:8          the entries of a part, if they are many; the collection is
                                                              that of the first

An entry is the end of a record's key: collection, uuid and version. Rules 6 store no `Extent` and no `Single`, and have
the entries of a part under 'K' version:8.
"""

from __future__ import annotations

import struct
from bisect import bisect_right
from enum import IntEnum
from functools import partial
from typing import Final, NamedTuple

import msgspec
from msgspec.structs import astuple

from themis_server.statemachine import version as versions
from themis_server.statemachine.commands.history import ExtentId, Path
from themis_server.storage import keys, values
from themis_server.storage.engine import Reader

PARTS: Final = b"W"
STATEMENTS: Final = b"Q"
SINGLES: Final = b"L"
ENTRIES: Final = b"N"
LEGACY_ENTRIES: Final = b"K"
TIME_INDEX: Final = b"T"
ENTRY: Final = struct.Struct(">I16sQ")
HEADER: Final = struct.Struct(">B8sQQ")
pack_row_key: Final = struct.Struct(">7scIQ").pack
"""Of a row of `SINGLES` or `ENTRIES`, from the prefix of its segment, its kind, its collection and its position."""
INVERTED: Final = (1 << 64) - 1
"""The key of a `TimeIndexEntry` has this minus its version."""
REPLAY: Final = b"\xff" * 8
"""In place of a version: a part without changes, whose `first` is the oldest version that a retry has replayed."""
ID_VERSION_BITS: Final = 48
"""The id of a `Single` is its shard and so many low bits of its version. They repeat after two years."""
_ID_VERSION_MASK: Final = (1 << ID_VERSION_BITS) - 1
SIZE_CLASSES: Final = 5
size_class: Final = partial(bisect_right, (2, 10, 100, 1000))
"""Of a `WriteLabel.documents`. A search for large writes skips the time index entries of small ones."""


class Kind(IntEnum):
    """What a change did. The numbers are stored."""

    CREATED = 0
    UPDATED = 1
    DELETED = 2


ERASED: Final = b"\xff"
"""Under rules 6, the value that stands for all earlier records of a document in its segment."""
ERASED_FLAG: Final = 0x80
"""In the kind of an erased record. Its header is followed by nothing, or by its `Remains`."""


class Remains(msgspec.Struct, array_like=True, frozen=True):
    """What row policies read of an erased revision. Only this tells which feeds must report that it is gone."""

    paths: tuple[Path, ...]
    stored: bytes
    """A stored form with no other values."""

    def has(self, path: Path) -> bool:
        """Whether it has all that the revision had at a path."""
        return any([path[: len(one)] == one for one in self.paths])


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
    """Whether its name and `before` have been erased. Rules 6 leave only its document and its place."""

    @property
    def lacks_before(self) -> bool:
        """Whether the document existed before it, in a form that is lost."""
        return self.is_erased and self.kind != Kind.CREATED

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
    statement: bytes = b""
    """The digest of its statement, if it has one."""


class Single(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """A write that is one change. Its id tells where it is, so it needs no row of its own."""

    version: int
    uuid: bytes
    kind: int
    user: str
    began_ms: int


class TimeIndexEntry(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """What a search by time needs to know of a `Part`."""

    write_id: bytes
    documents: int
    collections: tuple[int, ...]


class Extent(msgspec.Struct, array_like=True):
    """Records of one collection in a segment, which can be deleted alone. Fields are only ever appended."""

    segment: int
    collection: int
    number: int = 0
    first: int = 0
    last: int = 0
    size_bytes: int = 0
    is_closed: bool = False

    @property
    def id(self) -> ExtentId:
        """How commands name it."""
        return ExtentId(self.segment, self.collection, self.number, self.first)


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
    extent_bytes: int = 0
    """How much of its size is in extents."""


class Directory(msgspec.Struct, array_like=True, frozen=True):
    """The closed segments, oldest first, and what is known of the deleted ones. Fields are only ever appended."""

    closed: tuple[Segment, ...] = ()
    horizon: int = 0
    """Records up to this version may be missing."""
    lost_began_ms: int = 0
    """A write that began later has lost no record in this shard. That holds whatever the clocks say."""


encode: Final = msgspec.msgpack.Encoder().encode
decode_part: Final = msgspec.msgpack.Decoder(Part).decode
decode_time_entry: Final = msgspec.msgpack.Decoder(TimeIndexEntry).decode
decode_singles: Final = msgspec.msgpack.Decoder(list[Single]).decode
decode_extent: Final = msgspec.msgpack.Decoder(Extent).decode
_decode_remains: Final = msgspec.msgpack.Decoder(Remains).decode
_decode_segment: Final = msgspec.msgpack.Decoder(Segment).decode
_decode_directory: Final = msgspec.msgpack.Decoder(Directory).decode


def encode_without_extents(row: Part | Segment | Directory) -> bytes:
    """Encode a row as rules 6 do, which lack the last field of a `Part` and of a `Segment`."""
    if isinstance(row, Directory):
        return encode(([astuple(one)[:-1] for one in row.closed], row.horizon, row.lost_began_ms))
    return encode(astuple(row)[:-1])


def directory_key(shard: int) -> bytes:
    """Return the key of the `Directory`."""
    return keys.history(shard, 0) + b"D"


def open_segment_key(shard: int) -> bytes:
    """Return the key of the open `Segment`."""
    return keys.history(shard, 0) + b"O"


def erasure_key(shard: int, collection: int | None = None) -> bytes:
    """Return the key of the id of the last erasure in a shard, or in one of its collections."""
    return keys.history(shard, 0) + b"E" + (b"" if collection is None else collection.to_bytes(4))


def gap_key(shard: int, collection: int) -> bytes:
    """Return the key of the version of a collection's last change without a record."""
    return keys.history(shard, 0) + b"G" + collection.to_bytes(4)


def trimmed_key(shard: int, collection: int) -> bytes:
    """Return the key of the version up to which a collection's extents have been trimmed."""
    return keys.history(shard, 0) + b"X" + collection.to_bytes(4)


def extent_key(shard: int, extent: Extent | ExtentId) -> bytes:
    """Return the key of an `Extent`."""
    return keys.history(shard, extent.segment) + b"S" + extent.collection.to_bytes(4) + extent.number.to_bytes(4)


def entries_prefix(shard: int, extent: Extent) -> bytes:
    """Return what precedes an entry in the keys of an extent's records."""
    return keys.history(shard, extent.segment) + (b"P" + extent.number.to_bytes(4) if extent.number else b"R")


def records_prefix(shard: int, extent: Extent, uuid: bytes = b"") -> bytes:
    """Return how the keys of the records of an extent, or of one document in it, begin."""
    return entries_prefix(shard, extent) + extent.collection.to_bytes(4) + uuid


def single_id(shard: int, version: int) -> bytes:
    """Return the write id of a `Single`."""
    return (shard << ID_VERSION_BITS | version & _ID_VERSION_MASK).to_bytes(8)


def single_versions(shard: int, segment: Segment, write_id: bytes) -> range:
    """Return the versions in a segment whose `Single` would have an id."""
    number = int.from_bytes(write_id)
    if number >> ID_VERSION_BITS != shard:
        return range(0)
    return range(segment.first + (number - segment.first & _ID_VERSION_MASK), segment.last + 1, _ID_VERSION_MASK + 1)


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


def load_extents(reader: Reader, shard: int, segment: int, collection: int | None = None) -> list[Extent]:
    """Return the extents in a segment, or those of one collection, by collection and age."""
    prefix = keys.history(shard, segment) + b"S" + (b"" if collection is None else collection.to_bytes(4))
    return [decode_extent(row) for _, row in reader.scan(prefix, keys.after_prefix(prefix))]


def record_extents(reader: Reader, shard: int, segment: Segment, collection: int) -> list[Extent]:
    """Return the extents in which a collection may have records. Rules 6 wrote theirs to an unlisted extent 0."""
    unlisted = Extent(segment.number, collection, 0, segment.first, segment.last)
    return load_extents(reader, shard, segment.number, collection) or [unlisted]


def load_trimmed(reader: Reader, shard: int) -> dict[int, int]:
    """Return the version up to which each collection's extents have been trimmed, if any were."""
    prefix = trimmed_key(shard, 0)[:-4]
    rows = reader.scan(prefix, keys.after_prefix(prefix))
    return {int.from_bytes(key[-4:]): int.from_bytes(version) for key, version in rows}


def decode_remains(stored: bytes | None) -> Remains | None:
    """Return what is left of the document in a stored record, if that is erased."""
    if stored is None or not stored[0] & ERASED_FLAG or len(stored) <= HEADER.size:
        return None
    return _decode_remains(stored[HEADER.size :])


def decode_record(shard: int, entry: bytes, stored: bytes | None) -> Record:
    """Return the record of an entry; without a stored value, it was erased."""
    collection, uuid, version = ENTRY.unpack(entry)
    if stored is None or stored == ERASED:
        return Record(b"", Kind.UPDATED, collection, uuid, "", shard, version, 0, 0, None, True)
    kind, write_id, revision, intent = HEADER.unpack_from(stored)
    if kind & ERASED_FLAG:
        return Record(
            write_id, Kind(kind ^ ERASED_FLAG), collection, uuid, "", shard, version, revision, intent, None, True
        )
    rest = stored[HEADER.size :]
    name, before = (rest.decode(), None) if kind == Kind.CREATED else (values.name_of(rest), rest)
    return Record(write_id, Kind(kind), collection, uuid, name, shard, version, revision, intent, before)
