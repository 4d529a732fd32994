"""Hashes.

None of these is suitable for storing passwords.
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

from themis_server.query.functions.arguments import to_integer, warn_invalid, warn_not_array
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
_HASH_BITS: Final = 53
"""Bits returned by HASH: what a double, and so every language, holds exactly."""


def _table() -> tuple[int, ...]:
    result = []
    for byte in range(256):
        rest = byte
        for _ in range(8):
            rest = rest >> 1 ^ (_CASTAGNOLI if rest & 1 else 0)
        result.append(rest)
    return tuple(result)


_CRC_OF_BYTES: Final = _table()


@function("CRC32", examples={'CRC32("foobar")': '"D5F5C7F"'})
def crc32(run: Run, text: Any) -> Any:
    """Return the CRC-32C checksum of a string (Castagnoli's polynomial) in hexadecimal digits."""
    checksum = _CRC_BITS
    for byte in to_string(text).encode():
        checksum = _CRC_OF_BYTES[(checksum ^ byte) & 0xFF] ^ checksum >> 8
    return f"{checksum ^ _CRC_BITS:X}"


@function("FNV64", examples={'FNV64("foobar")': '"85944171F73967E8"'})
def fnv64(run: Run, text: Any) -> Any:
    """Return the FNV-1a hash of a string, 64 bits of it, in hexadecimal digits."""
    result = _FNV_START
    for byte in to_string(text).encode():
        result = (result ^ byte) * _FNV_PRIME & _FNV_BITS
    return f"{result:X}"


@function("MD5", examples={'MD5("foobar")': '"3858f62230ac3c915f300c664312c63f"'})
def md5(run: Run, text: Any) -> Any:
    """Return the MD5 hash of a string in hexadecimal digits."""
    return _md5(to_string(text).encode(), usedforsecurity=False).hexdigest()


@function("SHA1", examples={'SHA1("foobar")': '"8843d7f92416211de9ebb963ff4ce28125932878"'})
def sha1(run: Run, text: Any) -> Any:
    """Return the SHA-1 hash of a string in hexadecimal digits."""
    return _sha1(to_string(text).encode(), usedforsecurity=False).hexdigest()


@function("SHA256", examples={'SHA256("foobar")': '"c3ab8ff13720e8ad9047dd39466b3c8974e592c2fa383d4a3960714caef0c4f2"'})
def sha256(run: Run, text: Any) -> Any:
    """Return the SHA-256 hash of a string in hexadecimal digits."""
    return _sha256(to_string(text).encode()).hexdigest()


@function("SHA512", examples={'LEFT(SHA512("foobar"), 16)': '"0a50261ebd1a390f"'})
def sha512(run: Run, text: Any) -> Any:
    """Return the SHA-512 hash of a string in hexadecimal digits."""
    return _sha512(to_string(text).encode()).hexdigest()


@function("HASH", examples={"HASH({a: 1, b: 2}) == HASH({b: 2, a: 1.0})": "true", 'HASH(1) == HASH("1")': "false"})
def hash_(run: Run, value: Any) -> Any:
    """Return a numeric hash of any value; equal values have the same hash on every machine."""
    return hash_of(value) >> 64 - _HASH_BITS


@function("MINHASH", examples={'MINHASH(["foo", "bar", "baz"], 5)': '["OmvEOSfAYs8", "Jcz+LQgakgs", "YfBzyXaSXIA"]'})
def minhash(run: Run, values: Any, size: Any) -> Any:
    """Return the MinHash signature of a set. JACCARD of two signatures quickly estimates that of the sets."""
    if values.__class__ is not list:
        return warn_not_array(run, "MINHASH", values)
    count = to_integer(size)
    if count < 1:
        return warn_invalid(run, "MINHASH", "the signature size must be at least 1")
    hashes = dict.fromkeys(map(hash_of, values))
    if len(hashes) > count:
        smallest = set(nsmallest(count, hashes))
        hashes = dict.fromkeys([each for each in hashes if each in smallest])
    return [b64encode(each.to_bytes(8, "little"))[:-1].decode() for each in hashes]


@function("MINHASH_COUNT", examples={"MINHASH_COUNT(0.05)": "400"})
def minhash_count(run: Run, error: Any) -> Any:
    """Return the MINHASH signature size needed for a given error."""
    if (error.__class__ is not int and error.__class__ is not float) or not 0 < error < 1:
        return warn_invalid(run, "MINHASH_COUNT", "the error must be greater than 0 and less than 1")
    count = finite(run, 1 / (error * error) if error * error else math.inf, "MINHASH_COUNT")
    return None if count is None else finite(run, math.ceil(count), "MINHASH_COUNT")


@function("MINHASH_ERROR", examples={"MINHASH_ERROR(400)": "0.05"})
def minhash_error(run: Run, size: Any) -> Any:
    """Return the expected error of JACCARD over MINHASH signatures of a given size."""
    count = to_integer(size)
    return (
        1 / math.sqrt(count)
        if count > 0
        else warn_invalid(run, "MINHASH_ERROR", "the signature size must be at least 1")
    )
