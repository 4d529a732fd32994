"""What a node and its workers say to each other: MessagePack behind a length. Both are always of one release."""

from __future__ import annotations

import math
from typing import Any, Final, Literal

import msgspec

from themis_server.indexes.secondary.entries import Span
from themis_server.query.run import WARNINGS_MAX
from themis_server.query.store import Collection, Mutation, SeriesQuery

LENGTH_BYTES: Final = 4
MESSAGE_BYTES_MAX: Final = 1 << 30

# To the worker.


class RunQuery(msgspec.Struct, array_like=True, frozen=True, tag=1):
    """Run a query and answer its first rows.

    `params` is JSON. `shards` are the numbers of all shards. With `materialize` all rows are computed before the first
    answered, and counted.
    """

    text: str
    params: bytes
    namespace: str
    shards: tuple[int, ...]
    rows_max: int
    bytes_max: int
    memory_bytes_max: int
    materialize: bool = False
    explain: bool = False
    """Whether not its rows are wanted, but how it is carried out: one row, a `QueryPlan`."""
    full_count: bool = False
    profile: bool = False
    fail_on_warning: bool = False
    max_warning_count: int = WARNINGS_MAX
    rules: tuple[str, ...] = ()
    use_cache: bool = False
    """Whether columns in memory may be used, and made."""
    is_fragment: bool = False
    fragment_count: int = 1
    has_all_shards: bool = False
    """Whether this node has a replica of every shard."""
    is_index_build: bool = False
    """Whether a profile is asked only for the files that reading makes: it is carried out, and not measured."""
    runtime_s: float = math.inf
    """When the node ends the query."""
    idempotency_key: str | None = None


class NextBatch(msgspec.Struct, array_like=True, frozen=True, tag=2):
    """Answer the next rows."""

    rows_max: int


class CloseQuery(msgspec.Struct, array_like=True, frozen=True, tag=3):
    """Forget the query: nobody wants more of its rows."""


class DescribeLanguage(msgspec.Struct, array_like=True, frozen=True, tag=6):
    """Say which words the language has."""


class VerifyIndex(msgspec.Struct, array_like=True, frozen=True, tag=8):
    """Compare an index with the documents of its collection."""

    collection: int
    index: int
    memory_bytes_max: int


class Reply(msgspec.Struct, array_like=True, frozen=True, tag=4):
    """The answer to request `number`, encoded by itself."""

    number: int
    value: msgspec.Raw


class ErrorReply(msgspec.Struct, array_like=True, frozen=True, tag=5):
    """What request `number` ended in: an error of spec/errors.yaml."""

    number: int
    code: str
    detail: str
    fields: dict[str, Any] = {}


Command = RunQuery | NextBatch | CloseQuery | DescribeLanguage | VerifyIndex
ToWorker = Command | Reply | ErrorReply

# From the worker: rows, or why there are none.


class Rows(msgspec.Struct, array_like=True, frozen=True, tag=1):
    """Rows of the query as JSON, separated by commas; `extra` is what the answer says beside them, as JSON.

    `more` tells whether there are others; if it is None, `Lookahead` does when that is known. `private_bytes` is what
    the worker holds beyond what it was born with.
    """

    json: bytes
    rows: int
    more: bool | None
    extra: bytes
    count: int | None = None
    private_bytes: int = 0
    reads: tuple[int, ...] | None = None
    """The collections that these rows follow from, and nothing else; None if they may differ next time."""
    can_run_inline: bool = False
    """Whether the node may run the same text itself."""
    is_replay: bool = False
    """Whether they are the rows of an earlier request with the same idempotency key."""


class Lookahead(msgspec.Struct, array_like=True, frozen=True, tag=7):
    """Whether there are rows after those that were answered; `extra` is what the answer says if there are none."""

    more: bool
    extra: bytes


class QueryFailure(msgspec.Struct, array_like=True, frozen=True, tag=2):
    """The query has ended in an error of the language.

    `at_runtime` tells whether it was being carried out, or was refused before.
    """

    number: int
    detail: str
    line: int = 0
    column: int = 0
    at_runtime: bool = False
    unsupported: bool = False
    written: int = 0
    """How many writes an earlier request with the same idempotency key had made before this error."""


