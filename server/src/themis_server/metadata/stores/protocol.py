"""The protocol of the metadata store, modeled on etcd: revisions, transactions, watches and leases.

`embedded` and `etcd` implement it, and one test suite runs against both.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Sequence
from dataclasses import dataclass
from typing import Protocol


@dataclass(frozen=True, slots=True)
class Value:
    """A value and the revision of the store that last modified it."""

    data: bytes
    revision: int


@dataclass(frozen=True, slots=True)
class WatchEvent:
    """One change: the new value of a key, or None when it was removed."""

    key: str
    data: bytes | None
    revision: int


@dataclass(frozen=True, slots=True)
class Listing:
    """The keys under a prefix, as of one revision of the store."""

    values: dict[str, Value]
    revision: int

    @property
    def changed_at(self) -> int:
        """The revision of the newest value."""
        return max([value.revision for value in self.values.values()], default=0)


@dataclass(frozen=True, slots=True)
class Put:
    """Set `key`; with a lease, it is deleted when the lease ends."""

    key: str
    data: bytes
    lease: int = 0


@dataclass(frozen=True, slots=True)
class Delete:
    """Remove `key`; no error if it does not exist."""

    key: str


FREES_SPACE = Delete("/frees-space")
"""A full disk accepts transactions that delete. This no-op marks one that frees space without deleting a key."""


class Compacted(Exception):
    """A watch requested changes that are no longer retained: list again, then watch from that revision."""


class LeaseLost(Exception):
    """A put named a lease that has ended; the key was not set."""


class MetadataStore(Protocol):
    """A small, linearizable key-value store. Keys are paths such as `/topology`.

    Failures raise a `ThemisServerError`: metadata_unavailable or no_leader (no effect), outcome_unknown (possibly
    applied), or metadata_outdated (the store is older than this node has seen).
    """

    async def get(self, key: str, *, stale: bool = False) -> Value | None:
        """Return the value at `key`; with `stale`, from local state without a read barrier."""
        ...

    async def list(self, prefix: str, *, stale: bool = False) -> Listing:
        """Return everything under `prefix`, in key order; with `stale`, from local state."""
        ...

    async def put(self, key: str, data: bytes, *, lease: int = 0) -> int:
        """Set `key` unconditionally and return the revision. Raises `LeaseLost`."""
        ...

    async def delete(self, key: str) -> int:
        """Remove `key`; return the revision."""
        ...

    async def transaction(self, compares: dict[str, int], ops: Sequence[Put | Delete]) -> int | None:
        """Apply all operations if every key is at the given revision, where 0 means "does not exist".

        Return the new revision, or None if a comparison failed or a lease has ended. Watchers of the same store object
        may not have seen the change yet when this returns. See `metadata.stores.limits` for its size.
        """
        ...

    def watch(self, prefix: str, after_revision: int) -> AsyncIterator[WatchEvent]:
        """Yield the changes under `prefix` after a revision, in order and indefinitely; raises `Compacted`."""
        ...

    async def grant_lease(self, ttl_s: float) -> int:
        """Start a lease that ends unless it is kept alive."""
        ...

    async def keep_lease(self, lease: int, ttl_s: float) -> bool:
        """Keep a lease alive for another `ttl_s`; False if it has ended."""
        ...

    async def end_lease(self, lease: int) -> None:
        """End a lease and remove its keys."""
        ...
