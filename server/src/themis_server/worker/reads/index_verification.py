"""Verifies a secondary index by comparing hashes of its entries with those that the documents should produce."""

from __future__ import annotations

from array import array
from collections.abc import Iterator
from itertools import chain
from typing import Final

import numpy as np
import numpy.typing as npt

from themis_server.query.indexing.extractor import EntryExtractor
from themis_server.storage.keys import UUID_BYTES
from themis_server.worker.protocol.messages import IndexReport
from themis_server.worker.reads.snapshot import Snapshot

_SAMPLES_MAX: Final = 10
"""At most this many documents with wrong entries are named in a report."""

Hashes = npt.NDArray[np.int64]


def verify_index(snapshot: Snapshot, collection: int, index: int) -> IndexReport:
    """Verify the built part of an index in every shard of a snapshot."""
    documents = entries = missing = surplus = 0
    samples: list[bytes] = []
    for shard in sorted(snapshot.shards):
        shard_entries = _ShardEntries(snapshot, collection, index, shard)
        expected, actual = _hashes(shard_entries.expected()), _hashes(shard_entries.actual())
        documents, entries = documents + shard_entries.documents, entries + len(actual)
        absent, extra = np.setdiff1d(expected, actual), np.setdiff1d(actual, expected)
        missing, surplus = missing + len(absent), surplus + len(extra)
        for wrong, read in ((absent, shard_entries.expected), (extra, shard_entries.actual)):
            if len(wrong) and len(samples) < _SAMPLES_MAX:
                searched = set(wrong.tolist())
                samples += [entry[-UUID_BYTES:] for entry in read() if hash(entry) in searched][:_SAMPLES_MAX]
    uuids = list(dict.fromkeys(samples))[:_SAMPLES_MAX]
    return IndexReport(len(snapshot.shards), documents, entries, missing, surplus, uuids)


def _hashes(entries: Iterator[bytes]) -> Hashes:
    return np.frombuffer(array("q", map(hash, entries)), np.int64)


class _ShardEntries:
    """The entries of an index in one shard, each as stored value + entry + uuid."""

    def __init__(self, snapshot: Snapshot, collection: int, index: int, shard: int) -> None:
        self._view = snapshot
        self._collection = collection
        self._index = index
        self._shard = shard
        self._layout = snapshot.indexes.layout(shard, collection)
        self.documents = 0

    def expected(self) -> Iterator[bytes]:
        """Yield the entries that the documents should have."""
        self.documents = 0
        built = next((item for item in self._layout.built if item.index.number == self._index), None)
        if built is None:
            return
        reader = EntryExtractor(built.index, self._layout.namespace, legacy_geo=self._layout.legacy_geo)
        for uuid, stored in chain.from_iterable(self._view.scan(self._collection, self._shard)):
            if uuid >= built.cursor:
                return
            self.documents += 1
            excerpt = reader.covering_value(stored)
            for entry in reader.stored_entries(uuid, stored):
                yield excerpt + entry + uuid

    def actual(self) -> Iterator[bytes]:
        """Yield the stored entries."""
        return self._view.indexes.entries(self._shard, self._collection, self._index)
