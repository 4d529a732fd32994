"""The layout of all storage keys. Integers are big-endian, so byte order is numeric order.

    data/   (the state; one row per kind of key)
      'A' shard:2 collection:4 index:2 entry... uuid:16
                                              secondary index entry (see indexes/secondary/entries.py)
      'E' shard:2 collection:4 uuid:16        entity: header (see values.py) + the JSON as received
      'B' shard:2 collection:4                the collection's location in the catalog
      'C' shard:2 collection:4                collection statistics: entities, bytes, version of the last write
      'D' shard:2 collection:4                tombstone of a dropped collection: later writes are rejected
      'F' shard:2 version:8                   change feed events: the rows that versions up to this one changed
      'G' shard:2                             the hash ranges that the shard owns, and since which epoch
      'G' shard:2 'F'                         the version of the oldest retained event
      'G' shard:2 'M'                         the progress of the shard's latest range move
      'G' shard:2 'N'                         the ticket of the sorted run that the shard may ingest next
      'G' shard:2 'R'                         the ranges of that move
      'G' shard:2 'H'                         the target of that move has imported no entity from this key on
      'G' shard:2 'K' ...                     the keys of the rows in those ranges (see statemachine/moves/)
      'G' shard:2 'L' number:8                the move log: a key that changed in the range during the move
      'G' shard:2 'T' collection:4            the tally of a collection's rows in the range
      'H' shard:2 segment:4 ...               the history (see statemachine/history/history_format.py)
      'I' shard:2 digest:16                   the result of an idempotent write
      'I' shard:2 pool:9 generation:4 digest:16
                                              likewise, of a plain write (see statemachine/idempotency/)
      'J' shard:2 expires_ms:8 digest:16      the records without a pool, by expiry time
      'O' shard:2 collection:4                the collection's indexes and their backfill progress
      'U' shard:2 collection:4                the schema that writes to the collection must be validated against
      'M' group:2                             state machine position: applied index and term, last version
      'K' key...                              metadata: key -> value with revisions (group 0 only)
      'R'                                     revision of the metadata
      'T' name...                             this node's cached metadata, hot set and garbage records; not replicated
      'W' shard:2 collection:4 bucket:4 series:16 version:8
                                              one day's points by series (see timeseries); the nil series holds points
                                              of many series in arrival order; bucket 0 holds the version up to which
                                              the points of a deleted series are deleted
      'Q' shard:2 'C' collection:4            the catalog revision that writers of the collection must have seen
      'Q' shard:2 'D' collection:4            the versions of other shards that claims or copies depend on
      'Q' shard:2 'H'                         the horizon of transaction records
      'Q' shard:2 'I' version:8               a transaction's write intents and locks
      'Q' shard:2 'L' label:16                the catalog's names and ids, from the restore point with that label on
      'Q' shard:2 'P' label:16                a restore point (see statemachine/history/restore_points.py)
      'Q' shard:2 'S' version:8 collection:4 uuid:16
                                              a write or a lock of a large intent (see statemachine/transactions/)
      'Q' shard:2 'T' transaction:16          the record of a transaction whose home this shard is
      'Q' shard:2 'V' collection:4            the versions, in all their shards, of the transactions that changed it
      'V' shard:2 'G' pool:9                  the generations of a pool of idempotency records
      'V' shard:2 'P' pool:9                  a pool of idempotency records: their number and earliest expiry
      'V' shard:2 'X' pool:9 expires_ms:8 digest:16
                                              the records of that pool by expiry time

    raft/   (the log; 'L' is synced before a write is acknowledged)
      'L' group:2 index:8                     log entry: checksum + encoded entry
      'H' group:2                             hard state: term, vote, commit
      'S' group:2                             start of the log: index, term, membership
      'N' group:2                             marker: the snapshot being installed
      'X' group:2                             marker: the group is being removed
      'P'                                     marker: the recovery plan being applied
      'R'                                     marker: a repaired state may have a record under 'Trepair'
      'T'                                     a spare copy of the state's 'T' values, without the hot set

A shard's state is a few contiguous ranges, so it can be counted, sent as a snapshot or dropped by range. Within a
collection, keys are in uuid order, which is also the order of a listing.
"""

from __future__ import annotations

import struct
from collections import defaultdict
from collections.abc import Callable, Iterable
from functools import partial
from operator import itemgetter

