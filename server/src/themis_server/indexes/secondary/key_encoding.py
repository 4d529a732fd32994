"""Order-preserving encoding of values for index keys: the bytes compare as the values do in AQL.

    null, false, true   02, 03, 04
    number              05, then the double with bits flipped so that byte order is numeric order
    string              06, the UTF-8 of its `time_key` with 00 escaped as 00 FF, then 00 01
    array               07, the elements without trailing nulls, then 01
    object              08, the non-null attributes by name: the inverted name, FF, the value; then 01

Equal values have equal encodings, but the encoding is lossy for long numbers, values longer than `BYTES_MAX` and values
nested deeper than `DEPTH_MAX`. Bytes after a lossy value, in an array or a compound entry, say nothing about order:
only the `ordering_prefix` of a greater value is never less. Lookups therefore include both bounds and recheck what they
find.

A short number is an integer below 2^52, or a smaller fraction of up to 15 digits. No other number shares its double: a
`LongDecimal` that would gets the adjacent one on its side, which is never short. Not so in a legacy index, which
also has the text of times.
"""

from __future__ import annotations

import struct
import sys
from contextlib import suppress
from math import inf, nextafter
from typing import Any, Final

from themis_server.storage.exact_json import LongDecimal
from themis_server.storage.time_keys import FINER, key_bounds, time_key

BYTES_MAX: Final = 1024
DEPTH_MAX: Final = 16

_double = struct.Struct(">d")
_tagged: Final = struct.Struct(">Bd").pack
_SIGN: Final = 1 << 63
_ALL: Final = (1 << 64) - 1
_SCALARS: Final = {None: b"\x02", False: b"\x03", True: b"\x04"}
_SHORT_BELOW: Final = 1 << 52
_NUMBER, _STRING, _ARRAY, _OBJECT, _END = 5, 6, 7, 8, 1
STRING_TAG: Final = bytes([_STRING])
"""The first byte of every string."""
_NUMBER_BYTES: Final = 9
_INVERTED: Final = bytes([0xFF - byte for byte in range(256)])


class _Truncated(Exception):
    """The size or depth limit was reached; the rest of the value is not encoded."""


def encode_sortable(value: Any, is_legacy: bool = False) -> bytes:
    """Encode a value in at most `BYTES_MAX` bytes; see `Index.is_legacy`."""
    kind = value.__class__
    if kind is str:
        return _string(value if is_legacy else time_key(value))[:BYTES_MAX]
    if kind is int or kind is float:
        if type(value) is LongDecimal and not is_legacy and _is_short(float(value)):
            value = nextafter(value, value.side * inf)
        return _number(value)
    if kind is not list and kind is not dict:
        return _SCALARS[value]
    written = bytearray()
    with suppress(_Truncated):
        _write(value, written, DEPTH_MAX, is_legacy)
    return bytes(written[:BYTES_MAX])


def string_prefix(text: str) -> bytes:
    """Return the common prefix of the encodings of all strings that start with a short string."""
    return _string(text)[:-2]


def decode_string(entry: bytes) -> str | None:
    """Decode a string, and a time to the millisecond; None if the entry is of another type or was truncated."""
    if entry[:1] != b"\x06" or not entry.endswith(b"\x00\x01"):
        return None
    return entry[1:-2].replace(b"\0\xff", b"\0").decode("utf-8", "surrogatepass").partition(FINER)[0]


def is_exact_scalar(value: Any, is_legacy: bool = False) -> bool:
    """Whether a value is a scalar whose encoding compares with that of any other value as the values do."""
    kind = value.__class__
    if kind is str:
        return len(_string(value)) < BYTES_MAX and not (is_legacy and key_bounds(value) != (value, value))
    if kind is int or kind is float:
        return not value if is_legacy else _is_short(value)  # nothing is rounded to 0
    return kind is not list and kind is not dict


def _is_short(number: float) -> bool:
    if not -_SHORT_BELOW < number < _SHORT_BELOW:
        return False
    return number == int(number) or (abs(number) >= sys.float_info.min and float(f"{number:.15g}") == number)


