"""Vector search for one query: finds or builds the vector file, and searches it with the writes since."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import msgspec

from themis_server.indexes.vector.vector_file import VectorFile, VectorReader, write
from themis_server.query.store import VectorQuery
from themis_server.storage.pages import Pair
from themis_server.worker.channel import Channel
from themis_server.worker.columns import ColumnProvider
from themis_server.worker.memory import MemoryLimit
from themis_server.worker.messages import (
    NOT_WRITTEN,
    DerivedFileInfo,
    FindDerivedFile,
    LogWarning,
    ReportDerivedFileBuilt,
    WatchDerivedFile,
)
from themis_server.worker.neighbor_search import NeighborSearch
from themis_server.worker.open_files import OpenFiles
from themis_server.worker.snapshot import Snapshot

_file_info = msgspec.msgpack.Decoder(DerivedFileInfo | None)


class VectorProvider:
    """Finds or builds the vector files of one query."""

    def __init__(self, files: OpenFiles[VectorFile], channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit

    def watch(self, collection: int, near: VectorQuery) -> None:
        """Have the node track writes to a collection. A file can be built only if this precedes the snapshot."""
        channel = self._channel
        channel.notify(WatchDerivedFile(channel.next_number(), collection, "vectors", vector_file_names(near)))

    def pages(
        self, collection: int, near: VectorQuery, snapshot: Snapshot, columns: ColumnProvider | None
    ) -> Iterator[Iterator[Pair]] | None:
        """Implement `query.store.Store.vector_search`; None if there is no vector file."""
        channel, reader = self._channel, VectorReader(near.attribute, len(near.target))
        wanted = FindDerivedFile(channel.next_number(), collection, "vectors", vector_file_names(near))
        found = _file_info.decode(channel.wait_reply(channel.request(wanted)))
        if found is None:
            return None
        try:
            with self._limit.lifted():  # the file outlives this query
                if found.build_attributes and not self._build(found, collection, snapshot, reader, len(near.target)):
                    return None
                vectors = self._files.open(found.path)
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"cannot write the vector index: {error}"))
            return None
        changed = [] if found.build_attributes else found.changed
        passing = None
        if near.predicates and columns is not None:
            passing = columns.prefilter(collection, near.predicates, snapshot, vectors)
        return NeighborSearch(vectors, changed, collection, snapshot, reader, passing=passing).pages(near)

    def _build(
        self, wanted: DerivedFileInfo, collection: int, snapshot: Snapshot, reader: VectorReader, dimension: int
    ) -> bool:
        rows = size = 0
        try:
            shards = [(shard, snapshot.scan(collection, shard)) for shard in sorted(snapshot.shards)]
            rows, size = write(Path(wanted.path), shards, reader, dimension)
        except OSError:
            size = NOT_WRITTEN
            raise
        finally:
            report = ReportDerivedFileBuilt(
                self._channel.next_number(), "vectors", wanted.path, wanted.build_attributes, rows, size
            )
            self._channel.notify(report)
        return size > 0


def vector_file_names(near: VectorQuery) -> tuple[str, ...]:
    """Return the registry name of an attribute's vectors of one dimension."""
    return (f"{len(near.target)}:{near.attribute}",)
