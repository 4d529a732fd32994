"""A file that arrives in parts of one size, in any order."""

from __future__ import annotations

import asyncio
import base64
import errno
from pathlib import Path

from themis_server.errors import ErrorCode, ThemisServerError


class Upload:
    """A file of `size` bytes at `path`. It takes one part at a time."""

    def __init__(self, path: Path, size: int, part_bytes: int) -> None:
        self.path = path
        self.size = size
        self.part_bytes = part_bytes
        self.parts = -(-size // part_bytes)
        self.received: set[int] = set()

    @property
    def is_whole(self) -> bool:
        """Whether all parts are here."""
        return len(self.received) == self.parts

    @property
    def missing_bytes(self) -> int:
        """About how much is still to come."""
        return max(self.size - len(self.received) * self.part_bytes, 0)

    def check_whole(self) -> None:
        """Raise import_conflict if parts are missing."""
        if not self.is_whole:
            first = next(part for part in range(self.parts) if part not in self.received)
            detail = f"{self.parts - len(self.received)} of {self.parts} parts are missing, part {first} first"
            raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, detail)

    async def take(self, part: int, text: str, room_bytes: int) -> None:
        """Keep a part that is given in base64, if it fits `room_bytes`; raises `ThemisServerError`."""
        data = self._checked(part, text)
        if self.is_whole:  # it may be being read
            if await asyncio.to_thread(self._read, part) != data:
                detail = f"the file is complete, and its part {part} has other bytes"
                raise ThemisServerError(ErrorCode.IMPORT_CONFLICT, detail)
            return
        if len(data) > room_bytes:
            raise no_room()
        self.received.discard(part)  # a write that fails leaves neither the old bytes nor the new
        try:
            await asyncio.to_thread(self._write, part, data)
        except OSError as error:
            if error.errno in (errno.ENOSPC, errno.EDQUOT):
                raise no_room() from error
            raise
        self.received.add(part)

    def _checked(self, part: int, text: str) -> bytes:
        if part >= self.parts:
            detail = f"the file has the parts 0 to {self.parts - 1}, and no part {part}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/part")
        try:
            data = base64.b64decode(text, validate=True)
        except ValueError as error:
            raise ThemisServerError(ErrorCode.INVALID_BODY, f"data is not base64: {error}", pointer="/data") from None
        expected = min(self.part_bytes, self.size - part * self.part_bytes)
        if len(data) != expected:
            detail = f"part {part} has to have {expected} bytes, and has {len(data)}"
            raise ThemisServerError(ErrorCode.INVALID_BODY, detail, pointer="/data")
        return data

    def _read(self, part: int) -> bytes:
        with self.path.open("rb") as file:
            file.seek(part * self.part_bytes)
            return file.read(self.part_bytes)

    def _write(self, part: int, data: bytes) -> None:
        self.path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        self.path.touch(mode=0o600)
        with self.path.open("r+b") as file:
            file.seek(part * self.part_bytes)
            file.write(data)


def no_room() -> ThemisServerError:
    """Say that a file does not fit the disk."""
    return ThemisServerError(ErrorCode.IMPORT_LIMIT, "the disk of the node has no room for the file")