_SHARD_COLLECTION = struct.Struct(">cHI")
_GROUP_NUMBER = struct.Struct(">cHQ")
_GROUP = struct.Struct(">cH")
_INDEX = struct.Struct(">cHIH")
_SHARDLESS = struct.Struct(">cIH")
_POINTS = struct.Struct(">cHII16sQ")

UUID_BYTES = 16
"""The length of the uuid with which an entity key or an index entry ends."""
ENTITY_PREFIX_BYTES = 7
ENTITY_KEY_BYTES = ENTITY_PREFIX_BYTES + UUID_BYTES
METADATA_REVISION_KEY = b"R"
METADATA_PREFIX = b"K"
METADATA_GROUP = 0
TOPOLOGY_KEY = b"T"
"""Key of the node's cached topology, and prefix of its other local state; not replicated and in no snapshot."""

LOCAL_RANGE = (TOPOLOGY_KEY, b"U")
LOCAL_COPY_KEY = b"T"
GARBAGE_RANGE = (TOPOLOGY_KEY + b"garbage/", TOPOLOGY_KEY + b"garbage0")
_DATA_PREFIX_BYTES = {b"A": _INDEX.size, b"E": _SHARD_COLLECTION.size, b"W": _SHARD_COLLECTION.size}
_KIND = itemgetter(slice(1))
ADOPTION_KEY = TOPOLOGY_KEY + b"repair"
REPAIR_KEY = b"R"

RECOVERY_KEY = b"P"
"""Marks in the log database that a recovery plan is being applied; the node must not start until it is done."""

_SHARD_KINDS = (b"A", b"B", b"C", b"D", b"E", b"F", b"G", b"H", b"I", b"J", b"O", b"Q", b"U", b"V", b"W")


def entity_prefix(shard: int, collection: int) -> bytes:
    """Key prefix of a collection's entities in a shard; the 16 bytes of the uuid follow."""
    return _SHARD_COLLECTION.pack(b"E", shard, collection)


def entity_range(shard: int, collection: int) -> tuple[bytes, bytes]:
    """[start, end) of a collection's entities in a shard."""
    return _SHARD_COLLECTION.pack(b"E", shard, collection), after_prefix(
        _SHARD_COLLECTION.pack(b"E", shard, collection)
    )


def collection(shard: int, collection: int) -> bytes:
    """Key of a shard's record of a collection."""
    return _SHARD_COLLECTION.pack(b"B", shard, collection)


def collections_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's collection records."""
    return _GROUP.pack(b"B", shard), after_prefix(_GROUP.pack(b"B", shard))


def count(shard: int, collection: int) -> bytes:
    """Key of a collection's statistics in a shard."""
    return _SHARD_COLLECTION.pack(b"C", shard, collection)


def counts_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's collection statistics."""
    return _GROUP.pack(b"C", shard), after_prefix(_GROUP.pack(b"C", shard))


def indexes(shard: int, collection: int) -> bytes:
    """Key of a collection's index layout in a shard."""
    return _SHARD_COLLECTION.pack(b"O", shard, collection)


def indexes_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's index layouts."""
    return _GROUP.pack(b"O", shard), after_prefix(_GROUP.pack(b"O", shard))


def index_prefix(shard: int, collection: int, index: int) -> bytes:
    """Key prefix of the entries of an index; the entry and the 16 bytes of the uuid follow."""
    return _INDEX.pack(b"A", shard, collection, index)


def shardless_entry(collection: int, index: int, entry: bytes) -> bytes:
    """An index entry key without shard and uuid. Never stored; it stands for all documents with this entry."""
    return _SHARDLESS.pack(b"A", collection, index) + entry


def shardless_entries(written: Iterable[bytes]) -> list[bytes]:
    """Return the `shardless_entry` of each index entry key in `written`."""
    kind, between = ord("A"), slice(_GROUP.size, -16)
    return [b"A" + key[between] for key in written if key and key[0] == kind]


def collection_of(key: bytes) -> int:
    """Return the collection of an entity key, a layout key or a `shardless_entry`."""
    return int.from_bytes(key[1:5] if key[:1] == b"A" else key[3:7])


