"""The protocol between a node and its workers: length-prefixed MessagePack.

Both ends always run the same release. Only `VerifyIndex` and `IndexReport` also travel between nodes.
"""

from __future__ import annotations

import math
from enum import IntEnum
from typing import Any, Final

import msgspec

from themis_server.indexes.formats import IndexKind
from themis_server.indexes.secondary.entries import Span
from themis_server.indexes.secondary.routes import RoutedLookup
from themis_server.query.commit.pending import OpenTransaction
from themis_server.query.planner.data_access import AccessPattern
from themis_server.query.routing import Target
from themis_server.query.run import WARNINGS_MAX
from themis_server.query.scatter.probes import Probe
from themis_server.query.store import Collection, SeriesQuery, TransactionLimits
from themis_server.security.restrictions import Restrictions
from themis_server.statemachine.transactions.read_stamps import ReadStamp
from themis_server.worker.protocol.column_messages import ColumnRequest
from themis_server.worker.protocol.memory_messages import MemoryRequest, UnmapFiles
from themis_server.worker.protocol.statistics_messages import StatisticsRequest
from themis_server.worker.protocol.table_messages import TableRequest, WantedTable
from themis_server.worker.protocol.write_messages import WriteRequest

LENGTH_BYTES: Final = 4

# Node -> worker: commands and replies.


class RunQuery(msgspec.Struct, array_like=True, frozen=True, tag=1):
    """Start a query and send its first batch.

    `params` is JSON. `shards` are the numbers of the shards to read. With `materialize`, all rows are computed and
    counted before the first batch is sent.
    """

    text: str
    params: bytes
    namespace: str
    shards: tuple[int, ...]
    rows_max: int
    bytes_max: int
    memory_bytes_max: int
    transaction_limits: TransactionLimits
    materialize: bool = False
    explain: bool = False
    """Return one row with the `QueryPlan` instead of the result."""
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = WARNINGS_MAX
    rules: tuple[str, ...] = ()
    use_cache: bool = False
    """Whether column files may be used and built."""
    is_fragment: bool = False
    now_ms: int = 0
    """For a fragment, the value of `DATE_NOW()`."""
    fragment_count: int = 1
    has_all_shards: bool = False
    """Whether this node has a replica of every shard."""
    is_index_build: bool = False
    """Run without profiling, only to build the derived files that the query reads."""
    runtime_s: float = math.inf
    """The time after which the node kills the query."""
    idempotency_key: str | None = None
    request_id: int = 0
    is_snapshot: bool = False
    """Whether it reads a snapshot of all shards, which only the node can serve."""
    in_batches: bool = False
    runtime_per_write_s: float = 0.0
    """What each document written adds to `runtime_s`."""
    slot: int | None = None
    """`shards` are those of the collections in this slot; None: of hashed ones."""
    scatters: bool = False
    """Whether it reads indexes by probes."""
    reads_one_state: bool = False
    validates_reads: bool = False
    transaction: OpenTransaction | None = None
    is_script: bool = False
    reads_whole: bool = False
    """Whether it must see whole transactions, itself or as a fragment."""
    restrictions: Restrictions | None = None
    only_advises: bool = False
    """See `Statement`."""
    tables: tuple[WantedTable, ...] = ()
    """If set, there is no text: the rows are a `PreparedTable` or null for each."""


class NextBatch(msgspec.Struct, array_like=True, frozen=True, tag=2):
    """Send the next batch."""

    rows_max: int


class CloseQuery(msgspec.Struct, array_like=True, frozen=True, tag=3):
    """Discard the query and its remaining rows."""


class DescribeLanguage(msgspec.Struct, array_like=True, frozen=True, tag=6):
    """Send the description of the query language."""


class VerifyIndex(msgspec.Struct, array_like=True, frozen=True, tag=8):
    """Verify an index against the documents of its collection."""

    collection: int
    index: int
    memory_bytes_max: int


class BuildSegment(msgspec.Struct, array_like=True, frozen=True, tag=1):
    """Index the whole collection."""


class FlushKeys(msgspec.Struct, array_like=True, frozen=True, tag=2):
    """Index the entities at some concatenated storage keys, and delete those keys from the older segments."""

    keys: bytes


class MergeSegments(msgspec.Struct, array_like=True, frozen=True, tag=3):
    """Combine consecutive segments."""

    paths: list[str]


class WriteSegment(msgspec.Struct, array_like=True, frozen=True, tag=9):
    """Write the segment of a search index that follows the segments `older`."""

    kind: IndexKind
    collection: int
    names: tuple[str, ...]
    shards: tuple[int, ...]
    path: str
    older: list[str]
    job: BuildSegment | FlushKeys | MergeSegments


