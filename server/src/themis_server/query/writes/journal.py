"""The journal of a query with an idempotency key: one replicated record, which ends up with the query's result.

A transaction stores the result with its commit. A streamed query has no single commit, so its request first becomes the
owner of the record by compare-and-swap, and stores the result after its last batch. Any other request with that key
waits for the result, and never writes.

A record names the documents that it may quote, so that an erasure can remove them (`without_document`).
"""

from __future__ import annotations

import zlib
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from hashlib import blake2b
from typing import Any, Final

import msgspec

from themis_server.query.commit.message import Commit
from themis_server.query.commit.reads import StatementReads
from themis_server.query.commit.writing_store import WritingStore
from themis_server.query.errors import Number, Refusal
from themis_server.query.run import Run, Stats
from themis_server.query.store import Collection, Receipt
from themis_server.storage import exact_json

RECORD_BYTES_MAX: Final = 1 << 20
SEED_BITS: Final = 63
_UUIDS_MAX: Final = 32
_NO_ROWS_BYTES: Final = 10
"""The compressed size of an empty array."""
_ERASED: Final = "a document that it may have read has since been erased from the history"


class _StoredBatch(msgspec.Struct, frozen=True, array_like=True):
    """A batch of writes, which releases up to 0.8 recorded before they sent it. An erasure still has to read it."""

    number: int
    collection: Collection
    changes: Sequence[_StoredWrite]
    before: Sequence[bytes | None]
    atomic: bool
    reads: StatementReads | None = None


class _StoredWrite(msgspec.Struct, frozen=True, array_like=True):
    uuid: bytes
    name: str
    document: bytes | None
    expect: tuple[int, ...] | None = None
    is_update: bool = False


class Result(msgspec.Struct, frozen=True, array_like=True):
    """A query's outcome: an error (number, detail, offset), or rows as compressed JSON (None: too large)."""

    stats: Stats
    warnings: list[tuple[int, str]]
    rows: bytes | None = None
    error: tuple[int, str, int | None] | None = None
    refusal: Refusal | None = None
    placeholder_prefix: bytes = b""
    """Set if the rows were recorded by a commit, with placeholders for its versions (see `placeholders`)."""
    reads_only_targets: bool = False
    is_erased: bool = False
    """Whether an erasure has removed the rows."""


class _Sources(msgspec.Struct, frozen=True, array_like=True):
    collections: Sequence[int]
    uuids: Sequence[bytes]
    """Empty: any of their documents."""


class _Record(msgspec.Struct, frozen=True, array_like=True):
    seed: int
    now_ms: int
    batches: Sequence[_StoredBatch] = ()
    owner: int = 0
    result: Result | None = None
    namespace_created_ms: int = 0
    """Set by the node, since the query may create its namespace; 0 if unknown."""
    sources: _Sources | None = None
    """What it may quote; also set by the node. None: anything in the namespace."""
    secret: str = ""
    """Release 0.8 stored the upper bits of its seed here, along with the `batches`."""

    @property
    def may_quote(self) -> bool:
        """Whether it has rows or messages."""
        if (result := self.result) is None:
            return bool(self.batches)
        return bool(result.warnings or result.error or len(result.rows or b"") > _NO_ROWS_BYTES)


class SupersededError(Exception):
    """Another request with the same key has advanced the journal, which has been reloaded."""


_encode: Final = msgspec.msgpack.Encoder().encode
_encode_sorted: Final = exact_json.canonical_encoder("sorted")
_decode: Final = msgspec.msgpack.Decoder(_Record).decode


def with_origin(stored: bytes, created_ms: int, collections: Iterable[int], commit: Commit | None) -> bytes:
    """Return a record that names its query's namespace, and the collections that it has used until a commit."""
    record = _decode(stored)
    if (sources := record.sources) is None and record.may_quote:
        is_by_key = record.result is not None and record.result.reads_only_targets
        writes = commit.writes if is_by_key and commit is not None and not commit.reads else ()
        sources = _Sources(sorted(collections), [one.uuid for one in writes] if len(writes) <= _UUIDS_MAX else ())
    return _encode(msgspec.structs.replace(record, namespace_created_ms=created_ms, sources=sources))


def without_document(stored: bytes, created_ms: int, collections: Container[int], uuid: bytes) -> bytes | None:
    """Return a record without all that may quote a document; None if it has no such thing, or is no journal.

    The state machine applies this, so a change needs a new rules version.
    """
    try:
        record = _decode(stored)
    except msgspec.DecodeError:
        return None
    if (sources := record.sources) is None:
        is_source = record.namespace_created_ms in (0, created_ms)
    else:
        is_source = any([one in collections for one in sources.collections]) and uuid in (sources.uuids or [uuid])
    if not (is_source and record.may_quote):
        return None
    if record.result is not None:
        result = _without_quotes(record.result)
    elif any([write.uuid == uuid for batch in record.batches for write in batch.changes]):
        detail = "the query cannot go on, because a document that it has written was erased; check what was written"
        stats = Stats(writes_executed=sum([len(batch.changes) for batch in record.batches]))
        result = Result(stats, [], error=(int(Number.KILLED), detail, None))
    else:
        return None
    return _encode(msgspec.structs.replace(record, batches=(), result=result, sources=_Sources((), ()), secret=""))


def _without_quotes(result: Result) -> Result:
    if result.error is not None:
        detail = f"the query failed under this Idempotency-Key; the cause is not kept, because {_ERASED}"
        refusal = result.refusal and Refusal(result.refusal.code, detail, {})
        return Result(result.stats, [], error=(result.error[0], detail, result.error[2]), refusal=refusal)
    if len(result.rows or b"") > _NO_ROWS_BYTES:
        return Result(result.stats, [], is_erased=True)
    return Result(result.stats, [], result.rows)


