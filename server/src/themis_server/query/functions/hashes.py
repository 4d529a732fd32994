"""Hashes.

None of them is fit for storing passwords.
"""

from __future__ import annotations

import math
from base64 import b64encode
from hashlib import md5 as _md5
from hashlib import sha1 as _sha1
from hashlib import sha256 as _sha256
from hashlib import sha512 as _sha512
from heapq import nsmallest
from typing import Any, Final

from themis_server.query.functions.arguments import no_array, refuse, whole
from themis_server.query.functions.registry import function
from themis_server.query.run import Run
from themis_server.query.values.casts import to_string
from themis_server.query.values.hashing import hash_of
from themis_server.query.values.numbers import finite

_CASTAGNOLI: Final = 0x82F63B78
"""The polynomial of CRC-32C, its lowest power in the highest bit."""
_CRC_BITS: Final = 0xFFFFFFFF
_FNV_START: Final = 0xCBF29CE484222325
_FNV_PRIME: Final = 0x100000001B3
_FNV_BITS: Final = (1 << 64) - 1
_SHOWN_BITS: Final = 53
"""Of a hash: so many fit the numbers of every language."""


def _table() -> tuple[int, ...]:
    made = []
    for byte in range(256):
        rest = byte
        for _ in range(8):
            rest = rest >> 1 ^ (_CASTAGNOLI if rest & 1 else 0)
        made.append(rest)
    return tuple(made)


_CRC_OF_BYTES: Final = _table()


@function("CRC32", examples={'CRC32("foobar")': '"D5F5C7F"'})
def crc32(run: Run, text: Any) -> Any:
    """Return the CRC-32C checksum of a text (Castagnoli's polynomial) in hexadecimal digits."""
    checksum = _CRC_BITS
    for byte in to_string(text).encode():
        checksum = _CRC_OF_BYTES[(checksum ^ byte) & 0xFF] ^ checksum >> 8
    return f"{checksum ^ _CRC_BITS:X}"


@function("FNV64", examples={'FNV64("foobar")': '"85944171F73967E8"'})
def fnv64(run: Run, text: Any) -> Any:
    """Return the FNV-1a hash of a text, 64 bits of it, in hexadecimal digits."""
    made = _FNV_START
    for byte in to_string(text).encode():
        made = (made ^ byte) * _FNV_PRIME & _FNV_BITS
    return f"{made:X}"


@function("MD5", examples={'MD5("foobar")': '"3858f62230ac3c915f300c664312c63f"'})
def md5(run: Run, text: Any) -> Any:
    """Return the MD5 hash of a text in hexadecimal digits."""
    return _md5(to_string(text).encode(), usedforsecurity=False).hexdigest()


@function("SHA1", examples={'SHA1("foobar")': '"8843d7f92416211de9ebb963ff4ce28125932878"'})
def sha1(run: Run, text: Any) -> Any:
    """Return the SHA-1 hash of a text in hexadecimal digits."""
    return _sha1(to_string(text).encode(), usedforsecurity=False).hexdigest()


@function("SHA256", examples={'SHA256("foobar")': '"c3ab8ff13720e8ad9047dd39466b3c8974e592c2fa383d4a3960714caef0c4f2"'})
def sha256(run: Run, text: Any) -> Any:
    """Return the SHA-256 hash of a text in hexadecimal digits."""
    return _sha256(to_string(text).encode()).hexdigest()


@function("SHA512", examples={'LEFT(SHA512("foobar"), 16)': '"0a50261ebd1a390f"'})
def sha512(run: Run, text: Any) -> Any:
    """Return the SHA-512 hash of a text in hexadecimal digits."""
    return _sha512(to_string(text).encode()).hexdigest()


@function("HASH", examples={"HASH({a: 1, b: 2}) == HASH({b: 2, a: 1.0})": "true", 'HASH(1) == HASH("1")': "false"})
def hash_(run: Run, value: Any) -> Any:
    """Return a number that is the same for equal values, on every machine, and hardly ever for others."""
    return hash_of(value) >> 64 - _SHOWN_BITS


@function("MINHASH", examples={'MINHASH(["foo", "bar", "baz"], 5)': '["OmvEOSfAYs8", "Jcz+LQgakgs", "YfBzyXaSXIA"]'})
def minhash(run: Run, values: Any, size: Any) -> Any:
    """Return a signature of a set: JACCARD of two signatures is near that of the sets, and takes much less time."""
    if values.__class__ is not list:
        return no_array(run, "MINHASH", values)
    count = whole(size)
    if count < 1:
        return refuse(run, "MINHASH", "a signature has one hash at least")
    hashes = dict.fromkeys(map(hash_of, values))
    if len(hashes) > count:
        smallest = set(nsmallest(count, hashes))
        hashes = dict.fromkeys([each for each in hashes if each in smallest])
    return [b64encode(each.to_bytes(8, "little"))[:-1].decode() for each in hashes]


@function("MINHASH_COUNT", examples={"MINHASH_COUNT(0.05)": "400"})
def minhash_count(run: Run, error: Any) -> Any:
    """Return how big a signature of MINHASH must be for an error."""
    if (error.__class__ is not int and error.__class__ is not float) or not 0 < error < 1:
        return refuse(run, "MINHASH_COUNT", "the error lies between 0 and 1")
    count = finite(run, 1 / (error * error) if error * error else math.inf, "MINHASH_COUNT")
    return None if count is None else finite(run, math.ceil(count), "MINHASH_COUNT")


@function("MINHASH_ERROR", examples={"MINHASH_ERROR(400)": "0.05"})
def minhash_error(run: Run, size: Any) -> Any:
    """Return how far JACCARD of two signatures of MINHASH of some size may be off."""
    count = whole(size)
    return 1 / math.sqrt(count) if count > 0 else refuse(run, "MINHASH_ERROR", "a signature has one hash at least")
