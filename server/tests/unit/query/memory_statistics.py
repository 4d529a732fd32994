"""Planner statistics of a `MemoryStore`."""

from __future__ import annotations

from server.tests.unit.query.memory_store import MemoryStore
from themis_server.gateway.reads.statistics import SAMPLE_SIZE
from themis_server.query.statistics import RangeEstimate, Sample


class MemoryStatistics:
    """Exact counts, and a sample as large as a node's."""

    def __init__(self, store: MemoryStore) -> None:
        self._store = store
        self.building: list[int] = []

    def documents(self, collection):
        return self._store.count(collection)

    def incomplete_indexes(self, collection):
        return self.building

    def sample(self, collection):
        return Sample(sorted(self._store.stored[collection.name].items())[:SAMPLE_SIZE])

    def index_entries(self, collection, ranges):
        return RangeEstimate(sum(self._store.index_count(collection, index, spans) for index, spans in ranges))

    def shard_of(self, collection, uuid):
        return 1
