"""The room that writes take in the commands of a transaction."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from themis_server.storage.writes import Write

_ENTRY_BYTES: Final = 48
"""What a write adds to a command besides its document and name."""


def command_bytes(writes: Iterable[Write]) -> int:
    """Return about how much some writes add to a command."""
    return sum([len(write.document) + len(write.name) + _ENTRY_BYTES for write in writes])


def chunks_within(writes: Iterable[Write], bytes_max: int) -> list[list[Write]]:
    """Divide writes, in order, into at least one chunk. Only a single write may exceed the limit."""
    chunks: list[list[Write]] = [[]]
    size = 0
    for write in writes:
        size += (added := len(write.document) + len(write.name) + _ENTRY_BYTES)
        if size > bytes_max and chunks[-1]:
            chunks.append([])
            size = added
        chunks[-1].append(write)
    return chunks