def entries_range(shard: int, collection: int) -> tuple[bytes, bytes]:
    """[start, end) of the entries of all indexes of a collection."""
    prefix = _SHARD_COLLECTION.pack(b"A", shard, collection)
    return prefix, after_prefix(prefix)


def points(shard: int, collection: int, bucket: int, series: bytes, version: int) -> bytes:
    """Key of points of a series (16 bytes; nil for those of many) in a bucket."""
    return _POINTS.pack(b"W", shard, collection, bucket, series, version)


def points_range(shard: int, collection: int) -> tuple[bytes, bytes]:
    """[start, end) of all points of a collection."""
    prefix = _SHARD_COLLECTION.pack(b"W", shard, collection)
    return prefix, after_prefix(prefix)


def data_ranges(shard: int, collections: Iterable[int]) -> list[tuple[bytes, bytes]]:
    """[start, end) of the index entries, the entities and the points of some collections."""
    return [span(shard, one) for one in collections for span in (entries_range, entity_range, points_range)]


def schema(shard: int, collection: int) -> bytes:
    """Key of the record that names the schema for validating writes to a collection."""
    return _SHARD_COLLECTION.pack(b"U", shard, collection)


def schemas_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's schemas."""
    return _GROUP.pack(b"U", shard), after_prefix(_GROUP.pack(b"U", shard))


def write_fence(shard: int, collection: int) -> bytes:
    """Key of the catalog revision that writers of a collection must have seen."""
    return write_fences_range(shard)[0] + collection.to_bytes(4)


def write_fences_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's write fences."""
    return _GROUP.pack(b"Q", shard) + b"C", _GROUP.pack(b"Q", shard) + b"D"


def index_dependencies(shard: int, collection: int) -> bytes:
    """Key of the version vector of a collection of claims or copies."""
    return index_dependencies_range(shard)[0] + collection.to_bytes(4)


def index_dependencies_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's version vectors."""
    return _GROUP.pack(b"Q", shard) + b"D", _GROUP.pack(b"Q", shard) + b"E"


def commit_vector(shard: int, collection: int) -> bytes:
    """Key of the version vector of the transactions that have changed a collection."""
    return _GROUP.pack(b"Q", shard) + b"V" + collection.to_bytes(4)


def commit_vectors_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of those vectors."""
    return _GROUP.pack(b"Q", shard) + b"V", _GROUP.pack(b"Q", shard) + b"W"


def restore_points_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of the restore points that a shard stores."""
    return _GROUP.pack(b"Q", shard) + b"P", _GROUP.pack(b"Q", shard) + b"Q"


def catalog_names_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of their listings of the catalog."""
    return _GROUP.pack(b"Q", shard) + b"L", _GROUP.pack(b"Q", shard) + b"M"


def intent(shard: int, version: int) -> bytes:
    """Key of the write intents that were prepared at `version`."""
    return _GROUP.pack(b"Q", shard) + b"I" + version.to_bytes(8)


def intents_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's write intents."""
    return _GROUP.pack(b"Q", shard) + b"I", _GROUP.pack(b"Q", shard) + b"J"


def intent_rows_range(shard: int, version: int) -> tuple[bytes, bytes]:
    """[start, end) of the rows of the large intent at `version`. Each key is the start and an entity key."""
    start = _GROUP.pack(b"Q", shard) + b"S" + version.to_bytes(8)
    return start, after_prefix(start)


def transaction_record(shard: int, transaction: bytes) -> bytes:
    """Key of the record of a transaction. Its id begins with its start time, so records are in that order."""
    return _GROUP.pack(b"Q", shard) + b"T" + transaction


def transaction_records_range(shard: int, until_us: int = (1 << 64) - 1) -> tuple[bytes, bytes]:
    """[start, end) of the records of transactions that started at or before `until_us`."""
    return transaction_record(shard, b""), after_prefix(transaction_record(shard, until_us.to_bytes(8)))


def transaction_horizon(shard: int) -> bytes:
    """Key of the horizon of a shard's transaction records."""
    return _GROUP.pack(b"Q", shard) + b"H"


def dropped(shard: int, collection: int) -> bytes:
    """Key of the mark that a collection was dropped from a shard."""
    return _SHARD_COLLECTION.pack(b"D", shard, collection)


def dropped_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's marks of dropped collections."""
    return _GROUP.pack(b"D", shard), after_prefix(_GROUP.pack(b"D", shard))


