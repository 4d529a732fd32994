"""Idempotency keys with their origin, and the pools in which shards keep their records."""

from __future__ import annotations

from functools import lru_cache
from hashlib import blake2b
from typing import Final, Self
from uuid import NAMESPACE_OID, uuid5

from themis_server.statemachine.commands.pools import POOL_ID_BYTES, KeyOrigin


class IdempotencyKey(str):
    """A key that knows its origin. Only its text identifies a request; a plain string is a key of the server's own."""

    __slots__ = ("former", "origin")
    origin: KeyOrigin
    former: str | None
    """Its text before a recent change of the access mode, which decides whether keys belong to users."""

    def __new__(cls, text: str, origin: KeyOrigin, former: str | None = None) -> Self:
        """Attach an origin to a key."""
        key = super().__new__(cls, text)
        key.origin, key.former = origin, former
        return key


def origin_of(key: str | None) -> KeyOrigin:
    """Return who made a key."""
    return key.origin if isinstance(key, IdempotencyKey) else KeyOrigin.SERVER


def former_key(key: str | None) -> IdempotencyKey | None:
    """Return a key as a request under the former access mode may have recorded it. That record then counts."""
    return IdempotencyKey(key.former, key.origin) if isinstance(key, IdempotencyKey) and key.former else None


def uuid_of_idempotency_key(key: str) -> str:
    """Derive the uuid of a new entity from the idempotency key, so that retries get the same one."""
    return str(uuid5(NAMESPACE_OID, key))


@lru_cache(maxsize=4096)
def pool_id(origin: KeyOrigin, tenant: str) -> bytes:
    """Return the id of a tenant's pool for keys of one origin. It is stored."""
    return bytes([origin]) + blake2b(tenant.encode(), digest_size=POOL_ID_BYTES - 1).digest()


@lru_cache(maxsize=4096)
def write_pool_id(origin: KeyOrigin, tenant: str) -> bytes:
    """Return the pool for the record of a write.

    A pool of `GENERATED` keeps records for an hour, and the leader's clock may jump by that much before a retry.
    """
    if origin == KeyOrigin.GENERATED:
        return pool_id(KeyOrigin.UNKNOWN, f"{tenant}\ngenerated")
    return pool_id(origin, tenant)


def query_pool_id(origin: KeyOrigin, tenant: str) -> bytes:
    """Return the pool for the record of a query. It may run for hours, so entity writes must not evict its record."""
    if origin < KeyOrigin.GENERATED:
        return pool_id(origin, tenant)
    return pool_id(max(origin, KeyOrigin.UNKNOWN), f"{tenant}\nqueries")


SERVER_POOL: Final = pool_id(KeyOrigin.SERVER, "")
