"""Protocol Buffers as they are on the wire: enough to read and write the few messages of Prometheus.

The library is not used: with the metadata in etcd it must run in pure Python (`metadata/etcd`), which takes many times
as long, and two parts of a node would have to agree on when it is imported.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Final

VARINT: Final = 0
FIXED64: Final = 1
BYTES: Final = 2
_FIXED32: Final = 5


class BadMessage(ValueError):
    """Bytes that are no such message; the text says why."""


def fields(data: bytes, start: int = 0, end: int | None = None) -> Iterator[tuple[int, int, int, int]]:
    """Yield (tag, value or where it starts, where it ends, where its tag starts) of each field between two places.

    A tag is number << 3 | kind of value. A VARINT is its value; the others are left where they are.

    Raises:
        BadMessage: a value goes on past the end, or is of a kind that there is not.
    """
    place, end = start, len(data) if end is None else end
    while place < end:
        begin = place
        tag, place = varint(data, place)
        kind = tag & 7
        if kind == BYTES:
            length, place = varint(data, place)
            value, place = place, place + length
        elif kind == VARINT:
            value, place = varint(data, place)
        elif kind == FIXED64:
            value, place = place, place + 8
        elif kind == _FIXED32:
            value, place = place, place + 4
        else:
            raise BadMessage(f"there is a value of kind {kind}")
        if place > end:
            raise BadMessage("a value is cut off")
        yield tag, value, place, begin


def varint(data: bytes, place: int) -> tuple[int, int]:
    """Return a number, and where it ends.

    Raises:
        BadMessage: it has more than 64 bits, or is cut off.
    """
    try:
        byte = data[place]
        if byte < 128:
            return byte, place + 1
        number, shift = byte & 127, 7
        while True:
            place += 1
            byte = data[place]
            number |= (byte & 127) << shift
            if byte < 128:
                break
            shift += 7
            if shift > 63:
                raise BadMessage("a number has more than 64 bits")
    except IndexError:
        raise BadMessage("a number is cut off") from None
    return number & 0xFFFF_FFFF_FFFF_FFFF, place + 1


def signed(number: int) -> int:
    """Return the int64 that a varint stands for."""
    return number - (1 << 64) if number >> 63 else number


def encoded(number: int) -> bytes:
    """Return a number as a varint; a negative one as the int64 that it is."""
    number &= 0xFFFF_FFFF_FFFF_FFFF
    parts = bytearray()
    while number > 127:
        parts.append(number & 127 | 128)
        number >>= 7
    parts.append(number)
    return bytes(parts)


def message(number: int, data: bytes) -> bytes:
    """Return a field that is a message, a text or bytes."""
    return encoded(number << 3 | BYTES) + encoded(len(data)) + data
