"""The wire format of shard RPC: a request has one part per shard, and its response one result per part.

MessagePack, with structs as arrays; fields are only ever appended, with a default. A peer's input is checked against
these types and limits before it is used: the peer may run another release or be faulty, and a proposal is applied on
every replica of its group.
"""

from __future__ import annotations

from enum import IntEnum
from typing import Annotated, Any, Final, Generic, TypeVar

import msgspec
from msgspec import Meta

from themis_server.admission.background import in_background
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.indexes.secondary.entries import Span
from themis_server.query.scatter.probes import Matches
from themis_server.shard.errors import Reason, Rejected
from themis_server.shard.protocol.history_wire import HistoryResult
from themis_server.statemachine.history.history_format import Remains
from themis_server.statemachine.state.index_dependencies import VersionVector
from themis_server.statemachine.transactions.read_stamps import ReadStamp
from themis_server.storage.ownership import FIRST_EPOCH

ENTITY_KEY_BYTES: Final = 20
"""An entity key between nodes, and the suffix of its storage key: 4 bytes of collection and 16 of uuid."""
POINTS_KEY_BYTES: Final = 28
"""The key suffix of a row of points: 4 bytes of bucket, 16 of series and 8 of version."""
PARTS_MAX: Final = 65_536
KEYS_MAX: Final = 100_000
PAGE_MAX: Final = 100_000
COLLECTIONS_MAX: Final = 65_536

_Group = Annotated[int, Meta(ge=1, le=0xFFFF)]
_Collection = Annotated[int, Meta(ge=0, le=0xFFFF_FFFF)]
_Count = Annotated[int, Meta(ge=0, le=(1 << 53) - 1)]
_Bucket = Annotated[int, Meta(ge=1, le=0xFFFF_FFFE)]
_Uuid = Annotated[bytes, Meta(min_length=16, max_length=16)]
_Bytes = Annotated[int, Meta(ge=1, le=1 << 30)]

P = TypeVar("P")
R = TypeVar("R")


class ShardRequest(msgspec.Struct, Generic[P], array_like=True, frozen=True):
    """A request to one node.

    `epoch` is that of the topology that routed the parts; `budget_ms` is the caller's remaining timeout; `level` and
    `max_lag_ms` give the consistency of reads (see `shard.consistency.read_guard`).
    """

    epoch: _Count
    budget_ms: Annotated[int, Meta(ge=0, le=3_600_000)]
    parts: Annotated[tuple[P, ...], Meta(max_length=PARTS_MAX)]
    level: Annotated[int, Meta(ge=0, le=3)] = 0
    max_lag_ms: _Count = 0
    bytes_max: _Bytes = 8 << 20
    """The response size limit of a read. A truncated result still has at least one entity."""
    snapshot: Annotated[bytes, Meta(max_length=16)] = b""
    """The id of the snapshot that the parts concern, if any."""
    ranges_since: Annotated[tuple[_Count, ...], Meta(max_length=PARTS_MAX)] = ()
    """`ReadRequirement.ranges_since` for each part of a read; empty if no move has changed any of their shards."""
    caller: int = 0
    """The Raft id of the node that has `terms`."""
    terms: Annotated[dict[int, _Count], Meta(max_length=PARTS_MAX)] = {}
    """For a strong read: the terms of the caller's replicas, by group (see `shard.consistency.leadership`)."""
    is_background: bool = msgspec.field(default_factory=in_background)

    def __post_init__(self) -> None:
        """Reject epochs that do not match the parts."""
        if len(self.ranges_since) not in (0, len(self.parts)):
            raise ValueError(f"{len(self.parts)} parts have {len(self.ranges_since)} epochs")


class ReadPart(msgspec.Struct, array_like=True, frozen=True):
    """Entities of one shard: 20 bytes each, 4 of collection and 16 of uuid.

    `version` is the session's version of the shard.
    """

    group: _Group
    version: _Count
    entity_keys: Annotated[bytes, Meta(min_length=ENTITY_KEY_BYTES, max_length=ENTITY_KEY_BYTES * KEYS_MAX)]
    is_stamped: bool = False
    staged_by: bytes = b""
    """The large transaction that reads, and so sees what it has staged."""

    def __post_init__(self) -> None:
        """Reject a partial key (msgspec turns the error into a ValidationError)."""
        if len(self.entity_keys) % ENTITY_KEY_BYTES:
            raise ValueError(f"entity keys have {ENTITY_KEY_BYTES} bytes each, but got {len(self.entity_keys)} bytes")


