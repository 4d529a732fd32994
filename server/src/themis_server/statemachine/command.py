"""What a log entry says.

An entry's payload is MessagePack of `Entry`: the leader's clock reading and the commands proposed together. Structs are
arrays on the wire; a field is only ever appended, with a default, so that older entries stay readable. `FORMAT` is
the first byte of every payload and changes only if that is not enough.
"""

from __future__ import annotations

from enum import IntEnum
from typing import Final, NamedTuple

import msgspec

from themis_server.indexes.secondary.entries import Index

FORMAT = b"\x01"
VIOLATED: Final = -1
"""In place of the revision of a schema; see `Mutate.schema`."""


class WriteOp(IntEnum):
    """What a write does to one entity."""

    PUT = 0
    PATCH = 1
    DELETE = 2
    CHECK = 3
    """Only `expect` is looked at: for atomic commands, whose writes depend on what they do not write."""


class Write(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """One write to one entity.

    `expect` is the precondition on the current version: None for none; otherwise the current version must be among
    the numbers, where 0 stands for "does not exist" and -1 for "exists, in whatever version". `document` is JSON: the
    new document of a put, the merge patch (RFC 7396) of a patch, empty for a delete. `name` is the name by which the
    entity was addressed, and is stored beside the document; a write without one keeps the name that is there.
    """

    op: int
    collection: int
    uuid: bytes
    document: bytes
    expect: tuple[int, ...] | None = None
    emit_event: bool = True
    name: str = ""


class PointRow(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """Points of some series of a collection in one bucket: a row of `timeseries.rows`."""

    collection: int
    bucket: int
    row: bytes


class Swap(msgspec.Struct, array_like=True, frozen=True):
    """Set the value of a record, if the one that it has has this checksum (`idempotency.checksum`)."""

    expected: bytes
    value: bytes


class Mutate(msgspec.Struct, array_like=True, frozen=True, tag="m"):
    """Writes to entities of one shard, each succeeding or failing by itself, all in one atomic write.

    An `atomic` one makes all of its writes or none: the first that fails has its outcome, all others are `NOT_MADE`.

    With a `digest` (16 bytes, from the caller and its idempotency key) the outcomes are remembered until `expires_ms`
    (Unix time by the leader's clock), and the same digest answers them again without writing; `fingerprint` tells a
    repeated request from another one under the same key. `document_bytes_max` bounds what a patch may grow a document
    to.
    """

    writes: tuple[Write, ...]
    document_bytes_max: int
    digest: bytes = b""
    fingerprint: bytes = b""
    expires_ms: int = 0
    records_max: int = 100_000
    atomic: bool = False
    table_epoch: int = 0
    """Since which epoch the token table is in force by which the writes were placed; 0: not known."""
    points: tuple[PointRow, ...] = ()
    """Points of series, which have to be there after the writes, or nothing at all is written (`SERIES_LACKING`). A
    command with points is not atomic; they have one outcome, behind those of the writes."""
    schema: int = 0
    """The revision of the collection's schema by which the documents were checked; 0: none. `VIOLATED`: they do not
    conform, and all that is asked is what an earlier request under the digest was answered."""
    merged_with: int = -1
    """Of a patch, the version (0: no entity) that it was merged with to be checked; -1: there was nothing to check.
    What it makes of another version may not conform."""
    swap: Swap | None = None
    """Instead of writing, compare and swap the record under `digest`. The one outcome is `CHECKED`, or else
    `PRECONDITION_FAILED`, with the record's value in the answer."""


class DropCollection(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """Remove every entity of a collection from the shard, and refuse later writes to it."""

    collection: int


class Arrangement(msgspec.Struct, array_like=True, frozen=True):
    """What a shard has to know of a collection, since nothing that is applied may look into the catalog."""

    collection: int
    namespace: str
    name: str


class Arrange(msgspec.Struct, array_like=True, frozen=True, tag="a"):
    """Tell a shard of collections. What it knew of them before is replaced."""

    arrangements: tuple[Arrangement, ...]


class Ownership(msgspec.Struct, array_like=True, frozen=True):
    """Which keys a shard has: [start, end] of their hashes, both included and ascending, as of an epoch.

    Each change has the next `revision`, so that one that comes late, or twice, changes nothing.
    """

    revision: int = 0
    epoch: int = 0
    ranges: tuple[tuple[int, int], ...] = ()


class Own(msgspec.Struct, array_like=True, frozen=True, tag="o"):
    """Change which keys a shard has."""

    ownership: Ownership


class Measured(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """Say how many bytes the entities of a collection had when newer rules began, which did not count them before."""

    collection: int
    size_bytes: int


class SetIndexes(msgspec.Struct, array_like=True, frozen=True, tag="x"):
    """Say which indexes a collection has. Those that are new to the shard are empty, and are built by `Fill`.

    A `revision` that is not greater than that of the last one changes nothing.
    """

    collection: int
    revision: int
    namespace: str
    indexes: tuple[Index, ...]


class SetSchema(msgspec.Struct, array_like=True, frozen=True, tag="h"):
    """Take documents of a collection only if they were checked by this revision of its schema, or a later one."""

    collection: int
    revision: int


class Fill(msgspec.Struct, array_like=True, frozen=True, tag="i"):
    """Take the next entities of a collection into an index that is being built."""

    collection: int
    index: int
    entities: int


class Pack(msgspec.Struct, array_like=True, frozen=True, tag="p"):
    """Put other rows of points in the place of some that say the same: by series and version, and with their bytes.

    Nothing happens unless all that is replaced is there. What is compressed was so by the leader alone.
    """

    collection: int
    bucket: int
    replaced: tuple[tuple[bytes, int], ...]
    rows: tuple[tuple[bytes, int, bytes], ...]


class ForgetPoints(msgspec.Struct, array_like=True, frozen=True, tag="w"):
    """Remove the points of a collection that are in buckets before this one."""

    collection: int
    bucket: int


class Trim(msgspec.Struct, array_like=True, frozen=True, tag="f"):
    """Forget the events of versions below this one."""

    version: int


class BeginRules(msgspec.Struct, array_like=True, frozen=True, tag="r"):
    """Go by newer rules from here on (see `statemachine.rules`)."""

    rules: int


class Compare(msgspec.Struct, array_like=True, frozen=True):
    """A condition of a metadata transaction.

    The key was last modified at `revision`; 0 means that it does not exist.
    """

    key: str
    revision: int


class MetadataOp(msgspec.Struct, array_like=True, frozen=True):
    """A change of one metadata key.

    Set to `value`, or removed when None. A `lease` (0 for none) removes it when it ends.
    """

    key: str
    value: bytes | None
    lease: int = 0


class MetadataTransaction(msgspec.Struct, array_like=True, frozen=True, tag="t"):
    """All of `ops` if all of `compares` hold, else nothing."""

    compares: tuple[Compare, ...]
    ops: tuple[MetadataOp, ...]


class LeaseGrant(msgspec.Struct, array_like=True, frozen=True, tag="g"):
    """Start a lease, or keep it alive: it ends `ttl_ms` after the entry's time. A `lease` of 0 asks for a new one."""

    lease: int
    ttl_ms: int


class LeaseEnd(msgspec.Struct, array_like=True, frozen=True, tag="e"):
    """End a lease and remove its keys; with `only_if_expired` just when its time has passed at the entry's time."""

    lease: int
    only_if_expired: bool = False


Command = (
    Mutate
    | DropCollection
    | Arrange
    | Own
    | Measured
    | SetIndexes
    | SetSchema
    | Fill
    | Pack
    | ForgetPoints
    | Trim
    | BeginRules
    | MetadataTransaction
    | LeaseGrant
    | LeaseEnd
)


class Entry(msgspec.Struct, array_like=True, frozen=True):
    """The payload of one log entry.

    The leader's clock as a version, and commands in the order in which they were proposed.
    """

    proposed: int
    commands: tuple[Command, ...]


class _EncodedEntry(msgspec.Struct, array_like=True, frozen=True):
    proposed: int
    commands: list[msgspec.Raw]


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Entry)


class UnreadableEntry(Exception):
    """A committed entry does not decode: damage, or a format newer than this program."""


def encode_command(command: Command) -> bytes:
    """Return a command as it stands in an entry."""
    return _encoder.encode(command)


def encode_arrangement(arrangement: Arrangement) -> bytes:
    """Return an arrangement as the shard keeps it."""
    return _encoder.encode(arrangement)


def encode_entry(proposed: int, commands: list[bytes]) -> bytes:
    """Return the payload of an entry that carries encoded `commands`."""
    return FORMAT + _encoder.encode(_EncodedEntry(proposed, [msgspec.Raw(command) for command in commands]))


def decode_entry(payload: bytes) -> Entry:
    """Return what an entry says; raises `UnreadableEntry`."""
    if payload[:1] != FORMAT:
        raise UnreadableEntry(f"the entry has format {payload[:1].hex() or 'none'}, this program reads {FORMAT.hex()}")
    try:
        return _decoder.decode(memoryview(payload)[1:])
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise UnreadableEntry(f"the entry does not decode: {error}") from error


class Status(IntEnum):
    """How one write ended. The numbers are stored with idempotency records: never renumber."""

    CREATED = 0
    REPLACED = 1
    DELETED = 2
    PRECONDITION_FAILED = 3
    NOT_FOUND = 4
    COLLECTION_DROPPED = 5
    DOCUMENT_TOO_LARGE = 6
    CHECKED = 7
    """What a `CHECK` expects is so."""
    NOT_MADE = 8
    """Another write of the same atomic command has failed."""
    RULES_LACKING = 9
    """The shard does not go by the rules yet that the command needs; nothing was written."""
    APPENDED = 10
    """Points were written."""
    SERIES_LACKING = 11
    """The shard has not all of the series that there are points of; nothing was written, nor remembered."""


SUCCEEDED = frozenset({Status.CREATED, Status.REPLACED, Status.DELETED, Status.CHECKED})
"""With these a write, or a check, did what it was to do."""


class Outcome(NamedTuple):
    """The end of one write: its status, and the entity's version after it (0 when there is none)."""

    status: int
    version: int


class Mutated(NamedTuple):
    """The answer to a `Mutate`: an outcome per write, and whether they were remembered from an earlier request."""

    outcomes: tuple[Outcome, ...]
    replayed: bool = False
    version: int = 0
    """The shard's last version after it: what has seen that the shard has no such entity has seen the shard up to here.
    0: not known."""
    value: bytes = b""
    """Of a record that was not swapped."""


class KeyReused(NamedTuple):
    """The answer to a `Mutate` whose idempotency key an earlier, different request has used."""


class Moved(NamedTuple):
    """The answer to a `Mutate` with a key that the shard does not have: nothing was written, nor remembered."""

    epoch: int
    """Whose token table is older than this has to be looked for the owner again."""


class Unchecked(NamedTuple):
    """The answer to a `Mutate` whose documents have to be checked again: nothing was written, nor remembered."""

    revision: int
    """The schema that is in force."""


class Transacted(NamedTuple):
    """The answer to a metadata command: whether its conditions held, and the revision after it."""

    succeeded: bool
    revision: int
    lease: int = 0


Result = Mutated | KeyReused | Moved | Unchecked | Transacted
