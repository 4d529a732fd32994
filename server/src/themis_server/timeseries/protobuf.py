"""A minimal Protocol Buffers wire codec, sufficient for the Prometheus messages.

The protobuf library is not used: with metadata in etcd it must run in pure Python (`metadata/etcd`), which is many
times slower, and the two users would have to coordinate when it is imported.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

VARINT: Final = 0
FIXED64: Final = 1
BYTES: Final = 2
_FIXED32: Final = 5


class InvalidMessage(ValueError):
    """The bytes are not a valid message."""


def fields(data: bytes, start: int = 0, end: int | None = None) -> Iterator[tuple[int, int, int, int]]:
    """Yield (tag, value or its start, its end, start of the tag) for each field between two offsets.

    A tag is number << 3 | wire type. A VARINT is decoded; for other types the offset is yielded.

    Raises:
        InvalidMessage: a value is truncated or has an unknown wire type.
    """
    offset, end = start, len(data) if end is None else end
    while offset < end:
        begin = offset
        tag, offset = varint(data, offset)
        kind = tag & 7
        if kind == BYTES:
            length, offset = varint(data, offset)
            value, offset = offset, offset + length
        elif kind == VARINT:
            value, offset = varint(data, offset)
        elif kind == FIXED64:
            value, offset = offset, offset + 8
        elif kind == _FIXED32:
            value, offset = offset, offset + 4
        else:
            raise InvalidMessage(f"unknown wire type {kind}")
        if offset > end:
            raise InvalidMessage("a value is truncated")
        yield tag, value, offset, begin


def varint(data: bytes, offset: int) -> tuple[int, int]:
    """Decode a varint; return it and its end offset.

    Raises:
        InvalidMessage: it has more than 64 bits or is truncated.
    """
    try:
        byte = data[offset]
        if byte < 128:
            return byte, offset + 1
        number, shift = byte & 127, 7
        while True:
            offset += 1
            byte = data[offset]
            number |= (byte & 127) << shift
            if byte < 128:
                break
            shift += 7
            if shift > 63:
                raise InvalidMessage("a number has more than 64 bits")
    except IndexError:
        raise InvalidMessage("a number is truncated") from None
    return number & 0xFFFF_FFFF_FFFF_FFFF, offset + 1


def signed(number: int) -> int:
    """Return the int64 that a varint stands for."""
    return number - (1 << 64) if number >> 63 else number


def encode_varint(number: int) -> bytes:
    """Encode a varint; a negative number as a two's complement int64."""
    number &= 0xFFFF_FFFF_FFFF_FFFF
    parts = bytearray()
    while number > 127:
        parts.append(number & 127 | 128)
        number >>= 7
    parts.append(number)
    return bytes(parts)


def message(number: int, data: bytes) -> bytes:
    """Encode a length-delimited field: a message, a string or bytes."""
    return encode_varint(number << 3 | BYTES) + encode_varint(len(data)) + data