class PagePart(msgspec.Struct, array_like=True, frozen=True):
    """A page of a collection in one shard, in uuid order: at most `limit` entities following `after`."""

    group: _Group
    version: _Count
    collection: _Collection
    after: _Uuid | None
    limit: Annotated[int, Meta(ge=1, le=PAGE_MAX)]
    bytes_max: _Bytes


class CountPart(msgspec.Struct, array_like=True, frozen=True):
    """How many entities collections have in one shard."""

    group: _Group
    version: _Count
    collections: Annotated[tuple[_Collection, ...], Meta(max_length=COLLECTIONS_MAX)]
    with_indexes: bool = False
    """Whether to also return the build progress of their indexes."""
    with_schemas: bool = False
    """Whether to also return their schema revisions and validation results."""
    awaits_all_intents: bool = False
    """Whether to wait for the write intents of all collections, not only of these."""
    is_stamped: bool = False
    large: Annotated[tuple[_Collection, ...], Meta(max_length=COLLECTIONS_MAX)] | None = None
    """See `ReadRequirement.large`."""


class PointsPart(msgspec.Struct, array_like=True, frozen=True):
    """The points of a collection's series in one shard, in buckets `first` to `last` inclusive, following `after`."""

    group: _Group
    version: _Count
    collection: _Collection
    series: Annotated[bytes, Meta(max_length=16 * KEYS_MAX)]
    """16 bytes each; empty for all series."""
    first: _Bucket
    last: _Bucket
    after: Annotated[bytes, Meta(max_length=POINTS_KEY_BYTES)]
    """Bucket, series and version of the last row that was read; empty at the beginning."""
    bytes_max: _Bytes
    since: _Count | None = None
    """If set, only rows with a later version, of all series. A page may end with an empty row, to continue from."""


class LookupPart(msgspec.Struct, array_like=True, frozen=True):
    """Entities of a collection in one shard that have entries in some spans of an index."""

    group: _Group
    version: _Count
    collection: _Collection
    index: _Count
    spans: Annotated[tuple[Span, ...], Meta(max_length=KEYS_MAX)]
    count_max: Annotated[int, Meta(ge=1, le=KEYS_MAX)]
    by_span: bool = False
    """Whether to return the first `count_max` entries of each span, instead of all matches or none."""

    def __post_init__(self) -> None:
        """Reject a lookup whose response has no bound."""
        if self.by_span and self.count_max * len(self.spans) > KEYS_MAX:
            raise ValueError(f"a lookup returns at most {KEYS_MAX} entries")


class FeedCursor(msgspec.Struct, array_like=True, frozen=True, omit_defaults=True):
    """How far a collection's change feed has been read in one shard. Part of the positions that clients store."""

    group: _Group
    version: _Count
    """The events up to this version have been read."""
    since_witness: _Count = 0
    """`version` minus `witness`, which is shorter to encode."""
    epoch: _Count = FIRST_EPOCH
    """The epoch of the shard's ranges at `version`."""

    def __post_init__(self) -> None:
        """Reject a negative witness."""
        if self.since_witness > self.version:
            raise ValueError("the witness of a cursor is negative")

    @property
    def witness(self) -> int:
        """The version of the collection's last event up to `version`, or 0. A shard that lacks it was rolled back."""
        return self.version - self.since_witness


class LogRange(msgspec.Struct, array_like=True, frozen=True):
    """The entries of some change logs that follow an offset; without one, only the offset of the last."""

    logs: Annotated[tuple[_Collection, ...], Meta(min_length=1, max_length=COLLECTIONS_MAX)]
    prefix: Annotated[bytes, Meta(min_length=4, max_length=4)]
    after: Annotated[bytes, Meta(min_length=12, max_length=12)] | None
    sequence_max: _Count | None = None
    """Later entries are ignored. Since release 0.8."""


class FeedPart(msgspec.Struct, array_like=True, frozen=True):
    """At most `limit` changes to a collection in one shard; without a cursor, only where they end now."""

    group: _Group
    version: _Count
    collection: _Collection
    cursor: FeedCursor | None
    limit: Annotated[int, Meta(ge=1, le=PAGE_MAX)]
    bytes_max: _Bytes
    after: Annotated[bytes, Meta(max_length=16)] | None = None
    """List the entities after this uuid instead."""
    probes: Annotated[tuple[_Count, ...], Meta(max_length=PAGE_MAX)] = ()
    """Return the events with these versions instead, without their entities."""
    log_range: LogRange | None = None
    """Read change logs instead. The cursor of the result is their watermark."""
    with_history: bool = False
    """Whether to add what the history has: overwritten revisions, and the document before each change."""