def event(shard: int, version: int) -> bytes:
    """Key of the change feed event that made `version`."""
    return _GROUP_NUMBER.pack(b"F", shard, version)


def event_of(shard: int) -> Callable[[int], bytes]:
    """Return `event` for one shard, as a function that needs no Python call."""
    return partial(_GROUP_NUMBER.pack, b"F", shard)


def history(shard: int, segment: int) -> bytes:
    """Key prefix of a segment of the history."""
    return _SHARD_COLLECTION.pack(b"H", shard, segment)


def history_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's history."""
    return _GROUP.pack(b"H", shard), after_prefix(_GROUP.pack(b"H", shard))


def ownership(shard: int) -> bytes:
    """Key of the hash ranges that a shard owns."""
    return _GROUP.pack(b"G", shard)


def horizon(shard: int) -> bytes:
    """Key of the version of the oldest retained change feed event."""
    return _GROUP.pack(b"G", shard) + b"F"


def ingest_ticket(shard: int) -> bytes:
    """Key of a shard's open ticket for a sorted run."""
    return _GROUP.pack(b"G", shard) + b"N"


def move_record(shard: int) -> bytes:
    """Key of the progress of a shard's latest move."""
    return _GROUP.pack(b"G", shard) + b"M"


def move_ranges(shard: int) -> bytes:
    """Key of the hash ranges of a shard's latest move."""
    return _GROUP.pack(b"G", shard) + b"R"


def move_high_water(shard: int) -> bytes:
    """Key of the high-water mark of the entities that a move's target has imported."""
    return _GROUP.pack(b"G", shard) + b"H"


def move_manifest(shard: int) -> bytes:
    """Key prefix of the manifest of a move's source."""
    return _GROUP.pack(b"G", shard) + b"K"


def move_log(shard: int, number: int) -> bytes:
    """Key of an entry of the move log."""
    return _GROUP.pack(b"G", shard) + b"L" + number.to_bytes(8)


def move_log_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's move log."""
    return _GROUP.pack(b"G", shard) + b"L", _GROUP.pack(b"G", shard) + b"M"


def move_tally(shard: int, collection: int) -> bytes:
    """Key of the tally of a collection's rows in the range that is moving."""
    return _GROUP.pack(b"G", shard) + b"T" + collection.to_bytes(4)


def move_tallies_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of the tallies of a shard's move."""
    return _GROUP.pack(b"G", shard) + b"T", _GROUP.pack(b"G", shard) + b"U"


def without_shard(key: bytes) -> bytes:
    """Return a key of a shard's state without the shard number."""
    return key[:1] + key[_GROUP.size :]


def with_shard(key: bytes, shard: int) -> bytes:
    """The inverse of `without_shard`."""
    return _GROUP.pack(key[:1], shard) + key[1:]


def each_with_shard(row_keys: Iterable[bytes], shard: int) -> list[bytes]:
    """Like `with_shard`, for many keys."""
    return [_GROUP.pack(key[:1], shard) + key[1:] for key in row_keys]


def rows_without_shard(rows: Iterable[tuple[bytes, bytes]]) -> list[tuple[bytes, bytes]]:
    """Like `without_shard`, for the keys of many rows."""
    return [(key[:1] + key[_GROUP.size :], value) for key, value in rows]


def idempotency(shard: int, digest: bytes) -> bytes:
    """Key of the record of an idempotent write."""
    return _GROUP.pack(b"I", shard) + digest


def idempotency_expiry(shard: int, expires_ms: int, digest: bytes) -> bytes:
    """Key under which the same record is found by the time it expires."""
    return _GROUP_NUMBER.pack(b"J", shard, expires_ms) + digest


def idempotency_expiry_range(shard: int) -> tuple[bytes, bytes]:
    """[start, end) of a shard's idempotency records by expiry."""
    return _GROUP.pack(b"J", shard), after_prefix(_GROUP.pack(b"J", shard))


def idempotency_generation(shard: int, pool: bytes, generation: int) -> bytes:
    """Key prefix of the records in a generation of a pool; the digest follows."""
    return _GROUP.pack(b"I", shard) + pool + generation.to_bytes(4)


def pool_generations(shard: int, pool: bytes) -> bytes:
    """Key of the summary of a pool's generations; with an empty `pool`, the prefix of all."""
    return _GROUP.pack(b"V", shard) + b"G" + pool