class UseDataKeys(msgspec.Struct, array_like=True, frozen=True, tag=10):
    """The data keys of an encrypted node, by number. Sent before the first command, and when there are more."""

    keys: dict[int, bytes]


class Reply(msgspec.Struct, array_like=True, frozen=True, tag=4):
    """The separately encoded result of request `number`."""

    number: int
    value: msgspec.Raw


class ErrorReply(msgspec.Struct, array_like=True, frozen=True, tag=5):
    """Request `number` failed with an error of spec/errors.yaml."""

    number: int
    code: str
    detail: str
    fields: dict[str, Any] = {}


_BackgroundCommand = VerifyIndex | WriteSegment
Command = RunQuery | NextBatch | CloseQuery | DescribeLanguage | _BackgroundCommand | UseDataKeys | UnmapFiles
ToWorker = Command | Reply | ErrorReply

# Worker -> node: the outcomes of commands.


class LaterReads(IntEnum):
    """What the later batches of a query may read, beyond the views that are stamped by now."""

    NONE = 0
    FRAGMENTS = 1
    """Only the rows of fragments that have been started."""
    ANY = 2


class Rows(msgspec.Struct, array_like=True, frozen=True, tag=1):
    """A batch of comma-separated JSON rows; `extra` is the JSON of the response's `QueryExtra`.

    `more` says whether more rows follow; if it is None, a `Lookahead` follows. `private_bytes` is the worker's memory
    growth since it started.
    """

    json: bytes
    rows: int
    more: bool | None
    extra: bytes
    count: int | None = None
    private_bytes: int = 0
    reads: tuple[int, ...] | None = None
    """The collections that fully determine the result; None if the query is not deterministic."""
    can_run_inline: bool = False
    """Whether the node may run this text inline."""
    is_replay: bool = False
    """Whether this is the result of an earlier request with the same idempotency key."""
    pattern: AccessPattern = AccessPattern.SET
    documents_read: int = 0
    """By the whole query so far."""
    effects: bytes = b""
    """See `Run.effects`. Only in the first batch."""
    later_reads: LaterReads = LaterReads.NONE
    began_ms: int = 0
    """In Unix time; for a replay, when the first request did."""


class Lookahead(msgspec.Struct, array_like=True, frozen=True, tag=7):
    """Whether rows follow the last batch. If not, `extra` is the final `QueryExtra`."""

    more: bool
    extra: bytes
    documents_read: int = 0


class QueryFailure(msgspec.Struct, array_like=True, frozen=True, tag=2):
    """The query failed with an AQL error; `at_runtime` is False if it was rejected before execution."""

    number: int
    detail: str
    line: int = 0
    column: int = 0
    at_runtime: bool = False
    unsupported: bool = False
    written: int = 0
    """The writes that an earlier request with the same idempotency key made before this error."""
    reads: str = ""
    """See `FailedStatementError`."""


class RequestFailure(msgspec.Struct, array_like=True, frozen=True, tag=3):
    """The query failed because the node rejected one of its data requests."""

    code: str
    detail: str
    fields: dict[str, Any] = {}
    damage: str = ""
    """The storage error, if the worker itself found the node's files damaged."""


class OutOfMemory(msgspec.Struct, array_like=True, frozen=True, tag=4):
    """The query exceeded its memory limit."""


class InternalFailure(msgspec.Struct, array_like=True, frozen=True, tag=5):
    """An unexpected exception in the worker; `trace` is for the log and contains no user data."""

    trace: str


class LanguageDescription(msgspec.Struct, array_like=True, frozen=True, tag=6):
    """A `QueryLanguage` as JSON."""

    json: bytes


class IndexReport(msgspec.Struct, array_like=True, frozen=True, tag=8):
    """The result of verifying an index."""

    replicas: int
    """The number of shard replicas checked."""
    documents: int
    entries: int
    missing: int
    """Entries that should exist and do not."""
    surplus: int
    """Entries that exist and should not."""
    uuids: list[bytes] = []
    """A sample of the documents with wrong entries."""


class SegmentWritten(msgspec.Struct, array_like=True, frozen=True, tag=9):
    """The numbers of rows, deletions and bytes of a new segment file."""

    rows: int
    deleted: int
    size: int
    private_bytes: int = 0


# Worker -> node: data requests. Each gets a `Reply` (its type ends the docstring) or an `ErrorReply`.


class FindCollection(msgspec.Struct, array_like=True, frozen=True, tag=10):
    """Find a collection by its name: `Collection | None`."""

    number: int
    namespace: str
    name: str


class ListCollections(msgspec.Struct, array_like=True, frozen=True, tag=11):
    """List the collections of a namespace: `list[Collection]`."""

    number: int
    namespace: str


