"""The import loop for a staging collection. The node ingests large pieces, and the rows that it leaves are written."""

from __future__ import annotations

import itertools
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import astuple, dataclass, field
from typing import Any, Final, TypeAlias

import msgspec

from themis import BadRequest, EncodingError, ThemisClient
from themis._codec.json_codec import encode_document, encode_documents
from themis._flows.calls import call_operation
from themis._generated.models import LoadResult
from themis_cli import exact_json
from themis_cli.files.batch_writer import TRANSIENT_ERRORS, BatchWriter, Item
from themis_cli.files.checkpoint import Checkpoint
from themis_cli.files.loading import Batch, ImportCounts
from themis_cli.files.reader import CHUNK_ROWS, KEY, RejectedRow

__all__ = ["EncodedBatch", "PieceLoader", "announcing", "encode_batch", "load_entities"]

PIECE_BYTES: Final = 6 << 20
"""A quarter more, which the last batch may add, still fits into a request."""
_PIECE_ROWS_MAX: Final = 150_000
_ROW_BYTES: Final = 40
"""What a row takes in a request, beside its key and its document; with room for escapes."""
_INGESTED_BYTES_MIN: Final = 128 << 10
"""Less is cheaper to write."""
_LOAD_TIMEOUT_S: Final = 300.0

Row: TypeAlias = tuple[str, bytes]
"""A key, and a document as JSON."""
Ingest: TypeAlias = Callable[[Sequence[Row]], Sequence[int]]
"""Has a node ingest what it can of some rows. Returns the ascending positions of the others."""


@dataclass(slots=True)
class EncodedBatch:
    """The rows of a source up to `last_row`: those to store with their numbers, and the rejected ones."""

    numbers: list[int] = field(default_factory=list[int])
    rows: list[Row] = field(default_factory=list[Row])
    rejects: list[RejectedRow] = field(default_factory=list[RejectedRow])
    last_row: int = 0


def encode_batch(batch: Batch) -> EncodedBatch:
    """Encode the documents of a batch, and reject those that cannot be."""
    with suppress(EncodingError):  # the loop below finds the rows at fault
        documents = encode_documents([document for _, document in batch.items])
        rows = list(zip([key for key, _ in batch.items], documents, strict=True))
        return EncodedBatch(batch.rows, rows, batch.rejects, batch.last_row)
    encoded = EncodedBatch(rejects=list(batch.rejects), last_row=batch.last_row)
    for number, (key, document) in zip(batch.rows, batch.items, strict=True):
        try:
            encoded.rows.append((key, encode_document(document)))
            encoded.numbers.append(number)
        except EncodingError as error:
            encoded.rejects.append(_rejected(number, str(error), (key, document)))
    return encoded


