"""Digests of index values that are equal exactly if the values are equal in AQL. Unlike entries, they cut nothing.

They are stored as the keys of claims, so the encoding must never change and depends on no JSON library.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable
from hashlib import blake2b
from itertools import repeat
from typing import Any, Final

from themis_server.storage.exact_json import LongDecimal
from themis_server.storage.time_keys import time_key

_DIGEST_BYTES: Final = 16
_INTEGERS_BELOW: Final = 1 << 64
_CONSTANTS: Final = {None: b"n", False: b"f", True: b"t"}
_double: Final = struct.Struct(">d").pack


def digest_of(values: Iterable[Any], is_legacy: bool) -> bytes:
    """Return 16 bytes for the values of an index's fields; see `Index.is_legacy`."""
    return blake2b(b"".join(map(_canonical, values, repeat(is_legacy))), digest_size=_DIGEST_BYTES).digest()


def digests_of(columns: Iterable[Iterable[Any]], is_legacy: bool) -> list[bytes]:
    """Return the `digest_of` each row, given a column for each field."""
    rows = zip(*[map(_canonical, column, repeat(is_legacy)) for column in columns], strict=True)
    return [blake2b(encoded, digest_size=_DIGEST_BYTES).digest() for encoded in map(b"".join, rows)]


def _canonical(value: Any, is_legacy: bool) -> bytes:
    """Encode a value so that no encoding is the beginning of another."""
    kind = value.__class__
    if kind is str:
        encoded = (value if is_legacy else time_key(value)).encode()
        return b"s%d:%b" % (len(encoded), encoded)
    if type(value) is LongDecimal:
        if is_legacy:
            value = float(value)
        elif not (value.is_integer() and abs(value) < _INTEGERS_BELOW):
            return b"l%a;" % value
    if kind is int or (kind is float and value.is_integer()):
        return b"i%d;" % int(value)
    if kind is float:
        return b"d" + _double(value)
    if kind is list:
        count = len(value)
        while count and value[count - 1] is None:
            count -= 1
        return b"[%b]" % b"".join([_canonical(one, is_legacy) for one in value[:count]])
    if kind is dict:
        names = [name for name in sorted(value) if value[name] is not None]
        members = [_canonical(name, is_legacy=True) + _canonical(value[name], is_legacy) for name in names]
        return b"{%b}" % b"".join(members)
    return _CONSTANTS[value]
