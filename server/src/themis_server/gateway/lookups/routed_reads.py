"""Serves routed lookups (`indexes.secondary.routes`). A result of None sends the query to the local indexes.

Only strong queries use them. A session that has seen a document has no version for the shard of its claim or copy, so a
replica of that shard could hide the document again.
"""

from __future__ import annotations

import asyncio
from collections import ChainMap
from collections.abc import Mapping, Sequence
from functools import partial

from themis_server.gateway.lookups.claim_reads import ClaimReader
from themis_server.gateway.lookups.copy_reads import CopyReader
from themis_server.gateway.lookups.union_reads import read_unions
from themis_server.gateway.reads.read_session import ReadSession
from themis_server.gateway.shards.operations import Shards
from themis_server.gateway.transactions.unique.constraint import UniqueConstraint
from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.query.store import Collection


class RoutedReader:
    """Reads claims and copies for queries. Event loop only."""

    def __init__(self, catalog: Catalog, shards: Shards, unique: UniqueConstraint) -> None:
        self._catalog = catalog
        self._shards = shards
        self._unique = unique

    def may_route(self, reads: ReadSession) -> bool:
        """Whether a query may use claims and copies at all."""
        return reads.is_strong and reads.context.consistency.level_at_floor is None and not self._unique.is_recovering

    def hidden_id(self, reads: ReadSession, collection_id: int, route: IndexRoute) -> int:
        """Return the collection id of a route's claims or copies; 0 if the query is not to use them."""
        collection = self._catalog.by_id.get(collection_id)
        if collection is None or route not in collection.routes or not self.may_route(reads):
            return 0
        for index in collection.unique if route.is_unique else collection.global_indexes:
            if index.number == route.index.number:
                return index.claims if route.is_unique else index.copies
        return 0

    async def lookup(self, reads: ReadSession, collection: Collection, lookup: RoutedLookup) -> RoutedMatches | None:
        """Return the matches of a lookup; raises `ThemisServerError`."""
        return (await self.lookup_all(reads, collection, [lookup]))[lookup]

    async def lookup_all(
        self, reads: ReadSession, collection: Collection, lookups: Sequence[RoutedLookup]
    ) -> Mapping[RoutedLookup, RoutedMatches | None]:
        """Serve lookups with one `route` together; fewer, if their documents are too large."""
        routes = dict.fromkeys([part.route for one in lookups for part in one.parts])
        hidden = {route: self.hidden_id(reads, collection.id, route) for route in routes}
        if not all(hidden.values()):
            return dict.fromkeys(lookups)
        reads.reads_several |= not all([one.is_one_read for one in lookups])
        look_up = partial(self._lookup_values, collection, hidden)
        if not (unions := [one for one in lookups if one.is_union]):
            return await look_up(reads, lookups)
        found = await read_unions(reads, collection.id, hidden, unions, look_up)
        single = [one for one in lookups if not one.is_union]
        return {**found, **await look_up(reads, single)} if single else found

    async def _lookup_values(
        self,
        collection: Collection,
        hidden: Mapping[IndexRoute, int],
        reads: ReadSession,
        lookups: Sequence[RoutedLookup],
    ) -> Mapping[RoutedLookup, RoutedMatches | None]:
        calls = [
            self._lookup_in_index(collection, number, reads, some)
            for route, number in hidden.items()
            if (some := [one for one in lookups if one.route == route])
        ]
        return await calls[0] if len(calls) == 1 else ChainMap(*map(dict, await asyncio.gather(*calls)))

    async def _lookup_in_index(
        self, collection: Collection, hidden: int, reads: ReadSession, lookups: Sequence[RoutedLookup]
    ) -> Mapping[RoutedLookup, RoutedMatches | None]:
        if not lookups[0].route.is_unique:
            return await CopyReader(reads, collection, hidden).many(lookups)
        claims = ClaimReader(self._shards, reads, collection, hidden)
        return {lookups[0]: await claims.one(lookups[0])} if len(lookups) == 1 else await claims.many(lookups)