def is_scalar_encoding(encoded: bytes) -> bool:
    """Whether an encoded value is neither an array nor an object."""
    return encoded[0] < _ARRAY


def invert(encoded: bytes) -> bytes:
    """Return bytes that sort in the opposite order."""
    return encoded.translate(_INVERTED)


def ordering_prefix(entry: bytes, start: int = 0, values_max: int = sys.maxsize) -> bytes:
    """Return concatenated encodings up to the end of their `leading_values`."""
    return entry[:start] + b"".join(leading_values(entry, start, values_max)[0])


def leading_values(entry: bytes, start: int = 0, values_max: int = sys.maxsize) -> tuple[list[bytes], bool]:
    """Split concatenated encodings from `start` through the first lossy value; also return whether none is lossy."""
    values, is_exact = list[bytes](), True
    while is_exact and start < len(entry) and len(values) < values_max:
        end, is_exact = _extent(entry, start, min(start + BYTES_MAX, len(entry)), DEPTH_MAX)
        values.append(entry[start:end])
        start = end
    return values, is_exact


def _extent(entry: bytes, at: int, limit: int, depth: int) -> tuple[int, bool]:
    """Return where a value ends and True, or where its first lossy part ends and False. It is cut at `limit`."""
    if at >= limit:
        return limit, False
    tag = entry[at]
    if tag == _NUMBER:
        end = at + _NUMBER_BYTES
        return (end, _is_short(_decode_number(entry[at + 1 : end]))) if end <= limit else (limit, False)
    if tag == _STRING:
        end = entry.find(b"\x00\x01", at, limit)
        return (limit, False) if end < 0 else (end + 2, True)
    at += 1
    if tag not in (_ARRAY, _OBJECT):
        return at, True
    is_exact = depth > 0
    while is_exact and at < limit:
        if entry[at] == _END:
            return at + 1, True
        if tag == _OBJECT:
            at = entry.find(b"\xff", at, limit) + 1 or limit
        at, is_exact = _extent(entry, at, limit, depth - 1)
    return at, False


def _write(value: Any, written: bytearray, depth: int, is_legacy: bool) -> None:
    if len(written) > BYTES_MAX:
        raise _Truncated
    kind = value.__class__
    if kind is not list and kind is not dict:
        written += encode_sortable(value, is_legacy)
        return
    written.append(_ARRAY if kind is list else _OBJECT)
    if not depth:
        raise _Truncated
    if kind is list:
        count = len(value)
        while count and value[count - 1] is None:
            count -= 1
        for member in value[:count]:
            _write(member, written, depth - 1, is_legacy)
    else:
        for name in sorted(value):
            if value[name] is not None:
                # Names are inverted: the object with the later first name sorts lower, as it has null for the other.
                written += _name(name)
                _write(value[name], written, depth - 1, is_legacy)
    written.append(_END)


def _number(value: float) -> bytes:
    try:
        if value > 0:
            return _tagged(5, -value)  # only the sign bit is flipped
        bits = int.from_bytes(_double.pack(value + 0.0))  # -0.0 is 0
    except (OverflowError, struct.error):  # an integer beyond the range of a double
        bits = int.from_bytes(_double.pack(float("inf") if value > 0 else float("-inf")))
    return b"\x05" + (bits ^ (_ALL if bits & _SIGN else _SIGN)).to_bytes(8)


def _decode_number(encoded: bytes) -> float:
    number: float = -_double.unpack(encoded)[0] if encoded[0] & 0x80 else _double.unpack(invert(encoded))[0]
    return number


def _string(value: str) -> bytes:
    encoded = value[:BYTES_MAX].encode("utf-8", "surrogatepass")
    if b"\0" in encoded:
        encoded = encoded.replace(b"\0", b"\0\xff")
    return b"\x06%b\x00\x01" % encoded


def _name(name: str) -> bytes:
    inverted = name[:BYTES_MAX].encode("utf-8", "surrogatepass").translate(_INVERTED)
    # FF terminates the name, so FF and FE are escaped as two bytes.
    return inverted.replace(b"\xfe", b"\xfe\x01").replace(b"\xff", b"\xfe\x02") + b"\xff"
