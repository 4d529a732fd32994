"""Read barriers of the catalog: waits until this node's copy has caught up with the metadata store.

Every catalog transaction ends by writing the key `CHANGED`, so a barrier for the whole catalog reads one key. Releases
before 0.5 did not write it, so a node's first barrier lists the catalog.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Final

from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.stores.protocol import MetadataStore

CHANGED: Final = "/catalog/changed"
CATCH_UP_S: Final = 5.0
_CONFLICT_CATCH_UP_S: Final = 1.0
_READS_MAX: Final = 16


class CatalogBarrier:
    """Tracks the revision of the cached catalog. Barriers raise if the store is unreachable or this node lags."""

    def __init__(self, store: MetadataStore, revision_of: Callable[[str], int | None]) -> None:
        """`revision_of` returns the revision of a cached key; None if it is absent."""
        self._store = store
        self._revision_of = revision_of
        self._changed = asyncio.Event()
        self._trusts_marker = False
        self.revision = 0

    def advance(self, revision: int) -> None:
        """Record that a change has been applied."""
        self.revision = max(self.revision, revision)
        self._changed.set()
        self._changed = asyncio.Event()

    async def wait_for_revision(self, revision: int, timeout_s: float) -> None:
        """Wait until this node has seen `revision`; raises outcome_unknown on timeout.

        The metadata leader applies a change, and this node learns of it through its watch.
        """
        try:
            async with asyncio.timeout(timeout_s):
                while self.revision < revision:
                    await self._changed.wait()
        except TimeoutError:
            raise ThemisServerError(
                ErrorCode.OUTCOME_UNKNOWN,
                f"the catalog was changed, but this node has not seen the change within {timeout_s:g} s",
            ) from None

    async def confirm(self, keys: Sequence[str]) -> None:
        """Wait until this node has seen the current state of some keys."""
        values = await asyncio.gather(*[self._store.get(key) for key in keys])
        revisions = [None if value is None else value.revision for value in values]
        await self._wait_for_keys(dict(zip(keys, revisions, strict=True)))

    async def confirm_marker(self, key: str) -> None:
        """Like `confirm`, for a key that is never deleted."""
        if (marker := await self._store.get(key)) is not None:
            await self._wait_for_keys({key: marker.revision})

    async def confirm_all(self, root: str, cached_keys: Callable[[], Iterable[str]]) -> None:
        """Wait until this node has seen every change under a prefix."""
        if self._trusts_marker:
            await self.confirm_marker(CHANGED)
            return
        listing = await self._store.list(root)
        stored = {key: value.revision for key, value in listing.values.items()}
        # A key that is newer than the listing is missing from it without having been deleted.
        older = [key for key in cached_keys() if (self._revision_of(key) or 0) <= listing.revision]
        await self._wait_for_keys({**dict.fromkeys(older), **stored})
        self._trusts_marker = True

    async def _wait_for_keys(self, values: Mapping[str, int | None]) -> None:
        """Wait until this node has seen each key at the given revision, or its deletion (None)."""
        deleted = {key: self._revision_of(key) for key, revision in values.items() if revision is None}
        latest = max([revision for revision in values.values() if revision is not None], default=0)
        try:
            async with asyncio.timeout(CATCH_UP_S):
                while self.revision < latest:
                    await self._changed.wait()
                while any(known is not None and self._revision_of(key) == known for key, known in deleted.items()):
                    await self._changed.wait()
        except TimeoutError:
            raise ThemisServerError(
                ErrorCode.METADATA_UNAVAILABLE, "this node lags behind the metadata", retry_after_s=1
            ) from None

    async def catch_up(self, keys: Collection[str]) -> None:
        """Wait briefly until this node has seen the current values of the keys."""
        if len(keys) > _READS_MAX:
            keys = [CHANGED]
        values = await asyncio.gather(*[self._store.get(key) for key in keys])
        latest = max((value.revision for value in values if value is not None), default=0)
        with contextlib.suppress(ThemisServerError):
            await self.wait_for_revision(latest, _CONFLICT_CATCH_UP_S)
