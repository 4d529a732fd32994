"""Entities in the order of how near their vectors are to one: from a matrix, and what was written since."""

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
    """Finds entities by their vectors for one query."""

    def __init__(self, files: OpenFiles[VectorFile], channel: Channel, limit: MemoryLimit) -> None:
        self._files = files
        self._channel = channel
        self._limit = limit

    def watch(self, collection: int, near: VectorQuery) -> None:
        """Have writes to a collection watched, before the query looks at the data: then a matrix can be made of it."""
        channel = self._channel
        channel.notify(WatchDerivedFile(channel.next_number(), collection, "vectors", vector_file_names(near)))

    def pages(
        self, collection: int, near: VectorQuery, view: Snapshot, columns: ColumnProvider | None
    ) -> Iterator[Iterator[Pair]] | None:
        """Yield entities as `query.store.Store.nearest` does; None: there is no matrix."""
        channel, reader = self._channel, VectorReader(near.attribute, len(near.target))
        wanted = FindDerivedFile(channel.next_number(), collection, "vectors", vector_file_names(near))
        found = _file_info.decode(channel.wait_reply(channel.request(wanted)))
        if found is None:
            return None
        try:
            with self._limit.lifted():  # it stays for later queries
                if found.build_attributes and not self._build(found, collection, view, reader, len(near.target)):
                    return None
                vectors = self._files.open(found.path)
        except OSError as error:
            if found.build_attributes:
                channel.send(LogWarning(f"vectors cannot be kept: {error}"))
            return None
        changed = [] if found.build_attributes else found.changed
        passing = None
        if near.predicates and columns is not None:
            passing = columns.prefilter(collection, near.predicates, view, vectors)
        return NeighborSearch(vectors, changed, collection, view, reader, passing=passing).pages(near)

    def _build(
        self, wanted: DerivedFileInfo, collection: int, view: Snapshot, reader: VectorReader, dimension: int
    ) -> bool:
        rows = size = 0
        try:
            shards = [(shard, view.scan(collection, shard)) for shard in sorted(view.shards)]
            rows, size = write(Path(wanted.path), shards, reader, dimension)
        except OSError:
            size = NOT_WRITTEN
            raise
        finally:
            made = ReportDerivedFileBuilt(
                self._channel.next_number(), "vectors", wanted.path, wanted.build_attributes, rows, size
            )
            self._channel.notify(made)
        return size > 0


def vector_file_names(near: VectorQuery) -> tuple[str, ...]:
    """Return the name under which the vectors of an attribute are known."""
    return (f"{len(near.target)}:{near.attribute}",)
