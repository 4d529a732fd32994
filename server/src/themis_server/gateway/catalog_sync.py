"""Brings this node's catalog up to date on demand.

The catalog may lag behind a change that another node has acknowledged, so "not found" and "wrong model" are confirmed
with the metadata store before a client sees them. Confirmations are batched into rounds, at most 100 a second, so any
number of requests for missing names costs the store almost nothing.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable
from contextlib import suppress
from typing import Final, TypeVar

from themis_server.clock import Clock
from themis_server.errors import ErrorCode, ThemisServerError
from themis_server.metadata.catalog.catalog import Catalog

T = TypeVar("T")

_BETWEEN_ROUNDS_S: Final = 0.01
_AT_ONCE: Final = 64

STALE_CATALOG_ERRORS: Final = frozenset(
    {
        ErrorCode.NAMESPACE_NOT_FOUND,
        ErrorCode.NAMESPACE_EXISTS,
        ErrorCode.COLLECTION_NOT_FOUND,
        ErrorCode.COLLECTION_EXISTS,
        ErrorCode.COLLECTION_MODEL_MISMATCH,
        ErrorCode.GRAPH_NOT_FOUND,
    }
)
"""Errors that a stale catalog can cause in resolving a name."""

_EVERYTHING: Final = ("", "")
_ACCESS: Final = ("", "access")


class CatalogSync:
    """Confirms catalog entries with the metadata store. Runs on the event loop."""

    def __init__(self, catalog: Catalog, is_current: Callable[[], bool], clock: Clock) -> None:
        """`is_current` tells whether the catalog cannot lag, because no other node changes the metadata."""
        self.catalog = catalog
        self._is_current = is_current
        self._now_s = clock.monotonic_s
        self._waiting: dict[tuple[str, str], asyncio.Future[None]] = {}
        self._rounds: asyncio.Task[None] | None = None
        self.is_store_down = False
        """Whether the last renewal of the `CatalogLease` failed."""
        self.rounds = 0
        """Rounds begun so far."""

    @property
    def is_current(self) -> bool:
        """Whether the catalog of this node cannot lag."""
        return self._is_current()

    async def confirm(self, namespace: str, name: str = "") -> None:
        """Bring the entry of a namespace or a collection up to date as of this call.

        Raises:
            ThemisServerError: the metadata store is unavailable.
        """
        if not self._is_current():
            await self._join((namespace, name))

    async def confirm_all(self) -> None:
        """Bring the whole catalog up to date as of this call."""
        if not self._is_current():
            await self._join(_EVERYTHING)

    async def confirm_if_available(self) -> None:
        """Like `confirm_all`, for work that goes on with this node's catalog during an outage, without delay."""
        if not self.is_store_down:
            with suppress(ThemisServerError):
                await self.confirm_all()

    async def confirm_access(self) -> None:
        """Bring the users, tokens and access mode up to date as of this call."""
        if not self._is_current():
            await self._join(_ACCESS)

    async def look_up(self, look_up: Callable[[], T], namespace: str, name: str = "") -> T:
        """Look up a name, and again after a confirmation if the failure may come from a stale catalog."""
        try:
            return look_up()
        except ThemisServerError as error:
            if error.code not in STALE_CATALOG_ERRORS or self._is_current():
                raise
        await self._join((namespace, name))
        return look_up()

    async def _join(self, key: tuple[str, str]) -> None:
        waiting = self._waiting.get(key)
        if waiting is None:
            waiting = self._waiting[key] = asyncio.get_running_loop().create_future()
            waiting.add_done_callback(_retrieve)
        if self._rounds is None:
            self._rounds = asyncio.create_task(self._run(), name="catalog-freshness")
        await asyncio.shield(waiting)

    async def _run(self) -> None:
        try:
            while self._waiting:
                taken, self._waiting = self._waiting, {}
                self.rounds += 1
                began_s = self._now_s()
                keys = list(taken)
                for start in range(0, len(keys), _AT_ONCE):
                    await asyncio.gather(
                        *[self._confirm_one(key, taken[key]) for key in keys[start : start + _AT_ONCE]]
                    )
                await asyncio.sleep(max(_BETWEEN_ROUNDS_S - (self._now_s() - began_s), 0))
        finally:
            self._rounds = None

    async def _confirm_one(self, key: tuple[str, str], waiting: asyncio.Future[None]) -> None:
        try:
            if key == _ACCESS:
                await self.catalog.confirm_access()
            else:
                await (self.catalog.confirm_all() if key == _EVERYTHING else self.catalog.confirm(*key))
        except Exception as error:  # any failure goes to the waiters; nothing awaits this task
            waiting.set_exception(error)
        else:
            waiting.set_result(None)


def _retrieve(ended: asyncio.Future[None]) -> None:
    if not ended.cancelled():
        ended.exception()
