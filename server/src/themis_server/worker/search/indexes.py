"""Finds the vector and full-text indexes of a query. The node's `derived.search_indexes` builds and maintains them."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any, Final, NamedTuple

import msgspec
from cachetools import Cache, LRUCache

from themis_server.indexes.derived_files import DerivedFiles
from themis_server.indexes.formats import FORMATS, IndexKind
from themis_server.worker.processes.memory import MemoryLimit
from themis_server.worker.protocol.channel import Channel
from themis_server.worker.protocol.messages import FindSearchIndex, IndexState, LogWarning, WatchSearchIndex
from themis_server.worker.reads.snapshot import Snapshot
from themis_server.worker.search.segment_reader import CurrentParts, SegmentReader

_READERS_MAX: Final = 16
_ATTEMPTS_MAX: Final = 3
"""A merge may delete a file between the node's reply and its opening."""
_index_state = msgspec.msgpack.Decoder(IndexState | None)


class _ReaderKey(NamedTuple):
    index_id: str
    shards: frozenset[int]


class OpenIndexes(LRUCache[_ReaderKey, SegmentReader[Any]]):
    """The readers that a worker keeps between queries."""

    def __init__(self, files: DerivedFiles) -> None:
        super().__init__(_READERS_MAX)
        self.files = files


class SearchIndexProvider:
    """The search indexes of one query."""

    def __init__(self, readers: OpenIndexes, channel: Channel, limit: MemoryLimit) -> None:
        self._readers = readers
        self._channel = channel
        self._limit = limit
        self._found: dict[Hashable, tuple[Snapshot, CurrentParts[Any] | None]] = {}

    def watch(self, kind: IndexKind, collection: int, names: tuple[str, ...]) -> None:
        """Have the node create an index unless it has one. The query can use it only if this precedes its snapshot."""
        self._channel.notify(WatchSearchIndex(self._channel.next_number(), kind, collection, names))

    def find(
        self, kind: IndexKind, collection: int, names: tuple[str, ...], snapshot: Snapshot, *, may_build: bool
    ) -> CurrentParts[Any] | None:
        """Return an index with at least these fields as of a snapshot, waiting for its build; None: scan instead."""
        known = self._found.get(key := (kind, collection, names, may_build))
        if known is None or known[0] is not snapshot:
            known = self._found[key] = snapshot, self._find(kind, collection, names, snapshot, may_build)
        return known[1]

    def _find(
        self, kind: IndexKind, collection: int, names: tuple[str, ...], snapshot: Snapshot, may_build: bool
    ) -> CurrentParts[Any] | None:
        channel, readers, problem = self._channel, self._readers, ""
        for _ in range(_ATTEMPTS_MAX):
            # A failed attempt may have unmapped files, which resets their readers.
            # `items` would mark every reader as used.
            candidates = [Cache.__getitem__(readers, key) for key in readers if key.shards == snapshot.shards]
            cursors = [one.cursor for one in candidates if one.cursor]
            wanted = FindSearchIndex(channel.next_number(), kind, collection, names, cursors, may_build)
            with self._limit.lifted():  # the reader outlives this query
                state = _index_state.decode(channel.call(wanted))
                if state is None:
                    return None
                key = _ReaderKey(state.index_id, snapshot.shards)
                reader = readers.get(key) or SegmentReader(
                    FORMATS[kind](state.names), collection, snapshot.shards, readers.files
                )
                readers[key] = reader
                try:
                    reader.update(state, snapshot.stored)
                    return reader.with_changes(snapshot.unresolved_keys(collection), snapshot)
                except OSError as error:
                    problem = str(error)
        channel.send(LogWarning(f"cannot read a search index: {problem}"))
        return None
