"""The room that writes take in the commands of a transaction."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from themis_server.storage.writes import Write

_ENTRY_BYTES: Final = 48
"""What a write adds to a command besides its document and name."""


def command_bytes(write: Write) -> int:
    """Return about how much a write adds to a command."""
    return len(write.document) + len(write.name) + _ENTRY_BYTES


def chunks_within(writes: Iterable[Write], bytes_max: int) -> list[list[Write]]:
    """Divide writes, in order, into at least one chunk. Only a single write may exceed the limit."""
    chunks: list[list[Write]] = [[]]
    size = 0
    for write in writes:
        size += command_bytes(write)
        if size > bytes_max and chunks[-1]:
            chunks.append([])
            size = command_bytes(write)
        chunks[-1].append(write)
    return chunks