@dataclass(slots=True)
class PieceLoader:
    """Stores rows in their order, a piece at a time.

    Attributes:
        ingest: Stores most rows.
        writer: Stores or rejects the others.
        reject: Receives the rejected rows in order.
        report: Receives the counts so far.
        overlaps: Whether a thread stores a piece, and calls those functions, while the next is read.
        checkpoint: The rows before it are skipped.
        decode: Turns JSON into the documents for `writer` and `reject`.
    """

    ingest: Ingest
    writer: BatchWriter
    reject: Callable[[RejectedRow], None]
    report: Callable[[ImportCounts], None]
    piece_bytes: int = field(default_factory=lambda: PIECE_BYTES)
    overlaps: bool = False
    checkpoint: Checkpoint | None = None
    decode: Callable[[bytes], dict[str, Any]] = exact_json.decode

    def load(self, batches: Iterable[EncodedBatch]) -> ImportCounts:
        """Store all rows after the checkpoint. Returns the counts for the whole source."""
        done, counted = (0, list[int]()) if self.checkpoint is None else self.checkpoint.read()
        counts = ImportCounts(*counted)
        self.report(counts)
        with self._storing(counts) as store:
            for piece in self._pieces(batch for batch in batches if batch.last_row > done):
                store(piece)
        return counts

    def _pieces(self, batches: Iterable[EncodedBatch]) -> Iterator[EncodedBatch]:
        piece, size_bytes = EncodedBatch(), 0
        for batch in batches:
            piece.numbers += batch.numbers
            piece.rows += batch.rows
            piece.rejects += batch.rejects
            piece.last_row = batch.last_row
            size_bytes += _size_bytes(batch.rows)
            if size_bytes >= self.piece_bytes or len(piece.rows) >= _PIECE_ROWS_MAX or len(piece.rejects) >= CHUNK_ROWS:
                yield piece
                piece, size_bytes = EncodedBatch(), 0
        if piece.last_row:
            yield piece

    @contextmanager
    def _storing(self, counts: ImportCounts) -> Generator[Callable[[EncodedBatch], None]]:
        if not self.overlaps:
            yield lambda piece: self._store(piece, counts)
            return
        in_flight: list[Future[None]] = []

        def settle() -> None:
            if in_flight:
                in_flight.pop().result()

        def store(piece: EncodedBatch) -> None:
            settle()  # writes to the same key must be applied in row order
            in_flight.append(pool.submit(self._store, piece, counts))

        with ThreadPoolExecutor(1) as pool:
            try:
                yield store
                settle()
            except BaseException:
                self.writer.stop()
                raise

    def _store(self, piece: EncodedBatch, counts: ImportCounts) -> None:
        for start, rows, size_bytes in self._parts(piece.rows):
            left = self.ingest(rows) if size_bytes >= _INGESTED_BYTES_MIN else range(len(rows))
            counts.written += len(rows) - len(left)
            for first in range(0, len(left), CHUNK_ROWS):
                self._write(piece, [start + at for at in left[first : first + CHUNK_ROWS]], counts)
                self.report(counts)
        for row in sorted(piece.rejects):
            counts.rejected += 1
            self.reject(row)
        if self.checkpoint is not None:
            self.checkpoint.write(piece.last_row, list(astuple(counts)))
            self.checkpoint.flush()
        self.report(counts)

    def _parts(self, rows: list[Row], start: int = 0) -> Iterator[tuple[int, list[Row], int]]:
        """Split a piece that a batch of large rows has made too large. Yields each part with its start and size."""
        if (size_bytes := _size_bytes(rows)) <= self.piece_bytes * 5 // 4 or len(rows) == 1:
            yield start, rows, size_bytes
            return
        half = len(rows) // 2
        yield from self._parts(rows[:half], start)
        yield from self._parts(rows[half:], start + half)

    def _write(self, piece: EncodedBatch, positions: Sequence[int], counts: ImportCounts) -> None:
        items = [(key, self.decode(document)) for key, document in map(piece.rows.__getitem__, positions)]
        outcome = self.writer.put(items)
        counts.written += outcome.written
        counts.unchanged += outcome.unchanged
        counts.skipped += outcome.skipped
        for one in outcome.rejected:
            piece.rejects.append(_rejected(piece.numbers[positions[one.at]], one.reason, items[one.at]))


class _Item(msgspec.Struct, gc=False):
    key: str
    doc: msgspec.Raw


class _Request(msgspec.Struct, omit_defaults=True):
    items: list[_Item]
    expected_bytes: int = 0


def announcing(
    ingest: Callable[[Sequence[Row], int], Sequence[int]], *, total_bytes: int = 0, total_rows: int = 0
) -> Ingest:
    """Return an `Ingest` whose first call tells the size of the whole load, for which the cluster may split shards."""
    calls = itertools.count()
    return lambda rows: ingest(rows, 0 if next(calls) else total_bytes or total_rows * _size_bytes(rows) // len(rows))


def load_entities(client: ThemisClient, collection: str, rows: Sequence[Row], expected_bytes: int = 0) -> Sequence[int]:
    """The `Ingest` of a client, for the staging collection of a schema change.

    After a failure all rows are left to writes, which retry, name the row at fault, and stop a late ingestion.
    """
    core, run = client._core, client._run  # pyright: ignore[reportPrivateUsage]
    path = {"namespace": client.namespace, "collection": collection}
    request = _Request([_Item(key, msgspec.Raw(document)) for key, document in rows], expected_bytes)
    try:
        body = msgspec.Raw(msgspec.json.encode(request))  # the documents need no second search for times
        return run(call_operation(core, "loadEntities", LoadResult, _LOAD_TIMEOUT_S, path=path, body=body)).remaining
    except (*TRANSIENT_ERRORS, BadRequest, UnicodeEncodeError):
        return range(len(rows))


def _size_bytes(rows: Sequence[Row]) -> int:
    return sum(map(len, itertools.chain.from_iterable(rows))) + _ROW_BYTES * len(rows)


def _rejected(number: int, reason: str, item: Item) -> RejectedRow:
    key, document = item
    return RejectedRow(number, reason, {KEY: key, **document} if key else document)
