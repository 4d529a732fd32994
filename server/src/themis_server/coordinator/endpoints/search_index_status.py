"""Declared vector and full-text indexes: what they cover, and how far the nodes have built them.

The peer method `index.status` (MessagePack) reports on the called node.
"""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Sequence
from typing import Final

import msgspec

from themis_server.derived.search_index import IndexKey
from themis_server.derived.search_indexes import BuildStatus, SearchIndexes
from themis_server.gateway.routing.cluster_health import ClusterHealth
from themis_server.gateway.routing.node_calls import NodeCalls
from themis_server.indexes.fulltext.analyzers import unstemmed
from themis_server.indexes.fulltext.inverted_index import Field, field_names
from themis_server.indexes.paths import path_name
from themis_server.indexes.vector.vector_segment import vector_name
from themis_server.metadata.catalog.catalog import Catalog
from themis_server.metadata.catalog.records import VECTOR, IndexRecord
from themis_server.metadata.ddl.indexes import indexes_of
from themis_server.peer.identity import Identity

STATUS: Final = "index.status"

_encode: Final = msgspec.msgpack.Encoder().encode
_decode_keys: Final = msgspec.msgpack.Decoder(list[IndexKey]).decode
_decode_statuses: Final = msgspec.msgpack.Decoder(list[BuildStatus]).decode


def key_of(collection: int, index: IndexRecord) -> IndexKey:
    """Return what a search index in the catalog covers."""
    if index.type == VECTOR:
        return IndexKey("vectors", collection, (vector_name(path_name(index.fields[:1]), index.dimensions),))
    analyzers = index.analyzer, unstemmed(index.analyzer)
    fields = [Field(path_name([field]), analyzer) for field in index.fields for analyzer in analyzers]
    return IndexKey("words", collection, field_names(fields))


class DeclaredIndexes:
    """The search indexes in the catalog. It follows the changes, because every search asks for them."""

    def __init__(self, catalog: Catalog) -> None:
        self._catalog = catalog
        self._keys: set[IndexKey] = set()
        self._changed = set(catalog.by_id)
        catalog.subscribers.append(self._changed)

    def current(self) -> set[IndexKey]:
        """Return the search indexes of all collections."""
        if self._changed:
            self._keys = {key for key in self._keys if key.collection not in self._changed} | {
                key_of(collection.id, index)
                for collection in filter(None, map(self._catalog.by_id.get, self._changed))
                for index in indexes_of(self._catalog, collection)
                if index.is_search
            }
            self._changed.clear()
        return self._keys


class SearchIndexStatus:
    """Asks all nodes about their builds. Event loop only."""

    def __init__(
        self, me: str, indexes: SearchIndexes, catalog: Catalog, cluster_health: ClusterHealth, calls: NodeCalls
    ) -> None:
        self._node_id = me
        self._indexes = indexes
        self._cluster_health = cluster_health
        self._calls = calls
        self._catalog = catalog

    def unfinished(self) -> list[tuple[int, int]]:
        """Return the collection id and the number of each index that this node is building."""
        return [(key.collection, number) for key in self._indexes.unfinished() for number in self._numbers(key)]

    def is_built_here(self, collection: int, index: IndexRecord) -> bool:
        """Whether this node has the files of an index, or needs none."""
        return self._indexes.is_built(key_of(collection, index))

    def obey(self, is_paused: Callable[[int, int], bool]) -> None:
        """Have this node's builds ask, by collection id and index number, whether they are paused."""
        self._indexes.is_paused = lambda key: any([is_paused(key.collection, one) for one in self._numbers(key)])

    def _numbers(self, key: IndexKey) -> list[int]:
        collection = self._catalog.by_id.get(key.collection)
        defined = () if collection is None else indexes_of(self._catalog, collection)
        return [index.number for index in defined if index.is_search and key_of(key.collection, index) == key]

    def handlers(self) -> dict[str, Callable[[Identity, bytes], Awaitable[bytes]]]:
        """Return the handlers of the peer methods."""

        async def status(_: Identity, payload: bytes) -> bytes:
            return _encode([self._indexes.status(key) for key in _decode_keys(payload)])

        return {STATUS: status}

    async def of(self, collection: int, records: Sequence[IndexRecord]) -> dict[int, BuildStatus]:
        """Return, by index number, the status of the search indexes on the slowest node that responds."""
        wanted = {index.number: key_of(collection, index) for index in records if index.is_search}
        if not wanted:
            return {}
        peers = [node for node in self._cluster_health.topology.nodes if node.node_id != self._node_id]
        replies = await self._calls.read_each(peers, STATUS, _encode(list(wanted.values())), _decode_statuses)
        by_node = {self._node_id: [self._indexes.status(key) for key in wanted.values()], **replies}
        return {
            number: _combined({node_id: found[at] for node_id, found in by_node.items() if found is not None})
            for at, number in enumerate(wanted)
        }


def _combined(by_node: dict[str, BuildStatus]) -> BuildStatus:
    errors = [f"on {node_id}, {status.error}" for node_id, status in by_node.items() if status.error]
    return BuildStatus(min([status.progress for status in by_node.values()]), "; ".join(errors))
