"""Rows become JSON, in answers that have neither too many of them nor too many bytes."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from typing import Any, Final, NamedTuple

import msgspec

encode_row: Final = msgspec.json.Encoder(decimal_format="number").encode


class Batch(NamedTuple):
    """Rows as JSON, separated by commas, and whether there are more; None if that is still to be found out."""

    json: bytes
    rows: int
    more: bool | None


class Batcher:
    """Takes rows of a query as they are wanted."""

    def __init__(self, rows: Iterator[Any], bytes_max: int) -> None:
        """Prepare; an answer ends with the row that brings it to `bytes_max`."""
        self._rows = rows
        self._bytes_max = bytes_max
        self._ready: deque[bytes] = deque()

    def materialize(self) -> int:
        """Compute all rows now, to be answered later; return how many there are."""
        self._ready.extend(map(encode_row, self._rows))
        return len(self._ready)

    def next(self, rows_max: int) -> Batch:
        """Return the next rows."""
        taken: list[bytes] = []
        size = 0
        while len(taken) < rows_max and size < self._bytes_max:
            row = self._row()
            if row is None:
                return Batch(b",".join(taken), len(taken), False)
            taken.append(row)
            size += len(row)
        return Batch(b",".join(taken), len(taken), True if self._ready else None)

    def has_more(self) -> bool:
        """Compute another row, to tell whether there is one."""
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