class RequestFailure(msgspec.Struct, array_like=True, frozen=True, tag=3):
    """The query has ended in an error that the node has told it."""

    code: str
    detail: str
    fields: dict[str, Any] = {}


class OutOfMemory(msgspec.Struct, array_like=True, frozen=True, tag=4):
    """The query has taken as much memory as it may."""


class InternalFailure(msgspec.Struct, array_like=True, frozen=True, tag=5):
    """The worker itself has failed; `trace` is for the log and holds no values."""

    trace: str


class LanguageDescription(msgspec.Struct, array_like=True, frozen=True, tag=6):
    """The words of the language: a `QueryLanguage` as JSON."""

    json: bytes


class IndexReport(msgspec.Struct, array_like=True, frozen=True, tag=8):
    """What came of comparing an index with the documents."""

    replicas: int
    """Of how many shards."""
    documents: int
    entries: int
    missing: int
    """How many entries there should be, and are not."""
    surplus: int
    """How many there are, and should not be."""
    uuids: list[bytes] = []
    """Of some documents whose entries are wrong."""


# From the worker: what the query asks of the data. Each is answered by `Reply` or `ErrorReply` with its number.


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
    """Read what follows `after` of a collection in one shard: `Page`."""

    number: int
    collection: int
    shard: int
    after: bytes | None


class Page(msgspec.Struct, array_like=True, frozen=True):
    """Pairs of uuid and stored form, and whether there may be more."""

    pairs: list[tuple[bytes, bytes]]
    more: bool


class EndScan(msgspec.Struct, array_like=True, frozen=True, tag=13):
    """Say that a collection was read to its end: `Collection | None`, another one if it has to be read instead.

    `found` tells whether there was anything in it.
    """

    number: int
    collection: Collection
    found: bool


class OpenSnapshot(msgspec.Struct, array_like=True, frozen=True, tag=17):
    """Ask which shards may be read from the files of the node: `SnapshotInfo`."""

    number: int


class ValidateSnapshot(msgspec.Struct, array_like=True, frozen=True, tag=18):
    """Ask whether shards are whole that were just read: `SnapshotInfo`, of the same shards."""

    number: int


class SnapshotInfo(msgspec.Struct, array_like=True, frozen=True):
    """Shards that may be read from files, by their numbers, with how often their state was replaced by another.

    What is read has to include the write with the number `sequence_number`.
    """

    sequence_number: int
    installs: dict[int, int]
    columns: tuple[int, ...] = ()
    """Collections that may have columns."""
    ring_epoch: int = 0
    """The epoch since which keys are in the shards that they are in."""


class FindRing(msgspec.Struct, array_like=True, frozen=True, tag=35):
    """Ask which shards have which keys: `Ring`."""

    number: int


class Ring(msgspec.Struct, array_like=True, frozen=True):
    """The tokens with the ids of their shards, as they are since an epoch, and the numbers of the shards."""

    epoch: int
    tokens: list[tuple[int, str]]
    shards: dict[str, int]


class ReportScan(msgspec.Struct, array_like=True, frozen=True, tag=20):
    """Say that some attributes of a large collection were read from all its documents: nothing."""

    number: int
    collection: int
    names: tuple[str, ...]


class FindColumns(msgspec.Struct, array_like=True, frozen=True, tag=21):
    """Ask for columns with some attributes of a collection: `ColumnsFound | None`."""

    number: int
    collection: int
    names: tuple[str, ...]


class DerivedFileInfo(msgspec.Struct, array_like=True, frozen=True):
    """A derived file and the keys written since; or, with `build_attributes`, a file to build.

    What is to be made may be made of an `base_path` one, and `changed` is what was written since that.
    """

    path: str
    changed: list[bytes] = []
    build_attributes: tuple[str, ...] = ()
    base_path: str = ""


NOT_WRITTEN: Final = -1
"""The size of a file that could not be written now, as on a full disk."""


class ReportColumnsBuilt(msgspec.Struct, array_like=True, frozen=True, tag=22):
    """Say that a file of columns was made, or with no size that it was not: nothing."""

    number: int
    path: str
    names: tuple[str, ...]
    rows: int = 0
    size: int = 0


