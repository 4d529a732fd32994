"""Reassembles a file that is uploaded in fixed-size parts, in any order."""

from __future__ import annotations

import asyncio
import base64
import errno
from pathlib import Path

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.security.data_files import create_file, open_file
from themis_server.security.data_keys import DataKeys


class Upload:
    """A file of `size` bytes at `path`. Parts must be written one at a time.

    With `keys`, `path` is a directory with an encrypted file for each part, named by its number: a part may be sent
    again with other bytes, which then need another file key.
    """

    def __init__(self, path: Path, size: int, part_bytes: int, keys: DataKeys | None = None) -> None:
        self.path = path
        self._keys = keys
        self.size = size
        self.part_bytes = part_bytes
        self.parts = -(-size // part_bytes)
        self.received: set[int] = set()

    @property
    def is_complete(self) -> bool:
        """Whether all parts have arrived."""
        return len(self.received) == self.parts

    @property
    def missing_bytes(self) -> int:
        """The approximate number of bytes still to arrive."""
        return max(self.size - len(self.received) * self.part_bytes, 0)

    async def finish(self) -> None:
        """Make the file readable; raises import_conflict if parts are missing."""
        if not self.size and not self.path.exists():
            await asyncio.to_thread(self._write, 0, b"")
        if not self.is_complete:
            first = next(part for part in range(self.parts) if part not in self.received)
            detail = f"{self.parts - len(self.received)} of {self.parts} parts are missing, part {first} first"
            raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, detail)

    async def write_part(self, part: int, text: str, available_bytes: int) -> None:
        """Store a base64-encoded part if it fits in `available_bytes`; raises `ThemisServerError`."""
        data = self._decode_part(part, text)
        if self.is_complete:  # a child may be reading it
            if await asyncio.to_thread(self._read, part) != data:
                detail = f"the file is complete, and part {part} differs from the one uploaded"
                raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, detail)
            return
        if len(data) > available_bytes:
            raise no_disk_space()
        self.received.discard(part)  # a write that fails leaves neither the old bytes nor the new
        try:
            await asyncio.to_thread(self._write, part, data)
        except OSError as error:
            if error.errno in (errno.ENOSPC, errno.EDQUOT):
                raise no_disk_space() from error
            raise
        self.received.add(part)

    def _decode_part(self, part: int, text: str) -> bytes:
        if part >= self.parts:
            detail = f"the file has the parts 0 to {self.parts - 1}, and no part {part}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/part")
        try:
            data = base64.b64decode(text, validate=True)
        except ValueError as error:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"data is not base64: {error}", pointer="/data") from None
        expected = min(self.part_bytes, self.size - part * self.part_bytes)
        if len(data) != expected:
            detail = f"part {part} must have {expected} bytes, but has {len(data)}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/data")
        return data

    def _read(self, part: int) -> bytes:
        if self._keys is not None:
            with open_file(self.path / str(part), self._keys) as reader:
                return reader.readall()
        with self.path.open("rb") as file:
            file.seek(part * self.part_bytes)
            return file.read(self.part_bytes)

    def _write(self, part: int, data: bytes) -> None:
        self.path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        if self._keys is not None:
            self.path.mkdir(mode=0o700, exist_ok=True)
            (self.path / str(part)).unlink(missing_ok=True)
            with create_file(self.path / str(part), self._keys) as writer:
                writer.write(data)
            return
        self.path.touch(mode=0o600)
        with self.path.open("r+b") as file:
            file.seek(part * self.part_bytes)
            file.write(data)


def no_disk_space() -> ThemisServerError:
    """Return the error for a file that does not fit on the disk."""
    return ThemisServerError(ErrorCode.IMPORT_LIMIT, "the disk of the node has no room for the file")
