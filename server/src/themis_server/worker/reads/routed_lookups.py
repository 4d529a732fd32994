"""A worker's lookups in unique and global indexes."""

from __future__ import annotations

import msgspec

from themis_server.indexes.secondary.routes import IndexRoute, RoutedLookup, RoutedMatches
from themis_server.query.indexing.claims import follow_claim
from themis_server.query.store import Collection
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import RoutedLookupRequest
from themis_server.worker.reads.snapshot import Snapshot

_matches = msgspec.msgpack.Decoder(RoutedMatches | None)


class RoutedLookups:
    """The routed lookups of one query."""

    def __init__(self, channel: Channel) -> None:
        self._channel = channel
        self._claims: dict[tuple[int, IndexRoute], int] = {}
        """The claims that the node has last read for an index; 0 if the query may not rely on any."""
        self.requests = 0
        self.is_pinned = False
        """Whether the query has a cursor that relies on its snapshot alone."""

    def lookup(self, collection: Collection, lookup: RoutedLookup, snapshot: Snapshot | None) -> RoutedMatches | None:
        """Ask the node, unless a snapshot of all shards can answer. Its local indexes are as cheap as copies."""
        route, channel = lookup.route, self._channel
        if snapshot is not None:
            claims = self._claims.get((collection.id, route))
            if not route.is_unique or lookup.is_union or claims == 0:
                return None
            if claims and (local := follow_claim(lookup, claims, collection.id, collection.namespace, snapshot.fetch)):
                return local
            if self.is_pinned or (claims and snapshot.info.needs_stamps):  # the node would read a later state
                return None
        self.requests += 1
        request = RoutedLookupRequest(channel.next_number(), collection, lookup)
        found: RoutedMatches | None = _matches.decode(channel.call(request))
        self._claims[collection.id, route] = 0 if found is None else found.claims
        return found
