"""Background work for the entity cache: pins collections, warms it after a start, and saves its hot set."""

from __future__ import annotations

import asyncio
from collections.abc import Awaitable, Callable, Iterator, Sequence
from typing import Final

from themis_server.cache import hot_set
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.node.storage.stores import Stores
from themis_server.observability.log import get_logger
from themis_server.storage.errors import EngineError

_PIN_INTERVAL_S: Final = 1.0
_SAVE_INTERVAL_S: Final = 300.0
_WARM_BATCH_KEYS: Final = 64
"""Few enough that reading them from a cold disk does not hold up requests."""
_WARM_ATTEMPTS: Final = 3
_PAUSE_S: Final = 0.001

_log = get_logger(__name__)


class CacheKeeper:
    """Runs on the event loop."""

    def __init__(self, stores: Stores, catalog: Catalog, pinned: Sequence[str]) -> None:
        """`pinned` names collections as NAMESPACE/COLLECTION; they need not exist yet."""
        self._stores = stores
        self._catalog = catalog
        self._pinned = pinned
        self._missing: list[str] = []
        self._saved_promotions = 0

    def tasks(self) -> dict[str, Callable[[], Awaitable[None]]]:
        """Return the jobs, by name."""
        return {"cache-pins": self._follow_pins, "cache-hot-set": self._keep_hot_set}

    async def _follow_pins(self) -> None:
        while True:
            found = {}
            for name in self._pinned:
                namespace, _, collection = name.partition("/")
                found[name] = self._catalog.collections.get(namespace, {}).get(collection)
            self._stores.cache.pin(frozenset(each.id for each in found.values() if each is not None))
            missing = [name for name, each in found.items() if each is None]
            if missing and missing != self._missing:
                _log.warning("cache.pin.unknown", collections=", ".join(missing), setting="storage.pinned_collections")
            self._missing = missing
            await asyncio.sleep(_PIN_INTERVAL_S)

    async def _keep_hot_set(self) -> None:
        await self._warm()  # a node that stops before this is done keeps the saved keys
        try:
            while True:
                await asyncio.sleep(_SAVE_INTERVAL_S)
                for _ in self._save():
                    await asyncio.sleep(_PAUSE_S)
        except asyncio.CancelledError:
            for _ in self._save():
                pass
            raise

    async def _warm(self) -> None:
        for batch in hot_set.load(self._stores.state, _WARM_BATCH_KEYS):
            for _ in range(_WARM_ATTEMPTS):  # a concurrent write makes an attempt fail
                is_cached = self._stores.cache.warm(batch)
                await asyncio.sleep(_PAUSE_S)
                if is_cached:
                    break

    def _save(self) -> Iterator[None]:
        cache = self._stores.cache
        promotions = cache.segments.promotions - cache.warmed
        if promotions <= self._saved_promotions or self._stores.space.is_low():
            return
        try:
            yield from hot_set.save(self._stores.state, cache.hot_keys())
        except EngineError as error:
            _log.warning("cache.save.failed", why=str(error))
        else:
            self._saved_promotions = promotions
