"""A worker's access to the memory in which an encrypted node keeps decrypted files (`decrypted_copies`)."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

import msgspec

from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.memory_messages import (
    KeepCopies,
    LocateCopy,
    MemoryRefusal,
    MemoryRequest,
    ReserveMemory,
)

_reply = msgspec.msgpack.Decoder(str | MemoryRefusal | None)


class NodeMemory:
    """A `derived_files.SharedMemory` that asks the node. Methods raise `OSError`."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel

    def locate(self, path: Path) -> Path:
        """Wait until the node has decrypted a file. The copy stays until this worker is told to unmap it."""
        copy = self._call(LocateCopy(self._channel.next_number(), str(path)))
        assert copy is not None
        return Path(copy)

    def reserve(self, size: int) -> None:
        """Charge more bytes to the node's budget."""
        self._call(ReserveMemory(self._channel.next_number(), size))

    def keep_only(self, paths: Collection[str]) -> None:
        """Give the other copies back."""
        self._call(KeepCopies(self._channel.next_number(), list(paths)))

    def _call(self, request: MemoryRequest) -> str | None:
        reply: str | MemoryRefusal | None = _reply.decode(self._channel.call(request))
        if isinstance(reply, MemoryRefusal):
            raise OSError(reply.errno, reply.detail)
        return reply
