"""The log of rows that an import rejected: the child appends JSON lines, and the node reads them in pages."""

from __future__ import annotations

import io
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import islice
from pathlib import Path
from typing import Final

import msgspec

from themis_server._generated.models import RejectedRow, RejectList
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys

_SHOWN: Final = 20
_ROWS_MAX: Final = 100_000
_BYTES_MAX: Final = 32 << 20
"""Less than the spool leaves free beyond the disk's usual reserve."""
_CURSOR_DIGITS_MAX: Final = 12


class RejectLog:
    """Counts all rejected rows, logs them up to a limit, and keeps the `first` few in memory."""

    def __init__(self, append: Callable[[bytes], None]) -> None:
        self._append = append
        self._size_bytes = 0
        self.count = 0
        self.first: list[RejectedRow] = []

    def add(self, row: RejectedRow) -> None:
        """Record a rejected row."""
        self.count += 1
        if self.count <= _SHOWN:
            self.first.append(row)
        if self.count <= _ROWS_MAX and self._size_bytes < _BYTES_MAX:
            line = msgspec.json.encode(row) + b"\n"
            self._append(line)
            self._size_bytes += len(line)


@contextmanager
def create_log(path: Path, keys: DataKeys | None) -> Iterator[RejectLog]:
    """Create the log, encrypted if there are `keys`; each row is readable at once. Raises `OSError`."""
    with create_file(path, keys) as writer:
        yield RejectLog(writer.write)


def read_page(path: Path, keys: DataKeys | None, cursor: str, limit: int) -> RejectList:
    """Return rows from `cursor`, which is a file offset; raises invalid_cursor."""
    if not cursor.isdecimal() or len(cursor) > _CURSOR_DIGITS_MAX:
        raise _invalid_cursor()
    offset = int(cursor)
    try:
        with io.BufferedReader(open_file(path, keys)) as file:
            file.seek(max(offset - 1, 0))
            if offset and file.read(1) != b"\n":
                raise _invalid_cursor()
            lines = [line for line in islice(file, limit + 1) if line.endswith(b"\n")]  # the last may be half written
    except FileNotFoundError:  # nothing was read yet
        lines = []
    return RejectList(
        items=[msgspec.json.decode(line, type=RejectedRow) for line in lines[:limit]],
        cursor=str(offset + sum(map(len, lines[:limit]))) if len(lines) > limit else None,
    )


def _invalid_cursor() -> ThemisServerError:
    return ThemisServerError(ErrorCode.INVALID_CURSOR, "the cursor does not belong to this listing", parameter="cursor")
