"""The format of Raft log entries: the commands, their encoding and their results.

An entry's payload is an `Entry` in MessagePack: the leader's clock reading and a batch of commands. Structs are encoded
as arrays; fields are only ever appended, with a default, so that older entries stay readable. `FORMAT` is the first
byte of every payload and changes only if appending is not enough.
"""

from __future__ import annotations

from collections.abc import Callable
from enum import IntEnum
from functools import partial
from typing import Final, NamedTuple

import msgspec

from themis_server.admission.background import in_background
from themis_server.indexes.secondary.entries import Index
from themis_server.statemachine.commands.history import HistoryCommand, WriteLabel
from themis_server.statemachine.commands.ingestion import IngestCommand, IngestResult
from themis_server.statemachine.commands.moves import Fenced, MoveCommand, MoveResult
from themis_server.statemachine.commands.pools import Pool, PoolFull
from themis_server.statemachine.commands.read_checks import ReadChecks
from themis_server.storage.ownership import Ownership
from themis_server.storage.placement import PlacementKey
from themis_server.storage.writes import Write as Write
from themis_server.storage.writes import WriteOp as WriteOp

FORMAT = b"\x01"
VIOLATED: Final = -1
"""Sentinel for `Mutate.schema`: the documents violate the schema."""


APPEND: Final = 4
"""A further `Write.op`, only in transactions: a put into a change log, which the shard completes (see `change_log`)."""


class PointRow(msgspec.Struct, array_like=True, frozen=True, gc=False):
    """One bucket's points for one or more series of a collection, encoded as in `timeseries.rows`."""

    collection: int
    bucket: int
    row: bytes


class CompareAndSwap(msgspec.Struct, array_like=True, frozen=True):
    """Set the value of an idempotency record if its current value has the `expected` `idempotency.checksum`."""

    expected: bytes
    value: bytes


class BatchPart(msgspec.Struct, array_like=True, frozen=True):
    """Which items of a batch with an idempotency key a `Mutate` carries. After a move, a retry is split differently."""

    digest: bytes
    """Of the one record that a shard keeps for the whole batch."""
    fingerprint: bytes
    """Of the whole batch."""
    positions: tuple[int, ...]
    """Of each write in the batch."""


class Mutate(msgspec.Struct, array_like=True, frozen=True, tag="m"):
    """Entity writes to one shard, applied in one storage batch. Each write succeeds or fails independently.

    An `atomic` command applies all writes or none: the first failing write reports its outcome, all others `ABORTED`.
    With a `digest` (16 bytes, derived from the caller and its idempotency key) the outcomes are stored until
    `expires_ms` (Unix time on the leader's clock) and replayed for the same digest without writing; `fingerprint`
    distinguishes a retry from a different request under the same key. `document_bytes_max` limits the size of a patched
    document.
    """

    writes: tuple[Write, ...]
    document_bytes_max: int
    digest: bytes = b""
    fingerprint: bytes = b""
    expires_ms: int = 0
    records_max: int = 100_000
    atomic: bool = False
    table_epoch: int = 0
    """The epoch at which the token table that routed the writes became active; 0 if unknown."""
    points: tuple[PointRow, ...] = ()
    """Time-series points. Their series must exist after the writes, or nothing is written (`SERIES_MISSING`). A command
    with points is not atomic; the points share one outcome, which follows those of the writes.
    """
    schema: int = 0
    """The schema revision that the documents were validated against; 0 for none. `VIOLATED`: they are invalid, and the
    command only looks up the result of an earlier request with the same digest.
    """
    merged_with: int = -1
    """For a patch, the entity version (0: no entity) that it was merged with for validation; -1 if no validation was
    needed. Merged with another version, the result may violate the schema. From release 0.5 on, also for a put of a
    patch's result; from 0.8 on, also without a schema, for a put that was tested against its caller's policies.
    """
    swap: CompareAndSwap | None = None
    """Instead of writing, compare and swap the record under `digest`. The single outcome is `CHECKED`, or
    `PRECONDITION_FAILED` with the record's current value in the result.
    """
    catalog_revision: int = 0
    """The catalog revision that the sender had seen (see `SetWriteFence`)."""
    part: BatchPart | None = None
    """From rules version 3 on, writes are recorded and replayed one by one, instead of under `digest`."""
    pool: Pool | None = None
    """Of the record. From rules version 5 on, its limit replaces `records_max`."""
    is_background: bool = msgspec.field(default_factory=in_background)
    retention_ms: int = 0
    """From rules version 6 on, this much elapsed time replaces `expires_ms`. 0: as long as is left until then."""
    label: WriteLabel | None = None
    """Without one, its changes leave gaps in the history."""
    is_single: bool = False
    """Whether its one change is all of a write. From rules version 7 on, the result then has that write's id."""

    @property
    def is_divisible(self) -> bool:
        """Whether its sender can split it. Under a key, only the items of a batch are recorded one by one."""
        return len(self.writes) > 1 and not self.points and (self.part is not None or not self.digest)


