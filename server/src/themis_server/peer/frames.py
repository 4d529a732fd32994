"""Length-prefixed framing of a byte stream. No I/O.

    u32 length, big endian | payload

An empty frame is a keepalive ping. A frame above the reader's limit is rejected by its header, before any of it is
buffered.
"""

from __future__ import annotations

import struct
from typing import Final

__all__ = ["HEADER_BYTES", "PING", "FrameReader", "MalformedFrame", "header"]

_HEADER: Final = struct.Struct(">I")
HEADER_BYTES: Final = _HEADER.size
PING: Final = _HEADER.pack(0)
"""An encoded ping."""


class MalformedFrame(ValueError):
    """The received data violates the protocol. The stream is closed and the event counted; nothing else happens.

    Payload handlers also raise it, or a subclass, for a payload that they cannot interpret.
    """


def header(payload_bytes: int) -> bytes:
    """Return the header for a payload of this size (below 2^32)."""
    return _HEADER.pack(payload_bytes)


class FrameReader:
    """Splits received bytes into payloads; buffers at most one incomplete frame."""

    __slots__ = ("_buffer", "_wanted", "limit_bytes")

    def __init__(self, limit_bytes: int) -> None:
        """Create a reader for payloads of up to `limit_bytes`; the limit may be changed between calls."""
        self.limit_bytes = limit_bytes
        self._buffer = bytearray()
        self._wanted = HEADER_BYTES
        """The buffer size at which parsing can continue: the end of the frame, or of its header."""

    @property
    def buffered_bytes(self) -> int:
        """How many bytes of an incomplete frame are buffered."""
        return len(self._buffer)

    @property
    def missing_bytes(self) -> int:
        """How many more bytes are needed at least to complete a frame."""
        return self._wanted - len(self._buffer)

    def feed(self, data: bytes) -> list[bytes]:
        """Add received bytes, and return the payloads that are now complete, in order.

        Raises MalformedFrame for a frame above the limit; the reader must not be used after that.
        """
        buffer = self._buffer
        if buffer:
            buffer += data
            if len(buffer) < self._wanted:
                return []
            data = bytes(buffer)
            buffer.clear()
        payloads = []
        at, length = 0, len(data)
        while length - at >= HEADER_BYTES:
            (size,) = _HEADER.unpack_from(data, at)
            if size > self.limit_bytes:
                raise MalformedFrame(f"frame of {size} bytes is too large (limit {self.limit_bytes})")
            end = at + HEADER_BYTES + size
            if end > length:
                self._wanted = end - at
                break
            payloads.append(data[at + HEADER_BYTES : end])
            at = end
        else:
            self._wanted = HEADER_BYTES
        if at < length:
            buffer += data[at:] if at else data
        return payloads
