"""Hands the pieces of a staged import to the node."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Final

import msgspec

from themis_server.files.messages import PieceRow
from themis_server.security.data_files import create_file
from themis_server.security.data_keys import DataKeys

PIECE_BYTES: Final = 24 << 20
_WRITE_BYTES: Final = 64 << 10


def send_piece(
    path: Path, keys: DataKeys | None, ingest: Callable[[], Iterable[int]], rows: Sequence[PieceRow]
) -> list[int]:
    """Return the positions of the rows that are left. `ingest` loads the file at `path`, and returns the others."""
    content = msgspec.msgpack.encode(rows)
    try:
        with create_file(path, keys) as file:
            for start in range(0, len(content), _WRITE_BYTES):  # a cipher aborts at the memory limit
                file.write(content[start : start + _WRITE_BYTES])
        return sorted(set(range(len(rows))).difference(ingest()))
    finally:
        path.unlink(missing_ok=True)
