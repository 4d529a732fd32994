"""Generates the secrets of sessions, API tokens and join tokens, and verifies join tokens, which admit a new node.

A token is 32 random bytes; the cluster stores its SHA-256 and its expiry. The hash needs no salt or stretching, because
256 random bits cannot be guessed. This module reads no clock and stores nothing.
"""

from __future__ import annotations

import hashlib
import hmac
import secrets
from collections.abc import Iterable
from typing import Final

from msgspec import Struct

__all__ = [
    "API_TOKEN_PREFIX",
    "QUERY_TOKEN_PREFIX",
    "SESSION_PREFIX",
    "TOKEN_PREFIX",
    "JoinToken",
    "TokenRefused",
    "find_token",
    "id_of_hash",
    "make_token",
    "new_secret",
    "token_hash",
]

TOKEN_PREFIX: Final = "themis-join-"
"""A fixed prefix, so that tokens leaked into files or logs can be searched for."""
SESSION_PREFIX: Final = "themis-session-"
API_TOKEN_PREFIX: Final = "themis-token-"
QUERY_TOKEN_PREFIX: Final = "themis-query-"
"""Only the operations that run a saved query accept it, so no other, and no older release, can overlook its scope."""

_ID_DIGITS: Final = 16
_TOKEN_BYTES: Final = 32
_TOKEN_LENGTH_MAX: Final = 128


class TokenRefused(Exception):
    """A token is not accepted. The text tells its sender why, and repeats nothing of it."""


class JoinToken(Struct, frozen=True, kw_only=True):
    """The stored form of a token, which does not allow a reader of the metadata to join."""

    sha256: str
    """Hash of the whole token in hex."""
    expires_ms: int
    """Milliseconds since 1970."""

    def expired(self, now_ms: int) -> bool:
        """Return whether the token has expired at `now_ms`."""
        return now_ms >= self.expires_ms


def make_token(*, now_ms: int, lifetime_s: float) -> tuple[str, JoinToken]:
    """Generate a token.

    Args:
        now_ms: The wall clock, in milliseconds since 1970.
        lifetime_s: Its lifetime in seconds; must be positive.

    Returns the secret, to be shown once, and its stored form.
    """
    if lifetime_s <= 0:
        raise ValueError(f"the token lifetime must be positive, not {lifetime_s} s")
    token = new_secret(TOKEN_PREFIX)
    return token, JoinToken(sha256=token_hash(token), expires_ms=now_ms + round(lifetime_s * 1000))


def new_secret(prefix: str) -> str:
    """Return a random token that begins with the prefix of its kind."""
    return prefix + secrets.token_urlsafe(_TOKEN_BYTES)


def id_of_hash(digest: str) -> str:
    """Return the public id of the session or API token with a `token_hash`."""
    return digest[:_ID_DIGITS]


def token_hash(token: str) -> str:
    """Return the SHA-256 of a token in hex."""
    return hashlib.sha256(token.encode("utf-8", "surrogatepass")).hexdigest()


def find_token(token: str, stored: Iterable[JoinToken], now_ms: int) -> JoinToken | None:
    """Return the unexpired stored token that matches `token`, or None.

    Runs in constant time for a given number of stored tokens. Surrounding whitespace is ignored, since the token
    usually comes from a file.
    """
    given = token.strip()
    well_formed = given.startswith(TOKEN_PREFIX) and len(given) <= _TOKEN_LENGTH_MAX
    digest = token_hash(given if well_formed else "")
    found = None
    for candidate in stored:
        if hmac.compare_digest(candidate.sha256.encode(), digest.encode()) and not candidate.expired(now_ms):
            found = candidate
    return found if well_formed else None
