"""An on-disk cache of the last known metadata, so that a node can start and serve while etcd is unreachable.

With the embedded store the replica of group 0 serves this purpose, and only the topology is cached, for `fencing`. With
etcd the catalog is cached too.
"""

from __future__ import annotations

import asyncio
import hashlib
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from typing import Protocol

import msgspec

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import Delete, Listing, MetadataStore, Put, Value, WatchEvent
from themis_server.storage.errors import DiskFull

_SAVE_AFTER_S = 0.5
_UNUSABLE = (ErrorCode.METADATA_UNAVAILABLE, ErrorCode.METADATA_OUTDATED)
"""The store is unreachable or was rolled back."""


class LocalCache(Protocol):
    """A few small named values on the node's own disk."""

    def load(self, name: str) -> bytes | None:
        """Return what was saved under a name, None if nothing was."""
        ...

    def save(self, name: str, data: bytes) -> None:
        """Durably replace a value; raises `DiskFull`."""
        ...


class InMemoryCache:
    """A `LocalCache` that does not survive restarts: for tests, and the default where none is given."""

    def __init__(self) -> None:
        self.values: dict[str, bytes] = {}

    def load(self, name: str) -> bytes | None:
        """Return what was saved under a name."""
        return self.values.get(name)

    def save(self, name: str, data: bytes) -> None:
        """Store a value."""
        self.values[name] = data


class _Copy(msgspec.Struct, frozen=True):
    revision: int
    values: dict[str, tuple[bytes, int]]


_decoder = msgspec.msgpack.Decoder(_Copy)


def load_listing(local: LocalCache, prefix: str) -> Listing | None:
    """Return the copy of a prefix saved by `CachingStore`, or None."""
    data = local.load(prefix.strip("/"))
    if data is None:
        return None
    copy = _decoder.decode(data)
    return Listing({key: Value(*value) for key, value in copy.values.items()}, copy.revision)


def fingerprint(values: Mapping[str, bytes]) -> str:
    """Return a digest of a copy's contents, as 32 hex digits."""
    digest = hashlib.blake2b(digest_size=16)
    for key in sorted(values):
        digest.update(msgspec.msgpack.encode((key, values[key])))
    return digest.hexdigest()


class CachingStore:
    """A `MetadataStore` wrapper that caches one prefix on disk and lists it from there during an outage.

    Only `stale` listings are served from the cache. A watch on the prefix keeps it current. Saves are delayed by half a
    second, so that a burst of changes causes one write.

    Args:
        store: The underlying store.
        local: Persists the copy.
        prefix: The prefix to cache, for example `/catalog/`.
        admit: Raises if a transaction must not be sent.
    """

    def __init__(
        self,
        store: MetadataStore,
        local: LocalCache,
        prefix: str,
        admit: Callable[[Sequence[Put | Delete]], Awaitable[None]] | None = None,
    ) -> None:
        self._admit = admit
        self._store = store
        self._local = local
        self._prefix = prefix
        self._name = prefix.strip("/")
        self._listing: Listing | None = None
        self._save_timer: asyncio.TimerHandle | None = None

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        """Return the value at `key`, from the store."""
        return await self._store.get(key, stale=stale)

    async def list(self, prefix: str, *, stale: bool = False) -> Listing:
        """Return everything under `prefix`, with `stale` from the copy when the store cannot be reached."""
        is_cached = prefix == self._prefix
        try:
            listing = await self._store.list(prefix, stale=stale)
        except ThemisServerError as error:
            copy = self._cached_listing() if is_cached and stale and error.code in _UNUSABLE else None
            if copy is None:
                raise
            return copy
        if is_cached:
            self._listing = Listing(dict(listing.values), listing.revision)
            self._save_soon()
        return listing

    async def put(self, key: str, data: bytes, *, lease: int = 0) -> int:
        """Set `key` in the store."""
        return await self._store.put(key, data, lease=lease)

    async def delete(self, key: str) -> int:
        """Remove `key` from the store."""
        return await self._store.delete(key)

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        """Change the store."""
        if self._admit is not None:
            await self._admit(ops)
        return await self._store.transaction(compares, ops)

    async def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        """Yield the store's changes, and apply those of the cached prefix to the copy."""
        async for event in self._store.watch(prefix, after_revision):
            if prefix == self._prefix:
                self._apply(event)
            yield event

    async def grant_lease(self, ttl_s: float) -> int:
        """Start a lease in the store."""
        return await self._store.grant_lease(ttl_s)

    async def keep_lease(self, lease: int, ttl_s: float) -> bool:
        """Keep a lease of the store alive."""
        return await self._store.keep_lease(lease, ttl_s)

    async def end_lease(self, lease: int) -> None:
        """End a lease of the store."""
        await self._store.end_lease(lease)

    @property
    def fingerprint(self) -> str:
        """The `fingerprint` of the copy."""
        listing = self._cached_listing()
        return fingerprint({} if listing is None else {key: value.data for key, value in listing.values.items()})

    @property
    def changed_at(self) -> int:
        """The revision of the newest value in the copy."""
        listing = self._cached_listing()
        return 0 if listing is None else listing.changed_at

    def flush(self) -> None:
        """Save pending changes now, at shutdown. On a full disk the older copy stays."""
        if self._save_timer is not None:
            self._save_timer.cancel()
            with suppress(DiskFull):
                self._save()

    def _cached_listing(self) -> Listing | None:
        if self._listing is None:
            self._listing = load_listing(self._local, self._prefix)
        return self._listing

    def _apply(self, event: WatchEvent) -> None:
        cached = self._listing
        if cached is None or event.revision < cached.revision:
            return
        values = cached.values
        if event.data is None:
            values.pop(event.key, None)
        else:
            values[event.key] = Value(event.data, event.revision)
        self._listing = Listing(values, event.revision)
        self._save_soon()

    def _save_soon(self) -> None:
        if self._save_timer is None:
            self._save_timer = asyncio.get_running_loop().call_later(_SAVE_AFTER_S, self._try_to_save)

    def _try_to_save(self) -> None:
        try:
            self._save()
        except DiskFull:
            self._save_soon()  # the older copy serves until there is space

    def _save(self) -> None:
        self._save_timer = None
        listing = self._listing
        assert listing is not None
        values = {key: (value.data, value.revision) for key, value in listing.values.items()}
        self._local.save(self._name, msgspec.msgpack.encode(_Copy(listing.revision, values)))
