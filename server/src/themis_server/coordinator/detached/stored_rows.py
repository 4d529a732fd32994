"""The result of a detached query: in memory if it is small, and otherwise in a temporary file."""

from __future__ import annotations

from bisect import bisect_right
from functools import partial
from typing import Final

import msgspec

from themis_server.coordinator.workers.spill_quota import SpillQuota
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.query.errors import QueryError
from themis_server.query.spill.file import SpillFile
from themis_server.query.spill.space import SpillSpace

RESULT_BYTES_MAX: Final = 1 << 30
_MEMORY_BYTES_MAX: Final = 64 << 10
_decode: Final = msgspec.json.Decoder(list[msgspec.Raw]).decode


class StoredRows:
    """Batches of rows as JSON. Methods raise `ThemisServerError` if there is no room, or the disk fails."""

    def __init__(self, quota: SpillQuota) -> None:
        self._quota = quota
        self._held: list[bytes] = []
        self._file: SpillFile | None = None
        self._starts = [0]
        self.size = 0
        self._is_erased = False

    def append(self, rows: list[msgspec.Raw]) -> None:
        """Add a batch."""
        if self._is_erased:
            return
        batch, quota = msgspec.json.encode(rows), self._quota
        self.size += len(batch)
        if self.size > RESULT_BYTES_MAX:
            detail = f"the rows of a detached query exceed {RESULT_BYTES_MAX >> 20} MiB; insert them into a collection"
            raise ThemisServerError(ErrorCode.QUERY_LIMIT, detail, limit=RESULT_BYTES_MAX)
        self._starts.append(self._starts[-1] + len(rows))
        if self.size <= _MEMORY_BYTES_MAX:
            self._held.append(batch)
            return
        try:
            if self._file is None:
                space = SpillSpace(quota.directory, 0, lambda: 0, partial(quota.reserve, self), is_encrypted=True)
                self._file = SpillFile(space)
            self._file.append(batch)
        except QueryError as error:
            raise ThemisServerError(ErrorCode.QUERY_LIMIT, error.detail) from None

    def read(self, offset: int, limit: int) -> list[bytes]:
        """Return up to `limit` rows of the batch that has the row at `offset`."""
        if self._is_erased:
            detail = "the rows are not kept, because a document of a collection that the query has read was erased"
            raise ThemisServerError(ErrorCode.QUERY_ROWS_UNAVAILABLE, detail)
        if offset >= self._starts[-1]:
            return []
        at, held, file = bisect_right(self._starts, offset) - 1, self._held, self._file
        try:
            rows = _decode(held[at] if file is None or at < len(held) else file.read(at - len(held)))
        except QueryError as error:
            raise ThemisServerError(ErrorCode.QUERY_ROWS_UNAVAILABLE, error.detail) from None
        return list(map(bytes, rows[offset - self._starts[at] :][:limit]))

    def erase(self) -> None:
        """Free the rows, and take no more."""
        self.close()
        self._is_erased = True

    def close(self) -> None:
        """Free the rows."""
        if self._file is not None:
            self._file.close()
        self._held, self._file, self.size = [], None, 0
        self._quota.release(self)