def record_pool(shard: int, pool: bytes) -> bytes:
    """Key of the summary of a pool of idempotency records; with an empty `pool`, the prefix of all."""
    return _GROUP.pack(b"V", shard) + b"P" + pool


def pool_expiry_prefix(shard: int, pool: bytes) -> bytes:
    """Key prefix of a pool's records by expiry; the time and the digest follow."""
    return _GROUP.pack(b"V", shard) + b"X" + pool


def machine_state(group: int) -> bytes:
    """Key of a group's machine state."""
    return _GROUP.pack(b"M", group)


def metadata(key: str) -> bytes:
    """Key of a metadata entry."""
    return METADATA_PREFIX + key.encode()


def hot_set_page(number: int) -> bytes:
    """Key of a page of the entity cache's saved keys."""
    return b"%bhot-set/%d" % (TOPOLOGY_KEY, number)


def garbage(prefix: bytes, *, is_range: bool) -> bytes:
    """Key of the record of a deleted range that starts at `prefix`, or of deleted rows with that prefix."""
    return b"%b%c%b" % (GARBAGE_RANGE[0], is_range, prefix)


def by_data_prefix(rows: Iterable[bytes]) -> dict[bytes, list[bytes]]:
    """Group the keys of entities, index entries and points by their collection or index; leave out other keys."""
    groups: dict[bytes, list[bytes]] = defaultdict(list)
    for key in rows:
        if size := _DATA_PREFIX_BYTES.get(key[:1]):
            groups[key[:size]].append(key)
    return groups


def has_data(rows: Iterable[bytes]) -> bool:
    """Whether `by_data_prefix` would find any key. It runs no bytecode per key."""
    return not _DATA_PREFIX_BYTES.keys().isdisjoint(map(_KIND, rows))


def is_index_entry(key: bytes) -> bool:
    """Whether a key is that of a secondary index entry."""
    return key[:1] == b"A"


def group_ranges(group: int) -> tuple[tuple[bytes, bytes], ...]:
    """All [start, end) ranges of a group's state, in byte order: what a snapshot holds and a removal deletes.

    Group 0 holds the metadata; any other group holds the shard of that number.
    """
    machine = machine_state(group), machine_state(group) + b"\0"
    if group == METADATA_GROUP:
        return (
            (METADATA_PREFIX, after_prefix(METADATA_PREFIX)),
            machine,
            (METADATA_REVISION_KEY, METADATA_REVISION_KEY + b"\0"),
        )
    prefixes = [_GROUP.pack(kind, group) for kind in _SHARD_KINDS]
    return tuple(sorted([machine, *[(prefix, after_prefix(prefix)) for prefix in prefixes]]))


def log_entry(group: int, index: int) -> bytes:
    """Key of a log entry."""
    return _GROUP_NUMBER.pack(b"L", group, index)


def log_range(group: int, first: int, last: int) -> tuple[bytes, bytes]:
    """[start, end) of the log entries first..last, both included."""
    return log_entry(group, first), log_entry(group, last + 1)


def hard_state(group: int) -> bytes:
    """Key of a group's hard state."""
    return _GROUP.pack(b"H", group)


def log_start(group: int) -> bytes:
    """Key of the record that says where a group's log begins."""
    return _GROUP.pack(b"S", group)


def pending_install(group: int) -> bytes:
    """Key of the note that a snapshot is being installed."""
    return _GROUP.pack(b"N", group)


def pending_removal(group: int) -> bytes:
    """Key of the note that a group is being removed."""
    return _GROUP.pack(b"X", group)


def pending_installs() -> tuple[bytes, bytes]:
    """[start, end) of the notes of all groups that a snapshot is being installed."""
    return b"N", after_prefix(b"N")


def pending_removals() -> tuple[bytes, bytes]:
    """[start, end) of the notes of all groups that are being removed."""
    return b"X", after_prefix(b"X")


def after_prefix(prefix: bytes) -> bytes:
    """Return the smallest key above every key that starts with `prefix`."""
    trimmed = prefix.rstrip(b"\xff")
    if not trimmed:
        raise ValueError("no key is above a prefix of 0xff bytes")
    return trimmed[:-1] + bytes([trimmed[-1] + 1])