def why_no_rows(result: Result) -> str:
    """Say why the result of a query that has succeeded lacks its rows."""
    if result.is_erased:
        return f"its rows are not kept, because {_ERASED}"
    return f"its rows were not stored: they exceed {RECORD_BYTES_MAX >> 20} MiB compressed"


def namespace_of(record: bytes) -> int:
    """Return what `with_origin` has set, or 0."""
    return _decode(record).namespace_created_ms if record else 0


def with_cascades(record: bytes, count: int) -> bytes:
    """Return a finished record that counts further cascaded writes, which only its commit finds."""
    decoded = _decode(record)
    assert decoded.result is not None
    decoded.result.stats.writes_cascaded += count
    return _encode(decoded)


def cascades_added(sent: bytes, stored: bytes) -> int | None:
    """Return the count that `with_cascades` made one record from another with; None if they are unrelated."""
    if stored == sent:
        return 0
    if (before := result_of(sent)) is None or (after := result_of(stored)) is None:
        return None
    count = after.stats.writes_cascaded - before.stats.writes_cascaded
    return count if with_cascades(sent, count) == stored else None


def result_of(record: bytes) -> Result | None:
    """Return the outcome in a stored record; None if its query writes in batches and has not ended."""
    return _decode(record).result if record else None


def compress_rows(json: Iterable[bytes]) -> bytes | None:
    """Compress the pieces of a JSON array of rows for a `Result`; None if they exceed the record's size limit."""
    compressor, packed = zlib.compressobj(1), bytearray()
    for piece in json:
        packed += compressor.compress(piece)
        if len(packed) > RECORD_BYTES_MAX:
            return None
    packed += compressor.flush()
    return bytes(packed) if len(packed) <= RECORD_BYTES_MAX else None


def describe_request(namespace: str, text: str, params: Mapping[str, Any]) -> bytes:
    """Return what a retry has in common with the first request: options may differ."""
    return _encode_sorted([namespace, text, params])


def fingerprint_of(request: bytes) -> bytes:
    """Return the stored digest of `describe_request`."""
    return blake2b(request, digest_size=16).digest()


def committed_result(run: Run, rows: bytes, prefix: bytes) -> Result:
    """Return the result for a commit to record. `rows` is a JSON array, perhaps with placeholders of that prefix."""
    warnings = [(int(number), detail) for number, detail in run.warnings]
    prefix = prefix if prefix in rows else b""
    return Result(run.stats, warnings, compress_rows([rows]), None, None, prefix, run.reads_only_targets)


def streamed_result(run: Run, rows: Iterable[Any]) -> Result:
    """Return the result of a query whose rows need not fit in memory."""
    return Result(run.stats, [(int(number), detail) for number, detail in run.warnings], compress_rows(_array(rows)))


def _array(rows: Iterable[Any]) -> Iterator[bytes]:
    yield b"["
    for number, row in enumerate(rows):
        yield b"," + exact_json.encode(row) if number else exact_json.encode(row)
    yield b"]"


def finished_record(seed: int, now_ms: int, result: Result) -> bytes:
    """Return the record of a query that has ended."""
    return _encode(_Record(seed, now_ms, result=result))


class Journal:
    """One request's view of the journal."""

    def __init__(self, store: WritingStore, key: str, request: bytes, *, request_id: int, now_ms: int) -> None:
        """Read the record of a key. The store rejects it if it belongs to a different `request`."""
        self._store = store
        self._key = key
        self._fingerprint = fingerprint_of(request)
        self._request_id = request_id
        self._stored = store.commits.swap_record(key, self._fingerprint, None, b"")
        self.record = _decode(self._stored) if self._stored else _Record(request_id, now_ms)

    @property
    def is_owner(self) -> bool:
        """Whether this request has begun to stream, and has not recorded a result."""
        return bool(self._stored) and self.record.owner == self._request_id

    @property
    def is_owned_by_another(self) -> bool:
        """Whether another request has begun to stream. It is still running, or was interrupted."""
        return bool(self._stored) and self.record.result is None and not self.is_owner

    def receipt(self, result: Result) -> Receipt:
        """Return the record with which a commit finishes the journal."""
        return Receipt(self._key, self._fingerprint, finished_record(self.record.seed, self.record.now_ms, result))

    def empty_receipt(self) -> Receipt:
        """Return what tells a large transaction where its record will be."""
        return Receipt(self._key, self._fingerprint, b"")

    def recorded_versions(self) -> list[int]:
        """Return the versions of the commit that finished the journal. They are stored beside the record."""
        receipt = Receipt(self._key, self._fingerprint, self._stored)
        return self._store.commits.commit(Commit({}, (), receipt=receipt)).versions

    def reload(self) -> None:
        """Read the record again."""
        self._load(self._store.commits.swap_record(self._key, self._fingerprint, None, b""))

    def take_ownership(self) -> None:
        """Record that a streamed batch follows, so that no other request repeats it; raises `SupersededError`."""
        if not self.is_owner:
            self._swap(_Record(self.record.seed, self.record.now_ms, owner=self._request_id))

    def finish(self, result: Result) -> None:
        """Record how the query ended; raises `SupersededError`."""
        self._swap(_Record(self.record.seed, self.record.now_ms, result=result))

    def _swap(self, record: _Record) -> None:
        encoded = _encode(record)
        found = self._store.commits.swap_record(self._key, self._fingerprint, self._stored, encoded)
        if not found:  # the record has expired meanwhile
            found = self._store.commits.swap_record(self._key, self._fingerprint, b"", encoded)
        if found != encoded:
            self._load(found)
            raise SupersededError
        self._stored, self.record = encoded, record

    def _load(self, stored: bytes) -> None:
        if stored:
            self._stored, self.record = stored, _decode(stored)
