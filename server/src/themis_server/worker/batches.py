"""Encodes result rows as JSON, in batches limited by row count and size."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

import msgspec

encode_row: Final = msgspec.json.Encoder(decimal_format="number").encode


class Batch(NamedTuple):
    """Comma-separated JSON rows. `more` is None while it is unknown whether more rows follow."""

    json: bytes
    rows: int
    more: bool | None


class Batcher:
    """Pulls rows from a query on demand."""

    def __init__(self, rows: Iterator[Any], bytes_max: int) -> None:
        """A batch ends with the row that takes it to `bytes_max`."""
        self._rows = rows
        self._bytes_max = bytes_max
        self._ready: deque[bytes] = deque()

    def materialize(self) -> int:
        """Compute and buffer all rows; return their number."""
        self._ready.extend(map(encode_row, self._rows))
        return len(self._ready)

    def next(self, rows_max: int) -> Batch:
        """Return the next batch."""
        rows: list[bytes] = []
        size = 0
        while len(rows) < rows_max and size < self._bytes_max:
            row = self._row()
            if row is None:
                return Batch(b",".join(rows), len(rows), False)
            rows.append(row)
            size += len(row)
        return Batch(b",".join(rows), len(rows), True if self._ready else None)

    def has_more(self) -> bool:
        """Compute one row ahead, and return whether there was one."""
        row = self._row()
        if row is not None:
            self._ready.appendleft(row)
        return row is not None

    def _row(self) -> bytes | None:
        if self._ready:
            return self._ready.popleft()
        for row in self._rows:
            return encode_row(row)
        return None