class DropCollection(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """Remove every entity of a collection from the shard, and reject later writes to it."""

    collection: int


class CollectionDescriptor(msgspec.Struct, array_like=True, frozen=True):
    """A shard's copy of a collection's catalog name, since the state machine must not read the catalog."""

    collection: int
    namespace: str
    name: str


class RegisterCollections(msgspec.Struct, array_like=True, frozen=True, tag="a"):
    """Store collection descriptors in a shard, replacing earlier ones for the same collections."""

    descriptors: tuple[CollectionDescriptor, ...]


class SetOwnership(msgspec.Struct, array_like=True, frozen=True, tag="o"):
    """Change the hash ranges that a shard owns."""

    ownership: Ownership


class SetInitialSize(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """Record a collection's size in bytes as of the switch to rules version 1; version 0 did not track sizes."""

    collection: int
    size_bytes: int


class SetIndexes(msgspec.Struct, array_like=True, frozen=True, tag="x"):
    """Set the indexes of a collection. Indexes new to the shard start empty and are built by `BackfillIndex`.

    Ignored unless `revision` is greater than the last one applied.
    """

    collection: int
    revision: int
    namespace: str
    indexes: tuple[Index, ...]


class SetSchema(msgspec.Struct, array_like=True, frozen=True, tag="h"):
    """Accept a collection's documents only if they were validated against this schema revision or a later one."""

    collection: int
    revision: int


class BackfillIndex(msgspec.Struct, array_like=True, frozen=True, tag="i"):
    """Add the next batch of a collection's entities to an index that is being built."""

    collection: int
    index: int
    entities: int


class CompactPoints(msgspec.Struct, array_like=True, frozen=True, tag="p"):
    """Replace rows of points with equivalent compacted rows. A row is identified by series and version.

    Has no effect unless all replaced rows exist. Only the leader compresses; the command carries the resulting bytes.
    """

    collection: int
    bucket: int
    replaced: tuple[tuple[bytes, int], ...]
    rows: tuple[tuple[bytes, int, bytes], ...]
    last_move: int = 0
    """The shard's latest move when the rows were read. A later one may have changed them."""


class ExpirePoints(msgspec.Struct, array_like=True, frozen=True, tag="w"):
    """Remove the points of a collection that are in buckets before this one."""

    collection: int
    bucket: int


class TrimEvents(msgspec.Struct, array_like=True, frozen=True, tag="f"):
    """Delete the change events below this version."""

    version: int


class StorePoint(msgspec.Struct, array_like=True, frozen=True, tag="sp"):
    """Store an encoded restore point, and under the same key a new listing (see `history.restore_points`)."""

    key: bytes
    point: bytes
    listing: bytes = b""


class TrimPoints(msgspec.Struct, array_like=True, frozen=True, tag="tp"):
    """Delete the restore points and the listings from these keys on, which are the older ones."""

    points_from: bytes
    listings_from: bytes


class ActivateRules(msgspec.Struct, array_like=True, frozen=True, tag="r"):
    """Switch to a newer rules version from this entry on (see `statemachine.rules`)."""

    rules: int


class Outcome(NamedTuple):
    """The outcome of one write: its `Status`, and the entity's version after it (0 if there is no entity)."""

    status: int
    version: int


to_outcome: Final[Callable[[tuple[int, int]], Outcome]] = partial(tuple.__new__, Outcome)
"""Makes an `Outcome` of a pair. The constructor of a named tuple is a Python function, and takes twice as long."""


class WriteSet(msgspec.Struct, array_like=True, frozen=True):
    """A transaction's writes and checks in one shard, at most one per entity. They succeed or fail together.

    Deleting an absent entity reports `NOT_FOUND` without failing the others.
    """

    writes: tuple[Write, ...]
    document_bytes_max: int
    patched_bytes_max: int
    """The limit on the total size of the documents that patches produce."""
    table_epoch: int
    catalog_revision: int
    """The documents were validated against the schemas and constraints of this catalog revision, or a later one."""
    reads: ReadChecks | None = None
    reservation: bytes = b""
    """The id of the transaction's reservation, if it has one (see `intents.Intent.is_reservation`)."""
    read_revisions: dict[int, int] = {}
    """For each collection that was read, a catalog revision at which it had its name. A later fence rejects it."""
    label: WriteLabel | None = None
    """As in `Mutate`."""

    @property
    def is_divisible(self) -> bool:
        """Whether it can be prepared in several steps."""
        return len(self.writes) > 1


class Prepare(msgspec.Struct, array_like=True, frozen=True, tag="P"):
    """Validate a write set, store it as an intent, and lock its entities until `Resolve`. Idempotent.

    A transaction may prepare in several numbered steps; its own locks never block it.
    """

    transaction: bytes
    """16 bytes: the start time (see `started_us`) and 8 random bytes."""
    step: int
    home: int
    """The shard that decides the transaction."""
    priority: bytes
    """The id of the transaction's first attempt. The lower one wins a lock conflict."""
    lease_ms: int
    """After holding the intent this long, the shard may have the transaction aborted."""
    write_set: WriteSet
    exclusive: bool = False
    """Whether checks lock exclusively, as SELECT FOR UPDATE does. Otherwise their locks are shared."""
    holds_locks: bool = True
    """Whether the transaction may hold other locks while this command waits."""
    needs_locks: bool = True
    """If not, it has only index ranges, and the leader may answer it without an intent (see `read_only_vote`)."""
    is_announcement: bool = False
    """Whether the `Commit` will repeat its writes and discard the intent, so that no read need wait for it."""

    @property
    def is_reservation(self) -> bool:
        """Whether it makes a reservation, which validates nothing."""
        return self.write_set.reservation == self.transaction


class PreparePiece(Prepare, frozen=True, tag="stg"):
    """A `Prepare` of a large transaction, whose steps all add to one intent. They see each other's writes.

    The steps of a shard are sent one at a time. The lease starts again with each `RenewReservation`.
    """

    collections: tuple[int, ...] = ()
    """Those that later steps will write."""
    locked: tuple[int, ...] = ()
    """Collections that no other transaction may write from now on."""
    seals: bool = False
    """Whether it is the last step. The transaction may commit after it, so reads wait from now on."""


class Receipt(msgspec.Struct, array_like=True, frozen=True):
    """The idempotency record that a `Commit` stores; `digest`, `fingerprint` and `pool` are as in `Mutate`."""

    digest: bytes
    fingerprint: bytes
    anchor: PlacementKey
    """The key whose owner holds the record."""
    retention_ms: int
    records_max: int
    outcomes: tuple[Outcome | int, ...]
    """The outcomes to record. A number stands for the outcome of that write of the `Commit`."""
    value: bytes = b""
    pool: Pool | None = None


class Commit(msgspec.Struct, array_like=True, frozen=True, tag="C"):
    """The commit point: apply the home shard's writes and record the transaction as committed, in one entry.

    A transaction without intents has an empty id and leaves no transaction record.
    """

    transaction: bytes
    priority: bytes
    write_set: WriteSet
    intents: tuple[tuple[int, int], ...] = ()
    """The transaction's intents, as (shard, version)."""
    receipt: Receipt | None = None
    participants: tuple[tuple[int, int], ...] = ()
    """As in `Resolve`."""
    is_background: bool = msgspec.field(default_factory=in_background)


class Resolve(msgspec.Struct, array_like=True, frozen=True, tag="R"):
    """Apply the intents of a transaction that have the `committed` versions, and discard its others. Idempotent.

    It applies only a piece of a large intent, or of intents that replace much, and is repeated for as long as its
    result is `PENDING`.
    """

    transaction: bytes
    committed: tuple[int, ...] = ()
    participants: tuple[tuple[int, int], ...] = ()
    """The transaction's versions in all its shards (see `commit_vectors` and `index_dependencies`)."""
    keeps_history: bool = True
    """If not, the changes are only counted, as in a collection without a history."""


class Push(msgspec.Struct, array_like=True, frozen=True, tag="U"):
    """Ask a transaction's home shard for the decision. With `abort`, an undecided transaction is aborted."""

    transaction: bytes
    abort: bool


class RenewReservation(msgspec.Struct, array_like=True, frozen=True, tag="rnw"):
    """Start the lease of a transaction's reservation or intents again, if the shard still has them."""

    transaction: bytes


class ExpireTransactions(msgspec.Struct, array_like=True, frozen=True, tag="X"):
    """Advance the horizon, and delete the records of expired transactions that started up to `delete_until_us`."""

    delete_until_us: int


class SetWriteFence(msgspec.Struct, array_like=True, frozen=True, tag="W"):
    """Reject writes to a collection from gateways whose catalog is older than `revision` and so lacks a constraint."""

    collection: int
    revision: int


class AdvanceVersion(msgspec.Struct, array_like=True, frozen=True, tag="av"):
    """Raise the shard's version to at least this one, without a write."""

    version: int


TransactionCommand = (
    AdvanceVersion
    | Prepare
    | PreparePiece
    | Commit
    | Resolve
    | Push
    | RenewReservation
    | ExpireTransactions
    | SetWriteFence
    | HistoryCommand
)


def started_us(transaction: bytes) -> int:
    """Return when a transaction started, in Unix microseconds on its coordinator's clock."""
    return int.from_bytes(transaction[:8])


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
    """Grant or renew a lease: it ends `ttl_ms` after the entry's time. A `lease` of 0 requests a new one."""

    lease: int
    ttl_ms: int


class LeaseEnd(msgspec.Struct, array_like=True, frozen=True, tag="e"):
    """End a lease and remove its keys; with `only_if_expired` just when its time has passed at the entry's time."""

    lease: int
    only_if_expired: bool = False


Command = (
    Mutate
    | DropCollection
    | RegisterCollections
    | SetOwnership
    | SetInitialSize
    | SetIndexes
    | SetSchema
    | BackfillIndex
    | CompactPoints
    | ExpirePoints
    | TrimEvents
    | StorePoint
    | TrimPoints
    | ActivateRules
    | TransactionCommand
    | MoveCommand
    | IngestCommand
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
    elapsed_ms: int = 0
    """On the leader's monotonic clock: since its previous entry, or since its election."""


_encoder = msgspec.msgpack.Encoder()
_decoder = msgspec.msgpack.Decoder(Entry)


class UnreadableEntry(Exception):
    """A committed entry cannot be decoded: it is corrupt, or its format is newer than this release."""

    holds_no_user_data = True


def encode_command(command: Command) -> bytes:
    """Encode a command for inclusion in an entry."""
    return _encoder.encode(command)


def encode_descriptor(descriptor: CollectionDescriptor) -> bytes:
    """Encode a collection descriptor for storage in the shard."""
    return _encoder.encode(descriptor)


def encode_entry(proposed: int, commands: list[bytes], elapsed_ms: int = 0) -> bytes:
    """Return the payload of an entry that carries encoded `commands`."""
    raw = [msgspec.Raw(command) for command in commands]
    return FORMAT + _encoder.encode((proposed, raw, elapsed_ms) if elapsed_ms else (proposed, raw))


def decode_entry(payload: bytes) -> Entry:
    """Decode an entry's payload; raises `UnreadableEntry`."""
    if payload[:1] != FORMAT:
        raise UnreadableEntry(
            f"unsupported log entry format {payload[:1].hex() or 'none'}; this release reads format {FORMAT.hex()}"
        )
    try:
        return _decoder.decode(memoryview(payload)[1:])
    except (msgspec.MsgspecError, UnicodeDecodeError, RecursionError) as error:
        raise UnreadableEntry(f"cannot decode the log entry: {error}") from error


class Status(IntEnum):
    """The status of one write. The numbers are stored in idempotency records: never renumber."""

    CREATED = 0
    REPLACED = 1
    DELETED = 2
    PRECONDITION_FAILED = 3
    NOT_FOUND = 4
    COLLECTION_DROPPED = 5
    DOCUMENT_TOO_LARGE = 6
    CHECKED = 7
    """The precondition of a `CHECK` holds."""
    ABORTED = 8
    """Another write of the same atomic command failed."""
    RULES_TOO_OLD = 9
    """The command needs a rules version that the shard has not activated yet; nothing was written."""
    APPENDED = 10
    """Points were written."""
    SERIES_MISSING = 11
    """Some points belong to a series that the shard does not have; nothing was written or recorded."""


CHANGED = frozenset({Status.CREATED, Status.REPLACED, Status.DELETED})
SUCCEEDED = frozenset({Status.CREATED, Status.REPLACED, Status.DELETED, Status.CHECKED})
"""The statuses of a successful write or check."""


class MutateResult(NamedTuple):
    """The result of a `Mutate`: one outcome per write, and whether they were replayed from an earlier request."""

    outcomes: tuple[Outcome, ...]
    replayed: bool = False
    version: int = 0
    """The shard's last version after the command. A client that observed an entity's absence has observed the shard up
    to this version. 0 if unknown.
    """
    value: bytes = b""
    """The record's current value after a failed compare-and-swap."""
    write_id: bytes = b""
    """The id under which the history has a single write, in place of its label's."""
    is_unrecorded: bool = False
    """Whether the leader has given up its history, because a disk is short."""


class KeyReused(NamedTuple):
    """The result of a `Mutate` whose idempotency key was used by an earlier, different request."""


class WrongShard(NamedTuple):
    """The result of a `Mutate` with a key that the shard does not own; nothing was written or recorded."""

    epoch: int
    """A caller whose token table is older than this epoch must look up the owner again."""


class StaleSchema(NamedTuple):
    """The result of a `Mutate` whose documents must be validated again; nothing was written or recorded."""

    revision: int
    """The active schema revision."""


class Locked(NamedTuple):
    """The result of a command that needs an entity which a transaction has locked; nothing was written or recorded."""

    holders: frozenset[bytes] = frozenset()
    """The transactions that it conflicts with over a range lock."""


class Oversized(NamedTuple):
    """The result of a command whose writes replace too much together; nothing was written, and its sender splits it."""


class Postponed(NamedTuple):
    """The result of a command whose entry has replaced enough before it; it had no effect, and is proposed again."""


class StepStatus(IntEnum):
    """The status of a transaction command. The numbers are sent to other nodes: never renumber."""

    DONE = 0
    PREPARED = 1
    COMMITTED = 2
    ABORTED = 3
    PENDING = 4
    """The home shard has no decision yet, or a `Resolve` has more to apply."""
    EXPIRED = 5
    """The transaction can no longer commit. If it ever did, its intents are resolved and its record is deleted."""
    FAILED = 6
    """Some writes failed; the outcome of the others is `ABORTED`."""
    REPLAYED = 7
    """An earlier request with the same idempotency key has these outcomes; nothing was written."""
    TOO_LARGE = 8
    RULES_TOO_OLD = 9
    STALE_READ = 10
    """Something that the transaction has read has changed; `value` is the id of its collection."""


class StepResult(msgspec.Struct, array_like=True, frozen=True, tag="s"):
    """The result of a transaction command. Sent to other nodes: fields are only ever appended."""

    status: StepStatus
    version: int
    """The shard's last version after the command."""
    outcomes: tuple[Outcome, ...] = ()
    intents: tuple[tuple[int, int], ...] = ()
    """As (shard, version): the intent that was prepared, or those that the commit covers."""
    value: bytes = b""
    """The value of a replayed `Receipt`."""
    newest_us: int = 0
    """With `EXPIRED`: a start time that the shard accepts transactions after."""
    digests: tuple[int, ...] = ()
    """With `PREPARED`: the shard's part of the digest of each range read."""
    write_id: bytes = b""
    """With `REPLAYED`: as in `MutateResult`, if the first attempt was a single write."""
    is_unrecorded: bool = False
    """As in `MutateResult`."""


class TransactionResult(NamedTuple):
    """The result of a metadata command: whether its conditions held, and the revision after it."""

    succeeded: bool
    revision: int
    lease: int = 0


Rejection = KeyReused | PoolFull | WrongShard | StaleSchema | Locked | Fenced | Oversized | Postponed
Result = MutateResult | StepResult | MoveResult | IngestResult | TransactionResult | Rejection
