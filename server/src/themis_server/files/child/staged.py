"""The loop of a staged import. The node ingests large pieces, and the rows that it leaves are written as usual."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Final

import msgspec

from themis import EncodingError
from themis.files import exact_json
from themis.files.batch_writer import BatchWriter, Item
from themis.files.loading import Batch, ImportCounts
from themis.files.reader import CHUNK_ROWS, KEY, RejectedRow
from themis.json_codec import encode_document
from themis_server.files.messages import PieceRow
from themis_server.security.data_files import create_file
from themis_server.security.data_keys import DataKeys

PIECE_BYTES: Final = 32 << 20
_ROW_BYTES: Final = 200
"""What a row takes in memory, beside its document."""
_WRITE_BYTES: Final = 64 << 10


class StagedLoader:
    """`ingest` has the node load the file at `path`, and returns the positions of the rows that it took."""

    def __init__(
        self,
        path: Path,
        keys: DataKeys | None,
        ingest: Callable[[], Iterable[int]],
        writer: BatchWriter,
        reject: Callable[[RejectedRow], None],
        report: Callable[[ImportCounts], None],
    ) -> None:
        self._path = path
        self._keys = keys
        self._ingest = ingest
        self._writer = writer
        self._reject = reject
        self._report = report
        self._counts = ImportCounts()
        self._rows: list[PieceRow] = []
        self._numbers: list[int] = []
        """Of those rows in the file."""
        self._rejects: list[RejectedRow] = []
        self._size_bytes = 0

    def load(self, batches: Iterable[Batch]) -> ImportCounts:
        """Store all rows."""
        for batch in batches:
            self._rejects += batch.rejects
            for number, item in zip(batch.rows, batch.items, strict=True):
                self._add(number, item)
            if self._size_bytes >= PIECE_BYTES or len(self._rejects) >= CHUNK_ROWS:
                self._flush()
        self._flush()
        return self._counts

    def _add(self, number: int, item: Item) -> None:
        key, document = item
        try:
            encoded = encode_document(document)
        except EncodingError as error:
            self._rejects.append(_rejected(number, str(error), item))
            return
        self._rows.append((key, encoded))
        self._numbers.append(number)
        self._size_bytes += len(key) + len(encoded) + _ROW_BYTES

    def _flush(self) -> None:
        ingested = self._send_piece()
        self._counts.written += len(ingested)
        left = [at for at in range(len(self._rows)) if at not in ingested]
        for start in range(0, len(left), CHUNK_ROWS):
            self._write(left[start : start + CHUNK_ROWS])
            self._report(self._counts)
        for reject in sorted(self._rejects):
            self._counts.rejected += 1
            self._reject(reject)
        self._rows, self._numbers, self._rejects, self._size_bytes = [], [], [], 0
        self._report(self._counts)

    def _send_piece(self) -> set[int]:
        content = msgspec.msgpack.encode(self._rows)
        try:
            with create_file(self._path, self._keys) as file:
                for start in range(0, len(content), _WRITE_BYTES):  # a cipher aborts at the memory limit
                    file.write(content[start : start + _WRITE_BYTES])
            return set(self._ingest())
        finally:
            self._path.unlink(missing_ok=True)

    def _write(self, positions: list[int]) -> None:
        items = [(key, exact_json.decode(document)) for key, document in map(self._rows.__getitem__, positions)]
        outcome = self._writer.put(items)
        self._counts.written += outcome.written
        self._counts.unchanged += outcome.unchanged
        self._counts.skipped += outcome.skipped
        for one in outcome.rejected:
            self._rejects.append(_rejected(self._numbers[positions[one.at]], one.reason, items[one.at]))


def _rejected(number: int, reason: str, item: Item) -> RejectedRow:
    key, document = item
    return RejectedRow(number, reason, {KEY: key, **document} if key else document)
