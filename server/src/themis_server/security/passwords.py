"""Hashes and verifies passwords with scrypt. Both take about 0.2 s and release the GIL: call them in a thread."""

from __future__ import annotations

import hashlib
import hmac
import secrets
import unicodedata
from typing import Final

import msgspec

_SALT_BYTES: Final = 16
_HASH_BYTES: Final = 32
_COST: Final = (1 << 14, 8, 5)
"""N, r and p: of the settings that OWASP recommends, one that needs only 16 MiB."""


class PasswordHash(msgspec.Struct, frozen=True):
    """The stored form of a password. It names its cost, so that later releases can raise it."""

    salt: bytes
    digest: bytes
    cost: tuple[int, int, int]


_NO_PASSWORD: Final = PasswordHash(bytes(_SALT_BYTES), b"", _COST)


def hash_password(password: str) -> PasswordHash:
    """Return the stored form of a password, with a new salt."""
    salt = secrets.token_bytes(_SALT_BYTES)
    return PasswordHash(salt, _scrypt(password, salt, _COST), _COST)


def verify_password(password: str, stored: PasswordHash | None) -> bool:
    """Whether a password is the stored one. Without one it takes as long, so that it does not reveal user names."""
    stored = stored or _NO_PASSWORD
    return hmac.compare_digest(_scrypt(password, stored.salt, stored.cost), stored.digest)


def is_same_password(first: str, second: str) -> bool:
    """Whether two texts are the same password."""
    return _normalized(first) == _normalized(second)


def _normalized(password: str) -> bytes:
    return unicodedata.normalize("NFKC", password).encode()  # keyboards differ in how they compose characters


def _scrypt(password: str, salt: bytes, cost: tuple[int, int, int]) -> bytes:
    n, r, p = cost
    text = _normalized(password)
    return hashlib.scrypt(text, salt=salt, n=n, r=r, p=p, maxmem=256 * r * (n + p), dklen=_HASH_BYTES)
