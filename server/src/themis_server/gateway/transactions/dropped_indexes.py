"""Makes writes wait until every shard has marked a dropped unique or global index as dropped.

A node with a stale catalog trusts the index's claims and copies until their shard reports the drop. A write that does
not maintain them makes them wrong, so it must not commit before every shard reports it.
"""

from __future__ import annotations

from themis_server.errors import ThemisServerError, not_ready
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.transaction import Transaction
from themis_server.metadata.catalog.catalog import Catalog, Collection


class DroppedIndexConstraint:
    """Makes writers complete an unfinished drop. Event loop only."""

    def __init__(self, catalog: Catalog, shards: Shards) -> None:
        self._catalog = catalog
        self._shards = shards
        self._marked: set[int] = set()

    def covers(self, collection: Collection) -> bool:
        """Whether the drop of one of its indexes is unfinished."""
        return collection.id in self._catalog.dropping_indexes.values()

    async def enforce(self, transaction: Transaction) -> None:
        """Send the drop marks for the written collections; raises not_ready unless every shard confirms them."""
        if not (dropping := self._catalog.dropping_indexes):
            return
        written = {change.collection.id for change in transaction.changes.values()}
        if ids := [hidden for hidden, owner in dropping.items() if owner in written and hidden not in self._marked]:
            try:
                await self._shards.drop_collections(ids)
            except ThemisServerError as error:
                raise not_ready(
                    f"the drop of an index has not reached every shard ({error.detail}); nothing was written, so retry"
                ) from None
            self._marked = self._marked.intersection(dropping).union(ids)