DerivedKind = Literal["vectors", "words"]
"""What is kept of collections beside columns; `names` say which vectors or words."""


class WatchDerivedFile(msgspec.Struct, array_like=True, frozen=True, tag=31):
    """Say that something will be asked for that is kept of a collection: nothing. Sent before `OpenSnapshot`."""

    number: int
    collection: int
    kind: DerivedKind
    names: tuple[str, ...]


class FindDerivedFile(msgspec.Struct, array_like=True, frozen=True, tag=32):
    """Ask for it: `ColumnsFound | None`."""

    number: int
    collection: int
    kind: DerivedKind
    names: tuple[str, ...]


class ReportDerivedFileBuilt(msgspec.Struct, array_like=True, frozen=True, tag=33):
    """Say that a file of it was made, or with no size that it was not: nothing."""

    number: int
    kind: DerivedKind
    path: str
    names: tuple[str, ...]
    rows: int = 0
    size: int = 0


class FindEntries(msgspec.Struct, array_like=True, frozen=True, tag=34):
    """Look up entities by an index, in shards that are not here: `bytes | None`, their uuids.

    None: the index is not complete, or they are many.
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


class ReadPoints(msgspec.Struct, array_like=True, frozen=True, tag=23):
    """Read points of time series: the JSON of `queryPoints`, with a list of `query.store.SeriesPoints`."""

    number: int
    collection: Collection
    wanted: SeriesQuery


class WriteChanges(msgspec.Struct, array_like=True, frozen=True, tag=16):
    """Make changes: `list[query.store.WriteOutcome]`."""

    number: int
    collection: Collection
    changes: tuple[Mutation, ...]
    atomic: bool
    key: str | None = None


class Refresh(msgspec.Struct, array_like=True, frozen=True, tag=50):
    """Have later reads include all that is acknowledged by now: nothing."""

    number: int


class SwapRecord(msgspec.Struct, array_like=True, frozen=True, tag=51):
    """Compare and swap the record of an idempotency key: `bytes`, its value afterwards."""

    number: int
    key: str
    fingerprint: bytes
    expected: bytes | None
    wanted: bytes


class Lock(msgspec.Struct, array_like=True, frozen=True, tag=52):
    """Wait for the exclusive locks of collections: nothing."""

    number: int
    namespace: str
    collections: tuple[str, ...]


class Unlock(msgspec.Struct, array_like=True, frozen=True, tag=53):
    """Release them: nothing."""

    number: int


class LogWarning(msgspec.Struct, array_like=True, frozen=True, tag=19):
    """Something is not as it should be, and the query goes on without it. Nobody answers."""

    detail: str


class Gather(msgspec.Struct, array_like=True, frozen=True, tag=30):
    """Return rows of the parts that run next to the data: `Gathering | None`."""

    number: int


Outcome = (
    Rows | Lookahead | QueryFailure | RequestFailure | OutOfMemory | InternalFailure | LanguageDescription | IndexReport
)
Request = (
    FindCollection
    | ListCollections
    | FindGraph
    | ReadPage
    | EndScan
    | OpenSnapshot
    | ValidateSnapshot
    | FindRing
    | ReportScan
    | FindColumns
    | ReportColumnsBuilt
    | WatchDerivedFile
    | FindDerivedFile
    | ReportDerivedFileBuilt
    | Gather
    | FindEntries
    | Fetch
    | CountEntities
    | ReadPoints
    | WriteChanges
    | Refresh
    | SwapRecord
    | Lock
    | Unlock
)
FromWorker = Outcome | Request | LogWarning

_encode = msgspec.msgpack.Encoder().encode

decode_to_worker: Final = msgspec.msgpack.Decoder(ToWorker).decode
decode_from_worker: Final = msgspec.msgpack.Decoder(FromWorker).decode


def encode_frame(message: ToWorker | FromWorker) -> bytes:
    """Return a message as it is sent."""
    body = _encode(message)
    return len(body).to_bytes(LENGTH_BYTES) + body


def make_reply(number: int, value: Any) -> Reply:
    """Return the answer to a request."""
    return Reply(number, msgspec.Raw(_encode(value)))
