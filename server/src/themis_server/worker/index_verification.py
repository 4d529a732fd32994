"""Whether an index has what the documents say: both are read, and compared by hashes of their entries."""

from __future__ import annotations

from array import array
from collections.abc import Iterator
from itertools import chain
from typing import Any, Final

import msgspec
import numpy as np
import numpy.typing as npt

from themis_server.indexes.secondary.entries import EntryExtractor
from themis_server.storage import values
from themis_server.worker.messages import IndexReport
from themis_server.worker.snapshot import Snapshot

_SAMPLES_MAX: Final = 10
"""So many documents are named whose entries are wrong."""
_UUID_BYTES: Final = 16
_document: Final = msgspec.json.Decoder(dict[str, Any]).decode

Hashes = npt.NDArray[np.int64]


def verify_index(view: Snapshot, collection: int, index: int) -> IndexReport:
    """Compare an index with the documents of all shards that can be read here, as far as it is built."""
    documents = entries = lacking = surplus = 0
    named: list[bytes] = []
    for shard in sorted(view.shards):
        compared = _ShardEntries(view, collection, index, shard)
        wanted, there = _hashes(compared.expected()), _hashes(compared.actual())
        documents, entries = documents + compared.documents, entries + len(there)
        absent, astray = np.setdiff1d(wanted, there), np.setdiff1d(there, wanted)
        lacking, surplus = lacking + len(absent), surplus + len(astray)
        for wrong, read in ((absent, compared.expected), (astray, compared.actual)):
            if len(wrong) and len(named) < _SAMPLES_MAX:
                searched = set(wrong.tolist())
                named += [entry[-_UUID_BYTES:] for entry in read() if hash(entry) in searched][:_SAMPLES_MAX]
    uuids = list(dict.fromkeys(named))[:_SAMPLES_MAX]
    return IndexReport(len(view.shards), documents, entries, lacking, surplus, uuids)


def _hashes(entries: Iterator[bytes]) -> Hashes:
    return np.frombuffer(array("q", map(hash, entries)), np.int64)


class _ShardEntries:
    """Entries of an index in one shard, each with its value before and the uuid behind it."""

    def __init__(self, view: Snapshot, collection: int, index: int, shard: int) -> None:
        self._view = view
        self._collection = collection
        self._index = index
        self._shard = shard
        self._layout = view.indexes.layout(shard, collection)
        self.documents = 0

    def expected(self) -> Iterator[bytes]:
        """Yield those that the documents should have."""
        self.documents = 0
        built = next((one for one in self._layout.built if one.index.number == self._index), None)
        if built is None:
            return
        reader = EntryExtractor(built.index, self._layout.namespace, legacy_geo=self._layout.legacy_geo)
        for uuid, stored in chain.from_iterable(self._view.scan(self._collection, self._shard)):
            if uuid >= built.cursor:
                return
            self.documents += 1
            excerpt = reader.covering_value(stored)
            for entry in reader.entries(_document(values.document_of(stored))):
                yield excerpt + entry + uuid

    def actual(self) -> Iterator[bytes]:
        """Yield those that are there."""
        return self._view.indexes.entries(self._shard, self._collection, self._index)
