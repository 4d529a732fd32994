"""A `MemoryStore` in four shards, whose indexes are read by the real readers: directly, or by probes on three nodes."""

from __future__ import annotations

from server.tests.memory_engine import MemoryCursor, MemoryView
from server.tests.unit.query.memory_store import MemoryStore
from themis_server.indexes.secondary import layouts
from themis_server.query.distributed.selection import select
from themis_server.query.errors import QueryError
from themis_server.query.execution.size_checks import NeedsWorker
from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.query.scatter.probes import KeyProbe, Matches, merge_matches
from themis_server.shard.reads.probe_reader import ProbeReader
from themis_server.storage import keys
from themis_server.worker.reads.secondary_indexes import IndexReader

_SHARDS = (1, 2, 3, 4)
_NODES = ((1, 3), (2,), (4,))


def _shard_of(uuid):
    """With this placement, scan order is the uuid order of `MemoryStore`."""
    return 1 + uuid[0] // 64


def _select(selection, pairs):
    try:
        return select(selection, pairs, lambda: None)
    except (QueryError, NeedsWorker):
        return None


class ShardedStore(MemoryStore):
    def build(self):
        """Index the documents as they are now."""
        self.has_all_data, rows = True, {}
        for one in self.collections():
            stored = self.stored[one.name]
            built = tuple(layouts.IndexState(index, layouts.COMPLETE) for index in one.indexes)
            for shard in _SHARDS:
                rows[keys.indexes(shard, one.id)] = layouts.encode(layouts.IndexLayout(built=built))
                rows[keys.count(shard, one.id)] = sum(_shard_of(uuid) == shard for uuid in stored).to_bytes(8)
            rows |= {keys.entity_prefix(_shard_of(uuid), one.id) + uuid: value for uuid, value in stored.items()}
            for index in one.indexes:
                entries = EntryExtractor(index, self.namespace).stored_entries
                for uuid, value in stored.items():
                    prefix = keys.index_prefix(_shard_of(uuid), one.id, index.number)
                    rows |= {prefix + entry + uuid: b"" for entry in entries(uuid, value)}
        self._rows = MemoryCursor(MemoryView(rows, sorted(rows)))
        self._reader = IndexReader(self._rows, _SHARDS)
        self._built = {name: dict(stored) for name, stored in self.stored.items()}
        return self

    def roll_back(self):
        """Undo the writes since `build`."""
        self.stored = {name: dict(stored) for name, stored in self._built.items()}

    def index_scan(self, collection, ranges, part_max, *, covered=False):
        return self._reader.lookup(collection.id, ranges, part_max)

    def index_count(self, collection, index, spans):
        return self._reader.count(collection.id, index, spans)

    def ordered_index_scan(self, collection, ranges, order):
        return self._reader.scan_ordered(collection.id, ranges, order)

    def probe(self, probes, bytes_max):
        nodes = [ProbeReader(self._rows, shards, len(shards) / len(_SHARDS), bytes_max, _select) for shards in _NODES]
        return [
            self._by_key(one) if isinstance(one, KeyProbe) else merge_matches([node.read(one) for node in nodes])
            for one in probes
        ]

    def _by_key(self, probe):
        found = [uuid for uuid in probe.uuids if uuid in self.stored[probe.collection.name]]
        return Matches(count=len(probe.uuids), keys=found, values=self.fetch(probe.collection, found))

    def owners(self, collection, uuids):
        return list(map(_shard_of, uuids))

    def gather_task(self, task, *, reads_documents):
        raise AssertionError("it has no search indexes")