class FindGraph(msgspec.Struct, array_like=True, frozen=True, tag=40):
    """Find a graph by its name: `Graph | None`."""

    number: int
    namespace: str
    name: str


class ReadPage(msgspec.Struct, array_like=True, frozen=True, tag=12):
    """Read the entities after uuid `after` in one shard of a collection: `Page`."""

    number: int
    collection: int
    shard: int
    after: bytes | None
    is_short: bool = False


class Page(msgspec.Struct, array_like=True, frozen=True):
    """Pairs of uuid and stored form, and whether there may be more."""

    pairs: list[tuple[bytes, bytes]]
    more: bool


class EndScan(msgspec.Struct, array_like=True, frozen=True, tag=13):
    """Fail if a finished scan has read a dropped collection: `None`."""

    number: int
    collection: Collection


class OpenSnapshot(msgspec.Struct, array_like=True, frozen=True, tag=17):
    """Find the shards that may be read from the node's files: `SnapshotInfo`."""

    number: int


class ValidateSnapshot(msgspec.Struct, array_like=True, frozen=True, tag=18):
    """Check that the state of those shards was not replaced meanwhile: `SnapshotInfo`."""

    number: int


class OpenFallbackSnapshot(msgspec.Struct, array_like=True, frozen=True, tag=36):
    """Have the node serve reads from one state: the query's shards in it, or None if reads stay as they are."""

    number: int


class StampView(msgspec.Struct, array_like=True, frozen=True, tag=140):
    """Validate a snapshot with the query's other reads: `bool`, False if it must be opened again.

    That is only an option while it `is_unread`. Otherwise a fracture fails the request.
    """

    number: int
    stamps: list[ReadStamp]
    is_unread: bool


class ReportFracture(msgspec.Struct, array_like=True, frozen=True, tag=141):
    """The snapshot holds part of a large transaction in a collection that the query needs. The request fails."""

    number: int


class SnapshotInfo(msgspec.Struct, array_like=True, frozen=True):
    """The readable shards. `installs` maps each shard's number to how often its state was replaced.

    The snapshot must include the RocksDB write `sequence_number`.
    """

    sequence_number: int
    installs: dict[int, int]
    columns: tuple[int, ...] = ()
    """Collections that may have column files."""
    ring_epoch: int = 0
    """The epoch of the query's token table."""
    ranges_since: dict[int, int] = {}
    """The epoch of each shard's ranges in that table. A shard that has others in the snapshot is not readable."""
    intent_floors: dict[int, int] = {}
    """For a query that must see whole transactions: see `statemachine.transactions.committed_intents`."""
    table_bytes: int | None = None
    """The size of the node's SST files, by which a worker notices that it lacks one."""
    needs_stamps: bool = False
    """Whether the view alone is not sure to have whole transactions."""
    collections: tuple[int, ...] | None = None
    """What the stamps must cover: the collections found so far, with their claims and copies; None for any."""


class FindRing(msgspec.Struct, array_like=True, frozen=True, tag=35):
    """Get the placement of keys: `Ring`."""

    number: int


class Ring(msgspec.Struct, array_like=True, frozen=True):
    """The token ring as of an epoch (token, shard id), and the number of each shard."""

    epoch: int
    tokens: list[tuple[int, str]]
    shards: dict[str, int]


class WatchSearchIndex(msgspec.Struct, array_like=True, frozen=True, tag=31):
    """Create a search index with some fields, unless there is one: no value. Sent before `OpenSnapshot`."""

    number: int
    kind: IndexKind
    collection: int
    names: tuple[str, ...]


class LogCursor(msgspec.Struct, array_like=True, frozen=True):
    """A reader has one version of an index's segments, and the writes in the node's log from `base` to `position`."""

    version: str
    base: int
    position: int


class FindSearchIndex(msgspec.Struct, array_like=True, frozen=True, tag=32):
    """Find a search index with some fields: `IndexState | None`. `cursors` are those of the worker's readers."""

    number: int
    kind: IndexKind
    collection: int
    names: tuple[str, ...]
    cursors: list[LogCursor]
    may_build: bool = True
    """If not, only an index that is built already will do."""


class IndexState(msgspec.Struct, array_like=True, frozen=True):
    """The keys that a reader must read to reach `cursor`: from its own if it `continues`, else from the files."""

    index_id: str
    names: tuple[str, ...]
    cursor: LogCursor
    continues: bool
    paths: list[str]
    keys: list[bytes]


class ReportProgress(msgspec.Struct, array_like=True, frozen=True, tag=33):
    """Report how many entities a `BuildSegment` has read: no value."""

    number: int
    rows: int


