"""Loads the rows of a table through the import pipeline, and compares the collection with them."""

from __future__ import annotations

import json
from collections.abc import Callable, Generator
from contextlib import closing
from typing import Any, Final
from uuid import uuid4

import msgspec

from themis import ThemisClient
from themis._generated.models import Collection
from themis.databases.digest import Digest, stored_digest
from themis.databases.source import SourceTable, stored_key
from themis.files import exact_json
from themis.files.batch_writer import BatchWriter
from themis.files.constraints import Constraints
from themis.files.errors import FileError
from themis.files.keys import KeyExtractor
from themis.files.loading import ImportCounts, load
from themis.files.reader import CHUNK_ROWS, KEY, RejectedRow, RowChunk
from themis.files.report import Progress
from themis.primary_keys import join_key

__all__ = ["Transfer"]

_CHUNK_BYTES_MAX: Final = 4 * 1024 * 1024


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
        table, count = self._table, self._table.count
        # Rows that share a key replace each other, which the comparison detects.
        writer = BatchWriter(
            client, table.definition.model, collection.name, "replace", Constraints(), collection.created_at
        )
        progress = Progress(table.name, (lambda: self._read / count) if count else None)
        try:
            with closing(self._chunks()) as chunks:
                return load(
                    chunks,
                    KeyExtractor((), 0),
                    None,
                    writer,
                    None,
                    lambda row: reject(self._withdraw(row)),
                    lambda counts: progress(counts.total()),
                )
        finally:
            progress.end()

    def read(self) -> bool:
        """Read the rows without storing them. Returns whether all could be read."""
        return not sum(len(chunk.rejects) for chunk in self._chunks())

    def compare(self, client: ThemisClient, collection: Collection) -> None:
        """Raise FileError unless the collection has exactly the rows."""
        name, count = self._table.name, self._table.count
        if count not in (None, self._read):
            raise FileError(f"{name}: the source counts {count:,} rows, but returned {self._read:,}. Check the source.")
        progress = Progress(f"{name}, comparing", None)
        stored = stored_digest(client, collection.name, progress)
        progress.end()
        if stored != self.digest:
            raise FileError(
                f"{name} differs: the source has {self.digest}; the copy has {stored}. Check that no two rows have "
                "the same key and that nothing else writes to the copy."
            )

    def _chunks(self) -> Generator[RowChunk]:
        chunk, size = RowChunk([], [], []), 0
        with closing(self._table.rows()) as rows:
            for row in rows:
                self._read += 1
                size += self._add(row, chunk)
                if size >= _CHUNK_BYTES_MAX or self._read % CHUNK_ROWS == 0:
                    yield chunk
                    chunk, size = RowChunk([], [], []), 0
        yield chunk

    def _add(self, row: dict[str, Any] | RejectedRow, chunk: RowChunk) -> int:
        """Add a row to a chunk and to the digest. Returns its size."""
        if isinstance(row, RejectedRow):
            self._unreadable.add(self._read)
            chunk.rejects.append(row._replace(row=self._read))
            return len(str(row.record))
        key = stored_key(row.pop(KEY, None) or self._derive_key(row))
        try:
            encoded = exact_json.encode(row)
            self.digest.add(key, encoded)
        except UnicodeEncodeError:
            return self._add(RejectedRow(0, "a string is not valid Unicode", {KEY: key, **row}), chunk)
        row[KEY] = key
        chunk.rows.append(self._read)
        chunk.documents.append(row)
        return len(encoded)

    def _derive_key(self, row: dict[str, Any]) -> str:
        if not self._primary_key:  # numbering keeps equal rows apart, and takes no memory
            return f"{self._uuid_prefix}{self._read:012x}"
        if len(self._primary_key) == 1 and type(value := row[self._primary_key[0]]) is int:
            return str(value)
        return join_key([str(row[column]) for column in self._primary_key])

    def _withdraw(self, row: RejectedRow) -> RejectedRow:
        """Take a rejected row out of the digest, and return it with plain values."""
        if row.row in self._unreadable:
            self._unreadable.remove(row.row)
        else:
            document = dict(row.record)
            self.digest.add(document.pop(KEY), exact_json.encode(document), -1)
        return row._replace(record=json.loads(json.dumps(row.record, default=_parse)))


def _parse(value: msgspec.Raw) -> Any:
    return json.loads(bytes(value).decode(errors="surrogateescape"))
