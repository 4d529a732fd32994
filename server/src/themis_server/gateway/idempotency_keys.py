"""Idempotency keys with their origin, and the pools in which shards keep their records."""

from __future__ import annotations

from functools import lru_cache
from hashlib import blake2b
from typing import Final, Self
from uuid import NAMESPACE_OID, uuid5

from themis_server.statemachine.record_pools import POOL_ID_BYTES, KeyOrigin


class IdempotencyKey(str):
    """A key that knows its origin. Only its text identifies a request; a plain string is a key of the server's own."""

    __slots__ = ("is_open", "origin")
    origin: KeyOrigin
    is_open: bool
    """Whether it came in the access mode open."""

    def __new__(cls, text: str, origin: KeyOrigin, is_open: bool = False) -> Self:
        """Attach an origin to a key."""
        key = super().__new__(cls, text)
        key.origin, key.is_open = origin, is_open
        return key


def origin_of(key: str | None) -> KeyOrigin:
    """Return who made a key."""
    return key.origin if isinstance(key, IdempotencyKey) else KeyOrigin.SERVER


def anonymous_key(key: str | None) -> IdempotencyKey | None:
    """Return a user's key without its user, if an earlier request may have recorded it so. That record then counts.

    In the mode open, an application may have got its token since, and release 0.6 ignored the token.
    """
    if not isinstance(key, IdempotencyKey) or not key.is_open or key.origin == KeyOrigin.GENERATED or " " not in key:
        return None
    return IdempotencyKey(key.rpartition(" ")[2], key.origin)


def uuid_of_idempotency_key(key: str) -> str:
    """Derive the uuid of a new entity from the idempotency key, so that retries get the same one."""
    return str(uuid5(NAMESPACE_OID, key))


@lru_cache(maxsize=4096)
def pool_id(origin: KeyOrigin, tenant: str) -> bytes:
    """Return the id of a tenant's pool for keys of one origin. It is stored."""
    return bytes([origin]) + blake2b(tenant.encode(), digest_size=POOL_ID_BYTES - 1).digest()


def query_pool_id(origin: KeyOrigin, tenant: str) -> bytes:
    """Return the pool for the record of a query. It may run for hours, so entity writes must not evict its record."""
    if origin < KeyOrigin.GENERATED:
        return pool_id(origin, tenant)
    return pool_id(max(origin, KeyOrigin.UNKNOWN), f"{tenant}\nqueries")


SERVER_POOL: Final = pool_id(KeyOrigin.SERVER, "")
