"""A pinned view of a group's state, as numbered chunks with checksums. Each has one undecoded page of a sorted run."""

from __future__ import annotations

import zlib
from functools import partial

from themis_server.replication.snapshot.manifest import Chunk, Manifest, Totals
from themis_server.storage import keys
from themis_server.storage.runs.export import Ranges, export_page
from themis_server.worker.bulk.pinned_view import PinnedView


class Source:
    """Reads a view sequentially, and rewinds if the receiver has lost chunks.

    Supports one consumer at a time. The caller that pinned the view releases it.
    """

    def __init__(self, view: PinnedView, manifest: Manifest, chunk_bytes: int) -> None:
        """Prepare to read.

        Args:
            view: the state of the group as of the manifest's entry.
            manifest: identifies the snapshot.
            chunk_bytes: a chunk ends with the pair that brings its keys and values to this size.
        """
        self.manifest = manifest
        self._view = view
        self._chunk_bytes = chunk_bytes
        self._rewind()

    def _rewind(self) -> None:
        self._unread: Ranges = keys.group_ranges(self.manifest.group)
        self._current: Chunk | None = None
        self.totals = Totals()
        """The totals read so far; final once `chunk` has returned None."""

    def prepare(self) -> None:
        """Get ready to read, however long the receiver lets the first chunk wait. Raises `ViewLost`."""
        self._view.prepare()

    def chunk(self, number: int) -> Chunk | None:
        """Return chunk `number`, or None past the end. The same number always gives the same chunk.

        The latest chunk is cached and the next one is read directly; any other requires reading up to it. Raises
        `ViewLost`.
        """
        if self._current is not None and self._current.number == number:
            return self._current
        if number < self.totals.chunks:
            self._rewind()
        while (chunk := self._next()) is not None and chunk.number < number:
            pass
        return chunk

    def _next(self) -> Chunk | None:
        encoded, pairs, self._unread = self._view.read(partial(export_page, self._unread, self._chunk_bytes))
        if not pairs:
            return None
        before = self.totals
        self._current = Chunk(self.manifest.name, before.chunks, zlib.crc32(encoded), encoded)
        self.totals = Totals(
            chunks=before.chunks + 1,
            pairs=before.pairs + pairs,
            size_bytes=before.size_bytes + len(encoded),
            checksum=zlib.crc32(encoded, before.checksum),
        )
        return self._current
