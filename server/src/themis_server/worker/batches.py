"""Encodes result rows as JSON, in batches limited by row count and size."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import chain
from typing import Any, Final, NamedTuple

from themis_server.query.buffers.row_buffer import RowBuffer
from themis_server.query.run import Run
from themis_server.storage import exact_json

encode_row: Final = exact_json.encode
_ROW_BYTES: Final = 48
"""The memory of a buffered row, beyond its text."""


class Batch(NamedTuple):
    """Comma-separated JSON rows. `more` is None while it is unknown whether more rows follow."""

    json: bytes
    rows: int
    more: bool | None


class Batcher:
    """Pulls rows from a query on demand."""

    def __init__(self, rows: Iterator[Any], bytes_max: int) -> None:
        """A batch ends with the row that takes it to `bytes_max`."""
        self._rows: Iterator[bytes] = map(encode_row, rows)
        self._bytes_max = bytes_max
        self._ahead: bytes | None = None
        self._is_materialized = False

    def materialize(self, run: Run) -> int:
        """Compute and buffer all rows, on disk if necessary; return their number."""
        rows = RowBuffer(run).extend(self._rows)
        self._rows, self._is_materialized = iter(rows), True
        return len(rows)

    def read_ahead(self, bytes_max: int) -> bool:
        """Compute further rows, up to about `bytes_max`; return whether those are all."""
        rows, size = [], 0
        for row in self._rows:
            rows.append(row)
            if (size := size + len(row) + _ROW_BYTES) >= bytes_max:
                self._rows = chain(rows, self._rows)
                return False
        self._rows, self._is_materialized = iter(rows), True
        return True

    def next(self, rows_max: int) -> Batch:
        """Return the next batch."""
        rows: list[bytes] = []
        size = 0
        ahead, self._ahead = self._ahead, None
        for row in self._rows if ahead is None else chain([ahead], self._rows):
            rows.append(row)
            size += len(row)
            if len(rows) >= rows_max or size >= self._bytes_max:
                return Batch(b",".join(rows), len(rows), True if self._is_materialized and self.has_more() else None)
        return Batch(b",".join(rows), len(rows), False)

    def has_more(self) -> bool:
        """Compute one row ahead, and return whether there was one."""
        if self._ahead is None:
            self._ahead = next(self._rows, None)
        return self._ahead is not None
