"""Idempotency keys with their origin, and the pools in which shards keep their records."""

from __future__ import annotations

from functools import lru_cache
from hashlib import blake2b
from typing import Final, Self

from themis_server.statemachine.record_pools import POOL_ID_BYTES, KeyOrigin


class IdempotencyKey(str):
    """A key that knows its origin. Only its text identifies a request; a plain string is a key of the server's own."""

    __slots__ = ("origin",)
    origin: KeyOrigin

    def __new__(cls, text: str, origin: KeyOrigin) -> Self:
        """Attach an origin to a key."""
        key = super().__new__(cls, text)
        key.origin = origin
        return key


def origin_of(key: str | None) -> KeyOrigin:
    """Return who made a key."""
    return key.origin if isinstance(key, IdempotencyKey) else KeyOrigin.SERVER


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