class WatchPart(msgspec.Struct, array_like=True, frozen=True):
    """Wait up to `wait_ms` for a write to a collection after `version`. A write in any part ends the request."""

    group: _Group
    version: _Count
    collection: _Collection
    wait_ms: Annotated[int, Meta(ge=0, le=60_000)]


class MutatePart(msgspec.Struct, array_like=True, frozen=True):
    """Writes to one shard: an encoded `Mutate`, `TransactionCommand` or `MoveCommand` (see `statemachine.commands`)."""

    group: _Group
    command: bytes


class DropPart(msgspec.Struct, array_like=True, frozen=True):
    """Collections to remove from one shard. Idempotent."""

    group: _Group
    collections: Annotated[tuple[_Collection, ...], Meta(max_length=COLLECTIONS_MAX)]


class ChangePart(msgspec.Struct, array_like=True, frozen=True):
    """An encoded command of the metadata; `group` is 0."""

    group: Annotated[int, Meta(ge=0, le=0)]
    command: bytes


class Failure(msgspec.Struct, array_like=True, frozen=True, tag="f"):
    """A failed part: an error, or (with a `reason`) a rejection that may be retried on another replica."""

    code: str
    detail: str
    fields: dict[str, Any] = {}
    reason: str = ""
    leader: int = 0

    @classmethod
    def of(cls, error: ThemisServerError) -> Failure:
        """Convert an error."""
        if isinstance(error, Rejected):
            return cls(error.code, error.detail, error.fields, error.reason, error.leader)
        return cls(error.code, error.detail, error.fields)

    def error(self) -> ThemisServerError:
        """Rebuild the error. An unknown code from a later release becomes an internal error."""
        if self.reason:
            try:
                reason = Reason(self.reason)
            except ValueError:
                reason = Reason.BUSY
            return Rejected(reason, self.detail, self.leader, **self.fields)
        try:
            code = ErrorCode(self.code)
        except ValueError:
            code = ErrorCode.INTERNAL
        return ThemisServerError(code, self.detail, **self.fields)


class ReadResult(msgspec.Struct, array_like=True, frozen=True, tag="r"):
    """The stored forms in request order, None for a missing entity.

    Shorter than the request if the rest would exceed the size limit.
    """

    role: str
    lag_ms: int | None
    version: int
    values: list[bytes | None]
    dropped: tuple[int, ...] = ()
    """The dropped collections among those of missing entities: the caller's catalog may be stale."""
    dependencies: VersionVector = ()
    stamps: tuple[ReadStamp, ...] = ()


class PageResult(msgspec.Struct, array_like=True, frozen=True, tag="p"):
    """Pairs of (uuid, stored form), and whether there may be more."""

    role: str
    lag_ms: int | None
    version: int
    pairs: list[tuple[bytes, bytes]]
    more: bool
    dropped: bool = False
    """Whether the shard has dropped the collection."""
    stamps: tuple[ReadStamp, ...] = ()


class SchemaReport(msgspec.Struct, array_like=True, frozen=True):
    """How many documents of a collection in a shard violate a revision of its schema, and the uuids of the first."""

    revision: int
    violations: int
    first: list[bytes]


class ReferenceReport(msgspec.Struct, array_like=True, frozen=True):
    """The same for the foreign keys that the schema or graph of a catalog revision gives a collection."""

    collection: int
    revision: int
    violations: int
    first: list[bytes]
    violated: list[str]
    """The names of the violated foreign keys."""


class CountResult(msgspec.Struct, array_like=True, frozen=True, tag="c"):
    """A count for each requested collection."""

    role: str
    lag_ms: int | None
    version: int
    counts: list[int]
    versions: list[int] | None = None
    """The version of the last write to each collection; derived results stay valid while these are unchanged. None if
    unknown, under rules version 0.
    """
    sizes: list[int | None] | None = None
    """The size of each collection in bytes; None where it has not been measured yet."""
    built: list[dict[int, float]] | None = None
    """If requested: for each collection, the build progress (0 to 1) by index number."""
    schemas: list[tuple[int, SchemaReport | None]] | None = None
    """If requested: for each collection, its schema revision and the result of its validation scan."""
    references: list[ReferenceReport] = []
    """With `schemas`: the results of the scans for the collections' foreign keys."""
    dropped: bool = False
    """Whether the shard has dropped one of the collections."""
    scanned: int = 0
    """With `schemas`: how many documents the scans that have no result yet have passed."""
    stamps: tuple[ReadStamp, ...] = ()


