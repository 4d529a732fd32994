"""The import loop: writes several batches concurrently while the next chunk of the file is read.

Where constraints make the order of rows matter, it writes one batch at a time.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import astuple, dataclass
from io import BytesIO
from tempfile import TemporaryFile
from typing import Any, BinaryIO, Final, NamedTuple

from themis_cli.files.batch_writer import BatchOutcome, BatchWriter, Item
from themis_cli.files.checkpoint import Checkpoint
from themis_cli.files.deferred_rows import DeferredRows
from themis_cli.files.keys import EdgeBuilder, KeyExtractor, MissingKeyError
from themis_cli.files.reader import KEY, RejectedRow, RowChunk
from themis_cli.files.timestamps import TimestampEncoder

__all__ = ["Batch", "ImportCounts", "build_batch", "load"]

_IN_FLIGHT_MAX: Final = 4
"""Enough to overlap reading and encoding with the server's writes; more batches would only queue."""
_SUPERSEDED: Final = "it refers to a row that does not exist yet, and a later row has the same key"


@dataclass(slots=True)
class ImportCounts:
    """The number of rows of a file by outcome."""

    written: int = 0
    unchanged: int = 0
    skipped: int = 0
    rejected: int = 0

    def total(self) -> int:
        """The number of rows processed."""
        return self.written + self.unchanged + self.skipped + self.rejected

    def stored_nothing(self) -> bool:
        """Whether no row was written, found unchanged or skipped as a duplicate."""
        return self.total() == self.rejected


class Batch(NamedTuple):
    """The keyed documents of a chunk with their row numbers, and the rows that were rejected."""

    rows: list[int]
    items: list[tuple[str, dict[str, Any]]]
    rejects: list[RejectedRow]
    keys: frozenset[str]
    last_row: int


def load(
    batches: Iterable[Batch],
    writer: BatchWriter,
    checkpoint: Checkpoint | None,
    reject: Callable[[RejectedRow], None],
    progress: Callable[[ImportCounts], None],
    temporary_file: Callable[[], BinaryIO] = TemporaryFile,
) -> ImportCounts:
    """Store all documents after the checkpoint. Returns the counts for the whole file."""
    done, counted = (0, list[int]()) if checkpoint is None else checkpoint.read()
    was_deferred = set[int]() if checkpoint is None else checkpoint.deferred()
    counts, constraints = ImportCounts(*counted), writer.constraints
    in_flight: deque[tuple[Batch, Future[BatchOutcome]]] = deque()

    def report(
        rows: Sequence[int], items: Sequence[Item], result: BatchOutcome, others: Sequence[RejectedRow] = ()
    ) -> None:
        counts.written += result.written
        counts.unchanged += result.unchanged
        counts.skipped += result.skipped
        failures = [RejectedRow(rows[one.at], one.reason, _record(*items[one.at])) for one in result.rejected]
        for failure in sorted([*others, *failures]):
            counts.rejected += 1
            reject(failure)
        if checkpoint is not None:
            checkpoint.write(done, list(astuple(counts)), deferred.numbers)
        progress(counts)

    def drain(limit: int) -> None:
        nonlocal done
        while len(in_flight) > limit:
            batch, future = in_flight[0]
            result = future.result()
            in_flight.popleft()
            if constraints.self_references:
                result = _defer_orphans(batch, result, deferred)
            done = batch.last_row
            report(batch.rows, batch.items, result, batch.rejects)

    with (
        ThreadPoolExecutor(_IN_FLIGHT_MAX) as pool,
        temporary_file() if constraints.self_references else BytesIO() as file,
    ):
        deferred = DeferredRows(constraints, file)
        try:
            for batch in batches:
                if batch.last_row <= done:
                    for row, item in zip(batch.rows, batch.items, strict=True):
                        if row in was_deferred:
                            deferred.add(row, item)
                    continue
                # Writes to the same key must be applied in row order.
                if constraints.is_ordered or any(not batch.keys.isdisjoint(other.keys) for other, _ in in_flight):
                    drain(0)
                in_flight.append((batch, pool.submit(writer.put, batch.items)))
                drain(_IN_FLIGHT_MAX - 1)
            drain(0)
            deferred.write(writer, report)
        except BaseException:
            writer.stop()
            if checkpoint is not None:
                checkpoint.flush()
            for _, future in in_flight:
                future.cancel()
            raise
    return counts


def _defer_orphans(batch: Batch, outcome: BatchOutcome, deferred: DeferredRows) -> BatchOutcome:
    """Defer the rows whose parents may still come. A deferred row must not overwrite a later one, so it is rejected."""
    rejections = {one.at: one for one in outcome.rejected}
    for at, item in enumerate(batch.items):
        if at in rejections and not rejections[at].is_orphan:
            continue
        if (earlier := deferred.pop(item[0])) is not None:
            batch.rejects.append(RejectedRow(earlier[0], _SUPERSEDED, _record(*earlier[1])))
        if rejections.pop(at, None) is not None:
            deferred.add(batch.rows[at], item)
    return outcome._replace(rejected=list(rejections.values()))


def _record(key: str, document: dict[str, Any]) -> dict[str, Any]:
    return {KEY: key, **document} if key else document


def build_batch(chunk: RowChunk, keys: KeyExtractor, edges: EdgeBuilder | None, timestamps: TimestampEncoder) -> Batch:
    """Assign keys to the documents of a chunk, rejecting those without one, and encode their timestamps."""
    rows: list[int] = []
    items: list[tuple[str, dict[str, Any]]] = []
    rejects = list(chunk.rejects)
    for row, document in zip(chunk.rows, chunk.documents, strict=True):
        # A primary key is made of stored values. Other keys are derived from the file's, as stored ones were.
        timed = timestamps.attributes(document)
        if keys.primary_key:
            timestamps.encode(document, [name for name in keys.primary_key if name in timed])
        try:
            if edges is not None:
                edges.add(document)
            key = keys.extract(document)
        except MissingKeyError as error:
            rejects.append(RejectedRow(row, str(error), document))
            continue
        timestamps.encode(document, timed)
        rows.append(row)
        items.append((key, document))
    last_row = max([*chunk.rows[-1:], *(reject.row for reject in chunk.rejects)], default=0)
    return Batch(rows, items, rejects, frozenset([key for key, _ in items]), last_row)
