"""Loads the rows of a table through the import pipeline, and compares the collection with them."""

from __future__ import annotations

import json
from collections.abc import Callable, Generator
from contextlib import closing
from functools import partial
from typing import Any, Final
from uuid import uuid4

import msgspec

from themis import EncodingError, ThemisClient
from themis._codec.json_codec import encode_document
from themis._flows.primary_keys import join_key
from themis._generated.models import Collection
from themis_cli import exact_json
from themis_cli.databases.digest import Digest, stored_digest
from themis_cli.databases.source import SourceTable, stored_key
from themis_cli.files.batch_writer import BatchWriter
from themis_cli.files.constraints import Constraints
from themis_cli.files.errors import FileError
from themis_cli.files.loading import ImportCounts
from themis_cli.files.pieces import EncodedBatch, PieceLoader, announcing, load_entities
from themis_cli.files.reader import CHUNK_ROWS, KEY, RejectedRow
from themis_cli.terminal.progress import Progress

__all__ = ["Transfer"]

_BATCH_BYTES_MAX: Final = 512 << 10
_WITHOUT_FLOATS: Final = frozenset((msgspec.Raw, str, int, bool, type(None)))
_decode_members: Final = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode
"""Encoding its result gives the same bytes."""


class Transfer:
    """One pass over a table.

    Attributes:
        digest: That of the rows that were read and not rejected.
    """

    def __init__(self, table: SourceTable) -> None:
        self._table = table
        self._primary_key = table.definition.primary_key
        self._uuid_prefix = str(uuid4())[:24]
        self._unreadable: set[int] = set()
        self._read = 0
        self.digest = Digest()

    def load(self, client: ThemisClient, collection: Collection, reject: Callable[[RejectedRow], None]) -> ImportCounts:
        """Store the rows in an empty collection without constraints."""
        table, count, withdrawn = self._table, self._table.count, Digest()
        # Rows that share a key replace each other, which the comparison detects.
        writer = BatchWriter(
            client, table.definition.model, collection.name, "replace", Constraints(), collection.created_at
        )
        stored = 0
        progress = Progress(table.name, (lambda: stored / count) if count else None)

        def report(counts: ImportCounts) -> None:
            nonlocal stored
            progress(stored := counts.total())

        ingest = announcing(partial(load_entities, client, collection.name), total_rows=count or 0)
        loader = PieceLoader(
            ingest,
            writer,
            lambda row: reject(self._withdraw(row, withdrawn)),
            report,
            overlaps=True,
            decode=_decode_members,
        )
        with progress, closing(self._batches()) as batches:
            counts = loader.load(batches)
        self.digest = Digest(self.digest.count - withdrawn.count, self.digest.total - withdrawn.total)
        return counts

    def read(self) -> bool:
        """Read the rows without storing them. Returns whether all could be read."""
        return not sum(len(batch.rejects) for batch in self._batches())

    def compare(self, client: ThemisClient, collection: Collection, between_pages: Callable[[], None]) -> None:
        """Raise FileError unless the collection has exactly the rows."""
        name, count = self._table.name, self._table.count
        if count not in (None, self._read):
            raise FileError(f"{name}: the source counts {count:,} rows, but returned {self._read:,}. Check the source.")
        progress = Progress(f"{name}, comparing", None)

        def report(rows: int) -> None:
            progress(rows)
            between_pages()

        with progress:
            stored = stored_digest(client, collection.name, report)
        if stored != self.digest:
            raise FileError(
                f"{name} differs: the source has {self.digest}; the copy has {stored}. Check that no two rows have "
                "the same key and that nothing else writes to the copy."
            )

    def _batches(self) -> Generator[EncodedBatch]:
        batch, size = EncodedBatch(), 0
        with closing(self._table.rows()) as rows:
            for row in rows:
                batch.last_row = self._read = self._read + 1
                size += self._add(row, batch)
                if size >= _BATCH_BYTES_MAX or self._read % CHUNK_ROWS == 0:
                    yield batch
                    batch, size = EncodedBatch(), 0
        yield batch

    def _add(self, row: dict[str, Any] | RejectedRow, batch: EncodedBatch) -> int:
        """Add a row to a batch and to the digest. Returns its size."""
        if isinstance(row, RejectedRow):
            self._unreadable.add(self._read)
            batch.rejects.append(row._replace(row=self._read))
            return len(str(row.record))
        key = stored_key(row.pop(KEY, None) or self._derive_key(row))
        try:
            encoded = exact_json.encode(row)
            if b"null" in encoded and not _WITHOUT_FLOATS.issuperset(map(type, row.values())):
                encode_document(row)  # refuses NaN and infinities, which have become null
            self.digest.add(key, encoded)
        except (UnicodeEncodeError, EncodingError) as error:
            reason = str(error) if isinstance(error, EncodingError) else "a string is not valid Unicode"
            return self._add(RejectedRow(0, reason, {KEY: key, **row}), batch)
        batch.numbers.append(self._read)
        batch.rows.append((key, encoded))
        return len(encoded)

    def _derive_key(self, row: dict[str, Any]) -> str:
        if not self._primary_key:  # numbering keeps equal rows apart, and takes no memory
            return f"{self._uuid_prefix}{self._read:012x}"
        if len(self._primary_key) == 1 and type(value := row[self._primary_key[0]]) is int:
            return str(value)
        return join_key([str(row[column]) for column in self._primary_key])

    def _withdraw(self, row: RejectedRow, withdrawn: Digest) -> RejectedRow:
        """Add a rejected row to `withdrawn` if it is in the digest, and return it with plain values."""
        if row.row in self._unreadable:
            self._unreadable.remove(row.row)
        else:
            document = dict(row.record)
            withdrawn.add(document.pop(KEY), exact_json.encode(document))
        return row._replace(record=json.loads(json.dumps(row.record, default=_parse)))


def _parse(value: msgspec.Raw) -> Any:
    return json.loads(bytes(value).decode(errors="surrogateescape"))