class PointsResult(msgspec.Struct, array_like=True, frozen=True, tag="w"):
    """Rows of points with their key suffixes, in order; whether there may be more; tombstones as (series, version)."""

    role: str
    lag_ms: int | None
    version: int
    rows: list[tuple[bytes, bytes]]
    more: bool
    deleted: list[tuple[bytes, int]]
    dropped: bool = False
    """Whether the shard has dropped the collection."""


class LookupResult(msgspec.Struct, array_like=True, frozen=True, tag="i"):
    """The uuids of the matches, 16 bytes each. None if the index is incomplete or there are too many."""

    role: str
    lag_ms: int | None
    version: int
    uuids: bytes | None
    by_span: list[bytes] | None = None
    """If requested, instead of `uuids`: those of each span, in index order. None if the index is incomplete."""
    stamps: tuple[ReadStamp, ...] = ()


class FeedItem(msgspec.Struct, array_like=True, frozen=True):
    """An entity as a write left it; `stored` is None after a delete. `version` is that of the event."""

    version: int
    uuid: bytes
    name: str
    stored: bytes | None
    is_new: bool
    """Whether the consumer cannot have an earlier document of it."""
    epoch: int = FIRST_EPOCH
    """The epoch of the shard's ranges at the event."""
    has_moved: bool = False
    """A put whose entity now belongs to another shard, which has its name and stored form."""
    log: int = 0
    """If it is an entry of this change log, `uuid` is its offset."""
    before: bytes | None = None
    """The stored form that it has replaced, if the history has that. The feed has then delivered that revision."""
    remains: Remains | None = None
    """In place of `before`, if that was erased."""
    next_remains: Remains | None = None
    """Likewise in place of `stored`, if it is known."""
    is_superseded: bool = False
    """A put whose document is lost. It is only sent if it has `remains`."""


class FeedGap(IntEnum):
    """Why a shard's feed cannot be continued from a cursor. Sent to other nodes: never renumber."""

    NONE = 0
    TRIMMED = 1
    ROLLED_BACK = 2
    DROPPED = 3


class FeedResult(msgspec.Struct, array_like=True, frozen=True, tag="e"):
    """Changes in order, the cursor after them, and whether there are more."""

    role: str
    lag_ms: int | None
    version: int
    items: list[FeedItem]
    end: FeedCursor
    more: bool
    gap: FeedGap
    fence: int = 0
    """The collection's write fence, which tells a stale node that it may have a change log."""


class WatchResult(msgspec.Struct, array_like=True, frozen=True, tag="a"):
    """The version of the last write to the collection that the replica has applied."""

    written: int


class ProbeResult(msgspec.Struct, array_like=True, frozen=True, tag="b"):
    """A result for each probe."""

    role: str
    lag_ms: int | None
    version: int
    matches: list[Matches]
    stamps: tuple[ReadStamp, ...] = ()


ReadResultT = TypeVar(
    "ReadResultT",
    ReadResult,
    PageResult,
    CountResult,
    PointsResult,
    LookupResult,
    FeedResult,
    ProbeResult,
    HistoryResult,
)


def add_lag(result: ReadResultT, waited_s: float) -> ReadResultT:
    """Return a read result with its lag increased by `waited_s`."""
    waited_ms = int(waited_s * 1000)
    if not waited_ms or result.lag_ms is None:
        return result
    return msgspec.structs.replace(result, lag_ms=result.lag_ms + waited_ms)


class WriteResult(msgspec.Struct, array_like=True, frozen=True, tag="m"):
    """The outcomes of writes as (status, version); `reused`: a different request has used the idempotency key.

    `version` is the shard's version after them; 0 from a release that does not report it.
    """

    outcomes: list[tuple[int, int]]
    replayed: bool = False
    reused: bool = False
    version: int = 0
    value: bytes = b""
    """The record's current value after a failed compare-and-swap."""
    write_id: bytes = b""
    is_unrecorded: bool = False
    """As in `MutateResult`."""


class DropResult(msgspec.Struct, array_like=True, frozen=True, tag="d"):
    """The collections were removed from the shard."""


class ChangeResult(msgspec.Struct, array_like=True, frozen=True, tag="t"):
    """The result of a metadata command (see `statemachine.commands.command.TransactionResult`)."""

    succeeded: bool
    revision: int
    lease: int = 0


class ShardResponse(msgspec.Struct, Generic[R], array_like=True, frozen=True):
    """One result for each part of a request, in order."""

    parts: list[R]


_encode = msgspec.msgpack.Encoder().encode


def encode(message: object) -> bytes:
    """Encode a request or a response."""
    return _encode(message)