class RoutedLookupRequest(msgspec.Struct, array_like=True, frozen=True, tag=61):
    """Look up a unique or global index: `RoutedMatches | None`."""

    number: int
    collection: Collection
    lookup: RoutedLookup


class ProbeRequest(msgspec.Struct, array_like=True, frozen=True, tag=45):
    """Run probes in one round: `list[Matches]`."""

    number: int
    probes: tuple[Probe, ...]
    bytes_max: int


class FindEntries(msgspec.Struct, array_like=True, frozen=True, tag=34):
    """Look up an index in remote shards: `bytes | None`, the concatenated uuids.

    None: the index is incomplete, or there are too many matches.
    """

    number: int
    collection: int
    index: int
    spans: tuple[Span, ...]
    shards: tuple[int, ...]


class Fetch(msgspec.Struct, array_like=True, frozen=True, tag=14):
    """Read entities by their uuids, 16 bytes each: `list[bytes | None]`."""

    number: int
    collection: Collection
    uuids: bytes


class CountEntities(msgspec.Struct, array_like=True, frozen=True, tag=15):
    """Count a collection: `int`."""

    number: int
    collection: Collection
    is_estimate: bool = False
    """Whether it is for EXPLAIN, and so no part of the query's statistics."""


class RoutingRequest(msgspec.Struct, array_like=True, frozen=True, tag=90):
    """Predict the routing of a plan: `PredictedRouting`."""

    number: int
    pattern: AccessPattern
    targets: tuple[Target, ...]


class ShardsRequest(msgspec.Struct, array_like=True, frozen=True, tag=91):
    """Find the shards of a collection that is placed differently from the query's namespace: `list[int]`."""

    number: int
    collection: int


class ReadPoints(msgspec.Struct, array_like=True, frozen=True, tag=23):
    """Read a page of time series: the JSON of `queryPoints`, and whether another page follows."""

    number: int
    collection: Collection
    wanted: SeriesQuery
    cursor: int
    """The number of the request for the first page."""
    abandoned: tuple[int, ...]
    """Cursors whose further pages will not be read."""


class ReadPointsBatch(msgspec.Struct, array_like=True, frozen=True, tag=163):
    """Read the whole results of the first of some queries, possibly of none: the JSON of `queryPoints` for each."""

    number: int
    collection: Collection
    wanted: list[SeriesQuery]


class ReserveSpill(msgspec.Struct, array_like=True, frozen=True, tag=57):
    """Replace the query's reservation of disk space; with it, it may write `written_bytes` in all: no value."""

    number: int
    held_bytes: int
    written_bytes: int
    only_removes: bool = False


class LogWarning(msgspec.Struct, array_like=True, frozen=True, tag=19):
    """A problem for the node's log, after which the query continues. Has no reply."""

    detail: str


class Gather(msgspec.Struct, array_like=True, frozen=True, tag=30):
    """Get the next rows from the query's fragments: `FragmentRows | None`."""

    number: int
    task: bytes | None = None
    """Get those of a search task instead: start this one or, if empty, continue the last."""
    source: int | None = None
    """Get only those of the fragment with this number."""
    now_ms: int = 0
    may_end_early: bool = False
    reads_documents: bool = True
    """False for a task that only gathers statistics."""


Outcome = (
    Rows
    | Lookahead
    | QueryFailure
    | RequestFailure
    | OutOfMemory
    | InternalFailure
    | LanguageDescription
    | IndexReport
    | SegmentWritten
)
Request = (
    FindCollection
    | ListCollections
    | FindGraph
    | ReadPage
    | EndScan
    | OpenSnapshot
    | ValidateSnapshot
    | OpenFallbackSnapshot
    | StampView
    | ReportFracture
    | FindRing
    | ColumnRequest
    | TableRequest
    | WatchSearchIndex
    | FindSearchIndex
    | ReportProgress
    | Gather
    | FindEntries
    | ProbeRequest
    | Fetch
    | RoutedLookupRequest
    | CountEntities
    | RoutingRequest
    | StatisticsRequest
    | ShardsRequest
    | ReadPoints
    | ReadPointsBatch
    | WriteRequest
    | ReserveSpill
    | MemoryRequest
)
FromWorker = Outcome | Request | LogWarning

_encode = msgspec.msgpack.Encoder().encode

decode_to_worker: Final = msgspec.msgpack.Decoder(ToWorker).decode
decode_from_worker: Final = msgspec.msgpack.Decoder(FromWorker).decode


def encode_frame(message: ToWorker | FromWorker) -> bytes:
    """Return a message with its length prefix."""
    body = _encode(message)
    return len(body).to_bytes(LENGTH_BYTES) + body


def make_reply(number: int, value: Any) -> Reply:
    """Return the reply to a request."""
    return Reply(number, msgspec.Raw(_encode(value)))
