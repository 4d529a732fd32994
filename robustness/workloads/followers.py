"""Followers of the change feed, and a workload that gives them deletes to follow."""

from __future__ import annotations

import asyncio
from collections.abc import Mapping
from typing import Final

from robustness.checkers.feed import Delivery, Revision
from robustness.history import Step
from robustness.workloads.transactions import Method, TransactionClient
from themis import AsyncThemisClient
from themis.errors import ApiError, TimeoutError, TransportError

_RECONNECT_S: Final = 0.2
_CARTS: Final = [f"cart-{number}" for number in range(24)]


class Follower:
    """Records the changes of one collection from its start. Each call resumes at the position where the last ended."""

    def __init__(self, name: str, db: AsyncThemisClient, collection: str) -> None:
        self._db = db
        self._position = "start"
        self._changes: list[Revision] = []
        self.failures: list[str] = []
        self.delivery = Delivery(name, collection, self._changes)

    async def follow(self) -> None:
        """Read changes until cancelled."""
        await self._read(follow=True)

    async def catch_up(self, changes_max: int | None = None) -> None:
        """Read the changes made so far, or stop once the follower has received `changes_max`."""
        await self._read(follow=False, changes_max=changes_max)

    async def _read(self, *, follow: bool, changes_max: int | None = None) -> None:
        while True:
            feed = self._db.changes(self.delivery.collection, since=self._position, follow=follow)
            try:
                async with feed:
                    async for change in feed:
                        self._changes.append(Revision(change.key, change.version, change.document))
                        if len(self._changes) == changes_max:
                            break
                return
            except (ApiError, TimeoutError, TransportError) as error:
                if isinstance(error, ApiError) and not error.retryable:
                    raise
                self.failures.append(f"the feed of {self.delivery.collection}: {error}")
            finally:
                self._position = feed.position
            await asyncio.sleep(_RECONNECT_S)


class CartWorkload:
    """Transactions that create, replace and delete a few named entities."""

    def __init__(self, collection: str) -> None:
        self._collection = collection
        self.transactions: Mapping[str, Method] = {"put and delete by transaction": self._move}

    async def _move(self, client: TransactionClient, _: list[Step]) -> None:
        emptied, filled = client.rng.sample(_CARTS, 2)
        async with client.db.transaction() as tx:
            carts = tx.collection(self._collection)
            await carts.delete(emptied)
            await carts.put(filled, {"item": client.rng.getrandbits(32)})
